//! Stores in which each put names the version that it replaces, as in newer courses on distributed systems. The
//! put succeeds only if the key has this version, and then increases it by 1. A missing key has version 0.
//!
//! Such a key is checked as a register that holds pairs `[value version]`, and each put as a compare-and-set. A put
//! does not name the value that it replaces, but a key has each version only once, so the recording shows this value.

use rustc_hash::FxHashMap;

use super::request::Request;
use history::{Function, History, Key, Outcome, Value};

/// How certain it is that a key had a value in some version, the most certain first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Certainty {
    Acknowledged,
    Read,
    /// The put of the value has an unknown outcome.
    Possible,
}

/// Converts the gets and puts of `history` to operations on pairs. `requests` has the request of each operation.
pub(super) fn convert(requests: &[Request], history: &mut History) {
    let next = |request: &Request| request.version.unwrap_or(0).saturating_add(1);
    let mut values: FxHashMap<(Option<Key>, u64), (Certainty, Value)> = FxHashMap::default();
    for (request, operation) in requests.iter().zip(&history.operations) {
        let (version, known) = match (operation.function, operation.outcome) {
            (Function::Write, Outcome::Ok { .. }) => {
                (next(request), (Certainty::Acknowledged, operation.argument))
            }
            (Function::Write, Outcome::Pending) => {
                (next(request), (Certainty::Possible, operation.argument))
            }
            (Function::Read, Outcome::Ok { .. }) => {
                (request.result_version, (Certainty::Read, operation.result))
            }
            _ => continue,
        };
        let best = values.entry((operation.key, version)).or_insert(known);
        *best = known.min(*best);
    }
    let names = &mut history.names;
    for (request, operation) in requests.iter().zip(&mut history.operations) {
        let mut pair = |value: Value, version: u64| {
            Value::List(names.intern_list(&[value, Value::Int(version.cast_signed())]))
        };
        let known = |version: u64| values.get(&(operation.key, version)).copied();
        if operation.function == Function::Write {
            let expected = match request.version.unwrap_or(0) {
                0 => Value::Nil,
                version => pair(known(version).map_or(Value::Nil, |(_, value)| value), version),
            };
            // If nobody has seen the value of a version, any of the puts with an unknown outcome may have written
            // it. They all get one value, so that the next put can follow each of them.
            let new = match (known(next(request)), operation.outcome) {
                (Some((Certainty::Possible, value)), Outcome::Pending) => value,
                _ => operation.argument,
            };
            let new = pair(new, next(request));
            operation.function = Function::Cas;
            operation.argument = Value::List(names.intern_list(&[expected, new]));
            if operation.is_ok() {
                operation.result = Value::Nil;
            }
        } else if operation.is_ok() && operation.result != Value::Nil {
            operation.result = pair(operation.result, request.result_version);
        }
    }
}
