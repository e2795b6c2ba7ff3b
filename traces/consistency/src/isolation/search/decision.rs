//! The answer of a search.

/// The answer for one level.
#[derive(Debug)]
pub(in crate::isolation) enum Decision {
    /// An order of the nodes of the graph that keeps the level.
    Order(Vec<u32>),
    /// The certain dependencies have a cycle.
    Cycle,
    /// No order of the versions is possible. The indices in the history of transactions that suffice to show this.
    Impossible(Vec<u32>),
    /// The answer depends on which of several equal values a read has seen.
    Ambiguous,
}
