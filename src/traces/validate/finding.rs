//! Finds the histories and the logs that the paths of a plan lead to.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use conformance::Listed;
use formats::directory::{Found, RecordingFiles};
use linearize::Reason;

use super::plan::Plan;
use crate::shared::files::file_kinds;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::waiting;

/// A protocol with its logs, or with the reason why the search for them has stopped.
pub(super) type Logs = (&'static dyn Listed, Result<conformance::Found, Reason>);

/// Time to look for logs that the user has not asked to check. The report is printed by then, and the command should
/// end.
const ADVICE_TIME: Duration = Duration::from_secs(2);

/// Finds the files, and checks that the plan is possible for them.
pub(super) fn find(plan: &Plan) -> Result<(Found, Option<Logs>), Failure> {
    let Some(protocol) = plan.protocol else {
        let program = plan.context.program();
        plan.paths.iter().try_for_each(|path| file_kinds::refuse_counterexample(path, &program))?;
        return Ok((histories(plan, &plan.paths)?, None));
    };
    let (began, paths) = (Instant::now(), plan.paths.clone());
    // Ends the thread that is left behind at a limit, which would go on reading in a server.
    let is_over = Arc::new(AtomicBool::new(false));
    let stop = Arc::clone(&is_over);
    let search =
        move || conformance::Found::among(protocol, &paths, &|| stop.load(Ordering::Relaxed));
    let found = waiting::until(|| plan.stops_reading(began), search);
    is_over.store(true, Ordering::Relaxed);
    let mut logs = match found {
        Ok(logs) => logs.map_err(|error| Failure::new(Kind::File, error.to_string()))?,
        Err(reason) => return Ok((Found::default(), Some((protocol, Err(reason))))),
    };
    if logs.logs().next().is_none() {
        return Err(no_logs(protocol, &plan.paths));
    }
    let mere_logs =
        logs.logs().filter(|file| !has_operations(file)).map(|file| file.name.clone()).collect();
    logs.strip_prefix(&plan.hidden_folder);
    let paths = beside_logs(plan, &logs);
    let mut found = if paths.is_empty() { Found::default() } else { histories(plan, &paths)? };
    let others = Vec::from_iter(plan.paths.iter().filter(|path| !paths.contains(path)).cloned());
    let search = move || among_logs(&others, &mere_logs);
    let among = match waiting::until(|| plan.stops_reading(began), search) {
        Ok(among) => among,
        Err(reason) => return Ok((found, Some((protocol, Err(reason))))),
    };
    for mut files in among {
        files.strip_prefix(&plan.hidden_folder);
        let is_known = |path: &Path| {
            found.recordings.iter().flat_map(RecordingFiles::paths).any(|known| known == path)
        };
        if !files.paths().any(is_known) {
            found.recordings.push(files);
        }
    }
    Ok((found, Some((protocol, Ok(logs)))))
}

/// Returns the histories that `validate` would check at these paths without `--protocol`. Directories of logs have all
/// kinds of files, so only those count that begin with operations.
fn among_logs(paths: &[PathBuf], logs: &BTreeSet<String>) -> Vec<RecordingFiles> {
    // The search for logs has read each path, so an error means that it has no recording.
    let found =
        paths.chunks(1).filter_map(|path| formats::directory::find(path, &mut |_| Ok(())).ok());
    let is_history = |files: &RecordingFiles| {
        !logs.contains(&files.name())
            && files.paths().any(|path| path.is_file() && file_kinds::is_recording(path))
    };
    found.flat_map(|found| found.recordings).filter(is_history).collect()
}

fn histories(plan: &Plan, paths: &[PathBuf]) -> Result<Found, Failure> {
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
    let found = formats::directory::find(paths, &mut go_on);
    if let Some(reason) = stopped {
        return Err(Failure::new(
            Kind::Stopped,
            format!("{}: nothing was judged", plan.why_stopped(reason, false)),
        ));
    }
    let mut found = found.map_err(|error| Failure::new(Kind::File, error.to_string()))?;
    if found.recordings.is_empty() {
        // With a protocol, there are logs to check.
        return if plan.protocol.is_some() { Ok(found) } else { Err(nothing(&found)) };
    }
    if plan.is_separate && !found.recordings[0].parts().is_empty() {
        found.recordings = found.recordings[0].parts().to_vec();
    }
    found.recordings.iter_mut().for_each(|files| files.strip_prefix(&plan.hidden_folder));
    let (witness, report) = (&plan.args.witness, &plan.args.reports.report);
    for path in witness.iter().chain(report) {
        found.recordings.iter().try_for_each(|files| refuse_input(path, files))?;
    }
    let rule = match found.recordings.len() {
        2.. if plan.protocol.is_some() => {
            "--protocol is for the logs and the history of a single run"
        }
        2.. if witness.is_some() => "--witness is for a single recording",
        2.. if plan.is_served => "only one recording can be opened",
        _ => return Ok(found),
    };
    let message = format!("{rule}, but there are {}", found.recordings.len());
    Err(Failure::new(Kind::Usage, message).hint("name the file of one of them"))
}

/// Returns where the history of the clients is: in the directory of a recording, or in named files with operations.
fn beside_logs(plan: &Plan, found: &conformance::Found) -> Vec<PathBuf> {
    let is_recording = |path: &&PathBuf| {
        ["history.jsonl", "history.jsonl.gz"].iter().any(|name| path.join(name).is_file())
    };
    // A pattern such as `*.log*` also names rotated files in which nothing happens.
    let is_quiet_log = |file: &conformance::File| {
        file.is_named_like_a_log()
            && file.text().is_ok_and(|text| !text.beginning().contains(":invoke"))
    };
    let named = found.named().filter(|(file, is_log)| {
        !is_log && !is_quiet_log(file) || has_operations(file) && plan.paths.contains(&file.path)
    });
    plan.paths
        .iter()
        .filter(is_recording)
        .chain(named.map(|(file, _)| &file.path))
        .cloned()
        .collect()
}

fn has_operations(file: &conformance::File) -> bool {
    file.text().is_ok_and(|text| text.beginning().contains("\"process\""))
}

/// Fails if the user has named a file that is no log. The caller knows that it is no history either.
pub(super) fn refuse_other_files((protocol, found): &Logs) -> Result<(), Failure> {
    let other = found.iter().flat_map(|found| found.named()).find(|(_, is_log)| !is_log);
    other.map_or(Ok(()), |(file, _)| Err(no_logs(*protocol, &[file.name.clone().into()])))
}

fn no_logs(protocol: &dyn Listed, paths: &[PathBuf]) -> Failure {
    let names: Vec<_> = paths.iter().map(|path| path.display().to_string()).collect();
    let message =
        format!("{}: found no log of {} in a known format", names.join(", "), protocol.name());
    let formats = Vec::from_iter(protocol.formats().iter().map(|format| format.name));
    let formats = format!("the formats are {}", formats.join(", "));
    Failure::new(Kind::File, message).hint(advice(paths).unwrap_or(formats))
}

/// Event lines do not say to which protocol they belong, so there may be several.
pub(super) fn protocols_with_logs(
    paths: &[PathBuf],
    stop: &(dyn Fn() -> bool + Sync),
) -> Vec<&'static str> {
    // Leaves out streams, which have been read already, and large trees of directories, such as stores of Jepsen.
    let paths = paths.iter().filter(|path| path.is_file() || path.join("run.json").is_file());
    let paths = Vec::from_iter(paths.cloned());
    let has_logs = |protocol: &&&dyn Listed| {
        conformance::Found::among(**protocol, &paths, stop)
            .is_ok_and(|found| found.logs().next().is_some())
    };
    conformance::PROTOCOLS.iter().filter(has_logs).map(|protocol| protocol.name()).collect()
}

/// Returns the advice to use `--protocol`, if there are logs of servers at some paths.
pub(super) fn advice(paths: &[PathBuf]) -> Option<String> {
    let paths = paths.to_vec();
    let began = Instant::now();
    // Advice is not worth reading a large history once more for each protocol.
    let search = move || protocols_with_logs(&paths, &|| began.elapsed() > ADVICE_TIME);
    let names = waiting::unless_interrupted(began, search)?;
    let names = names.join(" or --protocol ");
    (!names.is_empty()).then(|| {
        format!("there are logs of servers, which --protocol {names} checks against the model")
    })
}

/// Adds that advice to the failure to read a history.
pub(super) fn advised(plan: &Plan, failure: Failure) -> Failure {
    let applies = failure.kind == Kind::File && plan.protocol.is_none();
    Failure { hint: applies.then(|| advice(&plan.paths)).flatten().or(failure.hint), ..failure }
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
