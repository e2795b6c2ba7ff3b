//! A finite instance of a protocol, which code can check, replay and walk through without knowing the
//! protocol's types.

pub(crate) mod judgement;
pub(crate) mod simulated;

use std::sync::LazyLock;
use std::time::Duration;

use checker::search::liveness::{GoalInfo, LivenessQuestion};
use checker::search::scale::{Scale, ScaleError, ScaleReport};
use checker::search::{Path, Report};
use checker::system::{Environment, Ignored, UnboundedFaults};
use checker::{Options, SearchError, Verdict, Watch};

use self::judgement::Judgement;
use self::simulated::Simulated;
use super::bounds::BoundSetting;
use super::liveness::{GoalView, LassoView};
use super::protocol_description::{Bug, Excerpt, PropertyInfo};
use super::view::{EventView, StateView, WitnessView};
use crate::bounds::bounds_behind_limits::BoundsBehindLimits;
use crate::bounds::{PURGE, UNBOUNDED_FAULTS};
use crate::paths::lasso;
use crate::paths::minimise::{Minimised, minimise};
use crate::paths::replay::{ReplayError, Replayed, compare_script, replay};
use crate::paths::saved_counterexample::{Explained, SCHEMA, SavedCounterexample, SavedStep};
use crate::paths::violation_explanation::witness;
use crate::paths::walk::{Walk, WalkError};
use crate::request::Request;
use crate::systems::coverage::{Covered, coverage};
use crate::systems::handlers::Handlers;
use crate::systems::untyped_system::{Searched, UntypedSystem};

/// Result of checking an instance.
#[derive(Clone, Debug)]
pub struct CheckReport {
    /// Verdicts, counts and paths. Each path begins with the steps of the scope's script, which are the events
    /// that happen before the search begins.
    pub report: Report<StateView, EventView>,
    /// Number of steps at the beginning of each path that belong to the scope's script.
    pub prefix_steps: usize,
    /// Names of the bounds that prevented at least one event during the search, so that the states after this
    /// event were not explored. Beside a limit of the environment, the list has the [bounds behind
    /// it](Instance::bounds_behind).
    pub bounds_reached: Vec<&'static str>,
    /// Number of times that each kind of event fired, including possible kinds that never fired. Empty for
    /// stateright's engines, which do not count events.
    pub coverage: Vec<Covered>,
}

