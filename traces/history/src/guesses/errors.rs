//! Other readings of errors. An operation with an error demands little or nothing, so these can only decide a pass.

use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::guess::{Guess, Judged, OWN_MODEL, Weight, is_about_transport, option};
use crate::ignored::{Side, UNSTATED};
use crate::meanings::End;
use crate::{Function, History, Outcome};

/// Number of errors that are tried one by one. Each costs a check of the history, so the others are tried
/// together with the last.
const MOST_ERRORS: usize = 8;

/// Number of characters of an error that a report repeats. They are enough for `--outcome`.
const MOST_CHARACTERS: usize = 80;

pub(super) fn guesses(judged: Judged<'_>) -> Vec<Guess<'_>> {
    let history = judged.history;
    let ignored = &history.ignored;
    if !judged.holds {
        return Vec::new();
    }
    let mut errors = BTreeMap::<&str, Vec<usize>>::new();
    for (place, error) in ignored.errors.cells().filter(|cell| cell.0 < history.operations.len()) {
        errors.entry(error).or_default().push(place);
    }
    if !ignored.are_outcomes_assumed {
        let all = missing_keys(history, &errors).into_iter();
        return all.map(|guess| guess.weighing(Weight::Convention)).collect();
    }
    let mut all =
        Vec::from_iter(errors.remove(UNSTATED).map(|places| unstated(history, places[0])));
    all.extend(missing_keys(history, &errors));
    all.extend(refusals(history, &errors));
    all.extend(decided_at_return(history, &errors));
    all
}

fn unstated(history: &History, place: usize) -> Guess<'_> {
    let mut answers = history.ignored.fields.iter().filter(|one| one.side == Side::Answer);
    let status = answers.find_map(|field| {
        let (_, value) = field.values.cells().find(|(other, _)| *other == place)?;
        Some(format!("{}:{value}", field.name))
    });
    let ok = option("outcome", status.as_deref().unwrap_or(UNSTATED), "ok");
    let advice = format!("say what its answer means, as in {ok} (or =mismatch, =unknown)");
    Guess::new(place, "a cas that shows no outcome has succeeded", advice)
}

/// Errors of reads may say that the key has no value.
fn missing_keys<'a>(history: &History, errors: &BTreeMap<&str, Vec<usize>>) -> Vec<Guess<'a>> {
    let function = |place: &usize| history.operations[*place].function;
    // A write needs no value, so its errors mean something else. But Go writes different errors alike.
    let has_no_text = |error: &str| matches!(error, "{}" | "null" | "true");
    let open = errors.iter().filter(|(error, places)| {
        has_no_text(error) || !places.iter().any(|place| function(place) == Function::Write)
    });
    let groups = groups(open, |place| function(place) == Function::Read).into_iter();
    let guess = |(error, places): (String, Vec<usize>)| {
        let reading = format!("the answer `{error}` to a read means that the key has no value");
        Guess::new(places[0], reading, either(&error, "absent"))
            .tried_by_ending(places, End::Absent)
    };
    groups.map(guess).collect()
}

/// Errors of writes may say that they had no effect. It is usual to leave that open.
fn refusals<'a>(history: &History, errors: &BTreeMap<&str, Vec<usize>>) -> Vec<Guess<'a>> {
    let groups = groups(errors.iter(), |place| !history.operations[*place].function.observes());
    let guess = |(error, places): (String, Vec<usize>)| {
        let reading = format!("the answer `{error}` to a write means that it had no effect");
        let guess = Guess::new(places[0], reading, either(&error, "fail"));
        guess.tried_by_ending(places, End::Fail).weighing(Weight::Convention)
    };
    groups.into_iter().map(guess).collect()
}

fn either(error: &str, meaning: &str) -> String {
    format!("give {} if so, and =unknown if not", option("outcome", error, meaning))
}

/// Returns the errors without a known meaning, each with its wanted operations.
fn groups<'a>(
    errors: impl Iterator<Item = (&'a &'a str, &'a Vec<usize>)>,
    is_wanted: impl Fn(&usize) -> bool,
) -> Vec<(String, Vec<usize>)> {
    let mut groups = Vec::<(String, Vec<usize>)>::new();
    for (error, places) in errors.filter(|(error, _)| !is_about_transport(error)) {
        let places = Vec::from_iter(places.iter().copied().filter(&is_wanted));
        let start = error.chars().take_while(|c| !c.is_control()).take(MOST_CHARACTERS);
        match groups.get_mut(MOST_ERRORS - 1) {
            _ if places.is_empty() => {}
            Some((_, last)) => last.extend(places),
            None => groups.push((start.collect(), places)),
        }
    }
    groups
}

/// In Porcupine, no operation takes effect after its `Return`. A write that is the only source of a value that was
/// read has then succeeded by that time.
fn decided_at_return<'a>(
    history: &History,
    errors: &BTreeMap<&str, Vec<usize>>,
) -> Option<Guess<'a>> {
    errors.first_key_value()?;
    let mut writers = FxHashMap::<_, u32>::default();
    let mut read = FxHashSet::default();
    for one in
        history.operations.iter().filter(|one| !matches!(one.outcome, Outcome::Failed { .. }))
    {
        match one.written(&history.names) {
            Some(value) => *writers.entry((one.key, value)).or_default() += 1,
            None if one.is_ok() && one.result != history.conventions.initial => {
                read.insert((one.key, one.result));
            }
            None => {}
        }
    }
    let was_read = |place: &usize| {
        let one = &history.operations[*place];
        let written = one.written(&history.names).map(|value| (one.key, value));
        written.is_some_and(|written| read.contains(&written) && writers.get(&written) == Some(&1))
    };
    let places = Vec::from_iter(errors.values().flatten().copied().filter(was_read));
    let reading = "a write with an error cannot take effect after its `Return`, as in Porcupine";
    let guess = Guess::new(*places.iter().min()?, reading, OWN_MODEL);
    Some(guess.tried_by_ending(places, End::Ok).weighing(Weight::Convention))
}
