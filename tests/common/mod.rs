//! Finds and runs the programs under test.

pub mod build_folder;
#[cfg(target_os = "linux")]
pub mod certificates;
#[cfg(unix)]
pub mod document_commands;
#[cfg(target_os = "linux")]
pub mod long_running_inputs;
pub mod neutral_options;
pub mod options;
#[cfg(target_os = "linux")]
pub mod record_command;
#[cfg(target_os = "linux")]
pub mod servers;
#[cfg(unix)]
pub mod shell;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::Once;

use self::build_folder::{libraries, written};

/// Returns the path of the program `quorate`.
pub fn quorate() -> PathBuf {
    PathBuf::from(env!("CARGO_BIN_EXE_quorate"))
}

/// Returns the path of an example program. `cargo test` builds the examples before it runs the tests. If only
/// one test file was requested, Cargo does not build them, and this function does.
pub fn example(name: &str) -> PathBuf {
    static BUILD: Once = Once::new();
    let directory = quorate().with_file_name("examples");
    let program = directory.join(name).with_extension(std::env::consts::EXE_EXTENSION);
    BUILD.call_once(|| {
        // Examples are linked after the library, so an older example contains an older library.
        if written(&program) < libraries("quorate").first().and_then(|library| written(library)) {
            let optimised = directory.parent().is_some_and(|path| path.ends_with("release"));
            let profile = if optimised { "release" } else { "test" };
            // Builds the examples of the whole workspace, as `cargo test` does. If only one package were
            // built, its dependencies would have other features, and would all be compiled again.
            let built = Command::new(env!("CARGO"))
                .args(["build", "--examples", "--profile", profile])
                .current_dir(env!("CARGO_MANIFEST_DIR"))
                .status();
            assert!(built.is_ok_and(|status| status.success()), "the examples cannot be built");
        }
    });
    program
}

/// Runs a program in a directory. Its output is not a terminal.
pub fn run(program: &Path, arguments: &[&str], directory: &Path) -> Output {
    let mut command = Command::new(program);
    command.args(arguments).current_dir(directory).env("COLUMNS", "100");
    command.output().unwrap_or_else(|error| panic!("{}: {error}", program.display()))
}

/// Runs a program and returns its exit code and its stdout as JSON.
pub fn json(program: &Path, arguments: &[&str]) -> (i32, serde_json::Value) {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let output = run(program, arguments, directory.path());
    let text = String::from_utf8_lossy(&output.stdout);
    let value = serde_json::from_str(&text)
        .unwrap_or_else(|error| panic!("{arguments:?}: {error} in {text:?}, {output:?}"));
    (output.status.code().expect("an exit code"), value)
}
