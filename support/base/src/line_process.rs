//! A child process that gets questions on its standard input, and answers each with a line on its standard output.

use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, SyncSender, channel, sync_channel};
use std::time::{Duration, Instant};

/// Longest answer in bytes. Without a limit, a program that prints no line breaks could fill the memory.
const MOST_BYTES: u64 = 1 << 20;
/// Time between two checks whether the caller has stopped, or the process has ended.
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// Number of lines that are read before the caller takes them.
const READ_AHEAD: usize = 32;

/// Time that all processes together get to finish, once this program is in a hurry.
const LAST_GRACE: Duration = Duration::from_millis(300);

static IS_IN_A_HURRY: OnceLock<fn() -> bool> = OnceLock::new();

/// Sets the condition, such as Ctrl-C, from which on the program does not wait for each process to end by itself.
pub fn hurry_when(condition: fn() -> bool) {
    IS_IN_A_HURRY.get_or_init(|| condition);
}

/// Whether the condition of [`hurry_when`] holds.
pub fn is_in_a_hurry() -> bool {
    IS_IN_A_HURRY.get().is_some_and(|is| is())
}

/// Whether the program is in a hurry, and has given its processes a last moment.
pub fn is_out_of_patience() -> bool {
    static SINCE: OnceLock<Instant> = OnceLock::new();
    is_in_a_hurry() && SINCE.get_or_init(Instant::now).elapsed() > LAST_GRACE
}

/// A running process. Dropping it ends the process and its children.
pub struct LineProcess {
    child: Child,
    questions: Option<Sender<String>>,
    answers: Receiver<Line>,
    /// Whether the last question is still without an answer.
    is_waiting: bool,
    grace: Duration,
}

/// A line of output that is not blank.
#[derive(Debug)]
pub struct Line {
    /// The line, without a byte order mark and white space around it.
    pub text: Vec<u8>,
    /// Whether the line was cut off after 1 MiB.
    pub is_cut: bool,
    /// Output that has already arrived behind the line.
    pub rest: Vec<u8>,
}

/// The reason why a question has no answer.
#[derive(Debug, PartialEq, Eq)]
pub enum NoAnswer {
    /// The process has ended, or has closed its output.
    Ended,
    /// The time is over.
    Silent,
    /// The caller has stopped waiting.
    Stopped,
}

impl LineProcess {
    /// Starts a program with its arguments. `grace` is the time that it gets to end by itself before it is killed.
    ///
    /// # Errors
    /// The program cannot be started.
    pub fn start(words: &[OsString], stderr: Stdio, grace: Duration) -> io::Result<LineProcess> {
        let mut command = Command::new(words.first().cloned().unwrap_or_default());
        command
            .args(words.iter().skip(1))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(stderr);
        // In a process group of its own, Ctrl-C does not reach the process, and its children can be ended with it.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut child = command.spawn()?;
        let (mut input, output) =
            child.stdin.take().zip(child.stdout.take()).expect("both streams are piped");
        let ((questions, asked), (answered, answers)) =
            (channel::<String>(), sync_channel(READ_AHEAD));
        // Writes and reads on other threads, because both can block forever.
        std::thread::spawn(move || {
            asked.iter().try_for_each(|line| input.write_all(line.as_bytes()))
        });
        std::thread::spawn(move || read_lines(output, &answered));
        Ok(LineProcess { child, questions: Some(questions), answers, is_waiting: false, grace })
    }

    /// Sends a line, and waits for the next line of output.
    ///
    /// # Errors
    /// The process has ended, `patience` is over, or `is_stopped` has returned true.
    pub fn ask(
        &mut self,
        question: &str,
        patience: Duration,
        is_stopped: &dyn Fn() -> bool,
    ) -> Result<Line, NoAnswer> {
        self.send(question);
        self.receive(patience, is_stopped)
    }

    /// Sends one or more lines, without waiting for their answers.
    pub fn send(&mut self, lines: &str) {
        if let Some(questions) = &self.questions {
            // Ignores an error: the process has closed its input then, and its last words can say more.
            let _ = questions.send(format!("{lines}\n"));
        }
    }

