//! Verifies that dropped messages were dead: no local state that can follow reacts to them, except with answers
//! that are dead from the start.
//!
//! By induction on a run that keeps all messages, each of its steps is then in the table of local transitions, because
//! the first step that is missing would be the delivery of a dropped message.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use rustc_hash::{FxHashMap, FxHashSet};

use super::shared::Shared;
use super::waves::Waves;
use crate::search::common::error::guarded;
use crate::search::spaces::Space;
use crate::search::spaces::interned::machines::actor_system_interface::{Input, Number};
use crate::search::spaces::interned::verification::renamed_transitions::Item;
use crate::system::MessageStatus;

/// Returns the messages that may have had an effect after they were dropped, with all their renamed forms. The table of
/// local transitions must have all renamed forms.
pub(super) fn wrongly_dropped(shared: &Shared<'_>, waves: &Waves<'_>) -> FxHashSet<Number> {
    let claims = claims(shared, waves);
    let mut graph =
        Graph { shared, successors: successors(shared), histories: FxHashMap::default() };
    for explorer in waves.explorers() {
        for &(local, history) in &explorer.closer.steps.visited {
            graph.histories.entry(local).or_default().push(history);
        }
    }
    let (next, wrong) = (AtomicUsize::new(0), boxcar::Vec::new());
    waves.threads.on_all(&|_| {
        while let Some((message, locals)) = claims.get(next.fetch_add(1, Relaxed)) {
            // A handler may panic at a message that it can never get in that state.
            if guarded(|| graph.stays_dead(*message, locals.clone())) != Ok(true) {
                wrong.push(*message);
            }
        }
    });
    shared.all_forms(Item::Message, &Vec::from_iter(wrong))
}

/// Returns one renamed form of each dropped message, with the local states in which it counted as dead.
fn claims(shared: &Shared<'_>, waves: &Waves<'_>) -> Vec<(Number, Vec<Number>)> {
    let mut dead = FxHashMap::<Number, Vec<Number>>::default();
    for explorer in waves.explorers() {
        for &(message, local) in &explorer.closer.steps.dead {
            dead.entry(message).or_default().push(local);
        }
    }
    let mut claims = FxHashMap::<Number, Vec<Number>>::default();
    for (message, locals) in dead {
        let form = |renaming| (shared.renamed(Item::Message, &[message], renaming)[0], renaming);
        let (form, renaming) = (0..shared.space.renamings()).map(form).fold((message, 0), Ord::min);
        claims.entry(form).or_default().extend(shared.renamed(Item::Local, &locals, renaming));
    }
    claims.into_iter().collect()
}

/// Returns for each local state the others that follow it directly.
fn successors(shared: &Shared<'_>) -> Vec<Vec<Number>> {
    let tables = &shared.space.tables;
    let mut successors = vec![Vec::new(); tables.locals.len()];
    for transition in (0..tables.outcomes.len()).map(|outcome| tables.outcomes.transition(outcome))
    {
        let known = &mut successors[transition.before as usize];
        if transition.beyond.is_none() && !known.contains(&transition.after) {
            known.push(transition.after);
        }
    }
    successors
}

/// What the search has found out about single local states.
struct Graph<'a, 's> {
    shared: &'a Shared<'s>,
    successors: Vec<Vec<Number>>,
    /// The histories together with which each local state was explored.
    histories: FxHashMap<Number, Vec<Number>>,
}

impl Graph<'_, '_> {
    fn stays_dead(&self, message: Number, locals: Vec<Number>) -> bool {
        let space = self.shared.space;
        let (mut outcomes, mut answers) = (Vec::new(), FxHashSet::default());
        for (local, is_changed) in self.reacting(message, locals) {
            if is_changed {
                return false;
            }
            let outcome = space.react(self.shared.slot_of(local), local, Input::Message(message));
            let Some(unheeded) = self.shared.unheeded_answers(outcome) else { return false };
            answers.extend(unheeded);
            outcomes.push(outcome);
        }
        let is_unrecorded = |outcome| {
            let mut histories = self
                .histories
                .get(&space.tables.outcomes.transition(outcome).before)
                .into_iter()
                .flatten();
            histories.all(|history| space.record(*history, outcome) == *history)
        };
        answers
            .into_iter()
            .all(|(answer, first)| self.reacting(answer, vec![first]).next().is_none())
            && self.shared.all_forms(Item::Outcome, &outcomes).into_iter().all(is_unrecorded)
    }

    /// Iterates over the local states that react to a message, among these and all that can follow them, each with
    /// whether it changes.
    fn reacting(
        &self,
        message: Number,
        mut waiting: Vec<Number>,
    ) -> impl Iterator<Item = (Number, bool)> {
        let (machine, tables) = (self.shared.space.machine, &self.shared.space.tables);
        let envelope = tables.envelopes.item(message).0;
        let mut is_seen = vec![false; self.successors.len()];
        let mut is_new =
            move |local: &Number| !std::mem::replace(&mut is_seen[*local as usize], true);
        waiting.retain(&mut is_new);
        let following = std::iter::from_fn(move || {
            let local = waiting.pop().filter(|_| self.shared.watch.stopped().is_none())?;
            waiting.extend(self.successors[local as usize].iter().copied().filter(&mut is_new));
            Some(local)
        });
        following.filter_map(move |local| {
            let (slot, state) = tables.locals.item(local).0;
            if machine.status(envelope, state) == Some(MessageStatus::Withheld) {
                return None;
            }
            Some((local, machine.react(*slot, state, Input::Message(envelope))?.local != *state))
        })
    }
}
