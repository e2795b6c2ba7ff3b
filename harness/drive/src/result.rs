//! The result of driving servers: the verdict, and how much was asked and compared.

use std::collections::BTreeMap;
use std::time::Duration;

use checker::Verdict;
use checker::search::Cut;
use serde::Serialize;

use crate::failure::Failure;
use crate::interface::Error;
use crate::suggestions::Suggestions;
use crate::tally::Tally;

/// Result of [`drive`](crate::drive) or [`replay`](crate::replay).
#[derive(Debug, Default)]
pub struct DriveResult {
    /// Number of questions in the scope, up to the names of servers and without stale messages.
    pub questions: u64,
    /// For each kind of event, the number of its questions that were never asked.
    pub unreached: BTreeMap<String, u64>,
    /// Number of the scope's questions that were asked.
    pub asked: u64,
    /// Paths that were planned to ask all questions.
    pub paths: Paths,
    /// Random walks behind these paths.
    pub walks: Paths,
    /// For each kind of message, the number of paths and walks that needed such a message in vain.
    pub never_sent: BTreeMap<String, u64>,
    /// Number of deliveries of messages that the model's search had taken away or left in flight.
    pub stale_deliveries: u64,
    /// Number of timeouts, choices and commands that the model ignores; see
    /// [`Options::thorough`](crate::Options::thorough).
    pub ignored_events: u64,
    /// Counts of what was compared, without the runs that shorten or repeat a failure.
    pub tally: Tally,
    /// The first difference that no rule allows.
    pub failure: Option<Failure>,
    /// Rules that would allow all differences, if [`Options::suggest`](crate::Options::suggest) is set.
    pub suggestions: Suggestions,
    /// Error that ended a run for suggestions after it had found a difference.
    pub broken: Option<Error>,
    /// Limit or interrupt that ended the run before all planned paths and walks were driven.
    pub cut: Option<Cut>,
    /// Time from the beginning to the first question.
    pub planning: Duration,
    /// Time spent waiting for the adapter.
    pub waiting: Duration,
}

impl DriveResult {
    /// Returns [`Verdict::Holds`] if the servers did the same as the model, in every question of the scope.
    pub fn verdict(&self) -> Verdict {
        let is_complete = self.cut.is_none()
            && self.asked == self.questions
            && self.paths.ended_early + self.walks.ended_early == 0
            && self.tally.unjudged().is_empty()
            && self.tally.doubt().is_none();
        match (&self.failure, is_complete) {
            (Some(_), _) => Verdict::Violated,
            (None, true) => Verdict::Holds,
            (None, false) => Verdict::Inconclusive,
        }
    }
}

/// Counts of paths, by how they ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Paths {
    /// Paths that were driven to their end without a difference.
    pub same: u64,
    /// Paths with a difference that no rule allows.
    pub differing: u64,
    /// Paths without a difference that ended at a message which the servers had never sent, or at a rule `stop`.
    pub ended_early: u64,
    /// Number of questions on all these paths, without `begin`.
    pub steps: u64,
}

impl Paths {
    /// Returns the number of all paths.
    pub fn count(&self) -> u64 {
        self.same + self.differing + self.ended_early
    }

    /// Counts a path, given the number of its questions with `begin`.
    pub(crate) fn add(&mut self, questions: usize, differs: bool, ended_early: bool) {
        self.steps += questions as u64 - 1;
        match (differs, ended_early) {
            (true, _) => self.differing += 1,
            (false, true) => self.ended_early += 1,
            (false, false) => self.same += 1,
        }
    }
}
