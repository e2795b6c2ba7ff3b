//! Finds results that no built-in object checks, such as the previous value that a write has returned.

use crate::{Function, History, Names, Operation, Outcome, Value};

const OF_WRITE: &str = "answers of `put` are not judged; if they are the previous value, use --put-returns old, \
                        or call the function `getset`";

/// Warning about an answer of a lock that says more than whether the call succeeded.
pub const OF_LOCK: &str = "answers of a lock are not judged, except for whether the call succeeded";

/// Whether the function acquires or releases a lock.
pub fn is_of_lock(function: Function) -> bool {
    matches!(function, Function::Acquire | Function::Release)
}

/// Returns the notice for an operation whose answer no built-in object checks.
#[inline]
pub fn unjudged_answer(operation: &Operation, history: &History) -> Option<&'static str> {
    let message = match operation.function {
        Function::Write if !history.ignored.are_puts_explained => OF_WRITE,
        Function::Delete => {
            "answers of `delete` are not judged, unless they say whether the key existed"
        }
        // A number is the index in a log, which is checked.
        Function::Append if !matches!(operation.result, Value::Int(_)) => {
            "answers of `append` are not judged"
        }
        Function::Enqueue | Function::Push | Function::Insert => {
            "answers of operations that put an element are not judged"
        }
        function if is_of_lock(function) => OF_LOCK,
        _ => return None,
    };
    has_answer(operation, &history.names).then_some(message)
}

/// Whether the result of an operation says more than that the operation succeeded.
fn has_answer(operation: &Operation, names: &Names) -> bool {
    match operation.result {
        Value::Nil => false,
        result if result == operation.argument => false,
        _ if !matches!(operation.outcome, Outcome::Ok { .. }) => false,
        Value::Bool(false) => true,
        Value::Bool(true) if operation.function == Function::Delete => true,
        // In a register for truth values, `true` can be the previous value.
        Value::Bool(true) => matches!(operation.argument, Value::Bool(_)),
        Value::Text(text) => !names.text(text).trim_start_matches(':').eq_ignore_ascii_case("ok"),
        result => names.previous(result).is_none(),
    }
}
