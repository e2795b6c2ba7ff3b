//! Reads that are not written into the log (Ongaro 2014, 6.4). The leader notes its commit index, asks a
//! majority whether it still leads, and answers when a majority has confirmed that. A follower that
//! receives a read asks the leader for the commit index, and answers when it has applied that index.

use super::lease;
use crate::protocols::raft::algorithm::Handler;
use crate::protocols::raft::bugs::SeededBug;
use crate::protocols::raft::state::{
    Index, Message, Name, Reads, Role, Servers, Term, Unconfirmed, Waiting,
};

impl Handler<'_> {
    fn reads(&mut self) -> Option<&mut Reads> {
        self.state.parts.get_mut().map(|parts| &mut parts.reads)
    }

    /// Handles a client's read. The leader starts to confirm its leadership, and a follower asks the leader
    /// which index it must have applied before it answers.
    pub(crate) fn client_read(&mut self, read: u8) {
        if self.state.is_leader() {
            self.read_index(read, None);
        } else if self.server.parts.anywhere {
            self.add_waiting_read(read, None);
            // Asks all servers for the index that must be applied before the read, because a follower need not
            // know the leader. Only the leader answers.
            for other in self.others() {
                self.send(other, Message::ReadIndex { read });
            }
        }
    }

    fn add_waiting_read(&mut self, read: u8, index: Option<Index>) {
        let Some(reads) = self.reads() else { return };
        match reads.waiting.iter_mut().find(|known| known.read == read) {
            Some(known) => known.index = known.index.or(index),
            None => reads.waiting.push(Waiting { read, index }),
        }
        reads.waiting.sort_unstable();
    }

    /// Starts a read at the leader. `follower` is the server that received the read, if that is not the leader.
    /// "If the leader has not yet marked an entry from its current term committed, it waits until it has done
    /// so", because only then it knows all committed entries. In the model, the leader ignores the read until
    /// then, and the read can arrive later.
    pub(crate) fn read_index(&mut self, read: u8, follower: Option<Name>) {
        let (term, index) = (self.term(), self.state.commit_index);
        let knows_all = self.state.term_at(index) == Some(term);
        if !self.state.is_leader() || !(knows_all || self.has(SeededBug::ReadsBeforeOwnEntry)) {
            return;
        }
        if self.has(SeededBug::LocalReads) || lease::has_lease(self.state) {
            return self.confirm(read, follower, index);
        }
        let asked_at = lease::now(self.state);
        let (heard, is_reused) = (Servers::only(self.me), self.has(SeededBug::ReadContextReused));
        let Some(reads) = self.reads() else { return };
        // Asks again if the client has sent the read again, because the first question may have been lost.
        reads.unconfirmed.retain(|known| (known.read, known.follower) != (read, follower));
        if !is_reused {
            reads.context += 1;
        }
        let context = reads.context;
        reads.unconfirmed.push(Unconfirmed { context, read, follower, asked_at, index, heard });
        for other in self.others() {
            self.send(other, Message::ReadHeartbeat { term, context });
        }
        self.count_confirmations();
    }

    /// Asks the servers that have not answered yet once more whether this server still leads, as etcd-io/raft does with
    /// each heartbeat.
    pub(crate) fn ext_repeat_questions(&mut self) {
        let (term, others) = (self.term(), self.others());
        let unconfirmed = self.reads().map(|reads| reads.unconfirmed.clone()).unwrap_or_default();
        for other in others {
            for read in unconfirmed.iter().filter(|read| !read.heard.contains(other)) {
                self.send(other, Message::ReadHeartbeat { term, context: read.context });
            }
        }
    }

    /// Answers a leader that asks whether it still leads. The answer has the receiver's term, which is
    /// later if the leader has been replaced.
    pub(crate) fn read_heartbeat(&mut self, leader: Name, term: Term, context: u8) {
        if term == self.term() {
            // Gives up a pre-vote, because a late answer to it would otherwise start an election in spite of the promise.
            if matches!(self.state.role, Role::PreCandidate { .. }) {
                self.become_follower();
            }
            self.promise();
        }
        self.send(leader, Message::ReadHeartbeatReply { term: self.term(), context });
    }

    /// Counts the answer of the server `from` as a confirmation that this server still leads. `context` is the
    /// number of the ReadHeartbeat that `from` has answered, and the confirmation counts only for the reads for
    /// which that message was sent.
    pub(crate) fn read_heartbeat_reply(&mut self, from: Name, term: Term, context: u8) {
        if term != self.term() || !self.state.is_leader() {
            return;
        }
        self.ext_mark_answered(from);
        let Some(reads) = self.reads() else { return };
        for read in reads.unconfirmed.iter_mut().filter(|read| read.context == context) {
            read.heard = read.heard.with(from);
        }
        self.count_confirmations();
    }

    /// Finds the reads for which a majority has confirmed that this server still leads, and lets them be
    /// answered.
    pub(crate) fn count_confirmations(&mut self) {
        let (members, is_half_enough) = (self.ext_members(), self.has(SeededBug::QuorumTooSmall));
        let Some(reads) = self.reads() else { return };
        let is_confirmed = |read: &mut Unconfirmed| members.is_majority(read.heard, is_half_enough);
        let confirmed: Vec<_> = reads.unconfirmed.extract_if(.., is_confirmed).collect();
        for Unconfirmed { read, follower, asked_at, index, .. } in confirmed {
            self.take_lease(asked_at);
            self.confirm(read, follower, index);
        }
    }

    /// Tells the server that received the read from the client which index it must have applied before it
    /// answers. `follower` is that server; `None` stands for the leader itself.
    fn confirm(&mut self, read: u8, follower: Option<Name>, index: Index) {
        match follower {
            Some(follower) => self.send(follower, Message::ReadIndexReply { read, index }),
            None => self.add_waiting_read(read, Some(index)),
        }
    }

    /// Records the index that this server must have applied before it answers the read `read`, as the leader
    /// has told it.
    pub(crate) fn read_index_reply(&mut self, read: u8, index: Index) {
        let Some(reads) = self.reads() else { return };
        for waiting in reads.waiting.iter_mut().filter(|waiting| waiting.read == read) {
            waiting.index.get_or_insert(index);
        }
    }

    /// Answers the reads whose index is applied. A server that does not lead any more drops the reads for
    /// which it was still asking others whether it leads.
    pub(crate) fn answer_reads(&mut self) {
        let (applied, leads) =
            (self.state.last_applied, matches!(self.state.role, Role::Leader { .. }));
        let Some(reads) = self.reads() else { return };
        if !leads {
            reads.unconfirmed.clear();
            reads.context = 0;
            self.end_lease();
        }
        let Some(reads) = self.reads() else { return };
        let is_due = |read: &mut Waiting| read.index.is_some_and(|index| index <= applied);
        let due: Vec<_> = reads.waiting.extract_if(.., is_due).collect();
        if due.is_empty() {
            return;
        }
        let value = self.machine().value;
        for Waiting { read, .. } in due {
            self.answer(read, value);
        }
    }
}
