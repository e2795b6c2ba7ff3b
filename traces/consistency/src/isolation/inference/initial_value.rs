//! Finds the most likely initial value of a register that may have begun with any.

use std::cmp::Reverse;

use history::Value;
use rustc_hash::{FxHashMap, FxHashSet};

use super::key_steps::{KeyStep, by_transaction};
use crate::isolation::observed::Transaction;

/// The transactions that have written one value, or read it and then changed the key.
#[derive(Clone, Copy, Default)]
struct Uses {
    is_written: bool,
    /// Number of transactions that may have committed the value, and one of them.
    commits: (usize, u32),
    updates: usize,
    /// The earliest call among the transactions that may have committed the value.
    first_call: Option<u64>,
}

/// Returns the value, and whether no other one can explain all reads. Returns `None` if no read seems to show it.
pub(super) fn likely(
    steps: &[KeyStep],
    transactions: &[Transaction],
    has_clock: bool,
) -> Option<(Value, bool)> {
    let (mut uses, mut reads) = (FxHashMap::<Value, Uses>::default(), Vec::<&KeyStep>::new());
    let (mut overwritten_at, mut has_blind_write) = (u64::MAX, false);
    for own in by_transaction(steps) {
        let (first, changes) = (&own[0], own.iter().filter(|one| one.step.is_change()));
        changes.clone().for_each(|one| uses.entry(one.step.value()).or_default().is_written = true);
        reads.extend(own.iter().take_while(|one| one.is_ok && !one.step.is_change()));
        let Some(last) = changes.clone().next_back().filter(|last| !last.has_failed) else {
            continue;
        };
        let Uses { commits, first_call, .. } = uses.entry(last.step.value()).or_default();
        *first_call = Some(first_call.unwrap_or(u64::MAX).min(transactions[last.by as usize].call));
        *commits = (commits.0 + 1, last.by);
        overwritten_at = overwritten_at.min(transactions[last.by as usize].end);
        has_blind_write |= first.is_ok && first.step.is_change();
        uses.entry(first.step.value()).or_default().updates +=
            usize::from(first.is_ok && !first.step.is_change());
    }
    let of = |read: &KeyStep| uses.get(&read.step.value()).copied().unwrap_or_default();
    let end = |read: &&KeyStep| transactions[read.by as usize].end;
    let unwritten = steps.iter().filter(|one| one.is_ok && !of(one).is_written);
    let uncommitted = reads
        .iter()
        .copied()
        .filter(|read| of(read).commits.0 == 0 || of(read).commits == (1, read.by));
    if let Some(read) = unwritten.min_by_key(end).or(uncommitted.min_by_key(end)) {
        return Some((read.step.value(), true));
    }
    let is_surplus = |read: &KeyStep| of(read).updates > of(read).commits.0;
    let is_early = |read: &KeyStep| has_clock && Some(end(&read)) < of(read).first_call;
    let mut processes = FxHashSet::default();
    reads.retain(|read| {
        let reader = &transactions[read.by as usize];
        if has_clock { reader.call <= overwritten_at } else { processes.insert(reader.process) }
    });
    // A needless guess would make the source of a unique value ambiguous.
    reads.retain(|read| {
        !has_blind_write || is_surplus(read) || is_early(read) || of(read).commits.0 > 1
    });
    let mut votes = FxHashMap::<Value, usize>::default();
    reads.iter().for_each(|read| *votes.entry(read.step.value()).or_default() += 1);
    let best = reads.into_iter().max_by_key(|read| {
        (is_early(read), is_surplus(read), votes[&read.step.value()], Reverse(end(read)))
    });
    best.map(|read| (read.step.value(), false))
}
