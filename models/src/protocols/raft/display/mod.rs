//! Pictures of states, and sentences that explain counterexamples and examples.

pub(crate) mod example_explanations;
pub(crate) mod picture;
pub(crate) mod violation_explanations;
