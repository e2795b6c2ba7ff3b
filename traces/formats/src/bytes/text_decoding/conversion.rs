//! Reads a text that is made piece by piece from one in another format. Each piece stands in the line of its origin.

use std::io::{self, BufRead, Cursor, Read};

use crate::error::ProblemAtLine;

/// Converts a format to one that has a reader.
pub(crate) trait Converter {
    /// Converts the next piece. Returns false after the last one.
    fn convert(&mut self, output: &mut Output) -> Result<bool, ProblemAtLine>;
}

/// The converted text that was not read yet.
#[derive(Default)]
pub(crate) struct Output {
    text: Cursor<Vec<u8>>,
    line_breaks: u32,
}

impl Output {
    /// Adds a text in the line with this number, or in the current one if that is later. Its own line breaks become
    /// blanks.
    pub fn write(&mut self, line: u32, text: &str) {
        let bytes = self.text.get_mut();
        while self.line_breaks + 1 < line {
            bytes.push(b'\n');
            self.line_breaks += 1;
        }
        bytes.extend(text.bytes().map(|byte| if byte == b'\n' { b' ' } else { byte }));
    }
}

/// Reads the text that a converter makes.
pub(super) struct Decoder<C> {
    /// `None` after the last piece.
    converter: Option<C>,
    output: Output,
}

impl<C> Decoder<C> {
    pub fn new(converter: C) -> Decoder<C> {
        Decoder { converter: Some(converter), output: Output::default() }
    }
}

impl<C: Converter> Read for Decoder<C> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.output.text.fill_buf()?.is_empty() {
            self.output.text = Cursor::default();
            while let Some(converter) = &mut self.converter
                && self.output.text.get_ref().len() < buffer.len()
            {
                if !converter.convert(&mut self.output).map_err(io::Error::other)? {
                    self.converter = None;
                }
            }
        }
        self.output.text.read(buffer)
    }
}
