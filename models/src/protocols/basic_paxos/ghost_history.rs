//! Auxiliary history: the facts about the past that the properties need. No actor reads the
//! history, and crashes do not change it.

use std::borrow::Cow;

use checker::system::{Cause, Step};
use serde::Serialize;

use super::Parliament;
use super::algorithm::Role;
use super::state::{Acceptor, Acceptors, Message, Name, Proposal, Proposer, State, Value};
use registry::register_histories::{self, Call};

/// Proposals, acceptances and client operations so far. All lists are sorted, so that equal
/// histories have equal fingerprints.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct History {
    /// Every proposal that was issued, which means that a proposer has sent an Accept for it.
    pub proposed: Vec<Proposal>,
    /// Every proposal that at least one acceptor has accepted and that is not chosen, with the
    /// acceptors that have accepted it.
    pub votes: Vec<(Proposal, Acceptors)>,
    /// Every chosen proposal, which means that a quorum has accepted it. The acceptors need not
    /// have held it at the same time.
    pub chosen: Vec<Proposal>,
    /// Calls and returns of the clients' puts and gets. A put is identified by the index of the proposer
    /// that proposes its value. Its call is recorded when this proposer begins its first proposal, which is
    /// the latest possible time. With an earlier call, more orders of the operations would be allowed, which
    /// could hide a violation.
    pub register: register_histories::History<Value>,
}

/// Updates the history after a step of one actor.
pub(super) fn record(
    parliament: &Parliament,
    history: &mut Cow<'_, History>,
    step: &Step<'_, Parliament>,
) {
    match (parliament.rules.role(step.actor.into()), step.before, step.after) {
        (Role::Acceptor(name), Some(State::Acceptor(before)), Some(State::Acceptor(after))) => {
            record_vote(parliament, history, name, before, after);
        }
        (Role::Proposer(index), before, Some(State::Proposer(after))) => {
            let before = before.and_then(proposer);
            record_proposal(history, parliament.rules.own_value(index), index, before, after, step);
        }
        _ => {}
    }
    for sent in step.sent {
        if let Message::GetOk { value } = sent.message {
            history.to_mut().register.read(Some(value));
        }
    }
}

fn proposer(state: &State) -> Option<&Proposer> {
    if let State::Proposer(proposer) = state { Some(proposer) } else { None }
}

/// Records that an acceptor has accepted a proposal. The proposal moves to `chosen` when a quorum
/// has accepted it.
fn record_vote(
    parliament: &Parliament,
    history: &mut Cow<'_, History>,
    name: Name,
    before: &Acceptor,
    after: &Acceptor,
) {
    let vote = |acceptor: &Acceptor| (acceptor.accepted_proposal, acceptor.accepted_value);
    let (number, value) = vote(after);
    let proposal = Proposal { number, value };
    if vote(before) == (number, value) || history.chosen.contains(&proposal) {
        return;
    }
    let history = history.to_mut();
    let index = match history.votes.binary_search_by_key(&proposal, |(known, _)| *known) {
        Ok(index) => index,
        Err(index) => {
            history.votes.insert(index, (proposal, Acceptors::default()));
            index
        }
    };
    let voters = history.votes[index].1.with(name);
    history.votes[index].1 = voters;
    if voters.len() >= parliament.rules.quorum() {
        history.votes.remove(index);
        insert(&mut history.chosen, proposal);
    }
}

/// Records that a proposer has begun its first proposal, has issued a proposal, or has answered its
/// client.
fn record_proposal(
    history: &mut Cow<'_, History>,
    own_value: Value,
    index: u8,
    before: Option<&Proposer>,
    after: &Proposer,
    step: &Step<'_, Parliament>,
) {
    if matches!(step.cause, Cause::Start | Cause::Restart) {
        return;
    }
    let has_begun = before.is_some_and(|before| before.number == 0) && after.number > 0;
    if has_begun && !history.register.has_called(index) {
        history.to_mut().register.call(index, Call::Put(own_value));
    }
    // Reads only the first message, because a proposer sends the same Accept to every acceptor.
    let first = step.sent.first().map(|sent| &sent.message);
    match first {
        Some(Message::Accept { proposal }) if !history.proposed.contains(proposal) => {
            insert(&mut history.to_mut().proposed, *proposal);
        }
        Some(Message::PutOk { .. }) if !history.register.has_returned(index) => {
            history.to_mut().register.returns(index, None);
        }
        _ => {}
    }
}

/// Inserts an item into a sorted list, unless the list contains it already.
fn insert<T: Ord>(set: &mut Vec<T>, item: T) {
    if let Err(position) = set.binary_search(&item) {
        set.insert(position, item);
    }
}
