//! An engine for registers in which a few values are written several times. The engine guesses which write
//! each read has seen.
//!
//! If several operations write one value, each of them gets a new value of its own. For an operation that
//! needs the old value, the engine guesses which of the new values to use. The first guess is the write that
//! is nearest in time, as if all operations took effect in the middle between call and return. Then every
//! value is written once, and [sorting](super::distinct_values) decides. An order that is found in this way
//! also explains the original history, because a read still returns the value of the last write when
//! different new values become equal again. A violation may be due to a wrong guess. Then the engine switches
//! one of the suspected operations to the second nearest write, and tries again, for a limited number of
//! guesses.

use rustc_hash::FxHashMap;

use super::{Effect, Operation, Register, distinct_values};
use crate::common::budget::Budget;
use crate::common::outcome::Outcome;

/// Maximum number of guesses for one register. Each guess sorts all operations, so after so many, a search is the
/// better choice.
const MOST_GUESSES: usize = 400;

/// Maximum number of times that the guess for one operation is changed. A read has hardly ever seen a write that is
/// further away.
const MOST_CHANGES: usize = 3;

/// Returns an order if one of the guesses leads to one. Otherwise returns `None`, and another engine has to
/// decide.
pub(crate) fn decide(register: &Register, budget: &Budget<'_>) -> Option<Outcome> {
    if !register.additions.is_empty() {
        return None;
    }
    budget.check_before(0..register.operations.len()).ok()?;
    let (mut register, failed) = register.without_failed();
    register.drop_needless();
    let mut guess = Guess::new(&register)?;
    for _ in 0..MOST_GUESSES {
        budget.check_limits().ok()?;
        match distinct_values::order(&guess.register())? {
            // The order lists operations and not values, so it also holds for the original values.
            Ok(order) => {
                let order = distinct_values::with_failed(&register, order, &failed)?;
                return Some(Outcome::Linearizable(order));
            }
            Err(suspects) => guess.change(&suspects)?,
        }
    }
    None
}

/// An operation that needs a value which is written several times.
struct Reader {
    operation: u32,
    /// The two writes that are nearest in time, given by the new values that replace the needed value there.
    /// Both are equal if only one operation writes the needed value.
    nearest: [u32; 2],
    /// How much closer in time the nearest write is than the second nearest.
    margin: u64,
    /// How often the guess was switched between the two nearest writes.
    changes: usize,
}

/// An assumption about the write that each read has seen.
struct Guess<'a> {
    register: &'a Register,
    /// For each value that is written several times, its writes, sorted by time. Each write is a pair of its
    /// time and the new value that replaces the old one, so that no value is written twice.
    writes: FxHashMap<u32, Vec<(u64, u32)>>,
    /// For each operation that writes a value which others write too, the new value that it is assumed to
    /// write instead.
    written: FxHashMap<u32, u32>,
    readers: Vec<Reader>,
    /// All values, old and new, are less than this number.
    values: u32,
}

/// Time at which the operation is assumed to take effect: the middle between call and return, or the call if
/// the operation is pending.
fn middle(operation: &Operation) -> u64 {
    if operation.is_pending() { operation.call } else { operation.call.midpoint(operation.end) }
}

impl<'a> Guess<'a> {
    /// Makes the first guess: each operation has seen the nearest write of its value. Returns `None` if more
    /// operations need an ambiguous value than a unique one, because then there is too much to guess.
    fn new(register: &'a Register) -> Option<Guess<'a>> {
        let Register { operations, initial, values, .. } = register;
        let mut writers = vec![0_u32; *values as usize];
        writers[*initial as usize] = 1;
        for value in operations.iter().filter_map(|operation| operation.effect.written()) {
            writers[value as usize] += 1;
        }
        let mut guess = Guess {
            register,
            writes: FxHashMap::default(),
            written: FxHashMap::default(),
            readers: Vec::new(),
            values: *values,
        };
        if writers[*initial as usize] > 1 {
            guess.writes.insert(*initial, vec![(0, *initial)]);
        }
        let mut clear = 0;
        for (operation, index) in operations.iter().zip(0..) {
            if let Some(value) = operation.effect.written().filter(|&v| writers[v as usize] > 1) {
                guess.writes.entry(value).or_default().push((middle(operation), guess.values));
                guess.written.insert(index, guess.values);
                guess.values += 1;
            }
            match operation.effect.needed() {
                Some(value) if writers[value as usize] > 1 => {
                    let (nearest, margin) = ([0, 0], 0);
                    guess.readers.push(Reader { operation: index, nearest, margin, changes: 0 });
                }
                needed => clear += usize::from(needed.is_some()),
            }
        }
        if guess.readers.len() > clear {
            return None;
        }
        guess.writes.values_mut().for_each(|writes| writes.sort_unstable());
        for reader in &mut guess.readers {
            let operation = &operations[reader.operation as usize];
            let writes = &guess.writes[&operation.effect.needed()?];
            (reader.nearest, reader.margin) = nearest(writes, middle(operation));
        }
        Some(guess)
    }

    /// Returns the register in which every write has its own value, and every read the value of the guessed
    /// write.
    fn register(&self) -> Register {
        let mut operations = self.register.operations.clone();
        for (&operation, &own) in &self.written {
            let effect = &mut operations[operation as usize].effect;
            *effect = match *effect {
                Effect::Cas(from, _) => Effect::Cas(from, own),
                _ => Effect::Write(own),
            };
        }
        for reader in &self.readers {
            let effect = &mut operations[reader.operation as usize].effect;
            let seen = reader.nearest[reader.changes % 2];
            *effect = if let Effect::Cas(_, to) = *effect {
                Effect::Cas(seen, to)
            } else {
                Effect::Read(seen)
            };
        }
        let (initial, values) = (self.register.initial, self.values);
        Register { operations, initial, values, additions: Vec::new() }
    }

    /// Changes the guess for one of the operations `suspects`, which contradict each other under the present
    /// guess: switches to the other one of its two nearest writes. Returns `None` if no guess for them may be
    /// changed any more.
    fn change(&mut self, suspects: &[u32]) -> Option<()> {
        let operations = &self.register.operations;
        let is_suspected = |reader: &&mut Reader| {
            reader.changes < MOST_CHANGES
                && suspects.contains(&operations[reader.operation as usize].place)
        };
        let suspected = self.readers.iter_mut().filter(is_suspected);
        suspected.min_by_key(|reader| (reader.changes, reader.margin))?.changes += 1;
        Some(())
    }
}

/// Finds the two writes that are nearest to a time, and how much nearer the first one is. Returns the first
/// write twice if there is no other.
fn nearest(writes: &[(u64, u32)], at: u64) -> ([u32; 2], u64) {
    let next = writes.partition_point(|&(write, _)| write <= at);
    let around = &writes[next.saturating_sub(2)..writes.len().min(next + 2)];
    let mut around: Vec<(u64, u32)> =
        around.iter().map(|&(write, value)| (write.abs_diff(at), value)).collect();
    around.sort_unstable();
    let (first, second) = (around[0], around.get(1).copied().unwrap_or(around[0]));
    ([first.1, second.1], second.0 - first.0)
}
