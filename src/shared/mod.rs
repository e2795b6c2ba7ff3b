//! What the commands of all products share: options, files, printing, progress and the ends of a run.

pub mod args;
pub(crate) mod files;
pub(crate) mod kit;
pub mod output;
pub mod progress;
pub mod runtime;
pub(crate) mod telling;
