//! The log of a process, in which no password may stand.

use std::fs::{File, OpenOptions};
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use formats::passwords::Passwords;

use crate::Progress;

/// Length in bytes at which a line is broken, so that output without line breaks cannot fill the memory.
const LONGEST_LINE: usize = 16 << 20;

/// Number of bytes at the end of a log that are searched for its last lines, which the user sees if a process
/// does not start.
const SHOWN: usize = 2_000;

/// Longest wait for the last output of processes that have ended. A descendant that has escaped may keep their pipe open.
const RELAY_TIMEOUT: Duration = Duration::from_secs(1);

/// A file to which the output of processes is appended.
///
/// If passwords are known, the processes write to a file without a name, and [`Log::copy`] masks and copies their
/// lines. A pipe would not always do: a server that a command of the user has started in the background would die of
/// `SIGPIPE` after this program has ended.
pub(crate) struct Log {
    file: File,
    unmasked: Option<Unmasked>,
    /// Is closed once all output of [`Log::pipe`] has arrived.
    relay: Option<Receiver<()>>,
}

/// The file without a name to which processes write, and what is needed to mask its lines.
struct Unmasked {
    writer: File,
    reader: BufReader<File>,
    /// Beginning of a line whose end was not written yet.
    line: Vec<u8>,
    passwords: Passwords,
    path: PathBuf,
    progress: Arc<Progress>,
}

impl Log {
    /// Opens a log. Any failure to write it, now or later, ends the recording.
    pub(crate) fn open(
        path: &Path,
        passwords: &Passwords,
        progress: &Arc<Progress>,
    ) -> io::Result<Log> {
        Log::create(path, passwords, progress).inspect_err(|error| progress.fail(path, error))
    }

    fn create(path: &Path, passwords: &Passwords, progress: &Arc<Progress>) -> io::Result<Log> {
        let file = OpenOptions::new().create(true).append(true).open(path)?;
        if passwords.is_empty() {
            return Ok(Log { file, unmasked: None, relay: None });
        }
        // By this name, the supervisor knows whose lines these are.
        let prefix = format!("{}.", path.file_name().unwrap_or_default().display());
        let folder = path.parent().unwrap_or(path);
        let named = tempfile::Builder::new().prefix(&prefix).append(true).tempfile_in(folder)?;
        let (reader, writer) = (BufReader::new(named.reopen()?), named.into_file());
        Ok(Log {
            file,
            relay: None,
            unmasked: Some(Unmasked {
                writer,
                reader,
                line: Vec::new(),
                passwords: passwords.clone(),
                path: path.to_owned(),
                progress: Arc::clone(progress),
            }),
        })
    }

    /// Returns an output stream for a process.
    pub(crate) fn stream(&self) -> io::Result<Stdio> {
        self.target().map(Stdio::from)
    }

    fn target(&self) -> io::Result<File> {
        self.unmasked.as_ref().map_or(&self.file, |unmasked| &unmasked.writer).try_clone()
    }

    /// Returns a stream by which a process cannot erase the log, as `> /dev/stderr` would. It is only for processes that
    /// end before this program. A failure to write the log goes to `on_error`.
    pub(crate) fn pipe(
        &mut self,
        on_error: impl FnOnce(io::Error) + Send + 'static,
    ) -> io::Result<Stdio> {
        let ((mut reader, writer), mut target) = (io::pipe()?, self.target()?);
        let (is_open, relay) = channel();
        self.relay = Some(relay);
        std::thread::spawn(move || {
            if let Err(error) = io::copy(&mut reader, &mut target) {
                on_error(error);
                // A closed pipe would kill the process, and accuse it of a crash.
                drop(io::copy(&mut reader, &mut io::sink()));
            }
            drop(is_open);
        });
        Ok(writer.into())
    }

    /// Waits for the rest of what processes that have ended have written to the pipe.
    pub(crate) fn await_rest(&mut self) {
        if let Some(relay) = self.relay.take() {
            let _ = relay.recv_timeout(RELAY_TIMEOUT);
        }
    }

    /// Copies the complete lines that processes have written since the last call.
    pub(crate) fn copy(&mut self) {
        let Some(unmasked) = &mut self.unmasked else { return };
        loop {
            let Unmasked { reader, line, .. } = unmasked;
            let Ok(1..) = reader.take((LONGEST_LINE - line.len()) as u64).read_until(b'\n', line)
            else {
                return;
            };
            if line.len() == LONGEST_LINE {
                line.push(b'\n');
            }
            if line.ends_with(b"\n") {
                unmasked.write_line(&mut self.file);
            }
        }
    }
}

impl Drop for Log {
    fn drop(&mut self) {
        self.await_rest();
        self.copy();
        if let Some(unmasked) = &mut self.unmasked {
            unmasked.write_line(&mut self.file);
        }
    }
}

impl Unmasked {
    /// Masks the line and writes it, unless a write has failed: a gap in a log could accuse its server.
    fn write_line(&mut self, file: &mut File) {
        let masked = self.passwords.masked(&String::from_utf8_lossy(&self.line));
        if self.progress.written().is_ok()
            && let Err(error) = file.write_all(masked.as_bytes())
        {
            self.progress.fail(&self.path, &error);
        }
        self.line.clear();
    }
}

/// Returns the last lines of a log, indented.
pub(crate) fn end_of(path: &Path) -> String {
    last_lines(path, 0).iter().map(|line| format!("  {line}\n")).collect()
}

/// Returns the last lines of the part of a log that begins at the byte `start`.
pub(crate) fn last_lines(path: &Path, start: u64) -> Vec<String> {
    let read = || -> io::Result<String> {
        let mut file = File::open(path)?;
        let length = file.metadata()?.len();
        file.seek(SeekFrom::Start(length.saturating_sub(SHOWN as u64).max(start)))?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    };
    let text = read().unwrap_or_default();
    let lines: Vec<&str> = text.lines().rev().take(12).collect();
    lines.into_iter().rev().map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_that_is_written_in_two_parts_is_masked() {
        let folder = tempfile::tempdir().expect("a folder");
        let (path, mut passwords) = (folder.path().join("log"), Passwords::default());
        passwords.add("s3cret");
        let mut log = Log::open(&path, &passwords, &Arc::default()).expect("a log");
        for part in ["one\ntwo s3", "cret\nthree s3c", "ret"] {
            let mut printing = std::process::Command::new("printf");
            printing.arg(part).stdout(log.stream().expect("a stream")).status().expect("it runs");
            log.copy();
        }
        assert_eq!(std::fs::read_dir(folder.path()).expect("files").count(), 1);
        assert_eq!(end_of(&path), "  one\n  two ***\n");
        drop(log);
        assert_eq!(end_of(&path), "  one\n  two ***\n  three ***\n");
    }
}
