//! Breadth-first search, level by level.
//!
//! A level is complete before the next one begins. Therefore the first violation found has a
//! shortest path, and the counts do not depend on the number of threads.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::vec::IntoIter;

use crossbeam_utils::CachePadded;

use super::path_to_state::find_trail;
use super::verify;
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::path::Trail;
use crate::search::common::report::Cut;
use crate::search::common::threads::Threads;
use crate::search::common::watch::Watch;
use crate::search::spaces::{Chunk, Shown, Sink, Space};
use crate::search::visited::{Key, Seen, Visited, preferred};

/// A breadth-first search, with its visited states and its threads.
pub(crate) struct Search<'a, S: Space> {
    space: &'a S,
    plan: &'a Plan,
    watch: &'a Watch,
    pub(crate) visited: Seen,
    pub(crate) threads: Threads,
}

/// States at one depth that wait for their expansion.
pub(crate) struct Level<C> {
    pub(crate) chunks: Vec<C>,
    /// Properties that these states or earlier ones show (an `always` violated, a `sometimes` satisfied).
    pub(crate) shown: Shown,
}

/// A breadth-first search that another strategy has begun.
pub(crate) struct Begun<C> {
    pub(crate) visited: Visited,
    /// Number of steps from an initial state to the states in `current`.
    pub(crate) depth: u32,
    /// States of the current level that have not been expanded.
    pub(crate) current: Level<C>,
    /// States of the next level that have already been found.
    pub(crate) next: Level<C>,
}

/// Explores a space level by level.
pub(crate) fn explore<S: Space>(
    space: &S,
    plan: &Plan,
    watch: &Watch,
) -> Result<Findings<S::Action>, SearchError> {
    let search = Search::new(space, space.seen(plan), plan, watch);
    let workers = search.workers()?;
    let first = guarded(|| search.begin(&mut lock(&workers[0])))?;
    if first.chunks.is_empty() {
        return Err(SearchError::NoInitialState);
    }
    explore_from(search, workers, (0, first), None)
}

/// Explores a space without properties, and verifies nothing. Then calls `work` with whether all states were explored,
/// and with a function that returns the path to the state with a key.
pub(crate) fn explore_then<S: Space, T>(
    space: &S,
    plan: &Plan,
    watch: &Watch,
    work: impl FnOnce(bool, &mut dyn FnMut(Key) -> Trail<S::Action>) -> T,
) -> Result<T, SearchError> {
    let search = Search::new(space, space.seen(plan), plan, watch);
    let workers = search.workers()?;
    let Level { chunks, mut shown } = guarded(|| search.begin(&mut lock(&workers[0])))?;
    let (mut frontier, mut level) = (Frontier(vec![chunks]), 0);
    while frontier.chunks() > 0 && watch.stopped().is_none() {
        watch.set_level(level, frontier.states() as u64);
        frontier = search.level(level, frontier, &workers, &mut shown)?;
        level += 1;
    }
    let worker = &mut *lock(&workers[0]);
    Ok(work(watch.stopped().is_none(), &mut |key| {
        find_trail(space, worker, &search.visited, key, watch)
    }))
}

/// Continues a search level by level.
pub(crate) fn resume<S: Space>(
    space: &S,
    Begun { visited, depth, current, next }: Begun<S::Chunk>,
    plan: &Plan,
    watch: &Watch,
) -> Result<Findings<S::Action>, SearchError> {
    let search = Search::new(space, Seen::Keys(visited), plan, watch);
    let workers = search.workers()?;
    explore_from(search, workers, (depth, current), Some(next))
}

/// Expands a level, given with its depth, and all later ones. `early` has states of the second of these levels
/// that have already been found.
fn explore_from<'a, S: Space>(
    search: Search<'a, S>,
    workers: Vec<Mutex<S::Worker<'a>>>,
    (mut level, Level { chunks, mut shown }): (u32, Level<S::Chunk>),
    mut early: Option<Level<S::Chunk>>,
) -> Result<Findings<S::Action>, SearchError> {
    let Search { space, plan, watch, .. } = search;
    let mut frontier = Frontier(vec![chunks]);
    while frontier.chunks() > 0 && !plan.finish.is_met(|index| shown[index].is_some()) {
        if plan.first_unjudged_depth == Some(level) {
            watch.stop(Cut::Depth);
            break;
        }
        watch.end_level(level);
        watch.set_level(level, frontier.states() as u64);
        frontier = search.level(level, frontier, &workers, &mut shown)?;
        if let Some(early) = early.take() {
            merge(&mut shown, early.shown);
            frontier.0[0].extend(early.chunks);
        }
        level += u32::from(frontier.chunks() > 0);
        if watch.stopped().is_some() {
            break;
        }
    }

    let into_inner = |worker: Mutex<_>| worker.into_inner().unwrap_or_else(PoisonError::into_inner);
    let mut workers: Vec<S::Worker<'_>> = workers.into_iter().map(into_inner).collect();
    let progress = watch.progress();
    let coverage = match plan.coverage {
        true => guarded(|| space.coverage(&workers))?,
        false => Vec::new(),
    };
    let exhausted = frontier.chunks() == 0 && watch.stopped().is_none();
    let worker = &mut workers[0];
    let trails = guarded(|| {
        let mut trail = |key| find_trail(space, worker, &search.visited, key, watch);
        shown.iter().map(|shown| shown.map(&mut trail)).collect()
    });
    let explored = search.visited.len();
    // Frees the states first, because the verification needs memory of its own.
    drop((search, frontier));
    let is_shown = |property: usize| shown[property].is_some();
    let exhausted = verify(space, &workers, (plan, watch), exhausted, is_shown)?;
    Ok(Findings {
        // An error of the verification comes first, because it can be the cause of this one.
        trails: trails?,
        distinct: progress.distinct,
        generated: progress.generated,
        depth: level,
        exhausted,
        exact: space.is_exact(),
        renamings: space.renamings(),
        explored,
        coverage,
    })
}

