//! The kernel: decides whether a step of a server is possible, and where it leads. The kernel knows no logs.
//!
//! Most steps run the handlers of the model. Five steps are not in the model, because real servers take them and
//! they can do no harm: stepping down, learning that an entry is committed, finding more on the disk than was
//! promised, cutting conflicting entries early, and noting the leader as the vote. `../tests.rs`
//! explores all steps together.

mod handlers;
mod network;
mod state;

use models::protocols::raft::single_step::SeededBug;
use smallvec::SmallVec;

use super::line::{Kinds, Members, Message, Role};
use crate::cluster::log_tree::{Branch, Index, Log, Term};
use crate::cluster::servers::{Server, Servers};
use crate::validation::search::Outbox;
use handlers::{Call, Handlers, Input};
pub(super) use network::{Inbox, Led, Network, Promised, Promises};
pub(super) use state::{Disk, Facts, State, Tree};

/// Numbers of earlier terms in which a flawed step looks for a vote, and for an acknowledgement. The second is small,
/// because coverage tries such a step at each acknowledgement.
const STALE_TERMS: (usize, usize) = (1000, 8);

/// A step of one server.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Step {
    Deliver(Server, Message),
    /// Elections, of which the last one is in this term. A candidate of this term repeats its request.
    Timeout(Term),
    /// A candidate receives all votes that may be delivered.
    CountVotes,
    /// A leader appends commands up to this index.
    Append(Index),
    /// A leader appends a configuration.
    Change(Members),
    /// A leader receives all acknowledgements of this index that may be delivered, and commits it.
    Commit(Index),
    /// The server learns that its entries up to this index are committed.
    Learn(Index),
    /// The server applies the latest configuration, which is committed.
    Apply,
    /// A leader or a candidate steps down within its term.
    Resign,
    /// A follower cuts its log after this index, where it conflicts with the log of this leader.
    Cut(Server, Index),
    /// A follower notes the leader of its term in place of its vote.
    NoteLeader(Server),
    /// The server crashes, finds this on its disk, and remembers a commit index.
    Restart(Disk, Index),
    /// The log of the server is believed to end with an entry of this index and term.
    Believe(Index, Term),
}

/// The reason why a step is impossible.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Fault {
    Down,
    WrongRole,
    NotSaid,
    NotReceived,
    /// The handlers do not take the step.
    Ignored,
    /// Only these servers have voted, or have acknowledged the entry.
    NoMajority(Servers),
    /// The entry is of an earlier term, and so cannot be committed by counting.
    EarlierTerm,
    NotCommitted,
    /// The disk cannot have this content.
    NotOnDisk,
    NotBelieved,
    TooManyServers,
}

/// The parts of a run that no log shows, and that are therefore believed.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Belief {
    /// All messages of terms up to this one are believed.
    pub term: Term,
    /// All entries of terms up to this one are believed, if their index is at most `last`.
    pub entries_term: Term,
    pub last: Index,
    /// All messages of these servers are believed.
    pub servers: Servers,
}

/// A server with the messages around it.
#[derive(Clone, Copy)]
pub(super) struct Surroundings<'a> {
    pub me: Server,
    pub network: &'a Network,
    pub inbox: &'a Inbox,
}

/// The rules, with the logs that steps have made so far.
pub(super) struct Kernel {
    pub tree: Tree,
    pub belief: Belief,
    handlers: Handlers,
}

/// The messages of one step, each with its receiver.
type Said = Outbox<(Server, Message)>;

impl Kernel {
    pub(super) fn new(voters: Servers, belief: Belief, configures_when_applied: bool) -> Kernel {
        Kernel {
            tree: Tree::new(Facts::initial(voters)),
            belief,
            handlers: Handlers::new(configures_when_applied),
        }
    }

    /// Returns whether a configuration takes effect when it is applied, and not as soon as it is in the log.
    pub(super) fn configures_when_applied(&self) -> bool {
        self.handlers.configures_when_applied
    }

    /// Returns the configuration by which a server acts.
    pub(super) fn members(&self, state: &State) -> Members {
        let facts = &self.tree.branch(state.log).facts;
        match state.believed_voters.is_empty() {
            true if self.handlers.configures_when_applied && state.applied < facts.since => {
                facts.former
            }
            true => facts.members,
            false => Members::of(state.believed_voters),
        }
    }

