//! An engine for any object: depth-first search for an order, after Wing and Gong, and Lowe.
//!
//! In each step, the search *takes* an operation, which means that the operation becomes the next one in the
//! order. An operation can be taken if the object allows it now, and if no other operation that is left had
//! returned before it was called. If no operation can be taken, the search backtracks. Four rules keep it
//! fast:
//!
//! - The search does not continue twice from the same *configuration*: the state of the object, and the set
//!   of operations that are taken. The set is stored as the first return that is not explained yet, and one
//!   bit for each operation that is open at this return. That is enough, because all operations that returned
//!   earlier are taken, and no operation that is called later can be taken yet. The size of a configuration
//!   therefore depends on how many operations overlap, and not on the length of the history. Configurations
//!   are compared as a whole, and not only by their hashes: if two were confused, a linearizable history
//!   could be reported as a violation.
//! - If a read is possible, the search takes it at once and tries no alternatives, because a read changes
//!   nothing for the other operations.
//! - Some objects know which reads can become possible after a state ([`super::Object::may_lead_to`]). For
//!   these objects, the search takes a pending operation only if a read that is left can become possible
//!   afterwards. Otherwise nobody can notice the operation: no read is possible before another operation
//!   replaces the whole state, and the new state does not depend on the old one. The search also avoids a
//!   state after which the next read to return can never become possible, because no operation is left that
//!   replaces the state.
//! - Among equal pending operations, the search takes the one that was called first.

pub(super) mod in_batches;
mod late_returns;
pub(super) mod step_cache;

use std::hash::{BuildHasher, Hasher};
use std::task::Poll;

use base::sort::SharedSort;
use rustc_hash::{FxBuildHasher, FxHashMap};

use self::step_cache::StepCache;
use crate::common::budget::{Allowance, Reason, STEPS_BETWEEN_CHECKS};
use crate::common::history::{Entry, PENDING};
use crate::common::operation_slots::assign_slots;
use crate::common::outcome::Outcome;
use crate::common::untyped_object::Untyped;

/// Stands for no operation, no index and no entry of a table.
const NONE: u32 = u32::MAX;

/// Maximum number of reads that are examined to find out whether a pending operation can help to explain one
/// of them. If there are more reads, the search assumes that it can.
const MOST_READS: usize = 64;

/// Checks the operations `members` of the history.
pub(super) fn search(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    members: &[u32],
    budget: &mut Allowance<'_>,
) -> Outcome {
    let next = |search: &mut Search<'_>, at: Position| {
        Poll::Ready(search.next(at.state, at.first, at.tried))
    };
    match Search::new(object, history, members).advance(budget, next) {
        Poll::Ready(outcome) => outcome,
        Poll::Pending => unreachable!("an object in this process knows every step"),
    }
}

/// The operation to take next.
struct Choice {
    operation: u32,
    /// The state after the operation.
    after: u32,
    /// Whether the operation is a read, to which no alternative has to be tried.
    forced: bool,
}

/// The point that a search has reached; see [`Search::next`].
#[derive(Clone, Copy, Default)]
struct Position {
    state: u32,
    first: u32,
    /// The operation that was tried last in this configuration. Operations are tried in the order in which
    /// they return.
    tried: Option<u32>,
}

/// An operation that the search has put into the order, with everything needed to remove it again.
struct Taken {
    operation: u32,
    /// The state of the object before the operation, as a number in the [`StepCache`].
    state: u32,
    /// Index in `by_end` of the first operation that was missing in the order before this operation was added.
    first: u32,
    /// Whether the operation is a read, which has no alternatives when the search backtracks.
    forced: bool,
}