/// Finite instance of a protocol: a scope, perhaps with changed bounds and a seeded bug.
pub trait Instance: Send + Sync {
    /// Returns the name of the protocol on the command line.
    fn protocol(&self) -> &'static str;
    /// Returns the name of the scope for `--scope`.
    fn scope(&self) -> &'static str;
    /// Returns the name and value of each bound.
    fn bounds(&self) -> Vec<(&'static str, BoundSetting)>;
    /// Returns the seeded bug that is switched on.
    fn bug(&self) -> Option<Bug>;
    /// Returns the lines of the algorithm that the seeded bug changes. `None` without a bug, or if the
    /// protocol does not provide its source text.
    fn excerpt(&self) -> Option<Excerpt> {
        None
    }
    /// Returns the properties that a check of this instance judges.
    fn properties(&self) -> Vec<PropertyInfo>;
    /// Returns the names of the protocol's questions: `sometimes` properties that are judged only to compare
    /// scopes. A question that is never reached does not count as a violation.
    fn questions(&self) -> &[&'static str] {
        &[]
    }
    /// Returns the property that is known to fail in this instance; see
    /// [`Describe::known_violation`](super::Describe::known_violation).
    fn known_violation(&self) -> Option<&'static str>;
    /// Returns the bounds whose values differ from those of the scope, each with its value in the scope. Empty for a
    /// scope as the protocol defines it.
    fn changed_bounds(&self) -> Vec<(&'static str, BoundSetting)> {
        Vec::new()
    }
    /// Returns the verdict on this instance after a check. With changed bounds, only `always` properties count, unless
    /// there is a seeded bug or a [known violation](Instance::known_violation). The protocol's
    /// [questions](Instance::questions) never count. A bug whose property is left out makes a pass inconclusive.
    fn judge(&self, checked: &CheckReport) -> Judgement {
        // If the protocol names a known violation, the bounds select a wrong variant on purpose, and nothing is
        // excused.
        let is_excused = self.bug().is_none()
            && self.known_violation().is_none()
            && self.changed_bounds().iter().any(|(name, _)| *name != PURGE);
        let is_question = |name| self.questions().contains(&name);
        let mut judgement = Judgement::of(&checked.report, is_excused, is_question);
        let hides_bug = self
            .bug()
            .zip(self.unbounded_faults())
            .is_some_and(|(bug, unbounded)| unbounded.left_out.contains(&bug.breaks));
        if hides_bug && judgement.verdict == Verdict::Holds {
            judgement.verdict = Verdict::Inconclusive;
        }
        judgement
    }
    /// Whether a check found a [violation](Instance::judge) that is not the [known
    /// one](Instance::known_violation).
    fn is_wrong(&self, checked: &CheckReport) -> bool {
        let violated = self.judge(checked).violated;
        violated.into_iter().any(|name| Some(name) != self.known_violation())
    }
    /// Returns the [coverage](CheckReport::coverage) of a check, and in addition the events of the scope's script.
    fn coverage_with_script(&self, checked: &CheckReport) -> Vec<Covered> {
        checked.coverage.clone()
    }
    /// Returns the bounds on what the network, faults, clients and timers may do.
    fn environment(&self) -> &Environment;
    /// Returns the bounds with which a limit of the environment grows, such as `puts` and `gets` for `commands`. Empty
    /// for a limit that users cannot change.
    fn bounds_behind(&self, limit: &str) -> Vec<&'static str> {
        let _ = limit;
        Vec::new()
    }
    /// Returns the parts of the protocol that have no effect in this instance. Call this method after a check, which
    /// finds some of them.
    fn ignored(&self) -> Vec<Ignored> {
        Vec::new()
    }
    /// Returns what is unbounded and what is left out, if the bound [`UNBOUNDED_FAULTS`] is set.
    fn unbounded_faults(&self) -> Option<&UnboundedFaults> {
        None
    }
    /// Whether messages travel over connections, where a message is lost only when its connection breaks.
    fn has_connections(&self) -> bool;
    /// Explores all states of the instance within the limits of `options`, and judges its properties.
    ///
    /// # Errors
    /// The search cannot begin, or the model panicked; see [`SearchError`].
    fn check(&self, options: &Options, watch: &Watch) -> Result<CheckReport, SearchError>;
    /// Does the work of [`Instance::check`] with a checkpoint, on disk or in several processes; see
    /// [`search_system_at_scale`](checker::search::scale::search_system_at_scale).
    ///
    /// # Errors
    /// See [`ScaleError`].
    fn check_at_scale(
        &self,
        options: &Options,
        scale: &Scale<'_>,
        watch: &Watch,
    ) -> Result<(CheckReport, ScaleReport), ScaleError> {
        let _ = (options, scale, watch);
        Err(ScaleError::Unsupported(
            "this protocol can only be checked in the memory of one process".to_owned(),
        ))
    }
    /// Executes a saved counterexample of this instance, to confirm it.
    ///
    /// # Errors
    /// The counterexample is not confirmed. For example, a step is impossible, or the last state does not
    /// violate the property; see [`ReplayError`].
    fn replay(&self, saved: &SavedCounterexample) -> Result<Replayed, ReplayError>;
    /// Starts a walk, which executes the instance step by step. The walk begins in the initial state, before
    /// the scope's script.
    fn begin(&self) -> Walk<'_> {
        Walk::new(self.simulated().0)
    }
    /// Removes the steps that a path does not need to violate this `always` property, or to reach this
    /// `sometimes` property. `actions` are the events after the scope's script. If the time `patience` is not
    /// enough, returns the shortest path that was found until then.
    ///
    /// # Errors
    /// A step of the path is impossible, or the path does not violate or reach the property.
    fn minimise(
        &self,
        property: &str,
        actions: &[EventView],
        patience: Duration,
    ) -> Result<Minimised, WalkError> {
        minimise(self.simulated().0, property, actions, patience)
    }
    /// Finds the first state of a path that violates this `always` property or reaches this `sometimes` property.
    /// Returns a sentence that names the actors responsible, and says what each of them did in which step.
    /// `actions` are the events after the scope's script. Returns `None` if there is no such state.
    fn witness(&self, property: &str, actions: &[EventView]) -> Option<WitnessView>;
    /// Returns a test in Python that runs these steps, if the instance is real code that a test in Rust could not build.
    #[doc(hidden)]
    fn python_test(&self, property: &str, actions: &[EventView]) -> Option<Result<String, String>> {
        let _ = (property, actions);
        None
    }
    /// Returns the handlers of the model, which `drive` compares with real servers.
    #[doc(hidden)]
    fn handlers(&self) -> Handlers<'_> {
        Handlers(self.simulated().0)
    }
    /// Returns the system through which walks and random runs execute the instance.
    #[doc(hidden)]
    fn simulated(&self) -> Simulated<'_>;
    /// Runs a path in a new process, if the instance is real code.
    #[doc(hidden)]
    fn confirm_live(&self, path: &Path<StateView, EventView>) -> Result<(), SearchError> {
        let _ = path;
        Ok(())
    }
    /// Returns the liveness properties; empty if the liveness of this instance cannot be judged.
    fn goals(&self) -> Vec<GoalInfo> {
        Vec::new()
    }
    /// Whether questions about liveness can start in the states in which all follow one leader.
    fn has_leader(&self) -> bool {
        false
    }
    /// Judges all goals for each question; see [`judge_liveness`](checker::search::liveness::judge_liveness).
    ///
    /// # Errors
    /// The model panicked.
    fn judge_liveness(
        &self,
        (questions, max_distance): (&[LivenessQuestion], u8),
        options: &Options,
        watch: &Watch,
    ) -> Result<Vec<Vec<GoalView>>, SearchError> {
        let _ = (max_distance, options, watch);
        Ok(vec![Vec::new(); questions.len()])
    }
    /// Executes a saved counterexample of a [goal](Instance::goals), to confirm that it ends in a loop.
    ///
    /// # Errors
    /// The counterexample is not confirmed; see [`ReplayError`].
    fn replay_loop(&self, saved: &SavedCounterexample) -> Result<LassoView, ReplayError> {
        Err(ReplayError::UnknownProperty(saved.property.clone()))
    }
    /// Counts the distinct states by a simple, slow search that stores whole states and no fingerprints. Tests
    /// compare the counts of the engines with this one. Returns `None` if there are more than `most` states.
    fn oracle(&self, most: u64) -> Option<checker::oracle::Exploration> {
        self.simulated().0.oracle(most)
    }

    /// Adds the sentence of [`Instance::witness`] to a counterexample, before the counterexample is written to
    /// a file. The sentence names the actors that violate the property.
    fn explained<'a>(&self, counterexample: &'a SavedCounterexample) -> Explained<'a> {
        let steps = counterexample.steps.iter().skip(counterexample.prefix_steps);
        let actions: Vec<_> = steps.map(|step| step.action.clone()).collect();
        let witness = self.witness(&counterexample.property, &actions);
        Explained { counterexample, witness }
    }

    /// Converts a path of this instance to a counterexample that can be saved.
    fn save(
        &self,
        property: &str,
        prefix_steps: usize,
        path: &Path<StateView, EventView>,
    ) -> SavedCounterexample {
        let json = |state: &StateView| super::view::json(state);
        let steps = path.steps.iter();
        SavedCounterexample {
            schema: SCHEMA,
            protocol: self.protocol().to_owned(),
            scope: self.scope().to_owned(),
            bounds: self.bounds().into_iter().map(|(k, v)| (k.to_owned(), v.into())).collect(),
            bug: self.bug().map(|bug| bug.name.to_owned()),
            property: property.to_owned(),
            prefix_steps,
            initial: json(&path.initial),
            steps: steps
                .map(|(action, state)| SavedStep { action: action.clone(), state: json(state) })
                .collect(),
        }
    }
}

