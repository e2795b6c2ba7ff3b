//! An engine for stacks whose operations have an order only if pending takes removed some elements.
//!
//! An element is *idle* if no operation is known to have taken it. At first, the engine assumes that no idle
//! element was taken. If there is no order under this assumption, some idle elements lie on top of elements
//! that are taken later, so pending takes must have removed these idle elements. `stack.rs` explains the two
//! steps by which an order is found: elements are separated into two groups, or one element is put at the
//! bottom. Pending takes can make both steps possible, under one condition each:
//!
//! - To separate the elements at a time t, pending takes must have removed all idle elements that are stored
//!   before t, and must have done so by t.
//! - To put an element at the bottom, pending takes must have removed all idle elements by the time at which
//!   the take of this element returned.
//!
//! In this way, idle elements get deadlines by which pending takes must remove them. The pending take that
//! was called first removes the idle element with the earliest deadline, the second take removes the next
//! one, and so on. If a take comes too late for its deadline, no other distribution of the takes meets all
//! deadlines either.
//!
//! If there are several ways to make a step possible, the engine chooses one that needs few takes. That is
//! only a guess, with which the engine may miss an order. If it finds none, another engine therefore has to
//! decide.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use super::stack::{Stuck, between_gaps};
use super::{Element, Transfers};
use crate::common::budget::{Budget, Reason};
use crate::common::history::{Entry, PENDING};

/// Maximum number of deadlines ([`Way`]) that are tried to find an order for one part of the elements.
/// Deadlines that need fewer pending takes are tried first.
const MOST_WAYS: usize = 64;

/// Returns an order of all operations, or `None` if the engine finds no order in which pending takes remove
/// the elements that have to be removed.
pub(super) fn order(
    transfers: &Transfers,
    history: &[Entry<u32>],
    budget: &Budget<'_>,
) -> Result<Option<Vec<u32>>, Reason> {
    let Some(gaps) = gaps(transfers, history) else { return Ok(None) };
    let mut takes = &transfers.lost[..];
    let mut left = transfers.elements.clone();
    left.iter_mut().filter(|element| element.is_idle()).for_each(|idle| idle.wanted = PENDING);
    let mut order = Vec::with_capacity(history.len());
    for empties in gaps.chunk_by(|one, other| one.0 == other.0) {
        let gap = empties[0].0;
        let is_before = |element: &mut Element| {
            element.wanted <= gap || element.is_idle() && element.stored < gap
        };
        // At the time `gap`, an operation found the stack empty. All elements that were stored earlier must
        // therefore have been taken by then.
        let elements: Vec<Element> = left.extract_if(.., is_before).collect();
        let idle = elements.iter().filter(|element| element.is_idle());
        let by = idle.map(|idle| (idle.put, gap)).collect();
        let Some(sorted) = (Room { elements, by, takes }).sort(budget)? else { return Ok(None) };
        takes = &takes[sorted.1..];
        order.extend(sorted.0);
        order.extend(empties.iter().map(|&(_, place)| place));
    }
    let room = Room { elements: left, by: FxHashMap::default(), takes };
    Ok(room.sort(budget)?.map(|(sorted, _)| [order, sorted].concat()))
}

