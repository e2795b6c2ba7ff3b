//! An adapter that is a child process: questions go to its standard input, and answers come from its standard output.
//! Its standard error is that of this process.

use std::ffi::OsString;
use std::io::{BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, SyncSender, channel, sync_channel};
use std::time::{Duration, Instant};

use checker::Watch;
use serde_json::Value;

use crate::adapter::{Adapter, Fault, excerpt};

/// Longest answer in bytes. Without a limit, a program that prints no line breaks could fill the memory.
const MOST_BYTES: u64 = 1 << 20;
/// Time between two checks whether the run was stopped, or the process has ended.
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// Time that a process gets to end by itself, for example to write its coverage, before it is killed.
const GRACE: Duration = Duration::from_secs(1);

/// A command that is started at the first question, and ended when this value is dropped.
pub struct Process<'a> {
    command: &'a [OsString],
    patience: Duration,
    watch: &'a Watch,
    running: Option<Running>,
}

struct Running {
    child: Child,
    questions: Sender<String>,
    answers: Receiver<Result<Value, Fault>>,
    /// Whether the last question is still without an answer.
    is_waiting: bool,
}

impl<'a> Process<'a> {
    /// Prepares a command, given as a program with its arguments. `patience` is the time for each answer.
    pub fn new(command: &'a [OsString], patience: Duration, watch: &'a Watch) -> Process<'a> {
        Process { command, patience, watch, running: None }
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
        let mut command = Command::new(&program);
        command.args(self.command.iter().skip(1)).stdin(Stdio::piped()).stdout(Stdio::piped());
        // Gives the adapter a process group of its own, so that its children can be ended with it.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut child = command.spawn().map_err(|error| {
            Fault::NotStarted(program.to_string_lossy().into_owned(), error.to_string())
        })?;
        let (input, output) =
            child.stdin.take().zip(child.stdout.take()).expect("both streams are piped");
        let ((questions, asked), (answered, answers)) = (channel(), sync_channel(0));
        // Writes and reads on other threads, because both can block forever.
        std::thread::spawn(move || write_questions(input, &asked));
        std::thread::spawn(move || read_answers(output, &answered));
        self.running = Some(Running { child, questions, answers, is_waiting: false });
        Ok(())
    }
}

impl Adapter for Process<'_> {
    fn ask(&mut self, question: &Value) -> Result<Value, Fault> {
        self.start()?;
        let running = self.running.as_mut().ok_or(Fault::Stopped)?;
        let began = Instant::now();
        running.is_waiting = true;
        // Ignores an error: the process has closed its input then, and its last words can say more.
        let _ = running.questions.send(format!("{question}\n"));
        loop {
            match running.answers.recv_timeout(LOOK_EVERY.min(self.patience)) {
                Ok(answer) => {
                    running.is_waiting = false;
                    return answer;
                }
                Err(RecvTimeoutError::Disconnected) => return Err(ended(&mut running.child)),
                Err(_) if self.watch.stopped().is_some() => return Err(Fault::Stopped),
                // Checks for a failure, because a child of the adapter may keep the pipes open after its end.
                Err(_) if running.child.try_wait().ok().flatten().is_some_and(|s| !s.success()) => {
                    return Err(ended(&mut running.child));
                }
                Err(_) if began.elapsed() >= self.patience => {
                    return Err(Fault::Silent(self.patience));
                }
                Err(_) => {}
            }
        }
    }

    fn reset(&mut self) {
        let Some(Running { mut child, questions, is_waiting, .. }) = self.running.take() else {
            return;
        };
        // Ends the writing thread, which closes the standard input of the adapter.
        drop(questions);
        if !is_waiting {
            wait_briefly(&mut child);
        }
        #[cfg(unix)]
        let _ = nix::sys::signal::killpg(
            nix::unistd::Pid::from_raw(child.id().cast_signed()),
            nix::sys::signal::Signal::SIGKILL,
        );
        let _ = child.kill();
        let _ = child.wait();
    }
}

impl Drop for Process<'_> {
    fn drop(&mut self) {
        self.reset();
    }
}

/// Writes questions until no more come, or the process has closed its input.
fn write_questions(mut input: ChildStdin, questions: &Receiver<String>) {
    let _ = questions.iter().try_for_each(|question| input.write_all(question.as_bytes()));
}

/// Reads answers until the process has closed its output, or nobody waits for answers any more.
fn read_answers(output: ChildStdout, answers: &SyncSender<Result<Value, Fault>>) {
    let (mut output, mut line) = (BufReader::new(output), Vec::new());
    while matches!((&mut output).take(MOST_BYTES).read_until(b'\n', &mut line), Ok(1..)) {
        if !line.trim_ascii().is_empty() && answers.send(parse(&line, output.buffer())).is_err() {
            return;
        }
        line.clear();
    }
}

/// Parses an answer. `rest` is the output that has already arrived behind the line.
fn parse(line: &[u8], rest: &[u8]) -> Result<Value, Fault> {
    let shown = |bytes: &[u8]| {
        excerpt(String::from_utf8_lossy(bytes).trim().lines().next().unwrap_or_default())
    };
    if line.len() as u64 == MOST_BYTES {
        return Err(Fault::Malformed("it is longer than 1 MiB".to_owned(), shown(line)));
    }
    let text = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line).trim_ascii();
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

/// Describes a process that answers no more.
fn ended(child: &mut Child) -> Fault {
    Fault::Ended(match wait_briefly(child) {
        Some(status) => match status.code() {
            Some(code) => format!("ended with exit code {code}"),
            None => format!("was ended by {status}"),
        },
        None => "closed its standard output".to_owned(),
    })
}

/// Waits for at most [`GRACE`] until a process has ended.
fn wait_briefly(child: &mut Child) -> Option<std::process::ExitStatus> {
    let began = Instant::now();
    loop {
        let status = child.try_wait().ok()?;
        if status.is_some() || began.elapsed() >= GRACE {
            return status;
        }
        std::thread::sleep(Duration::from_millis(2));
    }
}
