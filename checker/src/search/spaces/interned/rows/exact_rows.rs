//! Assigns a unique number to each row, so that an exact search never confuses two states.
//!
//! Each row is cut into two halves, and each distinct half is stored once, because many states share one. The
//! number of a row consists of the 32-bit numbers of its halves.

use std::hash::BuildHasher;
use std::sync::{Mutex, PoisonError};

use rustc_hash::{FxBuildHasher, FxHashMap};

use crate::search::spaces::interned::machines::actor_system_interface::Number;

/// Number of hash tables among which the halves of rows are distributed. Each table has its own lock, so threads rarely
/// wait for each other.
const SHARDS: usize = 64;

/// Table that gives a unique number to each distinct half of a row. Many rows share a half, so this takes
/// less memory than a table of whole rows.
struct Halves(Vec<Mutex<FxHashMap<Box<[Number]>, u32>>>);

impl Default for Halves {
    fn default() -> Self {
        Halves((0..SHARDS).map(|_| Mutex::default()).collect())
    }
}

impl Halves {
    fn number(&self, half: &[Number]) -> u32 {
        let shard = (FxBuildHasher.hash_one(half) >> 32) as usize % SHARDS;
        let mut numbers = self.0[shard].lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(number) = numbers.get(half) {
            return *number;
        }
        assert!(
            numbers.len() < u32::MAX as usize / SHARDS,
            "the model has more distinct states than an exact search supports"
        );
        // Adds the index of the shard to the number, so that halves in different shards have different
        // numbers.
        let number = (numbers.len() * SHARDS + shard) as u32;
        numbers.insert(half.into(), number);
        number
    }
}

/// Table that gives a unique number to each row, so that different rows are never confused.
#[derive(Default)]
pub(crate) struct ExactRows {
    first: Halves,
    second: Halves,
}

impl ExactRows {
    /// Returns the unique number of a row, and assigns one if the row is new.
    pub(crate) fn number(&self, row: &[Number]) -> u64 {
        let (first, second) = row.split_at(row.len() / 2);
        u64::from(self.first.number(first)) << 32 | u64::from(self.second.number(second))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_distinct_row_gets_its_own_number() {
        let rows = ExactRows::default();
        let others = [[1, 2, 5], [1, 2, 7], [2, 2, 5], [1, 5, 2]];
        let mut numbers: Vec<u64> = others.iter().map(|row| rows.number(row)).collect();
        assert_eq!(numbers[0], rows.number(&others[0]));
        numbers.sort_unstable();
        numbers.dedup();
        assert_eq!(numbers.len(), others.len());
    }
}
