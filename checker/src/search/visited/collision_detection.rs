//! Detects different states that share a fingerprint.
//!
//! A `Hash` may leave out parts that make states different. For example, stateright's own containers do not
//! hash their number of elements, so an element can move from one container to the next without a change of
//! the hash. Therefore some states are stored whole: the first ones, and a sample of all others. Each is
//! compared with later states that have the same fingerprint. In addition, states are compared with their
//! successors that have the same fingerprint. If two such states differ,
//! [`CollisionSamples::has_merged`] returns true, and the search can begin again without fingerprints.

use std::collections::hash_map::Entry;
use std::hash::Hash;
use std::mem::needs_drop;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

use rustc_hash::FxHashMap;

use crate::fingerprint::{Fingerprint, Quick};

/// Effort for the first states, all of which are stored and compared. Storing a state counts twice its hashed words,
/// and comparing it counts them once. This takes about a millisecond, or three without optimisation. More would make
/// small searches slower than stateright's.
const FIRST_EFFORT: usize = 1 << 16;

/// Number of first states if they are small and own no memory, so that storing and comparing takes almost no time.
const FIRST_FLAT: usize = 1 << 14;

/// Returns the effort of storing a state and of comparing it, for [`FIRST_EFFORT`].
fn efforts<S>(of: &Quick) -> (usize, usize) {
    const FEWEST_WORDS: usize = 4;
    let words = of.words.max(FEWEST_WORDS);
    let is_flat = !needs_drop::<S>() && size_of::<S>() <= 128;
    if is_flat { (FIRST_EFFORT / FIRST_FLAT, 0) } else { (2 * words, words) }
}

/// After the first states, one state in `ONE_OF` is stored. If the `Hash` of a state writes very large numbers, one
/// in `ONE_OF_DOUBTFUL` is stored: such numbers are a sign of stateright's containers, whose `Hash` writes a 64-bit
/// hash of each element, but leaves out the number of elements.
const ONE_OF: u32 = 64;
const ONE_OF_DOUBTFUL: u32 = 16;
/// Number of stored states after which [`ONE_OF`] doubles, again and again. A flaw in a `Hash` that touches a certain
/// share of the states shows in a sample of a certain size, however large the search is.
const THINNED_AFTER: usize = 1 << 10;

/// Number of hash tables that the stored states are divided into. Each has its own lock, so threads rarely
/// wait for each other.
const SHARDS: usize = 64;

/// Whether a state belongs to the sample, after `sampled` states were stored.
#[inline(always)]
fn is_drawn((print, is_doubtful): (Fingerprint, bool), sampled: usize) -> bool {
    let one_of = match is_doubtful {
        true => ONE_OF_DOUBTFUL,
        false => ONE_OF << (sampled / THINNED_AFTER).min(20),
    };
    // Selects the sample by bits of the fingerprint that no hash table uses, so the sample is independent of the
    // tables.
    (print >> 102) as u32 & (one_of - 1) == 0
}

/// Sample of whole states, by their fingerprints and [`Quick::is_doubtful`].
pub(crate) struct CollisionSamples<S> {
    states: Vec<Mutex<FxHashMap<(Fingerprint, bool), S>>>,
    /// Effort for the first states so far; see [`FIRST_EFFORT`].
    effort: AtomicUsize,
    /// Number of states that were stored after the first ones, without the doubtful.
    sampled: AtomicUsize,
    has_merged: AtomicBool,
}

impl<S> Default for CollisionSamples<S> {
    fn default() -> Self {
        CollisionSamples {
            states: (0..SHARDS).map(|_| Mutex::default()).collect(),
            effort: AtomicUsize::new(0),
            sampled: AtomicUsize::new(0),
            has_merged: AtomicBool::new(false),
        }
    }
}

impl<S: Clone + PartialEq + Hash> CollisionSamples<S> {
    /// Whether different states have had the same fingerprint.
    pub(crate) fn has_merged(&self) -> bool {
        self.has_merged.load(Relaxed)
    }

    /// Compares a state with the stored one that has the same fingerprint, or stores the state if there is
    /// none. Does nothing if the fingerprint does not belong to the sample.
    #[inline(always)]
    pub(crate) fn check(&self, state: &S, of: &Quick) {
        if of.is_ambiguous && !self.has_merged() {
            self.has_merged.store(true, Relaxed);
        }
        let is_kept =
            is_drawn((of.print, of.is_doubtful), self.sampled.load(Relaxed)) || self.is_at_first();
        if is_kept && !self.has_merged() {
            self.look_up(state, of);
        }
    }

    #[cold]
    fn look_up(&self, state: &S, of: &Quick) {
        let shard = &self.states[(of.print >> 96) as usize % SHARDS];
        let mut states = shard.lock().unwrap_or_else(PoisonError::into_inner);
        let (storing, comparing) = efforts::<S>(of);
        let is_new = match states.entry((of.print, of.is_doubtful)) {
            Entry::Occupied(known) => {
                self.compare(known.get(), state);
                false
            }
            Entry::Vacant(free) => {
                free.insert(state.clone());
                true
            }
        };
        drop(states);
        // Stops counting the effort after the first states, so that threads only read the counter.
        if self.is_at_first() {
            self.effort.fetch_add(if is_new { storing } else { comparing }, Relaxed);
        } else if is_new && !of.is_doubtful {
            self.count_sampled();
        }
    }

    /// Counts a stored state. If the sample becomes thinner, frees the states that no longer belong to it.
    fn count_sampled(&self) {
        let sampled = self.sampled.fetch_add(1, Relaxed) + 1;
        if sampled.is_multiple_of(THINNED_AFTER) {
            for shard in &self.states {
                let mut states = shard.lock().unwrap_or_else(PoisonError::into_inner);
                states.retain(|of, _| is_drawn(*of, sampled));
            }
        }
    }

    #[inline]
    fn is_at_first(&self) -> bool {
        self.effort.load(Relaxed) < FIRST_EFFORT
    }

    /// Compares two states that have the same fingerprint.
    pub(crate) fn compare(&self, known: &S, state: &S) {
        // Ignores states that contain a NaN: they differ even from themselves, so a difference does not show
        // that two states share a fingerprint.
        #[expect(clippy::eq_op, reason = "a state that contains a NaN differs from itself")]
        if known != state && state == state {
            self.has_merged.store(true, Relaxed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fingerprint::quick_fingerprint;

    #[test]
    fn a_thinned_sample_stays_small_and_keeps_every_state_that_it_still_compares() {
        let samples = CollisionSamples::default();
        let all = || (0..2_000_000u32).map(|state| (state, quick_fingerprint(&state)));
        all().for_each(|(state, of)| samples.check(&state, &of));
        let stored: usize = samples.states.iter().map(|shard| shard.lock().unwrap().len()).sum();
        assert!(stored < 2 * THINNED_AFTER && !samples.has_merged(), "{stored}");

        let sampled = samples.sampled.load(Relaxed);
        let mut compared = 0;
        for (state, of) in all().filter(|(_, of)| is_drawn((of.print, false), sampled)) {
            samples.check(&(state + 1), &of);
            compared += usize::from(samples.has_merged.swap(false, Relaxed));
        }
        assert_eq!(compared, stored);
        assert!(stored > THINNED_AFTER / 2, "{stored}");
    }
}
