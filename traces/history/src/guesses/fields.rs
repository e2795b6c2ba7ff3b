//! Other readings of ignored fields. The operations that have a field, and its values, show what it can be: a part of
//! the key, a status, or an argument or result of some functions.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use super::guess::{Guess, Judged, OWN_MODEL, Weight, is_about_transport, option};
use crate::ignored::{Field, Side, is_set, is_time};
use crate::meanings::{End, extend_keys};
use crate::{Function, History, Operation, StepKind, Value};

/// Number of values up to which a field can be a status that every answer has. Real clients see only a few codes.
const MOST_STATUSES: usize = 8;

/// Number of operations from which a field that never repeats counts as an id. Two values can differ by chance.
const FEWEST_IDS: usize = 3;

/// Number up to which processes must count for a field to be their sequence number. A version can rise in step
/// with a process for a few operations.
const FEWEST_COUNTED: u64 = 8;

pub(super) fn guesses(judged: Judged<'_>) -> Vec<Guess<'_>> {
    let history = judged.history;
    let options = history.ignored.options.iter();
    let mut all = Vec::from_iter(options.map(|name| unchecked(name, Side::Call, 0)));
    let mut previous: Option<Usage<'_>> = None;
    for field in &history.ignored.fields {
        let usage =
            Usage { history, field, values: field.values.by_operation(history.operations.len()) };
        // An object of the user's own gets every argument.
        let is_read = judged.object.is_none() && field.name == "value";
        if is_read
            || usage.is_constant()
            || usage.is_measured()
            || previous.as_ref().is_some_and(|call| usage.repeats(call))
        {
            continue;
        }
        match (field.is_status, judged.holds) {
            (true, true) => {}
            (true, false) => all.extend(usage.status()),
            (false, true) => all.extend(usage.against_pass()),
            (false, false) => all.extend(usage.against_violation()),
        }
        previous = Some(usage);
    }
    all
}

/// A field with its value in each operation.
struct Usage<'a> {
    history: &'a History,
    field: &'a Field,
    values: Vec<&'a str>,
}

