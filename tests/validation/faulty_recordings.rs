//! Shows that no option of `validate` lets a faulty recording pass, unless it asks another question.

#![cfg(unix)]

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::Value;
use tempfile::TempDir;

use crate::common::options::in_help;
use crate::common::shell::shell;
use crate::common::{quorate, run};

/// The arguments for each faulty recording. `inputs` makes the files without a folder.
const FAULTY: &[&str] = &[
    "kv.jsonl",
    "set.jsonl",
    "queue.jsonl",
    "recordings/crlf.txt",
    "recordings/faulty/failed-cas.jsonl",
    "recordings/micro-ops-two.edn",
    "recordings/transactions/later-reads-disagree.edn",
    "recordings/isolation/10-plume-text.txt",
    "recordings/faulty/etcd-long-fork.json",
    "recordings/guarantees/report-revision",
    "recordings/guarantees/report-watch",
    "recordings/store-root",
    "beside-logs",
    "beside-logs.tar",
    "--protocol raft recordings/faulty/kraft-two-leaders",
    "--protocol raft logs/raft-rs-vote-not-persisted.ndjson.gz",
    "--protocol raft logs/made-up/11-steady-wal-differs-control",
    "--protocol zab logs/zookeeper-gap",
];

/// Options that leave the verdict as it is. Every run also has `--format`.
const NEUTRAL: &[&str] = &["--explain-time 1ns", "--report page.html --junit junit.xml"];

/// Options that ask for as much or more. Where they do not fit a recording, they are an error.
const NO_WEAKER: &[&str] = &[
    "--separately",
    "--witness order.json",
    "--protocol raft --complete",
    "--object kv",
    "--object transactions",
    "--level linearizable",
    "--level strict-serializable",
    "--assume linearizable-keys",
];

const LIMITS: [&str; 2] = ["--time-limit", "--memory-limit"];

/// Options that say what a file means, so that it may be a correct recording after all.
const MEANINGS: &[&str] = &[
    "--input-format",
    "--nil-read",
    "--failed-cas",
    "--put-returns",
    "--op-numbers",
    "--field",
    "--outcome",
    "--initial",
    "--any-initial",
    "--keys",
    "--clock",
];

fn inputs() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let root = env!("CARGO_MANIFEST_DIR");
    let script = format!(
        "ln -s '{root}/tests/recordings' .; ln -s '{root}/traces/conformance/data' logs
        for object in kv set queue; do
            quorate generate --object $object --operations 40 --violation stale > $object.jsonl
        done
        cp -r logs/made-up/00-control-etcd-log beside-logs
        cp recordings/not-fresh-keys.edn beside-logs/history.edn
        tar cf beside-logs.tar beside-logs"
    );
    assert_eq!(shell(&script, folder.path()).stderr, "");
    folder
}

/// Returns the exit code and the report, and asserts that neither is a pass.
fn no_pass(recording: &str, options: &str, folder: &Path) -> (i32, Value) {
    // An option must not be repeated.
    let repeated = if recording.contains("--protocol") { "--protocol raft" } else { "" };
    let command = format!("validate --format json {recording} {}", options.replace(repeated, ""));
    let output = run(&quorate(), &Vec::from_iter(command.split_whitespace()), folder);
    let report: Value = serde_json::from_slice(&output.stdout).expect(&command);
    let passes = ["holds", "linearizable", "kept"].iter().any(|word| report["verdict"] == *word);
    assert!(!output.status.success() && !passes, "{command}: {report}");
    assert_ne!(report["error"]["kind"], "internal", "{command}: {report}");
    (output.status.code().unwrap(), report)
}

#[test]
fn each_option_is_classified() {
    let all = [NEUTRAL, NO_WEAKER, &LIMITS, MEANINGS, &["--format"]].concat().join(" ");
    let classified = BTreeSet::from_iter(all.split(' ').filter(|word| word.starts_with("--")));
    let help = in_help("(?m)^ {2,6}(?:-[a-zA-Z], )?(--[a-z-]+)");
    let offered = help.iter().filter(|(verb, option)| verb == "validate" && option != "--help");
    assert_eq!(BTreeSet::from_iter(offered.map(|(_, option)| &**option)), classified);
}

#[test]
fn no_option_turns_a_violation_into_a_pass() {
    let folder = inputs();
    for recording in FAULTY {
        for options in NEUTRAL {
            assert_eq!(no_pass(recording, options, folder.path()).0, 1, "{recording} {options}");
        }
        for options in NO_WEAKER {
            no_pass(recording, options, folder.path());
        }
    }
    assert_eq!(no_pass("beside-logs", "--protocol raft", folder.path()).0, 1);
}

/// The limits are parts of what the whole check takes, so that they strike within it on any machine.
#[test]
fn no_limit_turns_a_violation_into_a_pass() {
    let folder = inputs();
    let [time, memory] = LIMITS;
    for recording in FAULTY {
        let (code, whole) = no_pass(recording, "", folder.path());
        assert_eq!(code, 1, "{recording}");
        let nanos = (whole["seconds"].as_f64().unwrap() * 1e9) as u64;
        let bytes = whole["peak_memory_bytes"].as_u64().unwrap();
        let times = [0, nanos / 2, nanos, nanos * 2, nanos * 4]
            .map(|most| format!("{time} {}ns", most + 1));
        let sizes = [70, 90, 97].map(|percent| format!("{memory} {}", bytes * percent / 100));
        for limit in times.iter().chain(&sizes) {
            let (code, report) = no_pass(recording, limit, folder.path());
            assert!(code == 1 || code == 3, "{recording} {limit}: {report}");
        }
    }
}

#[test]
fn a_correct_recording_does_not_stand_for_one_that_was_not_read() {
    let folder = inputs();
    shell("mkfifo silent.jsonl", folder.path());
    let files = "--separately recordings/nil-read.edn silent.jsonl";
    let (code, report) = no_pass(files, "--time-limit 500ms", folder.path());
    assert_eq!((code, &report["verdict"]), (3, &"unknown".into()), "{report}");
}
