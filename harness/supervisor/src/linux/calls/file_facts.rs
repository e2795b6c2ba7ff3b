//! Removes from answers about files what differs between runs: real times, free space, and the order of a directory.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::mem::offset_of;

use nix::libc::{self, dirent64, stat, statx};
use nix::sys::stat::makedev;

use super::action::{Answer, quietly};
use crate::liberty::Liberty;
use crate::linux::clocks::{EPOCH, split};
use crate::linux::machine::Machine;
use crate::linux::places::Place;
use crate::linux::procfs::FileId;
use crate::linux::threads::Thread;
use crate::order::DiskError;

/// The number of blocks and of inodes that each file system seems to have.
const CAPACITY: u64 = 1 << 26;

impl Machine {
    pub(super) fn stat(&mut self, thread: &mut Thread, address: u64) -> Answer {
        quietly(thread.tracee.execute().and_then(|_| {
            let mut words = thread.tracee.words::<{ size_of::<stat>() / 8 }>(address)?;
            let id = (words[offset_of!(stat, st_dev) / 8], words[offset_of!(stat, st_ino) / 8]);
            self.replace_times(id, &mut words[offset_of!(stat, st_atime) / 8..][..6], 1);
            let links = &mut words[offset_of!(stat, st_nlink) / 8];
            *links = links.saturating_sub(self.nodes[thread.node].disk.hidden_links(id));
            thread.tracee.write_words(address, words).map(|()| 0)
        }))
    }

    pub(super) fn statx(&mut self, thread: &mut Thread, address: u64) -> Answer {
        quietly(thread.tracee.execute().and_then(|_| {
            let mut words = thread.tracee.words::<{ size_of::<statx>() / 8 }>(address)?;
            let device = words[offset_of!(statx, stx_dev_major) / 8];
            let id = (
                makedev(device & 0xffff_ffff, device >> 32),
                words[offset_of!(statx, stx_ino) / 8],
            );
            self.replace_times(id, &mut words[offset_of!(statx, stx_atime) / 8..][..8], 3);
            // The number of links is the lower half of its word.
            let links = &mut words[offset_of!(statx, stx_nlink) / 8];
            *links -= self.nodes[thread.node].disk.hidden_links(id).min(*links & 0xffff_ffff);
            thread.tracee.write_words(address, words).map(|()| 0)
        }))
    }

    /// Sets all `times` to that of the last modification, which has this `index`. If the kernel has set it during the
    /// run, it becomes virtual.
    fn replace_times(&self, id: FileId, times: &mut [u64], index: usize) {
        let (times, _) = times.as_chunks_mut::<2>();
        // The third time is that of the last change, which is always real.
        let is_real = (self.real_start..=times[2]).contains(&times[index]);
        let own = || split(self.modified.get(&id).copied().unwrap_or(EPOCH), 1);
        times.fill(if is_real { own() } else { times[index] });
    }

    pub(super) fn statfs(&self, thread: &mut Thread, address: u64) -> Answer {
        let is_full = self.nodes[thread.node].disk_error == Some(DiskError::Full);
        let free = if is_full { 0 } else { CAPACITY };
        let address = address + offset_of!(libc::statfs, f_blocks) as u64;
        quietly(thread.tracee.execute().and_then(|_| {
            thread
                .tracee
                .write_words(address, [CAPACITY, free, free, CAPACITY, CAPACITY])
                .map(|()| 0)
        }))
    }

    /// Sorts the entries of one `getdents64`: by name, or as ext4 does by a hash that differs between disks.
    pub(super) fn list(&mut self, thread: &mut Thread, number: u64, address: u64) -> Answer {
        let folder = self.descriptor(thread.pid, number)?;
        let is_hashed = self.liberties.contains(&Liberty::UnsortedDirectories)
            && self.place(thread.node, &folder.path) == Place::Disk;
        let salt = is_hashed.then_some(self.nodes[thread.node].salt);
        quietly(thread.tracee.execute().and_then(|length| {
            let bytes = thread.tracee.read(address, length as usize)?;
            let (mut entries, mut rest) = (Vec::new(), &bytes[..]);
            while let Some(&[low, high, ..]) = rest.get(offset_of!(dirent64, d_reclen)..) {
                let entry;
                (entry, rest) = rest.split_at(u16::from_ne_bytes([low, high]).into());
                entries.push(entry);
            }
            entries.sort_by_cached_key(|entry| rank(entry, salt));
            thread.tracee.write(address, &entries.concat()).map(|()| length)
        }))
    }
}

/// Returns the key by which an entry of a directory is sorted.
fn rank(entry: &[u8], salt: Option<u64>) -> (Option<u64>, &[u8]) {
    let name =
        entry[offset_of!(dirent64, d_name)..].split(|byte| *byte == 0).next().unwrap_or_default();
    let hash = salt.filter(|_| !matches!(name, b"." | b"..")).map(|salt| {
        let mut hasher = DefaultHasher::new();
        (salt, name).hash(&mut hasher);
        hasher.finish()
    });
    (hash, name)
}
