//! Finds conditions on the order of the operations of registers, which follow from the values that were read.
//! A condition says that one operation must come before another in every sequentially consistent order.
//!
//! If a value is written only once for its key, a read that returned this value must come after this write.
//! The operations of a session must keep their order, too. From these first conditions, two rules derive
//! further ones, until nothing changes. Let r be a read that returned the value of the write w, and let v be
//! another write to the same key:
//!
//! - If v comes before r, then v comes before w. Otherwise v would have replaced the value of w before r read
//!   it.
//! - If w comes before v, then r comes before v. Otherwise v would have replaced the value, too.
//!
//! Every order must keep all these conditions. If they have a cycle, there is no order. If they have none,
//! there may still be no order, because the problem is NP-complete (Gibbons and Korach 1997). Then a search
//! has to decide, but the conditions leave it few choices.
//!
//! Only operations that *must* have happened are considered. An operation that returned must have happened. A
//! pending operation must have happened if such an operation returned its value, and no other operation
//! writes this value. Any other pending operation may never have happened, and nothing follows from it.

use rustc_hash::FxHashMap;

use crate::common::budget::{Budget, Reason};
use crate::common::object::Access;

/// Stands for no operation. As the source of a read, it stands for the initial value.
pub(super) const NONE: u32 = u32::MAX;

/// An operation of the history for which the search looks for a place in the order. Pending operations may be
/// left out of the order.
#[derive(Clone, Copy, Debug)]
pub(super) struct Act {
    pub(super) place: u32,
    /// Number of the key, from 0.
    pub(super) key: u32,
    pub(super) chain: u32,
    /// The operation as an operation of a register, or `None` if some operation on its key has no such form.
    pub(super) access: Option<Access>,
    pub(super) is_pending: bool,
    pub(super) is_read: bool,
    pub end: u64,
}

/// Maximum number of entries in the table `Facts::past`, which has one for each pair of an operation and a
/// chain. A chain is a list of operations that one session called one after the other. If a history needs a
/// larger table, no conditions are computed, because the table would take too much memory.
const LARGEST_TABLE: usize = 1 << 27;

/// Number of operations between two checks of the limits. Beside so many, reading the clock costs nothing.
const OPERATIONS_BETWEEN_CHECKS: usize = 1024;

/// Stands for an unknown source: the operation returned no value, or its value may come from several writes.
const UNKNOWN: u32 = NONE - 1;

/// The conditions that follow from the results of the operations.
pub(super) enum Found {
    /// Pairs of operations: the first must come before the second, because of the values that were read. The
    /// order in which a session called its operations is not listed.
    Conditions(Vec<(u32, u32)>),
    /// Operations that contradict each other: a cycle of conditions, or reads of a value that was never
    /// written.
    Cycle(Vec<u32>),
    /// No conditions could be computed: some operations are not those of a register, or the history is too
    /// large.
    Nothing,
}

/// Computes conditions on the order: which operation must come before which other one. Applies `read_rule` and
/// `write_rule` until they add no new condition.
pub(super) fn saturate(
    acts: &[Act],
    chains: &[Vec<u32>],
    initial: &[u32],
    waits_for: &[(u32, u32)],
    budget: &Budget<'_>,
) -> Result<Found, Reason> {
    if acts.len().saturating_mul(chains.len()) > LARGEST_TABLE {
        return Ok(Found::Nothing);
    }
    if acts.iter().any(|act| act.access.is_none()) {
        return Ok(Found::Nothing);
    }
    let mut facts = match Facts::new(acts, chains, initial, waits_for, budget)? {
        Ok(facts) => facts,
        Err(cycle) => return Ok(Found::Cycle(cycle)),
    };
    loop {
        budget.check_limits()?;
        if let Err(cycle) = facts.fill(budget)? {
            return Ok(Found::Cycle(cycle));
        }
        let known = facts.conditions.len();
        if let Err(cycle) = facts.apply(budget)? {
            return Ok(Found::Cycle(cycle));
        }
        if facts.conditions.len() == known {
            return Ok(Found::Conditions(facts.conditions));
        }
    }
}

