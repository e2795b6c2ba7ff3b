//! Checks a recording as a whole: whether IDs are unique, processes are sequential, and times are distinct.

use std::collections::BTreeMap;

use base::sort::SharedSort;

use history::{Operation, Outcome, WarningKind};

/// A set of numbers. Successive numbers, which are usual for IDs, need almost no memory.
#[derive(Debug, Default)]
pub(crate) struct Ids {
    /// Ranges of successive numbers, as a map from the first number of each range to its last number. There
    /// is always a gap between two ranges.
    ranges: BTreeMap<u64, u64>,
}

impl Ids {
    /// Adds a number. Returns whether it was new.
    pub fn insert(&mut self, id: u64) -> bool {
        if let Some(mut last) =
            self.ranges.last_entry().filter(|last| last.get().checked_add(1) == Some(id))
        {
            last.insert(id);
            return true;
        }
        let before = self.ranges.range(..=id).next_back().map(|(first, last)| (*first, *last));
        if before.is_some_and(|(_, last)| id <= last) {
            return false;
        }
        let first = before.filter(|(_, last)| last + 1 == id).map_or(id, |(first, _)| first);
        let next = id.checked_add(1).and_then(|next| self.ranges.remove(&next));
        self.ranges.insert(first, next.unwrap_or(id));
        true
    }
}

/// A kind of warning, with the operations that it concerns.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Found {
    pub kind: WarningKind,
    pub occurrences: Occurrences,
}

/// How often something was seen, and where first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Occurrences {
    /// Index of the first operation.
    pub first: usize,
    pub count: u64,
}

/// Checks whether processes call one operation at a time, as far as the times show.
#[derive(Debug, Default)]
pub(crate) struct Sequences {
    processes: Vec<Sequence>,
}

/// State of one process, for operations that arrive in the order of their calls.
#[derive(Debug, Clone, Default)]
struct Sequence {
    last_call: u64,
    last_end: u64,
    is_unknown: bool,
    /// Whether some operation arrived after another one that was called later. The process is then checked
    /// again, with its operations sorted by the times of their calls.
    is_unordered: bool,
    /// Calls after an operation with an unknown outcome.
    reused: Option<Occurrences>,
    /// Calls before the last return.
    overlaps: Option<Occurrences>,
}

impl Sequence {
    fn add(&mut self, number: usize, operation: &Operation) {
        if operation.call < self.last_call {
            self.is_unordered = true;
            return;
        }
        if self.is_unknown {
            self.reused.get_or_insert(Occurrences { first: number, count: 0 }).count += 1;
        } else if operation.call < self.last_end {
            self.overlaps.get_or_insert(Occurrences { first: number, count: 0 }).count += 1;
        }
        self.last_call = operation.call;
        self.is_unknown = operation.outcome == Outcome::Pending;
        if !self.is_unknown {
            self.last_end = self.last_end.max(operation.end());
        }
    }
}

impl Sequences {
    pub fn times(&mut self) -> impl Iterator<Item = &mut u64> {
        self.processes.iter_mut().flat_map(|one| [&mut one.last_call, &mut one.last_end])
    }

    pub fn add(&mut self, number: usize, operation: &Operation) {
        let process = operation.process as usize;
        if process >= self.processes.len() {
            self.processes.resize(process + 1, Sequence::default());
        }
        self.processes[process].add(number, operation);
    }

    /// Returns the warnings of all processes together.
    pub fn finish(&mut self, operations: &[Operation]) -> Vec<Found> {
        self.sort_unordered(operations);
        let mut found = Vec::new();
        let reused = self.processes.iter().filter_map(|process| process.reused);
        found.extend(sum(WarningKind::UsedAfterUnknown, reused));
        let overlaps = self.processes.iter().filter_map(|process| process.overlaps);
        found.extend(sum(WarningKind::Overlap, overlaps));
        found
    }

