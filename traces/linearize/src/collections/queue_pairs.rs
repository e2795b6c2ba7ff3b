//! An engine for queues into which an element is put several times. It searches for the put that belongs to each take.
//!
//! A queue returns elements in the order in which they were put, so the search chooses the next put and the next take
//! together, as a *pair*. A search through the states of the queue would notice a wrong order of two puts only when their
//! elements are taken, after it has tried all orders of the puts in between.
//!
//! By the conditions in `queue.rs`, a pair can come next if no take that is left returned before one of its two operations
//! was called, and no put that is left returned before its put was called. An operation that found nothing counts as a
//! take. It can come next if no put that is left returned before this operation, or an earlier one, was called. All this
//! depends only on which operations are left, so the search never continues twice with the same.
//!
//! Three rules leave out choices that another one can replace in any order:
//!
//! - An operation that found nothing comes as soon as it can.
//! - Of the puts of equal elements, only the one that returns first is tried.
//! - The same holds for takes, unless the first to return was called so late that the queue could no longer be empty.

use base::sort::SharedSort;
use rustc_hash::FxHashSet;

use super::{NONE, Pair, Placed};
use crate::common::budget::{Budget, STEPS_BETWEEN_CHECKS};
use crate::common::history::{Entry, PENDING};
use crate::common::object::Transfer;
use crate::common::outcome::Outcome;

/// Returns pairs with which the operations have an order. An error says that there are none, or that a limit was reached.
/// Returns `None` if a pending take has an element, or a take that returned has none.
pub(super) fn search(
    history: &[Entry<u32>],
    operations: &[Placed],
    budget: &Budget<'_>,
) -> Option<Result<Vec<Pair>, Outcome>> {
    Some(Queue::new(history, operations)?.search(budget))
}

/// A put, a take, or an operation that found nothing.
#[derive(Clone, Copy)]
struct Call {
    place: u32,
    /// `None` if the operation found nothing.
    element: Option<u32>,
    call: u64,
    end: u64,
}

/// The puts or the takes that are left, by their indices in the order of the calls.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Left {
    /// Those that were called before any of them returned, in the order of their returns.
    open: Vec<u32>,
    /// This one and all behind it are left, too.
    next: u32,
}

impl Left {
    fn open<'a>(&'a self, all: &'a [Call]) -> impl Iterator<Item = (usize, &'a Call)> {
        self.open.iter().map(|&index| &all[index as usize]).enumerate()
    }

    /// Returns the time of the first return.
    fn deadline(&self, all: &[Call]) -> u64 {
        self.open.first().map_or(PENDING, |&index| all[index as usize].end)
    }

    /// Removes the operation at this position in `open`, and returns it.
    fn remove(&mut self, position: usize, all: &[Call]) -> Call {
        let removed = all[self.open.remove(position) as usize];
        self.fill(all);
        removed
    }

    fn fill(&mut self, all: &[Call]) {
        while let Some(next) = all.get(self.next as usize)
            && next.call <= self.deadline(all)
        {
            let position = self.open.partition_point(|&open| all[open as usize].end <= next.end);
            self.open.insert(position, self.next);
            self.next += 1;
        }
    }
}

/// A point that the search has reached.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Configuration {
    puts: Left,
    takes: Left,
    /// Number of lost takes that were used, in the order of their calls.
    lost: usize,
    /// The latest call of a take that is not left. The queue cannot be empty before it.
    latest: u64,
}

/// The operations of a queue, in the order of their calls.
#[derive(Default)]
struct Queue {
    puts: Vec<Call>,
    takes: Vec<Call>,
    /// The times at which the lost takes were called.
    lost: Vec<u64>,
}

impl Queue {
    fn new(history: &[Entry<u32>], operations: &[Placed]) -> Option<Queue> {
        let mut queue = Queue::default();
        for &(place, transfer) in operations {
            let Entry { call, end, .. } = history[place as usize];
            let of = |element| Call { place, element, call, end };
            match (transfer, end == PENDING) {
                (Transfer::Put(element), _) => queue.puts.push(of(Some(element))),
                (Transfer::Take(element), false) => queue.takes.push(of(Some(element))),
                (Transfer::Empty, false) => queue.takes.push(of(None)),
                (Transfer::Lost, true) => queue.lost.push(call),
                (Transfer::Empty, true) => {}
                (Transfer::Take(_), true) | (Transfer::Lost, false) => return None,
            }
        }
        queue.puts.sort_by_number(|put| put.call);
        queue.takes.sort_by_number(|take| take.call);
        queue.lost.sort_unstable();
        Some(queue)
    }

