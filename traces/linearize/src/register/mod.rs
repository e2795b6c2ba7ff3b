//! Engines for registers, and what they have in common: the operations of a part as [`Effect`]s, in the order
//! of their calls, with values numbered from 0, and without operations that have no visible effect.

pub(super) mod distinct_values;
pub(super) mod frontier;
pub(super) mod guessed_reads_from;
pub(super) mod order_by_version;
mod texts_as_registers;
pub(super) mod violations_in_unambiguous_values;

use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use crate::common::history::{Entry, PENDING};
use crate::common::object::Access;
use crate::common::renumber_consecutively::ConsecutiveNumbers;
use crate::common::untyped_object::Untyped;
use crate::preparation::independent_parts;

/// Number of operations between the one that is read and the one that is prefetched. Reading so many takes about as
/// long as one miss of the cache.
const PREFETCH_DISTANCE: usize = 16;

/// The effect of an operation on a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Effect {
    /// Returns this value.
    Read(u32),
    /// Shows that the register holds any value but this one: a failed compare-and-set.
    Differs(u32),
    /// Writes this value.
    Write(u32),
    /// A successful compare-and-set from the first value to the second.
    Cas(u32, u32),
    /// Appends a word to a text whose value is unknown. The number is an index in [`Register::additions`],
    /// which has the possible texts before and after.
    Append(u32),
}

impl Effect {
    /// Converts an access. Returns `None` for an access without any effect or result.
    fn of(access: Access) -> Option<Effect> {
        Some(match access {
            Access::Nothing => return None,
            Access::Read(value) => Effect::Read(value),
            Access::Differs(value) => Effect::Differs(value),
            Access::Write(value) => Effect::Write(value),
            Access::Cas(from, to) if from == to => Effect::Read(from),
            Access::Cas(from, to) => Effect::Cas(from, to),
        })
    }

    /// Converts back to an access. Returns `None` for [`Effect::Append`].
    pub(super) fn access(self) -> Option<Access> {
        Some(match self {
            Effect::Read(value) => Access::Read(value),
            Effect::Differs(value) => Access::Differs(value),
            Effect::Write(value) => Access::Write(value),
            Effect::Cas(from, to) => Access::Cas(from, to),
            Effect::Append(_) => return None,
        })
    }

    /// Whether the value of the register stays the same.
    fn is_read_only(self) -> bool {
        matches!(self, Effect::Read(_) | Effect::Differs(_))
    }

    /// The value that the operation writes, if there is exactly one possibility.
    fn written(self) -> Option<u32> {
        match self {
            Effect::Write(value) | Effect::Cas(_, value) => Some(value),
            _ => None,
        }
    }

    /// The value that the register must hold for this operation, if there is exactly one possibility.
    fn needed(self) -> Option<u32> {
        match self {
            Effect::Read(value) | Effect::Cas(value, _) => Some(value),
            _ => None,
        }
    }
}

/// An operation of a register, with its times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Operation {
    pub(super) effect: Effect,
    pub(super) call: u64,
    pub end: u64,
    /// Index of the operation in the history.
    pub(super) place: u32,
}

impl Operation {
    /// Creates an operation. Returns `None` for a pending read, which has no visible effect.
    fn new(effect: Effect, entry: &Entry<u32>, place: u32) -> Option<Operation> {
        let Entry { call, end, .. } = *entry;
        let is_noticed = !(effect.is_read_only() && entry.is_pending());
        is_noticed.then_some(Operation { effect, call, end, place })
    }

    fn is_pending(&self) -> bool {
        self.end == PENDING
    }
}

/// The operations of one register.
#[derive(Clone, Debug)]
pub(super) struct Register {
    /// Operations in the order of their calls. Pending reads are left out, because they have no visible
    /// effect.
    pub(super) operations: Vec<Operation>,
    pub(super) initial: u32,
    /// Values of the register are numbers from 0 on, and less than this number.
    pub(super) values: u32,
    /// For each [`Effect::Append`], the pairs of values that the register can have before and after it.
    /// Appending to any other value leads to the value `values - 1`, which no operation needs.
    pub(super) additions: Vec<Vec<(u32, u32)>>,
}

