//! Writes a counterexample as a test in Python, which runs the adapter without Quorate.

use registry::EventView;
use serde_json::{Map, Value, json};

use crate::adapter::input;
use crate::adapter::shown::Field;
use crate::servers::node::Step;

/// First words of the documentation of an exported test.
pub const EXPORTED: &str = "Exported by `quorate check`";

const TEMPLATE: &str = include_str!("exported_test.py");
const PLACEHOLDER: &str =
    "COMMAND: list[str] = []\nBEGIN: dict[str, Any] = {}\nSTEPS: list[dict[str, Any]] = []";

/// Returns the text of a test that fails as long as the servers behave as in `steps`, the steps of `events`. If the
/// adapter judges the property across servers, the test asks it.
pub(crate) fn exported_test(
    (property, is_judged, events): (&str, bool, &[EventView]),
    steps: &[Step],
    servers: usize,
    command: &[String],
) -> String {
    let line = |text: String| format!("# {}", text.replace(char::is_control, " "));
    let story =
        (1..).zip(events).map(|(number, event)| line(format!("{number:3}  {}", event.label)));
    let story: Vec<_> =
        [line(format!("These steps violate `{property}`:"))].into_iter().chain(story).collect();
    let lines = (1..).zip(steps).map(|(next, step)| {
        let next = steps[next..].iter().find(|later| later.from.server == step.from.server);
        format!(
            r#"    {{"question":{},"shown":{}{}}}"#,
            step.question(),
            shown(step, next, servers),
            durations(step)
        )
    });
    let verdict = json!({"question": {"do": "judge"}, "invariant": property});
    let lines = lines.chain(is_judged.then(|| format!("    {verdict}")));
    // JSON has three quotation marks in a row only within a string, and there they are escaped.
    let data = format!(
        "{}\n\nCOMMAND = {}\nBEGIN = {}\nSTEPS = json.loads(r\"\"\"[\n{}\n]\"\"\")",
        story.join("\n"),
        json!(command),
        input::begin(servers),
        lines.collect::<Vec<_>>().join(",\n"),
    );
    TEMPLATE.replacen(PLACEHOLDER, &data, 1)
}

/// Returns the parts of an answer that invariants read. The server's `next` step may be a crash that cuts it short.
fn shown(step: &Step, next: Option<&Step>, servers: usize) -> Value {
    let node = &step.outcome.node;
    if node.error().is_some() {
        return json!({"error": true});
    }
    let state = &node.shown.state;
    let is_read = |value: &Value| {
        Field::ALL.iter().any(|field| field.of(state).is_some_and(|read| std::ptr::eq(read, value)))
    };
    let fields = state.as_object().into_iter().flatten().filter(|(_, value)| is_read(value));
    let fields: Map<_, _> = fields.map(|(name, value)| (name.clone(), value.clone())).collect();
    let effects = &step.outcome.effects;
    let syncs = match next.map(|next| &next.input) {
        Some(input::Input::CrashWithin { lost_syncs }) => effects.syncs.len() - lost_syncs,
        _ => effects.syncs.len(),
    };
    let replies = effects
        .sent
        .iter()
        .filter(|sent| sent.to == servers && sent.syncs <= syncs)
        .map(|sent| &sent.content);
    match step.input {
        _ if step.input.is_crash() => json!({}),
        _ => {
            json!({"state": fields, "invariants": node.invariants, "replies": replies.collect::<Vec<_>>()})
        }
    }
}

/// Returns the field with the timers that a step has started, each with its range in microseconds.
fn durations(step: &Step) -> String {
    let started =
        step.outcome.effects.started.iter().map(|(timer, span)| json!([timer, span.0, span.1]));
    if started.len() == 0 {
        String::new()
    } else {
        format!(r#","durations":{}"#, Value::from_iter(started))
    }
}
