//! Converts a saved counterexample to a trace that the page can show.

use registry::{SavedCounterexample, find, missing_bound};

use crate::trace::{TraceRequest, trace};
use crate::{Problem, Registry, Subject, Trace};

fn needs_code(what: &str, arguments: &str) -> Problem {
    Problem::Malformed(format!(
        "this is a counterexample of {what}, and a saved file never starts a command; open it with `quorate explore \
         {arguments}`"
    ))
}

/// Executes a saved counterexample and describes it as a [`Trace`]. The states in the file are ignored: each
/// state is computed again from the actions.
///
/// # Errors
/// The counterexample names a protocol, scope, bound, bug or property that does not exist, or contains a step
/// that is impossible.
pub fn saved_trace(
    registry: Registry,
    saved: &SavedCounterexample,
    with_next: bool,
) -> Result<Trace, Problem> {
    if saved.schema != crate::SCHEMA {
        let message = format!(
            "the counterexample has schema {}, but this program reads schema {}",
            saved.schema,
            crate::SCHEMA
        );
        return Err(Problem::Malformed(message));
    }
    let protocol = find(registry, &saved.protocol).map_err(|error| match &*saved.protocol {
        "implementation" => needs_code("real code", "FILE -- ADAPTER"),
        design if design.ends_with(".py") => needs_code("a design", &format!("FILE {design}")),
        _ => error.into(),
    })?;
    if let Some(bound) = missing_bound(protocol, saved) {
        let message = format!("the `bounds` of the counterexample lack `{bound}`");
        return Err(Problem::Malformed(message));
    }
    let upgraded = protocol.upgraded(saved);
    let saved = upgraded.as_ref().unwrap_or(saved);
    let instance = Subject::of_saved(saved).instance_with(registry, Some(&saved.property))?;
    let (expected, found) = (instance.begin().script_steps(), saved.prefix_steps);
    if expected != found || saved.steps.len() < expected {
        return Err(Problem::Malformed(format!(
            "the script of the scope has {expected} steps, but the counterexample has {} of them",
            found.min(saved.steps.len())
        )));
    }
    let steps = saved.steps[expected..].iter();
    let actions: Vec<_> = steps.map(|step| step.action.clone()).collect();
    trace(&TraceRequest {
        instance: &*instance,
        subject: &Subject::of(registry, &*instance),
        property: Some(&saved.property),
        actions: &actions,
        fingerprints: &[],
        with_next,
    })
}
