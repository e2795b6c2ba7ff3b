//! Cache of the states that one thread has recently offered to the set of visited states, which inserts an offered
//! state if it is new. Most successors are generated several times in a row, from similar states. The cache
//! recognises these repetitions, so they need not be looked up in the large set again.

use super::{KEY_BITS, Key, Origin};

// Number of key bits that select the entry for a key.
const PLACE_BITS: u32 = 12;
/// Number of bits in an entry for the origin (level and parent of the offered state). These are the lowest
/// bits of the entry. The others contain the key, without the bits that select the entry. The keys of exact
/// searches are longer, but fit too, because their high halves are small numbers.
const WAY_BITS: u32 = Key::BITS - (KEY_BITS - PLACE_BITS);

/// Table in which some bits of a key select the entry. An entry holds the latest offered key with these bits, and
/// the best origin (level and parent) with which this key was offered: the one with the lowest level, and in this
/// level the one whose parent has the smallest key. Key and origin share a word, so that the whole table stays in
/// the processor's cache.
#[derive(Default)]
pub(crate) struct OfferCache {
    /// Empty during the first [`UNCACHED`] offers.
    entries: Vec<Key>,
    offers: u32,
}

/// Fewer offers take less time than filling the cache's memory.
const UNCACHED: u32 = 1 << 9;

impl OfferCache {
    #[cold]
    fn count_offer(&mut self) {
        self.offers += 1;
        if self.offers == UNCACHED {
            // Marks all entries as free. No entry for a real key has this value.
            self.entries = vec![Key::MAX; 1 << PLACE_BITS];
        }
    }

    /// Whether an offer can be skipped, because the same state has already been offered with the same origin or a
    /// better one (a lower level, or the same level and a parent with a smaller key). If not, stores this offer in
    /// the cache.
    #[inline]
    pub(crate) fn knows(&mut self, key: Key, origin: Origin) -> bool {
        let way = Key::from(origin.number());
        if way >> WAY_BITS != 0 {
            // Does not cache this offer, because the number of its level does not fit into an entry.
            return false;
        }
        let Some(known) = self.entries.get_mut(key as usize % (1 << PLACE_BITS)) else {
            self.count_offer();
            return false;
        };
        let offered = key >> PLACE_BITS << WAY_BITS | way;
        let is_known = (*known ^ offered) >> WAY_BITS == 0 && *known <= offered;
        if !is_known {
            *known = offered;
        }
        is_known
    }
}