impl Register {
    /// Translates operations of the history. Returns `None` if the object describes them neither as accesses
    /// nor as edits of a text.
    pub fn new(object: &dyn Untyped, history: &[Entry<u32>], members: &[u32]) -> Option<Register> {
        let register = Register::of_accesses(object, history, members);
        register.or_else(|| texts_as_registers::register(object, history, members))
    }

    fn of_accesses(
        object: &dyn Untyped,
        history: &[Entry<u32>],
        members: &[u32],
    ) -> Option<Register> {
        let initial = object.initial_value()?;
        let mut operations = Vec::with_capacity(members.len());
        for (index, &place) in members.iter().enumerate() {
            if let Some(&next) = members.get(index + PREFETCH_DISTANCE) {
                independent_parts::prefetch(object, history, next);
            }
            let entry = &history[place as usize];
            if let Some(effect) = Effect::of(object.access(entry.operation)?) {
                operations.extend(Operation::new(effect, entry, place));
            }
        }
        let mut register = Register::of(operations, initial, 0);
        register.number_values();
        Some(register)
    }

    fn of(mut operations: Vec<Operation>, initial: u32, values: u32) -> Register {
        operations.sort_by_number(|operation| operation.call);
        Register { operations, initial, values, additions: Vec::new() }
    }

    /// Replaces the values by consecutive numbers from 0.
    fn number_values(&mut self) {
        let mut numbers = ConsecutiveNumbers::new(self.operations.len());
        let mut number = |value: u32| numbers.of(value);
        self.initial = number(self.initial);
        for operation in &mut self.operations {
            operation.effect = match operation.effect {
                Effect::Read(value) => Effect::Read(number(value)),
                Effect::Differs(value) => Effect::Differs(number(value)),
                Effect::Write(value) => Effect::Write(number(value)),
                Effect::Cas(from, to) => Effect::Cas(number(from), number(to)),
                Effect::Append(word) => Effect::Append(word),
            };
        }
        self.values = numbers.len();
    }

    /// Number of operations that never return.
    pub(super) fn pending(&self) -> usize {
        self.operations.iter().filter(|operation| operation.is_pending()).count()
    }

    /// The pairs of values before and after an operation that appends a word; empty for all other operations.
    fn additions(&self, effect: Effect) -> &[(u32, u32)] {
        if let Effect::Append(word) = effect { &self.additions[word as usize] } else { &[] }
    }

    /// Every value that the operation may write and another may need.
    fn written(&self, effect: Effect) -> impl Iterator<Item = u32> {
        effect.written().into_iter().chain(self.additions(effect).iter().map(|&(_, to)| to))
    }

    /// Every value that the register may have to hold before the operation.
    fn needed(&self, effect: Effect) -> impl Iterator<Item = u32> {
        effect.needed().into_iter().chain(self.additions(effect).iter().map(|&(from, _)| from))
    }

    /// The values from which the operation can change the register to `value`. Empty for an ordinary write,
    /// because it is possible with any value.
    fn before(&self, effect: Effect, value: u32) -> impl Iterator<Item = u32> {
        let additions = self.additions(effect).iter().filter(move |&&(_, to)| to == value);
        effect.needed().into_iter().chain(additions.map(|&(from, _)| from))
    }

    /// Returns the value of the register after an operation that writes. `value` is the value before the
    /// operation. Returns `None` if the operation is impossible, or read-only.
    fn after(&self, effect: Effect, value: u32) -> Option<u32> {
        match effect {
            Effect::Write(to) => Some(to),
            Effect::Cas(from, to) => (value == from).then_some(to),
            Effect::Append(word) => {
                let known = self.additions[word as usize].iter().find(|&&(from, _)| from == value);
                Some(known.map_or(self.values - 1, |&(_, to)| to))
            }
            Effect::Read(_) | Effect::Differs(_) => None,
        }
    }

