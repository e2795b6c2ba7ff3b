//! The result of a search for recordings: their files, and everything that was passed over.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use tempfile::TempDir;

use super::layouts::{CALLS, plain_name};
use crate::Source;
use crate::error::Error;

/// The recordings that some paths lead to.
#[derive(Debug, Default)]
pub struct Found {
    /// The recordings, each of them once.
    pub recordings: Vec<RecordingFiles>,
    /// Files and directories that could be taken for recordings, but are not among `recordings`.
    pub skipped: Vec<Skipped>,
    /// Errors for the directories that could not be searched.
    pub errors: Vec<Error>,
}

/// A file or a directory that is not read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Skipped {
    /// The path, for messages.
    pub name: String,
    /// The reason, as a few words that follow the name.
    pub reason: String,
}

/// The files of one recording. They are opened only when they are read, because a directory can have more
/// recordings than a process can open at once.
#[derive(Debug, Clone, Default)]
pub struct RecordingFiles {
    /// The files in reading order. `-` stands for the standard input.
    pub(super) files: Vec<FoundFile>,
    /// Whether the recording cannot be a part of a larger one.
    pub(super) is_whole: bool,
    pub(super) completed_from: Option<String>,
    pub(super) parts: Vec<RecordingFiles>,
}

/// A file of a recording.
#[derive(Debug, Clone)]
pub(super) struct FoundFile {
    pub path: PathBuf,
    /// The path for messages. For a file in an archive, this is the path of the archive and the path within it.
    pub name: String,
    /// Keeps the unpacked archive of the file from being deleted.
    pub _archive: Option<Arc<TempDir>>,
}

impl RecordingFiles {
    /// Returns the names of the files, for messages.
    #[must_use]
    pub fn name(&self) -> String {
        self.files.iter().map(|file| file.name.as_str()).collect::<Vec<_>>().join(", ")
    }

    /// Returns the paths of the files, in reading order.
    pub fn paths(&self) -> impl Iterator<Item = &Path> {
        self.files.iter().map(|file| file.path.as_path())
    }

    /// Returns the directory of the report, if the caller named only one of its clients. The files of all other
    /// clients were added then.
    #[must_use]
    pub fn completed_from(&self) -> Option<&str> {
        self.completed_from.as_deref()
    }

    /// Opens the files in reading order.
    ///
    /// If one of them is `calls.jsonl`, the recorder was killed, perhaps while it wrote a line. Each file is then
    /// read without an unfinished last line. This loses no write whose value another client may have read, because
    /// the recorder writes the call to `calls.jsonl` before it sends the request.
    ///
    /// # Errors
    /// A file cannot be opened.
    pub fn open(&self) -> Result<Vec<Source>, Error> {
        let is_unfinished = self.files.iter().any(|file| plain_name(&file.path) == CALLS);
        let open = |file: &FoundFile| {
            if file.path == Path::new("-") {
                return Ok(Source::standard_input());
            }
            let source = Source::open(&file.path)?.named(file.name.clone());
            Ok(if is_unfinished { source.whole_lines() } else { source })
        };
        self.files.iter().map(open).collect()
    }

    /// Returns each path as a recording of its own, if the caller named several that were taken for parts of this one.
    #[must_use]
    pub fn parts(&self) -> &[RecordingFiles] {
        &self.parts
    }

    /// Removes a directory from the beginning of the names in messages.
    pub fn strip_prefix(&mut self, directory: &Path) {
        for file in &mut self.files {
            if let Ok(rest) = Path::new(&file.name).strip_prefix(directory) {
                file.name = rest.display().to_string();
            }
        }
    }
}
