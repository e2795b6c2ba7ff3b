//! Settings of a search that only programs written for stateright can change.

use std::sync::Arc;

use stateright::{CheckerVisitor, HasDiscoveries, Model};

/// Settings of a search for programs written for stateright. Callers can change them only through methods
/// that have the same names as in stateright.
pub(crate) struct StaterightSettings<M: Model> {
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
    /// Function that replaces similar states by one representative.
    pub(crate) representative: Option<Representative<M::State>>,
    pub(crate) visitor: Option<Visitor<M>>,
}

impl<M: Model> Default for StaterightSettings<M> {
    /// Returns the settings of a stateright checker without any options.
    fn default() -> Self {
        StaterightSettings {
            is_depth_first: false,
            stays_in_order: false,
            finish: HasDiscoveries::All,
            first_unjudged_depth: None,
            generated: None,
            representative: None,
            visitor: None,
        }
    }
}

/// Function that returns the same representative for all similar states.
pub(crate) type Representative<S> = fn(&S) -> S;

pub(crate) type Visitor<M> = Arc<dyn CheckerVisitor<M> + Send + Sync>;

impl<M: Model> Clone for StaterightSettings<M> {
    fn clone(&self) -> Self {
        StaterightSettings { finish: self.finish.clone(), visitor: self.visitor.clone(), ..*self }
    }
}

impl<M: Model> StaterightSettings<M> {
    /// Returns the function that replaces similar states by one representative, if the search uses it. Only a
    /// depth-first search does, as in stateright.
    pub(super) fn used_representative(&self) -> Option<Representative<M::State>> {
        self.representative.filter(|_| self.is_depth_first)
    }

    /// Whether the latest found state is explored next. With a limit on depth, every search is breadth-first: a
    /// depth-first search could reach a state by a detour that ends at the limit, and would then miss successors
    /// of this state that a shorter path reaches.
    pub(super) fn takes_latest(&self) -> bool {
        self.is_depth_first && self.first_unjudged_depth.is_none()
    }

    /// Whether the caller depends on stateright's order for all states, and not only for the first ones.
    pub(super) fn needs_order(&self) -> bool {
        self.stays_in_order || self.visitor.is_some() || self.used_representative().is_some()
    }
}
