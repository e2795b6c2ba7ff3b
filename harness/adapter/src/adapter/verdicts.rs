//! The request `judge`, and its answer: the adapter's invariants and goals over the states of all servers.

use base::answers::error_text;
use base::spelling::field;
use serde_json::{Value, json};

use super::input::name;
use crate::json::Json;

/// Names, sorted, each with whether it is true.
type Named = Vec<(String, bool)>;

/// Whether each of the adapter's own invariants and goals is true in a state of the cluster.
#[derive(Default, PartialEq)]
pub(crate) struct Verdicts {
    pub(crate) invariants: Named,
    pub(crate) goals: Named,
}

/// Returns the request for the `state` of each server, which is `None` while it is down.
pub(crate) fn question(states: &[Option<Json>]) -> String {
    let running = (0..)
        .zip(states)
        .filter_map(|(server, state)| Some((name(server), state.as_ref()?.value())));
    json!({"do": "judge", "states": Value::from_iter(running)}).to_string()
}

impl Verdicts {
    /// Reads an answer. An error says what is wrong with it.
    pub(crate) fn read(answer: &Value) -> Result<Verdicts, String> {
        for name in ["error", "adapter_error"] {
            if let Some(error) = field(answer, name).and_then(error_text) {
                return Err(format!(
                    "it has an `{name}` in place of `invariants` and `goals`: {error}"
                ));
            }
        }
        let verdicts =
            Verdicts { invariants: named(answer, "invariants")?, goals: named(answer, "goals")? };
        match verdicts == Verdicts::default() {
            true => Err("it has neither `invariants` nor `goals`".to_owned()),
            false => Ok(verdicts),
        }
    }

    pub(crate) fn denies(&self, name: &str) -> bool {
        self.invariants.iter().chain(&self.goals).any(|(known, is_true)| !is_true && known == name)
    }

    /// Says why this cannot follow the first answer, which has decided what is checked.
    pub(crate) fn mismatch(&self, first: &Verdicts) -> Option<String> {
        let pairs = [
            ("invariants", &self.invariants, &first.invariants),
            ("goals", &self.goals, &first.goals),
        ];
        pairs.into_iter().find_map(|(field, own, first)| {
            let names = || own.iter().chain(first).map(|(name, _)| name);
            let name = names().find(|name| names().filter(|other| other == name).count() == 1)?;
            Some(format!("`{name}` is in the `{field}` of some answers, and not of others"))
        })
    }
}

fn named(answer: &Value, name: &str) -> Result<Named, String> {
    let verdict = |(key, value): (&String, &Value)| match value {
        Value::Bool(is_true) => Ok((key.clone(), *is_true)),
        _ => Err(format!("`{key}` in `{name}` is neither true nor false")),
    };
    let mut all = match field(answer, name) {
        None | Some(Value::Null) => Vec::new(),
        Some(Value::Object(all)) => all.iter().map(verdict).collect::<Result<_, _>>()?,
        Some(_) => return Err(format!("`{name}` is not an object with a value for each name")),
    };
    all.sort();
    Ok(all)
}
