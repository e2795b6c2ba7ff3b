//! Set of visited states: a hash table into which all threads insert at the same time.
//!
//! A slot has 16 bytes: the 88-bit key of a state, and 40 bits that say how the state was first reached, by
//! its level and some bits of its parent's key. If a state is found again in the same level, the table keeps
//! the smaller of the two 40-bit values. Paths in a report are therefore the same on any number of threads,
//! in whatever order the threads find states. In an exact search, keys have a high half that does not fit
//! into a slot. A separate array contains these halves.
//!
//! Slots are sorted by the low halves of their keys, except after collisions. A growing table can therefore
//! move its entries within its own memory, beginning with the last one, and needs no memory for a second
//! copy.

mod candidates;
pub(crate) mod collision_detection;
pub(crate) mod exact_states;
mod key_table;
pub(crate) mod offer_cache;
mod origin;
mod packed_parent;
mod packing;
#[cfg_attr(all(test, interleavings), path = "reserved_memory/ordinary_memory_for_loom.rs")]
mod reserved_memory;
mod row_set;

use std::sync::PoisonError;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

use base::limits::resident_bytes;
use crossbeam_utils::CachePadded;
use crossbeam_utils::sync::ShardedLock;

use self::key_table::{Entry, Table};
use self::origin::REST_BITS;

pub(super) use self::candidates::{Candidate, Candidates, tag};
pub(super) use self::origin::{MOST_LEVELS, Origin};
pub(super) use self::packed_parent::Parent;
pub(super) use self::packing::Packing;
pub(super) use self::row_set::{Growth, Offer, Offers, RowSet, place, share, sum};

/// Set of the states that a search has visited.
pub(super) enum Seen {
    /// States identified by their keys, which have few bits.
    Keys(Visited),
    /// States stored completely, as rows of numbers.
    Rows(RowSet),
}

impl Seen {
    /// Whether the set contains a state with this key. Always false for a set of rows, which finds states by
    /// their rows and not by keys.
    pub(super) fn contains(&self, key: Key) -> bool {
        matches!(self, Seen::Keys(visited) if visited.contains(key))
    }

    /// Whether the limit on memory has stopped the growth of the set.
    pub(super) fn is_full(&self) -> bool {
        match self {
            Seen::Keys(visited) => visited.is_full(),
            Seen::Rows(rows) => rows.is_full(),
        }
    }

    /// Returns the number of visited states.
    pub(super) fn len(&self) -> u64 {
        match self {
            Seen::Keys(visited) => visited.len() as u64,
            Seen::Rows(rows) => rows.used.load(Relaxed) as u64,
        }
    }

    /// Returns the share of the table that is used, from 0 to 1, and the table's size in bytes.
    pub(super) fn load(&self) -> (f64, u64) {
        match self {
            Seen::Keys(visited) => visited.load(),
            Seen::Rows(rows) => rows.load(),
        }
    }
}

/// Identifies a state. Normally this is the part of the state's fingerprint that fits into a slot of the hash
/// table. In an exact search, the low half of the key is the low half of the fingerprint, and the high half is a
/// number that distinguishes the states with the same low half.
pub(super) type Key = u128;

/// Number of bits that a key takes from a fingerprint.
pub(super) const KEY_BITS: u32 = 64 + REST_BITS;

/// Returns the key of a state: the bits of its fingerprint that fit into a slot of the hash table.
pub(super) fn key_of(fingerprint: u128) -> Key {
    fingerprint & ((1 << KEY_BITS) - 1)
}

/// Returns the low half of a key, which determines its slot. Returns one if this half is zero, because zero
/// marks a free slot.
fn place_of_key(key: Key) -> u64 {
    (key as u64).max(1)
}

fn rest(key: Key) -> u64 {
    (key >> 64) as u64
}

/// Chooses the state to report if two states show the same property (an `always` violated, a `sometimes`
/// satisfied): the one with the smaller key. Compares the low halves of the keys first, because the high half
/// of an exact key depends on the order in which threads found the states.
pub(super) fn preferred(a: Key, b: Key) -> Key {
    if a.rotate_left(64) <= b.rotate_left(64) { a } else { b }
}

/// Result of inserting a state into a table.
enum Inserted {
    New,
    Known,
    /// No slot is free between the state's bucket and the end of the table.
    NoRoom,
}

