//! Compares the fields that a real server reports with those of the model. A missing field matches any value.

use serde::Serialize;
use serde_json::Value;

use crate::spelling::is_same;

/// A field in which a real server differs from the model.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Difference {
    /// Name of the field; the names of nested fields are joined by dots.
    pub field: String,
    /// The value that the real server reports.
    pub seen: Value,
    /// The value in the model.
    pub model: Value,
}

/// Result of [`compare`]. Names of nested fields are joined by dots.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Comparison {
    /// Fields that have another value in the model.
    pub differences: Vec<Difference>,
    /// Names of the fields that have the same value in the model.
    pub equal: Vec<String>,
    /// Names of the fields that only the model has.
    pub left_out: Vec<String>,
    /// Names of the fields that only the real server has.
    pub unknown: Vec<String>,
}

/// Returns the fields of `seen` that have another value in `model`; see [`compare`].
pub fn differences(seen: &Value, model: &Value) -> Vec<Difference> {
    compare(seen, model).differences
}

/// Compares the fields that both values have, in any spelling. The name of a variant matches this variant with any
/// content. As some languages write them so, `null` matches an empty list, and `1.0` matches `1`.
pub fn compare(seen: &Value, model: &Value) -> Comparison {
    let mut comparison = Comparison::default();
    comparison.add("", seen, model);
    comparison
}

impl Comparison {
    fn add(&mut self, path: &str, seen: &Value, model: &Value) {
        let below =
            |name: &str| if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
        let is_equal = match (seen, model) {
            (Value::Object(fields), Value::Object(known)) if !are_other_variants(seen, model) => {
                for (name, value) in fields {
                    let respelled = || {
                        known.iter().find(|(own, _)| means(name, own) && !fields.contains_key(*own))
                    };
                    match known.get_key_value(name).or_else(respelled) {
                        Some((own, expected)) => self.add(&below(own), value, expected),
                        None => self.unknown.push(below(name)),
                    }
                }
                let missing = known.keys().filter(|own| {
                    !fields.contains_key(*own) && !fields.keys().any(|name| means(name, own))
                });
                return self.left_out.extend(missing.map(|name| below(name)));
            }
            (Value::Array(items), Value::Array(known)) if items.len() == known.len() => {
                for (index, (item, expected)) in items.iter().zip(known).enumerate() {
                    self.add(&below(&index.to_string()), item, expected);
                }
                true
            }
            (Value::String(name), Value::Object(_)) if variant(model) == Some(name) => {
                self.left_out.push(below(name));
                true
            }
            (Value::Object(_), Value::String(name)) => variant(seen) == Some(name),
            (Value::Null, Value::Array(known)) => known.is_empty(),
            (Value::Number(one), Value::Number(other)) if one.is_f64() => {
                one.as_f64() == other.as_f64()
            }
            _ => seen == model,
        };
        let field = path.to_owned();
        match is_equal {
            true => self.equal.push(field),
            false => self.differences.push(Difference {
                field,
                seen: seen.clone(),
                model: model.clone(),
            }),
        }
    }
}

/// Whether a server's name for a field stands for this name in the model.
fn means(name: &str, own: &str) -> bool {
    const SHORT: [(&str, &str); 2] = [("term", "current_term"), ("commit", "commit_index")];
    is_same(name, own) || SHORT.iter().any(|(short, long)| own == *long && is_same(name, short))
}

/// Returns the name of a variant with content, whose JSON is an object with one field.
fn variant(value: &Value) -> Option<&String> {
    value.as_object().filter(|fields| fields.len() == 1)?.keys().next()
}

fn are_other_variants(one: &Value, other: &Value) -> bool {
    variant(one).zip(variant(other)).is_some_and(|(one, other)| !is_same(one, other))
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

    #[test]
    fn values_match_however_a_language_writes_them() {
        let model =
            json!({"term": 2, "log": [], "role": "follower", "phase": {"voted": 1}, "applied": 0});
        let seen =
            json!({"term": 2.0, "log": null, "role": {"follower": {}}, "phase": "voted", "own": 1});
        let found = compare(&seen, &model);
        assert_eq!(found.differences, []);
        assert_eq!(found.equal, ["term", "log", "role", "phase"]);
        assert_eq!(found.left_out, ["phase.voted", "applied"]);
        assert_eq!(found.unknown, ["own"]);
        let other = json!({"term": 2.5, "role": {"leader": {}}, "phase": {"aborted": 1}});
        assert_eq!(differences(&other, &model).len(), 3);
    }
}
