//! Evaluates the properties on all states of a set-state.

use rustc_hash::FxHashMap;

use super::sets::{Centre, Row};
use super::shared::Shared;
use crate::search::spaces::interned::machines::actor_system_interface::{Evidence, Number, Parts};
use crate::search::spaces::interned::property_bitsets::Set;
use crate::search::spaces::interned::symmetry::Kind;
use crate::search::spaces::interned::worker::Worker;

/// One thread's evaluation of properties on set-states, with a cache of the results.
pub(super) struct Judge<'s> {
    shared: &'s Shared<'s>,
    pub(super) worker: Worker<'s>,
    /// Whether the evaluation is left incomplete once the search is stopped.
    pub(super) heeds_limits: bool,
    /// Results for two sets of local states.
    of_pairs: FxHashMap<(Number, Number), Set>,
    /// Results for a set of local states and a history.
    of_sets: FxHashMap<(Number, Number), Set>,
    /// Results for a local state and a history.
    of_locals: FxHashMap<(Number, Number), Set>,
    /// Results for a local state of each actor.
    of_states: FxHashMap<(Centre, Row), Set>,
    /// May lose members at any time.
    pub(super) wanted: Set,
}

impl<'s> Judge<'s> {
    pub(super) fn new(shared: &'s Shared<'s>) -> Self {
        Judge {
            shared,
            worker: Worker::new(shared.space),
            heeds_limits: true,
            of_pairs: FxHashMap::default(),
            of_sets: FxHashMap::default(),
            of_locals: FxHashMap::default(),
            of_states: FxHashMap::default(),
            wanted: 0,
        }
    }

    /// Selects the properties to evaluate, and forgets the results that depend on a history.
    pub(super) fn want(&mut self, wanted: Set) {
        self.wanted = wanted;
        self.of_sets = FxHashMap::default();
        self.of_locals = FxHashMap::default();
        self.of_states = FxHashMap::default();
    }

    /// Returns the wanted invariants that some state violates, and the wanted `sometimes` that some state satisfies.
    pub(super) fn shown(&mut self, centre: Centre, row: &Row) -> Set {
        let readers = self.shared.space.readers;
        let sets: Row = row.iter().copied().step_by(2).collect();
        let mut shown = self.worker.history(centre.history).shown;
        for (slot, &set) in sets.iter().enumerate() {
            if (readers.local | readers.both) & self.wanted != 0 {
                shown |= self.shown_by_set(set, centre.history);
            }
            if readers.pair & self.wanted != 0 {
                sets[..slot].iter().for_each(|first| shown |= self.shown_by_pair(*first, set));
            }
        }
        if readers.state & self.wanted != 0 {
            shown |= self.shown_by_combinations(centre, &mut Row::new(), &sets);
        }
        shown & self.wanted
    }

    /// Panics if a property of single actors has another result for a renamed local state.
    pub(super) fn verify_symmetry(&mut self) {
        let space = self.shared.space;
        if space.symmetry.is_some() {
            for pair in 0..space.tables.outcomes.pairs() {
                self.worker.ensure(Kind::Local, space.tables.outcomes.pair(pair).0);
            }
        }
    }

    fn shown_by_set(&mut self, set: Number, history: Number) -> Set {
        let space = self.shared.space;
        let of_local = |local: &Number| {
            *self.of_locals.entry((*local, history)).or_insert_with(|| {
                let (slot, state) = space.tables.locals.item(*local).0;
                let evidence =
                    Evidence::LocalAndHistory(*slot, state, space.tables.histories.whole(history));
                self.worker.shown_by_one(*local)
                    | self.worker.space.shown(space.readers.both & self.wanted, &evidence)
            })
        };
        let all = self.shared.locals.get(set).iter().map(of_local);
        *self.of_sets.entry((set, history)).or_insert_with(|| all.fold(0, |all, one| all | one))
    }

    fn shown_by_pair(&mut self, first: Number, second: Number) -> Set {
        if let Some(known) = self.of_pairs.get(&(first, second)) {
            return *known;
        }
        let mut shown = 0;
        for &one in self.shared.locals.get(first) {
            if self.is_stopped() {
                return shown;
            }
            for &other in self.shared.locals.get(second) {
                shown |= self.worker.shown_by_pair(one, other);
            }
        }
        self.of_pairs.insert((first, second), shown);
        shown
    }

    fn is_stopped(&self) -> bool {
        self.heeds_limits && self.shared.watch.stopped().is_some()
    }

    /// Evaluates the conditions on whole states, without messages, for each way to go on from `chosen` through `sets`.
    fn shown_by_combinations(&mut self, centre: Centre, chosen: &mut Row, sets: &[Number]) -> Set {
        let Shared { space, locals, .. } = self.shared;
        let Some((set, rest)) = sets.split_first() else {
            return *self.of_states.entry((centre, chosen.clone())).or_insert_with(|| {
                let state = space.machine.put_together(Parts {
                    locals: chosen
                        .iter()
                        .map(|local| space.tables.locals.item(*local).0.1.clone())
                        .collect(),
                    envelopes: Vec::new(),
                    history: space.history(centre.history).into_owned(),
                    counters: space.tables.counters.item(centre.counters).0.clone(),
                });
                self.worker.space.shown(space.readers.state & self.wanted, &Evidence::State(&state))
            });
        };
        let mut shown = 0;
        for &local in locals.get(*set) {
            if self.is_stopped() {
                break;
            }
            chosen.push(local);
            shown |= self.shown_by_combinations(centre, chosen, rest);
            chosen.pop();
        }
        shown
    }
}
