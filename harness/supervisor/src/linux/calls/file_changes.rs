//! Calls that change the names and sizes of files. The kernel makes the change, and the disk learns how to undo it.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use nix::errno::Errno;
use nix::libc;
use syscalls::Sysno;

use super::action::{Action, Answer, DONE, quietly};
use crate::job::DIRECTORY;
use crate::linux::clocks::Clock;
use crate::linux::descriptors::errno;
use crate::linux::disk::{Change, Disk, Removed};
use crate::linux::machine::Machine;
use crate::linux::places::{Place, Use};
use crate::linux::threads::Thread;
use crate::order::DiskError;

/// The descriptor of a directory, and the address of a path in it.
pub(super) type Name = (u64, u64);

impl Machine {
    fn is_followed(&self, thread: &Thread, path: &Path) -> bool {
        self.follows_disks && self.place(thread.node, path) == Place::Disk
    }

    /// Whether the disk with this path has no room for more.
    pub(super) fn is_full(&self, thread: &Thread, path: &Path) -> bool {
        self.nodes[thread.node].disk_error == Some(DiskError::Full)
            && self.is_followed(thread, path)
    }

    fn require_room(&mut self, thread: &Thread, path: &Path) -> nix::Result<()> {
        let is_full = self.is_full(thread, path);
        self.report.has_hit_a_call |= is_full;
        if is_full { Err(Errno::ENOSPC) } else { Ok(()) }
    }

    /// Tells the disk of a change at `path`. If it cannot follow, everything before becomes durable.
    pub(super) fn follow(
        &mut self,
        thread: &Thread,
        path: &Path,
        tell: impl FnOnce(&mut Disk) -> io::Result<()>,
    ) {
        if !self.is_followed(thread, path) {
            return;
        }
        let disk = &mut self.nodes[thread.node].disk;
        let why = match tell(disk) {
            Ok(()) if std::mem::take(&mut disk.has_unseen_file) => {
                "it is mapped, and too large".to_owned()
            }
            Ok(()) => return,
            Err(error) => {
                disk.write_back();
                error.to_string()
            }
        };
        self.remark_kept(path, &why);
    }

    pub(super) fn remark_kept(&mut self, path: &Path, why: &str) {
        let name = path.strip_prefix(DIRECTORY).unwrap_or(path).display();
        self.remark(format!("a loss of power keeps changes of {name}: {why}"));
    }

    /// Notes the virtual time of a change of a file or a directory.
    fn touch(&mut self, thread: &Thread, path: Option<&Path>) {
        if let Some(about) = path.and_then(|path| path.symlink_metadata().ok()) {
            self.modified.insert(
                (about.dev(), about.ino()),
                self.clocks(thread).read(Clock::Wall, self.now),
            );
        }
        self.nodes[thread.node].disk.write_back_if_due(self.now);
    }

    /// Executes a call that removes `path` if it exists. Returns the entry if its removal may have to be undone.
    fn execute_removal(
        &mut self,
        thread: &mut Thread,
        path: &Path,
    ) -> nix::Result<io::Result<Option<Removed>>> {
        let about = path.symlink_metadata().ok();
        let is_full = || path.read_dir().is_ok_and(|mut entries| entries.next().is_some());
        let can_go = about.as_ref().is_some_and(|about| !(about.is_dir() && is_full()));
        let kept = (can_go && self.is_followed(thread, path)).then(|| Removed::keep(path));
        if let Err(error) = thread.tracee.execute() {
            kept.into_iter().flatten().for_each(|entry| entry.cancel(path));
            return Err(error);
        }
        about.inspect(|about| _ = self.modified.remove(&(about.dev(), about.ino())));
        Ok(kept.transpose())
    }

    /// Any call that can create a name. `flags` are those of `open`.
    pub(super) fn create(&mut self, thread: &mut Thread, name: Name, flags: i32) -> Answer {
        let Some(path) = resolve(thread, name) else { return Ok(Action::Quiet(None)) };
        if path.symlink_metadata().is_ok() {
            return if flags & libc::O_TRUNC == 0 {
                Ok(Action::Quiet(None))
            } else {
                self.truncate(thread, name, 0)
            };
        }
        self.require_room(thread, &path)?;
        let result = thread.tracee.execute()?;
        self.follow(thread, &path, |disk| disk.note(Change::Created(path.clone())));
        if self.follows_disks && self.place(thread.node, &path) == Place::Memory {
            self.nodes[thread.node].in_memory.push(path.clone());
        }
        self.touch(thread, Some(&path));
        self.touch(thread, path.parent());
        quietly(Ok(result))
    }

