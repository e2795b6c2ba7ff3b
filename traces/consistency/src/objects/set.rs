//! A set: elements are added, removed, looked up one by one, or read all together.

use std::collections::BTreeSet;

use history::{Function, History, Value};
use linearize::{Access, Growth, Object};
use rustc_hash::FxHashMap;

use crate::judge::{
    Misuse, Numbers, Recorded, StateWords, Translated, Wrong, has_failed, has_found_nothing,
    has_result, key, operations,
};

/// The object: one set for each key. If no operation of the recording reads a whole set, the elements are
/// independent of each other. Each element is then judged as a register that says whether the element is
/// present.
#[derive(Clone, Copy, Debug)]
pub struct Set {
    is_by_element: bool,
}

/// An operation on a set. Numbers represent the elements.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    /// Number of the key or, if elements are judged separately, of the pair of key and element.
    key: u32,
    action: Action,
    /// The result: whether the element was added, removed or found. `None` if unknown.
    changed: Option<bool>,
}

/// Value of an element's register while the element is not in the set. While the element is in the set, the
/// value is [`PRESENT`].
const ABSENT: u32 = 0;
const PRESENT: u32 = 1;

/// A function with its argument. Numbers represent the elements.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Action {
    Add(u32),
    Remove(u32),
    Contains(u32),
    /// Returns all elements, each of them once. `None` if the result is unknown.
    Read(Option<Box<[u32]>>),
}

impl Object for Set {
    type State = BTreeSet<u32>;
    type Operation = Call;

    fn initial(&self) -> BTreeSet<u32> {
        BTreeSet::new()
    }

    fn step(&self, state: &BTreeSet<u32>, call: &Call) -> Option<BTreeSet<u32>> {
        let mut next = state.clone();
        self.apply(&mut next, call).then_some(next)
    }

    fn apply(&self, state: &mut BTreeSet<u32>, call: &Call) -> bool {
        let answer = match &call.action {
            Action::Add(element) => state.insert(*element),
            Action::Remove(element) => state.remove(element),
            Action::Contains(element) => state.contains(element),
            Action::Read(elements) => elements.as_ref().is_none_or(|elements| {
                elements.len() == state.len() && elements.iter().all(|e| state.contains(e))
            }),
        };
        call.changed.is_none_or(|changed| changed == answer)
    }

    fn is_read_only(&self, call: &Call) -> bool {
        matches!(call.action, Action::Contains(_) | Action::Read(_))
    }

    fn key(&self, call: &Call) -> Option<u32> {
        Some(call.key)
    }

    fn without_result(&self, call: &Call) -> Option<Call> {
        (!self.is_read_only(call)).then(|| Call { changed: None, ..call.clone() })
    }

    fn initial_value(&self) -> Option<u32> {
        self.is_by_element.then_some(ABSENT)
    }

    fn access(&self, call: &Call) -> Option<Access> {
        let (before, after) = match call.action {
            Action::Add(_) => (ABSENT, PRESENT),
            Action::Remove(_) => (PRESENT, ABSENT),
            Action::Contains(_) => {
                let found = call.changed.map(|found| if found { PRESENT } else { ABSENT });
                return Some(found.map_or(Access::Nothing, Access::Read));
            }
            Action::Read(_) => return None,
        };
        Some(match call.changed {
            Some(true) => Access::Cas(before, after),
            Some(false) => Access::Read(after),
            None => Access::Write(after),
        })
    }

    fn growth<'a>(&self, call: &'a Call) -> Option<Growth<'a>> {
        match &call.action {
            Action::Add(element) if call.changed != Some(false) => Some(Growth::Add(*element)),
            Action::Read(Some(elements)) => Some(Growth::Read(elements)),
            _ => None,
        }
    }
}

impl Recorded for Set {
    const NAME: &'static str = "set";
    const SUMMARY: &'static str =
        "elements, which can be added, removed, looked up, and read all together";
    const FUNCTIONS: &'static [Function] =
        &[Function::Add, Function::Remove, Function::Contains, Function::Read];

    fn describe_state(state: &BTreeSet<u32>, words: &StateWords<'_>) -> Option<String> {
        Some(words.list(state.iter(), state.len(), |element| words.value(*element)))
    }

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        Self::translate_with(history, &mut Numbers::default())
    }

    fn translate_with(
        history: &History,
        numbers: &mut Numbers,
    ) -> Result<Translated<Self>, Misuse> {
        let reads = |operation: &history::Operation| operation.function == Function::Read;
        let is_by_element = !history.operations.iter().any(reads);
        let mut parts: FxHashMap<(u32, u32), u32> = FxHashMap::default();
        let (entries, places) = operations(history, Self::FUNCTIONS, |operation| {
            if has_failed(operation) {
                return Ok(None);
            }
            if operation.function == Function::Read {
                let action = Action::Read(elements(history, operation, numbers)?);
                return Ok(Some(Call { key: key(operation), action, changed: Some(true) }));
            }
            let changed = answer(history, operation)?;
            let element = numbers.of(operation.argument);
            let action = match operation.function {
                Function::Add => Action::Add(element),
                Function::Remove => Action::Remove(element),
                _ => Action::Contains(element),
            };
            let mut key = key(operation);
            if is_by_element {
                let next = parts.len() as u32;
                key = *parts.entry((key, element)).or_insert(next);
            }
            Ok(Some(Call { key, action, changed }))
        })?;
        Ok(Translated { object: Set { is_by_element }, entries, places })
    }
}

/// Returns the result of an operation on one element, if it is known. Some systems return 0 and 1 instead of
/// false and true.
fn answer(history: &History, operation: &history::Operation) -> Result<Option<bool>, Wrong> {
    let is_question = operation.function == Function::Contains;
    match operation.result {
        _ if !has_result(operation) => Ok(None),
        Value::Bool(answer) => Ok(Some(answer)),
        Value::Int(answer @ 0..=1) => Ok(Some(answer == 1)),
        Value::Nil if !is_question => Ok(None),
        other => {
            let (name, other) =
                (operation.function.name(&history.names), history.names.show(other));
            Err(format!("`{name}` on a set returns true or false, not {other}"))
        }
    }
}

/// Returns the elements that a read returned, each of them once, or `None` if the result is unknown.
fn elements(
    history: &History,
    operation: &history::Operation,
    numbers: &mut Numbers,
) -> Result<Option<Box<[u32]>>, Wrong> {
    match operation.result {
        Value::List(list) if has_result(operation) => {
            let list = history.names.list(list).iter();
            let mut elements: Vec<u32> = list.map(|&element| numbers.of(element)).collect();
            elements.sort_unstable();
            elements.dedup();
            Ok(Some(elements.into()))
        }
        Value::Nil => Ok(has_found_nothing(history, operation).then(Box::default)),
        other => {
            let other = history.names.show(other);
            Err(format!("a read of a set returns a list, not {other}"))
        }
    }
}
