//! Random walks, which find violations deep inside spaces that are too large to explore. They can never prove
//! that there are no violations.
//!
//! A walk begins in an initial state and takes one action after the other, each possible action with the same
//! probability. The walk ends in a state without successors, or at the limit on depth, and then another one
//! begins. Every state on a walk is judged, and also all successors that the walk does not take.
//!
//! Each walk has a number, and its random choices depend only on the seed and this number. The report
//! contains the findings of the walk with the smallest number, so the reported paths do not depend on the
//! number of threads. The counts do, because other walks continue in the meantime.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::numbered_runs::NumberedRuns;
use super::path_to_state::follow_keys;
use super::verify;
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::options::Limits;
use crate::search::common::report::Cut;
use crate::search::common::watch::Watch;
use crate::search::spaces::{Shown, Sink, Space};
use crate::search::visited::{Key, Origin, Visited};

/// Number of steps after which a walk ends if there is no limit on depth, because a walk could go
/// in circles forever.
const LONGEST: u32 = 1_000;

/// Path of a random walk to a state that shows a property (violates an `always` or satisfies a `sometimes`):
/// the number of the walk, counted from 0, and the keys on the path.
type Find = (u64, Vec<Key>);

/// The state that all random walks of a search share.
struct Walks<'a, S: Space> {
    space: &'a S,
    plan: &'a Plan,
    watch: &'a Watch,
    /// Set of states that walks have met, to count the distinct ones.
    visited: Visited,
    runs: NumberedRuns<'a>,
    /// For each property, the path to a state that shows it. If several walks have found one, the path of the
    /// walk with the smallest number.
    found: Mutex<Vec<Option<Find>>>,
    deepest: AtomicU32,
}

/// Explores a space by random walks.
pub(crate) fn explore<S: Space>(
    space: &S,
    plan: &Plan,
    watch: &Watch,
) -> Result<Findings<S::Action>, SearchError> {
    let walks = Walks {
        space,
        plan,
        watch,
        visited: Visited::within(None, space.is_exact()),
        runs: NumberedRuns::new(plan.seed, watch),
        found: Mutex::new(vec![None; plan.expectations.len()]),
        deepest: AtomicU32::new(0),
    };
    let mut workers = guarded(|| Vec::from_iter((0..plan.threads.max(1)).map(|_| space.worker())))?;
    walks.runs.on_threads(&mut workers, |number, worker| {
        walks.walk(number, worker).then_some(()).ok_or(SearchError::NoInitialState)
    })?;

    let progress = watch.progress();
    let coverage = guarded(|| space.coverage(&workers))?;
    let last = walks.runs.end();
    let is_shown = |property: usize| walks.found()[property].is_some();
    verify(space, &workers, (plan, watch), false, is_shown)?;
    let trails = guarded(|| {
        let mut trail = |way: &Vec<Key>| {
            let candidates: Vec<_> = way.iter().map(|key| BTreeSet::from([*key])).collect();
            follow_keys(space, &mut workers[0], &candidates, watch)
        };
        let found = walks.found();
        let of_interest = |find: &'_ Option<Find>| find.clone().filter(|(walk, _)| *walk <= last);
        found.iter().map(|find| of_interest(find).map(|(_, way)| trail(&way))).collect()
    })?;
    Ok(Findings {
        trails,
        distinct: progress.distinct,
        generated: progress.generated,
        depth: walks.deepest.load(Relaxed),
        exhausted: false,
        exact: space.is_exact(),
        coverage,
        renamings: 1,
        explored: progress.distinct,
    })
}

impl<'a, S: Space> Walks<'a, S> {
    fn found(&self) -> MutexGuard<'_, Vec<Option<Find>>> {
        self.found.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes one walk. Returns false if the model has no initial state.
    fn walk(&self, number: u64, worker: &mut S::Worker<'a>) -> bool {
        let mut random = self.runs.random(number);
        let longest = self.plan.limits.depth.unwrap_or(LONGEST) as usize;
        let limits = Limits::default();
        let mut wanted = self.wanted(number);
        let mut way: Vec<Key> = Vec::new();
        let mut sink = Sink::of_everything(self.watch, &limits, &wanted);
        self.space.begin(worker, &mut sink);
        let mut from: Option<S::Chunk> = None;
        loop {
            let shown = std::mem::take(&mut sink.shown);
            let mut possible: Vec<_> = sink.into_successors().collect();
            if shown.iter().any(Option::is_some) {
                self.note(number, &way, &shown);
                wanted = self.wanted(number);
            }
            if possible.is_empty() || !way.is_empty() && self.runs.is_over(number) {
                return !(possible.is_empty() && way.is_empty());
            }
            let (key, action, state) = possible.swap_remove(random.usize(..possible.len()));
            if let Some(from) = &from {
                self.space.took(worker, from, action);
            }
            way.push(key);
            self.count(key, way.len() - 1);
            if way.len() > longest || self.runs.is_over(number) {
                return true;
            }
            sink = Sink::of_everything(self.watch, &limits, &wanted);
            self.space.expand(worker, &state, &mut sink);
            from = Some(state);
        }
    }

    /// Returns for each property whether this walk has to evaluate it. This is the case if no walk with the
    /// same or a smaller number has violated the property (an `always`) or satisfied it (a `sometimes`) yet.
    fn wanted(&self, number: u64) -> Vec<bool> {
        let is_wanted = |find: &Option<Find>| find.as_ref().is_none_or(|(walk, _)| *walk > number);
        let found = self.found();
        let judged = self.plan.judged().into_iter().zip(&*found);
        judged.map(|(is, find)| is && is_wanted(find)).collect()
    }

    /// Records paths to states that show a property (violate an `always` or satisfy a `sometimes`). `shown`
    /// has the keys of such states among the successors of the walk's last state, and `way` the keys of all
    /// states on the walk.
    fn note(&self, number: u64, way: &[Key], shown: &Shown) {
        let mut found = self.found();
        for (best, key) in found.iter_mut().zip(shown) {
            let is_better = best.as_ref().is_none_or(|(walk, _)| *walk > number);
            if let (true, Some(key)) = (is_better, key) {
                *best = Some((number, [way, &[*key]].concat()));
                self.deepest.fetch_max(way.len() as u32, Relaxed);
            }
        }
        let last = self.plan.finish.last(|index| found[index].as_ref().map(|(walk, _)| *walk));
        self.runs.end_at(last.unwrap_or(u64::MAX));
    }

    /// Counts a state on a walk, and adds it to the set of states that walks have met.
    fn count(&self, key: Key, depth: usize) {
        let mut new = Vec::new();
        self.visited.insert(&[key], &[Origin::of_initial()], &mut new);
        self.watch.add(new.len() as u64, 1);
        self.deepest.fetch_max(depth as u32, Relaxed);
        self.watch.set_level(self.deepest.load(Relaxed), 0);
        let (load, bytes) = self.visited.load();
        self.watch.set_table(load, bytes);
        let walked = self.watch.progress().generated;
        if self.plan.limits.states.is_some_and(|limit| walked >= limit) {
            self.watch.stop(Cut::States);
        }
    }
}