/// Everything that is known so far about the order of the operations. A *chain* is a list of operations that
/// keep their order because one session called them one after the other.
struct Facts<'a> {
    acts: &'a [Act],
    chains: &'a [Vec<u32>],
    /// For each operation, its index in the list of `chains` that contains it.
    place: Vec<u32>,
    /// The operations that must have happened.
    happened: Vec<u32>,
    /// For each read, the write whose value it returned, [`NONE`] for the initial value, or [`UNKNOWN`].
    source: Vec<u32>,
    /// For each write, the operations that returned its value. Only the last one in each of `chains` is
    /// listed, because the others come before it. A write is given by the number of its register's key and
    /// its own index; [`NONE`] as the index stands for the initial value.
    readers: FxHashMap<(u32, u32), Vec<u32>>,
    /// For each key, the operations that write to it, as one list for each of `chains`.
    writes: FxHashMap<u32, Vec<Vec<u32>>>,
    conditions: Vec<(u32, u32)>,
    /// For each operation, the operations that must come after it.
    after: Vec<Vec<u32>>,
    /// A table with a row for each operation and a column for each of `chains`: how many operations of the
    /// chain must come before the operation. In its own chain, the operation itself is counted, too.
    past: Vec<u32>,
}

/// Operations that contradict each other, because each must come before another one in the list.
type Cycle = Vec<u32>;

impl<'a> Facts<'a> {
    /// Finds the first conditions: every read comes after the write whose value it returned. If a value was
    /// returned but never written, returns the operations that show this as an error.
    fn new(
        acts: &'a [Act],
        chains: &'a [Vec<u32>],
        initial: &[u32],
        waits_for: &[(u32, u32)],
        budget: &Budget<'_>,
    ) -> Result<Result<Self, Cycle>, Reason> {
        let mut place = vec![0; acts.len()];
        for chain in chains {
            chain.iter().zip(0..).for_each(|(&act, index)| place[act as usize] = index);
        }
        let mut facts = Facts {
            acts,
            chains,
            place,
            happened: Vec::new(),
            source: vec![UNKNOWN; acts.len()],
            readers: FxHashMap::default(),
            writes: FxHashMap::default(),
            conditions: Vec::new(),
            after: vec![Vec::new(); acts.len()],
            past: Vec::new(),
        };
        if let Err(cycle) = facts.find_sources(initial) {
            return Ok(Err(cycle));
        }
        facts.list(budget)?;
        for (index, &(one, other)) in waits_for.iter().enumerate() {
            budget.check_at(index)?;
            facts.after[one as usize].push(other);
        }
        for reader in facts.happened.clone() {
            if facts.is_reader(reader) && facts.source[reader as usize] != NONE {
                facts.demand(facts.source[reader as usize], reader);
            }
        }
        Ok(Ok(facts))
    }

    /// Finds the operations that must have happened, and the writes whose values they returned. If a value
    /// was returned but never written, returns the operations that show this as an error.
    fn find_sources(&mut self, initial: &[u32]) -> Result<(), Cycle> {
        // For each key and value, one operation that writes it, and whether the value may also come from
        // another write or from the initial value.
        let mut writer: FxHashMap<(u32, u32), (u32, bool)> = FxHashMap::default();
        for (act, index) in self.acts.iter().zip(0..) {
            if let Some(value) = act.access.and_then(Access::written) {
                let known = writer
                    .entry((act.key, value))
                    .or_insert((index, value == initial[act.key as usize]));
                known.1 |= known.0 != index;
            }
        }
        // For each pending operation, the operation that returned its value and so proves that it happened.
        let mut because = vec![NONE; self.acts.len()];
        let all = 0..self.acts.len() as u32;
        self.happened = all.filter(|&act| !self.acts[act as usize].is_pending).collect();
        let mut next = 0;
        while let Some(&reader) = self.happened.get(next) {
            next += 1;
            let act = &self.acts[reader as usize];
            let Some(value) = act.access.and_then(Access::needed) else { continue };
            match writer.get(&(act.key, value)) {
                Some((_, true)) => {}
                Some(&(by, false)) => {
                    self.source[reader as usize] = by;
                    if self.acts[by as usize].is_pending && because[by as usize] == NONE {
                        because[by as usize] = reader;
                        self.happened.push(by);
                    }
                }
                None if value == initial[act.key as usize] => self.source[reader as usize] = NONE,
                None => {
                    let reason = |&act: &u32| Some(because[act as usize]).filter(|&r| r != NONE);
                    return Err(std::iter::successors(Some(reader), reason).collect());
                }
            }
        }
        Ok(())
    }

