//! Pipes for systems that cannot poll them. Other threads write and read, because both can block for ever.

use std::io::{self, Read, Write};
use std::process::{ChildStdin, ChildStdout};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel, sync_channel};
use std::time::Duration;

/// Channels to the threads that write the standard input of a process, and read its output.
pub(super) struct Pipes {
    input: Option<Sender<Vec<u8>>>,
    output: Receiver<Vec<u8>>,
}

impl Pipes {
    pub(super) fn new(mut input: ChildStdin, mut output: ChildStdout) -> io::Result<Pipes> {
        let ((questions, asked), (answered, answers)) = (channel::<Vec<u8>>(), sync_channel(1));
        let write = move || asked.iter().try_for_each(|bytes| input.write_all(&bytes));
        std::thread::Builder::new().spawn(write)?;
        std::thread::Builder::new().spawn(move || {
            let mut buffer = [0; super::CHUNK];
            while let Ok(length @ 1..) = output.read(&mut buffer)
                && answered.send(buffer[..length].to_vec()).is_ok()
            {}
        })?;
        Ok(Pipes { input: Some(questions), output: answers })
    }

    pub(super) fn write(&mut self, bytes: &[u8]) {
        if let Some(input) = &self.input {
            // Ignores an error: the process has closed its input then, and its last words can say more.
            let _ = input.send(bytes.to_vec());
        }
    }

    /// Waits for output, and appends it. Returns false at its end.
    pub(super) fn read(&mut self, into: &mut Vec<u8>, patience: Duration) -> bool {
        let read = self.output.recv_timeout(patience).map(|bytes| into.extend(bytes));
        read != Err(RecvTimeoutError::Disconnected)
    }

    pub(super) fn close_input(&mut self) {
        self.input = None;
    }
}
