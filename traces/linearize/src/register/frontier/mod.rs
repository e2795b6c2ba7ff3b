//! An engine for registers with any values. The engine follows, from event to event, all configurations that
//! explain the history so far. An event is a call or a return.
//!
//! A configuration consists of the value of the register, the open reads that are not explained yet, and the
//! open writes that are not *used* yet, which means that they have not taken effect. When an operation
//! returns, the engine continues each configuration in which the operation has not taken effect: it tries
//! every useful sequence of open operations that ends with this operation (Lowe's just-in-time
//! linearization). A configuration without such a sequence is dropped. If no configuration is left, there is
//! no order. These rules keep configurations few, and change no verdict:
//!
//! - A read is explained as soon as the register has its value, because a read hinders no other operation.
//! - When a write is used, the other open writes may have taken effect right before it, so that nobody saw
//!   their values. From then on they *may* be used, and need not be. Pending writes, and writes of the value
//!   that the register has already, need not be used either.
//! - A write is used only when it returns, or when an open operation needs its value. At any other time, it
//!   could as well take effect later. A returning write that need not be used is used only if an open or
//!   later operation needs its value. A pending compare-and-set is used only if another operation needs its
//!   value.
//! - If two writes are equal, the one that returns first is used, unless only the other one has to be used.
//! - No write replaces a value that a later operation needs, if no operation is left that writes this value
//!   again.
//! - A configuration is dropped if another one with the same value may use at least the same writes, and has
//!   to use no others.
//! - Equal pending operations are not distinguished but counted; see [`pending_counts`]. There are usually
//!   more than enough of them, so two quick searches come first that hardly consider their number
//!   ([`Counting`]). The first can only prove that there is an order. The second can prove a violation, and
//!   an order if there are enough pending operations for it. If neither decides, a third search distinguishes
//!   all counts that matter.

mod configuration;
mod order_from_steps;
mod pending_counts;
mod unwritten_value;

use base::sort::SharedSort;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Effect, Operation, Register};
use crate::common::budget::{Allowance, Reason, STEPS_BETWEEN_CHECKS};
use crate::common::operation_slots::assign_slots;
use crate::common::outcome::Outcome;
use configuration::{Configuration, Next, Set, Situation, Wanted};
use pending_counts::{Counting, NONE_USED, Pending};

/// Checks a register. Returns `None` if more than 4096 operations that return are open at once.
pub(crate) fn search(register: &Register, budget: &mut Allowance<'_>) -> Option<Outcome> {
    let mut register = register.clone();
    register.drop_needless();
    if let Some(place) = unwritten_value::find(&register) {
        return Some(Outcome::Violation(vec![place]));
    }
    let has_pending = register.operations.iter().any(Operation::is_pending);
    let all = [Counting::Fewest, Counting::Unlimited, Counting::All];
    let counting = if has_pending { &all[..] } else { &all[2..] };
    for &counting in counting {
        match (search_with(&register, counting, budget)?, counting) {
            (Outcome::Violation(_), Counting::Fewest) => {}
            // An empty order means that the search found only an order with more pending operations than
            // there are. Another way of counting them is tried next.
            (Outcome::Linearizable(order), _) if order.is_empty() && has_pending => {}
            (outcome, _) => return Some(outcome),
        }
    }
    None
}

/// Searches with one way of counting the pending operations. Returns `None` if more than 4096 operations that
/// return are open at once, because a [`Set`] has no slots for more.
fn search_with(
    register: &Register,
    counting: Counting,
    budget: &mut Allowance<'_>,
) -> Option<Outcome> {
    let returning = |operation: &u32| !register.operations[*operation as usize].is_pending();
    let complete: Vec<u32> = (0..register.operations.len() as u32).filter(returning).collect();
    let times = |of: fn(&Operation) -> u64| -> Vec<u64> {
        complete.iter().map(|&operation| of(&register.operations[operation as usize])).collect()
    };
    let (calls, ends) = (times(|operation| operation.call), times(|operation| operation.end));
    let mut by_end: Vec<u32> = (0..complete.len() as u32).collect();
    by_end.sort_by_number(|&index| ends[index as usize]);
    let (slots, width) = assign_slots(&calls, &ends, &by_end);
    let mut slot = vec![0; register.operations.len()];
    complete.iter().zip(slots).for_each(|(&operation, own)| slot[operation as usize] = own);
    let pending = Pending::new(register, counting, &mut slot);
    by_end.iter_mut().for_each(|index| *index = complete[*index as usize]);
    match width.div_ceil(64) {
        0 | 1 => Some(Frontier::<1>::new(register, slot, by_end, pending).run(budget)),
        2..=4 => Some(Frontier::<4>::new(register, slot, by_end, pending).run(budget)),
        5..=16 => Some(Frontier::<16>::new(register, slot, by_end, pending).run(budget)),
        17..=64 => Some(Frontier::<64>::new(register, slot, by_end, pending).run(budget)),
        _ => None,
    }
}

