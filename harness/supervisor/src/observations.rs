//! What the supervisor has seen of a run, and the moments at which it can halt one.
//!
//! All times are nanoseconds since 1970, on a wall clock that no fault has touched. Nodes are numbered from 0.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// When the programs of a run did what. Observing changes nothing that they can see.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Observations {
    /// The beginning and the end of the run.
    pub span_ns: (i64, i64),
    /// For each of [`Job::logs`](crate::Job::logs) that was written, its number of lines after each write, with the time.
    pub logs: BTreeMap<String, Vec<(u64, i64)>>,
    /// The names of the nodes' programs that have listened on a socket.
    pub servers: BTreeSet<String>,
    /// Each start of a node, with its time.
    pub starts: Vec<(usize, i64)>,
    /// Each end of the process with which a node was started, with its time.
    pub ends: Vec<(usize, i64)>,
    /// Each death of a node's process by a crash signal, with the time of that signal.
    pub crashes: Vec<(usize, i64)>,
    /// What is too frequent to be listed one by one, each with its times.
    pub activities: Vec<(Activity, Vec<i64>)>,
    /// The length to which the times of activities are rounded down. It grows with their number.
    pub resolution_ns: i64,
    /// The time at which the monotonic clock of the processes outside the nodes would have shown 0.
    pub monotonic_zero_ns: i64,
}

/// Something that a node does again and again.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[allow(missing_docs, reason = "the sentence of a variant explains its fields")]
pub enum Activity {
    /// A node has written to another, perhaps while a fault had cut their link.
    Sent { from: usize, to: usize, is_cut: bool },
    /// A sync has ended. Without a file, it was of a mapping or of the whole disk.
    Synced { node: usize, file: Option<String> },
}

/// The moment at which [`Job::run_until`](crate::Job::run_until) halts a run. Times come from its [`Observations`].
#[derive(Debug, Clone, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the sentence of a variant explains its fields")]
pub enum Halt {
    /// Before the first turn of a thread at this time or later.
    Time(i64),
    /// Within the system call that gives a log so many lines, which it got at this time.
    Line { log: String, number: u64, unix_ns: i64 },
    /// Within the system call that completes the [`Letter`](crate::Letter) with this number, from 1.
    Letter(usize),
    /// Before the delivery of the first crash signal at this time or later.
    Crash(i64),
}

/// A run that stands still. Its processes and threads have the ids that they see themselves.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Standstill {
    /// The process and the thread that have logged, reported or crashed, unless the halt was at a time.
    pub thread: Option<(i32, i32)>,
    /// For each log that has a deleted file in its place, the lines that have not been copied from there.
    pub uncopied: BTreeMap<String, String>,
    /// All processes but the first and those with which it has started nodes, in the order of their beginnings.
    pub processes: Vec<StillProcess>,
}

/// A process of a [`Standstill`], to which a debugger can attach.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct StillProcess {
    /// Its id within the run.
    pub id: i32,
    /// The node to which it belongs, if any.
    pub node: Option<usize>,
    /// The name by which it was started.
    pub name: String,
    /// The path of its program.
    pub program: PathBuf,
    /// Virtual time on the processor, which tells a server from the shells around it.
    pub used_ns: i64,
}
