//! Sequential consistency: searches for one order of all operations that keeps the order of each session.
//!
//! Each session is a chain of operations. In each step, the search *takes* the first operation that is left
//! in some chain, which means that the operation becomes the next one in the order. If no operation can be
//! taken, the search backtracks. Three rules keep it fast:
//!
//! - If a read is possible, the search takes it at once and tries no alternatives, because a read changes
//!   nothing for the other operations.
//! - For registers, the search does not overwrite a value that a later operation needs, if no operation is
//!   left that writes this value again. The search also keeps all conditions that
//!   [`order_constraints_from_reads`](super::order_constraints_from_reads) has found.
//! - The search does not continue twice from the same *configuration*: the number of operations that are
//!   taken in each chain, and the state of the object for each key. Configurations are compared as a whole,
//!   and not only by their hashes, because confusing two of them could hide an order.

use rustc_hash::{FxHashMap, FxHashSet};

use super::super::register::Register;
use super::order_constraints_from_reads::{Act, Found, NONE, saturate};
use super::split_into_sessions::sessions;
use crate::common::budget::{Budget, Reason};
use crate::common::history::Entry;
use crate::common::object::Access;
use crate::common::outcome::Outcome;
use crate::common::untyped_object::Untyped;
use crate::depth_first::step_cache::StepCache;
use crate::preparation::equal_times::Sequences;
use crate::preparation::independent_parts::{self, is_by_key};

/// Number of steps between two checks of the limits. Small, because each step compares the whole state of the
/// object, which can be large.
const STEPS_BETWEEN_CHECKS: u64 = 32;

/// The conditions that an order has to keep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequiredOrder {
    /// The order of operations of the same process.
    Sessions,
    /// The order of operations of the same process, and real time: if an operation had returned before
    /// another was called, it comes first.
    Time,
}

/// Searches for one order of all operations of the history. A violation lists no operations if it was found
/// only by trying all orders.
pub(in super::super) fn check(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    processes: &[u32],
    required: RequiredOrder,
    budget: &Budget<'_>,
) -> Outcome {
    let acts = match Acts::new(object, history, processes, required, budget) {
        Ok(acts) => acts,
        Err(reason) => return Outcome::Unknown(reason),
    };
    let found = saturate(&acts.all, &acts.chains, &acts.initial, &acts.waits_for, budget);
    let conditions = match found {
        Err(reason) => return Outcome::Unknown(reason),
        Ok(Found::Cycle(cycle)) => {
            let places = cycle.iter().map(|&act| acts.all[act as usize].place);
            let mut places: Vec<u32> = places.collect();
            places.sort_unstable();
            places.dedup();
            return Outcome::Violation(places);
        }
        Ok(Found::Conditions(conditions)) => conditions,
        Ok(Found::Nothing) => Vec::new(),
    };
    let search = Search::new(object, history, &acts, &conditions, budget);
    match search.and_then(|search| search.run(budget)) {
        Ok(Some(order)) => Outcome::Linearizable(order),
        Ok(None) => Outcome::Violation(Vec::new()),
        Err(reason) => Outcome::Unknown(reason),
    }
}

/// All operations, grouped into chains. A chain lists operations that one process called one after the other,
/// and every order must keep their sequence. A pending operation is a chain of its own, because no other
/// operation has to come after it.
struct Acts {
    all: Vec<Act>,
    chains: Vec<Vec<u32>>,
    /// Pairs of operations in different lists of `chains`: the first must come before the second.
    waits_for: Vec<(u32, u32)>,
    /// Number of keys.
    keys: u32,
    /// For each key, its initial value if the key is a register, and otherwise 0.
    initial: Vec<u32>,
}

