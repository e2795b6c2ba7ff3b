//! The end of a recording, after its faults have healed: the final reads and, in a search, the tests of whether the cluster
//! has recovered.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::clients::Client;
use super::fault_injection::FaultInjector;
use super::preflight::at_each_node;
use crate::workload::Workload;
use crate::{Call, FinalReads, Plan, ReadMode, final_reads};

/// The time from the last fault to the final reads, in which a leader can notice that it was replaced.
const SETTLING_TIME: Duration = Duration::from_secs(3);

/// In a search, the further time in nanoseconds after which a cluster or a node that does not serve is a finding. Even
/// the longest timeouts of real systems are shorter.
pub(super) const LONG_RECOVERY: u64 = 120_000_000_000;

/// Time between two attempts at a node that is out of service.
const PROBE_INTERVAL: Duration = Duration::from_secs(5);

/// Number of times that each node is asked for the final write, even if each attempt takes long.
const LEAST_ROUNDS: u32 = 3;

/// For each node, the error of its final reads.
type Errors = Vec<Option<String>>;

/// The roles of the nodes before the first fault.
#[derive(Default)]
pub(super) struct Roles {
    /// The nodes that have served no read, such as standbys, or followers in a cluster where only the leader answers.
    pub(super) silent: Vec<usize>,
    /// Known only in a search.
    pub(super) leader: Option<usize>,
}

/// Does the final reads, with one of `clients` for each node, and writes their result.
pub(super) fn finish(injector: &mut FaultInjector<'_>, clients: &[Client<'_>]) {
    let output = injector.output;
    injector.discover_children();
    if !final_reads::are_due(output) {
        return injector.notice_aborts();
    }
    output.progress.set_status("reading all keys");
    let is_search = injector.plan.variation.is_some();
    if injector.plan.may_lag {
        let until = injector.clock.now() + final_reads::CONVERGENCE;
        while injector.clock.now() < until && final_reads::are_due(output) {
            std::thread::sleep(output.environment.poll_interval(50));
            injector.notice_aborts();
        }
    } else if is_search || *injector.plan.reads == ReadMode::FINAL {
        let healed = injector.recovered.saturating_sub(final_reads::RECOVERY);
        let passed = Duration::from_nanos(injector.clock.now() - healed);
        std::thread::sleep(SETTLING_TIME.saturating_sub(passed));
    }
    let mut recovery = Recovery { injector, clients };
    let (mut errors, mut result) = (recovery.read(), FinalReads::default());
    if is_search && !recovery.has_aborted() {
        errors = recovery.examine(errors, &mut result);
    }
    injector.notice_aborts();
    if final_reads::are_due(output) {
        let errors =
            errors.into_iter().zip(&injector.aborted).map(|(error, end)| end.clone().or(error));
        output.journal.read_finally(errors.collect(), result, &output.progress);
    }
    output.progress.set_status("");
}

/// A cluster whose faults have healed, with a client for each node.
struct Recovery<'a, 'b> {
    injector: &'a mut FaultInjector<'b>,
    clients: &'a [Client<'a>],
}

impl Recovery<'_, '_> {
    fn has_aborted(&self) -> bool {
        self.injector.aborted.iter().any(Option::is_some)
    }

    fn acknowledged(&self) -> u64 {
        self.injector.output.progress.acknowledged_writes()
    }

    fn is_before(&self, deadline: u64) -> bool {
        self.injector.clock.now() < deadline && !self.injector.output.progress.is_stopped()
    }

    /// Reads all keys at each node, and does so again if a late acknowledgement or a wrong clock has come in between.
    fn read(&mut self) -> Errors {
        self.injector.notice_aborts();
        self.injector.await_right_clocks();
        let (before, errors) = (self.acknowledged(), self.read_until(self.injector.recovered));
        self.injector.notice_aborts();
        match self.injector.await_right_clocks() || self.acknowledged() > before {
            true => self.read_until(self.injector.recovered),
            false => errors,
        }
    }

