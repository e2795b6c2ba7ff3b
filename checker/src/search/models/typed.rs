//! A model with its own types. The engines are compiled again for it, which pays if states are small and flat.

use std::hash::Hash;
use std::mem::discriminant;
use std::sync::Arc;

use derive_where::derive_where;
use stateright::{CheckerVisitor, Model, Property};

use super::stateright_path::PathBuilder;
use crate::fingerprint::{Quick, quick_fingerprint};
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::subject::{Claim, Subject, Visit};

/// Function that returns the same representative for all similar states.
type Representative<S> = fn(&S) -> S;

/// Functions that a program written for stateright gives to a search.
#[derive_where(Clone, Default)]
pub(crate) struct Callbacks<M: Model> {
    pub(crate) representative: Option<Representative<M::State>>,
    pub(crate) visitor: Option<Arc<dyn CheckerVisitor<M> + Send + Sync>>,
}

/// A model with its properties, and the settings that need its types.
pub(crate) struct Typed<M: Model> {
    inner: Arc<M>,
    properties: Vec<Property<M>>,
    claims: Vec<Claim>,
    is_same_kind: fn(&M::Action, &M::Action) -> bool,
    representative: Option<Representative<M::State>>,
    visitor: Option<Box<dyn Fn() -> Visit + Send + Sync>>,
}

impl<M> Typed<M>
where
    M: Model<State: Clone + PartialEq, Action: Clone + PartialEq> + Send + Sync + 'static,
{
    /// Wraps a model. Fails if the model panics when it lists its properties.
    pub(crate) fn new(model: &Arc<M>) -> Result<Self, SearchError> {
        let properties = guarded(|| model.properties())?;
        Ok(Typed {
            inner: Arc::clone(model),
            claims: properties.iter().map(|one| (one.name, one.expectation.clone())).collect(),
            properties,
            is_same_kind: |one, other| discriminant(one) == discriminant(other),
            representative: None,
            visitor: None,
        })
    }

    /// Replaces the test for actions of the same kind, which by default compares the variants of their type.
    pub(crate) fn with_kinds(self, is_same_kind: fn(&M::Action, &M::Action) -> bool) -> Self {
        Typed { is_same_kind, ..self }
    }

    pub(crate) fn with_callbacks(mut self, callbacks: &Callbacks<M>) -> Self {
        self.representative = callbacks.representative;
        if let Some(visitor) = callbacks.visitor.clone() {
            let model = Arc::clone(&self.inner);
            self.visitor = Some(Box::new(move || {
                let (model, visitor) = (Arc::clone(&model), Arc::clone(&visitor));
                let mut paths = PathBuilder::<M>::default();
                Box::new(move |initial, numbers| {
                    visitor.visit(&model, paths.to(&model, initial, numbers))
                })
            }));
        }
        self
    }
}

// Forces inlining, so that the wrapper adds no call in builds without optimisation.
impl<M: Model> Model for Typed<M> {
    type State = M::State;
    type Action = M::Action;

    fn init_states(&self) -> Vec<M::State> {
        self.inner.init_states()
    }

    #[inline(always)]
    fn actions(&self, state: &M::State, actions: &mut Vec<M::Action>) {
        self.inner.actions(state, actions);
    }

    #[inline(always)]
    fn next_state(&self, state: &M::State, action: M::Action) -> Option<M::State> {
        self.inner.next_state(state, action)
    }

    #[inline(always)]
    fn within_boundary(&self, state: &M::State) -> bool {
        self.inner.within_boundary(state)
    }
}

impl<M> Subject for Typed<M>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + Hash + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    fn claims(&self) -> &[Claim] {
        &self.claims
    }

    fn satisfies(&self, property: usize, state: &M::State) -> bool {
        (self.properties[property].condition)(&self.inner, state)
    }

    #[inline]
    fn fingerprint(&self, state: &M::State) -> Quick {
        quick_fingerprint(state)
    }

    fn is_same_kind(&self, one: &M::Action, other: &M::Action) -> bool {
        (self.is_same_kind)(one, other)
    }

    fn representative(&self, state: &M::State) -> Option<M::State> {
        Some(self.representative?(state))
    }

    fn visitor(&self) -> Option<Visit> {
        Some(self.visitor.as_ref()?())
    }
}
