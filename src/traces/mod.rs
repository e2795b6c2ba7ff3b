//! The commands that check what a cluster did.

pub(crate) mod args;
pub(crate) mod generate;
pub(crate) mod output;
pub(crate) mod validate;
