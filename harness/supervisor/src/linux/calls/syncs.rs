//! Calls that sync files. Each takes some time, in which a loss of power still loses its data. The real disk is never
//! synced.

use std::ops::Range;

use nix::errno::Errno;
use nix::libc;
use syscalls::Sysno;

use super::action::{Action, Answer};
use crate::linux::clocks::{MICROSECOND, Time};
use crate::linux::descriptors::Kind;
use crate::linux::disk::{Depth, PAGE, PendingSync, WHOLE_FILE};
use crate::linux::machine::Machine;
use crate::linux::places::Use;
use crate::linux::procfs;
use crate::linux::threads::Thread;
use crate::order::DiskError;

/// Time that a sync takes: about that of an SSD, and long enough for other threads to run meanwhile.
const SYNC_TIME: Range<Time> = 100 * MICROSECOND..900 * MICROSECOND;

impl Machine {
    pub(super) fn sync(&mut self, thread: &mut Thread, call: Sysno) -> Answer {
        let [first, length, flags, ..] = thread.arguments();
        let sync = match call {
            Sysno::sync | Sysno::syncfs => self.nodes[thread.node].disk.begin_sync_of_all(),
            Sysno::msync if flags as i32 & libc::MS_SYNC == 0 || first % PAGE != 0 => {
                return Ok(Action::Pass);
            }
            Sysno::msync => {
                let covered = mapped_parts(thread, first..first.saturating_add(length));
                self.nodes[thread.node].disk.begin_sync(&covered, Depth::Data)
            }
            _ => {
                let descriptor = self.descriptor(thread.pid, first)?;
                if descriptor.kind != Kind::File {
                    return Ok(Action::Pass);
                }
                self.note_use(thread, &descriptor.path, Use::Sync);
                let depth = if call == Sysno::fsync { Depth::Metadata } else { Depth::Data };
                self.nodes[thread.node].disk.begin_sync(&[(descriptor.id.1, WHOLE_FILE)], depth)
            }
        };
        self.await_sync(thread, sync)
    }

    /// Waits for the end of a sync. Its call then returns the number of bytes that it has written.
    pub(super) fn await_sync(&mut self, thread: &mut Thread, sync: PendingSync) -> Answer {
        let delay = self.nodes[thread.node].disk_delay;
        self.report.has_hit_a_call |= delay > 0;
        let length = delay + self.random.i64(SYNC_TIME);
        if let Some(wait) = self.spend_time(thread, length) {
            thread.progress.sync = Some(sync);
            return Ok(wait);
        }
        let has_failed =
            self.nodes[thread.node].disk.can_fail(&sync) && self.hits_bad_block(thread);
        if has_failed {
            self.nodes[thread.node].disk.fail_sync(&sync);
            self.report_to_open_files(thread.node, &sync.inodes);
        } else {
            self.nodes[thread.node].disk.end_sync(&sync);
        }
        let own = self.descriptor(thread.pid, thread.arguments()[0]).ok();
        let own = own.filter(|file| file.kind == Kind::File && sync.inodes.contains(&file.id.1));
        if !has_failed {
            self.observe_sync(thread, own.as_deref());
        }
        match own.and_then(|file| file.error.take()).or(has_failed.then_some(Errno::EIO)) {
            Some(error) => Err(error),
            None => Ok(Action::Return(thread.progress.bytes as i64)),
        }
    }

    /// Whether a read from the disk, or a write to it, fails. Half of them do, so that a second attempt can succeed.
    pub(super) fn hits_bad_block(&mut self, thread: &Thread) -> bool {
        let node = &mut self.nodes[thread.node];
        let fails = node.disk_error == Some(DiskError::Io) && node.random.bool();
        self.report.has_hit_a_call |= fails;
        fails
    }

    /// Linux reports a failed write once to each descriptor that was open at that time, and to no later one.
    fn report_to_open_files(&mut self, node: usize, inodes: &[u64]) {
        for file in self.descriptors_of(node) {
            if file.kind == Kind::File && inodes.contains(&file.id.1) {
                file.error.set(Some(Errno::EIO));
            }
        }
    }
}

/// Returns the inodes that are mapped at these addresses, each with its bytes there.
fn mapped_parts(thread: &Thread, addresses: Range<u64>) -> Vec<(u64, Range<u64>)> {
    let parts = procfs::shared_mappings(thread.pid).into_iter().map(|mapping| {
        let Range { start, end } = mapping.addresses;
        let offset = |address: u64| mapping.offset + address.clamp(start, end) - start;
        (mapping.file.1, offset(addresses.start)..offset(addresses.end))
    });
    parts.filter(|(_, bytes)| !bytes.is_empty()).collect()
}
