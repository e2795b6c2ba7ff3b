//! Decodes UTF-16, which some editors and shells write on Windows.

use std::io::{self, Read};

/// Order of the two bytes in a unit of UTF-16.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    Little,
    Big,
}

/// Detects UTF-16. Returns the byte order and the length of the byte order mark. Without a mark, the first
/// two characters decide, because they are ASCII in every format of histories.
pub(super) fn order(text: &[u8]) -> Option<(Order, usize)> {
    match *text {
        [0xff, 0xfe, ..] => Some((Order::Little, 2)),
        [0xfe, 0xff, ..] => Some((Order::Big, 2)),
        [1..0x80, 0, 1..0x80, 0, ..] => Some((Order::Little, 0)),
        [0, 1..0x80, 0, 1..0x80, ..] => Some((Order::Big, 0)),
        _ => None,
    }
}

/// Number of bytes that are decoded at once.
const PIECE: usize = 64 << 10;

/// Converts UTF-16 to UTF-8. Invalid units become the replacement character.
pub(super) struct Decoder<R> {
    reader: R,
    order: Order,
    /// Bytes that were read and not decoded yet.
    waiting: Vec<u8>,
    decoded: Vec<u8>,
    /// Number of bytes of `decoded` that the caller has received.
    given: usize,
}

impl<R: Read> Decoder<R> {
    pub(super) fn new(order: Order, reader: R) -> Decoder<R> {
        Decoder { reader, order, waiting: Vec::new(), decoded: Vec::new(), given: 0 }
    }

    /// Decodes the next piece. `decoded` is empty afterwards only at the end of the text.
    fn decode(&mut self) -> io::Result<()> {
        self.decoded.clear();
        self.given = 0;
        while self.decoded.is_empty() {
            let read = self.reader.by_ref().take(PIECE as u64).read_to_end(&mut self.waiting)?;
            if self.waiting.is_empty() {
                return Ok(());
            }
            let number = |pair: &[u8]| match (self.order, pair) {
                (Order::Little, &[low, high]) => u16::from_le_bytes([low, high]),
                (Order::Big, &[high, low]) => u16::from_be_bytes([high, low]),
                _ => 0xfffd,
            };
            // Keeps an odd byte, and the first half of a surrogate pair: the rest may be in the next piece.
            let mut kept = if read == 0 { 0 } else { self.waiting.len() % 2 };
            let last = self.waiting[..self.waiting.len() - kept].rchunks_exact(2).next();
            if read > 0 && last.is_some_and(|pair| (0xd800..0xdc00).contains(&number(pair))) {
                kept += 2;
            }
            let units = self.waiting[..self.waiting.len() - kept].chunks(2).map(number);
            for character in char::decode_utf16(units) {
                let character = character.unwrap_or(char::REPLACEMENT_CHARACTER);
                let mut bytes = [0; 4];
                self.decoded.extend_from_slice(character.encode_utf8(&mut bytes).as_bytes());
            }
            self.waiting.drain(..self.waiting.len() - kept);
        }
        Ok(())
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.given == self.decoded.len() {
            self.decode()?;
        }
        let read = (&self.decoded[self.given..]).read(buffer)?;
        self.given += read;
        Ok(read)
    }
}
