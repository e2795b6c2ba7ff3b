//! Calls that change or sync files. The kernel makes the change, and the disk of the node learns how to undo it.

use std::fs::File;
use std::io::{self, Seek};
use std::ops::Range;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use nix::fcntl::OFlag;
use nix::libc;
use syscalls::Sysno;

use super::action::{Action, Answer, DONE, quietly};
use super::buffers::{Buffers, offset};
use crate::job::DIRECTORY;
use crate::linux::clocks::{Clock, MICROSECOND, Time};
use crate::linux::descriptors::{Descriptor, Kind, errno};
use crate::linux::disk::{Change, Disk};
use crate::linux::machine::Machine;
use crate::linux::places::{Place, Use};
use crate::linux::procfs::{self, FileId};
use crate::linux::removed::Removed;
use crate::linux::threads::Thread;

/// Time that a sync takes: about that of an SSD, and long enough for other threads to run meanwhile.
const SYNC_TIME: Range<Time> = 100 * MICROSECOND..900 * MICROSECOND;

/// Number of files whose times are kept. Files without a name would add to them for ever.
const MOST_TIMES: usize = 100_000;

/// The descriptor of a directory, and the address of a path in it.
type Name = (u64, u64);

impl Machine {
    fn is_followed(&self, thread: &Thread, path: &Path) -> bool {
        self.follows_disks && self.place(thread.node, path) == Place::Disk
    }

