//! Names what the server stores for its pages: recordings, traces and checks.

use std::hash::{BuildHasher, RandomState};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

/// Returns a name that no other process gives away, because a page can outlive its server and meet the next one.
pub(super) fn new() -> String {
    static PROCESS: LazyLock<u64> = LazyLock::new(|| RandomState::new().hash_one(()));
    static NUMBER: AtomicU64 = AtomicU64::new(1);
    format!("{:08x}-{}", *PROCESS as u32, NUMBER.fetch_add(1, Ordering::Relaxed))
}
