//! Finds the writes of a register from which an operation can have the value that it has found.

use history::{Function, History, NilRead, Operation, Value};

use super::translate::{found_by, has_failed, has_result, written_by};

/// The operations on a register that decide whether one of them, the reader, can have found its value.
pub struct Sources {
    /// The value that the reader has found.
    pub value: Value,
    /// The operation with the latest call that left another value, and returned before the reader was called.
    pub other: u32,
    /// Writes of the value that returned before `other` was called, and are therefore too early.
    pub early: Vec<u32>,
    /// All other writes of the value that were called before the reader returned.
    pub late: Vec<u32>,
    /// Operations that replaced the value, and did not return before `other` was called.
    pub rivals: Vec<u32>,
}

impl Sources {
    /// Returns `None` if the operation `reader` has found no value of a register, or nothing came before it.
    pub fn of(history: &History, reader: u32) -> Option<Sources> {
        Sources::among(history, reader, |_| true)
    }

    /// Like [`Sources::of`], but `other` and the rivals are operations that `may_name` allows.
    pub fn among(
        history: &History,
        reader: u32,
        may_name: impl Fn(u32) -> bool,
    ) -> Option<Sources> {
        let own = &history.operations[reader as usize];
        let value = found_by(history, own).filter(|_| has_result(own))?;
        let others = || {
            let all = history.operations.iter().zip(0_u32..);
            all.filter(|&(one, place)| {
                place != reader && one.key == own.key && one.call <= own.end()
            })
        };
        if !others().all(|(one, _)| is_of_register(one)) {
            return None;
        }
        let before = others().filter(|&(one, place)| one.end() < own.call && may_name(place));
        let differing = before.filter(|(one, _)| left_by(history, one).is_some_and(|v| v != value));
        let (last, other) = differing.max_by_key(|(one, _)| one.call)?;
        let mut sources = Sources { value, other, early: vec![], late: vec![], rivals: vec![] };
        for (one, place) in others().filter(|&(one, place)| !has_failed(one) && place != other) {
            let is_early = one.end() < last.call;
            match written_by(history, one) {
                // A compare-and-set that writes the value that it has found brings no value back.
                written if written == found_by(history, one) => {}
                Some(written) if written == value && is_early => sources.early.push(place),
                Some(written) if written == value => sources.late.push(place),
                Some(_)
                    if !is_early && has_result(one) && found_by(history, one) == Some(value) =>
                {
                    sources.rivals.extend(may_name(place).then_some(place));
                }
                _ => {}
            }
        }
        Some(sources)
    }

    /// Returns the operation that shows that the reader's value had been replaced, if nothing can have brought it back.
    pub fn overwriter(&self, history: &History) -> Option<u32> {
        let was_there = !self.early.is_empty() || self.value == history.conventions.initial;
        (was_there && self.late.is_empty()).then_some(self.other)
    }

    /// Returns the operations that contradict the reader, if all writes of its value are too early.
    pub fn contradicting(&self) -> Option<Vec<u32>> {
        self.late.is_empty().then(|| [&self.early[..], &[self.other]].concat())
    }
}

/// Whether an operation reads or replaces a whole value.
pub fn is_of_register(operation: &Operation) -> bool {
    matches!(
        operation.function,
        Function::Read | Function::Write | Function::Cas | Function::Delete
    )
}

/// Returns the value that a register certainly had right after an operation.
fn left_by(history: &History, operation: &Operation) -> Option<Value> {
    let is_wildcard = history.conventions.nil_read == NilRead::Wildcard;
    let read = found_by(history, operation).filter(|value| *value != Value::Nil || !is_wildcard);
    written_by(history, operation).or(read).filter(|_| has_result(operation))
}
