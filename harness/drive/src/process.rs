//! An adapter that is a child process: questions go to its standard input, and answers come from its standard output.
//! Its standard error is that of this process.

use std::ffi::OsString;
use std::time::Duration;

use base::line_process::{Line, LineProcess, NoAnswer, excerpt};
use base::spelling::field;
use checker::Watch;
use serde_json::Value;

use crate::adapter::{Adapter, Fault};

/// Time that a process gets to end by itself, for example to write its coverage, before it is killed.
const GRACE: Duration = Duration::from_secs(1);

/// Time to wait for a further line, which shows that an odd one was no answer.
const SILENCE: Duration = Duration::from_millis(500);

/// A command that is started at the first question, and ended when this value is dropped.
pub struct Process<'a> {
    command: &'a [OsString],
    patience: Duration,
    watch: &'a Watch,
    running: Option<LineProcess>,
    /// Whether the process has ended by itself. Shortening repeats that often, so its standard error is dropped then.
    has_ended: bool,
    /// The first line that had fields, but none of an answer.
    oddity: Option<String>,
}

impl<'a> Process<'a> {
    /// Prepares a command, given as a program with its arguments. `patience` is the time for each answer.
    pub fn new(command: &'a [OsString], patience: Duration, watch: &'a Watch) -> Process<'a> {
        Process { command, patience, watch, running: None, has_ended: false, oddity: None }
    }

    /// Starts the command, unless it is running.
    ///
    /// # Errors
    /// The command cannot be started.
    pub fn start(&mut self) -> Result<(), Fault> {
        if self.running.is_some() {
            return Ok(());
        }
        let program = self.command.first().cloned().unwrap_or_default();
        let running =
            LineProcess::start_quoted(self.command, self.has_ended, GRACE).map_err(|error| {
                Fault::NotStarted(program.to_string_lossy().into_owned(), error.to_string())
            })?;
        self.running = Some(running);
        Ok(())
    }
}

impl Adapter for Process<'_> {
    fn ask(&mut self, question: &Value) -> Result<Value, Fault> {
        self.start()?;
        let running = self.running.as_mut().ok_or(Fault::Stopped)?;
        match running.ask(&question.to_string(), self.patience, &|| self.watch.stopped().is_some())
        {
            Ok(line) => parse(&line).inspect(|answer| {
                let is_odd =
                    || ["state", "sent", "error"].iter().all(|name| field(answer, name).is_none());
                if self.oddity.is_none() && line.text != b"{}" && is_odd() {
                    self.oddity = Some(excerpt(&answer.to_string()));
                }
            }),
            Err(NoAnswer::Ended) => {
                self.has_ended = true;
                Err(Fault::Ended(running.describe_end()))
            }
            Err(NoAnswer::Silent) => Err(Fault::Silent(self.patience)),
            Err(NoAnswer::Stopped) => Err(Fault::Stopped),
        }
    }

    fn reset(&mut self) {
        self.running = None;
    }

    fn expect_silence(&mut self) -> Result<(), Fault> {
        let Some((running, oddity)) = self.running.as_mut().zip(self.oddity.as_ref()) else {
            return Ok(());
        };
        let surplus = running.receive(SILENCE, &|| self.watch.stopped().is_some());
        surplus.map_or(Ok(()), |_| Err(Fault::Stray(oddity.clone())))
    }
}

/// Parses an answer.
fn parse(Line { text, is_cut, rest }: &Line) -> Result<Value, Fault> {
    let shown = |bytes: &[u8]| {
        excerpt(String::from_utf8_lossy(bytes).trim().lines().next().unwrap_or_default())
    };
    if *is_cut {
        return Err(Fault::Malformed("it is longer than 1 MiB".to_owned(), shown(text)));
    }
    let answer = serde_json::from_slice(text).map_err(|error| {
        Fault::NotJson(error.to_string().replace("line 1 column", "column"), shown(text))
    })?;
    // Accepts `{}` ahead of time, as `yes {}` prints it: an empty answer cannot be taken for that of another question.
    let rest = rest.trim_ascii();
    match rest.is_empty() || text == b"{}" && b"{}".starts_with(&rest[..rest.len().min(2)]) {
        true => Ok(answer),
        false => Err(Fault::TwoLines(shown(text), shown(rest))),
    }
}
