//! Starts a run from the outside, and follows it to its end.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead, BufReader, Write};
use std::net::Ipv4Addr;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::liberty::{Liberties, Liberty};
use crate::observations::{Halt, Observations, Standstill};

/// Where the processes of a run see [`Job::directory`], so that its real path cannot change the run.
pub const DIRECTORY: &str = "/tmp/quorate-run";

/// What any process writes to this file becomes a [`Letter`]. It has the name that the SDKs for assertions expect.
pub const MAILBOX: &str = "/tmp/.supervisor/output-of-programs/sdk.jsonl";

/// The folder of the [`MAILBOX`]. Its other files are thrown away.
pub const MAILBOX_FOLDER: &str = "/tmp/.supervisor/output-of-programs";

/// Name of the folders with the supervisor's own files.
pub(crate) const OWN_FOLDER: &str = ".supervisor";

/// The argument that turns the host into the supervisor.
pub(crate) const ARGUMENT: &str = "--be-the-supervisor";

/// Everything that decides a run, beside the files that its programs read.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Job {
    /// A program that calls [`serve_if_asked`](crate::serve_if_asked).
    pub host: PathBuf,
    /// The first process, with its arguments. The run ends with it.
    pub command: Vec<String>,
    /// All its environment variables.
    pub environment: BTreeMap<String, String>,
    /// Its working directory.
    pub working_directory: PathBuf,
    /// An existing directory, which appears as [`DIRECTORY`].
    pub directory: PathBuf,
    /// Seed of all choices.
    pub seed: u64,
    /// Whether writes are followed, which a loss of power and an error of a disk need.
    pub follows_disks: bool,
    /// How harsh its disks and its network may be.
    pub liberties: Liberties,
    /// The host name of each node, which has the address [`host_address`]. Without any, all nodes share `localhost`.
    pub hosts: Vec<String>,
    /// The files within the directory whose lines get times. Lines also count for the log `NAME` once they are written
    /// to a deleted file `NAME.*`, from which a program copies them.
    pub logs: Vec<String>,
    /// Whether an early end kills all processes at once. Otherwise, the first one learns of it, and ends the run.
    pub is_disposable: bool,
    /// Processor time after which a thread without a system call counts as spinning.
    pub spin_timeout: Duration,
}

/// Returns the address of a node that has a host name.
#[must_use]
pub fn host_address(node: usize) -> Ipv4Addr {
    Ipv4Addr::new(127, 0, 1, node as u8 + 1)
}

/// A value in JSON, or another line, that a process has written to the [`MAILBOX`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Letter {
    /// The node of that process, if it belongs to one.
    pub node: Option<usize>,
    /// The time, on a wall clock that no fault has touched.
    pub unix_ns: i64,
    /// What it has written.
    pub text: String,
}

/// A run that has ended with its first process.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Report {
    /// Exit code of the first process, or 128 plus its fatal signal.
    pub exit_code: i32,
    /// The end of what it has printed.
    pub output: String,
    /// Length of the run.
    pub virtual_time: Duration,
    /// Real time on the processor, of all processes and the supervisor.
    pub processor_time: Duration,
    /// Number of times that a thread has stopped.
    pub stops: u64,
    /// For each virtual second in which a thread ran, the number of calls that the supervisor has answered until its end.
    pub calls: BTreeMap<u64, u64>,
    /// Number of messages that a test has sent to the nodes.
    pub requests: u64,
    /// All letters, in their order.
    pub letters: Vec<Letter>,
    /// Whether a fault of a network or a disk, or a stall, has hit any call.
    pub has_hit_a_call: bool,
    /// For each virtual second in which a thread ran, a hash of the order of all calls until its end.
    pub digests: BTreeMap<u64, u64>,
    /// The programs, libraries and other files from outside the run that it has read.
    pub inputs: BTreeSet<String>,
    /// Where the run has differed from a real machine, such as a file that no loss of power can harm.
    pub remarks: BTreeSet<String>,
    /// When its programs did what.
    pub observations: Observations,
}

/// A run that stands still until this value is dropped, which kills its processes.
#[derive(Debug)]
pub struct Halted {
    /// Its processes.
    pub standstill: Standstill,
    /// As [`Report::digests`], for the seconds that have ended.
    pub digests: BTreeMap<u64, u64>,
    host: Host,
}

impl Halted {
    /// Returns the id of the real process from which all processes of the run descend.
    #[must_use]
    pub fn ancestor(&self) -> u32 {
        self.host.process.id()
    }
}

/// The process that has become the supervisor. It ends as soon as its input is closed, which also happens if this
/// process is killed.
#[derive(Debug)]
struct Host {
    process: Child,
    directory: PathBuf,
}

impl Drop for Host {
    fn drop(&mut self) {
        drop(self.process.stdout.take());
        drop(self.process.wait());
        drop(std::fs::remove_dir_all(self.directory.join(OWN_FOLDER)));
    }
}

/// Follows a run, as [`Job::run`] describes.
type Listener<'a> = &'a mut dyn FnMut(&str) -> ControlFlow<()>;

