//! Reports as JSON. The names and the order of the fields are part of the interface. Fields can be added
//! without a new schema number, but existing fields may not change.

use std::path::Path;

use checker::search::PropertyReport;
use consistency::judge::Judge;
use registry::{
    BoundSetting, BoundSpec, Covered, EventView, Explained, Instance, Listed, LoopView, Replayed,
    SCHEMA, SavedCounterexample, SavedStep, StateView,
};
use serde::Serialize;

use super::check::result_data::{CheckRun, ImpossibleScope};
use super::check::scale as check_scale;
use super::check::scale::ScaleJson;
use super::check::unbounded_faults::{self, UnboundedJson};
use super::list::entries::{Entry, Section};
use super::liveness::json::{Liveness, liveness};
use super::simulate::Simulated;
use crate::shared::output::json::{Pairs, text};
use crate::shared::runtime::error::Failure;
use crate::shared::runtime::memory;

#[derive(Serialize)]
pub(crate) struct Check<'a> {
    schema: u32,
    protocol: &'a str,
    scope: &'a str,
    bounds: Pairs<&'a str, BoundSetting>,
    set: Pairs<&'a str, &'a str>,
    bug: Option<&'a str>,
    engine: &'a str,
    threads: usize,
    seed: Option<u64>,
    verdict: &'a str,
    /// Names of the `sometimes` properties that were never reached, but do not count as violated.
    not_reached: &'a [&'a str],
    properties: Vec<Property<'a>>,
    /// Null with unbounded faults, like the other figures about single states.
    distinct_states: Option<u64>,
    /// Number of states that the search has really explored. Less than `distinct_states` if the search
    /// skipped states that differ from an explored one only in the names of interchangeable actors.
    explored_states: Option<u64>,
    generated_states: Option<u64>,
    depth: Option<u32>,
    complete: bool,
    limit_reached: Option<&'a str>,
    seconds: f64,
    total_seconds: f64,
    states_per_second: Option<u64>,
    peak_memory_bytes: u64,
    memory_limit_bytes: Option<u64>,
    collision_probability: f64,
    exact: bool,
    bounds_reached: &'a [&'a str],
    coverage: Option<&'a [Covered]>,
    counterexample: Option<Explained<'a>>,
    /// The path to a state in which the `sometimes` property of `--example` is true. Absent if a property is
    /// violated.
    example: Option<Explained<'a>>,
    /// Absent without `--network`, and if the search has not shown that the scope is safe.
    #[serde(skip_serializing_if = "Option::is_none")]
    liveness: Option<Liveness<'a>>,
    /// Absent without a checkpoint, a disk and further processes.
    #[serde(skip_serializing_if = "Option::is_none")]
    scale: Option<ScaleJson<'a>>,
    /// A sentence for each part of the protocol that has no effect. Absent if there is no such part.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    ignored: Vec<&'static str>,
    /// Absent for a model.
    #[serde(skip_serializing_if = "Option::is_none")]
    implementation: Option<&'a adapter::Facts>,
    /// Absent without a search with unbounded faults.
    #[serde(skip_serializing_if = "Option::is_none")]
    unbounded_faults: Option<UnboundedJson<'a>>,
}

#[derive(Serialize)]
struct Property<'a> {
    name: &'a str,
    kind: &'a str,
    verdict: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    steps: Option<usize>,
}

/// Report on all scopes of a protocol.
#[derive(Serialize)]
struct Scopes<'a> {
    schema: u32,
    protocol: &'a str,
    verdict: &'a str,
    scopes: Vec<Check<'a>>,
    /// Scopes that cannot be explored with the given bounds or bug.
    impossible: Vec<NotExplored<'a>>,
    /// Kinds of events that had no effect in any scope.
    never_fired: &'a [Covered],
    /// The random runs after the scopes.
    simulation: Option<&'a Simulated<'a>>,
}

