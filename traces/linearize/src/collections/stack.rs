//! An engine for stacks onto which every element is put once, in O(n log² n).
//!
//! An element is *stored* when its put has certainly taken effect, *wanted* as soon as its take is possible,
//! and *gone* when its take has returned. The elements between two *gaps*, which are times at which an
//! operation found nothing (see [`super`]), are ordered separately. The engine orders them by repeating two
//! steps.
//!
//! *Bottom.* An element x can be put first and taken last, around any order of the other elements, under two
//! conditions: no operation on another element returned before the put of x was called, and none was called
//! after the take of x had returned. Then all elements have an order exactly if the elements without x have
//! one.
//!
//! *Separation.* Elements can be separated at a time t if some of them are wanted by t, and none of the
//! others is stored before t. Then there is an order exactly if each of these two groups has one. The proof
//! for gaps in [`super`] applies to t as well.
//!
//! If neither step is possible, there is no order. To prove this, assume that there is an order, and show
//! that a step is possible. Let x be the element that is put first in this order, and t the time at which x
//! is taken (or the end of all times, if x is never taken). The stack is empty after t, so every other
//! element is either taken before t or put after t. An element that is taken before t is wanted by t, and an
//! element that is put after t is not stored before t. If some element is not wanted by t, the elements can
//! therefore be separated at t. Otherwise all elements are wanted by t, which means that all operations were
//! called by then. Then x can be at the bottom: no operation was called after the take of x had returned, and
//! none returned before the put of x was called, because x was put first.
//!
//! *Finding separations.* The elements are sorted by the time at which they are wanted, and each part is a
//! range of this list. The list can be separated behind an element exactly if no later element is stored
//! before this element is wanted. Each element therefore *covers* a range of positions right before its own,
//! at which it prevents a separation. A tree counts for each position how many elements cover it, and finds a
//! position that no element covers in O(log n). When an element is removed, its range is no longer covered by
//! it. One tree is enough for all parts: elements are separated only at positions that no element covers, so
//! the range of an element never extends into another part.
//!
//! *Finding bottoms.* An element can be at the bottom of its part under two conditions: its put is called
//! before any element of the part is stored, and it is gone after all elements of the part are wanted. A tree
//! finds the first time at which an element is stored, and the last element of the list is wanted last. When
//! elements are removed or separated, the first of these two times can only become later, and the second only
//! earlier. Therefore, a condition that an element fulfils remains fulfilled. Each part has two queues: one
//! for elements that do not fulfil the first condition yet, sorted by their calls, and one for elements that
//! only have to fulfil the second condition, sorted by the returns of their takes. When a part is separated,
//! the larger half keeps these queues, and the smaller half gets new ones. Each time an element is put into
//! new queues, its part has at most half of the previous size, so that this happens only O(log n) times.

use std::collections::BinaryHeap;

use base::sort::SharedSort;

use super::segment_trees::{CoverTree, MinimumTree};
use super::{Element, NONE, Transfers};
use crate::common::budget::{Budget, Reason, STEPS_BETWEEN_CHECKS};
use crate::common::outcome::Outcome;

/// The reason why no order was returned.
pub(super) enum Stuck {
    /// A limit was reached.
    Limit(Reason),
    /// Some parts of the elements have no order: no element of the part can be at the bottom of the stack,
    /// and the part cannot be separated into two groups. Each part is a list of indices of elements.
    Parts(Vec<Vec<usize>>),
}

/// Returns an order, operations that contradict each other, or the limit that was reached.
pub(super) fn order(transfers: &mut Transfers, budget: &Budget<'_>) -> Outcome {
    match sorted(transfers, budget) {
        Ok(order) => Outcome::Linearizable(order),
        Err(other) => other,
    }
}

fn sorted(transfers: &mut Transfers, budget: &Budget<'_>) -> Result<Vec<u32>, Outcome> {
    let sorted = |elements: &[Element]| {
        between_gaps(elements, false, budget).map_err(|stuck| match stuck {
            Stuck::Limit(reason) => Outcome::Unknown(reason),
            Stuck::Parts(parts) => {
                let stuck = parts.into_iter().flatten();
                Outcome::Violation(stuck.flat_map(|element| elements[element].places()).collect())
            }
        })
    };
    transfers.elements.sort_by_number(|element| element.wanted);
    let mut elements = &transfers.elements[..];
    let mut empties = &transfers.empties[..];
    let mut order = Vec::with_capacity(2 * elements.len() + empties.len());
    while let Some(&(gap, _)) = empties.first() {
        let before = elements.partition_point(|element| element.wanted <= gap);
        order.extend(sorted(&elements[..before])?);
        let found_nothing = empties.partition_point(|&(at, _)| at == gap);
        order.extend(empties[..found_nothing].iter().map(|&(_, place)| place));
        (elements, empties) = (&elements[before..], &empties[found_nothing..]);
    }
    order.extend(sorted(elements)?);
    Ok(order)
}

