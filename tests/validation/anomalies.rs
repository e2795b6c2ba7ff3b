//! The names that the first sentence of a report gives to violations.

use serde_json::{Value, json};

use crate::common::shell::shell;

/// Returns the first sentence about operations that follow each other. Each is a function, a value and perhaps a node.
fn first_sentence(operations: &str) -> String {
    let line = |(number, operation): (u64, &str)| {
        let words = Vec::from_iter(operation.split(' '));
        let value: Value = words[1].parse().expect("JSON");
        let field = if ["read", "dequeue"].contains(&words[0]) { "result" } else { "value" };
        let mut line = json!({"process": number, "f": words[0], field: value, "type": "ok"});
        (line["invoke"], line["return"]) = (json!(2 * number), json!(2 * number + 1));
        words.get(2).into_iter().for_each(|node| line["node"] = json!(node));
        format!("{line}\n")
    };
    let folder = tempfile::tempdir().expect("a folder");
    let lines: String = (1..).zip(operations.split("; ")).map(line).collect();
    std::fs::write(folder.path().join("h.jsonl"), lines).expect("a file");
    let printed = shell("quorate validate h.jsonl", folder.path());
    assert_eq!(printed.status.code(), Some(1), "{operations}: {}", printed.stderr);
    let reason = printed.stdout.split("\n\n").nth(1).expect("a reason").replace('\n', " ");
    reason.split(". ").next().unwrap_or_default().to_owned()
}

#[test]
fn stale_reads_lost_writes_and_duplicates_have_their_names() {
    const LOST: &str = "and no later operation saw the write";
    for (operations, expected) in [
        ("write 1 a; write 2 a; read 1 b", "Stale read: b returned 1 after 2 was acknowledged"),
        (
            "write 1; write 2; read 1; read 2",
            "Stale read: process 3 saw 1 after 2 was acknowledged",
        ),
        (
            "write 1 a; write 2 a; read 1 a; read 2 a",
            "Stale read: a returned 1 after 2 was acknowledged",
        ),
        (
            "write 1 b; write 2 a; read 1 a; write 3 b",
            "Stale read: a returned 1 after 2 was acknowledged",
        ),
        (
            "write 1 a; write 2 a; read 1 a",
            &format!("Lost write: 2 was acknowledged, but then a returned 1, {LOST}"),
        ),
        (
            "write 1; write 2; cas [1,3]",
            &format!("Lost write: 2 was acknowledged, but then process 3 saw 1, {LOST}"),
        ),
        (
            "write 1; write 2; read 1; read 1",
            &format!("Lost write: 2 was acknowledged, but then process 4 saw 1, {LOST}"),
        ),
        (
            "write 1 a; write 2 a; read 1 b; read 1 b",
            "Stale read: b returned 1 after 2 was acknowledged",
        ),
        (
            "add 1; add 2; read [1]; read [1,2]",
            "Stale read: process 3 saw a result without 2, after 2 was acknowledged",
        ),
        (
            "add 1; add 2; read [1]",
            "Lost write: 2 was acknowledged, but is missing afterwards, and never comes back",
        ),
        (
            "enqueue 1; dequeue null",
            "Lost write: 1 was acknowledged, but is missing afterwards, and never comes back",
        ),
        (
            "enqueue 1; dequeue 1; dequeue 1",
            "Duplicate: 1 was added once, but was returned 2 times",
        ),
        (
            r#"append "a"; append "b"; read "abb""#,
            r#"Duplicate: "b" was added once, but was returned 2 times"#,
        ),
    ] {
        assert_eq!(first_sentence(operations), expected, "{operations}");
    }
}

#[test]
fn other_violations_get_none_of_these_names() {
    for operations in [
        "write 1; read 7",
        "enqueue 1; enqueue 2; dequeue 2; dequeue 1",
        "add 1; remove 1; read [1]",
        r#"append "a"; append "b"; read "ba""#,
    ] {
        let sentence = first_sentence(operations);
        let names = ["Stale read", "Lost write", "Duplicate"];
        assert!(!names.iter().any(|name| sentence.starts_with(name)), "{operations}: {sentence}");
    }
}
