//! Carries out the schedule of faults on a cluster whose nodes are processes.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::log::Log;
use super::{Clock, Cluster, Server, Setup};
use crate::fault_schedule::{Moment, RECORDING_ENDED, Step, moment, named, resolve};
use crate::live::process::shell;
use crate::workload::stream;
use crate::{Kind, Output, Plan};

/// Maximum time to wait for a leader, if there is none when a fault should hit the leader or a follower.
const LEADER_WAIT: Duration = Duration::from_millis(1500);

/// Time after which a command of the user is killed.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);

/// Interval between two attempts to bring back a node that has lost its data.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// Set of the nodes that have a fault now, as a bit mask. With `--sessions split`, clients that write avoid
/// these nodes.
#[derive(Debug, Default)]
pub(crate) struct FaultyNodes(AtomicU64);

impl FaultyNodes {
    pub(crate) fn contains(&self, node: usize) -> bool {
        self.0.load(Ordering::Relaxed) & (1 << node) != 0
    }

    fn set(&self, nodes: impl Iterator<Item = usize>) {
        self.0.store(nodes.fold(0, |bits, node| bits | 1 << node), Ordering::Relaxed);
    }
}

/// A fault that has begun, and that is not written to the recording yet.
pub(super) struct ActiveFault {
    nodes: Vec<usize>,
    since: u64,
    /// Nodes whose data this fault has deleted, and that are not back yet. Empty until the end of the fault,
    /// because the nodes stay down until then.
    pub(super) away: Vec<usize>,
    /// Note for the recording that says how the nodes came back after they had lost their data, or why they
    /// did not come back.
    pub(super) note: String,
}

/// State of the data of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DataState {
    /// The node still has its data.
    Kept,
    /// The node has lost its data, while other nodes still have theirs.
    Lost,
    /// The node has lost its data, and so have all other nodes. They start a new cluster together.
    AllLost,
    /// The node was started without its data and is not ready yet. The text is the note for the recording if
    /// the node becomes ready.
    Restarting(&'static str),
}

impl DataState {
    /// Returns whether a killed node can be started again without any preparation. A node that has lost its
    /// data must first be brought back by `readmit`.
    fn can_start(self) -> bool {
        matches!(self, DataState::Kept | DataState::Restarting(_))
    }
}

/// Carries out the schedule of faults on one cluster.
pub(crate) struct FaultInjector<'a> {
    pub(super) server: &'a dyn Server,
    pub(super) cluster: &'a mut Cluster,
    setup: &'a Setup,
    plan: &'a Plan,
    output: &'a Output,
    clock: Clock,
    faulty_nodes: &'a FaultyNodes,
    /// Output of the user's commands, from the first one on.
    log: Option<Log>,
    /// Faults that have begun and are not written to the recording yet, by their index in the schedule.
    pub(super) active: Vec<Option<ActiveFault>>,
    /// State of the data of each node.
    pub(super) data: Vec<DataState>,
    /// Command that started each node for the first time. A node that has lost its data may need another
    /// command, which is derived from this one.
    pub(super) commands: Vec<Vec<String>>,
}