/// Stands for no step and no event.
const NONE: u32 = u32::MAX;

/// Maximum number of configurations that are compared in pairs. The comparison drops a configuration if everything that
/// can follow it can also follow another one. It takes quadratic time, which more configurations would not repay.
const MOST_COMPARED: usize = 512;

/// An operation that took effect in some configuration. `event` is the number of the event at which the
/// operation took effect, and `before` is the index of the previous step, or [`NONE`].
#[derive(Clone, Copy)]
struct Step {
    before: u32,
    operation: u32,
    event: u32,
}

/// The state of the search between two events.
struct Frontier<'a, const W: usize> {
    register: &'a Register,
    operations: &'a [Operation],
    /// For each operation that returns, the index of its bit in a [`Set`] while it is open. For each pending
    /// operation, the index of its kind in `pending`.
    slot: Vec<u32>,
    /// Operations that return, in the order of their returns.
    by_end: Vec<u32>,
    pending: Pending,
    configurations: Vec<Configuration<W>>,
    steps: Vec<Step>,
    /// When `steps` has this many entries, those that led only to dropped configurations are removed, to save
    /// memory.
    most_steps: usize,
    event: u32,
    /// For each operation, the position of its call among all calls and returns; [`NONE`] if it was not
    /// called yet.
    called: Vec<u32>,
    /// For each operation, the position of its return among all calls and returns, or [`NONE`].
    returned: Vec<u32>,

    open_reads: Vec<u32>,
    open_writes: Vec<u32>,
    /// Slots of open writes that are possible with every value of the register.
    blind: Set<W>,
    /// For each value, the number of operations that need it, will return, and are not called yet.
    future_observers: Vec<u32>,
    /// For each value, the number of operations that need it and are not called yet, including those that
    /// never return.
    future_wanters: Vec<u32>,
    /// Number of failed compare-and-sets that are not called yet.
    future_failed: u32,
    /// For each value, the number of operations that may write it and are not called yet.
    future_writers: Vec<u32>,
    spent: u64,
}

impl<'a, const W: usize> Frontier<'a, W> {
    fn new(register: &'a Register, slot: Vec<u32>, by_end: Vec<u32>, pending: Pending) -> Self {
        let operations = &register.operations[..];
        let nobody = vec![0; register.values as usize];
        let nothing = Set([0; W]);
        let situation =
            Situation { value: register.initial, may: nothing, must: nothing, used: NONE_USED };
        let mut frontier = Frontier {
            register,
            operations,
            slot,
            by_end,
            pending,
            configurations: vec![Configuration { situation, used: NONE_USED, uses: 0, step: NONE }],
            steps: Vec::new(),
            most_steps: 1 << 20,
            event: 0,
            called: vec![NONE; operations.len()],
            returned: vec![NONE; operations.len()],
            open_reads: Vec::new(),
            open_writes: Vec::new(),
            blind: nothing,
            future_observers: nobody.clone(),
            future_wanters: nobody.clone(),
            future_failed: 0,
            future_writers: nobody,
            spent: 0,
        };
        for operation in operations {
            frontier.count_future(operation, |count| *count += 1);
        }
        frontier
    }

    /// Applies `change` to each counter of future operations in which `operation` is counted.
    fn count_future(&mut self, operation: &Operation, change: fn(&mut u32)) {
        if let Effect::Differs(_) = operation.effect {
            change(&mut self.future_failed);
        }
        if let Some(value) = operation.effect.needed() {
            change(&mut self.future_wanters[value as usize]);
            if !operation.is_pending() {
                change(&mut self.future_observers[value as usize]);
            }
        }
        for &(from, _) in self.register.additions(operation.effect) {
            change(&mut self.future_wanters[from as usize]);
        }
        for value in self.register.written(operation.effect) {
            change(&mut self.future_writers[value as usize]);
        }
    }

