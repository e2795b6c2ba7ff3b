//! Lists of words that can grow while other threads read them without a lock.

use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::sync::{OnceLock, PoisonError};

use prefetch_index::prefetch_index;

use crate::search::sync::{AtomicU64, AtomicUsize, Mutex};

const MOST_GENERATIONS: usize = 32;
const FIRST_LENGTH: usize = if cfg!(interleavings) { 1 << 1 } else { 1 << 6 };

/// An array that doubles its length when it grows. Old copies stay allocated, so a thread that still reads
/// one of them misses only what was written later.
pub(crate) struct Generations {
    all: [OnceLock<Box<[AtomicU64]>>; MOST_GENERATIONS],
    newest: AtomicUsize,
}

fn zeros(length: usize) -> Box<[AtomicU64]> {
    std::iter::repeat_with(AtomicU64::default).take(length).collect()
}

impl Default for Generations {
    fn default() -> Self {
        let all = [const { OnceLock::new() }; MOST_GENERATIONS];
        all[0].get_or_init(|| zeros(FIRST_LENGTH));
        Generations { all, newest: AtomicUsize::new(0) }
    }
}

impl Generations {
    #[inline]
    pub(crate) fn newest(&self) -> &[AtomicU64] {
        self.all[self.newest.load(Acquire)].get().map_or(&[], |words| words)
    }

    /// Doubles the array. `copy` transfers the old words into the new array, which is all zeros. Only one
    /// thread at a time may call this.
    pub(crate) fn grow(&self, copy: impl FnOnce(&[AtomicU64], &[AtomicU64])) {
        self.replace(zeros(2 * self.newest().len()), copy);
    }

    /// Makes `after` the newest array, after `copy` has transferred the old words into it.
    fn replace(&self, after: Box<[AtomicU64]>, copy: impl FnOnce(&[AtomicU64], &[AtomicU64])) {
        copy(self.newest(), &after);
        let next = self.newest.load(Relaxed) + 1;
        self.all[next].get_or_init(|| after);
        self.newest.store(next, Release);
    }
}

/// A list of words that grows on demand. Words that were never set are zero.
#[derive(Default)]
pub(crate) struct GrowingList {
    words: Generations,
}

/// Returns a much longer array of zeros for a large list of this length, or `None` if the list should only double. A
/// list that doubles takes about three times the memory of its words, because its old copies stay allocated. An array of
/// 64 MiB or more comes straight from the operating system, and takes memory only where it is written.
#[cfg(not(all(test, interleavings)))]
fn leap(length: usize) -> Option<Box<[AtomicU64]>> {
    let longer = match length.ilog2() {
        14..23 => 1 << 23,
        23..27 => 1 << 27,
        _ => return None,
    };
    if base::limits::limits_reserved_memory() {
        return None;
    }
    <[AtomicU64] as zerocopy::FromZeros>::new_box_zeroed_with_elems(longer).ok()
}

#[cfg(all(test, interleavings))]
fn leap(_: usize) -> Option<Box<[AtomicU64]>> {
    None
}

impl GrowingList {
    pub(crate) fn view(&self) -> ListView<'_> {
        ListView { list: self, known: self.newest() }
    }

    fn newest(&self) -> &[AtomicU64] {
        self.words.newest()
    }

    /// Sets a word. Only one thread at a time may call this, so the caller must hold a lock.
    pub(crate) fn set(&self, index: usize, word: u64) {
        while index >= self.newest().len() {
            let length = self.newest().len();
            self.words.replace(
                leap(length).unwrap_or_else(|| zeros(2 * length)),
                |before, after| {
                    after
                        .iter()
                        .zip(before)
                        .for_each(|(to, from)| to.store(from.load(Acquire), Relaxed));
                },
            );
        }
        self.newest()[index].store(word, Release);
    }

    /// Sets a word without a lock. The word is lost if the list grows at the same time, so this method is
    /// only for words that can be computed again.
    pub(crate) fn suggest(&self, index: usize, word: u64) {
        if let Some(known) = self.newest().get(index) {
            known.store(word, Release);
        }
    }
}

/// One thread's view of a list. After the list has grown, the view may still read an old copy, in which the
/// latest words are missing.
#[derive(Clone, Copy)]
pub(crate) struct ListView<'s> {
    list: &'s GrowingList,
    known: &'s [AtomicU64],
}

impl<'s> ListView<'s> {
    #[inline]
    pub(crate) fn get(&mut self, index: usize) -> u64 {
        match self.known.get(index) {
            Some(word) => word.load(Relaxed),
            None => self.get_new(index),
        }
    }

