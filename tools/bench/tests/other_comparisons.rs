//! Tests the comparisons that an option selects instead of the suite.

use std::path::Path;

use serde_json::Value;

use crate::{ROOT, json, run};

/// Returns the report for arguments that spaces separate, and asserts that the exit code is 0.
fn report(arguments: &str) -> Value {
    let (code, report) =
        json(&Vec::from_iter(["--format", "json"].into_iter().chain(arguments.split(' '))));
    assert_eq!(code, 0, "{report}");
    report
}

#[test]
fn a_protocol_is_measured_with_each_exhaustive_engine() {
    let report = report("--protocol raft --scope small --runs 1 --threads 1");
    let engines = report["models"][0]["engines"].as_array().expect("a list");
    assert_eq!(engines.len(), 3);
    for engine in engines {
        assert_eq!(engine["error"], Value::Null, "{engine}");
        assert!(engine["ratio_to_stateright_bfs"].is_number(), "{engine}");
    }
}

#[test]
fn the_four_ways_to_store_states_find_the_same_number() {
    let report =
        report("--scale --protocol raft --scope small --set terms=1 --memory-limit 1GiB --runs 1");
    let ways = report["ways"].as_array().expect("a list of ways");
    assert_eq!(
        Vec::from_iter(ways.iter().map(|way| &way["way"])),
        ["memory", "checkpoint", "disk", "processes"]
    );
    let (_, check) =
        json(&["check", "raft", "--scope", "small", "--set", "terms=1", "--format", "json"]);
    for (way, is_on_disk) in ways.iter().zip([false, true, true, false]) {
        assert!(way["speed"]["median"].is_number(), "{way}");
        assert_eq!(way["runs"][0]["distinct_states"], check["distinct_states"], "{way}");
        assert_eq!(way["runs"][0]["disk_bytes"] != 0, is_on_disk, "{way}");
    }
}

#[test]
fn real_code_is_compared_with_a_model_at_equal_sizes() {
    let report = report(
        "--protocol raft --runs 1 --max-states 300 --set crashes=0 -- python3 -B examples/small_raft_adapter.py",
    );
    for subject in ["model", "implementation"] {
        assert!(report[subject][0]["distinct_states"].as_u64() >= Some(300), "{report}");
    }
    assert!(report["speed"]["median"].as_f64() > Some(0.0), "{report}");
}

#[test]
fn a_simulation_is_compared_with_a_bare_loop() {
    let report = report(
        "--simulation --runs 1 --set commands=1 --set crashes=0 -- python3 -B tests/implementations/adapters/deaf.py",
    );
    assert!(report["speed"]["median"].as_f64() > Some(0.0), "{report}");
}

#[test]
fn random_runs_have_a_result_for_each_bug_and_search() {
    let report = report("--simulation --protocol byzantine-generals --runs 1 --time-limit 100ms");
    let lengths = ["/steps_per_second", "/bugs", "/bugs/0/1"]
        .map(|field| report["protocols"][0].pointer(field)?.as_array().map(Vec::len));
    assert_eq!(lengths, [3, 5, 3].map(Some));
}

#[test]
fn unbounded_faults_are_measured_beside_a_bounded_search() {
    let bounded =
        ["--protocol", "basic-paxos", "--scope", "small", "--runs", "1", "--format", "json"];
    let (code, report) =
        json(&[&bounded[..], &["--unbounded-faults", "basic-paxos --scope small"]].concat());
    let set_states = [0, 1].map(|row| report["checks"][row]["runs"][0]["set_states"].as_u64());
    assert_eq!((code, set_states), (0, [None, Some(207)]));
}

#[test]
fn isolation_levels_are_measured_beside_others() {
    let report = report("--isolation --quick");
    for (index, beside) in [(0, "commit order"), (3, "all levels")] {
        let line = &report["lines"][index];
        assert!(line["beside"] == beside && line["time_ratio"]["median"].is_f64(), "{report}");
    }
}

#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn the_speed_of_each_deterministic_system_is_measured() {
    let report = report("--deterministic --quick");
    let lines = report["lines"].as_array().expect("a list");
    assert_eq!(lines.len(), 3, "{report}");
    assert!(lines.iter().all(|line| line["speed"]["median"].as_f64() > Some(0.0)), "{report}");
}

#[test]
fn wrong_options_end_with_exit_code_2() {
    for arguments in [
        &["--scope", "x"][..],
        &["--runs", "0"],
        &["--only", "x"],
        &["--quick", "--threads", "2"],
        &["workload", "x"],
    ] {
        assert_eq!(run(arguments, Path::new(ROOT)).status.code(), Some(2), "{arguments:?}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn ctrl_c_ends_the_comparisons_with_the_results_so_far() {
    use std::process::{Command, Stdio};

    let mut bench = Command::new(crate::PROGRAM)
        .args(["--only", "scaling", "--format", "json"])
        .stdout(Stdio::piped())
        .spawn()
        .expect("the comparison begins");
    testing::signals::interrupt(&mut bench);
    let output = bench.wait_with_output().expect("it ends");
    assert_eq!(output.status.code(), Some(3));
    let report: Value = serde_json::from_slice(&output.stdout).expect("a report");
    assert_eq!(report["interrupted"], true);
    let runs = report["models"][0]["engines"][0]["runs"].as_array().expect("a list");
    assert!(runs.is_empty(), "no run can finish before the interrupt");
}
