//! The operations on one counter, and the contradictions that need no search.

use std::ops::Range;

use base::sort::SharedSort;

use crate::common::history::{Entry, PENDING};
use crate::common::untyped_object::Untyped;

/// Below this bound, no sum or difference of counts overflows.
const GREATEST: u64 = 1 << 60;

/// An operation. A read adds 0.
#[derive(Clone, Copy)]
pub(super) struct Addition {
    /// Index in the history.
    pub place: u32,
    pub call: u64,
    pub end: u64,
    pub amount: i64,
    /// The count before the operation, if its result shows it.
    pub found: Option<i64>,
}

/// A counter that starts at 0. One that only shrinks is mirrored.
pub(super) struct Counter {
    /// The operations that returned, by their calls.
    pub complete: Vec<Addition>,
    /// By their calls. None of them adds 0.
    pub pending: Vec<Addition>,
    /// If the counter only grows: the operations with a count, in the order that they must have.
    pub chain: Vec<Addition>,
}

impl Counter {
    pub fn new(object: &dyn Untyped, history: &[Entry<u32>], members: &[u32]) -> Option<Counter> {
        let initial = object.initial_count()?;
        let mut total = initial.unsigned_abs();
        let mut all = Vec::with_capacity(members.len());
        for &place in members {
            let Entry { call, end, operation, .. } = history[place as usize];
            let (amount, count) = object.addition(operation)?;
            total = total.saturating_add(amount.unsigned_abs());
            if total > GREATEST
                || count.is_some_and(|count| count.unsigned_abs() > GREATEST || end == PENDING)
            {
                return None;
            }
            let found = count.map(|count| count - amount - initial);
            all.push(Addition { place, call, end, amount, found });
        }
        if all.iter().all(|one| one.amount <= 0) {
            for one in &mut all {
                one.amount = -one.amount;
                one.found = one.found.map(|count| -count);
            }
        }
        Some(Counter::of(all))
    }

    fn of(mut all: Vec<Addition>) -> Counter {
        all.retain(|one| one.amount != 0 || one.end != PENDING);
        all.sort_by_number(|one| one.call);
        let only_grows = all.iter().all(|one| one.amount >= 0);
        let mut chain =
            Vec::from_iter(all.iter().copied().filter(|one| only_grows && one.found.is_some()));
        chain.sort_cold_by_key(|one| (one.found, one.amount, one.call));
        let (pending, complete) = all.into_iter().partition(|one| one.end == PENDING);
        Counter { complete, pending, chain }
    }

    /// Forgets the returns and results of the complete operations outside a range.
    pub(super) fn weakened_outside(&self, kept: Range<usize>) -> Counter {
        let weakened = self.complete.iter().enumerate().map(|(index, &one)| {
            if kept.contains(&index) { one } else { Addition { end: PENDING, found: None, ..one } }
        });
        Counter::of(weakened.chain(self.pending.iter().copied()).collect())
    }

    /// Returns two operations of the chain whose times contradict their counts, or that pass the same count.
    pub(super) fn misordered(&self) -> Option<Vec<u32>> {
        let mut called_last = self.chain.first()?;
        for next in &self.chain {
            if next.end < called_last.call {
                return Some(vec![next.place, called_last.place]);
            }
            if next.call > called_last.call {
                called_last = next;
            }
        }
        let overlaps =
            |pair: &&[Addition]| pair[1].found < pair[0].found.map(|found| found + pair[0].amount);
        Some(self.chain.windows(2).find(overlaps)?.iter().map(|one| one.place).collect())
    }

    /// Returns an operation whose count is beyond what the additions before and during it allow. A chain needs no
    /// such test, and gets a smaller core from the search.
    pub(super) fn out_of_bounds(&self) -> Option<Vec<u32>> {
        if !self.chain.is_empty() {
            return None;
        }
        [1, -1].into_iter().find_map(|sign: i64| {
            let all = || self.complete.iter().chain(&self.pending);
            let possible = Sums::new(all().map(|one| (one.call, (sign * one.amount).max(0))));
            let certain =
                Sums::new(all().map(|one| (one.end.saturating_add(1), (sign * one.amount).min(0))));
            let most = |one: &Addition| possible.until(one.end) + certain.until(one.call);
            let exceeds = |one: &&Addition| one.found.is_some_and(|found| sign * found > most(one));
            Some(vec![self.complete.iter().find(exceeds)?.place])
        })
    }
}

/// The running total of numbers that each have a time.
pub(super) struct Sums(Vec<(u64, i64)>);

impl Sums {
    pub fn new(numbers: impl Iterator<Item = (u64, i64)>) -> Sums {
        let mut sums = Vec::from_iter(numbers);
        sums.sort_by_number(|(time, _)| *time);
        for index in 1..sums.len() {
            sums[index].1 += sums[index - 1].1;
        }
        Sums(sums)
    }

    /// Returns the total up to and including a time.
    pub(super) fn until(&self, time: u64) -> i64 {
        self.0[..self.0.partition_point(|(at, _)| *at <= time)].last().map_or(0, |(_, sum)| *sum)
    }
}
