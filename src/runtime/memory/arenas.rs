//! Keeps glibc's allocator within a limit on the address space (`ulimit -v`), as batch systems set it.
//!
//! The allocator gives each thread an arena of its own, and reserves its addresses at once. A few threads can thus
//! use up the address space, and abort the process long before its resident memory reaches any limit.

use std::os::unix::process::CommandExt;
use std::process::Command;

use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit};

const VARIABLE: &str = "MALLOC_ARENA_MAX";

/// Addresses that each arena reserves, except that of the main thread.
const ARENA_BYTES: u64 = 64 << 20;

/// If the address space is limited, starts the program anew with arenas that reserve at most an eighth of it.
/// glibc reads the variable only at the start, and `mallopt` would need `unsafe`.
pub(crate) fn fit_into_address_space() {
    let Ok((addresses, _)) = getrlimit(Resource::RLIMIT_AS) else { return };
    if addresses == RLIM_INFINITY || std::env::var_os(VARIABLE).is_some() {
        return;
    }
    let mut arguments = std::env::args_os();
    let (Ok(program), Some(name)) = (std::env::current_exe(), arguments.next()) else { return };
    let arenas = 1 + addresses / 8 / ARENA_BYTES;
    // `exec` returns only if it fails. The work may still fit, so it goes on.
    let _ =
        Command::new(program).arg0(name).args(arguments).env(VARIABLE, arenas.to_string()).exec();
}
