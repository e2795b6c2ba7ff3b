//! Computes one key for all states that differ only in the names of interchangeable actors: the least of the hashes
//! that such a state has when these actors are renamed in every possible way.

use crate::fingerprint::Fingerprint;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{
    Discipline, Number, Piece,
};
use crate::search::spaces::interned::property_bitsets::{Set, members};
use crate::search::spaces::interned::symmetry::{Kind, Symmetry, at_place, places};
use crate::search::spaces::interned::worker::Worker;
use crate::search::visited::{Key, key_of};

/// The key that a state shares with all states that differ from it only in the names of interchangeable actors, and
/// the number of these states, itself included (`orbit`).
#[derive(Clone, Copy)]
pub(crate) struct Canonical {
    pub(crate) key: Key,
    pub(crate) orbit: u32,
}

impl Canonical {
    #[inline]
    fn of(sums: &[Fingerprint]) -> Canonical {
        let least = sums.iter().copied().fold(Fingerprint::MAX, Ord::min);
        let same = sums.iter().filter(|sum| **sum == least).count();
        Canonical { key: key_of(least), orbit: (sums.len() / same.max(1)) as u32 }
    }
}

impl Interned<'_> {
    /// Returns the component of a state (such as a local state or a message) that has this kind and number. Panics for
    /// a node, because a node is not one component: it consists of an actor's local state and the messages in flight to
    /// it.
    pub(crate) fn piece(&self, kind: Kind, number: Number) -> Piece<'_> {
        let tables = &self.tables;
        match kind {
            Kind::Local => {
                let placed = tables.locals.item(number).0;
                Piece::Local(placed.0, &placed.1)
            }
            Kind::History => Piece::History(tables.histories.whole(number)),
            Kind::Counters => Piece::Counters(tables.counters.item(number).0),
            Kind::Envelope => Piece::Envelope(tables.envelopes.item(number).0),
            Kind::Node(_) => unreachable!("a node consists of several components, not one"),
        }
    }

    /// Returns the hashes of a component of a state (such as a local state or a message), one for each renaming of
    /// interchangeable actors.
    pub(crate) fn images(
        &self,
        symmetry: &Symmetry,
        kind: Kind,
        number: Number,
    ) -> Vec<Fingerprint> {
        let piece = self.piece(kind, number);
        symmetry.renamings.iter().map(|by| self.machine.renamed(&piece, by)).collect()
    }
}

