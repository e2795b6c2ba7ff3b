//! The protocols whose logs can be judged, each with its formats, its kernel and its search.

mod raft;
mod zab;

use crate::registry::Listed;

/// The protocols that come with Quorate and whose logs can be judged.
pub static PROTOCOLS: &[&dyn Listed] = &[&raft::Raft, &zab::Zab];
