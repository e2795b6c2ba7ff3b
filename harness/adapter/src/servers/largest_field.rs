//! Finds the field that multiplies the states of a server most, for a search that does not end.

use std::collections::{BTreeMap, BTreeSet};

use base::line_process::excerpt;
use serde::Serialize;
use serde_json::Value;

use super::Servers;
use super::node::Status;
use crate::json::joined;
use crate::threads::lock;

/// Number of states of each server whose fields are compared.
const MOST_STATES: usize = 2000;

/// The field of a server's `state` or `dump` that has the most different values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct LargestField {
    /// Path of the field, such as `dump.metrics.sent`.
    pub name: String,
    /// Number of its values in a sample of the states of one server.
    pub values: usize,
    /// Some of the values.
    pub examples: Vec<String>,
}

/// For each field, the values that it has had.
type Values = BTreeMap<String, BTreeSet<String>>;

impl Servers {
    pub(crate) fn largest_field(&self) -> Option<LargestField> {
        let mut nodes: Vec<_> = lock(&self.known).nodes.values().cloned().collect();
        nodes.retain(|node| node.status == Status::Running);
        nodes.sort_by_key(|node| node.print);
        let of_server = |server| {
            let mut values = Values::new();
            for node in nodes.iter().filter(|node| node.server == server).take(MOST_STATES) {
                collect("state", &node.shown.state, &mut values);
                collect("dump", &node.dump.value(), &mut values);
            }
            values
        };
        let (name, values) =
            (0..self.count).flat_map(of_server).max_by_key(|(_, values)| values.len())?;
        let examples = values.iter().take(3).map(|value| excerpt(value)).collect();
        (values.len() > 1).then_some(LargestField { name, values: values.len(), examples })
    }
}

/// Adds all numbers and words within a value, each under its path.
fn collect(path: &str, value: &Value, values: &mut Values) {
    match value {
        Value::Object(fields) => {
            fields.iter().for_each(|(name, field)| collect(&joined(path, name), field, values));
        }
        Value::Array(items) => {
            collect(&joined(path, "length"), &items.len().into(), values);
            (0..items.len()).for_each(|index| collect(&joined(path, index), &items[index], values));
        }
        Value::String(text) if text.contains([':', '=', ',']) => {
            collect_in_text(path, text, values)
        }
        other => drop(values.entry(path.to_owned()).or_default().insert(registry::compact(other))),
    }
}

/// Adds the words of a text as Rust's `Debug`, Python's `repr` or Go's `%+v` write it, each under the last name before
/// it. A name is a word before `:` or `=`.
fn collect_in_text(path: &str, text: &str, values: &mut Values) {
    let is_separator = |c: char| !c.is_alphanumeric() && !"_.-'\"".contains(c);
    let (mut field, mut position) = (path.to_owned(), 0);
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator).trim_matches(['\'', '"']);
        if piece.ends_with([':', '=']) && word.starts_with(|c: char| c.is_alphabetic() || c == '_')
        {
            (field, position) = (joined(path, word), 0);
        } else if !word.is_empty() {
            let name = if position == 0 { field.clone() } else { joined(&field, position) };
            values.entry(name).or_default().insert(word.to_owned());
            position += 1;
        }
    }
}
