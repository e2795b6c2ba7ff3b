//! Prints everything that the program says: results on stdout, and everything else on stderr. Colours are
//! left out if the output does not go to a terminal.

pub mod formatting;
pub mod json;
pub(crate) mod junit;
pub(crate) mod next_steps;
pub(crate) mod outcome;
pub mod style;

use std::io::{self, IsTerminal, Write};
use std::time::Instant;

use crate::shared::args::Format;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::waiting;
use formatting::{ERROR, HINT, OPEN};

/// Prints a result on stdout. If a reader such as `head` closes the pipe early, that is no failure.
pub fn print(text: &str) -> Result<(), Failure> {
    let (text, began) = (style::for_terminal(text), Instant::now());
    // The time limit does not apply, because the reader may be a person with a pager.
    let written = waiting::unless_interrupted(began, move || {
        // Looking for colours to remove takes seconds in a large report in JSON.
        let stdout: &mut dyn Write =
            if text.contains('\x1b') { &mut anstream::stdout() } else { &mut io::stdout() };
        stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush())
    });
    match written.unwrap_or_else(|| {
        note("interrupted while nobody read the output, which is incomplete");
        Ok(())
    }) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(Failure::new(Kind::File, format!("the result cannot be printed: {error}")))
        }
        _ => Ok(()),
    }
}

/// Prints a report on stdout, and breaks the lines of a text that are longer than the terminal.
pub(crate) fn print_report(text: &str, format: Format) -> Result<(), Failure> {
    if format.is_json() { print(text) } else { print(&formatting::within_terminal(text)) }
}

/// Prints a note on stderr.
pub fn note(text: &str) {
    to_stderr(&format!("{HINT}note:{HINT:#} {text}\n"));
}

/// Prints on stderr that a verdict may mean less than it seems.
pub(crate) fn warning(text: &str) {
    to_stderr(&format!("{OPEN}warning:{OPEN:#} {text}\n"));
}

/// Prints the help on stderr, because the user did not ask for it.
pub(crate) fn help(text: &str) {
    to_stderr(text);
}

/// Prints a failure on stderr as text, whatever the output format is.
pub fn diagnose(failure: &Failure) {
    let (style, word) =
        if failure.kind == Kind::Stopped { (OPEN, "inconclusive") } else { (ERROR, "error") };
    let mut text = format!("{style}{word}:{style:#} {}\n", failure.message);
    for line in failure.hint.iter().flat_map(|hint| hint.lines()) {
        text += &format!("{HINT}hint:{HINT:#} {line}\n");
    }
    to_stderr(&text);
}

/// Writes to stderr. An error is ignored, because there is no other place to report it.
pub(crate) fn to_stderr(text: &str) {
    let fitted = io::stderr().is_terminal().then(|| formatting::within_terminal(text));
    let text = style::for_terminal(fitted.as_deref().unwrap_or(text));
    let _ = anstream::stderr().lock().write_all(text.as_bytes());
}
