//! Writes values as JSON, with the fields of objects in a fixed order.

use registry::SCHEMA;
use serde::{Serialize, Serializer};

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

/// The reason why there is no result: the field `error` of a report.
#[derive(Clone, Serialize)]
pub(crate) struct ErrorReport {
    kind: &'static str,
    message: String,
    hint: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<adapter::Cause>,
}

impl ErrorReport {
    pub(crate) fn of(failure: &Failure) -> ErrorReport {
        let Failure { kind, message, hint, cause } = failure;
        let (message, hint) = (message.clone(), hint.clone());
        ErrorReport { kind: kind.name(), message, hint, cause: *cause }
    }
}

/// The report of a command that has ended without a verdict.
#[derive(Serialize)]
pub(crate) struct FailureReport {
    schema: u32,
    error: ErrorReport,
}

impl FailureReport {
    pub(crate) fn of(failure: &Failure) -> FailureReport {
        FailureReport { schema: SCHEMA, error: ErrorReport::of(failure) }
    }
}
