//! Other readings of errors and refusals. Such an operation demands little or nothing, so these can only decide a pass.

use std::collections::BTreeMap;

use rustc_hash::FxHashSet;

use super::guess::{Guess, Judged, is_about_transport, option};
use crate::ignored::{Side, UNSTATED};
use crate::meanings::End;
use crate::{FailedCas, Function, History, Operation, Outcome};

/// Number of errors that are tried one by one. Each costs a check of the history, so the others are tried
/// together with the last.
const MOST_ERRORS: usize = 8;

/// Number of characters of an error that a report repeats. They are enough for `--outcome`.
const MOST_CHARACTERS: usize = 80;

/// The operations with each error.
type Errors<'a> = BTreeMap<&'a str, Vec<usize>>;

pub(super) fn guesses(judged: Judged<'_>) -> Vec<Guess<'_>> {
    let history = judged.history;
    if !judged.holds {
        return Vec::new();
    }
    let mut errors = Errors::new();
    for (place, error) in
        history.ignored.errors.cells().filter(|cell| cell.0 < history.operations.len())
    {
        errors.entry(error).or_default().push(place);
    }
    let mut all =
        Vec::from_iter(errors.remove(UNSTATED).map(|places| unstated(history, places[0])));
    all.extend(missing_keys(history, &errors));
    all.extend(failed_comparisons(judged));
    if history.ignored.are_outcomes_assumed {
        all.extend(writes_with_errors(history, &errors));
    }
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
    Guess::new("a cas that shows no outcome has succeeded", advice)
}

/// An error of a read may say that there is no value, unless it also comes for a write, which needs none.
fn missing_keys<'a>(history: &History, errors: &Errors<'_>) -> Vec<Guess<'a>> {
    let function = |place: &usize| history.operations[*place].function;
    let needs_no_value = |place: &usize| {
        !function(place).observes() && !matches!(function(place), Function::Cas | Function::Delete)
    };
    // The details of an error often name a node or a key.
    let first_word = |error: &str| error.split([' ', ',']).next().unwrap_or_default().to_owned();
    let of_writes = errors.iter().filter(|(_, places)| places.iter().any(needs_no_value));
    let of_writes = FxHashSet::from_iter(of_writes.map(|(error, _)| first_word(error)));
    // Go writes different errors alike.
    let is_open = |error: &str| {
        matches!(error, "{}" | "null" | "true") || !of_writes.contains(&first_word(error))
    };
    // The type `info` says that there was no answer.
    let is_answer =
        |one: &Operation| history.ignored.are_outcomes_assumed || one.outcome != Outcome::Pending;
    let groups = groups(errors, |error, place| {
        is_open(error)
            && !is_about_transport(error)
            && function(&place).observes()
            && is_answer(&history.operations[place])
    });
    let guess = |(error, places): (String, Vec<usize>)| {
        let reading = format!("the answer `{error}` to a read means that there is no value");
        Guess::new(reading, either(&error, "absent")).tried_by_ending(places, End::Absent)
    };
    groups.into_iter().map(guess).collect()
}

fn failed_comparisons<'a>(judged: Judged<'_>) -> Option<Guess<'a>> {
    let history = judged.history;
    let has_compared = |one: &Operation| {
        one.function == Function::Cas
            && matches!(one.outcome, Outcome::Failed { .. })
            && history.names.refusal(one.result).is_none()
    };
    let is_open =
        history.ignored.is_failed_cas_assumed && history.operations.iter().any(has_compared);
    let guess = Guess::new(
        "a cas that fails has found another value",
        "give --failed-cas observed if so, and =absent if not",
    );
    is_open.then(|| guess.tried_by(|other| other.conventions.failed_cas = FailedCas::Observed))
}

/// A write with an error counts as pending. But it may have been refused, and in Porcupine, it cannot take effect after
/// its `Return`: if it is the only source of a value that was read, it has succeeded by then.
fn writes_with_errors<'a>(history: &History, errors: &Errors<'_>) -> Vec<Guess<'a>> {
    let of = |place: usize| &history.operations[place];
    let written = |one: &Operation| Some((one.key, one.written(&history.names)?));
    let reads = history
        .operations
        .iter()
        .filter(|one| one.is_ok() && one.result != history.conventions.initial);
    let mut unexplained = FxHashSet::from_iter(reads.map(|one| (one.key, one.result)));
    let mut sources = FxHashSet::default();
    for value in history
        .operations
        .iter()
        .filter(|one| !matches!(one.outcome, Outcome::Failed { .. }))
        .filter_map(written)
    {
        if !sources.insert(value) {
            unexplained.remove(&value);
        }
    }
    let refused =
        groups(errors, |error, place| !of(place).function.observes() && !is_about_transport(error));
    let refused = refused.into_iter().map(|(error, places)| {
        let reading = format!("the answer `{error}` to a write means that it had no effect");
        Guess::new(reading, either(&error, "fail")).tried_by_ending(places, End::Fail)
    });
    let read = groups(errors, |_, place| {
        written(of(place)).is_some_and(|value| unexplained.contains(&value))
    });
    let decided = read.into_iter().map(|(error, places)| {
        let reading = format!("a write with the answer `{error}` cannot take effect after its `Return`, as in Porcupine");
        Guess::new(reading, format!("give {} if it can", option("outcome", &error, "unknown"))).tried_by_ending(places, End::Ok)
    });
    decided.chain(refused).collect()
}

fn either(error: &str, meaning: &str) -> String {
    format!("give {} if so, and =unknown if not", option("outcome", error, meaning))
}

/// Returns the errors that have wanted operations, each with these.
fn groups(
    errors: &Errors<'_>,
    is_wanted: impl Fn(&str, usize) -> bool,
) -> Vec<(String, Vec<usize>)> {
    let mut groups = Vec::<(String, Vec<usize>)>::new();
    for (error, places) in errors {
        let places =
            Vec::from_iter(places.iter().copied().filter(|place| is_wanted(error, *place)));
        let start = error.chars().take_while(|c| !c.is_control()).take(MOST_CHARACTERS);
        match groups.get_mut(MOST_ERRORS - 1) {
            _ if places.is_empty() => {}
            Some((_, last)) => last.extend(places),
            None => groups.push((start.collect(), places)),
        }
    }
    groups
}
