//! Hides the types of a protocol from the rest of the program, and takes files through all steps to their reports.

use std::io::Read;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use base::pace::Pace;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::account;
use crate::error::Error;
use crate::event_lines::{self, virtual_times};
use crate::input::files::{self, File};
use crate::lines::location::Location;
use crate::lines::spool::Place;
use crate::logs::{Format, Logs, Stop};
use crate::report::Report;
use crate::text_logs::Marks;
use crate::validation::judge::Case;
use crate::validation::protocol::{Protocol, Setup};
use crate::validation::{observers, refused_state};

/// Number of marked lines without a format after which a file counts as no log.
const MOST_ATTEMPTS: u32 = 200_000;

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

    /// Like [`Listed::find`], which may have to read a whole file to recognise it, but ends once `stop` is true.
    ///
    /// # Errors
    /// Also [`Error::Stopped`].
    fn find_until(&self, paths: &[PathBuf], stop: Stop<'_>) -> Result<Found, Error> {
        let _ = stop;
        self.find(paths)
    }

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
    /// The reasons why other files in directories cannot be read.
    unreadable: Vec<String>,
}

impl Found {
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
    fn left_out(&self) -> Vec<String> {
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
        if notes.len() > 4 {
            let more = notes.split_off(3).len();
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

/// The work that a caller wants besides the verdict, and its limit.
#[derive(Clone)]
#[non_exhaustive]
pub struct Options<'a> {
    /// Ends the work early, with the verdict *unknown* or [`Error::Stopped`]. A refusal that was found by then is
    /// reported, perhaps without an account and an excerpt.
    pub stop: Stop<'a>,
    /// Versions that clients saw, for [`Report::commits`].
    pub versions: Vec<u64>,
    /// Whether to fill [`Report::excerpt`].
    pub wants_excerpt: bool,
    /// Whether the logs are known to lack nothing, so that a missing line counts as a step that did not happen.
    pub is_complete: bool,
    /// Whether the field `at` of event lines has the nanoseconds of a simulated cluster's clock.
    pub has_virtual_times: bool,
}

impl Default for Options<'_> {
    fn default() -> Self {
        Options {
            stop: &|| false,
            versions: Vec::new(),
            wants_excerpt: false,
            is_complete: false,
            has_virtual_times: false,
        }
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
        self.find_until(paths, &|| false)
    }

    fn find_until(&self, paths: &[PathBuf], stop: Stop<'_>) -> Result<Found, Error> {
        let (mut files, mut unreadable) = (Vec::new(), Vec::new());
        for mut file in files::find(paths)? {
            match recognise::<P>(&mut file, stop) {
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

    fn judge(&self, found: &Found, options: &Options<'_>) -> Result<Vec<Report>, Error> {
        // Work that stops frees its memory, after which the caller might let the rest go on.
        let is_stopped = AtomicBool::new(false);
        let stop = || {
            if (options.stop)() {
                is_stopped.store(true, Relaxed);
            }
            is_stopped.load(Relaxed)
        };
        let options = &Options { stop: &stop, ..options.clone() };
        let mut reports = Vec::new();
        let judged = (0..P::FORMATS.len())
            .try_for_each(|number| judge_format::<P>(number, found, options, &mut reports));
        match (judged, reports.iter_mut().find(|report| report.refusal.is_some())) {
            (Err(Error::Stopped), Some(refused)) => {
                refused.missing.push("the check was stopped before the end of the logs".to_owned())
            }
            (judged, _) => judged?,
        }
        if let Some(report) = reports.last_mut() {
            report.notes.extend(found.left_out());
            report.missing.extend(found.left_out());
        }
        Ok(reports)
    }
}

/// Adds the reports on the files in one format. After a stop, still adds the refusals that its reader has found.
fn judge_format<P: Protocol>(
    number: usize,
    found: &Found,
    options: &Options<'_>,
    reports: &mut Vec<Report>,
) -> Result<(), Error> {
    let format = &P::FORMATS[number];
    let files = found.files.iter().filter(|(_, known)| *known == Some(number));
    let mut files: Vec<_> = files.map(|(file, _)| file).collect();
    if files.is_empty() {
        return Ok(());
    }
    // The disks of different servers may be equal.
    if format.unit == "line" {
        let pace = Pace::new(options.stop);
        files::remove_copies(&mut files, &pace);
        pace.check()?;
    }
    let mut logs = Logs::new(options.stop);
    logs.is_complete = options.is_complete && found.cut_unknown().next().is_none();
    let mut result = (format.read)(&files, &mut logs);
    for mut logs in clusters(logs, (format, &files), found) {
        if result.is_ok() {
            result = report::<P>((format, &files), &mut logs, options).map(|one| reports.push(one));
        }
        if matches!(result, Err(Error::Stopped)) {
            reports.extend(Case::<P>::refused_before_stop(&logs, format));
        }
    }
    result
}

/// Returns the logs of each cluster, with the cuts that concern it.
fn clusters<'a, L: Serialize + DeserializeOwned>(
    mut last: Logs<'a, L>,
    (format, files): (&Format<L>, &[&File]),
    found: &Found,
) -> Vec<Logs<'a, L>> {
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

fn recognise<P: Protocol>(file: &mut File, stop: Stop<'_>) -> Result<Option<usize>, Error> {
    let mut bytes = Vec::new();
    file.bytes()?
        .take(64)
        .read_to_end(&mut bytes)
        .map_err(|error| Error::unreadable(&file.name, &error))?;
    let format =
        |text: &str| P::FORMATS.iter().position(|format| (format.recognises)(&bytes, text));
    if let Some(binary) = format("") {
        return Ok(Some(binary));
    }
    let lines = file.text()?;
    let text = lines.beginning();
    // A log that was truncated while its server went on writing begins with zeros.
    let is_binary = text.trim_start_matches('\0').bytes().take(1024).any(|byte| byte == 0);
    let (mut found, mut attempts) = (format(&text), 0..MOST_ATTEMPTS);
    if found.is_none() && !is_binary && text.len() >= 64 << 10 {
        file.first_known = Marks::new(&P::marks()).scan(file, stop, &mut |line| {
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

fn report<P: Protocol>(
    (format, files): (&Format<P::Line>, &[&File]),
    logs: &mut Logs<'_, P::Line>,
    options: &Options<'_>,
) -> Result<Report, Error> {
    let observed = logs.observed.take();
    let mut case = Case::<P>::new(logs, format.name, options.stop)?;
    let mut observed = observed.unwrap_or_else(|| std::mem::take(&mut case.observed));
    let tell = || {
        let pace = Pace::new(options.stop);
        if let ([file], event_lines::FORMAT, true) = (files, format.name, options.has_virtual_times)
        {
            virtual_times::add(&mut observed, file, &pace);
        }
        account::tell(observed, &logs.files, P::TERM, P::remedy, &pace)
    };
    let (judged, account) = rayon::join(|| case.judge(format), tell);
    let (mut report, setup) = judged?;
    report.account = account;
    let place = |at: &Location| {
        let file = logs.files.iter().position(|file| *file == at.file)?;
        Some(Place { file: file as u32, line: at.line })
    };
    let mut focus = report.refusal.as_ref().and_then(|refusal| place(&refusal.at));
    let earlier = report.refusal.as_ref().and_then(|refusal| place(refusal.earlier.as_ref()?));
    if !options.versions.is_empty() && !(options.stop)() {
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
        let excerpt = report.excerpt.insert(observers::excerpt(&case, setup, focus, earlier)?);
        report.refusal.iter().for_each(|refusal| refused_state::end_with(excerpt, refusal));
    }

    Ok(report)
}
