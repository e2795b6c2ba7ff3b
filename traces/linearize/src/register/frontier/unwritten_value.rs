//! A quick test before the search: whether each value can have been written in time.

use super::super::{Effect, Operation, Register};
use crate::common::object::Access;
use crate::preparation::unwritten_values::{self, TimedAccess};

/// Finds an operation that returned a value before any operation can have written this value. Returns its
/// index in the history.
pub(super) fn find(register: &Register) -> Option<u32> {
    // The effect of an append depends on the text before it, which is unknown. Each possible effect therefore
    // counts as a pending compare-and-set, which may have happened or not.
    // Later appends of a word make no further value possible.
    let mut first_of_word = vec![None; register.additions.len()];
    for (index, operation) in register.operations.iter().enumerate() {
        if let Effect::Append(word) = operation.effect {
            first_of_word[word as usize].get_or_insert(index);
        }
    }
    let matters = |(index, operation): &(usize, &Operation)| match operation.effect {
        Effect::Append(word) => first_of_word[word as usize] == Some(*index),
        _ => true,
    };
    let accesses_of = |(index, operation): (usize, &Operation)| {
        let Operation { effect, call, end, .. } = *operation;
        let known = effect.access().map(|access| (access, operation.is_pending()));
        let additions = register.additions(effect).iter();
        let additions = additions.map(|&(from, to)| (Access::Cas(from, to), true));
        let timed = move |(access, is_pending)| {
            (index, TimedAccess { key: 0, access, call, end, is_pending })
        };
        known.into_iter().chain(additions).map(timed)
    };
    let accesses = register.operations.iter().enumerate().filter(matters).flat_map(accesses_of);
    let place =
        unwritten_values::find(register.initial, accesses.clone().map(|(_, access)| access))?;
    accesses.map(|(index, _)| register.operations[index].place).nth(place)
}
