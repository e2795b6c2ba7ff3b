//! Tells how a process has ended without tracing it, for recordings in real time.

use std::fs::File;

/// A reference to a process that stays valid after its parent has collected it.
#[derive(Debug)]
pub struct ProcessHandle(#[allow(dead_code, reason = "other platforms never read it")] File);

#[cfg(all(target_os = "linux", target_arch = "x86_64", target_env = "gnu"))]
impl ProcessHandle {
    /// Returns `None` if the process is gone.
    pub fn open(id: u32) -> Option<ProcessHandle> {
        let process = nix::unistd::Pid::from_raw(id.cast_signed());
        Some(ProcessHandle(crate::linux::raw::open_process(process).ok()?.into()))
    }

    /// Returns the wait status once the parent has collected the process. Linux before 6.15 does not keep it.
    pub fn collected_status(&self) -> Option<i32> {
        crate::linux::raw::collected_status(&self.0)
    }
}

#[cfg(not(all(target_os = "linux", target_arch = "x86_64", target_env = "gnu")))]
impl ProcessHandle {
    /// Returns `None`, because this platform has no such references.
    pub fn open(_id: u32) -> Option<ProcessHandle> {
        None
    }

    /// Returns `None`.
    pub fn collected_status(&self) -> Option<i32> {
        None
    }
}
