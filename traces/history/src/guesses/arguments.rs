//! Readings of an ignored field as an argument of some functions: a time to live, a number of permits, the mode of a
//! lock, a condition, or a level of consistency.

use rustc_hash::{FxHashMap, FxHashSet};

use super::guess::{Guess, Judged, OWN_MODEL};
use super::usage::{FEW, Usage, has_found_something, observes};
use crate::ignored::Side;
use crate::meanings::End;
use crate::rewrites::{add_expiries, allow_permits, make_conditional};
use crate::{Clock, Function, Operation, Outcome, Value};

pub(super) fn against_violation<'a>(usage: &Usage<'a>, judged: Judged<'a>) -> Vec<Guess<'a>> {
    let mut all = Vec::from_iter(expiry(usage, judged).into_iter().chain(permits(usage)));
    if usage.is_harmless() {
        return all;
    }
    all.extend(shared_modes(usage));
    all.extend(stale_reads(usage));
    if usage.field.side != Side::Answer {
        all.extend(conditions(
            usage,
            usage.users(|one| !observes(usage.history, one)),
            End::Unknown,
        ));
    }
    all
}

/// As a condition, such as a version, or as an answer, such as a fence, a value could not repeat or fall on its key. And one
/// that another field has too may be a condition on that.
pub(super) fn against_pass<'a>(usage: &Usage<'a>, writes: Vec<usize>) -> Vec<Guess<'a>> {
    let history = usage.history;
    let mut seen = FxHashSet::default();
    let repeats = !writes
        .iter()
        .all(|place| seen.insert((history.operations[*place].key, usage.values[*place])));
    let others = history
        .ignored
        .fields
        .iter()
        .filter(|other| other.name != usage.field.name && other.side != Side::Call);
    let cells = others.flat_map(|other| other.values.cells());
    let shared = cells.filter(|(place, value)| {
        usage.values[*place] != *value && seen.contains(&(history.operations[*place].key, *value))
    });
    if repeats || usage.falls(|one| !observes(history, one)) || 2 * shared.count() > writes.len() {
        return vec![usage.unchecked()];
    }
    Vec::from_iter(conditions(usage, writes, End::Ok))
}

/// A write may expect the value in its field, and a flag may ask for a key without a value. `end` is how it then ends.
fn conditions<'a>(usage: &Usage<'a>, writes: Vec<usize>, end: End) -> Option<Guess<'a>> {
    let (history, names) = (usage.history, &usage.history.names);
    writes.first()?;
    let text = |value: Value| names.show(value).to_string().trim_matches('"').to_owned();
    let mut first_calls = FxHashMap::default();
    let mut values = FxHashMap::default();
    for one in history.operations.iter().filter(|one| !observes(history, one)) {
        let first = first_calls.entry(one.key).or_insert(one.call);
        *first = one.call.min(*first);
        values.extend(one.written(names).map(|value| ((one.key, text(value)), value)));
    }
    let expected = |&place: &usize| {
        let (one, own) = (&history.operations[place], usage.values[place]);
        let value = match one.function {
            Function::Delete if usage.field.name == "value" => one.argument,
            // The first write of a key meets this condition, so its loss stays a violation.
            Function::Write if own == "true" && first_calls[&one.key] < one.call => {
                history.ignored.absent
            }
            Function::Write => {
                *values.get(&(one.key, own.to_owned())).filter(|value| **value != one.argument)?
            }
            _ => return None,
        };
        Some((place, value))
    };
    let all = Vec::from_iter(writes.iter().filter_map(expected));
    // Numbers can equal a value by chance.
    (2 * all.len() >= writes.len()).then(|| {
        usage
            .guess("is a condition", OWN_MODEL)
            .tried_by(move |other| make_conditional(other, &all, end))
    })
}

/// Returns the positive numbers that the operations of a function have in the field.
fn numbers(usage: &Usage<'_>, function: Function) -> Vec<(usize, f64)> {
    let all = usage.history.operations.iter().zip(&usage.values).enumerate();
    let own = all.filter(|(_, (one, _))| {
        one.function == function && !matches!(one.outcome, Outcome::Failed { .. })
    });
    // A length may have a unit, as in `30s`.
    let number = |text: &str| {
        text.trim_end_matches(char::is_alphabetic).parse().ok().filter(|number| *number > 0.0)
    };
    own.filter_map(|(place, (_, value))| Some((place, number(value)?))).collect()
}