    pub(super) fn remove(&mut self, thread: &mut Thread, name: Name) -> Answer {
        let Some(path) = resolve(thread, name) else { return Ok(Action::Pass) };
        if let Some(entry) = self.execute_removal(thread, &path)?.transpose() {
            self.follow(thread, &path, |disk| disk.note(Change::Removed(path.clone(), entry?)));
        }
        self.touch(thread, path.parent());
        DONE
    }

    pub(super) fn rename(&mut self, thread: &mut Thread, names: [Name; 2], flags: u32) -> Answer {
        let [Some(from), Some(to)] = names.map(|name| resolve(thread, name)) else {
            return Ok(Action::Pass);
        };
        let is_plain = flags & !libc::RENAME_NOREPLACE == 0 && !to.is_dir();
        let replaced = match is_plain {
            true => self.execute_removal(thread, &to)?,
            false => thread.tracee.execute().map(|_| Ok(None))?,
        };
        self.note_use(thread, &to, Use::Change);
        let is_moved_across = self.place(thread.node, &from) != self.place(thread.node, &to);
        let inside = if self.is_followed(thread, &to) { &to } else { &from };
        self.follow(thread, inside, |disk| {
            if !is_plain || from.exists() || is_moved_across {
                return Err(io::Error::other("its renaming cannot be undone"));
            }
            disk.note(Change::Renamed { from: from.clone(), to: to.clone(), replaced: replaced? })
        });
        self.touch(thread, from.parent());
        self.touch(thread, to.parent());
        DONE
    }

    pub(super) fn truncate(&mut self, thread: &mut Thread, name: Name, size: u64) -> Answer {
        let path = resolve(thread, name).and_then(|path| path.canonicalize().ok());
        self.touch(thread, path.as_deref());
        let path = path.filter(|path| self.is_followed(thread, path) && path.is_file());
        match path.and_then(|path| Some((File::open(&path).ok()?, path))) {
            Some((file, path)) => self.change_size(thread, (&file, &path), size..u64::MAX),
            None => Ok(Action::Quiet(None)),
        }
    }

    pub(super) fn resize(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [number, second, start, length, ..] = thread.arguments();
        let descriptor = self.descriptor(thread.pid, number)?;
        let changed = match second as i32 & !libc::FALLOC_FL_KEEP_SIZE {
            _ if call == Sysno::ftruncate => second..u64::MAX,
            0 => self.require_room(thread, &descriptor.path).map(|()| 0..0)?,
            libc::FALLOC_FL_PUNCH_HOLE | libc::FALLOC_FL_ZERO_RANGE => {
                start..start.saturating_add(length)
            }
            _ => return Err(Errno::EOPNOTSUPP),
        };
        self.touch(thread, Some(&descriptor.path));
        self.change_size(thread, (&descriptor.file, &descriptor.path), changed)
    }

    /// Executes a call that destroys the `changed` bytes of a file, and may change its size.
    fn change_size(
        &mut self,
        thread: &mut Thread,
        (file, path): (&File, &Path),
        changed: Range<u64>,
    ) -> Answer {
        let size = || file.metadata().map(|about| about.len()).map_err(errno);
        let before = size()?;
        self.follow(thread, path, |disk| {
            disk.before_write(file, changed.start..changed.end.min(before))
        });
        let (result, after) = (thread.tracee.execute()?, size()?);
        if after != before {
            self.follow(thread, path, |disk| disk.after_resize(file, after));
        }
        quietly(Ok(result))
    }
}

/// Returns an absolute path without links before its last part, or `None` if the call will fail.
fn resolve(thread: &Thread, (directory, address): Name) -> Option<PathBuf> {
    let path = thread.tracee.path(directory, address).ok()?;
    Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?))
}