/// The state of a depth-first search through the orders of one part of a history.
struct Search<'a> {
    /// Indices of the operations in the history, in the order of their calls. All other fields name an
    /// operation by its index in this list.
    places: Vec<u32>,
    /// For each operation, the number by which the object knows it.
    operations: Vec<u32>,
    call: Vec<u64>,
    end: Vec<u64>,
    read_only: Vec<bool>,
    /// For each operation, whether the state after it is independent of the state before it.
    replaces: Vec<bool>,
    /// For each pending operation, the last equal one that was called before it, or [`NONE`].
    twin: Vec<u32>,
    /// For each operation, the index of the bit in `bits` that stands for it while it is open.
    slot: Vec<u32>,
    /// The operations that the search has not put into the order yet, sorted by their calls.
    calls: List,
    /// All operations in the order of their returns.
    by_end: Vec<u32>,
    is_taken: Vec<bool>,
    /// For each index in `by_end`, the index of the next read at or after it. Empty if the object does not
    /// say which reads a state may lead to.
    reads: Vec<u32>,
    /// Number of operations that replace the state and are not in the order yet.
    replacing: usize,
    /// The greatest index in `by_end` that the search has reached, which means that it could explain all
    /// earlier returns. If there is no order, the return at this index is probably the reason.
    farthest: u32,
    /// Number of operations that return; they come first in `by_end`.
    complete: usize,

    steps: StepCache<'a>,
    /// One bit for each slot: whether the operation that is open in this slot is in the order already.
    bits: Vec<u64>,
    /// Earlier contents of `bits`, one for each entry of `stack`, to restore when the search backtracks.
    saved: Vec<u64>,
    stack: Vec<Taken>,
    known: ConfigurationSet,
    /// Where the search goes on after a pause.
    paused: Position,
}

impl<'a> Search<'a> {
    fn new(object: &'a dyn Untyped, history: &[Entry<u32>], members: &[u32]) -> Self {
        let of = |place: u32| &history[place as usize];
        let is_read = |place: u32| object.is_read_only(of(place).operation);
        let mut places: Vec<u32> = members.to_vec();
        places.retain(|&place| !(of(place).is_pending() && is_read(place)));
        places.sort_by_number(|&place| of(place).call);
        let call: Vec<u64> = places.iter().map(|&place| of(place).call).collect();
        let end: Vec<u64> = places.iter().map(|&place| of(place).end).collect();
        let mut by_end: Vec<u32> = (0..places.len() as u32).collect();
        by_end.sort_by_number(|&operation| end[operation as usize]);
        let (slot, width) = assign_slots(&call, &end, &by_end);
        let words = width.div_ceil(64);
        let operations: Vec<u32> = places.iter().map(|&place| of(place).operation).collect();
        let complete = end.iter().filter(|&&end| end != PENDING).count();
        let read_only: Vec<bool> = places.iter().map(|&place| is_read(place)).collect();
        let reads = if object.foresees() { next_reads(&by_end, &read_only) } else { Vec::new() };
        let replaces: Vec<bool> = operations.iter().map(|&own| object.replaces(own)).collect();
        Search {
            read_only,
            reads,
            replacing: replaces.iter().filter(|&&replaces| replaces).count(),
            replaces,
            farthest: 0,
            twin: twins(object, &operations, &end),
            slot,
            calls: List::new(places.len()),
            is_taken: vec![false; places.len()],
            complete,
            places,
            call,
            end,
            by_end,
            steps: StepCache::new(object, operations.len()),
            operations,
            bits: vec![0; words],
            saved: Vec::new(),
            stack: Vec::new(),
            known: ConfigurationSet::new(words + 1),
            paused: Position::default(),
        }
    }

