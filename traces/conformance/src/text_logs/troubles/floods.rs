//! Spares the reader most lines of a flood of errors. Of each kind, it needs only the first few and the last.

use std::hash::{BuildHasher, Hasher};

use base::sort::SharedSort;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHasher};

/// Lines of one kind may be of several hosts, whose names differ only in a digit.
const READ_AT_ONCE: u32 = 16;

/// Number of kinds after which the lines that were put aside are read. It bounds their memory.
const MOST_KINDS: usize = 1000;
/// Size of the cache from shapes to kinds. One kind has many shapes, because its numbers differ in length.
const MOST_SHAPES: usize = 10 * MOST_KINDS;

/// The marked lines since the last change of roles, by their words without numbers and IDs.
#[derive(Default)]
pub(crate) struct Floods {
    by_kind: FxHashMap<u64, Flood>,
    /// The kind of each shape. A shape has zeros in place of digits, which is many times faster than to remove them.
    kinds: FxHashMap<u64, u64>,
    shape: Vec<u8>,
}

/// The number of lines of one kind, and the last of them.
#[derive(Default)]
pub(crate) struct Flood {
    count: u32,
    /// Whether these lines are also sentences, each of which has to be read as such.
    pub is_sentence: bool,
    /// The number and the text of the latest line.
    pub number: u32,
    pub text: String,
}

impl Floods {
    pub(crate) fn of(&mut self, text: &str) -> &mut Flood {
        self.shape.clear();
        self.shape.extend(text.bytes().map(|byte| if byte.is_ascii_hexdigit() { 0 } else { byte }));
        if self.kinds.len() >= MOST_SHAPES {
            self.kinds.clear();
        }
        let kind = self.kinds.entry(FxBuildHasher.hash_one(&self.shape)).or_insert_with(|| {
            let mut hasher = FxHasher::default();
            self.shape.iter().filter(|byte| **byte != 0).for_each(|byte| hasher.write_u8(*byte));
            hasher.finish()
        });
        self.by_kind.entry(*kind).or_default()
    }

    pub(crate) fn is_full(&self) -> bool {
        self.by_kind.len() >= MOST_KINDS
    }

    /// Begins anew, and returns the lines that were put aside, in their order.
    pub(crate) fn take(&mut self) -> Vec<Flood> {
        let floods = std::mem::take(&mut self.by_kind).into_values();
        let mut aside = Vec::from_iter(floods.filter(|flood| flood.count > READ_AT_ONCE));
        aside.sort_cold_by_key(|flood| flood.number);
        aside
    }
}

impl Flood {
    pub(crate) fn has_begun(&self) -> bool {
        self.count >= READ_AT_ONCE
    }

    /// Counts a line, and returns whether it was put aside.
    pub(crate) fn swallows(&mut self, number: u32, text: &str) -> bool {
        let has_begun = self.has_begun();
        self.count = self.count.saturating_add(1);
        if has_begun {
            self.number = number;
            text.clone_into(&mut self.text);
        }
        has_begun
    }
}
