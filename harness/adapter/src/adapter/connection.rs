//! A running adapter, to which questions are written and from which answers are read.

use std::ffi::OsString;
use std::time::Duration;

use base::line_process::{Line, LineProcess, NoAnswer};

use crate::error::Error;

/// Time that a process gets to end by itself, for example to write its coverage, before it is killed.
const GRACE: Duration = Duration::from_secs(1);

/// A running adapter. Dropping the value ends it.
pub(crate) trait Connection: Send {
    /// Sends one or more lines, without waiting for their answers.
    fn send(&mut self, lines: &str);
    /// Waits for the next answer.
    fn receive(
        &mut self,
        patience: Duration,
        is_stopped: &dyn Fn() -> bool,
    ) -> Result<Line, NoAnswer>;
    /// Says how an adapter that answers no more has ended, in words that continue its name.
    fn describe_end(&mut self) -> String;
}

/// Starts an adapter. With `true`, its standard error is not passed on.
pub(crate) type Launch = Box<dyn Fn(bool) -> Result<Box<dyn Connection>, Error> + Send + Sync>;

/// Returns the function that starts a program with its arguments.
pub(crate) fn command(words: Vec<OsString>) -> Launch {
    Box::new(move |is_quiet| {
        let process = LineProcess::start_quoted(&words, is_quiet, GRACE).map_err(|error| {
            let program = words.first().cloned().unwrap_or_default();
            Error::adapter(
                format!("the adapter `{}` cannot be started: {error}", program.display()),
                "a program in the current directory needs `./` before its name",
            )
        })?;
        Ok(Box::new(process))
    })
}

/// Like [`command`] for a test runner, which prints on its standard output, and so answers on descriptor 3. Only the
/// last lines of what it prints are kept.
pub(crate) fn test_runner(words: &[OsString]) -> Launch {
    let shell = ["/bin/sh", "-c", r#"exec "$@" 3>&1 1>&2"#, "sh"].map(OsString::from);
    let launch = command([&shell, words].concat());
    Box::new(move |_| launch(true))
}

impl Connection for LineProcess {
    fn send(&mut self, lines: &str) {
        LineProcess::send(self, lines);
    }

    fn receive(
        &mut self,
        patience: Duration,
        is_stopped: &dyn Fn() -> bool,
    ) -> Result<Line, NoAnswer> {
        LineProcess::receive(self, patience, is_stopped)
    }

    fn describe_end(&mut self) -> String {
        LineProcess::describe_end(self)
    }
}
