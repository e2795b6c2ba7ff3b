//! The terms that all parts of a search share: the model, options, threads, errors, findings and reports.

pub(crate) mod error;
pub(crate) mod findings;
pub(crate) mod finish_condition;
pub(crate) mod options;
pub(crate) mod path;
pub(crate) mod report;
pub(crate) mod stateright_settings;
pub(crate) mod subject;
pub(crate) mod threads;
pub(crate) mod time_and_memory;
pub(crate) mod untyped_values;
pub(crate) mod watch;