/// A number on writes may be a time to live, and one on acquisitions the length of a lease. Its unit is the least with which
/// no value was read at twice its age, as stores expire values late.
fn expiry<'a>(usage: &Usage<'a>, judged: Judged<'a>) -> Option<Guess<'a>> {
    let history = usage.history;
    let lives =
        [Function::Write, Function::Acquire].map(|function| numbers(usage, function)).concat();
    let is_id = usage.is_unique() && (lives.len() > FEW || !usage.falls(|_| true))
        || usage.is_sequence_number();
    let is_gone = |one: &Operation| {
        one.function == Function::Acquire
            || one.is_ok() && observes(history, one) && !has_found_something(history, one)
    };
    if lives.is_empty()
        || is_id
        || usage.is_constant()
        || usage.field.side == Side::Answer
        || is_length(usage)
        || !history.operations.iter().any(is_gone)
    {
        return None;
    }
    let of = |place: usize| &history.operations[place];
    let mut last_writes = FxHashMap::default();
    for (place, one) in
        history.operations.iter().enumerate().filter(|(_, one)| one.function == Function::Write)
    {
        last_writes.insert((one.key, one.argument), place);
    }
    let lengths = FxHashMap::from_iter(lives.iter().copied());
    let units = history
        .operations
        .iter()
        .filter(|one| one.is_ok() && history.clock == Clock::Nanoseconds)
        .filter_map(|read| {
            let write = *last_writes.get(&(read.key, read.result))?;
            Some(read.call.saturating_sub(of(write).end()) as f64 / lengths.get(&write)? / 2.0)
        });
    let unit = units.fold(0.0, f64::max);
    let ends =
        Vec::from_iter(lives.iter().map(|&(place, length)| {
            (place, of(place).call.saturating_add((length * unit) as u64))
        }));
    let has_cas = !judged.is_object_named || judged.object != Some("register");
    Some(
        usage
            .guess("is a time to live", OWN_MODEL)
            .tried_by(move |other| add_expiries(other, &ends, has_cas)),
    )
}

/// Whether the field says how long each operation took, in some unit.
fn is_length(usage: &Usage<'_>) -> bool {
    let fits = |unit: f64| {
        usage.acknowledged().all(|(_, one, value)| {
            let length = (one.end() - one.call) as f64;
            value
                .parse()
                .is_ok_and(|number: f64| (number * unit - length).abs() <= unit + length / 2.0)
        })
    };
    [1.0, 1e3, 1e6, 1e9].into_iter().any(fits)
}

/// One number above 1 in all acquisitions may be that of the permits of a semaphore.
fn permits<'a>(usage: &Usage<'a>) -> Option<Guess<'a>> {
    let all = numbers(usage, Function::Acquire);
    let (_, permits) = *all
        .first()
        .filter(|(_, first)| *first > 1.0 && all.iter().all(|(_, own)| own == first))?;
    Some(
        usage
            .guess("is the number of permits", OWN_MODEL)
            .tried_by(move |other| allow_permits(other, permits as usize)),
    )
}

/// One of a few values that several clients of a lock use may be a mode in which they share it.
fn shared_modes<'a>(usage: &Usage<'a>) -> Vec<Guess<'a>> {
    let mut clients = std::collections::BTreeMap::<&str, FxHashSet<u32>>::new();
    for (_, one, value) in usage.carriers().filter(|(_, one, value)| {
        one.function == Function::Acquire && value.parse::<f64>().is_err()
    }) {
        clients.entry(value).or_default().insert(one.process);
    }
    let guess = |mode: &str| {
        let holders = FxHashSet::from_iter(
            usage.carriers().filter(|one| one.2 == mode).map(|(_, one, _)| one.process),
        );
        let is_shared = |(_, one, value): &(usize, &Operation, &str)| {
            *value == mode || value.is_empty() && holders.contains(&one.process)
        };
        let places = usage.acknowledged().filter(is_shared).map(|(place, ..)| place).collect();
        usage
            .guess(&format!("is the mode of a lock that `{mode}` shares"), OWN_MODEL)
            .tried_by_ending(places, End::Fail)
    };
    let is_mode = usage.field.name != "value" && clients.len() <= FEW;
    clients
        .iter()
        .filter(|(_, all)| is_mode && all.len() > 1)
        .map(|(mode, _)| guess(mode))
        .collect()
}

/// A word or a number on reads may allow an old value, as a level of consistency or a revision does. And if no read has a
/// result, the field may be that.
fn stale_reads<'a>(usage: &Usage<'a>) -> Option<Guess<'a>> {
    let history = usage.history;
    let mut reads = usage.users(|one| one.function.observes());
    reads.first()?;
    if !usage.acknowledged().any(|(_, one, _)| has_found_something(history, one)) {
        return Some(
            usage.guess("is the result of a read", OWN_MODEL).tried_by_ending(reads, End::Unknown),
        );
    }
    let written = FxHashSet::from_iter(
        history.operations.iter().filter_map(|one| one.written(&history.names)),
    );
    let is_invented = |one: &Operation| {
        !written.is_empty() && has_found_something(history, one) && !written.contains(&one.result)
    };
    reads.retain(|place| {
        !usage.values[*place].contains(' ') && !is_invented(&history.operations[*place])
    });
    (usage.field.side <= Side::Either)
        .then(|| usage.guess("allows stale reads", OWN_MODEL).tried_by_ending(reads, End::Unknown))
}
