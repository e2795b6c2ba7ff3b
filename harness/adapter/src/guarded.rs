//! An instance whose code runs in another process. A guard reviews its verdicts, and all else is as for a model.

use checker::search::{Path, guarded};
use checker::system::{Environment, UnboundedFaults};
use checker::{Options, SearchError, Watch};
use registry::{
    BoundSetting, Bug, CheckReport, EventView, Instance, Judgement, PropertyInfo, ReplayError,
    Replayed, SavedCounterexample, Simulated, StateView, WitnessView,
};

use crate::marks::marks;

/// An [`Instance`] whose verdicts a [`Guard`] reviews.
pub struct Guarded<G> {
    /// Knows the process behind the instance.
    pub guard: G,
    /// Name of the protocol in reports.
    pub name: &'static str,
    /// The instance, which trusts its handlers as if they were those of a model.
    pub inner: Box<dyn Instance>,
}

/// Replaces the methods of [`Instance`] with the same names.
pub trait Guard: Sized + Send + Sync {
    /// See [`Instance::check`].
    fn check(
        instance: &Guarded<Self>,
        options: &Options,
        watch: &Watch,
    ) -> Result<CheckReport, SearchError>;

    /// See [`Instance::judge`].
    fn judge(instance: &Guarded<Self>, checked: &CheckReport) -> Judgement {
        instance.inner.judge(checked)
    }

    /// See [`Instance::confirm_live`].
    fn confirm_live(
        instance: &Guarded<Self>,
        path: &Path<StateView, EventView>,
    ) -> Result<(), SearchError>;

    /// See [`Instance::python_test`].
    fn python_test(
        instance: &Guarded<Self>,
        property: &str,
        actions: &[EventView],
    ) -> Option<Result<String, String>>;

    /// Returns the [hint](WitnessView::hint) for a path that has this witness.
    fn hint(&self, _: &str, _: &[EventView], _: &WitnessView) -> Option<&'static str> {
        None
    }
}

impl<G: Guard> Instance for Guarded<G> {
    fn check(&self, options: &Options, watch: &Watch) -> Result<CheckReport, SearchError> {
        G::check(self, options, watch)
    }

    fn judge(&self, checked: &CheckReport) -> Judgement {
        G::judge(self, checked)
    }

    fn confirm_live(&self, path: &Path<StateView, EventView>) -> Result<(), SearchError> {
        G::confirm_live(self, path)
    }

    fn python_test(&self, property: &str, actions: &[EventView]) -> Option<Result<String, String>> {
        G::python_test(self, property, actions)
    }

    fn questions(&self) -> &[&'static str] {
        self.inner.questions()
    }

    fn simulated(&self) -> Simulated<'_> {
        self.inner.simulated()
    }

    fn protocol(&self) -> &'static str {
        self.name
    }

    fn scope(&self) -> &'static str {
        self.inner.scope()
    }

    fn bounds(&self) -> Vec<(&'static str, BoundSetting)> {
        self.inner.bounds()
    }

    fn unbounded_faults(&self) -> Option<&UnboundedFaults> {
        self.inner.unbounded_faults()
    }

    fn bug(&self) -> Option<Bug> {
        self.inner.bug()
    }

    fn properties(&self) -> Vec<PropertyInfo> {
        self.inner.properties()
    }

    fn known_violation(&self) -> Option<&'static str> {
        None
    }

    fn changed_bounds(&self) -> Vec<(&'static str, BoundSetting)> {
        self.inner.changed_bounds()
    }

    fn environment(&self) -> &Environment {
        self.inner.environment()
    }

    fn bounds_behind(&self, limit: &str) -> Vec<&'static str> {
        self.inner.bounds_behind(limit)
    }

    fn has_connections(&self) -> bool {
        self.inner.has_connections()
    }

    fn replay(&self, saved: &SavedCounterexample) -> Result<Replayed, ReplayError> {
        self.inner.replay(saved)
    }

    fn witness(&self, property: &str, actions: &[EventView]) -> Option<WitnessView> {
        let mut witness = self.inner.witness(property, actions)?;
        witness.hint = self.guard.hint(property, actions, &witness).map(str::to_owned);
        if witness.bug_effect.is_none() {
            // Code that fails now only costs the marks, and not the counterexample.
            witness.marks = guarded(|| marks(&*self.inner, property, actions)).unwrap_or_default();
        }
        Some(witness)
    }
}
