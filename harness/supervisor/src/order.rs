//! What the first process of a run can ask of the supervisor.

use std::fs::File;
use std::io::{self, Read, Write};
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use serde::{Deserialize, Serialize};

/// A write to this file is an order in JSON. The next read gets the answer.
pub(crate) const CONTROL: &str = "/tmp/.supervisor/control";

/// The answer to [`Order::Tell`] after the caller of the run has asked for its end.
pub const STOP: &str = "stop";

/// An order to the supervisor. Nodes are numbered from 0. An order replaces the last one of its kind for its nodes.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[allow(missing_docs, reason = "the sentence of a variant explains its fields")]
pub enum Order {
    /// Says that the next process which this thread starts belongs to a node.
    Start {
        node: usize,
        /// The node's data. The file `log` beside it is no part of its disk.
        directory: PathBuf,
    },
    /// Blocks all messages from one node to another, or lets them pass again.
    Cut { from: usize, to: usize, is_cut: bool },
    /// Delays the messages between a node and the others.
    Delay { node: usize, delay_ms: u64 },
    /// Resets the connections between a node and the others.
    Disconnect { node: usize },
    /// Delays each write and sync on the disk of a node.
    SlowDisk { node: usize, delay_ms: u64 },
    /// Now and then holds a thread of a node for a random time.
    Stall { node: usize, longest_ms: u64 },
    /// Sets the clocks of a node wrong.
    Clock {
        node: usize,
        /// How far its wall clock is ahead.
        offset_ms: i64,
        /// How much faster its clocks run, in parts per million.
        drift_ppm: i64,
    },
    /// Kills the processes of a node, loses some of what they have not synced, and reboots its machine. The answer says
    /// what was lost.
    PowerLoss { node: usize },
    /// Kills the processes of a node, syncs its disk, and reboots its machine. The answer says what failed syncs have lost.
    Reboot { node: usize },
    /// Damages a file in the data of a node whose machine has just been rebooted. The answer says how.
    Corrupt { node: usize },
    /// Lets calls on the disk of a node fail with an error, or succeed again.
    BreakDisk { node: usize, error: Option<DiskError> },
    /// Makes everything on the disk of a node durable.
    Sync { node: usize },
    /// Waits until a node is about to make the last of `count` system calls of these `kinds`. If that happens in time,
    /// the answer is not empty, and the node stands still until this thread waits again.
    Await { node: usize, kinds: Vec<CallKind>, count: u32, timeout_ms: u64 },
    /// Answers with a list of each [`Crash`] since the last such order, in JSON.
    Crashes,
    /// Answers with a text that is not empty if a node has listened on a socket since its last start.
    Listens { node: usize },
    /// Answers with a line for each name of a field that any [`Letter`](crate::Letter) has had at its top level.
    Subjects,
    /// Says that the processes outside the nodes are a test from now on. Their messages to the nodes take time, and they
    /// may keep no data on the real machine.
    Test { latency_ms: u64 },
    /// Draws all further choices from another seed.
    Reseed(u64),
    /// Passes a text to the caller of the run.
    Tell(String),
}

/// A way in which a disk fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DiskError {
    /// Half of the syncs and reads fail with `EIO`.
    Io,
    /// Whatever needs more room fails with `ENOSPC`.
    Full,
}

/// The death of a process by a signal that stands for a bug, such as `SIGSEGV` or `SIGABRT`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Crash {
    /// The node to which the process belonged.
    pub node: usize,
    /// The name of its program, without the directory.
    pub program: String,
    /// The number of the signal.
    pub signal: i32,
}

/// The signals of a [`Crash`], which have these numbers on Linux: `SIGILL`, `SIGTRAP`, `SIGABRT`, `SIGBUS`, `SIGFPE`,
/// `SIGSEGV` and `SIGSYS`.
pub const CRASH_SIGNALS: [i32; 7] = [4, 5, 6, 7, 8, 11, 31];

/// A kind of system call for which [`Order::Await`] waits.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CallKind {
    /// Any call at which a thread stops.
    Call,
    /// A write or a sync on the node's disk.
    Disk,
    /// A sync on that disk, or a write that includes one.
    Sync,
    /// A write to another file.
    Log,
    /// A write to a TCP connection with this node, or any datagram.
    Message(usize),
}

impl Order {
    /// Lets the supervisor carry out this order, and returns its answer.
    ///
    /// # Errors
    /// This process is not the first one of a run.
    pub fn send(&self) -> io::Result<String> {
        static OPENED: Mutex<Option<File>> = Mutex::new(None);
        let mut opened = OPENED.lock().unwrap_or_else(PoisonError::into_inner);
        let control = match &mut *opened {
            Some(control) => control,
            none => none.insert(File::create_new(CONTROL)?),
        };
        control.write_all(&serde_json::to_vec(self)?)?;
        // Without `take`, the standard library would ask for the size first.
        io::read_to_string(control.take(u64::MAX))
    }
}
