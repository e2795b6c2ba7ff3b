//! An engine for priority queues into which every element is put once, in O(n log n), after Lee and Mathur,
//! "Efficient Decrease-and-Conquer Linearizability Monitoring" (OOPSLA 2025).
//!
//! An element is certainly present from the time at which it is *stored* until it is *wanted* (see [`super`]). Its take
//! needs a time at which no lesser element is present. If there is none before the take has returned, there is no order.
//! Otherwise each take gets the first such time, and each put the last time before it. An element is then present for
//! longer only while a lesser one is, which hinders nobody. An operation that found nothing is the take of an element
//! that is greater than all others.
//!
//! *Lost takes.* An idle element has to be removed if it is stored before the take of a greater element can take effect.
//! That gives it a deadline, and there is no order if the lost takes cannot meet these. If they can, a take may still be
//! stuck: it waits for one removal, and meanwhile another idle element is stored. The engine then tries the first and the
//! last time of that take. If both need too many lost takes, another engine has to decide.

use std::ops::RangeInclusive;

use base::sort::SharedSort;

use super::lost_takes::Removals;
use super::presence::Presence;
use super::segment_trees::MinimumTree;
use super::{Element, NONE, Transfers, chain};
use crate::common::budget::Budget;
use crate::common::history::{Entry, PENDING};
use crate::common::outcome::Outcome;
use crate::common::untyped_object::Untyped;

/// The first and the last time at which a take can take effect. Empty if there is none.
type Window = RangeInclusive<u64>;

/// Returns the verdict, or `None` if the object names no priorities, or no use of the lost takes was found.
pub(super) fn decide(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    transfers: &Transfers,
    budget: &Budget<'_>,
) -> Option<Outcome> {
    let mut queue = Ranked::new(object, history, transfers)?;
    let stays = |element: &Element| transfers.lost.is_empty() || !element.is_idle();
    let windows = queue.windows(&stays);
    if let Some(stuck) = queue.stuck(&windows).next() {
        return Some(Outcome::Violation(queue.suspects(stuck, &stays)));
    }
    if transfers.lost.is_empty() {
        return Some(Outcome::Linearizable(queue.order(&windows)));
    }
    let mut removals = Removals::new(&transfers.lost, queue.deadlines(&windows));
    if let Err(put) = removals.assign(&mut queue.elements) {
        return Some(Outcome::Violation(vec![put]));
    }
    loop {
        let left = queue.windows(&|_| true);
        let stuck = Vec::from_iter(queue.stuck(&left));
        if stuck.is_empty() {
            return Some(Outcome::Linearizable(queue.order(&left)));
        }
        for stuck in stuck {
            if let Err(reason) = budget.spend(1) {
                return Some(Outcome::Unknown(reason));
            }
            let clear = |time: &u64| {
                let is_in_way = |lesser: &&Element| lesser.is_idle() && lesser.stored < *time;
                removals.demand(queue.lesser(stuck).iter().filter(is_in_way), *time)
            };
            [*windows[stuck].start(), *windows[stuck].end()].into_iter().find(clear)?;
        }
        removals.assign(&mut queue.elements).ok()?;
    }
}

/// The elements of a priority queue, the least first, and then the operations that found nothing.
struct Ranked {
    elements: Vec<Element>,
    /// For each element, the index of the first one with the same priority.
    ranks: Vec<usize>,
}

impl Ranked {
    fn new(object: &dyn Untyped, history: &[Entry<u32>], transfers: &Transfers) -> Option<Ranked> {
        let with_priority = |element: &Element| {
            Some((object.priority(history[element.put as usize].operation)?, *element))
        };
        let mut all: Vec<_> =
            transfers.elements.iter().map(with_priority).collect::<Option<_>>()?;
        all.sort_by_number(|(priority, _)| priority.abs_diff(i64::MIN));
        let mut ranks = Vec::with_capacity(all.len());
        for equals in all.chunk_by(|one, other| one.0 == other.0) {
            ranks.resize(ranks.len() + equals.len(), ranks.len());
        }
        ranks.resize(all.len() + transfers.found_nothing.len(), all.len());
        let empties = transfers.found_nothing.iter().map(|&take| {
            let Entry { call, end, .. } = history[take as usize];
            Element { put: NONE, take, called: call, stored: end, wanted: call, gone: end }
        });
        let elements = all.into_iter().map(|(_, element)| element).chain(empties).collect();
        Some(Ranked { elements, ranks })
    }

