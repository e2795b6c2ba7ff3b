//! Keeps a search from replacing files that it has not written.
//!
//! The files of levels belong to the journal in their directory. A separate directory for the visited states has no
//! journal, so it shares a random number with its checkpoint.

use std::fs;
use std::path::{Path, PathBuf};

use super::halt::Halt;
use super::journal::COPIES;

/// Names of the files with the number that ties two directories together. There are two, so that one can be damaged.
const TIES: [&str; 2] = ["quorate-search-id", "quorate-search-id-2"];

/// Fails if a search would replace a file of the user or of another search. Changes nothing.
pub(super) fn verify(checkpoint: &Path, disk: &Path) -> Result<(), Halt> {
    let is_continued = journals(checkpoint).next().is_some();
    let mut foreign = levels(checkpoint).next().filter(|_| !is_continued);
    if !is_same(checkpoint, disk) {
        let is_tied = match ties_in(checkpoint).chain(ties_in(disk)).next() {
            // Earlier versions wrote no number.
            None => is_continued && disk.join("level-0000.parents").exists(),
            Some(_) => shared_tie(checkpoint, disk).is_some(),
        };
        foreign =
            foreign.or_else(|| journals(disk).chain(levels(disk).filter(|_| !is_tied)).next());
    }
    foreign.map_or(Ok(()), |path| {
        Err(Halt::Refused(format!(
            "{} is not from this search, and nothing was changed; choose another directory, or empty this one",
            path.display()
        )))
    })
}

/// Marks `disk` as the directory that belongs to `checkpoint`.
pub(super) fn tie(checkpoint: &Path, disk: &Path) -> Result<(), Halt> {
    if is_same(checkpoint, disk) {
        return Ok(());
    }
    let known = shared_tie(checkpoint, disk).or_else(|| ties_in(checkpoint).next());
    let number = known.unwrap_or_else(|| fastrand::u64(..));
    let paths = [checkpoint, disk].into_iter().flat_map(|one| TIES.map(|name| one.join(name)));
    for path in paths.filter(|path| read_tie(path) != Some(number)) {
        let written = fs::File::create(&path).and_then(|mut file| {
            std::io::Write::write_all(&mut file, number.to_string().as_bytes())?;
            file.sync_data()
        });
        written.map_err(|error| Halt::of_file(&path, &error))?;
    }
    Ok(())
}

fn shared_tie(checkpoint: &Path, disk: &Path) -> Option<u64> {
    ties_in(checkpoint).find(|one| ties_in(disk).any(|other| other == *one))
}

fn ties_in(directory: &Path) -> impl Iterator<Item = u64> {
    TIES.into_iter().filter_map(|name| read_tie(&directory.join(name)))
}

fn read_tie(path: &Path) -> Option<u64> {
    fs::read_to_string(path).ok()?.parse().ok()
}

fn is_same(one: &Path, other: &Path) -> bool {
    one == other
        || one.canonicalize().is_ok_and(|one| other.canonicalize().is_ok_and(|other| one == other))
}

fn journals(directory: &Path) -> impl Iterator<Item = PathBuf> {
    COPIES.into_iter().map(|name| directory.join(name)).filter(|path| path.exists())
}

/// Iterates over the files whose names a search gives to its levels.
fn levels(directory: &Path) -> impl Iterator<Item = PathBuf> {
    let is_level = |path: &PathBuf| {
        let parts = path
            .file_name()
            .and_then(|name| name.to_str()?.strip_prefix("level-")?.split_once('.'));
        parts.is_some_and(|(number, kind)| {
            number.parse::<u32>().is_ok() && ["rows", "keys", "parents"].contains(&kind)
        })
    };
    fs::read_dir(directory)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
        .filter(is_level)
}
