//! Searches that store states whole, and the reasons for which such a search begins again.
//!
//! A fast search relies on assumptions about the model: different states have different fingerprints, an action
//! always leads to the same state, and equal states behave alike. If one of them turns out to be wrong, a slower
//! search begins that does not need the assumption.

use stateright::Model;

use super::stateright_order::{Next, OrderedSearch, Pause, Policy};
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::options::{Engine, Limits, Options};
use crate::search::common::path::confirm;
use crate::search::common::report::Cut;
use crate::search::common::stateright_settings::StaterightSettings;
use crate::search::common::subject::Subject;
use crate::search::common::watch::Watch;
use crate::search::spaces::whole_states::WholeStates;

/// Limit on the states of the second, exact search in `without_collisions`: the number of states in the first
/// search, multiplied by the first of these numbers, plus the second. It has a limit because it may
/// never end, as when `Hash` leaves out a number of steps.
const MOST_MORE: (u64, u64) = (8, 20_000);

/// Findings of a search, or `None` if it has given up in favour of another kind of search.
type Attempt<M> = Result<Option<Findings<<M as Model>::Action>>, SearchError>;

/// A strategy. The caller names it, so that no other one is compiled for the model.
type Strategy<'a, M> =
    fn(&WholeStates<'a, M>, &Plan, &Watch) -> Result<Findings<<M as Model>::Action>, SearchError>;

/// A model whose states are to be stored whole, and the plan of its search.
pub(crate) struct WholeSearch<'a, M: Subject> {
    model: &'a M,
    plan: &'a Plan,
    watch: &'a Watch,
}

impl<'a, M: Subject> WholeSearch<'a, M> {
    pub(crate) fn new(model: &'a M, plan: &'a Plan, watch: &'a Watch) -> Self {
        WholeSearch { model, plan, watch }
    }

    /// Explores the model with a strategy.
    pub(crate) fn by(&self, explore: Strategy<'a, M>) -> Result<Findings<M::Action>, SearchError> {
        let found =
            self.without_collisions(&|whole, plan| explore(whole, plan, self.watch).map(Some));
        self.with_real_paths(found?.expect(NEVER_GIVES_UP), &StaterightSettings::default())
    }

