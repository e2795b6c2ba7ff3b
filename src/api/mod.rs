//! The supported API: a module for each job. Items are listed one by one, so that nothing joins it by accident.

pub mod history;
pub mod implementation;
pub mod isolation;
pub mod linearizability;
pub mod model_checking;
pub mod models;
pub mod protocol;
#[cfg(feature = "record")]
pub mod recording;
pub mod registry;
pub mod simulation;
