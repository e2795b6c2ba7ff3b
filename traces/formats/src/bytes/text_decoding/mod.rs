//! Reads text piece by piece from a file or stream. Decompresses gzip and converts UTF-16 to
//! UTF-8. Removes the colours of a terminal. The module knows no format of histories.

pub(crate) mod conversion;
pub(crate) mod markdown_fences;
mod spreadsheet_quotes;
mod terminal_colours;

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Cursor, Read};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::gzip::decompressed;
use crate::error::{Error, NOT_UTF8, Problem, ProblemAtLine};
use markdown_fences::FirstProse;

/// Maximum length in bytes of a line or an EDN value, because each of them must fit into memory as a whole.
pub(crate) const LONGEST: usize = 64 << 20;

/// Usual size of the buffer in bytes. Large enough to make system calls rare, and small enough to stay in the
/// processor's cache.
const PIECE: usize = 256 << 10;

/// Size of the buffer at the beginning of a file. Clearing a whole [`PIECE`] takes longer than checking a small history.
const FIRST_PIECE: usize = 16 << 10;

/// The byte order mark of UTF-8.
const MARK: [u8; 3] = [0xef, 0xbb, 0xbf];

/// First bytes of files with other compressions, which are reported as errors.
const FOREIGN: [(&[u8], &str); 4] =
    [(b"PK\x03\x04", "zip"), (b"\x28\xb5\x2f\xfd", "zstd"), (b"\xfd7zXZ", "xz"), (b"BZh", "bzip2")];

/// Length in bytes of the header of a file in a tar archive.
pub(crate) const TAR_HEADER: usize = 512;

/// Whether the bytes begin with the header of a file in a tar archive.
pub(crate) fn is_tar(bytes: &[u8]) -> bool {
    matches!(bytes.get(257..265), Some(b"ustar\x0000" | b"ustar  \0"))
}

/// Returns bytes as text, with the replacement character for those that are not UTF-8.
#[inline]
pub(crate) fn as_text(bytes: &[u8]) -> Cow<'_, str> {
    // Tries `from_utf8` first, because it is several times as fast as `from_utf8_lossy`.
    str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Cow::from)
}

/// Fails if the first bytes show that a file is not text that can be read.
fn refuse_other_content(bytes: &[u8]) -> Result<(), ProblemAtLine> {
    if let Some((_, name)) = FOREIGN.iter().find(|(begin, _)| bytes.starts_with(begin)) {
        return Err(Problem::Compressed { name }.at(0));
    }
    match bytes {
        _ if is_tar(bytes) => Err(Problem::Archive.at(0)),
        // UTF-16 without a byte order mark. In a log, its lines would be skipped, and the verdict could be wrong.
        [1..0x80, 0, 1..0x80, 0, ..] | [0, 1..0x80, 0, 1..0x80, ..] => {
            Err(Problem::syntax(NOT_UTF8).at(1))
        }
        _ => Ok(()),
    }
}

/// A file or another stream of bytes, plain or compressed with gzip.
pub struct Source {
    name: String,
    reader: Box<dyn Read>,
    /// Whether an unfinished last line is left out.
    is_cut: Arc<AtomicBool>,
    /// The callbacks of [`Source::watched`].
    watchers: Vec<Box<dyn FnMut(usize) -> bool>>,
}

impl Source {
    /// Returns a source that reads from `reader`. Error messages call it `name`.
    pub fn new(name: impl Into<String>, reader: impl Read + 'static) -> Source {
        Source {
            name: name.into(),
            reader: Box::new(reader),
            is_cut: Arc::default(),
            watchers: Vec::new(),
        }
    }

    /// Opens a file. Error messages name its path.
    ///
    /// # Errors
    /// The file cannot be opened.
    pub fn open(path: &Path) -> Result<Source, Error> {
        let name = path.display().to_string();
        match File::open(path) {
            Ok(file) => Ok(Source::new(name, file)),
            Err(error) => Err(Problem::Unreadable(error).at(0).in_file(&name)),
        }
    }

    /// Returns a source for the standard input.
    #[must_use]
    pub fn standard_input() -> Source {
        Source::new("standard input", io::stdin())
    }

    /// Returns a source for bytes in memory.
    pub fn bytes(name: impl Into<String>, bytes: impl Into<Vec<u8>>) -> Source {
        Source::new(name, Cursor::new(bytes.into()))
    }

    /// Returns the source with a callback for progress and interruption. The callback receives the number of
    /// bytes of each read, after decompression, and returns whether to continue reading.
    #[must_use]
    pub fn watched(mut self, go_on: impl FnMut(usize) -> bool + 'static) -> Source {
        self.watchers.push(Box::new(go_on));
        self
    }

