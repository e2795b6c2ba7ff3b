//! The kit under the test harness, with its environment variables.

use std::path::Path;
use std::process::Command;
use std::{env, thread};

use crate::toy::{self, Bug};
use crate::{assert_says, failure, few_runs, probe};

#[test]
#[ignore = "the other tests run this one"]
fn subject() {
    probe::run(few_runs(), async |_| println!("{{noise"));
    let bug = if env::var_os("BUG").is_some() { Bug::ReadsAtFollower } else { Bug::None };
    toy::run(bug, toy::options().reads().runs(if bug == Bug::None { 12 } else { 1000 }));
}

/// Runs `subject` as a test of `package`, so that each caller has its own folder.
fn run_subject(package: &str, variables: &[(&str, &str)]) -> String {
    let mut command = Command::new(env::current_exe().unwrap());
    command.args(["runner::subject", "--ignored", "--nocapture", "--test-threads=1"]);
    let output =
        command.env("CARGO_PKG_NAME", package).envs(variables.iter().copied()).output().unwrap();
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[test]
fn counterexample_replays_until_it_is_repaired() {
    let report = run_subject("with space", &[("BUG", "1")]);
    assert_says(
        &report,
        &["linearizability", "counterexample.html", "under a debugger:", "1 failed"],
    );
    let line =
        shell_words::split(report.lines().find(|line| line.contains("QUORATE_REPLAY=")).unwrap())
            .unwrap();
    let replay = line[0].split_once('=').unwrap();
    assert!(replay.1.ends_with("kit.runner.subject-2"));
    assert!(Path::new(replay.1).join("counterexample.html").exists());
    assert_says(
        &run_subject("replay", &[replay, ("BUG", "1")]),
        &["→ {", "← {", "linearizability", "1 failed"],
    );
    assert_says(&run_subject("replay", &[replay]), &["→ {", "1 passed"]);
}

#[test]
fn environment_replaces_options() {
    let report = run_subject("options", &[("QUORATE_OPTIONS", "--runs=13 --threads 1 --seed '7'")]);
    assert_says(&report, &["in 13 runs", "seed 7", "1 passed"]);
}

#[test]
fn bad_variables_are_named() {
    for (variable, value, message) in [
        ("QUORATE_PROGRAM", "./missing", "docs/your-code.md says how to install it"),
        ("QUORATE_OPTIONS", "'", "QUORATE_OPTIONS ends within quotes"),
        ("QUORATE_REPLAY", "missing", "cannot read requests.jsonl"),
        ("QUORATE_ADAPTER", "yes", "must be a number"),
    ] {
        assert_says(&run_subject("variables", &[(variable, value)]), &[message, "1 failed"]);
    }
}

#[tokio::test]
async fn within_a_runtime() {
    assert_says(&probe::run(few_runs(), async |_| {}), &["no violation"]);
}

#[test]
fn in_another_thread() {
    let report = thread::spawn(|| failure(|| probe::run(few_runs(), async |_| {}))).join().unwrap();
    assert_says(&report, &["call `simulate` in the thread of the test"]);
}