    fn run(mut self, budget: &mut Allowance<'_>) -> Outcome {
        let (mut called, mut returned) = (0, 0);
        while let Some(&next) = self.by_end.get(returned) {
            self.event += 1;
            self.spent += self.configurations.len() as u64;
            if self.spent >= STEPS_BETWEEN_CHECKS
                && let Err(reason) = budget.spend(std::mem::take(&mut self.spent))
            {
                return Outcome::Unknown(reason);
            }
            let end = self.operations[next as usize].end;
            if self.operations.get(called).is_some_and(|operation| operation.call <= end) {
                self.call(called as u32);
                called += 1;
                continue;
            }
            if let Err(reason) = self.end(next, budget) {
                return Outcome::Unknown(reason);
            }
            if self.configurations.is_empty() {
                let place = self.operations[next as usize].place;
                return Outcome::Violation(vec![place]);
            }
            returned += 1;
            self.forget_steps();
            if self.steps.len() >= NONE as usize / 2 {
                return Outcome::Unknown(Reason::Memory);
            }
        }
        Outcome::Linearizable(self.order().unwrap_or_default())
    }

    /// Adds an operation that is called to the open operations of every configuration. A read takes effect at
    /// once if the register has its value.
    fn call(&mut self, operation: u32) {
        let own = self.operations[operation as usize];
        let slot = self.slot[operation as usize];
        self.called[operation as usize] = self.event;
        self.count_future(&own, |count| *count -= 1);
        if own.is_pending() {
            self.pending.call(self.register, slot);
            return;
        }
        if !own.effect.is_read_only() {
            self.open_writes.push(operation);
            if !matches!(own.effect, Effect::Cas(..)) {
                self.blind.insert(slot);
            }
            for configuration in &mut self.configurations {
                let Situation { value, may, must, .. } = &mut configuration.situation;
                may.insert(slot);
                if self.register.after(own.effect, *value) != Some(*value) {
                    must.insert(slot);
                }
            }
            return;
        }
        self.open_reads.push(operation);
        for configuration in &mut self.configurations {
            if is_explained(own.effect, configuration.situation.value) {
                let before = configuration.step;
                configuration.step = self.steps.len() as u32;
                self.steps.push(Step { before, operation, event: self.event });
            } else {
                configuration.situation.must.insert(slot);
            }
        }
    }

    /// Lets open operations take effect in each configuration, until the returning operation has taken effect.
    /// Drops the configuration if that is impossible.
    fn end(&mut self, operation: u32, budget: &mut Allowance<'_>) -> Result<(), Reason> {
        let slot = self.slot[operation as usize];
        self.returned[operation as usize] = self.event;
        let mut next = Next { known: FxHashMap::default(), reached: Vec::new(), slot };
        let mut waiting = Vec::new();
        let mut seen = FxHashSet::default();
        for configuration in std::mem::take(&mut self.configurations) {
            let is_must = configuration.situation.must.has(slot);
            if (is_must || self.is_last_chance(&configuration, operation))
                && seen.insert(configuration.situation)
            {
                waiting.push(configuration);
            }
            if !is_must {
                next.reach(configuration);
            }
        }
        let mut children = Vec::new();
        while let Some(configuration) = waiting.pop() {
            self.spent += 1;
            if self.spent >= STEPS_BETWEEN_CHECKS {
                budget.spend(std::mem::take(&mut self.spent))?;
            }
            self.moves(&configuration, operation, &mut children);
            for child in children.drain(..) {
                let Situation { may, must, .. } = child.situation;
                if !may.has(slot) && !must.has(slot) {
                    next.reach(child);
                } else if seen.insert(child.situation) {
                    waiting.push(child);
                }
            }
        }
        self.configurations = next.reached;
        self.pending.forget_observer(self.register, self.operations[operation as usize].effect);
        self.forget_counts();
        self.drop_covered();
        self.open_reads.retain(|&open| open != operation);
        self.open_writes.retain(|&open| open != operation);
        self.blind.remove(slot);
        Ok(())
    }

    /// Removes the counts of pending operations that can no longer influence the verdict. Then removes
    /// configurations that have become equal.
    fn forget_counts(&mut self) {
        if self.configurations.iter().all(|one| one.used == NONE_USED) {
            return;
        }
        let mut known = FxHashSet::default();
        self.configurations.retain_mut(|one| {
            one.used = self.pending.shortened(self.register, one.used);
            if self.pending.counting == Counting::All {
                one.situation.used = one.used;
            }
            known.insert(one.situation)
        });
    }

    /// Whether it is worth trying that a write takes effect at its return, although it can also be left out.
    /// The attempt is worthwhile if an open or later operation needs the written value.
    fn is_last_chance(&self, from: &Configuration<W>, operation: u32) -> bool {
        let own = self.operations[operation as usize];
        let is_useful = |value: u32| {
            self.future_wanters[value as usize] > 0
                || self.future_failed > 0
                || self.pending.is_needed(self.register, from.used, value)
                || self.wanted(from).contains(value)
        };
        from.situation.may.has(self.slot[operation as usize])
            && self.register.written(own.effect).any(is_useful)
    }

