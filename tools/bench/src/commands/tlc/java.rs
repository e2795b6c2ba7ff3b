//! Runs the user's TLC in a temporary folder, and reads its output.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;

use models::protocols::tla_mirrors::Mirror;

use super::report::{Counts, Search};
use crate::commands::process::{NoMeasurement, Patience, output_of};
use quorate::shared::runtime::error::{Failure, Kind};

/// A module with one state, which shows whether TLC works, and how long it takes to start.
const ONE_STATE: &str =
    "---- MODULE OneState ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\n====\n";
const SUCCESS: &str = "Model checking completed. No error has been found.";
/// Number of lines of TLC's output that an error quotes.
const QUOTED_LINES: usize = 3;

pub(super) const HINT: &str =
    "--tlc needs `java` on the PATH, and the file tla2tools.jar of the TLA+ tools";

/// The file of TLC.
pub(super) struct Tlc {
    jar: PathBuf,
}

impl Tlc {
    pub(super) fn new(jar: &Path) -> Result<Tlc, Failure> {
        let wrong =
            |why: String| Failure::new(Kind::File, format!("{}: {why}", jar.display())).hint(HINT);
        // TLC runs in another folder, so it needs an absolute path.
        match jar.canonicalize() {
            Ok(jar) if jar.is_file() => Ok(Tlc { jar }),
            Ok(_) => Err(wrong("this is not a file".to_owned())),
            Err(error) => Err(wrong(format!("cannot be read: {error}"))),
        }
    }

    /// Returns TLC's version, and its time for a single state.
    pub(super) fn probe(
        &self,
        patience: &Patience,
    ) -> Result<(Option<String>, f64), NoMeasurement> {
        let (output, seconds) =
            self.run("OneState", ONE_STATE, "INIT Init\nNEXT Next\n", patience)?;
        let version = output.lines().find_map(|line| line.strip_prefix("TLC2 Version "));
        Ok((version.map(str::to_owned), seconds))
    }

    pub(super) fn search(
        &self,
        mirror: &Mirror,
        patience: &Patience,
    ) -> Result<Search, NoMeasurement> {
        let (output, seconds) =
            self.run(mirror.module, mirror.specification, mirror.configuration, patience)?;
        let missing = || NoMeasurement::Failed("TLC printed no final counts of states".to_owned());
        Ok(Search { counts: output.lines().find_map(final_counts).ok_or_else(missing)?, seconds })
    }

    /// Returns the output and the seconds of a search in which TLC finds no error.
    fn run(
        &self,
        module: &str,
        specification: &str,
        configuration: &str,
        patience: &Patience,
    ) -> Result<(String, f64), NoMeasurement> {
        let unwritable =
            |error| NoMeasurement::Failed(format!("a temporary file cannot be written: {error}"));
        let folder = tempfile::tempdir().map_err(unwritable)?;
        let file = |extension| folder.path().join(module).with_extension(extension);
        fs::write(file("tla"), specification).map_err(unwritable)?;
        fs::write(file("cfg"), configuration).map_err(unwritable)?;
        let mut command = self.command(folder.path()).map_err(unwritable)?;
        command.arg(module).stderr(File::create(file("err")).map_err(unwritable)?);

        let began = Instant::now();
        let child = command
            .spawn()
            .map_err(|error| NoMeasurement::Failed(format!("`java` cannot be started: {error}")))?;
        let (output, status) = output_of(child, patience)?;
        let seconds = began.elapsed().as_secs_f64();
        let output = String::from_utf8_lossy(&output).into_owned();
        if status.success() && output.contains(SUCCESS) {
            return Ok((output, seconds));
        }
        let errors = fs::read(file("err")).unwrap_or_default();
        let cause = cause(&format!("{}\n{output}", String::from_utf8_lossy(&errors)));
        Err(NoMeasurement::Failed(format!("TLC did not complete its search ({status}): {cause}")))
    }

    /// Makes `folder` the home of TLC, and returns the command that runs it there.
    fn command(&self, folder: &Path) -> io::Result<Command> {
        // Without this file, TLC looks up a collector of execution statistics in the DNS, and may report to it.
        fs::create_dir(folder.join(".tlaplus"))?;
        fs::write(folder.join(".tlaplus/esc.txt"), "NO_STATISTICS\n")?;
        let mut command = Command::new("java");
        for property in ["-Duser.home=", "-Djava.io.tmpdir="] {
            let mut option = OsString::from(property);
            option.push(folder);
            command.arg(option);
        }
        // Unlike JAVA_TOOL_OPTIONS, this variable could override the home.
        command.env_remove("_JAVA_OPTIONS");
        // TLC warns that it is slower with any other garbage collector.
        command.args(["-XX:+UseParallelGC", "-cp"]).arg(&self.jar);
        command.args(["tlc2.TLC", "-workers", "1"]);
        command.current_dir(folder).stdin(Stdio::null()).stdout(Stdio::piped());
        Ok(command)
    }
}

/// Reads the summary of a complete search. Lines of progress have a similar form, and do not count.
fn final_counts(line: &str) -> Option<Counts> {
    let counts = line.strip_suffix(" distinct states found, 0 states left on queue.")?;
    let (generated, distinct) = counts.split_once(" states generated, ")?;
    Some(Counts {
        distinct_states: distinct.parse().ok()?,
        generated_states: generated.parse().ok()?,
    })
}

/// Quotes the first error of Java or TLC, or else the beginning of the output.
fn cause(output: &str) -> String {
    let lines: Vec<_> = output.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    if lines.is_empty() {
        return "it printed nothing".to_owned();
    }
    let first = lines.iter().position(|line| line.starts_with("Error")).unwrap_or(0);
    lines[first..lines.len().min(first + QUOTED_LINES)].join(" ")
}
