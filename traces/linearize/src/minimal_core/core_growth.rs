//! Finds a few operations that contradict each other, beginning with an operation that could not be
//! explained.
//!
//! The search selects operations one after the other, and begins with the unexplained operation. After each
//! selection, an engine looks for an order that explains the selected operations, while the results of all
//! others are ignored. If there is no order, the selected operations contradict each other, and the search is
//! done. Otherwise, the order disagrees with some operation that is not selected yet: the operation comes later
//! in the order than its return allows, or its result is impossible there. The search selects this operation
//! next. In this way, the engine has to explain only few results at a time, and every selected operation is
//! related to the earlier ones.

use base::sort::SharedSort;
use rustc_hash::FxHashSet;

use crate::common::budget::Budget;
use crate::common::history::Entry;
use crate::common::untyped_object::{States, Untyped};

/// Maximum number of operations for which the search tries all positions in one order. Operations with later calls are
/// tried first. The bound keeps a long history from taking quadratic time.
const MOST_LOOKED_AT: usize = 4_096;

/// The operations that the search has not selected yet. As long as the selected operations have an order, the
/// search selects further operations from here that this order does not explain.
pub(crate) struct Remaining<'a> {
    object: &'a dyn Untyped,
    history: &'a [Entry<u32>],
    /// Indices of the operations in the history, the latest call first.
    places: Vec<u32>,
    is_remaining: Vec<bool>,
}

/// How well an operation fits into an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fit {
    /// The operation is possible at some position in the order, and all later operations remain possible.
    Fits,
    /// The operation is possible at some position in the order, but always makes a later operation
    /// impossible.
    Disturbs,
    /// The operation is not possible anywhere in the order.
    Misses,
}

impl<'a> Remaining<'a> {
    pub fn new(
        object: &'a dyn Untyped,
        history: &'a [Entry<u32>],
        mut places: Vec<u32>,
    ) -> Remaining<'a> {
        places.sort_by_number(|&place| u64::MAX - history[place as usize].call);
        let mut is_remaining = vec![false; history.len()];
        places.iter().for_each(|&place| is_remaining[place as usize] = true);
        Remaining { object, history, places, is_remaining }
    }

    /// Removes and returns operations that this order does not explain. There are three cases: operations that
    /// come later in the order than their returns allow, all equal to each other; one operation whose recorded
    /// result is impossible at its position; or one operation that is missing in the order and fits nowhere.
    /// Returns an empty list if no such operation is found within the limits.
    pub(crate) fn take_contradicting(&mut self, order: &[u32], budget: &Budget<'_>) -> Vec<u32> {
        let contradicting = self.contradicting(order, budget);
        contradicting.iter().for_each(|&place| self.is_remaining[place as usize] = false);
        self.places.retain(|&place| self.is_remaining[place as usize]);
        contradicting
    }

    /// Finds the operations for [`take_contradicting`](Self::take_contradicting), without removing them.
    fn contradicting(&self, order: &[u32], budget: &Budget<'_>) -> Vec<u32> {
        let late = self.late(order);
        if !late.is_empty() {
            return late;
        }
        let mut known = self.object.states();
        // The states of the object before each operation of the order and after the last one, as numbers in
        // `known`.
        let mut states = vec![0];
        for &place in order {
            if budget.check_limits().is_err() {
                return Vec::new();
            }
            let operation = self.history[place as usize].operation;
            match known.step(states[states.len() - 1], operation) {
                Some(next) => states.push(next),
                None => {
                    return [place]
                        .into_iter()
                        .filter(|&p| self.is_remaining[p as usize])
                        .collect();
                }
            }
        }
        let is_there: FxHashSet<u32> = order.iter().copied().collect();
        let others = self.places.iter().filter(|place| !is_there.contains(place));
        let mut missing = None;
        let count = known.len();
        for &other in others.take(MOST_LOOKED_AT) {
            if budget.check_limits().is_err() {
                return Vec::new();
            }
            // Removes the states that the attempt with the previous operation has added, to save memory.
            known.truncate(count);
            match self.fit(other, order, &states, &mut *known) {
                Fit::Fits => {}
                Fit::Disturbs => return vec![other],
                Fit::Misses => drop(missing.get_or_insert(other)),
            }
        }
        missing.into_iter().collect()
    }

    /// Finds an operation that comes too late in the order: it had returned before the call of an operation
    /// that precedes it there. Returns all remaining operations that are equal to it and would come too late
    /// at its position as well.
    fn late(&self, order: &[u32]) -> Vec<u32> {
        let mut called = 0;
        let mut late = None;
        for &place in order {
            let Entry { call, end, operation, .. } = self.history[place as usize];
            if end < called && self.is_remaining[place as usize] {
                late = Some((operation, called));
            }
            called = called.max(call);
        }
        let Some((operation, called)) = late else { return Vec::new() };
        let is_alike = |place: &u32| {
            let other = &self.history[*place as usize];
            other.end < called && self.object.are_equal(other.operation, operation)
        };
        self.places.iter().copied().filter(is_alike).collect()
    }

    /// Tries an operation at every position in the order that its times allow. `states` has the states of the
    /// object before each operation of the order and after the last one, as numbers in `known`.
    fn fit(&self, other: u32, order: &[u32], states: &[u32], known: &mut dyn States) -> Fit {
        let Entry { call, end, operation, .. } = self.history[other as usize];
        let of = |place: &u32| &self.history[*place as usize];
        let from = order.iter().rposition(|place| of(place).end < call).map_or(0, |last| last + 1);
        let to = order.iter().position(|place| of(place).call > end).unwrap_or(order.len());
        let mut fit = Fit::Misses;
        for position in from..=to.max(from) {
            let Some(&state) = states.get(position) else { break };
            let Some(next) = known.step(state, operation) else { continue };
            if self.goes_on(next, &order[position..], &states[position..], known) {
                return Fit::Fits;
            }
            fit = Fit::Disturbs;
        }
        fit
    }

    /// Whether the operations of `order` remain possible after another operation was inserted before them,
    /// which led to `state`. `states` has the state before each of them without the inserted operation. As
    /// soon as the old and the new state are equal, the rest is possible.
    fn goes_on(
        &self,
        mut state: u32,
        order: &[u32],
        states: &[u32],
        known: &mut dyn States,
    ) -> bool {
        for (&place, &before) in order.iter().zip(states) {
            if state == before {
                return true;
            }
            match known.step(state, self.history[place as usize].operation) {
                Some(next) => state = next,
                None => return false,
            }
        }
        true
    }
}
