//! Where the files of a node are, and what becomes of them in a loss of power or in the next run.

use std::collections::BTreeSet;
use std::path::PathBuf;

use crate::job::DIRECTORY;

/// The directories that belong to one run, and that a real machine may have on its disk. Each is a mount of its own.
pub(super) const DISKS: [&str; 3] = [DIRECTORY, "/tmp", "/var/tmp"];

/// The directory that a real machine has in memory.
pub(super) const MEMORY: &str = "/dev/shm";

/// The kind of storage behind a path.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    /// A loss of power can undo changes that were not synced.
    Disk,
    /// A loss of power removes the file.
    Memory,
    /// A file of the real machine, which outlasts the run.
    Host,
    /// Holds no data of a node: its log, a file without a name, or one of the kernel.
    Other,
}

/// What nodes have done with the files of the real machine.
#[derive(Default)]
pub(super) struct HostFiles {
    /// The entries of temporary directories that are real, because the job names them.
    pub visible: Vec<PathBuf>,
    pub read: BTreeSet<PathBuf>,
    pub changed: BTreeSet<PathBuf>,
}

/// A way in which a node uses a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Use {
    Read,
    Change,
    Sync,
}
