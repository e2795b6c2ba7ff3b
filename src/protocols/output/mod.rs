//! The reports of the commands for protocols.

pub(crate) mod check;
pub(crate) mod check_outcome;
pub(crate) mod compare;
pub(crate) mod counterexample;
pub(crate) mod json;
pub(crate) mod list;
pub(crate) mod liveness;
pub(crate) mod measure;
pub(crate) mod simulate;
