//! Queues and stacks. Both keep elements in the order in which they were put. A queue takes the first of them,
//! and a stack the last.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::hash::Hash;
use std::marker::PhantomData;

use history::{Function, History, Outcome, Value};
use linearize::{Discipline, Object, Transfer};
use rustc_hash::FxHashMap;

use crate::judge::{
    Misuse, Numbers, Recorded, StateWords, Translated, Wrong, has_failed, has_result, key,
    operations,
};

/// A queue for each key: the element that was put first is taken first.
pub type Queue = Sequence<First>;

/// A stack for each key: the element that was put last is taken first.
pub type Stack = Sequence<Last>;

/// The object: one queue or stack for each key, depending on the end `E` at which elements are taken.
#[derive(Clone, Copy, Debug)]
pub struct Sequence<E>(PhantomData<E>);

/// The end of a [`Sequence`] from which elements are taken. This end decides whether the object is a queue or a
/// stack, and therefore defines the name, the summary and the functions of the object.
pub trait End: Clone + Copy + Debug + Eq + Hash + Send + Sync + 'static {
    /// Name of the object on the command line.
    const NAME: &'static str;
    /// Description of the object in a few words, for users.
    const SUMMARY: &'static str;
    /// First the function that puts an element, then the function that takes an element, and then the function
    /// that takes all elements, if there is one.
    const FUNCTIONS: &'static [Function];
    /// The order in which elements are taken.
    const DISCIPLINE: Discipline;

    /// Removes the element at this end and returns it, or returns `None` if there are no elements.
    fn take(elements: &mut VecDeque<u32>) -> Option<u32>;
}

/// The end from which a queue takes elements: the element that was put first is taken first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct First;

impl End for First {
    const NAME: &'static str = "queue";
    const SUMMARY: &'static str = "elements, first in, first out; an empty queue returns nil";
    const FUNCTIONS: &'static [Function] = &[Function::Enqueue, Function::Dequeue, Function::Drain];
    const DISCIPLINE: Discipline = Discipline::Queue;

    fn take(elements: &mut VecDeque<u32>) -> Option<u32> {
        elements.pop_front()
    }
}

/// The end from which a stack takes elements: the element that was put last is taken first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Last;

impl End for Last {
    const NAME: &'static str = "stack";
    const SUMMARY: &'static str = "elements, last in, first out; an empty stack returns nil";
    const FUNCTIONS: &'static [Function] = &[Function::Push, Function::Pop];
    const DISCIPLINE: Discipline = Discipline::Stack;

    fn take(elements: &mut VecDeque<u32>) -> Option<u32> {
        elements.pop_back()
    }
}

/// An operation on the queue or stack of one key. Numbers represent the elements.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    key: u32,
    transfer: Transfer,
}

impl<E: End> Object for Sequence<E> {
    type State = VecDeque<u32>;
    type Operation = Call;

    fn initial(&self) -> VecDeque<u32> {
        VecDeque::new()
    }

    fn step(&self, state: &VecDeque<u32>, call: &Call) -> Option<VecDeque<u32>> {
        let mut next = state.clone();
        self.apply(&mut next, call).then_some(next)
    }

    fn apply(&self, state: &mut VecDeque<u32>, call: &Call) -> bool {
        match call.transfer {
            Transfer::Put(element) => state.push_back(element),
            Transfer::Take(element) => return E::take(state) == Some(element),
            Transfer::Empty => return state.is_empty(),
            Transfer::Lost => drop(E::take(state)),
        }
        true
    }

    fn is_read_only(&self, call: &Call) -> bool {
        call.transfer == Transfer::Empty
    }

    fn key(&self, call: &Call) -> Option<u32> {
        Some(call.key)
    }

    fn without_result(&self, call: &Call) -> Option<Call> {
        let transfer =
            if let Transfer::Put(_) = call.transfer { call.transfer } else { Transfer::Lost };
        Some(Call { transfer, ..*call })
    }