    /// Whether the operation returned a value, and it is known where this value came from.
    fn is_reader(&self, act: u32) -> bool {
        self.source[act as usize] != UNKNOWN
    }

    /// Fills `readers` and `writes` with the operations that must have happened.
    fn list(&mut self, budget: &Budget<'_>) -> Result<(), Reason> {
        let mut happened = vec![false; self.acts.len()];
        self.happened.iter().for_each(|&act| happened[act as usize] = true);
        for chain in self.chains {
            let mut last: FxHashMap<(u32, u32), u32> = FxHashMap::default();
            let mut writes: FxHashMap<u32, Vec<u32>> = FxHashMap::default();
            for &act in chain.iter().filter(|&&act| happened[act as usize]) {
                budget.check_at(act as usize)?;
                let key = self.acts[act as usize].key;
                if self.is_reader(act) {
                    last.insert((key, self.source[act as usize]), act);
                }
                if self.acts[act as usize].access.and_then(Access::written).is_some() {
                    writes.entry(key).or_default().push(act);
                }
            }
            for (source, reader) in last {
                self.readers.entry(source).or_default().push(reader);
            }
            for (key, list) in writes {
                self.writes.entry(key).or_default().push(list);
            }
        }
        Ok(())
    }

    fn demand(&mut self, one: u32, other: u32) {
        self.after[one as usize].push(other);
        self.conditions.push((one, other));
    }

    fn next_in_chain(&self, act: u32) -> Option<u32> {
        let chain = self.acts[act as usize].chain as usize;
        self.chains[chain].get(self.place[act as usize] as usize + 1).copied()
    }

    /// Computes the table `past` anew. If the conditions have a cycle, returns the cycle as an error.
    fn fill(&mut self, budget: &Budget<'_>) -> Result<Result<(), Cycle>, Reason> {
        let (count, width) = (self.acts.len(), self.chains.len());
        let mut missing = vec![0_u32; count];
        for act in 0..count as u32 {
            let next = self.next_in_chain(act);
            self.after[act as usize].iter().chain(&next).for_each(|&o| missing[o as usize] += 1);
        }
        budget.reserve((count * width - self.past.len()) * size_of::<u32>())?;
        self.past.clear();
        self.past.resize(count * width, 0);
        let mut ready: Vec<u32> =
            (0..count as u32).filter(|&act| missing[act as usize] == 0).collect();
        let mut done = 0;
        while let Some(act) = ready.pop() {
            done += 1;
            if done % OPERATIONS_BETWEEN_CHECKS == 0 {
                budget.check_limits()?;
            }
            let start = act as usize * width;
            self.past[start + self.acts[act as usize].chain as usize] =
                self.place[act as usize] + 1;
            let next = self.next_in_chain(act);
            for edge in 0..self.after[act as usize].len() + usize::from(next.is_some()) {
                let other = self.after[act as usize].get(edge).copied().or(next);
                let Some(other) = other else { continue };
                for chain in 0..width {
                    let known = self.past[start + chain];
                    let of_other = &mut self.past[other as usize * width + chain];
                    *of_other = known.max(*of_other);
                }
                missing[other as usize] -= 1;
                if missing[other as usize] == 0 {
                    ready.push(other);
                }
            }
        }
        Ok(if done == count { Ok(()) } else { Err(self.find_cycle(&missing)) })
    }

