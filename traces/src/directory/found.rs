//! The result of a search for recordings: their files, and everything that was passed over.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::Deserialize;
use tempfile::TempDir;

use super::layouts::{CALLS, RECORDED, RUN, plain_name, there};
use crate::passwords::Passwords;
use crate::revisions::Counter;
use crate::{Error, Notice, Source, TextLines};

/// The recordings that some paths lead to.
#[derive(Debug, Default)]
#[non_exhaustive]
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
#[non_exhaustive]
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

    /// Returns the history of `quorate record`, and the lines and fields of the file `run.json` beside it.
    fn run(&self) -> Option<(&FoundFile, TextLines, serde_json::Value)> {
        let history = self.files.iter().find(|file| plain_name(&file.path) == RECORDED[0])?;
        let run = Source::open(&there(history.path.parent()?, RUN)?).ok()?;
        let lines = TextLines::new(run).ok()?;
        let text = lines.beginning().into_owned();
        let fields: serde_json::Value = serde_json::from_str(&text).ok()?;
        Some((history, lines, fields))
    }

    /// Returns the counter of the system that `run.json` names. Earlier recorders did not write it into the header.
    #[doc(hidden)]
    #[must_use]
    pub fn counter(&self) -> Option<Counter> {
        match self.run()?.2["system"].as_str()? {
            "etcd" => Some(Counter::Revision),
            "zookeeper" => Some(Counter::Zxid),
            _ => None,
        }
    }

    /// Returns a notice if the file `run.json` beside the history has a password. Earlier versions of `quorate record`
    /// wrote their command line into this file without masking anything.
    #[must_use]
    pub fn password_notice(&self) -> Option<Notice> {
        let (history, mut lines, fields) = self.run()?;
        let words = |name: &str| Vec::<String>::deserialize(&fields[name]).unwrap_or_default();
        let mut passwords = Passwords::default();
        passwords.add_from_arguments(&words("command"));
        words("endpoints").iter().for_each(|address| passwords.add_from_address(address));
        let line = loop {
            let (number, line, _) = lines.next_line().ok()??;
            if passwords.masked(&line) != line {
                break number;
            }
        };
        let message =
            "this file has a password; remove it before you pass the recording on".to_owned();
        let file = Path::new(&history.name).with_file_name(RUN).display().to_string();
        Some(Notice { message, file, line, count: 1 })
    }
}
