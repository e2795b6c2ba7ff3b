//! Trace validation: merges the lines of all servers, and finds the steps of a model that explain them.

pub(crate) mod case;
pub(crate) mod protocol;
pub(crate) mod schedule;
pub(crate) mod search;
#[cfg(test)]
pub(crate) mod small_scopes;