    /// Tells the disk of a change at `path`. If it cannot follow, everything before becomes durable.
    fn follow(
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
                disk.sync(|_| true);
                error.to_string()
            }
        };
        self.remark_kept(path, &why);
    }

    fn remark_kept(&mut self, path: &Path, why: &str) {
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

    /// Gives a file the virtual time of a write.
    pub(in crate::linux) fn note_write(&mut self, thread: &Thread, file: FileId) {
        if self.modified.len() > MOST_TIMES {
            self.modified.clear();
        }
        self.modified.insert(file, self.clocks(thread).read(Clock::Wall, self.now));
    }

    /// Whether a write to a file neither waits, nor can be lost.
    pub(in crate::linux) fn writes_freely(&self, thread: &Thread, file: &Descriptor) -> bool {
        let node = &self.nodes[thread.node];
        let waits = node.disk_delay > 0 || file.flags().contains(OFlag::O_DSYNC);
        !(self.place(thread.node, &file.path) == Place::Disk && (waits || self.follows_disks))
    }

    /// `sendfile` or `copy_file_range` from the descriptor `source` into a file.
    pub(super) fn copy(
        &mut self,
        thread: &mut Thread,
        call: Sysno,
        source: u64,
        target: &Descriptor,
    ) -> Answer {
        let source = self.descriptor(thread.pid, source)?;
        // The kernel cannot copy most of these files either. The caller then reads them, and gets steady contents.
        if ["/proc", "/sys"].iter().any(|folder| source.path.starts_with(folder)) {
            return Err(nix::errno::Errno::EINVAL);
        }
        self.note_input(&source.path);
        self.note_use(thread, &source.path, Use::Read);
        self.write_file(thread, call, target)
    }

    pub(super) fn write_file(
        &mut self,
        thread: &mut Thread,
        call: Sysno,
        descriptor: &Descriptor,
    ) -> Answer {
        self.note_write(thread, descriptor.id);
        self.note_use(thread, &descriptor.path, Use::Change);
        if self.place(thread.node, &descriptor.path) != Place::Disk {
            return Ok(Action::Quiet(None));
        }
        let node = &mut self.nodes[thread.node];
        node.disk.write_back_if_due(self.now);
        let (flags, own) = (
            descriptor.flags(),
            if call == Sysno::pwritev2 { thread.arguments()[5] as i32 } else { 0 },
        );
        let is_synced =
            flags.contains(OFlag::O_DSYNC) || own & (libc::RWF_SYNC | libc::RWF_DSYNC) != 0;
        self.report.has_hit_a_call |= node.disk_delay > 0;
        let length = node.disk_delay + if is_synced { self.random.i64(SYNC_TIME) } else { 0 };
        if let Some(wait) = self.spend_time(thread, length) {
            return Ok(wait);
        }
        if !self.follows_disks {
            return Ok(Action::Pass);
        }
        if is_synced {
            let count = thread.tracee.execute()?;
            self.nodes[thread.node].disk.sync(|inode| inode == descriptor.id.1);
            return Ok(Action::Return(count));
        }
        let (own_offset, count) = self.extent(thread, call)?;
        let mut file = &descriptor.file;
        self.follow(thread, &descriptor.path, |disk| {
            let start = match own_offset {
                _ if flags.contains(OFlag::O_APPEND) || own & libc::RWF_APPEND != 0 => {
                    file.metadata()?.len()
                }
                Some(offset) => offset,
                None => file.stream_position()?,
            };
            disk.before_write(file, start..start + count)
        });
        Ok(Action::Pass)
    }

    /// Returns the offset of a write or a copy, if it has its own, and the most bytes that it can change.
    fn extent(&mut self, thread: &Thread, call: Sysno) -> nix::Result<(Option<u64>, u64)> {
        let [a, b, _, d, e, _] = thread.arguments();
        let (source, offset_address, length) = match call {
            Sysno::sendfile => (b, 0, d),
            Sysno::copy_file_range => (a, d, e),
            _ => return Ok((offset(thread, call), Buffers::of(thread, call)?.length() as u64)),
        };
        let own_offset = (offset_address != 0).then(|| thread.tracee.words(offset_address));
        // Callers often ask for far more than the source has.
        let size = self.descriptor(thread.pid, source)?.file.metadata().map_err(errno)?.len();
        Ok((own_offset.transpose()?.map(|[offset]| offset), length.min(size)))
    }

    /// A sync takes effect at its end, so a loss of power meanwhile loses its data. The real disk is never synced.
    pub(super) fn sync(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [first, length, flags, ..] = thread.arguments();
        let inodes = match call {
            Sysno::sync | Sysno::syncfs => None,
            Sysno::msync if flags as i32 & libc::MS_SYNC == 0 || first % 4096 != 0 => {
                return Ok(Action::Pass);
            }
            Sysno::msync => {
                let all = procfs::shared_mappings(thread.pid).into_iter();
                let hit = all.filter(|one| {
                    first < one.addresses.end && one.addresses.start < first.saturating_add(length)
                });
                Some(hit.map(|one| one.file.1).collect())
            }
            _ => {
                let descriptor = self.descriptor(thread.pid, first)?;
                if descriptor.kind != Kind::File {
                    return Ok(Action::Pass);
                }
                self.note_use(thread, &descriptor.path, Use::Sync);
                Some(vec![descriptor.id.1])
            }
        };
        self.report.has_hit_a_call |= self.nodes[thread.node].disk_delay > 0;
        let length = self.nodes[thread.node].disk_delay + self.random.i64(SYNC_TIME);
        if let Some(wait) = self.spend_time(thread, length) {
            return Ok(wait);
        }
        self.nodes[thread.node]
            .disk
            .sync(|inode| inodes.as_ref().is_none_or(|all| all.contains(&inode)));
        DONE
    }

    pub(super) fn map(&mut self, thread: &mut Thread) -> Answer {
        let [_, _, access, flags, number, _] = thread.arguments();
        if access as i32 & libc::PROT_WRITE != 0 && flags as i32 & libc::MAP_ANONYMOUS == 0 {
            let descriptor = self.descriptor(thread.pid, number)?;
            // A mapping can be both read and changed without a call.
            self.note_use(thread, &descriptor.path, Use::Read);
            self.note_use(thread, &descriptor.path, Use::Change);
            self.follow(thread, &descriptor.path, |disk| disk.before_mapping(&descriptor.file));
        }
        Ok(Action::Quiet(None))
    }

    /// Names the files whose mappings only `mprotect` has made writable. That call is too frequent for a stop.
    pub(super) fn remark_unfollowed_mappings(&mut self, node: usize) {
        for one in self.processes_of(node).into_iter().flat_map(procfs::writable_shared_mappings) {
            let disk = &self.nodes[node].disk;
            if disk.has(&one.path) && one.path.exists() && !disk.follows_mapping(one.file.1) {
                self.remark_kept(&one.path, "`mprotect` has made its mapping writable");
            }
        }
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
            0 => 0..0,
            libc::FALLOC_FL_PUNCH_HOLE | libc::FALLOC_FL_ZERO_RANGE => {
                start..start.saturating_add(length)
            }
            _ => return Err(nix::errno::Errno::EOPNOTSUPP),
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
