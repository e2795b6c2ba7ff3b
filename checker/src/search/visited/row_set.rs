//! Set of visited states, stored as complete rows of numbers, so that different states are never confused.
//!
//! The set is a hash table with open addressing. A line of the table, normally as long as a cache line,
//! contains up to five rows, and for each row how its state was first reached. Lines are in the order of the
//! rows' *places*. The place of a row is a hash of its numbers. The place is not stored, because it can be computed
//! from the numbers. The numbers are packed into as few bits as the largest ones need. When a number does not
//! fit into these bits, all rows are packed again within the same memory.
//!
//! The *way* to a state records in 32 bits how the state was first reached: its number of steps from an
//! initial state, the first bits of a hash of its parent's content, and the first bits of the parent's place.
//! When a state is found again in the same level, the table keeps the way with the smaller hash. The place of
//! a state depends on the numbers of its components, and these depend on the timing of threads. The hash of
//! the content does not, so reported paths are the same in every run.

mod growth;
mod insertion;
mod saving;

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, PoisonError};

use crossbeam_utils::CachePadded;
use crossbeam_utils::sync::{ShardedLock, ShardedLockReadGuard, ShardedLockWriteGuard};

use self::insertion::has_rest;
use super::Room;
use super::packed_parent::{Parent, Ways};
use super::packing::{FACTORS, Packing};
use super::reserved_memory::Words;
use crate::search::sync::AtomicU64;

/// Layout of a line in the table: several rows, and then half a word for each row that says how its state was
/// first reached (the *way* to the row).
#[derive(Clone, Copy, PartialEq, Eq)]
struct Shape {
    /// Number of words in a row.
    words: usize,
    /// Number of rows in a line.
    rows: usize,
    /// Number of words in a line.
    line: usize,
}

impl Shape {
    /// Layouts for rows of one word (`SHORT`) and of two words (`MIDDLE`). Their lines are exactly as long as
    /// a cache line.
    const SHORT: Shape = Shape { words: 1, rows: 5, line: 8 };
    const MIDDLE: Shape = Shape { words: 2, rows: 3, line: 8 };

    fn of(words: usize) -> Shape {
        match words {
            1 => Shape::SHORT,
            2 => Shape::MIDDLE,
            3 => Shape { words, rows: 2, line: 8 },
            _ => Shape { words, rows: 2, line: 2 * words + 1 },
        }
    }

    fn line_bytes(self) -> usize {
        self.line * size_of::<AtomicU64>()
    }

    /// Returns the words of a row, given its line and its index in the line.
    fn row(self, words: &[AtomicU64], line: usize, index: usize) -> &[AtomicU64] {
        &words[line * self.line + index * self.words..][..self.words]
    }

    /// Returns the word that contains the way to a row (how its state was first reached). The word also
    /// contains the way to another row.
    fn ways(self, words: &[AtomicU64], line: usize, index: usize) -> &AtomicU64 {
        &words[line * self.line + self.rows * self.words + index / 2]
    }

    /// Returns the way to a row (how its state was first reached), or zero if there is no such row. Other
    /// threads must not insert meanwhile.
    fn way(self, words: &[AtomicU64], line: usize, index: usize) -> u32 {
        way_in(self.ways(words, line, index).load(Relaxed), index)
    }
}

/// Number of lines behind the last bucket, for rows that collisions have pushed out of their own bucket.
const TAIL: usize = 128;
const FEWEST: usize = 1 << 9;
/// Number of bytes that a table may take even if the limit on memory is exceeded, so that every search can
/// begin.
const LITTLE: usize = 1 << 20;

/// How a table weighs time against memory.
#[derive(Clone, Copy)]
pub(crate) struct Growth {
    /// Up to this number of lines, a table doubles, so that its rows are moved less often. A larger table grows by a
    /// third.
    most_doubled: usize,
    /// Number of bytes in small pages at the beginning of the table.
    in_small_pages: usize,
}