    /// Searches until there is an outcome, or `next` pauses it.
    fn advance(
        &mut self,
        budget: &mut Allowance<'_>,
        mut next: impl FnMut(&mut Self, Position) -> Poll<Option<Choice>>,
    ) -> Poll<Outcome> {
        let Position { mut state, mut first, mut tried } = self.paused;
        let mut steps = 0;
        Poll::Ready(loop {
            steps += 1;
            if steps % STEPS_BETWEEN_CHECKS == 0 {
                if let Err(reason) = budget.spend(STEPS_BETWEEN_CHECKS) {
                    break Outcome::Unknown(reason);
                }
                if self.steps.is_full() {
                    break Outcome::Unknown(Reason::Memory);
                }
            }
            self.farthest = self.farthest.max(first);
            if first as usize >= self.complete {
                break Outcome::Linearizable(self.order());
            }
            let at = Position { state, first, tried };
            let Poll::Ready(choice) = next(self, at) else {
                self.paused = at;
                return Poll::Pending;
            };
            match choice {
                Some(Choice { operation, after, forced }) => {
                    let before = Taken { operation, state, first, forced };
                    first = self.take(before, first);
                    state = after;
                    tried = None;
                    // Backtracks if the search has been in this configuration before. A configuration after a
                    // read is not recorded: the search reaches it only from the configuration before the
                    // read, which is recorded.
                    if !forced && !self.known.insert(&self.bits, state, first) {
                        (state, first, tried) = self.back().expect("something was taken");
                    }
                    if self.known.is_full() {
                        break Outcome::Unknown(Reason::Memory);
                    }
                }
                None => match self.back() {
                    Some(before) => (state, first, tried) = before,
                    None => break Outcome::Violation(self.unexplained()),
                },
            }
        })
    }

    /// Returns the operation to take next. `state` is the present
    /// state, `first` the index in `by_end` of the first operation that is not in the order yet, and `tried`
    /// the operation that was already tried last at this point. Returns `None` if nothing is left to try.
    fn next(&mut self, state: u32, first: u32, tried: Option<u32>) -> Option<Choice> {
        let deadline = self.end[self.by_end[first as usize] as usize];
        // The possible operation that returns first among those not tried yet: the time of its return, its
        // index, and the state after it.
        let mut best: Option<((u64, u32), u32)> = None;
        let after = tried.map(|operation| (self.end[operation as usize], operation));
        let goal = self.next_read(first as usize);
        let mut operation = self.calls.first();
        while operation != NONE && self.call[operation as usize] <= deadline {
            let index = operation as usize;
            let rank = (self.end[index], operation);
            let next_operation = self.calls.after(operation);
            if self.read_only[index] {
                if after.is_none() && self.steps.allows(state, self.operations[index]) {
                    return Some(Choice { operation, after: state, forced: true });
                }
            } else if after.is_none_or(|after| rank > after)
                && best.is_none_or(|(lowest, _)| rank < lowest)
                && !self.has_twin_left(index)
                && let Some(next) = self.steps.after(state, self.operations[index])
                && self.is_worth(index, next, goal)
            {
                best = Some((rank, next));
            }
            operation = next_operation;
        }
        best.map(|((_, operation), after)| Choice { operation, after, forced: false })
    }

    /// Returns the index in `by_end`, from `from` on, of the next read that is not in the order yet. Returns
    /// `None` if there is none, or if the object does not say which reads a state may lead to.
    fn next_read(&self, from: usize) -> Option<u32> {
        let mut place = *self.reads.get(from)?;
        while place != NONE && self.is_taken[self.by_end[place as usize] as usize] {
            place = self.reads.get(place as usize + 1).copied().unwrap_or(NONE);
        }
        (place < self.complete as u32).then_some(place)
    }

    /// Whether it can be useful that the operation `index`, which leads to `state`, comes next in the order.
    /// Every operation counts as useful if `goal` is `None`. Otherwise, a pending operation is useful only if
    /// some read that is left can become possible after it. Any other operation is useless only if the next
    /// read to return can never become possible any more. `goal` is this read, as an index in `by_end`.
    fn is_worth(&mut self, index: usize, state: u32, goal: Option<u32>) -> bool {
        let Some(goal) = goal else { return true };
        if self.may_lead(state, goal) {
            return true;
        }
        if self.end[index] == PENDING {
            let mut read = self.next_read(goal as usize + 1);
            for _ in 0..MOST_READS {
                match read {
                    None => return false,
                    Some(place) if self.may_lead(state, place) => return true,
                    Some(place) => read = self.next_read(place as usize + 1),
                }
            }
            return true;
        }
        if self.replacing > usize::from(self.replaces[index]) {
            return true;
        }
        self.farthest = self.farthest.max(goal);
        false
    }

