//! The servers of a cluster and their replicated logs, in the same terms for all protocols.

pub(crate) mod digests;
pub(crate) mod log_tree;
pub(crate) mod ranks;
pub(crate) mod servers;
