//! What the manual of the last release shows keeps working: its Rust programs compile, and its commands are accepted.
//! The tests take that manual from git, so an edit of today's pages or examples cannot hide a break.

use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use super::compiling::compile;
use super::released::LAST_RELEASE;
use crate::common;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// The programs in `examples/` that need no other crates than `quorate` and `serde`.
const PROGRAMS: [&str; 10] = [
    "chain_replication",
    "election",
    "first_protocol",
    "own_object",
    "own_protocol",
    "own_registry",
    "own_system",
    "stateright/paxos",
    "stateright/two_phase_commit",
    "token_ring",
];

/// Commands that are gone, each with an upgrade step in the changelog.
const REMOVED: [&str; 1] = ["bench"];

/// Returns a folder with the files of the last release.
fn release() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    let script = format!(r#"git archive {LAST_RELEASE} | tar -x -C "$0""#);
    let status =
        Command::new("sh").args(["-c", &script]).arg(folder.path()).current_dir(ROOT).status();
    assert!(status.expect("a shell").success() && folder.path().join("README.md").exists());
    folder
}

/// Returns the arguments of `quorate` in each command line of a page.
fn commands(page: &str) -> Vec<Vec<String>> {
    let page = page.replace("\\\n", " ");
    let blocks = page.split("```").skip(1).step_by(2);
    let lines = blocks.flat_map(|block| {
        let prompt = if block.starts_with("console") {
            Some("$ ")
        } else {
            block.starts_with("sh").then_some("")
        };
        block.lines().filter_map(move |line| line.strip_prefix(prompt?))
    });
    let arguments = lines.filter_map(|line| {
        line.strip_prefix("quorate ").or(line.strip_prefix("cargo run --release -- "))
    });
    let is_argument =
        |word: &String| !["--", "|", "||", "&&", "&", ";", ">", "2>"].contains(&&**word);
    arguments
        .filter_map(shlex::split)
        .map(|words| words.into_iter().take_while(is_argument).collect())
        .collect()
}

#[test]
#[ignore = "needs the history of git"]
fn its_programs_compile() {
    let release = release();
    for name in PROGRAMS {
        let source = release.path().join(format!("examples/{name}.rs"));
        compile(&source, &["--emit=metadata"], &release.path().join("checked"));
    }
}

#[test]
#[ignore = "needs the history of git"]
fn its_commands_are_accepted_and_their_files_exist() {
    let release = release();
    let pages = std::fs::read_dir(release.path().join("docs")).expect("the manual");
    let pages =
        pages.map(|entry| entry.expect("a page").path()).chain([release.path().join("README.md")]);
    let texts = pages
        .filter(|path| path.extension().is_some_and(|end| end == "md"))
        .map(std::fs::read_to_string);
    let mut all = Vec::from_iter(texts.flat_map(|text| commands(&text.expect("a text"))));
    all.retain(|words| !REMOVED.contains(&&*words[0]));
    assert!(all.len() > 80, "only {} commands", all.len());
    let mut wrong = Vec::new();
    for words in all {
        // The parser reads the options in their order, and stops with the help only if it knows all of them.
        let with_help = Vec::from_iter(words.iter().map(String::as_str).chain(["--help"]));
        let output = common::run(&common::quorate(), &with_help, release.path());
        if !output.status.success() {
            wrong.push(format!("{}: {}", words.join(" "), String::from_utf8_lossy(&output.stderr)));
        }
        let is_gone = |path: &&String| {
            release.path().join(path).exists() && !Path::new(ROOT).join(path).exists()
        };
        wrong.extend(
            words
                .iter()
                .filter(|word| word.contains('/'))
                .filter(is_gone)
                .map(|path| format!("{path} is gone")),
        );
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