    /// Finds a cycle among the operations that could not be ordered. For each operation, `missing` has the
    /// number of operations that must come before it and could not be ordered either.
    fn find_cycle(&self, missing: &[u32]) -> Cycle {
        let waits = |act: u32| missing[act as usize] > 0;
        let mut before = vec![NONE; missing.len()];
        for act in (0..missing.len() as u32).filter(|&act| waits(act)) {
            let next = self.next_in_chain(act);
            self.after[act as usize].iter().chain(&next).for_each(|&o| before[o as usize] = act);
        }
        let Some(mut act) = (0..missing.len() as u32).find(|&act| waits(act)) else {
            return Vec::new();
        };
        let mut seen = vec![false; missing.len()];
        while !std::mem::replace(&mut seen[act as usize], true) {
            act = before[act as usize];
        }
        let start = act;
        let mut cycle = vec![start];
        while before[act as usize] != start {
            act = before[act as usize];
            cycle.push(act);
        }
        cycle
    }

    /// Whether `one` must come before `other` according to the known conditions, or is the same operation.
    fn comes_before(&self, one: u32, other: u32) -> bool {
        let chain = self.acts[one as usize].chain as usize;
        self.past[other as usize * self.chains.len() + chain] > self.place[one as usize]
    }

    /// Applies `read_rule` and `write_rule` once to every operation, and adds the conditions that follow.
    fn apply(&mut self, budget: &Budget<'_>) -> Result<Result<(), Cycle>, Reason> {
        let mut found = Vec::new();
        for (index, &act) in self.happened.iter().enumerate() {
            if index % OPERATIONS_BETWEEN_CHECKS == 0 {
                budget.check_limits()?;
            }
            let key = self.acts[act as usize].key;
            for writes in self.writes.get(&key).into_iter().flatten() {
                let before = writes.partition_point(|&w| self.comes_before(w, act) && w != act);
                if self.is_reader(act)
                    && let Err(cycle) = self.read_rule(act, &writes[..before], &mut found)
                {
                    return Ok(Err(cycle));
                }
                if self.acts[act as usize].access.and_then(Access::written).is_some()
                    && let Some(&last) = writes[..before].last()
                {
                    self.write_rule(act, (key, last), &mut found);
                }
            }
            // Applies `write_rule` to the initial value, too: reads of the initial value come before every
            // write to the key.
            if self.acts[act as usize].access.and_then(Access::written).is_some() {
                self.write_rule(act, (key, NONE), &mut found);
            }
        }
        found.sort_unstable();
        found.dedup();
        found.into_iter().for_each(|(one, other)| self.demand(one, other));
        Ok(Ok(()))
    }

    /// Applies the first rule of this module: writes that come before a read also come before the write whose
    /// value the read returned. `before` has the writes of one chain that come before the read. Adds a
    /// condition only for the last of them to `found`, because the others come before this one. Returns an
    /// error if the read returned the initial value, because then no write can come before the read.
    fn read_rule(
        &self,
        read: u32,
        before: &[u32],
        found: &mut Vec<(u32, u32)>,
    ) -> Result<(), Cycle> {
        let source = self.source[read as usize];
        match before.last() {
            Some(&last) if source == NONE => Err(vec![last, read]),
            Some(&last) if last != source && !self.comes_before(last, source) => {
                found.push((last, source));
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Applies the second rule of this module: the reads of an overwritten value come before the write that
    /// overwrites it. `source` identifies the overwritten value by a key of `readers`. Adds the conditions to
    /// `found`.
    fn write_rule(&self, write: u32, source: (u32, u32), found: &mut Vec<(u32, u32)>) {
        for &reader in self.readers.get(&source).into_iter().flatten() {
            if reader != write && !self.comes_before(reader, write) {
                found.push((reader, write));
            }
        }
    }
}
