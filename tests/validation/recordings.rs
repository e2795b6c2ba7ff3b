//! Judges recordings as users have them, each with its correct verdict. Some are in forms that Quorate does
//! not write itself, and some have a verdict that is easy to get wrong or slow to find.

use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::common;

/// Judges a recording. Returns the exit code, the report, and the text on stderr.
fn report(arguments: &str) -> (i32, Value, String) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recordings");
    let output = std::process::Command::new(common::quorate())
        .current_dir(folder)
        .args(["validate", "--format", "json", "--explain-time", "5s"])
        .args(arguments.split_whitespace())
        .output()
        .expect("the program runs");
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let said = String::from_utf8_lossy(&output.stderr).into_owned();
    (output.status.code().unwrap_or(-1), serde_json::from_str(&text).unwrap_or_default(), said)
}

/// The arguments of `validate`, each with the correct verdict and the number of operations.
const VERDICTS: [(&str, &str, u64); 28] = [
    // A compare-and-set that fails because the connection was refused says nothing about the value.
    ("refused-connection.txt", "linearizable", 3),
    ("refused-connection.edn", "linearizable", 3),
    // A request for keys only returns no values. This does not mean that the values are empty.
    ("etcd-keys-only.json", "linearizable", 2),
    ("etcd-indented.json", "linearizable", 2),
    ("etcd-one-line.json", "linearizable", 2),
    ("nothing-acknowledged.jsonl", "unknown", 3),
    // The folder of a Jepsen test has the same history in three files, which must be read only once.
    ("jepsen-store", "linearizable", 3),
    // Two values that are written only once show the violation, among thousands that are written again and
    // again.
    ("planted-stale.jsonl.gz", "not-linearizable", 3003),
    // Hundreds of operations have never returned.
    ("pending-528.jsonl.gz", "linearizable", 1704),
    ("pending-535.jsonl.gz", "linearizable", 1727),
    ("two-runs", "unknown", 1),
    ("two-runs/run-1.txt two-runs/run-2.txt --nil-read value", "not-linearizable", 3),
    ("nil-after-write.edn", "unknown", 2),
    ("nil-after-write.edn --nil-read value", "not-linearizable", 2),
    ("nil-after-write.txt --nil-read value", "not-linearizable", 2),
    ("counter-advice.jsonl", "not-linearizable", 2),
    ("explanation.jsonl", "not-linearizable", 4),
    ("flat-cas.edn", "linearizable", 3),
    ("events-array.json", "linearizable", 2),
    ("events-lines.jsonl", "linearizable", 2),
    ("ops-array.json", "linearizable", 4),
    ("crlf.txt", "not-linearizable", 2),
    ("trailing-space.txt", "linearizable", 2),
    ("not-fresh-keys.edn", "not-linearizable", 2),
    ("not-fresh-keys.edn --any-initial", "linearizable", 2),
    // Each text is appended only once, so the texts that were read show the order of the appends.
    ("appends.jsonl.gz --initial \"\"", "linearizable", 2000),
    ("appends-lost.jsonl.gz --initial \"\"", "not-linearizable", 2000),
    ("compressed-recording", "linearizable", 1186),
];

#[test]
fn recordings_of_users_get_the_expected_verdict() {
    for (arguments, verdict, operations) in VERDICTS {
        let began = Instant::now();
        let (code, judged, said) = report(arguments);
        let expected = match verdict {
            "linearizable" => 0,
            "unknown" => 3,
            _ => 1,
        };
        assert_eq!(code, expected, "{arguments}: {said}{judged}");
        assert_eq!(judged["verdict"], verdict, "{arguments}: {judged}");
        assert_eq!(judged["operations"], operations, "{arguments}");
        // A search that tries the wrong orders first would take minutes.
        assert!(began.elapsed() < Duration::from_secs(20), "{arguments}");
        assert!(judged["core"].is_null() || judged["core"]["minimal"] == true, "{arguments}");
    }
}

/// Checks that explanations name the real cause of a violation, and that the options which they suggest help.
#[test]
#[ignore = "slow"]
fn explanations_name_the_cause_and_suggest_options_that_help() {
    let argument = |arguments: &str| {
        let judged = report(arguments).1;
        let better = judged["better_initial"].as_str().unwrap_or_default().to_owned();
        (judged["core"]["argument"].as_str().unwrap_or_default().to_owned(), better)
    };
    let (counter, advice) = argument("counter-advice.jsonl");
    assert!(
        counter.contains("make a count of at most 1") && advice.is_empty(),
        "{counter} {advice}"
    );
    let (swapped, _) = argument("explanation.jsonl");
    let late = "A had returned when the write of 2 (line 3) was called";
    assert!(
        swapped.contains(late) && swapped.contains("B had returned when C was called"),
        "{swapped}"
    );
    assert_eq!(argument("not-fresh-keys.edn").1, "--any-initial");
    let doubt = report("appends.jsonl.gz").1["reason_text"].take();
    assert!(doubt.as_str().is_some_and(|text| text.contains("--initial '\"\"'")), "{doubt}");
    let (lost, _) = argument("appends-lost.jsonl.gz --initial \"\"");
    assert!(lost.contains("the same beginning that continue differently"), "{lost}");
}

#[test]
fn reads_of_nil_are_counted_and_also_judged_strictly() {
    let (_, judged, _) = report("nil-read.edn");
    assert_eq!(judged["nil_reads"]["count"], 1);
    assert_eq!(judged["nil_reads"]["strict_verdict"], "not-linearizable");
}
