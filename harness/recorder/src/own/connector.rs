//! Opens the conversations with the user's client: each with a process of its own, or all with one process that listens.

use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use base::spelling::field;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::client_process::ClientProcess;
use crate::{Output, RequestError};

/// What is known about the client.
#[derive(Default)]
enum Kind {
    #[default]
    Unknown,
    ProcessForEach,
    Listening(Box<Listener>),
}

/// A process of the client that serves many connections. Dropping it ends the process, and removes its socket.
struct Listener {
    process: ClientProcess,
    folder: TempDir,
}

/// Starts the processes of a client.
pub(super) struct Connector<'a> {
    command: &'a [OsString],
    output: &'a Output,
    kind: Mutex<Kind>,
}

impl<'a> Connector<'a> {
    pub(super) fn new(command: &'a [OsString], output: &'a Output) -> Connector<'a> {
        Connector { command, output, kind: Mutex::default() }
    }

    /// Begins a conversation with the question `open`, and returns the line with its answer.
    pub(super) fn open(
        &self,
        question: &Value,
        timeout: Duration,
    ) -> Result<(ClientProcess, String), RequestError> {
        let start = || ClientProcess::start(self.command, self.output, timeout);
        let connect = |folder| ClientProcess::connect(&socket_in(folder), self.output, timeout);
        let mut kind = self.kind.lock().unwrap_or_else(PoisonError::into_inner);
        let known = match &mut *kind {
            Kind::Unknown => None,
            Kind::ProcessForEach => Some(start()?),
            // If the process has ended, another takes its place.
            Kind::Listening(listener) => {
                listener.process.copy_log();
                connect(&listener.folder).ok()
            }
        };
        if let Some(process) = known {
            drop(kind);
            return first_answer(process, question);
        }
        let folder = tempfile::tempdir().map_err(|error| {
            RequestError::Fatal(format!("no temporary directory can be created: {error}"))
        })?;
        let mut offer = question.clone();
        offer["socket"] = json!(socket_in(&folder).to_string_lossy());
        let (process, line) = first_answer(start()?, &offer)?;
        let answer: Value = serde_json::from_str(&line).unwrap_or_default();
        if field(&answer, "type").is_none_or(|kind| kind != "listening") {
            *kind = Kind::ProcessForEach;
            return Ok((process, line));
        }
        let connection = connect(&folder).map_err(|error| {
            RequestError::Fatal(format!("the client does not listen at its `socket`: {error}"))
        })?;
        *kind = Kind::Listening(Box::new(Listener { process, folder }));
        drop(kind);
        first_answer(connection, question)
    }
}

fn socket_in(folder: &TempDir) -> PathBuf {
    folder.path().join("client")
}

fn first_answer(
    mut process: ClientProcess,
    question: &Value,
) -> Result<(ClientProcess, String), RequestError> {
    let silent = |error: RequestError| match error {
        RequestError::UnknownOutcome(what) => RequestError::Fatal(format!(
            "{what} to `open`; check that the client flushes its output after each line"
        )),
        error => error,
    };
    match process.ask(question).map_err(silent)? {
        Some(line) => Ok((process, line)),
        None => Err(RequestError::Fatal(process.end() + &process.last_lines())),
    }
}
