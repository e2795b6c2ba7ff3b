//! The changes of names and sizes that are not durable yet, and which of them a sync saves.

use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::Epoch;
use super::removed::Removed;
use crate::linux::procfs::FileId;

/// A change of a name or a size that a loss of power can still undo.
pub(in crate::linux) enum Change {
    Created(PathBuf),
    Removed(PathBuf, Removed),
    Renamed { from: PathBuf, to: PathBuf, replaced: Option<Removed> },
    Resized(FileId, u64),
}

impl Change {
    pub(super) fn removed(&self) -> Option<&Removed> {
        match self {
            Change::Removed(_, entry) => Some(entry),
            Change::Renamed { replaced, .. } => replaced.as_ref(),
            Change::Created(_) | Change::Resized(..) => None,
        }
    }

    fn paths(&self) -> Vec<&Path> {
        match self {
            Change::Created(path) | Change::Removed(path, _) => vec![path],
            Change::Renamed { from, to, .. } => vec![from, to],
            Change::Resized(..) => Vec::new(),
        }
    }
}

/// A change, with what decides when it becomes durable.
pub(super) struct Entry {
    pub change: Change,
    pub epoch: Epoch,
    /// The file that has changed, and its directories.
    inodes: Vec<u64>,
    /// Whether it renames a directory, and so changes the paths of other files.
    moves_others: bool,
}

/// The changes in their order.
#[derive(Default)]
pub(super) struct Journal(Vec<Entry>);

impl Journal {
    /// Adds a change that has just happened.
    pub fn push(&mut self, change: Change, epoch: Epoch) -> io::Result<()> {
        let (inode, moves_others) = match &change {
            Change::Created(path) => (path.symlink_metadata()?.ino(), false),
            Change::Removed(_, entry) => (entry.id.1, false),
            Change::Renamed { to, .. } => {
                to.symlink_metadata().map(|it| (it.ino(), it.is_dir()))?
            }
            Change::Resized(id, _) => (id.1, false),
        };
        let mut inodes = vec![inode];
        for folder in change.paths().into_iter().filter_map(Path::parent) {
            inodes.push(folder.metadata()?.ino());
        }
        self.0.push(Entry { change, epoch, inodes, moves_others });
        Ok(())
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn changes(&self) -> impl Iterator<Item = &Change> {
        self.0.iter().map(|entry| &entry.change)
    }

    pub fn has_resized(&self, id: FileId) -> bool {
        self.changes().any(|change| matches!(change, Change::Resized(other, _) if *other == id))
    }

    /// Removes and returns the first `count` entries.
    pub fn take_first(&mut self, count: usize) -> Vec<Entry> {
        self.0.drain(..count).collect()
    }

    /// Removes and returns all entries before an epoch.
    pub fn take_before(&mut self, epoch: Epoch) -> Vec<Entry> {
        self.take_first(self.0.partition_point(|entry| entry.epoch < epoch))
    }

    /// Removes and returns the entries of these inodes before an epoch, and all earlier ones.
    pub fn take_in_order(&mut self, inodes: &[u64], epoch: Epoch) -> Vec<Entry> {
        let last = self.0.iter().rposition(|entry| entry.epoch < epoch && entry.concerns(inodes));
        self.take_first(last.map_or(0, |last| last + 1))
    }

    /// Like [`Journal::take_in_order`], but takes only those earlier entries on whose paths a taken one depends.
    pub fn take_alone(&mut self, inodes: &[u64], epoch: Epoch) -> Vec<Entry> {
        let (mut paths, mut needed) = (Vec::<&Path>::new(), Vec::new());
        for entry in self.0.iter().rev().filter(|entry| entry.epoch < epoch) {
            let own = entry.change.paths();
            let overlaps = |one: &&Path| {
                paths.iter().any(|path| path.starts_with(one) || one.starts_with(path))
            };
            if entry.concerns(inodes) || entry.moves_others || own.iter().any(overlaps) {
                paths.extend(own);
                needed.push(entry.epoch);
            }
        }
        self.0.extract_if(.., |entry| needed.contains(&entry.epoch)).collect()
    }
}

impl Entry {
    fn concerns(&self, inodes: &[u64]) -> bool {
        self.inodes.iter().any(|inode| inodes.contains(inode))
    }
}
