//! Tests what `validate` reports about revisions, watches and outages.

use std::path::Path;

use serde_json::{Value, json};

use crate::common::{self, quorate};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/recordings/guarantees");

fn report_on(text: &str) -> (i32, Value) {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, text).expect("it is written");
    common::json(
        &quorate(),
        &["validate", file.path().to_str().expect("a path"), "--format", "json"],
    )
}

#[test]
fn a_broken_guarantee_is_the_verdict_in_every_form() {
    for (name, title, guarantee, lines) in [
        ("recorded-revision", "/history.jsonl", "unique-revisions", json!([3, 4])),
        ("report-revision", "", "unique-revisions", json!([3, 1])),
        ("report-watch", "", "reliable-watches", json!([1, 3, 1])),
    ] {
        for level in ["linearizable", "strict-serializable"] {
            let folder = tempfile::tempdir().expect("a folder");
            let junit = folder.path().join("junit.xml");
            let run = |more: &[&str]| {
                common::run(
                    &quorate(),
                    &[&["validate", name, "--level", level], more].concat(),
                    Path::new(FOLDER),
                )
            };
            let output = run(&["--junit", junit.to_str().expect("a path")]);
            let headline = format!("{name}{title}: breaks {guarantee}\n");
            assert!(
                output.status.code() == Some(1) && output.stdout.starts_with(headline.as_bytes()),
                "{output:?}"
            );
            assert!(std::fs::read_to_string(junit).expect("XML").contains("<failure"));
            let report: Value =
                serde_json::from_slice(&run(&["--format", "json"]).stdout).expect("JSON");
            assert_eq!([&report["verdict"], &report["guarantees"][guarantee]], ["broken"; 2]);
            let rows = report["findings"][0]["rows"].as_array().expect("rows");
            assert_eq!(rows.iter().map(|row| row["line"].clone()).collect::<Value>(), lines);
        }
    }
}

#[test]
fn versions_are_one_counter_only_if_the_recording_says_so() {
    let text =
        std::fs::read_to_string(format!("{FOLDER}/recorded-revision/history.jsonl")).expect("text");
    assert_eq!(report_on(&text).1["reason"], "no-read-answered");
    let (code, report) = report_on(&text.replacen('{', r#"{"versions":"zxid","#, 1));
    assert_eq!(
        (code, &report["findings"][0]["rows"][1]["text"]),
        (1, &json!("put(1, 3) → zxid 0x3"))
    );
}

#[test]
fn a_report_may_begin_with_a_long_or_an_empty_watch() {
    let requests =
        std::fs::read_to_string(format!("{FOLDER}/report-watch/client-1/operations.json"))
            .expect("text");
    let event =
        |at| json!({ "Type": "put-operation", "Key": "z", "Revision": at, "IsCreate": at == 9 });
    let events: Value = (9..9_000).map(event).collect();
    let long = json!({ "Request": { "Key": "z" }, "Responses": [{ "Events": events }] });
    for (watch, unchecked) in
        [(long, json!(["whether an event creates its key"])), (json!({ "Request": {} }), json!([]))]
    {
        let (code, report) = report_on(&format!("{watch:#}\n{requests}"));
        assert_eq!((code, &report["not_checked"]), (0, &unchecked), "{report}");
    }
}

#[test]
fn lines_of_watches_may_have_any_order_but_not_any_form() {
    let begin = r#"{"schema":1,"versions":"revision"}
        {"process":0,"key":1,"f":"write","value":5,"type":"ok","invoke":1,"return":2,"version":2}
        {"watch":0,"from":2,"at":9,"events":[[3,1,null]]}"#;
    for (rest, expected) in [
        (r#""events":[[2,1,5]]"#, 0),
        (r#""evnts":[[2,1,5]]"#, 2),
        (r#""events":[[2,1]]"#, 2),
        (r#""events":[[-2,1,5]]"#, 2),
        (r#""progress":2"#, 1),
    ] {
        let (code, report) =
            report_on(&format!("{begin}\n{{\"watch\":0,\"from\":2,\"at\":5,{rest}}}"));
        assert_eq!(code, expected, "{rest}: {report}");
    }
}

#[test]
fn the_outage_of_a_jepsen_history_is_in_seconds() {
    let steps = [
        ("invoke", 0),
        ("ok", 1),
        ("invoke", 2),
        ("fail", 3),
        ("invoke", 4),
        ("ok", 5),
        ("invoke", 6),
        ("info", 12),
    ];
    let lines = steps.map(|(kind, second): (&str, u64)| {
        format!(
            "{{:process 0 :type :{kind} :f :write :value 1 :time {}}}\n",
            second * 1_000_000_000
        )
    });
    for (length, from, seconds) in [(6, 1.0, 4.0), (8, 5.0, 7.0)] {
        assert_eq!(
            report_on(&lines[..length].concat()).1["outage"],
            json!({ "from_seconds": from, "seconds": seconds })
        );
    }
}

#[test]
fn the_wait_for_final_reads_is_no_outage() {
    let (_, report) = report_on(
        r#"{"schema":1,"until":3000000000}
        {"process":0,"f":"write","value":1,"type":"ok","invoke":0,"return":2000000000}
        {"process":1,"f":"read","result":1,"type":"ok","invoke":9000000000,"return":9000000001}"#,
    );
    assert_eq!(report["outage"]["seconds"], 2.0);
}
