//! The trait [`Listed`], through which the rest of the program uses a protocol without knowing the protocol's
//! types.

use std::sync::LazyLock;

use checker::search::guarded;
use checker::search::liveness::GoalInfo;
use checker::system::{Protocol, System};

use super::bounds::runtime_bounds::RuntimeBounds;
use super::bounds::{BoundSet, BoundSpec};
use super::instance::{AnyInstance, Instance};
use super::measure::{Experiment, WrongSetting};
use super::protocol_description::free_play::PlayMenu;
use super::protocol_description::naming::Naming;
use super::protocol_description::scenarios::{self, Scenario};
use super::protocol_description::simulation_hints::SimulationHints;
use super::protocol_description::{
    Bug, Describe, LivenessBug, PropertyInfo, Scope, ScopeInfo, Variant,
};
use super::request::{Choices, Request, RequestError, play_menu, resolve, unknown};
use crate::bounds::bounds_behind_limits::{BoundsBehindLimits, Limits, limits};
use crate::paths::saved_counterexample::SavedCounterexample;
use crate::request::system_from_request::build;
use crate::systems::typed_system::TypedSystem;
use crate::systems::untyped_system::UntypedSystem;

/// A protocol in the registry, for code that does not know the protocol's types. Every type that implements
/// [`Describe`] also implements this trait.
pub trait Listed: Send + Sync {
    /// Returns the name of the protocol on the command line.
    fn name(&self) -> &'static str;
    /// Returns the paper that the protocol follows.
    fn paper(&self) -> &'static str;
    /// Describes the protocol in a sentence.
    fn summary(&self) -> &'static str;
    /// Returns the bounds that users can change with `--set`.
    fn bounds(&self) -> &'static [BoundSpec];
    /// Returns the scopes that users can choose with `--scope`.
    fn scopes(&self) -> Vec<ScopeInfo>;
    /// Returns the properties of all scopes, without duplicates. The properties of the scope `default` come
    /// first.
    fn properties(&self) -> Vec<PropertyInfo>;
    /// Returns the liveness properties of the scope `default`.
    fn goals(&'static self) -> Vec<GoalInfo> {
        self.instance(&Request::default()).map_or_else(|_| Vec::new(), |instance| instance.goals())
    }
    /// Returns the seeded bugs, which users switch on with `--bug`.
    fn bugs(&self) -> &'static [Bug];
    /// Returns the seeded bugs that break only liveness, which are not among [`Listed::bugs`].
    fn liveness_bugs(&self) -> &'static [LivenessBug] {
        &[]
    }
    /// Returns the forms of the protocol that `check --network all` compares; empty if there is only one.
    fn variants(&self) -> &'static [Variant] {
        &[]
    }
    /// Returns the simulations that measure quantities of the protocol, such as its speed or cost.
    fn experiments(&self) -> &'static [&'static dyn Experiment] {
        &[]
    }
    /// Returns what a simulation should know about the bounds and invariants.
    fn simulation_hints(&self) -> SimulationHints {
        SimulationHints::default()
    }
    /// Whether a check without a scope or bounds, and one of all scopes, also search with unbounded faults.
    #[doc(hidden)]
    fn adds_unbounded_faults(&self) -> bool {
        false
    }
    /// Returns the aliases of the protocol and its bounds, and the order of its scopes.
    #[doc(hidden)]
    fn naming(&self) -> Naming {
        Naming::default()
    }
    /// Returns the paths that teach the protocol.
    #[doc(hidden)]
    fn teaching_scenarios(&self) -> Vec<Scenario> {
        Vec::new()
    }
    /// Returns the scopes, beginning with those that users want first.
    #[doc(hidden)]
    fn scopes_for_users(&self) -> Vec<ScopeInfo> {
        let mut scopes = self.scopes();
        scopes.sort_by_key(by_rank(self.naming()));
        scopes
    }
    /// Returns what a player can choose in the explorer's free play; `None` if the protocol has none.
    #[doc(hidden)]
    fn play_menu(&self) -> Option<PlayMenu> {
        None
    }
    /// Returns a counterexample of an earlier version with the bounds that it needs today; `None` if it has them.
    #[doc(hidden)]
    fn upgraded(&'static self, saved: &SavedCounterexample) -> Option<SavedCounterexample> {
        let _ = saved;
        None
    }
    /// Runs `work`. Handlers that wait for another process give up once `is_stopped` returns true. Returns whether
    /// one of them had waited so long that it may hang.
    #[doc(hidden)]
    fn stoppable(&self, is_stopped: &(dyn Fn() -> bool + Sync), work: &mut dyn FnMut()) -> bool {
        let _ = is_stopped;
        work();
        false
    }
    /// Finds an experiment by name, or returns the first experiment if `name` is `None`.
    ///
    /// # Errors
    /// The protocol has no experiment with this name, or no experiments at all.
    fn experiment(&self, name: Option<&str>) -> Result<&'static dyn Experiment, WrongSetting> {
        let all = self.experiments();
        let found = all.iter().find(|one| name.is_none_or(|name| name == one.name()));
        found.copied().ok_or_else(|| {
            let known: Vec<_> = all.iter().map(|experiment| experiment.name()).collect();
            let (protocol, name) = (self.name(), name.unwrap_or_default());
            let message = match known.is_empty() {
                true => format!("the protocol `{protocol}` has no experiments"),
                false => {
                    format!(
                        "`{protocol}` has no experiment `{name}`; available: {}",
                        known.join(", ")
                    )
                }
            };
            WrongSetting::unknown(message, name, known)
        })
    }
    /// Creates the finite instance that a request describes.
    ///
    /// # Errors
    /// A name does not exist, a bound is out of its range, or the bounds are impossible together.
    fn instance(&'static self, request: &Request) -> Result<Box<dyn Instance>, RequestError>;
    /// Creates the same instance as [`Listed::instance`], but its checks also judge the protocol's questions:
    /// properties whose verdict never counts as a violation. [`Instance::questions`] returns their names.
    ///
    /// # Errors
    /// See [`Listed::instance`].
    fn questioned(&'static self, request: &Request) -> Result<Box<dyn Instance>, RequestError> {
        self.instance(request)
    }
}