    /// Whether an operation is possible with every value of the register. Other writes may then have taken
    /// effect right before it, so that nobody saw their values. `to` is the value after the operation.
    fn is_blind(&self, effect: Effect, to: u32) -> bool {
        match effect {
            Effect::Write(_) => true,
            Effect::Append(_) => to == self.register.values - 1,
            _ => false,
        }
    }

    /// Whether an operation would hide other open writes that still have to take effect. Hidden writes may
    /// have taken effect right before the operation, so that nobody saw their values.
    fn hides(&self, situation: &Situation<W>, operation: u32) -> bool {
        let mut hidden = self.blind;
        if !self.operations[operation as usize].is_pending() {
            hidden.remove(self.slot[operation as usize]);
        }
        !situation.must.without(&hidden).includes(&situation.must)
    }

    /// Finds all operations that are worth trying next, in a configuration in which `target` still has to
    /// take effect: `target` itself, and the operations for which `is_wanted` returns `true`. Adds the
    /// configuration after each of them to `children`.
    fn moves(
        &mut self,
        from: &Configuration<W>,
        target: u32,
        children: &mut Vec<Configuration<W>>,
    ) {
        let situation = &from.situation;
        let wanted = self.wanted(from);
        let mut useful: Vec<u32> = self.open_writes.clone();
        useful.retain(|&operation| situation.may.has(self.slot[operation as usize]));
        let mut kinds: Vec<u32> = match wanted.every {
            true => self.pending.all_called().collect(),
            false => wanted.values.iter().flat_map(|&v| self.pending.writers(v)).copied().collect(),
        };
        kinds.sort_unstable();
        kinds.dedup();
        kinds.retain(|&kind| self.pending.left(self.register, from.used, kind) > 0);
        useful.extend(kinds.into_iter().filter_map(|kind| self.pending.operation(kind, 0)));
        useful.retain(|&operation| {
            let is_useful = operation == target
                || self.is_wanted(situation, operation, &wanted)
                    && !self.has_better(situation, operation);
            is_useful && !self.strands(from, operation)
        });
        children.extend(useful.into_iter().filter_map(|operation| self.take(from, operation)));
    }

    /// Whether it is worth trying that an operation takes effect before it has to. A write or a pending
    /// operation must write a value that another operation needs. A compare-and-set or an append that returns
    /// is always worth trying if it is possible, because its effect depends on the present value.
    fn is_wanted(&self, situation: &Situation<W>, operation: u32, wanted: &Wanted) -> bool {
        let Operation { effect, .. } = self.operations[operation as usize];
        let is_pending = self.operations[operation as usize].is_pending();
        let Some(to) = self.register.after(effect, situation.value) else { return false };
        match effect {
            Effect::Write(_) => {
                wanted.contains(to) && (to != situation.value || self.hides(situation, operation))
            }
            _ => !self.is_blind(effect, to) && (!is_pending || wanted.contains(to)),
        }
    }

    /// Returns the configuration after an operation has taken effect, or `None` if the operation is not
    /// possible.
    fn take(&mut self, from: &Configuration<W>, operation: u32) -> Option<Configuration<W>> {
        let (own, slot) = (self.operations[operation as usize], self.slot[operation as usize]);
        let mut child = *from;
        let situation = &mut child.situation;
        let to = self.register.after(own.effect, situation.value)?;
        if own.is_pending() {
            child.used = self.pending.with(self.register, child.used, slot);
            child.uses += 1;
            if self.pending.counting == Counting::All {
                situation.used = child.used;
            }
        } else {
            situation.may.remove(slot);
            situation.must.remove(slot);
        }
        if self.is_blind(own.effect, to) {
            situation.must = situation.must.without(&self.blind);
        }
        situation.value = to;
        self.log(&mut child, operation);
        self.settle(&mut child);
        Some(child)
    }

    /// Records that an operation took effect in a configuration.
    fn log(&mut self, configuration: &mut Configuration<W>, operation: u32) {
        let before = std::mem::replace(&mut configuration.step, self.steps.len() as u32);
        self.steps.push(Step { before, operation, event: self.event });
    }

