//! Keeps threads within a limit on the address space (`ulimit -v`), as batch systems set it.
//!
//! Each thread reserves a stack, and glibc's allocator reserves an arena for it. Threads can thus use up the addresses,
//! and abort the process long before its resident memory reaches any limit.

/// Addresses for a worker: its stack, and that of a thread which helps to grow a table.
const STACK_BYTES: u64 = 4 << 20;

/// Returns the bytes that all stacks may reserve, and likewise all arenas. `None` if addresses are not limited.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
fn share() -> Option<u64> {
    use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit};
    let (addresses, _) = getrlimit(Resource::RLIMIT_AS).ok()?;
    (addresses != RLIM_INFINITY).then_some(addresses / 8)
}

#[cfg(not(all(target_os = "linux", target_env = "gnu")))]
fn share() -> Option<u64> {
    None
}

/// Returns how many of the wanted workers have room for their stacks.
pub(crate) fn fitting_threads(wanted: usize) -> usize {
    share().map_or(wanted, |bytes| wanted.min((bytes / STACK_BYTES).max(1) as usize))
}

/// If addresses are limited, starts the program anew with fewer arenas. glibc reads their number only at the start,
/// and `mallopt` would need `unsafe`.
#[cfg(unix)]
pub(crate) fn limit_arenas() {
    use std::os::unix::process::CommandExt;

    const VARIABLE: &str = "MALLOC_ARENA_MAX";
    /// Addresses that each arena reserves, except that of the main thread.
    const ARENA_BYTES: u64 = 64 << 20;

    let (Some(bytes), None) = (share(), std::env::var_os(VARIABLE)) else { return };
    let mut arguments = std::env::args_os();
    let (Ok(program), Some(name)) = (std::env::current_exe(), arguments.next()) else { return };
    let mut command = std::process::Command::new(program);
    command.arg0(name).args(arguments).env(VARIABLE, (1 + bytes / ARENA_BYTES).to_string());
    // `exec` returns only if it fails. The work may still fit, so it goes on.
    let _ = command.exec();
}
