//! Engines for queues, stacks and priority queues into which every element is put once.
//!
//! In every order, an element is put by the time at which its put or its take has returned, whichever is
//! earlier (`stored`). Its take cannot take effect before both the put and the take have been called
//! (`wanted`). From `stored` to `wanted`, the element is therefore certainly present. An operation that found
//! nothing must have taken effect at a time at which no element is certainly present: a *gap*.
//!
//! The elements before and after a gap can be ordered separately. A gap t divides them into a first group,
//! which is wanted by t, and a second group, which is not stored before t. If there is an order of all
//! operations, there is also one in which all operations on the first group come before all operations on the
//! second. To construct it, take two copies of the order, leave out the second group in one copy and the
//! first group in the other, and join the copies. Both copies are valid for a queue or a stack, because an
//! element can always be left out together with its put and its take. The first copy leaves the queue or
//! stack empty, because all elements of the first group are taken. The joined order also keeps real time: all
//! operations on the first group were called by t, and no operation on the second group returned before t.
//!
//! Pending puts of elements that are never taken are left out. A pending take may have taken any element, or
//! none; `lost_takes.rs` explains how pending takes are handled.
//!
//! Elements that are put several times become distinct once it is known which put belongs to which take.
//! `queue_pairs.rs` finds that out for queues. For the others, `repeated_elements.rs` tries one likely way.

pub(super) mod growing_set;
mod lost_takes;
mod presence;
mod priority_queue;
pub(super) mod queue;
mod queue_pairs;
mod repeated_elements;
mod segment_trees;
pub(super) mod stack;
mod stack_deadlines;
mod stack_with_pending_takes;

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use crate::Engine;
use crate::common::budget::Budget;
use crate::common::history::{Entry, PENDING};
use crate::common::object::{Discipline, Transfer};
use crate::common::outcome::Outcome;
use crate::common::untyped_object::Untyped;

/// Stands for no operation.
const NONE: u32 = u32::MAX;

/// An operation with its index in the history.
type Placed = (u32, Transfer);

/// A take and the put of its element, as indices in the history.
#[derive(Clone, Copy)]
struct Pair {
    put: u32,
    take: u32,
}

/// An element that was put, and perhaps taken.
#[derive(Clone, Copy, Debug)]
struct Element {
    /// The put, as an index in the history.
    put: u32,
    /// The take, as an index in the history, or [`NONE`].
    take: u32,
    /// Time at which the put was called.
    called: u64,
    /// Latest time by which the put took effect: the return of the put or of the take, whichever is earlier.
    stored: u64,
    /// Earliest time at which the take can take effect: the call of the put or of the take, whichever is
    /// later. [`PENDING`] if the element is never taken.
    wanted: u64,
    /// Time at which the take returned, or [`PENDING`].
    gone: u64,
}

/// The operations of a collection: puts and takes, as elements, and operations that found nothing.
#[derive(Clone, Debug, Default)]
struct Transfers {
    elements: Vec<Element>,
    /// Indices of the operations that found nothing.
    found_nothing: Vec<u32>,
    /// Operations that found nothing, each with the time at which it can have taken effect (its *gap*).
    /// Sorted by time.
    empties: Vec<(u64, u32)>,
    /// Pending takes of unknown elements, as pairs of the time of the call and the index in the history.
    /// Sorted by time.
    lost: Vec<(u64, u32)>,
    /// Whether a pending take of a known element was left out of `elements`. A violation then proves nothing,
    /// because the take may have happened.
    is_partial: bool,
}

/// Checks a queue, a stack or a priority queue. Returns `None` if the engines for these reach no verdict.
pub(super) fn decide(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    members: &[u32],
    budget: &Budget<'_>,
) -> Option<(Outcome, Engine)> {
    let discipline = object.discipline()?;
    let engine = match discipline {
        Discipline::Queue => Engine::Queue,
        Discipline::Stack => Engine::Stack,
        Discipline::Least => Engine::PriorityQueue,
    };
    let placed = |&place: &u32| Some((place, object.transfer(history[place as usize].operation)?));
    let operations: Vec<Placed> = members.iter().map(placed).collect::<Option<_>>()?;
    let distinct = |operations: &[Placed]| decide_distinct(object, history, operations, budget);
    let is_violation = |outcome: &Outcome| matches!(outcome, Outcome::Violation(_));
    let Some(once) = repeated_elements::left_out(&operations) else {
        return Some((distinct(&operations)?, engine));
    };
    // If the operations on the other elements have no order, the whole history has none either.
    if let Some(violation) = distinct(&once).filter(is_violation) {
        return Some((violation, engine));
    }
    let (pairs, engine) = match discipline {
        Discipline::Queue => match queue_pairs::search(history, &operations, budget)? {
            Ok(pairs) => (pairs, Engine::QueuePairs),
            Err(outcome) => return Some((outcome, Engine::QueuePairs)),
        },
        _ => (repeated_elements::likely_pairs(history, &operations, discipline)?, engine),
    };
    let outcome = distinct(&repeated_elements::told_apart(&operations, &pairs))?;
    // Other pairs may have an order.
    (!is_violation(&outcome)).then_some((outcome, engine))
}

