//! Converts between the states of a level in memory and the rows of a checkpoint. A saved row has one more column
//! than a state, which says how the state was first reached.

use crate::search::spaces::Chunk as _;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::rows::frontier_rows::Rows;
use crate::search::spaces::interned::worker::Worker;
use crate::search::visited::{Key, Seen};

/// Number of restored states that are inserted together, and that become one chunk of the frontier.
const TOGETHER: usize = 128;

impl Worker<'_> {
    /// Appends the states of a chunk to `saved`. The chunk must belong to the latest level in `visited`.
    pub(crate) fn save(&mut self, chunk: &Rows, visited: &Seen, saved: &mut Vec<Number>) {
        let mut rows = Vec::new();
        chunk.read(0..chunk.len(), &mut rows);
        let origins = match visited {
            Seen::Rows(visited) => visited.ways_to(&rows, self.width),
            Seen::Keys(visited) => visited.parent_tags(&self.keys(&rows)),
        };
        for (row, origin) in rows.chunks_exact(self.width).zip(origins) {
            saved.extend_from_slice(row);
            saved.push(origin);
        }
    }

    /// Inserts the saved states of a level into `visited`, and appends them to `frontier`.
    pub(crate) fn restore(
        &mut self,
        (level, saved): (u32, &[Number]),
        visited: &Seen,
        frontier: &mut Vec<Rows>,
    ) {
        let width = self.width;
        for saved in saved.chunks(TOGETHER * (width + 1)) {
            let (mut rows, mut origins, mut chunk) = (Vec::new(), Vec::new(), Rows::default());
            for row in saved.chunks_exact(width + 1) {
                rows.extend_from_slice(&row[..width]);
                origins.push(row[width]);
            }
            match visited {
                Seen::Rows(visited) => {
                    let (packing, words) = visited.restore(level, (&rows, width), &origins);
                    for row in words.chunks_exact(packing.words) {
                        chunk.push_written(&packing, row);
                    }
                }
                Seen::Keys(visited) => {
                    visited.restore(level, &self.keys(&rows), &origins);
                    rows.chunks_exact(width).for_each(|row| chunk.push(row));
                }
            }
            frontier.push(chunk);
        }
    }

    fn keys(&mut self, rows: &[Number]) -> Vec<Key> {
        self.refresh();
        rows.chunks_exact(self.width).map(|row| self.key(row)).collect()
    }
}
