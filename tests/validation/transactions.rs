//! Judges recordings of transactions on the command line: in every format, with the options, and as `generate` and
//! `record` write them. `traces/consistency/tests/isolation.rs` tests the judge itself.

use std::path::Path;

use serde_json::{Value, json};

use crate::common::record_command::record;
use crate::common::{quorate, run};

/// The example of the manual, relative to the other samples.
const NOT_STRICT: &str = "../../traces/data/serializable-not-strict.edn";

/// Judges a text as a file. Returns the exit code and the report.
fn judged(text: &str, options: &str) -> (i32, Value) {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("history.txt");
    std::fs::write(&file, text).expect("a file");
    let arguments = ["validate", file.to_str().expect("a path"), "--format", "json"];
    crate::common::json(
        &quorate(),
        &arguments.into_iter().chain(options.split_whitespace()).collect::<Vec<_>>(),
    )
}

fn sample(name: &str) -> String {
    std::fs::read_to_string(
        Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recordings").join(name),
    )
    .expect("a sample")
}

fn anomalies(report: &Value) -> Vec<&str> {
    report["anomalies"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|one| one["name"].as_str())
        .collect()
}

/// Returns a recording in EDN in which each transaction returns before the next one is called, by another process.
fn sequence(transactions: &[&str]) -> String {
    let lines = |(process, steps)| {
        ["invoke", "ok"].map(|kind| {
            format!("{{:process {process}, :type :{kind}, :f :txn, :value [{steps}]}}\n")
        })
    };
    transactions.iter().enumerate().flat_map(lines).collect()
}

#[test]
fn the_exit_code_answers_the_level_that_is_asked_for() {
    for (file, options, code) in [
        ("transactions/read-of-nobodys-value.edn", "--level read-uncommitted", 1),
        ("transactions/later-reads-disagree.edn", "", 1),
        ("transactions/later-reads-disagree.edn", "--level serializable", 0),
        (
            "transactions/later-reads-disagree.edn",
            "--level serializable --assume linearizable-keys",
            1,
        ),
        (NOT_STRICT, "--level strong-serializable", 1),
        (NOT_STRICT, "--level sequential", 1),
        (NOT_STRICT, "--level snapshot-isolation", 0),
        (NOT_STRICT, "--level monotonic-reads", 2),
        (NOT_STRICT, "--object queue", 2),
        // These transactions have the functions `read` and `write`.
        ("micro-ops-one.edn", "", 0),
        ("micro-ops-two.edn", "", 1),
        // Single operations become transactions.
        ("nil-read.edn", "--level serializable --nil-read value", 0),
        ("nil-read.edn", "--object transactions --nil-read value", 1),
        ("broadcast.edn", "--level serializable", 2),
    ] {
        let (found, report) = judged(&sample(file), options);
        assert_eq!(found, code, "{file} {options}: {report}");
    }
}

#[test]
fn the_report_has_the_cycle_with_its_lines() {
    let (_, report) = judged(&sample(NOT_STRICT), "");
    assert_eq!(
        (&report["verdict"], &report["workload"]),
        (&json!("broken"), &json!("list-append"))
    );
    assert_eq!(report["strongest"], json!(["serializable", "strong-read-atomic"]));
    let finding = &report["anomalies"][0];
    let kinds = json!([
        { "from": "T1", "to": "T2", "kind": "rw", "key": ":a" },
        { "from": "T2", "to": "T3", "kind": "session", "key": null },
        { "from": "T3", "to": "T1", "kind": "wr", "key": ":b" },
    ]);
    assert_eq!((&finding["name"], &finding["cycle"]), (&json!("G-single-process"), &kinds));
    let reader = &finding["transactions"][0];
    assert_eq!((&reader["line"], &reader["return_line"]), (&json!(1), &json!(6)));
    assert_eq!(reader["steps"], json!([["r", ":a", []], ["r", ":b", [6]]]));
}

