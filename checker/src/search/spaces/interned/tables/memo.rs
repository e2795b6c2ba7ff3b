//! Memo tables: hash tables from pairs of numbers to a number, for the innermost loop of the search.
//!
//! All threads share them, and lookups are lock-free. An entry is one word, so a reader never sees an incomplete
//! entry. An entry can get lost if it is inserted while the table grows. Its value is then computed again, with the
//! same result.

use std::sync::atomic::Ordering::{AcqRel, Acquire, Relaxed, Release};
use std::sync::{Arc, PoisonError};

use crossbeam_utils::CachePadded;
use prefetch_index::prefetch_index;
use rustc_hash::FxHashMap;

use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::sync::{AtomicBool, AtomicU64, AtomicUsize, Mutex, RwLock};

/// Bits that an entry has for the first number, the second number and the value. Larger numbers are stored in
/// a separate map behind a lock.
const BITS: (u32, u32, u32) = (20, 22, 22);
const MOST: Number = (1 << BITS.2) - 2;

const FEWEST: usize = if cfg!(interleavings) { 1 << 2 } else { 1 << 8 };

/// Number of entries up to which a table grows even if it has no room, because a smaller one would forget too often.
const ALWAYS_ROOM: usize = 1 << 16;

/// Number of times that a thread updates the shared entry counter while a table fills. Each update
/// invalidates the counter's cache line for all other threads, so updates are batched.
const COUNTED_OFTEN: usize = 1 << 10;

type Entries = Arc<[AtomicU64]>;

/// A hash table from pairs of numbers to numbers. Entries are removed only after [`Memo::limit`].
pub(crate) struct Memo {
    /// The current entries. An older and smaller copy is freed when no thread reads it any more.
    newest: RwLock<Entries>,
    length: AtomicUsize,
    used: CachePadded<AtomicUsize>,
    growing: Mutex<()>,
    large: RwLock<FxHashMap<(Number, Number), Number>>,
    has_large: AtomicBool,
    /// Number of bytes by which this table and some others may still grow. `None` if there is no such limit.
    room: Option<Arc<AtomicUsize>>,
}

impl Default for Memo {
    fn default() -> Self {
        Memo {
            newest: RwLock::new(empty(FEWEST)),
            length: AtomicUsize::new(FEWEST),
            used: CachePadded::default(),
            growing: Mutex::new(()),
            large: RwLock::default(),
            has_large: AtomicBool::new(false),
            room: None,
        }
    }
}

fn empty(length: usize) -> Entries {
    std::iter::repeat_with(AtomicU64::default).take(length).collect()
}

/// Packs two numbers into a key. Returns `None` if they are too large.
#[inline]
fn key(first: Number, second: Number) -> Option<u64> {
    let fits = first >> BITS.0 | second >> BITS.1 == 0;
    fits.then_some(u64::from(first) << BITS.1 | u64::from(second))
}

/// Returns the index of a key's bucket. Most keys consist of small numbers, and a multiplication makes them differ in
/// the upper bits. The index consists of these upper bits: `shift` is the number of lower bits to remove.
#[inline]
fn bucket(key: u64, shift: u32) -> usize {
    ((key ^ key >> 21).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> shift) as usize
}

/// Returns the value in an entry. An entry contains the value plus one, so that it is never zero: zero marks a free
/// place in the table.
#[inline]
fn value(entry: u64) -> Number {
    (entry & ((1 << BITS.2) - 1)) as Number - 1
}

fn shift(entries: &[AtomicU64]) -> u32 {
    u64::BITS - entries.len().trailing_zeros()
}

impl Memo {
    /// Makes the table forget its entries when it is full, instead of growing by more than `room` bytes. Several
    /// tables can share the same room.
    pub(crate) fn limit(&mut self, room: &Arc<AtomicUsize>) {
        self.room = Some(Arc::clone(room));
    }

