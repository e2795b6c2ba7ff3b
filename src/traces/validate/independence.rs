//! Notices files that were read as parts of one recording, but seem to come from different runs.

use std::path::Path;
use std::time::{Duration, Instant};

use formats::directory::RecordingFiles;
use history::{Clock, History};

use super::checking;
use super::plan::Plan;
use super::reading::{self, Read};
use crate::shared::runtime::error::Exit;
use crate::traces::output::Recording;

pub(super) const ADVICE: &str =
    "the files were merged into one recording; to check each on its own, add --separately";

/// Returns a warning if the files look independent. `exit` is their verdict together, which `took` this long.
pub(super) fn warning(
    plan: &Plan,
    recording: &Recording,
    exit: Exit,
    took: Duration,
) -> Option<String> {
    let parts = recording.files.parts();
    parts.first()?;
    let (is_shared, overlaps) = shared_processes(recording.judged.history());
    let sign = if overlaps {
        "a process runs in two of them at the same time"
    } else if exit == Exit::Violated {
        // The first part of any recording passes alone, and so do clients that only write.
        match passes_alone(plan, parts, plan.explain_time(took) * 2) {
            (2.., 0) => "they pass one by one",
            (2.., _) if is_shared => "several of them pass alone",
            _ => return None,
        }
    } else {
        return None;
    };
    Some(format!("these histories look independent, because {sign}. But {ADVICE}"))
}

/// Returns whether a process occurs in two files, and whether its times there overlap.
fn shared_processes(history: &History) -> (bool, bool) {
    let time = |call: u64| match history.line_times.get(call as usize) {
        _ if history.has_no_clock => None,
        Some(recorded) if history.clock == Clock::Order => *recorded,
        _ => Some(call),
    };
    // For each process, its files with the times of its first and last call there.
    let mut stays = Vec::new();
    for (file, span) in history.files.iter().enumerate() {
        let end = history
            .files
            .get(file + 1)
            .map_or(history.operations.len(), |next| next.first_operation);
        for operation in &history.operations[span.first_operation..end] {
            let (process, at) = (operation.process as usize, time(operation.call));
            stays.resize(stays.len().max(process + 1), Vec::new());
            match stays[process].last_mut() {
                Some((_, last, known)) if *known == file => *last = at,
                _ => stays[process].push((at, at, file)),
            }
        }
    }
    stays.iter_mut().for_each(|of_process| of_process.sort_unstable());
    let mut pairs = stays.iter().flat_map(|of_process| of_process.windows(2)).peekable();
    (pairs.peek().is_some(), pairs.any(|pair| pair[1].0.is_some() && pair[1].0 < pair[0].1))
}

/// Checks the parts one by one as far as `time` allows, and counts those that pass and those that fail.
fn passes_alone(plan: &Plan, parts: &[RecordingFiles], time: Duration) -> (usize, usize) {
    let plan = Plan { time_limit: Some(time), explain_time: Some(Duration::ZERO), ..plan.clone() };
    let (began, stop) = (Instant::now(), plan.stop());
    let verdict = |part: &RecordingFiles| {
        let Read::Recorded(history) = reading::read(&plan.since(began), part).ok()? else {
            return None;
        };
        let recording = checking::check(&plan.since(began), (part, *history), false).ok()?.ok()?;
        Some(recording.section(false, false).outcome.exit())
    };
    // A pipe cannot be read again.
    let parts = parts.iter().filter(|part| part.paths().all(Path::is_file));
    let verdicts: Vec<_> = parts.take_while(|_| stop().is_none()).filter_map(verdict).collect();
    let count = |exit| verdicts.iter().filter(|one| **one == exit).count();
    (count(Exit::Holds), count(Exit::Violated))
}
