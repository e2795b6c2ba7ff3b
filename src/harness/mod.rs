//! The commands that run real servers.

pub(crate) mod args;
pub(crate) mod drive;
pub(crate) mod output;
#[cfg(feature = "record")]
pub(crate) mod record;
pub(crate) mod skeleton;
