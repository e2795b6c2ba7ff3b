//! Checks that limits on time and memory hold. The limit on memory holds even if nobody sets it.

#![cfg(target_os = "linux")]

use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::common;
use crate::common::long_running_inputs::{LONG_CHECK, write_hard_recording};

const JSON: [&str; 2] = ["--format", "json"];

/// Limit on the address space for `ulimit -v`, in units of 1,024 bytes: about 600 MB.
const FEW: &str = "600000";

/// Time that a program may take beyond its limit in these tests. The promised time is shorter, but a busy
/// machine starts programs late.
const SLACK: Duration = Duration::from_secs(5);

/// Runs a program with little address space, and returns its exit code and its report. Panics if there is no
/// report: a program that needs more memory aborts without one.
fn confined(limit: &str, program: &Path, arguments: &[&str], folder: &Path) -> (i32, Value) {
    let output = Command::new("sh")
        .args(["-c", "ulimit -v \"$0\" && exec \"$@\"", limit])
        .arg(program)
        .args(arguments)
        .args(JSON)
        .current_dir(folder)
        .output()
        .expect("a shell");
    let report = serde_json::from_slice(&output.stdout);
    (
        output.status.code().unwrap_or(-1),
        report.unwrap_or_else(|error| panic!("{error}: {output:?}")),
    )
}

#[test]
#[ignore = "slow"]
fn validate_ends_within_the_available_memory() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    write_hard_recording(&folder.path().join("hard.jsonl"));
    let validate = ["validate", "hard.jsonl", "--time-limit", "60s"];
    let (code, report) = confined(FEW, &common::quorate(), &validate, folder.path());
    assert_eq!((code, &report["reason"]), (3, &"memory".into()), "{report}");
    assert!(report["memory_limit_bytes"].as_u64() < Some(600_000 * 1024), "{report}");
}

#[test]
#[ignore = "slow"]
fn check_ends_within_the_available_memory() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    // Each thread takes addresses, so the result must not depend on the cores of this machine.
    let check = [&LONG_CHECK[..], &["--time-limit", "60s", "--threads", "16"]].concat();
    let (code, report) = confined(FEW, &common::example("own_registry"), &check, folder.path());
    assert_eq!((code, &report["limit_reached"]), (3, &"memory-limit".into()), "{report}");
    assert!(report["memory_limit_bytes"].as_u64() < Some(600_000 * 1024), "{report}");
}

#[test]
#[ignore = "slow"]
fn a_search_on_disk_reserves_no_addresses_that_it_lacks() {
    let check = ["check", "raft", "--scope", "large", "--disk", "saved", "--threads", "64"];
    // A reservation of 64 MiB does harm only if it nearly fills the limit, so the limits span that range.
    for (limit, threads) in (270_000..).step_by(10_000).zip([8, 8, 8, 9, 9, 9, 10]) {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let (code, report) =
            confined(&limit.to_string(), &common::quorate(), &check, folder.path());
        assert_eq!(report["threads"], threads, "{report}");
        assert_eq!((code, &report["limit_reached"]), (3, &"memory-limit".into()), "{report}");
    }
}

#[test]
fn validate_and_check_end_at_their_time_limit() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let hard = folder.path().join("hard.jsonl");
    write_hard_recording(&hard);
    let hard = hard.to_str().expect("a path");
    let limit = ["--time-limit", "500ms"];
    let began = Instant::now();
    let (code, report) =
        common::json(&common::quorate(), &[&["validate", hard], &limit[..], &JSON].concat());
    assert!(began.elapsed() < SLACK, "{:?}", began.elapsed());
    assert_eq!((code, &report["reason"]), (3, &"time".into()), "{report}");

    let program = common::example("own_registry");
    let began = Instant::now();
    let (code, report) = common::json(&program, &[&LONG_CHECK[..], &limit, &JSON].concat());
    assert!(began.elapsed() < SLACK, "{:?}", began.elapsed());
    assert_eq!((code, &report["limit_reached"]), (3, &"time-limit".into()), "{report}");
}