/// Returns a key whose type is the same for all protocols, so that the sort is compiled once.
fn by_rank(naming: Naming) -> impl Fn(&ScopeInfo) -> usize {
    move |scope| naming.rank(scope.name)
}

/// Returns each property once, those of the scope `default` first. Each is given with the name of a scope that has it.
fn distinct_properties(mut all: Vec<(&str, PropertyInfo)>) -> Vec<PropertyInfo> {
    all.sort_by_key(|(scope, _)| *scope != "default");
    let mut distinct: Vec<PropertyInfo> = Vec::new();
    for (_, property) in all {
        if distinct.iter().all(|known| known.name != property.name) {
            distinct.push(property);
        }
    }
    distinct
}

impl<D: Describe> Listed for D {
    fn name(&self) -> &'static str {
        D::NAME
    }

    fn paper(&self) -> &'static str {
        D::PAPER
    }

    fn summary(&self) -> &'static str {
        D::SUMMARY
    }

    fn bounds(&self) -> &'static [BoundSpec] {
        match D::Bounds::SPECS {
            [] => Describe::scopes(self).first().map_or(&[], |scope| scope.bounds.specs()),
            specs => specs,
        }
    }

    fn scopes(&self) -> Vec<ScopeInfo> {
        let mut all = Vec::new();
        for Scope { name, summary, bounds, script } in Describe::scopes(self) {
            let (part, bounds) = (self.part(&bounds), RuntimeBounds::of(&bounds).settings());
            all.push(ScopeInfo { name, summary, part, bounds, prefix_steps: script.len() });
        }
        all
    }

    fn properties(&self) -> Vec<PropertyInfo> {
        let mut all = Vec::new();
        for scope in Describe::scopes(self) {
            for property in self.protocol(&scope.bounds, None).properties() {
                all.push((scope.name, PropertyInfo::of(&property)));
            }
        }
        distinct_properties(all)
    }

    fn bugs(&self) -> &'static [Bug] {
        Describe::bugs(self)
    }

    fn liveness_bugs(&self) -> &'static [LivenessBug] {
        Describe::liveness_bugs(self)
    }

    fn variants(&self) -> &'static [Variant] {
        Describe::variants(self)
    }

    fn experiments(&self) -> &'static [&'static dyn Experiment] {
        Describe::experiments(self)
    }

    fn simulation_hints(&self) -> SimulationHints {
        self.hints_for_simulation()
    }

    fn naming(&self) -> Naming {
        self.naming_for_users()
    }

    fn adds_unbounded_faults(&self) -> bool {
        self.wants_unbounded_faults()
    }

    fn teaching_scenarios(&self) -> Vec<Scenario> {
        scenarios::parse(self.scenario_text())
    }

    fn play_menu(&self) -> Option<PlayMenu> {
        play_menu(self)
    }

    fn instance(&'static self, request: &Request) -> Result<Box<dyn Instance>, RequestError> {
        let (scope, choices) = resolve(self, request)?;
        let system = build(self, &scope, &choices)?;
        Ok(Box::new(any_instance(self, scope, choices, system)))
    }

    fn questioned(&'static self, request: &Request) -> Result<Box<dyn Instance>, RequestError> {
        let (scope, choices) = resolve(self, request)?;
        let system = build(self, &scope, &choices)?;
        let questions = system.protocol().questions().iter().map(|asked| asked.name).collect();
        let system = system.with_questions();
        let system = system.map_err(|e| RequestError::Impossible { reason: e.to_string() })?;
        Ok(Box::new(AnyInstance { questions, ..any_instance(self, scope, choices, system) }))
    }
}

