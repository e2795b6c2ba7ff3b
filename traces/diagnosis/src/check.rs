//! Takes the logs of each format and each cluster through all steps to their report.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use base::pace::Pace;
use conformance::observed::add_virtual_times;
use conformance::{
    Error, File, Format, Found, Listed, Location, Logs, Place, Reading, Setup, Stop,
};

use crate::passes::Passes;
use crate::report::ClusterReport;
use crate::{account, commits, excerpt, refused_state, verdict};

/// The work that a caller wants besides the verdict, and its limit.
#[derive(Clone)]
pub struct Options<'a> {
    /// Ends the work early, with the verdict *unknown* or [`Error::Stopped`]. A refusal that was found by then is
    /// reported, perhaps without an account and an excerpt.
    pub stop: Stop<'a>,
    /// Versions that clients saw, for [`ClusterReport::commits`].
    pub versions: Vec<u64>,
    /// Whether to fill [`ClusterReport::excerpt`].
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

/// Checks the logs of each format separately, because each format tells the same run in its own way. `found` must have
/// been found for the same protocol.
///
/// # Errors
/// A log cannot be read or understood.
pub fn check(
    protocol: &dyn Listed,
    found: &Found,
    options: &Options<'_>,
) -> Result<Vec<ClusterReport>, Error> {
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
    let checked = protocol
        .formats()
        .iter()
        .try_for_each(|format| add_reports(protocol, format, found, options, &mut reports));
    match (checked, reports.iter_mut().find(|report| report.refusal.is_some())) {
        (Err(Error::Stopped), Some(refused)) => {
            refused.missing.push("the check was stopped before the end of the logs".to_owned())
        }
        (checked, _) => checked?,
    }
    if let Some(report) = reports.last_mut() {
        report.notes.extend(found.left_out());
        report.missing.extend(found.left_out());
    }
    Ok(reports)
}

/// Adds the reports on the files in one format. After a stop, still adds the refusals that its reader has found.
fn add_reports(
    protocol: &dyn Listed,
    format: &Format,
    found: &Found,
    options: &Options<'_>,
    reports: &mut Vec<ClusterReport>,
) -> Result<(), Error> {
    let Reading { files, clusters, mut result } =
        found.read(format, options.is_complete, options.stop);
    for mut logs in clusters {
        if result.is_ok() {
            result =
                report(protocol, format, &files, &mut logs, options).map(|one| reports.push(one));
        }
        if matches!(result, Err(Error::Stopped)) {
            reports.extend(verdict::refused_before_stop(protocol, format, &logs));
        }
    }
    result
}

/// Returns the verdict on one cluster, with its account, and with the commits and the excerpt if they are wanted.
fn report(
    protocol: &dyn Listed,
    format: &Format,
    files: &[&File],
    logs: &mut Logs<'_>,
    options: &Options<'_>,
) -> Result<ClusterReport, Error> {
    let of_reader = logs.observed.take();
    let logs = &*logs;
    let (case, of_survey) = protocol.survey(logs, format)?;
    let mut observed = of_reader.unwrap_or(of_survey);
    let passes = &Passes { logs, case: &*case };
    let tell = || {
        let pace = Pace::new(options.stop);
        if options.has_virtual_times {
            add_virtual_times(&mut observed, format, files, &pace);
        }
        account::tell(observed, &logs.files, protocol, &pace)
    };
    let (judged, account) = rayon::join(|| verdict::reach(protocol, format, passes), tell);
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
        let (commits, latest) = commits::find(passes, Setup { suspect, ..setup }, &entries)?;
        (report.commits, focus) = (commits, focus.or(latest));
    }
    if options.wants_excerpt {
        let excerpt = report.excerpt.insert(excerpt::around(passes, setup, focus, earlier)?);
        report.refusal.iter().for_each(|refusal| refused_state::end_with(excerpt, refusal));
    }

    Ok(report)
}
