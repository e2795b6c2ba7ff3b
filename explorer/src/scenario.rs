//! Converts a scenario of a protocol to a trace with notes.

use registry::find;
use serde_json::json;

use crate::trace::{TraceRequest, trace};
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
    let all = protocol.teaching_scenarios();
    let unknown = || Problem::unknown("scenario", name, all.iter().map(|one| one.name));
    let scenario = all.iter().find(|one| one.name == name).ok_or_else(unknown)?;
    let instance = protocol.instance(&scenario.request())?;
    let mut trace = trace(&TraceRequest {
        instance: &*instance,
        subject: &Subject::of(registry, &*instance),
        property: None,
        actions: &scenario.events(&*instance)?,
        fingerprints: &[],
        with_next,
    })?;
    trace.sentence = scenario.title.to_owned();
    // `Trace` cannot get a field for this, because programs construct that type.
    trace.initial["scenario"] = json!(scenario);
    trace.initial["scenario"]["notes"] = scenario.steps.iter().map(|step| &*step.note).collect();
    Ok(trace)
}