    /// Checks those processes again whose operations did not arrive in the order of their calls.
    fn sort_unordered(&mut self, operations: &[Operation]) {
        let is_unordered = |operation: &Operation| {
            self.processes.get(operation.process as usize).is_some_and(|p| p.is_unordered)
        };
        let numbered = operations.iter().enumerate();
        let mut unordered: Vec<usize> =
            numbered.filter(|(_, o)| is_unordered(o)).map(|(number, _)| number).collect();
        unordered.sort_by_number(|number| operations[*number].call);
        for process in self.processes.iter_mut().filter(|process| process.is_unordered) {
            *process = Sequence::default();
        }
        for number in unordered {
            self.add(number, &operations[number]);
        }
    }
}

fn sum(kind: WarningKind, found: impl Iterator<Item = Occurrences>) -> Option<Found> {
    let add = |one: Occurrences, other: Occurrences| Occurrences {
        first: one.first.min(other.first),
        count: one.count + other.count,
    };
    found.reduce(add).map(|occurrences| Found { kind, occurrences })
}

/// Counts how often an operation returned at the same time at which an operation of another process was
/// called. Within one process such times are no tie, because a process waits for its answer before it calls
/// again.
pub(crate) fn first_tie(operations: &[Operation]) -> Option<Found> {
    let [mut calls, mut ends] = possible_ties(operations)?;
    // Packs the time and the process into one number, because numbers are compared without a branch.
    let key = |&(time, process): &(u64, u32)| (u128::from(time) << 32) | u128::from(process);
    calls.sort_unstable_by_key(key);
    ends.sort_unstable_by_key(key);
    let (mut first, mut count) = (None, 0);
    let (mut calls, mut ends) = (&calls[..], &ends[..]);
    while let Some(&(time, _)) = ends.first() {
        let (returning, calling) = (take(&mut ends, time), take(&mut calls, time));
        let called_by = |process: u32| {
            let from = calling.partition_point(|&(_, other)| other < process);
            calling[from..].partition_point(|&(_, other)| other == process)
        };
        let of_process = returning.chunk_by(|one, other| one == other);
        let own = of_process.map(|own| own.len() * called_by(own[0].1));
        let pairs = returning.len() * calling.len() - own.sum::<usize>();
        if pairs > 0 {
            first.get_or_insert(time);
            count += pairs as u64;
        }
    }
    let time = first?;
    let first = operations.iter().position(|operation| operation.call == time)?;
    Some(Found { kind: WarningKind::Tie, occurrences: Occurrences { first, count } })
}

/// Returns the times and processes of the calls, and of the returns, whose time shares a bit of a small table with one
/// of the other kind. Few do, so that little has to be sorted.
fn possible_ties(operations: &[Operation]) -> Option<[Vec<(u64, u32)>; 2]> {
    /// Bits of the table for each operation. With 16, only about one time in 16 shares a bit by chance.
    const BITS_FOR_EACH: usize = 16;
    let bits = (operations.len() * BITS_FOR_EACH).next_power_of_two().max(64);
    let place = |time: u64| {
        let bit = (time ^ (time >> bits.ilog2())) as usize & (bits - 1);
        (bit / 64, 1_u64 << (bit % 64))
    };
    let mut table = vec![[0; 2]; bits / 64];
    for operation in operations {
        for (kind, (word, bit)) in
            [place(operation.call), place(operation.end())].into_iter().enumerate()
        {
            table[word][kind] |= bit;
        }
    }
    table.iter().find(|[calls, ends]| calls & ends != 0)?;
    let is_shared = |(word, bit): (usize, u64)| table[word][0] & table[word][1] & bit != 0;
    let (mut calls, mut ends) = (Vec::new(), Vec::new());
    for operation in operations {
        if is_shared(place(operation.call)) {
            calls.push((operation.call, operation.process));
        }
        if operation.outcome != Outcome::Pending && is_shared(place(operation.end())) {
            ends.push((operation.end(), operation.process));
        }
    }
    Some([calls, ends])
}

