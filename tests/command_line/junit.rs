//! Tests the reports of `--junit`, which CI systems read. The tests parse them with the library that writes
//! them.

use std::path::Path;

use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus};

use crate::common;

/// Runs a command that writes `report.xml`. Returns its exit code and the test cases of the report.
fn cases(arguments: &[&str], directory: &Path) -> (Option<i32>, Vec<TestCase>) {
    let arguments = [arguments, &["--junit", "report.xml"]].concat();
    let output = common::run(&common::quorate(), &arguments, directory);
    let text = std::fs::read_to_string(directory.join("report.xml")).expect("a report");
    let report = Report::deserialize_from_str(&text).expect("JUnit's XML");
    let cases: Vec<_> = report.test_suites.into_iter().flat_map(|suite| suite.test_cases).collect();
    assert_eq!(report.tests, cases.len());
    (output.status.code(), cases)
}

/// Returns the outcome and the text of a test case. The outcome is `passed`, `skipped`, or `failure` or
/// `error` with its type.
fn outcome_and_text(case: &TestCase) -> (String, String) {
    match &case.status {
        TestCaseStatus::Success { .. } => ("passed".to_owned(), String::new()),
        TestCaseStatus::Skipped { .. } => ("skipped".to_owned(), String::new()),
        TestCaseStatus::NonSuccess { kind, ty, description, message, .. } => {
            let kind = if *kind == NonSuccessKind::Failure { "failure" } else { "error" };
            let text = |text: &Option<quick_junit::XmlString>| {
                text.as_ref().map_or_else(String::new, |text| text.as_str().to_owned())
            };
            (format!("{kind} {}", text(ty)), text(message) + "\n" + &text(description))
        }
    }
}

#[test]
fn each_property_of_a_check_is_a_junit_test_case() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let check = ["check", "raft", "--scope", "small"];
    let (code, cases) = cases(&check, directory.path());
    assert_eq!((code, cases.len()), (Some(0), 16));
    assert!(cases.iter().all(|case| outcome_and_text(case).0 == "passed"));

    let (code, cases) =
        self::cases(&[&check[..], &["--bug", "votes-twice"]].concat(), directory.path());
    let (kind, text) = outcome_and_text(&cases[0]);
    assert_eq!(
        (code, &*cases[0].name.to_string(), &*kind),
        (Some(1), "election safety", "failure violated")
    );
    assert!(
        text.contains("is violated after 6 steps") && text.contains("S1: election timeout"),
        "{text}"
    );
    assert_eq!(outcome_and_text(&cases[2]).0, "skipped");

    let (code, cases) =
        self::cases(&[&check[..], &["--max-depth", "3"]].concat(), directory.path());
    assert_eq!((code, outcome_and_text(&cases[0]).0), (Some(3), "error inconclusive".to_owned()));
}

#[test]
fn each_recording_is_a_junit_test_case() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let data = Path::new(env!("CARGO_MANIFEST_DIR")).join("traces/data");
    let copy = |name: &str| std::fs::copy(data.join(name), directory.path().join("all").join(name));
    std::fs::create_dir(directory.path().join("all")).expect("a directory");
    for name in ["stale-read.jsonl", "etcd-linearizable-reads.jsonl.gz"] {
        copy(name).expect("a recording");
    }
    let (code, cases) = cases(&["validate", "all"], directory.path());
    let told: Vec<_> = cases.iter().map(outcome_and_text).collect();
    assert_eq!((code, &*told[0].0, &*told[1].0), (Some(1), "passed", "failure violated"));
    assert!(told[1].1.contains("These 3 operations cannot be ordered"), "{told:?}");
}

/// Checks that recordings without a verdict do not hide the verdicts on the other recordings.
#[test]
fn a_broken_recording_is_a_separate_junit_test_case() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let all = directory.path().join("all");
    std::fs::create_dir(&all).expect("a directory");
    let data = Path::new(env!("CARGO_MANIFEST_DIR")).join("traces/data/stale-read.jsonl");
    let recording = std::fs::read_to_string(data).expect("a recording");
    for (name, text) in [
        ("cut.jsonl", &recording[..recording.len() / 2]),
        ("empty.jsonl", ""),
        ("notes.txt", "not a recording"),
        ("stale.jsonl", &recording),
    ] {
        std::fs::write(all.join(name), text).expect("a file");
    }
    let (code, cases) = cases(&["validate", "all"], directory.path());
    let mut told: Vec<_> = cases.iter().map(|case| outcome_and_text(case).0).collect();
    told.sort();
    assert_eq!(
        (code, &told[..]),
        (Some(2), &["error file", "error file", "failure violated"].map(str::to_owned)[..])
    );
}

/// Checks that a failed command writes a report too. Without a report, a CI system may count the run as a
/// success, or ignore it.
#[test]
fn a_command_that_fails_writes_a_junit_report_too() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    for (command, kind) in [
        (&["check", "rafd"][..], "error unknown-name"),
        (&["check", "raft", "--scop", "small"], "error usage"),
        (&["validate", "nowhere.jsonl"], "error file"),
    ] {
        let (code, cases) = cases(command, directory.path());
        assert_eq!((code, cases.len(), &*outcome_and_text(&cases[0]).0), (Some(2), 1, kind));
    }
}

#[test]
fn a_junit_report_never_overwrites_a_recording() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let recording = r#"{"process":0, "f":"read", "result":0, "type":"ok", "invoke":1, "return":2}"#;
    let path = directory.path().join("history.jsonl");
    std::fs::write(&path, recording).expect("a recording");
    for report in ["history.jsonl", "./history.jsonl"] {
        let arguments = ["validate", "history.jsonl", "--junit", report];
        let output = common::run(&common::quorate(), &arguments, directory.path());
        let said = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2));
        assert_eq!(said.matches("would be overwritten").count(), 1, "{said}");
        assert_eq!(std::fs::read_to_string(&path).expect("it is there"), recording);
    }
}
