//! The scheduler of the simulation: decides which event happens next, when, and to which node. Time is only a
//! number, and all random choices come from the seed.

mod ending;
mod faults;
mod readmission;

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use raft::eraftpb::Message;

use super::node::{Effects, Input, Node};
use super::server_log::ServerLog;
use super::{REUSED_CONTEXT, SeededBug};
use crate::fault_schedule::Moment;
use crate::journal::Called;
use crate::links::NetworkFault;
use crate::workload::{Role, Workload, stream};
use crate::{Fault, Outcome, Output, Plan, PlannedFault, Request, Sessions};

const MICROSECOND: u64 = 1_000;
const MILLISECOND: u64 = 1_000_000;

/// Interval at which the clock of a node ticks.
const TICK: u64 = 10 * MILLISECOND;

/// Time after which a node restarts if it has crashed because an assertion of the library failed.
const RESTART_DELAY: u64 = 200 * MILLISECOND;

/// Percentage of messages that are lost.
const LOST: u8 = 1;

/// Percentage of messages that arrive twice.
const DUPLICATED: u8 = 1;

/// Percentage of messages that take up to 20 ms longer than others.
const LATE: u8 = 5;

/// An event that happens at a certain time of the simulation.
enum Event {
    Tick {
        node: usize,
        life: u32,
    },
    Arrive {
        node: usize,
        message: Box<Message>,
    },
    Call {
        client: usize,
    },
    Ask {
        operation: u64,
    },
    Answer {
        operation: u64,
        outcome: Option<Outcome>,
    },
    GiveUp {
        operation: u64,
    },
    Moment(Moment),
    /// Breaks the rest of the network of the fault `step`.
    Break {
        step: usize,
        damage: Vec<NetworkFault>,
    },
    /// Tries to bring back the nodes whose disks the fault `step` of the schedule has deleted.
    Readmit {
        step: usize,
    },
    /// Restarts a node that was killed because an assertion failed, or right after it had voted.
    Return {
        node: usize,
        what: &'static str,
        since: u64,
    },
}

/// Time of an event, and the number of events that were created before it. This number decides the order of
/// events at the same time.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Due(u64, u64);

/// An operation that a simulated client has called.
struct Operation {
    client: usize,
    process: u32,
    node: usize,
    call: u64,
    is_over: bool,
}

/// The state of a simulated client.
struct Client {
    process: u32,
    role: Role,
    workload: Workload,
    /// Time at which the client should call next to keep its rate. The call is later if the last operation
    /// took longer.
    next: u64,
}

/// Effects of the current faults on a node.
#[derive(Default, Clone)]
struct NodeFaults {
    down: u32,
    paused: u32,
    late_by: u64,
    /// Number of times that the node was started. Ticks that belong to an earlier start are ignored.
    life: u32,
    /// Whether the node has lost its disk and is not back yet.
    is_empty: bool,
    /// ID of the new member that will replace the node.
    successor: Option<u64>,
    /// Whether the node came back into a new cluster, because all nodes had lost their disks.
    is_in_new_cluster: bool,
}

/// The whole simulated cluster: its nodes, its clients, its faults, and the queue of events.
struct Simulation<'a> {
    plan: &'a Plan,
    output: &'a Output,
    log: &'a ServerLog,
    now: u64,
    end: u64,
    numbers: u64,
    queue: BinaryHeap<Reverse<(Due, usize)>>,
    /// Events that will happen, in any order. The queue refers to them by index, and `free` has the indices
    /// that can be used again.
    events: Vec<Option<Event>>,
    free: Vec<usize>,
    network: fastrand::Rng,
    random: fastrand::Rng,
    nodes: Vec<Node>,
    node_faults: Vec<NodeFaults>,
    /// Events that each paused node handles when it resumes.
    backlogs: Vec<Vec<Input>>,
    /// Number of faults that cut the link from one node to another.
    cuts: Vec<Vec<u32>>,
    requests: Vec<Request>,
    operations: Vec<Operation>,
    clients: Vec<Client>,
    steps: Vec<PlannedFault>,
    /// The faults that begin when the next write is acknowledged.
    waiting_kills: Vec<usize>,
    /// For each fault of a network, what it has broken.
    damage: Vec<Vec<NetworkFault>>,
    /// For each fault of the schedule that is active: its nodes, and the time at which it began.
    targets: Vec<Option<(Vec<usize>, u64)>>,
    /// For each fault that has deleted disks and has ended: the nodes that are not back yet.
    returning: Vec<Vec<usize>>,
    /// Time by which the rest of the schedule is postponed, because faults have waited for such nodes.
    late: u64,
    /// Number of members that have ever existed. Their IDs are the numbers from 1.
    members: u64,
    /// Duration in nanoseconds of a fault that waits for the next node that votes, and then kills this node.
    /// `None` if there is no such fault.
    next_voter_down_ns: Option<u64>,
}

