//! Isolation levels, and which of them imply which.

use std::cmp::Ordering;

use history::History;

/// The isolation that transactions have from each other, whatever their times are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Isolation {
    /// The writes to all keys agree on one order of the transactions.
    ReadUncommitted,
    /// Reads also return only final values of committed transactions, which come earlier in this order.
    ReadCommitted,
    /// Differs from `Serializable` only in reads by a predicate. Histories have no such reads, so that both have the
    /// same verdict.
    RepeatableRead,
    /// Each transaction reads the state at its beginning, and transactions that write one key do not overlap.
    Snapshot,
    /// The transactions have the results that they would have one after the other.
    Serializable,
    /// Once a transaction has read a change of another one, its later reads miss none of that one's changes.
    MonotonicAtomicView,
    /// A transaction sees all changes of another one, or none.
    ReadAtomic,
    /// A transaction that sees another one also sees all that this one has seen.
    Causal,
}

/// Sorts as in [`Isolation::ALL`]. The variants have another order, so that the released ones keep their numbers.
impl Ord for Isolation {
    fn cmp(&self, other: &Isolation) -> Ordering {
        self.row().cmp(&other.row())
    }
}

impl PartialOrd for Isolation {
    fn partial_cmp(&self, other: &Isolation) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Isolation {
    /// All kinds, the weakest first.
    pub const ALL: &[Isolation] = &[
        Isolation::ReadUncommitted,
        Isolation::ReadCommitted,
        Isolation::MonotonicAtomicView,
        Isolation::ReadAtomic,
        Isolation::Causal,
        Isolation::RepeatableRead,
        Isolation::Snapshot,
        Isolation::Serializable,
    ];

    /// Returns a number that is greater for stronger isolation, and equal for kinds with equal verdicts.
    fn strength(self) -> usize {
        if self == Isolation::RepeatableRead { Isolation::Serializable.row() } else { self.row() }
    }

    fn row(self) -> usize {
        Isolation::ALL.iter().take_while(|other| **other != self).count()
    }
}

/// The order of transactions that a level has to keep.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Timing {
    /// Transactions may take effect in any order.
    Any,
    /// A transaction takes effect after those that its process has completed before.
    Sessions,
    /// A transaction takes effect after all that returned before it was called.
    RealTime,
}

impl Timing {
    /// All kinds, the weakest first.
    pub const ALL: &[Timing] = &[Timing::Any, Timing::Sessions, Timing::RealTime];
}

/// An isolation level. Levels are sorted as reports list them: by their timing, and then by their isolation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Level {
    /// The order of transactions that has to be kept.
    pub timing: Timing,
    /// The isolation of transactions from each other.
    pub isolation: Isolation,
}

/// Names of the levels, by their timing and their isolation. They are those of Elle, where it has the level.
const NAMES: [[&str; 8]; 3] = [
    [
        "read-uncommitted",
        "read-committed",
        "monotonic-atomic-view",
        "read-atomic",
        "causal",
        "repeatable-read",
        "snapshot-isolation",
        "serializable",
    ],
    [
        "strong-session-read-uncommitted",
        "strong-session-read-committed",
        "strong-session-monotonic-atomic-view",
        "strong-session-read-atomic",
        "strong-session-causal",
        "strong-session-repeatable-read",
        "strong-session-snapshot-isolation",
        "strong-session-serializable",
    ],
    [
        "strong-read-uncommitted",
        "strong-read-committed",
        "strong-monotonic-atomic-view",
        "strong-read-atomic",
        "strong-causal",
        "strong-repeatable-read",
        "strong-snapshot-isolation",
        "strict-serializable",
    ],
];

impl Level {
    /// The strongest level.
    pub const STRICT_SERIALIZABLE: Level =
        Level { timing: Timing::RealTime, isolation: Isolation::Serializable };

    /// Another name of [`Level::STRICT_SERIALIZABLE`].
    pub const STRONG_SERIALIZABLE: &str = "strong-serializable";

    /// Returns the strongest level that a history can show. Without a clock, this is a level without real time.
    pub fn strongest_for(history: &History) -> Level {
        let timing = if history.has_no_clock { Timing::Sessions } else { Timing::RealTime };
        Level { timing, isolation: Isolation::Serializable }
    }

    /// Returns this level without real time, if the history has no clock.
    pub(super) fn possible_for(self, history: &History) -> Level {
        Level { timing: self.timing.min(Level::strongest_for(history).timing), ..self }
    }

    /// Returns all levels in their order.
    pub fn all() -> impl DoubleEndedIterator<Item = Level> + Clone {
        let with =
            |&timing| Isolation::ALL.iter().map(move |&isolation| Level { timing, isolation });
        Timing::ALL.iter().flat_map(with)
    }

    /// Returns the name on the command line.
    pub fn name(self) -> &'static str {
        NAMES[self.timing as usize][self.isolation.row()]
    }

    /// Returns the level with this name.
    pub fn named(name: &str) -> Option<Level> {
        let other = (name == Level::STRONG_SERIALIZABLE).then_some(Level::STRICT_SERIALIZABLE);
        other.or_else(|| Level::all().find(|level| level.name() == name))
    }

    /// Whether every history that keeps this level also keeps the other one.
    pub fn implies(self, other: Level) -> bool {
        self.timing >= other.timing && self.isolation.strength() >= other.isolation.strength()
    }

    /// Returns one level for each verdict that can differ, the weakest first. No level is implied by an earlier one.
    pub(super) fn distinct() -> impl DoubleEndedIterator<Item = Level> + Clone {
        Level::all().filter(|level| level.isolation != Isolation::RepeatableRead)
    }

    /// Whether a transaction must read from a single state of all keys.
    pub(super) fn has_snapshots(self) -> bool {
        matches!(
            self.isolation,
            Isolation::RepeatableRead | Isolation::Snapshot | Isolation::Serializable
        )
    }

    /// Whether the level lies between read committed and snapshots: a read may miss any transaction but a visible one.
    pub(super) fn has_visibility(self) -> bool {
        matches!(
            self.isolation,
            Isolation::MonotonicAtomicView | Isolation::ReadAtomic | Isolation::Causal
        )
    }
}