    /// Returns whether a message of `from` is believed without any evidence.
    pub(super) fn believes(&self, from: Server, message: Message) -> bool {
        let is_ack =
            matches!(message, Message::Ack { term, .. } if term <= self.belief.entries_term);
        is_ack || message.term() <= self.belief.term || self.belief.servers.contains(from)
    }

    /// Checks that a message may be delivered.
    pub(super) fn may_deliver(
        &self,
        around: Surroundings<'_>,
        from: Server,
        message: Message,
    ) -> Result<(), Fault> {
        let Surroundings { me, network, inbox } = around;
        let is_believed = match message {
            Message::Append { .. } => false,
            Message::Vote { term }
                if network.leaders(term, term).any(|(_, leader, _)| leader != me) =>
            {
                false
            }
            _ => self.believes(from, message),
        };
        if !is_believed && !network.covers(from, me, message) {
            return Err(Fault::NotSaid);
        }
        let has_arrived = message.term() <= self.belief.term || inbox.covers(from, me, message);
        if has_arrived { Ok(()) } else { Err(Fault::NotReceived) }
    }

    /// Takes a step, which has the seeded bug `bug`. Adds the promises that the step makes to `said`. They may be
    /// delivered only after [`State::write_promise`].
    pub(super) fn play(
        &mut self,
        around: Surroundings<'_>,
        state: &State,
        step: Step,
        bug: Option<SeededBug>,
        said: &mut Said,
    ) -> Result<State, Fault> {
        let leader_log = Log::default();
        let call = Call {
            me: around.me,
            state,
            inputs: &[],
            leader_log,
            votes: Servers::NONE,
            is_written: true,
            bug,
        };
        let is_leader = state.role == Role::Leader;
        let is_repeated = |term| (state.role, state.term) == (Role::Candidate, term);
        let after = match step {
            Step::Restart(found, commit) => self.restart(call, found, commit),
            _ if state.is_down => Err(Fault::Down),
            Step::Deliver(from, message) => self.deliver(around, call, (from, message), said),
            Step::Timeout(term) if !is_leader && term > state.term || is_repeated(term) => {
                self.time_out(call, term, said)
            }
            Step::CountVotes if state.role == Role::Candidate => self.count_votes(around, call),
            Step::Append(last) if is_leader => self.append(call, Input::Commands(last)),
            Step::Change(members) if is_leader => {
                let state = &State { applied: state.commit, ..*state };
                self.append(Call { state, ..call }, Input::Change(members))
            }
            Step::Commit(index) if is_leader && index > state.commit => {
                self.commit(around, call, index)
            }
            Step::Learn(index) => self.learn(around, state, index),
            Step::Apply => Ok(State { applied: state.commit, ..*state }),
            Step::Resign => Ok(State { role: Role::Follower, ..*state }),
            Step::Cut(leader, last) => self.cut(around, state, (leader, last)),
            Step::NoteLeader(leader) => {
                self.followed(around, state, leader).map(|_| State { vote: Some(leader), ..*state })
            }
            Step::Believe(last, term) => self.believe(state, last, term),
            _ => Err(Fault::WrongRole),
        }?;
        Ok(State { knew: after.knew.max(after.commit), ..after })
    }

    fn run(&mut self, call: Call<'_>, said: &mut Said) -> Result<State, Fault> {
        self.handlers.run(&mut self.tree, call, said).ok_or(Fault::TooManyServers)
    }

    fn deliver(
        &mut self,
        around: Surroundings<'_>,
        call: Call<'_>,
        (from, message): (Server, Message),
        said: &mut Said,
    ) -> Result<State, Fault> {
        self.may_deliver(around, from, message)?;
        let leader_log = match message {
            Message::Append { term, .. } => around.network.leaders[&(term, from)].log,
            // Votes and acknowledgements are counted in steps of their own, which write to the disk.
            Message::Vote { .. } | Message::Ack { .. } => return Err(Fault::Ignored),
            Message::RequestVote { .. } | Message::Term { .. } => Log::default(),
        };
        let after =
            self.run(Call { inputs: &[Input::Message(from, message)], leader_log, ..call }, said)?;
        Ok(self.keeping_replaced(call.state, after))
    }

