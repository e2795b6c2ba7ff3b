//! Packs rows of numbers into few bits.

/// Factors of the columns. Each number of a row is multiplied by the factor of its column, and the sum of the
/// products determines the row's bucket. Because the factors differ, changes in two columns rarely cancel
/// out.
pub(super) const FACTORS: [u64; 64] = {
    let (mut factors, mut index) = ([0; 64], 0);
    let mut state: u64 = 0x9e37_79b9_7f4a_7c15;
    while index < factors.len() {
        state = state.wrapping_mul(0xd129_0d3a_6c2f_4b25).wrapping_add(0x9e37_79b9_7f4a_7c15);
        factors[index] = (state ^ state >> 29) | 1;
        index += 1;
    }
    factors
};

/// Bit that marks the first word of a row as used. The numbers have the 63 bits below this bit.
const TAKEN: u64 = 1 << 63;

/// Maximum number of spare bits for each column, as far as the words have room for them. A column with spare
/// bits can take larger numbers than it has had so far, so the rows have to be packed again less often.
const MOST_SPARE: u32 = 8;

/// Position of a column's number in the words of a row. No number is split between two words.
#[derive(Clone, Copy)]
struct Field {
    word: u32,
    shift: u32,
    mask: u32,
}

impl Field {
    /// Extracts the number of this column from its word.
    #[inline]
    fn of(&self, word: u64) -> u32 {
        (word >> self.shift) as u32 & self.mask
    }
}

/// Contribution of each byte of a one-word row to the row's sum, in which each number of the row is multiplied by
/// the factor of its column. The first index is the position of the byte in the word, the second its value.
pub(super) type Shares = [[u64; 256]; 8];

/// Returns the sum of the numbers in a one-word row, each multiplied by the factor of its column. This sum
/// determines the row's bucket. `shares` comes from [`Packing::shares`].
#[inline]
pub(super) fn sum_of_word(shares: &Shares, word: u64) -> u64 {
    let parts =
        shares.iter().zip(word.to_le_bytes()).map(|(shares, byte)| shares[usize::from(byte)]);
    parts.fold(0, u64::wrapping_add)
}

/// Layout that packs the numbers of a row into as few words as possible.
pub(crate) struct Packing {
    fields: Vec<Field>,
    /// Number of words in a row, at least one.
    pub(crate) words: usize,
}

impl Packing {
    /// Creates a layout for rows whose numbers are at most `most`, by column. Columns also accept larger
    /// numbers if the words have spare bits.
    pub(crate) fn of(most: &[u32]) -> Packing {
        let with = |spare: u32| {
            let bits = |most: &u32| match u32::BITS - most.leading_zeros() {
                0 => 0,
                needed => (needed + spare).min(u32::BITS),
            };
            Packing::with(most.iter().map(bits))
        };
        let tight = with(0);
        let roomy = (1..=MOST_SPARE).rev().map(with).find(|roomy| roomy.words == tight.words);
        roomy.unwrap_or(tight)
    }

    fn with(columns: impl Iterator<Item = u32>) -> Packing {
        let mut free = vec![u64::BITS - 1];
        let field = |bits: u32| {
            let word = free.iter().position(|free| *free >= bits).unwrap_or(free.len());
            if word == free.len() {
                free.push(u64::BITS);
            }
            free[word] -= bits;
            let mask = if bits == 0 { 0 } else { u32::MAX >> (u32::BITS - bits) };
            // The shift of a column without bits does not matter, because its mask removes every bit.
            Field { word: word as u32, shift: if bits == 0 { 0 } else { free[word] }, mask }
        };
        let fields = columns.map(field).collect();
        Packing { fields, words: free.len() }
    }

    /// Packs a row into `words`. Returns false if a number is too large for its column.
    pub(crate) fn pack(&self, numbers: &[u32], words: &mut [u64]) -> bool {
        words.fill(0);
        words[0] = TAKEN;
        let mut beyond = 0;
        for (field, &number) in self.fields.iter().zip(numbers) {
            words[field.word as usize] |= u64::from(number) << field.shift;
            beyond |= number & !field.mask;
        }
        beyond == 0
    }