#[test]
fn write_skew_is_found_in_every_format() {
    let events = [
        (0, "invoke", "x", "y"),
        (1, "invoke", "y", "x"),
        (0, "ok", "x", "y"),
        (1, "ok", "y", "x"),
    ];
    let forms = [
        "{:process P, :type :K, :f :txn, :value [[:r :R nil] [:w :W 1]]}",
        "#jepsen.history.Op{:process P, :type :K, :f :any-name, :value ([:read \"R\" nil] [:write \"W\" 1])}",
        "{:process P, :type :K, :value [7 [[:r :R []] [:append :W 1]]], :f :txn}",
        "P\t:K\t:txn\t[[:r :R nil] [:append :W 1]]",
        "INFO [2021-06-01 12:00:00,123] jepsen worker 0 - jepsen.util P\t:K\t:txn\t[[:r :R nil] [:w :W 1]]",
        r#"{"process":P,"type":"K","value":[["r","R",null],["append","W",1]]}"#,
    ];
    let fill = |form: &str, (process, kind, read, written): (i32, &str, &str, &str)| {
        let form = form.replace("INFO", "\0").replace('P', &process.to_string()).replace('K', kind);
        form.replace('R', read).replace('W', written).replace('\0', "INFO") + "\n"
    };
    let own = r#"{"process":P,"f":"txn","value":[["r","R",null],["w","W",1]],"type":"K","invoke":1,"return":2}"#;
    let files = forms.map(|form| events.map(|event| fill(form, event)).concat());
    for text in files.into_iter().chain([fill(own, events[2]) + &fill(own, events[3])]) {
        let (code, report) = judged(&text, "");
        assert_eq!((code, anomalies(&report)), (1, vec!["G2-item"]), "{text}{report}");
        assert_eq!(report["strongest"], json!(["strong-snapshot-isolation"]));
    }
}

#[test]
fn a_recording_that_proves_nothing_is_unknown() {
    let (code, report) = judged(&sequence(&["[:w :x 1]", "[:w :x 2]"]), "");
    assert_eq!((code, &report["reason"]), (3, &json!("nothing-inferred")));
}

#[test]
fn the_report_names_the_option_with_which_the_level_is_kept() {
    let began_with_0 =
        sequence(&["[:read :x 0]", "[:write :x 1]", "[:write :x 0]", "[:read :x 0]"]);
    let without_result = sequence(&["[:w :x 1]", "[:w :x 1]", "[:r :x nil]", "[:r :x 1]"]);
    for (text, option) in
        [(&began_with_0, "--any-initial"), (&without_result, "--nil-read wildcard")]
    {
        let (code, report) = judged(text, "--explain-time 10s");
        assert_eq!((code, &report["depends_on"]), (1, &json!([option])), "{report}");
        assert_eq!(judged(text, &format!("{option} --level strict-serializable")).0, 0);
    }
    let (code, report) = judged(&began_with_0, "--initial 0 --assume sequential-keys");
    let names: Vec<_> =
        report["assumptions"].as_array().into_iter().flatten().map(|one| &one["name"]).collect();
    assert_eq!((code, json!(names)), (0, json!(["initial-state", "nil-read", "sequential-keys"])));
}

#[test]
fn witness_and_junit_are_written_for_transactions() {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(
        folder.path().join("h.edn"),
        sequence(&["[:w :x 1]", "[:w :x 2]", "[:r :x 1] [:r :y nil]", "[:r :x 2]"]),
    )
    .expect("a file");
    let read = |name| std::fs::read_to_string(folder.path().join(name)).expect("a file");
    run(
        &quorate(),
        &["validate", "h.edn", "--level", "serializable", "--witness", "w.json"],
        folder.path(),
    );
    let witness: Value = serde_json::from_str(&read("w.json")).expect("JSON");
    assert_eq!(witness["orders"][0]["operations"], json!([0, 2, 1, 3]));
    run(&quorate(), &["validate", "h.edn", "--junit", "j.xml"], folder.path());
    assert!(read("j.xml").contains("<failure") && read("j.xml").contains("G-single-realtime"));
}

