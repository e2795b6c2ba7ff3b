//! Finds arguments and results that no object judges, such as the previous value that a write has returned. Without
//! a warning, users would believe that the verdict covers them.

use super::lock_answers::{OF_LOCK, is_of_lock};
use crate::{Function, History, Names, Operation, Outcome, Value};

const OF_WRITE: &str = "answers of `put` are not judged; if they are the previous value, use --put-returns old, \
                        or call the function `getset`";

const NAME_OF_LOCK: &str = "the value of an operation on a lock is not judged, so all of them count as \
                            operations on one lock; if the value names the lock, move it to the field `key`";

/// Adds a notice for each kind of field that is not judged. Says nothing about the answers of writes if
/// `are_writes_explained`, which means that the user has stated their meaning.
pub(crate) fn add_notices(history: &mut History, are_writes_explained: bool) {
    let mut annotations = std::mem::take(&mut history.annotations);
    for (place, operation) in history.operations.iter().enumerate() {
        let is_of_lock = is_of_lock(operation.function);
        let of_argument =
            (is_of_lock && operation.argument != Value::Nil && operation.key.is_none())
                .then_some(NAME_OF_LOCK);
        let of_result = match operation.function {
            _ if !has_answer(operation, &history.names) => None,
            Function::Write => (!are_writes_explained).then_some(OF_WRITE),
            Function::Delete => Some("answers of `delete` are not judged"),
            // A number is the index in a log, which is judged.
            Function::Append if !matches!(operation.result, Value::Int(_)) => {
                Some("answers of `append` are not judged")
            }
            Function::Enqueue | Function::Push | Function::Insert => {
                Some("answers of operations that put an element are not judged")
            }
            _ => is_of_lock.then_some(OF_LOCK),
        };
        for message in of_argument.into_iter().chain(of_result) {
            annotations.notice(message, history.file_of(place).unwrap_or_default(), operation.line);
        }
    }
    history.annotations = annotations;
}

/// Whether the result of an operation says more than that the operation succeeded.
fn has_answer(operation: &Operation, names: &Names) -> bool {
    match operation.result {
        Value::Nil => false,
        result if result == operation.argument => false,
        _ if !matches!(operation.outcome, Outcome::Ok { .. }) => false,
        // In a register for truth values, `true` can be the previous value.
        Value::Bool(_) => matches!(operation.argument, Value::Bool(_)),
        Value::Text(text) => !names.text(text).trim_start_matches(':').eq_ignore_ascii_case("ok"),
        result => names.previous(result).is_none(),
    }
}
