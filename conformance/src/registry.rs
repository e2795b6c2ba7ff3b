//! Hides the types of a protocol from the rest of the program, and takes files through all steps to their reports.

use std::io::Read;
use std::path::PathBuf;

use crate::error::Error;
use crate::files::{self, File};
use crate::judge::Case;
use crate::logs::{Format, Logs, Stop};
use crate::observers;
use crate::protocol::{Protocol, Setup};
use crate::report::Report;
use crate::spool::Place;

/// A protocol whose logs can be judged. Every type that implements [`Protocol`] also implements this trait.
pub trait Listed: Sync {
    /// Returns the name of the model.
    fn name(&self) -> &'static str;

    /// Returns the names of the formats of logs.
    fn formats(&self) -> Vec<&'static str>;

    /// Finds the logs in some files and directories. `-` stands for standard input.
    ///
    /// # Errors
    /// A file that the user has named cannot be read.
    fn find(&self, paths: &[PathBuf]) -> Result<Found, Error>;

    /// Judges the logs of each format separately, because each format tells the same run in its own way.
    ///
    /// # Errors
    /// A log cannot be read or understood.
    fn judge(&self, found: &Found, options: &Options<'_>) -> Result<Vec<Report>, Error>;
}

/// Files with their formats.
#[derive(Debug)]
pub struct Found {
    /// Each file with the number of its format, if it has one.
    files: Vec<(File, Option<usize>)>,
}

impl Found {
    /// Iterates over the files that are logs.
    pub fn logs(&self) -> impl Iterator<Item = &File> {
        self.files.iter().filter(|(_, format)| format.is_some()).map(|(file, _)| file)
    }

    /// Iterates over the files that the user has named, each with whether it is a log.
    pub fn named(&self) -> impl Iterator<Item = (&File, bool)> {
        self.files
            .iter()
            .filter(|(file, _)| file.is_named)
            .map(|(file, format)| (file, format.is_some()))
    }
}

/// The work that a caller wants besides the verdict, and its limit.
#[derive(Clone)]
#[non_exhaustive]
pub struct Options<'a> {
    /// Ends the work early, with the verdict *unknown*.
    pub stop: Stop<'a>,
    /// Versions that clients saw, for [`Report::commits`].
    pub versions: Vec<u64>,
    /// Whether to fill [`Report::excerpt`].
    pub wants_excerpt: bool,
}

impl Default for Options<'_> {
    fn default() -> Self {
        Options { stop: &|| false, versions: Vec::new(), wants_excerpt: false }
    }
}

impl<P: Protocol> Listed for P {
    fn name(&self) -> &'static str {
        P::NAME
    }

    fn formats(&self) -> Vec<&'static str> {
        P::FORMATS.iter().map(|format| format.name).collect()
    }

    fn find(&self, paths: &[PathBuf]) -> Result<Found, Error> {
        let mut files = Vec::new();
        for file in files::find(paths)? {
            match recognise(P::FORMATS, &file) {
                Ok(format) => files.push((file, format)),
                // A directory may contain files of any kind besides the logs, such as archives.
                Err(_) if !file.is_named && file.bytes().is_ok() => {}
                Err(error) => return Err(error),
            }
        }
        Ok(Found { files })
    }

    fn judge(&self, found: &Found, options: &Options<'_>) -> Result<Vec<Report>, Error> {
        let mut reports = Vec::new();
        for (number, format) in P::FORMATS.iter().enumerate() {
            let files = found.files.iter().filter(|(_, known)| *known == Some(number));
            let files: Vec<_> = files.map(|(file, _)| file).collect();
            if !files.is_empty() {
                reports.push(report::<P>(format, &files, options)?);
            }
        }
        Ok(reports)
    }
}

fn recognise<L>(formats: &[Format<L>], file: &File) -> Result<Option<usize>, Error> {
    let mut bytes = Vec::new();
    file.bytes()?
        .take(64)
        .read_to_end(&mut bytes)
        .map_err(|error| Error::unreadable(&file.name, &error))?;
    if let Some(binary) = formats.iter().position(|format| (format.recognises)(&bytes, "")) {
        return Ok(Some(binary));
    }
    let lines = file.text()?;
    let text = lines.beginning();
    Ok(formats.iter().position(|format| (format.recognises)(&bytes, &text)))
}

fn report<P: Protocol>(
    format: &Format<P::Line>,
    files: &[&File],
    options: &Options<'_>,
) -> Result<Report, Error> {
    let mut logs = Logs::new(options.stop);
    (format.read)(files, &mut logs)?;
    let case = Case::<P>::new(&logs, format.name, options.stop)?;
    let (mut report, setup) = case.judge(format)?;
    let mut focus = report.refusal.as_ref().and_then(|refusal| {
        let file = logs.files.iter().position(|file| *file == refusal.at.file)?;
        Some(Place { file: file as u32, line: refusal.at.line })
    });
    if !options.versions.is_empty() {
        let indices = format.versions.map(|versions| versions(files)).transpose()?;
        let index = |version: &u64| match &indices {
            Some(indices) => Some((*version, *indices.get(usize::try_from(*version).ok()?)?)),
            None => Some((*version, *version)),
        };
        let entries: Vec<_> = options.versions.iter().filter_map(index).collect();
        // Goes on behind a refused line with the bug that explains it best.
        let suspect = report.suspects.first().map(|suspect| suspect.bug);
        let (commits, latest) = observers::commits(&case, Setup { suspect, ..setup }, &entries)?;
        (report.commits, focus) = (commits, focus.or(latest));
    }
    if options.wants_excerpt {
        report.excerpt = Some(observers::excerpt(&case, setup, focus)?);
    }
    Ok(report)
}
