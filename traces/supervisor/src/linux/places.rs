//! Where the files of a node are, and what becomes of them in a loss of power or in the next run.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::machine::Machine;
use super::network::OUTSIDE;
use super::threads::Thread;
use crate::job::{DIRECTORY, Error, OWN_FOLDER};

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
    read: BTreeSet<PathBuf>,
    changed: BTreeSet<PathBuf>,
}

/// A way in which a node uses a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Use {
    Read,
    Change,
    Sync,
}

impl Machine {
    pub fn place(&self, node: usize, path: &Path) -> Place {
        let disk = &self.nodes[node].disk;
        if disk.has(path) {
            return Place::Disk;
        }
        let is_below = |folders: &[&str]| folders.iter().any(|folder| path.starts_with(folder));
        let has_no_data = node == OUTSIDE
            || !path.is_absolute()
            || path.as_os_str().as_encoded_bytes().ends_with(b" (deleted)")
            || path == disk.directory.with_file_name("log")
            || path.iter().any(|part| part == OWN_FOLDER);
        if has_no_data {
            Place::Other
        } else if self.host_files.visible.iter().any(|entry| path.starts_with(entry)) {
            Place::Host
        } else if is_below(&DISKS) {
            Place::Disk
        } else if is_below(&[MEMORY]) {
            Place::Memory
        } else if is_below(&["/proc", "/sys", "/dev"]) {
            Place::Other
        } else {
            Place::Host
        }
    }

    /// Ends the run if a node keeps data in a file of the real machine: if it syncs the file, or both changes and reads it.
    /// Other runs would see that data, and no loss of power would harm it. A log, which is only written, does no harm.
    pub fn note_use(&mut self, thread: &Thread, path: &Path, how: Use) {
        if self.place(thread.node, path) != Place::Host {
            return;
        }
        let HostFiles { read, changed, .. } = &mut self.host_files;
        let is_data = match how {
            Use::Read => read.insert(path.to_owned()) && changed.contains(path),
            Use::Change => changed.insert(path.to_owned()) && read.contains(path),
            Use::Sync => path.is_file(),
        };
        if is_data {
            self.fail(Error::Unsupported(format!(
                "a node keeps data in {}, which all runs share, and which no loss of power can harm; let it use the \
                 directory in QUORATE_DATA",
                path.display()
            )));
        }
    }
}
