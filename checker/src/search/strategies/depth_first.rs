//! Depth-first search: a single thread, and a stack of single states.
//!
//! This search visits the same states as a breadth-first search, and has the same counts. But it reaches a
//! state on the first path that it tries, which may not be a shortest one. If there is a limit on depth, a
//! long path to a state can end at the limit, so that the state's successors are left out, although a shorter
//! path leads to them within the limit. The search therefore records the states that it has left out, and
//! counts as complete only if it has reached all of them on other paths.

use std::collections::BTreeSet;

use rustc_hash::FxHashSet;

use super::path_to_state::follow_keys;
use super::verify;
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::options::Limits;
use crate::search::common::report::Cut;
use crate::search::common::watch::Watch;
use crate::search::spaces::{Shown, Sink, Space};
use crate::search::visited::{Key, MOST_LEVELS, Seen, Visited};

/// A state that waits for its expansion.
struct Waiting<C> {
    depth: u32,
    key: Key,
    state: C,
}

/// A depth-first search in progress.
struct Descent<'a, S: Space> {
    space: &'a S,
    watch: &'a Watch,
    limits: Limits,
    stack: Vec<Waiting<S::Chunk>>,
    /// Keys of the states on the path from an initial state to the one that is being expanded.
    way: Vec<Key>,
    /// For each property, whether the search evaluates it. No search evaluates an `eventually`.
    judged: Vec<bool>,
    /// For each property, the keys on the path to a state that violates an `always` or satisfies a
    /// `sometimes`.
    shown: Vec<Option<Vec<Key>>>,
    /// Keys of the states that were left out because of the limit on depth. Other paths may still reach them.
    left_out: FxHashSet<Key>,
    deepest: u32,
}

/// Explores a space depth-first.
pub(crate) fn explore<S: Space>(
    space: &S,
    plan: &Plan,
    watch: &Watch,
) -> Result<Findings<S::Action>, SearchError> {
    // Lowers the limit on depth if necessary, because the table of visited states cannot record deeper
    // levels.
    let depth = plan.limits.depth.unwrap_or(u32::MAX).min(MOST_LEVELS - 1);
    let visited = Seen::Keys(Visited::within(plan.limits.memory, space.is_exact()));
    let mut descent = Descent {
        space,
        watch,
        limits: Limits { depth: Some(depth), ..plan.limits.clone() },
        stack: Vec::new(),
        way: Vec::new(),
        judged: plan.judged(),
        shown: vec![None; plan.expectations.len()],
        left_out: FxHashSet::default(),
        deepest: 0,
    };
    let mut worker = guarded(|| space.worker())?;
    guarded(|| descent.begin(&visited, &mut worker))?;
    if descent.stack.is_empty() {
        return Err(SearchError::NoInitialState);
    }
    let is_done =
        |descent: &Descent<'_, S>| plan.finish.is_met(|index| descent.shown[index].is_some());
    while !descent.stack.is_empty() && watch.stopped().is_none() && !is_done(&descent) {
        guarded(|| descent.go_on(&visited, &mut worker))?;
    }
    watch.set_level(descent.deepest, descent.stack.len() as u64);
    let is_at_end = descent.stack.is_empty() && watch.stopped().is_none();
    if is_at_end && !descent.left_out.iter().all(|key| visited.contains(*key)) {
        watch.stop(Cut::Depth);
    }

    let progress = watch.progress();
    let coverage = guarded(|| space.coverage(std::slice::from_ref(&worker)))?;
    let exhausted = is_at_end && watch.stopped().is_none();
    let is_shown = |property: usize| descent.shown[property].is_some();
    let workers = std::slice::from_ref(&worker);
    let exhausted = verify(space, workers, (plan, watch), exhausted, is_shown)?;
    let trails = guarded(|| {
        let mut trail = |way: &Vec<Key>| {
            let candidates: Vec<_> = way.iter().map(|key| BTreeSet::from([*key])).collect();
            follow_keys(space, &mut worker, &candidates, watch)
        };
        descent.shown.iter().map(|way| way.as_ref().map(&mut trail)).collect()
    })?;
    Ok(Findings {
        trails,
        distinct: progress.distinct,
        generated: progress.generated,
        depth: descent.deepest,
        exhausted,
        exact: space.is_exact(),
        coverage,
        renamings: 1,
        explored: progress.distinct,
    })
}

impl<'a, S: Space> Descent<'a, S> {
    /// Puts the initial states on the stack, and records the properties that they show (an `always` violated,
    /// a `sometimes` satisfied).
    fn begin(&mut self, visited: &Seen, worker: &mut S::Worker<'a>) {
        let mut sink = Sink::new(visited, self.watch, &self.limits, 0, &self.judged).one_by_one();
        self.space.begin(worker, &mut sink);
        sink.flush();
        let found = sink.take_kept().map(|(key, state)| Waiting { depth: 0, key, state });
        self.stack.extend(found.rev());
        note(&mut self.shown, &sink.shown, &[]);
    }

    /// Expands states until one of their successors shows a property for the first time (violates an `always`
    /// or satisfies a `sometimes`), the stack is empty, or the watch stops the search.
    fn go_on(&mut self, visited: &Seen, worker: &mut S::Worker<'a>) {
        let judged = self.judged.iter().zip(&self.shown);
        let wanted: Vec<bool> = judged.map(|(is, way)| *is && way.is_none()).collect();
        let mut sink = Sink::new(visited, self.watch, &self.limits, 1, &wanted).one_by_one();
        while self.watch.stopped().is_none()
            && let Some(Waiting { depth, key, state }) = self.stack.pop()
        {
            self.way.truncate(depth as usize);
            self.way.push(key);
            sink.at(depth + 1);
            self.space.expand(worker, &state, &mut sink);
            let found = sink.take_kept();
            let waiting = self.stack.len();
            let depth = depth + 1;
            // Pushes the successors in reverse order, so that the first one is on top of the stack and is
            // expanded next.
            self.stack.extend(found.rev().map(|(key, state)| Waiting { depth, key, state }));
            if self.stack.len() > waiting {
                self.deepest = self.deepest.max(depth);
            }
            self.watch.set_level(depth, self.stack.len() as u64);
            if note(&mut self.shown, &sink.shown, &self.way) {
                break;
            }
        }
        self.left_out.extend(sink.left_out.iter());
        sink.flush();
    }
}

/// Records paths to states that show a property (violate an `always` or satisfy a `sometimes`). `shown` has
/// the key of such a state for each property, if one was found. The path to it consists of the keys in `way`
/// and this key, and is stored in `ways`, unless `ways` already has a path for the property. Returns whether
/// `shown` contains any state.
fn note(ways: &mut [Option<Vec<Key>>], shown: &Shown, way: &[Key]) -> bool {
    for (known, key) in ways.iter_mut().zip(shown) {
        if let (None, Some(key)) = (&known, key) {
            *known = Some([way, &[*key]].concat());
        }
    }
    shown.iter().any(Option::is_some)
}
