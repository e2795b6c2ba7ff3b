//! The types that all engines share: histories, objects, limits and results.

pub mod budget;
pub(crate) mod history;
pub(crate) mod object;
pub(crate) mod operation_slots;
pub(crate) mod outcome;
pub mod renumber_consecutively;
pub mod sorting;
pub mod untyped_object;
