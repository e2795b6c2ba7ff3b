//! Runs the program. No test depends on how long a comparison takes.

mod other_comparisons;
mod suite;
#[cfg(unix)]
mod tlc;

use std::path::Path;
use std::process::{Command, Output};

use serde_json::Value;

const PROGRAM: &str = env!("CARGO_BIN_EXE_quorate-bench");

/// The root of the checkout.
const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

fn run(arguments: &[&str], directory: &Path) -> Output {
    let mut command = Command::new(PROGRAM);
    command.args(arguments).current_dir(directory).env("COLUMNS", "100");
    command.output().expect("the program starts")
}

/// Returns the exit code, and the output as JSON.
fn json(arguments: &[&str]) -> (i32, Value) {
    let output = run(arguments, Path::new(ROOT));
    let report = serde_json::from_slice(&output.stdout);
    let report = report.unwrap_or_else(|error| panic!("{arguments:?}: {error} in {output:?}"));
    (output.status.code().expect("an exit code"), report)
}
