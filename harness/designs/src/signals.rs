//! What the nodes and the goals of a design tell the command that runs their search, and what they are told.

use std::collections::BTreeSet;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

use adapter::threads::polling;

use crate::declaration::MOST;

/// The state that one search shares with its command.
#[derive(Default)]
pub(crate) struct Signals {
    is_stopped: AtomicBool,
    /// Whether the bounds are those of random runs, and too wide to search.
    pub(crate) is_sampling: AtomicBool,
    /// Whether a search without crashes within handlers has met one that matters.
    pub(crate) needs_crashes_within: AtomicBool,
    /// Whether several threads share what they know about goals.
    pub(crate) is_parallel: AtomicBool,
    /// Whether such a search has met a state whose prospect can depend on the order of the states.
    pub(crate) needs_one_thread: AtomicBool,
    /// A bit for each goal that some state has left undecided.
    pub(crate) undecided: AtomicU32,
    /// For each goal, the actions of undeclared fairness without which some state does not reach it.
    pub(crate) relied_on: [AtomicU32; MOST],
    pub(crate) messages: Mutex<MessageKinds>,
}

/// The kinds of messages in the steps of a search.
#[derive(Default)]
pub(crate) struct MessageKinds {
    pub(crate) sent: BTreeSet<&'static str>,
    /// Those whose delivery has changed something, or has been answered.
    pub(crate) effective: BTreeSet<&'static str>,
}

impl Signals {
    /// Runs `work`, and ends the searches for goals once `is_stopped` returns true.
    pub(crate) fn until<T>(
        &self,
        is_stopped: &(dyn Fn() -> bool + Sync),
        work: impl FnOnce() -> T,
    ) -> T {
        let result = polling(&|| _ = self.is_stopped.fetch_or(is_stopped(), Relaxed), work);
        self.is_stopped.store(false, Relaxed);
        result
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.is_stopped.load(Relaxed)
    }
}
