//! Interface between the spaces that a search explores and the strategies that explore them.
//!
//! A [`Space`] knows how states are encoded, what their successors are, and which properties they show. The
//! space offers states to a [`Sink`], which finds out which of them are new, knows which properties are still
//! to be shown (violated or satisfied), and decides when the search has to stop. The strategy chooses the
//! order in which states are explored, and neither the space nor the sink knows this order.

pub(crate) mod interned;
pub(crate) mod question_graph;
pub(crate) mod recomputed_states;
pub(crate) mod whole_states;

use std::sync::Arc;

use super::common::options::{Limits, Options};
use super::common::path::Trail;
use super::common::report::Cut;
use super::common::watch::Watch;
use super::visited::{Key, Offers, Origin, Packing, RowSet, Seen, Visited, preferred};

/// State space of a model, as strategies see it.
pub(super) trait Space: Sync {
    /// Group of encoded states that wait for their expansion. Threads take one group at a time.
    type Chunk: Chunk;
    /// Caches and scratch space of a single thread.
    type Worker<'s>: Send
    where
        Self: 's;
    /// Action of the model.
    type Action;

    /// Creates the caches and scratch space of a thread.
    fn worker(&self) -> Self::Worker<'_>;

    /// Offers the initial states within the boundary to the sink.
    fn begin(&self, worker: &mut Self::Worker<'_>, sink: &mut Sink<'_, Self::Chunk>);

    /// Offers the successors of each state in a chunk to the sink. If the sink needs a fixed order, the order
    /// of the offers depends only on the states, and not on the timing of threads. Before this method
    /// returns, the sink has looked up all offered states.
    fn expand(
        &self,
        worker: &mut Self::Worker<'_>,
        chunk: &Self::Chunk,
        sink: &mut Sink<'_, Self::Chunk>,
    );

    /// Offers the successors of each state in a chunk to the sink, like [`Space::expand`]. The space also
    /// takes over the chunk, so it need not copy the states.
    fn consume(
        &self,
        worker: &mut Self::Worker<'_>,
        chunk: Self::Chunk,
        sink: &mut Sink<'_, Self::Chunk>,
    ) {
        self.expand(worker, &chunk, sink);
    }

    /// Returns the path that takes these actions, beginning in the initial state with the index `initial`.
    /// `numbers` has the number of each action, which is the one that the space passes to [`Sink::offer`]. If the
    /// model is not deterministic, the path can end early. The caller notices this when it executes the path
    /// again.
    fn trail(&self, initial: usize, numbers: &[u32]) -> Trail<Self::Action>;

