//! Stores states of the frontier as rows of numbers.

use std::sync::Arc;

use crate::search::spaces::Chunk;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::visited::Packing;

/// States as rows of equal width, end to end. A row has a node for each actor (its local state with the messages in
/// flight to it), a node for the messages to receivers outside the system, the history, and the counters of limited
/// events (such as crashes).
#[derive(Default)]
pub(crate) struct Rows {
    count: usize,
    /// Rows as plain numbers, for a visited set that does not store rows.
    numbers: Vec<Number>,
    /// Rows in packed form, as the visited set stores them. This saves memory, since a frontier can have
    /// millions of rows.
    written: Option<Written>,
}

/// Packed rows, with the packing in which they were written.
struct Written {
    packing: Arc<Packing>,
    words: Vec<u64>,
}

impl Chunk for Rows {
    fn len(&self) -> usize {
        self.count
    }
}

impl Rows {
    /// Appends a row of plain numbers.
    pub(crate) fn push(&mut self, row: &[Number]) {
        self.count += 1;
        self.numbers.extend_from_slice(row);
    }

    /// Appends a row in packed form. Returns false, and appends nothing, if the rows that are already stored have
    /// another `packing`.
    pub(crate) fn push_written(&mut self, packing: &Arc<Packing>, row: &[u64]) -> bool {
        let first = || Written { packing: Arc::clone(packing), words: Vec::new() };
        let written = self.written.get_or_insert_with(first);
        let is_one = Arc::ptr_eq(&written.packing, packing);
        if is_one {
            self.count += 1;
            written.words.extend_from_slice(row);
        }
        is_one
    }

    /// Appends a range of the rows to `to`, as plain numbers.
    pub(crate) fn read(&self, rows: std::ops::Range<usize>, to: &mut Vec<Number>) {
        let Some(Written { packing, words }) = &self.written else {
            let width = self.numbers.len() / self.count.max(1);
            to.extend_from_slice(&self.numbers[rows.start * width..rows.end * width]);
            return;
        };
        let words = &words[rows.start * packing.words..rows.end * packing.words];
        to.reserve(rows.len() * packing.width());
        words.chunks_exact(packing.words).for_each(|row| packing.read(row, to));
    }

    /// Returns a row in packed form, or `None` if the rows are packed with another `packing`.
    pub(crate) fn written(&self, packing: &Arc<Packing>, index: usize) -> Option<&[u64]> {
        let written =
            self.written.as_ref().filter(|written| Arc::ptr_eq(&written.packing, packing));
        written.map(|written| &written.words[index * packing.words..(index + 1) * packing.words])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frontier_rows_are_read_back_unchanged() {
        let rows = [[1, 2, 65_535], [3, 65_536, 4], [5, 6, 7], [u32::MAX, 0, 8]];
        let packing = Arc::new(Packing::of(&[u32::MAX; 3]));
        for is_written in [false, true] {
            let (mut chunk, mut words) = (Rows::default(), vec![0; packing.words]);
            for (count, row) in rows.iter().enumerate() {
                assert!(packing.pack(row, &mut words));
                match is_written {
                    false => chunk.push(row),
                    true => assert!(chunk.push_written(&packing, &words)),
                }
                assert_eq!(chunk.written(&packing, count), is_written.then_some(&*words));
                let mut read = vec![9];
                chunk.read(0..count + 1, &mut read);
                assert_eq!(read[1..], rows[..=count].concat());
            }
            let mut last = Vec::new();
            chunk.read(3..4, &mut last);
            assert_eq!((chunk.len(), &*last), (4, &rows[3][..]));
            let other = Arc::new(Packing::of(&[u32::MAX; 3]));
            assert!(!is_written || !chunk.push_written(&other, &words));
            assert_eq!(chunk.written(&other, 0), None);
        }
    }
}