fn any_instance<D: Describe>(
    description: &'static D,
    scope: Scope<D::Bounds>,
    choices: Choices,
    system: System<D::Protocol>,
) -> AnyInstance {
    let (bounds, bug, commands) =
        (scope.bounds.clone(), choices.bug, system.environment().commands);
    let limits_with = move |change: Option<(usize, u8)>| {
        let mut bounds = bounds.clone();
        if let Some((index, value)) = change {
            bounds.set(index, value);
        }
        description.validate(&bounds).ok()?;
        Some(limits(&description.protocol(&bounds, bug.map(|bug| bug.name)), commands))
    };
    AnyInstance {
        protocol: D::NAME,
        scope: scope.name,
        bounds: choices.settings(),
        changed_bounds: choices.changed(),
        bug,
        sources: description.sources(),
        known_violation: description.known_violation(&scope.bounds),
        questions: Vec::new(),
        system: Box::new(TypedSystem::new(description, system)),
        behind_limits: lazily_behind_limits(&choices, Box::new(limits_with)),
        without_bug: Box::new(move || {
            bug?;
            let mut choices = choices.clone();
            choices.bug = None;
            let system = build(description, &scope, &choices).ok()?;
            Some(Box::new(TypedSystem::new(description, system)) as Box<dyn UntypedSystem>)
        }),
    }
}

/// Returns the limits of a protocol, perhaps after the bound with an index has got another value; `None` if the
/// protocol refuses that value.
type LimitsWith = Box<dyn Fn(Option<(usize, u8)>) -> Option<Limits> + Send>;

/// Finds out which bounds set each limit of the environment, once somebody asks.
fn lazily_behind_limits(
    choices: &Choices,
    limits_with: LimitsWith,
) -> LazyLock<BoundsBehindLimits, Box<dyn FnOnce() -> BoundsBehindLimits + Send>> {
    let (specs, settings) = (choices.bounds.specs(), choices.settings());
    LazyLock::new(Box::new(move || {
        // Catches panics, because a protocol need not work with values that nobody has asked for.
        let limits = |change| guarded(|| limits_with(change)).ok()?;
        let own = limits(None).unwrap_or_default();
        BoundsBehindLimits::find((specs, &settings), &own, &|index, value| {
            limits(Some((index, value)))
        })
    }))
}

/// Finds a protocol by name.
///
/// # Errors
/// The registry has no protocol with this name.
pub fn find(
    registry: &'static [&'static dyn Listed],
    name: &str,
) -> Result<&'static dyn Listed, RequestError> {
    registry.iter().find(|protocol| protocol.name() == name).copied().ok_or_else(|| {
        let related = registry.iter().find(|one| one.naming().suggests(name, one.name()));
        unknown("protocol", name, registry.iter().map(|protocol| protocol.name()))
            .suggesting(related.map(|protocol| protocol.name()))
    })
}

/// Creates the instance that a request describes, for a path that shows `property`. If this property is one of the
/// protocol's [questions](Instance::questions), the instance judges the questions, too.
///
/// # Errors
/// See [`Listed::instance`].
pub fn instance_with_property(
    protocol: &'static dyn Listed,
    request: &Request,
    property: Option<&str>,
) -> Result<Box<dyn Instance>, RequestError> {
    let plain = protocol.instance(request)?;
    let is_missing = |name: &&str| plain.properties().iter().all(|known| known.name != *name);
    let questioned = property.filter(is_missing).and_then(|name| {
        protocol.questioned(request).ok().filter(|instance| instance.questions().contains(&name))
    });
    Ok(questioned.unwrap_or(plain))
}

/// Returns the name of a bound that is missing in a saved counterexample, although the file must have it. A
/// bound may be missing if its value in the scope is 0: the file can be older than the bound, and 0 switches
/// off the part of the protocol that the bound belongs to.
pub fn missing_bound(protocol: &dyn Listed, saved: &SavedCounterexample) -> Option<&'static str> {
    let scope = protocol.scopes().into_iter().find(|scope| scope.name == saved.scope)?;
    let mut missing =
        scope.bounds.into_iter().filter(|(name, _)| !saved.bounds.contains_key(*name));
    missing.find(|(_, setting)| setting.number != 0).map(|(name, _)| name)
}
