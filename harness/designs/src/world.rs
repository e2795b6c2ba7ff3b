//! The auxiliary variables of a design: its history, its clocks, and its count of crashes.

use std::sync::Arc;

use adapter::Clocks;
use serde::Serialize;

use crate::code::Task;
use crate::values::Value;

/// All that a state has besides its nodes, its messages and the engine's counters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct World {
    pub(crate) history: Value,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) error: Option<Value>,
    /// `None` in a design without timers.
    #[serde(skip)]
    pub(crate) clocks: Option<Arc<Clocks<Task>>>,
    /// With ordered links or clocks, a bit for each node that is between a step and its choice.
    #[serde(skip)]
    pub(crate) choosing: u64,
    /// Whether a crash in such a moment has lost or spared a message, which no real crash can.
    #[serde(skip)]
    pub(crate) is_impossible: bool,
    /// Number of crashes that have happened or are reserved, if any can be reserved.
    #[serde(skip)]
    pub(crate) crashes: u8,
}

impl World {
    pub(crate) fn first(nodes: usize, history: Value, drift: Option<u8>) -> World {
        World {
            history,
            error: None,
            clocks: drift.map(|drift| Arc::new(Clocks::new(nodes, drift))),
            choosing: 0,
            is_impossible: false,
            crashes: 0,
        }
    }

    /// Whether a node can take a task now. No timer expires between a step and its choice, which are one instant.
    pub(crate) fn is_due(&self, node: usize, task: &Task) -> bool {
        let clocks = self.clocks.as_ref().filter(|_| task.arguments.is_some());
        clocks.is_none_or(|clocks| self.choosing == 0 && clocks.is_due(node, task))
    }
}
