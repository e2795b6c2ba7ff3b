//! The explanations of impossible counts.

use std::path::Path;

use crate::common;

/// Returns the report on a violation, in one line.
fn violation(folder: &Path, file: &str) -> String {
    let output =
        common::run(&common::quorate(), &["validate", "--object", "counter", file], folder);
    let text = String::from_utf8(output.stdout).expect("text");
    assert_eq!(output.status.code(), Some(1), "{text}");
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
fn a_stale_count_is_found_among_many_timeouts() {
    violation(
        Path::new(env!("CARGO_MANIFEST_DIR")),
        "tests/recordings/counter-with-timeouts.jsonl.gz",
    );
}

#[test]
fn each_kind_of_impossible_count_has_its_sentence() {
    let timeout = r#"{"f":"add","value":10,"type":"info","process":9,"invoke":0,"return":1}"#;
    // Each addition has its call, its amount and its result.
    for (additions, sentence) in [
        (&[(10, 1, 11), (20, 2, 2)][..], "B must return at least 13, but it returned 2."),
        (
            &[(10, 2, 12), (11, 2, 12)],
            "passes each count once. But A took it from 10 straight to 12",
        ),
        (&[(10, 1, 5)], "their amounts do not add up"),
        (&[(10, 1, 50)], "a count of at most 11"),
    ] {
        let lines = additions.iter().map(|(call, amount, result)| {
            let times = format!(r#""process":{call},"invoke":{call},"return":{}"#, call + 5);
            format!(
                "\n{{\"f\":\"add\",\"value\":{amount},\"type\":\"ok\",\"result\":{result},{times}}}"
            )
        });
        let folder = tempfile::tempdir().expect("a folder");
        std::fs::write(
            folder.path().join("h.jsonl"),
            timeout.to_owned() + &String::from_iter(lines),
        )
        .expect("a file");
        let text = violation(folder.path(), "h.jsonl");
        assert!(text.contains(sentence), "{text}");
    }
}
