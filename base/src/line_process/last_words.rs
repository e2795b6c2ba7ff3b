//! Keeps the end of a process's standard error, for the report of its death.

use std::io::{self, Read, Write};
use std::process::ChildStderr;
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use super::{CHUNK, excerpt};
use crate::answers::error_text;
use crate::terminal::escaped;

/// Number of lines that are quoted: a cause and its place, which still fit into one message.
const QUOTED_LINES: usize = 3;

/// The end of a process's standard error, which another thread keeps reading.
pub(super) struct LastWords {
    tail: Arc<Mutex<Vec<u8>>>,
    /// Disconnects at the end of the stream.
    ended: Receiver<()>,
}

impl LastWords {
    /// Reads the stream on another thread, and passes it on unless `is_quiet`.
    pub(super) fn of(mut stream: ChildStderr, is_quiet: bool) -> LastWords {
        let (tail, (reading, ended)) = (Arc::<Mutex<Vec<u8>>>::default(), channel());
        let shared = Arc::clone(&tail);
        std::thread::spawn(move || {
            let (_reading, mut buffer) = (reading, [0; CHUNK]);
            let mut unprinted = Vec::new();
            while let Ok(length @ 1..) = stream.read(&mut buffer) {
                if !is_quiet {
                    unprinted.extend(&buffer[..length]);
                    let _ = io::stderr().write_all(escaped(&take_text(&mut unprinted)).as_bytes());
                }
                let mut tail = shared.lock().unwrap_or_else(PoisonError::into_inner);
                let excess = tail.len().saturating_sub(CHUNK);
                tail.drain(..excess);
                tail.extend(&buffer[..length]);
            }
        });
        LastWords { tail, ended }
    }

    /// Waits for the end of the stream, which a child of the process may keep open.
    pub(super) fn wait(&self, patience: Duration) {
        let _ = self.ended.recv_timeout(patience);
    }

    /// Returns the last lines as one; `None` if there are none.
    pub(super) fn quote(&self) -> Option<String> {
        quote(&String::from_utf8_lossy(&self.tail.lock().unwrap_or_else(PoisonError::into_inner)))
    }
}

/// Takes all bytes except for the beginning of a character whose rest is still to come.
fn take_text(bytes: &mut Vec<u8>) -> String {
    let begun = bytes.utf8_chunks().last().map_or(0, |chunk| chunk.invalid().len());
    String::from_utf8_lossy(bytes.drain(..bytes.len() - begun).as_slice()).into_owned()
}

fn quote(text: &str) -> Option<String> {
    if let Some(traceback) = text.rfind("Traceback") {
        return error_text(&text[traceback..].into());
    }
    let lines: Vec<_> = text.lines().map(excerpt).filter(|line| !line.is_empty()).collect();
    // Go, Rust and Java print the cause before the stack.
    let causes = ["panic: ", "fatal error: ", "thread '", "Exception in thread"];
    let cause = lines.iter().rposition(|line| causes.iter().any(|one| line.starts_with(one)));
    let quoted = &lines[cause.unwrap_or(lines.len().saturating_sub(QUOTED_LINES))..];
    (!quoted.is_empty()).then(|| quoted[..quoted.len().min(QUOTED_LINES)].join(" / "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_character_between_two_reads_stays_whole() {
        let mut bytes = b"a\xc3".to_vec();
        assert_eq!(take_text(&mut bytes), "a");
        bytes.push(0xa9);
        assert_eq!(take_text(&mut bytes), "é");
    }

    #[test]
    fn the_cause_is_quoted_and_not_the_end_of_the_stack() {
        assert_eq!(quote(" \n"), None);
        assert_eq!(quote("a\nb\n\nc\nd\n").as_deref(), Some("b / c / d"));
        assert_eq!(quote("a\npanic: b\nc\nd\ne\nf").as_deref(), Some("panic: b / c / d"));
    }
}
