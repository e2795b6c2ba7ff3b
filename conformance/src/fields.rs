//! Compares the fields that a real server reports with those of the model. A missing field matches any value.

use serde::Serialize;
use serde_json::Value;

/// A field in which a real server differs from the model.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Difference {
    /// Name of the field; the names of nested fields are joined by dots.
    pub field: String,
    /// The value that the real server reports.
    pub seen: Value,
    /// The value in the model.
    pub model: Value,
}

/// Returns the fields of `seen` that have another value in `model`. Fields that only one side has are not compared,
/// and the name of a variant matches this variant with any content.
pub fn differences(seen: &Value, model: &Value) -> Vec<Difference> {
    let mut found = Vec::new();
    compare("", seen, model, &mut found);
    found
}

fn compare(path: &str, seen: &Value, model: &Value, found: &mut Vec<Difference>) {
    let below =
        |name: &str| if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
    match (seen, model) {
        (Value::Object(fields), Value::Object(known)) if !are_other_variants(seen, model) => {
            for (name, value) in fields {
                if let Some(expected) = known.get(name) {
                    compare(&below(name), value, expected, found);
                }
            }
        }
        (Value::Array(items), Value::Array(known)) if items.len() == known.len() => {
            for (index, (item, expected)) in items.iter().zip(known).enumerate() {
                compare(&below(&index.to_string()), item, expected, found);
            }
        }
        (Value::String(name), _) if variant(model) == Some(name) => {}
        _ if seen == model => {}
        _ => found.push(Difference {
            field: path.to_owned(),
            seen: seen.clone(),
            model: model.clone(),
        }),
    }
}

/// Returns the name of a variant with fields, whose JSON is an object with one object in it.
fn variant(value: &Value) -> Option<&String> {
    let fields = value.as_object().filter(|fields| fields.len() == 1)?;
    fields.iter().next().filter(|(_, content)| content.is_object()).map(|(name, _)| name)
}

fn are_other_variants(one: &Value, other: &Value) -> bool {
    variant(one).zip(variant(other)).is_some_and(|(one, other)| one != other)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_fields_that_both_sides_have_are_compared() {
        let model = json!({"term": 2, "vote": null, "role": {"candidate": {"votes": ["S1"]}}, "log": [{"term": 1}]});
        let differing = |seen: Value| -> Vec<String> {
            differences(&seen, &model).into_iter().map(|difference| difference.field).collect()
        };
        for same in
            [json!({}), json!({"own": 1, "term": 2}), json!({"role": "candidate", "log": [{}]})]
        {
            assert_eq!(differing(same), [""; 0]);
        }
        assert_eq!(
            differing(json!({"term": 3, "vote": "S2", "role": "leader"})),
            ["term", "vote", "role"]
        );
        assert_eq!(differing(json!({"role": {"leader": {}}, "log": []})), ["role", "log"]);
        assert_eq!(differing(json!({"log": [{"term": 2}]})), ["log.0.term"]);
    }
}
