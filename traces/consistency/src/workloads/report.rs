//! The result of a check that counts.

use std::time::Duration;

use history::{Key, Value};

use super::Options;

/// What a check has found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkloadReport {
    /// The question that was asked.
    pub options: Options,
    /// One entry for each kind of anomaly that occurs, the worst first. Not all of them break the level.
    pub findings: Vec<Finding>,
    /// The first reason why the history cannot pass. A violation counts nevertheless.
    pub undecided: Option<Undecided>,
    /// Number of changes that were acknowledged.
    pub acknowledged: usize,
    /// Number of reads that show the end.
    pub final_reads: usize,
    /// Time that the check took.
    pub elapsed: Duration,
}

/// Whether a history keeps a level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It does.
    Kept,
    /// The first finding breaks it.
    Broken,
    /// The history does not show it.
    Unknown(Undecided),
}

/// A reason why a history without a violation does not pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Undecided {
    /// The history has a [`why_inconclusive`](history::History::why_inconclusive).
    Doubt,
    /// No change was acknowledged.
    NoChange,
    /// This key has no final read; for a queue, nothing has emptied it.
    NoFinalRead(Option<Key>),
    /// This final read got no answer, and neither did another one at its node.
    Unanswered(u32),
    /// The clients' last reads differ, the very last one is complete, and none is marked as final.
    LastReadsDiffer,
    /// Elements of a queue are missing, but this removal without an answer and others like it may have taken them.
    PendingRemoval(u32),
    /// The pending changes of a counter have too many different sums.
    TooManySums,
}

/// A kind of thing that a tester wants to know, from the worst to the harmless.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Anomaly {
    /// An acknowledged change is in no final read, or never came out of its queue.
    Lost,
    /// Some final reads have a change, and others lack it.
    Diverged,
    /// A read has a value that nobody had added.
    Unexpected,
    /// The balances of a read have another sum than the bank's total, or one is no number.
    WrongTotal,
    /// A read has a balance below 0.
    NegativeBalance,
    /// An identifier or an element was given out more often than it exists.
    Duplicated,
    /// An element never came out of its queue, but a removal without an answer may have taken it.
    Unreceived,
    /// A read lacked a change that was known before the read began, and that was there in the end.
    Late,
}

impl Anomaly {
    /// Returns the name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Anomaly::Lost => "lost",
            Anomaly::Diverged => "diverged",
            Anomaly::Unexpected => "unexpected",
            Anomaly::WrongTotal => "wrong-total",
            Anomaly::NegativeBalance => "negative-balance",
            Anomaly::Duplicated => "duplicated",
            Anomaly::Unreceived => "unreceived",
            Anomaly::Late => "late",
        }
    }
}

/// All occurrences of one anomaly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The kind.
    pub anomaly: Anomaly,
    /// The occurrences, key by key. Never empty.
    pub items: Vec<Item>,
    /// For [`Anomaly::Diverged`], the final reads that lack something which others have.
    pub lacking: Vec<u32>,
}

/// One element, value or read with an anomaly. Operations are given by their indices in the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item {
    /// The key.
    pub key: Option<Key>,
    /// The element or the value. For a counter it is the count that was read, and for a bank the total or the balance.
    pub value: Value,
    /// The operation that has added the value. For a duplicate, the one that has returned it first.
    pub change: Option<u32>,
    /// The operation whose answer shows the anomaly.
    pub shown_by: u32,
    /// For [`Anomaly::Late`], the time from which the change was known.
    pub since: Option<u64>,
    /// The least and the greatest count or total that would have been right.
    pub expected: Option<(i128, i128)>,
}

impl WorkloadReport {
    pub(super) fn new(options: Options) -> WorkloadReport {
        WorkloadReport {
            options,
            findings: Vec::new(),
            undecided: None,
            acknowledged: 0,
            final_reads: 0,
            elapsed: Duration::ZERO,
        }
    }

    /// Returns the findings that the level forbids.
    pub fn violations(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| self.options.level.forbids(finding.anomaly))
    }

    /// Returns the verdict on the level that was asked for.
    pub fn verdict(&self) -> Verdict {
        match self.violations().next() {
            Some(_) => Verdict::Broken,
            None => self.undecided.map_or(Verdict::Kept, Verdict::Unknown),
        }
    }

    /// Returns the occurrences of an anomaly, if there are any.
    pub fn finding(&self, anomaly: Anomaly) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.anomaly == anomaly)
    }

    pub(super) fn add(&mut self, anomaly: Anomaly, item: Item) {
        self.entry(anomaly).items.push(item);
    }

    /// Returns the finding of this kind. The caller has to give a new one an item.
    pub(super) fn entry(&mut self, anomaly: Anomaly) -> &mut Finding {
        match self.findings.iter().position(|finding| finding.anomaly == anomaly) {
            Some(index) => &mut self.findings[index],
            None => {
                self.findings.push_mut(Finding { anomaly, items: Vec::new(), lacking: Vec::new() })
            }
        }
    }

    pub(super) fn leave(&mut self, reason: Undecided) {
        self.undecided.get_or_insert(reason);
    }

    /// Adds the findings of another key.
    pub(super) fn absorb(&mut self, other: WorkloadReport) {
        for Finding { anomaly, items, lacking } in other.findings {
            let own = self.entry(anomaly);
            own.items.extend(items);
            own.lacking.extend(lacking);
        }
        self.undecided = self.undecided.or(other.undecided);
    }
}