/// Orders the operations on elements between two times at which the stack was empty. `elements` are sorted by
/// `wanted`. If some parts of the elements have no order, returns these parts as an error: all of them if
/// `wants_all` is set, and otherwise only the first.
pub(super) fn between_gaps(
    elements: &[Element],
    wants_all: bool,
    budget: &Budget<'_>,
) -> Result<Vec<u32>, Stuck> {
    if elements.is_empty() {
        return Ok(Vec::new());
    }
    budget.spend(elements.len() as u64).map_err(Stuck::Limit)?;
    let mut stack = Stack::new(elements);
    let mut parts = vec![stack.part(0, elements.len() as u32 - 1, 0)];
    let mut stuck = Vec::new();
    let mut spent = 0;
    while let Some(mut part) = parts.pop() {
        spent += stack.without_bottom(&mut part) + 1;
        if spent >= STEPS_BETWEEN_CHECKS {
            budget.spend(spent).map_err(Stuck::Limit)?;
            spent = 0;
        }
        if part.is_empty {
            continue;
        }
        let uncovered = stack.cover.first_uncovered(part.first as usize, part.last as usize);
        let Some(behind) = uncovered else {
            stuck.push(stack.members(part.first, part.last).collect());
            if wants_all {
                continue;
            }
            break;
        };
        parts.push(stack.separate(&mut part, behind as u32));
        parts.push(part);
    }
    if stuck.is_empty() { Ok(stack.order.places()) } else { Err(Stuck::Parts(stuck)) }
}

/// Elements that are ordered independently of all others: those between the indices `first` and `last` that
/// were not removed yet.
#[derive(Debug)]
struct Part {
    number: u32,
    first: u32,
    last: u32,
    is_empty: bool,
    /// Elements whose puts may have been called only after another element of the part was stored. Such an
    /// element cannot be at the bottom of the stack. The latest call comes first. This list and `open` may
    /// still have elements that were removed or now belong to another part.
    waiting: Vec<u32>,
    /// Elements whose puts were called before any element of the part was stored, as the bottom of the stack
    /// requires. Each has the time at which its take returned, and the latest return comes first.
    open: BinaryHeap<(u64, u32)>,
    /// Position in the order of all operations at which those of this part are inserted: behind the row of
    /// [`Order`] with this index.
    cursor: u32,
}

/// The elements between two times at which the stack was empty, while their operations are ordered.
struct Stack<'a> {
    elements: &'a [Element],
    /// For each element, the number of its part, or [`NONE`] if it was removed.
    part_of: Vec<u32>,
    parts: u32,
    /// For each element, the index of the one before it in `elements`. Skips removed elements, whose operations
    /// are in the order already.
    before: Vec<u32>,
    /// For each element, the index of the one after it in `elements`. Skips removed elements, too.
    after: Vec<u32>,
    stored: MinimumTree,
    cover: CoverTree,
    order: Order,
}

