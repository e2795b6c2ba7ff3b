//! The two places in which a recording can run: in real time, or under the supervisor.
//!
//! The rest of the recorder is the same for both, and reaches what differs through [`Environment`].

mod child_processes;
pub(crate) mod process_table;
mod real_time;
mod slow_disk;
mod supervised;

use std::fmt::Debug;
use std::io;
use std::path::Path;
use std::time::Duration;

use supervisor::{Crash, Order};

pub(crate) use self::real_time::RealTime;
pub(crate) use self::slow_disk::SlowDisk;
pub(crate) use self::supervised::Supervised;

/// The means by which a recording causes faults and notices crashes.
///
/// Under the supervisor, each system call of the recorder is a part of the run that a seed repeats. So the methods get
/// the ids of processes lazily: asking for one takes a system call.
pub(crate) trait Environment: Debug + Send + Sync {
    /// Whether time passes only while all threads wait, so that computing takes none.
    fn has_virtual_time(&self) -> bool;

    /// Whether nodes must reach each other through proxies, so that faults can cut and delay their links.
    fn needs_proxies(&self) -> bool;

    /// Returns the words with which the user has started this process.
    fn command_line(&self) -> Vec<String>;

    /// Returns the environment variables that tell the SDKs for assertions where to write.
    fn variables_of_assertions(&self) -> &'static [(&'static str, &'static str)];

    /// Returns the time between two polls of a condition, given the one that suits real time.
    fn poll_interval(&self, real_time_ms: u64) -> Duration;

    /// Passes an order to the supervisor, and returns its answer. Without a supervisor, the answer is empty.
    fn order(&self, order: &Order) -> String;

    /// Delays each write of a node to the files in `folder`, or ends this if `delay_ms` is `None`. `process` returns the
    /// id of the node's first process, if it runs.
    fn slow_disk(
        &self,
        node: usize,
        delay_ms: Option<u64>,
        folder: &Path,
        process: &mut dyn FnMut() -> Option<u32>,
    ) -> io::Result<()>;

    /// Releases whatever is attached to the processes of a node, which have just been killed.
    fn detach(&self, node: usize);

    /// Begins to follow the new descendants of the nodes. `processes` has the id of each node's first process.
    fn follow_children(&self, processes: &mut dyn Iterator<Item = Option<u32>>);

    /// Returns the crashes of processes since the last call.
    fn crashes(&self) -> Vec<Crash>;
}
