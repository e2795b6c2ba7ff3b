//! The types that all engines share: histories, objects, limits and results.

pub(crate) mod budget;
pub(crate) mod history;
pub(crate) mod object;
pub(crate) mod operation_slots;
pub(crate) mod outcome;
pub(crate) mod renumber_consecutively;
pub(crate) mod sorting;
pub(crate) mod untyped_object;
