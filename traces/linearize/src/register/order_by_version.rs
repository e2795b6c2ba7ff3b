//! An engine for registers whose operations have versions, in O(n log n).
//!
//! Many systems give every write a version that is greater than all earlier ones, and return it with each
//! read (etcd's revision, the zxid of ZooKeeper). Versions show the order of the writes, so that one scan can
//! decide. But a recording might have them wrong, so the engine uses versions only as a guess. The engine
//! sorts the operations by version, a write before the reads of the same version, and verifies the result. If
//! the register allows this order, and no operation comes before one that had returned when the first was
//! called, the history is linearizable, whatever the versions mean. Otherwise this engine returns nothing,
//! and another engine decides without versions.
//!
//! A write with an unknown result has no version. If no other write has its value, it gets the version of the
//! reads that return this value; without such reads it is left out. Reads of the initial value without a
//! version come first.

use rustc_hash::FxHashMap;

use super::{Effect, Operation, Register};
use crate::common::history::Entry;
use crate::common::outcome::Outcome;

/// Returns the order by versions if it explains all operations. `history` has the versions.
pub(crate) fn decide(register: &Register, history: &[Entry<u32>]) -> Option<Outcome> {
    let version_of = |operation: &Operation| history[operation.place as usize].version;
    if register.operations.iter().all(|operation| version_of(operation) == 0) {
        return None;
    }
    let mut order = with_versions(register, version_of)?;
    order.sort_by_key(|(version, operation)| {
        (*version, operation.effect.is_read_only(), operation.call)
    });
    let order: Vec<Operation> = order.into_iter().map(|(_, operation)| operation).collect();
    is_explained(register.initial, &order).then(|| {
        Outcome::Linearizable(order.into_iter().map(|operation| operation.place).collect())
    })
}

/// Returns the operations with their versions. Returns `None` if the version of an operation that returned
/// cannot be determined.
fn with_versions(
    register: &Register,
    version_of: impl Fn(&Operation) -> u64,
) -> Option<Vec<(u64, Operation)>> {
    let mut writers = vec![0_u32; register.values as usize];
    for value in register.operations.iter().filter_map(|operation| operation.effect.written()) {
        writers[value as usize] += 1;
    }
    let mut read_as: FxHashMap<u32, u64> = FxHashMap::default();
    for operation in &register.operations {
        if let Effect::Read(value) = operation.effect
            && version_of(operation) > 0
        {
            read_as.insert(value, version_of(operation));
        }
    }
    let mut order = Vec::with_capacity(register.operations.len());
    for operation in &register.operations {
        let known = version_of(operation);
        let version = match operation.effect.written() {
            _ if known > 0 => known,
            Some(value) if writers[value as usize] == 1 => match read_as.get(&value) {
                Some(&version) => version,
                None if operation.is_pending() => continue,
                None => return None,
            },
            Some(_) if operation.is_pending() => continue,
            None if operation.effect.needed() == Some(register.initial) => 0,
            _ => return None,
        };
        order.push((version, *operation));
    }
    Some(order)
}

/// Whether a register allows this order, and each operation that had returned before another was called comes
/// first.
fn is_explained(initial: u32, order: &[Operation]) -> bool {
    let mut value = initial;
    for operation in order {
        let is_possible = match operation.effect {
            Effect::Read(expected) | Effect::Cas(expected, _) => value == expected,
            Effect::Differs(other) => value != other,
            Effect::Write(_) => true,
            Effect::Append(_) => false,
        };
        if !is_possible {
            return false;
        }
        value = operation.effect.written().unwrap_or(value);
    }
    let mut earliest = u64::MAX;
    order.iter().rev().all(|operation| {
        let is_kept = operation.call <= earliest;
        earliest = earliest.min(operation.end);
        is_kept
    })
}
