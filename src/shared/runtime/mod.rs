//! The running program, as every command sees it: its context, failures, Ctrl-C, memory and features.

pub(crate) mod command_context;
pub(crate) mod error;
pub(crate) mod interrupt;
pub(crate) mod memory;
pub(crate) mod missing_features;
pub(crate) mod panics;
pub(crate) mod waiting;
