//! Pipes that the asking thread polls itself. Waking other threads would take longer than most answers do.

use std::collections::VecDeque;
use std::io::{self, ErrorKind, Read, Write};
use std::os::fd::AsFd;
use std::process::{ChildStdin, ChildStdout};
use std::time::Duration;

use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};

/// The standard input and output of a process, and the bytes that did not fit into its input yet.
pub(super) struct Pipes {
    input: Option<ChildStdin>,
    output: ChildStdout,
    unwritten: VecDeque<u8>,
}

impl Pipes {
    pub(super) fn new(input: ChildStdin, output: ChildStdout) -> io::Result<Pipes> {
        fcntl(&input, FcntlArg::F_SETFL(OFlag::O_NONBLOCK))?;
        Ok(Pipes { input: Some(input), output, unwritten: VecDeque::new() })
    }

    /// Writes what fits into the pipe. [`Pipes::read`] writes the rest.
    pub(super) fn write(&mut self, bytes: &[u8]) {
        self.unwritten.extend(bytes);
        let Some(input) = &mut self.input else { return };
        while !self.unwritten.is_empty() {
            match input.write(self.unwritten.as_slices().0) {
                Ok(written) => drop(self.unwritten.drain(..written)),
                Err(error) if error.kind() == ErrorKind::WouldBlock => return,
                // The process has closed its input, and its last words can say more.
                Err(_) => self.unwritten.clear(),
            }
        }
    }

    /// Waits for output, and appends it. Returns false at its end.
    pub(super) fn read(&mut self, into: &mut Vec<u8>, patience: Duration) -> bool {
        let input = self.input.iter().filter(|_| !self.unwritten.is_empty());
        let mut pipes = vec![PollFd::new(self.output.as_fd(), PollFlags::POLLIN)];
        pipes.extend(input.map(|input| PollFd::new(input.as_fd(), PollFlags::POLLOUT)));
        let timeout = PollTimeout::try_from(patience).unwrap_or(PollTimeout::MAX);
        let has_output = poll(&mut pipes, timeout).is_ok() && pipes[0].any() == Some(true);
        self.write(&[]);
        if !has_output {
            return true;
        }
        let mut buffer = [0; super::CHUNK];
        let length = self.output.read(&mut buffer).unwrap_or(0);
        into.extend(&buffer[..length]);
        length > 0
    }

    pub(super) fn close_input(&mut self) {
        self.input = None;
    }
}
