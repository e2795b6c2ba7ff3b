//! A priority queue of numbers, from which the least is taken first.

use std::collections::BTreeMap;

use history::{Function, History, Value};
use linearize::{Discipline, Object, Transfer};
use rustc_hash::FxHashMap;

use crate::judge::{
    Misuse, Recorded, StateWords, Translated, has_failed, has_result, key, operations,
};

/// The object: one priority queue for each key.
#[derive(Clone, Copy, Debug)]
pub struct PriorityQueue;

/// An operation on the priority queue of one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    key: u32,
    action: Action,
}

/// A function with its argument or result. Each element is given twice: as the recorded number (`i64`), and as
/// a consecutive number from 0 (`u32`), which the engines use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Action {
    Insert(i64, u32),
    /// Takes the least element, and returns it. `None` if the queue was empty.
    DeleteMin(Option<(i64, u32)>),
    /// Takes the least element, but the result is unknown.
    Lost,
}

impl Object for PriorityQueue {
    /// For each element, the number of times that it is in the queue.
    type State = BTreeMap<i64, u32>;
    type Operation = Call;

    fn initial(&self) -> BTreeMap<i64, u32> {
        BTreeMap::new()
    }

    fn step(&self, state: &BTreeMap<i64, u32>, call: &Call) -> Option<BTreeMap<i64, u32>> {
        let mut next = state.clone();
        self.apply(&mut next, call).then_some(next)
    }

    fn apply(&self, state: &mut BTreeMap<i64, u32>, call: &Call) -> bool {
        if let Action::Insert(element, _) = call.action {
            *state.entry(element).or_insert(0) += 1;
            return true;
        }
        let least = state.first_entry().map(|mut entry| {
            let element = *entry.key();
            match entry.get() {
                1 => drop(entry.remove()),
                _ => *entry.get_mut() -= 1,
            }
            element
        });
        match call.action {
            Action::DeleteMin(expected) => least == expected.map(|(element, _)| element),
            _ => true,
        }
    }

    fn is_read_only(&self, call: &Call) -> bool {
        call.action == Action::DeleteMin(None)
    }

    fn key(&self, call: &Call) -> Option<u32> {
        Some(call.key)
    }

    fn without_result(&self, call: &Call) -> Option<Call> {
        let action = if let Action::Insert(..) = call.action { call.action } else { Action::Lost };
        Some(Call { action, ..*call })
    }

    fn discipline(&self) -> Option<Discipline> {
        Some(Discipline::Least)
    }

    fn transfer(&self, call: &Call) -> Option<Transfer> {
        Some(match call.action {
            Action::Insert(_, element) => Transfer::Put(element),
            Action::DeleteMin(Some((_, element))) => Transfer::Take(element),
            Action::DeleteMin(None) => Transfer::Empty,
            Action::Lost => Transfer::Lost,
        })
    }

    fn priority(&self, call: &Call) -> Option<i64> {
        if let Action::Insert(element, _) = call.action { Some(element) } else { None }
    }
}

impl Recorded for PriorityQueue {
    const NAME: &'static str = "priority-queue";
    const SUMMARY: &'static str =
        "numbers, the least of which is taken first; an empty queue returns nil";
    const FUNCTIONS: &'static [Function] = &[Function::Insert, Function::DeleteMin];

    fn describe_state(state: &BTreeMap<i64, u32>, words: &StateWords<'_>) -> Option<String> {
        let times = |(element, times): (&i64, &u32)| match times {
            1 => element.to_string(),
            _ => format!("{times}×{element}"),
        };
        Some(words.list(state.iter(), state.len(), times))
    }

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        let mut numbers: FxHashMap<i64, u32> = FxHashMap::default();
        let mut element = |value: Value| match value {
            Value::Int(element) => {
                let next = numbers.len() as u32;
                Ok((element, *numbers.entry(element).or_insert(next)))
            }
            other => {
                let other = history.names.show(other);
                Err(format!("a priority queue holds whole numbers below 2^63, not {other}"))
            }
        };
        let (entries, places) = operations(history, Self::FUNCTIONS, |operation| {
            if has_failed(operation) {
                return Ok(None);
            }
            let action = match (operation.function, operation.result) {
                (Function::Insert, _) => {
                    let (element, number) = element(operation.argument)?;
                    Action::Insert(element, number)
                }
                _ if !has_result(operation) => Action::Lost,
                (_, Value::Nil) => Action::DeleteMin(None),
                (_, taken) => Action::DeleteMin(Some(element(taken)?)),
            };
            Ok(Some(Call { key: key(operation), action }))
        })?;
        Ok(Translated { object: PriorityQueue, entries, places })
    }
}
