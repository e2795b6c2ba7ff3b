//! Removes the escape codes with which programs colour their output on a terminal. Other control characters and
//! invalid bytes stay, so that the reader of the format can report them.

use std::io::{self, Read};

use anstream::adapter::StripBytes;

/// The character with which each code begins.
const ESCAPE: u8 = 0x1b;

/// Reads a text without its escape codes.
pub(super) struct Decoder {
    reader: Box<dyn Read>,
    /// The parser of the current code, which can be split between two reads. In its initial state between codes.
    code: StripBytes,
}

impl Decoder {
    pub fn new(reader: Box<dyn Read>) -> Decoder {
        Decoder { reader, code: StripBytes::new() }
    }

    fn is_in_code(&self) -> bool {
        self.code != StripBytes::new()
    }

    /// Advances by one byte. Returns whether the byte is text.
    fn is_text(&mut self, byte: u8) -> bool {
        if matches!(byte, b'\n' | b'\r') {
            // An unfinished code must not swallow the operations in the next lines.
            self.code = StripBytes::new();
        }
        (byte != ESCAPE && !self.is_in_code()) || self.code.strip_next(&[byte]).next().is_some()
    }
}

impl Read for Decoder {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let read = self.reader.read(buffer)?;
            let is_plain = !self.is_in_code() && memchr::memchr(ESCAPE, &buffer[..read]).is_none();
            if read == 0 || is_plain {
                return Ok(read);
            }
            let mut kept = 0;
            for place in 0..read {
                buffer[kept] = buffer[place];
                kept += usize::from(self.is_text(buffer[place]));
            }
            // Reads again if nothing is left, because 0 would mean the end of the text.
            if kept > 0 {
                return Ok(kept);
            }
        }
    }
}