    /// Returns the log of the leader from which a follower has heard in its term.
    fn followed(
        &self,
        around: Surroundings<'_>,
        state: &State,
        leader: Server,
    ) -> Result<Log, Fault> {
        if state.role != Role::Follower || leader == around.me {
            return Err(Fault::WrongRole);
        }
        self.may_deliver(around, leader, Message::heartbeat(state.term, 0))?;
        Ok(around.network.leaders[&(state.term, leader)].log)
    }

    fn cut(
        &self,
        around: Surroundings<'_>,
        state: &State,
        (leader, last): (Server, Index),
    ) -> Result<State, Fault> {
        let theirs = self.followed(around, state, leader)?;
        let conflicts = self.tree.common(state.log, theirs).last.max(state.commit)
            ..state.log.last.min(theirs.last);
        match conflicts.contains(&last) {
            true => Ok(self.keeping_replaced(
                state,
                State { log: self.tree.prefix(state.log, last), ..*state },
            )),
            false => Err(Fault::Ignored),
        }
    }

    /// Remembers the entries that a step has removed, and that the disk may still have.
    fn keeping_replaced(&self, before: &State, after: State) -> State {
        let State { log, disk, replaced, .. } = *before;
        let is_replaced = !self.tree.contains(after.log, log)
            && log != disk.log
            && self.tree.contains(log, disk.log);
        State { replaced: if is_replaced { log } else { replaced }, ..after }
    }

    fn time_out(&mut self, call: Call<'_>, term: Term, said: &mut Said) -> Result<State, Fault> {
        let is_late = call.bug == Some(SeededBug::CampaignsBeforeApplying);
        let applied = if is_late { call.state.applied } else { call.state.commit };
        let state = &State { term: term - 1, applied, ..*call.state };
        let after = self.run(Call { state, inputs: &[Input::Timeout], ..call }, said)?;
        // A server whose own vote is a majority counts it in a further step, as real servers do.
        if after.term == term {
            Ok(State { role: Role::Candidate, ..after })
        } else {
            Err(Fault::Ignored)
        }
    }

    /// Returns the message of each other voter that a step can count. `message` makes it for a term. A flawed step
    /// may count a message of an earlier term.
    fn countable(
        &self,
        around: Surroundings<'_>,
        state: &State,
        is_stale_counted: bool,
        message: impl Fn(Term) -> Message,
    ) -> SmallVec<(Server, Message), 8> {
        let most = if message(0).kind() == Kinds::VOTE { STALE_TERMS.0 } else { STALE_TERMS.1 };
        let of = |from: Server| {
            let earlier = around
                .network
                .promises
                .terms_before(from, if is_stale_counted { state.term } else { 0 });
            let mut messages = [state.term].into_iter().chain(earlier.take(most)).map(&message);
            Some((from, messages.find(|message| self.may_deliver(around, from, *message).is_ok())?))
        };
        self.members(state).all().without(around.me).iter().filter_map(of).collect()
    }

    fn count_votes(&mut self, around: Surroundings<'_>, call: Call<'_>) -> Result<State, Fault> {
        let Call { me, state, bug, .. } = call;
        let is_kept = bug == Some(SeededBug::VotesKeptAcrossTerms);
        let is_stale_counted = is_kept || bug == Some(SeededBug::StaleVotesCounted);
        let mut votes =
            self.countable(around, state, is_stale_counted, |term| Message::Vote { term });
        votes.push((me, Message::Vote { term: state.term }));
        let voters = votes.iter().map(|(voter, _)| *voter).collect();
        let inputs: SmallVec<_, 8> =
            votes.iter().map(|(from, vote)| Input::Message(*from, *vote)).collect();
        let votes = if is_kept { voters } else { Servers::NONE };
        let mut after = self.run(Call { inputs: &inputs, votes, ..call }, &mut Said::new())?;
        // A leader without other servers has to write its vote only when it commits an entry or sends a message.
        if self.members(state).all() != Servers::only(me) {
            after.write_vote();
        }
        if after.role == Role::Leader { Ok(after) } else { Err(Fault::NoMajority(voters)) }
    }