    /// Returns the source without the text after its last line break. The program that wrote this text was
    /// killed before it finished the line.
    pub(crate) fn whole_lines(self) -> Source {
        self.whole_lines_if(Arc::new(true.into()))
    }

    /// Returns the source without the text after its last line break, if `is_cut` is set when its reader ends.
    #[must_use]
    pub fn whole_lines_if(self, is_cut: Arc<AtomicBool>) -> Source {
        Source { is_cut, ..self }
    }

    /// Returns the source with another name for messages.
    pub(crate) fn named(self, name: String) -> Source {
        Source { name, ..self }
    }

    pub(crate) fn name(&self) -> &str {
        &self.name
    }
}

/// Reports the size of each read to a callback of [`Source::watched`], and fails if that says to stop.
struct Watched {
    reader: Box<dyn Read>,
    go_on: Box<dyn FnMut(usize) -> bool>,
}

impl Read for Watched {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = self.reader.read(buffer)?;
        if (self.go_on)(read) { Ok(read) } else { Err(io::Error::other("interrupted")) }
    }
}

/// Replaces `\r` by `\n`, for files whose lines end with `\r` only.
struct OldEnds(Box<dyn Read>);

impl Read for OldEnds {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = self.0.read(buffer)?;
        buffer[..read].iter_mut().filter(|byte| **byte == b'\r').for_each(|byte| *byte = b'\n');
        Ok(read)
    }
}

/// A window on a stream: the bytes that were read and not consumed yet.
pub(crate) struct Input {
    reader: Box<dyn Read>,
    buffer: Vec<u8>,
    /// End of the consumed bytes in `buffer`.
    start: usize,
    /// End of the bytes in `buffer` that were read from the stream.
    end: usize,
    is_at_end: bool,
    /// Whether an unfinished last line is left out, see [`Source::whole_lines`].
    is_cut: Arc<AtomicBool>,
    /// Number of lines that were consumed.
    lines: u32,
    /// Whether a conversion has made times from positions, which cannot be compared with those of another file.
    pub has_positions_as_times: bool,
}

impl Input {
    /// Begins to read. Detects gzip, the encoding of the text, and the kind of line breaks.
    pub fn new(source: Source) -> Result<Input, ProblemAtLine> {
        let mut reader =
            decompressed(source.reader).map_err(|error| Problem::Unreadable(error).at(1))?;
        for go_on in source.watchers {
            reader = Box::new(Watched { reader, go_on });
        }
        let text = base::text::decoded(reader);
        let mut input =
            Input::begun(Box::new(terminal_colours::Decoder::new(Box::new(text))), FIRST_PIECE)?;
        while input.window().len() < TAR_HEADER && input.fill()? {}
        refuse_other_content(input.window())?;
        if input.has_old_ends()? {
            let rest = OldEnds(input.rest());
            input = Input::begun(Box::new(rest), PIECE)?;
        }
        input.is_cut = source.is_cut;
        input.cut();
        Ok(input)
    }

    /// Whether lines end with `\r` only, as on old Macintosh computers and in some exports.
    fn has_old_ends(&mut self) -> Result<bool, ProblemAtLine> {
        while self.window().len() < PIECE && self.fill()? {}
        let window = self.window();
        Ok(memchr::memchr(b'\r', window).is_some() && memchr::memchr(b'\n', window).is_none())
    }

    /// Returns the text in the window without the quotes that a spreadsheet program has added.
    pub fn unquoted_window(&self) -> Vec<u8> {
        spreadsheet_quotes::unquoted(self.window())
    }

    /// Whether a spreadsheet program has put quotes around some columns in the window.
    pub fn has_quoted_columns(&self) -> bool {
        spreadsheet_quotes::has_quoted(self.window())
    }

    /// Returns an input that removes the quotes of a spreadsheet program from all remaining text.
    pub fn unquoted(self) -> Result<Input, ProblemAtLine> {
        self.decoded(|rest| Box::new(spreadsheet_quotes::Decoder::new(rest)))
    }

    /// Returns an input with only the code blocks of the remaining text, which is Markdown. Reading it stores the
    /// first line with other text in `first_prose`.
    pub fn unfenced(self, first_prose: FirstProse) -> Result<Input, ProblemAtLine> {
        self.decoded(|rest| Box::new(markdown_fences::Decoder::new(rest, first_prose)))
    }

    /// Returns an input with the text that `converter` makes.
    pub fn converted(
        converter: impl conversion::Converter + 'static,
    ) -> Result<Input, ProblemAtLine> {
        Input::begun(Box::new(conversion::Decoder::new(converter)), PIECE)
    }

