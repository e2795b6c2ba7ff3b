//! The algorithm of Raft: Figure 2 of the paper, with one function for each rule.
//!
//! Methods that begin with `ext_` are in `extensions/`. Without extensions, they leave Figure 2 as it is.

use std::borrow::Cow;

use stateright::actor::{Actor, Id, Out};

use super::bugs::SeededBug;
use super::scopes::Parts;
use super::state::{Entry, Index, Message, Name, Persistent, Role, Servers, State, Term, Timer};
use crate::protocols::shared::{ANY_TIME, Optional, Stable};

/// The settings of a server, which never change. The rules of the algorithm are methods of this type, and
/// everything that changes while the server runs is in [`State`].
#[derive(Clone, Debug)]
pub struct Server {
    /// Number of servers in the cluster, including those that are not members yet.
    pub cluster: u8,
    /// The optional parts that the scope turns on, such as a slow disk or snapshots.
    pub parts: Parts,
    /// The seeded bug of this run, if any.
    pub bug: Option<SeededBug>,
}

/// Context of one handler call: the server's settings, its name, its state, and the messages and timers that it
/// emits.
pub(super) struct Handler<'a> {
    pub(super) server: &'a Server,
    pub(super) me: Name,
    pub(super) state: &'a mut State,
    pub(super) out: &'a mut Out<Server>,
}

impl Actor for Server {
    type Msg = Message;
    type Timer = Timer;
    type State = State;
    type Storage = Persistent;
    type Random = ();

    /// Starts a server as a follower, with the state that it finds on stable storage.
    fn on_start(&self, _: Id, storage: &Option<Persistent>, out: &mut Out<Self>) -> State {
        out.set_timer(Timer::Election, ANY_TIME);
        let mut persistent = storage.clone().unwrap_or_default();
        let configured = persistent.configured.get().copied().unwrap_or_default();
        persistent.configured = Optional::when(self.ext_configures_when_applied(), || configured);
        let snapshot = persistent.snapshot.get().copied().unwrap_or_default();
        persistent.snapshot = Optional::when(self.parts.snapshots, || self.ext_loaded(snapshot));
        let parts = self.ext_initial_parts(&persistent, out);
        let (commit_index, last_applied) = persistent.committed_and_applied();
        if commit_index > last_applied {
            out.set_timer(Timer::Apply, ANY_TIME);
        }
        State { persistent, commit_index, last_applied, role: Role::Follower, parts }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        // Sets the timer again, because it fires only once. Handlers cancel it when it has no purpose any
        // more.
        out.set_timer(*timer, ANY_TIME);
        if self.ext_ignores_timer(Name::of(id), state, *timer) {
            return;
        }
        self.run_handler(id, state, out, |handler| match timer {
            Timer::Election if self.parts.prevote => handler.ext_start_prevote(),
            Timer::Election => handler.start_election(false),
            Timer::Heartbeat if self.has(SeededBug::NoHeartbeats) => {}
            Timer::Heartbeat => handler.send_heartbeats(),
            Timer::Retry => handler.retry(),
            timer => handler.ext_handle_part_timer(*timer),
        });
    }

    fn on_msg(
        &self,
        id: Id,
        state: &mut Cow<State>,
        src: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        if !self.ext_handles_now(id, state, src, &message) {
            return;
        }
        self.run_handler(id, state, out, |handler| {
            if let Some(term) = message.term() {
                handler.update_term(term);
            }
            handler.handle(Name::of(src), message);
        });
    }
}

impl Stable for Server {
    fn persistent(state: &State) -> Cow<'_, Persistent> {
        Cow::Borrowed(&state.persistent)
    }

    fn saved(&self, persistent: &Persistent) -> Persistent {
        let mut saved = persistent.clone();
        match self.bug {
            Some(SeededBug::VoteNotPersisted) => saved.voted_for = None,
            Some(SeededBug::TermNotPersisted) => saved.current_term = 0,
            Some(SeededBug::LogNotPersisted) => saved.log.clear(),
            Some(SeededBug::BlankDisk) => saved = Persistent::default(),
            _ => {}
        }
        saved
    }
}

impl Server {
    /// Returns whether this seeded bug is on.
    pub fn has(&self, bug: SeededBug) -> bool {
        self.bug == Some(bug)
    }

