//! Checks the guarantees of a store that numbers all its changes with one counter, as the page "etcd API guarantees"
//! states them. Not part of the supported API.
//!
//! The revisions give the order, so no search is needed: after sorting, the time is linear. A finding rests only on
//! what clients have received. A missing answer, client or watch can hide a violation, but causes none, unless
//! a missing write has the key and the value of a recorded one.

mod findings;
mod revisions;
mod watches;

use findings::Findings;
pub use findings::{Finding, Guarantee, Row};
use revisions::Changes;
use traces::History;

/// The verdicts on the guarantees.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct Report {
    /// The guarantees that the recording has put to a test, and that it keeps.
    pub kept: Vec<Guarantee>,
    /// An example for each guarantee that is broken. Later ones can be consequences of earlier ones.
    pub findings: Vec<Finding>,
}

/// Checks all guarantees. The report is empty if the recording has no revisions, or no clock.
#[must_use]
pub fn check(history: &History) -> Report {
    if history.annotations.has_no_clock {
        return Report::default();
    }
    let (recorded, mut findings) = (&*history.annotations.revisions, Findings::new(history));
    let changes = Changes::collect(recorded, &mut findings);
    changes.check_repeats(history, &mut findings);
    revisions::check_increasing(recorded, &mut findings);
    changes.check_reads(recorded, &mut findings);
    watches::check(history, &changes, &mut findings);
    let (kept, findings) = findings.finish();
    Report { kept, findings }
}
