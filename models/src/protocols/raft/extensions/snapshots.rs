//! Snapshots (§7; Ongaro 2014, chapter 5): a server saves the state of its state machine, and removes the
//! entries that led to this state from its log. A follower that still needs one of these entries receives
//! the snapshot.
//!
//! The state of a state machine follows from the entries that it has applied. Therefore the model keeps the
//! entries that a snapshot replaces, in the log and in the message, so that properties can refer to them.
//! The rules of a server use these entries only to compute that state.

use crate::protocols::raft::algorithm::{Handler, Server};
use crate::protocols::raft::bugs::SeededBug;
use crate::protocols::raft::state::{Entry, Index, Message, Name, Snapshot, Term, Timer};

impl Handler<'_> {
    /// Writes a snapshot that replaces all applied entries.
    pub(crate) fn compact(&mut self) {
        let index = self.state.last_applied;
        let term = self.state.term_at(index).unwrap_or(0);
        let term = if self.has(SeededBug::SnapshotTermForgotten) { 0 } else { term };
        if let Some(snapshot) = self.state.persistent.snapshot.get_mut() {
            *snapshot = Snapshot { index, term, ..*snapshot };
        }
    }

    /// Sets the timer for a snapshot if the snapshot would shorten the log, and cancels it otherwise.
    pub(crate) fn update_snapshot_timer(&mut self) {
        if self.server.parts.snapshots {
            self.set_or_cancel(
                Timer::Compact,
                self.state.last_applied > self.state.snapshot_index(),
            );
        }
    }

    /// Sends the snapshot to a follower, and returns the index of its last entry. "The leader must
    /// occasionally send snapshots to followers that lag behind. This happens when the leader has already
    /// discarded the next log entry that it needs to send to a follower" (§7).
    pub(crate) fn ext_send_snapshot(&mut self, to: Name) -> Index {
        let Some(Snapshot { index, term: last_term, .. }) = self.state.snapshot() else { return 0 };
        // With a seeded bug, the log may have lost these entries.
        let entries = self.state.persistent.log.iter().take(index.into()).copied().collect();
        self.send(to, Message::InstallSnapshot { term: self.term(), index, last_term, entries });
        index
    }

    /// InstallSnapshot RPC, receiver implementation, as in etcd-io/raft. A snapshot of entries that are
    /// already committed changes nothing. If the snapshot is a prefix of the log, "entries following the
    /// snapshot are still valid and must be retained" (§7). Otherwise the snapshot replaces the log.
    pub(crate) fn install_snapshot(
        &mut self,
        leader: Name,
        term: Term,
        (index, last_term): (Index, Term),
        entries: &[Entry],
    ) {
        if term < self.term() {
            return self.append_answer(leader, None);
        }
        if self.state.is_leader() {
            return;
        }
        self.follow_leader();
        if index > self.state.commit_index {
            let is_prefix = self.state.term_at(index) == Some(last_term);
            if !is_prefix || self.has(SeededBug::SnapshotDropsSuffix) {
                self.state.persistent.log = entries.to_vec();
                let snapshot = Snapshot { index, term: last_term, forgotten: 0 };
                let snapshot = self.server.ext_loaded(snapshot);
                if let Some(known) = self.state.persistent.snapshot.get_mut() {
                    *known = snapshot;
                }
            }
            self.commit_up_to(index);
            // Loads the snapshot into the state machine. The entries before its end need not be applied then.
            self.apply();
        }
        self.append_answer(leader, Some(index));
    }
}

impl Server {
    /// Returns the snapshot as a state machine loads it: unchanged, unless a seeded bug forgets the
    /// executed requests.
    pub(crate) fn ext_loaded(&self, snapshot: Snapshot) -> Snapshot {
        match self.has(SeededBug::SnapshotWithoutSessions) {
            true => Snapshot { forgotten: snapshot.index, ..snapshot },
            false => snapshot,
        }
    }
}