    /// Switches to the newest copy of the list, the only one that receives the words of
    /// [`GrowingList::suggest`].
    pub(crate) fn refresh(&mut self) {
        let newest = self.list.newest();
        // Assigns the field only if the list has grown. Views of several threads are neighbours in memory, so each
        // write would invalidate a cache line of other threads.
        if newest.len() != self.known.len() {
            self.known = newest;
        }
    }

    /// Returns all words of the list as of the last refresh, in groups of `N`.
    #[inline]
    pub(crate) fn groups<const N: usize>(&self) -> &'s [[AtomicU64; N]] {
        self.known.as_chunks().0
    }

    /// Returns the `N` words from `index` on. All of them must have been set.
    #[inline]
    pub(crate) fn several<const N: usize>(&mut self, index: usize) -> &'s [AtomicU64; N] {
        if index + N > self.known.len() {
            self.known = self.list.newest();
        }
        self.known[index..index + N].try_into().expect("that many")
    }

    #[cold]
    fn get_new(&mut self, index: usize) -> u64 {
        self.known = self.list.newest();
        self.known.get(index).map_or(0, |word| word.load(Acquire))
    }

    #[inline]
    pub(crate) fn prefetch(&self, index: usize) {
        prefetch_index(self.known, index);
    }

    /// Returns the words of a short list in [`Spans`], given its position and length.
    #[inline]
    pub(crate) fn words(&mut self, span: Span) -> &'s [AtomicU64] {
        self.range(span.begin(), span.len())
    }

    /// Returns the `length` words from `begin` on. All of them must have been set.
    #[inline]
    pub(crate) fn range(&mut self, begin: usize, length: usize) -> &'s [AtomicU64] {
        if begin + length > self.known.len() {
            self.known = self.list.newest();
        }
        &self.known[begin..begin + length]
    }
}

/// Position and length of a list in [`Spans`], packed into one word. The highest bit is always set, so that a
/// span is never zero. The second highest is free for a flag of the caller.
#[derive(Clone, Copy)]
pub(crate) struct Span(pub(crate) u64);

const LENGTH_BITS: u32 = 20;

impl Span {
    #[inline]
    pub(crate) fn begin(self) -> usize {
        (self.0 << 2 >> (LENGTH_BITS + 2)) as usize
    }

    #[inline]
    pub(crate) fn len(self) -> usize {
        self.0 as usize & ((1 << LENGTH_BITS) - 1)
    }
}

/// Many short lists of words, stored end to end.
#[derive(Default)]
pub(crate) struct Spans {
    words: GrowingList,
    length: Mutex<usize>,
}

impl Spans {
    pub(crate) fn add(&self, words: &[u64]) -> Span {
        assert!(
            words.len() < 1 << LENGTH_BITS,
            "an actor has more than a million possible events at once, which the search does not support"
        );
        let mut length = self.length.lock().unwrap_or_else(PoisonError::into_inner);
        let begin = *length;
        words.iter().zip(begin..).for_each(|(word, index)| self.words.set(index, *word));
        *length += words.len();
        Span(1 << 63 | (begin as u64) << LENGTH_BITS | words.len() as u64)
    }

    pub(crate) fn view(&self) -> ListView<'_> {
        self.words.view()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_view_created_before_the_list_grows_can_read_new_items() {
        let spans = Spans::default();
        let lists: Vec<Vec<u64>> =
            (0..300).map(|n| (0..n % 7).map(|word| word * n).collect()).collect();
        let mut early = spans.view();
        let added: Vec<Span> = lists.iter().map(|list| spans.add(list)).collect();
        for (span, list) in added.iter().zip(&lists) {
            for view in [&mut early, &mut spans.view()] {
                let read: Vec<u64> = view.words(*span).iter().map(|w| w.load(Relaxed)).collect();
                assert_eq!(read, *list);
            }
        }
        assert_eq!(early.get(1 << 40), 0);
    }
}

/// Tests in which threads read while a list grows, in every possible interleaving of their steps.
#[cfg(all(test, interleavings))]
mod interleavings {
    use std::sync::Arc;

    use loom::thread::spawn;

    use super::*;

    #[test]
    fn a_thread_that_receives_a_span_can_read_its_words() {
        loom::model(|| {
            let (spans, told) = (Arc::new(Spans::default()), Arc::new(AtomicU64::default()));
            let add = |words: &'static [u64]| {
                let (spans, told) = (Arc::clone(&spans), Arc::clone(&told));
                spawn(move || told.store(spans.add(words).0, Release))
            };
            let threads = [&[1, 1][..], &[2, 2, 2]].map(add);
            let mut view = spans.view();
            let span = Span(told.load(Acquire));
            if span.0 != 0 {
                let words = view.words(span).iter().map(|word| word.load(Relaxed));
                assert!(words.eq(std::iter::repeat_n(span.len() as u64 - 1, span.len())));
            }
            threads.into_iter().for_each(|thread| thread.join().expect("it ends"));
        });
    }
}
