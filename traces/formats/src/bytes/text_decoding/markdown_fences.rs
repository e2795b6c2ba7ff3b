//! Takes a recording out of the code blocks of a Markdown text, as people copy it from an issue or a chat. All
//! other lines become empty, so that the lines of the recording keep their numbers.

use std::cell::Cell;
use std::io::{self, BufRead, BufReader, Read};
use std::rc::Rc;

/// Maximum number of bytes of a line that are in memory at once. A fence is far shorter, and a longer line is passed on
/// in pieces.
const PIECE: u64 = 64 << 10;

/// Whether a line opens or closes a code block.
fn is_fence(line: &[u8]) -> bool {
    let line = line.trim_ascii_start();
    line.starts_with(b"```") || line.starts_with(b"~~~")
}

/// Returns the text before the first fence, or `None` if the text has no fence.
pub(crate) fn before_fence(text: &[u8]) -> Option<&[u8]> {
    let mut begin = 0;
    for end in memchr::memchr_iter(b'\n', text) {
        if is_fence(&text[begin..end]) {
            return Some(&text[..begin]);
        }
        begin = end + 1;
    }
    None
}

/// Number of the first line outside of the code blocks that is not empty, once it was read.
pub(crate) type FirstProse = Rc<Cell<Option<u32>>>;

/// Reads the lines inside of code blocks, and an empty line for each other line.
pub(super) struct Decoder<R> {
    reader: BufReader<R>,
    piece: io::Cursor<Vec<u8>>,
    is_in_block: bool,
    /// Whether the current line is kept, or `None` at the beginning of a line.
    is_kept: Option<bool>,
    line: u32,
    first_prose: FirstProse,
}

impl<R: Read> Decoder<R> {
    pub fn new(reader: R, first_prose: FirstProse) -> Decoder<R> {
        let (reader, piece) = (BufReader::new(reader), io::Cursor::default());
        Decoder { reader, piece, is_in_block: false, is_kept: None, line: 0, first_prose }
    }

    /// Decides whether the line that begins with `text` is kept.
    fn begin_line(&mut self, text: &[u8]) -> bool {
        self.line = self.line.saturating_add(1);
        if is_fence(text) {
            self.is_in_block = !self.is_in_block;
            return false;
        }
        if !self.is_in_block && !text.trim_ascii().is_empty() {
            self.first_prose.set(self.first_prose.get().or(Some(self.line)));
        }
        self.is_in_block
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.piece.fill_buf()?.is_empty() {
            let mut text = Vec::new();
            if self.reader.by_ref().take(PIECE).read_until(b'\n', &mut text)? == 0 {
                return Ok(0);
            }
            let is_kept = self.is_kept.unwrap_or_else(|| self.begin_line(&text));
            self.is_kept = (!text.ends_with(b"\n")).then_some(is_kept);
            text.retain(|byte| is_kept || *byte == b'\n');
            self.piece = io::Cursor::new(text);
        }
        self.piece.read(buffer)
    }
}
