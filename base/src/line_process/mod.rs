//! A child process that gets questions on its standard input, and answers each with a line on its standard output.

mod last_words;
#[cfg_attr(unix, path = "polled.rs")]
#[cfg_attr(not(unix), path = "threaded.rs")]
mod pipes;

use std::ffi::OsString;
use std::io::{self, BufRead};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use self::last_words::LastWords;
use self::pipes::Pipes;

/// Longest answer in bytes. Without a limit, a program that prints no line breaks could fill the memory.
const MOST_BYTES: usize = 1 << 20;
/// Time between two checks whether the caller has stopped, or the process has ended.
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// Number of bytes that are read at once.
const CHUNK: usize = 8192;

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
    /// `None` for a process that this one has not started.
    child: Option<Child>,
    pipes: Pipes,
    /// The latest output, of which `taken` bytes were returned as lines.
    output: Vec<u8>,
    taken: usize,
    is_output_open: bool,
    last_words: Option<LastWords>,
    /// Whether the last question is still without an answer.
    is_waiting: bool,
    was_asked: bool,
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
        let (input, output) =
            child.stdin.take().zip(child.stdout.take()).expect("both streams are piped");
        Ok(LineProcess::new(Some(child), Pipes::new(input, output)?, grace))
    }

    /// Talks to a process that holds the other end of a Unix socket.
    ///
    /// # Errors
    /// The socket cannot be used.
    #[cfg(unix)]
    pub fn of_socket(socket: std::os::fd::BorrowedFd<'_>) -> io::Result<LineProcess> {
        let copy = || socket.try_clone_to_owned();
        std::os::unix::net::UnixStream::from(copy()?).peer_addr()?;
        Ok(LineProcess::new(None, Pipes::new(copy()?.into(), copy()?.into())?, Duration::ZERO))
    }

    fn new(child: Option<Child>, pipes: Pipes, grace: Duration) -> LineProcess {
        LineProcess {
            child,
            pipes,
            output: Vec::new(),
            taken: 0,
            is_output_open: true,
            last_words: None,
            is_waiting: false,
            was_asked: false,
            grace,
        }
    }

    /// Starts a program whose standard error is passed on unless `is_quiet`, and [quoted](Self::describe_end).
    ///
    /// # Errors
    /// The program cannot be started.
    pub fn start_quoted(
        words: &[OsString],
        is_quiet: bool,
        grace: Duration,
    ) -> io::Result<LineProcess> {
        let mut process = LineProcess::start(words, Stdio::piped(), grace)?;
        let stderr = process.child.as_mut().and_then(|child| child.stderr.take());
        process.last_words = stderr.map(|stream| LastWords::of(stream, is_quiet));
        Ok(process)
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
        self.was_asked = true;
        self.pipes.write([lines, "\n"].concat().as_bytes());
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
        let mut failed_at = None;
        loop {
            if let Some(line) =
                self.next_line(LOOK_EVERY.min(patience.saturating_sub(began.elapsed())))
            {
                self.is_waiting = false;
                return Ok(line);
            }
            let status = self.child.as_mut().and_then(|child| child.try_wait().ok()?);
            if status.is_some_and(|status| !status.success()) {
                failed_at.get_or_insert_with(Instant::now);
            }
            let is_late = began.elapsed() >= patience;
            // A child of the process may keep the pipes open after its end, and still pass on a last line.
            if !self.is_output_open
                || failed_at.is_some_and(|at| is_late || at.elapsed() > self.grace.min(LAST_GRACE))
            {
                return Err(NoAnswer::Ended);
            } else if is_stopped() {
                return Err(NoAnswer::Stopped);
            } else if is_late {
                return Err(NoAnswer::Silent);
            }
        }
    }

    /// Takes a line that has arrived without a question. A greeting counts as the first answer, however early it comes.
    pub fn surplus_line(&mut self) -> Option<Line> {
        if self.was_asked { self.next_line(Duration::ZERO) } else { None }
    }

    fn next_line(&mut self, patience: Duration) -> Option<Line> {
        self.take_line().or_else(|| {
            self.output.drain(..std::mem::take(&mut self.taken));
            self.is_output_open = self.pipes.read(&mut self.output, patience);
            self.take_line()
        })
    }

    fn take_line(&mut self) -> Option<Line> {
        let (text, is_cut) = self.arrived_line()?;
        Some(Line { text: text.to_vec(), is_cut, rest: self.output[self.taken..].to_vec() })
    }

    /// Takes the next line if it came with the last one, and says whether it is cut. Neither waits nor copies.
    pub fn arrived_line(&mut self) -> Option<(&[u8], bool)> {
        loop {
            let unread = &self.output[self.taken..];
            let length = (&unread[..unread.len().min(MOST_BYTES)]).skip_until(b'\n').ok()?;
            let (bytes, is_cut) = (&unread[..length], length == MOST_BYTES);
            if *bytes.last()? != b'\n' && !is_cut && self.is_output_open {
                return None;
            }
            self.taken += length;
            let text = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes).trim_ascii();
            if !text.is_empty() {
                return Some((text, is_cut));
            }
        }
    }

    /// Says how a process that answers no more has ended, in words that continue its name.
    pub fn describe_end(&mut self) -> String {
        let Some(status) = self.wait_briefly() else {
            return "closed its standard output".to_owned();
        };
        let how = match status.code() {
            Some(code) => format!("ended with exit code {code}"),
            None => format!("was ended by {status}"),
        };
        self.last_words.iter().for_each(|words| words.wait(LAST_GRACE));
        match self.last_words.as_ref().and_then(LastWords::quote) {
            Some(words) => format!("{how} (standard error: {words})"),
            None => how,
        }
    }

    /// Returns the resident memory of the process, or 0 on other systems than Linux.
    pub fn resident_bytes(&self) -> u64 {
        let field = |process: &str, name: &str| {
            let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
            status.split_once(name)?.1.split_whitespace().next()?.parse::<u64>().ok()
        };
        let id =
            self.child.as_ref().map(|child| child.id().into()).or_else(|| field("self", "PPid:"));
        id.and_then(|id| field(&id.to_string(), "VmRSS:")).unwrap_or(0) << 10
    }

    /// Waits for the end of the process; `None` if it still runs after its time of grace.
    pub fn wait_briefly(&mut self) -> Option<ExitStatus> {
        self.wait_unless(|| false)
    }

    fn wait_unless(&mut self, is_over: fn() -> bool) -> Option<ExitStatus> {
        let began = Instant::now();
        loop {
            let status = self.child.as_mut()?.try_wait().ok()?;
            if status.is_some() || began.elapsed() >= self.grace || is_over() {
                return status;
            }
            std::thread::sleep(Duration::from_millis(2));
        }
    }
}

