//! Settings of a search that only programs written for stateright can change.

use stateright::HasDiscoveries;

/// Settings of a search for programs written for stateright. Callers can change them only through methods
/// that have the same names as in stateright.
#[derive(Clone)]
pub(crate) struct StaterightSettings {
    /// Whether to explore the latest found state next (depth-first), and not the earliest one
    /// (breadth-first).
    pub(crate) is_depth_first: bool,
    /// Whether all states are explored in stateright's order, however many there are.
    pub(crate) stays_in_order: bool,
    /// Condition for the end of the search: which properties must have been violated or satisfied.
    pub(crate) finish: HasDiscoveries,
    /// Depth (number of steps from an initial state) at which the search stops: states at this depth are
    /// counted, but neither judged nor expanded.
    pub(crate) first_unjudged_depth: Option<u32>,
    /// Number of generated states at which the search ends.
    pub(crate) generated: Option<u64>,
    /// Whether the user has a function that replaces similar states by one representative.
    pub(crate) has_representative: bool,
    pub(crate) has_visitor: bool,
}

impl Default for StaterightSettings {
    /// Returns the settings of a stateright checker without any options.
    fn default() -> Self {
        StaterightSettings {
            is_depth_first: false,
            stays_in_order: false,
            finish: HasDiscoveries::All,
            first_unjudged_depth: None,
            generated: None,
            has_representative: false,
            has_visitor: false,
        }
    }
}

impl StaterightSettings {
    /// Whether the search replaces similar states by one representative. Only a
    /// depth-first search does, as in stateright.
    pub(crate) fn uses_representative(&self) -> bool {
        self.has_representative && self.is_depth_first
    }

    /// Whether the latest found state is explored next. With a limit on depth, every search is breadth-first: a
    /// depth-first search could reach a state by a detour that ends at the limit, and would then miss successors
    /// of this state that a shorter path reaches.
    pub(crate) fn takes_latest(&self) -> bool {
        self.is_depth_first && self.first_unjudged_depth.is_none()
    }

    /// Whether the caller depends on stateright's order for all states, and not only for the first ones.
    pub(crate) fn needs_order(&self) -> bool {
        self.stays_in_order || self.has_visitor || self.uses_representative()
    }
}
