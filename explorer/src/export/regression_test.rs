//! Exports a path as a regression test in Rust, which executes the path and asserts the property.
//!
//! The test fails on the model with the seeded bug, and passes on the model without it. However, the test
//! must not pass only because a later version of the model no longer allows the path. Therefore the export
//! executes the path in both models, and finds the first step at which they differ. The generated test fails
//! if an earlier step is impossible or leads to another state.

use checker::system::Kind;
use registry::{Instance, step_number};

use super::{shown_property, slug};
use crate::instance_description::property;
use crate::trace::hex;
use crate::{Action, Problem, Registry, Subject, Trace};

/// Body of the test for an `always` property.
const ALWAYS: &str = include_str!("templates/always.txt");

/// Body of the test for a `sometimes` property.
const SOMETIMES: &str = include_str!("templates/sometimes.txt");

/// Result of executing the path in the model without the seeded bug. Step 0 is the first step after the
/// scope's script.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WithoutBug {
    /// The models with and without the bug cannot be compared, for example because no bug is seeded; or the path
    /// violates the property even without the bug.
    Unknown,
    /// `step` is impossible in the model without the bug. `differs_from` is the first step after which the
    /// states of the two models differ, or `step` if they do not differ before it.
    Refuses { differs_from: usize, step: usize },
    /// Every step is possible in the model without the bug, and the property holds after each. `differs_from`
    /// is the first step after which the states of the two models differ.
    Harmless { differs_from: usize },
}

pub(super) fn text(registry: Registry, trace: &Trace) -> Result<String, Problem> {
    let name = shown_property(trace)?;
    if trace.kind == Some("liveness") {
        return Err(Problem::Malformed(
            "a path that ends in a loop can be exported as JSON, but not as a test".to_owned(),
        ));
    }
    let instance = trace.subject.instance_with(registry, Some(name))?;
    let kind = property(&*instance, name)?.kind;
    let mut actions: Vec<_> = trace.actions().collect();
    let shown_after = trace.violation.unwrap_or(-1) + 1 - trace.prefix_steps as isize;
    actions.truncate(usize::try_from(shown_after).unwrap_or(0));
    if actions.is_empty() {
        let what = "the property is violated or reached before the first step; a test needs a step";
        return Err(Problem::Malformed(what.to_owned()));
    }
    let right = match kind {
        Kind::Always => compare(registry, &*instance, &trace.subject, name, &actions)?,
        Kind::Sometimes => WithoutBug::Unknown,
    };
    let body = match kind {
        Kind::Always => ALWAYS,
        Kind::Sometimes => SOMETIMES,
    };
    let mut text = heading(trace, name, kind, right, &actions);
    text += &constants(trace, name, &*instance, &actions)?;
    if kind == Kind::Always {
        text += &comparison_constants(right, actions.len());
    }
    let constructor = if instance.questions().is_empty() { "instance" } else { "questioned" };
    let body = body.replace("CONSTRUCTOR", constructor);
    let function = format!("{} {name}", trace.subject.protocol);
    Ok(text + &body.replace("FUNCTION", &slug(&function).replace('-', "_")))
}

/// Executes the path in the models with and without the bug, and finds the first step at which they differ.
fn compare(
    registry: Registry,
    wrong: &dyn Instance,
    subject: &Subject,
    name: &str,
    actions: &[Action],
) -> Result<WithoutBug, Problem> {
    if subject.bug.is_none() {
        return Ok(WithoutBug::Unknown);
    }
    let right = Subject { bug: None, ..subject.clone() };
    // Without the bug, the script of the scope can be impossible. The models then cannot be compared.
    let Ok(right) = right.instance(registry) else { return Ok(WithoutBug::Unknown) };
    let place = right.properties().iter().position(|property| property.name == name);
    let Some(place) = place else { return Ok(WithoutBug::Unknown) };
    let (mut wrong, mut right) = (wrong.begin(), right.begin());
    while wrong.script().is_some() && right.script().is_some() {}
    if wrong.fingerprint() != right.fingerprint() {
        return Ok(WithoutBug::Unknown);
    }
    let mut differs_from = None;
    for (step, action) in actions.iter().enumerate() {
        wrong.take(action)?;
        if right.take(action).is_err() {
            let differs_from = differs_from.unwrap_or(step);
            return Ok(WithoutBug::Refuses { differs_from, step });
        }
        if wrong.fingerprint() != right.fingerprint() {
            differs_from = differs_from.or(Some(step));
        }
        if !right.satisfied()[place] {
            return Ok(WithoutBug::Unknown);
        }
    }
    Ok(WithoutBug::Harmless { differs_from: differs_from.unwrap_or(actions.len() - 1) })
}

