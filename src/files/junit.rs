//! Writes JUnit reports to files.

use std::path::Path;

use quick_junit::Report;

use crate::files::ResultFile;
use crate::output::formatting::shell_word;
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure, Kind};
use crate::{files, output};

pub(crate) fn write(path: &Path, report: &Report) -> Result<(), Failure> {
    files::check_writable(path, ResultFile::Junit)?;
    let text = report.to_string().map_err(|error| {
        Failure::new(Kind::Internal, format!("the JUnit report cannot be generated: {error}"))
    })?;
    files::write_text(path, ResultFile::Junit, &text)
}

/// Writes a JUnit report if the outcome is a failure, so that a CI system notices it. Returns the outcome
/// unchanged.
pub(crate) fn with_failure(
    context: &Context,
    path: Option<&Path>,
    outcome: Result<Exit, Failure>,
) -> Result<Exit, Failure> {
    if let (Some(path), Err(failure)) = (path, &outcome) {
        let words = context.command.iter().skip(1).map(|word| shell_word(&word.to_string_lossy()));
        let command = [context.program()].into_iter().chain(words).collect::<Vec<_>>().join(" ");
        match write(path, &output::junit::failure(&command, failure)) {
            Err(unwritten) if unwritten.message != failure.message => output::diagnose(&unwritten),
            _ => {}
        }
    }
    outcome
}
