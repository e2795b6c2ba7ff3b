//! The servers of an adapter as a protocol, like those that are built in: actors, bounds, invariants and texts.

pub(crate) mod actor;
pub(crate) mod bounds;
pub(crate) mod description;
mod ghost;
pub(crate) mod invariants;
pub(crate) mod protocol;
mod recovery;
