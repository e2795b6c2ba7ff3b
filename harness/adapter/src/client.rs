//! The client for adapters, which `check` and `drive` share: starts the process, exchanges lines within a time limit,
//! and says how a broken adapter has failed. It does not know what the lines mean.

use std::ffi::OsString;
use std::time::Duration;

use base::line_process::{Line, LineProcess, NoAnswer, excerpt};
use serde::Deserialize;

/// Time that a process gets to end by itself, for example to write its coverage, before it is killed.
const GRACE: Duration = Duration::from_secs(1);

/// A running adapter. Dropping the value ends it.
pub trait Connection: Send {
    /// Sends one or more lines, without waiting for their answers.
    fn send(&mut self, lines: &str);

    /// Waits for the next answer.
    ///
    /// # Errors
    /// The adapter has [ended](Fault::Ended), is [silent](Fault::Silent) for longer than `patience`, or the caller has
    /// [stopped](Fault::Stopped).
    fn receive(&mut self, patience: Duration, is_stopped: &dyn Fn() -> bool)
    -> Result<Line, Fault>;
}

/// Starts a program with its arguments. Its standard error is passed on unless `is_quiet`, and its last lines are
/// quoted if the program ends.
///
/// # Errors
/// The program cannot be started.
pub fn start(command: &[OsString], is_quiet: bool) -> Result<Box<dyn Connection>, Fault> {
    match LineProcess::start_quoted(command, is_quiet, GRACE) {
        Ok(process) => Ok(Box::new(process)),
        Err(error) => Err(Fault::NotStarted {
            program: command
                .first()
                .map(|program| program.display().to_string())
                .unwrap_or_default(),
            reason: error.to_string(),
        }),
    }
}

/// Starts an adapter. With `true`, its standard error is not passed on.
pub(crate) type Launch = Box<dyn Fn(bool) -> Result<Box<dyn Connection>, Fault> + Send + Sync>;

/// Returns the function that starts a program with its arguments.
pub(crate) fn command(words: Vec<OsString>) -> Launch {
    Box::new(move |is_quiet| start(&words, is_quiet))
}

/// Like [`command`] for a test runner, which prints on its standard output, and so answers on descriptor 3. Only the
/// last lines of what it prints are kept.
pub(crate) fn test_runner(words: &[OsString]) -> Launch {
    let shell = ["/bin/sh", "-c", r#"exec "$@" 3>&1 1>&2"#, "sh"].map(OsString::from);
    let words = [&shell, words].concat();
    Box::new(move |_| start(&words, true))
}

impl Connection for LineProcess {
    fn send(&mut self, lines: &str) {
        LineProcess::send(self, lines);
    }

    fn receive(
        &mut self,
        patience: Duration,
        is_stopped: &dyn Fn() -> bool,
    ) -> Result<Line, Fault> {
        LineProcess::receive(self, patience, is_stopped).map_err(|reason| match reason {
            NoAnswer::Ended => Fault::Ended(self.describe_end()),
            NoAnswer::Silent => Fault::Silent(patience),
            NoAnswer::Stopped => Fault::Stopped,
        })
    }
}

/// Parses an answer as one JSON value.
///
/// # Errors
/// The line is too long, or is not JSON.
pub fn parse<'a, T: Deserialize<'a>>(line: &'a Line) -> Result<T, Fault> {
    let wrong = |defect| Fault::Unreadable { defect, line: first_line(&line.text) };
    if line.is_cut {
        return Err(wrong(Defect::WrongForm("it is longer than 1 MiB".to_owned())));
    }
    serde_json::from_slice(&line.text).map_err(|error| {
        wrong(Defect::NotJson(error.to_string().replace("line 1 column", "column")))
    })
}

/// Returns the beginning of the first line of some output that is not blank, for a message. Empty if there is none.
pub fn first_line(output: &[u8]) -> String {
    excerpt(String::from_utf8_lossy(output).trim().lines().next().unwrap_or_default())
}

/// Reason why an adapter has given no usable answer. Lines are cut to their beginnings.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Fault {
    /// The command cannot be started.
    #[error("the adapter `{program}` cannot be started: {reason}")]
    NotStarted {
        /// The first word of the command.
        program: String,
        /// The error of the operating system.
        reason: String,
    },
    /// The process has ended, or closed its standard output; with the words for how it did.
    #[error("the adapter {0} before it answered")]
    Ended(String),
    /// No complete line came within this time.
    #[error("the adapter hangs: it did not answer within {0:?}")]
    Silent(Duration),
    /// The answer cannot be read.
    #[error("{defect}: {line}")]
    Unreadable {
        /// What is wrong with the answer.
        defect: Defect,
        /// The answer.
        line: String,
    },
    /// A second line followed the answer.
    #[error("the adapter answered one question with two lines: {first} and then {second}")]
    TwoLines {
        /// The answer.
        first: String,
        /// The line behind it.
        second: String,
    },
    /// This line is JSON, but no answer.
    #[error("the adapter printed a line that is no answer: {0}")]
    Stray(String),
    /// The adapter has answered with this `adapter_error`.
    #[error("the adapter reports a failure of its own: {0}")]
    Reported(String),
    /// The run was interrupted, or has reached a limit, while it waited for the answer.
    #[error("the run was stopped before the adapter answered")]
    Stopped,
}

/// What is wrong with the line of an answer; each with the reason.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Defect {
    /// The line is not JSON.
    #[error("the adapter's answer is not JSON ({0})")]
    NotJson(String),
    /// The line is too long, or its JSON does not follow the format.
    #[error("the adapter's answer has the wrong form, because {0}")]
    WrongForm(String),
}

/// Hint for an adapter that hangs.
pub(crate) const FLUSH_HINT: &str =
    "end each answer with a line break and flush it; --answer-time gives a slow adapter more time";

/// Hint for an adapter that mixes other output with its answers.
pub(crate) const ONE_LINE_HINT: &str =
    "print each answer on one line of standard output, and everything else on standard error";

impl Fault {
    /// Says what the author of the adapter can do; `None` if that depends on the format of the lines.
    pub fn hint(&self) -> Option<&'static str> {
        match self {
            Fault::NotStarted { .. } => {
                Some("a program in the current directory needs `./` before its name")
            }
            Fault::Silent(_) => Some(FLUSH_HINT),
            Fault::Unreadable { defect: Defect::NotJson(_), .. }
            | Fault::TwoLines { .. }
            | Fault::Stray(_) => Some(ONE_LINE_HINT),
            _ => None,
        }
    }

    /// Says how the process has ended, if a panic or a failed assertion of a server can be the reason.
    pub fn abort(&self) -> Option<&str> {
        match self {
            Fault::Ended(how)
                if how.contains("ended") && !how.starts_with("ended with exit code 0") =>
            {
                Some(how)
            }
            _ => None,
        }
    }
}
