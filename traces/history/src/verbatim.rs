//! Gives the operations of a verbatim history back, to a model and to people.

pub use crate::descriptions::Descriptions;

use indexmap::IndexMap;
use serde_json::value::RawValue;

use crate::{History, Names, Operation, Outcome, Value};

/// Returns a small number that operations share if they have the same input and output.
#[must_use]
pub fn number(operation: &Operation) -> u32 {
    if let Value::Text(text) = operation.argument { text.index() as u32 } else { 0 }
}

impl History {
    /// Whether the history was read for a user's model.
    #[must_use]
    pub fn is_verbatim(&self) -> bool {
        self.descriptions.is_some()
    }

    /// Returns the JSON fields `input`, `output` and `failed` that an argument has, without braces.
    #[must_use]
    pub fn verbatim(&self, argument: Value) -> &str {
        if let Value::Text(text) = argument { self.names.text(text) } else { "" }
    }

    /// Returns a JSON object with the `input` and the `output` of an operation, as its user has them.
    #[must_use]
    pub fn original(&self, operation: &Operation) -> String {
        let of_kit =
            self.descriptions.as_ref().and_then(|all| all.originals.get(&number(operation)));
        of_kit.cloned().unwrap_or_else(|| format!("{{{}}}", self.verbatim(operation.argument)))
    }

    /// Describes an operation of a verbatim history, in its model's words if there are any.
    #[must_use]
    pub fn description(&self, operation: &Operation) -> Option<String> {
        let own = self.descriptions.as_ref()?.get(number(operation)).map(str::to_owned);
        let text = own.or_else(|| {
            let object = format!("{{{}}}", self.verbatim(operation.argument));
            let fields = fields_of(&object)?;
            let output = fields.get("output").filter(|output| **output != "null");
            let parts = fields.get("input").into_iter().chain(output).map(|part| brief(part));
            Some(Vec::from_iter(parts.filter(|part| !part.is_empty())).join(" → "))
        })?;
        let text = in_one_line(&text);
        Some(match operation.outcome {
            Outcome::Ok { .. } => text,
            Outcome::Failed { .. } => text + ", failed",
            Outcome::Pending => text + ", pending",
        })
    }
}

/// Makes a model's words fit into a report.
#[must_use]
pub fn in_one_line(text: &str) -> String {
    /// Number of characters that are kept at each end, so that the text fills about three lines of a terminal.
    const MOST_AT_ENDS: usize = 150;
    base::terminal::without_middle(&text.replace('\n', " "), MOST_AT_ENDS, MOST_AT_ENDS)
}

/// Shortens `{"process":1,"f":"put","value":2,"ttl":3}` to `put 2 ttl=3`.
fn brief(json: &str) -> String {
    let Some(fields) = fields_of(json) else { return json.to_owned() };
    let function = fields.get("f").filter(|name| **name != "null");
    let words = fields.iter().filter_map(|(name, value)| match (name.as_str(), *value) {
        ("process" | "f", _) => None,
        ("value", "null") if function.is_some() => None,
        ("value" | "result", value) => Some(value.to_owned()),
        (name, value) => Some(format!("{name}={value}")),
    });
    let function = function.map(|name| name.trim_matches('"').trim_start_matches(':').to_owned());
    Vec::from_iter(function.into_iter().chain(words)).join(" ")
}

/// Splits a JSON object into its fields. The values stay as they are written, so that no number loses a digit.
fn fields_of(json: &str) -> Option<IndexMap<String, &str>> {
    let fields: IndexMap<String, &RawValue> = serde_json::from_str(json).ok()?;
    Some(fields.into_iter().map(|(name, value)| (name, value.get())).collect())
}

/// Returns the name of a process or a key, which may be any JSON value. Different values have different names.
pub fn name(json: &str, names: &mut Names) -> Value {
    if let Ok(number) = json.parse() {
        return Value::Int(number);
    }
    if let Ok(text) = serde_json::from_str::<String>(json) {
        return Value::Text(names.intern(&text));
    }
    let text = Value::Text(names.intern(json));
    Value::List(names.intern_list(&[text]))
}
