//! A disk that takes time to write. The term, the vote and each entry of the log are separate writes, and the
//! server may crash between any two. Some messages promise that data is stored: a vote, a request for votes,
//! and an acknowledgement of entries. Such a message leaves the server only when the promised data is on the
//! disk.
//!
//! A real disk may also lose data that was written and not yet synced. The model needs no such event: after
//! a restart, the loss looks like a crash before the write.
//!
//! A leader may send entries to others while its own disk is still writing them (Ongaro 2014, 10.2.1). The
//! leader counts itself among the servers that have stored an entry only when its own disk has the entry.

use stateright::actor::Out;

use super::members::newest_up_to;
use crate::protocols::raft::algorithm::{Handler, Server};
use crate::protocols::raft::bugs::SeededBug;
use crate::protocols::raft::state::{Disk, Index, Message, Name, Persistent, State, Term, Timer};
use crate::protocols::shared::{ANY_TIME, Stable};

impl Disk {
    /// Creates a disk that contains `stored` and has nothing left to write.
    pub(crate) fn holding(stored: &Persistent) -> Disk {
        Disk { written: stored.clone(), held: Vec::new() }
    }

    /// Moves a message from `sent` to `held` if it promises a vote or entries that the disk does not have yet.
    /// Moves the message back to `sent` as soon as the disk has them. Sets the disk's timer while there is
    /// something to write.
    pub(crate) fn hold(
        &mut self,
        server: &Server,
        me: Name,
        memory: &Persistent,
        sent: &mut Vec<(Name, Message)>,
        out: &mut Out<Server>,
    ) {
        match self.written == *memory {
            true => out.cancel_timer(Timer::Disk),
            false => out.set_timer(Timer::Disk, ANY_TIME),
        }
        sent.append(&mut self.held);
        let waits = |to: Name, message: &Message| match message {
            Message::AppendReply { .. } if server.has(SeededBug::AcknowledgesBeforeSync) => false,
            message => !self.is_promise_safe(memory, me, to, message),
        };
        self.held = sent.extract_if(.., |(to, message)| waits(*to, message)).collect();
        self.held.sort_unstable();
        // Two equal answers have the same effect as one, and would only multiply the states.
        self.held.dedup();
    }

    /// Returns whether the vote or the entries that a message from `me` to `to` promises would survive a crash
    /// now. A vote is safe as soon as a later term is on the disk, because the server never votes in the earlier
    /// term again. For an acknowledged entry, a later term is not enough: the disk writes the term first, and
    /// can still miss the entry. An answer to a leader that reads by lease promises not to vote for others, and a
    /// restarted server keeps this promise only if it remembers that it has taken part in a term.
    fn is_promise_safe(&self, memory: &Persistent, me: Name, to: Name, message: &Message) -> bool {
        // Compares with the vote that the message promises. The server may have entered a later term since, so
        // that its memory has another vote, or none.
        let has_vote = |term: Term, candidate: Name| {
            let Persistent { current_term, voted_for, .. } = &self.written;
            *current_term > term || *current_term == term && *voted_for == Some(candidate)
        };
        match *message {
            Message::RequestVote { term, .. } | Message::TransferVote { term, .. } => {
                has_vote(term, me)
            }
            Message::ReadHeartbeatReply { term, .. } => self.written.current_term >= term,
            Message::VoteReply { term, granted: true } => has_vote(term, to),
            Message::AppendReply { term, success: true, match_index } => {
                // A later leader may have cut the entries off, so that both disk and memory lack them.
                let is_missing = self.written.log.len() < usize::from(match_index);
                self.has(memory, match_index) && (!is_missing || self.written.current_term > term)
            }
            _ => true,
        }
    }

    /// Returns whether the disk has the same log as the memory, up to this index.
    fn has(&self, memory: &Persistent, index: Index) -> bool {
        let entries = ..usize::from(index);
        self.written.log.get(entries) == memory.log.get(entries)
    }

    /// Writes the first difference between disk and memory: the term, then the vote, then one entry of the
    /// log.
    ///
    /// Together with an entry, the disk writes which configuration is committed, as etcd writes its commit
    /// index together with new entries. A leader appends a configuration only after the one before it is
    /// committed. Therefore a server that finds a configuration in its log after a crash also knows that the one
    /// before it is committed, and counts votes by members that are at most one change old.
    fn write(&mut self, memory: &Persistent) {
        let written = &mut self.written;
        if written.current_term != memory.current_term {
            written.current_term = memory.current_term;
            // Clears the vote, which is valid only in its own term.
            written.voted_for = None;
        } else if written.voted_for != memory.voted_for {
            written.voted_for = memory.voted_for;
        } else {
            let same = written.log.iter().zip(&memory.log).take_while(|(old, new)| old == new);
            let same = same.count();
            match memory.log.get(same) {
                None if written.log.len() == same => written.clone_from(memory),
                next => {
                    written.log.truncate(same);
                    written.log.extend(next);
                    if let (Some(written_one), Some(known)) =
                        (written.configured.get_mut(), memory.configured.get())
                    {
                        *written_one = newest_up_to(*known, &written.log);
                    }
                }
            }
        }
    }
}

