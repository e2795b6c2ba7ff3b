//! Avoids most tests of histories: tests a later history first, and the earlier ones only if necessary.
//!
//! Testing a history with stateright's tester takes long, and a search finds a new history every few states. A history
//! that is not linearizable remains so, whatever is appended to it. Therefore, if a history is linearizable, so are
//! all earlier histories from which it was extended, and these need no test of their own. If the later history is not
//! linearizable, this says nothing about an earlier one, which is then tested itself.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::{Duration, Instant};

use smallvec::SmallVec;

use super::machines::actor_system_interface::Number;
use super::property_bitsets::Set;
use super::worker::{Lookahead, Worker};

/// To avoid evaluating the properties on a history, the search looks for a later one that violates no property. This
/// is the highest number of changes between the two. If it were higher, failed attempts would take longer, because
/// evaluating the properties on a longer history takes more time.
const AHEAD: usize = 2;
/// An attempt to find a later history ends after [`AHEAD`] times this number of events. The number is greater
/// than 1, because many events do not change the history.
const STEPS: usize = 4;
/// If evaluating the properties on one history takes longer than this, the search begins to look for later histories:
/// if a later one violates no property, the properties need not be evaluated on the earlier ones.
const SLOW: Duration = Duration::from_micros(20);
/// Number of attempts to find a later history after which the search decides whether to continue with them. The
/// search gives up if fewer than half of the attempts were successful: the later history violated no property, so
/// that the properties need not be evaluated on the earlier one.
const ATTEMPTS: u32 = 64;

impl Worker<'_> {
    /// Returns the properties that a history shows (an `always` violated, a `sometimes` satisfied). All threads share
    /// the result, because evaluating the properties on a history can take long.
    pub(super) fn judged(&mut self, history: Number) -> Set {
        let (space, histories) = (self.space, &self.space.tables.histories);
        if let Some(known) = histories.shown(history) {
            return space.set(known);
        }
        let began = Instant::now();
        let shown = self.shown_by_history(&space.history(history));
        if self.lookahead == Lookahead::NotYet && began.elapsed() > SLOW {
            self.lookahead = Lookahead::Now;
        }
        histories.set_shown(history, space.number_of(shown));
        shown
    }

    /// Tries to prove that the history of a state violates no property, without evaluating the properties on this
    /// history. Evaluates them on a later history instead: if the later one violates no property, the earlier one does
    /// not either.
    pub(super) fn look_ahead(&mut self, row: &[Number]) {
        let history = row[self.slots + 1];
        let histories = &self.space.tables.histories;
        if self.lookahead != Lookahead::Now || histories.shown(history).is_some() {
            return;
        }
        let mut scout = self.scout.take().unwrap_or_else(|| Box::new(Worker::scout(self.space)));
        // Catches panics of the model, because looking ahead can lead to states that the search itself never
        // reaches.
        let Ok(later) = catch_unwind(AssertUnwindSafe(|| scout.later_histories(row))) else {
            self.lookahead = Lookahead::Never;
            return;
        };
        self.scout = Some(scout);
        let is_spared = later.last().is_some_and(|last| self.judged(*last) == 0);
        self.attempts += 1;
        self.spared += u32::from(is_spared);
        if self.attempts == ATTEMPTS && self.spared < ATTEMPTS / 2 {
            self.lookahead = Lookahead::Never;
        }
        if is_spared {
            let earlier = later.into_iter().chain([history]);
            for before in earlier.filter(|before| histories.shown(*before).is_none()) {
                histories.set_shown(before, self.space.number_of(0));
            }
        }
    }

    /// Returns up to [`AHEAD`] successive histories that can follow the history of a state. Stops early at a
    /// history that is known to violate no property.
    fn later_histories(&mut self, row: &[Number]) -> SmallVec<[Number; AHEAD]> {
        self.rows.clear();
        self.rows.extend(row);
        let mut later = SmallVec::new();
        for _ in 0..AHEAD * STEPS {
            let Some((history, is_harmless)) = self.next_history() else { break };
            if later.last() != Some(&history) && history != row[self.slots + 1] {
                later.push(history);
            }
            if is_harmless || later.len() == AHEAD {
                break;
            }
        }
        later
    }

    /// Replaces the state in [`Worker::rows`] by one of its successors: preferably one whose history is known
    /// to violate no property, otherwise one whose history has changed. Returns the new history, and whether
    /// it is known to violate no property. `None` if the state has no successor.
    fn next_history(&mut self) -> Option<(Number, bool)> {
        // Refreshes before each step, because the previous one can have added nodes that lie beyond the old lists.
        self.refresh();
        self.load_states();
        self.find_moves(false);
        let (column, space) = (self.slots + 1, self.space);
        let before = self.rows[column];
        let mut next: Option<Vec<Number>> = None;
        for index in 0..self.moves.len() {
            self.enter(0);
            if !self.build(self.moves[index]) {
                continue;
            }
            let history = self.row[column];
            let known = space.tables.histories.shown(history).filter(|_| history != before);
            if known.is_some_and(|known| space.set(known) == 0) {
                return Some((history, true));
            }
            let is_better = |next: &Vec<Number>| next[column] == before && history != before;
            if next.as_ref().is_none_or(is_better) {
                next = Some(self.row.numbers(self.width).to_vec());
            }
        }
        self.rows = next?;
        Some((self.rows[column], false))
    }
}