/// Number of slots behind the last bucket, for entries that collisions have pushed out of their own bucket.
const TAIL: usize = 512;
const FEWEST: usize = 1 << 10;
/// Number of buckets up to which a table is doubled when it grows.
const MOST_DOUBLED: usize = 1 << 16;

/// Limit on the growth of a table.
#[derive(Default)]
struct Room {
    /// Resident memory of the process, in bytes, beyond which the table does not grow.
    most_memory: Option<u64>,
    /// Whether the table has stopped growing. The search has to stop then, but states that threads
    /// are already inserting are still accepted.
    is_full: AtomicBool,
}

impl Room {
    fn within(most_memory: Option<u64>) -> Room {
        Room { most_memory, is_full: AtomicBool::new(false) }
    }

    fn is_full(&self) -> bool {
        self.is_full.load(Relaxed)
    }

    /// Marks the table as full, because its reserved address space is used up.
    fn fill(&self) {
        self.is_full.store(true, Relaxed);
    }

    /// Whether the limit on memory allows this number of bytes more. If not, the table is marked as full.
    fn has(&self, bytes: usize) -> bool {
        let has = self.most_memory.is_none_or(|most| resident_bytes() + bytes as u64 <= most);
        self.is_full.fetch_or(!has, Relaxed);
        has
    }
}

/// Set of visited states, identified by keys.
pub(super) struct Visited {
    table: ShardedLock<Table>,
    used: CachePadded<AtomicUsize>,
    room: Room,
}

impl Visited {
    /// Creates a set that grows only while the process uses at most `most_memory` bytes of resident memory.
    pub(super) fn within(most_memory: Option<u64>, is_exact: bool) -> Visited {
        let visited = Visited::of(Table::new(FEWEST, FEWEST + TAIL, is_exact));
        Visited { room: Room::within(most_memory), ..visited }
    }

    fn of(table: Table) -> Visited {
        Visited {
            table: ShardedLock::new(table),
            used: CachePadded::default(),
            room: Room::default(),
        }
    }

    /// Whether the limit on memory has stopped the growth of the table.
    pub(super) fn is_full(&self) -> bool {
        self.room.is_full()
    }

    pub(super) fn len(&self) -> usize {
        self.used.load(Relaxed)
    }

    /// Inserts states. `origins` says how each of them was reached. Afterwards, `new` contains the indices of
    /// the states that were not in the set before.
    pub(super) fn insert(&self, keys: &[Key], origins: &[Origin], new: &mut Vec<u32>) {
        new.clear();
        let Some(deepest) = origins.iter().max() else { return };
        let mut next = 0;
        while next < keys.len() {
            let table = self.table.read().unwrap_or_else(PoisonError::into_inner);
            let buckets = table.buckets;
            if self.has_to_grow(buckets, keys.len() - next) {
                drop(table);
                self.grow(buckets);
                continue;
            }
            if !table.layout.fits(*deepest) {
                drop(table);
                self.make_levels(*deepest);
                continue;
            }
            // Prefetches the slots of all keys, so that the thread waits for memory only once, and not again
            // for each key.
            keys[next..].iter().for_each(|key| table.prefetch(*key));
            let before = new.len();
            while next < keys.len() {
                match table.insert(keys[next], origins[next]) {
                    Inserted::New => new.push(next as u32),
                    Inserted::Known => {}
                    Inserted::NoRoom => break,
                }
                next += 1;
            }
            self.used.fetch_add(new.len() - before, Relaxed);
            let slots = table.slots.len();
            drop(table);
            if next < keys.len() {
                self.lengthen(slots);
            }
        }
    }

    /// Whether less than an eighth of the buckets would stay free after `more` new states, and the table may still
    /// grow.
    fn has_to_grow(&self, buckets: usize, more: usize) -> bool {
        (self.used.load(Relaxed) + more) * 8 > buckets * 7 && !self.is_full()
    }

