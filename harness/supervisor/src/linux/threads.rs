//! The state of threads and processes.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::os::fd::OwnedFd;
use std::rc::Rc;

use nix::unistd::Pid;
use syscalls::Sysno;

use super::clocks::{Deadline, Time};
use super::descriptors::Descriptor;
use super::disk::PendingSync;
use super::tracee::Tracee;

/// What a thread does at the beginning of its next turn.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Next {
    /// Goes on, with a signal or 0.
    Run(i32),
    /// Tries its call again.
    Attempt,
    /// Returns from its call.
    Return(i64),
}

/// What a call remembers between its attempts.
#[derive(Default)]
pub(super) struct Progress {
    pub deadline: Option<Deadline>,
    pub bytes: usize,
    /// The sync for whose end it waits.
    pub sync: Option<PendingSync>,
    /// The end of a named pipe that stands in for a reader while that waits in `open`.
    pub pipe: Option<File>,
}

/// A supervised thread, with the state of its present system call.
pub(super) struct Thread {
    pub tracee: Tracee,
    pub pid: Pid,
    pub node: usize,
    /// The node of the next process that it starts, if that is another one.
    pub node_of_child: Option<usize>,
    pub next: Next,
    pub progress: Progress,
    /// Whether a signal may be pending. Finding out is slow.
    pub is_signalled: bool,
    /// Time for which its next call is held.
    pub stall: Option<Time>,
    /// Number of calls since it has last waited.
    pub busy_calls: u32,
    /// Number of times in a row that it has yielded.
    pub yields: u32,
    /// The index of the log to which its call is about to write, and the time of that call.
    pub written_log: Option<(usize, Time)>,
}

impl Thread {
    pub fn new(tracee: Tracee, pid: Pid, node: usize) -> Thread {
        Thread {
            tracee,
            pid,
            node,
            node_of_child: None,
            next: Next::Run(0),
            progress: Progress::default(),
            is_signalled: false,
            stall: None,
            busy_calls: 0,
            yields: 0,
            written_log: None,
        }
    }

    pub fn arguments(&self) -> [u64; 6] {
        self.tracee.registers.arguments()
    }
}

/// A supervised process, with what its threads share.
pub(super) struct Process {
    pub handle: OwnedFd,
    pub parent: Pid,
    pub node: usize,
    /// The name of its program, without the directory.
    pub program: String,
    /// In the order of their beginning.
    pub threads: Vec<Pid>,
    /// The descriptors that it has used in traced calls.
    pub descriptors: BTreeMap<i32, Rc<Descriptor>>,
    pub shortcuts: Shortcuts,
    /// After `SIGSTOP`, the threads that would run.
    pub paused: Option<Vec<Pid>>,
    /// The thread that waits in `vfork` until this process executes a program or ends.
    pub vfork_parent: Option<Pid>,
    /// Its `sigaction` for `SIGSEGV`, if that has a handler.
    pub fault_handler: Option<[u64; 4]>,
    /// Virtual time of its turns, which it sees as its time on the processor.
    pub used: Time,
    /// Its last call that Linux has and the supervisor lacks, with the value of `used` at that call.
    pub denied: Option<(Sysno, Time)>,
    /// The time of its last signal that can stand for a crash.
    pub last_crash_signal: Time,
}

/// The calls of a process that need no stop, as shortcuts.rs describes.
#[derive(Default)]
pub(super) struct Shortcuts {
    /// For each descriptor, a bit for the number of each call that needs no stop.
    pub calls: Vec<u64>,
    /// The addresses of the calls whose code was looked at.
    pub sites: BTreeSet<u64>,
}

impl Shortcuts {
    pub fn forget(&mut self, descriptor: i32) {
        if let Some(calls) = self.calls.get_mut(descriptor as usize) {
            *calls = 0;
        }
    }
}
