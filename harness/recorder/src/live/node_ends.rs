//! Notices the processes of nodes that end without a fault of the schedule: by a crash, by an error, or on purpose
//! because a clock is wrong or a disk is broken.

use std::time::Duration;

use supervisor::Crash;

use super::clock_stops::RESTART_INTERVAL;
use super::fault_injection::{DataState, FaultInjector};
use super::process::{Node, died_of};
use crate::{ABORT, Fault, Plan, STOP};

impl FaultInjector<'_> {
    /// Records each crash of a process, and each node that has ended by itself, as the fault [`ABORT`], or as [`STOP`]
    /// after a fault of a disk. Restarts the nodes that have stopped at a wrong clock.
    pub(super) fn notice_aborts(&mut self) {
        let kind = if self.has_broken_disk { STOP } else { ABORT };
        let mut crashes = self.output.environment.crashes();
        crashes.dedup_by_key(|crash| crash.node);
        for Crash { node, program, signal } in &crashes {
            self.record_end(kind, *node, &format!("`{program}` {}", died_of(*signal)));
        }
        self.notice_failed_helpers(&crashes);
        for node in 0..self.cluster.nodes.len() {
            let has_crashed = crashes.iter().any(|crash| crash.node == node);
            let end =
                self.cluster.nodes[node].ended().filter(|_| self.data[node] == DataState::Kept);
            match end {
                None => (self.aborted[node], self.clock_stops.since[node]) = (None, None),
                Some(_) if self.aborted[node].is_some() => {}
                Some(_) if self.clock_stops.since[node].is_some() => self.restart_if_due(node),
                Some(end) if !has_crashed && !end.is_crash() && self.may_stop_at_clock(node) => {
                    self.clock_stops.since[node] = Some(self.clock.now());
                    if !self.clock_stops.stopped.contains(&node) {
                        self.clock_stops.stopped.push(node);
                        self.record_end(STOP, node, &format!("{end} while a clock was wrong"));
                    }
                }
                Some(end) => {
                    let how =
                        if end.is_crash() { end.to_string() } else { format!("{end} by itself") };
                    if !has_crashed {
                        self.record_end(kind, node, &how);
                    }
                    self.aborted[node] = Some(with_log(&how, node));
                }
            }
        }
    }

    /// A helper may end once its work is done, but not with an error.
    fn notice_failed_helpers(&mut self, crashes: &[Crash]) {
        for place in 0..self.cluster.helpers.len() {
            let (node, helper) = (self.plan.nodes + place, &mut self.cluster.helpers[place]);
            let Some(end) = helper.ended().filter(|end| !end.is_success()) else { continue };
            helper.kill();
            if crashes.iter().all(|crash| crash.node != node) {
                self.record_end(ABORT, node, &end.to_string());
            }
        }
    }

    /// Whether a node has ended by itself, and is still down.
    pub(super) fn has_lost_a_node(&mut self) -> bool {
        self.notice_aborts();
        self.aborted.iter().any(Option::is_some)
    }

    /// Looks for new child processes, so that `notice_aborts` learns of their crashes.
    pub(super) fn discover_children(&mut self) {
        self.output
            .environment
            .follow_children(&mut self.cluster.nodes.iter_mut().map(Node::process_id));
    }

    /// After the last fault, waits until no node can stop at a wrong clock any more, if one has done so. Returns whether it
    /// had to wait.
    pub(super) fn await_right_clocks(&mut self) -> bool {
        let began = self.clock.now();
        while self.clock.now() < self.clock_stops.settled_at() && !self.output.progress.is_stopped()
        {
            std::thread::sleep(Duration::from_nanos(RESTART_INTERVAL / 2));
            self.notice_aborts();
        }
        began < self.clock_stops.settled_at() && !self.output.progress.is_stopped()
    }

    fn is_any_clock_wrong(&self) -> bool {
        !self.faulty_nodes.with(Fault::Clock).is_empty()
    }

    fn may_stop_at_clock(&self, node: usize) -> bool {
        self.is_any_clock_wrong() || self.clock.now() < self.clock_stops.tolerated_until[node]
    }

    fn restart_if_due(&mut self, node: usize) {
        let now = self.clock.now();
        let is_due =
            self.clock_stops.since[node].is_some_and(|since| now >= since + RESTART_INTERVAL);
        if is_due && !self.is_any_clock_wrong() {
            self.clock_stops.since[node] = None;
            self.cluster.nodes[node].kill();
            drop(self.cluster.nodes[node].start());
            self.note_healing(vec![node], now);
        }
    }

    fn record_end(&self, kind: &str, node: usize, how: &str) {
        let (now, output) = (self.clock.now(), self.output);
        output.journal.fault(
            kind,
            &Plan::node_name(node),
            (now, now),
            &with_log(how, node),
            &output.progress,
        );
    }
}

fn with_log(how: &str, node: usize) -> String {
    format!("{how}; see {}/log", Plan::node_name(node))
}
