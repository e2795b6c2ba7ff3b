//! Maps arbitrary numbers to consecutive numbers from 0.

use rustc_hash::FxHashMap;

/// Maps each number to a new one, from 0 on, in the order of the first lookups. Small numbers are looked up
/// in a table and large ones in a hash map, because most numbers that are looked up are small.
#[derive(Debug)]
pub struct ConsecutiveNumbers {
    /// For each small number, its new number plus 1, or 0 if it has none yet. The operating system provides
    /// the zeros, so that parts of the table that are never touched cost nothing.
    small: Vec<u32>,
    large: FxHashMap<u32, u32>,
    count: u32,
}

impl ConsecutiveNumbers {
    /// Creates a map with a table for the numbers below `small`.
    pub fn new(small: usize) -> ConsecutiveNumbers {
        ConsecutiveNumbers { small: vec![0; small], large: FxHashMap::default(), count: 0 }
    }

    /// Returns the new number for `number`, and assigns one at the first lookup.
    #[inline]
    pub fn of(&mut self, number: u32) -> u32 {
        let known = match self.small.get_mut(number as usize) {
            Some(known) => known,
            None => self.large.entry(number).or_insert(0),
        };
        if *known == 0 {
            self.count += 1;
            *known = self.count;
        }
        *known - 1
    }

    /// Number of different numbers that were looked up.
    #[expect(clippy::len_without_is_empty, reason = "no caller asks whether there are none")]
    pub fn len(&self) -> u32 {
        self.count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_numbered_in_the_order_of_their_first_lookup() {
        let mut numbers = ConsecutiveNumbers::new(3);
        let new = [7, 2, 7, u32::MAX, 0, 2, 3].map(|number| numbers.of(number));
        assert_eq!((new, numbers.len()), ([0, 1, 0, 2, 3, 1, 4], 5));
    }
}
