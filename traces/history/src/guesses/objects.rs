//! Other readings of what readers and built-in objects drop or assume: answers, times, encodings, kinds of locks and
//! initial values.

use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::guess::{Guess, Judged, OWN_MODEL};
use crate::meanings::{Encoding, End, decode, drop_results, from_base64};
use crate::rewrites::{keep_only_existence, order_by_times, read_as_nil};
use crate::unjudged_answers::unjudged_answer;
use crate::{Function, History, NilRead, Operation, Outcome, StepKind, Value};

pub(super) fn guesses(judged: Judged<'_>) -> Vec<Guess<'_>> {
    let history = judged.history;
    let unchecked = history.notices.iter().filter(|notice| notice.hides_answers);
    let mut all = Vec::from_iter(
        unchecked.map(|notice| Guess::new(format!("this matters: {notice}"), OWN_MODEL)),
    );
    all.extend(times(history));
    let Some(object) = judged.object else { return all };
    if judged.holds {
        all.extend(dropped_answers(history, object));
        return all;
    }
    let variants = match object {
        _ if history.ignored.is_encoding_stated || judged.is_object_named => Vec::new(),
        "kv" => vec![base64(history)],
        "counter" => vec![old_counts(history)],
        "log" => vec![first_offset(history), lengths(history)],
        "lock" => vec![reentrant(history), without_holder(history)],
        _ => Vec::new(),
    };
    for mut guess in variants.into_iter().flatten() {
        guess.advice += &format!(", or else give --object {object}");
        all.push(guess);
    }
    all.extend(refusals(history));
    if judged.is_initial_assumed
        && matches!(object, "register" | "cas-register" | "kv" | "transactions")
    {
        all.extend([initial_value(history), zero_value(history)].into_iter().flatten());
    }
    all
}

/// Lines may be in another order than their times, as when the logs of clients were joined.
fn times<'a>(history: &History) -> Option<Guess<'a>> {
    if !history.ignored.is_order_assumed {
        return None;
    }
    let with_time =
        |position: u64| Some((position, (*history.line_times.get(position as usize)?)?));
    let operations = history.operations.iter().filter(|one| one.line > 0);
    let positions = operations.flat_map(|one| [one.call, one.end()]).filter(|at| *at != u64::MAX);
    let mut lines = positions.map(with_time).collect::<Option<Vec<_>>>()?;
    lines.sort_unstable();
    let is_contradicted = !lines.is_sorted_by_key(|(_, time)| time);
    let guess = Guess::new(
        "the field `time` counts, and not the order of the lines",
        "give --clock time if so, and --clock order if not",
    );
    is_contradicted.then(|| guess.tried_by(order_by_times))
}

fn dropped_answers<'a>(history: &History, object: &str) -> Vec<Guess<'a>> {
    let is_dropped = |one: &Operation| match (one.function, one.result) {
        (Function::Append, Value::Int(_)) => object != "log",
        _ => unjudged_answer(one, history).is_some(),
    };
    let mut by_function = BTreeMap::<Function, FxHashSet<Value>>::new();
    for one in history.operations.iter().filter(|one| is_dropped(one)) {
        by_function.entry(one.function).or_default().insert(one.result);
    }
    // One text for all calls, such as `STORED`, only confirms them, unless it is a value.
    let confirms = |function: Function, answer: Value| {
        let differs =
            |one: &Operation| one.function == function && one.is_ok() && one.result != answer;
        matches!(answer, Value::Text(_))
            && !history.operations.iter().any(|one| differs(one) || one.argument == answer)
    };
    by_function.retain(|function, answers| {
        !answers.iter().take(1).any(|answer| confirms(*function, *answer))
    });
    let advice = format!("{OWN_MODEL}, or give --field result=ignore");
    let guess = |(function, answers): (Function, FxHashSet<Value>)| match function {
        // Only a reader can tell a missing answer from a previous value of nil.
        Function::Write => Guess::new(
            "the answers of `put` are the previous values",
            "give --put-returns old if so, and --put-returns nothing if not",
        ),
        Function::Delete
            if answers
                .iter()
                .all(|answer| matches!(answer, Value::Bool(_) | Value::Int(0 | 1))) =>
        {
            Guess::new("the answer of `delete` says whether the key existed", &advice)
                .tried_by(keep_only_existence)
        }
        _ => Guess::new(
            format!("the ignored answers of `{}` matter", function.name(&history.names)),
            &advice,
        ),
    };
    by_function.into_iter().map(guess).collect()
}

/// The answer `false` to a write or a deletion can be the previous value, or say that there was none. Or it is a refusal.
fn refusals<'a>(history: &History) -> Option<Guess<'a>> {
    let is_refused = |one: &Operation| {
        matches!(one.function, Function::Write | Function::Delete)
            && one.result == Value::Bool(false)
    };
    let places = Vec::from_iter(
        (0..history.operations.len()).filter(|place| is_refused(&history.operations[*place])),
    );
    let guess = Guess::new(
        "the answer `false` means that a change was refused",
        "record it as `fail` if so, and give --field result=ignore if not",
    );
    (!places.is_empty()).then(|| guess.tried_by_ending(places, End::Fail))
}

fn base64<'a>(history: &History) -> Option<Guess<'a>> {
    history.operations.iter().find(|one| one.function == Function::Append)?;
    let values = history.operations.iter().flat_map(|one| [one.argument, one.result]);
    let mut texts = values.filter_map(|value| match value {
        Value::Text(text) => Some(history.names.text(text)),
        _ => None,
    });
    // Without padding, encoded texts can be appended as they are.
    let is_encoded = texts.clone().all(|text| from_base64(text).is_some())
        && texts.any(|text| text.ends_with('='));
    let guess =
        Guess::new("values are in base64, as Go writes `[]byte`", "give --field value=base64");
    is_encoded.then(|| guess.tried_by(|other| decode(other, Encoding::Base64)))
}

/// Returns the numbers that changes have returned, with their operations.
fn numbers(history: &History) -> impl Iterator<Item = (usize, i64)> {
    history.operations.iter().enumerate().filter_map(|(place, one)| match one.result {
        Value::Int(number) if !one.function.observes() => Some((place, number)),
        _ => None,
    })
}

fn old_counts<'a>(history: &History) -> Option<Guess<'a>> {
    numbers(history).next()?;
    let reading = "a change returns the count before it, as fetch-and-add does";
    let guess = Guess::new(reading, "give --field result=old-count");
    Some(guess.tried_by(|other| decode(other, Encoding::OldCount)))
}

fn first_offset<'a>(history: &History) -> Option<Guess<'a>> {
    let least = numbers(history).map(|(_, offset)| offset).min().filter(|least| *least > 0)?;
    // Pending appends may have taken the first offsets.
    let first = if least - 1 <= history.pending() as i64 { 1 } else { least };
    let reading = format!("offsets count from {first}, and not from 0");
    let guess = Guess::new(reading, format!("give --field result=from-{first}"));
    Some(guess.tried_by(move |other| decode(other, Encoding::OffsetsFrom(first))))
}

/// Numbers that grow in real time, but with gaps, can be lengths or positions in bytes.
fn lengths<'a>(history: &History) -> Option<Guess<'a>> {
    let of = |place: usize| &history.operations[place];
    let mut all =
        Vec::from_iter(numbers(history).map(|(place, number)| (of(place).key, number, place)));
    all.sort_unstable();
    let mut has_gap = false;
    for appends in all.chunk_by(|one, other| one.0 == other.0) {
        let mut last_call = 0;
        for (&(_, before, earlier), &(_, number, place)) in appends.iter().zip(&appends[1..]) {
            last_call = last_call.max(of(earlier).call);
            if before == number || of(place).end() < last_call {
                return None;
            }
            has_gap |= number.abs_diff(before) > 1;
        }
    }
    let reading = "the numbers that appends return may have gaps, as lengths do";
    has_gap.then(|| Guess::new(reading, "give --field result=ignore").tried_by(drop_results))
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
    order.first()?;
    let guess = Guess::new("the lock is reentrant", OWN_MODEL);
    let leave_out = move |other: &mut History| {
        for place in &order {
            let one = &mut other.operations[*place];
            one.outcome = Outcome::Failed { at: one.call };
        }
    };
    Some(guess.tried_by(leave_out))
}

/// After a call without an answer, a client goes on as a new process, which then releases a lock that it never took.
fn without_holder<'a>(history: &History) -> Option<Guess<'a>> {
    let mut known = FxHashSet::default();
    let mut firsts = history.operations.iter().filter(|one| known.insert(one.process));
    let is_continued = history.pending() > 0 && firsts.any(|one| one.function == Function::Release);
    let guess = Guess::new("any process may release the lock, as in Knossos", OWN_MODEL);
    is_continued.then(|| {
        guess.tried_by(|other| other.operations.iter_mut().for_each(|one| one.process = 0))
    })
}

/// Returns the keys and values that were read, or else those that were written, each with its operation.
fn accesses(
    history: &History,
    is_read: bool,
) -> impl Iterator<Item = (Option<crate::Key>, Value, &Operation)> {
    let all = history.operations.iter().filter(move |one| one.is_ok() || !is_read);
    all.flat_map(move |one| {
        let kind = if is_read { StepKind::Read } else { StepKind::Write };
        let steps = history.steps(one).into_iter().flatten().filter(move |step| step.kind == kind);
        let single = match is_read {
            true => (one.function == Function::Read).then_some(one.result),
            false => one.written(&history.names),
        };
        steps
            .map(move |step| (Some(step.key), step.value(), one))
            .chain(single.map(|value| (one.key, value, one)))
    })
}

/// Reads that no write explains may agree on the initial value. A single one has to have a value that nobody ever writes,
/// and to begin before a write of its key has returned.
fn initial_value<'a>(history: &History) -> Option<Guess<'a>> {
    let mut first_writes = FxHashMap::default();
    for (key, value, write) in accesses(history, false) {
        let first = first_writes.entry((key, value)).or_insert(write.call);
        *first = write.call.min(*first);
    }
    let says_nothing =
        |value| value == Value::Nil && history.conventions.nil_read == NilRead::Wildcard;
    let reads = accesses(history, true).filter(|(_, value, _)| !says_nothing(*value));
    let early = Vec::from_iter(reads.filter(|(key, value, read)| {
        first_writes.get(&(*key, *value)).is_none_or(|call| *call > read.end())
    }));
    let (key, value, read) =
        *early.first().filter(|(_, value, _)| *value != history.conventions.initial)?;
    let has_appends = history.operations.iter().any(|one| one.function == Function::Append);
    let is_supported = early.len() > 1
        || accesses(history, false).all(|(own, written, write)| {
            written != value && !(own == key && write.is_ok() && write.end() < read.call)
        });
    let shown = history.names.show(value).to_string();
    let advice = format!(
        "give --initial {} if so, or the right value",
        base::terminal::single_quoted(&shown)
    );
    let begin = move |other: &mut History| {
        (other.conventions.initial, other.is_initial_assumed) = (value, false)
    };
    (is_supported && (has_appends || early.iter().all(|read| read.1 == value)))
        .then(|| Guess::new(format!("keys begin with {shown}"), advice).tried_by(begin))
}

/// Go returns a zero value, such as the empty text, for a missing key.
fn zero_value<'a>(history: &History) -> Option<Guess<'a>> {
    let mut values = accesses(history, true).map(|(_, value, _)| value);
    let zero = values.find(|value| *value != Value::Nil && history.names.is_zero(*value))?;
    let has_deletions = history.operations.iter().any(|one| one.function == Function::Delete);
    let guess = Guess::new(
        format!("a read of {} has found no value", history.names.show(zero)),
        "record null for a missing key if so, and give --initial if not",
    );
    (has_deletions && accesses(history, false).all(|(_, value, _)| value != zero))
        .then(|| guess.tried_by(move |other| read_as_nil(other, zero)))
}
