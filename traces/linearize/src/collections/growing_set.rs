//! An engine for sets that only grow: elements are added and never removed, and a read returns the whole set.
//! Takes O(n log n) time, plus the total length of the reads.
//!
//! The engine sorts the reads by their number of elements. If a read lacks an element that a smaller read
//! has, there is no order, because the set only grows. Otherwise the operations form *blocks*. Each block
//! consists of all reads that returned the same elements, and of the additions of those elements that no
//! smaller read has. The additions of elements that were never read form the last block. A pending addition
//! is left out if its element was never read.
//!
//! In every order that explains the reads, the blocks have the same sequence, and the additions of a block
//! come before its reads. Only the sequence of the additions within a block is free, and that of its reads.
//! The engine sorts both by the times of their calls, which never contradicts real time. Therefore, the
//! history is linearizable exactly if the whole order keeps real time: an operation that had returned before
//! another was called has to come first.
//!
//! An element can be added several times. Then the addition that was called first counts as the one that adds
//! the element, because it can take effect the earliest. The repeated additions of the element have to come
//! after all reads that lack the element. Each is inserted as late as its return allows: right before the
//! first operation that was called after this return. If a read without the element comes even later, there
//! is no order.

use base::sort::SharedSort;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::common::history::Entry;
use crate::common::object::Growth;
use crate::common::outcome::Outcome;
use crate::common::untyped_object::Untyped;

/// Checks a growing set. Returns `None` if this engine cannot decide: an operation is not one of a growing
/// set, or the recorded result of a repeated addition is impossible in the order that was found.
pub(crate) fn decide(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    members: &[u32],
) -> Option<Outcome> {
    let mut adds: FxHashMap<u32, u32> = FxHashMap::default();
    let mut again: Vec<(u32, u32)> = Vec::new();
    let mut reads: Vec<(&[u32], u32)> = Vec::new();
    for &place in members {
        let entry = &history[place as usize];
        if entry.is_pending() && object.is_read_only(entry.operation) {
            continue;
        }
        match object.growth(entry.operation)? {
            Growth::Add(element) => {
                let known = adds.entry(element).or_insert(place);
                let call = |place: u32| history[place as usize].call;
                let later = if call(place) < call(*known) {
                    std::mem::replace(known, place)
                } else {
                    place
                };
                if later != *known {
                    again.push((element, later));
                }
            }
            Growth::Read(elements) => reads.push((elements, place)),
        }
    }
    reads.sort_cold_by_key(|&(elements, place)| {
        (elements.len(), history[place as usize].call, place)
    });
    let (order, block) = match blocks(&adds, &reads, history) {
        Err(suspects) => return Some(Outcome::Violation(suspects)),
        Ok(known) => known,
    };
    if let Some((early, late)) = reordered(history, &order) {
        // The reads demand that `early` comes before `late`, although `late` had returned when `early` was
        // called. To explain this violation, adds the read that demands it: the first one in the block of
        // `early` or in a later block.
        let between = reads.iter().map(|&(_, read)| read);
        let between = between.filter(|read| block[read] >= block[&early]);
        let between = between.min_by_key(|read| block[read]);
        return Some(Outcome::Violation([early, late].into_iter().chain(between).collect()));
    }
    again.retain(|&(_, add)| !history[add as usize].is_pending());
    if again.is_empty() {
        return Some(Outcome::Linearizable(order));
    }
    match with_again(object, history, &order, &block, &adds, &again) {
        Err(suspects) => Some(Outcome::Violation(suspects)),
        // Tries the order on the object, because this engine ignores the results of additions: a repeated
        // addition may have returned that its element was new.
        Ok(order) => is_allowed(object, history, &order).then_some(Outcome::Linearizable(order)),
    }
}

