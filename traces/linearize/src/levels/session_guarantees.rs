//! Decides the session guarantees of registers: whether there is an *arbitration*, an order of all writes
//! that explains the reads (see [`super`]).
//!
//! The search assigns to every read the write whose value it returned; the initial value counts as a write
//! before all others of its key. A read sees at least this write, and all writes that the guarantee demands.
//! Because a read returns the last write that it sees of its key, all others that it sees of this key must
//! come before the returned write in the arbitration. Seeing more writes than necessary would only add such
//! conditions, so the search assumes that a read sees no others. Each guarantee therefore becomes a set of
//! conditions of the form "this write comes before that one":
//!
//! - Read your writes: the earlier writes of the session to this key come before the write that the read
//!   returned.
//! - Monotonic reads: the writes that earlier reads of the session returned for this key come before the
//!   write that the read returned.
//! - Monotonic writes: each write of a session comes before the next one. A read that sees a write also has
//!   to see the earlier writes of the same session. These already come before the write, so that no further
//!   conditions are necessary.
//! - Writes follow reads: the writes that earlier reads of a session returned come before the session's next
//!   write. A read that sees this next write also has to see the returned writes. These already come before
//!   it, so that no further conditions are necessary.
//!
//! The history keeps the guarantee exactly if the conditions of some assignment have no cycle: then any total
//! order of the writes that keeps the conditions is an arbitration. If every value is written once, there is
//! only one assignment. Otherwise a search tries the possible assignments, and backtracks if there is a
//! cycle. A pending write took effect if a read returned its value. If this write is a compare-and-set, it
//! has also read a value, and the search assigns a write to it as well.

use rustc_hash::FxHashMap;

use super::split_into_sessions::sessions;
use super::topological_order::Order;
use super::{Level, LevelVerdict};
use crate::common::budget::{Budget, Reason, STEPS_BETWEEN_CHECKS};
use crate::common::history::Entry;
use crate::common::object::Access;
use crate::common::sorting::sort_by_time;
use crate::common::untyped_object::Untyped;
use crate::preparation::equal_times::Sequences;
use crate::preparation::independent_parts::is_by_key;

/// Stands for no operation.
const NONE: u32 = u32::MAX;

/// Whether all operations are operations of registers.
pub(super) fn is_defined(object: &dyn Untyped, history: &[Entry<u32>]) -> bool {
    let is_access = |entry: &Entry<u32>| object.access(entry.operation).is_some();
    object.initial_value().is_some() && history.iter().all(is_access)
}

pub(super) fn check(
    level: Level,
    object: &dyn Untyped,
    history: &[Entry<u32>],
    processes: &[u32],
    budget: &Budget<'_>,
) -> LevelVerdict {
    let Some(initial) = object.initial_value().filter(|_| is_defined(object, history)) else {
        return LevelVerdict::Undefined;
    };
    Facts::new(object, history, processes, initial, budget)
        .and_then(|facts| Ok(Search::new(level, &facts, budget)?.run(budget)))
        .unwrap_or_else(LevelVerdict::Unknown)
}

/// An operation of a register.
struct Operation {
    place: u32,
    key: u32,
    access: Access,
    call: u64,
    end: u64,
    turn: (u64, u64),
    is_pending: bool,
    session: u32,
    /// The last earlier read of any key by the same session, or [`NONE`].
    read_before: u32,
    /// The last earlier read of the same key by the same session, or [`NONE`].
    own_read_before: u32,
    /// The last earlier write to any key by the same session, or [`NONE`].
    write_before: u32,
    /// The last earlier write to the same key by the same session, or [`NONE`].
    own_write_before: u32,
}

/// The operations in the order of their calls, and the writes that a read can return.
struct Facts {
    operations: Vec<Operation>,
    keys: u32,
    initial: u32,
    /// For each key and value, the operations that write this value.
    writers: FxHashMap<(u32, u32), Vec<u32>>,
    /// For each key, all operations that write to it.
    all_writers: FxHashMap<u32, Vec<u32>>,
}

