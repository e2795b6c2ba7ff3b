//! Limits on wall-clock time and on the resident memory of this process.

use std::sync::LazyLock;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::time::{Duration, Instant};

/// Minimum time between two measurements of memory, because measuring is slow. A search allocates only a few
/// megabytes in this time.
pub const LOOK_EVERY: Duration = Duration::from_millis(5);

/// Returns the resident memory of this process in bytes, or 0 if the system does not report it.
pub fn resident_bytes() -> u64 {
    resident_and_virtual_bytes().map_or(0, |(resident, _)| resident)
}

/// Returns the resident memory and the size of the address space; `None` if the system does not report them.
pub fn resident_and_virtual_bytes() -> Option<(u64, u64)> {
    memory_stats::memory_stats().map(|stats| (stats.physical_mem as u64, stats.virtual_mem as u64))
}

/// Whether memory counts against a limit even if it is only reserved, as with `ulimit -v` and `ulimit -d` on Linux.
pub fn limits_reserved_memory() -> bool {
    let limits = std::fs::read_to_string("/proc/self/limits").unwrap_or_default();
    ["Max address space", "Max data size"]
        .iter()
        .filter_map(|name| limits.split_once(name))
        .any(|(_, values)| !values.trim_start().starts_with("unlimited"))
}

/// A resource that is used up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resource {
    /// Wall-clock time.
    Time,
    /// Resident memory.
    Memory,
}

/// Compares time and memory with their limits. Threads may share it, and ask often.
#[derive(Debug)]
pub struct Meter {
    time: Option<Duration>,
    memory: Option<u64>,
    began: Instant,
}

impl Meter {
    /// Starts the clock. `memory` is in bytes.
    pub fn start(time: Option<Duration>, memory: Option<u64>) -> Meter {
        Meter { time, memory, began: Instant::now() }
    }

    /// Returns a resource that has reached its limit.
    pub fn exceeded(&self) -> Option<Resource> {
        let now = Instant::now();
        if self.time.is_some_and(|most| now - self.began >= most) {
            return Some(Resource::Time);
        }
        self.memory.filter(|&most| !fits(most, now)).map(|_| Resource::Memory)
    }
}

/// Whether the resident memory is at most `most`. All meters share the last measurement, because many are short-lived.
fn fits(most: u64, now: Instant) -> bool {
    static ZERO: LazyLock<Instant> = LazyLock::new(Instant::now);
    static BYTES: AtomicU64 = AtomicU64::new(0);
    /// Milliseconds after `ZERO` until which `BYTES` counts.
    static VALID_UNTIL: AtomicU64 = AtomicU64::new(0);
    let now = now.saturating_duration_since(*ZERO);
    if (now.as_millis() as u64) < VALID_UNTIL.load(Acquire) && BYTES.load(Relaxed) <= most {
        return true;
    }
    let bytes = resident_bytes();
    BYTES.store(bytes, Relaxed);
    VALID_UNTIL.store((now + LOOK_EVERY).as_millis() as u64, Release);
    bytes <= most
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exceeded_limit_is_reported_on_every_call() {
        for (time, memory, expected) in [
            (None, None, None),
            (Some(Duration::MAX), Some(u64::MAX), None),
            (Some(Duration::ZERO), None, Some(Resource::Time)),
            (None, Some(1), Some(Resource::Memory)),
        ] {
            let meter = Meter::start(time, memory);
            assert_eq!([meter.exceeded(), meter.exceeded()], [expected; 2]);
        }
    }
}
