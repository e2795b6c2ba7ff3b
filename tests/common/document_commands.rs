//! Checks that the commands in a document print the output that the document shows.
//!
//! A block marked `console` is a session. A line that begins with `$ ` is a command for the shell, and the
//! lines after it are the output, first stdout, then stderr. A line `...` stands for any number of lines. All
//! blocks of a document share one directory, so a command can read a file that an earlier command has saved.
//! `cargo run` is replaced by the program that it would build and run.
//!
//! With `UPDATE=1`, the current output replaces the output in the document. Around a `...`, only the first
//! and last lines are replaced, as many as the document shows.

use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;

use super::shell::Printed;

/// Commands that take more than five seconds each. `cargo test` runs a sample of them, about one in four.
const SLOW: [&str; 1] = ["measure gossip --published"];

/// Whether this run of the tests skips a command, because the command is slow and not in the sample.
fn is_left_out(command: &str) -> bool {
    SLOW.iter().any(|slow| command.contains(slow))
        && !testing::slow_test_sample::selects(&command, 4)
}

/// A command of a document, with the output that the document shows.
pub struct Command {
    /// Index of the command's line in the document.
    line: usize,
    pub text: String,
    expected: Vec<String>,
}

/// Runs all commands of a document in this repository. Panics if the output of a command differs from the
/// document, or if the document shows no command.
pub fn assert_prints_what_it_shows(document: &str) {
    let directory = tempfile::tempdir().expect("a temporary directory");
    copy_recordings(directory.path());
    assert_shows_output_of(document, &|command| {
        super::shell::shell(&program(command), directory.path())
    });
}

/// Compares a document with the output that `run` returns for each of its commands, like
/// [`assert_prints_what_it_shows`].
pub fn assert_shows_output_of(document: &str, run: &dyn Fn(&str) -> Printed) {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(document);
    let text = std::fs::read_to_string(&file).expect("the document");
    let commands = commands(&text);
    assert!(!commands.is_empty(), "{document} shows no command");
    let is_update = std::env::var_os("UPDATE").is_some();

    let mut wrong = Vec::new();
    let mut edits = Vec::new();
    for command in commands {
        if is_left_out(&command.text) && !is_update {
            continue;
        }
        let printed = run(&command.text);
        let all = printed.stdout + &printed.stderr;
        let found = without_differences(&all);
        let found: Vec<&str> = found.trim_end().lines().collect();
        let expected: Vec<String> =
            command.expected.iter().map(|line| without_differences(line)).collect();
        if matches(&expected, &found) {
            continue;
        }
        let mut is_wrong = !is_update;
        if is_update {
            let shown =
                updated_output(&command.expected, &all.trim_end().lines().collect::<Vec<_>>());
            // Lines between two ellipses are not updated: only a person can choose which lines to show there.
            let now: Vec<String> = shown.iter().map(|line| without_differences(line)).collect();
            is_wrong = !matches(&now, &found);
            let begin = command.line + 1;
            edits.push((begin..begin + command.expected.len(), shown));
        }
        if is_wrong {
            let (line, text) = (command.line + 1, &command.text);
            wrong.push(format!("{document}:{line}: `{text}` prints\n{}", found.join("\n")));
        }
    }
    if is_update {
        let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
        for (range, shown) in edits.into_iter().rev() {
            lines.splice(range, shown);
        }
        std::fs::write(file, lines.join("\n") + "\n").expect("the document can be written");
    }
    let wrong = wrong.join("\n\n");
    assert!(
        wrong.is_empty(),
        "{wrong}\n\nUPDATE=1 rewrites the output in the documents, except the lines between two ellipses"
    );
}

/// Returns the commands of all `console` blocks, in their order.
pub fn commands(document: &str) -> Vec<Command> {
    let mut commands: Vec<Command> = Vec::new();
    let mut block = None;
    for (index, line) in document.lines().enumerate() {
        if let Some(language) = line.strip_prefix("```") {
            block = if block.is_some() { None } else { Some(language) };
        } else if let Some("console") = block {
            if let Some(text) = line.strip_prefix("$ ") {
                commands.push(Command { line: index, text: text.to_owned(), expected: Vec::new() });
            } else if let Some(command) = commands.last_mut() {
                command.expected.push(line.to_owned());
            }
        }
    }
    for command in &mut commands {
        while command.expected.last().is_some_and(|line| line.trim().is_empty()) {
            command.expected.pop();
        }
    }
    commands
}

/// Replaces `cargo run` in a command by the program that it would run.
fn program(command: &str) -> String {
    let example = Regex::new(r"cargo run (--release )?--example (\w+)( --)?").expect("a pattern");
    let command = example.replace_all(command, "$2");
    command.replace("cargo run --release --", "quorate")
}

/// Replaces everything in a text that differs between runs or machines.
fn without_differences(text: &str) -> String {
    static THREADS: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"at the peak, \d+ threads?").expect("a pattern"));
    let text = super::shell::normalised(text);
    THREADS.replace_all(&text, "at the peak, THREADS").into_owned()
}

/// Returns the current output in the form of the document: with the same ellipses, and with as many first and
/// last lines as the document shows. Lines between two ellipses stay as they are in the document.
fn updated_output(shown: &[String], printed: &[&str]) -> Vec<String> {
    let is_ellipsis = |line: &String| line.trim() == "...";
    let own = |lines: &[&str]| lines.iter().map(|line| (*line).to_owned()).collect::<Vec<_>>();
    let (Some(first), Some(last)) =
        (shown.iter().position(is_ellipsis), shown.iter().rposition(is_ellipsis))
    else {
        return own(printed);
    };
    let behind = shown.len() - last - 1;
    let head = own(&printed[..first.min(printed.len())]);
    let tail = own(&printed[printed.len().saturating_sub(behind)..]);
    [head, shown[first..=last].to_vec(), tail].concat()
}

/// Returns whether the lines of the output match. An expected line `...` stands for any number of lines.
pub fn matches(expected: &[String], found: &[&str]) -> bool {
    match expected {
        [] => found.is_empty(),
        [first, rest @ ..] if first.trim() == "..." => {
            (0..=found.len()).any(|skipped| matches(rest, &found[skipped..]))
        }
        [first, rest @ ..] => {
            found.first().is_some_and(|line| line == first) && matches(rest, &found[1..])
        }
    }
}

/// Copies the files that commands in documents read, to the same relative paths as in the repository.
fn copy_recordings(directory: &Path) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut folders = Vec::from(
        ["traces/data", "traces/conformance/data", "examples"].map(std::path::PathBuf::from),
    );
    while let Some(folder) = folders.pop() {
        std::fs::create_dir_all(directory.join(&folder)).expect("a folder");
        for file in std::fs::read_dir(root.join(&folder)).expect("a folder of ours") {
            let name = folder.join(file.expect("a file").file_name());
            if root.join(&name).is_dir() {
                folders.push(name);
            } else {
                std::fs::copy(root.join(&name), directory.join(&name)).expect("a copy");
            }
        }
    }
}
