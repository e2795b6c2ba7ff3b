//! Checks that limits on time and memory hold. The limit on memory holds even if nobody sets it.

#![cfg(target_os = "linux")]

use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use serde_json::Value;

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