#[derive(Serialize)]
struct NotExplored<'a> {
    scope: &'a str,
    reason: &'a str,
}

pub(crate) fn scopes<'a>(
    protocol: &'a str,
    verdict: &'a str,
    (runs, simulation): (&'a [CheckRun<'a>], Option<&'a Simulated<'a>>),
    impossible: &'a [ImpossibleScope],
    never_fired: &'a [Covered],
) -> impl Serialize {
    let scopes = runs.iter().map(check).collect();
    let impossible = impossible.iter().map(|(scope, reason)| NotExplored { scope, reason });
    let (schema, impossible) = (SCHEMA, impossible.collect());
    Scopes { schema, protocol, verdict, scopes, impossible, never_fired, simulation }
}

pub(crate) fn check<'a>(run: &'a CheckRun<'a>) -> Check<'a> {
    let (instance, report) = (run.instance, &run.checked.report);
    let property = |property: &PropertyReport<StateView, EventView>| Property {
        name: property.name,
        kind: super::check::kind_of(property).name(),
        verdict: property.verdict.name(),
        steps: property.path.as_ref().map(|path| path.len() - run.checked.prefix_steps),
    };
    let set = run.asked.request.set.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let has_states = instance.unbounded_faults().is_none();
    let explained = run.saved.map(|saved| run.shown_in().0.explained(saved));
    let is_counterexample = report.counterexample().is_some() || run.liveness.is_some();
    Check {
        schema: SCHEMA,
        protocol: instance.protocol(),
        scope: instance.scope(),
        bounds: Pairs(unbounded_faults::bounds(instance)),
        set: Pairs(set.collect()),
        bug: instance.bug().map(|bug| bug.name),
        engine: report.engine.name(),
        threads: report.threads,
        seed: run.seed(),
        verdict: run.verdict().name(),
        not_reached: &run.judgement.not_reached,
        properties: report.properties.iter().map(property).collect(),
        distinct_states: has_states.then_some(report.distinct),
        explored_states: has_states.then_some(report.explored),
        generated_states: has_states.then_some(report.generated),
        depth: has_states.then_some(report.depth),
        complete: report.complete,
        limit_reached: report
            .cut
            .or(run.others().find_map(|stage| stage.cut()))
            .map(|cut| cut.name()),
        seconds: report.elapsed.as_secs_f64(),
        total_seconds: run.total_seconds,
        states_per_second: has_states.then_some(run.states_per_second()),
        peak_memory_bytes: run.peak_memory,
        memory_limit_bytes: memory::limit(run.asked.memory_limit),
        collision_probability: report.collision_probability,
        exact: report.exact,
        scale: check_scale::json(run),
        bounds_reached: &run.checked.bounds_reached,
        ignored: super::check::ignored(instance),
        implementation: run.real.as_ref(),
        unbounded_faults: unbounded_faults::json(run),
        coverage: run.asked.coverage.then_some(&*run.checked.coverage),
        counterexample: explained.clone().filter(|_| is_counterexample),
        example: explained.filter(|_| !is_counterexample),
        liveness: run.liveness.map(liveness),
    }
}

#[derive(Serialize)]
struct Replay<'a> {
    schema: u32,
    file: String,
    protocol: &'a str,
    scope: &'a str,
    bounds: Pairs<&'a str, BoundSetting>,
    bug: Option<&'a str>,
    property: &'a str,
    kind: &'a str,
    statement: &'a str,
    verdict: &'a str,
    steps: usize,
    #[serde(rename = "loop", skip_serializing_if = "Option::is_none")]
    repeats: Option<&'a LoopView>,
    /// Null if real code does not violate the property any more.
    counterexample: Option<Explained<'a>>,
    /// The steps that were taken; absent unless `counterexample` is null.
    #[serde(skip_serializing_if = "Option::is_none")]
    executed: Option<&'a [SavedStep]>,
    /// Absent for a model, like `skipped_steps`.
    #[serde(skip_serializing_if = "Option::is_none")]
    changed_steps: Option<&'a [usize]>,
    #[serde(skip_serializing_if = "Option::is_none")]
    skipped_steps: Option<&'a [usize]>,
}

