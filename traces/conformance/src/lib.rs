//! Trace validation: reads the logs of real servers, and finds the steps of a model that explain their lines. The models
//! are those that `quorate check` explores.
//!
//! [`Found`] recognises and reads logs, [`Listed::survey`] prepares them, and a [`Pass`] explains as many lines as it
//! can. [`PROTOCOLS`] lists the protocols. This crate has what runs for each line. It gives no verdict, and knows no
//! history of clients: the crate `diagnosis` runs the passes, and makes the report.
//!
//! # In reading order
//!
//! 1. **Finding.** `found.rs` gives each file of `input/` its [`Format`].
//! 2. **Reading.** A reader in a protocol's `formats/` turns each line into the protocol's `Line`, in which any field
//!    may be missing, and adds it to the [`Logs`]. `lines/spool.rs` keeps the lines of each server in a temporary file,
//!    so memory hardly grows with the logs. `event_lines/` has the syntax of Quorate's own lines. Only the sentences of
//!    stock servers are sorted in memory, by `text_logs/`.
//! 3. **The survey** (`validation/case.rs`) finds out which kinds of events the logs show, where they begin, and who the
//!    first members are.
//! 4. **A pass** (`validation/schedule.rs`) needs no clock. A message that was said can arrive at any later time, so
//!    each server goes on until it needs a message that nobody has said yet. The pass ends when no server can go on.
//! 5. `protocols/` has a folder for each protocol, which implements the traits of `validation/protocol.rs`. `cluster/`
//!    has the servers and logs that they share.
//!
//! A stock server is a `Dialect`: tables that translate its sentences into [observations](observed) about roles and
//! votes, and its alarms and errors into *troubles*.
//!
//! A reader also says what its logs may lack ([`Gaps`]), and may find a [`Contradiction`] that no gap explains.
//!
//! # The kernel and the search
//!
//! Only the **kernel** of a protocol, and the meaning of a line in `goal.rs`, can accept a step.
//!
//! - The kernel runs the handlers of the model, through `single_step.rs` of each model. Terms and indices are bytes
//!   there. A handler only compares them, so `ranks.rs` replaces each by its rank among the few that occur in one step.
//! - A message may be delivered if its sender has said it, or a stronger one: a longer log, a higher acknowledgement,
//!   or a higher commit index.
//! - A promise counts as said only when the disk backs it, and a restart may lose everything else.
//! - All logs form one tree (`log_tree.rs`), so a state has a fixed size. The members are derived from the entries in
//!   this tree, and `digests.rs` compares their payloads.
//! - The kernel allows a few steps that the model lacks and real servers take, such as stepping down.
//!
//! The **search** (`search.rs`, and `proposals.rs` and `help.rs` of each protocol) proposes up to ten hidden steps
//! between two lines. Depending on the protocol, it keeps 1 to 16 possible states of a server. A mistake in the
//! search can refuse a good log, but cannot accept a bad one.
//!
//! # Invariants
//!
//! The kernel is safe. Each protocol's `tests.rs` explores it in small scopes, with every step and every
//! weaker message. No property breaks there, and most seeded bugs break one.
//!
//! Each path of a correct model conforms, and a counterexample to a seeded bug that logs can show is
//! refused. Tested by `traces/conformance/tests/model_runs.rs`.
//!
//! Clusters on TiKV's crate conform, in any order of their logs, and an injected bug is refused at
//! the first line that shows it. Tested by `seeded_runs.rs`. `mutated_logs.rs` changes single fields, and compares the
//! verdict with that of a simple monitor.

mod census;
mod cluster;
mod error;
mod event_lines;
mod found;
mod input;
mod lines;
mod logs;
mod protocols;
mod text_logs;
mod validation;

pub use census::UncheckedFields;
pub use cluster::servers::{Names, Server, Servers, subject};
pub use error::Error;
pub use found::{Found, Reading};
pub use input::copies::MIXED as MIXED_RUNS;
pub use input::files::File;
pub use lines::evidence::{Contradiction, Cuts, Gaps};
pub use lines::location::Location;
pub use lines::quote::Quote;
pub use lines::spool::Place;
pub use logs::{Format, Logs, ServerLog, Stop, Versions};
pub use protocols::{PROTOCOLS, alarm_in};
pub use text_logs::crash_in;
pub use validation::case::{Case, Listed};
pub use validation::protocol::{Action, Mismatch, NearStep, Passage, Setup, Usage};
pub use validation::schedule::{Blocked, Order, Pass};
pub use validation::search::Flaws;

/// What servers say about elections and troubles, in the same terms for all protocols and products.
pub mod observed {
    pub use crate::cluster::log_tree::{Index, Term};
    pub use crate::event_lines::virtual_times::add_virtual_times;
    pub use crate::input::timestamps::{SECOND, Slack, Time, text as time_as_text};
    pub use crate::lines::glossary::{Glossary, Id};
    pub use crate::lines::observation::{Answer, End, Kind, Observation, Role};
    pub use crate::lines::observed_cluster::{Cluster, Labels, Setting};
    pub use crate::lines::trouble::{Owner, Problem, Trouble, Troubles, Weight};
}
