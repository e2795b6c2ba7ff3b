//! Finds the state of an object before and after each operation, in one order that explains a recording. If there is
//! no such order, the states end at the first operation that does not fit.

use std::time::Instant;

use base::sort::SharedSort;
use history::{History, Outcome, Value};
use rustc_hash::FxHashMap;

use super::first_violation::{cut_after, first_violation};
use super::translate::Numbers;
use super::{Answer, Judge, JudgeOptions};
use linearize::{Level, Limits};

/// The states of the object of one key, along an order of its operations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeyStates {
    /// Descriptions of the states. The first one is the initial state.
    pub states: Vec<String>,
    /// The operations in their order. Operations that took no effect are left out.
    pub changes: Vec<StateChange>,
    /// Index of the first operation whose return leaves no order. The order then explains the recording as it was
    /// just before this return. `None` if the order explains all operations.
    pub unexplained: Option<u32>,
}

/// An operation with the states around it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StateChange {
    /// Index of the operation in the history.
    pub operation: u32,
    /// Index of the state before the operation in [`KeyStates::states`].
    pub before: u32,
    /// Index of the state after the operation.
    pub after: u32,
}

/// Finds the states for the operations at `places`, which are all operations on one key. Returns `None` if the limits
/// in `options` are reached first, or if the object has no words for its states.
pub fn states_of_key(
    object: &dyn Judge,
    history: &History,
    places: &[u32],
    options: &JudgeOptions<'_>,
) -> Option<KeyStates> {
    let began = Instant::now();
    let left = || options.limits.time.map(|time| time.saturating_sub(began.elapsed()));
    let decide = |part: &History| {
        let limits = Limits { time: left(), ..options.limits.clone() };
        let options = JudgeOptions { level: Level::Linearizable, limits: &limits, ..*options };
        object.decide(part, &options).ok()
    };
    let (mut part, mut places, mut unexplained) = (history.part(places), places.to_vec(), None);
    let mut judgement = decide(&part)?;
    if let Some(contradiction) = &judgement.contradiction {
        let time = left().unwrap_or(options.core_time);
        let first = first_violation(object, &part, contradiction, time, options)?;
        let all: Vec<u32> = (0..places.len() as u32).collect();
        let at = part.operations[first as usize].end();
        let cut = cut_after(&part, &all, (at, first)).map(|(place, mut operation)| {
            if place == first {
                (operation.outcome, operation.result) = (Outcome::Pending, Value::Nil);
                operation.version = None;
            }
            (places[place as usize], operation)
        });
        unexplained = Some(places[first as usize]);
        let (kept, operations) = cut.unzip();
        (places, part.operations) = (kept, operations);
        judgement = decide(&part)?;
    }
    let Answer::Linearizable(orders) = &judgement.answer else { return None };
    let mut found = object.states(&part, orders)?;
    found.changes.iter_mut().for_each(|one| one.operation = places[one.operation as usize]);
    Some(KeyStates { unexplained, ..found })
}

/// Takes one of an operation's entries that are still unused, and describes the state after it.
type Execute<'a> = &'a mut dyn FnMut(&mut Vec<usize>) -> Option<String>;

/// Implements [`Judge::states`]. `places` has the operation of each entry, and `initial` describes the first state.
pub(super) fn along(
    history: &History,
    orders: &[Vec<u32>],
    places: &[u32],
    initial: String,
    execute: Execute<'_>,
) -> Option<KeyStates> {
    let mut found = KeyStates { states: vec![initial], ..KeyStates::default() };
    // An operation such as a drain has several entries, and is in an order once for each of them.
    let mut unused: FxHashMap<u32, Vec<usize>> = FxHashMap::default();
    places
        .iter()
        .enumerate()
        .for_each(|(entry, place)| unused.entry(*place).or_default().push(entry));
    for operation in merged(history, orders) {
        let text = execute(unused.get_mut(&operation)?)?;
        let before = found.states.len() as u32 - 1;
        if found.states.last() != Some(&text) {
            found.states.push(text);
        }
        let after = found.states.len() as u32 - 1;
        match found.changes.last_mut() {
            Some(last) if last.operation == operation => last.after = after,
            _ => found.changes.push(StateChange { operation, before, after }),
        }
    }
    Some(found)
}

/// Merges the orders of independent parts, such as the elements of a set. Each operation takes effect as early as its
/// call and its own order allow, which is not after its return.
fn merged(history: &History, orders: &[Vec<u32>]) -> Vec<u32> {
    let mut timed = Vec::new();
    for order in orders {
        let mut time = 0;
        for &place in order {
            time = history.operations[place as usize].call.max(time);
            timed.push((time, place));
        }
    }
    timed.sort_by_number(|(time, _)| *time);
    timed.into_iter().map(|(_, place)| place).collect()
}

/// Names the values in the states of an object, for [`Recorded::describe_state`](super::Recorded::describe_state).
pub struct StateWords<'a> {
    history: &'a History,
    /// The value for each number.
    values: FxHashMap<u32, Value>,
}

/// Number of elements that are shown at each end of a long list, where queues and stacks change.
const ELEMENTS_AT_ENDS: usize = 5;

/// Number of characters that are shown at each end of a long value, so that it fits in one line.
const CHARACTERS_AT_ENDS: usize = 40;

impl<'a> StateWords<'a> {
    pub(super) fn new(history: &'a History, numbers: &Numbers) -> StateWords<'a> {
        StateWords { history, values: numbers.all().map(|(value, at)| (at, value)).collect() }
    }

    /// Formats the value with this number; see [`Numbers`].
    pub fn value(&self, number: u32) -> String {
        let shown = self.values.get(&number).map(|value| self.history.names.show(*value));
        shown.map_or_else(|| "?".to_owned(), |shown| without_middle(shown.to_string()))
    }

    /// Formats a text that is not a value of the recording, such as the result of appending.
    pub fn text(&self, text: &str) -> String {
        without_middle(format!("{text:?}"))
    }

    /// Names the process with this index.
    pub fn process(&self, process: u32) -> String {
        let names = &self.history.names;
        format!("process {}", names.show(names.process(process)))
    }

    /// Formats `length` elements as a list. Leaves out the middle of a long list.
    pub fn list<E>(
        &self,
        mut elements: impl DoubleEndedIterator<Item = E>,
        length: usize,
        show: impl Fn(E) -> String,
    ) -> String {
        let mut shown: Vec<String> = elements.by_ref().take(ELEMENTS_AT_ENDS).map(&show).collect();
        let end: Vec<String> = elements.rev().take(ELEMENTS_AT_ENDS).map(&show).collect();
        let left_out = length.saturating_sub(shown.len() + end.len());
        shown.extend((left_out > 0).then(|| format!("… {left_out} more …")));
        shown.extend(end.into_iter().rev());
        format!("[{}]", shown.join(" "))
    }
}

fn without_middle(text: String) -> String {
    base::terminal::without_middle(&text, CHARACTERS_AT_ENDS, CHARACTERS_AT_ENDS)
}
