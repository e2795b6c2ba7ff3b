//! Sets of properties, stored as the bits of a number. Properties are grouped by the components of a state
//! that they read.

use super::machines::actor_system_interface::Reads;
use super::rows::frontier_rows::Rows;
use crate::search::spaces::Sink;

/// Iterates over the members of a set that is stored as bits: indices of properties, actors or columns.
#[inline]
pub(super) fn members(mut set: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let index = (set != 0).then(|| set.trailing_zeros() as usize)?;
        set &= set - 1;
        Some(index)
    })
}

/// A set of properties. Each property has the bit with its index.
pub(super) type Set = u64;

/// Sets of properties, by the components of a state that they read.
#[derive(Clone, Copy, Default)]
pub(super) struct Readers {
    pub(super) local: Set,
    pub(super) pair: Set,
    pub(super) history: Set,
    pub(super) both: Set,
    pub(super) locals: Set,
    pub(super) state: Set,
}

impl Readers {
    pub(super) fn new(properties: &[(&str, Reads)]) -> Readers {
        let mut readers = Readers::default();
        for (index, (_, reads)) in properties.iter().enumerate() {
            *match reads {
                Reads::Local => &mut readers.local,
                Reads::Pair => &mut readers.pair,
                Reads::History => &mut readers.history,
                Reads::LocalAndHistory => &mut readers.both,
                Reads::Locals => &mut readers.locals,
                Reads::State => &mut readers.state,
            } |= 1 << index;
        }
        readers
    }

    /// Removes the properties that read whole states and have already been shown (violated or satisfied),
    /// because evaluating them again would take long.
    pub(super) fn wanted(self, sink: &Sink<'_, Rows>) -> Readers {
        let wanted = members(self.state).filter(|index| sink.wants(*index));
        Readers { state: wanted.fold(0, |set, index| set | 1 << index), ..self }
    }

    /// Whether any property may have another result after a change of a local state (`local`) or of the
    /// history (`history`).
    #[inline]
    pub(super) fn sees(&self, local: bool, history: bool) -> bool {
        let of_local = if local { self.local | self.pair | self.both | self.locals } else { 0 };
        // Returns true for every new history, even if no property reads the history, because the conditions
        // that a user has declared are verified once for each history.
        history || of_local | self.state != 0
    }
}
