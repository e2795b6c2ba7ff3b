//! Ordinary memory for the tables in tests of interleavings, which are small. This memory replaces the mapped memory
//! of other tables, because loom cannot watch words there.

use std::ops::Deref;

use crate::search::sync::AtomicU64;

pub(super) const FEWEST: usize = 1 << 4;

/// Atomic words on the heap.
pub(super) struct Words(Box<[AtomicU64]>);

impl Words {
    pub(super) fn reserve(_: usize) -> Words {
        Words::at_most(FEWEST)
    }

    pub(super) fn at_most(most: usize) -> Words {
        Words(std::iter::repeat_with(AtomicU64::default).take(most).collect())
    }
}

impl Deref for Words {
    type Target = [AtomicU64];

    fn deref(&self) -> &[AtomicU64] {
        &self.0
    }
}
