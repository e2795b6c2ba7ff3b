//! Finds out which values a store had when the recording began.

use std::collections::BTreeMap;

use base::sort::SharedSort;
use history::{FailedCas, Function, History, Key, NilRead, Operation, Outcome, Value};
use rustc_hash::{FxHashMap, FxHashSet};

/// Everything that the recording shows about one key.
#[derive(Default)]
struct KeyFacts {
    /// For each value, the earliest call of an operation that can have written the value.
    written: FxHashMap<Value, u64>,
    /// Values that reads and compare-and-sets found, each with the times at which the operation was called and
    /// returned.
    told: Vec<(u64, u64, Value)>,
    /// Texts that were appended, each with the time of the call.
    appended: Vec<(u64, Value)>,
    /// Earliest time at which a successful operation returned. Reads that returned nil are left out if the
    /// recording also has nil where the value that was read is unknown.
    first_return: Option<u64>,
    /// Whether a compare-and-set failed because the value was not the expected one.
    has_differed: bool,
}

/// The values that keys had before the recording began, as far as the recording shows them.
///
/// Each value is added to the history as a write at time 0, which an extra process seems to have called. These
/// writes follow the recorded operations in [`History::operations`](history::History).
#[derive(Debug)]
pub struct FirstValues {
    /// Number of recorded operations, without the added writes.
    recorded: usize,
    /// For each key, its possible first values, the likeliest first, and the index of the value that is
    /// assumed at present. `None` stands for the usual initial value of the object. If none of these values
    /// explains the recording, no other value does.
    keys: BTreeMap<Option<Key>, (Vec<Option<Value>>, usize)>,
}

impl FirstValues {
    /// Assumes the likeliest first value for every key: a value that an operation found before any other
    /// operation can have written it.
    ///
    /// If there is no such value, the key is assumed to have the usual initial value of the object. But if a
    /// compare-and-set failed because it found another value than it expected, the first value of the key is
    /// assumed to be unknown, and to differ from every value that a compare-and-set expects.
    pub fn assume(history: &mut History) -> FirstValues {
        let mut keys: FxHashMap<Option<Key>, KeyFacts> = FxHashMap::default();
        for operation in &history.operations {
            add_facts(history, operation, keys.entry(operation.key).or_default());
        }
        let recorded = history.operations.len();
        let keys = keys.into_iter().map(|(key, known)| (key, (known.values(history), 0))).collect();
        let values = FirstValues { recorded, keys };
        free_time_zero(history);
        values.write(history);
        values
    }

    /// Number of keys whose assumed first value is not the usual one.
    pub fn count(&self) -> usize {
        self.assumed().filter(|(_, value)| value.is_some()).count()
    }

    /// Tries the remaining possible first values of a key, because the recorded operations of this key
    /// contradict the value that is assumed. The function `holds` judges a history that has only the operations
    /// of this key and a write of the value that is tried.
    ///
    /// Returns `Some(true)` if a value explains the operations; this value is assumed from then on. Returns
    /// `Some(false)` if no value explains them, and `None` if `holds` could not decide.
    pub fn change(
        &mut self,
        history: &mut History,
        key: Option<Key>,
        mut holds: impl FnMut(&mut History) -> Option<bool>,
    ) -> Option<bool> {
        let Some((values, assumed)) = self.keys.get_mut(&key) else { return Some(false) };
        history.operations.truncate(self.recorded);
        let all = std::mem::take(&mut history.operations);
        let own: Vec<Operation> = all.iter().copied().filter(|one| one.key == key).collect();
        let mut next = *assumed + 1;
        let is_explained = loop {
            let Some(&value) = values.get(next) else { break Some(false) };
            history.operations.clone_from(&own);
            add_first(history, key, value);
            match holds(history) {
                Some(false) => next += 1,
                known => break known,
            }
        };
        if is_explained == Some(true) {
            *assumed = next;
        }
        history.operations = all;
        self.write(history);
        is_explained
    }

    /// The assumed first value of each key.
    fn assumed(&self) -> impl Iterator<Item = (Option<Key>, Option<Value>)> {
        self.keys.iter().map(|(&key, (values, assumed))| (key, values[*assumed]))
    }

    /// Appends a write for every assumed first value.
    fn write(&self, history: &mut History) {
        for (key, value) in self.assumed() {
            add_first(history, key, value);
        }
    }
}

/// Appends a write of the first value of a key. Appends nothing for `None`, which stands for the usual
/// initial value.
fn add_first(history: &mut History, key: Option<Key>, value: Option<Value>) {
    let Some(value) = value else { return };
    let name = Value::Text(history.names.intern("before the recording"));
    let process = history.names.intern_process(name);
    history.operations.push(Operation {
        process,
        key,
        function: Function::Write,
        argument: value,
        result: Value::Nil,
        call: 0,
        outcome: Outcome::Ok { at: 0 },
        version: None,
        node: None,
        line: 0,
    });
}

