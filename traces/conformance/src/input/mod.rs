//! The files of logs: where they are, which belong together, and the times in their lines.

pub(crate) mod copies;
pub(crate) mod files;
pub(crate) mod rotation;
pub(crate) mod timestamps;
