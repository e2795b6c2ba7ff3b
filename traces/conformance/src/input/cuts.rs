//! Reads a compressed file up to its cut, which a full disk or a killed writer leaves.

use std::io::{self, ErrorKind, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

/// What the readers of a file have found out about its end.
#[derive(Debug, Default)]
pub(crate) struct Cut {
    pub(super) is_found: Arc<AtomicBool>,
    /// Number of the last whole line or record.
    last: AtomicU32,
}

impl Cut {
    /// Whether a reader has reached a cut.
    pub(crate) fn is_found(&self) -> bool {
        self.is_found.load(Relaxed)
    }

    /// Notes that a line or record is whole.
    pub(crate) fn lies_after(&self, number: u32) {
        self.last.fetch_max(number, Relaxed);
    }

    /// Returns the sentence for a report. `unit` is `line` or `record`.
    pub(crate) fn sentence(&self, name: &str, unit: &str) -> String {
        match self.last.load(Relaxed) {
            0 => format!("{name} is cut off before its first known {unit}"),
            last => format!("{name} is cut off after {unit} {last}"),
        }
    }
}

/// Ends at the cut of a decompressed stream. Corrupt data is still an error.
pub(super) struct UpToCut<R> {
    pub(super) decoder: R,
    pub(super) is_found: Arc<AtomicBool>,
}

impl<R: Read> Read for UpToCut<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self.decoder.read(buffer) {
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => {
                self.is_found.store(true, Relaxed);
                Ok(0)
            }
            read => read,
        }
    }
}
