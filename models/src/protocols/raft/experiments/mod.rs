//! Simulations with a clock, which measure the time without a leader.

pub(crate) mod election_experiment;
pub(crate) mod network_experiment;
