//! Search that takes states one by one, in the same order as stateright's checkers.
//!
//! A search that is called by one of stateright's names begins in this way. If it ends early, its counts and
//! findings are therefore those that a program written for stateright expects. A faster search takes over in
//! larger models, unless the order matters. This is so for visitors, which see every state, and for functions that
//! replace similar states by one representative. Such functions often return different representatives for
//! similar states, so the number of explored states depends on the order.
//!
//! The paths of this search consist of the steps that it has really taken. They can therefore be executed again
//! even if states that count as equal behave differently.

use std::collections::VecDeque;
use std::mem::take;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError};

use super::size_estimate::Depths;
use super::step_chain::Step;
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::path::Trail;
use crate::search::common::report::Cut;
use crate::search::common::stateright_settings::StaterightSettings;
use crate::search::common::subject::{Subject, Visit};
use crate::search::common::watch::Watch;
use crate::search::spaces::Space;
use crate::search::spaces::recomputed_states::States;
use crate::search::spaces::whole_states::WholeStates;
use crate::search::strategies::breadth_first;
use crate::search::strategies::breadth_first::{Begun, Level};
use crate::search::visited::offer_cache::OfferCache;
use crate::search::visited::{Key, Origin, Visited, preferred};

/// Number of states after which a stateright checker tests whether it can end.
const BLOCK: usize = 1500;

/// Number of waiting states that a thread of a breadth-first search takes at a time, after that search has taken
/// over.
const CHUNK: usize = 32;

/// How a search continues after a block of states.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Next {
    /// With another block, on one thread.
    Block,
    /// To the end, on all threads. A breadth-first search then proceeds level by level.
    AllThreads,
    /// Not at all, because the caller begins another kind of search.
    GiveUp,
}

/// A search between two blocks of states.
pub(crate) struct Pause<'a, S> {
    /// Number of distinct states so far.
    pub(crate) found: usize,
    /// Number of states that have been expanded.
    pub(crate) expanded: usize,
    /// Estimated number of states that have not been expanded yet.
    pub(crate) expected: f64,
    /// Whether the search stores all states whole, or will have to, because different states have shared a
    /// fingerprint.
    pub(crate) needs_exact_states: bool,
    waiting: &'a Batch<S>,
}

impl<S> Pause<'_, S> {
    /// Iterates over the states that wait for their expansion.
    pub(crate) fn waiting(&self) -> impl ExactSizeIterator<Item = &S> {
        self.waiting.iter().map(|waiting| &waiting.state)
    }
}

/// Function that decides how a search continues after a block of states.
pub(crate) type Policy<'a, S> = &'a dyn Fn(&Pause<'_, S>) -> Next;

/// A state that waits to be judged and expanded.
struct Waiting<S> {
    state: S,
    key: Key,
    step: Step,
    depth: u32,
}

/// States that one thread takes one after the other.
type Batch<S> = VecDeque<Waiting<S>>;

/// States that no thread has taken yet.
struct WorkQueue<S> {
    batches: Vec<Batch<S>>,
    /// Number of threads that have work.
    busy: usize,
}

/// A search in stateright's order.
pub(crate) struct OrderedSearch<'a, M: Subject> {
    model: &'a M,
    settings: &'a StaterightSettings,
    plan: &'a Plan,
    watch: &'a Watch,
    whole: &'a WholeStates<'a, M>,
    visited: Visited,
    /// For each property, the step to the first state that shows it (violates an `always`, or satisfies a
    /// `sometimes`), and the key of this state.
    shown: Vec<OnceLock<(Step, Key)>>,
    queue: Mutex<WorkQueue<M::State>>,
    has_work: Condvar,
    /// Whether all threads have to stop, because enough properties have been shown (violated or satisfied),
    /// or because the model has panicked.
    is_over: AtomicBool,
    /// Whether states were left out because they are too many steps away from an initial state.
    is_cut: AtomicBool,
    deepest: AtomicU32,
}

