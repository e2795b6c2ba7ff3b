//! Memory of this process: its current use, its peak, and its limit.

pub(crate) mod address_space;
#[cfg(target_os = "linux")]
mod available;

use std::sync::OnceLock;

pub use base::limits::resident_bytes as resident;

/// Returns the memory limit of a run in bytes: `asked`, or three quarters of the memory that was available
/// to the process at the first call. `None` if the system does not report the available memory.
pub fn limit(asked: Option<u64>) -> Option<u64> {
    static USUAL: OnceLock<Option<u64>> = OnceLock::new();
    asked.or_else(|| *USUAL.get_or_init(|| available().map(|bytes| bytes / 4 * 3)))
}

/// Returns the total memory that this process can use, including its present memory, in bytes.
#[cfg(target_os = "linux")]
fn available() -> Option<u64> {
    let (resident, mapped) = base::limits::resident_and_virtual_bytes()?;
    available::bytes(resident, mapped)
}

#[cfg(not(target_os = "linux"))]
fn available() -> Option<u64> {
    None
}

/// Returns the largest resident memory so far in bytes, or the current one if the system does not record a
/// peak.
pub fn peak() -> u64 {
    recorded_peak().unwrap_or_else(resident)
}

/// Reads the peak of the resident memory from the kernel, in bytes. `getrusage` is not used here, because its
/// peak includes the time before the call of `exec`, when a child process still has the memory of its parent.
#[cfg(target_os = "linux")]
fn recorded_peak() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kibibytes: u64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(kibibytes * 1024)
}

#[cfg(all(unix, not(target_os = "linux")))]
fn recorded_peak() -> Option<u64> {
    use nix::sys::resource::{UsageWho, getrusage};
    let peak = u64::try_from(getrusage(UsageWho::RUSAGE_SELF).ok()?.max_rss()).ok()?;
    // macOS reports bytes, the other systems kibibytes.
    Some(if cfg!(target_vendor = "apple") { peak } else { peak * 1024 })
}

#[cfg(not(unix))]
fn recorded_peak() -> Option<u64> {
    None
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_peak_memory_of_the_running_process_is_found() {
        assert!(super::peak() > 100_000);
    }
}
