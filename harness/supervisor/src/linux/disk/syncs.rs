//! What a sync makes durable, and what becomes of its data if it fails.

use std::ops::Range;
use std::os::unix::fs::MetadataExt;

use super::journal::{Change, Entry};
use super::{Access, Disk, Epoch, LARGEST_MAPPED};
use crate::liberty::Liberty;

/// The bytes that `fsync` covers.
pub(in crate::linux) const WHOLE_FILE: Range<u64> = 0..u64::MAX;

/// What a sync saves beside the data of its files.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::linux) enum Depth {
    /// What is needed to read that data, as `fdatasync` does.
    Data,
    /// Also their times, as `fsync` does.
    Metadata,
    /// All changes of the disk, as `sync` does.
    Everything,
}

/// A sync that has begun.
pub(in crate::linux) struct PendingSync {
    epoch: Epoch,
    depth: Depth,
    /// Its files and directories.
    pub inodes: Vec<u64>,
    parts: Vec<Part>,
}

/// The bytes of a followed file that a sync covers.
struct Part {
    inode: u64,
    bytes: Range<u64>,
    /// The size of the file when the sync began.
    size: u64,
}

impl Disk {
    /// Begins a sync of some bytes of each of these inodes. It covers only what was written until now.
    pub fn begin_sync(&mut self, covered: &[(u64, Range<u64>)], depth: Depth) -> PendingSync {
        self.epoch += 1;
        let (is_partial, mut parts) = (self.may(Liberty::PartialSyncs), Vec::new());
        for (inode, bytes) in covered {
            let Some(one) = self.files.iter_mut().find(|one| one.id.1 == *inode) else { continue };
            let Ok(about) = one.data.file.metadata() else { continue };
            let bytes = if is_partial { bytes.clone() } else { WHOLE_FILE };
            if about.nlink() == 0 {
                one.access = Access::Calls;
            }
            if one.access == Access::Mapped && about.len() <= LARGEST_MAPPED {
                // A page that cannot be read only stays durable.
                let mapped = bytes.start..bytes.end.min(about.len());
                self.saved_bytes += one.data.save(mapped, self.epoch).unwrap_or(0);
            }
            parts.push(Part { inode: *inode, bytes, size: about.len() });
        }
        let inodes = covered.iter().map(|(inode, _)| *inode).collect();
        PendingSync { epoch: self.epoch, depth, inodes, parts }
    }

    pub fn begin_sync_of_all(&mut self) -> PendingSync {
        let all = Vec::from_iter(self.files.iter().map(|one| (one.id.1, WHOLE_FILE)));
        self.begin_sync(&all, Depth::Everything)
    }

    /// Makes everything durable, except for the pages whose sync has failed.
    pub fn write_back(&mut self) {
        let sync = self.begin_sync_of_all();
        self.end_sync(&sync);
    }

    /// Returns the durable bytes of each page that a sync has to write.
    fn due<'a>(&'a self, sync: &'a PendingSync) -> impl Iterator<Item = &'a [u8]> {
        sync.parts.iter().flat_map(|part| {
            let followed = self.files.iter().filter(|one| one.id.1 == part.inode);
            followed.flat_map(|one| one.data.due(&part.bytes, sync.epoch))
        })
    }

    /// Whether a sync has data to write, and would report an error.
    pub fn can_fail(&self, sync: &PendingSync) -> bool {
        sync.depth != Depth::Everything && self.due(sync).next().is_some()
    }

    pub fn end_sync(&mut self, sync: &PendingSync) {
        let is_ordered = !self.may(Liberty::ReorderedNames);
        let own = match is_ordered {
            true => self.journal.take_in_order(&sync.inodes, sync.epoch),
            false => self.journal.take_alone(&sync.inodes, sync.epoch),
        };
        self.commit(own);
        // A page of zeros probably had no block yet, and allocating one changes the inode.
        let mut changes_inode =
            self.due(sync).any(|old| old.is_empty() || sync.depth == Depth::Metadata);
        for part in &sync.parts {
            for one in self.files.iter_mut().filter(|one| one.id.1 == part.inode) {
                changes_inode |= one.data.commit(&part.bytes, part.size, sync.epoch);
            }
        }
        if sync.depth == Depth::Everything || is_ordered && changes_inode {
            let earlier = self.journal.take_before(sync.epoch);
            self.commit(earlier);
        }
        self.files.retain(|one| {
            one.access != Access::Calls || !one.data.is_clean() || self.journal.has_resized(one.id)
        });
    }

    pub fn fail_sync(&mut self, sync: &PendingSync) {
        for part in &sync.parts {
            for one in self.files.iter_mut().filter(|one| one.id.1 == part.inode) {
                one.data.fail(&part.bytes, sync.epoch);
            }
        }
    }

    /// Makes these changes final.
    pub(super) fn commit(&mut self, entries: Vec<Entry>) {
        for Entry { change, epoch, .. } in entries {
            let Change::Resized(id, size) = change else { continue };
            for one in self.files.iter_mut().filter(|one| one.id == id) {
                one.data.commit_size(size, epoch);
            }
        }
    }
}