impl<'a, S: Space> Search<'a, S> {
    pub(crate) fn new(space: &'a S, visited: Seen, plan: &'a Plan, watch: &'a Watch) -> Self {
        Search { space, plan, watch, visited, threads: Threads::new(plan.threads) }
    }

    /// Creates the caches and scratch space of each thread.
    pub(crate) fn workers(&self) -> Result<Vec<Mutex<S::Worker<'a>>>, SearchError> {
        let threads = 0..self.plan.threads.max(1);
        guarded(|| threads.map(|_| Mutex::new(self.space.worker())).collect())
    }

    /// Returns the initial states, with the properties that they show.
    pub(crate) fn begin(&self, worker: &mut S::Worker<'a>) -> Level<S::Chunk> {
        let wanted = self.plan.judged_at(0);
        let limits = &self.plan.limits;
        let mut sink = Sink::new(&self.visited, self.watch, limits, 0, &wanted);
        self.space.begin(worker, &mut sink);
        sink.flush();
        Level { chunks: sink.chunks, shown: sink.shown }
    }

    /// Expands a level on all threads, and returns the next level.
    pub(crate) fn level(
        &self,
        level: u32,
        frontier: Frontier<S::Chunk>,
        workers: &[Mutex<S::Worker<'a>>],
        shown: &mut Shown,
    ) -> Result<Frontier<S::Chunk>, SearchError> {
        let wanted = self.plan.wanted_at(level + 1, shown);
        let (states, chunks) = (frontier.states(), frontier.chunks());
        let frontier = Shared::of(frontier, workers.len());
        // Set when the model panics on one thread, so that all threads stop.
        let failed = AtomicBool::new(false);
        let work = |thread: usize| {
            let limits = &self.plan.limits;
            let sink = Sink::new(&self.visited, self.watch, limits, level + 1, &wanted);
            let mut sink = sink.shared(states, workers.len());
            let mut worker = lock(&workers[thread]);
            let outcome = guarded(|| {
                while self.watch.stopped().is_none()
                    && !failed.load(Relaxed)
                    && let Some(chunk) = frontier.next(thread)
                {
                    self.space.consume(&mut worker, chunk, &mut sink);
                }
                sink.flush();
            });
            failed.fetch_or(outcome.is_err(), Relaxed);
            outcome.map(|()| (sink.chunks, sink.shown))
        };

        let mut next = Frontier(Vec::new());
        for result in self.threads.share(chunks, work) {
            let (found, seen) = result?;
            merge(shown, seen);
            next.0.push(found);
        }
        Ok(next)
    }
}

/// States of a level, grouped by the thread that found them.
pub(crate) struct Frontier<C>(pub(crate) Vec<Vec<C>>);

impl<C: Chunk> Frontier<C> {
    fn chunks(&self) -> usize {
        self.0.iter().map(Vec::len).sum()
    }

    pub(crate) fn states(&self) -> usize {
        self.0.iter().flatten().map(Chunk::len).sum()
    }
}

/// States of a level, from which each thread takes one chunk (a group of states) after the other. There is a list
/// of chunks for each thread.
struct Shared<C>(Vec<CachePadded<Mutex<IntoIter<C>>>>);

impl<C> Shared<C> {
    fn of(Frontier(mut of_threads): Frontier<C>, threads: usize) -> Self {
        of_threads.resize_with(threads, Vec::new);
        let own = |chunks: Vec<C>| CachePadded::new(Mutex::new(chunks.into_iter()));
        Shared(of_threads.into_iter().map(own).collect())
    }

    /// Returns the next chunk for a thread to expand. The thread first takes chunks that it has found itself,
    /// beginning with the latest, because their data is still in the processor's cache. When none are left,
    /// the thread takes the earliest chunk of another thread, which that thread would take last. Each chunk
    /// is dropped as soon as it has been expanded, so a level shrinks while the next one grows.
    fn next(&self, thread: usize) -> Option<C> {
        let (before, from) = self.0.split_at(thread);
        let (own, behind) = from.split_first()?;
        let chunk = lock(own).next_back();
        chunk.or_else(|| behind.iter().chain(before).find_map(|other| lock(other).next()))
    }
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Adds the findings of another thread (`seen`) to `shown`. Both have, for each property, the key of a state
/// that shows it, if one was found. If both have a key for the same property, [`preferred`] selects one of
/// the two.
pub(crate) fn merge(shown: &mut Shown, seen: Shown) {
    for (best, key) in shown.iter_mut().zip(seen) {
        *best = match (*best, key) {
            (Some(a), Some(b)) => Some(preferred(a, b)),
            (a, b) => a.or(b),
        };
    }
}
