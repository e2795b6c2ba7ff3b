//! Paths to the violations of seeded bugs, for tests.

use std::sync::{Arc, LazyLock};

use checker::search::{Path, PropertyVerdict};
use checker::{Engine, Limits, Options, Watch};
use explorer::trace::Trace;
use explorer::{Action, Subject, TraceRequest};
use rayon::prelude::*;
use registry::{EventView, Instance, Request, SavedCounterexample, SavedStep, StateView, find};
use serde_json::Value;

/// A path to a violation that a seeded bug causes.
pub struct FoundPath {
    pub bug: String,
    pub instance: Box<dyn Instance>,
    pub subject: Subject,
    pub property: &'static str,
    pub prefix_steps: usize,
    pub path: Path<StateView, EventView>,
    /// The scope's script as a counterexample without further steps. States are null, because `replay`
    /// ignores them.
    script: SavedCounterexample,
}

impl FoundPath {
    /// Returns the events after the scope's script.
    pub fn actions(&self) -> Vec<Action> {
        self.path.steps[self.prefix_steps..].iter().map(|(action, _)| action.clone()).collect()
    }

    /// Returns the trace of the path.
    pub fn trace(&self) -> Trace {
        explorer::trace(&self.request(&self.actions())).expect("the path that was found")
    }

    pub fn request<'a>(&'a self, actions: &'a [Action]) -> TraceRequest<'a> {
        TraceRequest {
            instance: &*self.instance,
            subject: &self.subject,
            property: Some(self.property),
            actions,
            fingerprints: &[],
            with_next: false,
        }
    }

    pub fn saved(&self) -> SavedCounterexample {
        self.instance.save(self.property, self.prefix_steps, &self.path)
    }

    /// Whether these steps, after the script, violate or reach a property. The answer comes from `replay`,
    /// which shares no code with the explorer.
    pub fn shows(&self, property: &str, actions: &[Action]) -> bool {
        let mut saved = self.script.clone();
        saved.property = property.to_owned();
        let steps = actions.iter();
        saved.steps.extend(steps.map(|a| SavedStep { action: a.clone(), state: Value::Null }));
        self.instance.replay(&saved).is_ok()
    }
}

/// Searches for the violation that a seeded bug causes, in the first `states` states.
pub fn search(protocol: &str, bug: &str, engine: Engine, states: u64) -> Option<FoundPath> {
    search_for(None, protocol, bug, engine, states)
}

/// Like [`search`], but only for the property `wanted`, even if the bug violates other properties
/// earlier.
pub fn search_for(
    wanted: Option<&str>,
    protocol: &str,
    bug: &str,
    engine: Engine,
    states: u64,
) -> Option<FoundPath> {
    let listed = find(models::PROTOCOLS, protocol).expect("the protocol");
    let request = Request { bug: Some(bug.to_owned()), ..Request::default() };
    let instance = listed.instance(&request).expect("the instance of the bug");
    let limits = Limits { states: Some(states), ..Limits::default() };
    let keep_going = wanted.is_some();
    let options = Options { engine, threads: 1, limits, keep_going, ..Options::default() };
    let checked = instance.check(&options, &Arc::new(Watch::new())).expect("a report");
    let is_wanted = |name: &str| wanted.is_none_or(|wanted| wanted == name);
    let properties = checked.report.properties.into_iter();
    let violated = properties.filter(|property| is_wanted(property.name)).find_map(|property| {
        let path = property.path.filter(|_| property.verdict == PropertyVerdict::Violated)?;
        Some((property.name, path))
    });
    let (property, path) = violated?;
    let mut script = instance.save(property, checked.prefix_steps, &path);
    script.steps.truncate(checked.prefix_steps);
    script.steps.iter_mut().for_each(|step| step.state = Value::Null);
    Some(FoundPath {
        script,
        bug: format!("{protocol} {bug}"),
        subject: Subject::of(models::PROTOCOLS, &*instance),
        instance,
        property,
        prefix_steps: checked.prefix_steps,
        path,
    })
}

/// Paths for all seeded bugs that a breadth-first search finds within 30,000 states.
pub static FOUND: LazyLock<Vec<FoundPath>> = LazyLock::new(|| {
    let bugs = models::PROTOCOLS
        .iter()
        .flat_map(|protocol| protocol.bugs().iter().map(move |bug| (protocol.name(), bug.name)));
    // All tests wait for these paths, so all cores search for them.
    let found: Vec<_> = bugs
        .collect::<Vec<_>>()
        .into_par_iter()
        .filter_map(|(protocol, bug)| search(protocol, bug, Engine::Quorate, 30_000))
        .collect();
    for protocol in models::PROTOCOLS {
        let name = format!("{} ", protocol.name());
        let count = found.iter().filter(|found| found.bug.starts_with(&name)).count();
        assert!(count >= 4, "{count} bugs of {name}are found quickly");
    }
    found
});
