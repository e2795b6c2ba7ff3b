//! The graph of all states of a system, with the [questions](crate::system::QuestionKeys) that each event asks of the
//! actors.
//!
//! States count as one if they differ only in the history, which no handler reads, or in the names of interchangeable
//! actors. An edge therefore stores no event. [`Follow`] finds events for a path of edges.

use std::ops::Range;

use crate::fingerprint::Fingerprint;
use crate::search::common::error::SearchError;
use crate::search::common::report::Cut;

/// The states of a system and the events between them. State 0 is the initial state, and states are numbered in the
/// order of a breadth-first search.
#[derive(Debug, Default)]
pub struct QuestionGraph {
    /// For each state, the index of its first edge, and finally the number of edges.
    pub(crate) first: Vec<u32>,
    pub(crate) edges: Vec<Edge>,
    pub(crate) labels: Vec<Vec<u32>>,
    pub(crate) questions: Vec<Question>,
}

/// An event between two states of a [`QuestionGraph`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct Edge {
    /// Number of the state after the event.
    pub to: u32,
    /// Index in [`QuestionGraph::labels`].
    pub label: u32,
}

/// A local state of an actor together with an event that happens to this actor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Question {
    /// The key from [`QuestionKeys::key`](crate::system::QuestionKeys::key).
    pub key: Fingerprint,
    /// Whether events do not ask this question, but remove its message from the network, because the message is
    /// obsolete or a bound forbids its delivery. The message would not change the receiver's state. If other events do
    /// ask the question, the graph has it a second time, with the same key.
    pub is_stale: bool,
}

impl QuestionGraph {
    /// Returns the number of states.
    pub fn states(&self) -> usize {
        self.first.len().saturating_sub(1)
    }

    /// Returns all edges.
    pub fn edges(&self) -> &[Edge] {
        &self.edges
    }

    /// Returns the indices of the edges that begin in a state.
    pub fn edges_from(&self, state: u32) -> Range<u32> {
        self.first[state as usize]..self.first[state as usize + 1]
    }

    /// Returns the state in which the edge with this index begins.
    pub fn origin(&self, edge: u32) -> u32 {
        self.first.partition_point(|first| *first <= edge) as u32 - 1
    }

    /// Returns the labels of edges. A label has the indices of the questions that an event asks or makes stale.
    pub fn labels(&self) -> &[Vec<u32>] {
        &self.labels
    }

    /// Returns all questions.
    pub fn questions(&self) -> &[Question] {
        &self.questions
    }
}

/// Function that returns events for a path from the initial state, given the indices of its edges and a seed. The
/// seed chooses among events that differ only in the names of interchangeable actors; 0 always chooses the first.
pub type Follow<'a, E> = dyn FnMut(&[u32], u64) -> Result<Vec<E>, SearchError> + 'a;

/// Function that uses a graph while the events of its paths, of the type `E`, can still be found.
pub type GraphWork<'a, E> = dyn FnMut(&QuestionGraph, &mut Follow<'_, E>) + 'a;

/// Reason why there is no [`QuestionGraph`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum GraphError {
    /// The model panicked.
    #[error(transparent)]
    Search(#[from] SearchError),
    /// The system cannot be represented as rows of numbers, or its graph needs larger indices.
    #[error("the scope has more than 61 actors, 64 properties or four billion events")]
    TooLarge,
    /// A limit was reached, or the search was interrupted.
    #[error("the exploration ended early: {0}")]
    Cut(Cut),
}
