//! Runs the program `quorate`, with the current test as its adapter.

use std::env;
use std::process::Command;

use crate::Options;
use crate::hazards::{self, watchdog::ANSWER_MARGIN};
use crate::runner::Test;

/// Returns the report, as an error unless it is a pass.
pub(crate) fn simulate(test: &Test, options: &Options) -> Result<String, String> {
    let advice = [
        format!("--kit-debugger={}", replay_line(test)),
        format!("--kit-nondeterminism={}", hazards::causes_of_nondeterminism()),
    ];
    run(test, ("simulate", &advice), options)
}

/// Returns the report on the saved counterexample, as an error unless it is repaired.
pub(crate) fn replay(test: &Test, options: &Options) -> Result<String, String> {
    let counterexample = test.folder.join("counterexample.json");
    if !counterexample.exists() {
        return Err(
            "these steps are no counterexample: for a verdict, run the test without QUORATE_REPLAY"
                .into(),
        );
    }
    run(test, ("replay", &[counterexample.display().to_string()]), options)
}

fn run(test: &Test, (verb, words): (&str, &[String]), options: &Options) -> Result<String, String> {
    let program = env::var_os("QUORATE_PROGRAM").unwrap_or_else(|| "quorate".into());
    let mut command = Command::new(&program);
    command.arg(verb).args(words).arg("--kit").arg(&test.folder).arg("--runs=300");
    command.arg(format!("--answer-time={}ms", (options.step_limit + ANSWER_MARGIN).as_millis()));
    command.args(&options.arguments).arg("--").args(&test.command);
    // Shrinking repeats a panic many times, and nobody would see those backtraces.
    command.env("QUORATE_ADAPTER", test.call.to_string()).env("RUST_BACKTRACE", "0");
    let output = command.output().map_err(|error| {
        format!(
            "cannot run `{}`: {error}\nPut `quorate` into PATH, or name it in QUORATE_PROGRAM. \
            docs/your-code.md says how to install it.",
            program.display()
        )
    })?;
    let report = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    if output.status.success() { Ok(report) } else { Err(report) }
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
