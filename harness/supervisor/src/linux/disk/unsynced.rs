//! The part of one file that is not durable. The durable file is the present one with the oldest saved pages, at the
//! old size.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;

use fastrand::Rng;

use super::Epoch;

/// The unit in which old contents are saved, as the page cache has it.
pub(in crate::linux) const PAGE: u64 = 4096;

/// A disk writes so many bytes wholly or not at all.
pub(super) const SECTOR: u64 = 512;

/// Memory that a saved page takes beside its bytes.
const OVERHEAD: usize = 64;

/// What a loss of power does to the changes of a file that were not synced.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    /// All changes have reached the disk in time.
    None,
    /// No change has.
    Lost,
    /// Some pieces of this size have. Appended data has reached it before the size that covers it.
    Torn(u64),
    /// The size has, and with `keeps_pages` some of the pages.
    Zeroed { keeps_pages: bool },
}

/// The earlier contents of a page that is not durable.
#[derive(Default)]
struct Page {
    /// Its bytes before the changes of an epoch, the oldest first. Missing bytes at the end are zeros.
    versions: Vec<(Epoch, Vec<u8>)>,
    /// Whether its sync has failed, so that only another write makes the kernel try again.
    has_failed: bool,
}

/// What is needed to undo the changes of a file since its last sync.
pub(super) struct Unsynced {
    pub file: File,
    size: u64,
    /// The epoch in which the size was set. An earlier sync knows only an outdated one.
    sized: Epoch,
    /// By their offsets.
    pages: BTreeMap<u64, Page>,
}

/// Returns the offsets within which the pages with these bytes begin.
fn offsets(bytes: &Range<u64>) -> Range<u64> {
    let first = bytes.start / PAGE * PAGE;
    first..if bytes.is_empty() { first } else { bytes.end }
}

impl Unsynced {
    pub fn of_durable(file: File, epoch: Epoch) -> io::Result<Unsynced> {
        Ok(Unsynced { size: file.metadata()?.len(), sized: epoch, file, pages: BTreeMap::new() })
    }

    pub fn is_clean(&self) -> bool {
        self.pages.is_empty()
    }

    /// Like [`Unsynced::save`], and makes these pages dirty.
    pub fn before_write(&mut self, bytes: Range<u64>, epoch: Epoch) -> io::Result<usize> {
        self.pages.range_mut(offsets(&bytes)).for_each(|(_, page)| page.has_failed = false);
        self.save(bytes, epoch)
    }

    /// Saves the pages with these bytes, unless that was done in this epoch. Returns the memory that this takes.
    pub fn save(&mut self, bytes: Range<u64>, epoch: Epoch) -> io::Result<usize> {
        let mut memory = 0;
        for offset in offsets(&bytes).step_by(PAGE as usize) {
            let last = self.pages.get_mut(&offset).and_then(|page| page.versions.last_mut());
            if last.as_ref().is_some_and(|(saved, _)| *saved == epoch) {
                continue;
            }
            let mut page = [0; PAGE as usize];
            self.file.read_at(&mut page, offset)?;
            let old = if page == [0; PAGE as usize] { &[][..] } else { &page };
            match last {
                Some((saved, same)) if same == old => *saved = epoch,
                _ => {
                    memory += OVERHEAD + old.len();
                    self.pages.entry(offset).or_default().versions.push((epoch, old.to_vec()));
                }
            }
        }
        Ok(memory)
    }

    /// Returns the durable bytes of each page that a sync of these bytes has to write, if it began in this epoch.
    pub fn due(&self, bytes: &Range<u64>, epoch: Epoch) -> impl Iterator<Item = &[u8]> {
        let dirty = self.pages.range(offsets(bytes)).filter(|(_, page)| !page.has_failed);
        let oldest = dirty.filter_map(|(_, page)| page.versions.first());
        oldest.filter(move |(saved, _)| *saved < epoch).map(|(_, old)| &old[..])
    }

    /// Ends a sync of these bytes, which began in this epoch at this size. Returns whether the durable size has grown.
    pub fn commit(&mut self, bytes: &Range<u64>, size: u64, epoch: Epoch) -> bool {
        let written = self.pages.extract_if(offsets(bytes), |_, page| {
            page.versions.retain(|(saved, _)| *saved >= epoch || page.has_failed);
            page.versions.is_empty()
        });
        written.for_each(drop);
        let size = size.min(bytes.end.checked_next_multiple_of(PAGE).unwrap_or(size));
        let has_grown = epoch > self.sized && size > self.size;
        if has_grown {
            self.size = size;
        }
        has_grown
    }

    /// Ends such a sync with a failure. Pages that were written meanwhile stay dirty.
    pub fn fail(&mut self, bytes: &Range<u64>, epoch: Epoch) {
        for (_, page) in self.pages.range_mut(offsets(bytes)) {
            page.has_failed |= page.versions.iter().all(|(saved, _)| *saved < epoch);
        }
    }

    /// Makes the change of the size in this epoch durable, but none of the data.
    pub fn commit_size(&mut self, size: u64, epoch: Epoch) {
        (self.size, self.sized) = (size, epoch);
        for (offset, page) in self.pages.range_mut(size / PAGE * PAGE..) {
            for (_, old) in page.versions.iter_mut().filter(|(saved, _)| *saved < epoch) {
                old.truncate(size.saturating_sub(*offset) as usize);
            }
        }
    }

    /// Changes the file as a loss of power does. Returns the number of bytes that were cut off or changed.
    pub fn inject(&self, fault: Fault, random: &mut Rng) -> io::Result<u64> {
        let present = self.file.metadata()?.len();
        let size = match fault {
            Fault::None | Fault::Zeroed { .. } => present,
            Fault::Torn(_) if present > self.size => {
                (random.u64(self.size..present + PAGE) / PAGE * PAGE).clamp(self.size, present)
            }
            Fault::Lost | Fault::Torn(_) => self.size,
        };
        self.file.set_len(size)?;
        let mut changed = 0;
        for (&offset, page) in self.pages.range(..size) {
            let is_appended = size > self.size && offset + PAGE > self.size;
            let unit = match fault {
                _ if page.has_failed => None,
                Fault::None => continue,
                Fault::Torn(_) if is_appended => continue,
                Fault::Torn(unit) => Some(unit),
                Fault::Zeroed { keeps_pages } => keeps_pages.then_some(PAGE),
                Fault::Lost => None,
            };
            let mut bytes = vec![0; PAGE.min(size - offset) as usize];
            self.file.read_exact_at(&mut bytes, offset)?;
            changed += page.revert(&mut bytes, unit, random);
            self.file.write_all_at(&bytes, offset)?;
        }
        Ok(present.saturating_sub(size) + changed)
    }
}

impl Page {
    /// Puts the durable contents into `bytes`, or any contents into each piece of the size `unit`. Returns the number of
    /// bytes that have changed.
    fn revert(&self, bytes: &mut [u8], unit: Option<u64>, random: &mut Rng) -> u64 {
        let (length, mut changed) = (unit.unwrap_or(PAGE) as usize, 0);
        for (start, piece) in (0..).step_by(length).zip(bytes.chunks_mut(length)) {
            let version = if unit.is_some() { random.usize(..=self.versions.len()) } else { 0 };
            let Some((_, old)) = self.versions.get(version) else { continue };
            for (place, byte) in (start..).zip(piece) {
                let old = old.get(place).copied().unwrap_or(0);
                changed += u64::from(std::mem::replace(byte, old) != old);
            }
        }
        changed
    }
}
