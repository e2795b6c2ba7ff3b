//! The values and positions of a history, as all parts of a report write them.

use history::{History, Value};

/// Converts a value to JSON.
pub(crate) fn value(history: &History, value: Value) -> serde_json::Value {
    formats::json_value(value, &history.names)
}

/// Returns the positions of operations in their files, if any of them shares its line.
pub(super) fn items(history: &History, places: &[u32]) -> Option<Vec<Option<u32>>> {
    let items = places.iter().map(|&place| history.item(place as usize).map(u32::from));
    items.clone().any(|item| item.is_some()).then(|| items.collect())
}
