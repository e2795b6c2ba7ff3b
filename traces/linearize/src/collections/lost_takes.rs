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
//! *Stacks.* Here a deadline also depends on the positions at which elements are put, and there is no such
//! rule. The engine first assumes that every idle element can be taken as soon as the first lost take is
//! called. If there is no order under this assumption, there is none at all. If there is one, lost takes are
//! inserted into this order as late as possible: when an idle element lies on top of the element that is
//! taken next, or remains although an operation finds the stack empty. The result is a valid order if there
//! are enough lost takes, and each was called in time. Otherwise `stack_with_pending_takes.rs` looks for
//! another order.

use base::sort::SharedSort;

use super::{Element, Transfers};
use crate::common::history::{Entry, PENDING};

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

    /// For stacks: inserts pending takes into an order. They remove elements without a known take that lie on
    /// top of the element which is taken next, or that are left when an operation finds the stack empty.
    /// Returns `None` if there are too few pending takes, or if one of them was called too late for its
    /// position.
    pub(super) fn with_lost_takes(
        &self,
        history: &[Entry<u32>],
        order: Vec<u32>,
    ) -> Option<Vec<u32>> {
        if self.lost.is_empty() {
            return Some(order);
        }
        let mut roles = vec![Role::Other; history.len()];
        for (number, element) in self.elements.iter().enumerate() {
            roles[element.put as usize] = Role::Put(number);
            if !element.is_idle() {
                roles[element.take as usize] = Role::Take(number);
            }
        }
        let mut lost = self.lost.iter();
        let mut stack: Vec<usize> = Vec::new();
        let mut whole = Vec::with_capacity(order.len() + self.lost.len());
        for place in order {
            let is_wanted = |&top: &usize| match roles[place as usize] {
                Role::Put(_) => true,
                Role::Take(number) => top == number,
                Role::Other => false,
            };
            while let Some(top) = stack.last().filter(|top| !is_wanted(top)) {
                if !self.elements[*top].is_idle() {
                    return None;
                }
                stack.pop();
                whole.push(lost.next()?.1);
            }
            match roles[place as usize] {
                Role::Put(number) => stack.push(number),
                Role::Take(_) => drop(stack.pop()?),
                Role::Other => {}
            }
            whole.push(place);
        }
        keeps_time(history, &whole).then_some(whole)
    }
}

/// Role of an operation in an order. The number is the index of its element in [`Transfers::elements`].
#[derive(Clone, Copy)]
enum Role {
    Put(usize),
    Take(usize),
    /// An operation that found nothing, or a pending take.
    Other,
}

/// Whether the order keeps real time: an operation that had returned before another was called comes first.
fn keeps_time(history: &[Entry<u32>], order: &[u32]) -> bool {
    let mut first_end = PENDING;
    order.iter().rev().all(|&place| {
        let Entry { call, end, .. } = history[place as usize];
        first_end = first_end.min(end);
        call <= first_end
    })
}
