//! Calls that write, copy or map the data of files. The kernel makes the change, and the disk learns how to undo it.

use std::io::Seek;
use std::ops::Range;

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::libc;
use syscalls::Sysno;

use super::action::{Action, Answer};
use super::buffers::{Buffers, offset};
use crate::linux::clocks::Clock;
use crate::linux::descriptors::{Descriptor, Kind, errno};
use crate::linux::disk::{Depth, PAGE};
use crate::linux::machine::Machine;
use crate::linux::places::{Place, Use};
use crate::linux::procfs::{self, FileId};
use crate::linux::threads::Thread;

/// Number of files whose times are kept. Files without a name would add to them for ever.
const MOST_TIMES: usize = 100_000;

impl Machine {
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
        let is_virtual = ["/proc", "/sys"].iter().any(|folder| source.path.starts_with(folder));
        if is_virtual || target.kind == Kind::Mailbox {
            return Err(Errno::EINVAL);
        }
        self.note_input(&source.path);
        self.note_use(thread, &source.path, Use::Read);
        self.write_file(thread, call, target)
    }

    pub(super) fn write_file(
        &mut self,
        thread: &mut Thread,
        call: Sysno,
        file: &Descriptor,
    ) -> Answer {
        self.note_write(thread, file.id);
        self.note_use(thread, &file.path, Use::Change);
        let log = self.observer.log_of(file);
        thread.written_log = log.map(|log| (log, self.now));
        if self.place(thread.node, &file.path) != Place::Disk {
            return match log.filter(|_| self.is_line_due()) {
                Some(log) => self.write_due_line(thread, log),
                None => Ok(Action::Quiet(None)),
            };
        }
        let node = &mut self.nodes[thread.node];
        node.disk.write_back_if_due(self.now);
        let (delay, depth) = (node.disk_delay, depth_of_sync(thread, call, file));
        self.report.has_hit_a_call |= delay > 0;
        if depth.is_none()
            && let Some(wait) = self.spend_time(thread, delay)
        {
            return Ok(wait);
        }
        if depth.is_none() && !self.follows_disks {
            return Ok(Action::Pass);
        }
        let wanted = self.extent(thread, call, file)?;
        let bytes = self.with_room(thread, call, file, wanted.clone())?;
        self.follow(thread, &file.path, |disk| disk.before_write(&file.file, bytes.clone()));
        let count = if bytes != wanted {
            let [number, buffer, ..] = thread.arguments();
            thread.tracee.execute_as(call, &[number, buffer, bytes.end - bytes.start])?
        } else if depth.is_some() {
            thread.tracee.execute()?
        } else {
            return Ok(Action::Pass);
        };
        let Some(depth) = depth else { return Ok(Action::Return(count)) };
        thread.progress.bytes = count as usize;
        let covered = [(file.id.1, bytes.start..bytes.start + count as u64)];
        let sync = self.nodes[thread.node].disk.begin_sync(&covered, depth);
        self.await_sync(thread, sync)
    }

    /// Returns those of the bytes that a write can change. On a full disk, it ends with the last page of the file.
    fn with_room(
        &mut self,
        thread: &Thread,
        call: Sysno,
        file: &Descriptor,
        bytes: Range<u64>,
    ) -> nix::Result<Range<u64>> {
        if !self.is_full(thread, &file.path) {
            return Ok(bytes);
        }
        let end = file.file.metadata().map_err(errno)?.len().next_multiple_of(PAGE);
        self.report.has_hit_a_call |= bytes.end > end;
        match call {
            _ if bytes.end <= end => Ok(bytes),
            Sysno::write | Sysno::pwrite64 if bytes.start < end => Ok(bytes.start..end),
            _ => Err(Errno::ENOSPC),
        }
    }

    /// Returns the most bytes that a write or a copy can change.
    fn extent(
        &mut self,
        thread: &Thread,
        call: Sysno,
        target: &Descriptor,
    ) -> nix::Result<Range<u64>> {
        let [a, b, _, d, e, _] = thread.arguments();
        // Callers often ask for far more than the source has.
        let mut at_most = |source, length: u64| {
            let about = self.descriptor(thread.pid, source)?.file.metadata();
            about.map(|about| length.min(about.len())).map_err(errno)
        };
        let (own_offset, count) = match call {
            Sysno::sendfile => (None, at_most(b, d)?),
            Sysno::copy_file_range if d == 0 => (None, at_most(a, e)?),
            Sysno::copy_file_range => (Some(thread.tracee.words::<1>(d)?[0]), at_most(a, e)?),
            _ => (offset(thread, call), Buffers::of(thread, call)?.length() as u64),
        };
        let appends = target.flags().contains(OFlag::O_APPEND)
            || own_flags(thread, call) & libc::RWF_APPEND != 0;
        let start = match own_offset {
            _ if appends => target.file.metadata().map_err(errno)?.len(),
            Some(offset) => offset,
            None => (&target.file).stream_position().map_err(errno)?,
        };
        Ok(start..start.saturating_add(count))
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
}

/// Returns the flags that `pwritev2` has for one write.
fn own_flags(thread: &Thread, call: Sysno) -> i32 {
    if call == Sysno::pwritev2 { thread.arguments()[5] as i32 } else { 0 }
}

/// Returns how a write syncs its data, if it does.
fn depth_of_sync(thread: &Thread, call: Sysno, file: &Descriptor) -> Option<Depth> {
    let has =
        |flag, own_flag| file.flags().contains(flag) || own_flags(thread, call) & own_flag != 0;
    if has(OFlag::O_SYNC, libc::RWF_SYNC) {
        return Some(Depth::Metadata);
    }
    has(OFlag::O_DSYNC, libc::RWF_DSYNC).then_some(Depth::Data)
}