impl Facts {
    fn new(
        object: &dyn Untyped,
        history: &[Entry<u32>],
        processes: &[u32],
        initial: u32,
        budget: &Budget<'_>,
    ) -> Result<Facts, Reason> {
        budget.check_before(0..history.len())?;
        let mut keys = FxHashMap::default();
        let mut used = Vec::new();
        let mut accesses = Vec::with_capacity(history.len());
        let is_by_key = is_by_key(object, history);
        for (place, entry) in history.iter().enumerate() {
            let access = match object.access(entry.operation).unwrap_or(Access::Nothing) {
                Access::Cas(from, to) if from == to => Access::Read(from),
                access => access,
            };
            accesses.push(access);
            let is_seen = !(access.is_read_only() && entry.is_pending());
            if access != Access::Nothing && is_seen {
                used.push(place as u32);
            }
        }
        let mut operations = Vec::with_capacity(used.len());
        let sequences = Sequences::new(history, processes);
        budget.check_before(0..history.len())?;
        let sessions = sessions(history, processes, &sequences, &used);
        for (number, session) in sessions.into_iter().enumerate() {
            for place in session {
                budget.check_at(operations.len())?;
                let entry = &history[place as usize];
                let key = object.key(entry.operation).filter(|_| is_by_key);
                let next = keys.len() as u32;
                operations.push(Operation {
                    place,
                    key: *keys.entry(key).or_insert(next),
                    access: accesses[place as usize],
                    call: entry.call,
                    end: entry.end,
                    turn: entry.turn(),
                    is_pending: entry.is_pending(),
                    session: number as u32,
                    read_before: NONE,
                    own_read_before: NONE,
                    write_before: NONE,
                    own_write_before: NONE,
                });
            }
        }
        sort_by_time(&mut operations, |one| (one.call, (one.turn, one.place)));
        let mut facts = Facts {
            operations,
            keys: keys.len() as u32,
            initial,
            writers: FxHashMap::default(),
            all_writers: FxHashMap::default(),
        };
        facts.look_back(budget)?;
        Ok(facts)
    }

    /// For each operation, finds the last earlier reads and writes of its session. Fills `writers` and
    /// `all_writers`.
    fn look_back(&mut self, budget: &Budget<'_>) -> Result<(), Reason> {
        let mut reads: FxHashMap<(u32, u32), u32> = FxHashMap::default();
        let mut writes: FxHashMap<(u32, u32), u32> = FxHashMap::default();
        for index in 0..self.operations.len() as u32 {
            budget.check_at(index as usize)?;
            let operation = &mut self.operations[index as usize];
            let Operation { session, key, access, is_pending, .. } = *operation;
            let of = |last: &FxHashMap<(u32, u32), u32>, key| {
                last.get(&(session, key)).copied().unwrap_or(NONE)
            };
            operation.read_before = of(&reads, NONE);
            operation.own_read_before = of(&reads, key);
            operation.write_before = of(&writes, NONE);
            operation.own_write_before = of(&writes, key);
            if let Some(value) = access.written() {
                self.writers.entry((key, value)).or_default().push(index);
                self.all_writers.entry(key).or_default().push(index);
            }
            if is_pending {
                continue;
            }
            if reads_something(access) {
                reads.insert((session, NONE), index);
                reads.insert((session, key), index);
            }
            if access.written().is_some() {
                writes.insert((session, NONE), index);
                writes.insert((session, key), index);
            }
        }
        Ok(())
    }

