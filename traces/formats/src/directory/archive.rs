//! Unpacks the recordings in a tar archive into a temporary directory.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Component, Path, PathBuf};

use tempfile::TempDir;

use crate::bytes::gzip::decompressed;
use crate::bytes::text_decoding::{TAR_HEADER, is_tar};

/// Space in bytes that each file takes on a disk, in addition to its content. This is one block of most file systems.
const BLOCK: u64 = 4096;

/// Maximum number of bytes that are read after the last file of an archive. Real padding is far shorter, and endless
/// padding must not keep the program busy.
const MOST_PADDING: u64 = 16 << 20;

/// Opens a file, and decompresses it if it begins like gzip.
fn open(path: &Path) -> io::Result<Box<dyn Read>> {
    decompressed(Box::new(File::open(path)?))
}

/// Whether a path leads to a tar archive, plain or compressed. Never reads from a pipe or a device, whose
/// bytes would be lost.
pub(super) fn is_archive(path: &Path) -> bool {
    let mut header = [0; TAR_HEADER];
    path.is_file()
        && !path.starts_with("/dev/fd")
        && path != Path::new("/dev/stdin")
        && open(path).and_then(|mut file| file.read_exact(&mut header)).is_ok()
        && is_tar(&header)
}

/// All files of a tar archive, in a directory that lasts as long as this value.
#[derive(Debug)]
pub struct Unpacked(TempDir);

impl Unpacked {
    /// Returns `None` if the file is no archive. `go_on` receives the size of each file before it is unpacked.
    ///
    /// # Errors
    /// The archive is damaged, or `go_on` has failed.
    pub fn of(
        path: &Path,
        go_on: &mut dyn FnMut(u64) -> io::Result<()>,
    ) -> io::Result<Option<Unpacked>> {
        is_archive(path).then(|| unpack(path, |_| true, go_on).map(Unpacked)).transpose()
    }

    /// Returns the directory.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.0.path()
    }
}

/// Unpacks an archive. Files that are not wanted become empty, because only their names matter. Symbolic
/// links are left out, because everything in the archive is found without them.
///
/// `go_on` receives the size of each file before it is unpacked, and ends the work by returning an error.
pub(super) fn unpack(
    path: &Path,
    is_wanted: fn(&Path) -> bool,
    go_on: &mut dyn FnMut(u64) -> io::Result<()>,
) -> io::Result<TempDir> {
    let folder = tempfile::tempdir()?;
    let mut archive = tar::Archive::new(open(path)?);
    for entry in archive.entries()? {
        let mut entry = entry?;
        let kind = entry.header().entry_type();
        if !kind.is_file() && !kind.is_hard_link() {
            continue;
        }
        let target = inside(folder.path(), &entry.path()?);
        let is_wanted = is_wanted(&target);
        go_on(BLOCK.saturating_add(if is_wanted { entry.size() } else { 0 }))?;
        std::fs::create_dir_all(target.parent().unwrap_or(folder.path()))?;
        match entry.link_name()?.filter(|_| kind.is_hard_link()) {
            Some(_) if target.exists() => {}
            Some(other) => std::fs::hard_link(inside(folder.path(), &other), &target)?,
            None if is_wanted => {
                if io::copy(&mut entry, &mut File::create(&target)?)? < entry.size() {
                    return Err(io::Error::other("the archive ends inside of a file"));
                }
            }
            None => drop(File::create(&target)?),
        }
    }
    // Reads on to the end, where gzip compares its checksum.
    io::copy(&mut archive.into_inner().take(MOST_PADDING), &mut io::sink())?;
    Ok(folder)
}

/// Returns the place in `folder` for a path in the archive. Ignores `..` and a leading `/`, so that no path leads
/// out of the folder.
fn inside(folder: &Path, path: &Path) -> PathBuf {
    let names = path.components().filter(|part| matches!(part, Component::Normal(_)));
    folder.join(names.collect::<PathBuf>())
}