impl Acts {
    fn new(
        object: &dyn Untyped,
        history: &[Entry<u32>],
        processes: &[u32],
        required: RequiredOrder,
        budget: &Budget<'_>,
    ) -> Result<Acts, Reason> {
        budget.check_before(0..history.len())?;
        let is_by_key = is_by_key(object, history);
        let key_of = |place: u32| {
            object.key(history[place as usize].operation).filter(|_| is_by_key).unwrap_or(0)
        };
        let accesses = accesses(object, history);
        budget.check_before(0..history.len())?;
        let access_of = |place: u32| accesses[place as usize].map(|(_, access)| access);
        let is_read = |place: u32| object.is_read_only(history[place as usize].operation);
        let is_noticed = |place: &u32| {
            let is_pending = history[*place as usize].is_pending();
            access_of(*place) != Some(Access::Nothing) && !(is_pending && is_read(*place))
        };
        let mut used: Vec<u32> = (0..history.len() as u32).filter(is_noticed).collect();
        let needed = |place: u32| access_of(place).map(|access| (key_of(place), access));
        let is_pending = |place: u32| history[place as usize].is_pending();
        drop_needless(&mut used, needed, is_pending);
        let mut acts = Acts {
            all: Vec::new(),
            chains: Vec::new(),
            waits_for: Vec::new(),
            keys: 0,
            initial: Vec::new(),
        };
        let mut keys = FxHashMap::default();
        let sequences = Sequences::new(history, processes);
        for session in sessions(history, processes, &sequences, &used) {
            let mut own = Vec::new();
            for place in session {
                budget.check_at(acts.all.len())?;
                let next = keys.len() as u32;
                let entry = &history[place as usize];
                let index = acts.all.len() as u32;
                let key = *keys.entry(key_of(place)).or_insert(next);
                if key == next {
                    acts.initial.push(accesses[place as usize].map_or(0, |(initial, _)| initial));
                }
                let act = Act {
                    place,
                    key,
                    chain: 0,
                    access: access_of(place),
                    is_pending: entry.is_pending(),
                    is_read: is_read(place),
                    end: entry.end,
                };
                acts.all.push(act);
                if entry.is_pending() {
                    acts.add_chain(vec![index]);
                } else {
                    own.push(index);
                }
            }
            acts.add_chain(own);
        }
        acts.keys = keys.len() as u32;
        acts.join_chains(history, processes, &sequences, required, budget)?;
        Ok(acts)
    }

    /// Fills `waits_for` with conditions between operations of different chains. A process with overlapping
    /// operations has several chains. Each of its operations must come after the operations in its other
    /// chains that had returned before the call. If the order has to keep real time, this also holds for the
    /// chains of other processes.
    fn join_chains(
        &mut self,
        history: &[Entry<u32>],
        processes: &[u32],
        sequences: &Sequences<'_>,
        required: RequiredOrder,
        budget: &Budget<'_>,
    ) -> Result<(), Reason> {
        let place = |act: u32| self.all[act as usize].place;
        let process = |act: u32| processes[place(act) as usize];
        let is_before = |one: u32, other: u32| {
            let (first, second) = (place(one), place(other));
            if process(one) == process(other) {
                sequences.is_before(history, first, second)
            } else {
                history[first as usize].end < history[second as usize].call
            }
        };
        let groups = self.chains.chunk_by(|one, other| {
            required == RequiredOrder::Time || process(one[0]) == process(other[0])
        });
        let mut waits_for = Vec::new();
        for group in groups.filter(|group| group.len() > 1) {
            for (own, chain) in group.iter().enumerate() {
                for &act in chain {
                    let pairs = act as usize * group.len();
                    budget.check_before(pairs..pairs + group.len())?;
                    for other in group.iter().enumerate().filter(|(other, _)| *other != own) {
                        let returned = other.1.partition_point(|&one| is_before(one, act));
                        let last = returned.checked_sub(1).map(|last| (other.1[last], act));
                        waits_for.extend(last);
                    }
                }
            }
        }
        self.waits_for = waits_for;
        Ok(())
    }

    fn add_chain(&mut self, chain: Vec<u32>) {
        if !chain.is_empty() {
            chain.iter().for_each(|&act| self.all[act as usize].chain = self.chains.len() as u32);
            self.chains.push(chain);
        }
    }
}

