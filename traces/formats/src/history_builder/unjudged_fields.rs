//! Finds arguments and results that no object checks, such as the previous value that a write has returned. Without
//! a warning, users would believe that the verdict covers them.

use std::sync::Arc;

use super::arguments_and_results::has_no_argument;
use history::ignored::UNSTATED;
use history::unjudged_answers::{is_of_lock, unjudged_answer};
use history::{Function, History, Operation, Value, short};

const NAME_OF_LOCK: &str = "the value of an operation on a lock is not judged, so all of them count as \
                            operations on one lock; if the value names the lock, move it to the field `key`";

const OF_ARGUMENT: &str =
    "the argument of a read, a deletion or a removal from a queue is not judged";

/// Number of errors that are named. Errors can contain keys, so that each may differ from all others.
const MOST_ERRORS: usize = 10;

/// Adds a notice for each kind of field that is not checked, and for each error whose outcome was assumed.
pub(crate) fn add_notices(history: &mut History) {
    let ignored = Arc::clone(&history.ignored);
    for place in 0..history.operations.len() {
        let operation = &history.operations[place];
        let of_argument = match has_unjudged_argument(operation) {
            true if !is_of_lock(operation.function) => Some(OF_ARGUMENT),
            true if operation.key.is_none() => Some(NAME_OF_LOCK),
            _ => None,
        };
        let of_result = unjudged_answer(operation, history);
        for message in of_argument.into_iter().chain(of_result) {
            history.notice(place, message);
        }
    }
    let mut named = Vec::new();
    for (place, error) in ignored.errors.cells().filter(|_| ignored.are_outcomes_assumed) {
        if named.len() < MOST_ERRORS && !named.contains(&error) {
            named.push(error);
        }
        let subject = match error {
            UNSTATED => "a cas that shows no outcome".to_owned(),
            _ if named.contains(&error) => {
                format!("an operation with the answer `{}`", short(error))
            }
            _ => "an operation with a further error".to_owned(),
        };
        history.notice(place, &format!("{subject} counts as pending"));
    }
}

/// Whether an operation has an argument that no built-in object takes.
#[inline]
pub(super) fn has_unjudged_argument(operation: &Operation) -> bool {
    let Operation { function, argument, result, .. } = *operation;
    // Knossos copies the result of a read into its call.
    let is_of_read = || has_no_argument(function) && operation.is_ok() && argument != result;
    argument != Value::Nil && (is_of_lock(function) || function == Function::Delete || is_of_read())
}
