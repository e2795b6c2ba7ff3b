//! JSON values that can be parts of a state: cheap to copy and to compare, whatever the order of their keys.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use base::line_process::excerpt;
use checker::fingerprint::{Fingerprint, fingerprint};
use serde::{Serialize, Serializer};
use serde_json::Value;

/// A JSON value that is identified by its fingerprint.
#[derive(Clone)]
pub(crate) struct Json {
    print: Fingerprint,
    /// The value as the adapter wrote it. Parsing and writing it again could round a number.
    text: Arc<str>,
}

impl Json {
    /// Reads a value. An error says what is wrong with it.
    pub(crate) fn parse(text: &str) -> Result<Json, String> {
        let value = serde_json::from_str(text).map_err(|error| error.to_string())?;
        // The parser rounds such a number to a float, so that different states would be equal.
        let mut numbers = text.split(|c: char| !c.is_ascii_digit());
        if has_huge_float(&value) && numbers.any(|digits| digits.len() >= 19) {
            return Err("a whole number needs more than 64 bits; write it as a text".to_owned());
        }
        Ok(Json { print: print_of(&value), text: text.into() })
    }

    pub(crate) fn of(value: &Value) -> Json {
        Json { print: print_of(value), text: value.to_string().into() }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    pub(crate) fn value(&self) -> Value {
        serde_json::from_str(&self.text).expect("the text was parsed before")
    }

    /// Returns the value in few characters.
    pub(crate) fn label(&self) -> String {
        excerpt(&words(&self.value()))
    }

    /// Returns the name of a variant: the value itself, its only key, or a field that names its type.
    pub(crate) fn kind(&self) -> Option<String> {
        match self.value() {
            Value::String(name) => Some(name),
            Value::Object(fields) if fields.len() == 1 => fields.keys().next().cloned(),
            value => {
                let named = ["type", "Type", "kind"].iter().find_map(|name| value.get(name));
                named.map(registry::compact)
            }
        }
    }
}

/// Writes a value without quotes. Unlike [`registry::compact`], it marks the ends of nested objects, because those of
/// real messages are not all variants.
pub(crate) fn words(value: &Value) -> String {
    let nested = |value: &Value| match value {
        Value::Object(fields) if fields.len() != 1 => format!("({})", words(value)),
        _ => words(value),
    };
    match value {
        Value::Object(fields) => {
            let field = |(name, value): (&String, &Value)| match value {
                Value::Object(_) => format!("{name}({})", words(value)),
                _ => format!("{name} {}", words(value)),
            };
            fields.iter().map(field).collect::<Vec<_>>().join(", ")
        }
        Value::Array(items) => {
            format!("[{}]", items.iter().map(nested).collect::<Vec<_>>().join(", "))
        }
        plain => registry::compact(plain),
    }
}

fn has_huge_float(value: &Value) -> bool {
    match value {
        Value::Array(items) => items.iter().any(has_huge_float),
        Value::Object(fields) => fields.values().any(has_huge_float),
        _ => value.is_f64() && value.as_f64().is_some_and(|float| float.abs() >= 2f64.powi(63)),
    }
}

fn print_of(value: &Value) -> Fingerprint {
    let mut sorted = value.clone();
    sorted.sort_all_objects();
    fingerprint(&sorted.to_string())
}

/// Returns the path of the first field in which two values differ, with both of its values.
pub(crate) fn difference(path: &str, one: &Value, other: &Value) -> Option<String> {
    let inner = match (one, other) {
        _ if one == other => return None,
        (Value::Object(first), Value::Object(second)) => {
            let within = |key: &String| difference(&joined(path, key), &one[key], &other[key]);
            first.keys().chain(second.keys()).find_map(within)
        }
        (Value::Array(first), Value::Array(second)) if first.len() == second.len() => {
            let within = |index| difference(&joined(path, index), &one[index], &other[index]);
            (0..first.len()).find_map(within)
        }
        _ => None,
    };
    inner.or_else(|| {
        let (one, other) = (one.to_string(), other.to_string());
        // Skips what two long texts have in common, because an excerpt would show nothing else.
        let common = one.chars().zip(other.chars()).take_while(|(a, b)| a == b).count();
        let shown = |text: &str| match common.saturating_sub(60) {
            0 => excerpt(text),
            skipped => format!("…{}", excerpt(&text.chars().skip(skipped).collect::<String>())),
        };
        Some(format!(
            "`{path}` is {} after the first, and {} after the second",
            shown(&one),
            shown(&other)
        ))
    })
}

pub(crate) fn joined(path: &str, key: impl fmt::Display) -> String {
    if path.is_empty() { key.to_string() } else { format!("{path}.{key}") }
}

impl PartialEq for Json {
    fn eq(&self, other: &Json) -> bool {
        self.print == other.print
    }
}

impl Eq for Json {}

impl PartialOrd for Json {
    fn partial_cmp(&self, other: &Json) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Json {
    fn cmp(&self, other: &Json) -> Ordering {
        self.print.cmp(&other.print)
    }
}

impl Hash for Json {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.print.hash(hasher);
    }
}

impl fmt::Debug for Json {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.text)
    }
}

impl Serialize for Json {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.value().serialize(serializer)
    }
}