/// For each operation, the initial value of its key and the operation as an [`Access`]. `None` if some
/// operation of the key is not one of a register.
fn accesses(object: &dyn Untyped, history: &[Entry<u32>]) -> Vec<Option<(u32, Access)>> {
    let mut accesses = vec![None; history.len()];
    for part in independent_parts::split(object, history).0 {
        let register = Register::new(object, history, &part);
        let Some(register) = register.filter(|register| register.additions.is_empty()) else {
            continue;
        };
        // First describes every operation as one without a visible effect. Then corrects the operations that
        // `register` contains, because a register leaves out all operations without a visible effect.
        for place in part {
            accesses[place as usize] = Some((register.initial, Access::Nothing));
        }
        for operation in register.operations {
            let access = operation.effect.access();
            accesses[operation.place as usize] = access.map(|access| (register.initial, access));
        }
    }
    accesses
}

/// Removes pending writes whose value no other operation needs. A pending compare-and-set needs a value only
/// if another operation needs the value that it writes. Pending operations that are needed only by each other
/// are therefore all removed. If a key has a failed compare-and-set, all pending writes to this key are kept,
/// because any of them may explain the failure.
fn drop_needless(
    used: &mut Vec<u32>,
    access_of: impl Fn(u32) -> Option<(u32, Access)>,
    is_pending: impl Fn(u32) -> bool,
) {
    let mut needed: FxHashSet<(u32, u32)> = FxHashSet::default();
    let mut needs_any: FxHashSet<u32> = FxHashSet::default();
    let mut next: Vec<(u32, u32)> = Vec::new();
    // For each key and value that pending compare-and-sets write, the values that the register must hold
    // before these compare-and-sets.
    let mut waiting: FxHashMap<(u32, u32), Vec<u32>> = FxHashMap::default();
    for &place in used.iter() {
        match access_of(place) {
            Some((key, Access::Cas(from, to))) if is_pending(place) => {
                waiting.entry((key, to)).or_default().push(from);
            }
            Some((key, Access::Differs(_))) => drop(needs_any.insert(key)),
            Some((key, access)) => next.extend(access.needed().map(|value| (key, value))),
            None => {}
        }
    }
    while let Some((key, value)) = next.pop() {
        if needed.insert((key, value)) {
            let needs = waiting.remove(&(key, value)).unwrap_or_default();
            next.extend(needs.into_iter().map(|from| (key, from)));
        }
    }
    used.retain(|&place| match access_of(place) {
        Some((key, access)) if is_pending(place) => access
            .written()
            .is_none_or(|value| needed.contains(&(key, value)) || needs_any.contains(&key)),
        _ => true,
    });
}

/// An operation that the search has put into the order, with everything needed to remove it again.
struct Taken {
    act: u32,
    /// Number of the state that the key had before the operation.
    state: u32,
    /// If the key is a register, its value before the operation, as the number of the pair of key and value.
    value: u32,
    /// Whether the operation is a read, which has no alternatives when the search backtracks.
    forced: bool,
}

/// The state of a depth-first search for one order of all operations.
struct Search<'a> {
    history: &'a [Entry<u32>],
    acts: &'a Acts,
    /// For each operation, how many conditions still prevent the search from putting it into the order.
    missing: Vec<u32>,
    /// For each operation, the operations that must come after it.
    after: Vec<Vec<u32>>,
    /// For each list in `Acts::chains`, how many of its operations are in the order already.
    position: Vec<u32>,
    /// For each key, the number of its present state.
    holds: Vec<u32>,
    states: StepCache<'a>,
    /// For each operation on a register, the number of the pair of key and value that it needs, or [`NONE`].
    needs: Vec<u32>,
    /// For each operation on a register, the number of the pair of key and value that it writes, or [`NONE`].
    writes: Vec<u32>,
    /// For each pair of key and value, how many completed operations that need it are not in the order yet.
    readers_left: Vec<u32>,
    /// For each pair of key and value, how many operations that write it are not in the order yet.
    writers_left: Vec<u32>,
    /// For each key, the number of the pair of this key and its present value.
    value: Vec<u32>,
    /// Number of completed operations that are not in the order yet.
    left: usize,
    taken: Vec<Taken>,
    /// Configurations from which the search has backtracked.
    dead: FxHashSet<Box<[u32]>>,
    /// Number of operations that were put into the order, or removed again, since the last check of the
    /// limits.
    steps: u64,
}

