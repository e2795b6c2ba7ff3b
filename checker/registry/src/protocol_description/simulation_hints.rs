//! What a protocol can tell a simulation about its bounds and invariants.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

/// Facts for `quorate simulate` that the bounds and properties do not show. A protocol needs none of them.
#[derive(Clone, Debug, Default)]
pub struct SimulationHints {
    /// Bounds that belong together: the first of each list switches an extension on, and the others mean something only
    /// while it is on.
    pub extensions: &'static [&'static [&'static str]],
    /// The invariants whose violation hurts users. After a violation of any other, a simulation goes on briefly to show
    /// one of these. With any, `check --scope all` ends with random runs.
    pub harms: &'static [&'static str],
    /// Bounds that keep their defaults unless the user sets them, because the protocol promises nothing otherwise.
    pub fixed: Vec<&'static str>,
    /// The scope that has the defaults, if it is not among the listed ones.
    #[doc(hidden)]
    pub scope: Option<&'static str>,
    /// The scope in which a run can go on beyond its bounds, with its faults healed.
    #[doc(hidden)]
    pub healed_scope: Option<&'static str>,
    /// Whether each run ends with its faults healed, because only that can show what is checked.
    #[doc(hidden)]
    pub heals_each_run: bool,
    /// Counts the requests to an adapter.
    #[doc(hidden)]
    pub requests: Option<Arc<AtomicU64>>,
    /// Describes a failure that was seen, but is on no path.
    #[doc(hidden)]
    pub failure: Option<String>,
    /// Whether a step takes as long as a question to another process.
    #[doc(hidden)]
    pub is_slow: bool,
    /// Whether a pass needs all `sometimes` properties, because the invariants say nothing without them.
    #[doc(hidden)]
    pub must_reach_all: bool,
    /// Those of them that the runs so far have shown not to apply.
    #[doc(hidden)]
    pub excused: &'static [&'static str],
}

impl SimulationHints {
    /// Creates hints with these [extensions](Self::extensions) and [harms](Self::harms).
    pub fn new(
        extensions: &'static [&'static [&'static str]],
        harms: &'static [&'static str],
    ) -> Self {
        SimulationHints { extensions, harms, ..SimulationHints::default() }
    }
}
