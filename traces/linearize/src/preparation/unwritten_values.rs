//! Finds values out of thin air: an operation returned a value that cannot have been written by then. That
//! contradicts every consistency level, and is found without a search.

use rustc_hash::FxHashMap;

use crate::common::history::Entry;
use crate::common::object::{Access, Transfer};
use crate::common::untyped_object::Untyped;
use crate::preparation::independent_parts::is_by_key;

/// An operation of a register, with the key of the register and the times of call and return.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimedAccess {
    pub(crate) key: u32,
    pub(crate) access: Access,
    pub(crate) call: u64,
    pub end: u64,
    pub(crate) is_pending: bool,
}

/// Returns the index of a completed operation that needs a value which is not the initial one, and which
/// cannot have been written before the operation returned. `operations` are in the order of their calls.
pub(crate) fn find(
    initial: u32,
    operations: impl Iterator<Item = TimedAccess> + Clone,
) -> Option<usize> {
    let mut values = Values { since: FxHashMap::default(), waiting: FxHashMap::default() };
    for TimedAccess { key, access, call, is_pending, .. } in operations.clone() {
        match access {
            Access::Cas(from, to)
                if is_pending && from != initial && !values.since.contains_key(&(key, from)) =>
            {
                values.waiting.entry((key, from)).or_default().push(to);
            }
            access => values.extend(access.written().map(|value| (key, value)), call),
        }
    }
    let is_out_of_thin_air = |TimedAccess { key, access, end, is_pending, .. }: TimedAccess| {
        let needed = access.needed().filter(|&value| !is_pending && value != initial);
        needed.is_some_and(|value| values.since.get(&(key, value)).is_none_or(|&at| at > end))
    };
    operations.into_iter().position(is_out_of_thin_air)
}

/// Returns the index of an operation that needs a value which was never written, or takes an element more
/// often than it was put. Times do not matter, so that this contradicts every consistency level.
pub(crate) fn find_at_any_time(object: &dyn Untyped, history: &[Entry<u32>]) -> Option<u32> {
    let is_by_key = is_by_key(object, history);
    let key = |operation: u32| object.key(operation).filter(|_| is_by_key).unwrap_or(0);
    let place = if object.discipline().is_some() {
        never_put(object, history, key)
    } else {
        let initial = object.initial_value()?;
        let access_of = |entry: &Entry<u32>| {
            let (key, access) = (key(entry.operation), object.access(entry.operation)?);
            Some(TimedAccess { key, access, call: 0, end: 0, is_pending: entry.is_pending() })
        };
        history.iter().try_for_each(|entry| object.access(entry.operation).map(drop))?;
        find(initial, history.iter().filter_map(access_of))
    };
    place.map(|place| place as u32)
}

/// Returns the index of a take with which an element was taken more often than it was put.
fn never_put(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    key: impl Fn(u32) -> u32,
) -> Option<usize> {
    let mut left: FxHashMap<(u32, u32), u32> = FxHashMap::default();
    for &Entry { operation, .. } in history {
        if let Some(Transfer::Put(element)) = object.transfer(operation) {
            *left.entry((key(operation), element)).or_insert(0) += 1;
        }
    }
    let takes_too_many = |entry: &Entry<u32>| match object.transfer(entry.operation) {
        Some(Transfer::Take(element)) if !entry.is_pending() => {
            let left = left.entry((key(entry.operation), element)).or_insert(0);
            let is_there = *left > 0;
            *left = left.saturating_sub(1);
            !is_there
        }
        _ => false,
    };
    history.iter().position(takes_too_many)
}

/// The values that the registers can hold, and from when on.
struct Values {
    /// For each key and value, the time from which on the register may hold that value.
    since: FxHashMap<(u32, u32), u64>,
    /// For each key and value that the register cannot hold yet, the values to which pending compare-and-sets
    /// would change it.
    waiting: FxHashMap<(u32, u32), Vec<u32>>,
}

impl Values {
    /// Marks values as possible from `now` on, and also the values to which waiting compare-and-sets change
    /// them.
    fn extend(&mut self, values: impl IntoIterator<Item = (u32, u32)>, now: u64) {
        let mut next: Vec<(u32, u32)> = values.into_iter().collect();
        while let Some((key, value)) = next.pop() {
            self.since.entry((key, value)).or_insert(now);
            let made = self.waiting.remove(&(key, value)).unwrap_or_default();
            next.extend(made.into_iter().map(|to| (key, to)));
        }
    }
}
