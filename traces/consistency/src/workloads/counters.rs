//! Counters that may lag, as in Maelstrom's `pn-counter`: each final read has to be the sum of all acknowledged changes,
//! and of any of the pending ones.

use history::{Function, Operation, Value};

use super::{Anomaly, Item, Part, Undecided, WorkloadReport};

/// Number of separate ranges of sums that are followed. Small steps give a few; only large, distinct ones give more.
const MOST_RANGES: usize = 1 << 12;

/// The least and the greatest of consecutive counts.
type Range = (i128, i128);

pub(super) fn check(part: &Part<'_>, finals: &[u32], report: &mut WorkloadReport) {
    let initial = number(part.history.conventions.initial, 0);
    let is_certain = |one: &Operation| one.is_ok() && part.is_of_workload(one);
    let amounts = |wanted: bool| {
        part.changes().filter(move |(_, one)| is_certain(one) == wanted).map(|(_, one)| amount(one))
    };
    let certain = initial + amounts(true).sum::<i128>();
    let (expected, ever) =
        (extremes(certain, amounts(false)), extremes(initial, amounts(true).chain(amounts(false))));
    let count = |read: u32| number(part.at(read).result, 0);
    let item =
        |read: u32| Item { expected: Some(expected), ..part.item(part.at(read).result, read) };

    let reads = part.answers().map(|(place, _)| place);
    let is_possible = |read: &u32| (ever.0..=ever.1).contains(&count(*read));
    let invented = reads.filter(|read| !is_possible(read));
    invented.for_each(|read| {
        report.add(Anomaly::Unexpected, Item { expected: Some(ever), ..item(read) })
    });

    let sums = sums(certain, amounts(false));
    if sums.is_none() {
        report.leave(Undecided::TooManySums);
    }
    let sums = sums.unwrap_or_else(|| vec![expected]);
    let is_right = |read: &u32| {
        let next = sums.partition_point(|(_, most)| *most < count(*read));
        sums.get(next).is_some_and(|(least, _)| *least <= count(*read))
    };
    let wrong =
        Vec::from_iter(finals.iter().copied().filter(|read| is_possible(read) && !is_right(read)));
    if finals.iter().all(|read| count(*read) == count(finals[0])) {
        wrong.last().inspect(|read| report.add(Anomaly::Lost, item(**read)));
    } else if !wrong.is_empty() {
        wrong.iter().for_each(|read| report.add(Anomaly::Diverged, item(*read)));
        report.entry(Anomaly::Diverged).lacking = wrong;
    }
    if !finals.is_empty() && report.findings.is_empty() && ever.0 == initial {
        late_reads(part, initial, report);
    }
}

fn number(value: Value, otherwise: i128) -> i128 {
    if let Value::Int(number) = value { number.into() } else { otherwise }
}

fn amount(change: &Operation) -> i128 {
    let amount = number(change.argument, 1);
    if change.function == Function::Decrement { -amount } else { amount }
}

/// Returns the least and the greatest count that some of `amounts` can make of `start`.
fn extremes(start: i128, amounts: impl Iterator<Item = i128>) -> Range {
    amounts.fold((start, start), |(least, most), one| (least + one.min(0), most + one.max(0)))
}

/// Returns all counts that some of `amounts` can make of `start`, as sorted ranges. `None` if these are too many.
fn sums(start: i128, amounts: impl Iterator<Item = i128>) -> Option<Vec<Range>> {
    let mut amounts = Vec::from_iter(amounts);
    // Small amounts close the gaps, which keeps the ranges few.
    amounts.sort_unstable_by_key(|amount| amount.abs());
    let mut ranges = vec![(start, start)];
    for amount in amounts {
        let moved =
            Vec::from_iter(ranges.iter().map(|(least, most)| (least + amount, most + amount)));
        ranges.extend(moved);
        ranges.sort();
        ranges.dedup_by(|next, kept| {
            let touches = next.0 <= kept.1 + 1;
            if touches {
                kept.1 = kept.1.max(next.1);
            }
            touches
        });
        if ranges.len() > MOST_RANGES {
            return None;
        }
    }
    Some(ranges)
}

/// Reports the reads of a growing counter that are below what was acknowledged before their calls.
fn late_reads(part: &Part<'_>, initial: i128, report: &mut WorkloadReport) {
    let mut changes = Vec::from_iter(part.changes().filter(|(_, one)| one.is_ok()));
    changes.sort_by_key(|(_, one)| one.end());
    let totals = Vec::from_iter(changes.iter().scan(initial, |total, (_, one)| {
        *total += amount(one);
        Some(*total)
    }));
    for (read, one) in part.answers() {
        let first_above = totals.partition_point(|total| *total <= number(one.result, 0));
        if let Some((place, change)) =
            changes.get(first_above).filter(|(_, change)| change.end() < one.call)
        {
            let (change, since) = (Some(*place), Some(change.end()));
            report.add(Anomaly::Late, Item { change, since, ..part.item(one.result, read) });
        }
    }
}
