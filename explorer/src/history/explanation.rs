//! The reason for a violation in a recording: one sentence, and the operations that it names.

use consistency::judge::{Answer, Judgement};
use explanations::ShortReason;
use history::History;
use serde::Serialize;

use super::Words;

/// Largest number of operations that a row of an explanation lists. These are the last ones. The page of a large
/// recording must have all of them.
const MOST_IN_A_ROW: usize = 1_000;

/// The reason for a violation: one sentence, and the operations that it names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Explanation {
    /// The sentence, as `validate` prints it.
    pub sentence: String,
    /// Whether the core has too many operations to be read, so that the page marks those in `rows` instead.
    pub is_folded: bool,
    /// The operations that the sentence names. The last row is the operation that cannot be ordered.
    pub rows: Vec<ExplanationRow>,
    /// The dependencies between transactions that form a cycle; empty for all other violations.
    pub cycle: Vec<Arrow>,
}

/// A dependency between two transactions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Arrow {
    /// Index in the recording of the transaction that has to come first.
    pub from: u32,
    /// Index of the other transaction.
    pub to: u32,
    /// `ww`, `wr`, `rw`, `session` or `real-time`.
    pub kind: &'static str,
    /// Name of the key that both transactions access; `None` for an order in time.
    pub key: Option<String>,
}

/// One operation, or several that play one role in an [`Explanation`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ExplanationRow {
    /// Indices of the operations in the recording; only the last ones, if there are many.
    pub operations: Vec<u32>,
    /// Describes several operations, as in `37 operations that wrote 1`, or the steps that matter of a transaction.
    pub summary: Option<String>,
    /// Words by which the sentence names a single operation.
    pub name: Option<String>,
}

impl Explanation {
    pub(crate) fn of(
        history: &History,
        judgement: &Judgement,
        short: Option<&ShortReason>,
        words: &Words,
    ) -> Option<Explanation> {
        let reason = short
            .cloned()
            .or_else(|| explanations::summary(judgement, history, words.operation))?;
        let row = |row: explanations::Row| ExplanationRow {
            operations: row.operations[row.operations.len().saturating_sub(MOST_IN_A_ROW)..]
                .to_vec(),
            summary: row.summary,
            name: row.name,
        };
        let is_core = matches!(judgement.answer, Answer::NotLinearizable(_));
        Some(Explanation {
            sentence: reason.sentence,
            is_folded: is_core && short.is_some(),
            rows: reason.rows.into_iter().map(row).collect(),
            cycle: Vec::new(),
        })
    }

    /// Returns the index of the operation that cannot be ordered.
    pub(super) fn unordered(&self) -> Option<u32> {
        self.rows.last()?.operations.last().copied()
    }
}