    fn discipline(&self) -> Option<Discipline> {
        Some(E::DISCIPLINE)
    }

    fn transfer(&self, call: &Call) -> Option<Transfer> {
        Some(call.transfer)
    }
}

impl<E: End> Recorded for Sequence<E> {
    const NAME: &'static str = E::NAME;
    const SUMMARY: &'static str = E::SUMMARY;
    const FUNCTIONS: &'static [Function] = E::FUNCTIONS;

    fn describe_state(state: &VecDeque<u32>, words: &StateWords<'_>) -> Option<String> {
        Some(words.list(state.iter(), state.len(), |element| words.value(*element)))
    }

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        Self::translate_with(history, &mut Numbers::default())
    }

    fn translate_with(
        history: &History,
        numbers: &mut Numbers,
    ) -> Result<Translated<Self>, Misuse> {
        let most = most_taken(history);
        let (entries, places) = operations(history, Self::FUNCTIONS, |operation| {
            let key = key(operation);
            // Most recorded operations are translated into a single operation, which is stored in `one` without
            // an allocation.
            let (mut one, mut many) = (None, Vec::new());
            match (operation.function, operation.result) {
                _ if has_failed(operation) => {}
                (Function::Drain, _) if !has_result(operation) => {
                    many = vec![Transfer::Lost; most.get(&key).copied().unwrap_or(0)];
                }
                (Function::Drain, taken) => {
                    let taken = drained(history, taken)?.iter();
                    many = taken.map(|&element| Transfer::Take(numbers.of(element))).collect();
                    many.push(Transfer::Empty);
                }
                (function, _) if function == E::FUNCTIONS[0] => {
                    one = Some(Transfer::Put(numbers.of(operation.argument)));
                }
                _ if !has_result(operation) => one = Some(Transfer::Lost),
                (_, Value::Nil) => one = Some(Transfer::Empty),
                (_, element) => one = Some(Transfer::Take(numbers.of(element))),
            }
            Ok(one.into_iter().chain(many).map(move |transfer| Call { key, transfer }))
        })?;
        Ok(Translated { object: Sequence(PhantomData), entries, places })
    }
}

/// Returns the elements that were taken by a drain, which is an operation that empties a queue.
///
/// The caller translates the drain into one take for each element, and one that finds the queue empty. These can
/// happen at different times during the drain: if two drains run at the same time, each of them can get any part of the elements.
fn drained(history: &History, taken: Value) -> Result<&[Value], Wrong> {
    match taken {
        Value::Nil => Ok(&[]),
        Value::List(list) => Ok(history.names.list(list)),
        other => {
            let other = history.names.show(other);
            Err(format!("a drain of a queue returns a list, not {other}"))
        }
    }
}

/// For each key, the number of elements that were put and are not known to have been taken. A drain with an
/// unknown result may have taken up to this many elements. The map has no entries if no drain has an unknown
/// result.
fn most_taken(history: &History) -> FxHashMap<u32, usize> {
    let is_lost = |operation: &history::Operation| {
        operation.function == Function::Drain && operation.outcome == Outcome::Pending
    };
    let mut most: FxHashMap<u32, usize> = FxHashMap::default();
    if !history.operations.iter().any(is_lost) {
        return most;
    }
    for operation in history.operations.iter().filter(|operation| !has_failed(operation)) {
        *most.entry(key(operation)).or_insert(0) +=
            usize::from(operation.function == Function::Enqueue);
    }
    for operation in history.operations.iter().filter(|operation| has_result(operation)) {
        let taken = match (operation.function, operation.result) {
            (Function::Drain, Value::List(list)) => history.names.list(list).len(),
            (Function::Dequeue, element) => usize::from(element != Value::Nil),
            _ => 0,
        };
        if let Some(most) = most.get_mut(&key(operation)) {
            *most = most.saturating_sub(taken);
        }
    }
    most
}