/// Finds a *gap* for every operation that found nothing: a time at which no element is known to be present.
/// Returns the gaps in the order of time, each with the index of its operation, or `None` if some operation
/// has no gap. Elements that are stored before a gap and have no known take must have been removed by pending
/// takes. The function therefore prefers a gap before which few such elements are stored, and enough pending
/// takes were called.
fn gaps(transfers: &Transfers, history: &[Entry<u32>]) -> Option<Vec<(u64, u32)>> {
    let (idle, mut known): (Vec<&Element>, Vec<&Element>) =
        transfers.elements.iter().partition(|element| element.is_idle());
    known.retain(|element| element.stored < element.wanted);
    known.sort_by_number(|element| element.stored);
    // Times at which some element is present, as open intervals that do not overlap.
    let mut busy: Vec<(u64, u64)> = Vec::new();
    for element in known {
        match busy.last_mut() {
            Some((_, until)) if element.stored < *until => *until = element.wanted.max(*until),
            _ => busy.push((element.stored, element.wanted)),
        }
    }
    let is_free = |time: u64| {
        let before = busy.partition_point(|&(from, _)| from < time);
        before == 0 || busy[before - 1].1 <= time
    };
    let mut stored: Vec<u64> = idle.iter().map(|element| element.stored).collect();
    stored.sort_unstable();
    // Times that are tried as gaps, at which pending takes must have emptied the stack. Only the last moment
    // before another element is stored is tried: earlier, pending takes had to remove the same elements, but
    // fewer of these takes had been called.
    let mut times: Vec<u64> = stored.iter().copied().chain(busy.iter().map(|b| b.0)).collect();
    times.sort_unstable();
    let cost = |time: u64| {
        let forced = stored.partition_point(|&at| at < time);
        let takes = transfers.lost.partition_point(|&(call, _)| call <= time);
        (forced.saturating_sub(takes), forced, u64::MAX - time)
    };
    let gap = |&place: &u32| {
        let Entry { call, end, .. } = history[place as usize];
        let from = times.partition_point(|&time| time < call);
        let times = times[from..].iter().copied().take_while(|&time| time < end).chain([end]);
        Some((times.filter(|&time| is_free(time)).min_by_key(|&time| cost(time))?, place))
    };
    let mut gaps: Vec<(u64, u32)> =
        transfers.found_nothing.iter().map(gap).collect::<Option<_>>()?;
    gaps.sort_unstable();
    Some(gaps)
}

/// Elements that are ordered together, and the pending takes that can remove some of them.
struct Room<'a> {
    elements: Vec<Element>,
    /// Deadlines by which pending takes must remove elements. Each key is the index of the element's put in
    /// the history.
    by: FxHashMap<u32, u64>,
    /// Pending takes as pairs of the time of the call and the index in the history, in the order of the
    /// calls.
    takes: &'a [(u64, u32)],
}

impl Room<'_> {
    /// Returns the operations on the elements in a valid order, and the number of pending takes among them.
    /// Returns `None` if not enough pending takes were called in time.
    fn sort(mut self, budget: &Budget<'_>) -> Result<Option<(Vec<u32>, usize)>, Reason> {
        loop {
            if !self.assign_takes() {
                return Ok(None);
            }
            self.elements.sort_by_number(|element| element.wanted);
            match between_gaps(&self.elements, true, budget) {
                Ok(order) => return Ok(Some((order, self.by.len()))),
                Err(Stuck::Limit(reason)) => return Err(reason),
                Err(Stuck::Parts(parts)) => {
                    if !parts.iter().all(|part| self.make_room(part)) {
                        return Ok(None);
                    }
                }
            }
        }
    }

    /// Assigns pending takes to the elements in `by`: the take that was called first to the element with the
    /// earliest deadline, and so on. Returns whether there are enough takes, and each of them was called by
    /// the deadline of its element.
    fn assign_takes(&mut self) -> bool {
        let by = &self.by;
        let idle = self.elements.iter_mut().filter(|element| by.contains_key(&element.put));
        let mut idle: Vec<&mut Element> = idle.collect();
        idle.sort_cold_by_key(|idle| (by[&idle.put], idle.stored));
        let is_enough = idle.len() <= self.takes.len();
        is_enough
            && idle.into_iter().zip(self.takes).all(|(idle, &(call, take))| {
                idle.take = take;
                idle.wanted = idle.called.max(call);
                idle.wanted <= by[&idle.put]
            })
    }

    /// Whether enough pending takes were called in time to meet all deadlines in `by`.
    fn is_enough(&self, by: &FxHashMap<u32, u64>) -> bool {
        let mut times: Vec<u64> = by.values().copied().collect();
        times.sort_unstable();
        times.len() <= self.takes.len()
            && times.iter().zip(self.takes).all(|(&by, &(call, _))| call <= by)
    }

    /// Sets earlier deadlines by which pending takes have to remove elements of `part`, for which no order
    /// was found. The next attempt to find an order then cannot fail in the same way. Returns whether there
    /// are enough pending takes for these deadlines.
    fn make_room(&mut self, part: &[usize]) -> bool {
        let part = part.iter().map(|&element| self.elements[element]);
        let (idle, known): (Vec<Element>, Vec<Element>) =
            part.partition(|element| element.is_idle());
        for way in ways(&idle, known).into_iter().take(MOST_WAYS) {
            let mut by = self.by.clone();
            for idle in idle.iter().filter(|idle| idle.stored < way.stored_before) {
                let by = by.entry(idle.put).or_insert(PENDING);
                *by = way.by.min(*by);
            }
            if self.is_enough(&by) {
                self.by = by;
                return true;
            }
        }
        false
    }
}

