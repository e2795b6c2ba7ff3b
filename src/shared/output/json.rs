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

/// Returns the reason why there is no result.
pub(crate) fn error(failure: &Failure) -> Value {
    let mut error =
        json!({ "kind": failure.kind.name(), "message": failure.message, "hint": failure.hint });
    failure.cause.into_iter().for_each(|cause| error["cause"] = json!(cause));
    error
}

pub(crate) fn failure(failure: &Failure) -> Value {
    json!({ "schema": SCHEMA, "error": error(failure) })
}
