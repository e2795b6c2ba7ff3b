//! Tests searches of the tiny stores of `examples/planted_stores`, on machines that fail as real ones do.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use serde_json::{Value, json};

use crate::common::record_command::record;

const STORES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/planted_stores");

/// Options for short runs, in which most faults still meet a write.
const SHORT: &str = "--seconds 6 --clients 3 --rate 30";

/// The names that a loss can have in a run that is not looked at again.
const SIGNS_OF_A_LOSS: &str = "lost-write,stale-read,not-linearizable";

/// Returns the exit code and the report of a search of a store, which is correct if its `mistake` is empty.
fn search(store: &str, mistake: &str, options: &str) -> (i32, Value) {
    let folder = tempfile::tempdir().unwrap();
    let program = folder.path().join(store);
    let mut compiler = Command::new("cc");
    compiler.args(["-w", "-pthread", &format!("{STORES}/{store}.c"), "-o"]).arg(&program);
    assert!(compiler.status().unwrap().success());
    let nodes = if store == "replicas" { 3 } else { 1 };
    let options = format!("redis --search --nodes {nodes} {SHORT} {options} --node-command");
    let node = format!("{} {mistake}", program.display());
    let (code, report, _) = record(&Vec::from_iter(options.split(' ').chain([&*node])));
    (code, report)
}

/// Skipping the finding saves the time of shrinking.
fn assert_loses_data(store: &str, mistake: &str, options: &str) {
    let (_, report) = search(store, mistake, &format!("{options} --skip {SIGNS_OF_A_LOSS}"));
    let has_shown = |name| report["skipped"][name].as_u64() > Some(0);
    assert!(SIGNS_OF_A_LOSS.split(',').any(has_shown), "{mistake}: {report}");
}

#[test]
#[ignore = "starts live servers"]
fn a_finding_names_the_liberty_that_it_needs() {
    let (code, report) = search("log", "refuses-zero-tail", "--faults power-loss");
    let finding = &report["findings"][0];
    assert_eq!((code, &finding["liberties"]), (1, &json!(["zero-tail"])), "{report}");
    let without = format!("--faults power-loss --without zero-tail --runs {}", finding["run"]);
    let (code, report) = search("log", "refuses-zero-tail", &without);
    assert_eq!(code, 0, "{report}");
}

#[test]
#[ignore = "starts live servers"]
fn a_sync_covers_only_its_range_and_what_came_before_it() {
    for (store, mistake) in [
        ("group_commit", "counts-late-appends"),
        ("ranges", "syncs-wrong-page"),
        ("ranges", "trusts-dsync-of-header"),
    ] {
        assert_loses_data(store, mistake, "--faults power-loss --runs 2");
    }
}

#[test]
#[ignore = "starts live servers"]
fn a_server_may_stop_at_a_broken_disk_but_not_lose_data() {
    let (code, report) = search("log", "", "--faults disk-error --runs 2");
    let has_stopped = report["remarks"].to_string().contains("stopped after a fault of a disk");
    assert!(code == 0 && has_stopped, "{report}");
    assert_loses_data("log", "retries-sync", "--faults disk-error --runs 8");
    let (code, report) = search("replicas", "", "--faults corrupt --runs 2");
    assert!(code == 0 && report["faults"]["corrupt"].as_u64() > Some(0), "{report}");
    assert_loses_data("replicas", "trusts-majority", "--faults corrupt --runs 8");
}

#[test]
#[ignore = "starts live servers"]
fn a_command_that_fails_is_not_called_missing() {
    let node = "setpriv --reuid 1 true";
    let (code, report, _) = record(&["redis", "--deterministic", "--node-command", node]);
    let message = report["error"]["message"].to_string();
    assert!(code == 2 && message.contains("ended with exit code 127"), "{report}");
}