    /// Whether a read, given by its index in `by_end`, can still become possible after `state` if no
    /// operation replaces the state.
    fn may_lead(&self, state: u32, read: u32) -> bool {
        let operation = self.operations[self.by_end[read as usize] as usize];
        self.steps.may_lead_to(state, operation)
    }

    /// Whether an equal pending operation was called earlier and is not in the order yet. The search should
    /// take that operation first.
    fn has_twin_left(&self, index: usize) -> bool {
        let twin = self.twin[index];
        twin != NONE && !self.is_taken[twin as usize]
    }

    /// Puts an operation into the order. `first` is the index in `by_end` of the first operation that was
    /// missing in the order so far. Returns the index of the first one that is missing afterwards.
    fn take(&mut self, taken: Taken, mut first: u32) -> u32 {
        let operation = taken.operation;
        self.stack.push(taken);
        self.saved.extend_from_slice(&self.bits);
        self.calls.remove(operation);
        self.is_taken[operation as usize] = true;
        self.replacing -= usize::from(self.replaces[operation as usize]);
        self.set(operation, true);
        while let Some(&explained) = self.by_end.get(first as usize)
            && self.is_taken[explained as usize]
        {
            self.set(explained, false);
            first += 1;
        }
        first
    }

    fn set(&mut self, operation: u32, on: bool) {
        let slot = self.slot[operation as usize];
        let (word, bit) = (&mut self.bits[slot as usize / 64], 1 << (slot % 64));
        if on { *word |= bit } else { *word &= !bit }
    }

    /// Backtracks to the last configuration that may have alternatives. Returns its state, the index in
    /// `by_end` of the first operation that is missing in its order, and the operation that was tried last.
    fn back(&mut self) -> Option<(u32, u32, Option<u32>)> {
        loop {
            let taken = self.stack.pop()?;
            let words = self.bits.len();
            let start = self.saved.len() - words;
            self.bits.copy_from_slice(&self.saved[start..]);
            self.saved.truncate(start);
            self.is_taken[taken.operation as usize] = false;
            self.replacing += usize::from(self.replaces[taken.operation as usize]);
            self.calls.restore(taken.operation);
            if !taken.forced {
                return Some((taken.state, taken.first, Some(taken.operation)));
            }
        }
    }

    fn order(&self) -> Vec<u32> {
        self.stack.iter().map(|taken| self.places[taken.operation as usize]).collect()
    }

    /// Returns the operation whose return the search could not explain, as an index in the history.
    fn unexplained(&self) -> Vec<u32> {
        let operation = self.by_end.get(self.farthest as usize);
        operation.map(|&operation| self.places[operation as usize]).into_iter().collect()
    }
}

/// For each pending operation, finds the last equal one that was called before it.
fn twins(object: &dyn Untyped, operations: &[u32], end: &[u64]) -> Vec<u32> {
    let mut twins = vec![NONE; operations.len()];
    // For each hash, the indices of the pending operations with this hash. If several operations are equal,
    // only the last one so far is listed.
    let mut last: FxHashMap<u64, Vec<u32>> = FxHashMap::default();
    for index in (0..operations.len()).filter(|&index| end[index] == PENDING) {
        let own = operations[index];
        let alike = last.entry(object.hash(own)).or_default();
        let is_equal = |other: &&mut u32| object.are_equal(own, operations[**other as usize]);
        match alike.iter_mut().find(is_equal) {
            Some(before) => twins[index] = std::mem::replace(before, index as u32),
            None => alike.push(index as u32),
        }
    }
    twins
}

