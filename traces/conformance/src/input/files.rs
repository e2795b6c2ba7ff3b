//! Finds the files that a user means, and opens them as text or as bytes, as often as necessary.

use std::io::{BufRead, BufReader, Read, Seek};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use base::pace::Pace;
use formats::directory::Unpacked;
use formats::{Source, TextLines};
use tempfile::{NamedTempFile, TempPath};

use crate::error::Error;
use crate::input::cuts::{Cut, UpToCut};
use crate::input::rotation;

/// Greatest number of bytes that are unpacked from archives, because a small archive can fill a disk.
const MOST_UNPACKED: u64 = 8 << 30;

/// A file that may contain a log.
#[derive(Debug)]
pub struct File {
    /// Name for messages: the path as the user gave it.
    pub name: String,
    /// Path from which the file can be read.
    pub path: PathBuf,
    /// Whether the user named this file, and not only its directory.
    pub is_named: bool,
    /// No earlier line is known to any format, so readers need not search them again.
    pub(crate) first_known: u32,
    pub(crate) cut: Cut,
    /// Copy of a stream, such as standard input, which can be read only once.
    _copy: Option<TempPath>,
    /// The directory into which its archive was unpacked.
    _archive: Option<Arc<Unpacked>>,
}

impl File {
    /// Opens the file as text. If it is compressed and cut off, the text ends with its last whole line.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn text(&self) -> Result<TextLines, Error> {
        let source = Source::new(&self.name, self.bytes()?);
        Ok(TextLines::new(source.whole_lines_if(Arc::clone(&self.cut.is_found)))?)
    }

    /// Opens the file as bytes, which are decompressed if they begin as gzip does. Those end at a cut without an error.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn bytes(&self) -> Result<Box<dyn Read>, Error> {
        let (file, is_found) = (self.open()?, Arc::clone(&self.cut.is_found));
        // A compressed file can be cut off before its first byte.
        if self.name.ends_with(".gz") && file.metadata().is_ok_and(|file| file.len() == 0) {
            is_found.store(true, Ordering::Relaxed);
        }
        let decoder = formats::decompressed(Box::new(file))
            .map_err(|error| Error::unreadable(&self.name, &error))?;
        let bytes = UpToCut { decoder, is_found };
        Ok(Box::new(BufReader::with_capacity(1 << 16, bytes)))
    }

    /// Returns whether the name is one that logs of text usually have.
    pub fn is_named_like_a_log(&self) -> bool {
        ["log", ".out", ".txt", "messages"]
            .iter()
            .any(|end| rotation::family(&self.name).ends_with(end))
    }

    fn open(&self) -> Result<std::fs::File, Error> {
        std::fs::File::open(&self.path).map_err(|error| Error::unreadable(&self.name, &error))
    }

    fn at(path: &Path, is_named: bool) -> File {
        File {
            name: path.display().to_string(),
            path: path.to_owned(),
            is_named,
            first_known: 0,
            cut: Cut::default(),
            _copy: None,
            _archive: None,
        }
    }

    fn copied(name: String, mut stream: impl Read) -> Result<File, Error> {
        // The first copy has no name, so that it vanishes if the program ends while the stream stalls.
        let mut unnamed = tempfile::tempfile()?;
        std::io::copy(&mut stream, &mut unnamed)
            .map_err(|error| Error::unreadable(&name, &error))?;
        let mut copy = NamedTempFile::new()?;
        unnamed.rewind()?;
        std::io::copy(&mut unnamed, &mut copy)?;
        let copy = copy.into_temp_path();
        Ok(File {
            name,
            path: copy.to_path_buf(),
            is_named: true,
            first_known: 0,
            cut: Cut::default(),
            _copy: Some(copy),
            _archive: None,
        })
    }
}

/// Returns the files at these paths and in these directories, each of them once. The order depends only on their
/// names, so that the order of the arguments has no effect on a verdict. `-` stands for standard input.
pub(crate) fn find(paths: &[PathBuf]) -> Result<Vec<File>, Error> {
    let mut files = Vec::new();
    for path in paths {
        if path == Path::new("-") {
            files.push(File::copied("standard input".to_owned(), std::io::stdin())?);
            continue;
        }
        let file = File::at(path, true);
        let kind =
            std::fs::metadata(path).map_err(|error| Error::unreadable(&file.name, &error))?;
        if kind.is_file() {
            files.push(file);
        } else if kind.is_dir() {
            files.extend(inside(path)?);
        } else {
            files.push(File::copied(file.name.clone(), file.open()?)?);
        }
    }
    let mut files = with_archives_unpacked(files)?;
    files.sort_by_cached_key(|file| (rotation::age(&file.name), file.name.clone(), !file.is_named));
    let mut known = std::collections::HashSet::new();
    files.retain(|file| known.insert(file.path.canonicalize().unwrap_or(file.path.clone())));
    Ok(files)
}

fn inside(directory: &Path) -> Result<Vec<File>, Error> {
    let mut files = Vec::new();
    for entry in walkdir::WalkDir::new(directory) {
        let entry = entry
            .map_err(|error| Error::unreadable(&directory.display().to_string(), &error.into()))?;
        // `._` begins the names of the files in which macOS keeps attributes.
        let is_hidden = entry.file_name().to_string_lossy().starts_with("._");
        if entry.path().is_file() && !is_hidden {
            files.push(File::at(entry.path(), false));
        }
    }
    Ok(files)
}

/// Replaces each tar archive by its files.
fn with_archives_unpacked(given: Vec<File>) -> Result<Vec<File>, Error> {
    let (mut files, mut room) = (Vec::new(), MOST_UNPACKED);
    let mut go_on = |bytes| {
        let problem = || std::io::Error::other("the archive has more than 8 GiB; unpack it first");
        room = room.checked_sub(bytes).ok_or_else(problem)?;
        Ok(())
    };
    for file in given {
        let unpacked = Unpacked::of(&file.path, &mut go_on)
            .map_err(|error| Error::unreadable(&file.name, &error))?;
        let Some(archive) = unpacked.map(Arc::new) else {
            files.push(file);
            continue;
        };
        for inner in inside(archive.path())? {
            let name = inner.name.replacen(&archive.path().display().to_string(), &file.name, 1);
            files.push(File { name, _archive: Some(Arc::clone(&archive)), ..inner });
        }
    }
    Ok(files)
}

/// Removes the files that have the same bytes as an earlier one.
pub(crate) fn remove_copies(files: &mut Vec<&File>, pace: &Pace<'_>) {
    let mut by_size = std::collections::HashMap::<_, Vec<&File>>::new();
    files.retain(|file| {
        let known = by_size.entry(file.path.metadata().map_or(0, |kind| kind.len())).or_default();
        let is_new = !known.iter().any(|other| are_equal(file, other, pace).unwrap_or(false));
        known.extend(is_new.then_some(file));
        is_new
    });
}

pub(crate) fn are_equal(one: &File, other: &File, pace: &Pace<'_>) -> Option<bool> {
    let (mut one, mut other) =
        (BufReader::new(one.open().ok()?), BufReader::new(other.open().ok()?));
    loop {
        pace.goes_on().then_some(())?;
        let (first, second) = (one.fill_buf().ok()?, other.fill_buf().ok()?);
        let length = first.len().min(second.len());
        if length == 0 || first[..length] != second[..length] {
            return Some(first.is_empty() && second.is_empty());
        }
        one.consume(length);
        other.consume(length);
    }
}
