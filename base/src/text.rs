//! Turns the bytes of users' files into text, however an editor has saved them.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use encoding_rs_io::DecodeReaderBytesBuilder;

/// Removes a byte order mark, and converts UTF-16 to UTF-8. All other bytes pass unchanged, so that the caller can say
/// where one is invalid.
pub fn decoded<R: Read>(bytes: R) -> impl Read {
    DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(bytes)
}

/// Reads a whole file as text.
///
/// # Errors
/// The file cannot be read, or is no text.
pub fn read(path: &Path) -> io::Result<String> {
    io::read_to_string(decoded(File::open(path)?))
}
