//! The catalogue: all protocols with their scopes, bounds, properties, bugs and experiments, as JSON.

use checker::Engine;
use registry::{
    Bug, Listed, NETWORKS, Request, SHORT_LIST, Scenario, group_by_scope, instance_in_network,
};
use serde::Serialize;

use crate::view_helpers::Bounds;
use crate::{ExperimentView, Registry, SCHEMA, experiments};

/// All protocols and engines that the page can offer.
#[derive(Serialize)]
pub(crate) struct Catalogue {
    schema: u32,
    protocols: Vec<ProtocolView>,
    engines: Vec<&'static str>,
}

/// A protocol with everything that a visitor can choose in it.
#[derive(Serialize)]
struct ProtocolView {
    name: &'static str,
    paper: &'static str,
    summary: &'static str,
    bounds: Vec<BoundView>,
    scopes: Vec<ScopeView>,
    properties: Vec<PropertyView>,
    bugs: Vec<BugView>,
    liveness_bugs: Vec<BugView>,
    networks: Vec<NetworkView>,
    experiments: Vec<ExperimentView>,
    scenarios: Vec<Scenario>,
    free_play: bool,
}

/// A bound with the range of its values.
#[derive(Serialize)]
struct BoundView {
    name: &'static str,
    summary: &'static str,
    aliases: Vec<&'static str>,
    min: u8,
    max: u8,
    /// Names of the values 0, 1, 2 and so on; empty if the values are plain numbers.
    values: Vec<NamedView>,
}

/// A value of a bound that has a name.
#[derive(Serialize)]
struct NamedView {
    name: &'static str,
    summary: &'static str,
}

/// A scope with the values of its bounds.
#[derive(Serialize)]
struct ScopeView {
    name: &'static str,
    summary: &'static str,
    bounds: Bounds,
    prefix_steps: usize,
    /// Whether the scope is among those that users want first.
    main: bool,
}

/// A property with its kind and its statement.
#[derive(Serialize)]
struct PropertyView {
    name: &'static str,
    kind: &'static str,
    statement: &'static str,
}

/// A seeded bug, with the property that it breaks. A bug that breaks only liveness names a network that shows it.
#[derive(Serialize)]
struct BugView {
    name: &'static str,
    breaks: &'static str,
    scope: &'static str,
    summary: &'static str,
    seen_in: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    network: Option<&'static str>,
}

/// A network in which the liveness of the protocol can be checked.
#[derive(Serialize)]
struct NetworkView {
    name: String,
    summary: String,
    /// A scope in which the network is defined.
    scope: &'static str,
}

pub(crate) fn catalogue(registry: Registry) -> Catalogue {
    let engines = Engine::ALL.into_iter().filter(|engine| engine.is_built());
    Catalogue {
        schema: SCHEMA,
        protocols: registry.iter().map(|listed| protocol(*listed)).collect(),
        engines: engines.map(Engine::name).collect(),
    }
}

fn networks(listed: &'static dyn Listed) -> Vec<NetworkView> {
    let defined = NETWORKS
        .iter()
        .filter_map(|name| instance_in_network(listed, &Request::default(), name).ok());
    let views = group_by_scope(defined.enumerate()).into_iter().flat_map(|(instance, networks)| {
        let scope = instance.scope();
        networks.into_iter().map(move |(_, one)| NetworkView {
            name: one.name,
            summary: one.summary,
            scope,
        })
    });
    views.collect()
}

fn protocol(listed: &'static dyn Listed) -> ProtocolView {
    let bounds = listed.bounds().iter().map(|bound| BoundView {
        name: bound.name,
        summary: bound.summary,
        aliases: listed.naming().aliases(bound.name),
        min: bound.min,
        max: bound.max,
        values: bound
            .values
            .iter()
            .map(|value| NamedView { name: value.name, summary: value.summary })
            .collect(),
    });
    let scopes =
        listed.scopes_for_users().into_iter().enumerate().map(|(index, scope)| ScopeView {
            main: index < SHORT_LIST,
            name: scope.name,
            summary: scope.summary,
            bounds: Bounds(scope.bounds),
            prefix_steps: scope.prefix_steps,
        });
    let properties = listed.properties().into_iter().map(|property| PropertyView {
        name: property.name,
        kind: property.kind.name(),
        statement: property.statement,
    });
    let bug = |bug: &Bug, network| BugView {
        name: bug.name,
        breaks: bug.breaks,
        scope: bug.scope,
        summary: bug.summary,
        seen_in: bug.seen_in,
        network,
    };
    ProtocolView {
        name: listed.name(),
        paper: listed.paper(),
        summary: listed.summary(),
        bounds: bounds.collect(),
        scopes: scopes.collect(),
        properties: properties.collect(),
        bugs: listed.bugs().iter().map(|one| bug(one, None)).collect(),
        liveness_bugs: listed
            .liveness_bugs()
            .iter()
            .map(|one| bug(&one.bug, Some(one.network)))
            .collect(),
        networks: networks(listed),
        experiments: experiments(listed),
        scenarios: listed.teaching_scenarios(),
        free_play: listed.play_menu().is_some(),
    }
}
