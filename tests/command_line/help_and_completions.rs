//! Tests everything that is generated from the definitions of the arguments: help, completions and the
//! manual.

#![cfg(unix)]

use std::path::Path;
use std::process::Command;

use crate::common;

/// Runs `quorate` and returns its stdout, its stderr and its exit code.
fn printed(arguments: &[&str]) -> (String, String, Option<i32>) {
    let output = common::run(&common::quorate(), arguments, Path::new("."));
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("it prints text");
    (text(output.stdout), text(output.stderr), output.status.code())
}

/// Returns the names of all commands in the help.
pub fn commands() -> Vec<String> {
    let (help, ..) = printed(&["--help"]);
    let lines = help.lines().take_while(|line| *line != "Options:");
    let names = lines.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    names.filter(|name| !["", "help"].contains(name)).map(str::to_owned).collect()
}

#[test]
fn the_program_prints_its_help_if_no_command_is_given() {
    let (help, ..) = printed(&["--help"]);
    let (result, said, code) = printed(&[]);
    assert_eq!((&*result, code), ("", Some(2)));
    assert_eq!(said.trim_end(), help.trim_end());
}

#[test]
fn the_help_says_what_the_program_is_and_groups_the_commands_by_use() {
    let (help, ..) = printed(&["--help"]);
    assert!(help.starts_with("Quorate is a model checker"), "{help}");
    for (title, command) in [
        ("Check a protocol", "check"),
        ("Check your code", "drive"),
        ("Check what a cluster did", "validate"),
        ("Other commands", "completions"),
    ] {
        let group = help.split("\n\n").find(|group| group.starts_with(title)).expect(title);
        assert!(group.contains(&format!("\n  {command} ")), "{group}");
        // clap does not wrap these lines.
        assert!(group.lines().all(|line| line.len() <= 80), "{group}");
    }
}

#[test]
fn a_shell_completes_commands_options_and_names() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let (script, _, code) = printed(&["completions", "bash"]);
    assert_eq!(code, Some(0));
    std::fs::write(directory.path().join("quorate.bash"), script).expect("a script");
    for (typed, completed) in [
        ("va", "validate"),
        ("check ra", "raft"),
        ("check raft --juni", "--junit"),
        ("check raft --engine quorate-d", "quorate-dfs"),
        ("validate --object pri", "priority-queue"),
        ("validate --input-format jepsen-l", "jepsen-log"),
        ("record zoo", "zookeeper"),
        ("check raft --bug vote-not-p", "vote-not-persisted"),
        ("compare quorum-register avail", "available"),
        // For these two, the shell suggests nothing: `judge` is a hidden command, and options are not
        // suggested where a file is expected.
        ("ju", ""),
        ("validate ''", ""),
    ] {
        let words: Vec<_> = typed.split(' ').collect();
        let (last, before) =
            (words[words.len() - 1], words.iter().rev().nth(1).unwrap_or(&"quorate"));
        let line = format!(
            "source quorate.bash; COMP_WORDS=(quorate {typed}); COMP_CWORD={}; _quorate quorate {last} \
             {before}; echo \"${{COMPREPLY[@]}}\"",
            words.len()
        );
        let output =
            Command::new("bash").args(["-c", &line]).current_dir(directory.path()).output();
        let output = output.expect("there is a bash");
        assert_eq!(String::from_utf8_lossy(&output.stdout).trim(), completed, "{typed}");
    }
}

#[test]
fn every_command_has_a_manual_page_with_its_options() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let output = common::run(&common::quorate(), &["manual", "."], directory.path());
    assert!(output.status.success(), "{output:?}");
    let read = |name: &str| {
        let page = std::fs::read_to_string(directory.path().join(name)).expect("a page");
        // Removes the backslashes that manual pages have before the hyphens of options.
        page.replace('\\', "")
    };
    assert_eq!(
        printed(&["manual"]).0.replace('\\', ""),
        read("quorate.1").split_once('\n').expect("a stamp").1
    );
    assert!(commands().len() >= 10);
    for command in commands() {
        let page = read(&format!("quorate-{command}.1"));
        for option in options(&command) {
            assert!(page.contains(&option), "{option} of {command}");
        }
    }
}

/// Returns the long options of a command, as its help shows them.
pub fn options(command: &str) -> Vec<String> {
    let (help, ..) = printed(&[command, "--help"]);
    let (_, rest) = help.split_once("Options:\n").expect("a list of options");
    let lines = rest.split("\nExamples:").next().unwrap_or(rest).lines();
    let lines = lines.map(str::trim_start).filter(|line| line.starts_with('-'));
    let options = lines.flat_map(|line| line.split([' ', ',']).find(|word| word.starts_with("--")));
    options.map(str::to_owned).collect()
}
