//! Removes the escape codes with which programs colour their output on a terminal. Other control characters and
//! invalid bytes stay, so that the reader of the format can report them.

use std::io::{self, Read};

const ESCAPE: u8 = 0x1b;

/// Position within an escape code. A code can be split between two reads.
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Text,
    /// After the escape character.
    Begun,
    /// After `ESC [`, in the parameters, as in `ESC [ 1 ; 31 m`.
    Parameters,
    /// After `ESC (`, before the letter that selects a character set.
    CharacterSet,
}

/// Reads a text without its escape codes.
pub(super) struct Decoder<R> {
    reader: R,
    state: State,
}

impl<R> Decoder<R> {
    pub fn new(reader: R) -> Decoder<R> {
        Decoder { reader, state: State::Text }
    }

    /// Advances by one byte. Returns whether the byte is text.
    fn is_text(&mut self, byte: u8) -> bool {
        let (state, is_text) = match (self.state, byte) {
            (_, ESCAPE) => (State::Begun, false),
            (State::Begun, b'[') => (State::Parameters, false),
            (State::Begun, b'(') => (State::CharacterSet, false),
            (State::Parameters, b'0'..=b'?') => (State::Parameters, false),
            (State::Parameters | State::CharacterSet, b'A'..=b'Z' | b'a'..=b'z') => {
                (State::Text, false)
            }
            _ => (State::Text, true),
        };
        self.state = state;
        is_text
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let read = self.reader.read(buffer)?;
            let is_plain =
                self.state == State::Text && memchr::memchr(ESCAPE, &buffer[..read]).is_none();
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
