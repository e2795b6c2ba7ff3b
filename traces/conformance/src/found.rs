//! Finds the logs among a user's files, and reads those of one format.

use std::io::Read;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use base::pace::Pace;

use crate::error::Error;
use crate::input::files::{self, File};
use crate::logs::{Format, Logs, Stop};
use crate::text_logs::Marks;
use crate::validation::case::Listed;

/// Number of marked lines without a format after which a file counts as no log. It bounds the time for a huge file of
/// another program that happens to use the same words.
const MOST_ATTEMPTS: u32 = 200_000;

/// Greatest number of notes on files that were left out, so that they do not bury the verdict.
const MOST_NOTES: usize = 4;

/// Files with their formats.
pub struct Found {
    /// Each file with its format, if it has one.
    files: Vec<(File, Option<&'static Format>)>,
    /// The reasons why other files in directories cannot be read.
    unreadable: Vec<String>,
}

/// What a reader has made of the files of one format.
pub struct Reading<'a> {
    /// The files, without copies.
    pub files: Vec<&'a File>,
    /// The logs of each cluster in the files. After an error, they are incomplete.
    pub clusters: Vec<Logs<'a>>,
    /// The error that has ended the reading.
    pub result: Result<(), Error>,
}

impl Found {
    /// Finds the logs of a protocol in some files and directories. `-` stands for standard input.
    ///
    /// # Errors
    /// A file that the user has named cannot be read, or `stop` has become true. To recognise a file, it may be
    /// necessary to read all of it.
    pub fn among(protocol: &dyn Listed, paths: &[PathBuf], stop: Stop<'_>) -> Result<Found, Error> {
        let (mut files, mut unreadable) = (Vec::new(), Vec::new());
        for mut file in files::find(paths)? {
            match recognise(protocol, &mut file, stop) {
                Ok(format) => files.push((file, format)),
                Err(Error::Stopped) => return Err(Error::Stopped),
                // A directory may contain files of any kind besides the logs, such as archives.
                Err(error) if !file.is_named && file.bytes().is_ok() => {
                    unreadable.push(error.to_string())
                }
                Err(error) => return Err(error),
            }
        }
        Ok(Found { files, unreadable })
    }

    /// Reads the files of one format. `is_complete` says that the logs are known to lack nothing.
    pub fn read<'a>(&'a self, format: &Format, is_complete: bool, stop: Stop<'a>) -> Reading<'a> {
        let has_format =
            |known: &Option<&Format>| known.is_some_and(|known| known.name == format.name);
        let files = self.files.iter().filter(|(_, known)| has_format(known));
        let mut files: Vec<_> = files.map(|(file, _)| file).collect();
        if files.is_empty() {
            return Reading { files, clusters: Vec::new(), result: Ok(()) };
        }
        // The disks of different servers may be equal.
        if format.unit == "line" {
            let pace = Pace::new(stop);
            files::remove_copies(&mut files, &pace);
            if pace.check().is_err() {
                return Reading { files, clusters: Vec::new(), result: Err(Error::Stopped) };
            }
        }
        let mut logs = Logs::new(stop);
        logs.is_complete = is_complete && self.cut_unknown().next().is_none();
        let result = (format.read)(&files, &mut logs);
        Reading { clusters: clusters(logs, format, &files, self), files, result }
    }

    /// Iterates over the files that are logs.
    pub fn logs(&self) -> impl Iterator<Item = &File> {
        self.files.iter().filter(|(_, format)| format.is_some()).map(|(file, _)| file)
    }

    /// Removes a directory from the beginning of the names in reports.
    pub fn strip_prefix(&mut self, directory: &Path) {
        for (file, _) in &mut self.files {
            if let Ok(rest) = Path::new(&file.name).strip_prefix(directory) {
                file.name = rest.display().to_string();
            }
        }
    }

    /// Returns notes on the files that look like logs, and were left out.
    pub fn left_out(&self) -> Vec<String> {
        let quiet = self.files.iter().filter(|(file, format)| {
            format.is_none() && file.is_named_like_a_log() && !file.cut.is_found()
        });
        let quiet = quiet.map(|(file, _)| format!("{} has no line of a known format", file.name));
        let mut notes: Vec<_> = self
            .unreadable
            .iter()
            .cloned()
            .chain(quiet)
            .map(|why| format!("left out: {why}"))
            .collect();
        if notes.len() > MOST_NOTES {
            let more = notes.split_off(MOST_NOTES - 1).len();
            notes.push(format!("left out: {more} more files"));
        }
        notes
    }

    /// Iterates over the files that are cut off before they show a format.
    fn cut_unknown(&self) -> impl Iterator<Item = &File> {
        let unknown = self.files.iter().filter(|(_, format)| format.is_none());
        unknown.map(|(file, _)| file).filter(|file| file.cut.is_found())
    }

    /// Iterates over the files that the user has named, each with whether it is a log.
    pub fn named(&self) -> impl Iterator<Item = (&File, bool)> {
        self.files
            .iter()
            .filter(|(file, _)| file.is_named)
            .map(|(file, format)| (file, format.is_some()))
    }
}

/// Returns the logs of each cluster, with the cuts that concern it.
fn clusters<'a>(
    mut last: Logs<'a>,
    format: &Format,
    files: &[&File],
    found: &Found,
) -> Vec<Logs<'a>> {
    let mut all = std::mem::take(&mut last.earlier);
    all.push(last);
    let cut = files.iter().copied().filter(|file| file.cut.is_found());
    for file in cut.chain(found.cut_unknown()) {
        let has_cluster = all.iter().any(|logs| logs.files.contains(&file.name));
        for logs in all.iter_mut().filter(|logs| !has_cluster || logs.files.contains(&file.name)) {
            logs.note_cut(file, format.unit);
        }
    }
    all
}

/// Returns the first of the protocol's formats that a file has.
fn recognise(
    protocol: &dyn Listed,
    file: &mut File,
    stop: Stop<'_>,
) -> Result<Option<&'static Format>, Error> {
    let mut bytes = Vec::new();
    file.bytes()?
        .take(64)
        .read_to_end(&mut bytes)
        .map_err(|error| Error::unreadable(&file.name, &error))?;
    let format =
        |text: &str| protocol.formats().iter().find(|format| (format.recognises)(&bytes, text));
    if let Some(binary) = format("") {
        return Ok(Some(binary));
    }
    let lines = file.text()?;
    let text = lines.beginning();
    // A log that was truncated while its server went on writing begins with zeros.
    let is_binary = text.trim_start_matches('\0').bytes().take(1024).any(|byte| byte == 0);
    let (mut found, mut attempts) = (format(&text), 0..MOST_ATTEMPTS);
    if found.is_none() && !is_binary && text.len() >= 64 << 10 {
        file.first_known = Marks::new(&protocol.marks()).scan(file, stop, &mut |line| {
            found = format(line.text);
            if found.is_none() && attempts.next().is_some() {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        })?;
    }
    Ok(found)
}