/// The last that the supervisor says.
enum End {
    Report(Box<Result<Report, Error>>),
    Standstill(Standstill, BTreeMap<u64, u64>),
}

/// Why a run could not begin or go on. None of these says that a program is wrong.
#[derive(Debug, Clone, Serialize, Deserialize, thiserror::Error)]
pub enum Error {
    /// This machine cannot run the supervisor. The text has the cause and the cure.
    #[error("deterministic runs are not possible here: {0}")]
    Unavailable(String),
    /// A program did something that the supervisor cannot control.
    #[error("the deterministic run cannot go on: {0}")]
    Unsupported(String),
    /// The supervisor itself has failed.
    #[error("the supervisor has failed: {0}")]
    Failed(String),
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Error {
        Error::Failed(error.to_string())
    }
}

/// A line of the supervisor's output.
#[derive(Serialize, Deserialize)]
pub(crate) enum Event {
    /// The text of an order, or an empty one as a sign of life.
    Message(String),
    /// The hash of all calls until the end of a virtual second.
    Digest { second: u64, digest: u64 },
    /// The last line of a run that is halted.
    Halted(Standstill),
    /// The last line of any other.
    Ended(Box<Result<Report, Error>>),
}

impl Job {
    /// Returns a job with the seed 0, the liberties of XFS and no environment variables, which works in [`DIRECTORY`].
    #[must_use]
    pub fn new(host: PathBuf, command: Vec<String>, directory: PathBuf) -> Job {
        Job {
            host,
            command,
            environment: BTreeMap::new(),
            working_directory: DIRECTORY.into(),
            directory,
            seed: 0,
            follows_disks: false,
            liberties: Liberty::of_xfs(),
            hosts: Vec::new(),
            logs: Vec::new(),
            is_disposable: false,
            spin_timeout: Duration::from_secs(10),
        }
    }

    /// Runs the job. `listen` gets the text of each [`Order::Tell`](crate::Order::Tell), and an empty one
    /// several times in a real second. It can ask for an early end.
    ///
    /// # Errors
    /// The run cannot begin, or cannot go on.
    pub fn run(&self, listen: Listener<'_>) -> Result<Report, Error> {
        match self.supervise(None, listen)?.0 {
            End::Report(report) => *report,
            End::Standstill(..) => Err(Error::Failed("it has halted unasked".into())),
        }
    }

    /// Like [`Job::run`], but halts at a moment. Returns `None` if the run has ended before.
    ///
    /// # Errors
    /// The run cannot begin, or cannot go on.
    pub fn run_until(&self, halt: &Halt, listen: Listener<'_>) -> Result<Option<Halted>, Error> {
        match self.supervise(Some(halt), listen)? {
            (End::Report(report), _) => report.map(|_| None),
            (End::Standstill(standstill, digests), host) => {
                Ok(Some(Halted { standstill, digests, host }))
            }
        }
    }

    fn supervise(&self, halt: Option<&Halt>, listen: Listener<'_>) -> Result<(End, Host), Error> {
        if !cfg!(all(target_os = "linux", target_arch = "x86_64", target_env = "gnu")) {
            return Err(Error::Unavailable(
                "they need a build for x86_64-unknown-linux-gnu".into(),
            ));
        }
        let mut command = Command::new(&self.host);
        command.arg(ARGUMENT).stdin(Stdio::piped()).stdout(Stdio::piped());
        // Ctrl-C must reach only the caller, which ends the run in order.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut host = Host { process: command.spawn()?, directory: self.directory.clone() };
        match self.follow(&mut host.process, halt, listen) {
            Ok(end) => Ok((end, host)),
            Err(error) => {
                drop(host.process.stdout.take());
                Err(Error::Failed(format!("{error} ({})", host.process.wait()?)))
            }
        }
    }

    fn follow(
        &self,
        host: &mut Child,
        halt: Option<&Halt>,
        listen: Listener<'_>,
    ) -> io::Result<End> {
        let pipes = host.stdin.as_mut().zip(host.stdout.as_mut());
        let (input, output) = pipes.ok_or(io::ErrorKind::BrokenPipe)?;
        writeln!(input, "{}", serde_json::to_string(&(self, halt))?)?;
        let mut digests = BTreeMap::new();
        for line in BufReader::new(output).lines() {
            match serde_json::from_str(&line?)? {
                Event::Message(text) if listen(&text).is_continue() => {}
                Event::Message(_) if self.is_disposable || halt.is_some() => {
                    return Err(io::Error::other("it was stopped"));
                }
                Event::Message(_) => drop(writeln!(input)),
                Event::Digest { second, digest } => drop(digests.insert(second, digest)),
                Event::Halted(standstill) => return Ok(End::Standstill(standstill, digests)),
                Event::Ended(end) => {
                    return Ok(End::Report(Box::new(
                        end.map(|report| Report { digests, ..report }),
                    )));
                }
            }
        }
        Err(io::Error::other("it ended without a report"))
    }
}