/// Runs the simulation to its end, or until the recording is stopped.
pub(super) fn run(plan: &Plan, bug: Option<SeededBug>, output: &Output, log: &ServerLog) {
    let mut simulation = Simulation::new(plan, bug, output, log);
    simulation.nodes.iter_mut().for_each(|node| node.log = log.clone());
    simulation.begin();
    let mut count = 0_u32;
    while let Some(event) = simulation.advance(simulation.end) {
        simulation.happen(event);
        count = count.wrapping_add(1);
        if count.is_multiple_of(1024) {
            output.progress.set_elapsed(simulation.now);
            if output.progress.is_stopped() {
                break;
            }
        }
    }
    simulation.finish();
}

impl<'a> Simulation<'a> {
    fn new(
        plan: &'a Plan,
        bug: Option<SeededBug>,
        output: &'a Output,
        log: &'a ServerLog,
    ) -> Simulation<'a> {
        let (nodes, steps) = (plan.nodes, plan.schedule.faults().to_vec());
        let node = |node: usize| {
            Node::new(node as u64 + 1, nodes as u64, bug, stream(plan.seed, 100 + node as u64))
        };
        let client = |client: usize| {
            let role = match plan.sessions {
                Sessions::Split if client % 3 == 2 => Role::Writes,
                Sessions::Split => Role::Reads,
                _ => Role::Both,
            };
            let of = (client, plan.clients);
            let workload = Workload::new(plan.object, role, of, plan.rate, plan.seed);
            Client { process: output.journal.process(), role, workload, next: 0 }
        };
        Simulation {
            plan,
            output,
            log,
            now: 0,
            end: plan.duration.as_nanos() as u64,
            numbers: 0,
            late: 0,
            queue: BinaryHeap::new(),
            events: Vec::new(),
            free: Vec::new(),
            network: stream(plan.seed, 2),
            random: stream(plan.seed, 3),
            nodes: (0..nodes).map(node).collect(),
            node_faults: vec![NodeFaults::default(); nodes],
            backlogs: (0..nodes).map(|_| Vec::new()).collect(),
            cuts: vec![vec![0; nodes]; nodes],
            requests: Vec::new(),
            operations: Vec::new(),
            clients: (0..plan.clients).map(client).collect(),
            targets: vec![None; steps.len()],
            returning: vec![Vec::new(); steps.len()],
            members: nodes as u64,
            next_voter_down_ns: None,
            waiting_kills: Vec::new(),
            damage: vec![Vec::new(); steps.len()],
            steps,
        }
    }

    fn begin(&mut self) {
        for node in 0..self.nodes.len() {
            self.start(node);
        }
        for client in 0..self.clients.len() {
            let first = self.random.u64(0..self.interval());
            self.clients[client].next = first;
            self.after(first, Event::Call { client });
        }
        for moment in self.plan.schedule.moments() {
            self.after(moment.at_ms * MILLISECOND, Event::Moment(moment));
        }
    }

    // ---- The queue of events -------------------------------------------------------------------

    fn after(&mut self, delay: u64, event: Event) {
        let place = self.free.pop().unwrap_or_else(|| {
            self.events.push(None);
            self.events.len() - 1
        });
        self.events[place] = Some(event);
        self.numbers += 1;
        self.queue.push(Reverse((Due(self.now + delay, self.numbers), place)));
    }

    /// Moves the clock to the next event and returns it, if it happens before `end`.
    fn advance(&mut self, end: u64) -> Option<Event> {
        self.queue.peek().filter(|Reverse((Due(at, _), _))| *at < end)?;
        let Reverse((Due(at, _), place)) = self.queue.pop()?;
        self.free.push(place);
        self.now = at;
        self.log.set_time(at);
        self.events[place].take()
    }

    fn happen(&mut self, event: Event) {
        match event {
            Event::Tick { node, life } => {
                if life == self.node_faults[node].life && self.nodes[node].is_up() {
                    let late = self.random.u64(0..TICK / 5);
                    self.after(TICK - TICK / 10 + late, Event::Tick { node, life });
                    if self.node_faults[node].paused == 0 {
                        self.give(node, Input::Tick);
                    }
                }
            }
            // The node has been replaced by a new member, which must not receive messages for the old one.
            Event::Arrive { node, message } if message.to != self.nodes[node].id() => {}
            Event::Arrive { node, message } => self.give(node, Input::Message(*message)),
            Event::Call { client } => self.call(client),
            Event::Ask { operation } => self.ask(operation),
            Event::Answer { operation, outcome } => self.answer(operation, outcome),
            Event::GiveUp { operation } => {
                if !self.operations[operation as usize].is_over {
                    self.close(operation, &Outcome::Unknown("time-out".to_owned()));
                }
            }
            Event::Moment(moment) if self.postpone(moment) => {}
            Event::Moment(Moment { is_begin: true, step, .. })
                if self.steps[step].fault == Fault::KillAfterAck =>
            {
                self.waiting_kills.push(step);
            }
            Event::Break { step, damage } => self.add_damage(step, damage),
            Event::Moment(moment) if moment.is_begin => self.begin_step(moment.step),
            Event::Moment(moment) => self.end_step(moment.step),
            Event::Readmit { step } => self.readmit(step),
            Event::Return { node, what, since } => {
                self.revive(node);
                self.log(what, &[node], since, "");
            }
        }
    }

    // ---- Clients -------------------------------------------------------------------------------

    fn interval(&self) -> u64 {
        (1_000_000_000 * self.clients.len() as u64 / u64::from(self.plan.rate)).max(2)
    }

    /// Calls the next operation of a client. The rate of calls does not depend on the time that answers
    /// take, as long as the client can keep up.
    fn call(&mut self, client: usize) {
        let node = self.choose(client);
        let now = self.now;
        let caller = &mut self.clients[client];
        let request = caller.workload.next(self.plan.transactions, now);
        self.send_request(client, node, request);
    }

    /// Sends the request of a client, and returns the number of its operation.
    fn send_request(&mut self, client: usize, node: usize, request: Request) -> u64 {
        let operation = self.operations.len() as u64;
        let (process, now) = (self.clients[client].process, self.now);
        self.requests.push(request);
        self.operations.push(Operation { client, process, node, call: now, is_over: false });
        let travel = self.network.u64(20 * MICROSECOND..200 * MICROSECOND);
        self.after(travel, Event::Ask { operation });
        self.after(self.plan.timeout.as_nanos() as u64, Event::GiveUp { operation });
        operation
    }

    fn choose(&mut self, client: usize) -> usize {
        let nodes = self.nodes.len();
        let is_writer = self.clients[client].role == Role::Writes;
        match self.plan.sessions {
            Sessions::Roaming => self.random.usize(..nodes),
            Sessions::Split if is_writer => {
                let faulty: Vec<usize> =
                    self.targets.iter().flatten().flat_map(|(nodes, _)| nodes.clone()).collect();
                let well: Vec<usize> = (0..nodes).filter(|node| !faulty.contains(node)).collect();
                well.get(self.random.usize(..well.len().max(1))).copied().unwrap_or(0)
            }
            Sessions::Split => (client / 3 * 2 + client % 3) % nodes,
            Sessions::Pinned => client % nodes,
        }
    }

    fn ask(&mut self, operation: u64) {
        let Operation { node, process, .. } = self.operations[operation as usize];
        if self.nodes[node].is_up() {
            let is_reused = self.plan.reads.name == REUSED_CONTEXT;
            let reused_context = is_reused.then_some(u64::from(process));
            self.give(node, Input::Operation { id: operation, reused_context });
        } else {
            self.answer(operation, None);
        }
    }

    /// Delivers an answer to a client. If `outcome` is `None`, the node has refused the operation, and the
    /// client soon calls another one.
    fn answer(&mut self, id: u64, outcome: Option<Outcome>) {
        if self.operations[id as usize].is_over {
            return;
        }
        match outcome {
            Some(outcome) => self.close(id, &outcome),
            None => {
                self.output.progress.count_error("the node is down, or knows no leader");
                let operation = &mut self.operations[id as usize];
                operation.is_over = true;
                let client = operation.client;
                let patience = self.random.u64(5 * MILLISECOND..20 * MILLISECOND);
                self.after(patience, Event::Call { client });
            }
        }
    }

    fn close(&mut self, id: u64, reply: &Outcome) {
        let request = self.requests[id as usize];
        let operation = &mut self.operations[id as usize];
        operation.is_over = true;
        let Operation { client, process, node, call: at, .. } = *operation;
        let called = Called { process, node, request, at, revision: None };
        self.output.journal.returned(&called, self.now, reply, &self.output.progress);
        if request.is_acknowledged_by(reply) {
            std::mem::take(&mut self.waiting_kills)
                .into_iter()
                .for_each(|step| self.begin_step(step));
        }
        let jitter = self.interval() / 2 + self.random.u64(0..self.interval());
        let caller = &mut self.clients[client];
        caller.workload.learn(&request, reply);
        if let Outcome::Unknown(_) = reply {
            caller.process = self.output.journal.process();
        }
        caller.next = (caller.next + jitter).max(self.now + MICROSECOND);
        let wait = caller.next - self.now;
        self.after(wait, Event::Call { client });
    }

    // ---- Nodes and the network -----------------------------------------------------------------

    fn start(&mut self, node: usize) {
        self.node_faults[node].life += 1;
        let life = self.node_faults[node].life;
        if let Err(what) = self.nodes[node].start() {
            return self.abort(node, &what);
        }
        let first = self.random.u64(0..TICK);
        self.after(first, Event::Tick { node, life });
    }

    /// Stops a node in which an assertion of the library has failed, and restarts it later.
    fn abort(&mut self, node: usize, what: &str) {
        self.nodes[node].crash(self.now);
        self.node_faults[node].down += 1;
        self.output.progress.set_status(format!("n{}: {what}", node + 1));
        self.after(RESTART_DELAY, Event::Return { node, what: crate::ABORT, since: self.now });
    }

    fn kill(&mut self, node: usize) {
        self.node_faults[node].down += 1;
        self.nodes[node].crash(self.now);
        self.backlogs[node].clear();
    }

    fn revive(&mut self, node: usize) {
        self.node_faults[node].down -= 1;
        if self.node_faults[node].down == 0 {
            self.start(node);
        }
    }

    /// Lets a node handle an event. A paused node handles it when it resumes.
    fn give(&mut self, node: usize, input: Input) {
        if self.node_faults[node].paused > 0 {
            return self.backlogs[node].push(input);
        }
        if !self.nodes[node].is_up() {
            return;
        }
        let asked = if let Input::Operation { id, .. } = input { Some(id) } else { None };
        let result = self.nodes[node].handle(input, &self.requests, self.now);
        // An operation that is refused at once has no effect, so it is not recorded, and its client calls
        // another one instead of it.
        let is_refused =
            |id| result.as_ref().is_ok_and(|effects| effects.answers.contains(&(id, None)));
        if let Some(id) = asked.filter(|id| !is_refused(*id)) {
            let Operation { process, node, call: at, .. } = self.operations[id as usize];
            let request = self.requests[id as usize];
            self.output.journal.called(&Called { process, node, request, at, revision: None });
        }
        match result {
            Ok(effects) => self.take_effect(node, effects),
            Err(what) => self.abort(node, &what),
        }
    }

    fn take_effect(&mut self, node: usize, effects: Effects) {
        for (operation, outcome) in effects.answers {
            let travel = self.network.u64(20 * MICROSECOND..200 * MICROSECOND);
            self.after(travel, Event::Answer { operation, outcome });
        }
        for message in effects.messages {
            self.send(node, message);
        }
        if effects.has_voted
            && let Some(down) = self.next_voter_down_ns.take()
        {
            self.kill(node);
            self.after(down, Event::Return { node, what: "kill", since: self.now });
        }
    }

    fn send(&mut self, from: usize, message: Message) {
        let Some(to) = self.nodes.iter().position(|node| node.id() == message.to) else { return };
        let happens = |random: &mut fastrand::Rng, percent: u8| random.u8(0..100) < percent;
        let copies = 1 + usize::from(happens(&mut self.network, DUPLICATED));
        let is_lost = happens(&mut self.network, LOST);
        for _ in 0..copies {
            let mut travel = self.network.u64(200 * MICROSECOND..2 * MILLISECOND);
            if happens(&mut self.network, LATE) {
                travel += self.network.u64(0..20 * MILLISECOND);
            }
            travel += self.node_faults[from].late_by + self.node_faults[to].late_by;
            if self.cuts[from][to] == 0 && !is_lost {
                self.after(travel, Event::Arrive { node: to, message: Box::new(message.clone()) });
            }
        }
    }
}
