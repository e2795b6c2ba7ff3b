//! Builds stateright's paths from the indices of their actions.

use std::cell::Cell;

use stateright::{Model, Path};

/// Builds one path after the other. Keeps the latest path, because the next one usually has the same
/// beginning, and only its other states have to be computed.
pub(crate) struct PathBuilder<M: Model> {
    initial: usize,
    numbers: Vec<u32>,
    /// States on the path. There is one more than there are actions.
    states: Vec<M::State>,
    actions: Vec<M::Action>,
}

impl<M: Model> Default for PathBuilder<M> {
    fn default() -> Self {
        PathBuilder { initial: 0, numbers: Vec::new(), states: Vec::new(), actions: Vec::new() }
    }
}

impl<M> PathBuilder<M>
where
    M: Model,
    M::State: Clone + PartialEq,
    M::Action: Clone + PartialEq,
{
    /// Returns the path that takes these actions, beginning in the initial state with the index `initial`.
    /// `numbers` are the indices of the actions among those that are possible in each state.
    ///
    /// # Panics
    /// The model does not return the same actions and states again.
    pub(crate) fn to(
        &mut self,
        model: &M,
        initial: usize,
        numbers: &[u32],
    ) -> Path<M::State, M::Action> {
        if self.states.is_empty() || self.initial != initial {
            *self = PathBuilder { initial, ..PathBuilder::default() };
            self.states.extend(model.init_states().into_iter().nth(initial));
        }
        let common = self.numbers.iter().zip(numbers).take_while(|(old, new)| old == new).count();
        self.numbers.truncate(common);
        self.actions.truncate(common);
        self.states.truncate(common + 1);
        for number in &numbers[common..] {
            let from = self.states.last().expect(SAME);
            let mut possible = Vec::new();
            model.actions(from, &mut possible);
            let action = possible.into_iter().nth(*number as usize).expect(SAME);
            let next = model.next_state(from, action.clone()).expect(SAME);
            self.numbers.push(*number);
            self.actions.push(action);
            self.states.push(next);
        }
        let known = KnownPath { paths: self, at: Cell::new(0) };
        Path::from_actions(&known, self.states[0].clone(), &self.actions).expect(SAME)
    }
}

const SAME: &str = "a model must return the same actions and the same next state on every call";

/// A model that contains only the states of one path. stateright can create a path only by executing actions
/// on a model. This model returns the known states, so they need not be computed again.
struct KnownPath<'r, M: Model> {
    paths: &'r PathBuilder<M>,
    /// Number of steps that stateright has followed so far.
    at: Cell<usize>,
}

impl<M> Model for KnownPath<'_, M>
where
    M: Model,
    M::State: Clone,
    M::Action: Clone,
{
    type State = M::State;
    type Action = M::Action;

    fn init_states(&self) -> Vec<M::State> {
        self.paths.states[..1].to_vec()
    }

    fn actions(&self, _: &M::State, _: &mut Vec<M::Action>) {}

    fn next_state(&self, _: &M::State, _: M::Action) -> Option<M::State> {
        None
    }

    fn next_steps(&self, _: &M::State) -> Vec<(M::Action, M::State)> {
        let at = self.at.replace(self.at.get() + 1);
        vec![(self.paths.actions[at].clone(), self.paths.states[at + 1].clone())]
    }
}
