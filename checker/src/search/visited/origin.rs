//! Origins: records of how states were first reached, packed into few bits.

use super::{Key, place_of_key};

/// Number of bits of a state's key that are in the second word of its slot, because the first word has room for
/// only 64. The other 40 bits of the second word contain the origin.
pub(super) const REST_BITS: u32 = 24;

pub(super) const ORIGIN_BITS: u32 = 64 - REST_BITS;
pub(super) const ORIGIN: u64 = (1 << ORIGIN_BITS) - 1;

/// Maximum number of steps from an initial state to a state that the table can store.
pub(crate) const MOST_LEVELS: u32 = (1 << MOST_LEVEL_BITS) - 2;

/// How a state was first reached. The high bits are the number of steps from an initial state plus one, so an
/// origin is never zero. The low 40 bits are the first bits of the low half of the parent's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Origin(u64);

impl Origin {
    #[inline]
    pub(crate) fn of_child(level: u32, parent: Key) -> Origin {
        assert!(
            level <= MOST_LEVELS,
            "a state is more than {MOST_LEVELS} steps from an initial state, which the search does not \
             support; set a limit on the depth"
        );
        Origin(u64::from(level + 1) << ORIGIN_BITS | place_of_key(parent) >> (64 - ORIGIN_BITS))
    }

    pub(crate) fn of_initial() -> Origin {
        Origin(1 << ORIGIN_BITS)
    }

    /// Returns the origin as a number. The better of two origins of a state has the smaller
    /// number: it has fewer steps, or as many steps and a parent with a smaller key.
    #[inline]
    pub(crate) fn number(self) -> u64 {
        self.0
    }

    #[inline]
    pub(crate) fn level(self) -> u32 {
        (self.0 >> ORIGIN_BITS) as u32 - 1
    }

    /// Returns the low half of the parent's key. Bits that the origin does not contain are zero.
    pub(super) fn parent(self) -> u64 {
        self.0 << (64 - ORIGIN_BITS)
    }
}

/// Division of an origin's 40 bits between the level and the parent's key. The deeper a search becomes, the
/// more bits the level needs. The fewer bits are left for the parent's key, the more states match when the
/// parent is looked up.
#[derive(Clone, Copy)]
pub(super) struct Layout {
    pub(super) level_bits: u32,
}

pub(super) const FEWEST_LEVEL_BITS: u32 = 8;
const MOST_LEVEL_BITS: u32 = 24;

impl Layout {
    /// Whether the number of steps in this origin fits into the bits for the level.
    pub(super) fn fits(self, origin: Origin) -> bool {
        (origin.level() + 1) >> self.level_bits == 0
    }

    pub(super) fn tag_bits(self) -> u32 {
        ORIGIN_BITS - self.level_bits
    }

    /// Returns an origin as it is stored: the low 40 bits of a slot's second word.
    #[inline]
    pub(super) fn written(self, origin: Origin) -> u64 {
        let level = u64::from(origin.level() + 1);
        level << self.tag_bits() | (origin.0 & ORIGIN) >> self.level_bits
    }

    /// Reads an origin from a slot's second word. Bits of the parent's key that were not stored are zero.
    pub(super) fn read(self, word: u64) -> Origin {
        let (level, tag) = ((word & ORIGIN) >> self.tag_bits(), word << self.level_bits & ORIGIN);
        Origin(level << ORIGIN_BITS | tag)
    }
}
