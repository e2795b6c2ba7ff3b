//! Lets operations that return after all calls be pending, because that is how users of Porcupine record a timeout.
//!
//! This only allows more orders, so a violation stands. An order counts if the operations that it has left out fit
//! behind it.

use rustc_hash::FxHashSet;

use crate::common::history::{Entry, PENDING};
use crate::common::untyped_object::Untyped;

/// So many of the last calls keep their returns, which are late only because the history ends.
const LAST_CALLS: usize = 3;

/// A history in which the operations with late returns are pending, beside the recorded one.
pub(super) struct Relaxed<'a> {
    recorded: &'a [Entry<u32>],
    pub history: Vec<Entry<u32>>,
}

impl<'a> Relaxed<'a> {
    pub fn new(recorded: &'a [Entry<u32>], parts: &[Vec<u32>]) -> Relaxed<'a> {
        let mut history = recorded.to_vec();
        for members in parts {
            let mut calls =
                Vec::from_iter(members.iter().map(|&place| recorded[place as usize].call));
            calls.sort_unstable();
            let Some(&[recent, .., last]) = calls.last_chunk::<LAST_CALLS>() else { continue };
            for &place in members {
                let entry = &mut history[place as usize];
                if entry.call < recent && entry.end >= last {
                    entry.end = PENDING;
                }
            }
        }
        Relaxed { recorded, history }
    }

    /// Appends the operations that an order lacks. Those that do not fit get their returns back, for another search.
    pub fn complete(
        &mut self,
        object: &dyn Untyped,
        members: &[u32],
        mut order: Vec<u32>,
    ) -> Option<Vec<u32>> {
        if order.len() == members.len() {
            return Some(order);
        }
        let mut states = object.states();
        let mut step =
            |state, place: u32| states.step(state, self.recorded[place as usize].operation);
        let mut state = order.iter().try_fold(0, |state, &place| step(state, place))?;
        let taken = FxHashSet::from_iter(order.iter().copied());
        let mut all_fit = true;
        for &place in members {
            let recorded = &self.recorded[place as usize];
            if recorded.is_pending() || taken.contains(&place) {
                continue;
            }
            order.push(place);
            match step(state, place) {
                Some(next) => state = next,
                None => {
                    self.history[place as usize].end = recorded.end;
                    all_fit = false;
                }
            }
        }
        all_fit.then_some(order)
    }
}
