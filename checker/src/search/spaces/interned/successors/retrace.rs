//! Finds the path to a state, backwards from parent to parent, in a visited set that stores rows.
//!
//! For each state, the set stores only a few bits that identify its parent, so several rows may match them.
//! Each of these candidates is expanded, to find out whether the state is one of its successors. If this is
//! true of several candidates, the one with the smallest hash is chosen, so that the path is the same in
//! every run.

use super::possible_moves::Order;
use crate::search::common::path::Trail;
use crate::search::common::untyped_values::{Opaque, Part};
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::worker::Worker;
use crate::search::visited::{Key, RowSet};

/// Number of possible parents that are expanded together.
const TOGETHER: usize = 64;

/// One step of a path: a parent of a state, and the event that leads from the parent to the state.
struct Step {
    hash: u64,
    order: Order,
    row: Vec<Number>,
    word: u32,
}

impl Worker<'_> {
    /// Returns the path to the state with this key. If the model is not deterministic, the path can end
    /// early. The caller notices this when it executes the path again.
    pub(crate) fn retrace(&mut self, rows: &RowSet, key: Key) -> Trail<Part> {
        self.refresh();
        let with_place = rows.at((key >> 64) as u64);
        let mut state = with_place.into_iter().find(|(row, _)| self.hash(row) as u64 == key as u64);
        let mut words = Vec::new();
        while let Some((row, level)) = &state
            && *level > 0
        {
            let (parents, above) = (rows.parents(row), level - 1);
            state = self.step_to(row, &parents).map(|step| {
                words.push(step.word);
                (step.row, above)
            });
        }
        words.reverse();
        let first = state.map(|(row, _)| row);
        let initial = self.machine.initial();
        let is_first = |state: &Opaque| Some(self.space.encode(state)) == first;
        self.space.follow(initial.iter().position(is_first).unwrap_or(0), &words)
    }

    /// Finds out which of the candidates in `parents` leads to `row`, and by which event.
    fn step_to(&mut self, row: &[Number], parents: &[Vec<Number>]) -> Option<Step> {
        let mut best = None::<Step>;
        for parents in parents.chunks(TOGETHER) {
            self.rows.clear();
            self.rows.extend(parents.iter().flatten());
            self.load_states();
            self.find_moves(false);
            for index in 0..self.moves.len() {
                let step = self.moves[index];
                let parent = usize::from(step.parent);
                let hash = self.ways[parent].hash;
                if best.as_ref().is_some_and(|best| hash > best.hash) {
                    continue;
                }
                self.enter(parent);
                if !self.build(step) || self.row.numbers(self.width) != row {
                    continue;
                }
                let order = self.order(step);
                if best.as_ref().is_none_or(|best| (hash, &order) < (best.hash, &best.order)) {
                    let (row, word) = (parents[parent].clone(), self.event_code(step));
                    best = Some(Step { hash, order, row, word });
                }
            }
        }
        best
    }
}
