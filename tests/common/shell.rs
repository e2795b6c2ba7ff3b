//! Runs commands in a shell that finds the programs under test by name, and removes everything from their
//! output that differs from run to run.

use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

use regex::Regex;

/// Output and exit status of a command.
pub struct Printed {
    pub stdout: String,
    pub stderr: String,
    pub status: std::process::ExitStatus,
}

impl Printed {
    /// Runs a command to its end.
    pub fn of(command: &mut Command) -> Printed {
        let output = command.output().expect("a shell");
        Printed {
            stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
            status: output.status,
        }
    }
}

/// Runs a command in a directory. `quorate` and the example programs are on the `PATH`.
pub fn shell(command: &str, directory: &Path) -> Printed {
    let programs = super::quorate().parent().expect("a directory").to_owned();
    let examples = super::example("own_registry").parent().expect("a directory").to_owned();
    let path = std::env::var_os("PATH").unwrap_or_default();
    let path = [programs, examples].into_iter().chain(std::env::split_paths(&path));
    // A user who cuts out the verdict with `head` gets it in one line, because a pipe has no width.
    let columns = if command.contains("head -n 1") { "" } else { "100" };
    Printed::of(
        Command::new("sh")
            .args(["-c", command])
            .current_dir(directory)
            .env("PATH", std::env::join_paths(path).expect("a path"))
            .env("COLUMNS", columns),
    )
}

/// Patterns for text that differs from run to run, each with its replacement.
static DIFFERENT: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
    let patterns = [
        // The digits of time and rate decide whether their line is broken.
        (r"( states/s, .*)\n    ", "$1 "),
        (
            r"\b\d+(\.\d+)? s, [\d,]+ (?:states|steps)/s, [\d.]+ [KMG]iB at the peak",
            "TIME, RATE, MEMORY at the peak",
        ),
        // The limit on memory depends on the machine.
        (r" \(limit [\d.]+ [KMG]iB\)", ""),
        (r#"(?m)^ *"memory_limit_bytes": \d+,\n"#, ""),
        (
            r#""(seconds|total_seconds|states_per_second|peak_memory_bytes)": [\d.e-]+"#,
            r#""$1": 0"#,
        ),
        (
            r"\bin \d+\.\d+ s; \d+\.\d+ s in all, peak memory [\d.]+ [KMG]iB",
            "in TIME; TIME in all, peak memory MEMORY",
        ),
        (
            r"\d+\.\d+ s, \d+\.\d+ s of it in the adapter, [\d.]+ [KMG]iB",
            "TIME, TIME of it in the adapter, MEMORY",
        ),
        (
            r"[\d.]+ s for safety, [\d.]+ s for liveness, [\d.]+ [KMG]iB",
            "TIME for safety, TIME for liveness, MEMORY",
        ),
        // The numbers of components, and therefore the sizes of compressed rows, depend on the timing of threads.
        (r"[\d.]+ ([KMG]i)?B on disk, [\d.]+ bytes", "SIZE on disk, BYTES"),
        (r"(?m)^  [\d.]+ s, [\d.]+ [KMG]iB at the peak", "  TIME, MEMORY at the peak"),
        (r"verdicts in [\d.]+ s", "verdicts in TIME"),
        (r"(?m)^  took        \d+\.\d+ s$", "  took        TIME"),
        (r"\b\d+\.\d+ s, peak memory [\d.]+ [KMG]iB", "TIME, peak memory MEMORY"),
        (r"\b\d+\.\d+e-\d+\b", "TINY"),
        (r"(?m) +$", ""),
        (r"\bquorate \d+\.\d+\.\d+", "quorate VERSION"),
    ];
    let compiled = |(pattern, replacement)| (Regex::new(pattern).expect("a pattern"), replacement);
    patterns.map(compiled).into()
});

/// Replaces everything in a text that differs from run to run, such as times and rates.
pub fn normalised(text: &str) -> String {
    DIFFERENT.iter().fold(text.to_owned(), |text, (pattern, replacement)| {
        pattern.replace_all(&text, *replacement).into_owned()
    })
}