/// For each index in `by_end`, finds the index of the next read at or after it.
fn next_reads(by_end: &[u32], read_only: &[bool]) -> Vec<u32> {
    let mut next = vec![NONE; by_end.len()];
    let mut last = NONE;
    for (place, &operation) in by_end.iter().enumerate().rev() {
        if read_only[operation as usize] {
            last = place as u32;
        }
        next[place] = last;
    }
    next
}

/// A doubly linked list of the numbers from 0 on. Removed numbers can be restored in reverse order, without a
/// search for their positions ("dancing links").
struct List {
    next: Vec<u32>,
    previous: Vec<u32>,
}

impl List {
    /// Creates the list of all numbers below `length`. In `next` and `previous`, index 0 is the head of the
    /// list, and number `n` has index `n + 1`.
    fn new(length: usize) -> List {
        let places = length as u32 + 1;
        let next = (1..=places).map(|place| if place == places { 0 } else { place }).collect();
        let previous =
            (0..places).map(|place| place.checked_sub(1).unwrap_or(places - 1)).collect();
        List { next, previous }
    }

    fn first(&self) -> u32 {
        self.next[0].wrapping_sub(1)
    }

    fn after(&self, number: u32) -> u32 {
        self.next[number as usize + 1].wrapping_sub(1)
    }

    fn remove(&mut self, number: u32) {
        let place = number as usize + 1;
        let (next, previous) = (self.next[place], self.previous[place]);
        self.next[previous as usize] = next;
        self.previous[next as usize] = previous;
    }

    fn restore(&mut self, number: u32) {
        let place = number as usize + 1;
        let (next, previous) = (self.next[place], self.previous[place]);
        self.next[previous as usize] = number + 1;
        self.previous[next as usize] = number + 1;
    }
}

/// A hash set of configurations. All keys have the same number of words and are stored one after the other in
/// `keys`. `table` has the indices of the keys, with linear probing.
struct ConfigurationSet {
    words: usize,
    keys: Vec<u64>,
    table: Vec<u32>,
    key: Vec<u64>,
}

impl ConfigurationSet {
    fn new(words: usize) -> ConfigurationSet {
        ConfigurationSet { words, keys: Vec::new(), table: vec![NONE; 64], key: Vec::new() }
    }

    fn len(&self) -> usize {
        self.keys.len() / self.words
    }

    /// Whether the set has become so large that the `u32` indices of its keys may run out.
    fn is_full(&self) -> bool {
        self.len() >= NONE as usize / 2
    }

    /// Inserts a configuration, and returns whether it is new.
    fn insert(&mut self, bits: &[u64], state: u32, first: u32) -> bool {
        self.key.clear();
        self.key.push(u64::from(first) << 32 | u64::from(state));
        self.key.extend_from_slice(bits);
        if self.len() * 2 >= self.table.len() {
            self.grow();
        }
        let mut place = self.place(&self.key);
        while self.table[place] != NONE {
            let start = self.table[place] as usize * self.words;
            if self.keys[start..start + self.words] == self.key {
                return false;
            }
            place = (place + 1) % self.table.len();
        }
        self.table[place] = self.len() as u32;
        self.keys.extend_from_slice(&self.key);
        true
    }

    fn place(&self, key: &[u64]) -> usize {
        let mut hasher = FxBuildHasher.build_hasher();
        key.iter().for_each(|&word| hasher.write_u64(word));
        hasher.finish() as usize % self.table.len()
    }

    fn grow(&mut self) {
        self.table = vec![NONE; self.table.len() * 2];
        for number in 0..self.len() {
            let start = number * self.words;
            let mut place = self.place(&self.keys[start..start + self.words]);
            while self.table[place] != NONE {
                place = (place + 1) % self.table.len();
            }
            self.table[place] = number as u32;
        }
    }
}
