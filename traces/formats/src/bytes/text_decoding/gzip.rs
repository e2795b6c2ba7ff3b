//! Decompresses gzip, and says in plain words if the data is cut off.

use std::io::{self, ErrorKind, Read};

use flate2::read::MultiGzDecoder;

const CUT_OFF: &str = "the compressed file is cut off, and a verdict without its last lines could be wrong; \
                       copy the whole file again";

pub(super) struct Decoder<R>(MultiGzDecoder<R>);

impl<R: Read> Decoder<R> {
    pub(super) fn new(reader: R) -> Decoder<R> {
        Decoder(MultiGzDecoder::new(reader))
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).map_err(|error| match error.kind() {
            ErrorKind::UnexpectedEof => io::Error::new(ErrorKind::UnexpectedEof, CUT_OFF),
            _ => error,
        })
    }
}
