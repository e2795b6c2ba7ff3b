//! Candidates: successors that may be new, in a search that looks them up only at the end of a level.
//!
//! Most repetitions of a state are generated shortly after each other. Each thread therefore removes the repetitions
//! among its latest candidates, before they are written to disk or sent to another process.

use prefetch_index::prefetch_index;

use super::Key;

/// Returns the first bits of the low half of a key. A state is stored with this tag of its parent.
#[inline]
pub(crate) fn tag(key: Key) -> u32 {
    (key as u64 >> u32::BITS) as u32
}

/// A successor that may be new.
#[derive(Clone, Copy)]
pub(crate) struct Candidate {
    low: u64,
    high: u32,
    /// Smallest [`tag`] among the parents from which the state was reached.
    pub(crate) parent: u32,
}

impl Candidate {
    #[inline]
    pub(crate) fn key(self) -> Key {
        Key::from(self.high) << 64 | Key::from(self.low)
    }
}

/// Latest candidates of one thread. A few repetitions remain among them.
pub(crate) struct Candidates {
    /// Candidates in the order in which they were found.
    pub(crate) found: Vec<Candidate>,
    /// Rows of the candidates that were found since the caller last emptied this list, end to end. Each row is
    /// followed by the number of states that it stands for in a search with symmetry.
    pub(crate) rows: Vec<u32>,
    /// For each bucket, the index in `found` of the latest candidate with this bucket, and above it some bits of the
    /// key. Entries are never deleted, because each one is compared with its candidate before it is believed.
    buckets: Vec<u32>,
}

/// Number of bits of a bucket that contain an index. Repetitions of later candidates are not found.
const INDEX_BITS: u32 = 23;

impl Candidates {
    /// Creates an empty list that finds nearly all repetitions among `expected` candidates.
    pub(crate) fn expecting(expected: usize) -> Candidates {
        // Leaves room for the candidates beyond `expected`, because a list that grows would take twice the memory.
        let found = Vec::with_capacity(expected + (1 << 15));
        Candidates { found, rows: Vec::new(), buckets: vec![0; 2 * expected.next_power_of_two()] }
    }

    #[inline]
    fn bucket(&self, key: Key) -> usize {
        key as usize & (self.buckets.len() - 1)
    }

    #[inline]
    pub(crate) fn prefetch(&self, key: Key) {
        prefetch_index(&self.buckets, self.bucket(key));
    }

    /// Adds a state that was reached from a state with the tag `parent`. Returns false if it is a repetition.
    #[inline]
    pub(crate) fn offer(&mut self, key: Key, parent: u32) -> bool {
        let (low, high, bucket) = (key as u64, (key >> 64) as u32, self.bucket(key));
        let check = high << INDEX_BITS;
        let index = self.buckets[bucket] ^ check;
        if index >> INDEX_BITS == 0
            && let Some(known) = self.found.get_mut(index as usize)
            && (known.low, known.high) == (low, high)
        {
            known.parent = known.parent.min(parent);
            return false;
        }
        self.buckets[bucket] = check | self.found.len() as u32;
        self.found.push(Candidate { low, high, parent });
        true
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::fingerprint::fingerprint;
    use crate::search::visited::key_of;

    #[test]
    fn every_state_remains_with_its_smallest_parent_and_most_repetitions_are_removed() {
        let (mut random, mut plain) = (fastrand::Rng::with_seed(1), BTreeMap::new());
        let mut candidates = Candidates::expecting(4096);
        for _ in 0..10_000 {
            let (key, parent) = (key_of(fingerprint(&random.u32(..1000))), random.u32(..));
            candidates.offer(key, parent);
            plain.entry(key).and_modify(|known| *known = parent.min(*known)).or_insert(parent);
        }
        let mut found: Vec<_> =
            candidates.found.iter().map(|one| (one.key(), one.parent)).collect();
        assert!(found.len() < 2000, "{} candidates", found.len());
        found.sort_unstable();
        found.dedup_by_key(|(key, _)| *key);
        assert_eq!(found, Vec::from_iter(plain));
    }
}