    /// Runs a handler, and saves the persistent state before any message of the handler is sent.
    fn run_handler(
        &self,
        id: Id,
        state: &mut Cow<State>,
        out: &mut Out<Self>,
        handle: impl FnOnce(&mut Handler<'_>),
    ) {
        let me = Name::of(id);
        if state.parts.get().is_some() {
            return self.ext_run_handler_with_parts(me, state, out, handle);
        }
        self.save_first(state, out, |state, out| {
            handle(&mut Handler { server: self, me, state, out });
        });
    }
}

impl Handler<'_> {
    pub(super) fn has(&self, bug: SeededBug) -> bool {
        self.server.has(bug)
    }

    pub(super) fn term(&self) -> Term {
        self.state.persistent.current_term
    }

    pub(super) fn send(&mut self, to: Name, message: Message) {
        self.out.send(to.id(), message);
    }

    /// Returns the servers to which a leader replicates its log: all members but itself.
    pub(super) fn others(&self) -> impl Iterator<Item = Name> + use<> {
        self.ext_members().everybody().without(self.me).iter()
    }

    /// Returns whether `servers` contains a majority of the members.
    pub(super) fn is_majority(&self, servers: Servers) -> bool {
        self.ext_members().is_majority(servers, self.has(SeededBug::QuorumTooSmall))
    }

    /// Adopts the term of a message if it is later than the server's own. Rules for all servers: "If RPC
    /// request or response contains term T > currentTerm: set currentTerm = T, convert to follower (§5.1)".
    /// Also clears votedFor, because the server has not voted in the new term.
    fn update_term(&mut self, term: Term) {
        if term > self.term() || (self.has(SeededBug::AdoptsAnyTerm) && term != self.term()) {
            self.state.persistent.current_term = term;
            self.state.persistent.voted_for = None;
            self.become_follower();
            self.ext_set_hears_leader(false);
        }
    }

    pub(super) fn become_follower(&mut self) {
        if self.state.is_leader() {
            self.out.cancel_timer(Timer::Heartbeat);
            self.out.cancel_timer(Timer::Retry);
            self.out.set_timer(Timer::Election, ANY_TIME);
        }
        self.state.role = Role::Follower;
    }

    /// Becomes a follower, because a message of this term's leader has arrived.
    pub(super) fn follow_leader(&mut self) {
        self.become_follower();
        self.ext_set_hears_leader(true);
        self.restart_election_timeout();
    }

    /// Restarts the election timeout, because the server has heard from its leader or granted a vote. An
    /// election starts only if the timeout elapses "without receiving AppendEntries RPC from current leader or
    /// granting vote to candidate". Only simulations, which measure time, need the restart: in a search, the
    /// timer may fire at any time.
    fn restart_election_timeout(&mut self) {
        if !self.state.is_leader() {
            self.out.set_timer(Timer::Election, ANY_TIME);
        }
    }

