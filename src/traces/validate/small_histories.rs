//! Checks many small histories at once. Watching each from a thread of its own would take longer than checking it.

use std::path::Path;
use std::time::{Duration, Instant};

use formats::directory::RecordingFiles;

use super::checking;
use super::plan::Plan;
use super::reading::{self, Read};
use crate::shared::progress;
use crate::shared::runtime::batch;
use crate::shared::runtime::error::Exit;
use crate::traces::output::Section;

/// Size of the largest file that counts as small: about a thousand operations, which take a millisecond to read.
const MOST_BYTES: u64 = 128 << 10;

/// Time for the verdict on a small history. A harder one is checked alone, with all the memory and its own limits.
const MOST_TIME: Duration = Duration::from_millis(100);

/// Returns the section on each history that is small and quickly passes or fails. All others are left to the caller.
pub(super) fn check(
    plan: &Plan,
    recordings: &[RecordingFiles],
    is_in_full: bool,
) -> Vec<Option<Section>> {
    // A user's model answers one request at a time.
    if plan.model.is_some() {
        return Vec::new();
    }
    let time_limit = Some(plan.time_limit.map_or(MOST_TIME, |most| most.min(MOST_TIME)));
    let plan = &Plan { time_limit, ..plan.clone() };
    let section = |files: &RecordingFiles| {
        if plan.stops_reading(Instant::now()).is_some() || !is_small(files) {
            return None;
        }
        let Read::Recorded(history) = reading::read(plan, files).ok()? else { return None };
        let recording = checking::check(plan, (files, *history), is_in_full).ok()?.ok()?;
        let section = recording.section(plan.format.is_json(), plan.has_junit());
        matches!(section.outcome.exit(), Exit::Holds | Exit::Violated).then_some(section)
    };
    progress::during("judging small recordings", || batch::map(recordings, section))
}

/// Whether the recording is one small file. A pipe could block, and cannot be read twice.
fn is_small(files: &RecordingFiles) -> bool {
    let is_small =
        |path: &Path| path.metadata().is_ok_and(|file| file.is_file() && file.len() <= MOST_BYTES);
    matches!(Vec::from_iter(files.paths())[..], [path] if path != "-" && is_small(path))
}
