//! Gives cells their types. Quotes say nothing about these, because programs add and remove them freely.

use serde_json::Value;

/// Whether a cell is a word that some language or database writes for no value.
pub(super) fn is_null(cell: &str) -> bool {
    matches!(cell, "null" | "NULL" | "nil" | "<nil>" | "None" | "NA" | "N/A" | "NaN" | "\\N")
}

/// Returns the JSON for a cell.
pub(super) fn to_json(cell: &str) -> String {
    let trimmed = cell.trim();
    match trimmed.starts_with(['[', '{', '"']).then(|| serde_json::from_str(trimmed)) {
        Some(Ok(Value::Object(_))) => trimmed.to_owned(),
        Some(Ok(value)) => typed(value).to_string(),
        _ => typed(cell.into()).to_string(),
    }
}

/// Replaces texts by what they spell. This includes those in lists, or the cell `1` would be missing from `["1"]`.
fn typed(value: Value) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(typed).collect(),
        Value::String(text) => match text.trim() {
            // Spreadsheets translate these two words.
            "true" | "True" | "TRUE" | "WAHR" | "VRAI" | "VERDADERO" => true.into(),
            "false" | "False" | "FALSE" | "FALSCH" | "FAUX" | "FALSO" => false.into(),
            word if is_null(word) => Value::Null,
            word => number(word).map_or(Value::String(text), Value::Number),
        },
        other => other,
    }
}

/// Parses a number. `007`, the hash `12e45`, and whole numbers of more than 64 bits stay texts.
fn number(word: &str) -> Option<serde_json::Number> {
    let has_digits = word.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'-' | b'.'));
    let number: serde_json::Number = has_digits.then(|| word.parse().ok())??;
    (!number.is_f64() || word.contains('.')).then_some(number)
}
