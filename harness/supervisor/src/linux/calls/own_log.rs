//! Opening `/dev/stdout` or `/dev/stderr`. Programs expect a pipe or a terminal there, and would erase their log.

use nix::libc::{O_APPEND, O_TRUNC};
use syscalls::Sysno;

use super::action::{Answer, quietly};
use super::file_changes::Name;
use crate::linux::machine::Machine;
use crate::linux::threads::Thread;

impl Machine {
    /// Whether a path names a descriptor of the thread that writes to a log.
    pub(super) fn is_own_log(&mut self, thread: &Thread, (directory, address): Name) -> bool {
        let path = thread.tracee.path(directory, address).unwrap_or_default();
        let number = match path.to_str().unwrap_or_default() {
            "/dev/stdout" => Some(1),
            "/dev/stderr" => Some(2),
            other => ["/dev/fd/", "/proc/self/fd/"]
                .iter()
                .find_map(|folder| other.strip_prefix(folder)?.parse().ok()),
        };
        let own = number.and_then(|number| self.descriptor(thread.pid, number).ok());
        own.is_some_and(|own| self.observer.log_of(&own).is_some())
    }
}

/// Opens a file for appending, whatever the flags in the argument at `place` say.
pub(super) fn append_instead(thread: &mut Thread, call: Sysno, place: usize) -> Answer {
    let mut arguments = thread.arguments();
    arguments[place] = arguments[place] & !(O_TRUNC as u64) | O_APPEND as u64;
    quietly(thread.tracee.execute_as(call, &arguments))
}
