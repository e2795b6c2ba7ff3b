//! Runs a node as a process that never outlives this program. This program starts a shell, which starts the
//! node, and which kills the node as soon as the input of the shell ends. The input ends when this program
//! ends, even if it is killed.
//!
//! A node of a user's system gets a process group of its own from `setsid`, and signals go to this group and to
//! all other descendants. A command such as `cargo run` or a script would otherwise leave the real server untouched.
//!
//! While passwords are known, a process writes to a file without a name, whose lines are masked and copied to its log
//! at the end.

use std::fmt;
use std::io::{BufRead, BufReader};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::time::Duration;

use formats::passwords::Passwords;
use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::{Pid, getpgid};
use supervisor::{CRASH_SIGNALS, Order};

use super::kept_logs::keep;
use super::log::{Log, end_of};
use crate::environment::Environment;
use crate::environment::process_table::descendants;
use crate::{DIED_OF, Error, Output, Plan, Progress};

/// Shell script that starts the node, prints its process ID, and kills it when the input of the shell ends.
/// The node runs in the background, so that Ctrl-C in the terminal does not reach it. The shell exits with
/// the exit code of the node. Its standard error becomes the output of the node. If the node has made a process group
/// of its own, the whole group is killed.
const WRAPPER_SCRIPT: &str = r#"
exec 3<&0 4>&2 2>/dev/null
"$@" >&4 2>&4 </dev/null 3<&- 4>&- &
node=$!
( read -r _ <&3; kill -s KILL -- "-$node" "$node" ) &
watch=$!
exec 3<&-
echo "$node"
wait "$node"
code=$?
kill "$watch"
kill -s KILL -- "-$node"
exit "$code"
"#;

/// A node: the command that starts it, and its process if it runs.
pub(crate) struct Node {
    index: usize,
    pub(crate) name: String,
    pub(crate) command: Vec<String>,
    pub(crate) directory: PathBuf,
    /// Folder within the data whose files are kept when the data is deleted.
    pub(crate) write_ahead_log: Option<&'static str>,
    /// Whether the user has written the command.
    pub(crate) has_own_command: bool,
    environment: Arc<dyn Environment>,
    passwords: Passwords,
    progress: Arc<Progress>,
    running: Option<Running>,
}

/// The process of a node, with the shell that has started it.
struct Running {
    shell: Child,
    /// Input of the shell. The shell kills the node when this input is closed, so it stays open as long as
    /// the node runs.
    _input: ChildStdin,
    pid: Pid,
    log: Log,
}

/// How a node has ended, by the exit status of its shell.
#[derive(Clone, Copy)]
pub(crate) struct End(ExitStatus);

impl End {
    /// A shell passes on a fatal signal as 128 plus its number.
    fn crash_signal(self) -> Option<i32> {
        Some(self.0.code()? - 128).filter(|signal| CRASH_SIGNALS.contains(signal))
    }

    pub(crate) fn is_success(self) -> bool {
        self.0.success()
    }

    pub(crate) fn is_crash(self) -> bool {
        self.crash_signal().is_some()
    }
}

impl fmt::Display for End {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.crash_signal(), self.0.code()) {
            (Some(signal), _) => f.write_str(&died_of(signal)),
            (_, Some(code)) => write!(f, "ended with exit code {code}"),
            (_, None) => write!(f, "ended: {}", self.0),
        }
    }
}

pub(super) fn died_of(signal: i32) -> String {
    format!("{DIED_OF} {}", Signal::try_from(signal).map_or("a signal", Signal::as_str))
}

/// Returns the descendants of the leader of a group that have left it, as the workers of PostgreSQL do.
fn outside_of_group(leader: Pid) -> Vec<Pid> {
    let is_member = |process| getpgid(Some(process)) == Ok(leader);
    if !is_member(leader) {
        return Vec::new();
    }
    let all = descendants(leader.as_raw().unsigned_abs()).into_iter();
    all.map(|id| Pid::from_raw(id.cast_signed())).filter(|one| !is_member(*one)).collect()
}

impl Node {
    pub(crate) fn new(
        index: usize,
        command: Vec<String>,
        directory: PathBuf,
        output: &Output,
    ) -> Node {
        Node {
            index,
            name: Plan::node_name(index),
            command,
            directory,
            write_ahead_log: None,
            has_own_command: false,
            environment: Arc::clone(&output.environment),
            passwords: output.passwords.clone(),
            progress: Arc::clone(&output.progress),
            running: None,
        }
    }

    /// Returns the directory with the data of the node whose files are in `directory`.
    pub(crate) fn data(directory: &Path) -> PathBuf {
        directory.join("data")
    }

    pub(crate) fn log(&self) -> PathBuf {
        self.directory.join("log")
    }

