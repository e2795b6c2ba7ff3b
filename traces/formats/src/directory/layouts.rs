//! Recognises the directories in which tools store one run, by the names of their files.

use std::path::{Path, PathBuf};

use base::sort::SharedSort;

use super::own_test::histories_of_test;
use crate::error::{Error, Problem};

/// Endings of the names of files that can be recordings.
const ENDINGS: [&str; 8] = ["jsonl", "ndjson", "json", "edn", "log", "txt", "csv", "tsv"];

/// Names of the files that `quorate record` writes.
pub(super) const RECORDED: [&str; 4] = ["history.jsonl", "faults.jsonl", CALLS, WATCHES];

pub(super) const WATCHES: &str = "watches.jsonl";

/// Name of the file to which `quorate record` writes the calls of writes before they return. The recorder
/// deletes this file at the end, unless the recorder is killed.
pub(super) const CALLS: &str = "calls.jsonl";

/// Name of the file with the options of `quorate record`.
pub(super) const RUN: &str = "run.json";

/// Marks a run with the user's own test. Its history has the test's clock, and so is read without the faults.
const LOG_OF_TEST: &str = "test/log";

/// The file in which `quorate record` keeps what the servers did, and which has no operations.
pub(super) const SERVERS: &str = "servers.jsonl";

/// Names of the files of a Jepsen test that contain its history. Only the first existing one is read.
const HISTORIES: [&str; 3] = ["history.edn", "history.txt", LOG];

/// Name of the log of a Jepsen test.
pub(super) const LOG: &str = "jepsen.log";

/// Name of the file with Jepsen's own verdict.
pub(super) const RESULTS: &str = "results.edn";

/// Names of the files of a Jepsen test that contain no history that can be read.
const BESIDE_HISTORIES: [&str; 3] = [RESULTS, "test.fressian", "test.jepsen"];

/// Names of Jepsen's links to the last run.
const LINKS: [&str; 2] = ["latest", "current"];

/// Names of the files for each client in a report of etcd's robustness tests: events from watches, and
/// requests.
const REPORTED: [&str; 2] = ["watch.json", "operations.json"];

/// The tool that has written a directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Tool {
    Recorder,
    Etcd,
    Jepsen,
}

impl Tool {
    /// Whether the tool writes a file with this name.
    pub fn writes(self, name: &str) -> bool {
        match self {
            Tool::Recorder => RECORDED.contains(&name) || name == RUN,
            Tool::Etcd => REPORTED.contains(&name),
            Tool::Jepsen => HISTORIES.contains(&name) || BESIDE_HISTORIES.contains(&name),
        }
    }
}

/// One run of a tool.
#[derive(Debug)]
pub(super) struct Run {
    pub tool: Tool,
    /// The files with the history, in reading order. Empty if the run has written no history.
    pub files: Vec<PathBuf>,
    /// Whether the directory shows that no other file belongs to the history.
    pub is_whole: bool,
}

/// Returns the run in a directory with these entries, if there is one.
pub(super) fn run(directory: &Path, entries: &[PathBuf]) -> Option<Run> {
    if there(directory, RECORDED[0]).is_some() {
        let files = RECORDED.iter().filter_map(|name| there(directory, name)).collect();
        return Some(Run {
            tool: Tool::Recorder,
            files,
            is_whole: there(directory, RUN).is_some(),
        });
    }
    if there(directory, RUN).is_some() && there(directory, LOG_OF_TEST).is_some() {
        let files = histories_of_test(directory).iter().map(|part| directory.join(part)).collect();
        return Some(Run { tool: Tool::Recorder, files, is_whole: true });
    }
    if let Some(files) = reported(entries) {
        return Some(Run { tool: Tool::Etcd, files, is_whole: true });
    }
    let own = entries.iter().filter(|path| Tool::Jepsen.writes(plain_name(path))).count();
    let history = HISTORIES.iter().find_map(|name| there(directory, name));
    let is_whole = own > 1 || is_link_name(directory) || is_named_by_time(directory);
    let is_alone = || entries.iter().filter(|path| has_ending_of_recording(path)).count() <= own;
    (own > 0 && (is_whole || is_alone())).then(|| Run {
        tool: Tool::Jepsen,
        files: Vec::from_iter(history),
        is_whole,
    })
}

/// Returns the files of a report of etcd's robustness tests, with the clients in the order of their numbers.
fn reported(entries: &[PathBuf]) -> Option<Vec<PathBuf>> {
    let mut clients: Vec<(u64, &PathBuf)> =
        entries.iter().filter_map(|path| Some((client_number(path)?, path))).collect();
    clients.sort_cold_by_key(|client| *client);
    clients.iter().find_map(|(_, path)| there(path, REPORTED[1]))?;
    let files = clients.iter().flat_map(|(_, path)| REPORTED.map(|name| there(path, name)));
    Some(files.flatten().collect())
}

/// Returns the path of a file, and for a `history.jsonl` also that of the `calls.jsonl` beside it, if there is one.
pub(super) fn with_calls(path: &Path) -> Vec<PathBuf> {
    let calls = path.parent().and_then(|directory| there(directory, CALLS));
    [path.to_owned()].into_iter().chain(calls.filter(|_| plain_name(path) == RECORDED[0])).collect()
}

/// Returns the error for the directory `name`, which contains no recording.
pub(super) fn no_recording(name: &str) -> Error {
    let known = ENDINGS.map(|ending| format!("*.{ending}")).join(", ");
    Problem::EmptyDirectory { known }.at(0).in_file(name)
}

/// Whether a file has the events that a client of etcd received from watches.
pub(super) fn is_watch(path: &Path) -> bool {
    plain_name(path) == REPORTED[0] && path.parent().and_then(client_number).is_some()
}

/// Returns N for a path that ends with `client-N`.
pub(super) fn client_number(path: &Path) -> Option<u64> {
    plain_name(path).strip_prefix("client-")?.parse().ok()
}

/// Whether a directory has the name of one of Jepsen's links to the last run.
pub(super) fn is_link_name(path: &Path) -> bool {
    LINKS.contains(&plain_name(path))
}

/// Whether the name of a directory begins like `20260101T100000`, as Jepsen names its runs.
pub(super) fn is_named_by_time(directory: &Path) -> bool {
    let (day, time) = plain_name(directory).split_once('T').unwrap_or_default();
    day.len() == 8 && day.parse::<u32>().is_ok() && time.starts_with(|c: char| c.is_ascii_digit())
}

/// Returns the name of a file without `.gz`.
pub(super) fn plain_name(path: &Path) -> &str {
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    name.strip_suffix(".gz").unwrap_or(name)
}

/// Returns the path of the file with this name, plain or compressed, if it exists.
pub(super) fn there(directory: &Path, name: &str) -> Option<PathBuf> {
    let compressed = format!("{name}.gz");
    [name, &compressed].map(|name| directory.join(name)).into_iter().find(|path| path.is_file())
}

/// Whether the name of a file, without `.gz`, has one of these endings.
pub(super) fn has_ending(path: &Path, endings: &[&str]) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let ending = name.strip_suffix(".gz").unwrap_or(&name).rsplit_once('.');
    ending.is_some_and(|(_, ending)| endings.iter().any(|known| known.eq_ignore_ascii_case(ending)))
}

/// Whether a file can be a recording, according to its name.
pub(super) fn has_ending_of_recording(path: &Path) -> bool {
    has_ending(path, &ENDINGS)
}
