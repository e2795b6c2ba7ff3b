//! Rules for the conduct of leaders and candidates. A single step can break them, and the state after it may look
//! harmless: a leader that steps down without need, for example, looks like one that had a reason. Therefore the
//! history records such a step as a [`Misstep`]. A correct server never makes one, so that this record adds no
//! states.

use std::borrow::Cow;

use checker::system::{Cause, Condition, Course, Property, Step, Witness};
use stateright::actor::Id;

use crate::protocols::raft::extensions::members::newest_up_to;
use crate::protocols::raft::extensions::sessions;
use crate::protocols::raft::ghost_history::{Answers, History, Misstep};
use crate::protocols::raft::properties::{promises, reads};
use crate::protocols::raft::scopes::Effect;
use crate::protocols::raft::state::{Message, Name, Role, Servers, State, Timer};
use crate::protocols::raft::{Bounds, Cluster};
use crate::protocols::shared::Optional;

/// Records the misstep that a server makes in this step, if any.
pub(in crate::protocols::raft) fn record(
    cluster: &Cluster,
    history: &mut Cow<'_, History>,
    step: &Step<'_, Cluster>,
) {
    let mut answers = history.answers.clone();
    let at_check = answers.get_mut().and_then(|answers| record_answer(cluster, answers, step));
    if answers != history.answers {
        history.to_mut().answers = answers;
    }
    let misstep =
        at_check.or_else(|| misstep(cluster, step)).or_else(|| promises::misstep(cluster, step));
    if misstep.is_some() && history.misstep.is_absent() {
        history.to_mut().misstep = Optional(misstep.map(Box::new));
    }
}

/// Returns the rule for transfers of leadership or for pre-votes that this step breaks, if any.
fn misstep(cluster: &Cluster, step: &Step<'_, Cluster>) -> Option<Misstep> {
    let (before, after) = (step.before?, step.after?);
    let successor = |state: &State| state.contact().and_then(|contact| contact.transferee);
    let is_command = matches!(
        step.cause,
        Cause::Message { message: Message::ClientCommand { .. }, .. }
            | Cause::Timeout(Timer::Asked(_))
    );
    if is_command && successor(before).is_some() && after.last_index() > before.last_index() {
        return Some(Misstep::TookCommandWhileHandingOver);
    }
    let told = step.sent.iter().filter(|sent| matches!(sent.message, Message::TimeoutNow { .. }));
    let mut told = told.map(|sent| Some(Name::of(sent.to)));
    // When a cut link heals, the server sends what it has said before. The transfer can have ended since then.
    let is_late = matches!(step.cause, Cause::Timeout(Timer::Heal));
    if !is_late && told.any(|to| to != successor(before) && to != successor(after)) {
        return Some(Misstep::ToldWrongSuccessor);
    }
    if step.sent.iter().any(|sent| is_wrong_snapshot(&sent.message, before)) {
        return Some(Misstep::SentWrongSnapshot);
    }
    if let Cause::Message { message, .. } = step.cause
        && is_refused_snapshot(message, after)
    {
        return Some(Misstep::RefusedSnapshot);
    }
    if let Some(misstep) = misstep_of_successor(cluster, step, before, after) {
        return Some(misstep);
    }
    if sessions::answers_wrongly(cluster, step, after) {
        return Some(Misstep::AnsweredWrongly);
    }
    if let Some(misstep) = reads::misstep(cluster, step, before, after) {
        return Some(misstep);
    }
    (cluster.bounds.prevote == 1 && raises_term_alone(cluster, step, before, after))
        .then_some(Misstep::RaisedTermAlone)
}

