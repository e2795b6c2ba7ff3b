//! Rewrites a history into one that the built-in objects can check for another meaning, such as values that expire.
//! Operations keep their indices. The module `guesses` decides which meanings a file supplies.

use std::hash::Hash;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::meanings::{End, set_ends};
use crate::{Clock, FailedCas, Function, History, NilRead, Operation, Outcome, Value};

/// Replaces the positions of calls and returns by the times of their lines.
pub(crate) fn order_by_times(history: &mut History) {
    let times = std::mem::take(&mut history.line_times);
    let time = |position: u64| times.get(position as usize).copied().flatten().unwrap_or(0);
    for one in &mut history.operations {
        one.call = time(one.call);
        if let Outcome::Ok { at } | Outcome::Failed { at } = &mut one.outcome {
            *at = time(*at).max(one.call);
        }
    }
    history.given_up = history
        .given_up
        .iter()
        .map(|((process, call), at)| ((*process, time(*call)), time(*at)))
        .collect();
    history.workload_end = history.workload_end.map(time);
    history.clock = Clock::Nanoseconds;
}

/// Lets reads of `zero` say that the key has no value, which is how keys begin.
pub(crate) fn read_as_nil(history: &mut History, zero: Value) {
    for one in history
        .operations
        .iter_mut()
        .filter(|one| one.function == Function::Read && one.result == zero)
    {
        one.result = Value::Nil;
    }
    (history.conventions.initial, history.conventions.nil_read) = (Value::Nil, NilRead::Value);
    history.is_initial_assumed = false;
}

/// Lets each write or acquisition expire at any time from the given one on, or never. Without `has_cas`, the expiry also
/// removes a later value.
pub(crate) fn add_expiries(history: &mut History, lives: &[(usize, u64)], has_cas: bool) {
    let absent = history.ignored.absent;
    for &(place, call) in lives {
        let one = history.operations[place];
        let (function, argument) = match one.function {
            Function::Acquire => (Function::Release, Value::Nil),
            _ if has_cas => {
                (Function::Cas, Value::List(history.names.intern_list(&[one.argument, absent])))
            }
            _ => (Function::Write, absent),
        };
        let (outcome, result) = (Outcome::Pending, Value::Nil);
        history.operations.push(Operation {
            function,
            argument,
            result,
            call,
            outcome,
            version: None,
            line: 0,
            ..one
        });
    }
    // A release after the end of its lease has nothing left to do.
    for one in
        history.operations.iter_mut().filter(|one| one.function == Function::Release && one.is_ok())
    {
        one.outcome = Outcome::Pending;
    }
}

/// Turns a semaphore into that many locks. Each holder gets the first one that is free.
pub(crate) fn allow_permits(history: &mut History, permits: usize) {
    let mut order = Vec::from_iter(0..history.operations.len());
    // A permit is held at least from the return of its acquisition to the call of its release.
    let moment = |one: &Operation| {
        if one.function == Function::Acquire && one.is_ok() { one.end() } else { one.call }
    };
    order.sort_by_key(|place| moment(&history.operations[*place]));
    let mut holders = FxHashMap::<_, Vec<Option<u32>>>::default();
    for place in order {
        let one = &mut history.operations[place];
        let holders = holders.entry(one.key).or_default();
        let wanted = (one.function == Function::Release).then_some(one.process);
        let slot = match holders.iter().position(|holder| *holder == wanted) {
            _ if matches!(one.outcome, Outcome::Failed { .. }) => continue,
            Some(slot) => slot,
            None if wanted.is_none() && holders.len() < permits => {
                holders.push(None);
                holders.len() - 1
            }
            None => continue,
        };
        if one.is_ok() || wanted.is_some() {
            holders[slot] = wanted.is_none().then_some(one.process);
        }
        let key = one.key.map_or(Value::Nil, |key| history.names.key(key));
        let key = Value::List(history.names.intern_list(&[key, Value::Int(slot as i64)]));
        // The first permit keeps the key, so that a holder without a permit meets another one.
        one.key = if slot == 0 { one.key } else { Some(history.names.intern_key(key)) };
    }
}

