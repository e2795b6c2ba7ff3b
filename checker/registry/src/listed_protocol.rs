//! The trait [`Listed`], through which the rest of the program uses a protocol without knowing the protocol's
//! types.

use std::sync::LazyLock;

use checker::search::guarded;
use checker::search::liveness::GoalInfo;
use checker::system::{Protocol, System};

use super::bounds::BoundSpec;
use super::bounds::added_bounds::AllBounds;
use super::instance::{AnyInstance, Instance};
use super::measure::{Experiment, WrongSetting};
use super::protocol_description::free_play::PlayMenu;
use super::protocol_description::naming::Naming;
use super::protocol_description::scenarios::{self, Scenario};
use super::protocol_description::simulation_hints::SimulationHints;
use super::protocol_description::{Bug, Describe, LivenessBug, PropertyInfo, ScopeInfo, Variant};
use super::request::{
    FullScope, Request, RequestError, play_menu, protocol, resolve, scope_named, scopes, unknown,
};
use crate::bounds::bounds_behind_limits::{BoundsBehindLimits, limits};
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
        AllBounds::new(D::Bounds::default(), self.added_bounds("default")).specs()
    }

    fn scopes(&self) -> Vec<ScopeInfo> {
        let info = |scope: FullScope<D>| ScopeInfo {
            name: scope.name,
            summary: scope.summary,
            part: self.part(&scope.bounds.released),
            bounds: scope.bounds.named_settings(),
            prefix_steps: scope.script.len(),
        };
        scopes(self).into_iter().map(info).collect()
    }

    fn properties(&self) -> Vec<PropertyInfo> {
        let mut scopes = scopes(self);
        scopes.sort_by_key(|scope| scope.name != "default");
        let mut properties: Vec<PropertyInfo> = Vec::new();
        for scope in scopes {
            for property in
                protocol(self, &scope.bounds, None).map_or(Vec::new(), |one| one.properties())
            {
                if properties.iter().all(|known| known.name != property.name) {
                    properties.push(PropertyInfo::of(&property));
                }
            }
        }
        properties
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
        let (scope, bug) = resolve(self, request)?;
        let system = build(self, &scope, bug)?;
        Ok(Box::new(any_instance(self, &scope, bug, system)))
    }

    fn questioned(&'static self, request: &Request) -> Result<Box<dyn Instance>, RequestError> {
        let (scope, bug) = resolve(self, request)?;
        let system = build(self, &scope, bug)?;
        let questions = system.protocol().questions().iter().map(|asked| asked.name).collect();
        let system = system.with_questions();
        let system = system.map_err(|e| RequestError::Impossible { reason: e.to_string() })?;
        Ok(Box::new(AnyInstance { questions, ..any_instance(self, &scope, bug, system) }))
    }
}

fn any_instance<D: Describe>(
    description: &'static D,
    scope: &FullScope<D>,
    bug: Option<Bug>,
    system: System<D::Protocol>,
) -> AnyInstance {
    let bounds = scope.bounds.named_settings();
    let defined = scope_named(description, scope.name);
    let defined = defined.map_or_else(Vec::new, |defined| defined.bounds.named_settings());
    let same = scope.clone();
    let without_bug = move || {
        let system = bug.and_then(|_| build(description, &same, None).ok())?;
        Some(Box::new(TypedSystem::new(description, system)) as Box<dyn UntypedSystem>)
    };
    let (own, commands) = (scope.bounds.clone(), system.environment().commands);
    AnyInstance {
        behind_limits: LazyLock::new(Box::new(move || {
            bounds_behind_limits(description, &own, bug, commands)
        })),
        without_bug: Box::new(without_bug),
        protocol: D::NAME,
        scope: scope.name,
        changed_bounds: defined.into_iter().filter(|bound| !bounds.contains(bound)).collect(),
        bounds,
        bug,
        sources: description.sources(),
        known_violation: description.known_violation(&scope.bounds.released),
        questions: Vec::new(),
        system: Box::new(TypedSystem::new(description, system)),
    }
}

/// Finds out which bounds set each limit of the environment, for the protocol with these bounds and this bug.
/// `commands` is its limit on commands.
fn bounds_behind_limits<D: Describe>(
    description: &D,
    bounds: &AllBounds<D::Bounds>,
    bug: Option<Bug>,
    commands: u8,
) -> BoundsBehindLimits {
    // Catches panics, because a protocol need not work with values that nobody has asked for.
    let limits_of = |bounds: &AllBounds<D::Bounds>| {
        let create = |()| protocol(description, bounds, bug);
        guarded(|| {
            Some(limits(&description.validate(&bounds.released).and_then(create).ok()?, commands))
        })
        .ok()?
    };
    let limits_with = |index, value| {
        let mut changed = bounds.clone();
        changed.set(index, value);
        limits_of(&changed)
    };
    let own = limits_of(bounds).unwrap_or_default();
    BoundsBehindLimits::find((bounds.specs(), &bounds.named_settings()), &own, &limits_with)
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