    pub(crate) fn view(&self) -> MemoView<'_> {
        let entries = self.newest();
        MemoView { memo: self, shift: shift(&entries), entries, added: 0 }
    }

    /// Returns all entries as first number, second number and value. Entries that got lost while the table
    /// grew are missing.
    pub(crate) fn entries(&self) -> Vec<(Number, Number, Number)> {
        let entries = self.newest();
        let words = entries.iter().map(|entry| entry.load(Acquire)).filter(|entry| *entry != 0);
        let small = words.map(|entry| {
            let key = entry >> BITS.2;
            let second = key & ((1 << BITS.1) - 1);
            ((key >> BITS.1) as Number, second as Number, value(entry))
        });
        let large = self.large.read().unwrap_or_else(PoisonError::into_inner);
        small.chain(large.iter().map(|((one, two), value)| (*one, *two, *value))).collect()
    }

    fn newest(&self) -> Entries {
        Arc::clone(&self.newest.read().unwrap_or_else(PoisonError::into_inner))
    }

    fn insert_large(&self, first: Number, second: Number, value: Number) {
        let mut large = self.large.write().unwrap_or_else(PoisonError::into_inner);
        large.insert((first, second), value);
        self.has_large.store(true, Release);
    }

    /// Doubles a table of `length` entries, or empties it if it has no room. Does nothing if another thread is doubling
    /// the table, or has already done so.
    fn grow(&self, length: usize) {
        let Ok(_growing) = self.growing.try_lock() else { return };
        let before = self.newest();
        if before.len() != length {
            return;
        }
        let take = |left: usize| left.checked_sub(length * size_of::<AtomicU64>());
        let room = self.room.as_ref().filter(|_| length >= ALWAYS_ROOM);
        if room.is_some_and(|room| room.try_update(Relaxed, Relaxed, take).is_err()) {
            before.iter().for_each(|entry| entry.store(0, Relaxed));
            self.used.store(0, Relaxed);
            return;
        }
        let after = empty(2 * length);
        let entries = before.iter().map(|entry| entry.load(Acquire)).filter(|entry| *entry != 0);
        let kept = entries.filter(|entry| put(&after, *entry)).count();
        self.used.store(kept, Relaxed);
        *self.newest.write().unwrap_or_else(PoisonError::into_inner) = after;
        self.length.store(2 * length, Release);
    }

    fn get_large(&self, first: Number, second: Number) -> Option<Number> {
        let large = self.large.read().unwrap_or_else(PoisonError::into_inner);
        large.get(&(first, second)).copied()
    }
}

/// Inserts an entry. Returns false if the table has it already, or has no room.
fn put(entries: &[AtomicU64], entry: u64) -> bool {
    let (mask, mut index) = (entries.len() - 1, bucket(entry >> BITS.2, shift(entries)));
    for _ in 0..entries.len() {
        let place = &entries[index & mask];
        // Reads first, because even a failing compare-and-swap invalidates the cache line for other threads.
        let known = match place.load(Acquire) {
            0 => place.compare_exchange(0, entry, AcqRel, Acquire),
            known => Err(known),
        };
        match known {
            Ok(_) => return true,
            Err(known) if known == entry => return false,
            Err(_) => index += 1,
        }
    }
    false
}

/// One thread's view of a memo table. After the table has grown, the view uses the old entries until
/// [`MemoView::refresh`] is called.
pub(crate) struct MemoView<'s> {
    memo: &'s Memo,
    entries: Entries,
    shift: u32,
    /// Number of entries that this thread has added and not yet reported to the shared counter.
    added: usize,
}

impl MemoView<'_> {
    /// Prefetches the bucket of a pair of numbers.
    #[inline]
    pub(crate) fn prefetch(&self, first: Number, second: Number) {
        let key = u64::from(first) << BITS.1 | u64::from(second);
        prefetch_index(&*self.entries, bucket(key, self.shift));
    }

    #[inline]
    pub(crate) fn get(&self, first: Number, second: Number) -> Option<Number> {
        let Some(key) = key(first, second) else { return self.get_large(first, second) };
        // Looks into the first possible bucket here, because most keys are there. Only if another key is there, calls
        // `search` for the following buckets.
        let begin = bucket(key, self.shift);
        let entry = self.entries[begin].load(Acquire);
        if entry >> BITS.2 == key && entry != 0 {
            return Some(value(entry));
        }
        let found = if entry == 0 { None } else { self.search(key, begin + 1) };
        if found.is_none() { self.get_large(first, second) } else { found }
    }

    /// Continues the search for a key at `index`, bucket by bucket.
    #[inline(never)]
    fn search(&self, key: u64, mut index: usize) -> Option<Number> {
        for _ in 1..self.entries.len() {
            let entry = self.entries[index & (self.entries.len() - 1)].load(Acquire);
            if entry >> BITS.2 == key && entry != 0 {
                return Some(value(entry));
            }
            if entry == 0 {
                break;
            }
            index += 1;
        }
        None
    }

    /// Looks up a pair in the separate map for numbers that are too large for an entry.
    #[cold]
    fn get_large(&self, first: Number, second: Number) -> Option<Number> {
        if self.memo.has_large.load(Relaxed) { self.memo.get_large(first, second) } else { None }
    }

    /// Returns the value of a pair of numbers. If the table has none, computes it with `find` and stores it.
    #[inline]
    pub(crate) fn get_or(
        &mut self,
        one: Number,
        two: Number,
        find: impl FnOnce() -> Number,
    ) -> Number {
        self.get(one, two).unwrap_or_else(|| {
            let found = find();
            self.insert(one, two, found);
            found
        })
    }

    /// Stores the value of a pair that has none yet.
    #[cold]
    pub(crate) fn insert(&mut self, first: Number, second: Number, value: Number) {
        let Some(key) = key(first, second).filter(|_| value <= MOST) else {
            return self.memo.insert_large(first, second, value);
        };
        self.refresh();
        let is_added = put(&self.entries, key << BITS.2 | u64::from(value + 1));
        self.added += usize::from(is_added);
        // Updates the shared counter of entries, but only if this thread has inserted many entries or the table is
        // full. In a full table, other threads have inserted entries too, and the table grows when enough of them are
        // counted.
        if !is_added || self.added * COUNTED_OFTEN > self.entries.len() {
            let added = std::mem::take(&mut self.added);
            let used = self.memo.used.fetch_add(added, Relaxed) + added;
            // Grows the table only when three quarters of its entries are used, because a small table stays
            // in the processor's cache.
            if used * 4 > self.entries.len() * 3 {
                self.memo.grow(self.entries.len());
                self.refresh();
            }
        }
    }

    /// Switches to the newest copy of the table if it has grown.
    pub(crate) fn refresh(&mut self) {
        if self.memo.length.load(Acquire) != self.entries.len() {
            self.entries = self.memo.newest();
            self.shift = shift(&self.entries);
            self.added = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    #[test]
    fn the_memo_agrees_with_a_hash_map() {
        let (memo, mut plain) = (Memo::default(), HashMap::new());
        let mut known = memo.view();
        let edges = [0, 1, MOST - 1, MOST, MOST + 1, (1 << 20) - 1, 1 << 20, 1 << 22, u32::MAX];
        let small = (0..20_000u32).map(|n| (n % 97, n / 97 % 50, n));
        let large = edges.iter().flat_map(|a| edges.map(|b| (*a, b, a ^ b)));
        for (one, two, value) in small.chain(large) {
            assert_eq!(known.get(one, two), plain.get(&(one, two)).copied(), "{one} {two}");
            plain.entry((one, two)).or_insert_with(|| {
                known.insert(one, two, value);
                value
            });
        }
        assert!(plain.iter().all(|((one, two), value)| known.get(*one, *two) == Some(*value)));
    }

    #[test]
    fn a_memo_without_room_forgets_entries_and_never_has_a_wrong_one() {
        let mut memo = Memo::default();
        memo.limit(&Arc::new(AtomicUsize::new(ALWAYS_ROOM * 8)));
        let mut known = memo.view();
        for n in (0..300_000).chain(0..300_000) {
            assert_eq!(known.get_or(n % 700, n / 700, || n), n);
        }
        assert_eq!((known.entries.len(), known.get(0, 0)), (2 * ALWAYS_ROOM, None));
    }

    #[test]
    fn threads_read_from_the_memo_only_values_that_were_written() {
        let memo = Memo::default();
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| {
                    let mut known = memo.view();
                    for n in 0..40_000u32 {
                        let (one, two) = (n % 300, n / 300);
                        match known.get(one, two) {
                            Some(value) => assert_eq!(value, n),
                            None => known.insert(one, two, n),
                        }
                    }
                });
            }
        });
    }
}

