//! Visited states as sorted runs, one for each level, and the merge that finds out which candidates are new.
//!
//! The 88 bits of a key are divided: the first 8 select one of 256 *parts*, the next 64 are the *head*, and the last
//! 16 the *tail*, which also selects the process that owns the key. One part of all runs is merged at a time, so a
//! merge needs memory only for a 256th of a level's candidates. A run has two files: one with the heads, and one with
//! the tails and the tags of the parents. Tails are read only if a head matches, which is rare for old levels.

use super::block_file::{Block, BlockFile};
use super::halt::Halt;
use crate::search::visited::{Candidate, Key, tag};

pub(super) const PARTS: usize = 256;

/// A candidate as it is sent and stored: both halves of its head, its tail above the index of the process that has
/// found it, the tag of its parent, and its index among the candidates of this process.
pub(super) type Entry = [u32; 5];

/// Tail of a key, followed by both halves of the tag of the state's parent.
type Tail = [u16; 3];

/// Returns the part, the head and the tail of a key.
#[inline]
fn divided(key: Key) -> (usize, u64, u16) {
    let (low, high) = (key as u64, (key >> 64) as u64);
    ((low >> 56) as usize, low << 8 | high >> 16, high as u16)
}

fn joined(part: usize, head: u64, tail: u16) -> Key {
    let (low, high) = ((part as u64) << 56 | head >> 8, (head & 0xff) << 16 | u64::from(tail));
    Key::from(high) << 64 | Key::from(low)
}

/// Returns the index of a key's part among the parts of all processes. Each process owns [`PARTS`] neighbours.
#[inline]
pub(super) fn part_of(key: Key, processes: usize) -> usize {
    let (part, _, tail) = divided(key);
    ((usize::from(tail) * processes) >> 16) * PARTS + part
}

#[inline]
pub(super) fn entry(candidate: Candidate, process: usize, index: u32) -> Entry {
    let (_, head, tail) = divided(candidate.key());
    [
        (head >> 32) as u32,
        head as u32,
        u32::from(tail) << 16 | process as u32,
        candidate.parent,
        index,
    ]
}

#[inline]
fn head(entry: &Entry) -> u64 {
    u64::from(entry[0]) << 32 | u64::from(entry[1])
}

#[inline]
fn tail(entry: &Entry) -> u16 {
    (entry[2] >> 16) as u16
}

#[inline]
fn process(entry: &Entry) -> usize {
    usize::from(entry[2] as u16)
}

/// Keys of the states of one level that this process owns.
pub(super) struct Run {
    pub(super) heads: BlockFile,
    pub(super) tails: BlockFile,
    /// For each part, its block in `heads` and its block in `tails`.
    pub(super) parts: Vec<(Block, Block)>,
}

impl Run {
    /// Returns the states whose keys have this [`tag`], each with the tag of its parent.
    pub(super) fn with_tag(&self, tag: u32) -> Result<Vec<(Key, u32)>, Halt> {
        let (part, mut heads, mut tails) =
            ((tag >> 24) as usize, Vec::<u64>::new(), Vec::<Tail>::new());
        let heads = self.heads.read(self.parts[part].0, &mut heads)?;
        let tails = self.tails.read(self.parts[part].1, &mut tails)?;
        let all =
            heads.iter().zip(tails).filter(|(head, _)| (**head >> 40) as u32 == tag & 0xff_ffff);
        let found = all.map(|(head, &mut [tail, high, low])| {
            (joined(part, *head, tail), u32::from(high) << 16 | u32::from(low))
        });
        Ok(found.collect())
    }
}

/// Returns the wrapping sum of the tags of all keys in a file of heads, which has a block for each part.
pub(super) fn sum_of_tags(heads: &BlockFile, parts: &[Block]) -> Result<u32, Halt> {
    let mut buffer = Vec::<u64>::new();
    parts.iter().enumerate().try_fold(0, |sum, (part, block)| {
        let heads = heads.read(*block, &mut buffer)?.iter();
        Ok(heads.map(|head| tag(joined(part, *head, 0))).fold(sum, u32::wrapping_add))
    })
}

/// Stored in place of a candidate's index if its state is in an earlier level.
const KNOWN: u32 = u32::MAX;
/// The filter has two to the power of this number as many bits as there are buckets.
const FILTER_BITS: u32 = 4;

/// Buffers with which one thread merges parts.
#[derive(Default)]
pub(super) struct Merge {
    /// Candidates of the part, in any order.
    pub(super) entries: Vec<Entry>,
    sorted: Vec<Entry>,
    /// Number of bits of a head that do not belong to the index of its bucket.
    shift: u32,
    /// For each bucket, where its candidates begin in `sorted`.
    buckets: Vec<u32>,
    /// A bit for each beginning of a head, which is set if a candidate has this beginning.
    filter: Vec<u64>,
    heads: Vec<u64>,
    tails: Vec<Tail>,
}

impl Merge {
    /// Sorts the candidates, and marks those that are in this part of one of the runs.
    pub(super) fn remove_known(&mut self, part: usize, runs: &[Run]) -> Result<(), Halt> {
        self.sort();
        let mut matches = Vec::new();
        for run in runs.iter().filter(|_| !self.entries.is_empty()) {
            matches.clear();
            for (index, known) in
                run.heads.read(run.parts[part].0, &mut self.heads)?.iter().enumerate()
            {
                let bit = (known >> (self.shift - FILTER_BITS)) as usize;
                if self.filter[bit / 64] >> (bit % 64) & 1 != 0 {
                    let bucket = bit >> FILTER_BITS;
                    let all = self.buckets[bucket] as usize..self.buckets[bucket + 1] as usize;
                    matches.extend(
                        all.filter(|at| head(&self.sorted[*at]) == *known).map(|at| (index, at)),
                    );
                }
            }
            if !matches.is_empty() {
                let tails = run.tails.read(run.parts[part].1, &mut self.tails)?;
                for &(index, at) in &matches {
                    if tails[index][0] == tail(&self.sorted[at]) {
                        self.sorted[at][4] = KNOWN;
                    }
                }
            }
        }
        Ok(())
    }