    fn lesser(&self, index: usize) -> &[Element] {
        &self.elements[..self.ranks[index]]
    }

    /// Returns the window of each take, if only the elements that `counts` selects can be in its way.
    fn windows(&self, counts: &dyn Fn(&Element) -> bool) -> Vec<Window> {
        let (mut lesser, mut added) = (Presence::default(), 0);
        let window = |(element, &rank): (&Element, &usize)| {
            for other in self.elements[added..rank].iter().filter(|other| counts(other)) {
                lesser.add(other.stored, other.wanted);
            }
            added = rank;
            lesser.first_gap(element.wanted)..=lesser.last_gap(element.gone)
        };
        self.elements.iter().zip(&self.ranks).map(window).collect()
    }

    /// Iterates over the indices of the elements whose takes have returned, but have no time to take effect.
    fn stuck(&self, windows: &[Window]) -> impl Iterator<Item = usize> {
        (0..windows.len()).filter(|&index| *windows[index].start() > self.elements[index].gone)
    }

    /// Returns the operations on a stuck element, and on lesser ones that are present throughout its take.
    fn suspects(&self, stuck: usize, counts: &dyn Fn(&Element) -> bool) -> Vec<u32> {
        let is_there = |other: &&Element| counts(other) && other.stored < other.wanted;
        let mut there = Vec::from_iter(self.lesser(stuck).iter().filter(is_there));
        there.sort_by_number(|other| other.stored);
        let element = &self.elements[stuck];
        chain(&there, element.wanted, element.gone).into_iter().chain(element.places()).collect()
    }

    /// Returns the puts of the idle elements that every order has to remove, each with the latest time for that.
    fn deadlines(&self, windows: &[Window]) -> Vec<(u32, u64)> {
        let mut starts = Vec::from_iter(windows.iter().map(|window| *window.start()));
        starts.sort_unstable();
        // The ends of the windows of greater elements, in the order of their starts.
        let mut ends = MinimumTree::new(starts.iter().map(|_| PENDING));
        let (mut deadlines, mut added) = (Vec::new(), windows.len());
        for (index, idle) in self.elements.iter().enumerate().rev().filter(|(_, one)| one.is_idle())
        {
            while self.ranks[added - 1] > self.ranks[index] {
                added -= 1;
                if !self.elements[added].is_idle() {
                    let (start, end) = windows[added].clone().into_inner();
                    let place = starts.partition_point(|&other| other < start);
                    ends.set(place, ends.within(place..place + 1).min(end));
                }
            }
            let later = starts.partition_point(|&start| start <= idle.stored);
            deadlines.push((idle.put, ends.within(later..starts.len())));
        }
        deadlines
    }

    /// Returns all operations in the order of their times, if each take comes at the start of its window.
    fn order(&self, windows: &[Window]) -> Vec<u32> {
        let timed = || self.elements.iter().zip(windows.iter().map(|window| *window.start()));
        let stays = |(element, taken): &(&Element, u64)| element.stored < *taken;
        // The sort is stable. At one time, elements leave, the least first; then others pass through; then others come.
        let mut order = Vec::from_iter(timed().filter(stays).map(|(one, taken)| (taken, one.take)));
        for (element, taken) in timed().filter(|one| !stays(one)) {
            order.extend(element.places().map(|place| (taken, place)));
        }
        order.extend(timed().filter(stays).map(|(element, _)| (element.stored, element.put)));
        order.retain(|&(time, place)| time != PENDING && place != NONE);
        order.sort_by_number(|&(time, _)| time);
        order.into_iter().map(|(_, place)| place).collect()
    }
}
