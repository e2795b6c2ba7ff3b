//! The running program, as every command sees it: its context, failures, Ctrl-C, memory and features.

pub(crate) mod batch;
pub(crate) mod command_context;
pub mod error;
pub mod interrupt;
pub mod memory;
pub(crate) mod missing_features;
pub mod panics;
pub(crate) mod waiting;
