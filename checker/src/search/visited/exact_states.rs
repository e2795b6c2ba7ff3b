//! Set of the states of a search, stored whole so that different states are never confused.

use std::collections::hash_map::Entry;
use std::sync::{Mutex, PoisonError};

use rustc_hash::FxHashMap;

use super::Key;

/// Set of whole states, in which different states never have the same key.
pub(crate) struct ExactStates<S>(Vec<Mutex<Stored<S>>>);

/// States by their keys. A key consists of the low half of the state's fingerprint, and of a number that
/// distinguishes the states with the same low half.
type Stored<S> = FxHashMap<(u64, u64), S>;

/// Number of hash tables that the states are divided into. Each has its own lock, so threads rarely wait for
/// each other.
const SHARDS: usize = 64;

impl<S> Default for ExactStates<S> {
    fn default() -> Self {
        ExactStates((0..SHARDS).map(|_| Mutex::default()).collect())
    }
}

impl<S: Clone + PartialEq> ExactStates<S> {
    /// Returns the key of a state, given the low half of its fingerprint. The key depends on the order of the
    /// calls only if different states have the same low half.
    pub(crate) fn key(&self, state: &S, low: u64) -> Key {
        let shard = &self.0[(low >> 32) as usize % SHARDS];
        let mut stored = shard.lock().unwrap_or_else(PoisonError::into_inner);
        let mut number = 0;
        loop {
            match stored.entry((low, number)) {
                Entry::Occupied(known) if known.get() == state => break,
                Entry::Occupied(_) => number += 1,
                Entry::Vacant(free) => {
                    // Checks that the state equals its own copy. Otherwise the search would take the state
                    // for a new one each time, and would never end.
                    let copy = state.clone();
                    assert!(
                        copy == *state,
                        "a state is not equal to its own clone; correct its `PartialEq` or `Clone`"
                    );
                    free.insert(copy);
                    break;
                }
            }
        }
        Key::from(number) << 64 | Key::from(low)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A state whose `PartialEq` ignores the lowest bit of the number: 0 equals 1, 2 equals 3, and so on. The test
    /// gives all these states the same fingerprint.
    #[derive(Clone, Debug)]
    struct Colliding(u64);

    impl PartialEq for Colliding {
        fn eq(&self, other: &Self) -> bool {
            self.0 / 2 == other.0 / 2
        }
    }

    #[test]
    fn different_states_with_equal_fingerprints_get_different_keys() {
        let states = ExactStates::default();
        let keys: Vec<Key> = (0..100).map(|state| states.key(&Colliding(state), 0)).collect();
        assert!(keys.chunks(2).all(|pair| pair[0] == pair[1]));
        let mut distinct = keys.clone();
        distinct.dedup();
        assert_eq!(distinct.len(), 50);
        assert_eq!(states.key(&Colliding(7), 0), keys[6]);
    }
}