/// Returns the misstep of a server that takes over the leadership too early, or as if a leader had chosen it.
fn misstep_of_successor(
    cluster: &Cluster,
    step: &Step<'_, Cluster>,
    before: &State,
    after: &State,
) -> Option<Misstep> {
    let is_own = matches!(
        step.cause,
        Cause::Timeout(Timer::Election)
            | Cause::Message { message: Message::PreVoteReply { .. }, .. }
    );
    if is_own && step.sent.iter().any(|sent| matches!(sent.message, Message::TransferVote { .. })) {
        return Some(Misstep::ClaimedTransfer);
    }
    let Cause::Message { message: Message::TimeoutNow { term }, .. } = step.cause else {
        return None;
    };
    let takes_over = after.persistent.current_term > before.persistent.current_term;
    if takes_over && *term < before.persistent.current_term {
        return Some(Misstep::ClaimedTransfer);
    }
    // Looks at the log only in this rare case, because this function runs for each step of a search.
    let is_early = || {
        cluster.bounds.effect == Effect::Applied
            && newest_up_to(before.commit_index, &before.persistent.log) > before.last_applied
    };
    (takes_over && is_early()).then_some(Misstep::TookOverTooEarly)
}

/// Returns whether this message is a snapshot that lacks entries, or has some that its sender has not applied.
fn is_wrong_snapshot(message: &Message, sender: &State) -> bool {
    let Message::InstallSnapshot { index, entries, .. } = message else { return false };
    entries.len() != usize::from(*index) || *index > sender.last_applied
}

/// Returns whether this message is a snapshot of the receiver's leader, and has not brought the receiver up to date.
fn is_refused_snapshot(message: &Message, receiver: &State) -> bool {
    let Message::InstallSnapshot { term, index, .. } = message else { return false };
    *term == receiver.persistent.current_term
        && !receiver.is_leader()
        && receiver.commit_index < *index
}

/// Returns whether a server begins an election although no majority has just agreed to its pre-vote for this term. A
/// server that is a majority by itself needs no other.
fn raises_term_alone(
    cluster: &Cluster,
    step: &Step<'_, Cluster>,
    before: &State,
    after: &State,
) -> bool {
    let (old, new) = (before.persistent.current_term, after.persistent.current_term);
    let me = Name::of(step.actor);
    let is_alone_enough =
        || cluster.server().configuration(before).is_majority(Servers::only(me), false);
    match step.cause {
        Cause::Timeout(Timer::Election) => new > old && !is_alone_enough(),
        Cause::Message { message: Message::PreVoteReply { term, granted }, .. } => {
            let begins = new > old && after.role != Role::Follower;
            begins && !(*granted && *term == new)
        }
        _ => false,
    }
}

/// Records that a server has answered a leader. When a leader checks whether a majority has answered it, returns the
/// misstep that it makes then, if any.
fn record_answer(
    cluster: &Cluster,
    answers: &mut Answers,
    step: &Step<'_, Cluster>,
) -> Option<Misstep> {
    let me = Name::of(step.actor);
    let known = answers.to.get_mut(usize::from(me.0))?;
    let Some((before, after)) =
        step.before.zip(step.after).filter(|(before, _)| before.is_leader())
    else {
        *known = Servers::default();
        return None;
    };
    let mut misstep = None;
    match step.cause {
        Cause::Timeout(Timer::Check) => {
            let answered = std::mem::take(known).with(me);
            let is_heard = cluster.server().configuration(before).is_majority(answered, false);
            misstep = match (is_heard, after.is_leader()) {
                (true, false) => Some(Misstep::SteppedDownNeedlessly),
                (false, true) => Some(Misstep::StayedWithoutMajority),
                _ => None,
            };
        }
        Cause::Message { from, message } if is_answer(message, before) => {
            *known = known.with(Name::of(from));
        }
        _ => {}
    }
    if !after.is_leader() {
        *known = Servers::default();
    }
    misstep
}

/// Returns whether this message answers a question or a request of the leader in its present term.
fn is_answer(message: &Message, leader: &State) -> bool {
    let is_reply = matches!(
        message,
        Message::AppendReply { .. }
            | Message::AppendConflict { .. }
            | Message::ReadHeartbeatReply { .. }
    );
    is_reply && message.term() == Some(leader.persistent.current_term)
}

/// Returns whether the history has to record which servers have answered each leader.
pub(in crate::protocols::raft) fn needs_answers(bounds: &Bounds) -> bool {
    bounds.progress == 1 && bounds.checks == 1
}

