//! Collects the distinct combinations of local states that a search meets, whatever messages are in flight.

use std::sync::{Mutex, PoisonError};

use rustc_hash::FxHashMap;

use crate::search::common::untyped_values::Part;
use crate::search::common::watch::Watch;
use crate::search::spaces::Chunk as _;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::rows::frontier_rows::Rows;
use crate::search::spaces::interned::worker::Worker;
use crate::search::visited::{Key, place, sum};
use crate::system::{Links, MOST_LINKED};

/// The local states of all actors in a reachable state.
pub(crate) struct LocalStates {
    pub(crate) locals: Vec<Part>,
    /// Connections on which messages are in flight. Empty in a system without connections.
    pub(crate) busy: Links,
    /// Key of a state with these local states, to which no other such state has a shorter path.
    pub(crate) key: Key,
}

/// Depth and hash of a state, by which the first one is chosen in the same way in every run, and its key.
type First = (u32, u64, Key);

/// Collects the local states of all states that are expanded.
pub(crate) struct Collector<'w> {
    watch: &'w Watch,
    has_connections: bool,
    found: Mutex<FxHashMap<([Number; MOST_LINKED], Links), First>>,
}

impl<'w> Collector<'w> {
    pub(crate) fn new(watch: &'w Watch, has_connections: bool) -> Self {
        Collector { watch, has_connections, found: Mutex::default() }
    }

    /// Adds the states of a chunk, which belongs to the level that is being explored.
    pub(crate) fn add(&self, worker: &mut Worker<'_>, chunk: &Rows) {
        let (space, depth, mut rows) = (worker.space, self.watch.progress().depth, Vec::new());
        chunk.read(0..chunk.len(), &mut rows);
        worker.refresh();
        let mut described = |row: &[Number]| {
            let (mut locals, slots) = ([0; MOST_LINKED], 0..space.shape.slots);
            slots.clone().for_each(|slot| locals[slot] = worker.facts(slot, row[slot]) as Number);
            let inboxes = slots.filter(|_| self.has_connections);
            let messages =
                inboxes.flat_map(|slot| &space.tables.nodes[slot].content(row[slot])[1..]);
            let ends = messages.map(|message| space.tables.message_facts(*message));
            let hash = worker.hash(row) as u64;
            let key = Key::from(place(sum(row.iter().copied()))) << 64 | Key::from(hash);
            ((locals, Links::of(ends.map(|facts| (facts.from, facts.to)))), (depth, hash, key))
        };
        let described: Vec<_> = rows.chunks_exact(space.width()).map(&mut described).collect();
        let mut found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        for (locals, state) in described {
            let first = found.entry(locals).or_insert(state);
            *first = state.min(*first);
        }
    }
}

impl Interned<'_> {
    /// Returns the collected local states, beginning with those that have the shortest paths.
    pub(crate) fn local_states(&self) -> Vec<LocalStates> {
        let Some(collector) = &self.collector else { return Vec::new() };
        let found =
            std::mem::take(&mut *collector.found.lock().unwrap_or_else(PoisonError::into_inner));
        let mut found: Vec<_> = found.into_iter().collect();
        found.sort_unstable_by_key(|(_, first)| *first);
        let local = |number: &Number| self.tables.locals.item(*number).0.1.clone();
        let described = found.into_iter().map(|((numbers, busy), (.., key))| LocalStates {
            locals: numbers[..self.shape.slots].iter().map(local).collect(),
            busy,
            key,
        });
        described.collect()
    }
}