    pub(crate) fn start(&mut self) -> Result<(), Error> {
        let failed = |what: String| Error::Start {
            node: self.name.clone(),
            what,
            path: self.log(),
            log: String::new(),
        };
        let spawn = || -> std::io::Result<(Child, Log)> {
            let (mut log, mut command) =
                (Log::open(&self.log(), &self.passwords, &self.progress)?, Command::new("sh"));
            command.args(["-c", WRAPPER_SCRIPT, "sh"]).args(&self.command);
            // Many logs name no zone, and only in UTC do their times fit `zero_unix_seconds`.
            command.env("TZ", "UTC");
            // The supervisor protects a log by itself.
            let output = if self.has_own_command && !self.environment.has_virtual_time() {
                let (progress, path) = (Arc::clone(&self.progress), self.log());
                log.pipe(move |error| progress.fail(&path, &error))?
            } else {
                log.stream()?
            };
            command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(output);
            self.environment
                .order(&Order::Start { node: self.index, directory: Node::data(&self.directory) });
            Ok((command.process_group(0).spawn()?, log))
        };
        let (mut shell, log) = spawn().map_err(|error| failed(format!("cannot run: {error}")))?;
        let (Some(input), Some(output)) = (shell.stdin.take(), shell.stdout.take()) else {
            return Err(failed("has no input".to_owned()));
        };
        let mut line = String::new();
        let read = BufReader::new(output).read_line(&mut line);
        let pid = read.ok().and_then(|_| line.trim().parse().ok()).map(Pid::from_raw);
        let Some(pid) = pid else { return Err(failed("was not started by the shell".to_owned())) };
        self.running = Some(Running { shell, _input: input, pid, log });
        Ok(())
    }

    /// Returns how the process of the node has ended, or `None` while it runs.
    pub(crate) fn ended(&mut self) -> Option<End> {
        let running = self.running.as_mut()?;
        let status = running.shell.try_wait();
        if matches!(status, Ok(Some(_))) {
            running.log.await_rest();
        }
        running.log.copy();
        status.ok()?.map(End)
    }

    /// Returns the id of the node's first process, while it runs. Later, another process may get that id.
    pub(crate) fn process_id(&mut self) -> Option<u32> {
        let is_running = self.ended().is_none();
        let running = self.running.as_ref().filter(|_| is_running)?;
        Some(running.pid.as_raw().unsigned_abs())
    }

    /// Kills the node, and waits until its shell has ended.
    pub(crate) fn kill(&mut self) {
        self.signal(Signal::SIGKILL);
        if let Some(mut running) = self.running.take() {
            self.environment.detach(self.index);
            let _ = running.shell.wait();
        }
    }

    /// Delays each write to the write-ahead log, or to all data if no such log is known. `None` or a kill ends this.
    pub(crate) fn slow_down(&mut self, by_ms: Option<u64>) -> std::io::Result<()> {
        let folder = Node::data(&self.directory).join(self.write_ahead_log.unwrap_or_default());
        Arc::clone(&self.environment)
            .slow_disk(self.index, by_ms, &folder, &mut || self.process_id())
    }

    pub(crate) fn pause(&mut self) {
        self.signal(Signal::SIGSTOP);
    }

    pub(crate) fn resume(&mut self) {
        self.signal(Signal::SIGCONT);
    }

    fn signal(&mut self, signal: Signal) {
        // Sends no signal to a process that has ended, because another process may have the same ID now.
        if self.ended().is_none()
            && let Some(running) = &self.running
        {
            let others = outside_of_group(running.pid);
            let _ = killpg(running.pid, signal).or_else(|_| kill(running.pid, signal));
            for other in others {
                let _ = kill(other, signal);
            }
        }
    }

    /// Deletes the data of the node, apart from a copy of its write-ahead log.
    pub(crate) fn wipe(&self) -> std::io::Result<()> {
        // A later loss of power must not bring back any of it.
        self.environment.order(&Order::Sync { node: self.index });
        let data = Node::data(&self.directory);
        let kept =
            self.write_ahead_log.map_or(Ok(()), |folder| keep(&data.join(folder), &self.directory));
        let kept = kept.inspect_err(|error| self.progress.fail(&self.directory.join("wal"), error));
        if data.exists() { std::fs::remove_dir_all(data).and(kept) } else { Ok(()) }
    }

    /// Returns an error that says what is wrong with the node, and shows the end of its log.
    pub(crate) fn failure(&self, mut what: String) -> Error {
        // After a wrong option, the end of the log is only a help text.
        let lines = std::fs::File::open(self.log())
            .into_iter()
            .flat_map(|file| BufReader::new(file).lines());
        if let [first, second] = &lines.take(2).flatten().collect::<Vec<_>>()[..]
            && second.to_lowercase().starts_with("usage")
        {
            what += &format!(": {first}");
        }
        Error::Start { node: self.name.clone(), what, path: self.log(), log: end_of(&self.log()) }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Runs a shell command of the user, and kills it once the caller `gives_up`.
pub(crate) fn shell(
    command: &str,
    log: Option<&mut Log>,
    gives_up: impl Fn() -> bool,
) -> std::io::Result<ExitStatus> {
    let stream = || log.as_ref().map_or(Ok(Stdio::null()), |log| log.stream());
    let mut child = Command::new("sh")
        .args(["-c", command])
        .stdin(Stdio::null())
        .stdout(stream()?)
        .stderr(stream()?)
        .process_group(0)
        .spawn()?;
    while child.try_wait()?.is_none() {
        if gives_up() {
            child.kill()?;
            child.wait()?;
            break;
        }
        std::thread::sleep(Duration::from_millis(10));
    }
    if let Some(log) = log {
        log.copy();
    }
    child.wait()
}

/// Whether `PATH` leads to a program.
pub(crate) fn is_installed(program: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or("/usr/bin:/bin".into());
    std::env::split_paths(&path).any(|folder| folder.join(program).is_file())
}

/// Runs a program and returns everything that it prints, for example its version. Returns `None` if the
/// program cannot be run.
pub(crate) fn printed(program: &str, arguments: &[&str]) -> Option<String> {
    let output = Command::new(program).args(arguments).stdin(Stdio::null()).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    Some(text + &String::from_utf8_lossy(&output.stderr))
}