impl<'a> FaultInjector<'a> {
    pub(crate) fn new(
        server: &'a dyn Server,
        cluster: &'a mut Cluster,
        setup: &'a Setup,
        plan: &'a Plan,
        output: &'a Output,
        clock: Clock,
        faulty_nodes: &'a FaultyNodes,
    ) -> FaultInjector<'a> {
        let active = plan.schedule.steps.iter().map(|_| None).collect();
        let data = vec![DataState::Kept; plan.nodes];
        let commands = cluster.nodes.iter().map(|node| node.command.clone()).collect();
        FaultInjector {
            server,
            cluster,
            setup,
            plan,
            output,
            clock,
            faulty_nodes,
            log: None,
            active,
            data,
            commands,
        }
    }

    /// Carries out the schedule until its end or until the recording is stopped. Then it ends all faults
    /// that are still active.
    pub(crate) fn run(&mut self) {
        let mut random = stream(self.plan.seed, 3);
        let mut late = 0;
        for Moment { at_ms, is_begin, step } in self.plan.schedule.moments() {
            // Lets a fault that began late, for example after a search for the leader, last its whole time.
            let length = self.plan.schedule.steps[step].for_ms * 1_000_000;
            let full_length = self.active[step].as_ref().map_or(0, |active| active.since + length);
            if !self.wait(full_length.max(at_ms * 1_000_000 + late)) {
                break;
            }
            if is_begin {
                let Some(waited) = self.await_wiped_nodes() else { break };
                late += waited;
            }
            if is_begin { self.begin(step, &mut random) } else { self.end(step) }
        }
        let is_away = |active: &ActiveFault| !active.away.is_empty();
        while self.active.iter().flatten().any(is_away)
            && self.wait(self.clock.now() + CHECK_INTERVAL.as_nanos() as u64)
        {}
        for step in 0..self.active.len() {
            let Some(active) = &self.active[step] else { continue };
            if !is_away(active) {
                self.apply(step, false);
            }
            if let Some(active) = &mut self.active[step]
                && active.note.is_empty()
                && self.plan.schedule.steps[step].fault == Kind::Wipe
            {
                RECORDING_ENDED.clone_into(&mut active.note);
            }
            self.close(step);
        }
        self.output.watch.say("");
    }

    /// Waits until the nodes of a wipe that has ended are back, because another fault could otherwise take the quorum
    /// away. Does not wait if the schedule lets faults overlap. Returns the time that it has waited, by which all later
    /// faults are postponed, or `None` if the recording ends meanwhile.
    fn await_wiped_nodes(&mut self) -> Option<u64> {
        let active = || self.active.iter().flatten();
        let away: Vec<usize> = active().flat_map(|one| one.away.clone()).collect();
        if away.is_empty() || active().any(|one| one.away.is_empty()) {
            return Some(0);
        }
        let since = self.clock.now();
        self.output.watch.report(format!(
            "{}  the next fault waits for the return of {}",
            moment(since),
            named(&away)
        ));
        while self.active.iter().any(Option::is_some) {
            self.wait(self.clock.now() + CHECK_INTERVAL.as_nanos() as u64).then_some(())?;
        }
        Some(self.clock.now() - since)
    }

    fn begin(&mut self, index: usize, random: &mut fastrand::Rng) {
        let step = &self.plan.schedule.steps[index];
        let leader = self.leader(step);
        let nodes = resolve(step.target, self.plan.nodes, leader, random);
        let since = self.clock.now();
        self.output.watch.say(format!("{} {}", step.fault.name(), named(&nodes)));
        self.output.watch.report(step.begun(since, &nodes, leader));
        if step.fault == Kind::Wipe {
            self.forget(&nodes);
        }
        self.active[index] =
            Some(ActiveFault { nodes, since, away: Vec::new(), note: String::new() });
        // The nodes are marked as faulty before the fault begins, so that clients can avoid them in time.
        self.mark();
        self.apply(index, true);
    }

    fn end(&mut self, index: usize) {
        let Some(active) = &mut self.active[index] else { return };
        if self.plan.schedule.steps[index].fault == Kind::Wipe {
            active.away.clone_from(&active.nodes);
            return self.readmit(index);
        }
        self.apply(index, false);
        self.close(index);
    }

    /// Writes the fault `index`, which has ended, to the recording, and removes it from the active faults.
    pub(super) fn close(&mut self, index: usize) {
        let Some(ActiveFault { nodes, since, note, .. }) = self.active[index].take() else {
            return;
        };
        let (name, now) = (self.plan.schedule.steps[index].fault.name(), self.clock.now());
        let Output { journal, watch, .. } = self.output;
        journal.fault(name, &named(&nodes), (since, now), &note, watch);
        watch.say("");
        self.mark();
    }

    fn mark(&self) {
        self.faulty_nodes.set(self.active.iter().flatten().flat_map(|one| one.nodes.clone()));
    }

    /// Waits until the time `at`. Meanwhile, tries to bring back nodes that have lost their data. Returns
    /// `false` if the recording ends before `at`.
    fn wait(&mut self, at: u64) -> bool {
        let mut next_check = self.clock.now();
        loop {
            let now = self.clock.now();
            if self.output.watch.is_stopped() || now >= self.plan.duration.as_nanos() as u64 {
                return false;
            }
            if now >= at {
                return true;
            }
            if now >= next_check {
                (0..self.active.len()).for_each(|index| self.readmit(index));
                next_check = self.clock.now() + CHECK_INTERVAL.as_nanos() as u64;
            }
            std::thread::sleep(Duration::from_nanos((at - now).min(10_000_000)));
        }
    }

    fn leader(&self, step: &Step) -> Option<usize> {
        if !step.needs_leader() || !self.server.has_leader() {
            return None;
        }
        let until = self.clock.now() + LEADER_WAIT.as_nanos() as u64;
        loop {
            let leader = self.server.leader(self.setup);
            if leader.is_some() || self.clock.now() > until || self.output.watch.is_stopped() {
                return leader;
            }
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    /// Begins the fault `index` of the schedule, or ends the fault if `is_begin` is false.
    fn apply(&mut self, index: usize, is_begin: bool) {
        let step = &self.plan.schedule.steps[index];
        if step.fault == Kind::Command {
            if let Some(command) = &self.plan.commands[usize::from(!is_begin)] {
                let open = || {
                    Log::open(&self.output.directory.join("commands.log"), &self.output.passwords)
                        .ok()
                };
                self.log = self.log.take().or_else(open);
                // The recording continues even if the command cannot be run. The log has the output of the
                // command.
                let _ = self.log.as_mut().map(|log| shell(command, log, COMMAND_TIMEOUT));
            }
            return;
        }
        let nodes = self.active[index].as_ref().map(|one| one.nodes.clone()).unwrap_or_default();
        for &node in &nodes {
            self.apply_to(step, node, &nodes, is_begin);
        }
    }

    fn apply_to(&mut self, step: &Step, node: usize, nodes: &[usize], is_begin: bool) {
        let process = &mut self.cluster.nodes[node];
        match step.fault {
            Kind::Kill if is_begin => process.kill(),
            Kind::Wipe if is_begin => {
                process.kill();
                let _ = process.wipe();
                self.data[node] = DataState::Lost;
            }
            // Does not start a node whose data another fault has deleted. The method `readmit` brings this
            // node back.
            Kind::Kill if !self.data[node].can_start() => {}
            // Ignores an error. If the node does not start, clients record that it does not answer, and the
            // log of the node says why.
            Kind::Kill => drop(process.start()),
            Kind::Pause if is_begin => process.pause(),
            Kind::Pause => process.resume(),
            Kind::Delay => {
                self.cluster.network.delay(node, step.by_ms.unwrap_or(0), is_begin);
            }
            Kind::Partition | Kind::Mute | Kind::Deaf => {
                for other in (0..self.plan.nodes).filter(|other| !nodes.contains(other)) {
                    if step.fault != Kind::Deaf {
                        self.cluster.network.cut(node, other, is_begin);
                    }
                    if step.fault != Kind::Mute {
                        self.cluster.network.cut(other, node, is_begin);
                    }
                }
            }
            Kind::Wipe | Kind::Command => {}
        }
    }
}
