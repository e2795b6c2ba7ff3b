//! Finds the few lines of a large file that contain certain words, without splitting the others.

use std::ops::{ControlFlow, Range};

use aho_corasick::{AhoCorasick, MatchKind, Span, packed};
use memchr::{memchr, memchr_iter, memrchr};

use crate::error::Error;
use crate::input::files::File;
use crate::logs::Stop;

/// A search for several words at once.
pub(crate) enum Marks {
    Vectorised(packed::Searcher),
    /// For processors without vector instructions.
    Plain(AhoCorasick),
}

/// A line with one of the words.
#[derive(Clone, Copy, Default)]
pub(crate) struct Marked<'a> {
    /// The number of the first word in it.
    pub mark: usize,
    pub number: u32,
    pub text: &'a str,
    /// The lines before and after it, as far as they are in memory.
    pub above: &'a [u8],
    pub below: &'a [u8],
}

/// Sees each line that has a mark, and may end the scan.
type Visitor<'a> = &'a mut (dyn FnMut(Marked<'_>) -> ControlFlow<()> + Send);

impl Marks {
    pub(crate) fn new(words: &[&str]) -> Marks {
        let mut builder = packed::Config::new().heuristic_pattern_limits(false).builder();
        builder.extend(words).build().map(Marks::Vectorised).unwrap_or_else(|| {
            let plain = AhoCorasick::builder().match_kind(MatchKind::LeftmostFirst).build(words);
            Marks::Plain(plain.expect("a few words fit into an automaton"))
        })
    }

    /// Returns the number and the position of the first word from `start` on.
    pub(super) fn find(&self, text: &[u8], start: usize) -> Option<(usize, Range<usize>)> {
        let span = Span { start, end: text.len() };
        let found = match self {
            Marks::Vectorised(words) => words.find_in(text, span),
            Marks::Plain(words) => words.find(aho_corasick::Input::new(text).span(span)),
        }?;
        Some((found.pattern().as_usize(), found.range()))
    }

    /// Calls `visit` with each marked line. Returns the number of lines that were read.
    pub(crate) fn scan(
        &self,
        file: &File,
        stop: Stop<'_>,
        visit: Visitor<'_>,
    ) -> Result<u32, Error> {
        // Only a thread of the pool can share each block without waiting to be woken.
        rayon::scope(|_| {
            let (mut text, mut total) = (file.text()?, 0);
            while let Some((numbers, block)) = text.next_lines()? {
                if numbers.end > file.first_known
                    && let ControlFlow::Break(number) = self.scan_block(block, numbers.start, visit)
                {
                    return Ok(number);
                }
                total = numbers.end - 1;
                if stop() {
                    return Err(Error::Stopped);
                }
            }
            Ok(total)
        })
    }

    /// Searches the two halves of a block at once. `number` is that of its first line.
    fn scan_block(&self, block: &[u8], mut number: u32, visit: Visitor<'_>) -> ControlFlow<u32> {
        let middle = memrchr(b'\n', &block[..block.len() / 2]).unwrap_or(0);
        let (first, second) =
            rayon::join(|| self.lines(&block[..middle], 0), || self.lines(block, middle));
        let mut counted = 0;
        for (mark, Range { start, end }) in first.into_iter().chain(second) {
            number =
                number.saturating_add(memchr_iter(b'\n', &block[counted..start]).count() as u32);
            counted = end;
            let bytes = block[start..end].trim_ascii();
            let text =
                &*str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Into::into);
            let (above, below) = (&block[..start], &block[end..]);
            visit(Marked { mark, number, text, above, below }).map_break(|()| number)?;
        }
        ControlFlow::Continue(())
    }

    /// Returns the marked lines from a position on, each with the number of its first word.
    fn lines(&self, text: &[u8], mut from: usize) -> Vec<(usize, Range<usize>)> {
        let mut lines = Vec::new();
        while let Some((mark, found)) = self.find(text, from) {
            let start = memrchr(b'\n', &text[..found.start]).map_or(0, |at| at + 1);
            from = memchr(b'\n', &text[found.end..]).map_or(text.len(), |at| found.end + at);
            lines.push((mark, start..from));
        }
        lines
    }
}
