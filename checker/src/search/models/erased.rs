//! A model with its types hidden. The engines are compiled for it once, with this crate. Each state and action costs an
//! allocation, which is little beside a state of actors.

use std::hash::Hash;

use stateright::Model;

use crate::fingerprint::Quick;
use crate::search::common::subject::{Claim, Subject, Visit};
use crate::search::common::untyped_values::Complete;

/// A model whose states and actions are boxed.
pub(crate) struct Erased {
    model: Box<dyn AnyModel>,
    claims: Vec<Claim>,
    fingerprint: Box<dyn Fn(&Complete) -> Quick + Send + Sync>,
}

impl Erased {
    pub(crate) fn new(
        model: impl Subject<Action: Hash + Send + Sync>,
        fingerprint: impl Fn(&Complete) -> Quick + Send + Sync + 'static,
    ) -> Erased {
        let claims = model.claims().to_vec();
        Erased { model: Box::new(model), claims, fingerprint: Box::new(fingerprint) }
    }
}

/// The methods of a [`Subject`], for states and actions whose types are hidden.
trait AnyModel: Send + Sync {
    fn initial(&self) -> Vec<Complete>;
    fn add_actions(&self, state: &Complete, actions: &mut Vec<Complete>);
    fn next(&self, state: &Complete, action: &Complete) -> Option<Complete>;
    fn is_within(&self, state: &Complete) -> bool;
    fn is_satisfied(&self, property: usize, state: &Complete) -> bool;
    fn is_like(&self, one: &Complete, other: &Complete) -> bool;
    fn represent(&self, state: &Complete) -> Option<Complete>;
    fn visit(&self) -> Option<Visit>;
}

impl<M: Subject<Action: Hash + Send + Sync>> AnyModel for M {
    fn initial(&self) -> Vec<Complete> {
        let mut states = Vec::new();
        Complete::wrap_all(self.init_states(), &mut states);
        states
    }

    fn add_actions(&self, state: &Complete, actions: &mut Vec<Complete>) {
        let mut typed = Vec::with_capacity(actions.capacity());
        self.actions(state.0.get(), &mut typed);
        Complete::wrap_all(typed, actions);
    }

    fn next(&self, state: &Complete, action: &Complete) -> Option<Complete> {
        self.next_state(state.0.get(), action.0.get::<M::Action>().clone()).map(Complete::new)
    }

    fn is_within(&self, state: &Complete) -> bool {
        self.within_boundary(state.0.get())
    }

    fn is_satisfied(&self, property: usize, state: &Complete) -> bool {
        self.satisfies(property, state.0.get())
    }

    fn is_like(&self, one: &Complete, other: &Complete) -> bool {
        self.is_same_kind(one.0.get(), other.0.get())
    }

    fn represent(&self, state: &Complete) -> Option<Complete> {
        self.representative(state.0.get()).map(Complete::new)
    }

    fn visit(&self) -> Option<Visit> {
        self.visitor()
    }
}

impl Model for Erased {
    type State = Complete;
    type Action = Complete;

    fn init_states(&self) -> Vec<Complete> {
        self.model.initial()
    }

    fn actions(&self, state: &Complete, actions: &mut Vec<Complete>) {
        self.model.add_actions(state, actions);
    }

    fn next_state(&self, state: &Complete, action: Complete) -> Option<Complete> {
        self.model.next(state, &action)
    }

    fn within_boundary(&self, state: &Complete) -> bool {
        self.model.is_within(state)
    }
}

impl Subject for Erased {
    fn claims(&self) -> &[Claim] {
        &self.claims
    }

    fn satisfies(&self, property: usize, state: &Complete) -> bool {
        self.model.is_satisfied(property, state)
    }

    fn fingerprint(&self, state: &Complete) -> Quick {
        (self.fingerprint)(state)
    }

    fn is_same_kind(&self, one: &Complete, other: &Complete) -> bool {
        self.model.is_like(one, other)
    }

    fn representative(&self, state: &Complete) -> Option<Complete> {
        self.model.represent(state)
    }

    fn visitor(&self) -> Option<Visit> {
        self.model.visit()
    }
}
