//! Carries out the schedule of faults on a cluster whose nodes are processes.

use std::sync::RwLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use supervisor::Order;

use super::clock_stops::ClockStops;
use super::log::Log;
use super::{Clock, Cluster, Server, Setup};
use crate::fault_schedule::{Moment, RECORDING_ENDED, moment, named, resolve};
use crate::final_reads::RECOVERY;
use crate::links::{NetworkFault, described};
use crate::live::process::shell;
use crate::streams;
use crate::workload::stream;
use crate::{Fault, Output, Plan, PlannedFault};

/// Maximum time to wait for a leader, if there is none when a fault should hit the leader or a follower.
const LEADER_WAIT: Duration = Duration::from_millis(1500);

/// Time after which a command of the user is killed.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);

/// Interval between two looks for crashes, and between two attempts to bring back a node that has lost its data.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// Longest time that a kill waits for the acknowledgement of a write.
const ACKNOWLEDGEMENT_WAIT: Duration = Duration::from_secs(2);

/// Time in which a node that is cut off from the leader falls behind. Shorter than an election timeout.
const LAG: Duration = Duration::from_millis(300);

/// Number of losses that the note about a loss of power names for each node.
const MOST_LOSSES: usize = 6;

/// The nodes that have a fault now, each with this fault.
#[derive(Debug, Default)]
pub(crate) struct FaultyNodes(RwLock<Vec<(usize, Fault)>>);

impl FaultyNodes {
    /// Whether a node may be unable to serve. With `--sessions split`, clients that write avoid it.
    pub(crate) fn contains(&self, node: usize) -> bool {
        let hinders = |fault: Fault| !fault.is_of_disk() && !matches!(fault, Fault::Network(_));
        self.0
            .read()
            .is_ok_and(|all| all.iter().any(|(other, fault)| *other == node && hinders(*fault)))
    }

    pub(super) fn with(&self, fault: Fault) -> Vec<usize> {
        let Ok(all) = self.0.read() else { return Vec::new() };
        all.iter().filter(|(_, other)| *other == fault).map(|(node, _)| *node).collect()
    }
}

/// A fault that has begun, and that is not written to the recording yet.
pub(super) struct ActiveFault {
    pub(super) nodes: Vec<usize>,
    pub(super) since: u64,
    /// What the fault of a network has broken.
    damage: Vec<NetworkFault>,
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
    pub(super) setup: &'a Setup,
    pub(super) plan: &'a Plan,
    pub(super) output: &'a Output,
    pub(super) clock: Clock,
    pub(super) faulty_nodes: &'a FaultyNodes,
    pub(super) steps: Vec<PlannedFault>,
    /// A switch that ends the faults before the planned time.
    pub(super) ends_early: Option<&'a AtomicBool>,
    /// For each node, the number of faults that keep it down.
    down: Vec<u32>,
    /// Time until which the nodes may still suffer from the last fault.
    pub(super) recovered: u64,
    /// The nodes of the fault that has ended last.
    pub(super) last_healed: Vec<usize>,
    /// Number of acknowledged writes at that moment.
    pub(super) writes_at_healing: u64,
    /// Time by which the rest of the schedule is postponed.
    late: u64,
    /// Number of new seeds that the supervisor has got.
    pub(super) reseeds: usize,
    /// For each node that has ended by itself and is still down, how it has ended.
    pub(super) aborted: Vec<Option<String>>,
    pub(super) clock_stops: ClockStops,
    /// The nodes whose files have been damaged.
    pub(super) corrupted: Vec<usize>,
    /// Whether a fault has begun after which any server may stop.
    pub(super) has_broken_disk: bool,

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
        let steps = plan.schedule.faults().to_vec();
        let active = steps.iter().map(|_| None).collect();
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
            steps,
            ends_early: None,
            down: vec![0; plan.nodes],
            recovered: 0,
            last_healed: Vec::new(),
            writes_at_healing: 0,
            late: 0,
            reseeds: 0,
            aborted: vec![None; plan.nodes],
            clock_stops: ClockStops::new(plan.nodes),
            corrupted: Vec::new(),
            has_broken_disk: false,