    /// Removes open operations from `must` that the present value satisfies: reads that return this value,
    /// and writes that do not change it.
    fn settle(&mut self, configuration: &mut Configuration<W>) {
        let value = configuration.situation.value;
        for index in 0..self.open_reads.len() {
            let operation = self.open_reads[index];
            let slot = self.slot[operation as usize];
            if configuration.situation.must.has(slot)
                && is_explained(self.operations[operation as usize].effect, value)
            {
                configuration.situation.must.remove(slot);
                self.log(configuration, operation);
            }
        }
        for &operation in &self.open_writes {
            if self.register.after(self.operations[operation as usize].effect, value) == Some(value)
            {
                configuration.situation.must.remove(self.slot[operation as usize]);
            }
        }
    }

    /// Returns the values that the register would have to hold so that open operations can take effect.
    fn wanted(&self, from: &Configuration<W>) -> Wanted {
        let situation = &from.situation;
        let mut wanted = Wanted { every: false, values: Vec::new() };
        for &operation in &self.open_reads {
            if situation.must.has(self.slot[operation as usize]) {
                match self.operations[operation as usize].effect {
                    Effect::Read(value) => wanted.values.push(value),
                    // A failed compare-and-set that is not explained yet excludes only the present value, so
                    // any other value will do.
                    _ => wanted.every = true,
                }
            }
        }
        for &operation in &self.open_writes {
            let effect = self.operations[operation as usize].effect;
            if situation.may.has(self.slot[operation as usize]) {
                wanted.values.extend(effect.needed());
                wanted.values.extend(self.register.additions(effect).iter().map(|&(from, _)| from));
            }
        }
        self.pending.extend(self.register, from.used, &mut wanted.values);
        wanted
    }

    /// Whether there is an equal open write that should take effect instead of this one, because it returns
    /// earlier.
    fn has_better(&self, situation: &Situation<W>, operation: u32) -> bool {
        let own = &self.operations[operation as usize];
        let is_must = !own.is_pending() && situation.must.has(self.slot[operation as usize]);
        self.open_writes.iter().any(|&other| {
            let slot = self.slot[other as usize];
            let better = &self.operations[other as usize];
            other != operation
                && better.effect == own.effect
                && situation.may.has(slot)
                && (situation.must.has(slot) || !is_must)
                && (better.end, other) < (own.end, operation)
        })
    }

    /// Whether `operation` would replace a value that is still needed, although no other operation can write
    /// this value again.
    fn strands(&self, from: &Configuration<W>, operation: u32) -> bool {
        let situation = &from.situation;
        let left = situation.value;
        let own = self.operations[operation as usize];
        if self.future_writers[left as usize] > 0
            || self.register.after(own.effect, left) == Some(left)
        {
            return false;
        }
        let others = || {
            let open = self.open_writes.iter().filter(|&&other| other != operation);
            open.map(|&other| (self.slot[other as usize], self.operations[other as usize].effect))
        };
        let is_needed = self.future_observers[left as usize] > 0
            || others()
                .any(|(slot, effect)| effect.needed() == Some(left) && situation.must.has(slot));
        let is_left = |&kind: &u32| {
            let is_own = own.is_pending() && kind == self.slot[operation as usize];
            self.pending.left(self.register, from.used, kind) > u32::from(is_own)
        };
        is_needed
            && !self.pending.writers(left).iter().any(is_left)
            && !others().any(|(slot, effect)| {
                situation.may.has(slot) && self.register.written(effect).any(|value| value == left)
            })
    }

    /// Drops each configuration for which there is a better one with the same value. The better one still
    /// allows at least the same writes, requires no additional operation to take effect, and has used no more
    /// pending operations.
    fn drop_covered(&mut self) {
        let all = &mut self.configurations;
        if all.len() < 2 || all.len() > MOST_COMPARED {
            return;
        }
        let covers = |one: &Configuration<W>, other: &Configuration<W>| {
            let (a, b) = (&one.situation, &other.situation);
            let uses_no_more = match self.pending.counting {
                Counting::Fewest => one.uses <= other.uses,
                _ => self.pending.uses_no_more(a.used, b.used),
            };
            a.value == b.value && a.may.includes(&b.may) && b.must.includes(&a.must) && uses_no_more
        };
        let mut kept: Vec<Configuration<W>> = Vec::with_capacity(all.len());
        for candidate in all.drain(..) {
            if kept.iter().any(|one| covers(one, &candidate)) {
                continue;
            }
            kept.retain(|one| !covers(&candidate, one));
            kept.push(candidate);
        }
        self.configurations = kept;
    }
}

/// Whether a read can return its result when the register has this value.
fn is_explained(effect: Effect, value: u32) -> bool {
    match effect {
        Effect::Read(read) => read == value,
        Effect::Differs(other) => other != value,
        _ => true,
    }
}
