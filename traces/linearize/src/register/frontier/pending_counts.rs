//! Counts pending operations by *kind*. A kind consists of equal pending operations, which need not be
//! distinguished.
//!
//! Recordings of long runs have thousands of pending operations. If each configuration had exact counts of
//! those that have taken effect, there would be too many different configurations. A count is therefore kept
//! only while it matters. An order needs a pending operation only if another operation, its observer, needs
//! its value right afterwards. If at least as many operations of a kind are left as there are observers that
//! have not returned, the kind cannot run out any more. Its count is then forgotten, and starts again at 0.

use rustc_hash::FxHashMap;

use super::super::{Effect, Observers, Register};

/// The precision with which a search counts the pending operations that have taken effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Counting {
    /// Keeps only the configuration that used the fewest pending operations, among those that are otherwise
    /// equal. An order that is found is valid, but a violation proves nothing.
    Fewest,
    /// Assumes that each kind of pending operation can take effect any number of times after its first call.
    /// A violation that is found is real, but an order may use more operations than there are.
    Unlimited,
    /// Keeps configurations apart if they used different numbers of pending operations and this can still
    /// matter. The result is reliable, whether it is an order or a violation.
    All,
}

/// Index of the empty list in `Pending::lists`. An empty list means that no pending operation has taken
/// effect, or that the counts do not matter.
pub(super) const NONE_USED: u32 = 0;

/// A group of equal pending operations.
#[derive(Debug)]
struct Kind {
    effect: Effect,
    /// Indices of the operations, in the order of their calls.
    operations: Vec<u32>,
    /// Number of operations of this kind that were called so far.
    called: u32,
}

/// All pending operations of a register, by kind.
#[derive(Debug)]
pub(super) struct Pending {
    pub(super) counting: Counting,
    kinds: Vec<Kind>,
    /// For each value, the indices of the kinds of pending operations that may write it. A kind is added when
    /// its first operation is called.
    writers: FxHashMap<u32, Vec<u32>>,
    /// For each value, the indices of the kinds of pending operations that need it. A kind is added when its
    /// first operation is called.
    needing: FxHashMap<u32, Vec<u32>>,
    /// For each value, how many operations that have not returned yet may observe it.
    observers: Observers,
    /// Lists that say how many pending operations have taken effect. Each pair has the index of a kind, and the
    /// number of its operations. Counts that do not matter are left out. Configurations name a list by its
    /// index.
    lists: Vec<Box<[(u32, u32)]>>,
    numbers: FxHashMap<Box<[(u32, u32)]>, u32>,
}

impl Pending {
    /// Groups the pending operations of a register by kind, and writes the kind of each into `kind_of`.
    pub fn new(register: &Register, counting: Counting, kind_of: &mut [u32]) -> Pending {
        let mut kinds: Vec<Kind> = Vec::new();
        let mut known: FxHashMap<Effect, u32> = FxHashMap::default();
        for (index, operation) in
            register.operations.iter().enumerate().filter(|(_, p)| p.is_pending())
        {
            let kind = *known.entry(operation.effect).or_insert_with(|| {
                kinds.push(Kind { effect: operation.effect, operations: Vec::new(), called: 0 });
                kinds.len() as u32 - 1
            });
            kinds[kind as usize].operations.push(index as u32);
            kind_of[index] = kind;
        }
        let nothing: Box<[(u32, u32)]> = Box::new([]);
        Pending {
            counting,
            kinds,
            writers: FxHashMap::default(),
            needing: FxHashMap::default(),
            observers: register.observers(),
            lists: vec![nothing.clone()],
            numbers: FxHashMap::from_iter([(nothing, NONE_USED)]),
        }
    }

    /// Records the call of one more operation of this kind.
    pub(super) fn call(&mut self, register: &Register, kind: u32) {
        let Kind { effect, called, .. } = &mut self.kinds[kind as usize];
        *called += 1;
        if *called > 1 {
            return;
        }
        for value in register.written(*effect) {
            self.writers.entry(value).or_default().push(kind);
        }
        for value in register.needed(*effect) {
            self.needing.entry(value).or_default().push(kind);
        }
    }

    /// Records the return of an operation, which can no longer observe a value.
    pub(super) fn forget_observer(&mut self, register: &Register, effect: Effect) {
        if let Effect::Differs(value) = effect {
            self.observers.failed -= 1;
            self.observers.differing[value as usize] -= 1;
        }
        for value in register.needed(effect) {
            self.observers.needing[value as usize] -= 1;
        }
    }

    /// Number of operations that may still observe a value that this kind writes. Failed compare-and-sets do
    /// not count with [`Counting::Fewest`], because that search never uses a pending operation only to make
    /// one of them fail.
    fn observers(&self, register: &Register, kind: u32) -> u32 {
        let written = register.written(self.kinds[kind as usize].effect);
        let observers = written.map(|value| match self.counting {
            Counting::Fewest => self.observers.needing[value as usize],
            _ => self.observers.of(value),
        });
        observers.sum()
    }

