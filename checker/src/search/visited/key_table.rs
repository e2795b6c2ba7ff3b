//! Hash table that stores the set of visited states, with open addressing. The slots are in the order of the
//! low halves of the keys, so that the table can grow within its own memory.

use std::sync::atomic::Ordering::{AcqRel, Acquire, Relaxed, Release};

use prefetch_index::prefetch_index;

use super::origin::{FEWEST_LEVEL_BITS, Layout, ORIGIN, ORIGIN_BITS, Origin};
use super::{Inserted, Key, TAIL, place_of_key, rest};
use crate::search::sync::{AtomicU64, spin_loop};

/// Slot for one state. The slot is free as long as its first word is zero.
#[derive(Default)]
pub(super) struct Slot {
    place: AtomicU64,
    /// In the high bits, the part of the key that is not in `place`; in an exact search, `Table::numbers` has
    /// this part instead. In the low bits, the origin (how the state was first reached). This word is written
    /// last. If it is still zero in a slot that is not free, the slot is incomplete, and other threads wait.
    rest_and_origin: AtomicU64,
}

/// Number of slots in a block. A growing table moves its entries block by block: it first takes all entries
/// out of a block, and then puts each of them into its new slot.
const BLOCK: usize = 1 << 9;

/// The slots of the hash table, at one size.
pub(super) struct Table {
    pub(super) slots: Vec<Slot>,
    /// High halves of the keys, by slot, if the search is exact. Otherwise empty, because whole keys fit into
    /// the slots.
    numbers: Vec<AtomicU64>,
    is_exact: bool,
    /// Number of buckets: slots in which the search for a key can begin.
    pub(super) buckets: usize,
    pub(super) layout: Layout,
}

/// Content of a slot that is not free.
pub(super) struct Entry {
    pub(super) key: Key,
    pub(super) origin: Origin,
}

impl Table {
    pub(super) fn new(buckets: usize, slots: usize, is_exact: bool) -> Table {
        let layout = Layout { level_bits: FEWEST_LEVEL_BITS };
        let mut table = Table { slots: Vec::new(), numbers: Vec::new(), is_exact, buckets, layout };
        table.resize(slots);
        table
    }

    /// Returns the bucket: the slot in which the search for a key begins. `place` is the low half of the key.
    /// Buckets are in the order of these halves.
    pub(super) fn bucket(&self, place: u64) -> usize {
        ((u128::from(place) * self.buckets as u128) >> 64) as usize
    }

    pub(super) fn slot_bytes(&self) -> usize {
        size_of::<Slot>() + if self.is_exact { size_of::<AtomicU64>() } else { 0 }
    }

    pub(super) fn prefetch(&self, key: Key) {
        let bucket = self.bucket(place_of_key(key));
        prefetch_index(&self.slots, bucket);
        prefetch_index(&self.slots, bucket + 4);
    }

    /// Returns the content of a slot, or `None` if the slot is free. The content can be incomplete if another
    /// thread is writing it at the same time.
    pub(super) fn read(&self, slot: usize) -> Option<Entry> {
        let Slot { place, rest_and_origin } = &self.slots[slot];
        let place = place.load(Relaxed);
        let word = rest_and_origin.load(Relaxed);
        let rest = match self.is_exact {
            true => self.numbers[slot].load(Relaxed),
            false => word >> ORIGIN_BITS,
        };
        let key = Key::from(rest) << 64 | Key::from(place);
        (place != 0).then(|| Entry { key, origin: self.layout.read(word) })
    }