impl Worker<'_> {
    #[inline]
    fn kind_at(&self, column: usize) -> Kind {
        match column.checked_sub(self.slots + 1) {
            None => Kind::Node(column),
            Some(0) => Kind::History,
            Some(_) => Kind::Counters,
        }
    }

    /// Computes the hashes of a component of a state (such as a local state or a message) under all renamings of
    /// interchangeable actors, unless this thread already has them.
    #[inline]
    pub(crate) fn ensure(&mut self, kind: Kind, number: Number) {
        if !self.images.knows(kind, number) {
            self.learn_images(kind, number);
        }
    }

    #[cold]
    fn learn_images(&mut self, kind: Kind, number: Number) {
        let Some(symmetry) = &self.space.symmetry else { return };
        let images = match kind {
            Kind::Node(slot) => self.images_of_node(slot, number),
            _ => self.space.images(symmetry, kind, number),
        };
        if !matches!(kind, Kind::Node(_)) {
            symmetry.compare_written(kind, number, images[0]);
        }
        self.images.learn(kind, number, &images);
        let shown = match kind {
            Kind::Local => self.shown_by_one(number),
            Kind::History => self.history(number).shown,
            _ => return,
        };
        self.compare_shown(&[(kind, number)], shown);
    }

    fn images_of_node(&mut self, slot: usize, number: Number) -> Vec<Fingerprint> {
        let content = self.space.tables.nodes[slot].content(number);
        let has_local = slot < self.slots;
        if has_local {
            self.ensure(Kind::Local, content[0]);
        }
        content[1..].iter().for_each(|message| self.ensure(Kind::Envelope, *message));
        let mut sums = vec![0; self.images.order];
        if has_local {
            add(&mut sums, self.images.of(Kind::Local, content[0]));
        }
        let ends = |message: &Number| {
            let facts = self.space.tables.message_facts(*message);
            (facts.from, facts.to)
        };
        let is_queue = self.space.shape.discipline == Discipline::Queue;
        for (message, place) in
            content[1..].iter().zip(places(content[1..].iter().map(ends), is_queue))
        {
            let images = self.images.of(Kind::Envelope, *message).iter();
            let images: Vec<_> = images.map(|image| at_place(*image, place)).collect();
            add(&mut sums, &images);
        }
        sums
    }

    /// Verifies that properties treat interchangeable actors alike: panics if a property has another result for
    /// `components` (parts of a state) than for the same components with renamed actors. `shown` has the properties
    /// that read exactly these components and are violated (an `always`) or satisfied (a `sometimes`).
    pub(crate) fn compare_shown(&mut self, components: &[(Kind, Number)], shown: Set) {
        let Some(symmetry) = &self.space.symmetry else { return };
        let mut sums = vec![0; symmetry.order()];
        for &(kind, number) in components {
            self.ensure(kind, number);
            add(&mut sums, self.images.of(kind, number));
        }
        let differing = symmetry.contradicted(Canonical::of(&sums).key, shown);
        if differing != 0 {
            let name = self.space.shape.properties[differing.trailing_zeros() as usize].0;
            panic!(
                "the result of the property `{name}` changes when actors that `interchangeable` returns \
                 exchange their indices: correct the property or `interchangeable`, or search without \
                 symmetry"
            );
        }
    }

    /// Returns the key that the state in `row` shares with all states that differ from it only in the names of
    /// interchangeable actors, and the number of these states.
    pub(crate) fn canonical(&mut self, row: &[Number]) -> Canonical {
        let mut sums = std::mem::take(&mut self.sums);
        sums.clear();
        sums.resize(self.images.order, 0);
        for (column, &number) in row.iter().enumerate() {
            let kind = self.kind_at(column);
            self.ensure(kind, number);
            add(&mut sums, self.images.of(kind, number));
        }
        self.sums = sums;
        Canonical::of(&self.sums)
    }

    /// Returns the key that the state being expanded shares with all states that differ from it only in the names of
    /// interchangeable actors, and the number of these states. Stores the state's hashes under all renamings for
    /// [`Worker::canonical_successor`].
    pub(crate) fn canonical_parent(&mut self) -> Canonical {
        let rows = std::mem::take(&mut self.rows);
        let canonical = self.canonical(&rows[self.before..][..self.width]);
        self.rows = rows;
        std::mem::swap(&mut self.sums, &mut self.sums_before);
        canonical
    }

    /// Returns the key that the successor in [`Worker::row`] shares with all states that differ from it only in the
    /// names of interchangeable actors, and the number of these states. Hashes only the columns that have changed, and
    /// takes the other hashes from the parent.
    pub(crate) fn canonical_successor(&mut self) -> Canonical {
        let mut sums = std::mem::take(&mut self.sums);
        sums.clone_from(&self.sums_before);
        for column in members(self.changed) {
            let (kind, after) = (self.kind_at(column), self.row[column]);
            let before = self.rows[self.before + column];
            if after != before {
                self.ensure(kind, after);
                let images = self.images.of(kind, after).iter().zip(self.images.of(kind, before));
                for (sum, (after, before)) in sums.iter_mut().zip(images) {
                    *sum = sum.wrapping_add(*after).wrapping_sub(*before);
                }
            }
        }
        self.sums = sums;
        Canonical::of(&self.sums)
    }
}

#[inline]
fn add(sums: &mut [Fingerprint], images: &[Fingerprint]) {
    for (sum, image) in sums.iter_mut().zip(images) {
        *sum = sum.wrapping_add(*image);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_orbit_of_a_state_has_one_state_per_different_hash() {
        let orbit = |sums: &[Fingerprint]| Canonical::of(sums).orbit;
        assert_eq!(orbit(&[5, 5, 5, 5, 5, 5]), 1);
        assert_eq!(orbit(&[7, 5, 9, 9, 5, 7]), 3);
        assert_eq!(orbit(&[6, 5, 4, 3, 2, 1]), 6);
    }
}
