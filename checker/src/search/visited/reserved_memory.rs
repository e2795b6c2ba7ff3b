//! Memory for tables that grow without being moved.
//!
//! When a normal allocation becomes too small, the system moves it page by page, into small pages. A
//! processor caches the addresses of only a few pages. If a large table consisted of small pages, nearly
//! every lookup would have to wait for the address of its page. A table therefore reserves more of the
//! address space than it can ever fill, in large pages. Parts that are never used take no memory.

use std::ops::Deref;
use std::sync::atomic::AtomicU64;

use memmap2::{MmapMut, MmapOptions};
use self_cell::{MutBorrow, self_cell};
use zerocopy::FromBytes;

/// Number of words that a table reserves if the system lets a program reserve more address space than there is
/// memory. On a 64-bit system, this is a terabyte.
const MOST: usize = 1 << if usize::BITS < 64 { 26 } else { 37 };
/// Lower limit on the words that a table reserves. Some systems let a program reserve only as much address space
/// as there is memory. There, a table reserves one part in `SHARE` of this space, but at least this number of
/// words.
pub(super) const FEWEST: usize = 1 << 19;
const SHARE: usize = 2;

type Shared<'a> = &'a [AtomicU64];

self_cell! {
    /// A range of mapped memory, together with a view of it as atomic words.
    struct Mapped {
        owner: MutBorrow<MmapMut>,
        #[covariant]
        dependent: Shared,
    }
}

fn map(words: usize) -> std::io::Result<MmapMut> {
    MmapOptions::new().len(words * size_of::<u64>()).no_reserve_swap().map_anon()
}

/// Reserved words, more than any table needs. All are zero at first.
pub(super) struct Words(Mapped);

impl Words {
    /// Reserves the words for a table. Its first `small` bytes are in small pages, because a large page takes its
    /// whole size as soon as it is touched.
    ///
    /// # Panics
    /// The system does not even have memory for a small table.
    pub(super) fn reserve(small: usize) -> Words {
        Words::mapped(MOST, small)
    }

    #[cfg(test)]
    pub(super) fn at_most(most: usize) -> Words {
        Words::mapped(most, 0)
    }

    #[cfg_attr(not(target_os = "linux"), expect(unused_variables))]
    fn mapped(most: usize, small: usize) -> Words {
        let mut words = most;
        while words > FEWEST && map(words).is_err() {
            words /= 2;
        }
        let words = if words == most { most } else { (words / SHARE).max(FEWEST) };
        let map = map(words).unwrap_or_else(|error| {
            panic!("there is no memory for the table of visited states: {error}")
        });
        #[cfg(target_os = "linux")]
        if let Some(rest) = map.len().checked_sub(small) {
            // Asks for large pages, and ignores an error: small pages work too, but are slower.
            let _ = map.advise_range(memmap2::Advice::HugePage, small, rest);
        }
        Words(Mapped::new(MutBorrow::new(map), |map| {
            let words: &mut [AtomicU64] = FromBytes::mut_from_bytes(map.borrow_mut())
                .expect("mapped memory is aligned for words");
            words
        }))
    }
}

impl Deref for Words {
    type Target = [AtomicU64];

    #[inline]
    fn deref(&self) -> &[AtomicU64] {
        self.0.borrow_dependent()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::Ordering::Relaxed;

    use super::*;

    #[test]
    fn reserved_words_are_zero_and_can_be_written() {
        let small = 2 << 20;
        let words = Words::reserve(small);
        assert!(words.len() >= FEWEST / SHARE);
        for index in [0, small / 8, words.len() - 1] {
            assert_eq!(words[index].swap(7, Relaxed), 0);
            assert_eq!(words[index].load(Relaxed), 7);
        }
    }
}