            log: None,
            active,
            data,
            commands,
        }
    }

    /// Carries out the schedule until the recording ends or is stopped. Then it ends all faults
    /// that are still active.
    pub(crate) fn run(&mut self) {
        let mut random = stream(self.plan.seed, streams::TARGETS);
        for Moment { at_ms, is_begin, step } in self.plan.schedule.moments() {
            // Lets a fault that began late, for example after a search for the leader, last its whole time.
            let length = self.steps[step].for_ms * 1_000_000;
            let full_length = self.active[step].as_ref().map_or(0, |active| active.since + length);
            if !self.wait(full_length.max(at_ms * 1_000_000 + self.late)) {
                break;
            }
            if is_begin {
                let Some(waited) = self.await_wiped_nodes() else { break };
                let Some(more) = self.await_service(self.steps[step]) else { break };
                self.late += waited + more;
            }
            if is_begin { self.begin(step, &mut random) } else { self.end(step) }
        }
        let is_away = |active: &ActiveFault| !active.away.is_empty();
        self.wait(u64::MAX);
        for step in 0..self.active.len() {
            if !self.output.progress.is_stopped()
                && !self.active[step].as_ref().is_some_and(is_away)
            {
                self.end(step);
            }
        }
        let until = self.clock.now() + RECOVERY;
        while self.active.iter().flatten().any(is_away)
            && !self.output.progress.is_stopped()
            && self.clock.now() < until
        {
            std::thread::sleep(CHECK_INTERVAL);
            (0..self.active.len()).for_each(|index| self.readmit(index));
        }
        for step in 0..self.active.len() {
            let Some(active) = &self.active[step] else { continue };
            if !is_away(active) {
                self.apply(step, false);
            }
            if let Some(active) = &mut self.active[step]
                && active.note.is_empty()
                && self.steps[step].fault == Fault::Wipe
            {
                RECORDING_ENDED.clone_into(&mut active.note);
            }
            self.close(step);
        }
        self.output.progress.set_status("");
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
        self.output.progress.report(format!(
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
        let step = self.steps[index];
        let mut own = self.own_stream(&step);
        let (leader, random) = (self.leader(&step), own.as_mut().unwrap_or(random));
        let nodes = resolve(self.narrowed(&step, random), self.plan.nodes, leader, random);
        let nodes = if step.fault == Fault::Corrupt { self.within_minority(nodes) } else { nodes };
        let damage = match step.fault {
            Fault::Network(links) => links.damage(self.plan.nodes, nodes[0], leader),
            _ => Vec::new(),
        };
        self.discover_children();
        let note = match step.fault == Fault::KillAfterAck && !self.await_acknowledgement() {
            true => "no write was acknowledged in time".to_owned(),
            false => described(&damage),
        };
        let doing = self.await_moment(&step, nodes[0], random);
        // A kill would hide that its node has just ended by itself.
        self.notice_aborts();
        self.has_broken_disk |= step.fault.breaks_disk();
        let since = self.clock.now();
        self.output.progress.set_status(format!("{} {}", step.fault.name(), named(&nodes)));
        self.output.progress.report(step.begun(since, &nodes, leader));
        if step.fault == Fault::Wipe {
            self.forget(&nodes);
        }
        self.active[index] =
            Some(ActiveFault { nodes: nodes.clone(), since, damage, away: Vec::new(), note });
        if let Some(doing) = doing {
            self.note(index, nodes[0], doing);
        }
        // The nodes are marked as faulty before the fault begins, so that clients can avoid them in time.
        self.mark();
        self.apply(index, true);
        self.adjust(index, &nodes);
    }

    /// Returns whether a client has just received the acknowledgement of a write.
    fn await_acknowledgement(&self) -> bool {
        let count = || self.output.progress.acknowledged.load(Ordering::Relaxed);
        let (before, began) = (count(), Instant::now());
        while count() == before
            && began.elapsed() < ACKNOWLEDGEMENT_WAIT
            && !self.output.progress.is_stopped()
        {
            std::thread::sleep(Duration::from_micros(50));
        }
        count() > before
    }

    fn end(&mut self, index: usize) {
        let Some(active) = &mut self.active[index] else { return };
        if self.steps[index].fault == Fault::Wipe {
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
        let (name, now) = (self.steps[index].fault.name(), self.clock.now());
        let Output { journal, progress, .. } = self.output;
        journal.fault(name, &named(&nodes), (since, now), &note, progress);
        progress.set_status("");
        self.mark();
        self.adjust(index, &nodes);
        if let PlannedFault { fault: Fault::Clock, by_ms: Some(jump_ms), .. } = self.steps[index] {
            self.clock_stops.clocks_are_reset(&nodes, jump_ms, now);
        }
        self.note_healing(nodes, now);
    }

    /// Notes that these nodes have just got rid of a fault.
    pub(super) fn note_healing(&mut self, nodes: Vec<usize>, now: u64) {
        self.recovered = now + RECOVERY;
        self.last_healed = nodes;
        self.writes_at_healing = self.output.progress.acknowledged_writes();
    }

    fn mark(&self) {
        let Ok(mut all) = self.faulty_nodes.0.write() else { return };
        all.clear();
        for (active, step) in self.active.iter().zip(&self.steps) {
            all.extend(active.iter().flat_map(|one| &one.nodes).map(|node| (*node, step.fault)));
        }
        let down = (0..self.plan.nodes).filter(|node| self.down[*node] > 0);
        all.extend(down.map(|node| (node, Fault::Kill)));
    }

    /// Waits until the time `at`. Meanwhile, tries to bring back nodes that have lost their data. Returns
    /// `false` if the recording ends before `at`.
    pub(super) fn wait(&mut self, at: u64) -> bool {
        let mut next_check = self.clock.now();
        loop {
            let now = self.clock.now();
            let is_over = now >= self.plan.duration.as_nanos() as u64
                || self.ends_early.is_some_and(|switch| switch.load(Ordering::Relaxed));
            if self.output.progress.is_stopped() || is_over {
                return false;
            }
            self.reseed(now.saturating_sub(self.late));
            if now >= at {
                return true;
            }
            if now >= next_check {
                self.discover_children();
                self.notice_aborts();
                (0..self.active.len()).for_each(|index| self.readmit(index));
                next_check = self.clock.now() + CHECK_INTERVAL.as_nanos() as u64;
            }
            std::thread::sleep(
                Duration::from_nanos(at - now).min(self.output.environment.poll_interval(10)),
            );
        }
    }

    fn leader(&self, step: &PlannedFault) -> Option<usize> {
        if !step.needs_leader() || !self.server.has_leader() {
            return self.output.progress.writer();
        }
        let until = self.clock.now() + LEADER_WAIT.as_nanos() as u64;
        loop {
            let leader = self.server.leader(self.setup);
            if leader.is_some() || self.clock.now() > until || self.output.progress.is_stopped() {
                return leader;
            }
            std::thread::sleep(self.output.environment.poll_interval(20));
        }
    }

    /// Begins the fault `index` of the schedule, or ends the fault if `is_begin` is false.
    fn apply(&mut self, index: usize, is_begin: bool) {
        let step = self.steps[index];
        if step.fault == Fault::Command {
            let command = if is_begin { &self.plan.fault_command } else { &self.plan.heal_command };
            if let Some(command) = command {
                let open = || {
                    Log::open(
                        &self.output.directory.join("commands.log"),
                        &self.output.passwords,
                        &self.output.progress,
                    )
                    .ok()
                };
                self.log = self.log.take().or_else(open);
                // A command that heals must not fail because it prints to a full disk.
                let log = self.log.as_mut().filter(|_| self.output.progress.written().is_ok());
                // The recording continues even if the command cannot be run. The log has the output of the
                // command.
                let began = Instant::now();
                let _ = shell(command, log, || began.elapsed() > COMMAND_TIMEOUT);
            }
            return;
        }
        let Some(active) = &self.active[index] else { return };
        let (nodes, damage) = (active.nodes.clone(), active.damage.clone());
        if let Fault::Network(links) = step.fault {
            return self.apply_damage(&damage, links.loses_leader(), is_begin);
        }
        if step.fault == Fault::PowerLoss && is_begin {
            for &node in &nodes {
                let losses = self.output.environment.order(&Order::PowerLoss { node });
                self.note_losses(index, node, &losses);
            }
        }
        for &node in &nodes {
            self.apply_to(index, node, &nodes, is_begin);
        }
    }

    /// Adds the supervisor's `lines` about the losses on a disk to the note of a fault.
    pub(super) fn note_losses(&mut self, index: usize, node: usize, lines: &str) {
        let losses = match &Vec::from_iter(lines.lines())[..] {
            [] => "nothing".to_owned(),
            all if all.len() > MOST_LOSSES => all[..MOST_LOSSES].join(", ") + ", and more",
            all => all.join(", "),
        };
        self.note(index, node, &format!("lost {losses}"));
    }

    pub(super) fn note(&mut self, index: usize, node: usize, what: &str) {
        if let Some(ActiveFault { note, .. }) = &mut self.active[index] {
            let separator = if note.is_empty() { "" } else { "; " };
            *note += &format!("{separator}{} {what}", Plan::node_name(node));
        }
    }

    fn apply_damage(&mut self, damage: &[NetworkFault], lags: bool, is_begin: bool) {
        for (place, damage) in damage.iter().enumerate() {
            match *damage {
                NetworkFault::Down(node) => self.keep_down(node, is_begin),
                NetworkFault::Cut(one, other) => {
                    self.cluster.network.cut(one, other, is_begin);
                    self.cluster.network.cut(other, one, is_begin);
                }
            }
            if lags && is_begin && place == 0 {
                std::thread::sleep(LAG);
            }
        }
        self.mark();
    }

    /// Kills a node, or starts it again if no other fault keeps it down.
    pub(super) fn keep_down(&mut self, node: usize, is_begin: bool) {
        if is_begin {
            self.down[node] += 1;
            return self.cluster.nodes[node].kill();
        }
        self.down[node] -= 1;
        // The method `readmit` brings back a node whose data another fault has deleted.
        if self.down[node] == 0 && self.data[node].can_start() {
            // If the node does not start, clients record that it does not answer, and its log says why.
            drop(self.cluster.nodes[node].start());
        }
    }

    /// Begins or ends the fault `index` at `node`, which is one of its `nodes`.
    fn apply_to(&mut self, index: usize, node: usize, nodes: &[usize], is_begin: bool) {
        let PlannedFault { fault: kind, by_ms, .. } = self.steps[index];
        let process = &mut self.cluster.nodes[node];
        match kind {
            Fault::Corrupt if is_begin => self.corrupt(index, node),
            Fault::Kill | Fault::KillAfterAck | Fault::PowerLoss | Fault::Corrupt => {
                self.keep_down(node, is_begin)
            }
            Fault::DiskError if is_begin => self.break_disk(index, node),
            Fault::DiskError => self.repair_disk(index, node),
            Fault::Disconnect => drop(self.output.environment.order(&Order::Disconnect { node })),
            Fault::Wipe if is_begin => {
                process.kill();
                let _ = process.wipe();
                self.data[node] = DataState::Lost;
            }
            Fault::Pause if is_begin => process.pause(),
            Fault::Pause => process.resume(),
            Fault::Delay => {
                self.cluster.network.delay(node, by_ms.unwrap_or(0), is_begin);
            }
            Fault::Partition | Fault::Mute | Fault::Deaf => {
                for other in (0..self.plan.nodes).filter(|other| !nodes.contains(other)) {
                    if kind != Fault::Deaf {
                        self.cluster.network.cut(node, other, is_begin);
                    }
                    if kind != Fault::Mute {
                        self.cluster.network.cut(other, node, is_begin);
                    }
                }
            }
            // `adjust` and the background load follow the active faults.
            Fault::Stall | Fault::Clock | Fault::SlowDisk | Fault::Compact | Fault::Defragment => {}
            Fault::Wipe | Fault::Command | Fault::Network(_) => {}
        }
    }
}
