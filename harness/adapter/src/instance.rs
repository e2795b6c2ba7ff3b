//! Real code as an entry of the registry. Everything is as for a built-in protocol, except that a verdict is given
//! only after a second look at the servers.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use checker::search::{Cut, Path, PropertyVerdict, guarded};
use checker::{Options, SearchError, Verdict, Watch};
use registry::{
    BoundSpec, Bug, CheckReport, EventView, Instance, Judgement, Listed, PropertyInfo, Request,
    RequestError, SavedCounterexample, ScopeInfo, SimulationHints, StateView, WitnessView,
    shrink_paths,
};
use stateright::Expectation;

use crate::advice::advice;
use crate::checked::Checked;
use crate::error::Error;
use crate::exported_test::exported_test;
use crate::guarded::{Guard, Guarded};
use crate::model::actor::RealServer;
use crate::model::bounds::SERVERS;
use crate::model::description::{Description, HEALED, NAME, SIMULATION};
use crate::model::invariants::HARMS;
use crate::model::protocol::{IMPOSSIBLE, UNANSWERED};
use crate::saved_steps::upgraded;
use crate::servers::node::Step;
use crate::servers::{NoOutcome, Servers};
use crate::steps::steps_of;
use crate::threads::lock;

/// Real code as an entry of the registry, with a description for each of its scopes.
pub(crate) struct Code {
    pub(crate) description: Description,
    /// The same code in the scope of simulations, which is not listed, because no search of it would end.
    pub(crate) simulated: Description,
    pub(crate) healed: Description,
    /// The adapter's program with its arguments; empty if it runs in this process.
    pub(crate) command: Vec<String>,
    /// Number of paths by which the last check has tested the dumps; `None` if that test was cut short.
    pub(crate) sampled: Mutex<Option<usize>>,
    /// The result of [`fit`](crate::Implementation::fit), whose callers ask an instance for it.
    pub(crate) fitted: Mutex<Option<Arc<Checked>>>,
}

impl Code {
    fn in_scope(&self, scope: Option<&str>) -> &Description {
        match scope {
            Some(SIMULATION) => &self.simulated,
            Some(HEALED) => &self.healed,
            _ => &self.description,
        }
    }

    pub(crate) fn guarded(
        &'static self,
        request: &Request,
    ) -> Result<Guarded<Adapted>, RequestError> {
        let declaration = &self.description.any_cluster().declaration;
        if request.has_unbounded_faults() && (declaration.has_clocks || declaration.has_calls) {
            let reason = "unbounded faults are not possible with `drift` or `calls`".to_owned();
            return Err(RequestError::Impossible { reason });
        }
        let inner = self.in_scope(request.scope.as_deref()).instance(request)?;
        Ok(Guarded {
            guard: Adapted { code: self, servers: self.servers_of(&*inner) },
            name: NAME,
            inner,
        })
    }

    pub(crate) fn fitted(&self, instance: &dyn Instance) -> Option<Arc<Checked>> {
        lock(&self.fitted).clone().filter(|fitted| fitted.instance.bounds() == instance.bounds())
    }

    pub(crate) fn actor_of(&self, instance: &dyn Instance) -> RealServer {
        let description = self.in_scope(Some(instance.scope()));
        description.code(description.defaults.as_in(instance)).server
    }

    /// Returns an actor whose calls have the ids of the very path that it takes, which only live servers know.
    pub(crate) fn exact_actor_of(&self, instance: &dyn Instance) -> RealServer {
        let mut actor = self.actor_of(instance);
        if actor.rules.servers.declaration.has_calls {
            actor.rules.servers = self.simulated.cluster(actor.rules.servers.count);
        }
        actor
    }

    /// Fails for servers whose dumps cannot be complete, because a search would merge different states.
    pub(crate) fn allows_search(&self) -> Result<(), Error> {
        let Some(reason) = self.description.any_cluster().hidden_state() else { return Ok(()) };
        Err(Error::adapter(
            format!("`check` needs the whole state of the servers, but {reason}"),
            "`simulate` does not need it",
        ))
    }

    pub(crate) fn servers_of(&self, instance: &dyn Instance) -> Arc<Servers> {
        let count = instance.bounds().into_iter().find(|(name, _)| *name == SERVERS.name);
        self.in_scope(Some(instance.scope()))
            .cluster(count.map_or(0, |(_, setting)| setting.number.into()))
    }
}

