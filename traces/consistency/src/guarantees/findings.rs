//! The guarantees, and the words for their violations.

use std::collections::BTreeMap;

use history::revisions::{Answer, Change, Counter, Origin, Response, Watch};
use history::{History, Value};

/// A promise of a store about its revisions or its watches.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Guarantee {
    /// A revision belongs to one write, and a write to one revision.
    UniqueRevisions,
    /// The revision never goes back.
    IncreasingRevisions,
    /// A read finds the last change up to its revision.
    ConsistentReads,
    /// No event appears twice on a watch.
    Unique,
    /// Events are ordered by revision, and within a transaction by its steps.
    Ordered,
    /// The events of a revision arrive in one response.
    Atomic,
    /// A watch has all events of its keys between its first and its last one, and no others.
    Reliable,
    /// A watch begins exactly at the revision that was asked for.
    Resumable,
    /// A progress notification follows all events up to its revision.
    Bookmarkable,
}

impl Guarantee {
    /// Returns the name in reports.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Guarantee::UniqueRevisions => "unique-revisions",
            Guarantee::IncreasingRevisions => "increasing-revisions",
            Guarantee::ConsistentReads => "consistent-reads",
            Guarantee::Unique => "unique-watches",
            Guarantee::Ordered => "ordered-watches",
            Guarantee::Atomic => "atomic-watches",
            Guarantee::Reliable => "reliable-watches",
            Guarantee::Resumable => "resumable-watches",
            Guarantee::Bookmarkable => "bookmarkable-watches",
        }
    }
}

/// A violation of a guarantee.
#[derive(Debug, Clone)]
pub struct Finding {
    /// The guarantee.
    pub guarantee: Guarantee,
    /// The argument, which calls the rows A, B and C.
    pub sentence: String,
    /// The answers that contradict each other.
    pub rows: Vec<Row>,
}

/// An answer, or a response of a watch, in a finding.
#[derive(Debug, Clone)]
pub struct Row {
    /// What the client has received.
    pub text: String,
    /// The process, the node, the file and the line, in words.
    pub whereabouts: String,
    /// The same as numbers, with the times.
    pub origin: Origin,
}

/// Something that a client has received.
#[derive(Debug, Clone, Copy)]
pub(super) enum Evidence<'a> {
    Answer(&'a Answer),
    Found(&'a Answer, &'a Change),
    Event(&'a Watch, &'a Response, &'a Change),
    /// The change that an event of this revision has replaced.
    Previous(&'a Response, u64, &'a Change),
    Progress(&'a Watch, &'a Response),
}

/// For each guarantee that was tested, its first violation.
pub(super) struct Findings<'a> {
    history: &'a History,
    tested: BTreeMap<Guarantee, Option<Finding>>,
}

impl<'a> Findings<'a> {
    pub(super) fn new(history: &'a History) -> Findings<'a> {
        Findings { history, tested: BTreeMap::new() }
    }

    pub(super) fn tested(&mut self, guarantee: Guarantee) {
        self.tested.entry(guarantee).or_default();
    }

    pub(super) fn is_tested(&self, guarantee: Guarantee) -> bool {
        self.tested.contains_key(&guarantee)
    }

    pub(super) fn is_broken(&self, guarantee: Guarantee) -> bool {
        self.tested.get(&guarantee).is_some_and(Option::is_some)
    }

    pub(super) fn broken(
        &mut self,
        guarantee: Guarantee,
        evidence: &[Evidence<'_>],
        sentence: &str,
    ) {
        if !self.is_broken(guarantee) {
            let rows = evidence.iter().map(|one| self.row(*one)).collect();
            let sentence = if self.has_zxids() {
                sentence.replace("revision", "zxid")
            } else {
                sentence.to_owned()
            };
            self.tested.insert(guarantee, Some(Finding { guarantee, sentence, rows }));
        }
    }

    /// Returns the guarantees that are kept, and the findings.
    pub(super) fn finish(self) -> (Vec<Guarantee>, Vec<Finding>) {
        let kept =
            self.tested.iter().filter(|(_, finding)| finding.is_none()).map(|(kept, _)| *kept);
        (kept.collect(), self.tested.into_values().flatten().collect())
    }

    fn has_zxids(&self) -> bool {
        self.history.revisions.counter == Counter::Zxid
    }

    fn row(&self, evidence: Evidence<'_>) -> Row {
        let number = |number: u64| {
            if self.has_zxids() {
                format!("zxid {number:#x}")
            } else {
                format!("revision {number}")
            }
        };
        let watch = |watch: &Watch| {
            watch.from.map_or("watch".to_owned(), |from| format!("watch from {from}"))
        };
        let dated =
            |change: &Change| format!("{} of {}", self.change(change), number(change.revision));
        let (origin, text) = match evidence {
            Evidence::Answer(answer) => {
                let changes: Vec<_> =
                    answer.changes.iter().map(|change| self.change(change)).collect();
                let what = if changes.is_empty() { "read".to_owned() } else { changes.join(", ") };
                (answer.origin, format!("{what} → {}", number(answer.revision)))
            }
            Evidence::Found(answer, change) => {
                let as_of = answer.as_of.map(|as_of| format!(" at {}", number(as_of)));
                (answer.origin, format!("read{} → {}", as_of.unwrap_or_default(), dated(change)))
            }
            Evidence::Event(of, response, change) => {
                (response.origin, format!("{} → {}", watch(of), dated(change)))
            }
            Evidence::Previous(response, revision, change) => (
                response.origin,
                format!("watch → {} replaces {}", number(revision), dated(change)),
            ),
            Evidence::Progress(of, response) => (
                response.origin,
                format!("{} → progress to {}", watch(of), number(response.progress.unwrap_or(0))),
            ),
        };
        let names = &self.history.names;
        let process =
            origin.process.map(|process| format!("process {}", names.show(names.process(process))));
        let node = origin.node.map(|node| names.text(node).to_owned());
        let place = self
            .history
            .files
            .get(origin.file)
            .map(|file| format!("{}:{}", file.name, origin.line));
        let whereabouts =
            [process, node, place].into_iter().flatten().collect::<Vec<_>>().join(", ");
        Row { text, whereabouts, origin }
    }

    fn change(&self, change: &Change) -> String {
        let names = &self.history.names;
        let key = names.show(names.key(change.key));
        match change.value {
            Some(Value::Nil) => format!("delete({key})"),
            Some(value) => format!("put({key}, {})", names.show(value)),
            None => format!("put({key})"),
        }
    }
}