impl Growth {
    pub(crate) const FAST: Growth = Growth { most_doubled: 1 << 17, in_small_pages: 2 << 20 };
    /// Saves memory, and adds only a few percent of time if each state takes long to compute.
    pub(crate) const SPARING: Growth = Growth { most_doubled: 1 << 13, in_small_pages: 8 << 20 };
}

/// Returns the place of a row, a hash that determines its bucket. `sum` is the sum of the row's numbers, each
/// multiplied by the factor of its column.
#[inline]
pub(crate) fn place(sum: u64) -> u64 {
    let half = (sum ^ sum >> 32).wrapping_mul(0xd6e8_feb8_6659_fd93);
    (half ^ half >> 32).wrapping_mul(0xd6e8_feb8_6659_fd93)
}

/// Returns by how much the sum of a row changes if the number in this column changes by `difference`. The
/// place of the row is computed from this sum.
#[inline]
pub(crate) fn share(column: usize, difference: u64) -> u64 {
    difference.wrapping_mul(FACTORS[column % FACTORS.len()])
}

/// Multiplies each number of a row by the factor of its column, and returns the sum, from which the place of
/// the row is computed.
#[inline]
pub(crate) fn sum(numbers: impl Iterator<Item = u32>) -> u64 {
    let products = numbers.zip(&FACTORS).map(|(n, factor)| u64::from(n).wrapping_mul(*factor));
    products.fold(0, u64::wrapping_add)
}

/// A state that is offered to the set, which accepts the state if it is new.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Offer {
    pub(crate) place: u64,
    /// Index of the state's parent in `Offers::parents`.
    pub(crate) from: u16,
    /// Index of the actor whose event led to the state. The set ignores this index; callers use it to decide
    /// which properties to evaluate in the state.
    pub(crate) acting: u8,
}

/// States that are looked up and inserted together.
pub(crate) struct Offers<'a> {
    /// Number of steps from an initial state to these states.
    pub(crate) level: u32,
    pub(crate) packing: &'a Arc<Packing>,
    /// Packed rows of all states, one after the other.
    pub(crate) words: &'a [u64],
    pub(crate) states: &'a [Offer],
    pub(crate) parents: &'a [Parent],
}

impl Offers<'_> {
    #[inline]
    pub(crate) fn row(&self, index: usize) -> &[u64] {
        &self.words[index * self.packing.words..(index + 1) * self.packing.words]
    }
}

/// Set of visited states, stored as rows.
pub(crate) struct RowSet {
    table: ShardedLock<Table>,
    pub(super) used: CachePadded<AtomicUsize>,
    room: Room,
    most_doubled: usize,
}

/// The buckets of the set, at one size and with one packing of rows.
struct Table {
    words: Words,
    shape: Shape,
    packing: Arc<Packing>,
    /// Largest number that each column has contained so far. Rows must have room for these numbers.
    most: Vec<u32>,
    ways: Ways,
    /// Number of buckets: lines in which the search for a row can begin.
    buckets: usize,
    lines: usize,
    /// Number of threads that use the table. When the table grows, its rows are moved on as many threads,
    /// because no thread can use the table meanwhile.
    threads: usize,
}

impl RowSet {
    /// Creates a set that grows only while the process uses at most `most_memory` bytes of resident memory.
    pub(crate) fn within(most_memory: Option<u64>, width: usize, growth: Growth) -> RowSet {
        let Growth { most_doubled, in_small_pages } = growth;
        RowSet { most_doubled, ..RowSet::of(Words::reserve(in_small_pages), most_memory, width) }
    }

