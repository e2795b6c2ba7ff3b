//! Chooses what a loss of power leaves of the changes that are not durable, and undoes the others.

use std::os::unix::fs::MetadataExt;
use std::{fs, io};

use fastrand::Rng;

use super::journal::Change;
use super::unsynced::{Fault, PAGE, SECTOR};
use super::{Access, Disk, Followed};
use crate::liberty::Liberty;
use crate::linux::descriptors::path_of;

/// One in so many losses takes everything. That is the usual result on a real machine, and shows a missing sync best.
const TOTAL_ODDS: u8 = 3;

/// What the other losses do to a file, if the liberties allow it.
const FAULTS: [Fault; 6] = [
    Fault::None,
    Fault::Lost,
    Fault::Torn(PAGE),
    Fault::Torn(SECTOR),
    Fault::Zeroed { keeps_pages: false },
    Fault::Zeroed { keeps_pages: true },
];

impl Disk {
    /// Returns a few words about each loss. A liberty changes only those choices that it is about, so a search can tell
    /// whether a finding needs it.
    pub fn lose_power(&mut self, mut random: Rng) -> io::Result<Vec<String>> {
        let has_unseen = self.files.iter().any(|one| one.access == Access::Unseen);
        let loses_all = random.u8(..TOTAL_ODDS) == 0;
        let some = random.fork().usize(..=self.journal.len());
        let committed = self.journal.take_first(match self.journal.len() {
            all if has_unseen || !self.may(Liberty::LostNames) => all,
            _ if loses_all => 0,
            _ => some,
        });
        self.commit(committed);
        let mut losses = Vec::new();
        for Followed { id, data, access } in std::mem::take(&mut self.files) {
            let drawn = FAULTS[random.usize(..FAULTS.len())];
            let fault = match access {
                Access::Unseen => Fault::None,
                _ if loses_all || self.journal.has_resized(id) => Fault::Lost,
                _ => self.allowed(drawn),
            };
            // Nobody can miss the data of a file that has no name any more.
            if let bytes @ 1.. = data.inject(fault, &mut random.fork())?
                && data.file.metadata()?.nlink() > 0
            {
                let how =
                    if matches!(fault, Fault::Zeroed { .. }) { " but not its size" } else { "" };
                let name = self.name(&path_of(&data.file)?);
                losses.push(format!("{bytes} bytes of {name}{how}"));
            }
        }
        // Reports show only the first losses. The newest files matter most, and temporary ones least.
        losses.reverse();
        for entry in self.journal.take_first(self.journal.len()).into_iter().rev() {
            losses.extend(self.undo(entry.change)?);
        }
        losses.sort_by_key(|loss| loss.contains(" /"));
        Ok(losses)
    }

    /// Returns the nearest fault for which this disk has the liberties.
    fn allowed(&self, fault: Fault) -> Fault {
        let tears = self.may(Liberty::TornPages);
        match fault {
            Fault::Torn(SECTOR) if self.may(Liberty::TornSectors) => fault,
            Fault::Zeroed { keeps_pages } if self.may(Liberty::ZeroTail) => {
                Fault::Zeroed { keeps_pages: keeps_pages && tears }
            }
            Fault::Torn(_) | Fault::Zeroed { keeps_pages: true } if tears => Fault::Torn(PAGE),
            Fault::None => fault,
            _ => Fault::Lost,
        }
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
