//! Runs stateright's own checkers as engines, to verify Quorate's engines and to compare their speed.
//!
//! The checkers explore a model that is wrapped in a guard ([`guarded_model`]). The guard and this module
//! decide when a checker stops, what counts as a discovery, how depth is counted, and what happens when a
//! model panics. Without them, a report could be wrong: a panic, for example, can make a checker look as if
//! it had explored all states.
//!
//! Some limitations remain:
//! - States are distinguished by 64-bit hashes, so two different states can be taken for one.
//! - A depth-first search with a limit on depth may miss states within the limit. In this case its verdict is
//!   never "holds".
//! - On several threads, the depth of a breadth-first search is the length of the paths that were taken.
//!   These need not be the shortest.

mod guarded_model;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

use stateright::{Checker, HasDiscoveries, Model, UniformChooser};

use self::guarded_model::{GuardLimits, Guarded, Placed, STOPPED, name};
use crate::search::common::error::{SearchError, guarded, panic_text};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::{Finish, Plan};
use crate::search::common::options::Engine;
use crate::search::common::path::Trail;
use crate::search::common::report::Cut;
use crate::search::common::subject::Subject;
use crate::search::common::watch::Watch;

/// Explores the model with the stateright checker that the plan names.
pub(crate) fn explore<M: Subject>(
    model: &Arc<M>,
    plan: &Plan,
    watch: &Watch,
) -> Result<Findings<M::Action>, SearchError> {
    let breadth_first = plan.engine == Engine::StaterightBfs;
    let limits = GuardLimits {
        finish: plan.finish.clone(),
        depth: plan.limits.depth,
        states: plan.limits.states,
        walk: plan.engine == Engine::StaterightSimulation,
    };
    // Uses a single thread for a breadth-first search with a limit on depth. On several threads, stateright's
    // search begins the next level before one is complete. Therefore a state could first be reached by a
    // detour and be cut off, although a shorter path to it is within the limit.
    let threads = match limits.depth {
        Some(_) if breadth_first => 1,
        _ => plan.threads.max(1),
    };
    let mut findings = run(model, limits.clone(), threads, plan, watch, Counting::Live)?;

    let is_found = |index: &usize| findings.trails[*index].is_some();
    let found: Vec<usize> = (0..findings.trails.len()).filter(is_found).collect();
    if breadth_first && threads > 1 && !found.is_empty() && watch.stopped().is_none() {
        // Searches again on one thread, because the paths found by several threads need not be the shortest.
        let limits = GuardLimits { finish: Finish::AllOf(found), states: None, ..limits };
        let nearest = match run(model, limits, 1, plan, watch, Counting::Silent) {
            // Ignores this error: the first run had an initial state, so the model is not deterministic. The
            // caller reports that when it executes the path again.
            Err(SearchError::NoInitialState) => Vec::new(),
            again => again?.trails,
        };
        for (trail, nearest) in findings.trails.iter_mut().zip(nearest) {
            *trail = nearest.or(trail.take());
        }
    }
    Ok(findings)
}

/// Whether a run updates the counters of the [`Watch`]. A second run that only looks for shorter paths does
/// not.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Counting {
    Live,
    Silent,
}

/// Runs a checker of stateright once, on the guarded model.
fn run<M: Subject>(
    model: &Arc<M>,
    limits: GuardLimits,
    threads: usize,
    plan: &Plan,
    watch: &Watch,
    counting: Counting,
) -> Result<Findings<M::Action>, SearchError> {
    let model = Guarded::new(model, limits.clone())?;
    if watch.stopped().is_some() {
        model.stop();
    }
    let finish = HasDiscoveries::AnyOf(BTreeSet::from([STOPPED]));
    let builder = model.checker().threads(threads).finish_when(finish);
    match plan.engine {
        Engine::StaterightDfs => attend(builder.spawn_dfs(), &limits, watch, counting),
        Engine::StaterightSimulation => {
            // Limits the seed, because each thread adds its index to it, and the sum must not overflow.
            let seed = plan.seed.min(u64::MAX - threads as u64);
            let checker = builder.spawn_simulation(seed, UniformChooser);
            attend(checker, &limits, watch, counting)
        }
        _ => attend(builder.spawn_bfs(), &limits, watch, counting),
    }
}