#[test]
fn generated_transactions_have_their_verdicts_in_both_formats() {
    for (object, format) in [("list-append", "jepsen-edn"), ("rw-register", "json-lines")] {
        for (options, expected) in [
            ("--pending 30", None),
            ("--violation stale", Some("G-single")),
            ("--violation invented", Some("garbage-read")),
        ] {
            let arguments = ["generate", "--object", object, "--format", format, "--keys", "4"];
            let output = run(
                &quorate(),
                &arguments.into_iter().chain(options.split(' ')).collect::<Vec<_>>(),
                Path::new("."),
            );
            let (code, report) = judged(&String::from_utf8_lossy(&output.stdout), "");
            assert_eq!(
                (code, anomalies(&report)),
                (i32::from(expected.is_some()), Vec::from_iter(expected)),
                "{report}"
            );
            assert_eq!(report["workload"], object);
        }
    }
}

/// Returns a line of a report of etcd with a transaction of `steps`, whose reads have the results `values`.
fn etcd_line(client: u64, steps: [(&str, Option<&str>); 2], values: [&str; 2]) -> String {
    let request = |(key, new): (&str, Option<&str>)| match new {
        Some(new) => {
            json!({ "Type": "put-operation", "Put": { "Key": key, "Value": { "Value": new } } })
        }
        None => json!({ "Type": "range-operation", "Range": { "Start": key } }),
    };
    let result = |index: usize| match values[index] {
        "" => json!({}),
        value => json!({ "KVs": [{ "Key": steps[index].0, "Value": { "Value": value } }] }),
    };
    let input = json!({ "Type": "txn", "Txn": { "OperationsOnSuccess": steps.map(request) } });
    let output = json!({ "Txn": { "Results": [result(0), result(1)] } });
    format!(
        "{}\n",
        json!({ "ClientId": client, "Input": input, "Call": client, "Output": output, "Return": 10 + client })
    )
}

#[test]
fn transactions_of_etcd_over_several_keys_have_a_verdict() {
    let write = etcd_line(1, [("a", Some("1")), ("b", Some("2"))], ["", ""]);
    for (values, code, expected) in
        [(["1", "2"], 0, vec![]), (["", ""], 0, vec![]), (["1", ""], 1, vec!["G-single"])]
    {
        let (found, report) =
            judged(&(write.clone() + &etcd_line(2, [("a", None), ("b", None)], values)), "");
        assert_eq!(
            (found, anomalies(&report), &report["warnings"]),
            (code, expected, &json!([])),
            "{report}"
        );
    }
}

#[test]
fn linearizable_keys_do_not_hide_an_unknown_verdict_on_the_transactions_of_etcd() {
    let fork = include_str!("../recordings/faulty/etcd-long-fork.json");
    let correct: String = fork.split_inclusive('\n').take(3).collect();
    assert_eq!(judged(&correct, "").0, 0);
    let input =
        json!({"Type": "txn", "Txn": {"Conditions": [{"Key": "a", "ExpectedRevision": 7}]}});
    let on_unknown_revision =
        json!({"ClientId": 4, "Input": input, "Call": 30, "Output": {"Txn": {}}, "Return": 40});
    let (code, report) = judged(&format!("{correct}{on_unknown_revision}\n"), "");
    assert_eq!((code, &report["reason"]), (3, &json!("weakened")), "{report}");
}

#[test]
fn demonstrations_of_transactions_inside_the_program_have_their_verdicts() {
    for (demo, code) in [("linearizable-transactions", 0), ("stale-transactions", 1)] {
        let (found, report, _) =
            record(&["raft-rs", "--demo", demo, "--seconds", "4", "--validate"]);
        assert_eq!((found, &report["object"]), (code, &json!("transactions")), "{report}");
        assert_eq!(
            report["validation"]["levels"]["serializable"], "kept",
            "stale reads are still serializable"
        );
    }
    let (code, report, _) = record(&["redis", "--object", "transactions"]);
    assert!(
        code == 2
            && report["error"]["message"]
                .as_str()
                .is_some_and(|text| text.contains("`transactions`")),
        "{report}"
    );
}
