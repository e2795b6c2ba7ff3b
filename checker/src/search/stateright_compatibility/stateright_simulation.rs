//! Walks whose steps are chosen by a [`Chooser`], as in stateright's simulation. A walk goes from
//! state to state until there is no successor, or until it meets one of its own states again.

use std::hash::Hash;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

use fastrand::Rng;
use rustc_hash::FxHashSet;
use stateright::{Chooser, Model};

use crate::fingerprint::quick_fingerprint;
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::stateright_settings::StaterightSettings;
use crate::search::common::subject::Subject;
use crate::search::common::watch::Watch;
use crate::search::models::typed::Typed;
use crate::search::spaces::Space;
use crate::search::spaces::whole_states::WholeStates;

/// Index of a walk's initial state, and the indices of the actions that the walk took.
type Way = (usize, Vec<u32>);

/// The state that all walks of a simulation share.
struct Walks<'a, M: Model> {
    model: &'a Typed<M>,
    settings: &'a StaterightSettings,
    plan: &'a Plan,
    watch: &'a Watch,
    /// For each property, the first path to a state that shows it: that violates an `always`, or satisfies a
    /// `sometimes`.
    shown: Vec<OnceLock<Way>>,
    deepest: AtomicU32,
    /// Whether the model has panicked on one thread, so that all threads stop.
    has_failed: AtomicBool,
}

/// Takes walks on all threads until enough properties have been shown (violated or satisfied), or the watch stops
/// the search. The first walk of each thread has the same seed as in stateright: the seed in the options plus the
/// number of the thread.
pub(crate) fn explore<M, C>(
    model: &Typed<M>,
    settings: &StaterightSettings,
    chooser: &C,
    plan: &Plan,
    watch: &Watch,
) -> Result<Findings<M::Action>, SearchError>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync,
    M::Action: Clone + PartialEq,
    C: Chooser<M>,
{
    let walks = Walks {
        model,
        settings,
        plan,
        watch,
        shown: plan.expectations.iter().map(|_| OnceLock::new()).collect(),
        deepest: AtomicU32::new(0),
        has_failed: AtomicBool::new(false),
    };
    std::thread::scope(|scope| {
        let others = (1..plan.threads.max(1) as u64).map(|thread| {
            let (walks, chooser) = (&walks, chooser.clone());
            scope.spawn(move || walks.walk_on(&chooser, plan.seed.wrapping_add(thread)))
        });
        let others: Vec<_> = others.collect();
        let mine = walks.walk_on(chooser, plan.seed);
        let joined = others.into_iter().map(|other| other.join().expect("it catches panics"));
        joined.fold(mine, Result::and)
    })?;
    let whole = guarded(|| WholeStates::new(model, plan))?;
    let trail =
        |way: &OnceLock<Way>| way.get().map(|(first, numbers)| whole.trail(*first, numbers));
    let progress = watch.progress();
    Ok(Findings {
        trails: guarded(|| walks.shown.iter().map(trail).collect())?,
        distinct: progress.distinct,
        generated: progress.generated,
        depth: walks.deepest.load(Relaxed),
        exhausted: false,
        exact: false,
        renamings: 1,
        explored: progress.distinct,
        coverage: Vec::new(),
    })
}

impl<M> Walks<'_, M>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync,
    M::Action: Clone + PartialEq,
{
    fn walk_on<C: Chooser<M>>(&self, chooser: &C, seed: u64) -> Result<(), SearchError> {
        let mut random = Rng::with_seed(seed);
        let mut seed = seed;
        let is_met = || self.plan.finish.is_met(|index| self.shown[index].get().is_some());
        while self.watch.stopped().is_none() && !self.has_failed.load(Relaxed) {
            let walked = guarded(|| self.walk(chooser, seed)).and_then(|walked| walked);
            self.has_failed.fetch_or(walked.is_err(), Relaxed);
            walked?;
            if is_met() {
                break;
            }
            seed = random.u64(..);
        }
        Ok(())
    }

    fn walk<C: Chooser<M>>(&self, chooser: &C, seed: u64) -> Result<(), SearchError> {
        let mut chosen = chooser.new_state(seed);
        let mut initial = self.model.init_states();
        if !initial.iter().any(|state| self.model.within_boundary(state)) {
            return Err(SearchError::NoInitialState);
        }
        let first = chooser.choose_initial_state(&mut chosen, &initial);
        let mut state = initial.swap_remove(first);
        let mut numbers: Vec<u32> = Vec::new();
        let mut visit = self.model.visitor();
        let mut met = FxHashSet::default();
        while self.model.within_boundary(&state) && self.watch.stopped().is_none() {
            let depth = numbers.len() as u32;
            let is_too_deep =
                self.settings.first_unjudged_depth.is_some_and(|unjudged| depth > unjudged)
                    || self.plan.limits.depth.is_some_and(|most| depth > most);
            let representative = self.model.representative(&state);
            let print = quick_fingerprint(representative.as_ref().unwrap_or(&state)).print;
            if is_too_deep || !met.insert(print) {
                break;
            }
            self.watch.add(1, 1);
            self.deepest.fetch_max(depth, Relaxed);
            if let Some(visit) = &mut visit {
                visit(first, &numbers);
            }
            for (property, way) in self.shown.iter().enumerate() {
                if way.get().is_none() && self.model.shows(property, &state) {
                    let _ = way.set((first, numbers.clone()));
                }
            }
            match self.step(chooser, &mut chosen, &state) {
                Some((number, next)) => {
                    numbers.push(number);
                    state = next;
                }
                None => break,
            }
        }
        Ok(())
    }

    /// Lets the chooser choose actions until one of them leads to a state.
    fn step<C: Chooser<M>>(
        &self,
        chooser: &C,
        chosen: &mut C::State,
        state: &M::State,
    ) -> Option<(u32, M::State)> {
        let mut actions = Vec::new();
        self.model.actions(state, &mut actions);
        let mut numbers: Vec<u32> = (0..actions.len() as u32).collect();
        while !actions.is_empty() {
            let index = chooser.choose_action(chosen, state, &actions);
            let (action, number) = (actions.swap_remove(index), numbers.swap_remove(index));
            if let Some(next) = self.model.next_state(state, action) {
                return Some((number, next));
            }
        }
        None
    }
}
