//! Handles *lost* takes. Their returns were never recorded, so nobody knows whether they took an element, or
//! which one.
//!
//! An element is *stored* when its put has certainly taken effect, *wanted* as soon as its take is possible,
//! and *gone* when its take has returned. An element is *idle* if its put has returned, and no operation is
//! known to have taken the element. Only idle elements need a lost take. A lost take may also have taken the
//! element of a pending put, but an order remains valid if this put and this take are left out.
//!
//! If a lost take takes an idle element, the element is wanted as soon as both its put and the lost take have
//! been called. The earlier a lost take was called, the better, because an element that is wanted earlier can
//! be taken earlier.
//!
//! *Queues.* An idle element may have a deadline by which it must be taken. The reason can be another
//! element: if its put was called after the idle element was stored, a queue returns the idle element first,
//! so the idle element must be taken before the other one is gone. The reason can also be an operation that
//! found the queue empty after the idle element was stored. Both reasons apply to every idle element that is
//! stored even earlier. Therefore, an idle element that is stored later never has an earlier deadline.
//!
//! Now let x be the i-th idle element in the order in which they are stored. If x has a deadline, x and the i-1
//! idle elements before it are taken by then in every valid order, each by a different lost take. At least i
//! lost takes were therefore called by then, and the i-th of them, in the order of the calls, can take x in
//! time. Nothing else prevents this assignment. The lost take never returns, so no other take has to come after
//! it. Only the elements that are never taken have to come after x, which is possible because they are stored
//! later than x. Therefore, the engine assigns the i-th idle element to the i-th lost take. If the history has
//! an order, it also has one with these assignments.
//!
//! *Stacks and priority queues.* Here a deadline also depends on the times at which other operations take effect, and
//! there is no such rule. Their engines begin with the deadlines that hold in every order, and make some of them earlier
//! until there is an order. The lost take that was called first removes the element with the earliest deadline, and so
//! on. If a take comes too late for its deadline, no other distribution of the takes meets all deadlines either.

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use super::{Element, Transfers};
use crate::common::history::PENDING;

impl Element {
    /// Whether no operation is known to have taken the element. A pending take may have taken it. The put of
    /// such an element has returned, because `Transfers::new` leaves out the others.
    pub(super) fn is_idle(&self) -> bool {
        self.gone == PENDING
    }
}

impl Transfers {
    /// For queues: assigns pending takes to elements without a known take. The take that was called first
    /// gets the element that is stored first, and so on.
    pub(super) fn assign_lost_takes(&mut self) {
        let mut idle: Vec<&mut Element> =
            self.elements.iter_mut().filter(|element| element.is_idle()).collect();
        idle.sort_by_number(|element| element.stored);
        for (element, &(call, place)) in idle.into_iter().zip(&self.lost) {
            element.take = place;
            element.wanted = element.called.max(call);
            // The pending take never returned, so the element is gone later than all recorded times.
            // `PENDING` itself would mean that the element is never taken.
            element.gone = PENDING - 1;
        }
    }

    /// For stacks: assumes that every element without a known take can be taken as soon as the first pending
    /// take is called. If the operations have no order under this assumption, they have none at all.
    pub(super) fn assume_earliest_takes(&mut self) {
        let Some(&(first, _)) = self.lost.first() else { return };
        for element in self.elements.iter_mut().filter(|element| element.is_idle()) {
            element.wanted = element.called.max(first);
        }
    }
}

/// Deadlines by which lost takes have to remove idle elements.
pub(super) struct Removals<'a> {
    /// The times of the calls and the indices of the lost takes, in the order of the calls.
    takes: &'a [(u64, u32)],
    /// The deadline of each element, by the index of its put.
    by: FxHashMap<u32, u64>,
}

impl<'a> Removals<'a> {
    /// Takes pairs of a put and a deadline, which is [`PENDING`] if the element can stay.
    pub(super) fn new(takes: &'a [(u64, u32)], deadlines: Vec<(u32, u64)>) -> Removals<'a> {
        Removals { takes, by: deadlines.into_iter().filter(|(_, by)| *by != PENDING).collect() }
    }

    /// Returns the lost takes that no deadline needs.
    pub(super) fn unused(&self) -> &'a [(u64, u32)] {
        &self.takes[self.by.len()..]
    }

    /// Gives each element with a deadline a lost take. An error has the put of one for which none was called in time.
    pub(super) fn assign(&self, elements: &mut [Element]) -> Result<(), u32> {
        let is_due =
            |element: &&mut Element| element.is_idle() && self.by.contains_key(&element.put);
        let mut idle = Vec::from_iter(elements.iter_mut().filter(is_due));
        idle.sort_cold_by_key(|idle| (self.by[&idle.put], idle.stored));
        let mut takes = self.takes.iter();
        for idle in idle {
            let is_in_time = |(call, _): &&(u64, u32)| idle.called.max(*call) <= self.by[&idle.put];
            let &(call, take) = takes.next().filter(is_in_time).ok_or(idle.put)?;
            (idle.take, idle.wanted) = (take, idle.called.max(call));
        }
        Ok(())
    }

    /// Demands that these elements are removed by `time`. If the lost takes cannot do that too, changes nothing and
    /// returns false.
    pub(super) fn demand<'e>(
        &mut self,
        idle: impl Iterator<Item = &'e Element>,
        time: u64,
    ) -> bool {
        let mut by = self.by.clone();
        for element in idle {
            by.entry(element.put).and_modify(|by| *by = time.min(*by)).or_insert(time);
        }
        let mut times = Vec::from_iter(by.values().copied());
        times.sort_unstable();
        let is_enough = times.len() <= self.takes.len()
            && times.iter().zip(self.takes).all(|(&by, &(call, _))| call <= by);
        if is_enough {
            self.by = by;
        }
        is_enough
    }
}
