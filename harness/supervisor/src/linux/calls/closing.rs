//! Closes the supervisor's duplicate before its original, so that a file ends when it would without the supervisor.

use nix::libc;
use syscalls::Sysno;

use super::action::{Action, Answer};
use crate::linux::machine::Machine;
use crate::linux::threads::Thread;
use crate::linux::{procfs, random_device};

impl Machine {
    pub(super) fn close(&mut self, thread: &mut Thread, number: u64) -> Answer {
        if !self.network.is_healthy() {
            // The end of a connection is held even if nothing was ever sent.
            let _ = self.descriptor(thread.pid, number);
        }
        let process = self.process(thread.pid)?;
        process.shortcuts.forget(number as i32);
        let Some(descriptor) = process.descriptors.remove(&(number as i32)) else {
            return Ok(Action::Quiet(None));
        };
        random_device::replace_if_loaded(&thread.tracee, &descriptor);
        self.release(&descriptor, thread.node);
        let closing = Some((thread.pid, number as i32));
        if self.timer_of(&descriptor).is_some()
            || self.signal_file(&descriptor).is_some()
            || self.network.attempts.has(&descriptor)
        {
            self.drop_closed_files(thread.node, closing);
        }
        if self.network.holds(&descriptor)
            && !self.open_files(thread.node, closing).contains(descriptor.identity())
        {
            leave_epolls(thread, number);
        }
        Ok(Action::Quiet(None))
    }

    pub(super) fn close_range(&mut self, thread: &mut Thread) -> Answer {
        let [first, last, flags, ..] = thread.arguments().map(|argument| argument as u32);
        let known = self.process(thread.pid)?.descriptors.keys().map(|number| *number as u32);
        if flags & libc::CLOSE_RANGE_CLOEXEC == 0 {
            for number in Vec::from_iter(known.filter(|number| (first..=last).contains(number))) {
                self.close(thread, number.into())?;
            }
        }
        Ok(Action::Quiet(None))
    }
}

/// A file that the supervisor keeps open would stay in the epolls of its process, and report events after its `close`.
fn leave_epolls(thread: &mut Thread, number: u64) {
    for epoll in procfs::descriptors(thread.pid) {
        if procfs::identity(thread.pid, epoll) == "anon_inode:[eventpoll]" {
            let arguments = [epoll as u64, libc::EPOLL_CTL_DEL as u64, number, 0];
            let _ = thread.tracee.probe(Sysno::epoll_ctl, &arguments);
        }
    }
}
