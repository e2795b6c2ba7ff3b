//! The lines to and from a client in another process: through its standard input and output, or through a socket.

use std::ffi::OsString;
use std::os::fd::AsFd;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::Duration;

use base::line_process::{LineProcess, NoAnswer, is_in_a_hurry, is_out_of_patience};
use serde_json::Value;

use crate::live::log::{Log, end_of};
use crate::{Output, RequestError};

/// Name of the file with the standard error of all clients.
const LOG: &str = "clients.log";

/// Time that a process gets to end by itself, for example to close its session, before it is killed.
const GRACE: Duration = Duration::from_millis(500);

/// A running client program, and the log with its standard error.
pub(super) struct ClientProcess {
    process: LineProcess,
    log: Option<Log>,
    log_path: PathBuf,
    timeout: Duration,
}

impl ClientProcess {
    /// Starts a program with its arguments. `timeout` is the time for each answer.
    pub(super) fn start(
        command: &[OsString],
        output: &Output,
        timeout: Duration,
    ) -> Result<ClientProcess, RequestError> {
        let (program, log_path) =
            (command.first().cloned().unwrap_or_default(), output.directory.join(LOG));
        let spawn = || -> std::io::Result<(LineProcess, Log)> {
            let log = Log::open(&log_path, &output.passwords, &output.progress)?;
            Ok((LineProcess::start(command, log.stream()?, GRACE)?, log))
        };
        let (process, log) = spawn().map_err(|error| {
            RequestError::Fatal(format!(
                "the client `{}` cannot be started: {error}",
                program.display()
            ))
        })?;
        Ok(ClientProcess { process, log: Some(log), log_path, timeout })
    }

    /// Connects to a client that listens at a socket.
    pub(super) fn connect(
        socket: &Path,
        output: &Output,
        timeout: Duration,
    ) -> std::io::Result<ClientProcess> {
        let process = LineProcess::of_socket(UnixStream::connect(socket)?.as_fd())?;
        Ok(ClientProcess { process, log: None, log_path: output.directory.join(LOG), timeout })
    }

    /// Asks a question, and returns the line with the answer, or `None` if the process has ended instead.
    pub(super) fn ask(&mut self, question: &Value) -> Result<Option<String>, RequestError> {
        // Checks for a surplus line, because each later answer would belong to another question.
        if self.process.surplus_line().is_some() {
            let what = "the client printed two lines for one question; print other text to the standard error";
            return Err(RequestError::Fatal(what.to_owned()));
        }
        // Questions that come after Ctrl-C clean up, and get their whole time.
        let is_late = is_in_a_hurry();
        match self
            .process
            .ask(&question.to_string(), self.timeout, &|| !is_late && is_out_of_patience())
        {
            Ok(line) => Ok(Some(String::from_utf8_lossy(&line.text).into_owned())),
            Err(NoAnswer::Ended) => Ok(None),
            Err(NoAnswer::Silent | NoAnswer::Stopped) => Err("no answer in time".to_owned().into()),
        }
    }

    /// Brings the log up to date, which otherwise happens only at the end if it has to be masked.
    pub(super) fn copy_log(&mut self) {
        self.log.iter_mut().for_each(Log::copy);
    }

    /// Says how the process has ended, after [`ClientProcess::ask`] has returned `None`.
    pub(super) fn end(&mut self) -> String {
        match self.process.wait_briefly() {
            Some(status) => format!("the client ended with {status}"),
            None if self.log.is_none() => "the client closed the connection".to_owned(),
            None => "the client closed its standard output".to_owned(),
        }
    }

    /// Returns the last lines that clients have printed to their standard error, as an addition to a message.
    pub(super) fn last_lines(&mut self) -> String {
        self.log = None;
        let lines = end_of(&self.log_path);
        if lines.is_empty() { lines } else { format!("; its last lines:\n{}", lines.trim_end()) }
    }
}
