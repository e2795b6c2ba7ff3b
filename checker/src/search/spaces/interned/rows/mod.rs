//! Containers for states as rows of numbers.

pub(crate) mod exact_rows;
pub(crate) mod frontier_rows;
pub(crate) mod whole_states;
pub(crate) mod wide_row;