/// Returns the properties about the conduct of leaders and candidates.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let is_whole = bounds.elections_end_in_event();
    let Bounds { prevote, transfers, snapshots, .. } = *bounds;
    let asked = [
        (
            snapshots > 0,
            Property::always(
                "a snapshot has the applied entries",
                "a leader sends a snapshot that replaces just the entries that the leader has applied (§7)",
                Condition::Aux(|_, history: &History| {
                    !history.has_made(Misstep::SentWrongSnapshot)
                }),
            ),
        ),
        (
            snapshots > 0,
            Property::always(
                "a follower accepts a snapshot",
                "a follower commits up to the end of its leader's snapshot, because it cannot get these entries otherwise",
                Condition::Aux(|_, history: &History| !history.has_made(Misstep::RefusedSnapshot)),
            ),
        ),
        (
            bounds.has_answers(),
            Property::always(
                "answers come from the log",
                "a leader answers a command only after it has applied the entry, and with the result that follows from \
                 the log (Figure 2)",
                Condition::Aux(|_, history: &History| !history.has_made(Misstep::AnsweredWrongly)),
            ),
        ),
        (
            prevote == 1,
            Property::always(
                "no server raises its term alone",
                "before a server stands for election in a new term, a majority has agreed to its pre-vote for \
                 this term, or its leader has chosen it as successor (Ongaro 2014, 9.6)",
                Condition::Aux(|_, history: &History| !history.has_made(Misstep::RaisedTermAlone)),
            ),
        ),
        (
            is_whole && prevote == 1 && transfers == 0,
            Property::always(
                "an election after a pre-vote succeeds",
                "servers that have agreed to a pre-vote then vote for the candidate, because they have already \
                 compared its term and its log with their own (Ongaro 2014, 9.6)",
                Condition::Actor(|_, _, state: &State| !is_candidate(state)),
            ),
        ),
    ];
    let asked = transfer_rules(bounds)
        .into_iter()
        .chain(asked)
        .chain(quorum_checks(bounds))
        .chain(reads::properties(bounds));
    asked.filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Returns the properties about transfers of leadership, each with whether it applies.
fn transfer_rules(bounds: &Bounds) -> [(bool, Property<Cluster>); 5] {
    let Bounds { prevote, transfers, .. } = *bounds;
    [
        (
            transfers > 0,
            Property::always(
                "a leader that hands over takes no command",
                "while a leader hands over, it accepts no commands and membership changes, because its successor would \
                 never have all entries otherwise (Ongaro 2014, 3.10)",
                Condition::Aux(|_, history: &History| {
                    !history.has_made(Misstep::TookCommandWhileHandingOver)
                }),
            ),
        ),
        (
            transfers > 0,
            Property::always(
                "only the chosen successor takes over",
                "a leader tells no server to stand for election except the one that the operator has chosen \
                 (Ongaro 2014, 3.10)",
                Condition::Aux(|_, history: &History| {
                    !history.has_made(Misstep::ToldWrongSuccessor)
                }),
            ),
        ),
        (
            transfers > 0,
            Property::always(
                "only a leader hands over",
                "a server that has chosen a successor leads, and has chosen another server (Ongaro 2014, 3.10)",
                Condition::Actor(|_, id, state: &State| !hands_over_wrongly(id, state)),
            ),
        ),
        (
            transfers > 0 && bounds.changes > 0 && bounds.effect == Effect::Applied,
            Property::always(
                "a successor first applies changes",
                "a chosen successor stands for election only after it has applied all membership changes that it knows to \
                 be committed, because it would count votes by former members otherwise",
                Condition::Aux(|_, history: &History| !history.has_made(Misstep::TookOverTooEarly)),
            ),
        ),
        (
            prevote == 1 || transfers > 0 || bounds.progress == 1,
            Property::always(
                "only a chosen successor skips promises",
                "a server asks for votes in spite of promises to the leader only if the leader has chosen it as successor",
                Condition::Aux(|_, history: &History| !history.has_made(Misstep::ClaimedTransfer)),
            ),
        ),
    ]
}