impl Listed for Code {
    fn name(&self) -> &'static str {
        self.description.name()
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
        &[]
    }

    fn simulation_hints(&self) -> SimulationHints {
        let mut hints = SimulationHints::new(&[], HARMS);
        hints.fixed = self.simulated.defaults.fixed(&self.simulated.any_cluster().declaration);
        (hints.scope, hints.is_slow, hints.must_reach_all) = (Some(SIMULATION), true, true);
        hints.excused = self.description.excused();
        hints.healed_scope = self.healed.invariants.judges_healed_runs().then_some(HEALED);
        hints.heals_each_run = !self.healed.invariants.goals.is_empty();
        let launcher = &self.simulated.any_cluster().launcher;
        hints.requests = Some(Arc::clone(&launcher.requests));
        hints.failure = launcher.discarded_failure.get().map(Error::with_hint);
        hints
    }

    fn upgraded(&'static self, saved: &SavedCounterexample) -> Option<SavedCounterexample> {
        upgraded(self, saved)
    }

    fn stoppable(&self, is_stopped: &(dyn Fn() -> bool + Sync), work: &mut dyn FnMut()) -> bool {
        let launcher = &self.simulated.any_cluster().launcher;
        launcher.until(is_stopped, work);
        lock(&self.simulated.clusters)
            .values()
            .for_each(|servers| servers.has_given_up.store(false, Relaxed));
        launcher.may_hang.swap(false, Relaxed)
    }

    fn instance(&'static self, request: &Request) -> Result<Box<dyn Instance>, RequestError> {
        Ok(Box::new(self.guarded(request)?))
    }
}

/// The guard of an instance of real code.
pub(crate) struct Adapted {
    code: &'static Code,
    servers: Arc<Servers>,
}

impl Guarded<Adapted> {
    /// Searches as if the servers were deterministic and their dumps complete.
    pub(crate) fn search(
        &self,
        options: &Options,
        watch: &Watch,
    ) -> Result<CheckReport, SearchError> {
        self.guard.code.allows_search().map_err(|error| self.failed(error.into()))?;
        let servers = &self.guard.servers;
        let search = || guarded(|| self.inner.check(options, watch));
        let checked = servers.launcher.until(
            &|| watch.stopped().is_some_and(|cut| !matches!(cut, Cut::Depth | Cut::States)),
            search,
        );
        let has_given_up = servers.has_given_up.swap(false, Relaxed);
        let mut checked = checked??;
        // The servers have no bound on losses, and restart as often as they crash.
        checked
            .bounds_reached
            .retain(|bound| ![IMPOSSIBLE, UNANSWERED, "losses", "restarts"].contains(bound));
        let (excused, report) = (self.guard.code.description.excused(), &mut checked.report);
        report.properties.retain(|property| !excused.contains(&property.name));
        if report.complete
            && report
                .properties
                .iter()
                .all(|one| matches!(one.verdict, PropertyVerdict::Holds | PropertyVerdict::Reached))
        {
            report.verdict = Verdict::Holds;
        }
        if has_given_up {
            leave_open(&mut checked);
            checked.report.cut = checked.report.cut.or(watch.stopped());
        }
        shrink_paths(self, &mut checked, options.limits.time);
        Ok(checked)
    }

    /// Keeps the error of the adapter, and returns one with its text.
    fn failed(&self, reason: NoOutcome) -> SearchError {
        let error = reason.into_error();
        let message = error.with_hint();
        lock(&self.guard.code.description.error).get_or_insert(error);
        SearchError::Panicked { message }
    }

