//! Runs single commands of a test, and notes how each has ended.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::PathBuf;
use std::process::{Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use formats::directory::HISTORIES_OF_TEST;
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

use crate::live::log::{Log, last_lines};
use crate::live::own_nodes::{ADDRESSES, DATA};
use crate::live::process::{Node, died_of};
use crate::own_test::{TEST, TestFailure, TestResult, log_of_lane};
use crate::{Error, Output};

/// The variable with further options of pytest, which would otherwise share its cache between all runs.
const PYTEST: &str = "PYTEST_ADDOPTS";

/// The part that a command has in a run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    First,
    Single,
    Repeated,
    Anytime,
    Final,
}

/// Why a command was killed.
#[derive(Clone)]
pub(super) enum Killed {
    OnPurpose,
    /// With the words for the report.
    Hangs(String),
}

/// A command that runs.
struct Running {
    stage: Stage,
    killed: Option<Killed>,
}

/// The commands of one run, which several threads can start.
pub(super) struct Commands<'a> {
    output: &'a Output,
    addresses: String,
    /// The directory that they share.
    pub(super) data: PathBuf,
    /// Number of commands so far.
    started: AtomicU32,
    /// By the ids of their groups of processes.
    running: Mutex<BTreeMap<u32, Running>>,
    result: Mutex<TestResult>,
}

impl<'a> Commands<'a> {
    pub(super) fn new(output: &'a Output, endpoints: &[String]) -> Result<Commands<'a>, Error> {
        let data = Node::data(&output.directory.join(TEST));
        for folder in [&data, &output.directory.join(HISTORIES_OF_TEST)] {
            std::fs::create_dir_all(folder).map_err(|error| Error::file(folder, error))?;
        }
        let (addresses, running, result) =
            (endpoints.join(","), Mutex::default(), Mutex::default());
        Ok(Commands { output, addresses, data, started: 0.into(), running, result })
    }

    pub(super) fn result(&self) -> MutexGuard<'_, TestResult> {
        self.result.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn running(&self) -> MutexGuard<'_, BTreeMap<u32, Running>> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs a command to its end, and returns whether it has passed. Commands of one `lane` share a log.
    pub(super) fn run(&self, command: &str, stage: Stage, lane: usize) -> bool {
        let Output { directory, progress, .. } = self.output;
        let log = directory.join(log_of_lane(lane));
        let (status, killed, start) = match self.execute(command, stage, &log) {
            Ok(end) => end,
            Err(error) => {
                progress.fail(&log, &error);
                return false;
            }
        };
        let at_ns = progress.zero.get().map_or(0, |zero| zero.elapsed().as_nanos() as u64);
        if stage == Stage::Single {
            self.result().single_end_ns = Some(at_ns);
        }
        let (how, hangs) = match (killed, status.code()) {
            (_, Some(0)) => {
                self.result().passed.push(command.to_owned());
                return true;
            }
            (_, Some(code)) => (format!("ended with exit code {code}"), false),
            (Some(Killed::OnPurpose), None) => return false,
            (Some(Killed::Hangs(words)), None) => (words, true),
            (None, None) => (died_of(status.signal().unwrap_or_default()), false),
        };
        let (command, is_final) = (command.to_owned(), stage == Stage::Final);
        let failure =
            TestFailure { command, is_final, hangs, how, at_ns, output: last_lines(&log, start) };
        self.result().failures.push(failure);
        false
    }

    /// Returns how the command has ended, and the place in the log at which its output begins.
    fn execute(
        &self,
        command: &str,
        stage: Stage,
        path: &std::path::Path,
    ) -> io::Result<(ExitStatus, Option<Killed>, u64)> {
        let Output { directory, passwords, progress, environment, .. } = self.output;
        let mut file = std::fs::File::options().create(true).append(true).open(path)?;
        writeln!(file, "$ {command}")?;
        let (start, log) = (file.metadata()?.len(), Log::open(path, passwords, progress)?);
        let number = self.started.fetch_add(1, Ordering::Relaxed) + 1;
        let for_pytest = std::env::var(PYTEST).unwrap_or_default();
        let mut child = Command::new("sh")
            .args(["-c", command])
            .env(ADDRESSES, &self.addresses)
            .env(DATA, &self.data)
            .env(
                "QUORATE_HISTORY",
                directory.join(format!("{HISTORIES_OF_TEST}/{number:04}.jsonl")),
            )
            .envs(environment.variables_of_assertions().iter().copied())
            .env(PYTEST, format!("-o cache_dir=/tmp/pytest-cache {for_pytest}"))
            // Otherwise, a test in Python that hangs would show no output.
            .env("PYTHONUNBUFFERED", "1")
            .stdin(Stdio::null())
            .stdout(log.stream()?)
            .stderr(log.stream()?)
            .process_group(0)
            .spawn()?;
        self.running().insert(child.id(), Running { stage, killed: None });
        let status = child.wait()?;
        let killed = self.running().remove(&child.id()).and_then(|one| one.killed);
        Ok((status, killed, start))
    }

    /// Kills the commands of the stages that are meant.
    pub(super) fn kill(&self, is_meant: impl Fn(Stage) -> bool, why: &Killed) {
        for (group, one) in self.running().iter_mut().filter(|(_, one)| is_meant(one.stage)) {
            one.killed.get_or_insert_with(|| why.clone());
            let _ = killpg(Pid::from_raw(group.cast_signed()), Signal::SIGKILL);
        }
    }
}
