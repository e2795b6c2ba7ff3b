//! JSON values that can be parts of a state: cheap to copy and to compare, whatever the order of their keys.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use base::line_process::excerpt;
use base::spelling::is_same;
use checker::fingerprint::{Fingerprint, fingerprint};
use rustc_hash::FxHashMap;
use serde::{Serialize, Serializer};
use serde_json::Value;

const UNNAMED: &str = "(unnamed)";

/// A JSON value that is identified by its fingerprint.
#[derive(Clone)]
pub(crate) struct Json {
    print: Fingerprint,
    /// The value as the adapter wrote it. Parsing and writing it again could round a number.
    text: Arc<Text>,
}

/// The text of a JSON value, and the name of its variant.
struct Text {
    whole: Box<str>,
    kind: String,
}

impl Json {
    /// Reads a value. An error says what is wrong with it.
    fn parse(text: &str) -> Result<Json, String> {
        let value = text.parse::<Value>().map_err(|error| error.to_string())?;
        // The parser rounds such a number to a float, so that different states would be equal.
        let mut numbers = text.split(|c: char| !c.is_ascii_digit());
        if has_huge_float(&value) && numbers.any(|digits| digits.len() >= 19) {
            return Err("a whole number needs more than 64 bits; write it as a text".to_owned());
        }
        let text = Text { whole: text.into(), kind: kind_of(&value) };
        Ok(Json { print: print_of(&value), text: Arc::new(text) })
    }

    /// Keeps a value without reading it. It has no kind, and equals only such a value with the same text.
    pub(crate) fn verbatim(text: &str) -> Json {
        Json {
            print: fingerprint(text),
            text: Arc::new(Text { whole: text.into(), kind: String::new() }),
        }
    }

    pub(crate) fn of(value: &Value) -> Json {
        let text = Text { whole: value.to_string().into(), kind: kind_of(value) };
        Json { print: print_of(value), text: Arc::new(text) }
    }

    /// Makes the value differ from one with the same fields in another order. It keeps its place among all others.
    pub(crate) fn count_key_order(&mut self) {
        self.print ^= fingerprint(self.text()) >> 40;
    }

    pub(crate) fn text(&self) -> &str {
        &self.text.whole
    }

    pub(crate) fn value(&self) -> Value {
        self.text().parse().unwrap_or_default()
    }

    /// Returns the value in few characters.
    pub(crate) fn label(&self) -> String {
        excerpt(&words(&self.value()))
    }

    /// Describes a message or a timer, with its kind in front.
    pub(crate) fn title(&self) -> String {
        let mut value = self.value();
        let tag = tag_of(&value).map(|(name, _)| name.clone());
        let Some((fields, tag)) = value.as_object_mut().zip(tag) else { return self.label() };
        fields.shift_remove(&tag);
        match fields.is_empty() {
            true => self.kind().to_owned(),
            false => excerpt(&format!("{}({})", self.kind(), words(&value))),
        }
    }

    /// Returns a name that the messages or timers of one variant share.
    pub(crate) fn kind(&self) -> &str {
        &self.text.kind
    }
}

/// Parses values, and remembers the recent ones, because servers repeat themselves.
#[derive(Default)]
pub(crate) struct Parser {
    known: FxHashMap<Box<str>, Json>,
    bytes: usize,
}

impl Parser {
    /// Size at which the cache is emptied, so that long runs with ever new values use bounded memory.
    const MOST_BYTES: usize = 1 << 20;

    pub(crate) fn parse(&mut self, text: &str) -> Result<Json, String> {
        if let Some(known) = self.known.get(text) {
            return Ok(known.clone());
        }
        if self.bytes > Parser::MOST_BYTES {
            *self = Parser::default();
        }
        self.bytes += text.len();
        Ok(self.known.entry(text.into()).or_insert(Json::parse(text)?).clone())
    }
}

/// Finds the field that names the type of an object.
fn tag_of(value: &Value) -> Option<(&String, &Value)> {
    let fields = value.as_object()?;
    ["type", "kind", "msg_type", "message_type"].iter().find_map(|tag| {
        fields
            .iter()
            .find(|(name, value)| is_same(name, tag) && (value.is_string() || value.is_number()))
    })
}

fn kind_of(value: &Value) -> String {
    match (tag_of(value), value) {
        (Some((_, Value::String(name))), _) | (None, Value::String(name)) => excerpt(name),
        (Some((tag, number)), _) => format!("{tag} {number}"),
        (None, Value::Object(fields)) => {
            let mut names: Vec<_> = fields.keys().map(String::as_str).collect();
            names.sort_unstable();
            excerpt(&names.join("/"))
        }
        (None, Value::Array(items)) => items.first().map_or(UNNAMED.to_owned(), kind_of),
        _ => UNNAMED.to_owned(),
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
    match value {
        // A sum does not depend on the order of the keys.
        Value::Object(fields) => fields
            .iter()
            .fold(0, |sum, (name, value)| sum.wrapping_add(fingerprint(&(name, print_of(value))))),
        Value::Array(items) => {
            items.iter().fold(1, |print, item| fingerprint(&(print, print_of(item))))
        }
        // The hash of a number does not tell -1 from 2⁶⁴ - 1, or an integer from a float with the same bits.
        plain => fingerprint(&(plain.is_u64(), plain.is_f64(), plain)),
    }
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
        formatter.write_str(self.text())
    }
}

impl Serialize for Json {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.value().serialize(serializer)
    }
}
