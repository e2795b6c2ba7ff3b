//! Messages that can have no effect any more, so that a search can remove them from the network.
//!
//! Facts that hold for each server, even across restarts, show that a message is obsolete. Terms only grow.
//! Within a term, a server votes once, is candidate at most once, is leader at most once, and accepts entries
//! from only one leader, whose log only grows. If a seeded bug breaks one of these facts, fewer messages are
//! obsolete.

use checker::system::Pending;

use super::bugs::SeededBug;
use super::extensions::disk::is_written;
use super::scopes::Reading;
use super::state::{Index, Message, Name, PartStates, Role, State, Term};
use super::{Bounds, Cluster};
use crate::protocols::shared::Optional;

/// Returns whether the message belongs to a rejection. Scopes with the bound `rejections` = 0 never deliver
/// such messages. The message is either a request that its receiver can only reject, because the receiver has
/// a later term, or it is the answer that rejects such a request. An answer is a rejection if its term is
/// later than the term of the server that gets the answer. All other answers repeat the term of the request,
/// which that server had reached when it sent the request.
///
/// If the disk of the receiver has not written the later term yet, a crash could erase the term, and the
/// receiver could then accept the request. The search can leave this out, because it also explores the run in
/// which the receiver crashes before it reaches the term. Both runs look the same to the other servers, which
/// have not heard of the term from the receiver.
pub(super) fn leads_to_rejection(cluster: &Cluster, pending: &Pending<'_, Cluster>) -> bool {
    let my_term = pending.receiver.persistent.current_term;
    match &pending.envelope.message {
        Message::VoteReply { term, granted: false }
        | Message::PreVoteReply { term, granted: false }
        | Message::AppendReply { term, success: false, .. }
        | Message::ReadHeartbeatReply { term, .. } => *term > my_term,
        Message::RequestVote { term, .. }
        | Message::AppendEntries { term, .. }
        | Message::InstallSnapshot { term, .. }
        | Message::ReadHeartbeat { term, .. } => *term < my_term && !terms_can_fall(cluster),
        // A pre-vote asks for votes in the term after its sender's current one. If the receiver has already
        // reached that term, the receiver refuses.
        Message::PreVote { term, .. } => *term <= my_term && !terms_can_fall(cluster),
        _ => false,
    }
}

/// Returns whether the seeded bug lets a server's term decrease. Then a message of an earlier term can have
/// an effect again.
fn terms_can_fall(cluster: &Cluster) -> bool {
    matches!(
        cluster.bug,
        Some(SeededBug::TermNotPersisted | SeededBug::AdoptsAnyTerm | SeededBug::BlankDisk)
    )
}

/// Returns the receiver's state after a crash that erases everything that its disk has not written. Returns
/// `None` if the receiver cannot restart, or would lose nothing.
fn after_crash(pending: &Pending<'_, Cluster>) -> Option<State> {
    let disk = pending.receiver.disk()?;
    let (commit_index, last_applied) = disk.written.committed_and_applied();
    (disk.written != pending.receiver.persistent && pending.may_restart()).then(|| State {
        persistent: disk.written.clone(),
        commit_index,
        last_applied,
        role: Role::Follower,
        parts: Optional::default(),
    })
}

/// Returns whether the message can have no effect any more; see [`checker::system::Protocol::is_obsolete`].
pub(super) fn is_obsolete(cluster: &Cluster, pending: &Pending<'_, Cluster>) -> bool {
    !terms_can_fall(cluster)
        && has_no_effect(cluster, pending, pending.receiver)
        && after_crash(pending).is_none_or(|state| has_no_effect(cluster, pending, &state))
}

/// Returns whether the message can have no effect, now or later, on a receiver in this state.
fn has_no_effect(cluster: &Cluster, pending: &Pending<'_, Cluster>, receiver: &State) -> bool {
    let bug = cluster.bug;
    let from = Name::of(pending.envelope.from);
    let my_term = receiver.persistent.current_term;
    match &pending.envelope.message {
        Message::RequestVote { term, .. } => {
            // A server that has voted for another candidate refuses. If it has voted for this candidate, it
            // has already answered, and a second answer helps only if the first one can get lost.
            let has_voted = match receiver.persistent.voted_for {
                Some(name) => name != from || !can_lose_answers(cluster) && !keeps_back(receiver),
                None => false,
            };
            // With these seeded bugs, a vote is not final: the server can vote again in the same term, or a
            // second copy of its answer can count in a later term.
            let is_final = !matches!(
                bug,
                Some(
                    SeededBug::VotesTwice
                        | SeededBug::VoteNotPersisted
                        | SeededBug::StaleVotesCounted
                )
            );
            cluster.bounds.rejections == 0 && *term == my_term && has_voted && is_final
        }
        Message::VoteReply { term, granted } => {
            is_vote_reply_obsolete(bug, from, (*term, *granted), receiver)
        }
        // These messages are never obsolete if a rule depends on which servers hear each other: even a message
        // without new entries shows that its sender is alive.
        Message::AppendEntries { .. }
        | Message::AppendReply { .. }
        | Message::ReadHeartbeat { .. }
        | Message::ReadHeartbeatReply { .. }
        | Message::AppendConflict { .. }
            if cluster.bounds.has_contact() =>
        {
            false
        }
        Message::AppendEntries { term, .. } if *term == my_term => {
            cluster.bounds.rejections == 0 && changes_nothing(cluster, pending, receiver)
        }
        Message::AppendReply { term, success, match_index } => {
            is_append_reply_obsolete(cluster, from, (*term, *success, *match_index), receiver)
        }
        Message::AppendConflict { term, refused, .. } => match &receiver.role {
            _ if *term > my_term => false,
            Role::Leader { match_index, .. } if *term == my_term => {
                *refused <= match_index[usize::from(from.0)]
            }
            Role::Candidate { .. } => *term < my_term,
            _ => true,
        },
        Message::ReadHeartbeatReply { term, context } => {
            is_read_reply_obsolete(cluster, from, (*term, *context), receiver)
        }
        // With leases, the message is never obsolete, because it binds its receiver to the leader.
        Message::ReadHeartbeat { term, context }
            if *term == my_term
                && cluster.bounds.rejections == 0
                && cluster.bounds.reading != Reading::Lease
                // Otherwise, the answer waits until the disk has the term.
                && receiver.disk().is_none_or(|disk| disk.written.current_term >= *term) =>
        {
            let (to, answer) = (Name::of(pending.envelope.to), (*term, *context));
            pending
                .sender()
                .is_some_and(|leader| is_read_reply_obsolete(cluster, to, answer, leader))
        }
        _ => false,
    }
}

