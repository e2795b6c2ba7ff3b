//! Whole states for the properties that read them. A thread changes a few in place, because the next state differs in
//! few components, and building one takes longer than most properties.

use crate::search::common::untyped_values::Opaque;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{
    Change, Discipline, Number,
};

/// Number of states that a thread keeps if histories take long to copy. Neighbouring states have fewer histories.
const WITH_LARGE_HISTORIES: usize = 64;

/// The latest whole states of one thread, each with its row.
pub(crate) struct WholeStates(Vec<Option<(Vec<Number>, Opaque)>>);

impl WholeStates {
    pub(crate) fn new(has_large_histories: bool) -> WholeStates {
        let count = if has_large_histories { WITH_LARGE_HISTORIES } else { 1 };
        WholeStates((0..count).map(|_| None).collect())
    }

    /// Returns the state that a row stands for.
    pub(crate) fn of(&mut self, space: &Interned<'_>, row: &[Number]) -> &Opaque {
        let place = row[space.shape.slots + 1] as usize % self.0.len();
        let (known, state) = self.0[place].get_or_insert_with(|| (row.to_vec(), space.decode(row)));
        space.change(state, known, row);
        known.copy_from_slice(row);
        state
    }
}

impl Interned<'_> {
    /// Turns the state of the row `before` into that of the row `after`.
    fn change(&self, state: &mut Opaque, before: &[Number], after: &[Number]) {
        if self.shape.discipline == Discipline::Queue {
            // The position of a message in its queue matters.
            *state = self.decode(after);
            return;
        }
        let (tables, slots) = (&self.tables, self.shape.slots);
        let mut apply = |change: Change<'_>| self.machine.change(state, change);
        for slot in (0..=slots).filter(|&slot| before[slot] != after[slot]) {
            let nodes = &tables.nodes[slot];
            let (old, new) = (nodes.content(before[slot]), nodes.content(after[slot]));
            if old[0] != new[0] {
                apply(Change::Local(slot, &tables.locals.item(new[0]).0.1));
            }
            let (old, new) = without_common_ends(&old[1..], &new[1..]);
            old.iter().for_each(|&one| apply(Change::Remove(tables.envelopes.item(one).0)));
            new.iter().for_each(|&one| apply(Change::Add(tables.envelopes.item(one).0)));
        }
        if before[slots + 1] != after[slots + 1] {
            apply(Change::History(&self.history(after[slots + 1])));
        }
        if before[slots + 2] != after[slots + 2] {
            apply(Change::Counters(tables.counters.item(after[slots + 2]).0));
        }
    }
}

/// Returns both lists without the numbers with which both begin or end.
fn without_common_ends<'a>(one: &'a [Number], other: &'a [Number]) -> (&'a [Number], &'a [Number]) {
    let first = one.iter().zip(other).take_while(|(one, other)| one == other).count();
    let (one, other) = (&one[first..], &other[first..]);
    let last =
        one.iter().rev().zip(other.iter().rev()).take_while(|(one, other)| one == other).count();
    (&one[..one.len() - last], &other[..other.len() - last])
}