    /// Returns an input that reads the remaining text through the reader that `decoder` makes.
    fn decoded(
        self,
        decoder: impl FnOnce(Box<dyn Read>) -> Box<dyn Read>,
    ) -> Result<Input, ProblemAtLine> {
        let is_cut = Arc::clone(&self.is_cut);
        let mut input = Input::begun(decoder(self.rest()), PIECE)?;
        input.is_cut = is_cut;
        input.cut();
        Ok(input)
    }

    /// Returns an input whose window has the first bytes of `reader`, but no more than `most`.
    fn begun(reader: Box<dyn Read>, most: usize) -> Result<Input, ProblemAtLine> {
        let mut input = Input {
            reader,
            buffer: vec![0; most],
            start: 0,
            end: 0,
            is_at_end: false,
            is_cut: Arc::default(),
            lines: 0,
            has_positions_as_times: false,
        };
        input.fill()?;
        Ok(input)
    }

    /// Returns a reader of all bytes that were not consumed.
    fn rest(self) -> Box<dyn Read> {
        Box::new(Cursor::new(self.window().to_vec()).chain(self.reader))
    }

    /// Removes an unfinished last line from the window, if `is_cut` is set and the stream has ended.
    fn cut(&mut self) {
        if self.is_at_end && self.is_cut.load(Ordering::Relaxed) {
            let last = memchr::memrchr(b'\n', self.window());
            self.end = self.start + last.map_or(0, |last| last + 1);
        }
    }

    /// Returns the bytes that were read and not consumed.
    pub fn window(&self) -> &[u8] {
        &self.buffer[self.start..self.end]
    }

    /// Whether the stream has no more bytes after the window.
    pub fn is_at_end(&self) -> bool {
        self.is_at_end
    }

    /// Returns the number of the line in which the window begins, from 1.
    pub fn line(&self) -> u32 {
        self.lines.saturating_add(1)
    }

    /// Removes bytes from the beginning of the window. They contain `lines` line breaks.
    pub fn consume(&mut self, bytes: usize, lines: u32) {
        self.start += bytes;
        self.lines = self.lines.saturating_add(lines);
    }

    /// Reads more bytes into the window. Returns false at the end of the stream.
    pub fn fill(&mut self) -> Result<bool, ProblemAtLine> {
        if self.window().len() > LONGEST {
            return Err(Problem::TooLong { limit: LONGEST }.at(self.line()));
        }
        if self.is_at_end {
            self.cut();
            return Ok(false);
        }
        // Makes room for more bytes. If the window fills at most half of the buffer, moves the window to the
        // front of the buffer. If there is still too little room, the buffer grows.
        if self.start > 0 && self.window().len() <= self.buffer.len() / 2 {
            self.buffer.copy_within(self.start..self.end, 0);
            self.end -= self.start;
            self.start = 0;
        }
        if self.buffer.len() - self.end < self.buffer.len().min(PIECE) / 2 {
            self.buffer.resize((self.buffer.len() * 2).max(PIECE), 0);
        }
        loop {
            match self.reader.read(&mut self.buffer[self.end..]) {
                Ok(read) => {
                    self.end += read;
                    self.is_at_end = read == 0;
                    self.cut();
                    return Ok(read > 0);
                }
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => {
                    // A conversion knows the line of its problem.
                    let unreadable = |error| Problem::Unreadable(error).at(self.last_line());
                    return Err(error.downcast().unwrap_or_else(unreadable));
                }
            }
        }
    }

    /// Reads until the window is twice as long. Callers parse a form again from its beginning when its end
    /// is missing, so doubling keeps the number of attempts small.
    pub fn double(&mut self) -> Result<(), ProblemAtLine> {
        let enough = 2 * self.window().len();
        while self.fill()? && self.window().len() < enough {}
        Ok(())
    }

    /// Returns the number of the line in which the window ends.
    fn last_line(&self) -> u32 {
        let ends = memchr::memchr_iter(b'\n', self.window()).count();
        self.line().saturating_add(u32::try_from(ends).unwrap_or(u32::MAX))
    }

