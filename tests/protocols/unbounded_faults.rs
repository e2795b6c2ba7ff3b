//! `check --unbounded-faults` for models and real code.

#![cfg(unix)]

use std::path::Path;

use serde_json::{Value, json};

use crate::common::shell::shell;
use crate::implementations::real_code::run;

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples");

/// S1 sends one message, and each server counts the events of one kind, up to a limit. The third is a violation if that
/// is the limit.
const COUNTER: &str = r#"
import json, sys
event, most, counts = sys.argv[1], int(sys.argv[2]), {}
for line in sys.stdin:
    question = json.loads(line)
    at, do = question.get("at"), question["do"]
    count = counts[at] = 0 if do == "start" else min(most, counts.get(at, 0) + (do == event))
    sent = [{"to": "S2", "message": "hello"}] if (at, do) == ("S1", "start") else []
    answer = {"state": {"count": count}, "sent": sent, "invariants": {"rare": not count == most == 3}}
    print(json.dumps({} if do == "begin" else answer), flush=True)
"#;

fn check(arguments: &str, folder: &Path) -> (i32, Value) {
    run("check", &format!("--unbounded-faults {arguments}"), folder)
}

#[test]
fn the_report_says_what_is_unbounded_and_has_no_distinct_states() {
    let (code, report) = check("raft --scope small", Path::new("."));
    let facts = &report["unbounded_faults"];
    assert_eq!(
        (code, &report["distinct_states"], &report["explored_states"]),
        (0, &Value::Null, &Value::Null)
    );
    assert_eq!(
        facts["unbounded"],
        json!(["crashes", "restarts", "duplicates", "heartbeats", "retries"])
    );
    assert_eq!((&facts["bounded"]["terms"], facts["bounded"].get("crashes")), (&json!(2), None));
    assert_eq!(run("check", "raft --scope small", Path::new(".")).1.get("unbounded_faults"), None);
}

#[test]
fn a_violation_is_saved_with_bounds_that_allow_it() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    let faulty = "raft --bug commit-index-goes-back --scope small --set terms=1 --set crashes=0 --set restarts=0";
    let (code, report) = check(&format!("{faulty} --save c.json --report c.html"), folder.path());
    assert_eq!((code, report["counterexample"]["bounds"].get("unbounded-faults")), (1, None));
    assert_eq!(run("replay", "c.json", folder.path()).1["verdict"], "confirmed");
}

#[test]
fn a_path_that_is_saved_without_bounds_replays() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    assert_eq!(
        check("raft --scope all --bug vote-not-persisted --save c.json", folder.path()).0,
        1
    );
    let (code, report) = run("replay", "c.json --report c.html", folder.path());
    assert_eq!((code, &report["bounds"]["unbounded-faults"]), (1, &json!(1)));
}

#[test]
fn a_property_that_is_left_out_is_named_and_its_bug_does_not_pass() {
    let (code, report) = check("two-phase-commit --bug client-not-told", Path::new("."));
    assert_eq!(
        (code, &report["counterexample"]["property"]),
        (1, &json!("the client is told the outcome"))
    );
    let (code, report) = check("two-phase-commit --scope small", Path::new("."));
    let names = report["unbounded_faults"]["not_checked"].as_array().expect("names");
    assert!(code == 0 && names.contains(&json!("the client is told the outcome")), "{report}");
}

#[test]
fn what_is_impossible_is_refused_by_name() {
    let cases = [
        ("zab", "ordered links"),
        ("raft --scope figure-8", "`rounds`"),
        ("raft --coverage", "--coverage"),
        ("raft --max-depth 3", "--max-depth"),
        ("raft --engine quorate-dfs", "--engine"),
        ("raft --processes 2", "--processes"),
        ("raft --bug no-heartbeats", "liveness"),
    ];
    for (arguments, cause) in cases {
        let printed =
            shell(&format!("quorate check --unbounded-faults {arguments}"), Path::new("."));
        assert!(
            printed.status.code() == Some(2) && printed.stderr.contains(cause),
            "{}",
            printed.stderr
        );
    }
}

#[test]
fn limits_on_time_and_memory_end_the_search() {
    for (limit, value) in [("time-limit", "1s"), ("memory-limit", "60MiB")] {
        let (code, report) =
            check(&format!("raft --set terms=9 --{limit} {value}"), Path::new("."));
        assert_eq!((code, &report["limit_reached"]), (3, &json!(limit)));
    }
}

#[test]
fn real_code_fails_by_crashes_and_only_on_request_by_duplicates() {
    let folder = tempfile::tempdir().expect("a temporary directory");
    std::fs::write(folder.path().join("counter.py"), COUNTER).expect("a file");
    let counter = |options: &str, counted: &str| {
        check(&format!("--set servers=2 {options} -- python3 counter.py {counted}"), folder.path())
    };
    let (code, report) = counter("--save c.json", "restart 3");
    assert_eq!((code, &report["counterexample"]["bounds"]["crashes"]), (1, &json!(3)));
    assert_eq!(run("replay", "c.json -- python3 counter.py restart 3", folder.path()).0, 1);

    let (code, report) = counter("", "deliver 3");
    assert_eq!((code, &report["implementation"]["violated_by_duplicates"]), (3, &json!("rare")));
    assert_eq!(report["unbounded_faults"]["verdict"], "inconclusive");
    let (code, report) = counter("--set duplicates=1", "deliver 3");
    assert_eq!((code, &report["unbounded_faults"]["needs_duplicates"]), (1, &json!(true)));

    let (code, report) = counter("", "restart 9999");
    assert_eq!(
        (code, &report["implementation"]["largest_field"]["name"]),
        (3, &json!("state.count"))
    );
}

#[test]
fn terms_bound_the_elections_of_real_code() {
    let adapter = format!("--set servers=2 -- python3 '{EXAMPLES}/small_raft_adapter.py'");
    let (code, report) = check(&adapter, Path::new("."));
    let facts = &report["unbounded_faults"];
    assert_eq!(
        (code, &facts["bounded"]["terms"], facts["bounded"].get("elections")),
        (0, &json!(2), None)
    );
    assert!(facts["bounds_reached"].as_array().is_some_and(|all| all.contains(&json!("terms"))));
}
