//! Writes values as JSON, with the fields of objects in a fixed order.

use serde::{Serialize, Serializer};

use crate::runtime::error::{Failure, Kind};

/// Pairs that are serialised as a JSON object, in this order.
#[derive(Clone)]
pub(crate) struct Pairs<K, V>(pub(crate) Vec<(K, V)>);

impl<K: Serialize, V: Serialize> Serialize for Pairs<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(key, value)| (key, value)))
    }
}

pub(crate) fn text(value: &impl Serialize) -> Result<String, Failure> {
    serde_json::to_string_pretty(value)
        .map(|text| text + "\n")
        .map_err(|error| Failure::new(Kind::Internal, format!("the report is not JSON: {error}")))
}
