//! States of one level of a search, most of which are not stored.
//!
//! If all states that wait for their expansion were stored whole, they would take most of the memory. In a
//! large level, most states are therefore stored as a way from an ancestor that is a few steps back:
//! the indices of the actions that lead from the ancestor to the state. When the state is to be expanded, it
//! is computed again. If states have several successors, many states share an ancestor, and computing them
//! again takes no longer than loading them from memory.

use std::ops::Range;

use super::Chunk;
use crate::search::visited::Key;

/// Numbers of ancestors and of branches by which the capacity of a list grows when the list is full.
const ANCESTORS: usize = 8;
const BRANCHES: usize = 128;

/// A group of states that wait for their expansion.
pub(crate) struct States<S> {
    /// States that are stored whole, with their keys.
    pub(crate) whole: Vec<(Key, S)>,
    /// Ancestors of the other states.
    pub(crate) ancestors: Vec<Ancestor<S>>,
    /// The ways from each ancestor to its descendants, as a tree in pre-order.
    pub(crate) branches: Vec<Branch>,
    descendants: usize,
}

/// A state from which states of the level are computed again.
pub(crate) struct Ancestor<S> {
    pub(crate) state: S,
    /// Number of branches that begin in this state.
    pub(crate) branches: u16,
    /// Number of steps to each descendant.
    pub(crate) steps: usize,
}

/// A step on the ways to one or more descendants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Branch {
    /// Index of the action among the possible ones.
    pub(crate) action: u16,
    /// After the last step of a way, the [`check`] of the descendant. Otherwise, the number of branches that follow.
    pub(crate) next: u16,
}

impl<S> Default for States<S> {
    fn default() -> Self {
        States { whole: Vec::new(), ancestors: Vec::new(), branches: Vec::new(), descendants: 0 }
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

    /// Stores an ancestor and its descendants, whose ways are equally long and in the order of a depth-first walk.
    pub(crate) fn push_descendants(&mut self, state: S, descendants: &[Descendant]) {
        if self.ancestors.len() == self.ancestors.capacity() {
            // Adds room for only a few more ancestors. If the capacity were doubled, half of it would often
            // stay unused.
            self.ancestors.reserve_exact(ANCESTORS);
        }
        let steps = descendants[0].way.steps();
        let branches = add_branches(&mut self.branches, descendants, 0..steps);
        self.ancestors.push(Ancestor { state, branches, steps });
        self.descendants += descendants.len();
    }
}

/// Appends the tree of these steps of the ways, and returns the number of branches at its root.
fn add_branches(all: &mut Vec<Branch>, descendants: &[Descendant], steps: Range<usize>) -> u16 {
    let action = |descendant: &Descendant| descendant.way.0[steps.start];
    let mut count = 0;
    for alike in descendants.chunk_by(|one, other| action(one) == action(other)) {
        let index = all.len();
        if index == all.capacity() {
            all.reserve_exact(BRANCHES);
        }
        all.push(Branch { action: action(&alike[0]), next: alike[0].check });
        if steps.len() > 1 {
            all[index].next = add_branches(all, alike, steps.start + 1..steps.end);
        }
        count += 1;
    }
    count
}

impl<S: Send> Chunk for States<S> {
    fn len(&self) -> usize {
        self.whole.len() + self.descendants
    }
}

/// Way to a state from one of its ancestors: at most [`STEPS`] actions, by their indices among the possible
/// actions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Way([u16; STEPS]);

/// Each further step about halves the number of ancestors, but more states are computed on the way.
pub(crate) const STEPS: usize = 6;

/// Value that fills the unused places at the end of a way.
const END: u16 = u16::MAX;

impl Way {
    pub(crate) const NO_STEP: Way = Way([END; STEPS]);

    fn steps(self) -> usize {
        self.0.iter().take_while(|number| **number != END).count()
    }

    /// Adds an action to the way, by its index. Returns `None` if the way is full or the index is too large.
    #[inline]
    pub(crate) fn then(mut self, number: u32) -> Option<Way> {
        let place = self.0.iter_mut().find(|number| **number == END)?;
        *place = u16::try_from(number).ok().filter(|number| *number != END)?;
        Some(self)
    }
}

/// A new state that will not be stored, but computed again when it is to be expanded.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Descendant {
    pub(crate) way: Way,
    pub(crate) check: u16,
}

/// Returns the bits of a key by which a state is recognised when it is computed again. So few bits are enough to detect
/// a model in which the same action leads to different states, because many states are compared.
#[inline]
pub(crate) fn check(key: Key) -> u16 {
    key as u16
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_packed_way_holds_six_steps_and_refuses_large_numbers() {
        let way = [7, 0, 300, 1, 2, u32::from(END) - 1];
        let way = way.into_iter().try_fold(Way::NO_STEP, Way::then).expect("there is room");
        assert_eq!(way.0, [7, 0, 300, 1, 2, END - 1]);
        assert_eq!((way.steps(), Way::NO_STEP.steps(), way.then(1)), (STEPS, 0, None));
        assert_eq!([END.into(), 70_000].map(|number| Way::NO_STEP.then(number)), [None, None]);
    }

    #[test]
    fn ways_share_the_branches_with_which_they_begin() {
        let ways = [([4, 1, 0], 90), ([4, 1, 2], 91), ([4, 3, 0], 92), ([5, 3, 0], 93)];
        let descendants = ways.map(|(way, check)| Descendant {
            way: way.into_iter().try_fold(Way::NO_STEP, Way::then).expect("there is room"),
            check,
        });
        let mut states = States::default();
        states.push_descendants((), &descendants);
        let Ancestor { branches, steps, .. } = states.ancestors[0];
        assert_eq!((states.len(), branches, steps), (4, 2, 3));
        let tree = [(4, 2), (1, 2), (0, 90), (2, 91), (3, 1), (0, 92), (5, 1), (3, 1), (0, 93)];
        assert_eq!(states.branches, tree.map(|(action, next)| Branch { action, next }));
    }
}
