//! Finds the reads that show what a key has in the end.
//!
//! A final read begins after every acknowledged change of the workload has returned, and each reader has at most one.
//! If the history says when its workload ends, it is the reader's last answered read from then on. Otherwise, it has to
//! be the reader's last operation on the key, and to begin after all changes.

use history::{Operation, Text};
use rustc_hash::{FxHashMap, FxHashSet};

use super::Part;

/// The final reads of one key.
pub(super) struct FinalReads {
    /// Their indices, in the order of their calls.
    pub reads: Vec<u32>,
    /// A final read without an answer, of a reader that has no other.
    pub unanswered: Option<u32>,
}

/// The replica that an operation has reached: its node if that is recorded, and otherwise that of its process.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Reader {
    Node(Text),
    Process(u32),
}

impl Reader {
    fn of(operation: &Operation) -> Reader {
        operation.node.map_or(Reader::Process(operation.process), Reader::Node)
    }
}

impl FinalReads {
    pub fn of(part: &Part<'_>) -> FinalReads {
        let changes = part.changes().filter(|(_, one)| part.is_of_workload(one));
        let last_change =
            changes.map(|(_, one)| if one.is_ok() { one.end() } else { one.call }).max();
        let late = part.all().filter(|(_, one)| last_change.is_none_or(|time| time < one.call));
        let Some(end) = part.history.workload_end else {
            let last = last_of_each(late).filter(|place| is_answered(part.at(*place)));
            return FinalReads { reads: in_order(part, last), unanswered: None };
        };
        let marked = late.filter(|(_, one)| one.function.observes() && one.call >= end);
        let reads = in_order(part, last_of_each(marked.clone().filter(|(_, one)| one.is_ok())));
        let finished = FxHashSet::from_iter(reads.iter().map(|read| Reader::of(part.at(*read))));
        // A node that never serves reads, such as a standby, owes no final one.
        let serving = FxHashSet::from_iter(part.answers().map(|(_, one)| Reader::of(one)));
        let is_missed = |one: &Operation| {
            let reader = Reader::of(one);
            !finished.contains(&reader) && (one.node.is_none() || serving.contains(&reader))
        };
        let unanswered = marked.into_iter().find(|(_, one)| is_missed(one)).map(|(place, _)| place);
        FinalReads { reads, unanswered }
    }
}

fn is_answered(operation: &Operation) -> bool {
    operation.function.observes() && operation.is_ok()
}

fn last_of_each<'a>(all: impl Iterator<Item = (u32, &'a Operation)>) -> impl Iterator<Item = u32> {
    FxHashMap::from_iter(all.map(|(place, one)| (Reader::of(one), place))).into_values()
}

fn in_order(part: &Part<'_>, places: impl Iterator<Item = u32>) -> Vec<u32> {
    let mut places = Vec::from_iter(places);
    places.sort_unstable_by_key(|place| (part.at(*place).call, *place));
    places
}
