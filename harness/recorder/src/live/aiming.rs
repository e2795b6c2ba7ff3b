//! Chooses the nodes of a fault, and waits for the moment at which it aims. No rule knows a system or a bug.

use std::time::Duration;

use fastrand::Rng;
use supervisor::{CallKind, Order};

use super::fault_injection::FaultInjector;
use crate::fault_kinds::Aim;
use crate::streams;
use crate::workload::{of_any_magnitude, stream};
use crate::{Fault, PlannedFault, Target};

/// A fault waits for its moment for half of its length, and at least for this time.
const LEAST_PATIENCE_MS: u64 = 1000;

/// Time for which it then waits for a few further calls.
const BRIEF_MS: u64 = 100;

/// Longest time for which a disk hangs before the fault. It is below usual election timeouts, so the node keeps its
/// role.
const LONGEST_HANG_MS: u64 = 300;

/// Nanoseconds between two polls of whether a cluster serves again.
const POSTPONEMENT: u64 = 200_000_000;

/// Nanoseconds after which the next fault begins anyway. They leave room for an election.
const LONGEST_POSTPONEMENT: u64 = 3_000_000_000;

impl FaultInjector<'_> {
    /// In a search, returns a stream for this fault alone, so that it draws the same if others are left out.
    pub(super) fn own_stream(&self, step: &PlannedFault) -> Option<Rng> {
        let mut reseeds = self.plan.variation.as_ref()?.reseeds.iter();
        let last = reseeds.rfind(|(at_ms, _)| *at_ms <= step.at_ms);
        Some(stream(last.map_or(self.plan.seed, |(_, seed)| *seed), streams::FAULTS + step.at_ms))
    }

    /// Gives the supervisor the seeds that are due at this time of the schedule.
    pub(super) fn reseed(&mut self, now: u64) {
        let all = self.plan.variation.iter().flat_map(|variation| &variation.reseeds);
        for (_, seed) in all.skip(self.reseeds).take_while(|(at_ms, _)| *at_ms <= now / 1_000_000) {
            self.output.environment.order(&Order::Reseed(*seed));
            self.reseeds += 1;
        }
    }

    /// In a search, waits for a write after the last fault, unless `step` is meant to follow at once. A cluster that never
    /// gets to serve would show nothing. Returns the time by which all later faults are postponed, or `None` at the end.
    pub(super) fn await_service(&mut self, step: PlannedFault) -> Option<u64> {
        let is_follow_up =
            step.aim == Some(Aim::Recovery) || self.active.iter().any(Option::is_some);
        let mut waited = 0;
        while self.plan.variation.is_some()
            && self.plan.test.is_none()
            && !is_follow_up
            && self.output.progress.acknowledged_writes() == self.writes_at_healing
            && waited < LONGEST_POSTPONEMENT
        {
            self.wait(self.clock.now() + POSTPONEMENT).then_some(())?;
            waited += POSTPONEMENT;
        }
        Some(waited)
    }

    /// Returns the target of a fault. A random one becomes a node at which its aim can be met.
    pub(super) fn narrowed(&self, step: &PlannedFault, random: &mut Rng) -> Target {
        let active = self.active.iter().zip(&self.steps);
        let of_disks =
            active.filter_map(|(one, step)| one.as_ref().filter(|_| step.fault.is_of_disk()));
        let nodes = match step.aim.filter(|_| step.target == Target::Random) {
            None => Vec::new(),
            Some(Aim::Election) => self.healthy().collect(),
            Some(Aim::Recovery) => self.last_healed.clone(),
            Some(_) => of_disks.flat_map(|one| one.nodes.clone()).collect(),
        };
        random.choice(nodes).map_or(step.target, Target::Node)
    }

    fn healthy(&self) -> impl Iterator<Item = usize> {
        (0..self.plan.nodes).filter(|node| !self.faulty_nodes.contains(*node))
    }

    /// Returns what the node is doing, or `None` if the moment has not come. The caller must strike before it waits.
    pub(super) fn await_moment(
        &self,
        step: &PlannedFault,
        node: usize,
        random: &mut Rng,
    ) -> Option<&'static str> {
        let mut await_up_to = |most, cues: &[CallKind], patience| {
            let calls = of_any_magnitude(random, 1..=most) as u32;
            (!self
                .output
                .environment
                .order(&Order::Await {
                    node,
                    kinds: cues.to_vec(),
                    count: calls,
                    timeout_ms: patience,
                })
                .is_empty())
            .then_some(())
        };
        let patience = LEAST_PATIENCE_MS.max(step.for_ms / 2);
        // A loss of power has most to lose and to tear when a sync is due.
        let disk = [if step.fault == Fault::PowerLoss { CallKind::Sync } else { CallKind::Disk }];
        // The limits of calls grow with how frequent such calls are, so that a fault can fall anywhere in a burst.
        match step.aim? {
            Aim::Busy => await_up_to(200, &[CallKind::Call], patience).map(|()| "was busy"),
            Aim::Unsynced => {
                await_up_to(20, &disk, patience).or_else(|| await_up_to(1, &disk, patience))?;
                // The beginning of the fault gives the disk its speed again.
                self.output.environment.order(&Order::SlowDisk { node, delay_ms: LONGEST_HANG_MS });
                std::thread::sleep(Duration::from_millis(of_any_magnitude(
                    random,
                    1..=LONGEST_HANG_MS,
                )));
                Some("was waiting for its disk")
            }
            Aim::Event => {
                await_up_to(3, &[CallKind::Log], patience)?;
                await_up_to(40, &[CallKind::Disk, CallKind::Log], BRIEF_MS);
                Some("had just logged an event")
            }
            Aim::Election => {
                let peers = self.healthy().filter(|other| *other != node).map(CallKind::Message);
                await_up_to(
                    3,
                    &Vec::from_iter(peers.chain([CallKind::Disk])),
                    self.rest_of_faults_ms(),
                )?;
                await_up_to(30, &[CallKind::Call], BRIEF_MS);
                Some("seemed to take part in an election")
            }
            Aim::Recovery => {
                await_up_to(30, &disk, patience)?;
                Some(if self.last_healed.contains(&node) {
                    "was recovering"
                } else {
                    "was writing"
                })
            }
        }
    }

    /// Returns the time until the last of the active faults is meant to end.
    fn rest_of_faults_ms(&self) -> u64 {
        let active = self.active.iter().zip(&self.steps);
        let ends =
            active.filter_map(|(one, step)| Some(one.as_ref()?.since / 1_000_000 + step.for_ms));
        let end = ends.max().unwrap_or(0).min(self.plan.duration.as_millis() as u64);
        end.saturating_sub(self.clock.now() / 1_000_000)
    }
}
