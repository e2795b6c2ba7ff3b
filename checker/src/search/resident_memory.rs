//! Measures the memory of this process, for limits on memory.

/// Returns the resident memory of this process in bytes, or 0 if the system does not report it.
pub(super) fn resident_bytes() -> u64 {
    memory_stats::memory_stats().map_or(0, |stats| stats.physical_mem as u64)
}