impl Request {
    /// Returns the request for an instance. It sets only the bounds that differ from those of the scope.
    pub fn of(instance: &dyn Instance) -> Request {
        let changed = instance.changed_bounds();
        let set = instance.bounds().into_iter().filter(|(name, _)| {
            *name == UNBOUNDED_FAULTS || changed.iter().any(|one| one.0 == *name)
        });
        Request {
            scope: Some(instance.scope().to_owned()),
            set: set.map(|(name, value)| (name.to_owned(), value.to_string())).collect(),
            bug: instance.bug().map(|bug| bug.name.to_owned()),
        }
    }

    /// Returns the request for the instance in which a counterexample was found.
    pub fn of_saved(saved: &SavedCounterexample) -> Request {
        let set = saved.bounds.iter().map(|(name, value)| (name.clone(), value.to_string()));
        Request { scope: Some(saved.scope.clone()), set: set.collect(), bug: saved.bug.clone() }
    }

    /// Whether the request sets [`UNBOUNDED_FAULTS`].
    pub fn has_unbounded_faults(&self) -> bool {
        self.set.iter().any(|(name, value)| name == UNBOUNDED_FAULTS && value == "1")
    }

    /// Gives a bound the value of the scope again.
    #[must_use]
    pub fn without(mut self, bound: &str) -> Request {
        self.set.retain(|(name, _)| name != bound);
        self
    }

