//! Finds the path to a state in two passes. The first pass goes backwards, from the state to an initial one,
//! and looks up each parent in the table of visited states. The table stores only the first bits of the
//! parent's key, so several states may match. The second pass goes forwards: it expands the initial state,
//! finds the next state of the path among the successors by its key, and continues with that state.

use std::collections::{BTreeMap, BTreeSet};

use crate::search::common::options::Limits;
use crate::search::common::path::Trail;
use crate::search::common::watch::Watch;
use crate::search::spaces::{Sink, Space};
use crate::search::visited::{Key, Seen, Visited};

/// A state on the path, and how it was reached from the previous state.
struct Stop<C> {
    parent: Key,
    number: u32,
    state: C,
}

/// Returns the path to a state in the set of visited states. If the model is not deterministic, the path can
/// end early. The caller notices this when it executes the path again.
pub(crate) fn find_trail<'s, S: Space>(
    space: &'s S,
    worker: &mut S::Worker<'s>,
    visited: &Seen,
    target: Key,
    watch: &Watch,
) -> Trail<S::Action> {
    match visited {
        Seen::Keys(visited) => follow_keys(space, worker, &back(visited, target), watch),
        Seen::Rows(rows) => space.retrace(worker, rows, target),
    }
}

/// Returns the keys that each state on the path to `target` can have, beginning with the initial state. There
/// can be several, because the table has only the first bits of the parents' keys.
fn back(visited: &Visited, target: Key) -> Vec<BTreeSet<Key>> {
    let mut levels = vec![BTreeSet::from([target])];
    let mut level = visited.origin(target).map_or(0, |origin| origin.level());
    while level > 0 {
        let origins = levels.last().into_iter().flatten().filter_map(|key| visited.origin(*key));
        let parents = origins.flat_map(|origin| visited.parents(origin)).collect();
        levels.push(parents);
        level -= 1;
    }
    levels.reverse();
    levels
}

/// Returns a path whose first state has a key in the first set of `candidates`, whose second state has a key
/// in the second set, and so on. If there are several such paths, chooses the first in the order of the
/// model's actions.
pub(crate) fn follow_keys<'s, S: Space>(
    space: &'s S,
    worker: &mut S::Worker<'s>,
    candidates: &[BTreeSet<Key>],
    watch: &Watch,
) -> Trail<S::Action> {
    let limits = Limits::default();
    let mut levels: Vec<BTreeMap<Key, Stop<S::Chunk>>> = Vec::with_capacity(candidates.len());
    for (level, wanted) in candidates.iter().enumerate() {
        let mut stops = BTreeMap::new();
        let mut meet = |parent: Key, sink: Sink<'_, S::Chunk>| {
            for (key, number, state) in sink.into_successors() {
                if wanted.contains(&key) {
                    stops.entry(key).or_insert(Stop { parent, number, state });
                }
            }
        };
        match level.checked_sub(1).map(|before| &levels[before]) {
            None => {
                let mut sink = Sink::of_everything(watch, &limits, &[]);
                space.begin(worker, &mut sink);
                meet(0, sink);
            }
            Some(before) => {
                for (key, stop) in before {
                    let mut sink = Sink::of_everything(watch, &limits, &[]);
                    space.expand(worker, &stop.state, &mut sink);
                    meet(*key, sink);
                }
            }
        }
        levels.push(stops);
    }

    let mut numbers = Vec::new();
    let mut key = levels.last().and_then(|stops| stops.keys().next().copied());
    for stops in levels.iter().rev() {
        let Some(stop) = key.and_then(|key| stops.get(&key)) else { break };
        numbers.push(stop.number);
        key = Some(stop.parent);
    }
    let initial = numbers.pop().unwrap_or(0) as usize;
    numbers.reverse();
    space.trail(initial, &numbers)
}
