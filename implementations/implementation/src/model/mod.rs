//! The servers of an adapter as a protocol, like those that are built in: actors, bounds, invariants and texts.

pub(crate) mod actor;
pub(crate) mod bounds;
pub(crate) mod description;
mod ghost;
mod goals;
pub(crate) mod invariants;
mod progress;
pub(crate) mod protocol;
pub(crate) mod timers;
