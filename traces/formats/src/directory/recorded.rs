//! Arranges the files of `quorate record` that a caller has named one by one: in any order, and any subset of them.
//!
//! The history comes first, because it has the header. A file that is no history is never read as one. Users may give
//! their own files the same names, so a file in which an operation returns is always a history.

use std::path::Path;

use history::Outcome;

use super::found::{Found, FoundFile, RecordingFiles, Skipped};
use super::layouts::{
    RECORDED, RUN, SERVERS, has_ending, has_ending_of_recording, plain_name, there,
};
use crate::{Options, Problem, Source};

/// Names of the files of a recording that are no part of its history. In a directory with [`RUN`], others are
/// recognised without being listed here.
const BESIDE_HISTORY: [&str; 9] = [
    RUN,
    SERVERS,
    "schedule.json",
    "replay.json",
    "timeline.json",
    "report.html",
    "assertions.log",
    "clients.log",
    "commands.log",
];

/// Bytes of a file that are read to tell whether it is a history. An operation returns long before that.
const MOST_READ: usize = 1 << 20;

/// Gives each history the files that belong to it, and removes those that are no history.
pub(super) fn arrange(found: &mut Found) {
    let (mut kept, mut removed) = (Vec::new(), Vec::new());
    let histories = found.recordings.iter().filter(|files| is_history(files));
    let histories = Vec::from_iter(histories.map(|files| files.files[0].path.clone()));
    let (mut parts, mut unknown) = (Vec::new(), Vec::new());
    for files in std::mem::take(&mut found.recordings) {
        let [file] = &files.files[..] else {
            kept.push(files);
            continue;
        };
        let (path, name) = (&file.path, plain_name(&file.path));
        if RECORDED[1..].contains(&name) && histories.iter().any(|one| are_neighbours(one, path)) {
            parts.push(file.clone());
        } else if BESIDE_HISTORY.contains(&name)
            && is_beside_recorded(path)
            && beginning(path) != Beginning::Operations
        {
            removed.push(file.name.clone());
        } else if histories.iter().any(|history| is_other_file_of(history, path)) {
            unknown.push(file.name.clone());
        } else {
            kept.push(files);
        }
    }
    for part in parts {
        add_part(&mut kept, part);
    }
    let is_mere_part = |files: &RecordingFiles| {
        files.paths().all(|path| {
            RECORDED[1..].contains(&plain_name(path))
                && is_beside_recorded(path)
                && beginning(path) == Beginning::Other
        })
    };
    // Only if no history is left does the user need to hear of the files that every recording has.
    if kept.iter().all(is_mere_part) {
        unknown.extend(kept.drain(..).map(|files| files.name()).chain(removed));
    }
    let reason = format!("a file of a recording, whose operations are in {}", RECORDED[0]);
    found.skipped.extend(unknown.into_iter().map(|name| Skipped { name, reason: reason.clone() }));
    found.recordings = kept;
}

/// Whether a directory lies in that of a recording, as the directory of a node does.
pub(super) fn is_in_recording(directory: &Path) -> bool {
    directory.parent().is_some_and(|parent| there(parent, RUN).is_some())
}

fn is_history(files: &RecordingFiles) -> bool {
    plain_name(&files.files[0].path) == RECORDED[0]
}

/// Adds a file to the history beside it, in reading order.
fn add_part(all: &mut [RecordingFiles], part: FoundFile) {
    let rank = |file: &FoundFile| RECORDED.iter().position(|name| *name == plain_name(&file.path));
    let is_beside = |files: &&mut RecordingFiles| {
        is_history(files) && are_neighbours(&files.files[0].path, &part.path)
    };
    if let Some(RecordingFiles { files, .. }) = all.iter_mut().find(is_beside) {
        files.insert(files.partition_point(|file| rank(file) <= rank(&part)), part);
    }
}

fn are_neighbours(one: &Path, other: &Path) -> bool {
    let folder = |path: &Path| std::path::absolute(path).ok()?.parent()?.canonicalize().ok();
    folder(one).is_some_and(|known| Some(known) == folder(other))
}

/// Whether a file lies beside another file of a recording.
fn is_beside_recorded(path: &Path) -> bool {
    let mut others = RECORDED.iter().chain(&BESIDE_HISTORY).filter(|one| **one != plain_name(path));
    let folder = path.parent().unwrap_or(Path::new(""));
    others.any(|name| there(folder, name).is_some())
}

/// Whether a file with an unknown name belongs to the recording of `history`, as the log of a node does.
fn is_other_file_of(history: &Path, path: &Path) -> bool {
    let folder = history.parent().unwrap_or(Path::new(""));
    if !path.starts_with(folder) || has_ending(path, &["jsonl", "ndjson", "edn"]) {
        return false;
    }
    match there(folder, RUN) {
        Some(_) => beginning(path) != Beginning::Operations,
        None => !has_ending_of_recording(path) && beginning(path) == Beginning::Other,
    }
}

/// What the beginning of a file has.
#[derive(PartialEq, Eq)]
enum Beginning {
    /// An operation that returns.
    Operations,
    /// A known format, but a mistake after the first line.
    Mistake,
    /// Anything else.
    Other,
}

fn beginning(path: &Path) -> Beginning {
    // A pipe cannot be read twice, and the reader reports a file that cannot be opened.
    let Some(Ok(source)) = path.is_file().then(|| Source::open(path)) else {
        return Beginning::Operations;
    };
    let mut read = 0;
    let goes_on = move |bytes| {
        read += bytes;
        read - bytes < MOST_READ
    };
    match crate::read([source.watched(goes_on)], &Options::default()) {
        Ok(history) if history.operations.iter().any(|one| one.outcome != Outcome::Pending) => {
            Beginning::Operations
        }
        // The reader has found no mistake before it was stopped.
        Err(error) if error.line > 1 && matches!(error.problem, Problem::Unreadable(_)) => {
            Beginning::Operations
        }
        Err(error) if error.line > 1 => Beginning::Mistake,
        _ => Beginning::Other,
    }
}