/// Lets writes and deletions take effect only if their keys have the given values.
pub(crate) fn make_conditional(history: &mut History, expected: &[(usize, Value)], end: End) {
    for &(place, value) in expected {
        let one = &mut history.operations[place];
        let new =
            if one.function == Function::Delete { history.ignored.absent } else { one.argument };
        one.argument = Value::List(history.names.intern_list(&[value, new]));
        (one.function, one.result) = (Function::Cas, Value::Nil);
    }
    set_ends(history, expected.iter().map(|(place, _)| (*place, end)));
}

/// Keeps of each key only whether it has a value, so that a deletion that answers true is a compare-and-set, and one
/// that answers false a read.
pub(crate) fn keep_only_existence(history: &mut History) {
    let (absent, no, yes) = (history.ignored.absent, Value::Bool(false), Value::Bool(true));
    let exists = |value: Value| Value::Bool(value != absent && value != Value::Nil);
    let is_wildcard = history.conventions.nil_read == NilRead::Wildcard;
    for one in &mut history.operations {
        let (old, new) = history.names.pair(one.argument).unwrap_or_default();
        let mut cas = |pair: [Value; 2]| {
            (Function::Cas, Value::List(history.names.intern_list(&pair)), Value::Nil)
        };
        (one.function, one.argument, one.result) = match (one.function, one.result) {
            (Function::Read, Value::Nil) if is_wildcard => continue,
            (Function::Read, result) => (Function::Read, Value::Nil, exists(result)),
            (Function::Delete, Value::Bool(false) | Value::Int(0)) => {
                (Function::Read, Value::Nil, no)
            }
            (Function::Delete, Value::Bool(true) | Value::Int(1)) => cas([yes, no]),
            (Function::Delete, _) => (Function::Write, no, Value::Nil),
            (Function::Cas, _) => cas([exists(old), exists(new)]),
            _ => (Function::Write, exists(one.argument), Value::Nil),
        };
        one.version = None;
    }
    // The default of 0 does not hold for a store with deletions.
    let initial = if history.is_initial_assumed { no } else { exists(history.conventions.initial) };
    (history.conventions.initial, history.is_initial_assumed) = (initial, false);
    history.conventions.failed_cas = FailedCas::Absent;
}

/// Returns a change that makes the mark of each write, such as its version, a part of its value. Reads with the value and
/// the mark of a write are kept, and other operations left out. `None` if no value is written with two marks.
pub(crate) fn tell_writes_apart<T: Copy + Eq + Hash>(
    history: &History,
    marks: Vec<Option<T>>,
) -> Option<impl Fn(&mut History) + use<T>> {
    let all =
        || history.operations.iter().zip(&marks).enumerate().filter(|(_, (one, _))| one.is_ok());
    let writes = all().filter_map(|(place, (one, mark))| {
        Some(((one.key, one.written(&history.names)?, (*mark)?), place))
    });
    let writes = FxHashMap::from_iter(writes);
    let values = FxHashSet::from_iter(writes.keys().map(|(key, value, _)| (*key, *value)));
    // For each operation, the write whose value and mark it has.
    let mut sources = vec![None; history.operations.len()];
    for (place, (one, mark)) in all().take_while(|_| values.len() < writes.len()) {
        let value =
            one.written(&history.names).or((one.function == Function::Read).then_some(one.result));
        sources[place] =
            value.zip(*mark).and_then(|(value, mark)| writes.get(&(one.key, value, mark)).copied());
    }
    (values.len() < writes.len()).then_some(move |other: &mut History| {
        for (one, source) in other.operations.iter_mut().zip(&sources) {
            let value = source.map_or(Value::Nil, |source| Value::Int(source as i64));
            (one.function, one.argument, one.result) = match one.function {
                Function::Read => (Function::Read, Value::Nil, value),
                _ => (Function::Write, value, Value::Nil),
            };
            if source.is_none() {
                one.outcome = Outcome::Failed { at: one.call };
            }
        }
    })
}