impl<'a> Usage<'a> {
    fn against_pass(&self) -> Vec<Guess<'a>> {
        let guess = match self.users(|one| !observes(self.history, one)).first() {
            Some(&place) => Some(self.unchecked(place)),
            // As a key, nearly any field would break a correct history, so this cannot count against the pass.
            None if self.field.side == Side::Call => {
                self.key().map(|key| key.weighing(Weight::Convention))
            }
            None => self.first_if_version().map(|place| self.unchecked(place)),
        };
        guess.filter(|_| !self.is_id()).into_iter().collect()
    }

    fn against_violation(&self) -> Vec<Guess<'a>> {
        if self.field.side == Side::Result || self.is_id() {
            return Vec::new();
        }
        [self.key(), self.status(), self.of_writes().or_else(|| self.of_reads())]
            .into_iter()
            .flatten()
            .collect()
    }

    /// Returns the operations that count as successful, with their indices and values.
    fn acknowledged(&self) -> impl Iterator<Item = (usize, &'a Operation, &'a str)> {
        let all = self.history.operations.iter().enumerate().filter(|(_, one)| one.is_ok());
        all.map(|(place, one)| (place, one, self.values[place]))
    }

    fn carriers(&self) -> impl Iterator<Item = (usize, &'a Operation, &'a str)> {
        self.acknowledged().filter(|(.., value)| is_set(value))
    }

    /// Returns the operations that make use of the field, if all are of one kind. The others leave it unset, or at one
    /// default such as -1.
    fn users(&self, is_of_kind: impl Fn(&Operation) -> bool) -> Vec<usize> {
        let others = || self.acknowledged().filter(|(_, one, _)| !is_of_kind(one));
        if others().all(|(.., value)| !is_set(value)) && self.carriers().next().is_some() {
            return self.carriers().map(|(place, ..)| place).collect();
        }
        let Some((.., default)) = others().next() else { return Vec::new() };
        let has_default = others().all(|(.., value)| value == default)
            && match self.field.side {
                Side::Call => true,
                Side::Either => !self.follows_from_function(),
                Side::Answer | Side::Result => false,
            };
        let users = self.acknowledged().take_while(|_| has_default);
        users.filter(|(.., value)| *value != default).map(|(place, ..)| place).collect()
    }

    /// Whether each function has one value, as with the method of a request in HTTP.
    fn follows_from_function(&self) -> bool {
        let mut firsts = FxHashMap::default();
        self.acknowledged()
            .all(|(_, one, value)| *firsts.entry(one.function).or_insert(value) == value)
    }

    /// Returns the first operation that has the field, if that changes with most writes, and most reads repeat
    /// that of the write which they have seen.
    fn first_if_version(&self) -> Option<usize> {
        let history = self.history;
        let writes = || self.carriers().filter(|(_, one, _)| !observes(history, one));
        let (mut versions, mut count) = (FxHashSet::default(), 0);
        for (_, one, value) in writes() {
            versions.insert((one.key, value));
            count += 1;
        }
        let keys = FxHashSet::from_iter(versions.iter().map(|(key, _)| key)).len();
        if 2 * (versions.len() - keys) <= count - keys {
            return None;
        }
        let written = writes().map(|(_, one, value)| (one.written(&history.names), value));
        let written = FxHashSet::from_iter(written);
        let reads = self.carriers().filter(|(_, one, _)| observes(history, one));
        let votes = reads.map(
            |(_, one, value)| if written.contains(&(Some(one.result), value)) { 1 } else { -1 },
        );
        writes().next().map(|(place, ..)| place).filter(|_| votes.sum::<i64>() > 0)
    }

    /// Whether different functions all have one value. With a single function, it can be a condition or a result.
    fn is_constant(&self) -> bool {
        self.values.windows(2).all(|pair| pair[0] == pair[1])
            && self.history.operations.windows(2).any(|pair| pair[0].function != pair[1].function)
    }

    /// Whether the field is a time that every function has, which an argument would not be.
    fn is_measured(&self) -> bool {
        is_time(&self.field.name) && {
            let timed = FxHashSet::from_iter(self.carriers().map(|(_, one, _)| one.function));
            self.acknowledged().all(|(_, one, _)| timed.contains(&one.function))
        }
    }

    /// Whether answers only copy the field from their calls, as in Jepsen.
    fn repeats(&self, call: &Usage<'_>) -> bool {
        self.field.name == call.field.name
            && self.carriers().all(|(place, _, value)| value == call.values[place])
    }

    fn is_id(&self) -> bool {
        self.field.side != Side::Result && (self.is_sequence_number() || self.is_unique())
    }

    /// Whether each process counts its own requests: all of them, or those that have the field.
    fn is_sequence_number(&self) -> bool {
        let mut counts = FxHashMap::<u32, (u64, u64)>::default();
        let mut all = self.history.operations.iter().zip(&self.values);
        let is_counted = all.all(|(one, value)| {
            let (requests, last) = counts.entry(one.process).or_default();
            *requests += 1;
            let before = *last;
            *last = if is_set(value) { value.parse().unwrap_or(0) } else { before };
            !is_set(value)
                || *last == before + 1
                || (*requests - 1..=*requests).contains(last) && *last > before
        });
        // A single process could as well be following a version.
        is_counted && counts.values().filter(|(_, last)| *last >= FEWEST_COUNTED).count() > 1
    }

    /// Whether each operation has a value of its own.
    fn is_unique(&self) -> bool {
        let mut seen = FxHashSet::default();
        self.acknowledged().all(|(.., value)| !value.is_empty() && seen.insert(value))
            && seen.len() >= FEWEST_IDS
            && (seen.len() > MOST_STATUSES || !seen.into_iter().any(is_about_transport))
    }

    fn advice(&self, if_so: &str) -> String {
        format!("{if_so} if so, and {} if not", option("field", &self.field.name, "ignore"))
    }

    fn unchecked(&self, place: usize) -> Guess<'a> {
        unchecked(&self.field.name, self.field.side, place)
    }

    fn key(&self) -> Option<Guess<'a>> {
        let field = self.field;
        if field.side >= Side::Answer {
            return None;
        }
        let mut firsts = FxHashMap::default();
        let mut all = self.history.operations.iter().zip(&self.values);
        let place =
            all.position(|(one, value)| *firsts.entry(one.key).or_insert(value) != value)?;
        let advice = self.advice(&format!("give {}", option("field", &field.name, "key")));
        let guess = Guess::new(place, format!("`{}` is part of the key", field.name), advice);
        if self.history.ignored.are_values_derived {
            return Some(guess);
        }
        Some(guess.tried_by(|history| extend_keys(history, &field.values)).weighing(Weight::Likely))
    }

    /// A value can tell of a failure, unless it comes with a result, or is the only one that its function has.
    fn status(&self) -> Option<Guess<'a>> {
        if self.field.side == Side::Call {
            return None;
        }
        let mut successes = FxHashSet::default();
        let mut by_function = FxHashMap::<_, FxHashSet<&str>>::default();
        for (_, one, value) in self.acknowledged() {
            by_function.entry(one.function).or_default().insert(value);
            successes.extend(has_found_something(self.history, one).then_some(value));
        }
        if successes.len() > MOST_STATUSES {
            return None;
        }
        let may_fail = |(_, one, value): &(usize, &Operation, &str)| {
            let varies = by_function[&one.function].len() > 1;
            !value.is_empty() && !successes.contains(value) && (varies || is_about_transport(value))
        };
        let places = Vec::from_iter(self.acknowledged().filter(may_fail).map(|(place, ..)| place));
        let values = BTreeSet::from_iter(places.iter().map(|place| self.values[*place]));
        if values.len() > MOST_STATUSES && successes.len() > 1 {
            return None;
        }
        let example = values.iter().max_by_key(|value| is_about_transport(value))?;
        let name = &self.field.name;
        let unknown = option("outcome", &format!("{name}:{example}"), "unknown");
        let shown = Vec::from_iter(values.iter().copied().take(MOST_STATUSES)).join("`, `");
        let reading = format!("`{name}` tells of failures (`{shown}`)");
        let advice = self.advice(&format!("give {unknown} (or =fail, =absent, =ok)"));
        Some(Guess::new(places[0], reading, advice).tried_by_ending(places, End::Unknown))
    }

    /// An argument of writes, such as a time to live or the mode of a lock, can change all that follows on their keys.
    fn of_writes(&self) -> Option<Guess<'a>> {
        let history = self.history;
        let users = self.users(|one| !observes(history, one));
        // A value in each operation on a lock names the lock or its client.
        let is_name = self.field.name == "value" && users.len() == self.acknowledged().count();
        let first = *users.first().filter(|_| self.field.side != Side::Answer && !is_name)?;
        let keys = FxHashSet::from_iter(users.iter().map(|place| history.operations[*place].key));
        let all = 0..history.operations.len();
        let places = all.filter(|place| keys.contains(&history.operations[*place].key));
        Some(self.unchecked(first).tried_by_ending(places.collect(), End::Fail))
    }

    /// An argument of reads, such as an old revision, concerns only them, and so does a result in an unknown field.
    fn of_reads(&self) -> Option<Guess<'a>> {
        let users = self.users(|one| one.function.observes());
        let first = *users.first()?;
        let has_results =
            self.acknowledged().any(|(_, one, _)| has_found_something(self.history, one));
        (self.field.side <= Side::Either || !has_results)
            .then(|| self.unchecked(first).tried_by_ending(users, End::Unknown))
    }
}