pub(crate) fn replay<'a>(
    file: &Path,
    instance: &'a dyn Instance,
    (replayed, repeats): (&Replayed, Option<&'a LoopView>),
    (executed, rerun): (&'a SavedCounterexample, Option<&'a adapter::Rerun>),
) -> impl Serialize {
    let is_shown = rerun.is_none_or(|rerun| rerun.is_shown);
    Replay {
        schema: SCHEMA,
        file: file.display().to_string(),
        protocol: instance.protocol(),
        scope: instance.scope(),
        bounds: Pairs(instance.bounds()),
        bug: instance.bug().map(|bug| bug.name),
        property: replayed.property.name,
        kind: repeats.map_or(replayed.property.kind.name(), |_| "liveness"),
        statement: replayed.property.statement,
        verdict: if is_shown { "confirmed" } else { "not violated" },
        steps: replayed.path.len() - replayed.prefix_steps,
        repeats,
        counterexample: is_shown.then(|| instance.explained(executed)),
        executed: (!is_shown).then_some(&executed.steps),
        changed_steps: rerun.map(|rerun| &*rerun.changed_steps),
        skipped_steps: rerun.map(|rerun| &*rerun.skipped_steps),
    }
}

#[derive(Serialize)]
struct List<'a> {
    schema: u32,
    protocols: Vec<Protocol<'a>>,
    /// Objects, such as a register or a queue, by which `validate` can judge recordings.
    objects: Vec<Object>,
    /// Names of the formats of recordings.
    formats: Vec<&'static str>,
}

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

#[derive(Serialize)]
struct Bound<'a> {
    name: &'a str,
    summary: &'a str,
    min: u8,
    max: u8,
    /// Names for the values 0, 1, 2 and so on of the bound. Empty if its values are plain numbers.
    values: Vec<NamedValue<'a>>,
}

#[derive(Serialize)]
struct NamedValue<'a> {
    name: &'a str,
    summary: &'a str,
}

#[derive(Serialize)]
struct Scope<'a> {
    name: &'a str,
    summary: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    part: Option<&'a str>,
    bounds: Pairs<&'a str, BoundSetting>,
    prefix_steps: usize,
}

#[derive(Serialize)]
struct ListedProperty<'a> {
    name: &'a str,
    kind: &'a str,
    statement: &'a str,
}

#[derive(Serialize)]
struct Bug<'a> {
    name: &'a str,
    breaks: &'a str,
    scope: &'a str,
    summary: &'a str,
    seen_in: &'a str,
}

#[derive(Serialize)]
struct LivenessBug<'a> {
    #[serde(flatten)]
    bug: Bug<'a>,
    network: &'a str,
}

#[derive(Serialize)]
struct Object {
    name: &'static str,
    summary: &'static str,
    functions: Vec<&'static str>,
}

/// With `only`, the protocols have no other scopes, bounds, properties, bugs and experiments.
pub(crate) fn list(
    protocols: &[&'static dyn Listed],
    objects: &[&'static dyn Judge],
    only: Option<&[Entry]>,
) -> Result<String, Failure> {
    let mut protocols: Vec<_> = protocols.iter().map(|listed| protocol(*listed)).collect();
    if let Some(entries) = only {
        protocols.iter_mut().for_each(|protocol| protocol.keep_only(entries));
    }
    let formats = history::Format::names();
    let objects = objects.iter().map(|object| Object {
        name: object.name(),
        summary: object.summary(),
        functions: history::Function::NAMES
            .iter()
            .filter(|(_, function)| object.functions().contains(function))
            .map(|(name, _)| *name)
            .collect(),
    });
    text(&List { schema: SCHEMA, protocols, objects: objects.collect(), formats })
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
