//! A plain breadth-first search, with which the tests explore each kernel without any log.

use std::collections::{HashSet, VecDeque};
use std::hash::{BuildHasher, Hash, RandomState};

/// Visits all states from `initial` on. `expand` adds the successors of a state to a list, or returns the name of a
/// property that a step violates. Returns the number of states, or that name.
pub(crate) fn explore<S: Hash>(
    initial: S,
    mut expand: impl FnMut(&S, &mut Vec<S>) -> Result<(), &'static str>,
) -> Result<usize, &'static str> {
    let (hasher, mut successors) = (RandomState::new(), Vec::new());
    let (mut known, mut queue) =
        (HashSet::from([hasher.hash_one(&initial)]), VecDeque::from([initial]));
    while let Some(state) = queue.pop_front() {
        expand(&state, &mut successors)?;
        queue.extend(successors.drain(..).filter(|next| known.insert(hasher.hash_one(next))));
    }
    Ok(known.len())
}