impl<'a> Search<'a> {
    fn new(
        object: &'a dyn Untyped,
        history: &'a [Entry<u32>],
        acts: &'a Acts,
        conditions: &[(u32, u32)],
        budget: &Budget<'_>,
    ) -> Result<Self, Reason> {
        let count = acts.all.len();
        let (mut missing, mut after) = (vec![0; count], vec![Vec::new(); count]);
        for (index, &(one, other)) in conditions.iter().chain(&acts.waits_for).enumerate() {
            budget.check_at(index)?;
            missing[other as usize] += 1;
            after[one as usize].push(other);
        }
        let mut search = Search {
            history,
            acts,
            missing,
            after,
            position: vec![0; acts.chains.len()],
            holds: vec![0; acts.keys as usize],
            states: StepCache::new(object, count),
            needs: vec![NONE; count],
            writes: vec![NONE; count],
            readers_left: Vec::new(),
            writers_left: Vec::new(),
            value: Vec::new(),
            left: acts.all.iter().filter(|act| !act.is_pending).count(),
            taken: Vec::new(),
            dead: FxHashSet::default(),
            steps: 0,
        };
        search.number_values();
        Ok(search)
    }

    /// Assigns a number to each pair of a key and a value, and counts the operations that need or write it.
    fn number_values(&mut self) {
        let mut numbers: FxHashMap<(u32, u32), u32> = FxHashMap::default();
        let mut number = |key: u32, value: u32| {
            let next = numbers.len() as u32;
            *numbers.entry((key, value)).or_insert(next)
        };
        self.value =
            (0..).zip(&self.acts.initial).map(|(key, &value)| number(key, value)).collect();
        for (index, act) in self.acts.all.iter().enumerate() {
            let Some(access) = act.access else { continue };
            if let Some(value) = access.needed() {
                self.needs[index] = number(act.key, value);
            }
            if let Some(value) = access.written() {
                self.writes[index] = number(act.key, value);
            }
        }
        self.readers_left = vec![0; numbers.len()];
        self.writers_left = vec![0; numbers.len()];
        for (index, act) in self.acts.all.iter().enumerate() {
            if self.needs[index] != NONE && !act.is_pending {
                self.readers_left[self.needs[index] as usize] += 1;
            }
            if self.writes[index] != NONE {
                self.writers_left[self.writes[index] as usize] += 1;
            }
        }
    }

    fn run(mut self, budget: &Budget<'_>) -> Result<Option<Vec<u32>>, Reason> {
        let mut tried = None;
        while self.left > 0 {
            if self.steps >= STEPS_BETWEEN_CHECKS {
                budget.spend(std::mem::take(&mut self.steps))?;
            }
            if self.states.is_full() {
                return Err(Reason::Memory);
            }
            if let Some((act, state, forced)) = self.next(tried) {
                self.take(act, state, forced);
                tried = None;
                if self.dead.is_empty() || !self.dead.contains(&self.configuration()[..]) {
                    continue;
                }
            } else {
                self.dead.insert(self.configuration());
            }
            tried = self.back();
            if tried.is_none() {
                return Ok(None);
            }
        }
        Ok(Some(self.taken.iter().map(|t| self.acts.all[t.act as usize].place).collect()))
    }

