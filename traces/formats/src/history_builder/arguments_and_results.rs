//! Rules for the arguments and results of the functions that clients call, such as `read`: which functions
//! have an argument or a result, and which results mean that the system refused the operation. This module
//! checks only the form of a result. The crate `consistency` decides whether a result is correct.

use crate::error::Problem;
use history::{Function, Names, Operation, Outcome, Value, short};

/// Whether the value that is recorded at the return of this function is always the result, as for a read. For
/// other functions, the value can also be a copy of the argument.
pub(crate) fn returns_observation(function: Function) -> bool {
    has_no_argument(function) || matches!(function, Function::Contains | Function::Other(_))
}

/// Whether the function has a result and no argument.
pub(crate) fn has_no_argument(function: Function) -> bool {
    use Function::{DeleteMin, Dequeue, Drain, Pop, Read};
    matches!(function, Read | Dequeue | Pop | DeleteMin | Drain)
}

/// Whether the function needs an argument. The argument of a compare-and-set is checked elsewhere, for all
/// formats at once.
pub(crate) fn needs_argument(function: Function) -> bool {
    use Function::{Add, Append, Contains, Enqueue, Insert, Push, Remove, Write};
    matches!(function, Write | Append | Add | Remove | Contains | Enqueue | Push | Insert)
}

/// Whether the function usually returns only a confirmation. The result `false` then means that the system
/// refused the operation.
fn returns_only_success(function: Function) -> bool {
    use Function::{Acquire, Append, Cas, Delete, Enqueue, Insert, Push, Release, Write};
    matches!(function, Write | Cas | Append | Delete | Enqueue | Push | Insert | Acquire | Release)
}

/// Parts of error texts which say that a compare-and-set found another value than the expected one. All other
/// errors, for example a lost connection, do not show what value the key had.
const MISMATCH: [&str; 9] = [
    "did-not-succeed",
    "mismatch",
    "condition",
    "not-equal",
    "not equal",
    "cas-failed",
    "cas failed",
    "compare failed",
    "wrong value",
];

/// Error texts that mean "no error", from writers that have an error field in every line.
const NO_ERROR: [&str; 5] = ["", "false", "[]", "{}", "()"];

/// Whether the text of a field `error` tells of one.
pub(crate) fn is_error(text: &str) -> bool {
    !NO_ERROR.contains(&text.trim())
}

/// Marks a failed operation as refused, by storing the error as its result. A refused operation says nothing
/// about the value of the object. A compare-and-set is not marked if the error says that it found another
/// value than the expected one, because this does say something about the value.
pub(crate) fn store_refusal(operation: &mut Operation, error: &str, names: &mut Names) {
    if !is_error(error) {
        return;
    }
    let lower = error.to_lowercase();
    let is_about_value =
        operation.function == Function::Cas && MISMATCH.iter().any(|word| lower.contains(word));
    if !is_about_value {
        operation.result = names.intern_refusal(error);
    }
}

/// Whether some systems return the previous value of the key from this function. The result `false` can then
/// be that value, and need not mean that the operation was refused.
fn may_return_value(function: Function) -> bool {
    matches!(function, Function::Write | Function::Delete)
}

/// Interprets the result of an operation that returned. If a function that only confirms success returned
/// `false`, the system refused the operation. The operation then counts as failed, even if its line has the
/// type `ok`. But if `false` can also be the previous value of the key, it stays as an answer that is not judged.
pub(crate) fn interpret_result(operation: &mut Operation, names: &Names) -> Result<(), Problem> {
    let pair = names.pair(operation.argument);
    let of_pair = |value| pair.is_some_and(|(from, to)| value == from || value == to);
    let is_repeated = operation.result == operation.argument;
    let wrong = |expected| {
        let found = short(&names.show(operation.result).to_string());
        Err(Problem::Wrong { field: "result", expected, found })
    };
    match (operation.outcome, operation.function, operation.result) {
        (Outcome::Ok { at }, function, Value::Bool(false))
            if returns_only_success(function) && !may_return_value(function) && !is_repeated =>
        {
            operation.outcome = Outcome::Failed { at };
            operation.result = Value::Nil;
        }
        (Outcome::Ok { .. }, Function::Cas, result) => {
            let is_success = matches!(result, Value::Nil | Value::Bool(true));
            if !is_success && !is_repeated && !of_pair(result) {
                return wrong("true or false for a cas of the type `ok`");
            }
            operation.result = Value::Nil;
        }
        // The result 0 is an error because it is ambiguous: some systems return 0 for false and 1 for true,
        // and others return the number of the lock's token, which can be 0.
        (Outcome::Ok { .. }, Function::Acquire | Function::Release, Value::Int(0)) => {
            return wrong("true or false for a lock");
        }
        // Removes the result `false` of a failed compare-and-set. Here `false` only says that the operation
        // failed, and not which value it found.
        (Outcome::Failed { .. }, Function::Cas, Value::Bool(false))
            if !pair.is_some_and(|(from, _)| matches!(from, Value::Bool(_))) =>
        {
            operation.result = Value::Nil;
        }
        _ => {}
    }
    Ok(())
}
