//! A protocol's system behind an interface that hides its types.

pub(crate) mod coverage;
pub(crate) mod derived;
pub(crate) mod handlers;
pub(crate) mod history_explanation;
pub(crate) mod typed_system;
pub(crate) mod untyped_system;