    /// Runs each path of a report on live servers. If it is complete, tests the dumps of the steps that it has `relied_on`,
    /// by the size of their cluster.
    pub(crate) fn look_again(
        &self,
        checked: &mut CheckReport,
        relied_on: BTreeMap<usize, Vec<Step>>,
        (options, watch): (&Options, &Watch),
    ) -> Result<(), SearchError> {
        let report = &checked.report;
        let counterexamples =
            report.properties.iter().filter(|property| property.expectation == Expectation::Always);
        // Goes on at a limit, because a violation is worth the time of one path.
        for path in counterexamples.filter_map(|property| property.path.as_ref()) {
            self.confirm_live(path)?;
        }
        *lock(&self.guard.code.sampled) = (!report.complete).then_some(0);
        if !report.complete {
            return Ok(());
        }
        let sample = |(count, steps)| {
            self.guard.code.description.cluster(count).sample(steps, options.threads.max(1))
        };
        match self
            .guard
            .servers
            .launcher
            .within(&options.limits, watch, || relied_on.into_iter().map(sample).sum())
        {
            Ok(paths) => *lock(&self.guard.code.sampled) = Some(paths),
            Err(broken @ NoOutcome::Broken(_)) if report.counterexample().is_none() => {
                return Err(self.failed(broken));
            }
            Err(_) => {
                leave_open(checked);
                checked.report.cut = watch.stopped();
            }
        }
        // Any answer of the search may have shown hidden state.
        self.guard.code.allows_search().map_err(|error| self.failed(error.into()))
    }
}

/// Takes back all verdicts that need a complete search.
pub(crate) fn leave_open(checked: &mut CheckReport) {
    let report = &mut checked.report;
    for property in report.properties.iter_mut().filter(|property| property.path.is_none()) {
        property.verdict = PropertyVerdict::Inconclusive;
    }
    report.complete = false;
    if report.counterexample().is_none() {
        report.verdict = Verdict::Inconclusive;
    }
}

impl Guard for Adapted {
    fn check(
        instance: &Guarded<Self>,
        options: &Options,
        watch: &Watch,
    ) -> Result<CheckReport, SearchError> {
        if let Some(fitted) = instance.guard.code.fitted(instance) {
            return Ok(fitted.report.clone());
        }
        let (began, mut rest) = (Instant::now(), options.clone());
        let mut checked = instance.search(options, watch)?;
        rest.limits.time = rest.limits.time.map(|time| time.saturating_sub(began.elapsed()));
        instance.look_again(
            &mut checked,
            [(instance.guard.servers.count, instance.guard.servers.steps())].into(),
            (&rest, watch),
        )?;
        checked.report.elapsed = began.elapsed();
        Ok(checked)
    }

    /// A property that is never reached is no violation, but the invariants then say too little for "holds".
    fn judge(instance: &Guarded<Self>, checked: &CheckReport) -> Judgement {
        if let Some(fitted) = instance.guard.code.fitted(instance) {
            return fitted.judgement.clone();
        }
        let mut judgement = instance.inner.judge(checked);
        let properties = checked.report.properties.iter();
        let denied = properties.filter(|property| property.verdict == PropertyVerdict::Violated);
        let (violated, not_reached): (Vec<_>, Vec<_>) =
            denied.partition(|property| property.path.is_some());
        judgement.violated = violated.iter().map(|property| property.name).collect();
        judgement.not_reached = not_reached.iter().map(|property| property.name).collect();
        if violated.is_empty() && !not_reached.is_empty() {
            judgement.verdict = Verdict::Inconclusive;
        }
        judgement
    }

    fn confirm_live(
        instance: &Guarded<Self>,
        path: &Path<StateView, EventView>,
    ) -> Result<(), SearchError> {
        let steps = steps_of(
            &instance.guard.code.actor_of(instance),
            path.steps.iter().map(|(event, _)| event),
        );
        steps
            .and_then(|steps| instance.guard.servers.confirm(&steps))
            .map_err(|reason| instance.failed(reason))
    }

    fn python_test(
        instance: &Guarded<Self>,
        property: &str,
        actions: &[EventView],
    ) -> Option<Result<String, String>> {
        let invariants = &instance.guard.code.description.invariants;
        if instance.scope() == HEALED && !invariants.has(property) {
            return Some(Err(
                "a livelock or a missed goal cannot be exported as a test; use --save and `replay`"
                    .to_owned(),
            ));
        }
        let actor = instance.guard.code.exact_actor_of(instance);
        let is_judged = invariants.across_servers.contains(&property);
        let steps = steps_of(&actor, actions).map_err(|reason| reason.into_error().to_string());
        Some(steps.map(|steps| {
            exported_test(
                (property, is_judged, actions),
                &steps,
                instance.guard.servers.count,
                &instance.guard.code.command,
            )
        }))
    }

    fn hint(
        &self,
        property: &str,
        actions: &[EventView],
        witness: &WitnessView,
    ) -> Option<&'static str> {
        let Description { invariants, first, .. } = &self.code.description;
        advice((property, actions, witness), &self.servers, invariants, &first.shown)
    }
}
