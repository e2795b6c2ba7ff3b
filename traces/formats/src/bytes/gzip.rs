//! Recognises and decompresses gzip, for histories, archives and the logs of servers.

use std::io::{self, Cursor, ErrorKind, Read};

use flate2::read::MultiGzDecoder;

/// The first bytes of a compressed file.
const MAGIC: [u8; 2] = [0x1f, 0x8b];

const CUT_OFF: &str = "the compressed file is cut off, and a verdict without its last lines could be wrong; \
                       copy the whole file again";

/// Returns the bytes of `reader`, which are decompressed if they begin as gzip does. If compressed data is cut off,
/// reading fails with [`ErrorKind::UnexpectedEof`].
///
/// # Errors
/// The first bytes cannot be read.
pub fn decompressed(mut reader: Box<dyn Read>) -> io::Result<Box<dyn Read>> {
    let mut first = Vec::new();
    reader.by_ref().take(MAGIC.len() as u64).read_to_end(&mut first)?;
    let is_gzip = !first.is_empty() && MAGIC.starts_with(&first);
    let whole: Box<dyn Read> = Box::new(Cursor::new(first).chain(reader));
    Ok(if is_gzip { Box::new(Decoder(MultiGzDecoder::new(whole))) } else { whole })
}

/// Decompresses gzip, and says in plain words if the data is cut off.
struct Decoder(MultiGzDecoder<Box<dyn Read>>);

impl Read for Decoder {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).map_err(|error| match error.kind() {
            ErrorKind::UnexpectedEof => io::Error::new(ErrorKind::UnexpectedEof, CUT_OFF),
            _ => error,
        })
    }
}
