//! The two forms in which a model reaches the engines: with its own types, or with its types erased.

pub(crate) mod erased;
pub(crate) mod stateright_path;
pub(crate) mod typed;
