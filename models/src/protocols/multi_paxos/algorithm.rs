//! The algorithm: section 3 of Paxos Made Simple, with a function for each action. Quotations
//! without a source are from this paper. "Phase 1" and "phase 2" are the phases of its section 2.2.

use std::borrow::Cow;
use std::collections::BTreeMap;

use stateright::actor::{Actor, Id, Out};

use super::bugs::SeededBug;
use super::scopes::Elections;
use super::state::{
    Answer, Ballot, Instance, Machine, Message, Name, Persistent, Role, Servers, State, Timer,
    Value, Vote, operation,
};
use crate::protocols::shared::{ANY_TIME, Optional, Stable, majority};
use registry::register_histories::Call;

/// Server of a cluster. "Each process plays the role of proposer, acceptor, and learner" (section
/// 2.5), and the three roles exchange no messages within a server.
#[derive(Clone, Debug)]
pub struct Server {
    /// Number of servers in the cluster.
    pub cluster: u8,
    /// The election that servers run; `None` while faults go on, when any server may begin a ballot at any time.
    pub elections: Option<Elections>,
    /// Seeded bug that is switched on, if any.
    pub bug: Option<SeededBug>,
}

/// Context of one handler call: the server, its state, and the messages and timers that it emits.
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

    /// Restores the state from stable storage, and rebuilds the state machine by executing all
    /// chosen commands again. The answers of these commands are not sent: a client that still waits
    /// for one sends its command again.
    fn on_start(&self, _: Id, storage: &Option<Persistent>, out: &mut Out<Self>) -> State {
        out.set_timer(Timer::Takeover, ANY_TIME);
        let persistent = storage.clone().unwrap_or_default();
        let mut state = State {
            persistent,
            role: Role::Idle,
            machine: Machine::default(),
            elector: Optional::default(),
        };
        self.apply(&mut state);
        state
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, out: &mut Out<Self>) {
        out.set_timer(*timer, ANY_TIME);
        self.run_handler(id, state, out, |handler| match timer {
            Timer::Takeover => handler.prepare(handler.next_ballot()),
            Timer::Heartbeat => handler.beat(),
            Timer::Round => handler.end_round(),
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
        self.run_handler(id, state, out, |handler| handler.handle(Name::of(src), message));
    }
}

/// Report of an acceptor about several instances: the proposals that it has accepted, and the
/// chosen values that it knows.
type Reported = (BTreeMap<Instance, Vote>, BTreeMap<Instance, Value>);

/// Returns the part of `all` that belongs to the instance `from` and to later instances.
fn from_instance<T: Copy>(all: &BTreeMap<Instance, T>, from: Instance) -> BTreeMap<Instance, T> {
    all.range(from..).map(|(instance, said)| (*instance, *said)).collect()
}

impl Stable for Server {
    fn persistent(state: &State) -> Cow<'_, Persistent> {
        Cow::Borrowed(&state.persistent)
    }

    fn saved(&self, persistent: &Persistent) -> Persistent {
        let mut saved = persistent.clone();
        match self.bug {
            Some(SeededBug::BallotNotPersisted) => saved.promised = 0,
            Some(SeededBug::AcceptedNotPersisted) => saved.accepted.clear(),
            _ => {}
        }
        saved
    }
}

impl Server {
    /// Returns the number of servers that form a majority.
    pub fn majority(&self) -> usize {
        majority(self.cluster, self.has(SeededBug::QuorumTooSmall))
    }

    /// Returns whether this seeded bug is switched on.
    pub fn has(&self, bug: SeededBug) -> bool {
        self.bug == Some(bug)
    }

