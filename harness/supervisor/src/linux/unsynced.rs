//! The part of one file that is not durable. The durable file is the present one with the old pages, at the old size.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;

/// The unit in which old contents are saved, as the page cache has it.
const PAGE: u64 = 4096;

/// A disk writes so many bytes wholly or not at all.
const SECTOR: u64 = 512;

/// What a loss of power does to the changes of a file that were not synced.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    /// All changes have reached the disk in time.
    None,
    /// No change has.
    Lost,
    /// Some pages or sectors have.
    Torn,
}

/// What is needed to undo the changes of a file since its last sync.
pub(super) struct Unsynced {
    pub file: File,
    size: u64,
    /// By their offsets. Missing bytes at the end of a page are zeros.
    old_pages: BTreeMap<u64, Vec<u8>>,
}

impl Unsynced {
    pub fn of_durable(file: File) -> io::Result<Unsynced> {
        Ok(Unsynced { size: file.metadata()?.len(), file, old_pages: BTreeMap::new() })
    }

    /// Saves the pages with these bytes before they change. Returns the memory that this takes.
    pub fn save(&mut self, bytes: Range<u64>) -> io::Result<usize> {
        let mut memory = 0;
        for offset in (bytes.start / PAGE * PAGE..bytes.end).step_by(PAGE as usize) {
            if let Entry::Vacant(entry) = self.old_pages.entry(offset) {
                let mut page = [0; PAGE as usize];
                self.file.read_at(&mut page, offset)?;
                let old = if page == [0; PAGE as usize] { Vec::new() } else { page.to_vec() };
                memory += 64 + entry.insert(old).len();
            }
        }
        Ok(memory)
    }

    /// Makes a change of the size durable, but none of the data.
    pub fn commit_size(&mut self, size: u64) {
        self.size = size;
        for (offset, page) in self.old_pages.range_mut(size / PAGE * PAGE..) {
            page.truncate(size.saturating_sub(*offset) as usize);
        }
    }

    /// Changes the file as a loss of power does. Returns the number of bytes that were cut off or changed.
    pub fn inject(&self, fault: Fault, random: &mut fastrand::Rng) -> io::Result<u64> {
        let present = self.file.metadata()?.len();
        let size = match fault {
            Fault::None => return Ok(0),
            Fault::Torn if present > self.size => {
                (random.u64(self.size..present + PAGE) / PAGE * PAGE).clamp(self.size, present)
            }
            Fault::Lost | Fault::Torn => self.size,
        };
        self.file.set_len(size)?;
        // Appended data reaches the disk before the size that covers it.
        let overwritten = if size > self.size { self.size / PAGE * PAGE } else { size };
        let unit = if random.bool() { PAGE } else { SECTOR } as usize;
        let mut lost = present.saturating_sub(size);
        for (&offset, old) in self.old_pages.range(..overwritten) {
            let mut page = vec![0; PAGE.min(size - offset) as usize];
            self.file.read_exact_at(&mut page, offset)?;
            let mut old = old.clone();
            old.resize(page.len(), 0);
            for (new, old) in page.chunks_mut(unit).zip(old.chunks(unit)) {
                if new != old && (fault == Fault::Lost || random.bool()) {
                    lost += new.iter().zip(old).filter(|(new, old)| new != old).count() as u64;
                    new.copy_from_slice(old);
                }
            }
            self.file.write_all_at(&page, offset)?;
        }
        Ok(lost)
    }
}
