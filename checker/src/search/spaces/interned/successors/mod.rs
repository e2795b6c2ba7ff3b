//! Computes the successors of rows, and the path back to an initial one.

pub(crate) mod atomic_rounds;
pub(crate) mod candidate_successors;
pub(crate) mod canonical_key;
pub(crate) mod expand;
pub(crate) mod possible_moves;
pub(crate) mod retrace;
pub(crate) mod successor;