fn unchecked<'a>(name: &str, side: Side, place: usize) -> Guess<'a> {
    let what = match side {
        Side::Call => "a condition or an argument",
        Side::Either => "a condition, an argument or a result",
        Side::Answer | Side::Result => "an answer that matters, such as a version or a fence",
    };
    let advice = format!("{OWN_MODEL}, or give {}", option("field", name, "ignore"));
    Guess::new(place, format!("the ignored `{name}` is {what}"), advice)
}

fn observes(history: &History, operation: &Operation) -> bool {
    match (history.steps(operation), operation.function) {
        (Some(steps), _) => steps.iter().any(|step| !step.is_change()),
        (None, Function::Other(_)) => operation.result != Value::Nil,
        (None, function) => function.observes(),
    }
}

/// Whether an operation has returned more than the zero value that a client may return after a failure.
fn has_found_something(history: &History, operation: &Operation) -> bool {
    let is_something = |value| match value {
        Value::Nil | Value::Int(0) | Value::Bool(false) => false,
        Value::Text(text) => !history.names.text(text).is_empty(),
        Value::List(list) => !history.names.list(list).is_empty(),
        _ => true,
    };
    match history.steps(operation) {
        Some(steps) => steps.iter().any(|step| {
            step.kind == StepKind::Read && is_something(step.value())
                || !history.elements(step).is_empty()
        }),
        None => observes(history, operation) && is_something(operation.result),
    }
}