    /// Sets a bound, and replaces its earlier value.
    #[must_use]
    pub fn with(mut self, bound: &str, value: impl ToString) -> Request {
        self.set.retain(|(name, _)| name != bound);
        self.set.push((bound.to_owned(), value.to_string()));
        self
    }
}

/// The [`Instance`] of a described protocol. One type serves all protocols, because [`UntypedSystem`] hides
/// their types.
pub(super) struct AnyInstance {
    pub(super) protocol: &'static str,
    pub(super) scope: &'static str,
    pub(super) bounds: Vec<(&'static str, BoundSetting)>,
    pub(super) changed_bounds: Vec<(&'static str, BoundSetting)>,
    pub(super) bug: Option<Bug>,
    pub(super) sources: &'static [(&'static str, &'static str)],
    pub(super) known_violation: Option<&'static str>,
    pub(super) questions: Vec<&'static str>,
    pub(super) system: Box<dyn UntypedSystem>,
    /// Creates the system without the seeded bug; `None` without a bug, or if the scope's script needs the bug.
    pub(super) without_bug: Box<dyn Fn() -> Option<Box<dyn UntypedSystem>> + Send + Sync>,
    pub(super) behind_limits:
        LazyLock<BoundsBehindLimits, Box<dyn FnOnce() -> BoundsBehindLimits + Send>>,
}

impl AnyInstance {
    /// Converts the result of a search to the report of a check.
    fn checked(&self, mut report: Searched) -> CheckReport {
        let system = &*self.system;
        let fired = system.fired(std::mem::take(&mut report.coverage));
        // Reads the names of the reached bounds before the paths are converted below. The conversion executes
        // the script again, and would add the bounds that only the script reaches.
        let bounds_reached = self.behind_limits.with_bounds(system.bounds_reached());
        let coverage = match report.engine.is_ours() {
            true => coverage(&system.declared(), system.environment(), fired),
            false => Vec::new(),
        };
        CheckReport {
            report: report.map(|path| system.view(&path), |event| system.event(&event)),
            prefix_steps: system.script().len(),
            bounds_reached,
            coverage,
        }
    }
}

impl Instance for AnyInstance {
    fn protocol(&self) -> &'static str {
        self.protocol
    }

    fn scope(&self) -> &'static str {
        self.scope
    }

    fn bounds(&self) -> Vec<(&'static str, BoundSetting)> {
        self.bounds.clone()
    }

