//! Explains contradictions between reads of a text to which clients append.

use history::{Function, Operation, Outcome, Value};

use super::{Contradiction, label};

/// Explains the contradiction between reads of a text. `None` if no operation appends to this key.
pub(super) fn sentences(
    contradiction: &Contradiction<'_>,
    precedes: &impl Fn(&Operation, &Operation) -> bool,
) -> Option<Vec<String>> {
    let Contradiction { history, operations, .. } = *contradiction;
    let key = operations.first()?.key;
    let appends = |other: &Operation| other.key == key && other.function == Function::Append;
    if !history.operations.iter().any(appends) {
        return None;
    }
    let read = |index: usize| match (operations[index].function, operations[index].result) {
        (Function::Read, Value::Text(text)) => Some(history.names.text(text)),
        _ => None,
    };
    let all = 0..operations.len();
    let pairs = all.clone().flat_map(|one| all.clone().map(move |other| (one, other)));
    let read_pairs = pairs.filter_map(|(a, b)| Some((a, b, read(a)?, read(b)?)));
    for (a, b, one, other) in read_pairs {
        let (first, second) = (label(a), label(b));
        let is_shorter = other.len() < one.len() && one.starts_with(other);
        if is_shorter
            && precedes(operations[a], operations[b])
            && is_written_once(contradiction, other)
        {
            return Some(vec![format!(
                "{second} was called after {first} had returned, and read only the beginning of \
                 what {first} had read. Appending only makes a text longer, and no other write \
                 replaced the text."
            )]);
        }
        let shared = one.bytes().zip(other.bytes()).take_while(|(x, y)| x == y).count();
        let forks = a < b && shared < one.len().min(other.len());
        if forks && one.get(..shared).is_some_and(|shared| is_written_once(contradiction, shared)) {
            return Some(vec![format!(
                "{first} and {second} read texts with the same beginning that continue differently. The \
                 beginning was written only once, and appending only adds to its end, so at most one of the \
                 texts can have existed."
            )]);
        }
    }
    let what = if operations.len() == 1 { "what it read" } else { "all of them" };
    Some(vec![format!("No order of the writes and appends explains {what}.")])
}

/// Whether the text begins with the value of exactly one write. All texts with this beginning then come from
/// that write, extended by appends.
fn is_written_once(contradiction: &Contradiction<'_>, text: &str) -> bool {
    let history = contradiction.history;
    let key = contradiction.operations[0].key;
    let is_write = |other: &&Operation| {
        let is_done = !matches!(other.outcome, Outcome::Failed { .. });
        other.key == key && other.function == Function::Write && is_done
    };
    let begins = |other: &&Operation| match other.argument {
        Value::Text(written) => text.starts_with(history.names.text(written)),
        _ => false,
    };
    history.operations.iter().filter(is_write).filter(begins).count() == 1
}
