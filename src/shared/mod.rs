//! What the commands of all products share: options, files, printing, progress and the ends of a run.

pub(crate) mod args;
pub(crate) mod files;
pub(crate) mod kit;
pub(crate) mod output;
pub(crate) mod progress;
pub(crate) mod runtime;
pub(crate) mod telling;
