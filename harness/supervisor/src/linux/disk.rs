//! The disk of a node, as a file system with a journal: changes of names and sizes become durable in their order, and
//! data with a sync of its file. Programs change the real files, and this module keeps what is needed to undo that.
//!
//! Making more durable is always allowed, so it is the answer to whatever cannot be undone.

use std::fs::{self, File};
use std::io;
use std::ops::Range;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::clocks::{SECOND, Time};
use super::descriptors::{link, path_of};
use super::procfs::FileId;
use super::removed::Removed;
use super::unsynced::{Fault, Unsynced};

/// Age at which Linux writes data back by default.
const WRITEBACK_AGE: Time = 30 * SECOND;

/// Saved bytes at which everything is written back sooner. This bounds the supervisor's memory.
const MOST_BYTES: usize = 256 << 20;

/// Followed files and changes at which everything is written back sooner. Each file takes a descriptor.
const MOST_ENTRIES: usize = 500;

/// Largest mapped file that is followed. Each sync copies it, because stores cannot be seen.
const LARGEST_MAPPED: u64 = 16 << 20;

/// An entry in the journal: a change of a name or a size that a loss of power can still undo.
pub(super) enum Change {
    Created(PathBuf),
    Removed(PathBuf, Removed),
    Renamed { from: PathBuf, to: PathBuf, replaced: Option<Removed> },
    Resized(FileId, u64),
}

impl Change {
    fn removed(&self) -> Option<&Removed> {
        match self {
            Change::Removed(_, entry) => Some(entry),
            Change::Renamed { replaced, .. } => replaced.as_ref(),
            Change::Created(_) | Change::Resized(..) => None,
        }
    }
}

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
    /// In the order of their first change, because inodes differ between runs.
    files: Vec<Followed>,
    journal: Vec<Change>,
    saved_bytes: usize,
    written_back: Time,
    /// Whether a mapped file was too large to follow.
    pub has_unseen_file: bool,
}

impl Disk {
    /// Whether a path is in the data directory.
    pub fn has(&self, path: &Path) -> bool {
        self.directory.is_absolute() && path.starts_with(&self.directory)
    }

    fn follow(&mut self, file: &File) -> io::Result<&mut Followed> {
        let id = file.metadata().map(|about| (about.dev(), about.ino()))?;
        let known = self.files.iter().position(|one| one.id == id);
        let place = known.unwrap_or(self.files.len());
        if known.is_none() {
            let data =
                Unsynced::of_durable(File::options().read(true).write(true).open(link(file))?)?;
            self.files.push(Followed { id, data, access: Access::Calls });
        }
        Ok(&mut self.files[place])
    }

