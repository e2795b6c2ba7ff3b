//! Evidence against a cluster that needs no model: lines that break an invariant by themselves.

use crate::lines::spool::Place;

pub(crate) const ONE_VOTE: &str = "one vote per term";
pub(crate) const TERM_NEVER_DECREASES: &str = "term never decreases";
pub(crate) const ENTRIES_ARE_KEPT: &str = "acknowledged entries are kept";

/// A line that no missing, repeated or rearranged lines could explain.
#[derive(Clone, Debug)]
pub struct Contradiction {
    /// The place of the line.
    pub place: Place,
    /// The line that it contradicts.
    pub earlier: Option<Place>,
    /// Name of the line's server.
    pub server: String,
    /// The invariant that the line breaks.
    pub invariant: &'static str,
    /// The line in a few words.
    pub label: String,
    /// The reason as a sentence.
    pub reason: String,
}

/// Lines that break an invariant unless they are of different runs, or were ascribed to the wrong server.
pub(crate) struct Suspicion {
    pub found: Contradiction,
    /// Whether only missing lines could explain them.
    pub needs_gap: bool,
}

/// What logs may lack, so that the model finds no step although the servers are correct.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Gaps {
    /// Nothing: each server has logged all its steps.
    None,
    /// What the text says, without which no quorum can be counted. A broken invariant still counts.
    Quorums(&'static str),
    /// Any lines or files.
    Lines,
    /// The files may be of different runs, so that not even a contradiction counts.
    Origin,
}

/// What the cuts in compressed files have taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cuts {
    /// Nothing: no file is cut off.
    None,
    /// The end of the one file in which all servers take turns.
    CommonEnd,
    /// Lines that may have come before those that were read.
    AnyLines,
}