/// Checks operations on elements that are put only once. Returns `None` if there is no verdict, for example
/// because a pending take that was left out could explain a violation.
fn decide_distinct(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    operations: &[Placed],
    budget: &Budget<'_>,
) -> Option<Outcome> {
    budget.check_before(0..operations.len()).ok()?;
    let mut transfers = match Transfers::new(history, operations)? {
        Err(places) => return Some(Outcome::Violation(places)),
        Ok(transfers) => transfers,
    };
    budget.check_before(0..operations.len()).ok()?;
    let outcome = match object.discipline()? {
        Discipline::Queue => {
            transfers.assign_lost_takes();
            let order = transfers.find_gaps(history).and_then(|()| queue::order(&mut transfers));
            order.map_or_else(Outcome::Violation, Outcome::Linearizable)
        }
        Discipline::Stack => {
            transfers.assume_earliest_takes();
            let outcome = match transfers.find_gaps(history) {
                Ok(()) => stack::order(&mut transfers, budget),
                Err(places) => Outcome::Violation(places),
            };
            match outcome {
                Outcome::Linearizable(_) if !transfers.lost.is_empty() => {
                    stack_with_pending_takes::decide(&transfers, history, budget)?
                }
                outcome => outcome,
            }
        }
        Discipline::Least => priority_queue::decide(object, history, &transfers, budget)?,
    };
    (!transfers.is_partial || !matches!(outcome, Outcome::Violation(_))).then_some(outcome)
}

impl Transfers {
    /// Collects the operations. Returns `None` if an element is put twice, or if a take returned but its
    /// element is unknown. Returns operations that contradict each other as an error.
    fn new(history: &[Entry<u32>], operations: &[Placed]) -> Option<Result<Transfers, Vec<u32>>> {
        let mut transfers = Transfers::default();
        let mut numbers: FxHashMap<u32, usize> = FxHashMap::default();
        let mut takes = Vec::new();
        for &(place, transfer) in operations {
            let entry = &history[place as usize];
            match transfer {
                Transfer::Put(element) => {
                    let next = transfers.elements.len();
                    if numbers.insert(element, next).is_some() {
                        return None;
                    }
                    let (called, stored) = (entry.call, entry.end);
                    let (wanted, gone) = (PENDING, PENDING);
                    let take = NONE;
                    let element = Element { put: place, take, called, stored, wanted, gone };
                    transfers.elements.push(element);
                }
                Transfer::Take(_) if entry.is_pending() => transfers.is_partial = true,
                Transfer::Take(element) => takes.push((place, element)),
                // Ignores a pending operation that takes nothing, because nobody can notice it.
                Transfer::Empty if entry.is_pending() => {}
                Transfer::Empty => transfers.found_nothing.push(place),
                Transfer::Lost if entry.is_pending() => transfers.lost.push((entry.call, place)),
                Transfer::Lost => return None,
            }
        }
        transfers.lost.sort_unstable();
        for (place, element) in takes {
            let Some(&number) = numbers.get(&element) else { return Some(Err(vec![place])) };
            let element = &mut transfers.elements[number];
            let entry = &history[place as usize];
            if element.take != NONE {
                return Some(Err(vec![element.put, element.take, place]));
            }
            if entry.end < element.called {
                return Some(Err(vec![element.put, place]));
            }
            element.take = place;
            element.gone = entry.end;
            element.stored = element.stored.min(entry.end);
            element.wanted = element.called.max(entry.call);
        }
        transfers.elements.retain(|e| e.take != NONE || !history[e.put as usize].is_pending());
        Some(Ok(transfers))
    }

    /// Fills `empties` with a gap for every operation that found nothing: the first time from its call on at
    /// which the queue or stack can be empty. If there is no such time before the operation returned, returns
    /// an error: the operation, and the puts and takes of the elements that were present.
    fn find_gaps(&mut self, history: &[Entry<u32>]) -> Result<(), Vec<u32>> {
        if self.found_nothing.is_empty() {
            return Ok(());
        }
        let mut there: Vec<&Element> =
            self.elements.iter().filter(|e| e.stored < e.wanted).collect();
        there.sort_by_number(|element| element.stored);
        // Times at which some element is certainly present, as open intervals that do not overlap. The third
        // field is the index in `there` of the element with which the interval begins.
        let mut busy: Vec<(u64, u64, usize)> = Vec::new();
        for (index, element) in there.iter().enumerate() {
            match busy.last_mut() {
                Some((_, until, _)) if element.stored < *until => {
                    *until = element.wanted.max(*until);
                }
                _ => busy.push((element.stored, element.wanted, index)),
            }
        }
        for &place in &self.found_nothing {
            let Entry { call, end, .. } = history[place as usize];
            let after = busy.partition_point(|&(from, _, _)| from < call);
            let within = after.checked_sub(1).filter(|&index| call < busy[index].1);
            let gap = within.map_or(call, |index| busy[index].1);
            if let (true, Some(index)) = (gap > end, within) {
                let mut places = chain(&there[busy[index].2..], call, end);
                places.push(place);
                return Err(places);
            }
            self.empties.push((gap, place));
        }
        self.empties.sort_unstable();
        Ok(())
    }
}

