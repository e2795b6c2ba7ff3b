//! Queues in any order, as in Jepsen's `total-queue`: what goes in has to come out.

use history::{Function, Operation, Outcome, Value};
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Anomaly, Item, Level, Part, Undecided, WorkloadReport};

/// The copies of one element.
#[derive(Default)]
struct Copies {
    /// The first attempt to put it.
    first_put: u32,
    /// Number of attempts that may have succeeded.
    attempted: usize,
    /// Number of times that it came out.
    taken: usize,
    first_taken: u32,
    /// Number of acknowledged attempts that have been compared with `taken`.
    counted: usize,
}

pub(super) fn check(part: &Part<'_>, level: Level, report: &mut WorkloadReport) {
    let mut all = FxHashMap::<Value, Copies>::default();
    for (first_put, one) in part.changes() {
        all.entry(one.argument).or_insert(Copies { first_put, ..Copies::default() }).attempted += 1;
    }
    count_removals(part, &mut all, report);

    let due = part.changes().filter(|(_, one)| one.is_ok() && part.is_of_workload(one));
    let emptied = emptying(part, due.clone().map(|(_, one)| one.end()).max());
    report.final_reads += usize::from(emptied.is_some());
    let missing = Vec::from_iter(due.clone().filter(|(_, one)| {
        all.get_mut(&one.argument).is_some_and(|copies| {
            copies.counted += 1;
            copies.counted > copies.taken
        })
    }));
    let Some(emptied) = emptied else {
        // A duplicate may still be in the queue.
        if !missing.is_empty() || level == Level::ExactlyOnce && due.count() > 0 {
            report.leave(Undecided::NoFinalRead(part.key));
        }
        return;
    };
    let pending =
        part.all().filter(|(_, one)| one.function.observes() && one.outcome == Outcome::Pending);
    let may_take_all = pending.clone().any(|(_, one)| one.function == Function::Drain);
    let taker = pending.clone().next().filter(|_| may_take_all || missing.len() <= pending.count());
    let (anomaly, shown_by) = match taker {
        None => (Anomaly::Lost, emptied),
        // The header's object `queue` removes an element for good, whereas a broker would deliver it again.
        Some((first, _)) if part.history.header.object.is_some() => (Anomaly::Unreceived, first),
        Some(_) if missing.is_empty() => return,
        Some((first, _)) => return report.leave(Undecided::PendingRemoval(first)),
    };
    for (put, one) in missing {
        report.add(anomaly, Item { change: Some(put), ..part.item(one.argument, shown_by) });
    }
}

/// Counts the elements that came out, and reports those that came too often, or were never put in.
fn count_removals(
    part: &Part<'_>,
    all: &mut FxHashMap<Value, Copies>,
    report: &mut WorkloadReport,
) {
    let mut unexpected = FxHashSet::default();
    for (removal, one) in part.answers() {
        let taken = match one.function {
            Function::Drain => part.elements(one.result),
            _ if one.result == Value::Nil => &[],
            _ => std::slice::from_ref(&one.result),
        };
        for &value in taken {
            let item = part.item(value, removal);
            let Some(copies) =
                all.get_mut(&value).filter(|copies| part.at(copies.first_put).call <= one.end())
            else {
                if unexpected.insert(value) {
                    report.add(Anomaly::Unexpected, item);
                }
                continue;
            };
            copies.taken += 1;
            if copies.taken == 1 {
                copies.first_taken = removal;
            } else if copies.taken == copies.attempted + 1 {
                report.add(Anomaly::Duplicated, Item { change: Some(copies.first_taken), ..item });
            }
        }
    }
}

/// Returns the last removal, if it has left the queue empty after the workload, whose last element was put at `last_put`.
fn emptying(part: &Part<'_>, last_put: Option<u64>) -> Option<u32> {
    let is_late = |one: &Operation| {
        last_put.is_none_or(|time| time < one.call)
            && part.history.workload_end.is_none_or(|end| end <= one.call)
    };
    let is_empty = |one: &Operation| one.function == Function::Drain || one.result == Value::Nil;
    let (place, last) = part.answers().rfind(|(_, one)| is_late(one) && is_empty(one))?;
    // A queue that gives out an element after it has seemed empty may have more.
    let has_more = part.answers().any(|(_, one)| last.end() < one.call);
    (!has_more).then_some(place)
}