    /// Runs a handler, and writes the changed state to stable storage before any message is sent.
    fn run_handler(
        &self,
        id: Id,
        state: &mut Cow<State>,
        out: &mut Out<Self>,
        handle: impl FnOnce(&mut Handler<'_>),
    ) {
        let me = Name::of(id);
        self.save_first(state, out, |state, out| {
            handle(&mut Handler { server: self, me, state, out });
        });
    }

    // The learner and the state machine ----------------------------------------------------------

    /// Applies the chosen values to the state machine in the order of their instances. A value has
    /// to wait until the values of all earlier instances are known. Returns the answers for
    /// clients, each with the number of the command that it answers.
    fn apply(&self, state: &mut State) -> Vec<(u8, Answer)> {
        let State { persistent, machine, .. } = state;
        let mut answers = Vec::new();
        for (instance, value) in &persistent.chosen {
            while self.has(SeededBug::SkipsGaps) && machine.next() < *instance {
                machine.applied.push((machine.next(), Value::NoOp));
            }
            let is_new = machine.applied.iter().all(|(applied, _)| applied != instance);
            if is_new && (machine.next() == *instance || self.has(SeededBug::AppliesOutOfOrder)) {
                machine.applied.push((*instance, *value));
                answers.extend(self.execute(machine, *value));
            }
        }
        answers
    }

    /// Executes a command. Returns the command's number and its answer; `None` for a no-op. If a
    /// command is chosen in two instances, it takes effect only once, and the second execution
    /// returns the first answer again (Paxos Made Moderately Complex, `perform` of a replica).
    fn execute(&self, machine: &mut Machine, value: Value) -> Option<(u8, Answer)> {
        let Value::Command(command) = value else { return None };
        let known = machine.answer(command).filter(|_| !self.has(SeededBug::NoDeduplication));
        let answer = known.unwrap_or_else(|| {
            let answer = machine.would_answer(command);
            machine.executed.push((command, answer));
            answer
        });
        Some((command, answer))
    }
}

impl Machine {
    /// Returns the first instance whose value the machine has not applied yet.
    fn next(&self) -> Instance {
        self.applied.len() as Instance + 1
    }

    /// Returns the answer that a client gets to this command; `None` if the command has not been
    /// executed.
    pub fn answer(&self, command: u8) -> Option<Answer> {
        self.executed.iter().find(|(executed, _)| *executed == command).map(|(_, answer)| *answer)
    }

    /// Returns the answer that this command would get if it were executed now.
    fn would_answer(&self, command: u8) -> Answer {
        match operation(command) {
            Call::Put(_) => Answer::Written,
            Call::Get => Answer::Value(self.register()),
        }
    }

    /// Returns the value of the register: the last value written, or 0 before the first write.
    fn register(&self) -> u8 {
        let written = |(command, _): &(u8, Answer)| match operation(*command) {
            Call::Put(value) => Some(value),
            Call::Get => None,
        };
        self.executed.iter().rev().find_map(written).unwrap_or(0)
    }
}

impl Handler<'_> {
    pub(super) fn has(&self, bug: SeededBug) -> bool {
        self.server.has(bug)
    }

    pub(super) fn promised(&self) -> Ballot {
        self.state.persistent.promised
    }

    pub(super) fn send(&mut self, to: Name, message: Message) {
        self.out.send(to.id(), message);
    }

    pub(super) fn broadcast(&mut self, message: &Message) {
        let me = self.me;
        for other in (0..self.server.cluster).map(Name).filter(|name| *name != me) {
            self.send(other, message.clone());
        }
    }

    /// Sends an answer to the client of this command. All clients share one address, which follows
    /// those of the servers.
    fn answer(&mut self, command: u8, answer: Answer) {
        self.send(Name(self.server.cluster), Message::Reply { command, answer });
    }

    fn handle(&mut self, from: Name, message: Message) {
        match message {
            Message::Prepare { ballot, from: first } => self.promise(from, ballot, first),
            Message::Promise { ballot, accepted, chosen } => {
                self.count_promise(from, ballot, (accepted, chosen));
            }
            Message::Accept { ballot, instance, value } => {
                self.accept(from, instance, Vote { ballot, value });
            }
            Message::Accepted { ballot, instance } => self.count_accepted(from, ballot, instance),
            // Ignores the message, because the server already knows the outcome of this instance.
            Message::Chosen { instance, .. }
                if self.state.persistent.chosen.contains_key(&instance) => {}
            Message::Chosen { instance, value } => self.learn(instance, value),
            Message::Request { command } => self.request(command),
            Message::Reply { .. } => {}
            Message::Heartbeat { ballot } => self.heartbeat(from, ballot),
            Message::Refusal { ballot } => self.promise_ballot(ballot),
            Message::Probe => self.answer_probe(from),
            Message::Alive { ballot, leader } => self.note_alive(from, ballot, leader),
        }
    }

    // Phase 1, once for each new leader ----------------------------------------------------------

    /// Phase 1a: tries to become leader with a new ballot. A single message asks for promises in the
    /// first instance whose outcome the server does not know, and in all later instances. One message
    /// is enough, because all instances use the same ballot (section 3).
    pub(super) fn prepare(&mut self, ballot: Ballot) {
        let from = self.state.persistent.first_unknown();
        self.state.persistent.promised = ballot;
        self.state.role =
            Role::Preparing { promises: Servers::only(self.me), reported: self.accepted(from) };
        if self.has(SeededBug::SkipsPhase1) {
            return self.lead();
        }
        self.broadcast(&Message::Prepare { ballot, from });
        self.count_promises();
    }

