//! Converts a scenario of a protocol to a trace with notes.

use registry::play::cluster_along;
use registry::{Listed, Scenario, find};

use crate::trace::{Lesson, TraceRequest, trace};
use crate::{Problem, Registry, Subject, Trace};

/// Executes the scenario `name` of a protocol.
///
/// # Errors
/// There is no such protocol or scenario.
pub fn scenario_trace(
    registry: Registry,
    protocol: &str,
    name: &str,
    with_next: bool,
) -> Result<Trace, Problem> {
    let protocol = find(registry, protocol)?;
    let (scenario, next) = find_scenario(protocol, name)?;
    let instance = protocol.instance(&scenario.request())?;
    let actions = scenario.events(&*instance)?;
    let mut trace = trace(&TraceRequest {
        instance: &*instance,
        subject: &Subject::of(registry, &*instance),
        property: None,
        actions: &actions,
        fingerprints: &[],
        with_next,
    })?;
    trace.sentence = scenario.title.to_owned();
    trace.initial.lesson = Some(Lesson {
        notes: scenario.steps.iter().map(|step| step.note.to_string()).collect(),
        scenario,
        next,
        cluster: cluster_along(&*instance, &actions).ok(),
    });
    Ok(trace)
}

/// Returns the scenario with this name, and the one after it.
pub(crate) fn find_scenario(
    protocol: &dyn Listed,
    name: &str,
) -> Result<(Scenario, Option<Scenario>), Problem> {
    let all = protocol.teaching_scenarios();
    let unknown = || Problem::unknown("scenario", name, all.iter().map(|one| one.name));
    let index = all.iter().position(|one| one.name == name).ok_or_else(unknown)?;
    Ok((all[index].clone(), all.get(index + 1).cloned()))
}
