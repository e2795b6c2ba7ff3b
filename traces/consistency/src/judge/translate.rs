//! Translates recorded operations into operations of an object.

use history::{FailedCas, Function, History, NilRead, Operation, Outcome, Value};
use linearize::{Access, Entry, Object};
use rustc_hash::FxHashMap;

/// An object, and the recorded operations in the form that this object understands.
#[derive(Debug)]
pub struct Translated<T: Object> {
    /// The object, which can contain facts about this recording, such as the initial value.
    pub object: T,
    /// The operations, with their times.
    pub entries: Vec<Entry<T::Operation>>,
    /// For each entry, the index of the recorded operation in the history. One recorded operation can become
    /// several entries: an operation that drains a queue becomes one entry for each element, for example.
    pub places: Vec<u32>,
}

/// An error: the recording has an operation that the object does not allow.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{problem}")]
pub struct Misuse {
    /// Index of the operation in the history. `None` if the problem is not a single operation, but for example
    /// the initial value.
    pub operation: Option<usize>,
    /// Description of the problem, for users.
    pub problem: String,
}

/// Description of the problem with an operation, for users.
pub type Wrong = String;

/// Translates all operations of a recording with `understand`, and returns them with their indices in the
/// history.
///
/// `understand` converts one recorded operation to any number of operations of the object. Failed operations
/// are also passed to `understand`, because some of them show something about the object. For a failed
/// operation that shows nothing, `understand` returns no operation.
pub fn operations<O, I: IntoIterator<Item = O>>(
    history: &History,
    functions: &[Function],
    understand: impl FnMut(&Operation) -> Result<I, Wrong>,
) -> Result<(Vec<Entry<O>>, Vec<u32>), Misuse> {
    operations_with(history, functions, &[], understand)
}

/// Like [`operations`], for an object that also has functions that no other object has. `named` has the names
/// of these functions.
pub fn operations_with<O, I: IntoIterator<Item = O>>(
    history: &History,
    functions: &[Function],
    named: &[&str],
    mut understand: impl FnMut(&Operation) -> Result<I, Wrong>,
) -> Result<(Vec<Entry<O>>, Vec<u32>), Misuse> {
    let mut entries = Vec::with_capacity(history.operations.len());
    let mut places = Vec::with_capacity(history.operations.len());
    for (index, operation) in history.operations.iter().enumerate() {
        let at = |problem| Misuse { operation: Some(index), problem };
        let name = operation.function.name(&history.names);
        let is_known = match operation.function {
            Function::Other(_) => named.contains(&name),
            known => functions.contains(&known),
        };
        if !is_known {
            return Err(at(format!("this object has no function `{name}`")));
        }
        for understood in understand(operation).map_err(at)? {
            entries.push(Entry {
                call: operation.call,
                end: operation.end(),
                operation: understood,
                version: operation.version.map_or(0, std::num::NonZero::get),
            });
            places.push(index as u32);
        }
    }
    Ok((entries, places))
}

/// Whether the operation certainly did not take effect.
pub fn has_failed(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Failed { .. })
}

/// Whether the operation returned a result.
pub fn has_result(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Ok { .. })
}

/// Whether a read returned that the object is empty or absent.
pub fn has_found_nothing(history: &History, operation: &Operation) -> bool {
    let is_value = history.conventions.nil_read == NilRead::Value;
    is_value && has_result(operation) && operation.result == Value::Nil
}

/// The value that an operation writes to a register if it takes effect, if any.
pub fn written_by(history: &History, operation: &Operation) -> Option<Value> {
    match operation.function {
        Function::Write => Some(operation.argument),
        Function::Delete => Some(Value::Nil),
        Function::Cas => history.names.pair(operation.argument).map(|(_, to)| to),
        _ => None,
    }
}

/// The value that a register must have held before an operation if it succeeded, if the recording shows it.
pub fn found_by(history: &History, operation: &Operation) -> Option<Value> {
    match operation.function {
        Function::Read => Some(operation.result),
        Function::Write => history.names.previous(operation.result),
        Function::Cas => history.names.pair(operation.argument).map(|(from, _)| from),
        _ => None,
    }
}

/// Whether some write has returned the previous value. Such a write is judged as a compare-and-set that expects
/// this value.
pub(crate) fn has_get_and_set(history: &History) -> bool {
    history.operations.iter().any(|operation| {
        operation.function == Function::Write && history.names.previous(operation.result).is_some()
    })
}

/// Replaces a compare-and-set by a plain write. Objects do this to ignore the result of a write that has returned
/// the previous value: without its result, this write expects nothing.
pub(crate) fn without_expectation(access: Access) -> Access {
    if let Access::Cas(_, to) = access { Access::Write(to) } else { access }
}

/// Number of the operation's key. All operations without a key have the number 0.
pub fn key(operation: &Operation) -> u32 {
    operation.key.map_or(0, |key| key.index() as u32 + 1)
}