    fn search(&self, budget: &Budget<'_>) -> Result<Vec<Pair>, Outcome> {
        let mut first = Configuration::default();
        first.puts.fill(&self.puts);
        first.takes.fill(&self.takes);
        // Each configuration comes with the number of pairs before the one that has led to it, and with that pair.
        let mut untried = vec![(first, 0, Pair { put: NONE, take: NONE })];
        let (mut pairs, mut known) = (Vec::new(), FxHashSet::default());
        // The first take that was left where the search came farthest, with the time of its return.
        let mut unexplained = (0, NONE);
        while let Some((mut at, depth, pair)) = untried.pop() {
            self.skip_empties(&mut at);
            if known.contains(&at) {
                continue;
            }
            pairs.truncate(depth);
            pairs.push(pair);
            let Some((_, take)) = at.takes.open(&self.takes).next() else {
                pairs.retain(|pair| pair.take != NONE);
                return Ok(pairs);
            };
            if unexplained.0 <= take.end {
                unexplained = (take.end, take.place);
            }
            let choices = self.choices(&at).into_iter().rev();
            untried.extend(choices.map(|choice| self.after(&at, choice, depth + 1)));
            known.insert(at);
            if (known.len() as u64).is_multiple_of(STEPS_BETWEEN_CHECKS) {
                budget.spend(STEPS_BETWEEN_CHECKS).map_err(Outcome::Unknown)?;
            }
        }
        Err(Outcome::Violation(vec![unexplained.1]))
    }

    /// Removes the operations that found nothing, as far as the queue can be empty now.
    fn skip_empties(&self, at: &mut Configuration) {
        let deadline = at.puts.deadline(&self.puts);
        let is_possible =
            |(_, take): &(usize, &Call)| take.element.is_none() && take.call <= deadline;
        while at.latest <= deadline {
            let Some((position, _)) = at.takes.open(&self.takes).find(is_possible) else { break };
            at.latest = at.latest.max(at.takes.remove(position, &self.takes).call);
        }
    }

    /// Returns the pairs that can come next, the likeliest first, as positions among the open puts and takes. A pair
    /// without a take uses a lost one.
    fn choices(&self, at: &Configuration) -> Vec<(usize, Option<usize>)> {
        let deadline = at.takes.deadline(&self.takes);
        let puts = || at.puts.open(&self.puts).filter(|(_, put)| put.call <= deadline);
        let first_put =
            |element| puts().find(|(_, put)| put.element == element).map(|(put, _)| put);
        let harmless = at.latest.max(at.puts.deadline(&self.puts));
        let mut choices = Vec::new();
        for (position, take) in at.takes.open(&self.takes) {
            let replaces = |(_, other): (usize, &Call)| {
                other.element == take.element && other.call <= harmless.max(take.call)
            };
            if !at.takes.open(&self.takes).take(position).any(replaces) {
                choices.extend(first_put(take.element).map(|put| (put, Some(position))));
            }
        }
        if self.lost.get(at.lost).is_some_and(|&call| call <= deadline) {
            // A pending put need not happen, so no lost take is spent on it.
            let is_tried = |(position, put): &(usize, &Call)| {
                put.end != PENDING && first_put(put.element) == Some(*position)
            };
            choices.extend(puts().filter(is_tried).map(|(put, _)| (put, None)));
        }
        choices
    }

    /// Returns the entry of the search for the configuration after a choice.
    fn after(
        &self,
        at: &Configuration,
        (put, take): (usize, Option<usize>),
        depth: usize,
    ) -> (Configuration, usize, Pair) {
        let mut next = at.clone();
        let put = next.puts.remove(put, &self.puts).place;
        let take = take.map(|position| next.takes.remove(position, &self.takes));
        next.latest = next.latest.max(take.map_or_else(|| self.lost[at.lost], |take| take.call));
        next.lost += usize::from(take.is_none());
        (next, depth, Pair { put, take: take.map_or(NONE, |take| take.place) })
    }
}