    fn append(&mut self, call: Call<'_>, input: Input) -> Result<State, Fault> {
        let after =
            self.handlers.run(&mut self.tree, Call { inputs: &[input], ..call }, &mut Said::new());
        // Takes only the log. A leader that is a majority by itself commits in a further step, as real servers do.
        let log = after
            .map(|after| after.log)
            .filter(|log| *log != call.state.log)
            .ok_or(Fault::Ignored)?;
        Ok(State { log, ..*call.state })
    }

    fn commit(
        &mut self,
        around: Surroundings<'_>,
        call: Call<'_>,
        index: Index,
    ) -> Result<State, Fault> {
        let Call { me, state, bug, .. } = call;
        let acknowledged = if bug == Some(SeededBug::MatchIndexFromSent) { 0 } else { index };
        let is_stale_counted = bug == Some(SeededBug::StaleMatchIndex);
        let mut acks = self.countable(around, state, is_stale_counted, |term| Message::Ack {
            term,
            index: acknowledged,
        });
        // The leader's own acknowledgement makes it count even if it has no followers.
        acks.push((me, Message::Ack { term: state.term, index }));
        let inputs: SmallVec<_, 8> =
            acks.iter().map(|(from, ack)| Input::Message(*from, *ack)).collect();
        let mut after = State { commit: index, ..*state };
        // Tries first to commit without the leader's own copy, which then need not be on the disk.
        let has_written = self.tree.contains(state.disk.log, self.tree.prefix(state.log, index));
        for is_written in [false, true].into_iter().skip(has_written.into()) {
            if self.run(Call { inputs: &inputs, is_written, ..call }, &mut Said::new())?.commit
                >= index
            {
                after.write_vote();
                after.write_log(&self.tree, if is_written { index } else { 0 });
                return Ok(after);
            }
        }
        match self.tree.at(state.log, index) {
            Some(entry) if entry.term != state.term => Err(Fault::EarlierTerm),
            Some(_) => Err(Fault::NoMajority(acks.iter().map(|(from, _)| *from).collect())),
            None => Err(Fault::Ignored),
        }
    }

    /// Raises the commit index to an entry that a leader has committed. Real servers learn this in more ways than the
    /// model: from their disks, from heartbeats without an entry before them, and from votes.
    fn learn(&self, around: Surroundings<'_>, state: &State, index: Index) -> Result<State, Fault> {
        let own = self.tree.prefix(state.log, index);
        let is_told =
            index <= around.inbox.commit.max(around.network.reached[usize::from(around.me)].1);
        let latest = match state.role {
            Role::Leader => state.term - 1,
            _ if is_told => Term::MAX,
            _ => state.term,
        };
        let committed = around.network.committed.range(..=latest);
        let is_committed = committed.rev().take(3).any(|(_, log)| self.tree.contains(*log, own));
        match self.tree.branch(own).leader {
            _ if index <= state.commit || own.last < index => Err(Fault::Ignored),
            Some(_) if !is_committed => Err(Fault::NotCommitted),
            Some(_) if !is_told && around.inbox.shown.has(Kinds::APPEND) => Err(Fault::NotReceived),
            _ => Ok(State { commit: index, ..*state }),
        }
    }

    fn restart(&mut self, call: Call<'_>, found: Disk, commit: Index) -> Result<State, Fault> {
        let (tree, state @ State { disk, .. }) = (&self.tree, call.state);
        let has_vote = match found.term {
            term if term == disk.term && disk.vote.is_some() => found.vote == disk.vote,
            term if term == state.term => found.vote.is_none() || found.vote == state.vote,
            term if call.bug == Some(SeededBug::AcknowledgesBeforeSync) && disk.vote.is_none() => {
                term < state.term
            }
            term => (disk.term..state.term).contains(&term),
        };
        let promised = tree.common(disk.log, state.log).last;
        let first_lost = tree.at(state.log, found.log.last + 1).and_then(|entry| entry.leader);
        let may_lose = match call.bug {
            Some(SeededBug::AcknowledgesBeforeSync) => true,
            Some(SeededBug::CountsItselfBeforeSync) => first_lost == Some(call.me),
            _ => found.log.last >= promised,
        };
        let is_older =
            tree.contains(state.replaced, found.log) && tree.contains(found.log, disk.log);
        let has_log =
            found.log == disk.log || is_older || may_lose && tree.contains(state.log, found.log);
        if !has_vote || !has_log || tree.branch(found.log).term > found.term {
            return Err(Fault::NotOnDisk);
        }
        let state = &State {
            term: found.term,
            vote: found.vote,
            log: found.log,
            commit: 0,
            applied: 0,
            ..*state
        };
        let after =
            self.run(Call { state, inputs: &[Input::Restart], ..call }, &mut Said::new())?;
        let knew = state.knew.min(self.tree.common(after.log, call.state.log).last);
        if commit > knew {
            return Err(Fault::NotCommitted);
        }
        let disk = Disk { term: after.term, vote: after.vote, log: after.log };
        Ok(State { is_down: false, commit, knew, disk, replaced: Log::default(), ..after })
    }

