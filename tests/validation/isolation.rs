//! Judges what the users of databases bring: filled tables, histories without a clock, and a real PostgreSQL.

#![cfg(unix)]

use std::path::Path;

use serde_json::{Value, json};

use crate::common::shell::shell;

const SAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/recordings/isolation");

/// Returns the exit code of `validate`, and its output in one line.
fn said(arguments: &str) -> (i32, String) {
    let printed = shell(&format!("quorate validate {arguments} 2>&1"), Path::new(SAMPLES));
    (
        printed.status.code().expect("an exit code"),
        printed.stdout.split_whitespace().collect::<Vec<_>>().join(" "),
    )
}

fn report(arguments: &str) -> Value {
    serde_json::from_str(&said(&format!("{arguments} --format json")).1).expect("JSON")
}

#[test]
fn each_sample_has_its_exit_code() {
    for line in include_str!("../recordings/isolation/cases.tsv").lines().skip(1) {
        let (arguments, code) = line.rsplit_once('\t').expect("a code");
        let (found, text) = said(arguments);
        assert_eq!(found.to_string(), code, "{arguments}: {text}");
    }
}

#[test]
fn reports_use_the_words_of_their_readers() {
    for (arguments, expected) in [
        (
            "5-* --level repeatable-read",
            "Found: write skew (G2-item). This breaks repeatable-read.",
        ),
        ("5-* --level repeatable-read", "PostgreSQL's REPEATABLE READ means snapshot-isolation"),
        ("6-* --level serializable", "write skew (G2-item)"),
        ("6-* --level serializable", "T1 would have to write 1 to \"x\" before T3 writes 2"),
        ("7-*", "…, r \"x\" nil, w \"y\" 1 (process 0"),
        ("8-*", "if the rows existed before the recording, add --initial 0"),
        ("8-* --initial 0", "write skew"),
        ("8-* --any-initial", "write skew"),
        ("9a-*", "This breaks strict-serializable, and even monotonic-atomic-view."),
        ("11-*", "future read (internal; Elle: future-read)"),
        ("11-*", "read skew (G-single; Elle: G-single-item)"),
    ] {
        let (_, text) = said(arguments);
        assert!(text.contains(expected), "{arguments}: {text}");
    }
    assert!(!said("9a-* --level repeatable-read").1.contains("PostgreSQL"));
    let skew = &report("9a-*")["anomalies"][0];
    let names = json!([skew["name"], skew["elle_name"], skew["common_name"]]);
    assert_eq!(names, json!(["G-single", "G-single-item", "read skew"]));
}

#[test]
fn real_time_is_checked_only_with_a_clock() {
    let stale = "../transactions/later-reads-disagree.edn --level strong-read-committed";
    for (arguments, level, verdict) in [
        ("4-*", "strong-session-serializable", "kept"),
        ("4-* --input-format jepsen-edn", "strong-session-serializable", "kept"),
        ("4-* --input-format jepsen-edn --clock order", "strict-serializable", "broken"),
        ("4-* --level strict-serializable", "strict-serializable", "unknown"),
        ("4-* --level linearizable", "strict-serializable", "unknown"),
        ("10-* --input-format plume --level strict-serializable", "strict-serializable", "broken"),
        ("single-* --clock none --level serializable", "serializable", "kept"),
        ("single-* --clock none --level causal", "strong-session-causal", "broken"),
        (stale, "strong-read-committed", "kept"),
        (&format!("{stale} --clock none"), "strong-read-committed", "unknown"),
    ] {
        let report = report(arguments);
        assert_eq!(
            json!([report["level"], report["verdict"]]),
            json!([level, verdict]),
            "{arguments}"
        );
        assert_eq!(report["reason"] == "no-clock", verdict == "unknown");
    }
    assert_eq!(said("4-* --assume linearizable-keys").0, 2);
    assert_eq!(
        json!([report("10-*")["format"], report("10-*")["clock"]]),
        json!(["plume", "none"])
    );
}

/// The expected levels are the column "Actual isolation level" in the README of Hermitage.
#[test]
#[ignore = "needs the servers of `.ci/install`"]
fn postgresql_has_the_levels_that_hermitage_lists() {
    let folder = tempfile::tempdir().expect("a folder");
    let client = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/postgres.py");
    let levels = r#""read committed" "repeatable read" serializable"#;
    let record = format!(
        r#"for level in {levels}; do /usr/bin/python3 "{client}" "$level" > "$level.jsonl"; done"#
    );
    let recorded = shell(&format!("pg_virtualenv -t sh -ec '{record}'"), folder.path());
    assert!(
        recorded.status.success(),
        "`.ci/install` installs PostgreSQL: {}{}",
        recorded.stdout,
        recorded.stderr
    );
    for (level, kept, anomalies) in [
        ("read committed", "monotonic-atomic-view", &["lost update", "read skew"][..]),
        ("repeatable read", "snapshot-isolation", &["write skew"]),
        ("serializable", "serializable", &[]),
    ] {
        let report = report(&format!("'{}/{level}.jsonl' --level {kept}", folder.path().display()));
        assert_eq!(report["verdict"], "kept", "{level}: {report}");
        let found = report["anomalies"].as_array().expect("a list");
        assert!(
            anomalies.iter().all(|name| found.iter().any(|one| one["common_name"] == *name)),
            "{level}: {report}"
        );
    }
}
