//! Holds the logs of real servers against the models that `quorate check` explores.
//!
//! [`Listed::find`] recognises logs, and [`Listed::judge`] returns a [`Report`]: whether steps of the model explain
//! every line, and otherwise the first line that no step explains, with the seeded bugs that do explain it. A protocol
//! takes part by implementing [`Protocol`]; [`PROTOCOLS`] lists those that come with Quorate.
//!
//! # The passes
//!
//! 1. **Reading.** A reader in `formats/` turns each line into the protocol's `Line`, in which any field may be
//!    missing. `spool.rs` keeps the lines of each server in a temporary file, so memory hardly grows with the logs.
//!    Only the sentences of stock servers are sorted in memory, by `text_logs/`.
//! 2. **The survey** finds out which kinds of events the logs show, where they begin, and who the first members are.
//! 3. **Explaining.** `schedule.rs` needs no clock. A message that was said can arrive at any later time, so each
//!    server goes on until it needs a message that nobody has said yet. A line is refused only when no server can go
//!    on.
//! 4. **Diagnosis.** After a refusal, `judge.rs` repeats the third pass from the first line with each seeded bug,
//!    because a crash can hide a cause long before a line shows it.
//!
//! A reader also says what its logs may lack, and may find a contradiction that no gap explains (`evidence.rs`). A line
//! without a step is refused only if no gap is possible. `account/` tells of leaders and elections, whatever the verdict.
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
//! # Tests
//!
//! **Invariant:** the kernel is safe. Each protocol's `tests.rs` explores it in small scopes, with every step and every
//! weaker message. No property breaks there, and most seeded bugs break one.
//!
//! **Invariant:** each path of a correct model conforms, and a counterexample to a seeded bug that logs can show is
//! refused. Tested by `traces/conformance/tests/model_runs.rs`.
//!
//! **Invariant:** clusters on TiKV's crate conform, in any order of their logs, and an injected mistake is refused at
//! the first line that shows it. Tested by `seeded_runs.rs`. `mutated_logs.rs` changes single fields, and compares the
//! verdict with that of a simple monitor.
//!
//! **Invariant:** no missing, repeated or rearranged lines or files get healthy stock servers refused. Tested by
//! `incomplete_logs.rs` and `incomplete_disks.rs`.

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
