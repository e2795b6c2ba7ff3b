//! Engines that explore the states of models.
//!
//! [`search()`] explores the states of any [`stateright::Model`] and judges its properties. [`system`] builds
//! such a model from stateright actors, and adds a network with bounded faults, storage that survives crashes,
//! clients, and an auxiliary history.
//!
//! A user of stateright begins with [`Quorate`]: `model.quorate().spawn()` is a
//! [`stateright::Checker`].
//!
//! This crate knows no protocol by name. The only thing that it prints is a remark on stderr, when an assertion of
//! [`Checking`] passes without a complete search. From the operating system, a search needs only threads, the time,
//! and its own memory. Only [`search::scale`] uses files.

pub mod fingerprint;
mod function_per_property;
pub mod library;
pub mod oracle;
mod path;
pub mod search;
pub mod system;

pub use function_per_property::MOST_PROPERTIES;
pub use library::{CheckerBuilder, Checking, Quorate, QuorateActors, Search};
pub use search::{
    Declared, Engine, Limits, Options, Report, SearchError, Verdict, Watch, search, search_actors,
    search_system,
};
pub use {serde, stateright};