impl Stack<'_> {
    fn new(elements: &[Element]) -> Stack<'_> {
        let count = elements.len() as u32;
        let ranges = (0..elements.len()).filter_map(|element| covered(elements, element));
        Stack {
            part_of: vec![NONE; elements.len()],
            parts: 0,
            before: (0..count).map(|element| element.wrapping_sub(1)).collect(),
            after: (1..=count).collect(),
            stored: MinimumTree::new(elements.iter().map(|element| element.stored)),
            cover: CoverTree::new(elements.len(), ranges),
            order: Order::new(),
            elements,
        }
    }

    /// Iterates over the elements from `first` to `last`, both included. Skips removed elements, whose
    /// operations are in the order already.
    fn members(&self, first: u32, last: u32) -> impl Iterator<Item = usize> + use<'_> {
        let next = move |&element: &u32| (element != last).then(|| self.after[element as usize]);
        std::iter::successors(Some(first), next).map(|element| element as usize)
    }

    /// Creates a part of the elements from `first` to `last`, without removed ones. Their operations will be
    /// inserted behind the row `cursor` of the order.
    fn part(&mut self, first: u32, last: u32, cursor: u32) -> Part {
        let number = self.parts;
        self.parts += 1;
        let mut waiting: Vec<u32> =
            self.members(first, last).map(|element| element as u32).collect();
        waiting.iter().for_each(|&element| self.part_of[element as usize] = number);
        waiting.sort_unstable_by_key(|&element| {
            std::cmp::Reverse(self.elements[element as usize].called)
        });
        let open = BinaryHeap::new();
        Part { number, first, last, is_empty: false, waiting, open, cursor }
    }

    /// Removes all elements that can be at the bottom of the stack, the lowest first. Returns how many
    /// elements were removed.
    fn without_bottom(&mut self, part: &mut Part) -> u64 {
        let mut count = 0;
        while let Some(element) = self.bottom(part) {
            self.take_away(part, element);
            count += 1;
        }
        count
    }

    /// Finds an element that can be at the bottom of the stack.
    fn bottom(&self, part: &mut Part) -> Option<u32> {
        if part.is_empty {
            return None;
        }
        let stored = self.stored.within(part.first as usize..part.last as usize + 1);
        let wanted = self.elements[part.last as usize].wanted;
        let is_here = |element: u32| self.part_of[element as usize] == part.number;
        while let Some(&element) = part.waiting.last() {
            let Element { called, gone, .. } = self.elements[element as usize];
            if is_here(element) {
                if called > stored {
                    break;
                }
                part.open.push((gone, element));
            }
            part.waiting.pop();
        }
        while let Some(&(gone, element)) = part.open.peek() {
            if is_here(element) && gone < wanted {
                break;
            }
            part.open.pop();
            if is_here(element) {
                return Some(element);
            }
        }
        None
    }

    /// Removes an element that can be at the bottom of its part. In the order, its put comes before the
    /// operations on all elements that are left in the part, and its take comes after them.
    fn take_away(&mut self, part: &mut Part, element: u32) {
        let index = element as usize;
        self.part_of[index] = NONE;
        self.stored.set(index, u64::MAX);
        self.cover.remove(index);
        if let Some((from, behind)) = covered(self.elements, index) {
            self.cover.uncover(from, behind);
        }
        let (before, after) = (self.before[index], self.after[index]);
        if let Some(next) = self.after.get_mut(before as usize) {
            *next = after;
        }
        if let Some(last) = self.before.get_mut(after as usize) {
            *last = before;
        }
        match (part.first == element, part.last == element) {
            (true, true) => part.is_empty = true,
            (true, false) => part.first = after,
            (false, true) => part.last = before,
            (false, false) => {}
        }
        let Element { put, take, .. } = self.elements[index];
        part.cursor = self.order.insert(part.cursor, put);
        if take != NONE {
            self.order.insert(part.cursor, take);
        }
    }

    /// Separates the elements of a part up to and including `behind` from those after it. The larger half
    /// remains in `part`, and the smaller half is returned as a new part.
    fn separate(&mut self, part: &mut Part, behind: u32) -> Part {
        let right = self.after[behind as usize];
        let middle = self.order.insert(part.cursor, NONE);
        let (mut backwards, mut forwards) = (behind, right);
        while backwards != part.first && forwards != part.last {
            backwards = self.before[backwards as usize];
            forwards = self.after[forwards as usize];
        }
        if backwards == part.first {
            let smaller = self.part(part.first, behind, part.cursor);
            (part.first, part.cursor) = (right, middle);
            smaller
        } else {
            let smaller = self.part(right, part.last, middle);
            part.last = behind;
            smaller
        }
    }
}

/// Returns the positions in `elements` behind which `element` prevents a separation. To separate the list behind
/// a position means to order all operations on the elements up to this position before all operations on the
/// later elements. That is impossible if `element` is one of the later elements, but was certainly put (`stored`)
/// before the element at the position can have been taken (`wanted`). The list is sorted by `wanted`, so these
/// positions form a range, which ends right before `element`. The end of the range is exclusive.
fn covered(elements: &[Element], element: usize) -> Option<(usize, usize)> {
    let stored = elements[element].stored;
    let from = elements[..element].partition_point(|other| other.wanted <= stored);
    (from < element).then_some((from, element))
}

/// A linked list of operations, into which others can be inserted.
struct Order {
    /// Each row has the index of an operation in the history, and the index of the row that follows. A row
    /// with [`NONE`] instead of an operation only marks a position.
    rows: Vec<(u32, u32)>,
}

impl Order {
    fn new() -> Order {
        Order { rows: vec![(NONE, NONE)] }
    }

    /// Inserts the operation `place`, an index in the history, behind `row`. Returns the index of the new
    /// row.
    fn insert(&mut self, row: u32, place: u32) -> u32 {
        let number = self.rows.len() as u32;
        let behind = std::mem::replace(&mut self.rows[row as usize].1, number);
        self.rows.push((place, behind));
        number
    }

    fn places(&self) -> Vec<u32> {
        let next = |&(_, next): &(u32, u32)| self.rows.get(next as usize).copied();
        let rows = std::iter::successors(Some(self.rows[0]), next);
        rows.map(|(place, _)| place).filter(|&place| place != NONE).collect()
    }
}
