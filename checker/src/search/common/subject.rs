//! The interface through which engines see a model with whole states.

use std::hash::Hash;

use stateright::{Expectation, Model};

use crate::fingerprint::Quick;

/// Name and kind of a property.
pub(crate) type Claim = (&'static str, Expectation);

/// Shows a path to the user's visitor. Takes the index of the initial state, and the index of each action among the
/// possible ones.
pub(crate) type Visit = Box<dyn FnMut(usize, &[u32])>;

/// A model under search. Engines use [`Subject::claims`] and not [`Model::properties`], whose conditions are bare
/// function pointers and cannot be wrapped.
pub(crate) trait Subject:
    Model<State: Clone + PartialEq + Hash + Send + Sync + 'static, Action: Clone + PartialEq>
    + Send
    + Sync
    + 'static
{
    fn claims(&self) -> &[Claim];

    /// Whether a state satisfies the condition of the property with this index.
    fn satisfies(&self, property: usize, state: &Self::State) -> bool;

    fn fingerprint(&self, state: &Self::State) -> Quick;

    /// Whether the coverage report counts two actions together.
    fn is_same_kind(&self, one: &Self::Action, other: &Self::Action) -> bool;

    /// Applies the user's symmetry function; `None` if there is none.
    fn representative(&self, state: &Self::State) -> Option<Self::State>;

    /// Prepares the user's visitor for one thread; `None` if there is none.
    fn visitor(&self) -> Option<Visit>;

    /// Whether a state violates an `always`, or satisfies a `sometimes`. A single state can never violate an
    /// `eventually`.
    fn shows(&self, property: usize, state: &Self::State) -> bool {
        match self.claims()[property].1 {
            Expectation::Always => !self.satisfies(property, state),
            Expectation::Sometimes => self.satisfies(property, state),
            Expectation::Eventually => false,
        }
    }
}
