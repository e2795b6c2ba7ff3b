//! Compresses blocks of rows, in which neighbours are often siblings and share most of their numbers.
//!
//! A block is stored column by column. A column has the number of bits of its largest number, a bit for each row that
//! says whether its number differs from that of the row before, and the numbers that differ.

use super::block_file::{Block, BlockFile};
use super::halt::Halt;

/// Returns the number of rows in a block of a level with this number of states. Small levels have small blocks, so
/// that all threads get some.
pub(super) fn rows_in_block(states: u64, threads: usize) -> usize {
    (states / (8 * threads as u64)).clamp(16, 2048) as usize
}

/// Buffers with which one thread writes and reads blocks of rows.
pub(super) struct RowBlocks {
    /// Number of columns in a row.
    pub(super) width: usize,
    bytes: Vec<u8>,
    differing: Vec<u32>,
}

impl RowBlocks {
    pub(super) fn new(width: usize) -> RowBlocks {
        RowBlocks { width, bytes: Vec::new(), differing: Vec::new() }
    }

    /// Appends rows to a file, as one block.
    pub(super) fn write(&mut self, rows: &[u32], file: &BlockFile) -> Result<Block, Halt> {
        let (width, count) = (self.width, rows.len() / self.width);
        let (bytes, differing) = (&mut self.bytes, &mut self.differing);
        bytes.clear();
        bytes.extend((count as u32).to_le_bytes());
        differing.resize(count + 1, 0);
        for column in 0..width {
            let (mut before, mut found, mut all) = (0, 0, 0);
            for eight in rows.chunks(8 * width) {
                let mut flags = 0;
                for (index, row) in eight.chunks_exact(width).enumerate() {
                    let differs = row[column] != before;
                    (before, differing[found]) = (row[column], row[column]);
                    found += usize::from(differs);
                    flags |= u8::from(differs) << index;
                    all |= before;
                }
                bytes.push(flags);
            }
            let bits = (u32::BITS - all.leading_zeros()) as usize;
            bytes.push(bits as u8);
            let (mut pending, mut filled) = (0u64, 0);
            for number in &differing[..found] {
                pending |= u64::from(*number) << filled;
                filled += bits;
                if filled >= 32 {
                    bytes.extend((pending as u32).to_le_bytes());
                    (pending, filled) = (pending >> 32, filled - 32);
                }
            }
            bytes.extend(&pending.to_le_bytes()[..filled.div_ceil(8)]);
        }
        file.append(bytes)
    }

    /// Replaces the content of `rows` by the rows of a block.
    pub(super) fn read(
        &mut self,
        file: &BlockFile,
        block: Block,
        rows: &mut Vec<u32>,
    ) -> Result<(), Halt> {
        let length = file.read(block, &mut self.bytes)?.len();
        // Adds bytes at the end, so that each number can be read with one load of eight bytes.
        self.bytes.resize(self.bytes.len().max(length + 8), 0);
        let word = |at: usize| {
            u64::from_le_bytes(*self.bytes[at..].first_chunk().expect("eight bytes follow"))
        };
        let (width, count, mut at) = (self.width, word(0) as u32 as usize, 4);
        rows.resize(count * width, 0);
        for column in 0..width {
            let flags = &self.bytes[at..][..count.div_ceil(8)];
            let bits = usize::from(self.bytes[at + flags.len()]);
            let (mut position, mut number) = (8 * (at + flags.len() + 1), 0);
            for (index, row) in rows.chunks_exact_mut(width).enumerate() {
                let differs = flags[index / 8] >> (index % 8) & 1 != 0;
                let next = (word(position / 8) >> (position % 8) & ((1 << bits) - 1)) as u32;
                number = std::hint::select_unpredictable(differs, next, number);
                position += bits * usize::from(differs);
                row[column] = number;
            }
            at = position.div_ceil(8);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_of_any_numbers_are_read_back_unchanged() {
        let (mut random, file) = (fastrand::Rng::with_seed(2), BlockFile::new(None));
        for _ in 0..300 {
            let (width, bits) = (random.usize(1..9), random.u32(0..=32));
            let mut number = |_| (random.u64(..) & ((1 << bits) - 1)) as u32 * random.u32(..2);
            let rows: Vec<u32> = (0..width * (bits as usize * 7 % 50)).map(&mut number).collect();
            let (mut blocks, mut read) = (RowBlocks::new(width), vec![7; 3]);
            let block = blocks.write(&rows, &file).expect("memory has room");
            RowBlocks::new(width).read(&file, block, &mut read).expect("the block is in memory");
            assert_eq!(read, rows);
        }
    }
}
