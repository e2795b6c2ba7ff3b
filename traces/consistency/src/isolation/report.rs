//! The verdicts on a history of transactions.

use std::collections::HashSet;
use std::time::Duration;

use history::{History, Key, Value};

use super::finding::Finding;
use super::level::Level;
use super::words::Words;
use linearize::Reason;

/// Whether a history keeps a level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Some order of the versions has no anomaly that the level forbids.
    Kept,
    /// Every order of the versions has one.
    Broken,
    /// Neither was shown.
    Unknown(Undecided),
}

impl Verdict {
    /// Whether the history is free of violations, if that was decided. It need not prove anything.
    pub fn is_explained(self) -> Option<bool> {
        match self {
            Verdict::Kept | Verdict::Unknown(Undecided::NothingInferred | Undecided::Weakened) => {
                Some(true)
            }
            Verdict::Broken => Some(false),
            Verdict::Unknown(_) => None,
        }
    }

    /// Returns `kept`, `broken` or `unknown`.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Kept => "kept",
            Verdict::Broken => "broken",
            Verdict::Unknown(_) => "unknown",
        }
    }

    /// Returns the reason for an unknown verdict on a history: a name for programs, and a text for people.
    pub fn reason(self, history: &History) -> Option<(&'static str, String)> {
        let Verdict::Unknown(why) = self else { return None };
        let (name, text) = match why {
            Undecided::Limit(Reason::Interrupt) => ("interrupt", "judging was interrupted"),
            Undecided::Limit(Reason::Steps) => (
                "steps",
                "the search for an order of the writes was cut short; a limit on time replaces its limit on steps",
            ),
            Undecided::Limit(limit) => {
                return Some((limit.name(), format!("the {} limit was reached", limit.name())));
            }
            Undecided::NothingInferred => (
                "nothing-inferred",
                "no transaction read a key that another one changed; the recording proves nothing",
            ),
            Undecided::AmbiguousList(key) => {
                let key = Words(history).named_key(key);
                return Some((
                    "ambiguous",
                    format!(
                        "a value was appended twice to {key}, so that reads do not show the order of its appends"
                    ),
                ));
            }
            Undecided::NoClock => {
                ("no-clock", "the recording has no clock, so real time cannot be checked")
            }
            Undecided::RepeatedValues => (
                "ambiguous",
                "monotonic atomic view, read atomic and causal depend on the source of a value that was written twice, \
                 or may also be the initial one",
            ),
            Undecided::NotAsked => (
                "not-asked",
                "they were not asked for, and need more time; --explain-time 1min checks them",
            ),
            Undecided::Weakened => (
                "weakened",
                "no anomaly was found, but some writes could only be judged approximately",
            ),
            Undecided::Doubt => history
                .why_inconclusive
                .as_ref()
                .map(|doubt| (doubt.name, doubt.message.as_str()))?,
            Undecided::WrongOrder => {
                ("error", "the search returned an order that does not explain the recording")
            }
        };
        Some((name, text.to_owned()))
    }
}

/// The reason why a level has no verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Undecided {
    /// A limit was reached.
    Limit(Reason),
    /// No transaction has read a key that another one has changed.
    NothingInferred,
    /// A value was appended twice to this list, and no anomaly was found in the other keys.
    AmbiguousList(Key),
    /// No anomaly was found, but some writes could only be judged approximately.
    Weakened,
    /// The recording may be incomplete; see [`history::History::why_inconclusive`].
    Doubt,
    /// The search has returned an order that does not explain the history. This is a bug.
    WrongOrder,
    /// The level needs real time, but the history has no clock.
    NoClock,
    /// The verdict depends on which of several equal values a read has seen.
    RepeatedValues,
    /// Another level was asked for, and this one needs more than the usual time.
    NotAsked,
}

/// The verdicts on a history of transactions.
#[derive(Clone, Debug)]
pub struct IsolationReport {
    /// The verdict for each level, in the order of [`Level::all`].
    pub verdicts: Vec<(Level, Verdict)>,
    /// An example of each anomaly that was found, sorted by the weakest level that it breaks. Each broken level has at
    /// least one, but a history can have further anomalies.
    pub findings: Vec<Finding>,
    /// The indices of the transactions that took effect, in the order of their commits, for the level that was asked
    /// for. `None` unless the level is kept, and is snapshot isolation or stronger.
    pub order: Option<Vec<u32>>,
    /// Number of keys that are written as registers.
    pub registers: usize,
    /// Number of keys that are lists.
    pub lists: usize,
    /// Number of transactions of unknown outcome that must have committed, because a read has seen their effect.
    pub proved_by_reads: usize,
    /// Values of registers that were read and never written, including the initial one. At most two.
    pub unwritten: Vec<Value>,
    /// Time of the judging.
    pub elapsed: Duration,
}

impl IsolationReport {
    /// Returns the verdict for one level.
    pub fn verdict(&self, level: Level) -> Verdict {
        let found = self.verdicts.iter().find(|(other, _)| *other == level);
        found.map_or(Verdict::Unknown(Undecided::NothingInferred), |(_, verdict)| *verdict)
    }

    /// Returns the finding to tell first about `level`: the first that breaks it, or else the first of all.
    pub fn main_finding(&self, level: Level) -> Option<&Finding> {
        self.findings.iter().find(|finding| level.implies(finding.level)).or(self.findings.first())
    }

    /// Returns the findings to tell after the main one. A name is told once for each level: a lost update, for example,
    /// is also a cycle.
    pub fn further_findings(&self, level: Level) -> Vec<&Finding> {
        let (main, mut named) = (self.main_finding(level), HashSet::new());
        let is_new = |one: &&Finding| {
            one.common_name.is_none() || named.insert((one.common_name, one.level))
        };
        self.findings.iter().filter(is_new).filter(|other| Some(*other) != main).collect()
    }

    /// Returns the kept levels that no other kept level implies.
    pub fn strongest_kept(&self) -> Vec<Level> {
        let kept = Level::distinct().filter(|level| self.verdict(*level) == Verdict::Kept);
        kept.clone()
            .filter(|&level| !kept.clone().any(|other| other != level && other.implies(level)))
            .collect()
    }
}
