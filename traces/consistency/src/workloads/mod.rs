//! Checks that count, and search for no order: whether anything was lost in the end, given out twice, or made up.
//!
//! They have the meanings of Jepsen's `set-full`, `total-queue`, `unique-ids` and `bank`, and of Maelstrom's counters.
//! Each key is checked alone, by the file of its object. `final_reads.rs` decides which reads show the end.

mod bank;
mod choice;
mod counters;
mod final_reads;
mod queues;
mod registers;
mod report;
mod sets;
mod unique_ids;

use std::time::Instant;

use history::{History, Key, Operation, Outcome, Value};

pub use self::choice::{Level, Object};
use self::final_reads::FinalReads;
pub use self::report::{Anomaly, Finding, Item, Undecided, Verdict, WorkloadReport};
use crate::judge::Misuse;

/// Name of this way to check, in reports.
pub const ENGINE: &str = "counting";

/// The question that [`check`] answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// What the clients have used.
    pub object: Object,
    /// What it has to keep. It must be one of [`Object::levels`].
    pub level: Level,
    /// Whether each client is known to read once more after the system has settled, although no read is marked.
    pub has_final_reads: bool,
}

/// Checks a history, in a time that grows with its size and one sorting of its operations.
///
/// # Errors
/// An operation does not fit the object.
pub fn check(history: &History, options: Options) -> Result<WorkloadReport, Misuse> {
    let began = Instant::now();
    options.object.allows(history)?;
    let mut report = WorkloadReport::new(options);
    if history.why_inconclusive.is_some() {
        report.undecided = Some(Undecided::Doubt);
        return Ok(report);
    }
    for part in parts(history) {
        match options.object {
            Object::Set => converging(&part, sets::check, options, &mut report),
            Object::Counter => converging(&part, counters::check, options, &mut report),
            Object::Register => converging(&part, registers::check, options, &mut report),
            Object::Queue => queues::check(&part, options.level, &mut report),
            Object::UniqueIds => unique_ids::check(&part, &mut report)?,
            Object::Bank => bank::check(&part, &mut report),
        }
    }
    let changes = history.operations.iter().filter(|one| !one.function.observes());
    report.acknowledged = changes.filter(|one| one.is_ok()).count();
    if report.acknowledged == 0 {
        report.undecided = Some(Undecided::NoChange);
    }
    report.findings.sort_by_key(|finding| finding.anomaly);
    report.elapsed = began.elapsed();
    Ok(report)
}

/// The operations on one key.
struct Part<'a> {
    history: &'a History,
    key: Option<Key>,
    /// Their indices in the history, in the order of their calls.
    places: Vec<u32>,
}

fn parts(history: &History) -> impl Iterator<Item = Part<'_>> {
    let mut all = vec![Vec::new(); history.names.keys() + 1];
    for (one, place) in history.operations.iter().zip(0..) {
        all[one.key.map_or(0, |key| key.index() + 1)].push(place);
    }
    all.into_iter().filter(|places| !places.is_empty()).map(|mut places: Vec<u32>| {
        places.sort_by_key(|place| history.operations[*place as usize].call);
        Part { history, key: history.operations[places[0] as usize].key, places }
    })
}

impl<'a> Part<'a> {
    fn at(&self, place: u32) -> &'a Operation {
        &self.history.operations[place as usize]
    }

    fn all(&self) -> impl DoubleEndedIterator<Item = (u32, &'a Operation)> + Clone {
        self.places.iter().map(|&place| (place, self.at(place)))
    }

    /// Returns the changes that have taken effect, or may have.
    fn changes(&self) -> impl DoubleEndedIterator<Item = (u32, &'a Operation)> + Clone {
        let may_happen = |one: &Operation| !matches!(one.outcome, Outcome::Failed { .. });
        self.all().filter(move |(_, one)| !one.function.observes() && may_happen(one))
    }

    /// Returns the reads, or the removals from a queue, that were answered.
    fn answers(&self) -> impl DoubleEndedIterator<Item = (u32, &'a Operation)> + Clone {
        self.all().filter(|(_, one)| one.function.observes() && one.is_ok())
    }

    /// Whether a change belongs to the workload, and not to the phase of the final reads.
    fn is_of_workload(&self, change: &Operation) -> bool {
        self.history.workload_end.is_none_or(|end| change.call < end)
    }

    /// Returns the elements of a list. Nil has none, as in Jepsen.
    fn elements(&self, list: Value) -> &'a [Value] {
        match list {
            Value::List(list) => self.history.names.list(list),
            _ => &[],
        }
    }

    /// Returns an item about this key, which the operation `shown_by` shows.
    fn item(&self, value: Value, shown_by: u32) -> Item {
        Item { key: self.key, value, change: None, shown_by, since: None, expected: None }
    }
}

/// Compares one key with its final reads, which are given in the order of their calls.
type Converges = fn(&Part<'_>, &[u32], &mut WorkloadReport);

/// Checks a key whose replicas have to end with one value.
fn converging(part: &Part<'_>, check: Converges, options: Options, report: &mut WorkloadReport) {
    let FinalReads { reads, unanswered } = FinalReads::of(part);
    report.final_reads += reads.len();
    let mut own = WorkloadReport::new(options);
    check(part, &reads, &mut own);
    let are_marked = part.history.workload_end.is_some() || options.has_final_reads;
    if !are_marked && own.finding(Anomaly::Diverged).is_some() {
        // A client that has stopped early may only have been late.
        let mut by_last = WorkloadReport::new(options);
        check(part, &reads[reads.len() - 1..], &mut by_last);
        if by_last.verdict() == Verdict::Kept {
            own = WorkloadReport { undecided: Some(Undecided::LastReadsDiffer), ..by_last };
        }
    }
    report.absorb(own);
    if reads.is_empty() && part.changes().any(|(_, one)| one.is_ok() && part.is_of_workload(one)) {
        report.leave(Undecided::NoFinalRead(part.key));
    } else if let Some(read) = unanswered {
        report.leave(Undecided::Unanswered(read));
    }
}
