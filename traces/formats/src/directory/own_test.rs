//! The files of a run of `quorate record` with the user's own test, which writes the history with a clock of its choice.

use std::collections::BTreeSet;
use std::path::Path;

use serde::Deserialize;

/// The folder of a run with the files that commands know as `QUORATE_HISTORY`. Each has its own, which it may overwrite.
pub const HISTORIES_OF_TEST: &str = "test/histories";

/// The file of a deterministic run with the times of all that its supervisor has seen.
pub const TIMELINE: &str = "timeline.json";

/// Returns the paths within the `directory` of a run of the parts of its test's history, in the order of their commands.
#[must_use]
pub fn histories_of_test(directory: &Path) -> Vec<String> {
    let files = directory.join(HISTORIES_OF_TEST).read_dir().into_iter().flatten().flatten();
    let written = files.filter(|file| file.metadata().is_ok_and(|about| about.len() > 0));
    let paths = written.map(|file| format!("{HISTORIES_OF_TEST}/{}", file.file_name().display()));
    Vec::from_iter(BTreeSet::from_iter(paths))
}

/// The fields of a [`TIMELINE`] that relate the clocks of a test to that of its run.
#[derive(Deserialize)]
struct Clocks {
    zero_unix_ns: u64,
    zero_monotonic_ns: u64,
    from_ns: i64,
    to_ns: i64,
}

/// Returns what the wall clock or the monotonic one showed at the time 0 of the run in a directory. It has to be the
/// clock of these `readings`, which a test has made in nanoseconds.
#[must_use]
pub fn zero_of_clock(run: &Path, readings: impl Iterator<Item = u64> + Clone) -> Option<u64> {
    let Clocks { zero_unix_ns, zero_monotonic_ns, from_ns, to_ns } =
        serde_json::from_str(&base::text::read(&run.join(TIMELINE)).ok()?).ok()?;
    let is_in_run = |reading: u64, zero| {
        reading.checked_signed_diff(zero).is_some_and(|at| (from_ns..=to_ns).contains(&at))
    };
    let mut zeros = [zero_unix_ns, zero_monotonic_ns].into_iter();
    zeros.find(|zero| readings.clone().all(|reading| is_in_run(reading, *zero)))
}
