//! Judges histories of transactions: which isolation levels they keep, and which anomalies break the others.
//!
//! The levels are defined by cycles of dependencies between transactions, as in Elle. A history keeps a level if there
//! is an order of the versions of each key, and an outcome for each transaction whose outcome is unknown, with which it
//! has no anomaly that the level forbids. `inference` finds what the reads show, `graph` the dependencies that follow
//! from it, `search` an order of the remaining versions, and `explanation` the argument. `replay` verifies each order.

mod any_initial;
mod cycles;
mod explanation;
mod finding;
pub mod generate;
mod graph;
mod inference;
mod level;
mod observed;
mod options;
mod replay;
mod report;
mod search;
mod verdicts;
mod words;

use std::sync::atomic::AtomicBool;

pub use finding::{Anomaly, Dependency, DependencyKind, Finding};
pub use level::{Isolation, Level, Timing};
pub use options::{Assumption, Options};
pub use report::{IsolationReport, Undecided, Verdict};
pub use words::describe;

/// Name of the object in the headers of recordings and in reports.
pub const OBJECT: &str = "transactions";

/// Judges a history of transactions against all levels. Setting `interrupt` ends the work.
pub fn judge(
    history: &history::History,
    options: &Options,
    interrupt: &AtomicBool,
) -> IsolationReport {
    match options.any_initial {
        true => any_initial::judge(history, options, interrupt),
        false => {
            verdicts::judge_from(history, options, &inference::Chosen::new(), interrupt).report
        }
    }
}
