//! Tests the command `check` with `--scope all`.

use serde_json::Value;
use testing::slow_test_sample;

use crate::common;

/// Checks every scope of a protocol. Returns the exit code and the whole output.
fn check(arguments: &[&str], directory: &std::path::Path) -> (Option<i32>, String) {
    let arguments = [&["check"], arguments, &["--scope", "all"]].concat();
    let output = common::run(&common::quorate(), &arguments, directory);
    let text = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8(text).expect("text"))
}

#[test]
#[ignore = "slow"]
fn every_scope_holds_and_the_report_says_what_was_covered() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let cases = [
        ("gossip", "fanout 1/2, writes 0/1/2, deletes 0/1/2"),
        ("basic-paxos", "proposers 2/3, learners 0/1, numbers 2/3/4/9"),
    ];
    // Basic Paxos has a thousand times as many states as gossip, so only about one in four runs of this test
    // checks it.
    let is_selected = |(protocol, _): &(&str, &str)| {
        *protocol == "gossip" || slow_test_sample::selects(&("all scopes", protocol), 4)
    };
    for (protocol, covered) in cases.into_iter().filter(is_selected) {
        let (code, text) = check(&[protocol], directory.path());
        assert_eq!(code, Some(0), "{text}");
        let lines = text.lines().filter(|line| line.contains("  holds, ")).count();
        assert!(text.contains(&format!("every property holds in all {lines} scopes")), "{text}");
        assert!(text.contains(covered), "{text}");
    }
}

#[test]
fn the_first_violation_ends_the_search_and_is_shown() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let bug = ["raft", "--bug", "truncates-always", "--save", "found.json"];
    let (code, text) = check(&bug, directory.path());
    assert_eq!(code, Some(1), "{text}");
    let rows: Vec<String> =
        text.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    let has_row = |start: &str| rows.iter().any(|row| row.starts_with(start));
    assert!(has_row("small violated, 9,042 states"), "{text}");
    assert!(!has_row("default "), "{text}");
    // The scope `late-answer` begins with fixed events that need a complete log. With the bug, the log is
    // truncated, so these events are impossible.
    assert!(has_row("late-answer not explored: these bounds are impossible"), "{text}");
    assert!(text.contains("S3 (step 8) has the commit index 1"), "{text}");
    let replayed = common::run(&common::quorate(), &["replay", "found.json"], directory.path());
    assert_eq!(replayed.status.code(), Some(1));
}

#[test]
fn a_scope_cut_by_a_limit_makes_the_verdict_inconclusive() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let cut = ["basic-paxos", "--max-depth", "4", "--format", "json", "--junit", "report.xml"];
    let (code, text) = check(&cut, directory.path());
    let report: Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!((code, &report["verdict"]), (Some(3), &Value::from("inconclusive")));
    let scopes = report["scopes"].as_array().expect("a list");
    assert!(scopes.len() > 10 && scopes.iter().all(|scope| scope["distinct_states"] != 0));
    assert_eq!(report["impossible"], Value::Array(Vec::new()));
    let junit = std::fs::read_to_string(directory.path().join("report.xml")).expect("a report");
    assert_eq!(junit.matches("<testsuite ").count(), scopes.len() + 1, "one for the random runs");
}

#[test]
fn an_example_needs_a_single_scope() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let (code, text) = check(&["raft", "--example", "a leader is elected"], directory.path());
    assert_eq!(code, Some(2), "{text}");
    assert!(text.contains("--example needs one scope"), "{text}");
}
