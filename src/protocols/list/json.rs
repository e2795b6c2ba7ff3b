//! The report of `list` as JSON, as `docs/json.md` describes it.

use registry::{BoundSetting, BoundSpec, Listed, SCHEMA};
use serde::Serialize;

use super::entries::{Entry, Section};
use super::report::{ListReport, Selection};
use crate::shared::output::json::Pairs;

/// The fields of the report, in their order.
#[derive(Serialize)]
struct ListJson<'a> {
    schema: u32,
    protocols: Vec<Protocol<'a>>,
    /// Objects, such as a register or a queue, by which `validate` can judge recordings.
    objects: Vec<Object>,
    /// Names of the formats of recordings.
    formats: Vec<&'static str>,
}

/// A protocol with everything that a user can name in it.
#[derive(Serialize)]
struct Protocol<'a> {
    name: &'a str,
    summary: &'a str,
    paper: &'a str,
    bounds: Vec<Bound<'a>>,
    scopes: Vec<Scope<'a>>,
    properties: Vec<ListedProperty<'a>>,
    bugs: Vec<Bug<'a>>,
    goals: Vec<ListedProperty<'a>>,
    liveness_bugs: Vec<LivenessBug<'a>>,
    experiments: Vec<explorer::ExperimentView>,
    scenarios: Vec<registry::Scenario>,
}

/// A bound with the range of its values.
#[derive(Serialize)]
struct Bound<'a> {
    name: &'a str,
    summary: &'a str,
    min: u8,
    max: u8,
    /// Names for the values 0, 1, 2 and so on of the bound. Empty if its values are plain numbers.
    values: Vec<NamedValue<'a>>,
}

/// A value of a bound that has a name.
#[derive(Serialize)]
struct NamedValue<'a> {
    name: &'a str,
    summary: &'a str,
}

/// A scope with the values of its bounds.
#[derive(Serialize)]
struct Scope<'a> {
    name: &'a str,
    summary: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    part: Option<&'a str>,
    bounds: Pairs<&'a str, BoundSetting>,
    prefix_steps: usize,
}

/// A property or a goal of liveness.
#[derive(Serialize)]
struct ListedProperty<'a> {
    name: &'a str,
    kind: &'a str,
    statement: &'a str,
}

/// A seeded bug, with the property that it breaks and a scope that shows it.
#[derive(Serialize)]
struct Bug<'a> {
    name: &'a str,
    breaks: &'a str,
    scope: &'a str,
    summary: &'a str,
    seen_in: &'a str,
}

/// A seeded bug that breaks only liveness, with a network that shows it.
#[derive(Serialize)]
struct LivenessBug<'a> {
    #[serde(flatten)]
    bug: Bug<'a>,
    network: &'a str,
}

/// A sequential specification, with the functions that it knows.
#[derive(Serialize)]
struct Object {
    name: &'static str,
    summary: &'static str,
    functions: Vec<&'static str>,
}

pub(super) fn report(report: &ListReport<'_>) -> impl Serialize {
    let protocols = match &report.selection {
        Selection::Overview => report.context.registry.iter().map(|one| protocol(*one)).collect(),
        Selection::Sections(listed, _) => vec![protocol(*listed)],
        Selection::Named(listed, entries) => {
            let mut protocol = protocol(*listed);
            protocol.keep_only(entries);
            vec![protocol]
        }
    };
    let formats = history::Format::names();
    let objects = report.context.objects.iter().map(|object| Object {
        name: object.name(),
        summary: object.summary(),
        functions: history::Function::NAMES
            .iter()
            .filter(|(_, function)| object.functions().contains(function))
            .map(|(name, _)| *name)
            .collect(),
    });
    ListJson { schema: SCHEMA, protocols, objects: objects.collect(), formats }
}

impl Protocol<'_> {
    fn keep_only(&mut self, entries: &[Entry]) {
        let has = |section, name: &str| {
            entries.iter().any(|one| one.section == section && one.name == name)
        };
        self.scopes.retain(|one| has(Section::Scopes, one.name));
        self.bounds.retain(|one| has(Section::Bounds, one.name));
        self.properties.retain(|one| has(Section::Properties, one.name));
        self.goals.retain(|one| has(Section::Properties, one.name));
        self.bugs.retain(|one| has(Section::Bugs, one.name));
        self.liveness_bugs.retain(|one| has(Section::Bugs, one.bug.name));
        self.experiments.retain(|one| has(Section::Experiments, one.name));
        self.scenarios.retain(|one| has(Section::Scenarios, one.name));
    }
}

fn protocol(listed: &'static dyn Listed) -> Protocol<'static> {
    let bounds = listed.bounds().iter();
    let scopes = listed.scopes().into_iter();
    let properties = listed.properties().into_iter();
    let bug = |&registry::Bug { name, breaks, scope, summary, seen_in }| Bug {
        name,
        breaks,
        scope,
        summary,
        seen_in,
    };
    let (goals, liveness_bugs) = (listed.goals().into_iter(), listed.liveness_bugs().iter());
    Protocol {
        name: listed.name(),
        summary: listed.summary(),
        paper: listed.paper(),
        bounds: bounds
            .map(|b| Bound {
                name: b.name,
                summary: b.summary,
                min: b.min,
                max: b.max,
                values: named_values(b),
            })
            .collect(),
        scopes: scopes
            .map(|scope| Scope {
                name: scope.name,
                summary: scope.summary,
                part: scope.part,
                bounds: Pairs(scope.bounds),
                prefix_steps: scope.prefix_steps,
            })
            .collect(),
        properties: properties
            .map(|p| ListedProperty { name: p.name, kind: p.kind.name(), statement: p.statement })
            .collect(),
        bugs: listed.bugs().iter().map(bug).collect(),
        goals: goals
            .map(|goal| ListedProperty {
                name: goal.name,
                kind: "liveness",
                statement: goal.statement,
            })
            .collect(),
        liveness_bugs: liveness_bugs
            .map(|found| LivenessBug { bug: bug(&found.bug), network: found.network })
            .collect(),
        experiments: explorer::experiments(listed),
        scenarios: listed.teaching_scenarios(),
    }
}

fn named_values(bound: &'static BoundSpec) -> Vec<NamedValue<'static>> {
    let values = bound.values.iter();
    values.map(|value| NamedValue { name: value.name, summary: value.summary }).collect()
}