/// Removes the entries with this time, and all earlier ones, from the beginning of a sorted list. Returns only
/// the entries with this time.
fn take<'a>(times: &mut &'a [(u64, u32)], time: u64) -> &'a [(u64, u32)] {
    let before = times.iter().take_while(|(other, _)| *other < time).count();
    let equal = times[before..].iter().take_while(|(other, _)| *other == time).count();
    let (taken, rest) = times[before..].split_at(equal);
    *times = rest;
    taken
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history_builder::call;
    use history::{Function, Value};

    #[test]
    fn each_id_is_new_only_once_and_successive_ids_share_a_range() {
        let mut ids = Ids::default();
        let order = [3, 1, 0, 2, u64::MAX, u64::MAX - 1, 10, 8, 9];
        assert!(order.into_iter().all(|id| ids.insert(id)));
        assert!(!order.into_iter().any(|id| ids.insert(id)));
        assert_eq!(
            ids.ranges.into_iter().collect::<Vec<_>>(),
            [(0, 3), (8, 10), (u64::MAX - 1, u64::MAX)]
        );
    }

    fn operation(process: u32, from: u64, to: u64) -> Operation {
        let outcome = if to == 0 { Outcome::Pending } else { Outcome::Ok { at: to } };
        Operation { outcome, ..call(process, Function::Read, Value::Nil, from, 1) }
    }

    fn warning(kind: WarningKind, first: usize, count: u64) -> Found {
        Found { kind, occurrences: Occurrences { first, count } }
    }

    fn found(operations: &[Operation]) -> Vec<Found> {
        let mut sequences = Sequences::default();
        for (number, operation) in operations.iter().enumerate() {
            sequences.add(number, operation);
        }
        sequences.finish(operations)
    }

    #[test]
    fn overlapping_operations_are_found_in_any_order_of_lines() {
        let mut operations = vec![operation(0, 1, 2), operation(1, 1, 9), operation(0, 3, 4)];
        assert_eq!(found(&operations), []);
        operations.swap(0, 2);
        assert_eq!(found(&operations), []);
        operations.push(operation(1, 8, 10));
        assert_eq!(found(&operations), [warning(WarningKind::Overlap, 3, 1)]);
        operations.push(operation(0, 5, 0));
        operations.push(operation(0, 6, 7));
        let reused = warning(WarningKind::UsedAfterUnknown, 5, 1);
        assert_eq!(found(&operations), [reused, warning(WarningKind::Overlap, 3, 1)]);
    }

    #[test]
    fn ties_are_counted_as_by_a_comparison_of_all_pairs() {
        for seed in 0..500 {
            let mut random = fastrand::Rng::with_seed(seed);
            let unit = 10_u64.pow(random.u32(..12));
            let mut time = || random.u64(..=seed) * unit;
            let all: Vec<_> = (0..20).map(|index| operation(index % 3, time(), time())).collect();
            let ties = |one: &Operation| {
                all.iter()
                    .filter(|next| next.process != one.process && next.call == one.end())
                    .count() as u64
            };
            assert_eq!(
                first_tie(&all).map_or(0, |found| found.occurrences.count),
                all.iter().map(ties).sum::<u64>()
            );
        }
    }

    #[test]
    fn only_equal_times_of_two_processes_count_as_a_tie() {
        assert_eq!(first_tie(&[operation(0, 5, 5), operation(1, 6, 0)]), None);
        let operations = [operation(0, 5, 5), operation(1, 5, 7), operation(2, 7, 8)];
        assert_eq!(first_tie(&operations), Some(warning(WarningKind::Tie, 0, 2)));
        // A process waits for its answer before it calls again. Equal times within one process are therefore
        // no tie.
        let mut operations = vec![operation(0, 3, 5), operation(0, 5, 5), operation(0, 5, 7)];
        assert_eq!(first_tie(&operations), None);
        operations.push(operation(1, 7, 9));
        assert_eq!(first_tie(&operations), Some(warning(WarningKind::Tie, 3, 1)));
    }
}
