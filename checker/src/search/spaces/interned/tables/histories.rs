//! Stores the histories of a search, most of them as differences from earlier ones.
//!
//! A history of stateright's tester takes thousands of bytes, and a search finds a new history every few
//! states. Therefore most histories are not kept in memory. For each of these, the search stores the number
//! of an earlier history and the outcome (the effect of an input) that was recorded next, and recomputes the
//! history from them on demand.

use std::borrow::Cow;
use std::cell::Cell;
use std::hash::BuildHasher;

use rustc_hash::FxBuildHasher;

use super::component_table::Table;
use crate::fingerprint::fingerprint;
use crate::search::common::untyped_values::{Complete, Part};
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::Number;

/// Number of histories that are always kept in memory, because so few take little space. Only later ones are
/// stored as differences.
const FEW: usize = 1 << 13;
/// Reading a history that is stored as a difference can require that earlier histories are recomputed first. This is
/// the maximum number of histories to recompute, itself included. A history that would need more is kept in memory.
const MOST_STEPS: u8 = 2;

/// A history, either kept in memory or described by its difference from an earlier one.
pub(crate) enum History {
    Whole(Part),
    /// Recomputed on demand, by recording `outcome` in the history `before`. `steps` is the number of
    /// histories that must be recomputed for this one, itself included.
    Later {
        before: Number,
        outcome: u32,
        steps: u8,
    },
}

pub(crate) type Histories = Table<History>;

impl Histories {
    /// Returns a history that is in memory. Must not be called for systems with large histories, because some of their
    /// histories are not kept in memory.
    pub(crate) fn whole(&self, number: Number) -> &Part {
        match self.item(number).0 {
            History::Whole(history) => history,
            History::Later { .. } => unreachable!("this history is not kept in memory"),
        }
    }
}

impl Interned<'_> {
    /// Returns the history with this number. Recomputes it if it is not in memory.
    pub(crate) fn history(&self, number: Number) -> Cow<'_, Part> {
        match *self.tables.histories.item(number).0 {
            History::Whole(ref history) => Cow::Borrowed(history),
            History::Later { before, outcome, .. } => {
                let recorded = self.history_after(&self.history(before), outcome);
                Cow::Owned(recorded.expect("recording the event again did not change the history"))
            }
        }
    }

    /// Returns the number of a history, and stores it if it is new. `from` has the number of the preceding
    /// history, and the outcome (the effect of an input) that was recorded in it. From these, the new history
    /// can be recomputed, and need not be kept in memory. `from` is `None` if no outcome led to the history,
    /// for example in an initial state.
    pub(crate) fn number_of_history(&self, history: Part, from: Option<(Number, u32)>) -> Number {
        let steps = |before| match self.tables.histories.item(before).0 {
            History::Whole(_) => 1,
            History::Later { steps, .. } => steps + 1,
        };
        let is_to_be_made = self.shape.has_large_histories && self.tables.histories.len() >= FEW;
        let later = from.filter(|_| is_to_be_made).and_then(|(before, outcome)| {
            let steps = steps(before);
            (steps <= MOST_STEPS).then_some(History::Later { before, outcome, steps })
        });
        let twin = self.shape.may_leave_out.then(|| history.clone());
        let is_new = Cell::new(false);
        let number = self.tables.histories.number_as(
            FxBuildHasher.hash_one(&history),
            history,
            |number, history| *self.history(number) == *history,
            |history| fingerprint(&("history", Complete(history.clone()))),
            |_, history, print| {
                is_new.set(true);
                (later.unwrap_or(History::Whole(history)), print)
            },
        );
        if let Some(twin) = twin.filter(|_| !is_new.get()) {
            self.meet_history(number, twin);
        }
        number
    }
}
