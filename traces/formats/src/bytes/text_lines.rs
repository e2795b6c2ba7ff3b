//! The lines of a text file, for readers in other crates, with the same decoding as for histories.

use std::borrow::Cow;

use super::text_decoding::markdown_fences::FirstProse;
use super::text_decoding::{Input, Source, as_text};
use crate::error::{Error, ProblemAtLine};

/// Number of bytes that [`TextLines::beginning`] returns, unless the file is shorter. This is about a thousand lines,
/// because a log can begin with many that show no format.
const BEGINNING: usize = 128 << 10;

/// The numbers and the bytes of consecutive lines.
type Block<'a> = (std::ops::Range<u32>, &'a [u8]);

/// A text that is read line by line, whatever its compression, encoding and line breaks are.
pub struct TextLines {
    name: String,
    input: Input,
    /// Numbers of the bytes and of the lines that were returned last.
    returned: (usize, u32),
}

impl TextLines {
    /// Begins to read. Removes the fences of Markdown, if the text begins with one, and the quotes that a
    /// spreadsheet program puts around lines of JSON.
    ///
    /// # Errors
    /// The source cannot be read, or has an unknown compression.
    pub fn new(source: Source) -> Result<TextLines, Error> {
        let name = source.name().to_owned();
        let decoded = || {
            let mut input = Input::new(source)?;
            while input.window().len() < BEGINNING && input.fill()? {}
            let start = input.window().trim_ascii_start();
            if start.starts_with(b"```") {
                input = input.unfenced(FirstProse::default())?;
            } else if start.starts_with(b"\"{") {
                input = input.unquoted()?;
            }
            while input.window().len() < BEGINNING && input.fill()? {}
            Ok(input)
        };
        let input = decoded().map_err(|problem: ProblemAtLine| problem.in_file(&name))?;
        Ok(TextLines { name, input, returned: (0, 0) })
    }

    /// Returns the first part of the text that was not read yet, from which a format can be recognised.
    #[must_use]
    pub fn beginning(&self) -> Cow<'_, str> {
        let window = self.input.window();
        String::from_utf8_lossy(&window[..window.len().min(BEGINNING)])
    }

    /// Returns the next line with its number, from 1, and whether a line break ends it.
    ///
    /// # Errors
    /// The source cannot be read, or the line is too long.
    pub fn next_line(&mut self) -> Result<Option<(u32, Cow<'_, str>, bool)>, Error> {
        let Some((length, with_break)) = self.advance()? else { return Ok(None) };
        self.returned = (with_break, 1);
        let text = as_text(&self.input.window()[..length]);
        Ok(Some((self.input.line(), text, with_break > length)))
    }

    /// Returns many whole lines at once, with their numbers, for readers that skip most lines.
    ///
    /// # Errors
    /// The source cannot be read, or a line is too long.
    pub fn next_lines(&mut self) -> Result<Option<Block<'_>>, Error> {
        let Some((_, first)) = self.advance()? else { return Ok(None) };
        let window = self.input.window();
        let block = &window[..memchr::memrchr(b'\n', window).map_or(first, |last| last + 1)];
        self.returned = (block.len(), memchr::memchr_iter(b'\n', block).count().max(1) as u32);
        Ok(Some((self.input.line()..self.input.line().saturating_add(self.returned.1), block)))
    }

    fn advance(&mut self) -> Result<Option<(usize, usize)>, Error> {
        let (bytes, lines) = std::mem::take(&mut self.returned);
        self.input.consume(bytes, lines);
        self.input.next_line().map_err(|problem| problem.in_file(&self.name))
    }
}
