//! A design as an entry of the registry. Unlike a built-in protocol, it passes only if all that it declares has happened.

use std::sync::atomic::Ordering::Relaxed;

use adapter::threads::polling;
use adapter::{Guard, Guarded, IMPOSSIBLE};
use checker::search::{Cut, Path, PropertyReport, PropertyVerdict, guarded};
use checker::{Options, SearchError, Verdict, Watch};
use registry::{
    BoundSpec, Bug, CheckReport, Covered, EventView, Instance, Listed, PropertyInfo, Request,
    RequestError, ScopeInfo, SimulationHints, StateView,
};
use stateright::Expectation;

use crate::description::Description;

/// A design as an entry of the registry.
pub(crate) struct Listing {
    /// The name of its file, so that the commands in a report work.
    pub(crate) name: &'static str,
    pub(crate) description: Description,
}

impl Listing {
    fn guarded(
        &'static self,
        request: &Request,
        inner: Result<Box<dyn Instance>, RequestError>,
    ) -> Result<Box<dyn Instance>, RequestError> {
        if request.has_unbounded_faults() {
            return Err(RequestError::Impossible {
                reason: "a design has no unbounded faults; raise its bounds with --set".to_owned(),
            });
        }
        Ok(Box::new(Guarded { guard: self, name: self.name, inner: inner? }))
    }

    /// Runs `work`, and ends the searches for goals once `is_stopped` returns true.
    pub(crate) fn until<T>(
        &self,
        is_stopped: &(dyn Fn() -> bool + Sync),
        work: impl FnOnce() -> T,
    ) -> T {
        let signals = self.description.signals;
        signals.undecided.store(0, Relaxed);
        let result = polling(&|| _ = signals.is_stopped.fetch_or(is_stopped(), Relaxed), work);
        signals.is_stopped.store(false, Relaxed);
        result
    }

    pub(crate) fn undecided_goals(&self) -> Vec<&'static str> {
        let goals = self.description.declaration.goals();
        let bits = self.description.signals.undecided.load(Relaxed);
        goals.filter(|(index, _)| bits >> index & 1 == 1).map(|(_, goal)| &*goal.name).collect()
    }

    pub(crate) fn finish(&self) -> Result<(), SearchError> {
        guarded(|| self.description.designed(&self.description.defaults, None).code.finish())
    }
}

/// Iterates over the actions that the bounds allow, but that have never had an effect.
pub(crate) fn idle_actions(coverage: &[Covered]) -> impl Iterator<Item = &str> {
    coverage.iter().filter(|one| one.fired == 0).filter_map(|one| one.timer.as_deref())
}

impl Listed for Listing {
    fn name(&self) -> &'static str {
        self.name
    }

    fn paper(&self) -> &'static str {
        self.description.paper()
    }

    fn summary(&self) -> &'static str {
        self.description.summary()
    }

    fn bounds(&self) -> &'static [BoundSpec] {
        self.description.bounds()
    }

    fn scopes(&self) -> Vec<ScopeInfo> {
        self.description.scopes()
    }

    fn properties(&self) -> Vec<PropertyInfo> {
        self.description.properties()
    }

    fn bugs(&self) -> &'static [Bug] {
        self.description.bugs
    }

    /// A design promises nothing for other numbers of nodes or faults, so only its ordinary actions get more room.
    fn simulation_hints(&self) -> SimulationHints {
        let mut hints = SimulationHints::default();
        let is_drawn = |name: &&str| {
            let mut actions = self.description.declaration.actions();
            actions.any(|one| one.full_name == *name && !one.fault && one.times != Some(0))
        };
        hints.fixed =
            self.bounds().iter().map(|bound| bound.name).filter(|name| !is_drawn(name)).collect();
        hints.must_reach_all = true;
        hints
    }

    fn stoppable(&self, is_stopped: &(dyn Fn() -> bool + Sync), work: &mut dyn FnMut()) -> bool {
        self.description.signals.is_sampling.store(true, Relaxed);
        self.until(is_stopped, work);
        false
    }

    fn instance(&'static self, request: &Request) -> Result<Box<dyn Instance>, RequestError> {
        self.guarded(request, self.description.instance(request))
    }

    fn questioned(&'static self, request: &Request) -> Result<Box<dyn Instance>, RequestError> {
        self.guarded(request, self.description.questioned(request))
    }
}

impl Guard for &'static Listing {
    fn check(
        instance: &Guarded<Self>,
        options: &Options,
        watch: &Watch,
    ) -> Result<CheckReport, SearchError> {
        let listing = instance.guard;
        let mut options = Options { coverage: true, ..options.clone() };
        // The order of the states decides which searches for goals fit into their budgets.
        if listing.description.declaration.goals().next().is_some() {
            options.threads = 1;
        }
        let is_stopped =
            || watch.stopped().is_some_and(|cut| !matches!(cut, Cut::Depth | Cut::States));
        let mut checked =
            listing.until(&is_stopped, || guarded(|| instance.inner.check(&options, watch)))??;
        listing.finish()?;
        checked.bounds_reached.retain(|bound| ![IMPOSSIBLE, "restarts"].contains(bound));
        leave_doubts_open(&mut checked, &listing.undecided_goals(), instance.questions());
        Ok(checked)
    }

    fn confirm_live(
        instance: &Guarded<Self>,
        _: &Path<StateView, EventView>,
    ) -> Result<(), SearchError> {
        instance.guard.finish()
    }

    fn python_test(_: &Guarded<Self>, _: &str, _: &[EventView]) -> Option<Result<String, String>> {
        Some(Err("the steps of a design cannot be exported as a test; use --save and `replay`"
            .to_owned()))
    }
}

/// Makes a complete search inconclusive if something has never happened, because the bounds may be the reason.
fn leave_doubts_open(checked: &mut CheckReport, undecided: &[&str], questions: &[&str]) {
    let report = &mut checked.report;
    if !report.complete {
        return;
    }
    report.properties.extend(idle_actions(&checked.coverage).map(|name| PropertyReport {
        name: format!("action {name}").leak(),
        expectation: Expectation::Sometimes,
        verdict: PropertyVerdict::Violated,
        path: None,
    }));
    let is_violated = report.counterexample().is_some();
    for one in report
        .properties
        .iter_mut()
        .filter(|one| one.path.is_none() && !questions.contains(&one.name))
    {
        if one.expectation == Expectation::Sometimes || undecided.contains(&one.name) {
            one.verdict = PropertyVerdict::Inconclusive;
            report.verdict = if is_violated { Verdict::Violated } else { Verdict::Inconclusive };
        }
    }
}