    fn of(words: Words, most_memory: Option<u64>, width: usize) -> RowSet {
        assert!(
            width <= FACTORS.len(),
            "a state has {width} components, which are too many for the table of visited states"
        );
        let table = Table {
            words,
            shape: Shape::of(1),
            packing: Arc::new(Packing::of(&vec![0; width])),
            most: vec![0; width],
            ways: Ways::default(),
            buckets: FEWEST,
            lines: FEWEST + TAIL,
            threads: 1,
        };
        RowSet {
            table: ShardedLock::new(table),
            used: CachePadded::default(),
            room: Room::within(most_memory),
            most_doubled: Growth::FAST.most_doubled,
        }
    }

    /// Sets the number of threads that use the set and help when it grows.
    pub(crate) fn shared_by(self, threads: usize) -> RowSet {
        self.write().threads = threads;
        self
    }

    fn read(&self) -> ShardedLockReadGuard<'_, Table> {
        self.table.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> ShardedLockWriteGuard<'_, Table> {
        self.table.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether the set has stopped growing, because the limit on memory is reached or the reserved address
    /// space is used up.
    pub(crate) fn is_full(&self) -> bool {
        self.room.is_full()
    }

    /// Returns the share of the table that is used, from 0 to 1, and the table's size in bytes.
    pub(crate) fn load(&self) -> (f64, u64) {
        let table = self.read();
        let share = self.used.load(Relaxed) as f64 / (table.buckets * table.shape.rows) as f64;
        (share, (table.lines * table.shape.line_bytes()) as u64)
    }

    /// Returns the current layout of rows. `known` is the layout that the caller has used so far. If `known`
    /// is still current, the same `Arc` is returned.
    pub(crate) fn packing(&self, known: Option<Arc<Packing>>) -> Arc<Packing> {
        let table = self.read();
        // Returns the caller's own `Arc` if its layout is still current. A clone would change the reference
        // count, which lies in a cache line that all threads read.
        let known = known.filter(|known| Arc::ptr_eq(known, &table.packing));
        known.unwrap_or_else(|| Arc::clone(&table.packing))
    }

    /// Packs all rows of the set again, in a layout into which `row` fits too, and returns this layout. If
    /// there is not enough memory, the set keeps its old layout, counts as full, and cannot accept `row`. The
    /// returned layout then fits `row`, but is not the layout of the set.
    pub(crate) fn widen(&self, row: &[u32]) -> Arc<Packing> {
        self.widen_all(row).unwrap_or_else(Arc::new)
    }

    /// Packs all rows of the set again, in a layout into which `row` fits too, and returns this layout. If
    /// there is not enough memory, the set keeps its old layout, and the layout that `row` needs is returned
    /// as an error.
    fn widen_all(&self, row: &[u32]) -> Result<Arc<Packing>, Packing> {
        let mut table = self.write();
        if let Some(packing) = table.wider(row) {
            let (before, after) = (table.shape, Shape::of(packing.words));
            let buckets = match before == after {
                true => table.buckets,
                // Computes the number of buckets with which at most seven eighths of the table are used.
                false => (self.used.load(Relaxed) * 8).div_ceil(after.rows * 7).max(table.buckets),
            };
            let bytes = buckets * after.line_bytes() - table.buckets * before.line_bytes();
            if !table.has_addresses(buckets, after) {
                self.room.fill();
                return Err(packing);
            }
            if bytes > LITTLE && !self.room.has(bytes) {
                return Err(packing);
            }
            table.write_as(packing, buckets);
        }
        Ok(Arc::clone(&table.packing))
    }