    /// Explores the model as a program written for stateright expects. Keeps to one thread and to stateright's
    /// order for at least one block of states, and until more than `in_order` states are found. Uses `otherwise`
    /// for options that this order does not support.
    pub(crate) fn like_stateright(
        &self,
        settings: &StaterightSettings,
        in_order: usize,
        otherwise: Strategy<'a, M>,
    ) -> Result<Findings<M::Action>, SearchError> {
        let policy = |pause: &Pause<'_, M::State>| match pause.found > in_order {
            true => Next::AllThreads,
            false => Next::Block,
        };
        self.in_order(settings, &policy)?.map_or_else(|| self.by(otherwise), Ok)
    }

    /// Begins to explore the model in stateright's order, and continues as `policy` decides. If the caller does not
    /// depend on the order, returns `None` at once for options that ask for coverage or limit the depth or the
    /// number of states. If the caller depends on the order, `policy` is ignored.
    pub(crate) fn in_order(
        &self,
        settings: &StaterightSettings,
        policy: Policy<'_, M::State>,
    ) -> Attempt<M> {
        let Options { coverage, limits, .. } = &self.plan.options;
        if settings.has_visitor {
            return self.with_visitor(settings);
        } else if settings.needs_order() {
            return self.ordered(settings, &|_| Next::AllThreads);
        } else if *coverage || limits.depth.is_some() || limits.states.is_some() {
            return Ok(None);
        }
        self.ordered(settings, policy)?
            .map(|found| self.with_real_paths(found, settings))
            .transpose()
    }

    fn ordered(&self, settings: &StaterightSettings, policy: Policy<'_, M::State>) -> Attempt<M> {
        self.without_collisions(&|whole, plan| {
            guarded(|| OrderedSearch::new(whole, settings, plan, self.watch))?.explore(policy)
        })
    }

    /// Explores the model with a visitor, which must see each state only once. Therefore this search cannot begin
    /// again. A search of the first states without the visitor finds out before whether fingerprints distinguish
    /// the states.
    fn with_visitor(&self, settings: &StaterightSettings) -> Attempt<M> {
        let blind = StaterightSettings { has_visitor: false, ..settings.clone() };
        let few = self.ordered(&blind, &|_| Next::GiveUp);
        self.watch.restart();
        let is_exact = self.plan.exact || few.is_ok_and(|few| few.is_some_and(|few| few.exact));
        let whole = guarded(|| self.space(self.plan, is_exact))?;
        let search = guarded(|| OrderedSearch::new(&whole, settings, self.plan, self.watch))?;
        let found = search.explore(&|_| Next::AllThreads)?;
        Ok(found.map(|found| match whole.has_merged() {
            true => self.incomplete(found, "a search with a visitor cannot begin again"),
            false => found,
        }))
    }

    /// Returns findings that say nothing about the states which a collision has hidden. `why` says why these were not
    /// explored.
    fn incomplete(&self, found: Findings<M::Action>, why: &str) -> Findings<M::Action> {
        self.watch.note_hidden_states(format!(
            "some states differ by `==` but have the same `Hash`, and {why}. If a part of them matters, add it to \
             `Hash` or call `.exact()`; if not, leave it out of `==` too"
        ));
        Findings { exhausted: false, ..found }
    }

    fn space(&self, plan: &Plan, is_exact: bool) -> WholeStates<'a, M> {
        WholeStates::new(self.model, plan).with_exact_states(is_exact)
    }

    /// Explores a model whose states are distinguished by fingerprints. If different states shared a fingerprint,
    /// explores again with all states stored whole. If this second search finds many times more states, it
    /// ends, and the findings of both together are incomplete.
    fn without_collisions(
        &self,
        explore: &dyn Fn(&WholeStates<'a, M>, &Plan) -> Attempt<M>,
    ) -> Attempt<M> {
        let WholeSearch { plan, watch, .. } = *self;
        let explore = |plan: &Plan, is_exact| {
            explore_steady(watch, || self.space(plan, is_exact), |whole| explore(whole, plan))
        };
        let (found, has_merged) = explore(plan, plan.exact)?;
        let is_cut = watch.stopped().is_some_and(|cut| cut != Cut::Depth);
        let Some(found) = found else { return Ok(None) };
        if !has_merged || is_cut {
            return Ok(Some(found));
        }
        let most = found.distinct.saturating_mul(MOST_MORE.0).saturating_add(MOST_MORE.1);
        let is_own = plan.limits.states.is_some_and(|limit| limit <= most);
        let limits = Limits {
            states: if is_own { plan.limits.states } else { Some(most) },
            ..plan.limits.clone()
        };
        let plan = Plan { options: Options { limits, ..plan.options.clone() }, ..plan.clone() };
        let before = watch.restart();
        let (again, _) = explore(&plan, true)?;
        if watch.stopped() != Some(Cut::States) || is_own {
            return Ok(again);
        }
        watch.go_back(before);
        let mut more = again.into_iter().flat_map(|again| again.trails);
        let trails =
            found.trails.into_iter().map(|trail| more.next().flatten().or(trail)).collect();
        Ok(Some(self.incomplete(Findings { trails, ..found }, "they are too many to tell apart")))
    }

    /// Returns findings whose paths can be executed again. A breadth-first search combines a path from the keys of
    /// states, so the path can lead through another one of several equal states than the search did. If these states
    /// behave differently, the model is explored again by a search that remembers its steps.
    fn with_real_paths(
        &self,
        found: Findings<M::Action>,
        settings: &StaterightSettings,
    ) -> Result<Findings<M::Action>, SearchError> {
        if self.plan.engine != Engine::Quorate || are_confirmed(self.model, &found) {
            return Ok(found);
        }
        let before = self.watch.restart();
        let again = self.ordered(settings, &|_| Next::Block).ok().flatten();
        // Keeps the first findings, which lead to an error, if the second search has not found the same. The first
        // search has really seen these states, so the model must not pass.
        let mut trails = found.trails.iter().enumerate().filter(|(_, trail)| trail.is_some());
        let has_all = |again: &Findings<_>| trails.all(|(index, _)| again.trails[index].is_some());
        let Some(again) = again.filter(has_all) else {
            self.watch.go_back(before);
            return Ok(found);
        };
        self.watch.remark(PATH_NOT_REAL.to_owned());
        Ok(Findings { coverage: found.coverage, ..again })
    }
}

const PATH_NOT_REAL: &str = "a path could not be executed again, which happens if states with the same \
     `Hash` behave differently; the search began again on one thread";

const NEVER_GIVES_UP: &str = "this search never gives up";

/// Whether each path in the findings can be executed again, and leads to a state that violates its `always` or
/// satisfies its `sometimes`.
pub(crate) fn are_confirmed<M: Subject>(model: &M, found: &Findings<M::Action>) -> bool {
    let are_confirmed = || {
        let mut trails = found.trails.iter().enumerate();
        trails
            .all(|(of, trail)| trail.as_ref().is_none_or(|trail| confirm(model, of, trail).is_ok()))
    };
    guarded(are_confirmed).unwrap_or(false)
}

/// Explores a model and stores its states whole. To save memory, many states of the frontier are not stored,
/// but computed again when they are needed. If an action then leads to a different state than before,
/// explores again with the whole frontier in memory. Also returns whether different states shared a
/// fingerprint.
pub(crate) fn explore_steady<'m, M: Subject, F>(
    watch: &Watch,
    space: impl Fn() -> WholeStates<'m, M>,
    explore: impl Fn(&WholeStates<'m, M>) -> Result<F, SearchError>,
) -> Result<(F, bool), SearchError> {
    let mut whole = guarded(&space)?;
    let mut found = explore(&whole);
    if whole.is_nondeterministic() {
        watch.restart();
        whole = guarded(|| space().keeping_all())?;
        found = explore(&whole);
    }
    Ok((found?, whole.has_merged()))
}