/// Waits until a checker has ended, and collects its results.
fn attend<M: Subject, C>(
    mut checker: C,
    limits: &GuardLimits,
    watch: &Watch,
    counting: Counting,
) -> Result<Findings<M::Action>, SearchError>
where
    C: Checker<Guarded<M>>,
{
    wait(&mut checker, watch, counting);
    let model = checker.model();
    if let Some(error) = model.failure() {
        return Err(error);
    }
    let (distinct, generated) = counts(&checker);
    // Applies the limit on states to distinct states, but in random walks to all judged states, repetitions
    // included. Otherwise, walks in a model that has fewer distinct states than the limit would never end.
    let spent = limits.states.is_some_and(|limit| match limits.walk {
        true => model.judged() >= limit,
        false => distinct > limit,
    });
    if counting == Counting::Live && !model.has_reached_goal() {
        if spent {
            watch.stop(Cut::States);
        }
        if model.was_cut_in_depth() {
            watch.stop(Cut::Depth);
        }
    }
    let exhausted = !limits.walk
        && !model.has_reached_goal()
        && watch.stopped().is_none()
        && model.judged() >= distinct;
    let depth = model.deepest();
    Ok(Findings {
        trails: trails(&checker)?,
        distinct,
        generated,
        depth,
        exhausted,
        exact: false,
        renamings: 1,
        explored: distinct,
        coverage: Vec::new(),
    })
}

/// Longest pause between two checks whether a checker has ended.
const LOOK_EVERY: Duration = Duration::from_millis(5);

/// Waits until all threads of a checker have ended. Meanwhile, forwards a request to stop from the watch to
/// the checker, and the counters from the checker to the watch. Does not use `Checker::is_done`, which
/// returns true as soon as every property has a discovery, although threads may still be running.
fn wait<M: Subject, C>(checker: &mut C, watch: &Watch, counting: Counting)
where
    C: Checker<Guarded<M>>,
{
    let mut running = checker.handles();
    let mut counted = (0, 0);
    let mut pause = Duration::from_micros(20);
    loop {
        let finished: Vec<JoinHandle<()>>;
        (finished, running) = running.into_iter().partition(JoinHandle::is_finished);
        let model = checker.model();
        for thread in finished {
            if let Err(payload) = thread.join() {
                model.fail(SearchError::Panicked { message: panic_text(&*payload) });
            }
        }
        if watch.stopped().is_some() {
            model.stop();
        }
        if counting == Counting::Live {
            let (distinct, generated) = counts(checker);
            watch.add(distinct - counted.0, generated - counted.1);
            watch.set_level(model.deepest(), distinct.saturating_sub(model.judged()));
            counted = (distinct, generated);
        }
        if running.is_empty() {
            return;
        }
        std::thread::sleep(pause);
        pause = (pause * 2).min(LOOK_EVERY);
    }
}

/// Returns the numbers of distinct and of generated states.
fn counts<M: Subject, C>(checker: &C) -> (u64, u64)
where
    C: Checker<Guarded<M>>,
{
    let (model, generated) = (checker.model(), checker.state_count() as u64);
    match model.seen() {
        // Takes the number of distinct states from the guard in random walks, because stateright's checker
        // for these does not recognise states that it has met before.
        Some(seen) if model.is_walk() => (seen, generated),
        _ => (checker.unique_state_count() as u64, generated + model.repeated()),
    }
}

/// Returns, for each property of the inner model, the path to the state that violates or satisfies it, if one
/// was found.
fn trails<M: Subject, C>(checker: &C) -> Result<Vec<Option<Trail<M::Action>>>, SearchError>
where
    C: Checker<Guarded<M>>,
{
    let model = checker.model();
    let shown = model.shown();
    let Some(first) = (0..model.claims().len()).find(|index| shown & 1 << index != 0) else {
        return Ok(model.claims().iter().map(|_| None).collect());
    };
    model.replay();
    let unconfirmed =
        |reason: String| SearchError::Unconfirmed { name: model.claims()[first].0, reason };
    // Catches panics, because a checker rebuilds each path from the indices of its actions, and panics if the
    // model does not offer these actions again.
    let mut discoveries = guarded(|| checker.discoveries())
        .map_err(|_| unconfirmed("an action of the path was no longer possible".to_owned()))?;
    if let Some(error) = model.failure() {
        return Err(error);
    }
    let trail = |index| {
        let steps: Vec<(Placed<M::State>, _)> = discoveries.remove(name(index))?.into_vec();
        let initial = model.initial_index(&steps.first()?.0.state)?;
        Some(Trail {
            initial,
            actions: steps.into_iter().filter_map(|(_, action)| action).collect(),
        })
    };
    Ok((0..model.claims().len()).map(trail).collect())
}