/// For each reader, the beginning of a file and the text that follows again and again.
const ENDLESS: [(&str, &str); 7] = [
    ("", r#"{"process":0,"f":"write","type":"ok","invoke":0,"return":1,"value":1}"#),
    ("[", r#"{"process":0,"f":"write","type":"ok","invoke":0,"return":1,"value":1},"#),
    ("process,f,value,type,invoke,return\n", "0,write,1,ok,0,1"),
    (
        "",
        "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}",
    ),
    ("", "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1"),
    (
        "",
        "{:process 0, :type :invoke, :f :put, :key \"k\", :value \"v\"}\n{:process 0, :type :ok, :f :put, :key \"k\", :value \"v\"}",
    ),
    ("", "w(1,1,0,0)"),
];

#[test]
#[ignore = "slow"]
fn every_reader_keeps_both_limits_behind_gzip() {
    let script = r#"(printf %s "$1"; yes "$2") | gzip -1 | (ulimit -v $4; exec "$0" validate - --format json $3)"#;
    for (first, rest) in ENDLESS {
        for (limit, space, reason) in
            [("--memory-limit 50MB", "400000", "memory"), ("--time-limit 1ms", "unlimited", "time")]
        {
            let (began, mut shell) = (Instant::now(), Command::new("sh"));
            let output = shell
                .args(["-c", script])
                .arg(common::quorate())
                .args([first, rest, limit, space])
                .output()
                .expect("a shell");
            let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
            assert!(
                output.status.code() == Some(3) && report["reason"] == reason,
                "{rest}: {output:?}"
            );
            assert!(reason == "memory" || began.elapsed() < SLACK, "{rest}");
        }
    }
}

/// Number of operations with which a quadratic phase takes far longer than [`SLACK`].
const MANY: usize = 300_000;

/// Writes a correct history in which three operations overlap.
fn write_history(file: &Path, operations: impl Iterator<Item = Value>) {
    let line = |(index, mut operation): (usize, Value)| {
        (operation["process"], operation["type"]) = (json!(index % 5), json!("ok"));
        (operation["invoke"], operation["return"]) = (json!(10 * index), json!(10 * index + 25));
        format!("{operation}\n")
    };
    std::fs::write(file, String::from_iter(operations.enumerate().map(line)))
        .expect("it is written");
}

/// Returns a function that changes an object, with its values, and a last operation that observes the result.
fn growing(object: &str) -> (&'static str, Vec<Value>, Value) {
    let numbers = Vec::from_iter((0..MANY).map(|index| json!(index % 3)));
    let words = Vec::from_iter(numbers.iter().map(|number| format!("x{number} ")));
    let last = |function: &str, result: Value| json!({"f": function, "result": result});
    let steps = |name: &str| Vec::from_iter((0..MANY).map(|index| json!([[name, 0, index]])));
    match object {
        "register" => ("write", numbers, last("read", json!(2))),
        "counter" => ("add", numbers, last("read", json!(MANY))),
        "set" => (
            "add",
            (0..MANY).map(Value::from).collect(),
            last("read", json!(Vec::from_iter(0..MANY))),
        ),
        "log" => ("append", numbers.clone(), last("read", json!(numbers))),
        "kv" => (
            "append",
            words.iter().map(|word| json!(word)).collect(),
            last("get", json!(words.concat())),
        ),
        "queue" => ("enqueue", numbers, last("dequeue", json!(0))),
        "stack" => ("push", numbers, last("pop", json!(2))),
        "priority-queue" => {
            ("insert", (0..MANY).map(Value::from).collect(), last("delete-min", json!(0)))
        }
        "list-append" => (
            "txn",
            steps("append"),
            json!({"f": "txn", "value": [["r", 0, Vec::from_iter(0..MANY)]]}),
        ),
        _ => ("txn", steps("w"), json!({"f": "txn", "value": [["r", 0, MANY - 1]]})),
    }
}

fn assert_keeps_limits(folder: &Path, object: &str) {
    for limits in [["--time-limit", "2s"], ["--memory-limit", "150MB"]] {
        let began = Instant::now();
        let arguments =
            [&["validate", "history.jsonl"][..], &limits, &["--explain-time", "0s"]].concat();
        let (code, report) = confined(FEW, &common::quorate(), &arguments, folder);
        assert!(code == 0 || code == 3, "{object}: {report}");
        let is_timely =
            limits[0] != "--time-limit" || began.elapsed() < Duration::from_secs(2) + SLACK;
        assert!(is_timely, "{object}: {:?}", began.elapsed());
    }
}

#[test]
#[ignore = "slow"]
fn thorough_every_object_keeps_both_limits() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let file = folder.path().join("history.jsonl");
    let objects = "register counter set log kv queue stack priority-queue list-append rw-register";
    for object in objects.split(' ') {
        let (function, values, last) = growing(object);
        let changes = values.into_iter().map(|value| json!({"f": function, "value": value}));
        write_history(&file, changes.chain([last]));
        assert_keeps_limits(folder.path(), object);
    }
    write_history(
        &file,
        (0..MANY)
            .map(|index| json!({"key": index % 5, "f": (["acquire", "release"][index / 5 % 2])})),
    );
    assert_keeps_limits(folder.path(), "lock");
}

#[test]
#[ignore = "slow"]
fn a_long_log_is_judged_within_the_limits() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let appends = (0..MANY).map(|index| json!({"f": "append", "value": index, "result": index}));
    write_history(&folder.path().join("history.jsonl"), appends);
    assert_keeps_limits(folder.path(), "log");
}
