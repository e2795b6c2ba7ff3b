//! A counter to which numbers are added or subtracted. Operations without a number add or subtract 1.

use history::{Function, History, Value};
use linearize::Object;

use crate::judge::{
    Misuse, Recorded, StateWords, Translated, has_failed, has_found_nothing, has_result, key,
    operations,
};

/// The object: one counter for each key.
#[derive(Clone, Copy, Debug)]
pub struct Counter {
    initial: i64,
}

/// An operation on the counter of one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    key: u32,
    /// The number that is added: negative for a decrement, and 0 for a read.
    add: i64,
    is_read: bool,
    /// The count after the operation, or `None` if the operation did not return it.
    result: Option<i64>,
}

impl Object for Counter {
    type State = i64;
    type Operation = Call;

    fn initial(&self) -> i64 {
        self.initial
    }

    fn step(&self, state: &i64, call: &Call) -> Option<i64> {
        let next = state.checked_add(call.add)?;
        call.result.is_none_or(|result| result == next).then_some(next)
    }

    fn is_read_only(&self, call: &Call) -> bool {
        call.is_read
    }

    fn key(&self, call: &Call) -> Option<u32> {
        Some(call.key)
    }

    fn initial_count(&self) -> Option<i64> {
        Some(self.initial)
    }

    fn addition(&self, call: &Call) -> Option<(i64, Option<i64>)> {
        Some((call.add, call.result))
    }

    fn without_result(&self, call: &Call) -> Option<Call> {
        (!call.is_read).then_some(Call { result: None, ..*call })
    }
}

impl Recorded for Counter {
    const NAME: &'static str = "counter";
    const SUMMARY: &'static str =
        "a number, which can be read, increased and decreased; an initial value of nil counts as 0";
    const FUNCTIONS: &'static [Function] =
        &[Function::Read, Function::Add, Function::Increment, Function::Decrement];

    fn describe_state(state: &i64, _: &StateWords<'_>) -> Option<String> {
        Some(state.to_string())
    }

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        let number = |value: Value, absent: i64| match value {
            Value::Int(number) => Ok(number),
            Value::Nil => Ok(absent),
            other => Err(format!(
                "a counter holds integers below 2^63, not {}",
                history.names.show(other)
            )),
        };
        let initial = number(history.conventions.initial, 0)
            .map_err(|problem| Misuse { operation: None, problem })?;
        let (entries, places) = operations(history, Self::FUNCTIONS, |operation| {
            if has_failed(operation) {
                return Ok(None);
            }
            let is_read = operation.function == Function::Read;
            let add = match operation.function {
                Function::Read => 0,
                Function::Increment | Function::Add => number(operation.argument, 1)?,
                _ => number(operation.argument, 1)?
                    .checked_neg()
                    .ok_or("subtracting this number exceeds the 64-bit range")?,
            };
            let has_number = has_result(operation) && operation.result != Value::Nil
                || is_read && has_found_nothing(history, operation);
            let result = has_number.then(|| number(operation.result, 0)).transpose()?;
            Ok(Some(Call { key: key(operation), add, is_read, result }))
        })?;
        Ok(Translated { object: Counter { initial }, entries, places })
    }
}