/// Returns the properties about a leader that checks whether a majority answers it, each with whether it applies.
fn quorum_checks(bounds: &Bounds) -> [(bool, Property<Cluster>); 2] {
    [
        (
            needs_answers(bounds),
            Property::always(
                "a leader that a majority answers stays",
                "a leader does not step down if a majority has answered it during the last election timeout \
                 (Ongaro 2014, 6.2)",
                Condition::Aux(|_, history: &History| {
                    !history.has_made(Misstep::SteppedDownNeedlessly)
                }),
            ),
        ),
        (
            needs_answers(bounds),
            Property::always(
                "a leader that no majority answers steps down",
                "a leader steps down if no majority has answered it during the last election timeout, so that \
                 clients look for another one (Ongaro 2014, 6.2)",
                Condition::Aux(|_, history: &History| {
                    !history.has_made(Misstep::StayedWithoutMajority)
                }),
            ),
        ),
    ]
}

/// Returns whether a server has chosen a successor although it does not lead, or has chosen itself.
fn hands_over_wrongly(id: Id, state: &State) -> bool {
    let successor = state.contact().and_then(|contact| contact.transferee);
    successor.is_some_and(|successor| !state.is_leader() || successor == Name::of(id))
}

/// Returns whether a server waits for votes. With atomic rounds, an election ends in the event in which it begins.
fn is_candidate(state: &State) -> bool {
    matches!(state.role, Role::Candidate { .. })
}

/// Returns whether a server is in a state that its role does not allow.
type Flaw = fn(Id, &State) -> bool;

/// Explains a violation of a property of this file: names the server that made the misstep.
pub(super) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    let is_so: Option<(Flaw, &str)> = match property {
        "only a leader hands over" => {
            Some((hands_over_wrongly, "has chosen a successor that it cannot hand over to"))
        }
        "an election after a pre-vote succeeds" => Some((
            |_, state| is_candidate(state),
            "was not elected, although a majority had agreed to its pre-vote",
        )),
        "a deposed leader forgets its reads" => Some((
            |_, state| reads::keeps_reads(state),
            "does not lead, and keeps a read for which it has asked whether it leads",
        )),
        _ => None,
    };
    if let Some((is_so, text)) = is_so {
        let (id, _) = run.who(is_so)?;
        let place = run.is(id, text, |state| is_so(id, state))?;
        return Some(Witness::of(place).say(format!(" {text}")));
    }
    let text = match property {
        "a leader that hands over takes no command" => {
            "accepted a command while it was handing over"
        }
        "only the chosen successor takes over" => {
            "told a server to stand for election that was not its chosen successor"
        }
        "no server raises its term alone" => {
            "raised its term, although no majority had agreed to its pre-vote"
        }
        "only a chosen successor skips promises" => {
            "asked for votes as a chosen successor, although no leader had chosen it"
        }
        "a successor first applies changes" => {
            "stood for election before it had applied a committed membership change"
        }
        "answers come from the log" => {
            "answered a command that it has not executed, or with a wrong result"
        }
        "a promised lease is respected" => {
            "voted or stood for election, although it had promised a leader not to do so"
        }
        "a read sees what was committed before" => {
            "let a read begin at an index before its commit index"
        }
        "a majority confirms each read" => {
            "went on with a read before a majority had confirmed that it still led"
        }
        "a snapshot has the applied entries" => {
            "sent a snapshot that is not the state after the entries that it has applied"
        }
        "a follower accepts a snapshot" => "did not load the snapshot of its leader",
        "a leader that a majority answers stays" => {
            "stepped down, although a majority had answered it since its last check"
        }
        "a leader that no majority answers steps down" => {
            "went on leading, although no majority had answered it since its last check"
        }
        _ => return None,
    };
    let place = run.made(text, |state| !state.aux.misstep.is_absent());
    Some(Witness::of(place).say(format!(" {text}")))
}