    /// Returns the length of the first line in the window, without and with its line break, or `None` at
    /// the end. Lines end with `\n` or `\r\n`.
    pub fn next_line(&mut self) -> Result<Option<(usize, usize)>, ProblemAtLine> {
        // If several files were joined into one, each part may begin with a byte order mark.
        if self.window().starts_with(&MARK) {
            self.start += MARK.len();
        }
        let mut seen = 0;
        loop {
            if let Some(position) = memchr::memchr(b'\n', &self.window()[seen..]) {
                let length = seen + position;
                let has_return = self.window()[..length].ends_with(b"\r");
                return Ok(Some((length - usize::from(has_return), length + 1)));
            }
            seen = self.window().len();
            if !self.fill()? {
                // The end of the stream may have removed an unfinished line.
                let rest = self.window().len();
                return Ok((rest > 0).then_some((rest, rest)));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns one byte per read, so that every piece of text is split at every position.
    struct Slow(Cursor<Vec<u8>>);

    impl Read for Slow {
        fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
            self.0.read(&mut buffer[..1])
        }
    }

    fn lines(source: Source) -> Vec<String> {
        let mut input = Input::new(source).expect("it can be read");
        let mut lines = Vec::new();
        while let Some((length, whole)) = input.next_line().expect("it can be read") {
            lines.push(String::from_utf8_lossy(&input.window()[..length]).into_owned());
            input.consume(whole, 1);
        }
        lines
    }

    #[test]
    fn lines_do_not_depend_on_the_size_of_the_pieces_that_are_read() {
        let text = "a\n\r\nbc\r\n\nd";
        let expected = ["a", "", "bc", "", "d"];
        assert_eq!(lines(Source::bytes("x", text)), expected);
        assert_eq!(lines(Source::new("x", Slow(Cursor::new(text.into())))), expected);
    }

    #[test]
    fn text_does_not_depend_on_its_encoding() {
        let text = "{\"a\": \"Müller 😀\"}\r\nb\n";
        let little: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
        let expected = lines(Source::bytes("x", text));
        let marked = |mark: &[u8], text: &[u8]| [mark, text].concat();
        for bytes in [
            marked(&MARK, text.as_bytes()),
            marked(&[0xff, 0xfe], &little),
            marked(&[0xfe, 0xff], &big),
        ] {
            assert_eq!(lines(Source::bytes("x", bytes.clone())), expected);
            assert_eq!(lines(Source::new("x", Slow(Cursor::new(bytes)))), expected);
        }
        for unmarked in [little, big] {
            let error = Input::new(Source::bytes("x", unmarked)).err().expect("it is refused");
            assert_eq!(error.problem.to_string(), NOT_UTF8);
        }
    }

    #[test]
    fn lines_can_end_with_a_carriage_return() {
        assert_eq!(lines(Source::bytes("x", "a\rb\r\rc")), ["a", "b", "", "c"]);
    }

    #[test]
    fn quotes_of_spreadsheets_are_removed() {
        let saved = "\"a\"\t\"say \"\"b\"\"\"\tc \"d\"\n{:f :x,\" :key \"\"0\"\"\"}\n";
        let plain = ["a\tsay \"b\"\tc \"d\"", "{:f :x, :key \"0\"}"];
        for source in [Source::bytes("x", saved), Source::new("x", Slow(Cursor::new(saved.into())))]
        {
            let mut input = Input::new(source).and_then(Input::unquoted).expect("it can be read");
            while input.fill().expect("it can be read") {}
            assert_eq!(String::from_utf8_lossy(input.window()), plain.join("\n") + "\n");
        }
    }

    #[test]
    fn colours_are_removed_wherever_a_read_ends() {
        let text = "\x1b[1;34m\"a\"\x1b[0m:\x1b(B\x1b[m 1\x1b[K\n\x1b[32mb\x1b[0m";
        assert_eq!(lines(Source::bytes("x", text)), ["\"a\": 1", "b"]);
        let long = " ".repeat(TAR_HEADER) + "\n" + text;
        assert_eq!(lines(Source::new("x", Slow(Cursor::new(long.into()))))[1..], ["\"a\": 1", "b"]);
    }

    #[test]
    fn only_escape_codes_are_removed_and_none_reaches_into_the_next_line() {
        let text = b"\x1b[1ma\0\xfc\x1b]0;a title\nb";
        assert_eq!(lines(Source::bytes("x", text)), ["a\0\u{fffd}", "b"]);
    }

    #[test]
    fn an_unfinished_last_line_can_be_left_out() {
        let text = "a\nb\nc";
        assert_eq!(lines(Source::bytes("x", text).whole_lines()), ["a", "b"]);
        assert_eq!(
            lines(Source::new("x", Slow(Cursor::new(text.into()))).whole_lines()),
            ["a", "b"]
        );
        assert_eq!(lines(Source::bytes("x", "c").whole_lines()), [""; 0]);
        let long = "a\n".repeat(PIECE) + "c";
        assert_eq!(lines(Source::bytes("x", long).whole_lines()).len(), PIECE);
    }

    #[test]
    fn reading_a_large_file_needs_only_a_small_buffer() {
        let text = "x".repeat(99) + "\n";
        let mut input = Input::new(Source::bytes("x", text.repeat(100_000))).expect("it can be");
        let mut count = 0;
        while let Some((_, whole)) = input.next_line().expect("it can be read") {
            input.consume(whole, 1);
            count += 1;
        }
        assert_eq!((count, input.line()), (100_000, 100_001));
        assert!(input.buffer.len() <= 4 * PIECE, "{}", input.buffer.len());
    }
}
