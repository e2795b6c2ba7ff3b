//! Buffer for the row of numbers that represents a state.

use std::ops::{Index, IndexMut};

use crate::search::spaces::interned::machines::actor_system_interface::Number;

/// A state as a row of numbers, with room for 64 columns, the maximum. Indices are taken modulo 64, so that accesses
/// need no bounds check.
pub(crate) struct Wide([Number; 1 << 6]);

impl Default for Wide {
    fn default() -> Self {
        Wide([0; 1 << 6])
    }
}

impl Wide {
    /// Returns the first `width` columns.
    pub(crate) fn numbers(&self, width: usize) -> &[Number] {
        &self.0[..width]
    }

    #[inline]
    pub(crate) fn copy(&mut self, row: &[Number]) {
        self.0.iter_mut().zip(row).for_each(|(to, number)| *to = *number);
    }
}

impl Index<usize> for Wide {
    type Output = Number;

    #[inline]
    fn index(&self, column: usize) -> &Number {
        &self.0[column % (1 << 6)]
    }
}

impl IndexMut<usize> for Wide {
    #[inline]
    fn index_mut(&mut self, column: usize) -> &mut Number {
        &mut self.0[column % (1 << 6)]
    }
}
