//! Executes a path, and returns the state at its end with every event that can happen next. The page requests
//! these events when a user explores alternatives to a counterexample.

use registry::{Instance, WalkError, step_number};
use serde::Serialize;
use serde_json::Value;

use crate::trace::{Next, Traffic, catch_panics, describe_events, hex, state_json};
use crate::view_helpers::verdict;
use crate::{Action, Problem, SCHEMA};

/// The state that a path leads to, and the events that can happen in it.
#[derive(Clone, Debug, Serialize)]
pub struct ReachedState {
    /// Version of this JSON: [`SCHEMA`].
    pub schema: u32,
    /// Number of steps taken, including those of the scope's script.
    pub step: usize,
    /// Number of steps at the beginning of the path that belong to the scope's script.
    pub prefix_steps: usize,
    /// The state that was reached, as JSON for the page.
    pub state: Value,
    /// Fingerprint of the reached state, in hexadecimal digits.
    pub fingerprint: String,
    /// Verdict of each property in the reached state.
    pub properties: Vec<Verdict>,
    /// Events that can happen in the reached state.
    pub next: Vec<Next>,
    /// First step of the path that is impossible. The other fields then describe the state before this step.
    /// `None` if the whole path was executed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<ImpossibleStep>,
}

/// A property with its verdict in one state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Verdict {
    /// Name of the property.
    pub name: &'static str,
    /// Kind of the property: `always` or `sometimes`.
    pub kind: &'static str,
    /// Verdict in this state: `holds`, `violated`, `reached` or `not reached`.
    pub verdict: &'static str,
}

/// A step of a path that is impossible in the state to which the previous steps lead.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ImpossibleStep {
    /// Index of the step in the path, from 0, including the steps of the scope's script.
    pub step: usize,
    /// The event of the impossible step, as one line of text.
    pub label: String,
    /// Reason why the step is impossible, as a sentence.
    pub why: String,
    /// Labels of the events that are possible instead.
    pub possible: Vec<String>,
}

/// Events that can happen in one state of a trace. The server has stored the trace, so the request contains
/// only the trace's handle and the index of the state.
#[derive(Clone, Debug, Serialize)]
pub struct Possibilities {
    /// Version of this JSON: [`SCHEMA`].
    pub schema: u32,
    /// Number of steps that lead to the state, including those of the scope's script.
    pub step: usize,
    /// Fingerprint of the state, in hexadecimal digits.
    pub fingerprint: String,
    /// Events that can happen in the state.
    pub next: Vec<Next>,
}

/// Lists the events that can happen in the current state of `walk`.
#[cfg(feature = "server")]
pub(crate) fn possibilities(instance: &dyn Instance, walk: &registry::Walk<'_>) -> Possibilities {
    let next = describe_events(&instance.properties(), &walk.satisfied(), walk.possible());
    let fingerprint = hex(walk.fingerprint());
    Possibilities { schema: SCHEMA, step: walk.steps(), fingerprint, next }
}

/// Executes a path up to its end, or up to the first step that is impossible.
///
/// An impossible step is no error: [`ReachedState::error`] describes it.
///
/// # Errors
/// The model panics.
pub fn explore(instance: &dyn Instance, path: &[Action]) -> Result<ReachedState, Problem> {
    catch_panics(|| Ok(explored(instance, path)))
}

fn explored(instance: &dyn Instance, path: &[Action]) -> ReachedState {
    let mut walk = instance.begin();
    let names = walk.state().actors.into_iter().map(|actor| actor.name);
    let mut traffic = Traffic::new(names.collect());
    let mut network = traffic.begin(&walk.network());
    let mut error = None;
    while let Some((action, sent)) = walk.script() {
        let step = walk.steps() - 1;
        traffic.step(step, &action, &sent, &walk.vanished()).network.apply(&mut network);
    }
    let prefix_steps = walk.steps();
    for action in path {
        match walk.take(action) {
            Ok((action, sent)) => {
                let step = walk.steps() - 1;
                traffic.step(step, &action, &sent, &walk.vanished()).network.apply(&mut network);
            }
            Err(reason) => {
                error = Some(impossible_step(reason, prefix_steps));
                break;
            }
        }
    }
    let properties = instance.properties();
    let satisfied = walk.satisfied();
    let verdicts = properties.iter().zip(&satisfied).map(|(property, is)| Verdict {
        name: property.name,
        kind: property.kind.name(),
        verdict: verdict(property, *is),
    });
    ReachedState {
        schema: SCHEMA,
        step: walk.steps(),
        prefix_steps,
        state: state_json(&walk.state(), walk.table(), network),
        fingerprint: hex(walk.fingerprint()),
        properties: verdicts.collect(),
        next: describe_events(&properties, &satisfied, walk.possible()),
        error,
    }
}

/// Says why a path cannot be executed to its end; `None` if it can. The sentence continues "Without the bug, ".
#[cfg(feature = "server")]
pub(crate) fn why_path_ends(
    instance: &dyn Instance,
    path: &[Action],
) -> Result<Option<String>, Problem> {
    use registry::Hindrance;
    let explain = || {
        let mut walk = instance.begin();
        let refused = path.iter().find(|action| walk.take(action).is_err())?;
        let (label, ends) = (&refused.label, "The trace ends here, because a search skips steps");
        Some(match walk.hindrance(refused) {
            Hindrance::NoEffect { answers } if answers.is_empty() => {
                format!("{label}, but nothing changes. {ends} that change nothing.")
            }
            Hindrance::NoEffect { answers } => {
                let labels: Vec<_> = answers.iter().map(|answer| &*answer.label).collect();
                let labels = labels.join(" and ");
                format!("{label}, but only answers {labels}. {ends} that change nothing.")
            }
            Hindrance::Impossible => format!("the next step cannot happen: {label}."),
            _ => format!("\"{label}\" changes nothing, or exceeds a bound. {ends} of this kind."),
        })
    };
    catch_panics(|| Ok(explain()))
}

fn impossible_step(error: WalkError, prefix_steps: usize) -> ImpossibleStep {
    let why = error.to_string();
    match error {
        WalkError::Impossible { step, label, possible } => {
            let why = format!(
                "step {} is impossible after the steps before it",
                step_number(step, prefix_steps)
            );
            ImpossibleStep { step, label, why, possible }
        }
        _ => ImpossibleStep { step: prefix_steps, label: String::new(), why, possible: Vec::new() },
    }
}