    /// Returns a write whose value a read may have returned. `place` is an index in the list of candidates,
    /// which has the likeliest first: writes that were called before the read returned, the latest first;
    /// then the initial value; then later writes. The inner `None` means that this candidate is impossible,
    /// and the outer `None` that there are no more.
    fn candidate(&self, read: u32, place: usize) -> Option<Option<Source>> {
        let operation = &self.operations[read as usize];
        let (list, is_initial) = match operation.access {
            Access::Differs(value) => (self.all_writers.get(&operation.key), value != self.initial),
            access => {
                let value = access.needed().unwrap_or(self.initial);
                (self.writers.get(&(operation.key, value)), value == self.initial)
            }
        };
        let list = list.map_or(&[][..], Vec::as_slice);
        let in_time =
            list.partition_point(|&write| self.operations[write as usize].call <= operation.end);
        if place == in_time {
            return Some(is_initial.then_some(Source::Initial));
        }
        let index = if place < in_time { in_time - 1 - place } else { place - 1 };
        let &write = list.get(index)?;
        let writes = self.operations[write as usize].access.written();
        let is_excluded =
            matches!(operation.access, Access::Differs(value) if writes == Some(value));
        Some((!is_excluded).then_some(Source::Write(write)))
    }
}

fn reads_something(access: Access) -> bool {
    matches!(access, Access::Read(_) | Access::Differs(_) | Access::Cas(..))
}

/// The write whose value a read returned.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    Initial,
    Write(u32),
}

/// A read with its assigned write, and everything needed to undo the assignment.
struct Chosen {
    read: u32,
    /// Index of the assigned write among the candidates for this read; see [`Facts::candidate`].
    place: usize,
    /// Number of entries in [`Search::conditions`] before the write was assigned to the read.
    conditions: usize,
    /// Number of entries in [`Search::reads`] before the write was assigned to the read.
    reads: usize,
    /// The assigned write, if it is a pending compare-and-set that was not assigned to another read before;
    /// otherwise [`NONE`]. Such a compare-and-set took effect, so it has read a value as well and was added
    /// to [`Search::reads`].
    woken: u32,
}

/// A search that assigns to each read the write whose value the read returned. The numbers in `order` stand for
/// writes: one number for the initial value of each key, and two numbers for each operation, which
/// [`Search::write`] and [`Search::all_up_to`] explain.
struct Search<'a> {
    level: Level,
    facts: &'a Facts,
    order: Order,
    conditions: Vec<(u32, u32)>,
    /// For each operation, the write that is assigned to it as the source of its result, if any.
    sources: Vec<Option<Source>>,
    /// The reads for which the search has to find the write whose value they returned, in the order in which it
    /// tries them.
    reads: Vec<u32>,
    /// For each operation, whether it is in `reads`.
    is_awake: Vec<bool>,
    chosen: Vec<Chosen>,
    /// The operations of the first contradiction that was found, to explain a violation.
    evidence: Option<Vec<u32>>,
}

impl<'a> Search<'a> {
    fn new(level: Level, facts: &'a Facts, budget: &Budget<'_>) -> Result<Self, Reason> {
        let count = facts.operations.len();
        let mut search = Search {
            level,
            facts,
            order: Order::new(facts.keys as usize + 2 * count),
            conditions: Vec::new(),
            sources: vec![None; count],
            reads: Vec::new(),
            is_awake: vec![false; count],
            chosen: Vec::new(),
            evidence: None,
        };
        for (index, operation) in facts.operations.iter().enumerate() {
            if reads_something(operation.access) && !operation.is_pending {
                search.reads.push(index as u32);
                search.is_awake[index] = true;
            }
            budget.check_at(index)?;
            search.begin(index as u32);
        }
        Ok(search)
    }

    /// Returns the number that stands for a write in `order`.
    fn write(&self, operation: u32) -> u32 {
        self.facts.keys + 2 * operation + 1
    }

    /// Returns the number that stands for a set of writes in `order`. For *read your writes*, these are all
    /// writes of the session to this key up to this operation. For *writes follow reads*, these are all
    /// writes that the session's reads up to this operation returned. Everything that comes after this number
    /// comes after the whole set.
    fn all_up_to(&self, operation: u32) -> u32 {
        self.facts.keys + 2 * operation
    }

