//! Anomalies: their names, and the arguments that prove them.

use history::{History, Key};

use super::level::{Isolation, Level, Timing};
use super::words::describe_briefly;

pub(super) const NON_REPEATABLE_READ: &str = "non-repeatable read";
pub(super) const FUTURE_READ: &str = "future read";

/// A kind of behaviour that some isolation levels forbid. Kinds are sorted by the weakest level that forbids them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Anomaly {
    /// A read returned a value that no transaction wrote.
    GarbageRead,
    /// A list has an element twice that was appended once.
    DuplicateElements,
    /// The assumptions about the order of a register's values contradict each other.
    CyclicVersions,
    /// A cycle of write dependencies.
    G0,
    /// A read returned a value of a transaction that failed.
    G1a,
    /// A transaction committed a value on top of one of a transaction that failed.
    DirtyUpdate,
    /// A read returned a value that its writer changed again before it committed.
    G1b,
    /// Two reads of a list disagree on its order, or a list has the appends of a transaction in the wrong order.
    IncompatibleOrder,
    /// A cycle of write and read dependencies.
    G1c,
    /// A read contradicts an earlier read or write of its own transaction.
    Internal,
    /// Two transactions read the same version of a key, and both changed the key.
    LostUpdate,
    /// A cycle with exactly one anti-dependency.
    GSingle,
    /// A cycle with several anti-dependencies, no two of which follow each other.
    GNonadjacent,
    /// A cycle in which two anti-dependencies follow each other.
    G2Item,
}

impl Anomaly {
    /// Returns the usual name, and a few words for people who do not know it.
    pub fn words(self) -> (&'static str, &'static str) {
        match self {
            Anomaly::GarbageRead => ("garbage-read", "read of a value that nobody wrote"),
            Anomaly::DuplicateElements => ("duplicate-elements", "a list has duplicated elements"),
            Anomaly::CyclicVersions => {
                ("cyclic-versions", "the assumed order of values is impossible")
            }
            Anomaly::G0 => ("G0", "write cycle"),
            Anomaly::G1a => ("G1a", "aborted read"),
            Anomaly::DirtyUpdate => ("dirty-update", "dirty update of an aborted value"),
            Anomaly::G1b => ("G1b", "intermediate read"),
            Anomaly::IncompatibleOrder => ("incompatible-order", "a list has reordered elements"),
            Anomaly::G1c => ("G1c", "circular information flow"),
            Anomaly::Internal => ("internal", "a transaction contradicts itself"),
            Anomaly::LostUpdate => ("lost-update", "lost update"),
            Anomaly::GSingle => ("G-single", "cycle with one missed write"),
            Anomaly::GNonadjacent => {
                ("G-nonadjacent", "cycle with missed writes that are not adjacent")
            }
            Anomaly::G2Item => ("G2-item", "cycle with adjacent missed writes"),
        }
    }
}

/// The reason why one transaction has to come before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum DependencyKind {
    /// The second transaction read a value of the first.
    WriteRead,
    /// The second transaction changed a key after the first had changed it.
    WriteWrite,
    /// The first transaction returned before the second was called, in the same process.
    Session,
    /// The first transaction returned before the second was called.
    RealTime,
    /// An anti-dependency: the first transaction read a key, and missed a change of the second.
    ReadWrite,
}

impl DependencyKind {
    /// Returns the usual short name, such as `rw`.
    pub fn name(self) -> &'static str {
        match self {
            DependencyKind::WriteRead => "wr",
            DependencyKind::WriteWrite => "ww",
            DependencyKind::Session => "session",
            DependencyKind::RealTime => "real-time",
            DependencyKind::ReadWrite => "rw",
        }
    }
}

/// One step of a cycle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dependency {
    /// Index of the earlier transaction in the history.
    pub from: u32,
    /// Index of the later transaction in the history.
    pub to: u32,
    /// Kind of the dependency.
    pub kind: DependencyKind,
    /// The key that both transactions access; `None` for an order in time.
    pub key: Option<history::Key>,
}