    /// Waits for the next line of output.
    ///
    /// # Errors
    /// See [`LineProcess::ask`].
    pub fn receive(
        &mut self,
        patience: Duration,
        is_stopped: &dyn Fn() -> bool,
    ) -> Result<Line, NoAnswer> {
        let began = Instant::now();
        self.is_waiting = true;
        let mut has_failed = false;
        loop {
            match self
                .answers
                .recv_timeout(LOOK_EVERY.min(patience.saturating_sub(began.elapsed())))
            {
                Ok(line) => {
                    self.is_waiting = false;
                    return Ok(line);
                }
                Err(RecvTimeoutError::Disconnected) => return Err(NoAnswer::Ended),
                Err(_) if is_stopped() => return Err(NoAnswer::Stopped),
                Err(_) if has_failed => return Err(NoAnswer::Ended),
                Err(_) if began.elapsed() >= patience => return Err(NoAnswer::Silent),
                // A child of the process may keep the pipes open after its end. One more wait lets a last line arrive.
                Err(_) => {
                    has_failed =
                        matches!(self.child.try_wait(), Ok(Some(status)) if !status.success())
                }
            }
        }
    }

    /// Takes a line that has arrived without a question.
    pub fn surplus_line(&mut self) -> Option<Line> {
        self.answers.try_recv().ok()
    }

    /// Says how a process that answers no more has ended, in words that continue its name.
    pub fn describe_end(&mut self) -> String {
        match self.wait_briefly() {
            Some(status) => match status.code() {
                Some(code) => format!("ended with exit code {code}"),
                None => format!("was ended by {status}"),
            },
            None => "closed its standard output".to_owned(),
        }
    }

    /// Waits for the end of the process; `None` if it still runs after its time of grace.
    pub fn wait_briefly(&mut self) -> Option<ExitStatus> {
        self.wait_unless(|| false)
    }

    fn wait_unless(&mut self, is_over: fn() -> bool) -> Option<ExitStatus> {
        let began = Instant::now();
        loop {
            let status = self.child.try_wait().ok()?;
            if status.is_some() || began.elapsed() >= self.grace || is_over() {
                return status;
            }
            std::thread::sleep(Duration::from_millis(2));
        }
    }
}

impl Drop for LineProcess {
    fn drop(&mut self) {
        // Ends the writing thread, which closes the standard input of the process.
        self.questions = None;
        if !self.is_waiting {
            self.wait_unless(is_out_of_patience);
        }
        #[cfg(unix)]
        let _ = nix::sys::signal::killpg(
            nix::unistd::Pid::from_raw(self.child.id().cast_signed()),
            nix::sys::signal::Signal::SIGKILL,
        );
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Returns the beginning of a line for an error message, without control characters.
pub fn excerpt(line: &str) -> String {
    const MOST: usize = 200;
    let mut characters = line.trim().chars().map(|c| if c.is_control() { '?' } else { c });
    let beginning: String = characters.by_ref().take(MOST).collect();
    if characters.next().is_some() { beginning + "…" } else { beginning }
}

/// Reads until the process has closed its output, or nobody waits for lines any more.
fn read_lines(output: ChildStdout, lines: &SyncSender<Line>) {
    let (mut output, mut bytes) = (BufReader::new(output), Vec::new());
    while let Ok(length @ 1..) = (&mut output).take(MOST_BYTES).read_until(b'\n', &mut bytes) {
        let text = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes).trim_ascii();
        let line = || Line {
            text: text.to_vec(),
            is_cut: length as u64 == MOST_BYTES,
            rest: output.buffer().to_vec(),
        };
        if !text.is_empty() && lines.send(line()).is_err() {
            return;
        }
        bytes.clear();
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    fn ask(script: &str, question: &str, patience: Duration) -> Result<Vec<u8>, NoAnswer> {
        let words = ["sh", "-c", script].map(OsString::from);
        let mut process =
            LineProcess::start(&words, Stdio::null(), Duration::ZERO).expect("a shell");
        process.ask(question, patience, &|| false).map(|line| line.text)
    }

    #[test]
    fn blank_lines_and_a_byte_order_mark_are_skipped() {
        assert_eq!(ask("cat", "\n \n\u{feff}{}\r", Duration::MAX), Ok(b"{}".to_vec()));
    }

    #[test]
    fn a_process_that_never_reads_does_not_block_a_long_question() {
        assert_eq!(ask("sleep 600", &"x".repeat(1 << 22), LOOK_EVERY), Err(NoAnswer::Silent));
    }

    #[test]
    fn a_failure_is_noticed_while_a_child_keeps_the_output_open() {
        assert_eq!(ask("sleep 600 & exit 1", "{}", Duration::from_secs(60)), Err(NoAnswer::Ended));
    }
}