    /// Inserts states. Afterwards, `new` contains the indices of the states that were not in the set before.
    /// If the set is full, it may leave out some states.
    pub(crate) fn insert(&self, offers: &Offers<'_>, new: &mut Vec<u32>) {
        new.clear();
        let mut next = 0;
        while next < offers.states.len() {
            self.make_room(offers.states.len() - next);
            let table = self.read();
            if !table.ways.fits(offers.level) {
                drop(table);
                self.write().make_levels(offers.level);
                continue;
            }
            let rewritten;
            let words = match Arc::ptr_eq(&table.packing, offers.packing) {
                true => offers.words,
                false => match table.rewritten(offers) {
                    Ok(words) => {
                        rewritten = words;
                        &rewritten
                    }
                    Err(row) => {
                        drop(table);
                        match self.widen_all(&row) {
                            Ok(_) => continue,
                            Err(_) => break,
                        }
                    }
                },
            };
            let before = new.len();
            next = table.insert_all(&Offers { words, ..*offers }, next, new);
            self.used.fetch_add(new.len() - before, Relaxed);
            let lines = table.lines;
            drop(table);
            if next < offers.states.len() {
                self.lengthen(lines);
            }
        }
    }

    /// Grows the table, if memory allows it, until at least an eighth of it stays free after `more` new
    /// states.
    fn make_room(&self, more: usize) {
        loop {
            let (buckets, rows) = {
                let table = self.read();
                (table.buckets, table.shape.rows)
            };
            if (self.used.load(Relaxed) + more) * 8 <= buckets * rows * 7 || self.is_full() {
                break;
            }
            self.grow(buckets);
        }
    }

    /// Grows the table. `buckets` is the number of buckets that the caller has seen. If the table has another
    /// number by now, another thread has already grown it, and this call does nothing.
    fn grow(&self, buckets: usize) {
        let mut table = self.write();
        if table.buckets != buckets {
            return;
        }
        let more = if buckets <= self.most_doubled { buckets } else { buckets / 3 };
        // Leaves half of the reserved address space free, because rows may need more words later.
        if !table.has_addresses(2 * (buckets + more), table.shape) {
            self.room.fill();
        } else if self.room.has(more * table.shape.line_bytes()) {
            let packing = Arc::clone(&table.packing);
            table.rebuild(buckets + more, packing);
        }
    }

    /// Adds lines at the end of the table, because collisions have filled the last ones, which is very
    /// unlikely. `lines` is the number of lines that the caller has seen. If the table has another number by
    /// now, another thread has already added some, and this call does nothing.
    fn lengthen(&self, lines: usize) {
        let mut table = self.write();
        if table.lines == lines {
            table.lines += TAIL;
        }
    }

    /// Whether the set contains this row. `place` is the hash of the row that determines its bucket.
    pub(crate) fn contains(&self, row: &[u32], place: u64) -> bool {
        let table = self.read();
        let mut words = vec![0; table.packing.words];
        table.packing.pack(row, &mut words) && table.find(&words, place).is_some()
    }

    /// Returns all states whose rows have the place `of` (a hash of the row), each with its number of steps
    /// from an initial state. There is nearly always only one.
    pub(crate) fn at(&self, of: u64) -> Vec<(Vec<u32>, u32)> {
        let table = self.read();
        let mut found = Vec::new();
        for line in table.bucket(of)..table.lines {
            for index in 0..table.shape.rows {
                let Some((words, way)) = table.entry(line, index) else { return found };
                if place(sum(table.packing.numbers(&words))) == of {
                    found.push((table.packing.numbers(&words).collect(), table.ways.level(way)));
                }
            }
        }
        found
    }

    /// Returns the states that may be the parent of the state with this row. If a state has several parents,
    /// the set records only the one whose content has the smallest hash. The result can contain further
    /// states, because only parts of the parent's hash and place are stored.
    pub(crate) fn parents(&self, row: &[u32]) -> Vec<Vec<u32>> {
        let table = self.read();
        let mut words = vec![0; table.packing.words];
        table.packing.pack(row, &mut words);
        let known = table.find(&words, place(sum(row.iter().copied())));
        let way = known.and_then(|(line, index)| table.entry(line, index)).map(|(_, way)| way);
        let Some(way) = way else { return Vec::new() };
        let Some(above) = table.ways.level(way).checked_sub(1) else { return Vec::new() };
        let (least, most) = table.ways.places(way);
        let last = table.bucket(most);
        let mut found = Vec::new();
        for line in table.bucket(least)..table.lines {
            let mut is_full = true;
            for index in 0..table.shape.rows {
                match table.way(line, index) {
                    0 => is_full = false,
                    way if table.ways.level(way) == above => {
                        let words = table.entry(line, index).map(|(words, _)| words);
                        found.extend(words.map(|words| table.packing.numbers(&words).collect()));
                    }
                    _ => {}
                }
            }
            // Continues behind the last bucket that the parent can have, as long as lines are full: collisions can
            // have pushed the parent out of its bucket into one of these lines.
            if line >= last && !is_full {
                break;
            }
        }
        found
    }
}

