//! The protocols whose logs can be judged, each with its formats, its kernel and its search.

mod raft;
mod zab;

use crate::registry::Listed;

/// The protocols that come with Quorate and whose logs can be judged.
// The entries generate most of the code of this crate, and no unit test uses them.
pub static PROTOCOLS: &[&dyn Listed] = if cfg!(test) { &[] } else { &[&raft::Raft, &zab::Zab] };
