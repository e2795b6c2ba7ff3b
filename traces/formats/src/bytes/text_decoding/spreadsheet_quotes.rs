//! Removes the quotes that spreadsheet programs add when they save a text: around a column, and before each
//! quote inside it.

use std::io::{self, Read};

/// Position within a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Place {
    /// At the beginning, the only place where a quote begins a quoted column.
    Begin,
    Plain,
    Quoted,
    /// After a quote in a quoted column. Either the column ends here, or a second quote follows, and both
    /// together stand for one quote.
    Quote,
}

/// Whether a byte separates two columns.
fn is_separator(byte: u8) -> bool {
    matches!(byte, b',' | b';' | b'\t' | b'\n' | b'\r')
}

/// Removes the quotes of a spreadsheet program byte by byte, so that a text can come in pieces.
#[derive(Debug)]
struct Unquote(Place);

impl Unquote {
    /// Returns the byte, or `None` for a quote that the spreadsheet program has added.
    fn next(&mut self, byte: u8) -> Option<u8> {
        let (place, given) = match (self.0, byte) {
            (Place::Begin, b'"') => (Place::Quoted, None),
            (Place::Quoted, b'"') => (Place::Quote, None),
            (Place::Quoted, _) => (Place::Quoted, Some(byte)),
            (Place::Quote, b'"') => (Place::Quoted, Some(byte)),
            _ if is_separator(byte) => (Place::Begin, Some(byte)),
            _ => (Place::Plain, Some(byte)),
        };
        self.0 = place;
        given
    }
}

/// Returns a text without the quotes of a spreadsheet program.
pub(super) fn unquoted(text: &[u8]) -> Vec<u8> {
    let mut unquote = Unquote(Place::Begin);
    text.iter().filter_map(|&byte| unquote.next(byte)).collect()
}

/// Whether a text certainly has the quotes of a spreadsheet program: a line begins with a quote, or two
/// quotes stand for one.
pub(super) fn has_quoted(text: &[u8]) -> bool {
    let (mut unquote, mut before) = (Unquote(Place::Begin), b'\n');
    text.iter().any(|&byte| {
        let begins_line = before == b'\n';
        // In EDN, `\""` is an escaped quote and the end of a string. These two quotes do not stand for one.
        let is_escaped = before == b'\\';
        before = if is_escaped && byte == b'"' { b'\\' } else { byte };
        let is_second = unquote.0 == Place::Quote && !is_escaped;
        unquote.next(byte);
        byte == b'"' && (begins_line || is_second)
    })
}

/// Reads a text without the quotes of a spreadsheet program.
pub(super) struct Decoder<R> {
    reader: R,
    unquote: Unquote,
}

impl<R: Read> Decoder<R> {
    pub(super) fn new(reader: R) -> Decoder<R> {
        Decoder { reader, unquote: Unquote(Place::Begin) }
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let read = self.reader.read(buffer)?;
            let mut kept = 0;
            for index in 0..read {
                if let Some(byte) = self.unquote.next(buffer[index]) {
                    buffer[kept] = byte;
                    kept += 1;
                }
            }
            // If only quotes were read, reads again: an empty result would mean the end of the text.
            if kept > 0 || read == 0 {
                return Ok(kept);
            }
        }
    }
}