    /// Returns the next operation of the order, the state of its key afterwards, and whether it is a read.
    /// `tried` is the operation that was tried last in this configuration. Operations are tried in the order
    /// of their returns.
    fn next(&mut self, tried: Option<(u64, u32)>) -> Option<(u32, u32, bool)> {
        let acts = self.acts;
        let mut best: Option<((u64, u32), u32)> = None;
        for (chain, &position) in acts.chains.iter().zip(&self.position) {
            let Some(&act) = chain.get(position as usize) else { continue };
            if self.missing[act as usize] > 0 {
                continue;
            }
            let own = &acts.all[act as usize];
            let rank = (own.end, act);
            let is_possible = if own.is_read {
                tried.is_none()
            } else {
                tried.is_none_or(|tried| rank > tried)
                    && best.is_none_or(|(lowest, _)| rank < lowest)
                    && !self.strands(act)
            };
            if !is_possible {
                continue;
            }
            let before = self.holds[own.key as usize];
            let operation = self.history[own.place as usize].operation;
            if own.is_read {
                if self.states.allows(before, operation) {
                    return Some((act, before, true));
                }
            } else if let Some(next) = self.states.after(before, operation) {
                best = Some((rank, next));
            }
        }
        best.map(|((_, act), state)| (act, state, false))
    }

    /// Whether an operation would overwrite a value that a later operation needs, although no operation is
    /// left that writes this value again.
    fn strands(&self, act: u32) -> bool {
        let writes = self.writes[act as usize];
        let own = &self.acts.all[act as usize];
        let left = self.value[own.key as usize];
        if writes == NONE || writes == left || self.writers_left[left as usize] > 0 {
            return false;
        }
        let is_own = !own.is_pending && self.needs[act as usize] == left;
        self.readers_left[left as usize] > u32::from(is_own)
    }

    fn take(&mut self, act: u32, state: u32, forced: bool) {
        self.steps += 1;
        let own = self.acts.all[act as usize];
        let key = own.key as usize;
        let before = std::mem::replace(&mut self.holds[key], state);
        self.taken.push(Taken { act, state: before, value: self.value[key], forced });
        self.position[own.chain as usize] += 1;
        self.after[act as usize].iter().for_each(|&other| self.missing[other as usize] -= 1);
        if self.needs[act as usize] != NONE && !own.is_pending {
            self.readers_left[self.needs[act as usize] as usize] -= 1;
        }
        if self.writes[act as usize] != NONE {
            self.writers_left[self.writes[act as usize] as usize] -= 1;
            self.value[key] = self.writes[act as usize];
        }
        self.left -= usize::from(!own.is_pending);
    }

    fn give_back(&mut self, Taken { act, state, value, .. }: &Taken) {
        self.steps += 1;
        let act = *act as usize;
        let own = self.acts.all[act];
        self.holds[own.key as usize] = *state;
        self.value[own.key as usize] = *value;
        self.position[own.chain as usize] -= 1;
        self.after[act].iter().for_each(|&other| self.missing[other as usize] += 1);
        if self.needs[act] != NONE && !own.is_pending {
            self.readers_left[self.needs[act] as usize] += 1;
        }
        if self.writes[act] != NONE {
            self.writers_left[self.writes[act] as usize] += 1;
        }
        self.left += usize::from(!own.is_pending);
    }

    /// Backtracks to the last configuration that may have alternatives. Returns the operation that was tried
    /// there, as a pair of the time of its return and its index. Returns `None` if no such configuration is
    /// left.
    fn back(&mut self) -> Option<(u64, u32)> {
        loop {
            let taken = self.taken.pop()?;
            self.give_back(&taken);
            if !taken.forced {
                return Some((self.acts.all[taken.act as usize].end, taken.act));
            }
            // The configuration before a read is a dead end, too, because the search tries no alternatives to
            // a read.
            self.dead.insert(self.configuration());
        }
    }

    fn configuration(&self) -> Box<[u32]> {
        [&self.position[..], &self.holds].concat().into_boxed_slice()
    }
}
