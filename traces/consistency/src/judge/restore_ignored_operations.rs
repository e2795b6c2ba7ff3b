//! Completes the orders that the engines return. An engine ignores every operation that neither changes the
//! object nor shows its state. An example is a read that returned nil, if nil can stand for any value. This
//! module adds the ignored operations to the orders, because people who read an order expect to find every
//! operation that returned.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use linearize::{Entry, RequiredOrder, Untyped};

/// Adds the silent operations to `orders`. These operations returned, but the engines have ignored them,
/// because they neither change the object nor show its state. `orders` has one order for each key, or a single
/// order for all keys.
pub(super) fn with_silent_operations(
    object: &dyn Untyped,
    entries: &[Entry<u32>],
    processes: &[u32],
    mut orders: Vec<Vec<u32>>,
    required: RequiredOrder,
) -> Vec<Vec<u32>> {
    let is_silent = |&place: &u32| {
        let entry = &entries[place as usize];
        !entry.is_pending() && object.is_silent(entry.operation)
    };
    let mut silent: Vec<u32> = (0..entries.len() as u32).filter(is_silent).collect();
    if silent.is_empty() {
        return orders;
    }
    silent.sort_by_number(|&place| entries[place as usize].call);
    let is_by_key = required == RequiredOrder::Time
        && entries.iter().all(|entry| object.key(entry.operation).is_some());
    let key = |place: u32| object.key(entries[place as usize].operation).filter(|_| is_by_key);
    let mut of_key: FxHashMap<Option<u32>, Vec<u32>> = FxHashMap::default();
    silent.into_iter().for_each(|place| of_key.entry(key(place)).or_default().push(place));
    // Removes empty orders. The keys of these orders have only silent operations, which the engines have
    // ignored. These operations get an order of their own below.
    orders.retain(|order| !order.is_empty());
    for order in &mut orders {
        if let Some(silent) = of_key.remove(&key(order[0])) {
            *order = insert_silent(entries, processes, order, &silent, required);
        }
    }
    let mut alone: Vec<Vec<u32>> = of_key.into_values().collect();
    alone.sort_unstable();
    orders.extend(alone);
    orders
}

/// Returns `order` with the operations in `silent` added, each as early as possible. `silent` must be sorted
/// by the times of the calls.
fn insert_silent(
    entries: &[Entry<u32>],
    processes: &[u32],
    order: &[u32],
    silent: &[u32],
    required: RequiredOrder,
) -> Vec<u32> {
    let end = |place: u32| entries[place as usize].end;
    let process = |place: u32| processes[place as usize];
    let numbered = || order.iter().copied().zip(1..);
    let of_all = Latest::new(numbered().map(|(place, position)| (end(place), position)));
    let mut of_process: FxHashMap<u32, Vec<(u64, usize)>> = FxHashMap::default();
    for (place, position) in numbered() {
        of_process.entry(process(place)).or_default().push((end(place), position));
    }
    let of_process: FxHashMap<u32, Latest> =
        of_process.into_iter().map(|(process, ends)| (process, Latest::new(ends))).collect();
    let place_of = |&place: &u32| {
        let call = entries[place as usize].call;
        let own = of_process.get(&process(place)).map_or(0, |ends| ends.before(call + 1));
        let others = if required == RequiredOrder::Time { of_all.before(call) } else { 0 };
        (own.max(others), place)
    };
    let mut placed: Vec<(usize, u32)> = silent.iter().map(place_of).collect();
    placed.sort_cold_by_key(|&(position, _)| position);
    let mut placed = placed.into_iter().peekable();
    let mut whole = Vec::with_capacity(order.len() + silent.len());
    for position in 0..=order.len() {
        while let Some((_, place)) = placed.next_if(|&(at, _)| at == position) {
            whole.push(place);
        }
        whole.extend(order.get(position));
    }
    whole
}

/// The earliest positions at which further operations can be inserted into an order. An operation must come
/// after all operations that had returned before it was called. Each pair has the time at which an operation of
/// the order returned, and the earliest position for an operation that is called after this time. The pairs are
/// sorted by time.
struct Latest(Vec<(u64, usize)>);

impl Latest {
    fn new(ends: impl IntoIterator<Item = (u64, usize)>) -> Latest {
        let mut ends: Vec<(u64, usize)> = ends.into_iter().collect();
        ends.sort_unstable();
        let mut most = 0;
        for (_, position) in &mut ends {
            most = most.max(*position);
            *position = most;
        }
        Latest(ends)
    }

    fn before(&self, time: u64) -> usize {
        let ended = self.0.partition_point(|&(end, _)| end < time);
        ended.checked_sub(1).map_or(0, |last| self.0[last].1)
    }
}
