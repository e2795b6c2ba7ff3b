//! Other readings of what the built-in objects drop or assume: answers, encodings, kinds of locks and initial values.

use rustc_hash::{FxHashMap, FxHashSet};

use super::guess::{Guess, Judged, OWN_MODEL, Weight};
use crate::meanings::{Encoding, decode, drop_results, from_base64};
use crate::unjudged_answers::unjudged_answer;
use crate::{Function, History, Operation, Outcome, Value};

pub(super) fn guesses(judged: Judged<'_>) -> Vec<Guess<'_>> {
    let history = judged.history;
    let Some(object) = judged.object else { return Vec::new() };
    if judged.holds {
        return dropped_answers(history, object);
    }
    let variants = match object {
        _ if history.ignored.is_encoding_stated => Vec::new(),
        "kv" => vec![base64(history)],
        "counter" => vec![old_counts(history)],
        "log" => vec![first_offset(history), lengths(history)],
        "lock" => vec![reentrant(history)],
        _ => Vec::new(),
    };
    let mut all = Vec::from_iter(variants.into_iter().flatten());
    for guess in &mut all {
        match judged.is_object_named {
            true => guess.weight = Weight::Convention,
            false => guess.advice += &format!(", or else give --object {object}"),
        }
    }
    if object == "lock" && !judged.is_object_named {
        // Every broken lock looks like a semaphore, so this cannot count against the violation.
        let reading = "the lock is a semaphore, or its leases expire";
        all.push(Guess::new(0, reading, OWN_MODEL).weighing(Weight::Convention));
    }
    if judged.is_initial_assumed && matches!(object, "register" | "cas-register" | "kv") {
        all.extend(initial_value(history));
    }
    all
}

fn dropped_answers<'a>(history: &History, object: &str) -> Vec<Guess<'a>> {
    let is_dropped = |one: &Operation| match (one.function, one.result) {
        (Function::Append, Value::Int(_)) => object != "log",
        _ => unjudged_answer(one, history).is_some(),
    };
    let mut by_function = std::collections::BTreeMap::<Function, Vec<usize>>::new();
    for (place, one) in history.operations.iter().enumerate().filter(|(_, one)| is_dropped(one)) {
        by_function.entry(one.function).or_default().push(place);
    }
    // One text for all calls, such as `STORED`, only confirms them, unless it is a value.
    by_function.retain(|function, places| {
        let first = history.operations[places[0]].result;
        let differs =
            |one: &Operation| one.function == *function && one.is_ok() && one.result != first;
        !matches!(first, Value::Text(_))
            || history.operations.iter().any(|one| differs(one) || one.argument == first)
    });
    let guess = |(function, places): (Function, Vec<usize>)| match function {
        Function::Write => previous_values(places[0]),
        _ => {
            let reading =
                format!("the ignored answers of `{}` matter", function.name(&history.names));
            Guess::new(places[0], reading, format!("{OWN_MODEL}, or give --field result=ignore"))
        }
    };
    by_function.into_iter().map(guess).collect()
}

/// This reading is not tried, because only a reader can tell a missing answer from a previous value of nil.
fn previous_values<'a>(place: usize) -> Guess<'a> {
    let advice = "give --put-returns old if so, and --put-returns nothing if not";
    Guess::new(place, "the answers of `put` are the previous values", advice)
}

fn base64<'a>(history: &History) -> Option<Guess<'a>> {
    let place = history.operations.iter().position(|one| one.function == Function::Append)?;
    let values = history.operations.iter().flat_map(|one| [one.argument, one.result]);
    let mut texts = values.filter_map(|value| match value {
        Value::Text(text) => Some(history.names.text(text)),
        _ => None,
    });
    // Without padding, encoded texts can be appended as they are.
    let is_encoded = texts.clone().all(|text| from_base64(text).is_some())
        && texts.any(|text| text.ends_with('='));
    let guess = Guess::new(
        place,
        "values are in base64, as Go writes `[]byte`",
        "give --field value=base64",
    );
    is_encoded
        .then(|| guess.tried_by(|other| decode(other, Encoding::Base64)).weighing(Weight::Likely))
}

/// Returns the numbers that changes have returned, with their operations.
fn numbers(history: &History) -> impl Iterator<Item = (usize, i64)> {
    history.operations.iter().enumerate().filter_map(|(place, one)| match one.result {
        Value::Int(number) if !one.function.observes() => Some((place, number)),
        _ => None,
    })
}

fn old_counts<'a>(history: &History) -> Option<Guess<'a>> {
    let (place, least) = numbers(history).min_by_key(|(_, count)| *count)?;
    let reading = "a change returns the count before it, as fetch-and-add does";
    let guess = Guess::new(place, reading, "give --field result=old-count");
    let weight = if least == 0 { Weight::Likely } else { Weight::Open };
    Some(guess.tried_by(|other| decode(other, Encoding::OldCount)).weighing(weight))
}

fn first_offset<'a>(history: &History) -> Option<Guess<'a>> {
    let (place, least) =
        numbers(history).min_by_key(|(_, offset)| *offset).filter(|first| first.1 > 0)?;
    // Pending appends may have taken the first offsets.
    let first = if least - 1 <= history.pending() as i64 { 1 } else { least };
    let reading = format!("offsets count from {first}, and not from 0");
    let guess = Guess::new(place, reading, format!("give --field result=from-{first}"));
    Some(
        guess
            .tried_by(move |other| decode(other, Encoding::OffsetsFrom(first)))
            .weighing(Weight::Likely),
    )
}

/// Numbers that grow in real time, but with gaps, can be lengths or positions in bytes.
fn lengths<'a>(history: &History) -> Option<Guess<'a>> {
    let of = |place: usize| &history.operations[place];
    let mut all =
        Vec::from_iter(numbers(history).map(|(place, number)| (of(place).key, number, place)));
    all.sort_unstable();
    let mut gap = None;
    for appends in all.chunk_by(|one, other| one.0 == other.0) {
        let mut last_call = 0;
        for (&(_, before, earlier), &(_, number, place)) in appends.iter().zip(&appends[1..]) {
            last_call = last_call.max(of(earlier).call);
            if before == number || of(place).end() < last_call {
                return None;
            }
            gap = gap.or((number.abs_diff(before) > 1).then_some(place));
        }
    }
    let reading = "the numbers that appends return may have gaps, as lengths do";
    Some(Guess::new(gap?, reading, "give --field result=ignore").tried_by(drop_results))
}

/// A reentrant lock is a plain one without the calls that its holder makes between its first and its last.
fn reentrant<'a>(history: &History) -> Option<Guess<'a>> {
    let mut order = Vec::from_iter(0..history.operations.len());
    order.sort_by_key(|place| history.operations[*place].call);
    let mut depths = FxHashMap::<_, u32>::default();
    order.retain(|place| {
        let one = &history.operations[*place];
        let depth = depths.entry((one.process, one.key)).or_default();
        let before = *depth;
        *depth = match (one.function, one.outcome) {
            (Function::Acquire, Outcome::Ok { .. }) => before + 1,
            (Function::Release, Outcome::Ok { .. } | Outcome::Pending) => before.saturating_sub(1),
            _ => return false,
        };
        before.min(*depth) > 0
    });
    let guess = Guess::new(*order.first()?, "the lock is reentrant", OWN_MODEL);
    let leave_out = move |other: &mut History| {
        for place in &order {
            let one = &mut other.operations[*place];
            one.outcome = Outcome::Failed { at: one.call };
        }
    };
    Some(guess.tried_by(leave_out).weighing(Weight::Likely))
}

/// A value that nobody writes may be the initial one, if it was read before any change of its key had returned.
fn initial_value<'a>(history: &History) -> Option<Guess<'a>> {
    let mut first_changes = FxHashMap::default();
    for one in history.operations.iter().filter(|one| !one.function.observes()) {
        let at = if one.function == Function::Append { one.call } else { one.end() };
        let first = first_changes.entry(one.key).or_insert(at);
        *first = at.min(*first);
    }
    let is_early_read = |one: &Operation| {
        one.is_ok()
            && one.function == Function::Read
            && ![Value::Nil, history.conventions.initial].contains(&one.result)
            && first_changes.get(&one.key).is_none_or(|first| one.end() <= *first)
    };
    let all = || history.operations.iter();
    let mut unwritten =
        FxHashSet::from_iter(all().filter(|one| is_early_read(one)).map(|one| one.result));
    for value in all().filter_map(|one| one.written(&history.names)) {
        unwritten.remove(&value);
    }
    let place =
        all().position(|one| unwritten.contains(&one.result)).filter(|_| unwritten.len() == 1)?;
    let value = history.names.show(history.operations[place].result).to_string();
    let advice = format!("give --initial {} if so", base::terminal::single_quoted(&value));
    Some(Guess::new(place, format!("keys begin with {value}"), advice).weighing(Weight::Convention))
}