    fn read_until(&self, deadline: u64) -> Errors {
        let (clients, aborted) = (self.clients, &self.injector.aborted);
        let one_suffices = !self.injector.cluster.roles.silent.is_empty();
        let is_enough = AtomicBool::new(false);
        at_each_node(clients.len(), |node| {
            let deadline = if aborted[node].is_some() { 0 } else { deadline };
            let error = clients[node].read_finally(deadline, &is_enough).err();
            is_enough.fetch_or(one_suffices && error.is_none(), Ordering::Relaxed);
            error
        })
    }

    /// Waits long for whatever has not recovered, and puts into `result` what never does. Returns the last errors.
    fn examine(&mut self, mut errors: Errors, result: &mut FinalReads) -> Errors {
        if errors.iter().all(Option::is_some) {
            errors = self.read_until(self.injector.clock.now() + LONG_RECOVERY);
        }
        if errors.iter().all(Option::is_some) {
            return errors;
        }
        let (before, suspects) = (self.acknowledged(), self.suspects(&errors));
        let count = suspects.len();
        let out_of_service = self.await_nodes(suspects);
        result.refused_write = self.write().err();
        let FaultInjector { server, setup, cluster, .. } = &self.injector;
        let was_leader = cluster.roles.leader.filter(|node| out_of_service.contains_key(node));
        let deposed = was_leader.filter(|old| server.leader(setup).is_some_and(|new| new != *old));
        result.deposed = deposed.map(Plan::node_name);
        let has_changed = out_of_service.len() < count || self.acknowledged() > before;
        result.out_of_service =
            out_of_service.into_iter().map(|(node, why)| (Plan::node_name(node), why)).collect();
        if has_changed { self.read() } else { errors }
    }

    /// Returns the nodes that served before the faults and have not answered now, each with its error. There are none if
    /// a standby may have taken their place.
    fn suspects(&self, errors: &Errors) -> BTreeMap<usize, String> {
        let silent = &self.injector.cluster.roles.silent;
        if silent.iter().any(|node| errors[*node].is_none()) {
            return BTreeMap::new();
        }
        let failed = errors.iter().enumerate().filter_map(|(node, why)| Some((node, why.clone()?)));
        failed.filter(|(node, _)| !silent.contains(node)).collect()
    }

    /// Repeats the read that the `suspects` answered before the faults. Returns those that never answer it again.
    fn await_nodes(&mut self, mut suspects: BTreeMap<usize, String>) -> BTreeMap<usize, String> {
        let deadline = self.injector.clock.now() + LONG_RECOVERY;
        while !suspects.is_empty() && self.is_before(deadline) && !self.has_aborted() {
            let FaultInjector { server, setup, plan, cluster, .. } = &self.injector;
            let serves = |node: &usize| server.probe(*node, setup, plan.timeout).is_ok();
            let is_replaced = cluster.roles.silent.iter().any(serves);
            suspects.retain(|node, _| !is_replaced && !serves(node));
            if !suspects.is_empty() {
                std::thread::sleep(PROBE_INTERVAL);
                self.injector.notice_aborts();
            }
        }
        suspects
    }

    /// Tries to write at any node, unless a write has succeeded since the last fault, or none ever has.
    fn write(&mut self) -> Result<(), String> {
        if self.acknowledged() == 0 || self.acknowledged() > self.injector.writes_at_healing {
            return Ok(());
        }
        let FaultInjector { plan, output, clock, .. } = *self.injector;
        let mut workload = Workload::of_final_writes(plan, output.progress.counts().operations);
        let (deadline, mut rounds) = (clock.now() + LONG_RECOVERY, 0);
        loop {
            let mut errors = Vec::new();
            for client in self.clients {
                let mut request = workload.next(plan.transactions, plan.duration.as_nanos() as u64);
                if let Call::Write(_) = request.call {
                    // In a register of the workload, this write could replace a lost one, and hide that.
                    request.key = self.injector.setup.keys + 1;
                }
                match client.write_finally(request) {
                    Ok(()) => return Ok(()),
                    Err(why) => errors.push(why),
                }
            }
            self.injector.notice_aborts();
            rounds += 1;
            if rounds >= LEAST_ROUNDS && !self.is_before(deadline) || self.has_aborted() {
                return Err(errors.swap_remove(self.injector.cluster.roles.leader.unwrap_or(0)));
            }
        }
    }
}
