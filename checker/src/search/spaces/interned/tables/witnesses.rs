//! Remembers reachable states in which each local state and each history occurs, so that properties can later be
//! evaluated there with an equal component in its place.

use super::equal_components::Stored;
use crate::search::spaces::interned::machines::actor_system_interface::Number;

/// States that one thread has met.
#[derive(Default)]
pub(crate) struct Witnesses {
    /// Number of states that the thread has expanded.
    pub(crate) expanded: usize,
    /// For each local state, the rows of the first and of the latest state with it in which the thread has evaluated
    /// properties. The latest one is often at the end of a run, where many properties demand most.
    of_locals: Vec<Vec<Number>>,
    /// For each history, the rows of the first and of the latest state with it.
    of_histories: Vec<Vec<Number>>,
}

impl Witnesses {
    /// Remembers a state in which properties are evaluated, for each of its `locals` and for its `history`.
    pub(crate) fn note(&mut self, row: &[Number], locals: &[Number], history: Option<Number>) {
        locals.iter().for_each(|local| note(&mut self.of_locals, *local, row));
        history.inspect(|history| note(&mut self.of_histories, *history, row));
    }

    /// Iterates over the remembered states with this component. `width` is the length of a row.
    pub(crate) fn of(&self, stored: Stored, width: usize) -> impl Iterator<Item = &[Number]> {
        let rows = match stored {
            Stored::Local(number) => self.of_locals.get(number as usize),
            Stored::History(number) => self.of_histories.get(number as usize),
            Stored::Message(_) => None,
        };
        rows.into_iter().flat_map(move |rows| rows.chunks_exact(width))
    }
}

/// Stores a row as the first one for the component with this number, or else as its latest one.
fn note(rows: &mut Vec<Vec<Number>>, number: Number, row: &[Number]) {
    let index = number as usize;
    if index >= rows.len() {
        rows.resize(index + 1, Vec::new());
    }
    rows[index].truncate(row.len());
    rows[index].extend_from_slice(row);
}