    /// Returns the register without its failed compare-and-sets, and the failed compare-and-sets separately.
    fn without_failed(&self) -> (Register, Vec<Operation>) {
        let is_failed = |operation: &Operation| matches!(operation.effect, Effect::Differs(_));
        let (failed, operations) = self.operations.iter().copied().partition(is_failed);
        (Register { operations, additions: self.additions.clone(), ..*self }, failed)
    }

    /// Removes pending operations that can be left out of every order that explains the rest.
    ///
    /// Consider an order with as few pending operations as possible. Each pending operation in it is needed,
    /// because another operation observes its value right afterwards. An operation observes only one value.
    /// For each value, the order therefore has at most as many pending operations as there are observers.
    /// Among equal pending operations, those that were called first are enough.
    pub(super) fn drop_needless(&mut self) {
        let observers = self.observers();
        // For each effect, the number of further pending operations that may be needed.
        let mut wanted: FxHashMap<Effect, u32> = FxHashMap::default();
        let mut operations = std::mem::take(&mut self.operations);
        operations.retain(|operation| {
            if !operation.is_pending() {
                return true;
            }
            let all = || self.written(operation.effect).map(|value| observers.of(value)).sum();
            let wanted = wanted.entry(operation.effect).or_insert_with(all);
            wanted.checked_sub(1).map(|fewer| *wanted = fewer).is_some()
        });
        self.operations = operations;
    }

    /// Returns the effects of the pending operations, or of the others, each with a count. Equal appends come together,
    /// because each has a long list of additions.
    fn effects(&self, are_pending: bool) -> impl Iterator<Item = (Effect, u32)> {
        let chosen =
            self.operations.iter().filter(move |operation| operation.is_pending() == are_pending);
        let effects = chosen.map(|operation| operation.effect);
        let mut counts = vec![0; self.additions.len()];
        for effect in effects.clone().filter(|_| !self.additions.is_empty()) {
            if let Effect::Append(word) = effect {
                counts[word as usize] += 1;
            }
        }
        let appends = (0..).map(Effect::Append).zip(counts).filter(|(_, count)| *count > 0);
        effects
            .filter(|effect| !matches!(effect, Effect::Append(_)))
            .map(|effect| (effect, 1))
            .chain(appends)
    }

    /// Counts the operations that may observe each value. A pending operation counts only if the value that
    /// it writes may be observed.
    fn observers(&self) -> Observers {
        let mut observers = Observers {
            needing: vec![0; self.values as usize],
            failed: 0,
            differing: vec![0; self.values as usize],
        };
        for (effect, count) in self.effects(false) {
            for value in self.needed(effect) {
                observers.needing[value as usize] += count;
            }
            if let Effect::Differs(value) = effect {
                observers.differing[value as usize] += count;
                observers.failed += count;
            }
        }
        let mut waiting: FxHashMap<u32, Vec<(u32, u32)>> = FxHashMap::default();
        for (effect, count) in self.effects(true) {
            let swap = if let Effect::Cas(from, to) = effect { Some((from, to)) } else { None };
            for (from, to) in swap.into_iter().chain(self.additions(effect).iter().copied()) {
                waiting.entry(to).or_default().push((from, count));
            }
        }
        let mut needed: Vec<u32> =
            waiting.keys().copied().filter(|&to| observers.of(to) > 0).collect();
        while let Some(value) = needed.pop() {
            for (from, count) in waiting.remove(&value).unwrap_or_default() {
                observers.needing[from as usize] += count;
                if waiting.contains_key(&from) {
                    needed.push(from);
                }
            }
        }
        observers
    }
}

/// For each value, how many operations may observe it.
#[derive(Clone, Debug)]
struct Observers {
    /// For each value, the number of operations that need it.
    needing: Vec<u32>,
    /// Number of failed compare-and-sets, each of which may observe any value but one.
    failed: u32,
    /// For each value, the number of failed compare-and-sets that cannot observe it, because they show that
    /// the register held another value.
    differing: Vec<u32>,
}

impl Observers {
    fn of(&self, value: u32) -> u32 {
        self.needing[value as usize] + self.failed - self.differing[value as usize]
    }
}
