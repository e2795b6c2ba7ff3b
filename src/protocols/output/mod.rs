//! The text that several commands print.

pub(crate) mod counterexample;
pub(crate) mod instance;
pub(crate) mod real_code;