/// Inserts repeated additions into `order`, and returns the resulting order. `again` has pairs of an element
/// and a repeated addition of this element. If an addition fits nowhere, returns three operations as an
/// error: the addition, an operation that was called after the addition had returned, and the last read that
/// lacks the element, which has to come before the addition.
fn with_again(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    order: &[u32],
    block: &FxHashMap<u32, usize>,
    adds: &FxHashMap<u32, u32>,
    again: &[(u32, u32)],
) -> Result<Vec<u32>, Vec<u32>> {
    let mut latest = 0;
    let calls: Vec<u64> = order
        .iter()
        .map(|&place| {
            latest = history[place as usize].call.max(latest);
            latest
        })
        .collect();
    let is_read = |place: &&u32| object.is_read_only(history[**place as usize].operation);
    // Number of the block after all reads. The additions of elements that were never read belong to this
    // block.
    let behind_reads = order.iter().rfind(is_read).map_or(0, |read| block[read] + 1);
    let mut placed = Vec::with_capacity(again.len());
    for &(element, add) in again {
        let Entry { call, end, .. } = history[add as usize];
        let position = calls.partition_point(|&call| call <= end);
        let first = block.get(&adds[&element]).copied().unwrap_or(behind_reads);
        let from = order.partition_point(|place| block[place] < first);
        if position < from {
            return Err(vec![add, order[position], order[from - 1]]);
        }
        placed.push((position, call, add));
    }
    placed.sort_unstable();
    let mut placed = placed.into_iter().peekable();
    let mut whole = Vec::with_capacity(order.len() + again.len());
    for (position, place) in order.iter().map(Some).chain([None]).enumerate() {
        while let Some((.., add)) = placed.next_if(|(at, ..)| *at == position) {
            whole.push(add);
        }
        whole.extend(place);
    }
    Ok(whole)
}

/// Whether the object allows these operations, with their recorded results, in this order.
fn is_allowed(object: &dyn Untyped, history: &[Entry<u32>], order: &[u32]) -> bool {
    let mut run = object.run();
    order.iter().all(|&place| run.apply(history[place as usize].operation))
}

/// An order of operations, and for each operation the number of its block. A block consists of equal reads,
/// and of the additions whose elements these reads are the first to return.
type Blocks = (Vec<u32>, FxHashMap<u32, usize>);

/// Orders reads and additions in blocks. `adds` has the addition of each element, and `reads` has the
/// returned elements of each read, the fewest first. If two reads contradict each other, or a read has an
/// element that was never added, returns these reads as an error.
fn blocks(
    adds: &FxHashMap<u32, u32>,
    reads: &[(&[u32], u32)],
    history: &[Entry<u32>],
) -> Result<Blocks, Vec<u32>> {
    let mut order = Vec::with_capacity(adds.len() + reads.len());
    let mut block: FxHashMap<u32, usize> = FxHashMap::default();
    let mut known: FxHashSet<u32> = FxHashSet::default();
    let mut before: Option<(&[u32], u32)> = None;
    let mut number = 0;
    for &(elements, read) in reads {
        let mut new = Vec::new();
        let mut shared = 0;
        for &element in elements {
            let Some(&add) = adds.get(&element) else { return Err(vec![read]) };
            if known.insert(element) {
                new.push(add);
            } else {
                shared += 1;
            }
        }
        if let Some((earlier, other)) = before.filter(|(earlier, _)| earlier.len() > shared) {
            debug_assert!(earlier.len() <= elements.len());
            return Err(vec![other, read]);
        }
        number += usize::from(!new.is_empty());
        extend(&mut order, &mut block, new, number, history);
        order.push(read);
        block.insert(read, number);
        before = Some((elements, read));
    }
    let unread = |(element, add): (&u32, &u32)| {
        (!known.contains(element) && !history[*add as usize].is_pending()).then_some(*add)
    };
    let unread = adds.iter().filter_map(unread).collect();
    extend(&mut order, &mut block, unread, number + 1, history);
    Ok((order, block))
}

/// Appends additions to the order, sorted by their calls, as members of the block `number`.
fn extend(
    order: &mut Vec<u32>,
    block: &mut FxHashMap<u32, usize>,
    mut adds: Vec<u32>,
    number: usize,
    history: &[Entry<u32>],
) {
    adds.sort_cold_by_key(|&add| (history[add as usize].call, add));
    block.extend(adds.iter().map(|&add| (add, number)));
    order.extend(adds);
}

/// Finds two operations in the wrong order: the second one had returned before the first one was called.
fn reordered(history: &[Entry<u32>], order: &[u32]) -> Option<(u32, u32)> {
    let mut earliest: Option<u32> = None;
    for &before in order.iter().rev() {
        let end = |place: u32| history[place as usize].end;
        match earliest {
            Some(after) if end(after) < history[before as usize].call => {
                return Some((before, after));
            }
            Some(after) if end(after) <= end(before) => {}
            _ => earliest = Some(before),
        }
    }
    None
}
