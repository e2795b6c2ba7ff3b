//! Runs the program `quorate`, with the current test as its adapter.

use std::process::Command;
use std::{env, fs};

use crate::Options;
use crate::hazards::{self, watchdog::ANSWER_MARGIN};
use crate::runner::Test;

/// Returns the report, as an error unless it is a pass.
pub(crate) fn simulate(test: &Test, options: &Options) -> Result<String, String> {
    run(test, "simulate", &arguments(options)?)
}

fn arguments(options: &Options) -> Result<Vec<String>, String> {
    let answer_time =
        format!("--answer-time={}ms", (options.step_limit + ANSWER_MARGIN).as_millis());
    let defaults = ["--runs=300".into(), answer_time];
    let environment = shell_words::split(&env::var("QUORATE_OPTIONS").unwrap_or_default())
        .map_err(|error| format!("QUORATE_OPTIONS: {error}"))?;
    Ok(overlay(&overlay(&defaults, &options.arguments), &environment))
}

/// Returns the report on the saved counterexample, as an error unless it is repaired.
pub(crate) fn replay(test: &Test, chosen: &Options) -> Result<String, String> {
    let counterexample = test.folder.join("counterexample.json");
    if !counterexample.exists() {
        return Err(
            "these steps are no counterexample: for a verdict, run the test without QUORATE_REPLAY"
                .into(),
        );
    }
    let (all, mut words) = (arguments(chosen)?, vec![counterexample.display().to_string()]);
    words.extend(options(&all).filter(|option| option[0].starts_with("--skip")).flatten().cloned());
    run(test, "replay", &words)
}

fn run(test: &Test, verb: &str, arguments: &[String]) -> Result<String, String> {
    let program = env::var_os("QUORATE_PROGRAM").unwrap_or_else(|| "quorate".into());
    let mut command = Command::new(&program);
    command.arg(verb).arg("--kit").arg(&test.folder).args(arguments).arg("--").args(&test.command);
    // Shrinking repeats a panic many times, and nobody would see those backtraces.
    command.env("QUORATE_ADAPTER", test.call.to_string()).env("RUST_BACKTRACE", "0");
    let output = command.output().map_err(|error| {
        format!(
            "cannot run `{}`: {error}\nPut `quorate` into PATH, or name it in QUORATE_PROGRAM. \
            docs/your-code.md says how to install it.",
            program.display()
        )
    })?;
    let mut report = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    if output.status.success() {
        return Ok(report);
    }
    if take_cause(test)
        .is_some_and(|cause| cause == "not-deterministic" || cause == "sporadic-failure")
    {
        report += &format!("\n{}\n", hazards::causes_of_nondeterminism());
    }
    if test.folder.join("requests.jsonl").exists() {
        report += &format!("\nTo replay these steps under a debugger:\n  {}\n", replay_line(test));
    }
    Err(report)
}

/// Returns the cause of the program's error, if it has named one.
fn take_cause(test: &Test) -> Option<serde_json::Value> {
    let path = test.folder.join("cause.json");
    let file: serde_json::Value = serde_json::from_slice(&fs::read(&path).ok()?).ok()?;
    fs::remove_file(path).ok()?;
    file.get("cause").cloned()
}

fn replay_line(test: &Test) -> String {
    let mut line = format!("QUORATE_REPLAY={}", shell_words::quote(&test.folder.to_string_lossy()));
    if let Ok(program) = env::var("QUORATE_PROGRAM") {
        line += &format!(" QUORATE_PROGRAM={}", shell_words::quote(&program));
    }
    let command = shell_words::join(&test.command);
    if cfg!(target_os = "macos") {
        return format!("{line} rust-lldb -- {command}");
    }
    // Cargo runs a test in the folder of its package, which need not be that of the shell.
    let directory = env::current_dir().unwrap_or_else(|_| ".".into());
    format!(
        "{line} rust-gdb --cd {} --args {command}",
        shell_words::quote(&directory.to_string_lossy())
    )
}

/// Joins two lists of options, without those of `lower` that `upper` replaces.
pub(crate) fn overlay(lower: &[String], upper: &[String]) -> Vec<String> {
    let replaced: Vec<String> = options(upper).map(subject).collect();
    options(lower)
        .filter(|option| !replaced.contains(&subject(option)))
        .flatten()
        .chain(upper)
        .cloned()
        .collect()
}

fn options(words: &[String]) -> impl Iterator<Item = &[String]> {
    words.chunk_by(|_, next| !next.starts_with("--"))
}

/// Returns a text that is equal for options which replace each other.
fn subject(option: &[String]) -> String {
    let option = option.join("=");
    let mut parts = option.split('=');
    match parts.next().unwrap_or_default() {
        "--runs" | "--run" | "--time-limit" => "--runs".into(),
        name @ ("--set" | "--skip") => format!("{name} {}", parts.next().unwrap_or_default()),
        name => name.into(),
    }
}
