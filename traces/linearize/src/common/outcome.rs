//! The result of an engine for a part of a history.

use crate::common::budget::Reason;

/// The verdict on operations that are checked together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The operations are linearizable in this order. Numbers are indices in the history.
    Linearizable(Vec<u32>),
    /// No order exists. These operations are probably enough to show it, but nothing relies on that.
    Violation(Vec<u32>),
    /// A limit was reached before there was a verdict.
    Unknown(Reason),
}
