//! Events, tables, seconds, large numbers and `setnx` get their verdicts, and reports find operations within a line.

use std::path::Path;

use crate::common::{quorate, run};

fn case(name: &str) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recordings/ordinary");
    std::fs::read_to_string(folder.join(name)).unwrap()
}

/// Checks a folder with the file and a foreign table. Returns the exit code, and the output with any page.
fn validate(name: &str, text: &str, options: &[&str]) -> (i32, String) {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join(name), text).unwrap();
    std::fs::write(folder.path().join("latency.csv"), "second,median,worst\n1,2,3\n").unwrap();
    let output = run(&quorate(), &[&["validate"], options].concat(), folder.path());
    let page = std::fs::read(folder.path().join("page.html")).unwrap_or_default();
    (output.status.code().unwrap(), String::from_utf8([output.stdout, page].concat()).unwrap())
}

#[test]
fn each_file_passes_until_an_answer_is_changed() {
    for (name, right, wrong) in [
        ("09-events.json", r#"{"Value": "b"}"#, r#"{"Value": "a"}"#),
        ("09-table.csv", ",,1,ok", ",,,ok"),
        ("09-seconds.jsonl", r#""result": 1"#, r#""result": 0"#),
        ("09-uint64.jsonl", r#""result": 9223372036854775813"#, r#""result": 9223372036854775814"#),
        ("09-setnx.jsonl", "false", "true"),
        ("09-setnx.jsonl", r#"20, "return": 25"#, r#"1, "return": 2"#),
    ] {
        assert_eq!(validate(name, &case(name), &["."]).0, 0, "{name}");
        assert_eq!(validate(name, &case(name).replace(right, wrong), &["."]).0, 1, "{name}");
    }
}

#[test]
fn every_report_names_the_items_of_a_line() {
    let output = |options: &[&str]| validate("f", &case("12-one-line.json"), options).1;
    assert!(output(&["f"]).contains(r#"read = "a" (process 2, line 1, item 3)"#));
    assert!(output(&["f", "--level", "strict-serializable"]).contains("f:1, item 3"));
    assert!(output(&["f", "--report", "page.html"]).contains(r#""items":{"0":1,"1":2,"2":3}"#));
    let json: serde_json::Value = output(&["f", "--format", "json"]).parse().unwrap();
    assert_eq!(json["core"]["operations"][2]["item"], 3);
}