    fn source(&self, read: u32, source: Source) -> u32 {
        match source {
            Source::Initial => self.facts.operations[read as usize].key,
            Source::Write(write) => self.write(write),
        }
    }

    /// Adds the conditions on an operation that hold whichever write each read returned. These conditions have
    /// no cycle, because each of them puts an earlier call before a later one.
    fn begin(&mut self, index: u32) {
        let facts = self.facts;
        let operation = &facts.operations[index as usize];
        let writes = operation.access.written().is_some();
        let reads = reads_something(operation.access);
        let (own, up_to) = (self.write(index), self.all_up_to(index));
        if writes {
            self.demand(operation.key, own);
        }
        match self.level {
            Level::ReadYourWrites if writes && !operation.is_pending => {
                if operation.own_write_before != NONE {
                    self.demand(self.all_up_to(operation.own_write_before), up_to);
                }
                self.demand(own, up_to);
            }
            Level::MonotonicWrites if writes && operation.write_before != NONE => {
                self.demand(self.write(operation.write_before), own);
            }
            Level::WritesFollowReads => {
                if operation.read_before != NONE && (reads || writes) {
                    let before = self.all_up_to(operation.read_before);
                    self.demand(before, if reads { up_to } else { own });
                }
                if reads && writes {
                    self.demand(up_to, own);
                }
            }
            _ => {}
        }
    }

    fn demand(&mut self, one: u32, other: u32) {
        let added = self.order.add(one, other);
        debug_assert!(added.is_ok());
    }

    fn run(mut self, budget: &Budget<'_>) -> LevelVerdict {
        let mut steps = 0;
        let mut place = 0;
        while self.chosen.len() < self.reads.len() {
            steps += 1;
            if steps % STEPS_BETWEEN_CHECKS == 1
                && let Err(reason) = budget.spend(STEPS_BETWEEN_CHECKS)
            {
                return LevelVerdict::Unknown(reason);
            }
            let read = self.reads[self.chosen.len()];
            match self.facts.candidate(read, place) {
                Some(None) => place += 1,
                Some(Some(source)) => {
                    if self.choose(read, source, place) {
                        place = 0;
                    } else {
                        place += 1;
                    }
                }
                None => {
                    let own = self.facts.operations[read as usize].place;
                    self.evidence.get_or_insert_with(|| vec![own]);
                    match self.take_back() {
                        Some(next) => place = next,
                        None => return LevelVerdict::No(self.refused()),
                    }
                }
            }
        }
        LevelVerdict::Yes(None)
    }

    /// Returns operations that show why there is a violation. Returns an empty list if some read can have
    /// returned the values of several writes, because then the only proof is that the search has tried all of
    /// them.
    fn refused(mut self) -> Vec<u32> {
        let candidates = |read: u32| {
            let candidate = |place: usize| self.facts.candidate(read, place);
            (0..).map_while(candidate).flatten().take(2).count()
        };
        let has_choice = (0..self.sources.len() as u32).any(|read| {
            reads_something(self.facts.operations[read as usize].access) && candidates(read) > 1
        });
        if has_choice { Vec::new() } else { self.evidence.take().unwrap_or_default() }
    }

    /// Assumes that `read` returned the value of `source`, which is candidate number `place`. Returns `false`,
    /// and changes nothing, if the conditions on the order of the writes then have a cycle.
    fn choose(&mut self, read: u32, source: Source, place: usize) -> bool {
        let before = self.conditions.len();
        let wanted = self.wanted(read, source);
        for (one, other) in wanted {
            if let Err(cycle) = self.order.add(one, other) {
                self.remember(read, &cycle);
                self.forget_conditions(before);
                return false;
            }
            self.conditions.push((one, other));
        }
        let reads = self.reads.len();
        let mut woken = NONE;
        if let Source::Write(write) = source
            && let Access::Cas(..) = self.facts.operations[write as usize].access
            && !std::mem::replace(&mut self.is_awake[write as usize], true)
        {
            self.reads.push(write);
            woken = write;
        }
        self.sources[read as usize] = Some(source);
        self.chosen.push(Chosen { read, place, conditions: before, reads, woken });
        true
    }

