//! Runs `drive` with real adapters: the examples in Python and for TiKV's `raft`, and broken ones.
//! `transcripts/9-drive.txt` has the texts of errors.

#![cfg(unix)]

use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::Value;
use testing::slow_test_sample::{is_everything, part};

use crate::common::shell::shell;

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples");

/// Returns the exit code and the report of `drive raft` with these arguments.
fn drive(arguments: &str, directory: &Path) -> (i32, Value) {
    let printed = shell(&format!("quorate drive raft --format json {arguments}"), directory);
    let report = serde_json::from_str(&printed.stdout);
    let report = report.unwrap_or_else(|error| panic!("{arguments}: {error}: {}", printed.stderr));
    (printed.status.code().expect("an exit code"), report)
}

fn python(mistake: &str) -> String {
    format!("python3 '{EXAMPLES}/small_raft_adapter.py' {mistake}")
}

/// Returns the number of steps and the first difference of a report.
fn failure(report: &Value) -> (usize, &str) {
    let steps = report["failure"]["steps"].as_array().map_or(0, Vec::len);
    (steps, report["failure"]["differences"][0]["sentence"].as_str().unwrap_or_default())
}

#[test]
fn the_python_example_answers_all_questions_within_the_promised_paths_and_steps() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let (code, report) =
        drive(&format!("--scope small --transcript t.txt -- {}", python("")), folder.path());
    assert_eq!((code, &report["questions"], &report["asked"]), (0, &267.into(), &267.into()));
    let transcript = std::fs::read_to_string(folder.path().join("t.txt")).expect("a transcript");
    let count = |text| transcript.matches(text).count();
    let (paths, lines) = (count(r#""do":"begin""#), count("→"));
    assert!(paths <= 100 && lines <= 1500, "{paths} paths, {lines} questions");
    assert_eq!(
        (&report["paths"]["same"], &report["paths"]["steps"]),
        (&paths.into(), &(lines - paths).into())
    );

    let page = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/json.md");
    let page = std::fs::read_to_string(page).expect("the page");
    for field in report.as_object().expect("an object").keys() {
        assert!(page.contains(&format!("`{field}`")), "`{field}` is not documented");
    }
}

#[test]
#[ignore = "slow"]
fn each_mistake_of_the_python_example_is_found_saved_replayed_and_exported() {
    let mistakes = [
        ("forgets-vote", "small", 3, "has `voted_for` = null, but the model has \"S"),
        ("votes-twice", "small", 3, "has `voted_for` = \"S"),
        ("counts-old-votes", "small", 4, "has `role` = \"leader\", but the model has"),
        ("truncates-always", "small", 6, "has `log` = [], but the model has [{"),
        ("obeys-old-leader", "small", 5, "but the model"),
        ("ignores-term-of-replies", "small", 7, "has `current_term` = 1, but the model has 2"),
        ("compares-length-only", "figure-8", 14, "has `voted_for` = "),
    ];
    let cheap = mistakes.into_iter().filter(|mistake| mistake.1 == "small" || is_everything());
    for (mistake, scope, most, words) in part(cheap, 3, |mistake| mistake.0) {
        let folder = tempfile::tempdir().expect("a temporary directory");
        let run = |command: &str| shell(command, folder.path());
        // The exported test starts this script, in which the mistake is repaired later.
        run(&format!("echo \"exec {}\" > adapter.sh", python(mistake)));
        let options = format!("--scope {scope} --save d.json --export test.py -- sh adapter.sh");
        let (code, report) = drive(&options, folder.path());
        let (steps, sentence) = failure(&report);
        assert!(
            code == 1 && steps <= most && sentence.contains(words),
            "{mistake}: {steps}, {sentence}"
        );
        assert_eq!(report["deterministic"], true);
        let codes = || {
            ["quorate replay d.json -- sh adapter.sh", "python3 test.py"]
                .map(|c| run(c).status.code())
        };
        assert_eq!(codes(), [Some(1), Some(1)], "{mistake}");
        assert!(run("python3 test.py").stderr.contains("AssertionError"));
        run(&format!("echo \"exec {}\" > adapter.sh", python("")));
        assert_eq!(codes(), [Some(0), Some(0)], "{mistake}");
    }
}

#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
#[test]
#[ignore = "slow"]
fn tikv_differs_only_as_its_list_allows_and_planted_mistakes_are_found() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let commands = u8::from(is_everything());
    let tikv = |options: &str, mistake: &str| {
        let scope = format!("--scope small --set blank=1 --set commands={commands}");
        drive(&format!("{scope} {options} -- tikv_adapter {mistake}"), folder.path())
    };
    assert_eq!(tikv("", "").0, 1);
    let allow = format!("--allow '{EXAMPLES}/tikv_allowed.txt'");
    let (code, report) = tikv(&format!("{allow} --walks 50"), "");
    assert_eq!((code, failure(&report)), (3, (0, "")));
    assert_eq!(
        Vec::from_iter(report["never_sent"].as_object().expect("an object").keys()),
        ["AppendEntries"]
    );
    assert!(report["asked"].as_u64() > Some(200), "{report}");

    let (code, report) = tikv(&allow, "forgets-vote");
    let (steps, sentence) = failure(&report);
    assert!((code, steps) == (1, 3) && sentence.contains("has `voted_for` = null"), "{report}");
    let (code, report) = tikv(&format!("{allow} --thorough"), "saves-with-term");
    assert!(code == 1 && failure(&report).1.contains("has `voted_for` = null"), "{report}");
}

#[test]
fn an_adapter_that_hangs_is_ended_with_its_children() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let began = Instant::now();
    // The shell of this test waits for the end of the standard error, which `sleep` shares with `quorate`.
    let adapter = "-- sh -c 'sleep 600 & wait'";
    let (code, report) =
        drive(&format!("--scope lone-server --answer-time 100ms {adapter}"), folder.path());
    assert_eq!((code, &report["error"]["kind"]), (2, &"adapter".into()));
    let (code, report) =
        drive(&format!("--scope lone-server --time-limit 300ms {adapter}"), folder.path());
    assert_eq!((code, &report["limit_reached"]), (3, &"time-limit".into()));
    assert!(began.elapsed() < Duration::from_secs(300));
}

#[test]
fn limits_end_the_exploration_of_a_large_scope() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    for (option, limit) in [("time-limit", "200ms"), ("memory-limit", "1MB")] {
        let (code, report) = drive(
            &format!("--scope large --{option} {limit} --suggest rules.txt -- cat"),
            folder.path(),
        );
        assert_eq!((code, &report["limit_reached"]), (3, &option.into()));
        assert!(!folder.path().join("rules.txt").exists());
    }
}
