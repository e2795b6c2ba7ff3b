//! Replays saved counterexamples: executes their steps again and judges the result. The states in the file
//! are ignored, because they may be wrong.

use checker::search::Path;
use checker::system::Kind;

use super::saved_counterexample::SavedCounterexample;
use super::walk::Walk;
use crate::protocol_description::PropertyInfo;
use crate::systems::untyped_system::{AnyPath, UntypedSystem};
use crate::view::{EventView, StateView};

/// Result of replaying a saved counterexample.
#[derive(Clone, Debug)]
pub struct Replayed {
    /// Property that the last state violates, or satisfies if the property is a `sometimes`.
    pub property: PropertyInfo,
    /// Number of steps at the beginning of the path that belong to the scope's script.
    pub prefix_steps: usize,
    /// The executed path, including the steps of the scope's script.
    pub path: Path<StateView, EventView>,
}

/// Reason why a saved counterexample is not confirmed. Steps are numbered from 1.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReplayError {
    /// The counterexample names a property that the protocol does not have.
    #[error("the counterexample names the property `{0}`, which this protocol does not have")]
    UnknownProperty(String),
    /// The scope's script has more or fewer steps than the counterexample says.
    #[error(
        "the scope's script has {expected} steps, but the number of script steps in the counterexample is {found}"
    )]
    OtherPrefix {
        /// Number of steps in the scope's script.
        expected: usize,
        /// Number of script steps according to the file, or number of all its steps if that is smaller.
        found: usize,
    },
    /// A step is impossible in the state that the steps before it lead to.
    #[error("step {step} ({label}) cannot happen after the steps before it{}", alternatives(.possible))]
    Impossible {
        /// Number of the step, from 1.
        step: usize,
        /// Description of the step, as the file has it.
        label: String,
        /// Descriptions of the events that are possible instead for the same actor.
        possible: Vec<String>,
    },
    /// Every step is possible, but the last state does not violate the `always` property, or does not reach the
    /// `sometimes` property.
    #[error("every step is possible, but the property `{property}` is {} in the last state", if *.sometimes { "not reached" } else { "not violated" })]
    NotShown {
        /// Name of the property.
        property: String,
        /// Whether the property is a `sometimes`, which has to be reached and not violated.
        sometimes: bool,
    },
    /// The model panicked while it executed the counterexample.
    #[error("{0}")]
    Panicked(String),
}

fn alternatives(labels: &[String]) -> String {
    match labels {
        [] => String::new(),
        labels => format!("; possible instead: {}", labels.join("; ")),
    }
}

/// Executes a saved counterexample, and checks that its last state violates the property, or reaches it if it
/// is a `sometimes`.
pub(crate) fn replay(
    system: &dyn UntypedSystem,
    saved: &SavedCounterexample,
) -> Result<Replayed, ReplayError> {
    let properties = system.properties();
    let index = properties.iter().position(|property| property.name == saved.property);
    let index = index.ok_or_else(|| ReplayError::UnknownProperty(saved.property.clone()))?;
    let path = follow(system, saved)?;
    let sometimes = properties[index].kind == Kind::Sometimes;
    if system.satisfies(path.last(), index) != sometimes {
        return Err(ReplayError::NotShown { property: saved.property.clone(), sometimes });
    }
    Ok(Replayed {
        property: properties[index],
        prefix_steps: saved.prefix_steps,
        path: system.view(&path),
    })
}

/// Compares the first steps of a saved path with the script that the scope has now, and returns the script.
pub(crate) fn compare_script(
    system: &dyn UntypedSystem,
    saved: &SavedCounterexample,
) -> Result<AnyPath, ReplayError> {
    let script = system.script();
    if saved.prefix_steps != script.len() || saved.steps.len() < script.len() {
        let found = saved.prefix_steps.min(saved.steps.len());
        return Err(ReplayError::OtherPrefix { expected: script.len(), found });
    }
    for (index, (event, _)) in script.steps.iter().enumerate() {
        let expected = system.event(event);
        if !expected.is_same(&saved.steps[index].action) {
            return Err(impossible(saved, index, vec![expected.label]));
        }
    }
    Ok(script)
}

fn impossible(saved: &SavedCounterexample, index: usize, possible: Vec<String>) -> ReplayError {
    ReplayError::Impossible {
        step: index + 1,
        label: saved.steps[index].action.label.clone(),
        possible,
    }
}

/// Executes a saved path, and returns the part after the scope's script.
fn follow(system: &dyn UntypedSystem, saved: &SavedCounterexample) -> Result<AnyPath, ReplayError> {
    let script = compare_script(system, saved)?;
    let mut walk = Walk::after_script(system);
    let mut path = AnyPath { initial: script.last().clone(), steps: Vec::new() };
    for index in script.len()..saved.steps.len() {
        let wanted = &saved.steps[index].action;
        let Ok(step) = walk.advance(wanted) else {
            let same_actor =
                walk.alternatives().into_iter().filter(|view| view.actor == wanted.actor);
            return Err(impossible(saved, index, same_actor.map(|view| view.label).collect()));
        };
        path.steps.push(step);
    }
    Ok(path)
}