    /// Tells how to change a packed row when the number in `column` changes by `difference` to
    /// `after`. Returns the index of the word to change, the value to add to this word, and the
    /// bits of `after` that do not fit. If such bits exist, the changed row is invalid.
    #[inline]
    pub(crate) fn difference(
        &self,
        column: usize,
        difference: u64,
        after: u32,
    ) -> (usize, u64, u32) {
        let Field { word, shift, mask } = self.fields[column];
        (word as usize, difference << shift, after & !mask)
    }

    /// Converts a packed row from the layout `before` to this layout, and writes it into `to`. All its
    /// numbers must fit into this layout.
    #[inline]
    pub(super) fn rewrite(&self, before: &Packing, words: &[u64], to: &mut [u64]) {
        to.fill(0);
        to[0] = TAKEN;
        for (field, number) in self.fields.iter().zip(before.numbers(words)) {
            to[field.word as usize] |= u64::from(number) << field.shift;
        }
    }

    /// Computes what each byte of a one-word row adds to the sum that determines the row's bucket. With these
    /// tables, a growing set of visited states quickly finds the new buckets of millions of rows.
    pub(super) fn shares(&self) -> Box<Shares> {
        let mut of_bits = [0u64; 64];
        for (field, factor) in self.fields.iter().zip(&FACTORS) {
            for bit in 0..u32::BITS - field.mask.leading_zeros() {
                of_bits[(field.shift + bit) as usize] = factor.wrapping_shl(bit);
            }
        }
        let mut shares = Box::new([[0u64; 256]; 8]);
        for (shares, bits) in shares.iter_mut().zip(of_bits.as_chunks::<8>().0) {
            for byte in 1..shares.len() {
                // Adds the share of the byte's lowest set bit to the entry for the byte without this bit,
                // which has already been computed.
                let lowest = bits[byte.trailing_zeros() as usize];
                shares[byte] = shares[byte & (byte - 1)].wrapping_add(lowest);
            }
        }
        shares
    }

    /// Returns the number of columns in a row.
    pub(crate) fn width(&self) -> usize {
        self.fields.len()
    }

    /// Appends the numbers of a packed row to `to`.
    #[inline]
    pub(crate) fn read(&self, words: &[u64], to: &mut Vec<u32>) {
        match *words {
            // Nearly all rows have one word.
            [word] => to.extend(self.fields.iter().map(|field| field.of(word))),
            _ => to.extend(self.numbers(words)),
        }
    }

    /// Iterates over the numbers of a packed row.
    #[inline]
    pub(crate) fn numbers<'a>(&'a self, words: &'a [u64]) -> impl Iterator<Item = u32> + 'a {
        self.fields.iter().map(|field| field.of(words[field.word as usize]))
    }
}

#[cfg(test)]
mod tests {
    use super::super::row_set::sum;
    use super::*;

    #[test]
    fn packed_rows_are_unpacked_unchanged() {
        let rows: [&[u32]; 5] = [
            &[0, 0, 0],
            &[5, 0, 1 << 30],
            &[u32::MAX; 9],
            &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10],
            &[u32::MAX, 1, u32::MAX, 0, 77, u32::MAX],
        ];
        for row in rows {
            let packing = Packing::of(row);
            let mut words = vec![7; packing.words];
            assert!(packing.pack(row, &mut words) && words[0] & TAKEN != 0);
            assert_eq!(packing.numbers(&words).collect::<Vec<_>>(), row);
            if let [word] = &*words {
                assert_eq!(sum_of_word(&packing.shares(), *word), sum(row.iter().copied()));
            }
            let mut other = row.to_vec();
            for column in 0..row.len() {
                let after = row[column] / 3;
                let difference = u64::from(after).wrapping_sub(u64::from(row[column]));
                let (word, added, beyond) = packing.difference(column, difference, after);
                assert_eq!(beyond, 0);
                words[word] = words[word].wrapping_add(added);
                other[column] = after;
                assert_eq!(packing.numbers(&words).collect::<Vec<_>>(), other);
            }
        }
    }

    #[test]
    fn numbers_too_large_for_their_column_are_not_packed() {
        let packing = Packing::of(&[3, 0]);
        let words = &mut [0];
        assert!(packing.words == 1 && !packing.pack(&[1 << 10, 0], words));
        assert!(!packing.pack(&[1, 1], words), "a column without bits accepts only 0");
        assert!(packing.pack(&[1 << 9, 0], words), "spare bits accept larger numbers");
        assert_ne!(packing.difference(1, 1, 1).2, 0);
    }
}