    /// Sorts the candidates by their keys, and fills the buckets and the filter. Heads are evenly distributed, so
    /// few candidates are out of order once each is in its bucket.
    fn sort(&mut self) {
        let count = self.entries.len().next_power_of_two().max(4);
        self.shift = u64::BITS - count.trailing_zeros();
        let shift = self.shift;
        self.buckets.clear();
        self.buckets.resize(count + 1, 0);
        self.entries.iter().for_each(|entry| self.buckets[(head(entry) >> shift) as usize] += 1);
        let mut end = 0;
        for bucket in &mut self.buckets {
            end += *bucket;
            *bucket = end;
        }
        self.sorted.resize(self.entries.len(), Entry::default());
        for entry in self.entries.iter().rev() {
            let bucket = &mut self.buckets[(head(entry) >> shift) as usize];
            *bucket -= 1;
            self.sorted[*bucket as usize] = *entry;
        }
        self.filter.clear();
        self.filter.resize((count << FILTER_BITS) / 64, 0);
        for next in 0..self.sorted.len() {
            let (entry, mut at) = (self.sorted[next], next);
            let bit = (head(&entry) >> (shift - FILTER_BITS)) as usize;
            self.filter[bit / 64] |= 1 << (bit % 64);
            while at > 0
                && (head(&self.sorted[at - 1]), self.sorted[at - 1][2]) > (head(&entry), entry[2])
            {
                self.sorted[at] = self.sorted[at - 1];
                at -= 1;
            }
            self.sorted[at] = entry;
        }
    }

    /// Appends the new states of the part to a run, and returns their blocks and their number. For each state,
    /// appends the index of one of its candidates to the list of the process that has found this candidate. If
    /// several processes have found the state, it goes to the one with the fewest states so far, or `to_all`.
    pub(super) fn keep_new(
        &mut self,
        run: &Run,
        kept: &mut [Vec<u32>],
        to_all: bool,
    ) -> Result<((Block, Block), u64), Halt> {
        self.heads.clear();
        self.tails.clear();
        let mut contested = Vec::new();
        let is_same =
            |one: &Entry, other: &Entry| (head(one), tail(one)) == (head(other), tail(other));
        for same in self.sorted.chunk_by(is_same).filter(|same| same[0][4] != KNOWN) {
            let parent = same.iter().fold(u32::MAX, |least, entry| least.min(entry[3]));
            self.heads.push(head(&same[0]));
            self.tails.push([tail(&same[0]), (parent >> 16) as u16, parent as u16]);
            match process(&same[0]) == process(&same[same.len() - 1]) {
                true => kept[process(&same[0])].push(same[0][4]),
                false => contested.push(same),
            }
        }
        for same in contested {
            let firsts =
                || same.chunk_by(|one, other| process(one) == process(other)).map(|own| &own[0]);
            let fewest = firsts().min_by_key(|first| kept[process(first)].len());
            for first in firsts().filter(|first| to_all || Some(*first) == fewest) {
                kept[process(first)].push(first[4]);
            }
        }
        let blocks = (run.heads.append(&self.heads)?, run.tails.append(&self.tails)?);
        Ok((blocks, self.heads.len() as u64))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::*;
    use crate::search::visited::Candidates;

    /// Uses keys of which many have the same head and different tails, as real keys hardly ever do.
    #[test]
    fn a_merge_keeps_the_same_states_and_parents_as_a_plain_set() {
        let (mut random, mut visited, mut runs) =
            (fastrand::Rng::with_seed(3), BTreeSet::new(), Vec::new());
        for _ in 0..12 {
            let (mut merge, mut plain, mut keys) = (Merge::default(), BTreeMap::new(), Vec::new());
            for index in 0..random.u32(..400) {
                let head = random.u64(..300).wrapping_mul(0x9e37_79b9_7f4a_7c15);
                let (key, parent) = (joined(7, head, random.u16(..4)), random.u32(..));
                let mut one = Candidates::expecting(1);
                one.offer(key, parent);
                merge.entries.push(entry(one.found[0], index as usize % 3, index));
                keys.push(key);
                if !visited.contains(&key) {
                    plain
                        .entry(key)
                        .and_modify(|least| *least = parent.min(*least))
                        .or_insert(parent);
                }
            }
            let file = || BlockFile::new(None);
            let mut run =
                Run { heads: file(), tails: file(), parts: vec![Default::default(); PARTS] };
            let mut kept = vec![Vec::new(); 3];
            merge.remove_known(7, &runs).expect("the runs are in memory");
            run.parts[7] = merge.keep_new(&run, &mut kept, false).expect("memory has room").0;
            assert!(
                (0..).zip(&kept).all(|(process, own)| own.iter().all(|index| index % 3 == process))
            );
            let mut kept: Vec<Key> =
                kept.concat().iter().map(|index| keys[*index as usize]).collect();
            kept.sort_unstable();
            assert!(kept.iter().eq(plain.keys()));
            for (key, parent) in plain {
                assert!(
                    run.with_tag(tag(key)).expect("the run is in memory").contains(&(key, parent))
                );
                visited.insert(key);
            }
            runs.push(run);
        }
    }
}
