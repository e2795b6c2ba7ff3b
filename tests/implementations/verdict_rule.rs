//! Exit code 0 rests on no option, delay, limit or retry. `broken_protocols.rs` has the rows for edited models.

#![cfg(unix)]

use std::path::Path;

use serde_json::Value;
use testing::slow_test_sample::part;

use super::earned_pass::{ADAPTERS, on};
use crate::common::neutral_options::{OF_BOTH, OF_CHECK, OF_MODELS};
use crate::common::options::in_help;
use crate::common::shell::shell;

const OF_ADAPTERS: &[&str] = &[
    "--export test.py --transcript lines.txt",
    "--answer-time 1ms",
    "--kit folder --answer-time 1ms",
];

/// These say what is checked: bounds, seeds, runs, the properties, and the network for liveness.
const MAY_WEAKEN: &str = "--scope --set --bug --seed --runs --run --skip --network --from --leader --surely --max-distance";
/// The first checks nothing, and the others only place the processes of `--processes`.
const NOT_RUN: &str = "--help --hosts --secret-file";

/// Commands with exit code 1, each with its adapter.
const FAULTY: [(&str, &str); 9] = [
    ("check", "one_stage.py runs"),
    ("check", "one_stage.py five"),
    ("check", "one_stage.py search"),
    ("check", "false_goal.py"),
    ("check --set elections=1", "false_goal.py"),
    ("check --set duplicates=1", "counts_twice.py"),
    ("check --set crashes=4", "hidden_by_duplicate.py"),
    ("simulate --runs 200", "one_stage.py runs"),
    ("simulate", "false_goal.py"),
];

fn exit_in(folder: &Path, command: &str, adapter: &str) -> i32 {
    let kit = concat!(env!("CARGO_MANIFEST_DIR"), "/kits/python");
    let line = format!(
        "A='{ADAPTERS}'; PYTHONPATH='{kit}' quorate {command} -- python3 -B \"$A\"/{adapter}"
    );
    shell(&line, folder).status.code().expect("an exit code")
}

fn exit(command: &str, adapter: &str) -> i32 {
    exit_in(tempfile::tempdir().expect("a directory").path(), command, adapter)
}

/// Returns the exit code on one thread, and the number of requests, if the one with this number is delayed.
fn delayed(command: &str, adapter: &str, number: u64, how: &str) -> (i32, u64) {
    let folder = tempfile::tempdir().expect("a directory");
    let adapter = format!("delayed.py {number} {how} \"$A\"/{adapter}");
    let code = exit_in(folder.path(), &format!("{command} --threads 1"), &adapter);
    (code, folder.path().join("count").metadata().map_or(0, |file| file.len()))
}

#[test]
fn the_tables_have_every_option() {
    let known =
        [OF_BOTH, OF_CHECK, OF_MODELS, OF_ADAPTERS, &[MAY_WEAKEN, NOT_RUN]].concat().join(" ");
    for (verb, option) in in_help(r"(?m)^ {2,6}(?:-\w, )?(--[a-z-]+)") {
        let is_known = known.split(' ').any(|word| word == option);
        assert!(is_known || !["check", "simulate"].contains(&&*verb), "{verb} {option}");
    }
}

#[test]
#[ignore = "slow"]
fn no_option_turns_the_violation_of_an_adapter_into_a_pass() {
    for (command, adapter) in FAULTY {
        assert_eq!(exit(command, adapter), 1, "{command} {adapter}");
    }
    for options in [OF_BOTH, OF_ADAPTERS, OF_CHECK].concat() {
        let takes_them =
            |command: &str| command.starts_with("check") || !OF_CHECK.contains(&options);
        let faulty = FAULTY.into_iter().filter(|(command, _)| takes_them(command));
        for (command, adapter) in part(faulty, 5, |one| (*one, options)) {
            let command = format!("{command} {options}");
            assert_ne!(exit(&command, adapter), 0, "{command} {adapter}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_delay_changes_no_verdict() {
    for (command, adapter) in &FAULTY[..4] {
        let (_, requests) = delayed(command, adapter, 0, "0");
        assert_eq!(delayed(command, adapter, requests / 2, "0.5").0, 1, "{adapter}");
    }
    assert_eq!(exit("check", "slow_start.py 0"), 1);
    assert_eq!(exit("check", "slow_answers.py 0"), 1);
    assert_ne!(exit("check --time-limit 1500ms", "slow_start.py 0.2"), 0);
    for verb in ["check", "simulate"] {
        assert_eq!(exit(&format!("{verb} --time-limit 1s"), "slow_answers.py 20"), 3, "{verb}");
    }
}

#[test]
#[ignore = "slow"]
fn a_limit_at_any_request_gives_no_pass() {
    for (command, points) in [("check", 12), ("simulate --runs 16 --set commands=1", 3)] {
        let (code, requests) = delayed(command, "one_stage.py", 0, "0");
        assert_eq!(code, 0, "{command}");
        for point in part(1..=points, 2, |point| (command, *point)) {
            let number = requests * point / points;
            let (options, how) = [("", "interrupt"), ("--time-limit 1s", "60")][point as usize % 2];
            let (code, _) = delayed(&format!("{command} {options}"), "one_stage.py", number, how);
            assert_eq!(code, 3, "{command}, {how} at {number} of {requests}");
        }
    }
}

#[test]
fn a_race_is_shown_although_it_does_not_always_recur() {
    for (mode, text) in
        [("error", "assertion failed"), ("die", "assertion failed"), ("inv", "`fine`")]
    {
        let (code, report) = on("simulate", "--runs 3000", &format!("race.py {mode}"));
        let is_reported = code == 1 || report["error"]["cause"] == "sporadic-failure";
        assert!(is_reported && report.to_string().contains(text), "{report}");
    }
}

#[test]
fn a_path_with_a_duplicate_ends_its_stage_in_all_outputs() {
    for (options, expected) in [("", 0), ("--unbounded-faults", 3)] {
        let folder = tempfile::tempdir().expect("a directory");
        let junit = folder.path().join("junit.xml");
        let (code, report) =
            on("check", &format!("{options} --junit '{}'", junit.display()), "counts_twice.py");
        assert_eq!(code, expected);
        for text in [report["outcome"].to_string(), std::fs::read_to_string(junit).expect("a file")]
        {
            assert!(text.contains("a duplicate violates `once`"), "{text}");
        }
    }
}

#[test]
fn servers_that_stop_after_several_values_are_suspected_unless_their_user_says_so() {
    let (code, report) = on("simulate", "--runs 24", "full_ring.py");
    assert_eq!(
        (code, &report["recovery"]["known_limits"]),
        (3, &Value::Object(Default::default()))
    );
    assert_eq!(on("simulate", "--runs 24 --skip progress", "full_ring.py").0, 0);
}

#[test]
fn advice_names_only_bounds_that_can_be_lowered() {
    let command = "quorate check --set crashes=0 --max-states 2 -- python3 -B timer_name.py";
    let text = shell(command, Path::new(ADAPTERS)).stdout;
    assert!(text.contains("`stale=0`") && !text.contains("crashes=0`"), "{text}");
    assert!(!text.contains("heartbeats=0"), "{text}");
}
