//! Turns a chain of set-states into local transitions: repeats the changes forwards, picks one of the last states, and
//! follows it backwards.

use std::collections::VecDeque;

use rustc_hash::FxHashMap;

use super::closure::{Effect, Move};
use super::region::{Explorer, Origin};
use super::saturation::Change;
use super::sets::{Centre, Row, members};
use super::steps::Step;
use super::waves::Waves;
use crate::search::spaces::interned::machines::actor_system_interface::{Input, Number};
use crate::search::spaces::interned::verification::renamed_transitions::Item;

/// Returns the outcomes that lead to a state of this origin which shows what the explorer's judge wants.
pub(super) fn retrace(waves: &Waves<'_>, explorer: &mut Explorer<'_>, origin: Origin) -> Vec<u32> {
    let (mut centre, mut row) = explorer.shared.initial.clone();
    let mut changes = Vec::new();
    let mut ancestry = waves.ancestry(origin).into_iter();
    loop {
        explorer.closer.enter(centre);
        let observe = &mut |row: &Row, change| changes.push((centre, row.clone(), change));
        let closures = explorer.closer.saturate(&mut row, observe);
        let Some(Origin { choice, renaming, .. }) = ancestry.next() else { break };
        let made = explorer.moves(&closures)[choice as usize];
        observe(&row, Change::Move(made));
        row = explorer.closer.successor(&row, made);
        if made.effect.is_passing {
            centre = made.effect.centre;
            break;
        }
        observe(&row, Change::Rename(renaming.into()));
        row = explorer.renamer.renamed(&row, renaming.into());
        centre = waves.representative(&explorer.arrivals(made.effect.centre));
    }
    let mut back =
        Backwards { locals: pick(explorer, centre, row), outcomes: Vec::new(), explorer };
    for (centre, row, change) in changes.into_iter().rev() {
        back.explorer.closer.enter(centre);
        back.undo(&row, change);
    }
    back.outcomes.into_iter().rev().collect()
}

/// Picks a local state of each actor, so that they still show the wanted property.
fn pick(explorer: &mut Explorer<'_>, centre: Centre, mut row: Row) -> Vec<Number> {
    let sets = &explorer.shared.locals;
    let slots = 0..row.len() / 2;
    let pick = |slot| {
        let picked = sets.by_content(row[members(slot)]).into_iter().find(|local| {
            row[members(slot)] = sets.number([*local]);
            explorer.judge.shown(centre, &row) != 0
        });
        picked.expect("a property has another result for the same state than before")
    };
    slots.map(pick).collect()
}

/// A path of local transitions that is built from its last state to its first.
struct Backwards<'a, 's> {
    explorer: &'a mut Explorer<'s>,
    /// The local state of each actor at this point of the path.
    locals: Vec<Number>,
    /// The rest of the path, last step first.
    outcomes: Vec<u32>,
}

impl Backwards<'_, '_> {
    /// Goes back to a state of `row`, the set-state before a change.
    fn undo(&mut self, row: &Row, change: Change) {
        let shared = self.explorer.shared;
        match change {
            Change::Close(slot) => self.undo_silent_steps(row, slot),
            Change::Lossless(made) if self.can_skip(row, made) => {}
            Change::Lossless(made) => {
                let after = self.explorer.closer.moved(row, made);
                self.undo_silent_steps(&after, made.slot);
                self.undo_move(row, made);
            }
            Change::Move(made) => self.undo_move(row, made),
            Change::Rename(renaming) => {
                let Some(symmetry) = &shared.space.symmetry else { return };
                let inverse = symmetry.inverse(renaming);
                self.outcomes = shared.renamed(Item::Outcome, &self.outcomes, inverse);
                for local in shared.renamed(Item::Local, &self.locals, inverse) {
                    self.locals[shared.slot_of(local)] = local;
                }
            }
        }
    }

    fn can_skip(&self, row: &Row, made: Move) -> bool {
        let shared = self.explorer.shared;
        let needs_it = |outcome: &u32| match shared.space.tables.outcomes.transition(*outcome).input
        {
            Input::Message(message) => shared.messages.contains(made.effect.news, message),
            _ => false,
        };
        shared.locals.contains(row[members(made.slot)], self.locals[made.slot])
            && !self.outcomes.iter().any(needs_it)
    }

    fn undo_move(&mut self, row: &Row, made: Move) {
        let target = self.locals[made.slot];
        let messages = &self.explorer.shared.messages;
        let is_made = |(step, effect): &(Step, Effect)| match made.effect.is_passing {
            true => step.centre == made.effect.centre,
            // More of its messages may count as news by now, because their receivers have been closed since.
            false => {
                effect.centre == made.effect.centre
                    && messages.is_subset(made.effect.news, step.sent)
            }
        };
        let mut sources =
            self.explorer.shared.locals.by_content(row[members(made.slot)]).into_iter();
        let found = sources.find_map(|local| {
            self.steps(row, local)
                .into_iter()
                .filter(is_made)
                .find(|(step, _)| step.after == target)
        });
        self.undo_step(found.expect("a move consists of steps").0.outcome);
    }

    fn undo_silent_steps(&mut self, row: &Row, slot: usize) {
        let mut queue = VecDeque::from(self.explorer.shared.locals.by_content(row[members(slot)]));
        let mut reached_by: FxHashMap<_, _> = queue.iter().map(|local| (*local, None)).collect();
        while !reached_by.contains_key(&self.locals[slot]) {
            let local = queue.pop_front().expect("silent steps lead to each member of a closure");
            for (step, effect) in self.steps(row, local) {
                if self.explorer.closer.is_silent(effect) && !reached_by.contains_key(&step.after) {
                    reached_by.insert(step.after, Some(step.outcome));
                    queue.push_back(step.after);
                }
            }
        }
        while let Some(outcome) = reached_by[&self.locals[slot]] {
            self.undo_step(outcome);
        }
    }

    fn undo_step(&mut self, outcome: u32) {
        let transition = self.explorer.shared.space.tables.outcomes.transition(outcome);
        self.locals[transition.slot] = transition.before;
        self.outcomes.push(outcome);
    }

    /// Returns the steps of a local state in an order that is the same in every run.
    fn steps(&mut self, row: &Row, local: Number) -> Vec<(Step, Effect)> {
        let tables = &self.explorer.shared.space.tables;
        let mut steps = self.explorer.closer.steps_with_effects(row, local);
        steps.sort_by_cached_key(|(step, _)| {
            match tables.outcomes.transition(step.outcome).input {
                Input::Message(message) => tables.message_facts(message).hash as u64,
                _ => u64::MAX,
            }
        });
        steps
    }
}