    /// Grows the table. `buckets` is the number of buckets that the caller has seen. If the table
    /// has another number by now, another thread has already grown it, and this call does nothing.
    fn grow(&self, buckets: usize) {
        let mut table = self.table.write().unwrap_or_else(PoisonError::into_inner);
        // Grows a large table by only a sixth. A larger step would leave more of the table empty. A small
        // table is doubled, because moving its entries so often would take much of the time of a small search.
        let more = (buckets / 6).max(buckets.min(MOST_DOUBLED));
        if table.buckets == buckets && self.room.has(more * table.slot_bytes()) {
            table.grow(buckets + more);
        }
    }

    /// Adds slots at the end of the table, because collisions have filled the last ones, which is very
    /// unlikely. `slots` is the number of slots that the caller has seen. If the table has another number by
    /// now, another thread has already added some, and this call does nothing.
    fn lengthen(&self, slots: usize) {
        let mut table = self.table.write().unwrap_or_else(PoisonError::into_inner);
        if table.slots.len() == slots {
            table.resize(slots + TAIL);
        }
    }

    /// Gives all origins (how states were first reached) so many bits for the level that the level of
    /// `deepest` fits. Does nothing if another thread has already done this.
    fn make_levels(&self, deepest: Origin) {
        let mut table = self.table.write().unwrap_or_else(PoisonError::into_inner);
        while !table.layout.fits(deepest) {
            table.make_levels();
        }
    }

    pub(super) fn contains(&self, key: Key) -> bool {
        self.origin(key).is_some()
    }

    /// Returns how a state was first reached, or `None` if the state is not in the set.
    pub(super) fn origin(&self, key: Key) -> Option<Origin> {
        let table = self.table.read().unwrap_or_else(PoisonError::into_inner);
        let wanted = Key::from(rest(key)) << 64 | Key::from(place_of_key(key));
        let entries =
            (table.bucket(place_of_key(key))..table.slots.len()).map_while(|s| table.read(s));
        entries.into_iter().find(|entry| entry.key == wanted).map(|entry| entry.origin)
    }

    /// Returns for each key the [`tag`] of the state from which its state was first reached.
    pub(super) fn parent_tags(&self, keys: &[Key]) -> Vec<u32> {
        let table = self.table.read().unwrap_or_else(PoisonError::into_inner);
        keys.iter().for_each(|key| table.prefetch(*key));
        drop(table);
        let parent = |key: &Key| self.origin(*key).map_or(0, Origin::parent);
        keys.iter().map(|key| tag(parent(key).into())).collect()
    }

    /// Inserts the states of a level, each with the tag that [`Visited::parent_tags`] has returned for it.
    pub(super) fn restore(&self, level: u32, keys: &[Key], parent_tags: &[u32]) {
        let origin = |tag: &u32| Origin::of_child(level, Key::from(*tag) << u32::BITS);
        self.insert(keys, &parent_tags.iter().map(origin).collect::<Vec<_>>(), &mut Vec::new());
    }

    /// Returns the keys of all states that can be the parent in `origin`, which records how a state was first
    /// reached. There can be several, because an origin contains only some bits of the parent's key.
    pub(super) fn parents(&self, origin: Origin) -> Vec<Key> {
        let table = self.table.read().unwrap_or_else(PoisonError::into_inner);
        let tag_bits = table.layout.tag_bits();
        let first = origin.parent() >> (64 - tag_bits) << (64 - tag_bits);
        let (mut slot, last) = (table.bucket(first), table.bucket(first | (u64::MAX >> tag_bits)));
        let mut found = Vec::new();
        while slot < table.slots.len() {
            match table.read(slot) {
                None if slot >= last => break,
                None => {}
                Some(Entry { key, origin: of_parent }) => {
                    let is_one = (key as u64 ^ first) >> (64 - tag_bits) == 0;
                    if is_one && of_parent.level() + 1 == origin.level() {
                        found.push(key);
                    }
                }
            }
            slot += 1;
        }
        found.sort_unstable();
        found
    }

    /// Returns the share of the buckets that is used, from 0 to 1, and the size of all slots in bytes.
    pub(super) fn load(&self) -> (f64, u64) {
        let table = self.table.read().unwrap_or_else(PoisonError::into_inner);
        let share = self.used.load(Relaxed) as f64 / table.buckets as f64;
        (share, (table.slots.len() * table.slot_bytes()) as u64)
    }
}

#[cfg(all(test, interleavings))]
mod interleavings;
#[cfg(test)]
mod tests;
