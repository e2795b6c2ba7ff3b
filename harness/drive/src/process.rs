//! An [`Adapter`] that is a child process, behind the client that `check` uses too.

use std::ffi::OsString;
use std::time::Duration;

use adapter::client::{self, Connection, Fault, first_line};
use base::line_process::{Line, excerpt};
use base::spelling::field;
use checker::Watch;
use serde_json::Value;

use crate::interface::Adapter;

/// Time to wait for a further line, which shows that an odd one was no answer.
const SILENCE: Duration = Duration::from_millis(500);

/// A command that is started at the first question, and ended when this value is dropped.
pub struct Process<'a> {
    command: &'a [OsString],
    patience: Duration,
    watch: &'a Watch,
    running: Option<Box<dyn Connection>>,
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
        if self.running.is_none() {
            self.running = Some(client::start(self.command, self.has_ended)?);
        }
        Ok(())
    }
}

impl Adapter for Process<'_> {
    fn ask(&mut self, question: &Value) -> Result<Value, Fault> {
        self.start()?;
        let running = self.running.as_mut().ok_or(Fault::Stopped)?;
        running.send(&question.to_string());
        let received = running.receive(self.patience, &|| self.watch.stopped().is_some());
        self.has_ended |= matches!(received, Err(Fault::Ended(_)));
        let line = received?;
        let answer = client::parse(&line)?;
        refuse_second_line(&line)?;
        let is_odd =
            || ["state", "sent", "error"].iter().all(|name| field(&answer, name).is_none());
        if self.oddity.is_none() && line.text != b"{}" && is_odd() {
            self.oddity = Some(excerpt(&answer.to_string()));
        }
        Ok(answer)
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

/// Fails if more output has arrived behind an answer.
fn refuse_second_line(Line { text, rest, .. }: &Line) -> Result<(), Fault> {
    // Accepts `{}` ahead of time, as `yes {}` prints it: an empty answer cannot be taken for that of another question.
    let rest = rest.trim_ascii();
    match rest.is_empty() || text == b"{}" && b"{}".starts_with(&rest[..rest.len().min(2)]) {
        true => Ok(()),
        false => Err(Fault::TwoLines { first: first_line(text), second: first_line(rest) }),
    }
}
