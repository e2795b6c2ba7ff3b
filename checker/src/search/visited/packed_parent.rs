//! Encodes in 32 bits how a state was first reached: its level and its parent. This encoding is the state's
//! *way*.

/// Maximum number of steps from an initial state to a state that the table can store.
pub(crate) const MOST_LEVELS: u32 = (1 << MOST_LEVEL_BITS) - 2;

const FEWEST_LEVEL_BITS: u32 = 8;
const MOST_LEVEL_BITS: u32 = 24;

/// Identifies the parent of a state, to record how the state was first reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Parent {
    /// Hash of the parent's content, which is the same on any number of threads.
    pub(crate) hash: u64,
    /// Place of the parent: a hash of the numbers in its row, which determines where the set of visited
    /// states stores the row.
    pub(crate) place: u64,
}

/// Division of the 32 bits that record how a state was first reached (its *way*). From high to low, these are the
/// level, the first bits of the parent's hash, a bit that is set if several parents with this hash have different
/// places (hashes of their rows), and the first bits of the parent's place. The deeper a search becomes, the more
/// bits the level needs. The fewer bits are left for the parent, the more states match when the parent is looked
/// up.
#[derive(Clone, Copy)]
pub(super) struct Ways {
    level_bits: u32,
}

impl Default for Ways {
    fn default() -> Self {
        Ways { level_bits: FEWEST_LEVEL_BITS }
    }
}

impl Ways {
    /// Whether the bits for levels suffice for this number of steps from an initial state.
    pub(super) fn fits(self, level: u32) -> bool {
        assert!(
            level <= MOST_LEVELS,
            "a state is more than {MOST_LEVELS} steps from an initial state, which the search does not \
             support; set a limit on the depth"
        );
        (level + 1) >> self.level_bits == 0
    }

    /// Returns a division with more bits for the level.
    pub(super) fn deeper(self) -> Ways {
        Ways { level_bits: self.level_bits + 4 }
    }

    fn place_bits(self) -> u32 {
        (u32::BITS - self.level_bits) / 2
    }

    fn hash_bits(self) -> u32 {
        u32::BITS - self.level_bits - self.place_bits() - 1
    }

    /// Encodes in 32 bits that a state of this level was reached from this parent (the *way* to the state).
    /// The result is never zero.
    pub(super) fn written(self, level: u32, Parent { hash, place }: Parent) -> u32 {
        let hash = (hash >> (64 - self.hash_bits())) as u32;
        let place = (place >> (64 - self.place_bits())) as u32;
        (level + 1) << (32 - self.level_bits) | hash << (self.place_bits() + 1) | place
    }

    pub(super) fn level(self, way: u32) -> u32 {
        (way >> (32 - self.level_bits)) - 1
    }

    /// Whether the known way to a state has fewer steps than another way to it. Compares only whether the
    /// levels differ. This is enough, because a breadth-first search never finds a shorter way later.
    #[inline]
    pub(super) fn is_shorter(self, known: u32, other: u32) -> bool {
        (known ^ other) >> (32 - self.level_bits) != 0
    }

    /// Returns the better of two ways to the same state: the one with fewer steps, then the one whose parent has
    /// the smaller hash. If the two parents have the same hash but different places (hashes of their rows), the
    /// result contains only the hash, and a search for the parent considers all places. Thus the result does not
    /// depend on which parent was met first.
    #[inline]
    pub(super) fn better(self, known: u32, other: u32) -> u32 {
        let several = 1 << self.place_bits();
        let of_hash = |way: u32| way >> (self.place_bits() + 1);
        if of_hash(known) != of_hash(other) || known == other {
            return known.min(other);
        }
        known & !(several - 1) | several
    }

    /// Returns the smallest and the largest place that the recorded parent can have. The place is a hash of
    /// the parent's row, and only its first bits are stored.
    pub(super) fn places(self, way: u32) -> (u64, u64) {
        let bits = self.place_bits();
        if way & 1 << bits != 0 {
            return (0, u64::MAX);
        }
        let first = u64::from(way & ((1 << bits) - 1)) << (64 - bits);
        (first, first | u64::MAX >> bits)
    }

    /// Returns the division that a table has while it inserts the states of this level.
    pub(super) fn of_level(level: u32) -> Ways {
        let mut ways = Ways::default();
        while !ways.fits(level) {
            ways = ways.deeper();
        }
        ways
    }

    /// Returns one or two parents. A state that is reached from these parents gets this way (the record of how it
    /// was first reached).
    pub(super) fn parents(self, way: u32) -> impl Iterator<Item = Parent> {
        let hash = u64::from(way >> (self.place_bits() + 1)) << (64 - self.hash_bits());
        let (least, most) = self.places(way);
        let has_several = (least, most) == (0, u64::MAX);
        let places = std::iter::once(least).chain(has_several.then_some(most));
        places.map(move |place| Parent { hash, place })
    }

    /// Converts a way (how a state was first reached) to this division of its bits. The way was encoded with
    /// `before`, which has fewer bits for the level.
    pub(super) fn rewritten(self, before: Ways, way: u32) -> u32 {
        let (was, is) = (before.place_bits(), self.place_bits());
        let hash = way >> (was + 1) & ((1 << before.hash_bits()) - 1);
        let hash = hash >> (before.hash_bits() - self.hash_bits());
        let several = way >> was & 1;
        let place = (way & ((1 << was) - 1)) >> (was - is);
        (before.level(way) + 1) << (32 - self.level_bits) | hash << (is + 1) | several << is | place
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: [u32; 5] = [8, 12, 16, 20, 24];

    fn parent(hash: u64, place: u64) -> Parent {
        Parent { hash: hash << 60, place: place << 60 }
    }

    #[test]
    fn the_better_of_several_ways_does_not_depend_on_their_order() {
        for level_bits in ALL {
            let ways = Ways { level_bits };
            let mut all = Vec::new();
            for level in [3, 4] {
                for hash in [2, 4] {
                    all.extend([0, 8, 12].map(|place| ways.written(level, parent(hash, place))));
                }
            }
            for a in &all {
                for b in &all {
                    assert_eq!(ways.better(*a, *b), ways.better(*b, *a));
                    for c in &all {
                        let left = ways.better(ways.better(*a, *b), *c);
                        assert_eq!(left, ways.better(*a, ways.better(*b, *c)), "{a} {b} {c}");
                    }
                }
            }
        }
    }

    #[test]
    fn the_range_of_places_contains_the_parent_at_every_search_depth() {
        let place = 0xabcd_ef01_2345_6789;
        let mut ways = Ways::default();
        let mut way = ways.written(200, Parent { hash: u64::MAX, place });
        let both = ways.better(way, ways.written(200, Parent { hash: u64::MAX, place: !place }));
        assert_eq!(ways.places(both), (0, u64::MAX));
        while ways.level_bits < MOST_LEVEL_BITS {
            let (least, most) = ways.places(way);
            assert!(least <= place && place <= most && ways.level(way) == 200);
            let deeper = ways.deeper();
            way = deeper.rewritten(ways, way);
            ways = deeper;
        }
        assert!(ways.fits(MOST_LEVELS));
    }
}