    /// Returns the indices of the kinds of pending operations that may write this value. Only kinds are
    /// returned of which an operation was called.
    pub(super) fn writers(&self, value: u32) -> &[u32] {
        self.writers.get(&value).map_or(&[], Vec::as_slice)
    }

    /// Returns the indices of all kinds of pending operations of which at least one was called.
    pub(super) fn all_called(&self) -> impl Iterator<Item = u32> {
        (0..self.kinds.len() as u32).filter(|&kind| self.kinds[kind as usize].called > 0)
    }

    /// Whether a pending operation that needs this value was called and has not taken effect yet.
    pub(super) fn is_needed(&self, register: &Register, used: u32, value: u32) -> bool {
        let kinds = self.needing.get(&value).map_or(&[][..], Vec::as_slice);
        kinds.iter().any(|&kind| self.left(register, used, kind) > 0)
    }

    /// Adds to `values` every value that pending operations can change to one of the listed values. Only
    /// operations that were called and have not taken effect yet are considered.
    pub(super) fn extend(&self, register: &Register, used: u32, values: &mut Vec<u32>) {
        let mut next = 0;
        while let Some(&value) = values.get(next) {
            next += 1;
            for &kind in self.writers(value) {
                if self.left(register, used, kind) > 0 {
                    let effect = self.kinds[kind as usize].effect;
                    let before = register.before(effect, value).filter(|v| !values.contains(v));
                    let before: Vec<u32> = before.collect();
                    values.extend(before);
                }
            }
        }
    }

    /// Number of operations of this kind that were called and have not taken effect yet. `used` is the index
    /// of a list in `lists`.
    pub(super) fn left(&self, register: &Register, used: u32, kind: u32) -> u32 {
        if self.counting == Counting::Unlimited {
            return if self.kinds[kind as usize].called > 0 { u32::MAX } else { 0 };
        }
        if self.counting == Counting::Fewest && self.observers(register, kind) == 0 {
            return 0;
        }
        let used = self.lists[used as usize].iter().find(|&&(other, _)| other == kind);
        self.kinds[kind as usize].called - used.map_or(0, |&(_, count)| count)
    }

    /// Returns the index of the list of counts after one more operation of this kind has taken effect. `used`
    /// is the index of the list before.
    pub(super) fn with(&mut self, register: &Register, used: u32, kind: u32) -> u32 {
        if self.counting == Counting::Unlimited {
            return NONE_USED;
        }
        let mut list = self.lists[used as usize].to_vec();
        match list.binary_search_by_key(&kind, |&(kind, _)| kind) {
            Ok(place) => list[place].1 += 1,
            Err(place) => list.insert(place, (kind, 1)),
        }
        self.number(register, list)
    }

    /// Removes the counts that no longer matter from the list `used`, and returns the index of the resulting
    /// list.
    pub(super) fn shortened(&mut self, register: &Register, used: u32) -> u32 {
        let list = &self.lists[used as usize];
        if list.iter().all(|entry| self.matters(register, entry)) {
            return used;
        }
        let list = list.to_vec();
        self.number(register, list)
    }

    /// Removes the counts that do not matter from a list, and returns the index of the result. Adds the
    /// result to `lists` if it is new.
    fn number(&mut self, register: &Register, mut list: Vec<(u32, u32)>) -> u32 {
        list.retain(|entry| self.matters(register, entry));
        let list = list.into_boxed_slice();
        if let Some(&number) = self.numbers.get(&list) {
            return number;
        }
        self.lists.push(list.clone());
        let number = self.lists.len() as u32 - 1;
        self.numbers.insert(list, number);
        number
    }

    /// Whether the count of a kind matters, because fewer of its operations may be left than there are
    /// observers of their value.
    fn matters(&self, register: &Register, &(kind, used): &(u32, u32)) -> bool {
        self.kinds[kind as usize].called - used < self.observers(register, kind)
    }

    /// Whether the list `used` counts at most as many pending operations of each kind as the list `other`.
    pub(super) fn uses_no_more(&self, used: u32, other: u32) -> bool {
        let of_other = &self.lists[other as usize];
        let is_less = |&(kind, count): &(u32, u32)| {
            of_other.iter().any(|&(other, more)| other == kind && more >= count)
        };
        used == other || self.lists[used as usize].iter().all(is_less)
    }

    /// Returns the operation at index `place` among those of this kind, which are in the order of their
    /// calls.
    pub(super) fn operation(&self, kind: u32, place: usize) -> Option<u32> {
        self.kinds[kind as usize].operations.get(place).copied()
    }
}
