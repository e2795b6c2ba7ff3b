//! Finds the place of a file that a node uses, and refuses data on the real machine.

use std::path::Path;

use super::machine::Machine;
use super::network::OUTSIDE;
use super::places::{DISKS, HostFiles, MEMORY, Place, Use};
use super::threads::Thread;
use crate::job::{Error, OWN_FOLDER};

impl Machine {
    pub fn place(&self, node: usize, path: &Path) -> Place {
        let disk = &self.nodes[node].disk;
        if disk.has(path) {
            return Place::Disk;
        }
        if node == OUTSIDE || path == disk.directory.with_file_name("log") {
            return Place::Other;
        }
        self.storage_of(path)
    }

    fn storage_of(&self, path: &Path) -> Place {
        let is_below = |folders: &[&str]| folders.iter().any(|folder| path.starts_with(folder));
        let has_no_data = !path.is_absolute()
            || path.as_os_str().as_encoded_bytes().ends_with(b" (deleted)")
            || path.iter().any(|part| part == OWN_FOLDER);
        if has_no_data {
            Place::Other
        } else if self.host_files.visible.iter().any(|entry| path.starts_with(entry)) {
            Place::Host
        } else if is_below(&DISKS) {
            Place::Disk
        } else if is_below(&[MEMORY]) {
            Place::Memory
        } else if is_below(&["/proc", "/sys", "/dev"]) {
            Place::Other
        } else {
            Place::Host
        }
    }

    /// Ends the run if a node or a test keeps data in a file of the real machine: if it syncs the file, or both changes
    /// and reads it. Other runs would see that data, and no loss of power would harm it. A log, which is only written, does no harm.
    pub fn note_use(&mut self, thread: &Thread, path: &Path, how: Use) {
        let is_test = thread.node == OUTSIDE && self.network.latency.is_some();
        let place = if is_test { self.storage_of(path) } else { self.place(thread.node, path) };
        if place != Place::Host {
            return;
        }
        let HostFiles { read, changed, .. } = &mut self.host_files;
        let is_data = match how {
            Use::Read => read.insert(path.to_owned()) && changed.contains(path),
            Use::Change => changed.insert(path.to_owned()) && read.contains(path),
            Use::Sync => path.is_file(),
        };
        if is_data {
            let (who, harm) = match is_test {
                true => ("the test", ""),
                false => ("a node", ", and which no loss of power can harm"),
            };
            self.fail(Error::Unsupported(format!(
                "{who} keeps data in {}, which all runs share{harm}; let it use the directory in QUORATE_DATA",
                path.display()
            )));
        }
    }
}