impl Handler<'_> {
    /// Completes the next write of the disk. The vote or entry that is now durable may make the server a
    /// leader, or let it commit.
    pub(crate) fn write(&mut self) {
        let memory = &self.state.persistent;
        let disk = self.state.parts.get_mut().and_then(|parts| parts.disk.as_mut());
        let Some(disk) = disk else { return };
        disk.write(memory);
        self.out.save(self.server.saved(&disk.written));
        self.count_votes();
        self.advance_commit_index();
    }

    /// Returns whether the server's current vote is on its disk. A candidate must not lead before its own vote
    /// is durable. Only a cluster with a single voter needs this check. In other clusters, a candidate waits
    /// for votes of others, and its request for votes leaves only when its own vote is on the disk.
    pub(crate) fn ext_has_written_vote(&self) -> bool {
        let Persistent { current_term, voted_for, .. } = &self.state.persistent;
        self.state.disk().is_none_or(|Disk { written, .. }| {
            (written.current_term, written.voted_for) == (*current_term, *voted_for)
        })
    }

    /// Returns whether this leader may count itself among the servers that have stored the entry at `index`.
    /// Its disk must have the entry, unless a seeded bug leaves this check out.
    pub(crate) fn ext_has_stored(&self, index: Index) -> bool {
        is_written(self.state, index) || self.has(SeededBug::CountsItselfBeforeSync)
    }
}

/// Returns whether the server's disk has the log up to `index`. In scopes without the part `disk`, every write
/// is immediate, and the answer is always true.
pub(crate) fn is_written(state: &State, index: Index) -> bool {
    state.disk().is_none_or(|disk| disk.has(&state.persistent, index))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocols::raft::state::Entry;

    #[test]
    fn a_disk_writes_term_vote_and_log_entries_one_at_a_time() {
        let entry = Entry::command;
        let memory = Persistent {
            current_term: 2,
            voted_for: Some(Name(1)),
            log: vec![entry(1, 1), entry(2, 2), entry(2, 3)],
            ..Persistent::default()
        };
        // The disk still has an old entry at index 2, which was overwritten in memory.
        let log = vec![entry(1, 1), entry(1, 4)];
        let mut disk = Disk::holding(&Persistent {
            current_term: 1,
            voted_for: Some(Name(0)),
            log,
            ..Persistent::default()
        });
        let seen = std::iter::from_fn(|| {
            let is_behind = disk.written != memory;
            disk.write(&memory);
            let Persistent { current_term, voted_for, log, .. } = &disk.written;
            is_behind.then(|| (*current_term, *voted_for, log.len(), disk.has(&memory, 2)))
        });
        let vote = Some(Name(1));
        let expected =
            [(2, None, 2, false), (2, vote, 2, false), (2, vote, 2, true), (2, vote, 3, true)];
        assert_eq!(seen.take(9).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn an_acknowledgement_of_entries_that_were_cut_off_waits_for_the_later_term() {
        let empty = |current_term| Persistent { current_term, ..Persistent::default() };
        let reply = Message::AppendReply { term: 1, success: true, match_index: 2 };
        let is_safe =
            |term| Disk::holding(&empty(term)).is_promise_safe(&empty(2), Name(2), Name(0), &reply);
        assert_eq!([1, 2].map(is_safe), [false, true]);
    }

    #[test]
    fn a_vote_waits_for_the_disk_even_if_the_server_enters_a_later_term() {
        let memory = |current_term, voted_for| Persistent {
            current_term,
            voted_for,
            ..Persistent::default()
        };
        let vote = Message::VoteReply { term: 1, granted: true };
        let is_safe = |written: Persistent| {
            Disk::holding(&written).is_promise_safe(&memory(2, None), Name(2), Name(0), &vote)
        };
        assert!(!is_safe(memory(1, None)), "the disk has the term, and not the vote");
        assert!(!is_safe(memory(1, Some(Name(1)))), "the disk has another vote");
        assert!(is_safe(memory(1, Some(Name(0)))), "the disk has the vote");
        assert!(is_safe(memory(2, None)), "the server never votes in term 1 again");
    }
}
