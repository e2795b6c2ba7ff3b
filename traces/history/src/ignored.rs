//! The values that readers have passed over, by operation. The module `guesses` finds out whether they matter.

use std::fmt;

use base::spelling::letters;

use crate::Value;

/// Stands for the error of a compare-and-set whose answer does not say whether it succeeded.
pub const UNSTATED: &str = "unstated";

/// The fields and errors of a recording that have no meaning for its reader.
#[derive(Clone, Default)]
pub struct Ignored {
    /// The unknown fields, with their values.
    pub fields: Vec<Field>,
    /// The errors of operations that have failed or are pending.
    pub errors: Column,
    /// Whether the reader has chosen the outcomes of these operations. Otherwise, the recording states them.
    pub are_outcomes_assumed: bool,
    /// Whether failed compare-and-sets are ignored, although neither the user nor the format's own tool says so.
    pub is_failed_cas_assumed: bool,
    /// Whether the order of the lines counts, although the user has not chosen it.
    pub is_order_assumed: bool,
    /// Whether values were derived from other operations on their key, so that only a reader can change keys.
    pub are_values_derived: bool,
    /// The result of a read that finds no value.
    pub absent: Value,
    /// Whether the user has said what the answers of writes mean.
    pub are_puts_explained: bool,
    /// Whether the user has said how values or results are written.
    pub is_encoding_stated: bool,
}

impl Ignored {
    /// Follows operations that have got new indices, or were removed.
    pub fn rearrange(&mut self, place: impl Fn(usize) -> Option<usize>) {
        self.fields.iter_mut().for_each(|field| field.values.rearrange(&place));
        self.errors.rearrange(place);
    }
}

/// Shows nothing, because these values are no part of what the history says.
impl fmt::Debug for Ignored {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Ignored").finish_non_exhaustive()
    }
}

/// A field that the reader does not know.
#[derive(Clone)]
pub struct Field {
    /// Name of the field in the file.
    pub name: String,
    /// Whether the field stands in calls or in answers.
    pub side: Side,
    /// Whether the name shows that the field cannot matter. It then keeps no values.
    pub is_harmless: bool,
    /// Whether the user has said what some values mean for the outcome. Only the others are kept.
    pub is_status: bool,
    /// The value in each operation that has the field.
    pub values: Column,
}

/// The part of an operation in which a field stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Side {
    /// The call.
    Call,
    /// The format has one object for the call and the answer.
    Either,
    /// The answer.
    Answer,
    /// A part of an answer that is known to say nothing about its success.
    Result,
}

/// Texts for some operations. They are only appended, because interning them would slow reading down.
#[derive(Clone, Default)]
pub struct Column {
    text: String,
    /// The index of an operation, and the length of its text.
    cells: Vec<(u32, u32)>,
}

impl Column {
    /// Adds the text of the operation with this index.
    pub fn push(&mut self, operation: u32, text: &str) {
        if let Ok(length) = u32::try_from(text.len()) {
            self.text.push_str(text);
            self.cells.push((operation, length));
        }
    }

    /// Returns the texts with the indices of their operations, in the order in which they were added.
    pub fn cells(&self) -> impl Iterator<Item = (usize, &str)> {
        let mut rest = &*self.text;
        self.cells.iter().map(move |&(operation, length)| {
            let text;
            (text, rest) = rest.split_at(length as usize);
            (operation as usize, text)
        })
    }

    /// Returns a text for each of `count` operations, which is empty where there is none.
    pub fn by_operation(&self, count: usize) -> Vec<&str> {
        let mut texts = vec![""; count];
        for (place, text) in self.cells().filter(|(place, _)| *place < count) {
            texts[place] = text;
        }
        texts
    }

    /// Moves each text to the operation that `place` returns, or removes it.
    pub fn rearrange(&mut self, place: impl Fn(usize) -> Option<usize>) {
        for (old, text) in std::mem::take(self).cells() {
            if let Some(new) = place(old) {
                self.push(new as u32, text);
            }
        }
    }
}

/// Whether a name is that of a measured time or a request's id. Values cannot always show this: latencies of 5, 7 and
/// 5 ms look like two shards.
pub fn is_measure_or_id(name: &str) -> bool {
    const MEASURES: [&str; 3] = ["elapsed", "took", "rtt"];
    const IDS: [&str; 6] = ["requestid", "reqid", "opid", "traceid", "spanid", "clientid"];
    let name = String::from_iter(letters(name).map(char::from));
    name.contains("latency") || MEASURES.iter().chain(&IDS).any(|word| name.starts_with(word))
}

/// Whether a name is that of a time, which may be measured, or be an argument such as the length of a lease.
pub(crate) fn is_time(name: &str) -> bool {
    let name = String::from_iter(letters(name).map(char::from));
    ["duration", "timestamp", "walltime"].iter().any(|word| name.starts_with(word))
}

/// Whether a text is more than what programs write for a field that they have not set.
pub(crate) fn is_set(text: &str) -> bool {
    !matches!(text, "" | "0" | "false" | "null" | "nil" | "[]")
}
