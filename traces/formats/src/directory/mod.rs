//! Finds recordings in directories. Files form one recording only if their names are known to belong
//! together. Every other file is a recording of its own.
//!
//! - `history.jsonl`, written by `quorate record`, with `faults.jsonl` beside it. The file `calls.jsonl`
//!   contains the calls of writes that have not returned. The recorder deletes this file at the end, unless
//!   the recorder is killed. The calls are read with the history even if the caller names only
//!   `history.jsonl`. `recorded` deals with a caller that names these files and the others of the recording.
//! - `client-N/operations.json`: the report of a robustness test of etcd. The clients are read in the order
//!   of their numbers.
//! - `history.edn`, `history.txt` and `jepsen.log`: the results of a Jepsen test, which contain the same
//!   history three times. Only the first existing file is read. `results.edn` is Jepsen's own verdict, and
//!   is ignored.
//!
//! Directories are searched at any depth. A file may be compressed, and then has `.gz` after its name. Files with
//! other endings than recordings are ignored, and so are hidden files, whose names begin with a dot. To support
//! another layout, extend `layouts`.

mod archive;
mod found;
mod jepsen_store;
mod layouts;
mod own_test;
mod recorded;
mod run_file;
mod walk;

use std::io;
use std::path::{Path, PathBuf};

use crate::Source;
use crate::error::{Error, Problem};
pub use archive::Unpacked;
pub use found::{Found, RecordingFiles, Skipped};
pub use jepsen_store::Store;
pub use own_test::{HISTORIES_OF_TEST, TIMELINE, histories_of_test, zero_of_clock};
pub use run_file::Missing;

/// Finds the recordings that some paths lead to: files, directories, tar archives, or `-` for the standard input.
///
/// All paths together are one recording, unless one of them is a whole run or contains several recordings. The
/// file or the directory of one client in a report of etcd stands for the whole report.
///
/// Archives are unpacked into a temporary directory. `go_on` receives the size of each file before it is unpacked,
/// and can end the search by returning an error.
///
/// # Errors
/// A directory or an archive in `paths` cannot be read, or contains nothing like a recording.
pub fn find(
    paths: &[PathBuf],
    go_on: &mut dyn FnMut(u64) -> io::Result<()>,
) -> Result<Found, Error> {
    let mut walk = walk::Walk::default();
    for path in paths {
        match walk.named(path, go_on) {
            // A pattern such as `DIR/*` also names the directories of the nodes.
            Err(Error { problem: Problem::EmptyDirectory { .. }, .. })
                if paths.len() > 1 && recorded::is_in_recording(path) => {}
            result => result?,
        }
    }
    let mut found = walk.found;
    recorded::arrange(&mut found);
    if found.recordings.len() > 1 && !found.recordings.iter().any(|one| one.is_whole) {
        let parts = found.recordings;
        let files = parts.iter().flat_map(|part| part.files.clone()).collect();
        found.recordings = vec![RecordingFiles { files, parts, ..RecordingFiles::default() }];
    }
    Ok(found)
}

/// Finds the recordings in a directory, and opens the files of each recording in reading order.
///
/// # Errors
/// The directory cannot be read, or has no recordings.
pub fn recordings(directory: &Path) -> Result<Vec<Vec<Source>>, Error> {
    let name = directory.display().to_string();
    directory.read_dir().map_err(|error| Problem::Unreadable(error).at(0).in_file(&name))?;
    let mut found = find(&[directory.to_owned()], &mut |_| Ok(()))?;
    if let Some(error) = found.errors.pop() {
        return Err(error);
    }
    if found.recordings.is_empty() {
        return Err(layouts::no_recording(&name));
    }
    found.recordings.iter().map(RecordingFiles::open).collect()
}

/// Returns the files of all recordings in a directory, to be read as one history.
///
/// # Errors
/// The directory cannot be read, or has no recordings.
pub fn sources(directory: &Path) -> Result<Vec<Source>, Error> {
    Ok(recordings(directory)?.into_iter().flatten().collect())
}

/// Opens a recording that is a single file. With a `history.jsonl`, also opens the `calls.jsonl` beside it,
/// which exists if the recorder has not ended or was killed.
///
/// # Errors
/// A file cannot be read.
pub fn file(path: &Path) -> Result<Vec<Source>, Error> {
    let file =
        |path: PathBuf| found::FoundFile { name: path.display().to_string(), path, _archive: None };
    let files = layouts::with_calls(path).into_iter().map(file).collect();
    RecordingFiles { files, ..RecordingFiles::default() }.open()
}

#[cfg(test)]
mod tests {
    use super::layouts::{CALLS, RECORDED};
    use super::*;

    #[test]
    fn an_unfinished_recording_is_read_with_whole_lines_and_its_calls() {
        let folder = tempfile::tempdir().expect("a folder");
        let long = "x".repeat(100_000);
        let texts = [format!("a\n{long}"), "f\n".to_owned(), "c\nd\ne".to_owned()];
        let written = |name: &str, text: &str| std::fs::write(folder.path().join(name), text);
        for (name, text) in RECORDED.iter().zip(&texts) {
            written(name, text).expect("it is written");
        }
        let lengths = |sources: Vec<Source>| -> Vec<usize> {
            let length = |source| {
                let mut input =
                    crate::bytes::text_decoding::Input::new(source).expect("it can be read");
                while input.fill().expect("it can be read") {}
                input.window().len()
            };
            sources.into_iter().map(length).collect()
        };
        assert_eq!(lengths(sources(folder.path()).expect("a recording")), [2, 2, 4]);
        let history = folder.path().join(RECORDED[0]);
        assert_eq!(lengths(file(&history).expect("a recording")), [2, 4]);
        std::fs::remove_file(folder.path().join(CALLS)).expect("it was there");
        assert_eq!(lengths(file(&history).expect("a recording")), [2 + long.len()]);
    }
}
