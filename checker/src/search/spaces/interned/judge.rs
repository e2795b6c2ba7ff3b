//! Evaluates properties. Each is evaluated only once for each combination of the parts of a state that it reads.

use smallvec::SmallVec;

use super::Interned;
use super::machines::actor_system_interface::{Evidence, Number, Shape};
use super::property_bitsets::{Readers, Set, members};
use super::rows::frontier_rows::Rows;
use super::symmetry::Kind;
use super::worker::Worker;
use crate::search::common::untyped_values::Part;
use crate::search::spaces::Sink;
use crate::search::visited::{Key, place, sum};

impl Worker<'_> {
    pub(super) fn shown_by_local(&self, slot: usize, local: &Part) -> Set {
        self.space.shown(self.space.readers.local, &Evidence::Local(slot, local))
    }

    /// Returns the properties that a history shows. All threads share the result, because evaluating a property on a
    /// history can take long.
    pub(super) fn shown_by_history(&self, history: Number) -> Set {
        let (space, histories) = (self.space, &self.space.tables.histories);
        if let Some(known) = histories.shown(history) {
            return space.set(known);
        }
        let shown =
            self.space.shown(space.readers.history, &Evidence::History(&space.history(history)));
        histories.set_shown(history, space.number_of(shown));
        shown
    }

    /// Returns the properties that the local states of two actors show together (an `always` violated, a
    /// `sometimes` satisfied). `first` belongs to the actor with the lower index.
    pub(super) fn shown_by_pair(&mut self, first: Number, second: Number) -> Set {
        if let Some(known) = self.pairs.get(first, second) {
            return self.space.set(known);
        }
        let tables = &self.space.tables;
        let (a, b) = (tables.locals.item(first).0, tables.locals.item(second).0);
        let pair = Evidence::Pair((a.0, &a.1), (b.0, &b.1));
        let set = self.space.shown(self.space.readers.pair, &pair);
        self.compare_shown(&[(Kind::Local, first), (Kind::Local, second)], set);
        self.pairs.insert(first, second, self.space.number_of(set));
        set
    }

    fn shown_by_both(&mut self, local: Number, history: Number) -> Set {
        if let Some(known) = self.locals_and_histories.get(local, history) {
            return self.space.set(known);
        }
        let tables = &self.space.tables;
        let (placed, aux) = (tables.locals.item(local).0, self.space.history(history));
        let both = Evidence::LocalAndHistory(placed.0, &placed.1, &aux);
        let set = self.space.shown(self.space.readers.both, &both);
        self.compare_shown(&[(Kind::Local, local), (Kind::History, history)], set);
        self.locals_and_histories.insert(local, history, self.space.number_of(set));
        set
    }

    /// Returns the properties that the local states of all actors show together (an `always` violated, a
    /// `sometimes` satisfied). Evaluates them once per combination of these states. `row` is the whole state,
    /// which is needed only to verify conditions that the user has declared.
    fn shown_by_locals(&self, row: &[Number], locals: &[Number]) -> Set {
        let tables = &self.space.tables;
        let known = self.space.together.number(SmallVec::from(locals), |locals| {
            let locals: Vec<_> = locals.iter().map(|n| &tables.locals.item(*n).0.1).collect();
            self.compare_declared(self.space.readers.locals, row);
            self.space.shown(self.space.readers.locals, &Evidence::Locals(&locals))
        });
        self.space.together.item(known).1
    }

    /// Evaluates all properties in an initial or a saved state. For others, [`Worker::judge`] evaluates only the
    /// properties that read something that has changed.
    pub(super) fn judge_all(&mut self, row: &[Number]) -> Set {
        let locals: SmallVec<Number, 8> =
            (0..self.slots).map(|slot| self.facts(slot, row[slot]) as Number).collect();
        self.judge(row, &locals, (1 << self.slots) - 1, true)
    }

    /// Verifies the conditions that the user has declared for the properties in `among`. A declared condition reads
    /// only a part of the state, and must have the same result as the property's condition in the model. Panics if the
    /// results differ.
    fn compare_declared(&self, among: Set, row: &[Number]) {
        if !self.space.shape.declares {
            return;
        }
        let state = self.space.decode(row);
        if let Some(index) = members(among).find(|p| self.machine.is_contradicted(*p, &state)) {
            let name = self.space.shape.properties[index].0;
            panic!(
                "the condition that was declared for the property `{name}` is wrong: in some state, \
                 it has another result than the property's condition in the model"
            );
        }
    }

    /// Verifies the conditions that the user has declared for properties. A declared condition reads only a part of
    /// the state, and must have the same result as the condition in the model, which reads the whole state. Does this
    /// only in the first state with each history, because it takes long.
    fn compare_declared_of(&mut self, history: Number, row: &[Number]) {
        let index = history as usize;
        if self.compared.get(index) == Some(&true) {
            return;
        }
        self.compared.resize(self.compared.len().max(index + 1), false);
        self.compared[index] = true;
        let Readers { history, locals, .. } = self.space.readers;
        self.compare_declared(history | locals, row);
    }

    /// Evaluates the properties of a new state, except those that read only components which are the same as in its
    /// parent. Returns each `always` that is violated and each `sometimes` that is satisfied. `locals` has the local
    /// state of each actor. `changed` has a bit for each actor whose local state differs from that in the parent, and
    /// `history` says whether the history differs.
    pub(super) fn judge(
        &mut self,
        row: &[Number],
        locals: &[Number],
        changed: u64,
        history: bool,
    ) -> Set {
        let Readers { pair: pairs, both, locals: together, state, .. } = self.readers;
        let recorded = row[self.slots + 1];
        let mut set = 0;
        for slot in members(changed) {
            set |= self.shown_by_one(locals[slot]);
            if pairs != 0 {
                // Skips the pair with `other` if both actors have changed and `other` has the lower index: the loop
                // has already evaluated this pair when it came to `other`.
                let is_asked = |other: usize| other < slot && changed >> other & 1 != 0;
                for other in (0..self.slots).filter(|other| *other != slot && !is_asked(*other)) {
                    let (first, second) = (slot.min(other), slot.max(other));
                    set |= self.shown_by_pair(locals[first], locals[second]);
                }
            }
        }
        if history {
            set |= self.history(recorded).shown;
            self.compare_declared_of(recorded, row);
        }
        if both != 0 {
            for (slot, local) in locals.iter().enumerate() {
                if history || changed >> slot & 1 != 0 {
                    set |= self.shown_by_both(*local, recorded);
                }
            }
        }
        if together != 0 && changed != 0 {
            set |= self.shown_by_locals(row, locals);
        }
        if state != 0 {
            let Shape { may_leave_out, has_tester, .. } = self.space.shape;
            if may_leave_out {
                self.witnesses.note(row, locals, (!has_tester).then_some(recorded));
            }
            let whole = Evidence::State(self.whole_states.of(self.space, row));
            set |= self.space.shown(state, &whole);
        }
        set
    }

    /// Reports the properties that a state shows (an `always` violated, a `sometimes` satisfied) to the sink,
    /// with the key of the state.
    pub(super) fn show(
        &mut self,
        row: &[Number],
        shown: Set,
        key: Option<Key>,
        sink: &mut Sink<'_, Rows>,
    ) {
        for index in members(shown) {
            if !sink.wants(index) {
                continue;
            }
            let key = key.unwrap_or_else(|| self.key_of_row(row));
            sink.show(index, key);
        }
    }

    /// Returns the key of a state that the visited set stores as a row: its place there in the upper half,
    /// and a hash of its content in the lower half.
    pub(super) fn key_of_row(&mut self, row: &[Number]) -> Key {
        let place = place(sum(row.iter().copied()));
        Key::from(place) << 64 | Key::from(self.hash(row) as u64)
    }
}

impl Interned<'_> {
    /// Evaluates the properties in `among`, and returns those that are shown: an `always` that is violated,
    /// or a `sometimes` that is satisfied.
    pub(super) fn shown(&self, among: Set, evidence: &Evidence<'_>) -> Set {
        let shown = members(among).filter(|property| self.machine.shows(*property, evidence));
        shown.fold(0, |set, property| set | 1 << property)
    }

    /// Returns the set of properties that has this number in the table of sets.
    pub(super) fn set(&self, number: Number) -> Set {
        // Number 0 stands for the empty set, which is by far the most frequent one and is not in the table.
        if number == 0 { 0 } else { *self.sets.item(number - 1).0 }
    }

    pub(super) fn number_of(&self, set: Set) -> Number {
        if set == 0 { 0 } else { self.sets.number(set, |_| ()) + 1 }
    }
}