    fn bug(&self) -> Option<Bug> {
        self.bug
    }

    fn excerpt(&self) -> Option<Excerpt> {
        Excerpt::of(self.sources, self.bug?.name)
    }

    fn properties(&self) -> Vec<PropertyInfo> {
        self.system.properties()
    }

    fn known_violation(&self) -> Option<&'static str> {
        self.known_violation
    }

    fn questions(&self) -> &[&'static str] {
        &self.questions
    }

    fn changed_bounds(&self) -> Vec<(&'static str, BoundSetting)> {
        self.changed_bounds.clone()
    }

    fn coverage_with_script(&self, checked: &CheckReport) -> Vec<Covered> {
        checked.coverage.iter().cloned().chain(self.system.scripted()).collect()
    }

    fn environment(&self) -> &Environment {
        self.system.environment()
    }

    fn bounds_behind(&self, limit: &str) -> Vec<&'static str> {
        self.behind_limits.behind(limit)
    }

    fn ignored(&self) -> Vec<Ignored> {
        self.system.ignored()
    }

    fn unbounded_faults(&self) -> Option<&UnboundedFaults> {
        self.system.unbounded_faults()
    }

    fn has_connections(&self) -> bool {
        self.system.has_connections()
    }

    fn check(&self, options: &Options, watch: &Watch) -> Result<CheckReport, SearchError> {
        Ok(self.checked(self.system.search(options, watch)?))
    }

    fn check_at_scale(
        &self,
        options: &Options,
        scale: &Scale<'_>,
        watch: &Watch,
    ) -> Result<(CheckReport, ScaleReport), ScaleError> {
        let (searched, facts) = self.system.search_at_scale(options, scale, watch)?;
        Ok((self.checked(searched), facts))
    }

    fn replay(&self, saved: &SavedCounterexample) -> Result<Replayed, ReplayError> {
        if self.goals().iter().any(|goal| goal.name == saved.property) {
            return self.replay_loop(saved).map(Replayed::from);
        }
        checker::search::guarded(|| replay(&*self.system, saved))
            .unwrap_or_else(|error| Err(ReplayError::Panicked(error.to_string())))
    }

    fn goals(&self) -> Vec<GoalInfo> {
        self.system.lasting().map_or_else(Vec::new, |lasting| lasting.goals())
    }

    fn has_leader(&self) -> bool {
        self.system.lasting().is_some_and(|lasting| lasting.has_leader())
    }

    fn judge_liveness(
        &self,
        asked: (&[LivenessQuestion], u8),
        options: &Options,
        watch: &Watch,
    ) -> Result<Vec<Vec<GoalView>>, SearchError> {
        let verdicts = self.system.judge_liveness(asked, options, watch)?.into_iter();
        let view = |report| lasso::goal_view(&*self.system, report);
        checker::search::guarded(|| {
            verdicts.map(|goals| goals.into_iter().map(view).collect()).collect()
        })
    }

    fn replay_loop(&self, saved: &SavedCounterexample) -> Result<LassoView, ReplayError> {
        let execute = || {
            let steps = &saved.steps[compare_script(&*self.system, saved)?.len()..];
            let actions: Vec<_> = steps.iter().map(|step| step.action.clone()).collect();
            lasso::execute(&*self.system, &saved.property, &actions)
        };
        checker::search::guarded(execute)
            .unwrap_or_else(|error| Err(ReplayError::Panicked(error.to_string())))
    }

    fn witness(&self, property: &str, actions: &[EventView]) -> Option<WitnessView> {
        // If the protocol panics while it names the actors, only the explanation is missing, and the
        // counterexample is still reported.
        let right = checker::search::guarded(&self.without_bug).ok().flatten();
        checker::search::guarded(|| witness((&*self.system, right.as_deref()), property, actions))
            .unwrap_or_else(|error| Some(WitnessView::failed(&error.to_string())))
    }

    fn simulated(&self) -> Simulated<'_> {
        Simulated(&*self.system)
    }
}