/// Finds elements that explain why there is no gap: at each time between `from` and `to`, at least one of
/// them is present. Returns their puts and takes, as indices in the history. `there` is sorted by `stored`.
fn chain(there: &[&Element], from: u64, to: u64) -> Vec<u32> {
    let mut places = Vec::new();
    let (mut covered, mut next) = (from, 0);
    let mut is_first = true;
    while covered <= to {
        let mut best: Option<&Element> = None;
        while next < there.len() && (there[next].stored < covered) {
            if best.is_none_or(|best| there[next].wanted > best.wanted) {
                best = Some(there[next]);
            }
            next += 1;
        }
        // Stops if no further element is present for longer than those that were found so far.
        let Some(best) = best.filter(|best| is_first || best.wanted > covered) else { break };
        places.push(best.put);
        places.extend((best.take != NONE).then_some(best.take));
        if best.wanted == PENDING {
            break;
        }
        covered = best.wanted;
        is_first = false;
    }
    places
}

impl Element {
    /// Indices of the put and the take in the history.
    fn places(&self) -> impl Iterator<Item = u32> + use<> {
        [self.put, self.take].into_iter().filter(|&place| place != NONE)
    }
}

/// Sorts the elements of a queue by removing them one after the other. An element can be removed if it
/// fulfils two conditions: no remaining element has to be put before it, and none has to be taken before it.
/// For the first condition, `times` and `deadlines` have the earliest and the latest time at which the put of
/// each element can take effect; for the second condition, those of its take. An element fulfils a condition
/// if its time is not later than the earliest deadline of all remaining elements.
#[derive(Debug)]
struct Peeling {
    times: [Vec<u64>; 2],
    deadlines: [Vec<u64>; 2],
    /// The indices of the elements twice: sorted by the earliest times of their puts, and by those of their
    /// takes.
    by_time: [Vec<u32>; 2],
    /// How many elements can be put before all remaining ones, and how many can be taken before all remaining
    /// ones. These are the first elements in the two lists of `by_time`.
    opened: [usize; 2],
    /// The indices of the elements twice: sorted by the latest times of their puts, and by those of their
    /// takes.
    by_deadline: [Vec<u32>; 2],
    /// For each list in `by_deadline`, how many elements at its front can be skipped, because they are removed
    /// already.
    closed: [usize; 2],
    /// For each element, how many of two conditions it fulfils: it can be put before all remaining elements,
    /// and it can be taken before all remaining elements.
    ways: Vec<u8>,
    ready: Vec<u32>,
    is_gone: Vec<bool>,
}

impl Peeling {
    fn new(times: [Vec<u64>; 2], deadlines: [Vec<u64>; 2]) -> Peeling {
        let sorted = |keys: &Vec<u64>| {
            let mut all: Vec<u32> = (0..keys.len() as u32).collect();
            all.sort_unstable_by_key(|&element| keys[element as usize]);
            all
        };
        let count = times[0].len();
        Peeling {
            by_time: [sorted(&times[0]), sorted(&times[1])],
            by_deadline: [sorted(&deadlines[0]), sorted(&deadlines[1])],
            times,
            deadlines,
            opened: [0, 0],
            closed: [0, 0],
            ways: vec![0; count],
            ready: Vec::new(),
            is_gone: vec![false; count],
        }
    }

    /// Returns the element with the earliest deadline among those that were not removed yet. The deadline is
    /// the latest time of the put if `way` is 0, and of the take if `way` is 1.
    fn first(&mut self, way: usize) -> Option<u32> {
        let list = &self.by_deadline[way];
        while let Some(&element) = list.get(self.closed[way]) {
            if !self.is_gone[element as usize] {
                return Some(element);
            }
            self.closed[way] += 1;
        }
        None
    }

    /// Removes and returns an element that can be put and taken before all remaining ones, or returns `None` if
    /// there is none.
    fn next(&mut self) -> Option<u32> {
        for way in 0..2 {
            let Some(first) = self.first(way) else { continue };
            let deadline = self.deadlines[way][first as usize];
            while let Some(&element) = self.by_time[way].get(self.opened[way]) {
                if self.times[way][element as usize] > deadline {
                    break;
                }
                self.opened[way] += 1;
                self.ways[element as usize] += 1;
                if self.ways[element as usize] == 2 {
                    self.ready.push(element);
                }
            }
        }
        let element = self.ready.pop()?;
        self.is_gone[element as usize] = true;
        Some(element)
    }
}
