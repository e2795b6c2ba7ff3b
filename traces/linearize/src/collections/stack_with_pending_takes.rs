//! An engine for stacks whose operations have an order only if pending takes removed some elements.
//!
//! An element is *idle* if no operation is known to have taken it. At first, the engine lets pending takes remove only
//! the idle elements that every order has to remove (`stack_deadlines.rs`). If that gives no order, some idle elements
//! still lie on top of elements that are taken later. `stack.rs` explains the two steps by which an order is found:
//! elements are separated into two groups, or one element is put at the bottom. Pending takes can make both steps
//! possible, under one condition each:
//!
//! - To separate the elements at a time t, pending takes must have removed all idle elements that are stored
//!   before t, and must have done so by t.
//! - To put an element at the bottom, pending takes must have removed all idle elements by the time at which
//!   the take of this element returned.
//!
//! If there are several ways to make a step possible, the engine chooses one that needs few takes. That is
//! only a guess, with which the engine may miss an order. If it finds none, another engine therefore has to
//! decide.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use super::lost_takes::Removals;
use super::presence::Presence;
use super::stack::{Stuck, between_gaps};
use super::stack_deadlines::deadlines;
use super::{Element, Transfers};
use crate::common::budget::{Budget, Reason};
use crate::common::history::{Entry, PENDING};
use crate::common::outcome::Outcome;

/// Maximum number of deadlines ([`Way`]) that are tried to find an order for one part of the elements.
/// Deadlines that need fewer pending takes are tried first.
const MOST_WAYS: usize = 64;

/// Returns the verdict, or `None` if the engine finds no order although the pending takes seem to be enough.
pub(super) fn decide(
    transfers: &Transfers,
    history: &[Entry<u32>],
    budget: &Budget<'_>,
) -> Option<Outcome> {
    let deadlines = deadlines(transfers, history);
    let removals = Removals::new(&transfers.lost, deadlines.clone());
    if let Err(put) = removals.assign(&mut transfers.elements.clone()) {
        return Some(Outcome::Violation(vec![put]));
    }
    let gaps = gaps(transfers, history)?;
    match order(transfers, &gaps, &deadlines.into_iter().collect(), budget) {
        Ok(order) => order.map(Outcome::Linearizable),
        Err(reason) => Some(Outcome::Unknown(reason)),
    }
}

/// Orders the elements before each gap, and then those behind the last. `deadlines` has one for each idle element.
fn order(
    transfers: &Transfers,
    gaps: &[(u64, u32)],
    deadlines: &FxHashMap<u32, u64>,
    budget: &Budget<'_>,
) -> Result<Option<Vec<u32>>, Reason> {
    // An idle element belongs before a gap if it is stored earlier, because the stack is empty there.
    let first_gap = |one: &Element| if one.is_idle() { one.stored + 1 } else { one.wanted };
    let mut all = transfers.elements.clone();
    all.iter_mut().filter(|element| element.is_idle()).for_each(|idle| idle.wanted = PENDING);
    all.sort_by_number(first_gap);
    let (mut left, mut takes, mut order) = (&mut all[..], &transfers.lost[..], Vec::new());
    for empties in gaps.chunk_by(|one, other| one.0 == other.0).chain([&[][..]]) {
        let gap = empties.first().map_or(PENDING, |(gap, _)| *gap);
        let elements;
        (elements, left) = left.split_at_mut(left.partition_point(|one| first_gap(one) <= gap));
        let idle = elements.iter().filter(|element| element.is_idle());
        let by = idle.map(|idle| (idle.put, deadlines[&idle.put].min(gap)));
        let mut removals = Removals::new(takes, by.collect());
        let Some(sorted) = sort(elements, &mut removals, budget)? else { return Ok(None) };
        takes = removals.unused();
        order.extend(sorted.into_iter().chain(empties.iter().map(|&(_, place)| place)));
    }
    Ok(Some(order))
}

/// Finds a *gap* for every operation that found nothing: a time at which no element is known to be present.
/// Returns the gaps in the order of time, each with the index of its operation, or `None` if some operation
/// has no gap. Elements that are stored before a gap and have no known take must have been removed by pending
/// takes. The function therefore prefers a gap before which few such elements are stored, and enough pending
/// takes were called.
fn gaps(transfers: &Transfers, history: &[Entry<u32>]) -> Option<Vec<(u64, u32)>> {
    let (idle, known): (Vec<&Element>, Vec<&Element>) =
        transfers.elements.iter().partition(|element| element.is_idle());
    let mut present = Presence::default();
    known.iter().for_each(|element| present.add(element.stored, element.wanted));
    let is_free = |time: u64| present.first_gap(time) == time;
    let mut stored: Vec<u64> = idle.iter().map(|element| element.stored).collect();
    stored.sort_unstable();
    // Times that are tried as gaps, at which pending takes must have emptied the stack. Only the last moment
    // before another element is stored is tried: earlier, pending takes had to remove the same elements, but
    // fewer of these takes had been called.
    let mut times: Vec<u64> = stored.iter().copied().chain(present.beginnings()).collect();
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

/// Returns the operations on the elements in a valid order, or `None` if not enough pending takes were called in time.
fn sort(
    elements: &mut [Element],
    removals: &mut Removals<'_>,
    budget: &Budget<'_>,
) -> Result<Option<Vec<u32>>, Reason> {
    while removals.assign(elements).is_ok() {
        elements.sort_by_number(|element| element.wanted);
        let parts = match between_gaps(elements, true, budget) {
            Ok(order) => return Ok(Some(order)),
            Err(Stuck::Limit(reason)) => return Err(reason),
            Err(Stuck::Parts(parts)) => parts,
        };
        if !parts.iter().all(|part| make_room(part.iter().map(|&one| elements[one]), removals)) {
            break;
        }
    }
    Ok(None)
}

/// Demands earlier removals among elements that have no order, so that the next attempt cannot fail in the same way.
/// Returns whether there are enough pending takes for that.
fn make_room(part: impl Iterator<Item = Element>, removals: &mut Removals<'_>) -> bool {
    let (idle, known): (Vec<Element>, Vec<Element>) = part.partition(|element| element.is_idle());
    ways(&idle, known).into_iter().take(MOST_WAYS).any(|way| {
        removals.demand(idle.iter().filter(|idle| idle.stored < way.stored_before), way.by)
    })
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