    fn forget_conditions(&mut self, count: usize) {
        for (one, other) in self.conditions.drain(count..).rev() {
            self.order.take_back(one, other);
        }
    }

    /// Takes back the last assumption about the write that a read returned. Returns the index of the next write
    /// to try for this read, or `None` if there is no assumption to take back.
    fn take_back(&mut self) -> Option<usize> {
        let Chosen { read, place, conditions, reads, woken } = self.chosen.pop()?;
        self.forget_conditions(conditions);
        self.reads.truncate(reads);
        if woken != NONE {
            self.is_awake[woken as usize] = false;
        }
        self.sources[read as usize] = None;
        Some(place + 1)
    }

    /// Returns the conditions that must hold if `read` returned the value of `source`: pairs of numbers in
    /// `order`, of which the first must come before the second.
    fn wanted(&self, read: u32, source: Source) -> Vec<(u32, u32)> {
        let operations = &self.facts.operations;
        let operation = &operations[read as usize];
        let returned = self.source(read, source);
        let mut wanted = match self.level {
            Level::ReadYourWrites => self.after_own_writes(operation, source, returned),
            Level::MonotonicReads => {
                let before = operation.own_read_before;
                let known = (before != NONE).then(|| self.sources[before as usize]).flatten();
                let seen = known.map(|source| self.source(before, source));
                seen.filter(|&seen| seen != returned).map(|s| (s, returned)).into_iter().collect()
            }
            Level::WritesFollowReads => vec![(returned, self.all_up_to(read))],
            _ => Vec::new(),
        };
        if operation.access.written().is_some() {
            wanted.push((returned, self.write(read)));
        }
        wanted
    }

    /// Returns the conditions for *read your writes*: the write that a read returned comes after the earlier
    /// writes to this key by the session of the read.
    fn after_own_writes(
        &self,
        operation: &Operation,
        source: Source,
        returned: u32,
    ) -> Vec<(u32, u32)> {
        let operations = &self.facts.operations;
        let last = operation.own_write_before;
        let Source::Write(write) = source else {
            let up_to = (last != NONE).then(|| (self.all_up_to(last), returned));
            return up_to.into_iter().collect();
        };
        let mut wanted = Vec::new();
        let mut own = last;
        let is_own = operations[write as usize].session == operation.session
            && !operations[write as usize].is_pending;
        // If the read returned a write of its own session, one condition for all earlier writes of the
        // session would also put the returned write before itself. Therefore, each write between the returned
        // one and the read gets a condition of its own, and only the writes before the returned one share a
        // condition.
        while is_own && own != NONE && own > write {
            wanted.push((self.write(own), returned));
            own = operations[own as usize].own_write_before;
        }
        if is_own && own == write {
            own = operations[own as usize].own_write_before;
        } else {
            // The returned write belongs to another session, or comes later in this session. One condition is
            // then enough for all earlier writes of this session.
            own = last;
            wanted.clear();
        }
        if own != NONE {
            wanted.push((self.all_up_to(own), returned));
        }
        wanted
    }

    /// Stores the operations of the first cycle that is found, as evidence of the violation.
    fn remember(&mut self, read: u32, cycle: &[u32]) {
        if self.evidence.is_some() {
            return;
        }
        let keys = self.facts.keys;
        let numbers = cycle.iter().filter(|&&number| number >= keys);
        let mut places: Vec<u32> = numbers
            .map(|number| (number - keys) / 2)
            .chain([read])
            .map(|operation| self.facts.operations[operation as usize].place)
            .collect();
        places.sort_unstable();
        places.dedup();
        self.evidence = Some(places);
    }
}
