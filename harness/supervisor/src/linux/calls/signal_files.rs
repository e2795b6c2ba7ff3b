//! `signalfd`. A real one would show the supervisor its own signals, so an eventfd stands in.

use std::mem::offset_of;
use std::rc::Rc;

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::libc::{self, POLLIN, signalfd_siginfo};
use nix::unistd::Pid;
use syscalls::Sysno;

use super::action::{Action, Answer};
use crate::linux::descriptors::{Descriptor, Kind};
use crate::linux::machine::{Machine, SignalFile};
use crate::linux::procfs;
use crate::linux::threads::Thread;

/// Number of bytes that a signalfd returns for each signal.
const SIZE: usize = size_of::<signalfd_siginfo>();

impl Machine {
    pub(super) fn open_signal_file(&mut self, thread: &mut Thread, flags: u64) -> Answer {
        let [number, set, ..] = thread.arguments();
        let ([mask], is_new) = (thread.tracee.words(set)?, number as i32 == -1);
        let number = if is_new {
            thread.tracee.execute_as(Sysno::eventfd2, &[0, flags])? as u64
        } else {
            number
        };
        let counter = self.descriptor(thread.pid, number)?;
        if is_new {
            self.signal_files.push(SignalFile {
                counter,
                node: thread.node,
                reader: thread.pid,
                mask,
            });
        } else {
            self.signal_file(&counter).ok_or(Errno::EINVAL)?.mask = mask;
        }
        self.show_signals(thread.pid, thread.tracee.tid);
        Ok(Action::Return(number as i64))
    }

    pub(super) fn signal_file(&mut self, descriptor: &Descriptor) -> Option<&mut SignalFile> {
        let mut all = self.signal_files.iter_mut();
        all.find(|one| {
            descriptor.kind == Kind::Other && one.counter.identity() == descriptor.identity()
        })
    }

    /// Makes those files of a process readable for which its thread has a signal.
    pub(super) fn show_signals(&self, pid: Pid, tid: Pid) {
        for one in self.signal_files.iter().filter(|one| one.reader == pid) {
            if procfs::signals(tid).pending & one.mask != 0 {
                one.counter.count(1);
            }
        }
    }

    /// Takes one signal by `rt_sigtimedwait`, whose arguments and result use the reader's buffer.
    pub(super) fn read_signal(
        &mut self,
        thread: &mut Thread,
        descriptor: Rc<Descriptor>,
    ) -> Answer {
        let [_, buffer, length, ..] = thread.arguments();
        let file =
            self.signal_file(&descriptor).filter(|_| length >= SIZE as u64).ok_or(Errno::EINVAL)?;
        file.reader = thread.pid;
        thread.tracee.write_words(buffer, [file.mask, 0, 0])?;
        let taken = thread.tracee.probe(Sysno::rt_sigtimedwait, &[buffer, buffer, buffer + 8, 8]);
        descriptor.reset_count();
        self.show_signals(thread.pid, thread.tracee.tid);
        if taken == Err(Errno::EAGAIN) && descriptor.can_block(OFlag::O_WRONLY) {
            return self.await_transfer(thread, descriptor, POLLIN);
        }
        let is_of_child = taken? == i64::from(libc::SIGCHLD);
        let (info, mut result) = (thread.tracee.read(buffer, SIZE)?, [0; SIZE]);
        let mut put =
            |offset: usize, bytes: &[u8]| result[offset..][..bytes.len()].copy_from_slice(bytes);
        // A `siginfo_t` has the number, the error and the code, then the sender, and then a status or a value.
        put(0, &info[..12]);
        put(offset_of!(signalfd_siginfo, ssi_pid), &info[16..24]);
        if is_of_child {
            put(offset_of!(signalfd_siginfo, ssi_status), &info[24..28]);
        } else {
            put(offset_of!(signalfd_siginfo, ssi_int), &info[24..28]);
            put(offset_of!(signalfd_siginfo, ssi_ptr), &info[24..32]);
        }
        thread.tracee.write(buffer, &result).map(|()| Action::Return(SIZE as i64))
    }
}
