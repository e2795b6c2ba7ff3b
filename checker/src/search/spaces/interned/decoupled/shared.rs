//! What all threads of a decoupled search share.

use std::panic::resume_unwind;
use std::sync::{Mutex, PoisonError};

use rustc_hash::FxHashSet;

use super::sets::{Centre, Row, Sets, members};
use crate::search::common::watch::Watch;
use crate::search::spaces::Space;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::property_bitsets::Set;
use crate::search::spaces::interned::tables::memo::Memo;
use crate::search::spaces::interned::verification::renamed_transitions::{Item, Mirror};
use crate::system::MessageStatus;

/// Guesses that make the search faster. If one turns out wrong, the search begins again without it.
pub(super) struct Shortcuts {
    /// Whether messages that seem to have no effect any more are dropped.
    pub(super) drops_messages: bool,
    /// Whether this includes messages whose answers seem to have no effect.
    pub(super) drops_answered: bool,
    /// Messages that only seemed so.
    pub(super) kept_messages: FxHashSet<Number>,
    /// Whether a history forgets its last event at once, and not at the beginning of the next.
    pub(super) forgets_at_once: bool,
    /// Properties that have turned out to read the network.
    pub(super) unjudged: Set,
}

/// The tables and the initial state of a decoupled search.
pub(super) struct Shared<'s> {
    pub(super) space: &'s Interned<'s>,
    pub(super) shortcuts: &'s Shortcuts,
    pub(super) watch: &'s Watch,
    pub(super) locals: Sets<'s>,
    pub(super) messages: Sets<'s>,
    pub(super) initial: (Centre, Row),
    /// The messages of the initial state, with an entry for each copy.
    pub(super) initial_messages: Vec<Number>,
    /// Whether a bound ties the actors together. Each actor then has a single local state in each set-state.
    pub(super) is_coupled: bool,
    /// Maps a renaming and a set to the renamed set, for local states and for messages.
    pub(super) renamed_sets: [Memo; 2],
    mirror: Option<Mutex<Mirror<'s>>>,
}

impl<'s> Shared<'s> {
    pub(super) fn new(space: &'s Interned<'s>, shortcuts: &'s Shortcuts, watch: &'s Watch) -> Self {
        let (tables, slots) = (&space.tables, space.shape.slots);
        let (locals, messages) = (Sets::of_locals(tables), Sets::of_messages(tables));
        let nodes = space.encode(&space.machine.initial()[0]);
        let mut is_coupled = space.machine.has_bound_on_all();
        let (mut row, mut initial_messages) = (Row::new(), Vec::new());
        for (slot, node) in nodes[..slots].iter().enumerate() {
            let content = tables.nodes[slot].content(*node);
            is_coupled |= space.machine.beyond(&tables.locals.item(content[0]).0.1).is_some();
            initial_messages.extend(&content[1..]);
            row.extend([
                locals.number([content[0]]),
                messages.number(content[1..].iter().copied()),
            ]);
        }
        Shared {
            space,
            shortcuts,
            watch,
            locals,
            messages,
            initial: (Centre { history: nodes[slots + 1], counters: nodes[slots + 2] }, row),
            initial_messages,
            is_coupled,
            renamed_sets: Default::default(),
            mirror: Mirror::of(space).map(Mutex::new),
        }
    }

    /// Returns the sets that the numbers in a column of a [`Row`] refer to.
    #[inline]
    pub(super) fn sets(&self, column: usize) -> &Sets<'s> {
        [&self.locals, &self.messages][column % 2]
    }

    pub(super) fn slot_of(&self, local: Number) -> usize {
        self.space.tables.locals.item(local).0.0
    }

    /// Renames local states, messages or outcomes. Ends the search if interchangeable actors behave differently.
    pub(super) fn renamed(&self, item: Item, numbers: &[Number], renaming: usize) -> Vec<Number> {
        let rename = |mirror: &mut Mirror<'s>| {
            numbers.iter().map(|number| mirror.renamed(item, *number, renaming)).collect()
        };
        self.with_mirror(rename).unwrap_or_else(|| numbers.to_vec())
    }

    /// Returns the distinct results of all renamings.
    pub(super) fn all_forms(&self, item: Item, numbers: &[Number]) -> FxHashSet<Number> {
        (0..self.space.renamings())
            .flat_map(|renaming| self.renamed(item, numbers, renaming))
            .collect()
    }

    /// Adds the renamed forms of all local transitions to their table, which verifies them.
    pub(super) fn verify_symmetry(&self) {
        let goes_on = || self.watch.stopped().is_none();
        self.with_mirror(|mirror| mirror.verify(self.space.tables.outcomes.pairs(), &goes_on));
    }

    fn with_mirror<T>(&self, ask: impl FnOnce(&mut Mirror<'s>) -> Result<T, String>) -> Option<T> {
        let answer = ask(&mut self.mirror.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner));
        Some(answer.unwrap_or_else(|mistake| resume_unwind(Box::new(mistake))))
    }

    /// Returns the answers of an outcome that leaves its actor as it is, each with the initial state of its receiver, if
    /// all of them seem dead from there on.
    pub(super) fn unheeded_answers(&self, outcome: u32) -> Option<Vec<(Number, Number)>> {
        let tables = &self.space.tables;
        let transition = tables.outcomes.transition(outcome);
        let unheeded = |&answer: &Number| {
            let first =
                self.locals.get(self.initial.1[members(tables.message_facts(answer).to)])[0];
            let is_dead = matches!(
                self.space.status(answer, first),
                Some(MessageStatus::Withheld | MessageStatus::Obsolete)
            );
            is_dead.then_some((answer, first))
        };
        let is_idle = transition.after == transition.before
            && self.shortcuts.drops_answered
            && self.shortcuts.forgets_at_once;
        is_idle.then(|| transition.sent.iter().map(unheeded).collect())?
    }

    /// Whether single local states of all actors are within the bounds that tie them together.
    pub(super) fn is_within(&self, row: &Row) -> bool {
        if !self.is_coupled {
            return true;
        }
        let machine = self.space.machine;
        let local = |set: &Number| &self.space.tables.locals.item(self.locals.get(*set)[0]).0.1;
        let locals: Vec<_> = row.iter().step_by(2).map(local).collect();
        let beyond = locals.iter().find_map(|local| machine.beyond(local));
        beyond
            .or_else(|| machine.beyond_together(&locals))
            .inspect(|bound| machine.note(bound))
            .is_none()
    }
}