/// Numbers for values. The first value that is looked up gets the number 0, the next new one gets 1, and so on.
#[derive(Clone, Debug, Default)]
pub struct Numbers {
    numbers: FxHashMap<Value, u32>,
    /// A fast table for the most frequent values, which are small integers from 0 on. If the value `i` has
    /// the number `n`, the entry with the index `i` is `n + 1`. If the value has no number, the entry is 0.
    /// Other values are in `numbers`.
    small: Vec<u32>,
    /// The least integer among the values in `numbers`. Smaller integers need not be looked up there.
    least_elsewhere: Option<i64>,
    count: u32,
}

/// Maximum number of entries in the table `small` for each value that has a number. This limits the memory that
/// the table needs if the values are far apart.
const MOST_PLACES: usize = 8;

impl Numbers {
    /// Returns the number of a value, and assigns one if the value is new.
    pub fn of(&mut self, value: Value) -> u32 {
        let next = self.count;
        let number = match value {
            Value::Int(small) if self.has_place(small) => {
                let known = &mut self.small[small as usize];
                if *known == 0 {
                    *known = next + 1;
                }
                *known - 1
            }
            value => {
                if let Value::Int(large) = value {
                    let least = self.least_elsewhere.unwrap_or(large);
                    self.least_elsewhere = Some(large.min(least));
                }
                *self.numbers.entry(value).or_insert(next)
            }
        };
        self.count += u32::from(number == next);
        number
    }

    /// Whether the number of an integer belongs in the table `small`. Extends the table if the integer is
    /// beyond its end, as long as the table stays small enough. An integer that already has a number in
    /// `numbers` stays there.
    fn has_place(&mut self, value: i64) -> bool {
        let Ok(index) = usize::try_from(value) else { return false };
        if index < self.small.len() {
            return !self.is_elsewhere(value);
        }
        let most = MOST_PLACES * (self.count as usize + 64);
        if index >= most || self.is_elsewhere(value) {
            return false;
        }
        self.small.resize((index + 1).next_power_of_two().min(most), 0);
        true
    }

    /// Whether the number of an integer is stored in `numbers`, and not in the table `small`.
    fn is_elsewhere(&self, value: i64) -> bool {
        self.least_elsewhere.is_some_and(|least| value >= least)
            && self.numbers.contains_key(&Value::Int(value))
    }

    /// All values with their numbers, in any order.
    pub fn all(&self) -> impl Iterator<Item = (Value, u32)> {
        let small = self.small.iter().zip(0..).filter(|(number, _)| **number > 0);
        let small = small.map(|(number, value)| (Value::Int(value), number - 1));
        self.numbers.iter().map(|(&value, &number)| (value, number)).chain(small)
    }

    /// Number of different values.
    pub fn len(&self) -> usize {
        self.count as usize
    }

    /// Whether no value has a number yet.
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Translates a read, write, delete or compare-and-set of a whole value. Returns `None` for a failed
    /// operation that shows nothing about the value.
    pub fn access(
        &mut self,
        history: &History,
        operation: &Operation,
    ) -> Result<Option<Access>, Wrong> {
        let conventions = &history.conventions;
        let is_observed = conventions.failed_cas == FailedCas::Observed;
        // A system that refused a compare-and-set did not compare the value, so this failure shows nothing
        // about the value.
        let is_refused = history.names.refusal(operation.result).is_some();
        let is_answer = operation.function == Function::Cas && is_observed && !is_refused;
        if has_failed(operation) && !is_answer {
            return Ok(None);
        }
        Ok(Some(match operation.function {
            Function::Read if !has_result(operation) => Access::Nothing,
            Function::Read
                if operation.result == Value::Nil && conventions.nil_read == NilRead::Wildcard =>
            {
                Access::Nothing
            }
            Function::Read => Access::Read(self.of(operation.result)),
            Function::Delete => Access::Write(self.of(Value::Nil)),
            Function::Cas => {
                let pair = history.names.pair(operation.argument);
                let (from, to) = pair.ok_or_else(|| {
                    let found = history.names.show(operation.argument);
                    format!(
                        "a compare-and-set needs two values, the expected and the new, not {found}"
                    )
                })?;
                match (has_failed(operation), operation.result) {
                    (false, _) => Access::Cas(self.of(from), self.of(to)),
                    (true, Value::Nil) => Access::Differs(self.of(from)),
                    // A compare-and-set does not fail if it finds the expected value. If a failed one is
                    // recorded with the expected value as its result, it shows only that the real value was a
                    // different one.
                    (true, found) if found == from => Access::Differs(self.of(from)),
                    (true, found) => Access::Read(self.of(found)),
                }
            }
            _ => match history.names.previous(operation.result) {
                Some(previous) => Access::Cas(self.of(previous), self.of(operation.argument)),
                None => Access::Write(self.of(operation.argument)),
            },
        }))
    }
}
