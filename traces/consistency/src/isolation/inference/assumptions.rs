//! Derives orders of a register's values from the assumptions that the user has named. Values with several possible
//! writers get no order.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use super::key_steps::{Collector, KeyStep, by_transaction};
use crate::isolation::finding::Anomaly;
use crate::isolation::level::Isolation;
use crate::isolation::observed::{
    Access, AssumedOrder, INITIAL, Source, Transaction, source, with_version,
};
use crate::isolation::options::Assumption;

/// A value that a step has read or written, and the write that it comes from. The initial value has no write.
type Seen<'a> = (&'a KeyStep, Option<Access>);

/// The first and the last value that a committed transaction has read from the key or left in it.
struct Visit<'a> {
    transaction: Transaction,
    first: Seen<'a>,
    last: Seen<'a>,
}

/// Adds the orders for the register that was inferred last, whose steps are `steps`.
pub(super) fn infer(steps: &[KeyStep], assumptions: &[Assumption], collector: &mut Collector<'_>) {
    if assumptions.is_empty() {
        return;
    }
    let mut visits = visits(steps, collector);
    visits.sort_cold_by_key(|visit| (visit.transaction.call, visit.transaction.end));
    let has_no_clock = collector.words.0.has_no_clock;
    for &assumption in assumptions {
        let mut add = |earlier, later| add_order([earlier, later], assumption, collector);
        match assumption {
            Assumption::WritesFollowReads => {
                let updates = visits.iter().filter(|visit| visit.last.0.step.is_change());
                updates.for_each(|visit| add(visit.first, visit.last));
            }
            Assumption::SequentialKeys => {
                let mut previous: FxHashMap<u32, &Visit<'_>> = FxHashMap::default();
                for visit in &visits {
                    let before = previous.insert(visit.transaction.process, visit);
                    if let Some(before) = before
                        .filter(|one| one.transaction.is_before_in_session(&visit.transaction))
                    {
                        add(before.last, visit.first);
                        add(before.last, visit.last);
                    }
                }
            }
            Assumption::LinearizableKeys if has_no_clock => {}
            Assumption::LinearizableKeys => in_real_time(&visits, add),
        }
    }
}

/// Calls `add` for the values of each transaction and of the latest ones that returned before its call. `visits` are
/// sorted by their calls.
fn in_real_time<'a>(visits: &[Visit<'a>], mut add: impl FnMut(Seen<'a>, Seen<'a>)) {
    let mut by_end: Vec<&Visit<'a>> = visits.iter().collect();
    by_end.sort_by_number(|visit| visit.transaction.end);
    let mut returned = by_end.into_iter().peekable();
    let mut latest: Vec<&Visit<'a>> = Vec::new();
    for visit in visits {
        while let Some(next) =
            returned.next_if(|next| next.transaction.end < visit.transaction.call)
        {
            latest.retain(|other| other.transaction.end >= next.transaction.call);
            latest.push(next);
        }
        for before in &latest {
            add(before.last, visit.first);
            add(before.last, visit.last);
        }
    }
}

fn visits<'a>(steps: &'a [KeyStep], collector: &Collector<'_>) -> Vec<Visit<'a>> {
    let observed = &collector.observed;
    let Some(key) = observed.keys.last().filter(|last| last.key == steps[0].step.key) else {
        return Vec::new();
    };
    let (reads, writes) = observed.accesses(key);
    let mut origins: FxHashMap<(u32, u32), Option<Access>> = FxHashMap::default();
    let is_written = |read: &Access| {
        let value = collector.words.step(read.by, read.step).value();
        steps.iter().any(|one| one.step.is_change() && one.step.value() == value)
    };
    let mut is_rewritten = None;
    for read in reads {
        match source(*read, writes) {
            // A dirty read can return the initial value at any time, if some transaction has written it again.
            Source::Initial if *is_rewritten.get_or_insert_with(|| is_written(read)) => None,
            Source::Initial => origins.insert((read.by, read.step), None),
            Source::Write(write) => origins.insert((read.by, read.step), Some(write)),
            Source::Ambiguous => None,
        };
    }
    for write in writes
        .iter()
        .filter(|write| write.version != INITIAL && with_version(writes, write.version).len() == 1)
    {
        origins.insert((write.by, write.step), Some(*write));
    }
    let visit = |own: &'a [KeyStep]| {
        let mut seen =
            own.iter().filter_map(|step| Some((step, *origins.get(&(step.by, step.index))?)));
        let first = seen.next().filter(|(step, _)| step.is_ok)?;
        Some(Visit {
            transaction: collector.transactions[own[0].by as usize],
            first,
            last: seen.next_back().unwrap_or(first),
        })
    };
    by_transaction(steps).filter_map(visit).collect()
}

fn add_order(
    [earlier, later]: [Seen<'_>; 2],
    assumption: Assumption,
    collector: &mut Collector<'_>,
) {
    let (key, seen_by, words) = (earlier.0.step.key, [earlier.0.by, later.0.by], collector.words);
    match (earlier.1, later.1) {
        (Some(first), Some(second)) if first.by != second.by => {
            collector.observed.assumed.push(AssumedOrder {
                key,
                writes: [first, second],
                seen_by,
                assumption,
            });
        }
        (Some(_), None) if seen_by[0] != seen_by[1] => {
            collector.tally.add((Anomaly::CyclicVersions, Isolation::ReadUncommitted, None), key, &seen_by, || {
                let (first, second, name) = (words.did(&earlier.0.step), words.did(&later.0.step), assumption.name());
                format!("T1 {first}. Later, T2 {second}, the initial value. This contradicts the assumption {name}.")
            });
        }
        _ => {}
    }
}
