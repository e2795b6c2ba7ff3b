//! Meanings that the user states for fields and errors, and the changes that they make to a history. The module
//! `guesses` tries the same changes, so that an option does what a report has promised.

use std::str::FromStr;
use std::sync::Arc;

use base::spelling::is_same;
use base64::prelude::{BASE64_STANDARD, Engine};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::ignored::Column;
use crate::{Function, History, Key, Names, NilRead, Outcome, StepKind, Value};

/// The meaning of a field. Parsed from a text such as `Namespace=key` or `ETag=ignore`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldMeaning {
    /// Name of the field in the file.
    pub name: String,
    /// What the field is used for.
    pub role: Role,
}

/// What the user says that a field is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// A part of the key, such as a namespace.
    Key,
    /// Nothing that a verdict can depend on.
    Ignore,
    /// The value or the result, written in another way than usual.
    Encoded(Encoding),
}

/// A way to write values or results that differs from that of the objects.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Encoding {
    /// Texts are in base64, as Go writes `[]byte`.
    Base64,
    /// A change of a counter returns the count before it, as fetch-and-add does.
    OldCount,
    /// The offsets of a log count from this number, and not from 0.
    OffsetsFrom(i64),
}

impl FromStr for FieldMeaning {
    type Err = String;

    fn from_str(text: &str) -> Result<FieldMeaning, String> {
        const EXPECTED: &str =
            "expected NAME=key, NAME=ignore, value=base64, result=old-count or result=from-N";
        let (name, role) = text.rsplit_once('=').ok_or(EXPECTED)?;
        let name = name.trim_start_matches(':');
        let role = match (&*name.to_lowercase(), role) {
            (_, "key") => Role::Key,
            (_, "ignore") => Role::Ignore,
            ("value", "base64") => Role::Encoded(Encoding::Base64),
            ("result", "old-count") => Role::Encoded(Encoding::OldCount),
            ("result", _) => {
                let first = role.strip_prefix("from-").and_then(|first| first.parse().ok());
                Role::Encoded(Encoding::OffsetsFrom(first.ok_or(EXPECTED)?))
            }
            _ => return Err(EXPECTED.to_owned()),
        };
        Ok(FieldMeaning { name: name.to_owned(), role })
    }
}

/// The meaning of an error or a status. Parsed from a text such as `NoSuchKey=absent` or `Status:503=unknown`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutcomeMeaning {
    /// A part of the error, or `FIELD:VALUE` for a status.
    text: String,
    /// How the operations with this error or status ended.
    pub end: End,
}

/// How an operation ended, in the words of `--outcome`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    /// The operation took effect.
    Ok,
    /// The key had no value.
    Absent,
    /// A conditional write found another value than it expected.
    Mismatch,
    /// The operation had no effect, and says nothing about the value.
    Fail,
    /// The operation may take effect, or not.
    Unknown,
}

impl FromStr for OutcomeMeaning {
    type Err = String;

    fn from_str(text: &str) -> Result<OutcomeMeaning, String> {
        const EXPECTED: &str = "expected ERROR=MEANING or FIELD:VALUE=MEANING, with ok, absent, mismatch, fail or unknown";
        let (text, end) = text.rsplit_once('=').ok_or(EXPECTED)?;
        let end = match end {
            "ok" => End::Ok,
            "absent" => End::Absent,
            "mismatch" => End::Mismatch,
            "fail" => End::Fail,
            "unknown" => End::Unknown,
            _ => return Err(EXPECTED.to_owned()),
        };
        Ok(OutcomeMeaning { text: text.to_owned(), end })
    }
}

impl OutcomeMeaning {
    /// Returns the first meaning that fits an error. A part of a text is enough, because errors often name their key.
    pub fn of_error(all: &[OutcomeMeaning], error: &str) -> Option<End> {
        let is_code = error.parse::<i64>().is_ok();
        let fits = |text: &str| if is_code { error == text } else { error.contains(text) };
        all.iter().find(|one| fits(&one.text)).map(|one| one.end)
    }

    /// Returns the value that has this meaning, if it is one of the field `name`.
    pub fn value_of(&self, name: &str) -> Option<&str> {
        self.text.split_once(':').filter(|(own, _)| is_same(own, name)).map(|(_, value)| value)
    }
}

/// Makes the values of a field a part of the keys.
pub fn extend_keys(history: &mut History, values: &Column) {
    history.replaced_keys = history.names.keys();
    let has_revisions = !history.revisions.answers.is_empty();
    let mut parts = FxHashMap::default();
    for (place, text) in values.by_operation(history.operations.len()).into_iter().enumerate() {
        let part = match text.parse::<i64>() {
            Ok(number) if number.to_string() == text => Value::Int(number),
            _ => Value::Text(history.names.intern(text)),
        };
        let operation = history.operations[place];
        parts.extend(has_revisions.then_some(((Some(operation.process), operation.call), part)));
        let Some(mut steps) = history.steps(&operation).map(<[_]>::to_vec) else {
            history.operations[place].key = Some(key_with(part, operation.key, &mut history.names));
            continue;
        };
        for step in &mut steps {
            step.key = key_with(part, Some(step.key), &mut history.names);
            if step.kind == StepKind::ReadList {
                let elements = history.elements(step).to_vec();
                *step = history.read_of_list(step.key, &elements);
            }
        }
        history.operations[place] = history.transaction(operation, &steps);
    }
    let revisions = Arc::make_mut(&mut history.revisions);
    for answer in &mut revisions.answers {
        let Some(&part) = parts.get(&(answer.origin.process, answer.origin.call)) else { continue };
        for change in answer.changes.iter_mut().chain(&mut answer.found) {
            let key = Some(change.key).filter(|key| history.names.key(*key) != Value::Nil);
            change.key = key_with(part, key, &mut history.names);
        }
    }
    if !std::mem::take(&mut revisions.watches).is_empty() {
        revisions.unchecked.insert("watches, whose events lack the field that is part of the key");
    }
}

