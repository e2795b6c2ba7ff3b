//! Configurations: the ways in which the operations up to an event can have taken effect.

use rustc_hash::FxHashMap;

/// A set of open operations. Each open operation has a slot of its own, which is the index of its bit.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Set<const W: usize>(pub(super) [u64; W]);

impl<const W: usize> Set<W> {
    pub(super) fn has(&self, slot: u32) -> bool {
        self.0[slot as usize / 64] >> (slot % 64) & 1 == 1
    }

    pub(super) fn insert(&mut self, slot: u32) {
        self.0[slot as usize / 64] |= 1 << (slot % 64);
    }

    pub(super) fn remove(&mut self, slot: u32) {
        self.0[slot as usize / 64] &= !(1 << (slot % 64));
    }

    pub(super) fn includes(&self, other: &Set<W>) -> bool {
        self.0.iter().zip(&other.0).all(|(own, other)| other & !own == 0)
    }

    pub(super) fn without(&self, other: &Set<W>) -> Set<W> {
        Set(std::array::from_fn(|word| self.0[word] & !other.0[word]))
    }
}

/// The part of a configuration that later events depend on. Configurations with equal situations are
/// equivalent.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Situation<const W: usize> {
    pub(super) value: u32,
    /// Open writes that can still take effect.
    pub(super) may: Set<W>,
    /// Open operations that must still take effect before they return. The writes that are only in `may` need
    /// not, because they can have taken effect without being noticed.
    pub(super) must: Set<W>,
    /// Copy of [`Configuration::used`] if the search distinguishes configurations in which different numbers of
    /// pending operations have taken effect; otherwise constant.
    pub(super) used: u32,
}

/// A situation, and how it was reached.
#[derive(Clone, Copy)]
pub(super) struct Configuration<const W: usize> {
    pub(super) situation: Situation<W>,
    /// Index of the list in [`Pending`](super::pending_counts::Pending) that says how many pending operations
    /// of each kind have taken effect.
    pub(super) used: u32,
    /// Number of pending operations that have taken effect, of all kinds together.
    pub(super) uses: u32,
    /// Index of the last step that led here, to reconstruct the order.
    pub(super) step: u32,
}

/// The values that the register would have to hold so that some open operation can take effect. If `every` is
/// true, these are all values.
pub(super) struct Wanted {
    pub(super) every: bool,
    pub(super) values: Vec<u32>,
}

impl Wanted {
    pub(super) fn contains(&self, value: u32) -> bool {
        self.every || self.values.contains(&value)
    }
}

/// Collects the configurations in which the returning operation has taken effect, without duplicates.
pub(super) struct Next<const W: usize> {
    /// For each situation, its index in `reached`.
    pub known: FxHashMap<Situation<W>, u32>,
    pub(super) reached: Vec<Configuration<W>>,
    /// Slot of the returning operation.
    pub(super) slot: u32,
}

impl<const W: usize> Next<W> {
    /// Adds a configuration. If two configurations have the same situation, keeps the one in which fewer
    /// pending operations have taken effect.
    pub(super) fn reach(&mut self, mut configuration: Configuration<W>) {
        configuration.situation.may.remove(self.slot);
        let next = self.reached.len() as u32;
        let place = *self.known.entry(configuration.situation).or_insert(next);
        match self.reached.get_mut(place as usize) {
            None => self.reached.push(configuration),
            Some(known) if configuration.uses < known.uses => *known = configuration,
            Some(_) => {}
        }
    }
}
