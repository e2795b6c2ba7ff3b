//! What the operations that have an ignored field, and its values, show about it.

use std::hash::Hash;

use rustc_hash::{FxHashMap, FxHashSet};

use super::guess::{Guess, OWN_MODEL, is_about_transport, option};
use crate::ignored::{Field, Side, is_set, is_time};
use crate::{Function, History, Operation, StepKind, Value};

/// Number of values up to which a field can be a status or a name. Real clients see only a few codes or tenants.
pub(super) const FEW: usize = 8;

/// Number of operations from which a field that never repeats counts as an id. Two values can differ by chance.
const FEWEST_IDS: usize = 3;

/// A field with its value in each operation.
pub(super) struct Usage<'a> {
    pub history: &'a History,
    pub field: &'a Field,
    pub values: Vec<&'a str>,
}

impl<'a> Usage<'a> {
    pub fn of(history: &'a History, field: &'a Field) -> Usage<'a> {
        Usage { history, field, values: field.values.by_operation(history.operations.len()) }
    }

    /// Returns the operations that count as successful, with their indices and values.
    pub fn acknowledged(&self) -> impl Iterator<Item = (usize, &'a Operation, &'a str)> {
        let all = self.history.operations.iter().enumerate().filter(|(_, one)| one.is_ok());
        all.map(|(place, one)| (place, one, self.values[place]))
    }

    pub fn carriers(&self) -> impl Iterator<Item = (usize, &'a Operation, &'a str)> {
        self.acknowledged().filter(|(.., value)| is_set(value))
    }

    /// Returns the operations that make use of the field, if all are of one kind. The others leave it unset, or at one
    /// default such as -1.
    pub fn users(&self, is_of_kind: impl Fn(&Operation) -> bool) -> Vec<usize> {
        let others = || self.acknowledged().filter(|(_, one, _)| !is_of_kind(one));
        if others().all(|(.., value)| !is_set(value)) && self.carriers().next().is_some() {
            return self.carriers().map(|(place, ..)| place).collect();
        }
        let Some((.., default)) = others().next() else { return Vec::new() };
        let has_default = others().all(|(.., value)| value == default)
            && (self.field.side == Side::Call
                || self.field.side == Side::Either && !self.follows_from(|one| one.function));
        let users = self.acknowledged().take_while(|_| has_default);
        users.filter(|(.., value)| *value != default).map(|(place, ..)| place).collect()
    }

    /// Whether operations with one `property` have one value, as each function has with the method of a request in HTTP.
    pub fn follows_from<T: Eq + Hash>(&self, property: impl Fn(&Operation) -> T) -> bool {
        let mut firsts = FxHashMap::default();
        self.history
            .operations
            .iter()
            .zip(&self.values)
            .all(|(one, value)| *firsts.entry(property(one)).or_insert(value) == value)
    }

    /// Whether a number is lower than that of an operation on its key which had returned before.
    pub fn falls(&self, is_of_kind: impl Fn(&Operation) -> bool) -> bool {
        let numbers = self.carriers().filter(|(_, one, _)| is_of_kind(one));
        let mut all = Vec::from_iter(numbers.filter_map(|(_, one, value)| {
            Some((one.key, value.parse::<i64>().ok()?, one.call, one.end()))
        }));
        all.sort_unstable();
        all.chunk_by(|one, other| one.0 == other.0).any(|of_key| {
            let mut last_call = 0;
            of_key.iter().any(|&(.., call, end)| {
                last_call = last_call.max(call);
                end < last_call
            })
        })
    }

    /// Whether most writes of a key have a value of their own, and most reads repeat that of the write which they have seen.
    pub fn is_version(&self) -> bool {
        let history = self.history;
        let writes = || self.carriers().filter(|(_, one, _)| !observes(history, one));
        let versions = FxHashSet::from_iter(writes().map(|(_, one, value)| (one.key, value)));
        let keys = FxHashSet::from_iter(versions.iter().map(|(key, _)| key)).len();
        let written = FxHashSet::from_iter(
            writes().map(|(_, one, value)| (one.written(&history.names), value)),
        );
        let reads = self.carriers().filter(|(_, one, _)| observes(history, one));
        let votes = reads.map(
            |(_, one, value)| if written.contains(&(Some(one.result), value)) { 1 } else { -1 },
        );
        2 * (versions.len() - keys) > writes().count() - keys && votes.sum::<i64>() > 0
    }

    /// Whether the field has a few values, which clients choose anew for their reads and writes alike, as with a tenant.
    pub fn is_name(&self) -> bool {
        let of = |is_read| {
            FxHashSet::from_iter(
                self.acknowledged()
                    .filter(|(_, one, _)| observes(self.history, one) == is_read)
                    .map(|(.., value)| value),
            )
        };
        let (read, written) = (of(true), of(false));
        let processes = FxHashSet::from_iter(self.acknowledged().map(|(_, one, _)| one.process));
        let is_of_client =
            self.follows_from(|one| one.process) && processes.len() < self.acknowledged().count();
        !read.is_disjoint(&written)
            && read.union(&written).count() <= FEW
            && !read.contains("")
            && !is_of_client
    }

    fn functions(&self) -> FxHashSet<Function> {
        self.acknowledged().map(|(_, one, _)| one.function).collect()
    }

    /// Whether several functions all have one value. With a single function, it can be a condition or a result.
    pub fn is_constant(&self) -> bool {
        self.functions().len() > 1 && self.values.windows(2).all(|pair| pair[0] == pair[1])
    }

    /// Whether the values show that the field is a constant, a measured time or an id.
    pub fn is_harmless(&self) -> bool {
        let is_measured = is_time(&self.field.name)
            && self.functions() == self.carriers().map(|(_, one, _)| one.function).collect();
        self.is_constant()
            || is_measured
            || self.field.side != Side::Result && (self.is_sequence_number() || self.is_unique())
    }

    /// Whether each process counts its own requests: all of them, or those that have the field.
    pub fn is_sequence_number(&self) -> bool {
        let mut counts = FxHashMap::<u32, (usize, usize)>::default();
        let is_counted = self.history.operations.iter().zip(&self.values).all(|(one, value)| {
            let (requests, last) = counts.entry(one.process).or_default();
            *requests += 1;
            let before = *last;
            *last = if is_set(value) { value.parse().unwrap_or(0) } else { before };
            !is_set(value)
                || *last == before + 1
                || (*requests - 1..=*requests).contains(last) && *last > before
        });
        // A version can rise in step with one process, or for a few operations.
        is_counted && counts.values().filter(|(_, last)| *last >= FEW).count() > 1
    }

    /// Whether each operation has a value of its own.
    pub fn is_unique(&self) -> bool {
        let mut seen = FxHashSet::default();
        self.acknowledged().all(|(.., value)| !value.is_empty() && seen.insert(value))
            && seen.len() >= FEWEST_IDS
            && (seen.len() > FEW || !seen.into_iter().any(is_about_transport))
    }

    /// Returns a reading of the field, which `if_so` settles.
    pub fn guess(&self, reading: &str, if_so: &str) -> Guess<'a> {
        let advice = format!(
            "{if_so} if so, and give {} if not",
            option("field", &self.field.name, "ignore")
        );
        Guess::new(format!("`{}` {reading}", self.field.name), advice)
    }

    pub fn unchecked(&self) -> Guess<'a> {
        let reading = match self.field.side {
            Side::Call => "is a condition",
            Side::Either => "is a condition, or an answer that matters",
            Side::Answer | Side::Result => {
                "is an answer that matters, such as a version or a fence"
            }
        };
        self.guess(reading, OWN_MODEL)
    }
}

pub(super) fn observes(history: &History, operation: &Operation) -> bool {
    match (history.steps(operation), operation.function) {
        (Some(steps), _) => steps.iter().any(|step| !step.is_change()),
        (None, Function::Other(_)) => operation.result != Value::Nil,
        (None, function) => function.observes(),
    }
}

/// Whether an operation has returned more than the zero value that a client may return after a failure.
pub(super) fn has_found_something(history: &History, operation: &Operation) -> bool {
    let is_something = |value| !history.names.is_zero(value);
    match history.steps(operation) {
        Some(steps) => steps.iter().any(|step| {
            step.kind == StepKind::Read && is_something(step.value())
                || !history.elements(step).is_empty()
        }),
        None => observes(history, operation) && is_something(operation.result),
    }
}
