//! Reads from the table how states were first reached, and inserts states with these records again, for checkpoints.

use std::sync::Arc;

use prefetch_index::prefetch_index;

use super::super::packed_parent::Ways;
use super::super::packing::Packing;
use super::{Offer, Offers, RowSet, place, sum};

impl RowSet {
    /// Returns the way to each of these rows of the latest level: how its state was first reached. The rows have
    /// `width` numbers each. Other threads must not insert meanwhile.
    pub(crate) fn ways_to(&self, rows: &[u32], width: usize) -> Vec<u32> {
        let table = self.read();
        let places = rows.chunks_exact(width).map(|row| place(sum(row.iter().copied())));
        let prefetch =
            |place: &u64| prefetch_index(&*table.words, table.bucket(*place) * table.shape.line);
        let places: Vec<u64> = places.inspect(prefetch).collect();
        let mut words = vec![0; table.packing.words];
        let way = |(row, place)| {
            table.packing.pack(row, &mut words);
            table.find(&words, place).map_or(0, |(line, index)| table.way(line, index))
        };
        rows.chunks_exact(width).zip(places).map(way).collect()
    }

    /// Inserts rows of a level, each with the way that [`RowSet::ways_to`] has returned for it. Returns the rows in
    /// packed form, with their layout.
    pub(crate) fn restore(
        &self,
        level: u32,
        (rows, width): (&[u32], usize),
        ways: &[u32],
    ) -> (Arc<Packing>, Vec<u64>) {
        let column = |index| rows.iter().skip(index).step_by(width).copied().max().unwrap_or(0);
        let most: Vec<u32> = (0..width).map(column).collect();
        let mut packing = self.packing(None);
        if !packing.pack(&most, &mut vec![0; packing.words]) {
            packing = self.widen(&most);
        }
        let mut packed = vec![0; ways.len() * packing.words];
        let (mut words, mut states, mut parents) = (Vec::new(), Vec::new(), Vec::new());
        let division = Ways::of_level(level);
        let all = rows.chunks_exact(width).zip(packed.chunks_exact_mut(packing.words));
        for ((row, packed), way) in all.zip(ways) {
            packing.pack(row, packed);
            let place = place(sum(row.iter().copied()));
            for parent in division.parents(*way) {
                states.push(Offer { place, from: parents.len() as u16, acting: 0 });
                parents.push(parent);
                words.extend_from_slice(packed);
            }
        }
        let offers =
            Offers { level, packing: &packing, words: &words, states: &states, parents: &parents };
        self.insert(&offers, &mut Vec::new());
        (packing, packed)
    }
}
