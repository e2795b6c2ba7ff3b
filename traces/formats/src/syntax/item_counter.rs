//! Numbers the objects or maps of a file, for messages about those that share a line.

use std::num::NonZeroU32;

/// Counts the items of a file, which are its objects or maps.
#[derive(Debug, Default)]
pub(crate) struct ItemCounter {
    count: u32,
    /// The line in which the last item began.
    line: u32,
}

impl ItemCounter {
    /// Counts an item that begins in `line`, and returns its number if another one begins there too. `rest` is the
    /// text after the item if that ends in the same line, and otherwise empty.
    #[inline]
    pub fn next(&mut self, line: u32, rest: &[u8]) -> Option<NonZeroU32> {
        self.skip();
        let is_after_other = std::mem::replace(&mut self.line, line) == line;
        let next = rest.iter().find(|byte| !matches!(byte, b' ' | b'\t' | b','));
        NonZeroU32::new(self.count).filter(|_| is_after_other || matches!(next, Some(b'{' | b'#')))
    }

    /// Counts an empty item.
    pub fn skip(&mut self) {
        self.count = self.count.saturating_add(1);
    }
}
