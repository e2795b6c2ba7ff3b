//! Hands the results of a search to checkpoints, other processes, the liveness check and the driver.

pub(crate) mod definitions;
pub(crate) mod event_counts;
pub(crate) mod local_states;
pub(crate) mod question_edges;
pub(crate) mod saved_rows;
pub(crate) mod survey;
