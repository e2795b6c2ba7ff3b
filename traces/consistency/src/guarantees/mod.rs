//! Checks the guarantees of a store that numbers all its changes with one counter, as the page "etcd API guarantees"
//! states them.
//!
//! The revisions give the order, so no search is needed: after sorting, the time is linear. A finding rests only on
//! what clients have received. A missing answer, client or watch can hide a violation, but causes none, unless
//! a missing write has the key and the value of a recorded one.
//!
//! The tables are B-trees, which grow in small steps. A sort, or a hash table that doubles, could not be stopped at a
//! limit of time or memory.

mod findings;
mod revisions;
mod watches;

use base::pace::Pace;
use findings::Findings;
pub use findings::{Finding, Guarantee, Row};
use history::History;
use history::guesses::{Check, Guesses, Judged};
use history::revisions::Counter;
use revisions::Changes;

/// The verdicts on the guarantees.
#[derive(Debug, Clone, Default)]
pub struct GuaranteeReport {
    /// The guarantees that the recording has put to a test, and that it keeps.
    pub kept: Vec<Guarantee>,
    /// An example for each guarantee that is broken. Later ones can be consequences of earlier ones.
    pub findings: Vec<Finding>,
    /// The guarantees that apply to such a recording, but that nothing in it has put to a test, each with the reason.
    pub untested: Vec<(Guarantee, &'static str)>,
}

/// Checks all guarantees. The report is empty if the recording has neither revisions nor watches.
#[must_use]
pub fn check(history: &History) -> GuaranteeReport {
    check_until(history, &|| false).unwrap_or_default()
}

/// Like [`check`], but asks `stop` about once in a millisecond, and returns `None` as soon as it says so.
#[must_use]
pub fn check_until(history: &History, stop: &dyn Fn() -> bool) -> Option<GuaranteeReport> {
    let mut untested = applicable(history);
    if history.has_no_clock {
        untested.iter_mut().for_each(|(_, reason)| *reason = "the recording has no clock");
        return Some(GuaranteeReport { untested, ..GuaranteeReport::default() });
    }
    let (recorded, mut findings) = (&*history.revisions, Findings::new(history));
    let pace = Pace::new(stop);
    revisions::check_increasing(recorded, &pace, &mut findings);
    let changes = Changes::collect(history, &pace, &mut findings);
    changes.check_repeats(history, &pace, &mut findings);
    changes.check_reads(recorded, &pace, &mut findings);
    watches::check(history, &changes, &pace, &mut findings);
    untested.retain(|(guarantee, _)| !findings.is_tested(*guarantee));
    let (kept, findings) = findings.finish();
    (!pace.is_stopped()).then_some(GuaranteeReport { kept, findings, untested })
}

/// Puts a history in doubt, and takes its revisions away, if it breaks a guarantee only as it was read. Another reading
/// counts if it keeps the guarantees and passes `check`.
pub fn question(history: &mut History, check: Check<'_>, stop: &dyn Fn() -> bool) {
    if applicable(history).is_empty() {
        return;
    }
    let are_kept = |history: &History| Some(check_until(history, stop)?.findings.is_empty());
    let both = |other| if are_kept(&other)? { check(other) } else { Some(false) };
    let doubt = Some(Guesses::of(Judged::new(history, history.conventions, None, false)))
        .filter(|guesses| !guesses.is_empty() && are_kept(history) != Some(true))
        .and_then(|guesses| guesses.why_inconclusive(&both));
    if doubt.is_some() {
        history.why_inconclusive = doubt;
        history.revisions = Default::default();
    }
}

/// Returns the guarantees that apply to a recording, each with what the recording lacks if it does not test it.
fn applicable(history: &History) -> Vec<(Guarantee, &'static str)> {
    let recorded = &history.revisions;
    let mut all = Vec::new();
    if !recorded.answers.is_empty() {
        all.push((Guarantee::UniqueRevisions, "fewer than two writes have a version"));
        all.push((Guarantee::IncreasingRevisions, "no write or current read follows an answer"));
        if recorded.counter == Counter::Revision {
            all.push((Guarantee::ConsistentReads, "no read has both a version and a revision"));
        }
    }
    if !recorded.watches.is_empty() {
        let has_writes = recorded.answers.iter().any(|answer| !answer.changes.is_empty());
        let or_no_writes = |reason| if has_writes { reason } else { "no write has a revision" };
        let too_short = "no watch has two events";
        all.extend([
            (Guarantee::Unique, too_short),
            (Guarantee::Ordered, too_short),
            (Guarantee::Atomic, or_no_writes("no watch has two events of one revision")),
            (Guarantee::Reliable, or_no_writes("no watch goes on to a known change")),
            (Guarantee::Resumable, or_no_writes("no watch resumes at a known change")),
            (Guarantee::Bookmarkable, or_no_writes("no progress notification covers a change")),
        ]);
    }
    all
}
