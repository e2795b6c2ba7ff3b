//! What a user's model calls the operations of a history.

use std::ops::Range;

use rustc_hash::FxHashMap;

/// The words for each distinct operation by its number, in one allocation.
#[derive(Clone, Debug, Default)]
pub struct Descriptions {
    text: String,
    ranges: Vec<Range<usize>>,
    /// The JSON objects with the `input` and `output` of some operations, for which a kit has sent only numbers.
    pub originals: FxHashMap<u32, String>,
}

impl Descriptions {
    /// Stores the words for a number.
    pub fn set(&mut self, number: u32, words: &str) {
        self.ranges.resize(self.ranges.len().max(number as usize + 1), 0..0);
        self.ranges[number as usize] = self.text.len()..self.text.len() + words.len();
        self.text.push_str(words);
    }

    pub(crate) fn get(&self, number: u32) -> Option<&str> {
        self.text.get(self.ranges.get(number as usize)?.clone()).filter(|words| !words.is_empty())
    }
}