    /// Counts an action that a random walk has taken in `state`, for the coverage report. `number` identifies
    /// the action. Only random walks call this method. For other strategies, an action is counted when its
    /// successor is offered to a [`Sink`].
    fn took(&self, worker: &mut Self::Worker<'_>, state: &Self::Chunk, number: u32);

    /// Returns an example for each kind of action that was taken, and the number of times.
    fn coverage(&self, workers: &[Self::Worker<'_>]) -> Vec<(Self::Action, u64)>;

    /// Whether different states always have different keys.
    fn is_exact(&self) -> bool;

    /// Creates the set in which a breadth-first search stores visited states.
    fn seen(&self, options: &Options) -> Seen {
        Seen::Keys(Visited::within(options.limits.memory, self.is_exact()))
    }

    /// Returns the path to the state with this key. `rows` is the set of visited states, stored as rows of
    /// numbers. Only spaces that represent states as such rows support this method.
    fn retrace(
        &self,
        worker: &mut Self::Worker<'_>,
        rows: &RowSet,
        key: Key,
    ) -> Trail<Self::Action> {
        let _ = (worker, rows, key);
        unreachable!("this space does not store rows")
    }

    /// Returns the number of possible renamings of the interchangeable actors. States that differ only by
    /// such a renaming count as one. Returns 1 if only equal states count as one.
    fn renamings(&self) -> usize {
        1
    }

    /// Verifies that equal parts of states behave alike, if the search has relied on this and the model's types
    /// need not ensure it. Unwinds if they do not. Looks at no state that is more than `depth` steps from an initial
    /// one, and gives up when `goes_on` returns false.
    fn compare_equal_states(
        &self,
        workers: &[Self::Worker<'_>],
        depth: u32,
        goes_on: &dyn Fn() -> bool,
    ) {
        let _ = (workers, depth, goes_on);
    }

    /// Verifies statements of the model on which the search has relied, such as that a message is obsolete.
    /// Returns a description of a wrong statement if there is one. Gives up and returns `None` when `goes_on`
    /// returns false.
    fn find_wrong(
        &self,
        workers: &[Self::Worker<'_>],
        goes_on: &(dyn Fn() -> bool + Sync),
    ) -> Option<String> {
        let _ = (workers, goes_on);
        None
    }
}

/// Group of encoded states that wait for their expansion.
pub(super) trait Chunk: Default + Send {
    fn len(&self) -> usize;
}

/// Number of states in a full chunk: enough to make the cost of handing out chunks small.
const FULL: usize = 256;
/// Number of chunks for each thread in a small level. Nearly all successors of such a level are new and take
/// much time, so the work must be shared evenly.
const SHARES: usize = 8;
/// Lowest number of states in a full chunk, even if there are many threads. The states of a chunk are
/// expanded together, which saves time only if there are several.
const FEWEST: usize = 16;
/// Number of states from which a level counts as large, also without a limit on memory.
const LARGE_LEVEL: usize = 1 << 13;

/// Number of states that are looked up together. If it were lower, the search would wait for memory more
/// often. If it were higher, parts that the states have in common would no longer be in the processor's
/// cache.
const BATCH: usize = 16;

/// Number of expanded states after which a thread publishes its counts.
const COUNTED: u64 = 1024;

/// For each property, the key of a state that shows it (violates an `always` or satisfies a `sometimes`), or
/// `None` if no such state was found yet. If several states of a level show the property, [`preferred`]
/// selects one of them.
pub(super) type Shown = Vec<Option<Key>>;

/// An offered state that turned out to be new.
#[derive(Clone, Copy)]
pub(super) struct New {
    /// Index of the state among those that were offered since the last lookup.
    pub(super) index: usize,
    /// Key of the state.
    pub(super) key: Key,
}

/// Receives the successors that one thread computes, and finds out which of them are new.
pub(super) struct Sink<'a, C> {
    /// Set of visited states. `None` for a sink that treats every state as new, to look at the
    /// successors of a few states.
    visited: Option<&'a Seen>,
    watch: &'a Watch,
    limits: &'a Limits,
    level: u32,
    /// For each property, whether it is still to be shown: no state in an earlier level has violated or
    /// satisfied it.
    wanted: &'a [bool],
    /// Whether this level is beyond the limit on depth. Its states are then not stored, but a new state among
    /// them shows that the search is incomplete.
    probing: bool,
    /// Number of states in a full chunk.
    pub(super) full: usize,
    /// Number of states in the previous level of a breadth-first search.
    previous: usize,
    /// Number of offered states that are looked up together.
    batch: usize,
    /// Keys of the new states, one for each chunk, for strategies that take states one by one. `None` for all
    /// other strategies.
    kept: Option<Vec<Key>>,
    /// Keys of the states that were left out at the limit on depth, for strategies that take states one by
    /// one. Shorter paths may still lead to these states.
    pub(super) left_out: Vec<Key>,
    keys: Vec<Key>,
    origins: Vec<Origin>,
    /// Level of the current parent's successors, and the first bits of the parent's key.
    origin: Origin,
    /// For each offered state, the number by which the space identifies the action that leads to it. `None`
    /// if the caller does not need these numbers.
    numbers: Option<Vec<u32>>,
    new: Vec<u32>,
    /// Number of offered states that have already been processed, in a sink that treats every state as new.
    settled: usize,
    pub(super) shown: Shown,
    pub(super) chunks: Vec<C>,
    distinct: u64,
    generated: u64,
    expanded: u64,
}

impl<'a, C: Chunk> Sink<'a, C> {
    /// Creates a sink for one thread in one level of a search.
    pub(super) fn new(
        visited: &'a Seen,
        watch: &'a Watch,
        limits: &'a Limits,
        level: u32,
        wanted: &'a [bool],
    ) -> Self {
        Sink {
            visited: Some(visited),
            watch,
            limits,
            level,
            wanted,
            probing: level > 0 && limits.depth == Some(level - 1),
            full: FULL,
            previous: 0,
            // Looks up each offered state alone if there is a limit on states, so that the search ends
            // exactly at the limit.
            batch: if limits.states.is_some() { 1 } else { BATCH },
            kept: None,
            left_out: Vec::new(),
            keys: Vec::with_capacity(BATCH),
            origins: Vec::with_capacity(BATCH),
            origin: Origin::of_initial(),
            numbers: None,
            new: Vec::with_capacity(BATCH),
            settled: 0,
            shown: vec![None; wanted.len()],
            chunks: Vec::new(),
            distinct: 0,
            generated: 0,
            expanded: 0,
        }
    }

    /// Puts each state into a chunk of its own, for strategies that take states one by one. The strategy must
    /// set the level of the offers with [`Sink::at`], and must itself tell the watch how many states are
    /// waiting.
    pub(super) fn one_by_one(mut self) -> Self {
        self.full = 1;
        self.kept = Some(Vec::new());
        self
    }

    /// Chooses the size of chunks so that `threads` threads can share the new level. `states` is the number
    /// of states in the previous level, whose successors are offered.
    pub(super) fn shared(mut self, states: usize, threads: usize) -> Self {
        self.previous = states;
        self.full = (states / (SHARES * threads)).clamp(FEWEST, FULL);
        self
    }

    /// Sets the level of the following offers: their number of steps from an initial state.
    pub(super) fn at(&mut self, level: u32) {
        self.level = level;
        self.probing = level > 0 && self.limits.depth == Some(level - 1);
    }

    /// Returns the states that were found to be new since the last call, with their keys, each in a chunk of
    /// its own.
    pub(super) fn take_kept(&mut self) -> impl DoubleEndedIterator<Item = (Key, C)> {
        let keys = self.kept.as_mut().map(std::mem::take).unwrap_or_default();
        keys.into_iter().zip(std::mem::take(&mut self.chunks))
    }

    /// Creates a sink that treats every state as new. Each state has a chunk of its own, and comes with the
    /// number that identifies its action. Only `wanted` properties are judged.
    pub(super) fn of_everything(watch: &'a Watch, limits: &'a Limits, wanted: &'a [bool]) -> Self {
        Sink {
            visited: None,
            watch,
            limits,
            level: 0,
            wanted,
            probing: false,
            full: 1,
            previous: 0,
            batch: usize::MAX,
            kept: None,
            left_out: Vec::new(),
            keys: Vec::new(),
            origins: Vec::new(),
            origin: Origin::of_initial(),
            numbers: Some(Vec::new()),
            new: Vec::new(),
            settled: 0,
            shown: vec![None; wanted.len()],
            chunks: Vec::new(),
            distinct: 0,
            generated: 0,
            expanded: 0,
        }
    }

    /// Sets the parent of the states that are offered next.
    pub(super) fn expands(&mut self, parent: Key) {
        self.origin = Origin::of_child(self.level, parent);
    }

    /// Offers a successor of the current parent. `number` identifies the action that leads to it. Whether the
    /// state is new is looked up later, together with other states.
    #[inline]
    pub(super) fn offer(&mut self, number: u32, child: Key) {
        self.keys.push(child);
        self.origins.push(self.origin);
        if let Some(numbers) = &mut self.numbers {
            numbers.push(number);
        }
    }

    /// Returns the origin of the current parent's successors (their level and parent). The space may skip a
    /// successor that it has already offered with this origin or a better one (a lower level, or the same level
    /// and a parent with a smaller key). Returns `None` if the space must offer every successor.
    pub(super) fn way(&self) -> Option<Origin> {
        (self.counts() && !self.minds_the_order()).then_some(self.origin)
    }

    /// Offers the initial state with the index `number`.
    pub(super) fn offer_initial(&mut self, number: u32, key: Key) {
        self.keys.push(key);
        self.origins.push(Origin::of_initial());
        if let Some(numbers) = &mut self.numbers {
            numbers.push(number);
        }
    }

    /// Whether there are enough offered states to look them up together.
    pub(super) fn is_full(&self) -> bool {
        self.keys.len() >= self.batch
    }

    /// Whether offered states count as generated, and the actions that lead to them as taken. False beyond
    /// the limit on depth, and for a sink that treats every state as new.
    pub(super) fn counts(&self) -> bool {
        self.visited.is_some() && !self.probing
    }

    /// Whether the set of visited states contains this key. If so, the space can skip work that only new
    /// states need, such as the check of the boundary.
    pub(super) fn is_known(&self, key: Key) -> bool {
        self.visited.is_some_and(|visited| visited.contains(key))
    }

    /// Whether a state that is stored as a row has been visited. `place` is the hash of the row that
    /// determines its bucket.
    pub(super) fn is_known_row(&self, row: &[u32], place: u64) -> bool {
        matches!(self.visited, Some(Seen::Rows(rows)) if rows.contains(row, place))
    }

    /// Returns the current layout of rows, or `None` if states are not stored as rows. `known` is the layout
    /// that the caller has used so far. If it is still current, the caller gets it back.
    pub(super) fn packing(&self, known: Option<Arc<Packing>>) -> Option<Arc<Packing>> {
        let Some(Seen::Rows(rows)) = self.visited else { return None };
        Some(rows.packing(known))
    }

    /// Changes the layout of the table so that `row` fits, and returns the new layout. `None` if states are
    /// not stored as rows.
    pub(super) fn widen(&self, row: &[u32]) -> Option<Arc<Packing>> {
        let Some(Seen::Rows(rows)) = self.visited else { return None };
        Some(rows.widen(row))
    }

    /// Returns the number of steps from an initial state to the offered states.
    pub(super) fn level(&self) -> u32 {
        self.level
    }

    /// Whether new states belong to a large level of a breadth-first search. Storing such a level takes so
    /// much memory that it can be better to compute its states again. Computing takes longer, so a level of medium
    /// size counts as large only if there is a limit on memory.
    pub(super) fn is_in_large_level(&self) -> bool {
        let states = self.previous.max(self.chunks.len() * self.full);
        let is_large = states >= LARGE_LEVEL || self.limits.memory.is_some();
        self.full == FULL && is_large && self.counts() && !self.minds_the_order()
    }

    /// Whether the caller needs the numbers that identify actions.
    pub(super) fn asks_for_numbers(&self) -> bool {
        self.numbers.is_some()
    }

    /// Whether successors must be offered in a fixed order. This is necessary to find a path, for random
    /// walks, and for searches that take states one by one. The result of a breadth-first search does not
    /// depend on the order within a level.
    pub(super) fn minds_the_order(&self) -> bool {
        self.numbers.is_some() || self.kept.is_some()
    }

    /// Whether states must be expanded one by one, so that the search ends exactly at its limit on the number
    /// of states.
    pub(super) fn is_careful(&self) -> bool {
        self.batch == 1
    }

    /// Inserts the offered rows into the table, and calls `keep` with the index of each new one,
    /// like [`Sink::settle`].
    pub(super) fn settle_rows(
        &mut self,
        offers: &Offers<'_>,
        mut keep: impl FnMut(&mut Self, usize),
    ) {
        let Some(Seen::Rows(rows)) = self.visited else { return };
        if self.probing {
            let all = offers.states.iter().enumerate();
            let mut rows_offered = all.map(|(index, state)| {
                (offers.packing.numbers(offers.row(index)).collect::<Vec<_>>(), state.place)
            });
            if rows_offered.any(|(row, place)| !rows.contains(&row, place)) {
                self.watch.stop(Cut::Depth);
            }
            return;
        }
        let mut new = std::mem::take(&mut self.new);
        rows.insert(offers, &mut new);
        if rows.is_full() {
            self.watch.stop(Cut::Memory);
        }
        self.generated += offers.states.len() as u64;
        self.distinct += new.len() as u64;
        new.iter().for_each(|index| keep(self, *index as usize));
        self.new = new;
    }

    /// Finds out which of the offered states are new, and calls `keep` for each new one in the order of the
    /// offers. The space judges and stores the new state in `keep`.
    pub(super) fn settle(&mut self, mut keep: impl FnMut(&mut Self, New)) {
        let mut keys = std::mem::take(&mut self.keys);
        match self.visited {
            None => {
                let from = std::mem::replace(&mut self.settled, keys.len());
                self.generated += (keys.len() - from) as u64;
                for (index, &key) in keys[from..].iter().enumerate() {
                    keep(self, New { index, key });
                }
            }
            Some(Seen::Rows(_)) => unreachable!("rows need `settle_rows`"),
            Some(Seen::Keys(visited)) if self.probing => {
                let mut beyond = keys.drain(..).filter(|key| !visited.contains(*key));
                match self.kept {
                    Some(_) => self.left_out.extend(beyond),
                    None if beyond.next().is_some() => self.watch.stop(Cut::Depth),
                    None => {}
                }
            }
            Some(Seen::Keys(visited)) => {
                let mut new = std::mem::take(&mut self.new);
                visited.insert(&keys, &self.origins, &mut new);
                if visited.is_full() {
                    self.watch.stop(Cut::Memory);
                }
                self.generated += keys.len() as u64;
                self.distinct += new.len() as u64;
                if let Some(kept) = &mut self.kept {
                    kept.extend(new.iter().map(|index| keys[*index as usize]));
                }
                for index in new.iter().map(|index| *index as usize) {
                    keep(self, New { index, key: keys[index] });
                }
                self.new = new;
                keys.clear();
            }
        }
        self.keys = keys;
        self.origins.clear();
    }

    /// Returns all states that were offered to a sink that treats every state as new. Each comes with its key
    /// and the number that identifies its action.
    pub(super) fn into_successors(self) -> impl Iterator<Item = (Key, u32, C)> {
        let numbers = self.numbers.unwrap_or_default();
        self.keys
            .into_iter()
            .zip(numbers)
            .zip(self.chunks)
            .map(|((key, number), c)| (key, number, c))
    }

    /// Whether this property is still to be shown (an `always` violated, a `sometimes` satisfied).
    pub(super) fn wants(&self, property: usize) -> bool {
        self.wanted.get(property) == Some(&true)
    }

    /// Records that a new state shows this property: it violates an `always` or satisfies a `sometimes`.
    pub(super) fn show(&mut self, property: usize, state: Key) {
        let best = &mut self.shown[property];
        *best = Some(best.map_or(state, |known| preferred(known, state)));
    }

    /// Returns the chunk that takes the next new state.
    pub(super) fn keep(&mut self) -> &mut C {
        if self.chunks.last().is_none_or(|chunk| chunk.len() >= self.full) {
            self.chunks.push(C::default());
        }
        self.chunks.last_mut().expect("a chunk was added if there was none")
    }

    /// Returns an empty chunk for the next new state, which does not fit into the last chunk.
    pub(super) fn keep_in_new(&mut self) -> &mut C {
        self.chunks.push(C::default());
        self.chunks.last_mut().expect("a chunk has just been added")
    }

    /// Counts states that the space does not offer: repetitions, and states that another state represents
    /// because they differ only in the names of actors. `generated` is the number of all these states, and
    /// `distinct` the number of new ones among them.
    pub(super) fn count_alike(&mut self, distinct: u64, generated: u64) {
        self.distinct += distinct;
        self.generated += generated;
    }

    /// Counts states that have just been expanded. Returns whether the search has to stop.
    #[inline]
    pub(super) fn is_over(&mut self, states: usize) -> bool {
        if self.visited.is_none() {
            return false;
        }
        self.expanded += states as u64;
        if self.limits.states.is_some() || self.expanded >= COUNTED {
            self.flush();
            let distinct = self.watch.progress().distinct;
            if self.limits.states.is_some_and(|limit| distinct > limit) {
                self.watch.stop(Cut::States);
            }
        }
        self.is_stopped()
    }

    /// Whether the search has to stop.
    #[inline]
    pub(super) fn is_stopped(&self) -> bool {
        self.watch.stopped().is_some()
    }

    /// Adds the counts of this sink to those of the watch.
    pub(super) fn flush(&mut self) {
        self.watch.add(self.distinct, self.generated);
        if self.level > 0 && !self.probing && self.kept.is_none() {
            self.watch.take_from_frontier(self.expanded);
        }
        if let Some(visited) = self.visited {
            let (load, bytes) = visited.load();
            self.watch.set_table(load, bytes);
        }
        (self.distinct, self.generated, self.expanded) = (0, 0, 0);
    }
}
