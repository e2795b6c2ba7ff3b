//! Damages a durable file, as a worn disk or a faulty controller does.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use fastrand::Rng;

use super::Disk;

/// Number of bytes that are read at once, while looking for the end of a file's data.
const BLOCK: u64 = 1 << 16;

/// Most bits that are flipped. Each has its own place, so that one is likely to hit data that is still in use.
const MOST_FLIPS: usize = 8;

impl Disk {
    /// Flips bits in a file of the data directory, or truncates it. Returns a few words about that; `None` without data.
    pub fn damage(&mut self, random: &mut Rng) -> io::Result<Option<String>> {
        let mut paths = files_below(&self.directory)?;
        random.shuffle(&mut paths);
        for path in paths {
            let Ok(file) = File::options().read(true).write(true).open(&path) else { continue };
            let end @ 1.. = end_of_data(&file)? else { continue };
            let name = self.name(&path);
            if random.bool() {
                let size = random.u64(..end);
                file.set_len(size)?;
                return Ok(Some(format!("had {name} cut from {end} to {size} bytes")));
            }
            let count = random.usize(1..=MOST_FLIPS);
            let mut offsets = Vec::from_iter((0..count).map(|_| random.u64(..end)));
            offsets.sort_unstable();
            offsets.dedup();
            for &offset in &offsets {
                let mut byte = [0];
                file.read_exact_at(&mut byte, offset)?;
                file.write_all_at(&[byte[0] ^ 1 << random.u8(..8)], offset)?;
            }
            return Ok(Some(format!("had a bit of {name} flipped at each offset of {offsets:?}")));
        }
        Ok(None)
    }
}

/// Returns the regular files, in an order that depends only on their names.
fn files_below(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    // A wipe may have removed the directory.
    for entry in fs::read_dir(folder).into_iter().flatten() {
        let entry = entry?;
        match entry.file_type()? {
            kind if kind.is_dir() => files.extend(files_below(&entry.path())?),
            kind if kind.is_file() => files.push(entry.path()),
            _ => {}
        }
    }
    files.sort();
    Ok(files)
}

/// Returns the size of a file without the zeros at its end, which servers allocate in advance.
fn end_of_data(file: &File) -> io::Result<u64> {
    let (mut end, mut block) = (file.metadata()?.len(), vec![0; BLOCK as usize]);
    while end > 0 {
        let start = end.saturating_sub(BLOCK);
        let bytes = &mut block[..(end - start) as usize];
        file.read_exact_at(bytes, start)?;
        if let Some(last) = bytes.iter().rposition(|byte| *byte != 0) {
            return Ok(start + last as u64 + 1);
        }
        end = start;
    }
    Ok(0)
}
