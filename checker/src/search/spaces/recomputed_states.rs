//! States of one level of a search, most of which are not stored.
//!
//! If all states that wait for their expansion were stored whole, they would take most of the memory. In a
//! large level, most states are therefore stored as a way from an ancestor that is at most three steps back:
//! the indices of the actions that lead from the ancestor to the state. When the state is to be expanded, it
//! is computed again. If states have several successors, many states share an ancestor, and computing them
//! again takes no longer than loading them from memory.

use super::Chunk;
use crate::search::visited::Key;

/// Number of ancestors by which the capacity of a list grows when the list is full.
const ANCESTORS: usize = 16;

/// A group of states that wait for their expansion.
pub(crate) struct States<S> {
    /// States that are stored whole, with their keys.
    pub(crate) whole: Vec<(Key, S)>,
    /// Ancestors of the other states, each with its number of descendants.
    pub(crate) ancestors: Vec<(S, u32)>,
    /// All other states, in the order of their ancestors.
    pub(crate) descendants: Vec<Descendant>,
}

impl<S> Default for States<S> {
    fn default() -> Self {
        States { whole: Vec::new(), ancestors: Vec::new(), descendants: Vec::new() }
    }
}

impl<S> States<S> {
    /// Stores a state whole. If it is the first such state, reserves memory for `full` states.
    pub(crate) fn push(&mut self, key: Key, state: S, full: usize) {
        if self.whole.is_empty() {
            // Reserves all memory at once. If the list grew step by step, the allocator would have to move it
            // each time.
            self.whole.reserve_exact(full);
        }
        self.whole.push((key, state));
    }

    /// Stores an ancestor and its descendants. If they are the first descendants, reserves memory for `full`
    /// of them.
    pub(crate) fn push_descendants(
        &mut self,
        ancestor: S,
        descendants: impl Iterator<Item = Descendant>,
        full: usize,
    ) {
        if self.descendants.is_empty() {
            self.descendants.reserve_exact(full);
        }
        let known = self.descendants.len();
        self.descendants.extend(descendants);
        if self.ancestors.len() == self.ancestors.capacity() {
            // Adds room for only a few more ancestors. If the capacity were doubled, half of it would often
            // stay unused, and ancestors take most of the memory.
            self.ancestors.reserve_exact(ANCESTORS);
        }
        self.ancestors.push((ancestor, (self.descendants.len() - known) as u32));
    }
}

impl<S: Send> Chunk for States<S> {
    fn len(&self) -> usize {
        self.whole.len() + self.descendants.len()
    }
}

/// Way to a state from one of its ancestors: at most three actions, by their indices among the possible
/// actions. Longer ways would need only slightly fewer ancestors, and more states would have to be computed
/// again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Way([u16; 3]);

/// Value that fills the unused places at the end of a way.
const END: u16 = u16::MAX;

impl Way {
    pub(crate) const NO_STEP: Way = Way([END; 3]);

    /// Returns the index of the action that follows after `taken` steps, or `None` at the end of the way.
    pub(crate) fn step(self, taken: usize) -> Option<u16> {
        self.0.get(taken).copied().filter(|number| *number != END)
    }

    /// Whether the way has no room for another step.
    pub(crate) fn is_full(self) -> bool {
        self.0[2] != END
    }

    /// Adds an action to the way, by its index. Returns `None` if the way is full or the index is too large.
    pub(crate) fn then(mut self, number: u32) -> Option<Way> {
        let place = self.0.iter_mut().find(|number| **number == END)?;
        *place = u16::try_from(number).ok().filter(|number| *number != END)?;
        Some(self)
    }
}

/// A state that is not stored, but computed again when it is to be expanded.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Descendant {
    pub(crate) way: Way,
    /// Low bits of the state's key, to recognise the state when it is computed again.
    check: u16,
}

impl Descendant {
    pub(crate) fn new(way: Way, key: Key) -> Descendant {
        Descendant { way, check: key as u16 }
    }

    /// Whether the state can have this key. Compares only a few bits of the key. This is enough to detect a
    /// model in which the same action leads to different states, because many states are compared.
    pub(crate) fn is(self, key: Key) -> bool {
        self.check == key as u16
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_packed_way_holds_three_steps_and_refuses_large_numbers() {
        let way = [7, 0, u32::from(END) - 1];
        let way = way.into_iter().try_fold(Way::NO_STEP, Way::then).expect("there is room");
        let steps: Vec<_> = (0..4).map(|taken| way.step(taken)).collect();
        assert_eq!(steps, [Some(7), Some(0), Some(END - 1), None]);
        assert!(way.is_full() && !Way::NO_STEP.is_full());
        assert_eq!((way.then(1), Way::NO_STEP.step(0)), (None, None));
        assert_eq!([END.into(), 70_000].map(|number| Way::NO_STEP.then(number)), [None, None]);
    }
}
