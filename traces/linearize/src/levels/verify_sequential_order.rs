//! Verifies that an order proves sequential consistency, with code that is independent of the engine.

use rustc_hash::FxHashMap;

use super::super::verify::InvalidOrder;
use crate::common::history::Entry;
use crate::common::object::Object;
use crate::common::untyped_object::{Run, Typed, Untyped};
use crate::preparation::equal_times::Sequences;

/// Verifies that an order proves sequential consistency. Each operation that returned must be in the order
/// once, unless it neither changes the object nor says anything about it. Each pending operation must be in
/// the order at most once. The object must allow the operations one after the other. Operations of one
/// process must keep their order: an operation that had returned when its process called another one comes
/// first.
pub fn verify_sequential<T: Object>(
    object: &T,
    history: &[Entry<T::Operation>],
    processes: &[u32],
    order: &[u32],
) -> Result<(), InvalidOrder> {
    let (typed, numbered) = Typed::new(object, history);
    verify_sequential_untyped(&typed, &numbered, processes, order, &mut || true)
}

/// Like [`verify_sequential`], for a type-erased object. Fails once `goes_on` returns false.
pub fn verify_sequential_untyped(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    processes: &[u32],
    order: &[u32],
    goes_on: &mut dyn FnMut() -> bool,
) -> Result<(), InvalidOrder> {
    let mut is_there = vec![false; history.len()];
    let mut runs: FxHashMap<Option<u32>, Box<dyn Run + '_>> = FxHashMap::default();
    let is_by_key = history.iter().all(|entry| object.key(entry.operation).is_some());
    for &next in order {
        let there = is_there.get_mut(next as usize).ok_or(InvalidOrder::Unexpected(next))?;
        if std::mem::replace(there, true) {
            return Err(InvalidOrder::Unexpected(next));
        }
        let operation = history[next as usize].operation;
        let key = object.key(operation).filter(|_| is_by_key);
        if !goes_on() || !runs.entry(key).or_insert_with(|| object.run()).apply(operation) {
            return Err(InvalidOrder::Impossible(next));
        }
    }
    for (place, entry) in history.iter().enumerate() {
        if !is_there[place] && !entry.is_pending() && !object.is_silent(entry.operation) {
            return Err(InvalidOrder::Missing(place as u32));
        }
    }
    // Goes through the order from its end. For each process, `earliest` has the operation that returned first
    // among those that were visited. If several returned at the same time, the one that was called first
    // counts: the others took no time, and were called after its return.
    let sequences = Sequences::new(history, processes);
    let mut earliest: FxHashMap<u32, u32> = FxHashMap::default();
    for &before in order.iter().rev() {
        let rank = |place: u32| (history[place as usize].end, history[place as usize].call);
        let process = processes[before as usize];
        match earliest.get(&process) {
            Some(&after) if sequences.is_before(history, after, before) => {
                return Err(InvalidOrder::Reordered(before, after));
            }
            Some(&after) if rank(after) <= rank(before) => {}
            _ => drop(earliest.insert(process, before)),
        }
    }
    Ok(())
}
