//! The faults that have a size: slow disks, stalls and wrong clocks. A node can have several of a kind at once.

use supervisor::Order;

use super::fault_injection::FaultInjector;
use crate::Fault;
use crate::streams;
use crate::workload::stream;

/// Largest drift of a faulty clock, in parts per million. It is far beyond that of real clocks, so that it shows
/// within a short run.
const MOST_DRIFT: i64 = 10_000;

impl FaultInjector<'_> {
    /// Sets the sizes anew after the fault `index` has begun or ended at these nodes.
    pub(super) fn adjust(&mut self, index: usize, nodes: &[usize]) {
        for &node in nodes {
            match self.steps[index].fault {
                Fault::Stall => {
                    let longest = self.largest(Fault::Stall, node).map_or(0, |(by_ms, _)| by_ms);
                    self.output.environment.order(&Order::Stall { node, longest_ms: longest });
                }
                Fault::Clock => self.skew_clock(index, node),
                _ => {}
            }
        }
        // Any node may just have been restarted, with a fast disk.
        (0..self.cluster.nodes.len()).for_each(|node| self.slow_disk(node));
    }

    /// Returns the size and the index of each fault of a kind that a node has.
    fn in_force(&self, fault: Fault, node: usize) -> impl Iterator<Item = (u64, usize)> {
        self.steps.iter().enumerate().filter_map(move |(index, step)| {
            let is_hit = step.fault == fault && self.active[index].as_ref()?.nodes.contains(&node);
            is_hit.then_some((step.by_ms?, index))
        })
    }

    fn largest(&self, fault: Fault, node: usize) -> Option<(u64, usize)> {
        self.in_force(fault, node).max()
    }

    fn skew_clock(&mut self, index: usize, node: usize) {
        let (mut jump, mut drift) = (0, 0);
        for (by_ms, other) in self.in_force(Fault::Clock, node) {
            let mut random =
                stream(self.plan.seed ^ self.steps[other].at_ms, streams::CLOCKS + node as u64);
            let is_ahead = self.steps[other].ahead.unwrap_or(random.bool());
            jump += by_ms as i64 * if is_ahead { 1 } else { -1 };
            drift += random.i64(-MOST_DRIFT..=MOST_DRIFT);
        }
        self.output.environment.order(&Order::Clock { node, offset_ms: jump, drift_ppm: drift });
        self.note(index, node, &format!("is off by {jump:+} ms, and drifts by {drift:+} ppm"));
    }

    fn slow_disk(&mut self, node: usize) {
        let (by_ms, index) = self.largest(Fault::SlowDisk, node).unzip();
        if let Err(why) = self.cluster.nodes[node].slow_down(by_ms)
            && let Some(active) = index.and_then(|index| self.active[index].as_mut())
        {
            active.note = format!("the disk could not be slowed down: {why}");
        }
    }
}