    fn believe(&mut self, state: &State, last: Index, term: Term) -> Result<State, Fault> {
        let Belief { entries_term, last: most, .. } = self.belief;
        let is_judged_leader = state.role == Role::Leader && state.term > entries_term;
        let has_judged_entries = self.tree.branch(state.log).leader.is_some();
        if is_judged_leader
            || has_judged_entries
            || term > entries_term.min(state.term)
            || term == 0
            || last > most
        {
            return Err(Fault::NotBelieved);
        }
        let root = *self.tree.branch(Log::default());
        let log = self.tree.grow(Branch { term, ..root }, last);
        let (commit, disk) = (state.commit.min(last), Disk { log: Log::default(), ..state.disk });
        Ok(State {
            log,
            commit,
            applied: state.applied.min(commit),
            knew: state.knew.min(last),
            disk,
            ..*state
        })
    }
}

/// Returns the seeded bugs that can change a step.
pub(super) fn bugs_of(step: Step) -> &'static [SeededBug] {
    use SeededBug::*;
    match step {
        Step::Deliver(_, Message::RequestVote { .. }) => {
            &[VotesTwice, NoUpToDateCheck, AdoptsAnyTerm]
        }
        Step::Deliver(_, Message::Append { is_snapshot: true, .. }) => {
            &[SnapshotDropsSuffix, AdoptsAnyTerm]
        }
        Step::Deliver(_, Message::Append { .. }) => &[
            TruncatesAlways,
            NoConsistencyCheck,
            CommitsUnverified,
            CommitIndexGoesBack,
            AdoptsAnyTerm,
        ],
        Step::Deliver(..) => &[AdoptsAnyTerm],
        Step::Timeout(_) => &[CampaignsBeforeApplying],
        Step::CountVotes => &[QuorumTooSmall, StaleVotesCounted, VotesKeptAcrossTerms],
        Step::Append(_) => &[LeaderOverwrites],
        Step::Change(_) => &[DirectChange, ChangesBeforeOwnEntry],
        Step::Commit(_) => {
            &[QuorumTooSmall, CommitsEarlierTerm, StaleMatchIndex, MatchIndexFromSent]
        }
        Step::Restart(..) => &[
            VoteNotPersisted,
            TermNotPersisted,
            LogNotPersisted,
            BlankDisk,
            AcknowledgesBeforeSync,
            CountsItselfBeforeSync,
        ],
        Step::Learn(_)
        | Step::Apply
        | Step::Resign
        | Step::Believe(..)
        | Step::Cut(..)
        | Step::NoteLeader(_) => &[],
    }
}

/// Returns whether some step can have a seeded bug.
pub(super) fn is_in_steps(bug: SeededBug) -> bool {
    let append =
        |is_snapshot| Message::Append { term: 0, prev: 0, last: 0, commit: 0, is_snapshot };
    let messages =
        [Message::RequestVote { term: 0, last_term: 0, last: 0 }, append(false), append(true)];
    let own =
        [Step::Timeout(0), Step::CountVotes, Step::Append(0), Step::Change(Members::default())];
    let steps = own.into_iter().chain([Step::Commit(0), Step::Restart(Disk::default(), 0)]);
    steps
        .chain(messages.map(|message| Step::Deliver(0, message)))
        .any(|step| bugs_of(step).contains(&bug))
}
