//! An append-only log: clients append single entries, and read all entries together.

use history::{Function, History, Value};
use linearize::{Edit, Object};

use crate::judge::{
    Misuse, Numbers, Recorded, StateWords, Translated, has_failed, has_found_nothing, has_result,
    key, operations,
};

/// The object: one log for each key.
#[derive(Clone, Copy, Debug)]
pub struct Log;

/// An operation on the log of one key. Numbers represent the entries.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    key: u32,
    action: Action,
}

/// A function with its argument and result.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Action {
    /// Appends an entry. The second field is the index of the entry, from 0, if it was returned.
    Append(u32, Option<i64>),
    /// Returns all entries. `None` if the result is unknown.
    Read(Option<Vec<u32>>),
}

impl Object for Log {
    type State = Vec<u32>;
    type Operation = Call;

    fn initial(&self) -> Vec<u32> {
        Vec::new()
    }

    fn step(&self, state: &Vec<u32>, call: &Call) -> Option<Vec<u32>> {
        let mut next = state.clone();
        self.apply(&mut next, call).then_some(next)
    }

    fn apply(&self, state: &mut Vec<u32>, call: &Call) -> bool {
        match &call.action {
            Action::Append(entry, index) => {
                state.push(*entry);
                index.is_none_or(|index| usize::try_from(index) == Ok(state.len() - 1))
            }
            Action::Read(entries) => entries.as_ref().is_none_or(|entries| entries == state),
        }
    }

    fn is_read_only(&self, call: &Call) -> bool {
        matches!(call.action, Action::Read(_))
    }

    fn key(&self, call: &Call) -> Option<u32> {
        Some(call.key)
    }

    fn without_result(&self, call: &Call) -> Option<Call> {
        match call.action {
            Action::Append(entry, _) => Some(Call { action: Action::Append(entry, None), ..*call }),
            Action::Read(_) => None,
        }
    }

    fn initial_words(&self) -> Option<&[u32]> {
        Some(&[])
    }

    fn edit<'a>(&'a self, call: &'a Call) -> Option<Edit<'a>> {
        Some(match &call.action {
            Action::Append(entry, None) => Edit::Append(*entry, None),
            Action::Append(entry, Some(index)) => {
                Edit::Append(*entry, Some(u32::try_from(*index).ok()?))
            }
            Action::Read(None) => Edit::Nothing,
            Action::Read(Some(entries)) => Edit::Read(entries),
        })
    }
}

impl Recorded for Log {
    const NAME: &'static str = "log";
    const SUMMARY: &'static str =
        "entries, which can be appended and read all together; appending may return the index";
    const FUNCTIONS: &'static [Function] = &[Function::Append, Function::Read];

    fn describe_state(state: &Vec<u32>, words: &StateWords<'_>) -> Option<String> {
        Some(words.list(state.iter(), state.len(), |entry| words.value(*entry)))
    }

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        Self::translate_with(history, &mut Numbers::default())
    }

    fn translate_with(
        history: &History,
        numbers: &mut Numbers,
    ) -> Result<Translated<Self>, Misuse> {
        let (entries, places) = operations(history, Self::FUNCTIONS, |operation| {
            if has_failed(operation) {
                return Ok(None);
            }
            let result = if has_result(operation) { operation.result } else { Value::Nil };
            let action = match (operation.function, result) {
                (Function::Append, Value::Int(index)) => {
                    Action::Append(numbers.of(operation.argument), Some(index))
                }
                (Function::Append, _) if history.names.large_number(result).is_some() => {
                    return Err("the offset of an append must be below 2^63".to_owned());
                }
                (Function::Append, _) => Action::Append(numbers.of(operation.argument), None),
                (_, Value::Nil) => {
                    Action::Read(has_found_nothing(history, operation).then(Vec::new))
                }
                (_, Value::List(list)) => {
                    let entries = history.names.list(list).iter();
                    Action::Read(Some(entries.map(|&entry| numbers.of(entry)).collect()))
                }
                (_, other) => {
                    let other = history.names.show(other);
                    return Err(format!("a read of a log returns a list, not {other}"));
                }
            };
            Ok(Some(Call { key: key(operation), action }))
        })?;
        Ok(Translated { object: Log, entries, places })
    }
}