impl Table {
    /// Returns the line in which the search for a row with this place begins. Lines are in the
    /// order of the places.
    #[inline]
    fn bucket(&self, place: u64) -> usize {
        ((u128::from(place) * self.buckets as u128) >> 64) as usize
    }

    /// Whether the reserved address space suffices for this number of buckets, with lines of this shape.
    fn has_addresses(&self, buckets: usize, shape: Shape) -> bool {
        let tail = self.lines - self.buckets + TAIL;
        (buckets + tail) * shape.line <= self.words.len()
    }

    /// Returns the words of a row, given its line and its index in the line.
    fn row(&self, line: usize, index: usize) -> &[AtomicU64] {
        self.shape.row(&self.words, line, index)
    }

    /// Returns the way to a row (how its state was first reached), or zero if there is no such row. Other
    /// threads must not insert meanwhile.
    fn way(&self, line: usize, index: usize) -> u32 {
        self.shape.way(&self.words, line, index)
    }

    /// Returns a row with the way to it (how its state was first reached), or `None` if there is no such row.
    fn entry(&self, line: usize, index: usize) -> Option<(Vec<u64>, u32)> {
        let row: Vec<u64> = self.row(line, index).iter().map(|word| word.load(Relaxed)).collect();
        (row[0] != 0).then(|| (row, self.way(line, index)))
    }

    /// Packs the offered rows again, because the layout of the table has changed since they were packed. If a
    /// row does not fit into the new layout, returns the numbers of this row as an error.
    #[cold]
    fn rewritten(&self, offers: &Offers<'_>) -> Result<Vec<u64>, Vec<u32>> {
        let mut words = vec![0; offers.states.len() * self.packing.words];
        for (index, to) in words.chunks_exact_mut(self.packing.words).enumerate() {
            let numbers: Vec<u32> = offers.packing.numbers(offers.row(index)).collect();
            if !self.packing.pack(&numbers, to) {
                return Err(numbers);
            }
        }
        Ok(words)
    }

    fn find(&self, row: &[u64], place: u64) -> Option<(usize, usize)> {
        for line in self.bucket(place)..self.lines {
            for index in 0..self.shape.rows {
                let known = self.row(line, index);
                match known[0].load(Relaxed) {
                    0 => return None,
                    word if word == row[0] && self.has_rest(line, index, &row[1..]) => {
                        return Some((line, index));
                    }
                    _ => {}
                }
            }
        }
        None
    }

    /// Whether the words of a stored row after its first word equal `rest`.
    fn has_rest(&self, line: usize, index: usize, rest: &[u64]) -> bool {
        let known = &self.row(line, index)[1..];
        rest.is_empty() || has_rest(known, self.shape.ways(&self.words, line, index), index, rest)
    }
}

/// Returns by how many bits the way to a row (how its state was first reached) is shifted in its word, which
/// contains the ways to two rows. `index` is the row's index in its line.
#[inline]
fn shift(index: usize) -> u32 {
    (index as u32 % 2) * u32::BITS
}

#[inline]
fn way_in(both: u64, index: usize) -> u32 {
    (both >> shift(index)) as u32
}

#[cfg(all(test, interleavings))]
mod interleavings;
#[cfg(test)]
mod tests;