    fn handle(&mut self, from: Name, message: Message) {
        match message {
            Message::RequestVote { term, last_log_index, last_log_term } => {
                self.request_vote(from, term, (last_log_index, last_log_term));
            }
            Message::VoteReply { term, granted } => self.vote_reply(from, term, granted),
            Message::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                entries,
                leader_commit,
            } => {
                let prev = (prev_log_index, prev_log_term);
                self.append_entries(from, term, prev, &entries, leader_commit);
            }
            Message::AppendReply { term, success, match_index } => {
                self.append_reply(from, term, success, match_index);
            }
            Message::ClientCommand { command } => self.client_command(command),
            message => self.ext_handle_part_message(from, &message),
        }
    }

    // Elections (§5.2) ---------------------------------------------------------------------------

    /// Rules for followers and candidates: "If election timeout elapses: start new election". `is_named` means
    /// that the leader has chosen this server as its successor. The server then asks for votes with a
    /// TransferVote, which voters answer even if they still receive messages from that leader.
    pub(super) fn start_election(&mut self, is_named: bool) {
        let kept = match self.state.role {
            Role::Candidate { votes } if self.has(SeededBug::VotesKeptAcrossTerms) => votes,
            _ => Servers::default(),
        };
        self.state.persistent.current_term += 1;
        self.state.persistent.voted_for = Some(self.me);
        self.state.role = Role::Candidate { votes: kept.with(self.me) };
        let (term, (last_log_index, last_log_term)) = (self.term(), self.last_entry());
        let request = match is_named {
            false => Message::RequestVote { term, last_log_index, last_log_term },
            true => Message::TransferVote { term, last_log_index, last_log_term },
        };
        for other in self.ext_electors() {
            self.send(other, request.clone());
        }
        self.count_votes();
    }

    /// Returns the index and the term of the last entry; both are 0 if the log is empty.
    pub(super) fn last_entry(&self) -> (Index, Term) {
        let last = self.state.last_index();
        (last, self.state.term_at(last).unwrap_or(0))
    }

    /// RequestVote RPC, receiver implementation. Grants one vote per term, first come, first served, and
    /// only to a candidate whose log is at least as up to date as the receiver's.
    pub(super) fn request_vote(&mut self, candidate: Name, term: Term, last: (Index, Term)) {
        let voted_for = self.state.persistent.voted_for;
        let is_free = voted_for.is_none() || voted_for == Some(candidate);
        let granted = term == self.term()
            && (is_free || self.has(SeededBug::VotesTwice))
            && (self.is_up_to_date(last) || self.has(SeededBug::NoUpToDateCheck));
        if granted {
            self.state.persistent.voted_for = Some(candidate);
            self.restart_election_timeout();
        }
        self.send(candidate, Message::VoteReply { term: self.term(), granted });
    }

    /// Returns whether a candidate's log is at least as up to date as this server's. The log whose last
    /// entry has the later term is more up to date; with equal terms, the longer log is (§5.4.1).
    pub(super) fn is_up_to_date(&self, (last_index, last_term): (Index, Term)) -> bool {
        let (my_last_index, my_last_term) = self.last_entry();
        (last_term, last_index) >= (my_last_term, my_last_index)
    }

    /// Counts a vote, but only in the election for which it was requested.
    fn vote_reply(&mut self, voter: Name, term: Term, granted: bool) {
        let is_current = term == self.term() || self.has(SeededBug::StaleVotesCounted);
        if let Role::Candidate { votes } = &mut self.state.role
            && granted
            && is_current
        {
            *votes = votes.with(voter);
            self.count_votes();
        }
    }

    /// Rules for candidates: "If votes received from majority of servers: become leader".
    pub(super) fn count_votes(&mut self) {
        let Role::Candidate { votes } = self.state.role else { return };
        if !self.is_majority(votes) || !self.ext_has_written_vote() {
            return;
        }
        let servers = usize::from(self.server.cluster);
        self.state.role = Role::Leader {
            next_index: vec![self.state.last_index() + 1; servers],
            match_index: vec![0; servers],
        };
        self.out.cancel_timer(Timer::Election);
        self.out.set_timer(Timer::Heartbeat, ANY_TIME);
        self.out.set_timer(Timer::Retry, ANY_TIME);
        // Announces the new leader: "Upon election: send initial empty AppendEntries RPCs (heartbeat) to each
        // server". With the bound `blank`, the leader appends an empty entry, and the messages that replicate
        // it serve as heartbeats.
        match self.server.parts.blank {
            true => self.append(Entry::blank(self.term())),
            false => self.send_heartbeats(),
        }
    }

    // Log replication (§5.3) ---------------------------------------------------------------------

    /// Rules for leaders: "If command received from client: append entry to local log".
    fn client_command(&mut self, command: u8) {
        if !self.state.is_leader() || self.ext_refuses_commands() {
            return;
        }
        if self.has(SeededBug::LeaderOverwrites) {
            self.state.persistent.log.truncate(self.state.commit_index.into());
        }
        self.append(Entry::command(self.term(), command));
    }

    /// Appends an entry to the leader's own log, and replicates it.
    pub(super) fn append(&mut self, entry: Entry) {
        if entry.members.is_some() && !self.has(SeededBug::LeaseKeptInChange) {
            self.ext_interrupt_lease();
        }
        self.state.persistent.log.push(entry);
        self.replicate();
        self.advance_commit_index();
    }

    /// Sends an AppendEntries to each follower, with the entries from that follower's nextIndex on.
    fn replicate(&mut self) {
        for other in self.others() {
            self.send_entries(other, true);
        }
    }

    fn send_heartbeats(&mut self) {
        for other in self.others() {
            self.send_entries(other, false);
        }
        self.ext_repeat_questions();
    }

    /// Sends entries again to each follower that has not acknowledged the whole log. §5.3: "the leader
    /// retries AppendEntries RPCs indefinitely (even after it has responded to the client) until all
    /// followers eventually store all log entries".
    fn retry(&mut self) {
        self.ext_count_as_lost();
        let Role::Leader { next_index, .. } = &self.state.role else { return };
        let next_index = next_index.clone();
        for other in self.others() {
            if next_index[usize::from(other.0)] <= self.state.last_index() {
                self.send_entries(other, true);
            }
        }
    }

    pub(super) fn send_entries(&mut self, to: Name, with_entries: bool) {
        let last = self.send_batch(to, with_entries);
        if with_entries {
            self.ext_count_as_sent(to, last);
        }
    }

    /// Sends one AppendEntries with the entries from nextIndex on, or a snapshot if the log does not have
    /// them any more. Without `with_entries`, the message is an empty heartbeat. Returns the index of the
    /// last entry that was sent.
    pub(super) fn send_batch(&mut self, to: Name, with_entries: bool) -> Index {
        let Role::Leader { next_index, .. } = &self.state.role else { return 0 };
        let prev_log_index = next_index[usize::from(to.0)] - 1;
        if prev_log_index < self.state.snapshot_index() {
            return self.ext_send_snapshot(to);
        }
        let log = &self.state.persistent.log;
        let entries = log.get(usize::from(prev_log_index)..).filter(|_| with_entries);
        let entries = self.server.ext_batch(entries.unwrap_or_default()).to_vec();
        let last = prev_log_index + entries.len() as Index;
        let message = Message::AppendEntries {
            term: self.term(),
            prev_log_index,
            prev_log_term: self.state.term_at(prev_log_index).unwrap_or(0),
            entries,
            leader_commit: self.state.commit_index,
        };
        self.send(to, message);
        last
    }

    /// AppendEntries RPC, receiver implementation. Refuses the entries unless the log has the entry before
    /// them.
    fn append_entries(
        &mut self,
        leader: Name,
        term: Term,
        (prev_index, prev_term): (Index, Term),
        entries: &[Entry],
        leader_commit: Index,
    ) {
        if term < self.term() {
            return self.append_answer(leader, None);
        }
        // Ignores the AppendEntries of a second leader of the same term. Only a seeded bug can elect two
        // leaders in one term.
        if self.state.is_leader() {
            return;
        }
        self.follow_leader();
        // If a snapshot has replaced the entry before the new ones, the logs agree up to that entry: only
        // committed entries are replaced, and every later leader has them.
        let is_consistent = prev_index < self.state.snapshot_index()
            || self.state.term_at(prev_index) == Some(prev_term);
        if !is_consistent && !self.has(SeededBug::NoConsistencyCheck) {
            if self.server.parts.pipeline {
                return self.ext_refuse_with_hint(leader, (prev_index, prev_term));
            }
            return self.append_answer(leader, None);
        }
        self.store(usize::from(prev_index), entries);
        let last_new = prev_index + entries.len() as Index;
        self.learn_commit_index(leader_commit, last_new);
        self.append_answer(leader, Some(last_new));
    }

    /// Stores new entries in the log, after the entry at the index `prev`. "If an existing entry conflicts
    /// with a new one (same index but different terms), delete the existing entry and all that follow it.
    /// Append any new entries not already in the log."
    fn store(&mut self, prev: usize, entries: &[Entry]) {
        let cut_off = usize::from(self.state.snapshot_index());
        let log = &mut self.state.persistent.log;
        if self.server.has(SeededBug::TruncatesAlways) {
            log.truncate(prev);
        }
        for (offset, entry) in entries.iter().enumerate() {
            let position = prev + offset;
            // Skips entries that a snapshot has replaced. They are committed, and therefore cannot conflict.
            if position < cut_off {
                continue;
            }
            if log.get(position).is_some_and(|existing| existing.term != entry.term) {
                log.truncate(position);
            }
            if position >= log.len() {
                log.push(*entry);
            }
        }
    }

    /// Advances the commit index. "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index
    /// of last new entry)". The minimum is needed because later entries of this log may still differ from the
    /// leader's.
    fn learn_commit_index(&mut self, leader_commit: Index, last_new: Index) {
        let known =
            if self.has(SeededBug::CommitsUnverified) { self.state.last_index() } else { last_new };
        let learned = leader_commit.min(known);
        if self.has(SeededBug::CommitIndexGoesBack) {
            self.state.commit_index = learned;
        }
        self.commit_up_to(learned);
        self.apply_at_once();
    }

    pub(super) fn append_answer(&mut self, leader: Name, match_index: Option<Index>) {
        let term = self.term();
        let success = match_index.is_some();
        let match_index = match_index.unwrap_or(0);
        self.send(leader, Message::AppendReply { term, success, match_index });
    }

    /// Handles a follower's answer to AppendEntries. "If successful: update nextIndex and matchIndex for
    /// follower. If AppendEntries fails because of log inconsistency: decrement nextIndex and retry." Answers
    /// from earlier terms are ignored. Since answers may arrive out of order, an answer never lowers
    /// matchIndex, and never lowers nextIndex to matchIndex or below.
    fn append_reply(&mut self, follower: Name, term: Term, success: bool, matched: Index) {
        let is_current = term == self.term() || self.has(SeededBug::StaleMatchIndex);
        if is_current {
            self.ext_mark_answered(follower);
        }
        let Role::Leader { next_index, match_index } = &mut self.state.role else { return };
        if !is_current {
            return;
        }
        let next_index = &mut next_index[usize::from(follower.0)];
        let match_index = &mut match_index[usize::from(follower.0)];
        if success {
            let sent = (*next_index - 1).max(matched);
            let matched =
                if self.server.has(SeededBug::MatchIndexFromSent) { sent } else { matched };
            let is_news = matched > *match_index;
            *match_index = matched.max(*match_index);
            *next_index = (*match_index + 1).max(*next_index);
            self.advance_commit_index();
            if is_news {
                self.ext_send_rest(follower);
                self.ext_hand_over(follower);
            }
        } else if *next_index > *match_index + 1 && !self.server.parts.pipeline {
            if self.server.has(SeededBug::NextIndexStays) {
                return;
            }
            *next_index -= 1;
            self.send_entries(follower, true);
        }
    }

    // Commitment (§5.3, §5.4.2) ------------------------------------------------------------------

    /// Commits the newest entry of this term that a majority has stored, and all entries before it. Rules
    /// for leaders: "If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and
    /// log[N].term == currentTerm: set commitIndex = N".
    pub(super) fn advance_commit_index(&mut self) {
        let Role::Leader { match_index, .. } = &self.state.role else { return };
        let stored = |index: Index| {
            let others = self.others().filter(|o| match_index[usize::from(o.0)] >= index);
            others
                .chain(self.ext_has_stored(index).then_some(self.me))
                .fold(Servers::default(), Servers::with)
        };
        let may_count = |index: Index| {
            self.state.term_at(index) == Some(self.term())
                || self.has(SeededBug::CommitsEarlierTerm)
        };
        let newest = (self.state.commit_index + 1..=self.state.last_index())
            .rev()
            .find(|&index| self.is_majority(stored(index)) && may_count(index));
        if let Some(index) = newest {
            self.commit_up_to(index);
            // Followers learn the new commit index from the next AppendEntries, which is sent now.
            self.replicate();
            self.apply_at_once();
            self.ext_conclude_change();
        }
    }

    /// Raises the commit index to `index`. The commit index never decreases.
    pub(super) fn commit_up_to(&mut self, index: Index) {
        self.state.commit_index = index.max(self.state.commit_index);
        self.ext_save_configured();
    }

    /// Applies all committed entries. Rules for all servers: "If commitIndex > lastApplied: increment
    /// lastApplied, apply log[lastApplied] to state machine".
    pub(super) fn apply(&mut self) {
        self.state.last_applied = self.state.commit_index.max(self.state.last_applied);
    }

    /// Applies the entries that were just committed, unless an event of its own does this later.
    fn apply_at_once(&mut self) {
        if !self.server.parts.applies_later {
            self.apply();
        }
    }
}
