//! Finds the recordings that the paths of a plan lead to.

use std::io;
use std::path::Path;
use std::time::Instant;

use traces::directory::{Found, RecordingFiles};

use super::plan::Plan;
use crate::runtime::error::{Failure, Kind};

/// Finds the recordings, and checks that the plan is possible for them.
pub(super) fn find(plan: &Plan<'_>) -> Result<Found, Failure> {
    // Limits the size of unpacked archives, because a small archive can fill a disk.
    let (mut unpacked, mut stopped, began) = (0_u64, None, Instant::now());
    let mut go_on = |bytes: u64| {
        unpacked = unpacked.saturating_add(bytes);
        if plan.memory_limit.is_some_and(|most| unpacked > most) {
            let text = "its recordings are larger than the memory limit; unpack the archive first";
            return Err(io::Error::other(text));
        }
        stopped = plan.stops_reading(began);
        stopped.map_or(Ok(()), |_| Err(io::Error::other("stopped")))
    };
    let found = traces::directory::find(&plan.paths, &mut go_on);
    if let Some(reason) = stopped {
        return Err(Failure::new(
            Kind::Stopped,
            format!("{}: nothing was judged", plan.why_stopped(reason)),
        ));
    }
    let found = found.map_err(|error| Failure::new(Kind::File, error.to_string()))?;
    if found.recordings.is_empty() {
        return Err(nothing(&found));
    }
    for (option, path) in [("--witness", &plan.witness), ("--report", &plan.report)] {
        if let Some(path) = path {
            refuse_input(path, only(&found, &format!("{option} is for a single recording"))?)?;
        }
    }
    Ok(found)
}

/// Returns the only recording. If there are several, fails with a message that begins with `rule`.
pub(super) fn only<'a>(found: &'a Found, rule: &str) -> Result<&'a RecordingFiles, Failure> {
    match &found.recordings[..] {
        [only] => Ok(only),
        all => {
            let message = format!("{rule}, but there are {}", all.len());
            Err(Failure::new(Kind::Usage, message).hint("name the file of one of them"))
        }
    }
}

/// Returns the error for paths that lead only to things that are left out.
fn nothing(found: &Found) -> Failure {
    let errors = found.errors.iter().map(ToString::to_string);
    let skipped = found.skipped.iter().map(|one| format!("{}: {}", one.name, one.reason));
    let first = errors.chain(skipped).next().unwrap_or_default();
    Failure::new(Kind::File, format!("{first}; there is no recording to judge"))
}

/// Fails if an output file is one of the input files, even under another path.
fn refuse_input(path: &Path, files: &RecordingFiles) -> Result<(), Failure> {
    let Ok(written) = path.canonicalize() else { return Ok(()) };
    if files.paths().any(|read| read.canonicalize().is_ok_and(|read| read == written)) {
        let message =
            format!("{}: this file is the recording, which would be overwritten", path.display());
        return Err(Failure::new(Kind::Usage, message).hint("name another file"));
    }
    Ok(())
}
