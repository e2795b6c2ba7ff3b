//! Writes values as JSON, with the fields of objects in a fixed order.

use registry::SCHEMA;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use crate::shared::runtime::error::{Failure, Kind};

/// Pairs that are serialised as a JSON object, in this order.
#[derive(Clone)]
pub struct Pairs<K, V>(pub(crate) Vec<(K, V)>);

impl<K: Serialize, V: Serialize> Serialize for Pairs<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(key, value)| (key, value)))
    }
}

pub fn text(value: &impl Serialize) -> Result<String, Failure> {
    serde_json::to_string_pretty(value)
        .map(|text| text + "\n")
        .map_err(|error| Failure::new(Kind::Internal, format!("the report is not JSON: {error}")))
}

/// The reason why there is no result.
#[derive(Serialize)]
struct ErrorJson<'a> {
    kind: &'static str,
    message: &'a str,
    hint: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<adapter::Cause>,
}

/// Returns the field `error` of a report.
pub(crate) fn error(failure: &Failure) -> Value {
    let Failure { kind, message, hint, cause } = failure;
    json!(ErrorJson { kind: kind.name(), message, hint: hint.as_deref(), cause: *cause })
}

/// Returns the report of a command that has ended without a verdict.
pub(crate) fn failure(failure: &Failure) -> Value {
    json!({ "schema": SCHEMA, "error": error(failure) })
}
