//! Auxiliary history: the facts about the past that the properties need. No server reads the
//! history, and crashes do not change it.

use std::borrow::Cow;

use checker::system::{Cause, Step};
use serde::Serialize;

use super::Cluster;
use super::state::{Answer, Ballot, Instance, Message, Name, Servers, Value, operation};
use registry::register_histories;

/// All proposals and all operations of clients in the run up to now.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct History {
    /// Every proposal that was ever made, sorted and without duplicates. A proposal is recorded in
    /// the step in which its proposer sends it. In this step, the proposer also accepts its own
    /// proposal, so it is the first server in `accepted_by`.
    pub proposals: Vec<Proposal>,
    /// Calls and returns of the clients' operations. Each operation is identified by the number of
    /// its command.
    pub clients: register_histories::History<u8>,
}

/// Proposal for an instance, with the servers that have accepted it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Proposal {
    /// Instance that the proposal is for.
    pub instance: Instance,
    /// Ballot in which the proposal was made.
    pub ballot: Ballot,
    /// Value that is proposed.
    pub value: Value,
    /// Whether the value is chosen: a majority has accepted this proposal, or an earlier proposal
    /// of the same value for this instance. This can be true before any server knows it.
    pub is_chosen: bool,
    /// Servers that have ever accepted the proposal. The set is emptied when the value is chosen. No
    /// property needs it afterwards, and states that differ only in this set become equal.
    pub accepted_by: Servers,
}

impl Proposal {
    /// Returns the fields that identify the proposal. The list of proposals is sorted by them, in
    /// this order.
    fn key(&self) -> (Instance, Ballot, Value) {
        (self.instance, self.ballot, self.value)
    }
}

impl History {
    /// Returns the chosen proposals, sorted by instance and ballot.
    pub fn chosen(&self) -> impl Iterator<Item = &Proposal> + Clone {
        self.proposals.iter().filter(|proposal| proposal.is_chosen)
    }
}

/// Updates the history after a step of one server.
pub(super) fn record(cluster: &Cluster, history: &mut Cow<'_, History>, step: &Step<'_, Cluster>) {
    let server = Name::of(step.actor);
    let majority = usize::from(cluster.bounds.servers) / 2 + 1;
    let mut accepts = |proposal| record_accepted(history, majority, server, proposal);
    for sent in step.sent {
        match sent.message {
            // Records that the proposer accepts its own proposal, in the step in which it sends the
            // proposal to the other servers.
            Message::Accept { ballot, instance, value } => accepts((instance, ballot, value)),
            Message::Accepted { .. } => {
                let Cause::Message { message, .. } = step.cause else { continue };
                if let Message::Accept { ballot, instance, value } = *message {
                    accepts((instance, ballot, value));
                }
            }
            _ => {}
        }
    }
    record_clients(history, step);
}

fn record_clients(history: &mut Cow<'_, History>, step: &Step<'_, Cluster>) {
    if let Cause::Message { message: Message::Request { command }, .. } = step.cause {
        // Records the call when a leader receives the command, which is the latest possible time.
        // With an earlier call, more orders of the operations would be allowed, which could hide a
        // violation.
        if !history.clients.has_called(*command) {
            history.to_mut().clients.call(*command, operation(*command));
        }
    }
    for sent in step.sent {
        // Records the return when the answer is sent, which is the earliest possible time. With a later
        // return, more orders of the operations would be allowed, which could hide a violation.
        let Message::Reply { command, answer } = &sent.message else { continue };
        // Ignores further answers to a command, because a client takes only the first one.
        if history.clients.has_called(*command) && !history.clients.has_returned(*command) {
            history.to_mut().clients.returns(*command, read(*answer));
        }
    }
}

/// Returns the value that a client has read; `None` for a write. A read of 0, the initial value, also
/// gives `None`, because `register_histories::History` represents an unwritten register in this way.
fn read(answer: Answer) -> Option<u8> {
    match answer {
        Answer::Written | Answer::Value(0) => None,
        Answer::Value(value) => Some(value),
    }
}

fn record_accepted(
    history: &mut Cow<'_, History>,
    majority: usize,
    server: Name,
    (instance, ballot, value): (Instance, Ballot, Value),
) {
    let found = history.proposals.binary_search_by_key(&(instance, ballot, value), Proposal::key);
    let is_known =
        |proposal: &Proposal| proposal.is_chosen || proposal.accepted_by.contains(server);
    if found.is_ok_and(|position| is_known(&history.proposals[position])) {
        return;
    }
    let same = |other: &Proposal| (other.instance, other.value) == (instance, value);
    let is_chosen = history.chosen().any(|other| same(other) && other.ballot < ballot);
    let proposals = &mut history.to_mut().proposals;
    let position = found.unwrap_or_else(|position| {
        let accepted_by = Servers::default();
        proposals.insert(position, Proposal { instance, ballot, value, is_chosen, accepted_by });
        position
    });
    let accepted_by = proposals[position].accepted_by.with(server);
    // Once a value is chosen, later proposals of the same value count as chosen too. The history
    // then forgets which servers have accepted them, so that there are fewer different states.
    if is_chosen || accepted_by.len() >= majority {
        for later in proposals[position..].iter_mut().filter(|other| same(other)) {
            later.is_chosen = true;
            later.accepted_by = Servers::default();
        }
    } else {
        proposals[position].accepted_by = accepted_by;
    }
}