/// A deadline that may allow an order: by the time `by`, pending takes must have removed all elements that
/// are stored before `stored_before` and have no known take.
#[derive(Clone, Copy, Debug)]
struct Way {
    by: u64,
    stored_before: u64,
    /// Number of elements that pending takes have to remove earlier than in the last attempt to find an
    /// order.
    takes: usize,
}

/// Finds ways to order elements for which no order was found. `idle` has the elements without a known take, and
/// `known` has the others. Returns all deadlines by which pending takes could remove some of `idle`, so that
/// there may be an order. Deadlines that need the fewest takes come first.
fn ways(idle: &[Element], mut known: Vec<Element>) -> Vec<Way> {
    let mut ways = Vec::new();
    let all = || idle.iter().chain(&known);
    let first_stored = all().map(|element| element.stored).min().unwrap_or(0);
    let last_called = idle.iter().map(|element| element.called).max().unwrap_or(0);
    let last_wanted = known.iter().map(|element| element.wanted).max().unwrap_or(0);
    let first_wanted = known.iter().map(|element| element.wanted).min().unwrap_or(0);
    let sorted = |time: fn(&Element) -> u64| {
        let mut times: Vec<u64> = idle.iter().map(time).collect();
        times.sort_unstable();
        times
    };
    let up_to = |times: &[u64], time: u64| times.partition_point(|&other| other <= time);
    // Finds deadlines that allow one element to be at the bottom of the stack: put first, and taken last.
    let wanted = sorted(|element| element.wanted);
    for element in known.iter().filter(|element| element.called <= first_stored) {
        let by = element.gone;
        if by >= last_wanted.max(last_called) {
            ways.push(Way { by, stored_before: PENDING, takes: idle.len() - up_to(&wanted, by) });
        }
    }
    // Finds deadlines by which pending takes must remove all elements of `idle` that are stored earlier, so
    // that the later elements can be ordered separately. Tries only the last moment before another element is
    // stored: earlier, pending takes had to remove the same elements, but fewer of these takes had been called.
    let mut times: Vec<u64> = all().map(|e| e.stored).filter(|&at| at >= first_wanted).collect();
    times.sort_unstable();
    times.dedup();
    known.sort_by_number(|element| element.stored);
    // The loop below counts the elements without a known take that are stored before a time, but not removed
    // by then. `stored` has the times at which these elements are stored, and `taken` has the times at which
    // pending takes remove them.
    let (stored, taken) = (sorted(|e| e.stored), sorted(|e| e.wanted.max(e.stored + 1)));
    let (mut next, mut covered) = (0, 0);
    for by in times {
        while let Some(element) = known.get(next).filter(|element| element.stored < by) {
            covered = element.wanted.max(covered);
            next += 1;
        }
        if covered <= by {
            let takes = stored.partition_point(|&at| at < by) - up_to(&taken, by);
            ways.push(Way { by, stored_before: by, takes });
        }
    }
    ways.retain(|way| way.takes > 0);
    ways.sort_cold_by_key(|way| (way.takes, u64::MAX - way.by));
    ways
}