impl Drop for LineProcess {
    fn drop(&mut self) {
        self.pipes.close_input();
        if !self.is_waiting {
            self.wait_unless(is_out_of_patience);
        }
        let Some(child) = &mut self.child else { return };
        #[cfg(unix)]
        let _ = nix::sys::signal::killpg(
            nix::unistd::Pid::from_raw(child.id().cast_signed()),
            nix::sys::signal::Signal::SIGKILL,
        );
        let _ = child.kill();
        let _ = child.wait();
        self.last_words.iter().for_each(|words| words.wait(LOOK_EVERY));
    }
}

/// Returns the beginning of a line for an error message, without control characters.
pub fn excerpt(line: &str) -> String {
    /// Number of characters that are kept: about two lines of a terminal.
    const MOST: usize = 200;
    let mut characters = line.trim().chars().map(|c| if c.is_control() { '?' } else { c });
    let beginning: String = characters.by_ref().take(MOST).collect();
    if characters.next().is_some() { beginning + "…" } else { beginning }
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
    fn a_greeting_before_the_first_question_is_its_answer() {
        let words = ["printf", "hello\nagain\n"].map(OsString::from);
        let mut process = LineProcess::start(&words, Stdio::null(), Duration::MAX).expect("printf");
        process.wait_briefly();
        assert!(process.surplus_line().is_none());
        assert_eq!(process.ask("{}", Duration::MAX, &|| false).expect("a line").text, b"hello");
        assert_eq!(process.surplus_line().expect("a line").text, b"again");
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