/// Tests in which threads share a memo table, in every possible interleaving of their steps.
#[cfg(all(test, interleavings))]
mod interleavings {
    use loom::thread::spawn;

    use super::super::growing_list::GrowingList;
    use super::*;

    /// Lets two threads look up pairs of numbers and insert the missing ones. The pairs in `before` are
    /// inserted first.
    fn look_up_concurrently(before: &'static [Number], of_threads: [&'static [Number]; 2]) {
        loom::model(move || {
            let memo = Arc::new(Memo::default());
            before.iter().for_each(|n| memo.view().insert(*n, 2 * n, 3 * n));
            let ask = |order: &'static [Number]| {
                let memo = Arc::clone(&memo);
                spawn(move || {
                    let mut known = memo.view();
                    for n in order {
                        assert_eq!(known.get_or(*n, 2 * n, || 3 * n), 3 * n);
                    }
                })
            };
            let threads = of_threads.map(ask);
            threads.into_iter().for_each(|thread| thread.join().expect("it ends"));
            let known = memo.view();
            let all = [before, of_threads[0], of_threads[1]].concat();
            let found: Vec<_> = all.iter().map(|n| (n, known.get(*n, 2 * n))).collect();
            assert!(found.iter().all(|(n, found)| found.is_none_or(|found| found == *n * 3)));
            // Allows for missing entries only if the table has grown, because entries can get lost only then.
            let has_grown = known.entries.len() > FEWEST;
            assert!(has_grown || found.iter().all(|(_, found)| found.is_some()));
        });
    }

    #[test]
    fn a_thread_finds_or_recomputes_values_that_another_thread_memoizes() {
        look_up_concurrently(&[], [&[1, 2], &[2, 1]]);
    }

    #[test]
    fn a_thread_that_finds_a_memoized_number_also_sees_its_note() {
        loom::model(|| {
            let memo = Arc::new((Memo::default(), GrowingList::default()));
            let writes = {
                let memo = Arc::clone(&memo);
                spawn(move || {
                    // Creates the view before the writes, because this takes a lock, and a lock synchronises
                    // the threads. If the view were created after the writes, the test would not notice a
                    // missing memory ordering.
                    let mut known = memo.0.view();
                    memo.1.set(3, 7);
                    known.insert(1, 2, 3);
                })
            };
            if let Some(number) = memo.0.view().get(1, 2) {
                assert_eq!(memo.1.view().get(number as usize), 7);
            }
            writes.join().expect("it ends");
        });
    }

    #[test]
    fn memoized_values_stay_correct_while_the_table_grows() {
        look_up_concurrently(&[1, 2, 3], [&[4], &[5, 1]]);
    }
}
