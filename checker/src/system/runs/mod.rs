//! Ways to execute a system outside of a search: to quiescence, step by step, or with a clock.

pub(crate) mod question_keys;
pub(crate) mod quiescence;
pub(crate) mod run_without_faults;
pub(crate) mod single_steps;
pub(crate) mod timed_simulation;
