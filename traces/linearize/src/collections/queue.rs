//! An engine for queues into which every element is put once, in O(n log n).
//!
//! An element is *stored* when its put has certainly taken effect, *wanted* as soon as its take is possible,
//! and *gone* when its take has returned. An element that is never taken is wanted and gone after everything.
//! A *gap* is a time at which an operation found nothing (see [`super`]).
//!
//! A queue returns elements in the order in which they were put. One element must therefore come before
//! another if it is stored before the put of the other is called, or if it is gone before the other is
//! wanted. These two conditions never demand that an element after a gap comes before an element that
//! precedes the gap: the later element is stored and gone no earlier than the gap, and the earlier one is
//! called and wanted no later. The elements between two gaps can therefore be sorted separately.
//!
//! To sort them, the engine removes them one after the other. An element can be removed if none of the
//! remaining elements must come before it. If there is no such element, there is no order. To see this, let a
//! be the remaining element that is stored first, and b the one that is gone first. Some element must come
//! before a. This element is not stored before the put of a is called, because a itself is stored first.
//! Therefore, it is gone before a is wanted. The element b is gone no later than this element, which means
//! that b must come before a. Some element must also come before b. This element is not gone before b is
//! wanted, because b itself is gone first. Therefore, it is stored before the put of b is called. The element
//! a is stored no later than this element, which means that a must come before b: a contradiction.
//!
//! If all elements could be removed, their puts and takes take effect in the order of the removal. A put
//! takes effect as soon as it is called, the previous put has taken effect, and the last gap is over. A take
//! takes effect as soon as its element is wanted and put, and the previous take has taken effect. No
//! operation has to wait until after its own return. To see this, let e be an element, and f an element that
//! was removed before e. Because e need not come before f, the put of f is called by the time e is stored,
//! and f is wanted by the time e is gone. The put of e therefore takes effect by the time e is stored, when
//! the last gap is over as well, and its take by the time e is gone. Both take effect by the next gap,
//! because all these elements are called and wanted by then. The result is therefore a valid order.

use base::sort::SharedSort;

use super::{Element, NONE, Peeling, Transfers};

/// Returns an order of all operations, or, as an error, operations that contradict each other. Both are lists
/// of indices in the history.
pub(super) fn order(transfers: &mut Transfers) -> Result<Vec<u32>, Vec<u32>> {
    transfers.elements.sort_by_number(|element| element.wanted);
    let mut elements = &transfers.elements[..];
    let mut empties = &transfers.empties[..];
    let mut order = Vec::with_capacity(2 * elements.len() + empties.len());
    let mut from = 0;
    while let Some(&(gap, _)) = empties.first() {
        let before = elements.partition_point(|element| element.wanted <= gap);
        between_gaps(&elements[..before], from, &mut order)?;
        let found_nothing = empties.partition_point(|&(at, _)| at == gap);
        order.extend(empties[..found_nothing].iter().map(|&(_, place)| place));
        (elements, empties) = (&elements[before..], &empties[found_nothing..]);
        from = gap;
    }
    between_gaps(elements, from, &mut order)?;
    Ok(order)
}

/// Orders the elements between two times at which the queue was empty, and appends their operations to
/// `order`. `gap` is the first of these times. If there is no order, returns operations that contradict each
/// other as an error.
fn between_gaps(elements: &[Element], gap: u64, order: &mut Vec<u32>) -> Result<(), Vec<u32>> {
    let of = |field: fn(&Element) -> u64| elements.iter().map(field).collect::<Vec<u64>>();
    let mut peeling =
        Peeling::new([of(|e| e.called), of(|e| e.wanted)], [of(|e| e.stored), of(|e| e.gone)]);
    let mut sorted = Vec::with_capacity(elements.len());
    while sorted.len() < elements.len() {
        let Some(next) = peeling.next() else {
            let rivals = [peeling.first(0), peeling.first(1)].into_iter().flatten();
            return Err(rivals.flat_map(|rival| elements[rival as usize].places()).collect());
        };
        sorted.push(next);
    }
    let mut puts = Vec::with_capacity(sorted.len());
    let mut takes = Vec::with_capacity(sorted.len());
    let (mut put, mut taken) = (gap, gap);
    for element in sorted.into_iter().map(|element| &elements[element as usize]) {
        put = put.max(element.called);
        puts.push((put, element.put));
        if element.take != NONE {
            taken = taken.max(put).max(element.wanted);
            takes.push((taken, element.take));
        }
    }
    let mut takes = takes.into_iter().peekable();
    for (at, place) in puts {
        // At equal times, puts come before takes, because an element can be taken at the very time at which
        // it is put.
        while let Some((_, take)) = takes.next_if(|&(taken, _)| taken < at) {
            order.push(take);
        }
        order.push(place);
    }
    order.extend(takes.map(|(_, take)| take));
    Ok(())
}
