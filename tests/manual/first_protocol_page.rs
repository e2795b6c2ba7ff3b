//! Follows `docs/first-protocol.md` to the letter, in an empty folder: creates the crate, copies the programs into it,
//! and compares the output of each command with the page.
//!
//! A real build of the new crate takes minutes, so `cargo test` replaces only that part of Cargo. The ignored test
//! replaces nothing; `.ci/thorough` runs it.

#![cfg(unix)]

use std::io::{BufRead, BufReader};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use testing::http::Client;

use crate::common;
use crate::common::document_commands::assert_shows_output_of;
use crate::common::shell::Printed;

pub const PAGE: &str = "docs/first-protocol.md";

/// Stands in for `cargo build` and `cargo run -q --`, with the compiled example whose source is `src/main.rs`.
const STAND_IN: &str = r#"#!/bin/sh
case "$1" in build | run) ;; *) exec "$REAL_CARGO" --offline "$@" ;; esac
rm -f tickets
for source in ../quorate/examples/*.rs; do
    if cmp -s "$source" src/main.rs; then ln -s "$EXAMPLES/$(basename "$source" .rs)" tickets; fi
done
[ -e tickets ] || exit 101
[ "$1" = run ] || exit 0
[ "$1 $2 $3" = "run -q --" ] || exit 101
shift 3
exec ./tickets "$@"
"#;

#[test]
#[ignore = "slow"]
fn the_page_works_with_the_compiled_examples() {
    let tools = tempfile::tempdir().expect("a folder");
    let cargo = tools.path().join("cargo");
    std::fs::write(&cargo, STAND_IN).expect("a script");
    std::fs::set_permissions(&cargo, PermissionsExt::from_mode(0o755)).expect("permissions");
    follow_the_page(&cargo);
}

#[test]
#[ignore = "compiles Quorate again, which takes minutes"]
fn the_page_works_with_a_real_build() {
    follow_the_page(Path::new(env!("CARGO")));
}

/// Prepares a command for a shell in `folder`, which finds `cargo` by its name.
fn shell(command: &str, folder: &Path, cargo: &Path) -> Command {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let path = cargo.parent().map(PathBuf::from).into_iter().chain(std::env::split_paths(&path));
    let mut shell = Command::new("sh");
    shell.args(["-ec", command]).current_dir(folder).env("COLUMNS", "100");
    shell.env("PATH", std::env::join_paths(path).expect("a path")).env_remove("CARGO_TARGET_DIR");
    shell.env("EXAMPLES", common::example("first_protocol").parent().expect("a folder"));
    shell.env("REAL_CARGO", env!("CARGO"));
    shell
}

fn follow_the_page(cargo: &Path) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let page = std::fs::read_to_string(root.join(PAGE)).expect("the page");
    let folder = tempfile::tempdir().expect("an empty folder");
    let run = |command: &str, folder: &Path| Printed::of(&mut shell(command, folder, cargo));

    // A link replaces the clone, which would lack the changes that are not committed.
    let (_, setup) =
        page.split_once("```sh\ngit clone ADDRESS quorate\n").expect("the first block");
    symlink(root, folder.path().join("quorate")).expect("a link");
    let created = run(setup.split("```").next().expect("its end"), folder.path());
    assert!(created.status.success() && !created.stderr.contains("warning"), "{}", created.stderr);

    let own_crate = folder.path().join("tickets");
    assert_shows_output_of(PAGE, &|command| run(command, &own_crate));

    // The table of commands has no output. The last program that the page has copied is chain replication.
    let rows = page.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let commands: Vec<&str> = rows.filter(|command| command.contains(" chain")).collect();
    assert!(commands.len() >= 5, "{commands:?}");
    for command in commands {
        let line = format!("exec cargo run -q -- {command}");
        if command.starts_with("explore") {
            assert_explores_chain(shell(&format!("{line} --port 0"), &own_crate, cargo));
            continue;
        }
        let printed = run(&line, &own_crate);
        let code = i32::from(command.contains("--bug"));
        assert_eq!(
            printed.status.code(),
            Some(code),
            "{command}: {}{}",
            printed.stdout,
            printed.stderr
        );
    }
}

/// Starts the explorer, lets it find a seeded bug, and checks that it explains the counterexample.
fn assert_explores_chain(mut explore: Command) {
    let mut process =
        explore.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("it starts");
    let mut line = String::new();
    BufReader::new(process.stdout.take().expect("its output"))
        .read_line(&mut line)
        .expect("a line");
    let trace = std::panic::catch_unwind(|| {
        let address = line.trim().trim_start_matches("http://").trim_end_matches('/');
        let client = Client(address.parse().expect("an address"));
        let started = client.post("/runs", r#"{"protocol":"chain","bug":"all-read"}"#);
        let started: serde_json::Value = serde_json::from_str(&started.body).expect("JSON");
        let id = started["id"].as_str().expect("an id");
        client.events(&format!("/runs/{id}/events"));
        client.api(&format!("/runs/{id}/traces/linearizable")).to_string()
    });
    process.kill().and_then(|()| process.wait()).expect("it ends");
    let trace = trace.expect("a counterexample");
    assert!(
        trace.contains("no order of the operations") && trace.contains("[S1 S2 S3]"),
        "{trace}"
    );
}