fn key_with(part: Value, key: Option<Key>, names: &mut Names) -> Key {
    let whole = key.map_or(part, |key| Value::List(names.intern_list(&[part, names.key(key)])));
    names.intern_key(whole)
}

/// Changes the outcomes of the operations with these indices. The revisions of those without success count no more.
pub fn set_ends(history: &mut History, ends: impl Iterator<Item = (usize, End)>) {
    let mut void = FxHashSet::default();
    for (place, end) in ends {
        set_end(history, place, end);
        let one = &history.operations[place];
        void.extend((end != End::Ok).then_some((Some(one.process), one.call)));
    }
    let answers = &mut Arc::make_mut(&mut history.revisions).answers;
    answers.retain(|answer| !void.contains(&(answer.origin.process, answer.origin.call)));
}

/// Changes the outcome of an operation, unless it has never returned, or the outcome means nothing for it.
fn set_end(history: &mut History, place: usize, end: End) {
    let operation = history.operations[place];
    let Some(at) = history.waited_until(&operation) else { return };
    let was_ok = matches!(operation.outcome, Outcome::Ok { .. });
    let (outcome, result) = match (end, operation.function) {
        (End::Unknown, _) => (Outcome::Pending, Value::Nil),
        // A read that has not succeeded has no result to go by.
        (End::Ok, function) if was_ok || function.observes() => return,
        (End::Ok, _) => (Outcome::Ok { at }, Value::Nil),
        (End::Absent, function) if function.observes() => {
            take_nil_literally(history);
            (Outcome::Ok { at }, history.ignored.absent)
        }
        (End::Absent | End::Mismatch, Function::Cas | Function::Write) => {
            (Outcome::Failed { at }, Value::Nil)
        }
        _ => (Outcome::Failed { at }, history.names.intern_refusal("refused")),
    };
    history.operations[place].outcome = outcome;
    if history.steps(&operation).is_none() {
        history.operations[place].result = result;
    }
}

/// Lets nil mean "no value". The reads for which it has meant "any value" become pending, which says as little.
fn take_nil_literally(history: &mut History) {
    if std::mem::replace(&mut history.conventions.nil_read, NilRead::Value) == NilRead::Wildcard {
        for one in history.operations.iter_mut().filter(|one| one.is_ok()) {
            if one.function == Function::Read && one.result == Value::Nil {
                one.outcome = Outcome::Pending;
            }
        }
    }
}

/// Removes the results of all operations that are not called for their result.
pub fn drop_results(history: &mut History) {
    for one in history.operations.iter_mut().filter(|one| one.is_ok()) {
        let is_needed = one.function.observes()
            || matches!(one.function, Function::Other(_))
            || history.names.previous(one.result).is_some();
        if !is_needed {
            one.result = Value::Nil;
        }
    }
}

/// Rewrites values and results as the objects expect them.
pub fn decode(history: &mut History, encoding: Encoding) {
    let History { operations, names, .. } = history;
    for one in operations {
        if encoding == Encoding::Base64 {
            one.argument = without_base64(one.argument, names);
            one.result = without_base64(one.result, names);
        }
        let Value::Int(result) = &mut one.result else { continue };
        let amount = if let Value::Int(amount) = one.argument { amount } else { 1 };
        *result = match (encoding, one.function) {
            (Encoding::OldCount, Function::Add | Function::Increment) => {
                result.saturating_add(amount)
            }
            (Encoding::OldCount, Function::Decrement) => result.saturating_sub(amount),
            (Encoding::OffsetsFrom(first), Function::Append) => result.saturating_sub(first),
            _ => *result,
        };
    }
}

fn without_base64(value: Value, names: &mut Names) -> Value {
    match value {
        Value::Text(text) => {
            from_base64(names.text(text)).map_or(value, |text| Value::Text(names.intern(&text)))
        }
        Value::List(list) if names.refusal(value).is_none() => {
            let mut items = names.list(list).to_vec();
            items.iter_mut().for_each(|item| *item = without_base64(*item, names));
            Value::List(names.intern_list(&items))
        }
        _ => value,
    }
}

/// Returns a character for each byte, so that any bytes can be appended to each other.
pub(crate) fn from_base64(text: &str) -> Option<String> {
    Some(BASE64_STANDARD.decode(text).ok()?.into_iter().map(char::from).collect())
}
