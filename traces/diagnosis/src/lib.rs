//! Makes the report on the logs of a cluster: the verdict, the seeded bugs that explain a refused line, and the
//! account of leaders and elections.
//!
//! [`check`] takes the files that the crate `conformance` has [found](conformance::Found), and returns a
//! [`ClusterReport`] for each format and cluster in them. `conformance` does all that happens for each line: reading,
//! and passes of a model over the lines. This crate runs once for a report or for an election, so a first build need
//! not optimise it. It knows no format and no protocol: it sees only [`conformance::Listed`] and [`conformance::Pass`].
//!
//! # In reading order
//!
//! 1. `report.rs` has the result, whose JSON is that of `validate --protocol`. `check.rs` leads through the rest.
//! 2. `passes.rs` finds the pass of the correct model that explains the most lines.
//! 3. `verdict.rs` decides whether the line at which this pass ends is refused, or whether the logs may lack something.
//! 4. `suspects.rs` repeats the pass from the first line with each seeded bug, because a crash can hide a cause long
//!    before a line shows it.
//! 5. `commits.rs` ties the versions that clients saw to lines. `excerpt.rs` and `refused_state.rs` collect the lines
//!    and states for the explorer.
//! 6. `account/` tells of leaders and elections. It has no part in the verdict.
//!
//! # Invariants
//!
//! The tests are in `traces/conformance/tests`, because they need both crates.
//!
//! - No missing, repeated or rearranged lines or files get healthy stock servers refused: `incomplete_logs.rs` and
//!   `incomplete_disks.rs`.
//! - The account of a part of the logs claims nothing that the account of all logs contradicts: `subsets.rs`.
//! - Logs with an alarm never conform: `troubles.rs`.
//! - No stop accuses a healthy cluster, and a refusal outlasts each later stop: `stops.rs`.

mod account;
mod check;
mod commits;
mod excerpt;
mod passes;
mod refused_state;
mod report;
mod suspects;
mod verdict;

pub use account::{
    Account, Cause, Clue, Election, ElectionOutcome, Lane, Moment, Pattern, Period, RoleChange,
};
pub use check::{Options, check};
pub use report::{
    ClusterReport, Commit, Coverage, Excerpt, Exposed, Knowledge, Refusal, ServerReport, ShownLine,
    ShownMessage, Snapshot, Suspect, Verdict,
};
