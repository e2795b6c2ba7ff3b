//! Searches that behave as programs written for stateright expect, and stateright's own checkers as engines.

pub(crate) mod actor_fingerprint;
pub(crate) mod actor_models;
pub(crate) mod choice_of_storage;
pub(crate) mod size_estimate;
#[cfg(feature = "stateright-engines")]
pub(crate) mod stateright_checkers;
pub(crate) mod stateright_order;
pub(crate) mod stateright_simulation;
mod step_chain;
pub(crate) mod whole_state_search;

/// Stands in for stateright's checkers in a build without them.
#[cfg(not(feature = "stateright-engines"))]
pub(crate) mod stateright_checkers {
    use crate::search::common::{error::SearchError, finish_condition::Plan, watch::Watch};

    pub(crate) fn explore<M, T>(_: &M, plan: &Plan, _: &Watch) -> Result<T, SearchError> {
        Err(SearchError::LeftOut { engine: plan.engine })
    }
}