    #[inline]
    pub(super) fn insert(&self, key: Key, origin: Origin) -> Inserted {
        let (place, rest) = (place_of_key(key), rest(key));
        let high = if self.is_exact { 0 } else { rest << ORIGIN_BITS };
        let written = high | self.layout.written(origin);
        let bucket = self.bucket(place);
        for (distance, slot) in self.slots[bucket..].iter().enumerate() {
            let mut word = slot.place.load(Relaxed);
            if word == 0 {
                match slot.place.compare_exchange(0, place, AcqRel, Relaxed) {
                    Ok(_) => {
                        if self.is_exact {
                            self.numbers[bucket + distance].store(rest, Relaxed);
                        }
                        // Writes the origin last. Other threads wait as long as this word is zero, and an
                        // origin is never zero, so they see only complete keys.
                        slot.rest_and_origin.store(written, Release);
                        return Inserted::New;
                    }
                    Err(other) => word = other,
                }
            }
            if word == place {
                let mut known = slot.rest_and_origin.load(Acquire);
                while known == 0 {
                    spin_loop();
                    known = slot.rest_and_origin.load(Acquire);
                }
                let is_same = (known ^ written) >> ORIGIN_BITS == 0
                    && (!self.is_exact || self.numbers[bucket + distance].load(Relaxed) == rest);
                if is_same {
                    if written < known {
                        slot.rest_and_origin.fetch_min(written, Relaxed);
                    }
                    return Inserted::Known;
                }
            }
        }
        Inserted::NoRoom
    }

    pub(super) fn resize(&mut self, slots: usize) {
        self.slots.reserve_exact(slots - self.slots.len());
        self.slots.resize_with(slots, Slot::default);
        if self.is_exact {
            self.numbers.reserve_exact(slots - self.numbers.len());
            self.numbers.resize_with(slots, AtomicU64::default);
        }
    }

    /// Gives all origins (how states were first reached) more bits for the level, and fewer for the parent's
    /// key. Called when the search becomes so deep that the number of a level no longer fits.
    pub(super) fn make_levels(&mut self) {
        let before = self.layout;
        self.layout.level_bits += 4;
        for slot in &self.slots {
            let word = slot.rest_and_origin.load(Relaxed);
            if word != 0 {
                let written = word & !ORIGIN | self.layout.written(before.read(word));
                slot.rest_and_origin.store(written, Relaxed);
            }
        }
    }

    /// Enlarges the table to this number of buckets, and moves every entry to its new bucket, beginning with
    /// the last entry. An entry normally moves towards the end of the table, where all slots have already
    /// been emptied. Only an entry that a collision had pushed out of its old bucket can have a new bucket
    /// among slots that are not emptied yet. Such an entry is inserted after all others.
    pub(super) fn grow(&mut self, buckets: usize) {
        let mut end = self.slots.len();
        self.resize(end + buckets - self.buckets);
        self.buckets = buckets;
        let mut waiting = Vec::new();
        let mut block = vec![Moved::default(); BLOCK.min(end)];
        while end > 0 {
            let begin = end.saturating_sub(BLOCK);
            let mut taken = 0;
            for slot in begin..end {
                // Overwrites what a free slot has left here, which is faster than a branch.
                block[taken] = self.take(slot);
                taken += usize::from(block[taken].place != 0);
            }
            for &moved in &block[..taken] {
                match self.bucket(moved.place) >= begin {
                    true => self.put(moved),
                    false => waiting.push(moved),
                }
            }
            end = begin;
        }
        waiting.into_iter().for_each(|moved| self.put(moved));
    }

    /// Empties a slot and returns its content.
    #[inline]
    fn take(&mut self, index: usize) -> Moved {
        let Slot { place, rest_and_origin } = std::mem::take(&mut self.slots[index]);
        let number = self.numbers.get(index).map_or(0, |number| number.load(Relaxed));
        Moved { place: place.into_inner(), rest_and_origin: rest_and_origin.into_inner(), number }
    }

    #[inline]
    fn put(&mut self, Moved { place, rest_and_origin, number }: Moved) {
        let bucket = self.bucket(place);
        let free = self.slots[bucket..].iter().position(Slot::is_free);
        let index = free.map_or(self.slots.len(), |distance| bucket + distance);
        if index == self.slots.len() {
            self.resize(index + TAIL);
        }
        self.slots[index] = Slot { place: place.into(), rest_and_origin: rest_and_origin.into() };
        if self.is_exact {
            self.numbers[index] = AtomicU64::new(number);
        }
    }
}

/// An entry that moves to another slot. In an exact search, `number` is the high half of its key.
#[derive(Clone, Copy, Default)]
struct Moved {
    place: u64,
    rest_and_origin: u64,
    number: u64,
}

impl Slot {
    fn is_free(&self) -> bool {
        self.place.load(Relaxed) == 0
    }
}
