//! A file that is written in place. If it is a pipe that nobody reads, the time limit and Ctrl-C end the wait.

use std::fs::File;
use std::io::{self, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use crate::shared::runtime::waiting;

/// A file or a pipe that is open for writing.
pub(crate) struct Stream {
    file: File,
    /// Beginning of the present wait for the reader.
    stalled: Option<Instant>,
}

impl Stream {
    pub(crate) fn create(path: &Path) -> io::Result<Stream> {
        Ok(Stream { file: patiently(&mut None, || open(path))?, stalled: None })
    }
}

impl Write for Stream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        patiently(&mut self.stalled, || self.file.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn patiently<T>(
    stalled: &mut Option<Instant>,
    mut call: impl FnMut() -> io::Result<T>,
) -> io::Result<T> {
    loop {
        match call() {
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
            result => return result.inspect(|_| *stalled = None),
        }
        if stalled.get_or_insert_with(Instant::now).elapsed() > waiting::GRACE
            && let Some(why) = waiting::why_over()
        {
            return Err(io::Error::other(format!("{why} while nobody read this pipe")));
        }
        std::thread::sleep(Duration::from_millis(1));
    }
}

#[cfg(unix)]
fn open(path: &Path) -> io::Result<File> {
    use std::os::unix::fs::{FileTypeExt, OpenOptionsExt};
    if !path.metadata().is_ok_and(|meta| meta.file_type().is_fifo()) {
        return File::create(path);
    }
    let opened = File::options().write(true).custom_flags(nix::libc::O_NONBLOCK).open(path);
    opened.map_err(|error| match error.raw_os_error() {
        Some(nix::libc::ENXIO) => io::ErrorKind::WouldBlock.into(),
        _ => error,
    })
}

#[cfg(not(unix))]
fn open(path: &Path) -> io::Result<File> {
    File::create(path)
}
