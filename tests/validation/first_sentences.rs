//! Tests that the report and the page of a recording begin with the operation that cannot be ordered, and the reason.

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::common;

fn quorate(folder: &Path, command: &str) -> (Option<i32>, String) {
    let arguments: Vec<_> = command.split(' ').collect();
    let output = common::run(&common::quorate(), &arguments, folder);
    (output.status.code(), String::from_utf8(output.stdout).expect("text"))
}

fn is_violated(folder: &Path, lines: &[String]) -> bool {
    fs::write(folder.join("history.edn"), lines.join("\n")).expect("a recording");
    quorate(folder, "validate history.edn --explain-time 0s").0 == Some(1)
}

/// Generates a history like the public ones of etcd, in which five values are written again and again. Changes the
/// result of one late read to another of these values, which no order explains. Returns the number of its line.
fn with_wrong_read(folder: &Path, seed: u32) -> (Vec<String>, usize) {
    let recipe = "generate --object cas-register --values 5 --operations 600 --format jepsen-edn";
    let (_, text) = quorate(folder, &format!("{recipe} --seed {seed}"));
    let lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let is_read = |at: &usize| lines[*at].contains(":ok") && lines[*at].contains(":read");
    let reads = (0..lines.len()).rev().filter(is_read);
    let changed =
        reads.flat_map(|at| (1..5).map(move |value| (at, value))).find_map(|(at, value)| {
            let (before, rest) = lines[at].split_once(":value ")?;
            let mut changed = lines.clone();
            changed[at] = format!("{before}:value {value}{}", &rest[rest.find([',', '}'])?..]);
            is_violated(folder, &changed[..=at]).then_some((changed, at + 1))
        });
    changed.expect("some read can be made wrong")
}

#[test]
#[ignore = "slow"]
fn ten_histories_with_repeated_values_begin_with_their_reason() {
    let folder = tempfile::tempdir().expect("a folder");
    let folder = folder.path();
    for seed in 1..=10 {
        let (lines, wrong) = with_wrong_read(folder, seed);
        fs::write(folder.join("history.edn"), lines.join("\n")).expect("a recording");
        let (_, text) =
            quorate(folder, "validate history.edn --report page.html --explain-time 5s");
        let page = fs::read_to_string(folder.join("page.html")).expect("a page");
        let (_, content) = page.split_once("id=\"report\">").expect("its content");
        let (content, _) = content.split_once("</script>").expect("its end");
        let content: Value = serde_json::from_str(content).expect("JSON");
        let history = &content["history"];

        let sentence = history["explanation"]["sentence"].as_str().expect("a sentence");
        let printed = text.split("\n\n").nth(1).expect("a reason").replace('\n', " ");
        assert_eq!(printed, sentence, "seed {seed}");
        let last = history["explanation"]["rows"].as_array().and_then(|rows| rows.last());
        let id = last.and_then(|row| row["operations"][0].as_u64()).expect("an operation");
        let read = &history["operations"][id as usize];
        let (label, line) = (read["label"].as_str().expect("a label"), &read["line"]);
        let value = label.strip_prefix("read = ").expect("a read");
        assert!(lines[wrong - 1].contains(&format!(":value {value}")), "seed {seed}: {label}");
        let named = format!("`{label}` (line {line}) needs the value {value}, but `");
        assert!(sentence.contains(&named), "seed {seed}: {sentence}");
        assert!(sentence.contains(&format!("with line {wrong} there is none")), "{sentence}");
        assert_eq!(history["states"][0]["unexplained"], id, "seed {seed}");
    }
}
