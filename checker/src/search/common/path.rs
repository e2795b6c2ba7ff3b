//! Paths: how engines describe them, and how they are executed again.

use stateright::Model;

use super::error::SearchError;
use super::subject::Subject;
use crate::path::Path;

/// Path to a state, as engines describe it: an initial state, and the actions after it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trail<A> {
    /// Index of the initial state in [`Model::init_states`].
    pub initial: usize,
    /// Actions from the initial state on, in order.
    pub actions: Vec<A>,
}

/// Executes a trail and returns the states on its path. Each action must be possible in its state,
/// and must lead to a state within the boundary.
///
/// # Errors
/// A description of the first step that is not possible.
pub fn follow<M>(model: &M, trail: &Trail<M::Action>) -> Result<Path<M::State, M::Action>, String>
where
    M: Model,
    M::State: Clone,
    M::Action: Clone + PartialEq,
{
    let initial = model.init_states().into_iter().nth(trail.initial).ok_or_else(|| {
        format!("the model has no initial state with the index {}", trail.initial)
    })?;
    let mut path = Path { initial, steps: Vec::with_capacity(trail.actions.len()) };
    let mut possible = Vec::new();
    for (index, action) in trail.actions.iter().enumerate() {
        let number = index + 1;
        possible.clear();
        model.actions(path.last(), &mut possible);
        if !possible.contains(action) {
            return Err(format!(
                "the action of step {number} is not possible in the state before it"
            ));
        }
        let next = model
            .next_state(path.last(), action.clone())
            .ok_or_else(|| format!("the action of step {number} has no next state"))?;
        if !model.within_boundary(&next) {
            return Err(format!("step {number} leads to a state outside the boundary"));
        }
        path.steps.push((action.clone(), next));
    }
    Ok(path)
}

/// Executes a trail, and checks that its last state violates the property (an `always`) or satisfies it (a
/// `sometimes`).
pub(crate) fn confirm<M: Subject>(
    model: &M,
    property: usize,
    trail: &Trail<M::Action>,
) -> Result<Path<M::State, M::Action>, SearchError> {
    let unconfirmed =
        |reason: String| SearchError::Unconfirmed { name: model.claims()[property].0, reason };
    let path = follow(model, trail).map_err(unconfirmed)?;
    if !model.shows(property, path.last()) {
        return Err(unconfirmed(
            "in the last state, the property has another result than during the search".to_owned(),
        ));
    }
    Ok(path)
}
