//! Finds violations in the values that only one operation can have written, whatever happened to the other
//! values.
//!
//! A value is *ambiguous* if several operations may have written it. Take any order that explains the
//! history, and replace every ambiguous value by a value that nobody reads. Leave out the reads of ambiguous
//! values, and turn a compare-and-set from such a value into a write. The rest is still an order that a
//! register allows, because every other read follows the same write as before. Therefore, if the rest has no
//! order, the history has none either. The rest is checked by [sorting](super::distinct_values).

use super::{Effect, Operation, Register, distinct_values};
use crate::common::outcome::Outcome;

/// Returns a violation that the unambiguous values show by themselves, if there is one.
pub(crate) fn refute(register: &Register) -> Option<Outcome> {
    let is_ambiguous = ambiguous(register);
    if !is_ambiguous.contains(&true) {
        return None;
    }
    let unread = register.values;
    let known = |value: u32| if is_ambiguous[value as usize] { unread } else { value };
    let weakened = |operation: &Operation| {
        let effect = match operation.effect {
            Effect::Read(value) if known(value) == unread => return None,
            Effect::Cas(from, to) if known(from) == unread => Effect::Write(known(to)),
            Effect::Cas(from, to) => Effect::Cas(from, known(to)),
            Effect::Write(value) => Effect::Write(known(value)),
            Effect::Append(_) => Effect::Write(unread),
            Effect::Differs(_) => return None,
            read @ Effect::Read(_) => read,
        };
        Some(Operation { effect, ..*operation })
    };
    let operations = register.operations.iter().filter_map(weakened).collect();
    let (initial, values) = (register.initial, register.values + 1);
    let outcome =
        distinct_values::decide(&Register { operations, initial, values, additions: Vec::new() })?;
    matches!(outcome, Outcome::Violation(_)).then_some(outcome)
}

/// For each value, whether several operations may have written it. The initial value counts as written once.
fn ambiguous(register: &Register) -> Vec<bool> {
    let mut writers = vec![0_u32; register.values as usize];
    writers[register.initial as usize] = 1;
    for &(_, value) in register.additions.iter().flatten() {
        writers[value as usize] = 2;
    }
    for operation in &register.operations {
        if let Some(value) = operation.effect.written() {
            writers[value as usize] += 1;
        }
    }
    writers.iter().map(|&writers| writers > 1).collect()
}
