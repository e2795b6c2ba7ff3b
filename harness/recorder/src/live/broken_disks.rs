//! The faults after which a server may stop: errors of its disk, and damaged files.

use supervisor::{DiskError, Order};

use super::fault_injection::FaultInjector;
use crate::streams;
use crate::workload::stream;

impl FaultInjector<'_> {
    /// Returns those of the nodes whose files may be damaged. Over a whole run these are a minority, because no system
    /// survives damage to all copies.
    pub(super) fn within_minority(&mut self, mut nodes: Vec<usize>) -> Vec<usize> {
        for node in &nodes {
            if !self.corrupted.contains(node) && self.corrupted.len() < (self.plan.nodes - 1) / 2 {
                self.corrupted.push(*node);
            }
        }
        nodes.retain(|node| self.corrupted.contains(node));
        if nodes.is_empty() { self.corrupted[..1].to_vec() } else { nodes }
    }

    /// Shuts a node down, and damages one of its files.
    pub(super) fn corrupt(&mut self, index: usize, node: usize) {
        self.output.environment.order(&Order::Reboot { node });
        self.keep_down(node, true);
        let damage = self.output.environment.order(&Order::Corrupt { node });
        self.note(index, node, if damage.is_empty() { "had no data" } else { &damage });
    }

    pub(super) fn break_disk(&mut self, index: usize, node: usize) {
        let mut random = stream(self.plan.seed ^ self.steps[index].at_ms, streams::DISK_ERRORS);
        let (error, what) = match random.bool() {
            true => (DiskError::Io, "got EIO from half of its syncs and reads"),
            false => (DiskError::Full, "had a full disk"),
        };
        self.output.environment.order(&Order::BreakDisk { node, error: Some(error) });
        self.note(index, node, what);
    }

    /// Reboots a node with a working disk, as its operator would do. That also shows what its failed syncs have lost.
    pub(super) fn repair_disk(&mut self, index: usize, node: usize) {
        self.notice_aborts();
        self.output.environment.order(&Order::BreakDisk { node, error: None });
        let losses = self.output.environment.order(&Order::Reboot { node });
        if !losses.is_empty() {
            self.note_losses(index, node, &losses);
        }
        self.keep_down(node, true);
        self.keep_down(node, false);
    }
}
