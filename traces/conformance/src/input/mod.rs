//! The files of logs: where they are, which belong together, and the times in their lines.

pub(crate) mod copies;
mod cuts;
pub(crate) mod files;
pub(crate) mod rotation;
pub(crate) mod timestamps;
