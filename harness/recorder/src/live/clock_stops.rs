//! Keeps track of the nodes that have stopped because a clock was wrong, and of how long they may do so.

/// Nanoseconds after a fault of a clock in which any node may still notice it, for example by a heartbeat.
const CLOCK_NOTICE: u64 = 5_000_000_000;

/// Nanoseconds between two starts of a node that stops at a wrong clock. Starting a server is costly.
pub(super) const RESTART_INTERVAL: u64 = 2_000_000_000;

/// The stops of nodes at wrong clocks. A server that refuses to work with such a clock is correct, so it is started again,
/// as its operator would do.
pub(super) struct ClockStops {
    /// For each node, the time until which an end with an exit code is put down to a fault of a clock that is over.
    pub(super) tolerated_until: Vec<u64>,
    /// For each node that has stopped and is still down, the time at which that was noticed.
    pub(super) since: Vec<Option<u64>>,
    /// The nodes that have stopped at all.
    pub(super) stopped: Vec<usize>,
}

impl ClockStops {
    pub(super) fn new(nodes: usize) -> ClockStops {
        ClockStops {
            tolerated_until: vec![0; nodes],
            since: vec![None; nodes],
            stopped: Vec::new(),
        }
    }

    /// Notes that the clocks of `nodes` are right again after a jump. Until a clock has caught up with the times that its
    /// node has stored, that node may refuse to start.
    pub(super) fn clocks_are_reset(&mut self, nodes: &[usize], jump_ms: u64, now: u64) {
        for (node, until) in self.tolerated_until.iter_mut().enumerate() {
            let catching_up = if nodes.contains(&node) { jump_ms * 1_000_000 } else { 0 };
            *until = (now + catching_up + CLOCK_NOTICE).max(*until);
        }
    }

    /// Returns the time at which each node that has stopped has been started again with no excuse left.
    pub(super) fn settled_at(&self) -> u64 {
        let ends =
            self.stopped.iter().map(|node| self.tolerated_until[*node] + 2 * RESTART_INTERVAL);
        ends.max().unwrap_or(0)
    }
}
