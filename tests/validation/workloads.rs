//! The checks that count: what was lost in the end, given out twice, or missing from a total.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::case_tables::{assert_table_holds, validate};

fn cases() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recordings/workloads")
}

/// Validates a case as the history of a run in Jepsen's store, beside a log with these `options`.
fn in_store(test: &str, case: &str, options: &str, arguments: &str) -> (i32, String) {
    let store = tempfile::tempdir().unwrap();
    let run = store.path().join(test).join("20260101T100000.000Z");
    fs::create_dir_all(&run).unwrap();
    fs::copy(cases().join(case), run.join("history.edn")).unwrap();
    fs::write(run.join("jepsen.log"), format!("Running test:\n{{:concurrency 2\n {options}}}\n"))
        .unwrap();
    validate(&run, &format!(". {arguments}"))
}

#[test]
fn each_anomaly_is_named_and_breaks_only_its_levels() {
    assert_table_holds(&cases());
}

#[test]
fn a_store_is_checked_as_its_owner_meant() {
    for (test, case, options, arguments, expected, part) in [
        ("broadcast", "only-late.edn", "", "", 0, "keeps eventual"),
        ("broadcast", "lost.edn", "", "", 1, "1 element is lost: 77."),
        ("broadcast", "only-late.edn", "", "--level linearizable", 1, "not linearizable"),
        ("gossip", "only-late.edn", ":workload :g-set", "", 0, "keeps eventual"),
        ("gossip", "only-late.edn", "", "", 1, "not linearizable"),
        ("etcd set", "only-late.edn", "", "", 3, "give --level eventual or --level linearizable"),
        ("etcd set", "lost.edn", "", "", 1, "lost: 77"),
        ("queue", "drain.edn", "", "", 1, "breaks at-least-once"),
        ("bank", "bank.edn", ":total-amount 8", "", 1, "another total than 8: 10."),
        ("kafka", "kafka.edn", "", "", 2, "there is no check for the workload `kafka`"),
    ] {
        let (code, text) = in_store(test, case, options, arguments);
        assert!(code == expected && text.contains(part), "{test}, {case}: {code}, {text}");
    }
}

#[test]
fn a_loss_reaches_every_report() {
    let folder = tempfile::tempdir().unwrap();
    fs::copy(cases().join("lost.edn"), folder.path().join("h.edn")).unwrap();
    let report = |options: &str| -> Value {
        validate(folder.path(), &format!("h.edn --format json {options}")).1.parse().unwrap()
    };
    let counted = report("--level eventual --report page.html --junit junit.xml");
    let [lost, late] = &counted["anomalies"].as_array().unwrap()[..] else { panic!("{counted}") };
    assert_eq!([&lost["name"], &lost["allowed"]], [&json!("lost"), &json!(false)]);
    assert_eq!(lost["occurrences"][0]["value"], 77);
    assert_eq!([&late["name"], &late["allowed"]], [&json!("late"), &json!(true)]);
    assert_eq!(report("")["in_the_end"], "1 element is lost: 77 (--level eventual)");
    for file in ["page.html", "junit.xml"] {
        let text = fs::read_to_string(folder.path().join(file)).unwrap();
        assert!(text.contains("1 element is lost: 77"), "{file}");
    }
}
