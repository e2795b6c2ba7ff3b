//! Splits a history into parts that are independent of each other.

use prefetch_index::prefetch_index;

use crate::common::history::Entry;
use crate::common::renumber_consecutively::ConsecutiveNumbers;
use crate::common::untyped_object::Untyped;

/// Whether every operation touches exactly one key, so that keys can be checked separately.
pub(crate) fn is_by_key(object: &dyn Untyped, history: &[Entry<u32>]) -> bool {
    history.iter().all(|entry| object.key(entry.operation).is_some())
}

/// Returns the operations of each key, and `true`. If an operation has no key, returns all operations as one
/// part, and `false`.
pub(crate) fn split(object: &dyn Untyped, history: &[Entry<u32>]) -> (Vec<Vec<u32>>, bool) {
    let mut parts: Vec<Vec<u32>> = Vec::new();
    let mut of_key = ConsecutiveNumbers::new(history.len());
    for (place, entry) in history.iter().enumerate() {
        let Some(key) = object.key(entry.operation) else {
            return (vec![(0..history.len() as u32).collect()], false);
        };
        let part = of_key.of(key) as usize;
        if part == parts.len() {
            parts.push(Vec::new());
        }
        parts[part].push(place as u32);
    }
    (parts, true)
}

/// Prefetches an operation and its entry into the CPU cache. In a history with many keys, the operations of
/// one key are far from each other in memory.
pub(crate) fn prefetch(object: &dyn Untyped, history: &[Entry<u32>], place: u32) {
    prefetch_index(history, place as usize);
    object.prefetch(place);
}
