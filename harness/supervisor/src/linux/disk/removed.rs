//! Keeps a file or a directory whose removal is not durable under a hidden name. A copy would have another inode, and
//! lack its links and attributes.

use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use crate::job::OWN_FOLDER;
use crate::linux::places::DISKS;
use crate::linux::procfs::FileId;

/// The hidden name of a removed entry. Dropping it makes the removal final.
pub(in crate::linux) struct Removed {
    hidden: PathBuf,
    pub id: FileId,
    /// Bytes that it takes on the real disk.
    pub size: u64,
}

impl Removed {
    /// Must precede the call that may remove `path`. If that call fails, [`Removed::cancel`] has to follow.
    pub fn keep(path: &Path) -> io::Result<Removed> {
        static COUNT: AtomicU64 = AtomicU64::new(0);
        // A link cannot lead to another mount.
        let mount = DISKS.iter().find(|mount| path.starts_with(mount));
        let folder = Path::new(mount.ok_or(io::ErrorKind::CrossesDevices)?).join(OWN_FOLDER);
        fs::create_dir_all(&folder)?;
        let hidden = folder.join(format!("removed-{}", COUNT.fetch_add(1, Relaxed)));
        let about = path.symlink_metadata()?;
        if about.is_dir() {
            // A directory can have no second name, so the call gets a new one to remove.
            fs::rename(path, &hidden)?;
            fs::create_dir(path)?;
        } else {
            fs::hard_link(path, &hidden)?;
        }
        Ok(Removed { hidden, id: (about.dev(), about.ino()), size: about.len() })
    }

    /// Gives the entry its name back.
    pub fn restore(self, path: &Path) -> io::Result<()> {
        fs::rename(&self.hidden, path)
    }

    /// Undoes [`Removed::keep`] after a call that has removed nothing.
    pub fn cancel(self, path: &Path) {
        drop(self.restore(path));
    }
}

impl Drop for Removed {
    fn drop(&mut self) {
        drop(fs::remove_file(&self.hidden).or_else(|_| fs::remove_dir(&self.hidden)));
    }
}