/// Data that one thread keeps from state to state.
struct Worker<M: Subject> {
    visit: Option<Visit>,
    recent: OfferCache,
    actions: Vec<M::Action>,
    /// Successors that may be new, each with the index of the action that leads to it. Their keys are in
    /// `keys`.
    found: Vec<(u32, M::State)>,
    keys: Vec<Key>,
    origins: Vec<Origin>,
    new: Vec<u32>,
    distinct: u64,
    generated: u64,
    /// Numbers of states at each depth. Counted only as long as a breadth-first search or a search by components
    /// may take over.
    depths: Option<Depths>,
}

impl<M: Subject> Worker<M> {
    fn new(search: &OrderedSearch<'_, M>) -> Self {
        Worker {
            visit: search.model.visitor().filter(|_| search.settings.has_visitor),
            recent: OfferCache::default(),
            actions: Vec::new(),
            found: Vec::new(),
            keys: Vec::new(),
            origins: Vec::new(),
            new: Vec::new(),
            distinct: 0,
            generated: 0,
            depths: None,
        }
    }
}

impl<M: Subject> OrderedSearch<'_, M> {
    pub(crate) fn new<'a>(
        whole: &'a WholeStates<'a, M>,
        settings: &'a StaterightSettings,
        plan: &'a Plan,
        watch: &'a Watch,
    ) -> OrderedSearch<'a, M> {
        let model = whole.model();
        OrderedSearch {
            model,
            settings,
            plan,
            watch,
            whole,
            visited: Visited::within(plan.limits.memory, whole.is_exact()),
            shown: plan.expectations.iter().map(|_| OnceLock::new()).collect(),
            queue: Mutex::new(WorkQueue { batches: Vec::new(), busy: plan.threads.max(1) }),
            has_work: Condvar::new(),
            is_over: AtomicBool::new(false),
            is_cut: AtomicBool::new(false),
            deepest: AtomicU32::new(0),
        }
    }

    /// Explores the model. `policy` decides after each block of states how to continue. Returns `None` if it
    /// decides to give up.
    pub(crate) fn explore(
        self,
        policy: Policy<'_, M::State>,
    ) -> Result<Option<Findings<M::Action>>, SearchError> {
        let mut waiting = self.begin()?;
        let mut worker = Worker { depths: Some(Depths::default()), ..Worker::new(&self) };
        loop {
            guarded(|| self.block(&mut worker, &mut waiting))?;
            if waiting.is_empty() || self.is_enough() || self.watch.stopped().is_some() {
                return self.findings(waiting.is_empty()).map(Some);
            }
            match guarded(|| policy(&self.pause(&worker, &waiting)))? {
                Next::Block => {}
                Next::GiveUp => return Ok(None),
                Next::AllThreads if self.is_by_levels() => {
                    return self.finish_by_levels(waiting).map(Some);
                }
                Next::AllThreads => return self.finish_in_order(waiting).map(Some),
            }
        }
    }

    /// Whether a breadth-first search can take over, and proceed level by level.
    fn is_by_levels(&self) -> bool {
        !self.settings.takes_latest() && !self.settings.needs_order()
    }

    fn pause<'p>(&self, worker: &Worker<M>, waiting: &'p Batch<M::State>) -> Pause<'p, M::State> {
        let depths = worker.depths.as_ref().expect("the first thread counts states by depth");
        Pause {
            found: self.visited.len(),
            expanded: depths.expanded(),
            expected: match self.settings.takes_latest() {
                true => depths.rest_of_depth_first(),
                false => depths.rest_of_breadth_first(self.settings.first_unjudged_depth),
            },
            needs_exact_states: self.whole.is_exact() || self.whole.has_merged(),
            waiting,
        }
    }

    /// Explores the remaining states on all threads, each of which keeps stateright's order.
    fn finish_in_order(
        &self,
        waiting: Batch<M::State>,
    ) -> Result<Findings<M::Action>, SearchError> {
        self.lock().batches.push(waiting);
        self.on_all(self.plan.threads.max(1))?;
        let is_at_end = self.lock().batches.is_empty() && !self.is_over.load(Relaxed);
        self.findings(is_at_end)
    }

    /// Hands the visited and the waiting states over to a breadth-first search, so that no state is expanded twice.
    fn finish_by_levels(
        self,
        mut waiting: Batch<M::State>,
    ) -> Result<Findings<M::Action>, SearchError> {
        let depth = waiting.back().map_or(0, |first| first.depth);
        let current = waiting.split_off(waiting.partition_point(|state| state.depth > depth));
        let (current, next) =
            guarded(|| (self.level(current, depth), self.level(waiting, depth + 1)))?;
        let begun = Begun { visited: self.visited, depth, current, next };
        breadth_first::resume(self.whole, begun, self.plan, self.watch)
    }

    /// Converts waiting states at one depth for a breadth-first search. Judges them, because that search judges
    /// a state when it finds the state, and this one only when it expands the state.
    fn level(&self, states: Batch<M::State>, depth: u32) -> Level<States<M::State>> {
        let mut shown: Vec<_> = self.shown.iter().map(|shown| Some(shown.get()?.1)).collect();
        let judged = self.plan.judged_at(depth);
        let wanted = (0..shown.len()).filter(|index| judged[*index] && shown[*index].is_none());
        let wanted: Vec<usize> = wanted.collect();
        let mut chunks: Vec<States<M::State>> = Vec::new();
        for (number, Waiting { state, key, .. }) in states.into_iter().enumerate() {
            for &index in &wanted {
                if self.model.shows(index, &state) {
                    shown[index] = Some(shown[index].map_or(key, |known| preferred(known, key)));
                }
            }
            chunks.resize_with(number / CHUNK + 1, States::default);
            chunks[number / CHUNK].push(key, state, CHUNK);
        }
        Level { chunks, shown }
    }

    fn lock(&self) -> MutexGuard<'_, WorkQueue<M::State>> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the key of a state, or of its representative.
    fn key(&self, state: &M::State) -> Key {
        if self.settings.uses_representative()
            && let Some(similar) = self.model.representative(state)
        {
            return self.whole.key(&similar);
        }
        self.whole.key(state)
    }

    /// Returns the distinct initial states, and counts them.
    fn begin(&self) -> Result<Batch<M::State>, SearchError> {
        let (mut first, mut generated) = (VecDeque::new(), 0);
        let mut new = Vec::new();
        let initial = guarded(|| self.model.init_states())?;
        for (number, state) in (0..).zip(initial) {
            if !guarded(|| self.model.within_boundary(&state))? {
                continue;
            }
            generated += 1;
            let key = guarded(|| self.key(&state))?;
            self.visited.insert(&[key], &[Origin::of_initial()], &mut new);
            if !new.is_empty() {
                first.push_back(Waiting { state, key, step: Step::initial(number), depth: 0 });
            }
        }
        self.watch.add_initial(first.len() as u64, generated);
        if first.is_empty() { Err(SearchError::NoInitialState) } else { Ok(first) }
    }

    fn on_all(&self, threads: usize) -> Result<(), SearchError> {
        let results = Mutex::new(Ok(()));
        let work = || {
            let outcome = guarded(|| self.work(threads));
            if outcome.is_err() {
                self.end();
                *results.lock().unwrap_or_else(PoisonError::into_inner) = outcome;
            }
        };
        std::thread::scope(|scope| {
            (1..threads).for_each(|_| drop(scope.spawn(work)));
            work();
        });
        results.into_inner().unwrap_or_else(PoisonError::into_inner)
    }

    /// Makes all threads stop.
    fn end(&self) {
        self.is_over.store(true, Relaxed);
        let _queue = self.lock();
        self.has_work.notify_all();
    }

    fn work(&self, threads: usize) {
        let mut worker = Worker::new(self);
        while let Some(mut waiting) = self.next_batch() {
            while !waiting.is_empty() && !self.is_stopped() {
                self.block(&mut worker, &mut waiting);
                if !waiting.is_empty() && self.is_enough() {
                    self.end();
                }
                if threads > 1 {
                    self.share(&mut waiting);
                }
            }
            if !waiting.is_empty() {
                self.lock().batches.push(waiting);
                self.end();
            }
        }
    }

    fn is_stopped(&self) -> bool {
        self.is_over.load(Relaxed) || self.watch.stopped().is_some()
    }

    /// Returns states for a thread that has none left. If the queue is empty, waits until another thread
    /// shares some of its own. Returns `None` at the end of the search.
    fn next_batch(&self) -> Option<Batch<M::State>> {
        let mut queue = self.lock();
        loop {
            if self.is_stopped() {
                self.has_work.notify_all();
                return None;
            }
            if let Some(batch) = queue.batches.pop() {
                return Some(batch);
            }
            queue.busy -= 1;
            if queue.busy == 0 {
                self.has_work.notify_all();
                return None;
            }
            queue = self.has_work.wait(queue).unwrap_or_else(PoisonError::into_inner);
            if queue.busy == 0 {
                return None;
            }
            queue.busy += 1;
        }
    }

    /// Leaves half of the states to other threads, if one of them has no work.
    fn share(&self, waiting: &mut Batch<M::State>) {
        if waiting.len() < 2 {
            return;
        }
        let mut queue = self.lock();
        if queue.batches.is_empty() && queue.busy < self.plan.threads {
            // Gives away the front half. In a depth-first search, these are the earliest states,
            // which lead to the most others.
            let kept = waiting.split_off(waiting.len() / 2);
            queue.batches.push(std::mem::replace(waiting, kept));
            self.has_work.notify_one();
        }
    }

    /// Explores as many states as a stateright checker does before it tests whether to stop, and publishes the
    /// counts.
    fn block(&self, worker: &mut Worker<M>, waiting: &mut Batch<M::State>) {
        self.expand_block(worker, waiting);
        self.watch.add(take(&mut worker.distinct), take(&mut worker.generated));
    }

    fn expand_block(&self, worker: &mut Worker<M>, waiting: &mut Batch<M::State>) {
        for _ in 0..BLOCK {
            if self.watch.stopped().is_some() {
                return;
            }
            let Some(next) = waiting.pop_back() else { return };
            if next.depth > self.deepest.load(Relaxed) {
                self.deepest.fetch_max(next.depth, Relaxed);
            }
            if self.settings.first_unjudged_depth.is_some_and(|unjudged| next.depth >= unjudged) {
                self.is_cut.store(true, Relaxed);
                continue;
            }
            if let Some(visit) = &mut worker.visit {
                let (initial, numbers) = next.step.numbers();
                visit(initial, &numbers);
            }
            if self.judge(&next) && self.is_enough() {
                return;
            }
            if self.plan.limits.depth.is_some_and(|most| next.depth >= most) {
                self.is_cut.fetch_or(self.goes_on(&next), Relaxed);
                continue;
            }
            self.expand(worker, next, waiting);
            if self.plan.limits.states.is_some_and(|most| self.visited.len() as u64 > most) {
                self.watch.stop(Cut::States);
            }
        }
    }

    /// Records which properties a state shows: which `always` it violates, and which `sometimes` it
    /// satisfies. Returns whether this single state shows all properties, because a stateright checker then
    /// stops.
    fn judge(&self, Waiting { state, key, step, .. }: &Waiting<M::State>) -> bool {
        let shows = |property| self.model.shows(property, state);
        let mut all = !self.shown.is_empty();
        for (property, shown) in self.shown.iter().enumerate() {
            if shown.get().is_none() {
                match shows(property) {
                    true => _ = shown.set((step.clone(), *key)),
                    false => all = false,
                }
            }
        }
        all && (0..self.shown.len()).all(shows)
    }

    /// Whether a state has a successor other than itself. If so, a search that does not expand the state is
    /// incomplete.
    fn goes_on(&self, Waiting { state, key, .. }: &Waiting<M::State>) -> bool {
        let mut actions = Vec::new();
        self.model.actions(state, &mut actions);
        let mut found =
            actions.into_iter().filter_map(|action| self.model.next_state(state, action));
        found.any(|next| self.model.within_boundary(&next) && self.key(&next) != *key)
    }

    fn expand(
        &self,
        worker: &mut Worker<M>,
        Waiting { state, key: parent, step, depth }: Waiting<M::State>,
        waiting: &mut Batch<M::State>,
    ) {
        let Worker { recent, actions, found, keys, origins, new, .. } = worker;
        let way = match self.is_by_levels() {
            true => Origin::of_child(depth + 1, parent),
            false => Origin::of_initial(),
        };
        self.model.actions(&state, actions);
        for (number, action) in (0..).zip(actions.drain(..)) {
            let Some(next) = self.model.next_state(&state, action) else { continue };
            if !self.model.within_boundary(&next) {
                continue;
            }
            worker.generated += 1;
            // Skips successors that are the state itself or were found a moment ago. Many successors are such
            // repetitions, and need not be looked up.
            let key = self.key(&next);
            if key == parent {
                if !self.settings.uses_representative() {
                    self.whole.expect_equal(&state, &next);
                }
            } else if !recent.knows(key, way) {
                found.push((number, next));
                keys.push(key);
            }
        }
        origins.clear();
        origins.resize(found.len(), way);
        self.visited.insert(keys, origins, new);
        if self.visited.is_full() {
            self.watch.stop(Cut::Memory);
        }
        worker.distinct += new.len() as u64;
        if let Some(depths) = &mut worker.depths {
            depths.count(depth, new.len());
        }
        if new.is_empty() {
            found.clear();
            keys.clear();
            return;
        }
        let previous = Arc::new(step);
        let mut new = new.iter().map(|index| *index as usize).peekable();
        for (index, (number, state)) in found.drain(..).enumerate() {
            if new.next_if_eq(&index).is_none() {
                continue;
            }
            let step = Step::after(&previous, number);
            let next = Waiting { state, key: keys[index], step, depth: depth + 1 };
            // Keeps only one of the states at the limit on depth, which shows that the search is incomplete. The
            // others are only counted, and would take most of the memory.
            let is_unjudged =
                |of: &Waiting<_>| Some(of.depth) == self.settings.first_unjudged_depth;
            if is_unjudged(&next) && waiting.front().is_some_and(is_unjudged) {
                continue;
            }
            match self.settings.takes_latest() {
                true => waiting.push_back(next),
                false => waiting.push_front(next),
            }
        }
        keys.clear();
    }

    fn is_enough(&self) -> bool {
        self.plan.finish.is_met(|index| self.shown[index].get().is_some())
    }

    fn findings(&self, is_at_end: bool) -> Result<Findings<M::Action>, SearchError> {
        if self.is_cut.load(Relaxed) {
            self.watch.stop(Cut::Depth);
        }
        let trail = |shown: &OnceLock<(Step, Key)>| -> Option<Trail<M::Action>> {
            let (initial, numbers) = shown.get()?.0.numbers();
            Some(self.whole.trail(initial, &numbers))
        };
        let progress = self.watch.progress();
        Ok(Findings {
            trails: guarded(|| self.shown.iter().map(trail).collect())?,
            distinct: progress.distinct,
            generated: progress.generated,
            depth: self.deepest.load(Relaxed),
            exhausted: is_at_end && self.watch.stopped().is_none(),
            exact: self.whole.is_exact(),
            renamings: 1,
            explored: progress.distinct,
            coverage: Vec::new(),
        })
    }
}
