//! Reads one recording, within the limits on time and memory.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use formats::Problem;
use formats::directory::RecordingFiles;
use history::{History, WarningKind};
use linearize::Reason;

use super::plan::Plan;
use super::workloads;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::{memory, waiting};
use crate::shared::{output, progress};

/// Result of reading a recording.
pub(super) enum Read {
    /// The files contain a history.
    Recorded(Box<History>),
    /// The files seem to be something else than a recording. In a directory, such files are skipped.
    NotARecording(Failure),
    /// Reading was interrupted by Ctrl-C, or reached a limit.
    Stopped(Reason),
}

fn unreadable(error: formats::Error) -> Failure {
    Failure::new(Kind::File, error.to_string())
}

/// Number of bytes that are read between two checks of the memory limit. A check needs a system call, and the history
/// grows by only a few megabytes in between.
const LOOK_EVERY: u64 = 4 << 20;

/// Reads the files on a thread of their own, because a pipe can block for ever.
fn within_limits(
    plan: &Plan,
    files: &RecordingFiles,
) -> Result<Result<History, formats::Error>, Reason> {
    let (most, began) = (plan.memory_limit, Instant::now());
    let (read, stopped) = (Arc::new(AtomicU64::new(0)), Arc::new(OnceLock::new()));
    let go_on = {
        let (read, stopped) = (Arc::clone(&read), Arc::clone(&stopped));
        move |bytes: usize| {
            let before = read.fetch_add(bytes as u64, Ordering::Relaxed);
            let is_due = before / LOOK_EVERY != (before + bytes as u64) / LOOK_EVERY;
            if is_due && most.is_some_and(|most| memory::resident() > most) {
                stopped.get_or_init(|| Reason::Memory);
            }
            stopped.get().is_none()
        }
    };
    let (files, mut options) = (files.clone(), plan.reading.clone());
    let is_verbatim = plan.model.is_some();
    let work = move || {
        options.counter = files.counter();
        let sources = files.open()?.into_iter().map(|source| source.watched(go_on.clone()));
        // Lets go of an unpacked archive, which a thread that is left behind would never delete.
        drop(files);
        match is_verbatim {
            true => formats::verbatim::read(sources),
            false => formats::read(sources, &options),
        }
    };
    let stop = || plan.stops_reading(began).map(|reason| *stopped.get_or_init(|| reason));
    let history = progress::reading(&read, || waiting::until(stop, work))?;
    // Ctrl-C also ends the program that writes to a pipe, so that the recording seems to be cut off.
    let is_interrupted = plan.attention.interrupt.load(Ordering::Relaxed);
    stopped.get().copied().or(is_interrupted.then_some(Reason::Interrupt)).map_or(Ok(history), Err)
}

/// Reads one recording. Stops early on Ctrl-C or at a limit.
pub(super) fn read(plan: &Plan, files: &RecordingFiles) -> Result<Read, Failure> {
    let history = match within_limits(plan, files) {
        Ok(history) => history,
        Err(reason) => return Ok(Read::Stopped(reason)),
    };
    let store = files.store();
    match history {
        Err(error)
            if let Some(refusal) =
                workloads::refusal(&error.file, &store).filter(|_| plan.model.is_none()) =>
        {
            Err(refusal)
        }
        Err(error) if matches!(error.problem, Problem::UnknownFormat { .. }) => {
            let is_named_as_recording = is_named_as_recording(&error.file);
            let failure = unreadable(error).hint(match plan.model {
                Some(_) => "for a model, each line needs `process`, `type`, `invoke`, `return`, `input` and `output`",
                None => "name the format with --input-format",
            });
            if is_named_as_recording { Err(failure) } else { Ok(Read::NotARecording(failure)) }
        }
        Err(error)
            if matches!(error.problem, Problem::UnknownColumns { .. })
                && !is_named_as_recording(&error.file) =>
        {
            Ok(Read::NotARecording(unreadable(error)))
        }
        Err(error) if matches!(error.problem, Problem::UnknownFunction { nearest: None, .. }) => {
            Err(unreadable(error)
                .hint("or give a model of your own: quorate validate FILE -- MODEL"))
        }
        Err(error) => Err(unreadable(error)),
        Ok(mut history) => match empty(&history) {
            Some(failure) if history.files.iter().any(|span| is_named_as_recording(&span.name)) => {
                Err(failure)
            }
            Some(failure) => Ok(Read::NotARecording(failure)),
            None => {
                history.notices.extend(files.password_notice());
                history.run_zero = files.run_zero(&history);
                store.add_to(&mut history);
                Ok(Read::Recorded(Box::new(history)))
            }
        },
    }
}

/// Whether the name of a file shows that it is a recording. Files with other names, such as logs, can contain
/// anything.
fn is_named_as_recording(name: &str) -> bool {
    let name = name.strip_suffix(".gz").unwrap_or(name);
    [".jsonl", ".ndjson", ".edn"].iter().any(|ending| name.ends_with(ending))
}

/// Returns an error if a history has no operations. An empty history is linearizable, but this verdict would
/// mislead the user.
fn empty(history: &History) -> Option<Failure> {
    if !history.operations.is_empty() {
        return None;
    }
    let names: Vec<_> = history.files.iter().map(|span| span.name.as_str()).collect();
    let message = format!("{}: the recording has no operations", names.join(", "));
    let others = history.warnings.iter().find(|warning| warning.kind == WarningKind::OtherLine);
    let hint = others.map_or_else(
        || format!("the file was read as {}; is this the right format?", history.format.name()),
        |others| {
            let lines = output::formatting::counted(others.count, "line");
            let format = history.format.name();
            format!(
                "the file was read as {format}, and has {lines} about something else than \
                 operations"
            )
        },
    );
    Some(Failure::new(Kind::File, message).hint(hint))
}