    /// Returns the lowest ballot that belongs to this server and is higher than its promise. Each
    /// server has ballots of its own (section 2.5).
    fn next_ballot(&self) -> Ballot {
        let above = self.promised() + 1;
        let is_mine = |ballot: &Ballot| (ballot - 1) % self.server.cluster == self.me.0;
        (above..above + self.server.cluster).find(is_mine).unwrap_or(above)
    }

    /// Returns the proposals that this acceptor has accepted in the instance `from` and in later
    /// instances.
    fn accepted(&self, from: Instance) -> BTreeMap<Instance, Vote> {
        from_instance(&self.state.persistent.accepted, from)
    }

    /// Phase 1b: promises a ballot that is higher than all earlier ones, and reports the accepted
    /// proposals of all instances that the proposer asks for. If the acceptor knows the outcome of
    /// an instance, it reports the outcome and no proposal (The Part-Time Parliament, section 3.1).
    fn promise(&mut self, proposer: Name, ballot: Ballot, from: Instance) {
        if ballot <= self.promised() {
            return self.refuse(proposer);
        }
        self.promise_ballot(ballot);
        let accepted = self.accepted(from);
        let chosen = from_instance(&self.state.persistent.chosen, from);
        self.send(proposer, Message::Promise { ballot, accepted, chosen });
    }

    /// Promises a ballot, if it is higher than the current promise. If this server was proposing in
    /// a lower ballot, it abandons that ballot, because its own acceptor would no longer accept the
    /// proposals.
    pub(super) fn promise_ballot(&mut self, ballot: Ballot) {
        if ballot > self.promised() {
            self.state.persistent.promised = ballot;
            if self.state.is_leading() {
                self.out.set_timer(Timer::Takeover, ANY_TIME);
            }
            self.state.role = Role::Idle;
        }
    }

    /// Counts a promise for the current ballot. For each instance, the server keeps the reported
    /// proposal with the highest ballot. Promises for other ballots are ignored.
    fn count_promise(&mut self, acceptor: Name, ballot: Ballot, (accepted, chosen): Reported) {
        let is_current = ballot == self.promised();
        let Role::Preparing { promises, reported } = &mut self.state.role else { return };
        if !is_current {
            return;
        }
        *promises = promises.with(acceptor);
        if self.server.has(SeededBug::FillsAcceptedByOne) {
            reported.retain(|instance, _| accepted.contains_key(instance));
        }
        // Skips the instances whose outcome the server knows, because they need no further
        // proposal.
        let learned = &self.state.persistent.chosen;
        let open = accepted.into_iter().filter(|(instance, _)| !learned.contains_key(instance));
        for (instance, vote) in open {
            let is_better = match reported.get(&instance) {
                Some(known) if self.server.has(SeededBug::LowestAdopted) => vote < *known,
                Some(known) => vote > *known,
                None => !self.server.has(SeededBug::FillsAcceptedByOne),
            };
            if is_better {
                reported.insert(instance, vote);
            }
        }
        for (instance, value) in chosen {
            self.learn(instance, value);
        }
        self.count_promises();
    }

    fn count_promises(&mut self) {
        let Role::Preparing { promises, .. } = self.state.role else { return };
        if promises.len() >= self.server.majority() {
            self.lead();
        }
    }

    /// Becomes leader after phase 1. A value that an acceptor has reported may be chosen, so the
    /// leader proposes it again. The leader fills each gap between these instances with a no-op,
    /// because commands are executed in order, and those after a gap would wait for ever. New commands
    /// of clients get the instances after all of these.
    fn lead(&mut self) {
        let Role::Preparing { reported, .. } = &self.state.role else { return };
        let mut reported = reported.clone();
        let chosen = &self.state.persistent.chosen;
        let from = self.state.persistent.first_unknown();
        if self.has(SeededBug::IgnoresLaterInstances) {
            reported.retain(|instance, _| *instance == from);
        }
        let last = reported.keys().chain(chosen.keys()).max().copied().unwrap_or(0);
        let open: Vec<_> = (from..=last).filter(|open| !chosen.contains_key(open)).collect();
        self.out.cancel_timer(Timer::Takeover);
        let next = if self.has(SeededBug::ReusesInstances) { from } else { from.max(last + 1) };
        self.state.role = Role::Leading { next, accepted_by: BTreeMap::new() };
        for instance in open {
            let value = reported.get(&instance).map_or(Value::NoOp, |vote| vote.value);
            self.propose(instance, value);
        }
    }

