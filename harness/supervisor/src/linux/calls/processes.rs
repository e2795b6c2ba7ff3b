//! Waiting for other processes, and what a process learns about itself and its machine.

use std::mem::offset_of;

use nix::errno::Errno;
use nix::libc;
use nix::unistd::Pid;
use syscalls::Sysno;

use super::action::{Action, Answer, DONE};
use crate::linux::clocks::{Clock, EPOCH, MICROSECOND, MILLISECOND, SECOND, Time, split};
use crate::linux::machine::Machine;
use crate::linux::threads::Thread;
use crate::linux::virtual_files::MEMORY;
use crate::linux::waiting::{OnSignal, Wait};

/// Time between two attempts at the lock of a file, whose release is not traced.
const LOCK_INTERVAL: Time = 2 * MILLISECOND;

/// The unit of times(2).
const TICK: Time = 10 * MILLISECOND;

/// A `rusage` of zeros, because real usage differs between runs.
const NO_USAGE: [u64; size_of::<libc::rusage>() / 8] = [0; size_of::<libc::rusage>() / 8];

/// Offset of the child's process id in a `siginfo_t`.
const CHILD: u64 = 16;

/// Offset of the child's times on the processor in a `siginfo_t`.
const TIMES_OF_CHILD: u64 = 32;

/// Answers `shmctl` without the real times of a segment of shared memory.
pub(super) fn describe_segment(thread: &mut Thread) -> Answer {
    let [_, command, address, ..] = thread.arguments();
    let result = thread.tracee.execute()?;
    if command as i32 == libc::IPC_STAT {
        let times = address + offset_of!(libc::shmid_ds, shm_atime) as u64;
        thread.tracee.write_words(times, [(EPOCH / SECOND) as u64; 3])?;
    }
    Ok(Action::Return(result))
}

impl Machine {
    /// Answers `uname` with the host name of the node.
    pub(super) fn name_host(&mut self, thread: &mut Thread, address: u64) -> Answer {
        thread.tracee.execute()?;
        let Some(name) = self.network.hosts.name_of(thread.node) else { return DONE };
        let field = address + offset_of!(libc::utsname, nodename) as u64;
        thread.tracee.write(field, &[name.as_bytes(), &[0]].concat()).and(DONE)
    }

    pub(super) fn await_child(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let mut arguments = thread.arguments();
        let options = if call == Sysno::wait4 { 2 } else { 3 };
        let may_wait = arguments[options] as i32 & libc::WNOHANG == 0;
        arguments[options] |= libc::WNOHANG as u64;
        if call == Sysno::waitid && arguments[2] == 0 {
            return Ok(Action::Pass);
        }
        let child = self.processes.get(&Pid::from_raw(arguments[0] as i32));
        let is_alive = child.is_some_and(|child| child.parent == thread.pid);
        if call == Sysno::wait4 && is_alive && thread.arguments()[2] as i32 == libc::WNOHANG {
            return DONE;
        }
        let tracee = &mut thread.tracee;
        let result = if may_wait { tracee.probe(call, &arguments) } else { tracee.execute() }?;
        let has_child =
            if call == Sysno::wait4 { result != 0 } else { tracee.int(arguments[2] + CHILD)? != 0 };
        if may_wait && !has_child {
            return Ok(Action::Wait(Wait {
                is_for_exit: true,
                on_signal: OnSignal::Pass,
                ..Wait::default()
            }));
        }
        if call == Sysno::waitid {
            tracee.write_words(arguments[2] + TIMES_OF_CHILD, [0; 2])?;
        }
        tracee.write_words(arguments[options + 1], NO_USAGE).map(|()| Action::Return(result))
    }

    /// The first thread stays until it is the last, because the supervisor reaches descriptors only through it.
    pub(super) fn exit(&mut self, thread: &Thread) -> Answer {
        Ok(match self.process(thread.pid)?.threads.len() {
            1 => Action::Pass,
            _ if thread.tracee.tid == thread.pid => {
                Action::Wait(Wait { is_for_exit: true, ..Wait::default() })
            }
            _ => Action::Exit,
        })
    }

    pub(super) fn lock(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [number, operation, ..] = thread.arguments();
        let without_waiting = match (call, operation as i32) {
            (Sysno::fcntl, libc::F_SETLKW) => libc::F_SETLK,
            (Sysno::fcntl, _) => libc::F_OFD_SETLK,
            (_, operation) if operation & libc::LOCK_NB != 0 => return Ok(Action::Pass),
            (_, operation) => operation | libc::LOCK_NB,
        };
        match thread.tracee.probe(call, &[number, without_waiting as u64]) {
            Err(Errno::EAGAIN) => Ok(Action::Wait(Wait {
                on_signal: OnSignal::Pass,
                ..Wait::until(self.now + LOCK_INTERVAL)
            })),
            result => result.map(Action::Return),
        }
    }

    /// Describes an idle machine with one processor.
    pub(super) fn describe(&mut self, thread: &Thread, call: Sysno) -> Answer {
        let ([first, second, third, ..], tracee) = (thread.arguments(), &thread.tracee);
        let used = self.process(thread.pid)?.used;
        let uptime = self.clocks(thread).read(Clock::Monotonic, self.now);
        match call {
            Sysno::getrusage => tracee
                .write_words(second, NO_USAGE)
                .and(tracee.write_words(second, split(used, MICROSECOND)))
                .and(DONE),
            Sysno::times => tracee
                .write_words(first, [(used / TICK) as u64, 0, 0, 0])
                .map(|()| Action::Return(uptime / TICK)),
            Sysno::sysinfo => {
                let mut words = [0; size_of::<libc::sysinfo>() / 8];
                words[offset_of!(libc::sysinfo, uptime) / 8] = (uptime / SECOND) as u64;
                words[offset_of!(libc::sysinfo, totalram) / 8] = MEMORY;
                words[offset_of!(libc::sysinfo, freeram) / 8] = MEMORY;
                words[offset_of!(libc::sysinfo, mem_unit) / 8] = 1;
                tracee.write_words(first, words).and(DONE)
            }
            Sysno::getcpu => {
                let mut wanted = [first, second].into_iter().filter(|address| *address != 0);
                wanted.try_for_each(|address| tracee.write(address, &[0; 4])).and(DONE)
            }
            _ if (second as u32) < 8 => Err(Errno::EINVAL),
            _ => tracee.write_words(third, [1]).map(|()| Action::Return(8)),
        }
    }
}