impl KeyFacts {
    /// Returns the values that the key may have had before the recording, the likeliest first. `None` stands
    /// for the usual initial value of the object.
    ///
    /// No other values have to be tried. To see why, take any order of the operations that explains the
    /// recording, and the first operation in this order that found or wrote a value.
    /// - If this operation found a value, the key had this value before the recording. The operation was called
    ///   before any successful operation had returned: an operation that had returned earlier would come
    ///   earlier in the order. The result has all values that were found by operations called so early.
    /// - If this operation replaced the value without reading it, no operation shows the first value. The text
    ///   `(unknown)` represents the first value then, because no compare-and-set expects this text.
    /// - If this operation appended to a text, `extend_by_beginnings` adds the text that was there before.
    fn values(mut self, history: &mut History) -> Vec<Option<Value>> {
        self.told.sort_by_number(|&(_, end, _)| end);
        let is_early = |&&(_, end, value): &&(u64, u64, Value)| {
            self.written.get(&value).is_none_or(|&written| written > end)
        };
        let initial = history.conventions.initial;
        let unknown = Value::Text(history.names.intern("(unknown)"));
        let likeliest = match self.told.iter().find(is_early) {
            Some(&(_, end, value)) if end < u64::MAX => Some(value).filter(|&v| v != initial),
            _ => self.has_differed.then_some(unknown),
        };
        let mut values = vec![unknown];
        let first_return = self.first_return.unwrap_or(u64::MAX);
        let is_first = |&&(call, ..): &&(u64, u64, Value)| call <= first_return;
        values.extend(self.told.iter().filter(is_first).map(|&(.., value)| value));
        self.extend_by_beginnings(history, &mut values);
        let mut seen = FxHashSet::default();
        let values = [likeliest, None].into_iter().chain(values.into_iter().map(Some));
        values.filter(|value| seen.insert(*value)).collect()
    }

    /// Adds to `values` the beginnings of the texts that the earliest reads returned. A beginning may be the
    /// first value of the key, because clients may have appended the rest of the text after the recording
    /// began.
    fn extend_by_beginnings(&self, history: &mut History, values: &mut Vec<Value>) {
        let Some(read) = self.told.iter().map(|&(_, end, _)| end).min() else { return };
        let texts = self.told.iter().filter(|&&(call, ..)| call <= read);
        let texts: Vec<_> = texts.filter_map(|&(.., value)| text(history, value)).collect();
        let early = self.appended.iter().filter(|&&(call, _)| call <= read);
        let words: Vec<_> = early.filter_map(|&(_, value)| text(history, value)).collect();
        for text in texts {
            // Lengths of the beginnings of `text` that may be the first value, each with the number of
            // appended words that follow this beginning in `text`.
            let mut ends = vec![(text.len(), 0)];
            let mut next = 0;
            while let Some(&(end, behind)) = ends.get(next).filter(|(_, n)| *n < words.len()) {
                next += 1;
                for word in words.iter().filter(|word| text[..end].ends_with(word.as_str())) {
                    let begin = end - word.len();
                    if ends.iter().all(|&(known, _)| known != begin) {
                        ends.push((begin, behind + 1));
                    }
                }
            }
            let names = &mut history.names;
            let beginnings = ends.into_iter().map(|(end, _)| &text[..end]);
            values.extend(beginnings.map(|text| Value::Text(names.intern(text))));
        }
    }
}

/// Returns the text of a value, or `None` if the value is not a text.
fn text(history: &History, value: Value) -> Option<String> {
    match value {
        Value::Text(text) => Some(history.names.text(text).to_owned()),
        _ => None,
    }
}

/// Adds to `facts` what one operation shows about its key.
fn add_facts(history: &History, operation: &Operation, facts: &mut KeyFacts) {
    let conventions = &history.conventions;
    let mut write = |value: Value| {
        let written = facts.written.entry(value).or_insert(operation.call);
        *written = operation.call.min(*written);
    };
    let is_failed = matches!(operation.outcome, Outcome::Failed { .. });
    let call = operation.call;
    let is_anything = operation.function == Function::Read
        && operation.result == Value::Nil
        && conventions.nil_read == NilRead::Wildcard;
    if let Outcome::Ok { at } = operation.outcome
        && !is_anything
    {
        let first = facts.first_return.get_or_insert(at);
        *first = at.min(*first);
    }
    let is_refused = history.names.refusal(operation.result).is_some();
    let pair = history.names.pair(operation.argument);
    match (operation.function, operation.outcome) {
        (Function::Read, Outcome::Ok { at }) => {
            facts.told.extend((!is_anything).then_some((call, at, operation.result)));
        }
        (Function::Write, _) if !is_failed => {
            write(operation.argument);
            let previous = history.names.previous(operation.result);
            facts.told.extend(previous.map(|value| (call, operation.end(), value)));
        }
        (Function::Delete, _) if !is_failed => write(Value::Nil),
        (Function::Cas, Outcome::Failed { at }) if !is_refused => {
            let is_observed = conventions.failed_cas == FailedCas::Observed;
            facts.has_differed |= is_observed;
            let found = operation.result;
            facts.told.extend((is_observed && found != Value::Nil).then_some((call, at, found)));
        }
        (Function::Cas, outcome) if !is_failed => {
            if let Some((from, to)) = pair {
                write(to);
                let end = if let Outcome::Ok { at } = outcome { at } else { u64::MAX };
                facts.told.push((call, end, from));
            }
        }
        (Function::Append, _) if !is_failed => facts.appended.push((call, operation.argument)),
        _ => {}
    }
}

/// Adds 1 to all times if an operation was called at time 0. Writes of first values at time 0 then come before
/// all recorded operations.
fn free_time_zero(history: &mut History) {
    if history.operations.iter().all(|operation| operation.call > 0) {
        return;
    }
    for operation in &mut history.operations {
        operation.call += 1;
        operation.outcome = match operation.outcome {
            Outcome::Ok { at } => Outcome::Ok { at: at + 1 },
            Outcome::Failed { at } => Outcome::Failed { at: at + 1 },
            Outcome::Pending => Outcome::Pending,
        };
    }
    for fault in &mut history.faults {
        fault.at += 1;
        fault.until = fault.until.map(|until| until + 1);
    }
    history.events.iter_mut().for_each(|event| event.at += 1);
    history.line_times.insert(0, None);
}