/// Writes the documentation at the top of the generated test, which explains under which conditions the test
/// fails.
fn heading(trace: &Trace, name: &str, kind: Kind, right: WithoutBug, actions: &[Action]) -> String {
    let Subject { protocol, scope, bug, .. } = &trace.subject;
    let step = |index: usize| format!("step {} ({})", index + 1, actions[index].label);
    let of = bug.as_ref().map_or(String::new(), |bug| format!(", with the bug `{bug}`"));
    let scope = scope.as_deref().unwrap_or("default");
    let mut lines = vec![format!("`{name}` of {protocol}, scope `{scope}`{of}.")];
    if let Some(witness) = &trace.witness {
        lines.push(format!("{}.", witness.sentence));
    }
    lines.push(String::new());
    match (kind, right) {
        (Kind::Sometimes, _) => lines.push(
            "Executes a path that reaches the property. The test fails if the model refuses a step, or if \
             the last state does not satisfy the property."
                .to_owned(),
        ),
        (_, WithoutBug::Unknown) => lines.push(
            "Executes a path that violates the property. The test passes if the model refuses the last \
             step, or if the property holds after this step. If the model refuses an earlier step, the \
             model has changed in another way. The test then fails, because it cannot find out whether \
             the violation is still possible."
                .to_owned(),
        ),
        (_, WithoutBug::Refuses { differs_from, step: refused }) => {
            let from = if differs_from < refused {
                format!(" The states of the two models differ from {} on.", step(differs_from))
            } else {
                String::new()
            };
            lines.push(format!(
                "Executes a path that violates the property. The test fails on the model with the bug. The \
                 model without the bug refuses {}.{from} If the model refuses an earlier step, the test \
                 fails as well, because it then shows nothing about the bug.",
                step(refused)
            ));
        }
        (_, WithoutBug::Harmless { differs_from }) => lines.push(format!(
            "Executes a path that violates the property. The test fails on the model with the bug. The \
             model without the bug allows every step, and the property holds after each. The states of \
             the two models differ from {} on. If the model refuses a step, the test fails as well, \
             because it then shows nothing about the bug.",
            step(differs_from)
        )),
    }
    lines
        .iter()
        .map(|line| format!("//! {}", one_line(line)).trim_end().to_owned() + "\n")
        .collect()
}

/// Replaces control characters by blanks. A line break would end the comment that the text stands in.
fn one_line(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

/// Writes the constants of the generated test: the protocol with its scope, bounds and seeded bug, the name
/// of the property, and the steps of the counterexample.
fn constants(
    trace: &Trace,
    name: &str,
    instance: &dyn Instance,
    actions: &[Action],
) -> Result<String, Problem> {
    let Subject { protocol, scope, set, bug } = &trace.subject;
    let set: Vec<_> =
        set.iter().map(|(name, value)| format!("({name:?}, {:?})", value.to_string())).collect();
    let bug = bug.as_ref().map_or("None".to_owned(), |bug| format!("Some({bug:?})"));
    let scope = scope.as_deref().unwrap_or("default");
    let mut text = format!(
        "\n// To test a protocol of your own, import your own list of protocols instead.\n\
         use quorate::models::PROTOCOLS;\n\
         use quorate::models::registry::{{EventView, Request, find}};\n\n\
         const PROTOCOL: &str = {protocol:?};\n\
         const SCOPE: &str = {scope:?};\n\
         const SET: &[(&str, &str)] = &[{}];\n\
         /// The seeded bug. `None` selects the model without a bug.\n\
         const BUG: Option<&str> = {bug};\n\
         const PROPERTY: &str = {name:?};\n\n\
         /// The steps: a description, the event as JSON, and the fingerprint of the state after the \
         step.\n\
         const PATH: &[(&str, &str, u128)] = &[\n",
        set.join(", ")
    );
    let mut walk = instance.begin();
    for (index, action) in actions.iter().enumerate() {
        let (action, _) = walk.take(action)?;
        let label = format!("{}: {}", step_number(index, 0), action.label);
        let json = serde_json::to_string(&Action { label: String::new(), ..action })
            .map_err(|error| Problem::Internal(error.to_string()))?;
        let fingerprint = hex(walk.fingerprint());
        text += &format!("    ({label:?}, {}, 0x{fingerprint}),\n", raw(&json));
    }
    Ok(text + "];\n")
}

/// Writes a text as a raw string literal, with as many `#` as its content requires.
fn raw(text: &str) -> String {
    let mut hashes = "#".to_owned();
    while text.contains(&format!("\"{hashes}")) {
        hashes.push('#');
    }
    format!("r{hashes}\"{text}\"{hashes}")
}

/// Writes two constants of the generated test: the index of the first step after which a model without the
/// bug may have another state than the model with it, and the index of the first step that may be impossible
/// without the bug.
fn comparison_constants(right: WithoutBug, steps: usize) -> String {
    let (same, taken) = match right {
        WithoutBug::Unknown => (steps - 1, steps - 1),
        WithoutBug::Refuses { differs_from, step } => (differs_from, step),
        WithoutBug::Harmless { differs_from } => (differs_from, steps),
    };
    format!(
        "\n/// Before the step with this index, the path leads to equal states with the bug and \
         without it.\nconst SAME_BEFORE: usize = {same};\n\
         /// A model without the bug can take every step before the one with this index.\n\
         const TAKEN_BEFORE: usize = {taken};\n"
    )
}
