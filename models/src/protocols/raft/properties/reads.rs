//! Rules for reads that bypass the log, and for the promises on which leases rest.

use checker::system::{Cause, Condition, Property, Step};

use crate::protocols::raft::extensions::lease::has_lease;
use crate::protocols::raft::ghost_history::{History, Misstep};
use crate::protocols::raft::scopes::Reading;
use crate::protocols::raft::state::{Index, Message, Name, Reads, Servers, State};
use crate::protocols::raft::{Bounds, Cluster};

/// Returns the rule for reads or leases that this step breaks, if any.
pub(super) fn misstep(
    cluster: &Cluster,
    step: &Step<'_, Cluster>,
    before: &State,
    after: &State,
) -> Option<Misstep> {
    if breaks_promise(step, before, after) {
        return Some(Misstep::BrokePromise);
    }
    if cluster.bounds.progress == 0 {
        return None;
    }
    if confirms_too_early(cluster, step, before, after) {
        return Some(Misstep::ConfirmedTooEarly);
    }
    misstep_at_arrival(cluster, step, before, after)
}

/// Returns the rule that a leader breaks when a read arrives, if any.
fn misstep_at_arrival(
    cluster: &Cluster,
    step: &Step<'_, Cluster>,
    before: &State,
    after: &State,
) -> Option<Misstep> {
    let (read, follower) = match step.cause {
        Cause::Message { message: Message::ClientRead { read }, .. } => (*read, None),
        Cause::Message { from, message: Message::ReadIndex { read } } => {
            (*read, Some(Name::of(from)))
        }
        _ => return None,
    };
    let (old, new) = (&before.parts.get()?.reads, &after.parts.get()?.reads);
    // The index that the leader has already fixed for a read that it answers itself.
    let index_of = |reads: &Reads| -> Option<Index> {
        let mut waiting = reads.waiting.iter().filter(|waiting| waiting.read == read);
        waiting.find_map(|waiting| waiting.index).filter(|_| follower.is_none())
    };
    if !before.is_leader() || index_of(old).is_some() {
        return None;
    }
    let mut asked = new.unconfirmed.iter();
    let asked = asked.find(|known| (known.read, known.follower) == (read, follower));
    // With a lease, a repeated read is answered at once, and the question about its first arrival stays as it is.
    let asked = asked.filter(|known| !has_lease(before) || !old.unconfirmed.contains(known));
    let told = step.sent.iter().find_map(|sent| match sent.message {
        Message::ReadIndexReply { index, .. } => Some(index),
        _ => None,
    });
    let is_answered = step.sent.iter().any(|sent| matches!(sent.message, Message::Answer { .. }));
    // The index of a read that the leader does not ask the others about.
    let at_once = told.or(index_of(new));
    let is_old =
        asked.map(|read| read.index).or(at_once).is_some_and(|index| index < before.commit_index);
    if is_old {
        return Some(Misstep::ReadTooEarly);
    }
    let is_alone_enough = || {
        cluster
            .server()
            .configuration(before)
            .is_majority(Servers::only(Name::of(step.actor)), false)
    };
    let is_confirmed = asked.is_none() && (at_once.is_some() || is_answered);
    (is_confirmed && !has_lease(before) && !is_alone_enough()).then_some(Misstep::ConfirmedTooEarly)
}

/// Returns whether a server votes or stands for election in this step, although it is still bound by a promise.
fn breaks_promise(step: &Step<'_, Cluster>, before: &State, after: &State) -> bool {
    if before.clock().is_none_or(|clock| clock.now >= clock.bound_until) {
        return false;
    }
    let votes = || {
        let is_vote = |message: &_| matches!(message, Message::VoteReply { granted: true, .. });
        step.sent.iter().any(|sent| is_vote(&sent.message))
    };
    let begins = after.persistent.current_term > before.persistent.current_term
        && after.persistent.voted_for == Some(Name::of(step.actor));
    match step.cause {
        Cause::Message { message: Message::RequestVote { .. }, .. } => votes(),
        Cause::Message { message: Message::TimeoutNow { .. }, .. } => false,
        _ => begins,
    }
}

/// Returns whether a leader stops asking about a read in this step, although no majority has answered its question.
fn confirms_too_early(
    cluster: &Cluster,
    step: &Step<'_, Cluster>,
    before: &State,
    after: &State,
) -> bool {
    let (Some(old), Some(new)) = (before.parts.get(), after.parts.get()) else { return false };
    let (asked, still) = (&old.reads.unconfirmed, &new.reads.unconfirmed);
    if asked.is_empty() || !after.is_leader() {
        return false;
    }
    let has_answered = |name, context| match step.cause {
        Cause::Message { from, message: Message::ReadHeartbeatReply { term, context: known } } => {
            Name::of(from) == name && (*term, *known) == (before.persistent.current_term, context)
        }
        _ => false,
    };
    let members = cluster.server().configuration(after);
    asked.iter().any(|read| {
        let is_over =
            still.iter().all(|other| (other.read, other.follower) != (read.read, read.follower));
        let names = (0..cluster.bounds.servers).map(Name);
        let heard = names
            .filter(|name| read.heard.contains(*name) || has_answered(*name, read.context))
            .fold(Servers::default(), Servers::with);
        is_over && !members.is_majority(heard, false)
    })
}

/// Returns whether a server that does not lead keeps reads about which a leader has asked the others.
pub(super) fn keeps_reads(state: &State) -> bool {
    let reads = state.parts.get().map(|parts| &parts.reads);
    !state.is_leader() && reads.is_some_and(|reads| !reads.unconfirmed.is_empty())
}

/// Returns the properties about reads and leases, each with whether it applies.
pub(super) fn properties(bounds: &Bounds) -> [(bool, Property<Cluster>); 4] {
    let bypass_log = bounds.reads > 0 && bounds.reading != Reading::Log;
    // Other scopes show what a client sees if a leader breaks these rules.
    let has_rules = bypass_log && bounds.progress == 1;
    [
        (
            bounds.has_clocks(),
            Property::always(
                "a promised lease is respected",
                "a server that has promised a lease neither votes nor stands for election during one election timeout, \
                 except for a successor that the leader has chosen (Ongaro 2014, 4.2.3 and 6.4.1)",
                Condition::Aux(|_, history: &History| !history.has_made(Misstep::BrokePromise)),
            ),
        ),
        (
            has_rules,
            Property::always(
                "a majority confirms each read",
                "without a lease, a leader goes on with a read only after a majority has answered that it still leads \
                 (Ongaro 2014, 6.4)",
                Condition::Aux(|_, history: &History| {
                    !history.has_made(Misstep::ConfirmedTooEarly)
                }),
            ),
        ),
        (
            bypass_log,
            Property::always(
                "a deposed leader forgets its reads",
                "a server that does not lead keeps no reads for which it has asked whether it leads: if it leads again, \
                 the indices of these reads are out of date",
                Condition::Actor(|_, _, state: &State| !keeps_reads(state)),
            ),
        ),
        (
            has_rules,
            Property::always(
                "a read sees what was committed before",
                "a leader lets no read begin at an index before its commit index (Ongaro 2014, 6.4)",
                Condition::Aux(|_, history: &History| !history.has_made(Misstep::ReadTooEarly)),
            ),
        ),
    ]
}
