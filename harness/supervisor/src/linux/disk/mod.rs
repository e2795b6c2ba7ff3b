//! The disk of a node. Programs change the real files, and this module keeps what is needed to undo that.
//!
//! # The model
//!
//! The disk may do what ext4, XFS or btrfs does with its default options, and nothing else. What not every machine does
//! is a [`Liberty`], and a run has only liberties of one file system. Making more durable is always allowed, so that is
//! the answer to whatever cannot be undone.
//!
//! **Data** (`unsynced.rs`). A sync takes effect at its end, and covers the pages that were written before it began.
//! `msync` and a write with `O_DSYNC` cover only their own pages; btrfs widens each sync to the whole file. After a loss
//! of power, each other page or sector has one of its contents since its last sync. A file that has grown can have any
//! size in between. ext4 and XFS can save that size first, and then show zeros, but never old data of another file.
//!
//! **Names and sizes** (`journal.rs`). A sync saves the changes of its own file or directory, so all three save the name
//! of a new file with its data. ext4 and XFS have one log, and with a change they save all earlier ones. Only a sync that
//! overwrites pages in place adds nothing to that log. btrfs logs each synced file by itself. A loss of power undoes the
//! last of the other changes, or all, or none.
//!
//! **Failed syncs** (`syncs.rs`). The pages count as clean although they were not written. So the next sync succeeds
//! without them, and they show their old contents once they have left the page cache.
//!
//! **Damage** (`damage.rs`) hits durable data, and happens only on request.

mod damage;
mod journal;
mod power_loss;
mod removed;
mod syncs;
mod unsynced;

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

pub(super) use self::journal::Change;
use self::journal::Journal;
pub(super) use self::removed::Removed;
pub(super) use self::syncs::{Depth, PendingSync, WHOLE_FILE};
pub(super) use self::unsynced::PAGE;
use self::unsynced::Unsynced;
use super::clocks::{SECOND, Time};
use super::descriptors::link;
use super::procfs::FileId;
use crate::liberty::{Liberties, Liberty};

/// Age at which Linux writes data back by default.
const WRITEBACK_AGE: Time = 30 * SECOND;

/// Saved bytes at which everything is written back sooner. This bounds the supervisor's memory.
const MOST_BYTES: usize = 256 << 20;

/// Followed files and changes at which everything is written back sooner. Each file takes a descriptor.
const MOST_ENTRIES: usize = 500;

/// Largest mapped file that is followed. Each sync reads it, because stores cannot be seen.
const LARGEST_MAPPED: u64 = 16 << 20;

/// A count that orders the changes of a disk. It rises when a sync begins, and when a name or a size changes.
type Epoch = u64;

/// The way in which a program changes a file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Access {
    /// Only by system calls.
    Calls,
    /// Also through a mapping, so all its old contents are saved.
    Mapped,
    /// Through a mapping that is too large to save, so all changes count as durable.
    Unseen,
}

/// A file with changes that are not durable yet.
struct Followed {
    id: FileId,
    data: Unsynced,
    access: Access,
}

/// Everything on the disk of one node that is not durable yet.
#[derive(Default)]
pub(super) struct Disk {
    pub directory: PathBuf,
    liberties: Liberties,
    /// In the order of their first change, because inodes differ between runs.
    files: Vec<Followed>,
    journal: Journal,
    epoch: Epoch,
    saved_bytes: usize,
    written_back: Time,
    /// Whether a mapped file was too large to follow.
    pub has_unseen_file: bool,
}

impl Disk {
    pub fn new(liberties: Liberties) -> Disk {
        Disk { liberties, ..Disk::default() }
    }

    /// Whether a path is in the data directory.
    pub fn has(&self, path: &Path) -> bool {
        self.directory.is_absolute() && path.starts_with(&self.directory)
    }

    fn may(&self, liberty: Liberty) -> bool {
        self.liberties.contains(&liberty)
    }

    fn follow(&mut self, file: &File) -> io::Result<&mut Followed> {
        let id = file.metadata().map(|about| (about.dev(), about.ino()))?;
        let known = self.files.iter().position(|one| one.id == id);
        let place = known.unwrap_or(self.files.len());
        if known.is_none() {
            let own = File::options().read(true).write(true).open(link(file))?;
            let data = Unsynced::of_durable(own, self.epoch)?;
            self.files.push(Followed { id, data, access: Access::Calls });
        }
        Ok(&mut self.files[place])
    }

    /// Must precede each change of these bytes.
    pub fn before_write(&mut self, file: &File, bytes: Range<u64>) -> io::Result<()> {
        if bytes.end.saturating_sub(bytes.start) > MOST_BYTES as u64 {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        let epoch = self.epoch;
        let followed = self.follow(file)?;
        if followed.access != Access::Unseen {
            self.saved_bytes += followed.data.before_write(bytes, epoch)?;
        }
        Ok(())
    }

    pub fn after_resize(&mut self, file: &File, size: u64) -> io::Result<()> {
        let Followed { id, access, .. } = *self.follow(file)?;
        self.note(Change::Resized(id, size))?;
        if access == Access::Mapped { self.before_mapping(file) } else { Ok(()) }
    }

    /// From now on, any byte of the file can change without a call.
    pub fn before_mapping(&mut self, file: &File) -> io::Result<()> {
        let (size, epoch) = (file.metadata()?.len(), self.epoch);
        self.has_unseen_file |= size > LARGEST_MAPPED;
        let followed = self.follow(file)?;
        if size > LARGEST_MAPPED {
            followed.access = Access::Unseen;
        } else {
            followed.access = Access::Mapped;
            self.saved_bytes += followed.data.save(0..size, epoch)?;
        }
        Ok(())
    }

    pub fn follows_mapping(&self, inode: u64) -> bool {
        self.files.iter().any(|one| one.id.1 == inode && one.access != Access::Calls)
    }

    /// Whether a file has data that only the page cache holds.
    pub fn is_dirty(&self, id: FileId) -> bool {
        self.files.iter().any(|one| one.id == id)
    }

    /// Must follow each change of a name or a size.
    pub fn note(&mut self, change: Change) -> io::Result<()> {
        if let Change::Renamed { to, .. } = &change
            && !self.may(Liberty::EarlyRenames)
        {
            let sync = self.begin_sync(&[(to.symlink_metadata()?.ino(), WHOLE_FILE)], Depth::Data);
            self.end_sync(&sync);
        }
        self.saved_bytes += change.removed().map_or(0, |entry| entry.size as usize);
        self.epoch += 1;
        self.journal.push(change, self.epoch)
    }

    /// Returns the number of links to a file that exist only so that its removal can be undone.
    pub fn hidden_links(&self, id: FileId) -> u64 {
        self.journal.changes().filter_map(Change::removed).filter(|entry| entry.id == id).count()
            as u64
    }

    /// Bounds the memory and the descriptors of the supervisor.
    pub fn write_back_if_due(&mut self, now: Time) {
        if now - self.written_back > WRITEBACK_AGE
            || self.saved_bytes > MOST_BYTES
            || self.files.len() + self.journal.len() > MOST_ENTRIES
        {
            self.write_back();
            (self.written_back, self.saved_bytes) = (now, 0);
        }
    }

    /// Returns a path as reports show it.
    fn name(&self, path: &Path) -> String {
        let base = self.directory.parent().unwrap_or(&self.directory);
        path.strip_prefix(base).unwrap_or(path).display().to_string()
    }
}
