//! Holds the logs of real servers against the models that `quorate check` explores.
//!
//! [`Listed::find`] recognises logs, and [`Listed::judge`] returns a [`Report`]: whether steps of the model explain
//! every line, and otherwise the first line that no step explains, with the seeded bugs that do explain it. A protocol
//! takes part by implementing [`Protocol`]; [`PROTOCOLS`] lists those that come with Quorate.

mod census;
mod digests;
mod error;
mod event_lines;
pub mod fields;
mod files;
mod judge;
mod log_tree;
mod logs;
mod observers;
mod protocol;
mod protocols;
mod ranks;
mod registry;
mod report;
mod schedule;
mod search;
mod servers;
#[cfg(test)]
mod small_scopes;
mod spool;

pub use error::Error;
pub use files::File;
pub use logs::{Format, Logs, Mistake, Stop, Versions};
pub use protocol::{Mismatch, Passage, Protocol, Run, Setup, Stage, Usage};
pub use protocols::PROTOCOLS;
pub use registry::{Found, Listed, Options};
pub use report::{
    Action, Commit, Coverage, Excerpt, Exposed, Knowledge, Location, NearStep, Refusal, Report,
    ServerReport, ShownLine, ShownMessage, Snapshot, Suspect, UncheckedFields, Verdict,
};
pub use search::Flaws;
pub use servers::{Names, Server, Servers, subject};
pub use spool::Place;