    // Phase 2, once for each instance ------------------------------------------------------------

    /// Proposes a client's command in the next free instance, without waiting for the outcome of
    /// earlier instances. If the command was already executed, the leader only repeats its answer. If
    /// it is already proposed in another instance, it may be chosen twice, but is executed only once.
    fn request(&mut self, command: u8) {
        if !self.state.is_leading() {
            return;
        }
        if let Some(answer) = self.state.machine.answer(command) {
            return self.answer(command, answer);
        }
        let answer = self.state.machine.would_answer(command);
        match operation(command) {
            Call::Get if self.has(SeededBug::LocalReads) => return self.answer(command, answer),
            Call::Put(_) if self.has(SeededBug::RepliesEarly) => self.answer(command, answer),
            _ => {}
        }
        let Role::Leading { next, .. } = &mut self.state.role else { return };
        let instance = *next;
        *next += 1;
        self.propose(instance, Value::Command(command));
    }

    /// Phase 2a: proposes a value for an instance. The leader's own acceptor accepts it at once,
    /// because it has promised this ballot.
    fn propose(&mut self, instance: Instance, value: Value) {
        let ballot = self.promised();
        let Role::Leading { accepted_by, .. } = &mut self.state.role else { return };
        accepted_by.insert(instance, Servers::only(self.me));
        self.state.persistent.accepted.insert(instance, Vote { ballot, value });
        self.broadcast(&Message::Accept { ballot, instance, value });
        self.learn_if_chosen(instance);
    }

    /// Phase 2b: accepts the proposal `vote`, unless the acceptor has promised a higher ballot, and
    /// answers the proposer.
    fn accept(&mut self, proposer: Name, instance: Instance, vote: Vote) {
        if vote.ballot < self.promised() && !self.has(SeededBug::AcceptsBelowPromise) {
            return;
        }
        if !self.has(SeededBug::AcceptDoesNotPromise) {
            self.promise_ballot(vote.ballot);
        }
        // Stores the accepted proposal only while the outcome of the instance is unknown. Afterwards,
        // the server reports the outcome to new leaders, and not the proposal.
        if !self.state.persistent.chosen.contains_key(&instance) {
            self.state.persistent.accepted.insert(instance, vote);
        }
        self.send(proposer, Message::Accepted { ballot: vote.ballot, instance });
    }

    /// Counts an acceptor that has accepted the leader's proposal for this instance. Each acceptor
    /// counts once, and only in the current ballot.
    fn count_accepted(&mut self, acceptor: Name, ballot: Ballot, instance: Instance) {
        let is_current = ballot == self.promised();
        let Role::Leading { accepted_by, .. } = &mut self.state.role else { return };
        if let Some(servers) = accepted_by.get_mut(&instance).filter(|_| is_current) {
            *servers = servers.with(acceptor);
            self.learn_if_chosen(instance);
        }
    }

    /// Learns the value that the leader has proposed for this instance, if a majority has accepted
    /// it, and tells the other servers. The leader is the distinguished learner (section 2.3).
    fn learn_if_chosen(&mut self, instance: Instance) {
        let Role::Leading { accepted_by, .. } = &self.state.role else { return };
        let is_chosen = accepted_by
            .get(&instance)
            .is_some_and(|servers| servers.len() >= self.server.majority());
        let vote = self.state.persistent.accepted.get(&instance);
        if let Some(value) = vote.filter(|_| is_chosen).map(|vote| vote.value) {
            self.broadcast(&Message::Chosen { instance, value });
            self.learn(instance, value);
        }
    }

    /// Stores the chosen value of an instance, and applies it to the state machine if all earlier
    /// instances are known. Only the leader answers the clients.
    fn learn(&mut self, instance: Instance, value: Value) {
        self.state.persistent.chosen.entry(instance).or_insert(value);
        self.state.persistent.accepted.remove(&instance);
        match &mut self.state.role {
            Role::Idle => {}
            Role::Preparing { reported, .. } => drop(reported.remove(&instance)),
            Role::Leading { accepted_by, .. } => drop(accepted_by.remove(&instance)),
        }
        let answers = self.server.apply(self.state);
        if self.state.is_leading() {
            for (command, answer) in answers {
                self.answer(command, answer);
            }
        }
    }
}
