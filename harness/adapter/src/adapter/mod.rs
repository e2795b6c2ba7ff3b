//! The lines to and from an adapter, as `docs/adapter-format.md` defines them. Nothing here remembers an answer.

pub(crate) mod answer;
pub(crate) mod declaration;
pub(crate) mod effects;
pub(crate) mod in_process;
pub(crate) mod input;
pub(crate) mod mistakes;
pub(crate) mod open_calls;
pub(crate) mod server;
pub(crate) mod shown;
pub(crate) mod verdicts;

/// Reason why a line of a structured logger is refused.
const LOG_LINE: &str = "it is a line of a log, which belongs on standard error";