/// An anomaly in a history, with one example.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Kind of the anomaly.
    pub anomaly: Anomaly,
    /// The weakest level that the example breaks.
    pub level: Level,
    /// Number of examples in the history. `None` for cycles, which are not counted.
    pub count: Option<usize>,
    /// Indices of the transactions of the example. The sentences call them T1, T2 and so on.
    pub transactions: Vec<u32>,
    /// The dependencies that form a cycle. Empty if the anomaly is none, or if the cycle is a different one for each
    /// order of the writes.
    pub cycle: Vec<Dependency>,
    /// The argument why the example is impossible under the level.
    pub sentences: Vec<String>,
    /// Whether the example is known to need each of its transactions.
    pub is_minimal: bool,
    /// The name that users of databases know, such as `write skew`, if the example has one.
    pub common_name: Option<&'static str>,
    /// The keys that the argument uses.
    pub(super) keys: Vec<Key>,
    /// The order in time that the argument uses. With unknown initial values, `level` can have a stronger one.
    pub(super) timing: Timing,
}

impl Finding {
    /// Returns the name of the anomaly. Cycles that need sessions or real time have Elle's suffixes, as in
    /// `G-single-realtime`.
    pub fn name(&self) -> String {
        let suffix = match self.timing {
            Timing::Any => "",
            Timing::Sessions => "-process",
            Timing::RealTime => "-realtime",
        };
        format!("{}{suffix}", self.anomaly.words().0)
    }

    /// Returns the name that Elle gives to the anomaly today, if it has one.
    pub fn elle_name(&self) -> Option<String> {
        let (name, own) = (self.name(), self.anomaly.words().0);
        match self.anomaly {
            Anomaly::GarbageRead => None,
            Anomaly::GSingle | Anomaly::GNonadjacent => {
                Some(format!("{own}-item{}", &name[own.len()..]))
            }
            _ if self.common_name == Some(FUTURE_READ) => Some("future-read".to_owned()),
            _ => Some(name),
        }
    }

    /// Returns all names, as in `read skew (G-single; Elle: G-single-item)`.
    pub fn title(&self) -> String {
        let (name, words) = (self.name(), self.common_name.unwrap_or(self.anomaly.words().1));
        let elle =
            self.elle_name().filter(|other| *other != name).map(|other| format!("; Elle: {other}"));
        format!("{words} ({name}{})", elle.unwrap_or_default())
    }

    /// Describes the transaction with this index in the history. A long one keeps the steps that the argument uses.
    pub fn describe(&self, history: &History, place: u32) -> String {
        describe_briefly(history, &history.operations[place as usize], &self.keys)
    }

    /// Returns what two examples of the same anomaly share.
    pub(super) fn kind(&self) -> (Anomaly, Level, Option<&'static str>) {
        (self.anomaly, self.level, self.common_name)
    }
}

/// The anomalies that single reads show, without a cycle. Keeps the smallest example of each kind and level.
#[derive(Debug, Default)]
pub(super) struct Tally(pub Vec<Finding>);

/// An anomaly without a cycle, the weakest isolation that it breaks, and its common name.
pub(super) type Kind = (Anomaly, Isolation, Option<&'static str>);

impl Tally {
    /// Counts an example. `sentence` is called only if the example is kept.
    pub fn add(
        &mut self,
        kind: Kind,
        key: Key,
        transactions: &[u32],
        sentence: impl FnOnce() -> String,
    ) {
        if let Some(kept) = self.count(kind, key, transactions) {
            kept.sentences.push(sentence());
        }
    }

    /// Counts an example without its sentence. Returns it if it is now the example of its kind.
    fn count(
        &mut self,
        (anomaly, isolation, common_name): Kind,
        key: Key,
        transactions: &[u32],
    ) -> Option<&mut Finding> {
        let level = Level { timing: Timing::Any, isolation };
        let example = Finding {
            anomaly,
            level,
            count: Some(1),
            transactions: transactions.to_vec(),
            cycle: Vec::new(),
            sentences: Vec::new(),
            is_minimal: true,
            common_name,
            keys: vec![key],
            timing: Timing::Any,
        };
        self.merge(example)
    }

    /// Adds the count of a finding. Returns the finding if it is now the example of its kind.
    pub fn merge(&mut self, finding: Finding) -> Option<&mut Finding> {
        let Some(index) = self.0.iter().position(|known| known.kind() == finding.kind()) else {
            self.0.push(finding);
            return self.0.last_mut();
        };
        let known = &mut self.0[index];
        known.count = known.count.zip(finding.count).map(|(old, new)| old + new);
        let rank = |one: &Finding| (one.transactions.len(), one.transactions.iter().copied().max());
        (rank(&finding) < rank(known)).then(|| {
            *known = Finding { count: known.count, ..finding };
            known
        })
    }
}
