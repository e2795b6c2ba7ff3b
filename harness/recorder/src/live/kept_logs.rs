//! Keeps the write-ahead log of a node when its data is deleted, so that it can be held against a model later.

use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;

/// Number of zeros in a row after which a file has only the space that was allocated in advance.
const ZEROS: usize = 4096;

/// Copies the files in `from` into a new folder in `directory`: `wal` for the first member that ran there, `wal-2` for
/// the member that has replaced it, and so on. Leaves out empty files, and the zeros at the end of the others.
pub(super) fn keep(from: &Path, directory: &Path) -> io::Result<()> {
    if !from.is_dir() {
        return Ok(());
    }
    let name = |number: usize| {
        directory.join(if number == 1 { "wal".to_owned() } else { format!("wal-{number}") })
    };
    let folder = (1..).map(name).find(|folder| !folder.exists()).unwrap_or_default();
    std::fs::create_dir(&folder)?;
    // Oldest first, so that a copy that fails leaves no gap.
    let mut entries = std::fs::read_dir(from)?.collect::<io::Result<Vec<_>>>()?;
    entries.sort_by_key(std::fs::DirEntry::file_name);
    for entry in entries {
        let (source, mut copy, mut piece) = (File::open(entry.path())?, None, Vec::new());
        while (&source).take(ZEROS as u64).read_to_end(&mut piece)? > 0 {
            let is_end = piece[..] == [0; ZEROS][..piece.len()];
            if copy.is_none() && !is_end {
                copy = Some(File::create(folder.join(entry.file_name()))?);
            }
            // Writes the first piece of zeros, too, because the last record may end with some of them.
            copy.as_mut().map(|copy| copy.write_all(&piece)).transpose()?;
            if is_end {
                break;
            }
            piece.clear();
        }
    }
    Ok(())
}
