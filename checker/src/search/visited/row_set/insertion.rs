//! Inserts rows into the table on many threads at once, without a lock between them.

use std::sync::atomic::Ordering::{AcqRel, Acquire, Relaxed, Release};

use prefetch_index::prefetch_index;

use super::super::Inserted;
use super::{Offer, Offers, Shape, Table, shift, way_in};
use crate::search::sync::{AtomicU64, spin_loop};

/// Number of offers by which prefetching runs ahead of the insertion.
const AHEAD: usize = 24;

impl Table {
    /// Inserts all offers from the index `next` on. Their rows must be packed in the table's layout. Returns
    /// the index of the first offer for which there was no room, or the number of offers if there was room
    /// for all.
    pub(super) fn insert_all(&self, offers: &Offers<'_>, next: usize, new: &mut Vec<u32>) -> usize {
        // Calls the function with a constant shape (number of words and rows in a line) where possible, so that
        // the compiler creates faster code for this shape.
        match self.shape {
            Shape::SHORT => self.insert_of(Shape::SHORT, offers, next, new),
            Shape::MIDDLE => self.insert_of(Shape::MIDDLE, offers, next, new),
            shape => self.insert_of(shape, offers, next, new),
        }
    }

    #[inline(always)]
    fn insert_of(
        &self,
        shape: Shape,
        offers: &Offers<'_>,
        next: usize,
        new: &mut Vec<u32>,
    ) -> usize {
        let ways = offers.parents.iter().map(|parent| self.ways.written(offers.level, *parent));
        let ways: Vec<u32> = ways.collect();
        let lines = &self.words[..self.lines * shape.line];
        let rows = offers.words.chunks_exact(shape.words);
        // Prefetches close together, so that the processor looks up the addresses of several pages at once.
        let prefetch = |offer: &Offer| prefetch_index(lines, self.bucket(offer.place) * shape.line);
        offers.states[next..].iter().take(AHEAD).for_each(prefetch);
        for (index, (row, offer)) in rows.zip(offers.states).enumerate().skip(next) {
            offers.states.get(index + AHEAD).into_iter().for_each(prefetch);
            let way = ways[usize::from(offer.from)];
            match self.insert(shape, &lines[self.bucket(offer.place) * shape.line..], row, way) {
                Inserted::New => new.push(index as u32),
                Inserted::Known => {}
                Inserted::NoRoom => return index,
            }
        }
        offers.states.len()
    }

    /// Inserts a row into the first free position in these lines, unless the lines already contain the row.
    #[inline(always)]
    pub(super) fn insert(
        &self,
        shape: Shape,
        lines: &[AtomicU64],
        row: &[u64],
        way: u32,
    ) -> Inserted {
        let (first, rest) = (row[0], &row[1..]);
        for line in lines.chunks_exact(shape.line) {
            for index in 0..shape.rows {
                let begin = index * shape.words;
                let mut word = line[begin].load(Relaxed);
                if word != first && word != 0 {
                    continue;
                }
                let ways = &line[shape.rows * shape.words + index / 2];
                let known = &line[begin + 1..begin + shape.words];
                if word == 0 {
                    match line[begin].compare_exchange(0, first, AcqRel, Relaxed) {
                        Ok(_) => {
                            known.iter().zip(rest).for_each(|(to, word)| to.store(*word, Relaxed));
                            // Writes the way last. Other threads wait as long as it is zero, and a way is
                            // never zero, so they see only complete rows.
                            ways.fetch_or(u64::from(way) << shift(index), Release);
                            return Inserted::New;
                        }
                        Err(other) => word = other,
                    }
                }
                if word == first && (rest.is_empty() || has_rest(known, ways, index, rest)) {
                    let known = way_in(ways.load(Acquire), index);
                    if known == 0 || !self.ways.is_shorter(known, way) {
                        self.found_again(ways, index, way);
                    }
                    return Inserted::Known;
                }
            }
        }
        Inserted::NoRoom
    }

    /// Replaces the stored way to a state that was found again, if the new `way` is better.
    fn found_again(&self, ways: &AtomicU64, index: usize, way: u32) {
        let mut both = ways.load(Acquire);
        loop {
            let known = way_in(both, index);
            if known == 0 {
                spin_loop();
                both = ways.load(Acquire);
                continue;
            }
            let better = self.ways.better(known, way);
            if better == known {
                return;
            }
            let other = both & !(u64::from(u32::MAX) << shift(index));
            let written = other | u64::from(better) << shift(index);
            match ways.compare_exchange_weak(both, written, Relaxed, Acquire) {
                Ok(_) => return,
                Err(changed) => both = changed,
            }
        }
    }
}

/// Whether the words of a stored row after its first word (`known`) equal `rest`. Waits until the thread that
/// inserts the stored row has written all of it.
#[inline]
pub(super) fn has_rest(known: &[AtomicU64], ways: &AtomicU64, index: usize, rest: &[u64]) -> bool {
    while way_in(ways.load(Acquire), index) == 0 {
        spin_loop();
    }
    known.iter().zip(rest).all(|(known, word)| known.load(Relaxed) == *word)
}