    /// Must precede each change of these bytes.
    pub fn before_write(&mut self, file: &File, bytes: Range<u64>) -> io::Result<()> {
        if bytes.end.saturating_sub(bytes.start) > MOST_BYTES as u64 {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        let followed = self.follow(file)?;
        if followed.access != Access::Unseen {
            self.saved_bytes += followed.data.save(bytes)?;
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
        let size = file.metadata()?.len();
        self.has_unseen_file |= size > LARGEST_MAPPED;
        self.follow(file)?.access =
            if size > LARGEST_MAPPED { Access::Unseen } else { Access::Mapped };
        self.before_write(file, 0..size.min(LARGEST_MAPPED))
    }

    pub fn follows_mapping(&self, inode: u64) -> bool {
        self.files.iter().any(|one| one.id.1 == inode && one.access != Access::Calls)
    }

    pub fn note(&mut self, change: Change) -> io::Result<()> {
        self.saved_bytes += change.removed().map_or(0, |entry| entry.size as usize);
        self.journal.push(change);
        Ok(())
    }

    /// Returns the number of links to a file that exist only so that its removal can be undone.
    pub fn hidden_links(&self, id: FileId) -> u64 {
        self.journal.iter().filter_map(Change::removed).filter(|entry| entry.id == id).count()
            as u64
    }

    pub fn commit_journal(&mut self) {
        for change in self.journal.drain(..) {
            if let Change::Resized(id, size) = change {
                self.files
                    .iter_mut()
                    .filter(|one| one.id == id)
                    .for_each(|one| one.data.commit_size(size));
            }
        }
    }

    /// Makes the journal durable, and the data of the files whose inodes are chosen.
    pub fn sync(&mut self, is_chosen: impl Fn(u64) -> bool) {
        self.commit_journal();
        for one in Vec::from_iter(self.files.extract_if(.., |one| is_chosen(one.id.1))) {
            let file = &one.data.file;
            let is_mapped =
                one.access != Access::Calls && file.metadata().is_ok_and(|about| about.nlink() > 0);
            if is_mapped && self.before_mapping(file).is_err() {
                self.files.retain(|other| other.id != one.id);
            }
        }
    }

    /// Bounds the memory and the descriptors of the supervisor.
    pub fn write_back_if_due(&mut self, now: Time) {
        if now - self.written_back > WRITEBACK_AGE
            || self.saved_bytes > MOST_BYTES
            || self.files.len() + self.journal.len() > MOST_ENTRIES
        {
            self.sync(|_| true);
            (self.written_back, self.saved_bytes) = (now, 0);
        }
    }

    /// Returns a few words about each loss.
    pub fn lose_power(&mut self, random: &mut fastrand::Rng) -> io::Result<Vec<String>> {
        let has_unseen = self.files.iter().any(|one| one.access == Access::Unseen);
        let loses_all = random.bool();
        let committed = match self.journal.len() {
            all if has_unseen => all,
            _ if loses_all => 0,
            all => random.usize(..=all),
        };
        let undone = self.journal.split_off(committed);
        self.commit_journal();
        let mut losses = Vec::new();
        for Followed { id, data, access } in std::mem::take(&mut self.files) {
            let is_resize =
                |change: &Change| matches!(change, Change::Resized(other, _) if *other == id);
            let fault = match access {
                Access::Unseen => Fault::None,
                _ if loses_all || undone.iter().any(is_resize) => Fault::Lost,
                _ => [Fault::None, Fault::Lost, Fault::Torn, Fault::Torn][random.usize(..4)],
            };
            if let bytes @ 1.. = data.inject(fault, random)? {
                losses.push(format!("{bytes} bytes of {}", self.name(&path_of(&data.file)?)));
            }
        }
        for change in undone.into_iter().rev() {
            losses.extend(self.undo(change)?);
        }
        // Reports show only the first losses, and those of temporary files rarely matter.
        losses.sort_by_key(|loss| loss.contains(" /"));
        Ok(losses)
    }

    fn name(&self, path: &Path) -> String {
        let base = self.directory.parent().unwrap_or(&self.directory);
        path.strip_prefix(base).unwrap_or(path).display().to_string()
    }

    /// Returns a few words about the loss. Outside the data directory, another node may have made it impossible.
    fn undo(&self, change: Change) -> io::Result<Option<String>> {
        let (path, undone, loss) = match change {
            Change::Created(path) => {
                let remove_folder = |_| match self.has(&path) {
                    true => fs::remove_dir_all(&path),
                    false => fs::remove_dir(&path),
                };
                let undone = fs::remove_file(&path).or_else(remove_folder);
                (path, undone, "the creation of".to_owned())
            }
            Change::Removed(path, entry) => {
                let undone = entry.restore(&path);
                (path, undone, "the removal of".to_owned())
            }
            Change::Renamed { from, to, replaced } => {
                let restore = |()| replaced.map_or(Ok(()), |entry| entry.restore(&to));
                let undone = fs::rename(&to, &from).and_then(restore);
                (to, undone, format!("the renaming of {} to", self.name(&from)))
            }
            Change::Resized(_, size) => {
                return Ok(Some(format!("a change of size to {size} bytes")));
            }
        };
        match undone {
            Ok(()) => Ok(Some(format!("{loss} {}", self.name(&path)))),
            Err(error) if self.has(&path) => Err(error),
            Err(_) => Ok(None),
        }
    }
}