/// Returns whether an answer may never arrive: the network loses it, or the sender crashes while its link is
/// cut.
fn can_lose_answers(cluster: &Cluster) -> bool {
    let Bounds { losses, cuts, crashes, .. } = cluster.bounds;
    losses > 0 || cuts > 0 && crashes > 0
}

/// Returns whether a message of this server still waits for the disk or for a cut link. A crash would erase
/// such a message.
fn keeps_back(state: &State) -> bool {
    state.disk().is_some_and(|disk| !disk.held.is_empty())
        || state.link().is_some_and(|link| !link.waiting.is_empty())
}

/// Returns whether an answer to a ReadHeartbeat has no effect on its receiver, which has the state `to`. An
/// answer counts once, and only for a leader of its term that still waits for it.
fn is_read_reply_obsolete(
    cluster: &Cluster,
    from: Name,
    (term, context): (Term, u8),
    to: &State,
) -> bool {
    let my_term = to.persistent.current_term;
    let waits = |parts: &PartStates| {
        let mut reads = parts.reads.unconfirmed.iter();
        reads.any(|known| known.context == context && !known.heard.contains(from))
    };
    match to.role {
        _ if term > my_term => false,
        Role::Leader { .. } if term == my_term => {
            cluster.bug != Some(SeededBug::ReadContextReused) && !to.parts.get().is_some_and(waits)
        }
        _ => true,
    }
}

/// Returns whether an answer to a RequestVote has no effect on its receiver, which has the state `to`. A vote
/// counts once, and only for a candidate of its term.
fn is_vote_reply_obsolete(
    bug: Option<SeededBug>,
    from: Name,
    (term, granted): (Term, bool),
    to: &State,
) -> bool {
    let my_term = to.persistent.current_term;
    match to.role {
        _ if term > my_term => false,
        _ if !granted => true,
        _ if bug == Some(SeededBug::StaleVotesCounted) => false,
        Role::Candidate { votes } => term < my_term || votes.contains(from),
        _ => true,
    }
}

/// Returns whether an answer to an AppendEntries has no effect on its receiver, which has the state `to`. An
/// answer counts once, and only for a leader of its term.
fn is_append_reply_obsolete(
    cluster: &Cluster,
    from: Name,
    (term, success, matched): (Term, bool, Index),
    to: &State,
) -> bool {
    // With pipelining, a follower that lacks entries refuses with an AppendConflict. An AppendReply without
    // success then only rejects an earlier term, and tells the leader nothing about the follower's log.
    let is_told = cluster.bounds.pipeline == 1;
    let my_term = to.persistent.current_term;
    match &to.role {
        _ if term > my_term => false,
        _ if cluster.bug == Some(SeededBug::StaleMatchIndex) => false,
        Role::Leader { next_index, match_index } if term == my_term => {
            let (next, known) = (next_index[usize::from(from.0)], match_index[usize::from(from.0)]);
            if success { matched <= known } else { next <= known + 1 || is_told }
        }
        // Keeps answers that have the candidate's own term. Such an answer can be the refusal of a message
        // that the candidate sent as the leader of an earlier term. If the candidate wins its election, it
        // takes this refusal for an answer to its new messages.
        Role::Candidate { .. } => term < my_term,
        _ => true,
    }
}

/// Returns whether an AppendEntries tells a follower of the same term nothing new, and the follower's answer
/// would tell the leader nothing new.
fn changes_nothing(cluster: &Cluster, pending: &Pending<'_, Cluster>, follower: &State) -> bool {
    let Message::AppendEntries {
        prev_log_index: prev, prev_log_term, entries, leader_commit, ..
    } = &pending.envelope.message
    else {
        return false;
    };
    let log = &follower.persistent.log;
    let is_stored = follower.term_at(*prev) == Some(*prev_log_term)
        && log.get(usize::from(*prev)..).is_some_and(|rest| rest.starts_with(entries));
    let is_committed = *leader_commit <= follower.commit_index;
    let matched = prev + entries.len() as Index;
    let to = Name::of(pending.envelope.to);
    let answer = (follower.persistent.current_term, true, matched);
    is_stored
        && is_committed
        && follower.role == Role::Follower
        // If the disk lacks these entries, the message has an effect: its answer is held until the disk has
        // them.
        && is_written(follower, matched)
        && matches!(cluster.bug, None | Some(SeededBug::NoUpToDateCheck))
        // A restarted follower has forgotten its commit index, and can learn it from this message. If it has saved which
        // configuration is committed, any message lets it apply the entries up to there.
        && (*leader_commit == 0 && follower.persistent.configured.is_absent()
            || !pending.may_restart() && follower.commit_index <= follower.last_applied)
        && pending
            .sender()
            .is_some_and(|leader| is_append_reply_obsolete(cluster, to, answer, leader))
}
