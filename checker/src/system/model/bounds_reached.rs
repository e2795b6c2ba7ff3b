//! Records the bounds of a system that have prevented an event. If there is such a bound, a search has not
//! covered all behaviour of the system.

use std::sync::OnceLock;

/// Set of the names of all bounds that have prevented an event. Each name is written to the first free element
/// of the array, so threads need no lock.
#[derive(Default)]
pub(crate) struct BoundsReached(pub(crate) [OnceLock<&'static str>; 32]);

impl BoundsReached {
    pub(crate) fn has(&self, name: &str) -> bool {
        self.0.iter().map_while(OnceLock::get).any(|known| *known == name)
    }

    pub(crate) fn note(&self, name: &'static str) {
        for slot in &self.0 {
            if *slot.get_or_init(|| name) == name {
                return;
            }
        }
        unreachable!("a system has fewer than 32 bounds");
    }
}
