//! Tests that the terminal leads on: suggested commands work, wrong names and files get advice, and lines fit.

#![cfg(unix)]

use std::path::Path;
use std::process::Command;

use crate::common;

/// Runs a line of shell in a terminal of 60 columns. Returns the exit code, and stdout followed by stderr.
fn shell(folder: &Path, line: &str) -> (Option<i32>, String) {
    let line = format!("quorate() {{ \"$PROGRAM\" \"$@\"; }}; {line}");
    let mut command = Command::new("sh");
    command.args(["-c", &line]).env("PROGRAM", common::quorate()).env("COLUMNS", "60");
    let output = command.current_dir(folder).output().expect("there is a shell");
    let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
    (output.status.code(), text)
}

/// Returns the commands below a heading that begins with these words.
fn commands_below<'a>(text: &'a str, heading: &str) -> &'a str {
    let (_, rest) = text.split_once(heading).unwrap_or_else(|| panic!("no {heading} in {text}"));
    let (_, commands) = rest.split_once(":\n").expect("the end of the heading");
    commands.split("\n\n").next().unwrap_or_default()
}

#[test]
fn an_answer_of_compare_leads_to_its_path_and_to_a_page() {
    let folder = tempfile::tempdir().expect("a folder");
    let run = |line: &str| shell(folder.path(), line);
    let (_, table) = run("quorate compare quorum-register small stale");
    let (code, example) = run(commands_below(&table, "To see the steps"));
    assert!(code == Some(0) && example.contains("` is reached after step"), "{example}");
    let (code, replayed) = run(commands_below(&example, "To execute these steps"));
    assert!(code == Some(0) && replayed.contains("confirmed"), "{replayed}");
    let in_browser = commands_below(&example, "To look at them");
    let (explore, page) = in_browser.split_once('\n').expect("two commands");
    assert_eq!(explore.trim(), "quorate explore counterexample.json");
    assert_eq!(run(page).0, Some(0));
    assert!(folder.path().join("page.html").exists());
}

#[test]
fn a_check_leads_to_examples_and_to_violations_after_the_first() {
    let folder = tempfile::tempdir().expect("a folder");
    let run = |line: &str| shell(folder.path(), line);
    let (_, report) = run("quorate check gossip --scope ring");
    let (_, example) = run(commands_below(&report, "To see how a property"));
    assert!(example.contains("all have x="), "{example}");
    let bug = "quorate check gossip --bug comes-back-empty --format json";
    let (_, first) = run(bug);
    let (code, later) = run(&format!("{bug} --example 'of two entries one is newer'"));
    let property = |text: &str| {
        let report: serde_json::Value = serde_json::from_str(text).expect("JSON");
        report["counterexample"]["property"].clone()
    };
    assert_eq!((code, property(&later)), (Some(1), "of two entries one is newer".into()));
    assert_ne!(property(&first), property(&later));
}

#[test]
#[ignore = "slow"]
fn the_command_below_a_table_of_networks_asks_the_same_question() {
    let folder = tempfile::tempdir().expect("a folder");
    let table = "quorate check raft --bug no-heartbeats --network all --from any --surely";
    let (_, table) = shell(folder.path(), table);
    let command = commands_below(&table, "To see why");
    assert!(
        ["--bug no-heartbeats", "--from any", "--surely"].iter().all(|one| command.contains(one))
    );
    assert_eq!(shell(folder.path(), command).0, Some(1), "{command}");
}

#[test]
fn wrong_names_and_files_get_advice() {
    let folder = tempfile::tempdir().expect("a folder");
    let prepare = "quorate check raft --bug votes-twice --save found.json; \
                   quorate generate --save history.jsonl; gzip -k history.jsonl";
    shell(folder.path(), prepare);
    for (command, advice) in [
        ("validate found.json", "this is a counterexample: quorate replay found.json"),
        ("replay history.jsonl", "this is a recording: quorate validate history.jsonl"),
        ("replay history.jsonl.gz", "this is a recording: quorate validate history.jsonl.gz"),
        ("check paxos", "did you mean `basic-paxos`, `multi-paxos`, "),
        ("check raft --bug vote", "did you mean `votes-twice`, `vote-not-persisted`, "),
        ("check totem --scope small --example 'a new ring is formed'", "has this property"),
    ] {
        let (code, said) = shell(folder.path(), &format!("quorate {command}"));
        assert!(code == Some(2) && said.contains(advice), "{command}: {said}");
    }
}

#[test]
fn a_counterexample_with_a_byte_order_mark_is_recognised_and_replayed() {
    let folder = tempfile::tempdir().expect("a folder");
    let run = |line: &str| shell(folder.path(), line);
    run("quorate check raft --bug votes-twice --save found.json");
    let saved = std::fs::read_to_string(folder.path().join("found.json")).expect("a file");
    std::fs::write(folder.path().join("marked.json"), format!("\u{feff}{saved}")).expect("a copy");
    let (_, advice) = run("quorate validate marked.json");
    assert!(advice.contains("this is a counterexample: quorate replay marked.json"), "{advice}");
    let (code, replayed) = run("quorate replay marked.json");
    assert!(code == Some(1) && replayed.contains("confirmed"), "{replayed}");
}

#[test]
#[ignore = "slow"]
fn no_line_of_list_and_check_is_longer_than_the_terminal() {
    let mut commands = vec!["list".to_owned(), "check omni-paxos --network chained".to_owned()];
    for protocol in models::PROTOCOLS {
        let (name, bug) = (protocol.name(), protocol.bugs()[0].name);
        let check = format!("check {name} --bug {bug} --coverage --max-states 30000");
        commands.extend([format!("list {name}"), format!("list {name} --bugs"), check]);
        commands.push(format!("list {name} --all"));
    }
    commands.push("check omni-paxos --scope all --max-states 1000".to_owned());
    for command in commands {
        let (code, text) = shell(Path::new("."), &format!("quorate {command}"));
        assert_ne!(code, Some(2), "{command}: {text}");
        let long: Vec<_> = text.lines().filter(|line| line.chars().count() > 60).collect();
        assert!(long.is_empty(), "{command}: {long:#?}");
    }
}
