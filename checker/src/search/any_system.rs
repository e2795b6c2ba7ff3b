//! Hides the types of actor systems behind a single model. Everything that explores whole states is therefore
//! compiled once for all protocols: stateright's checkers, and Quorate's engines for systems whose states
//! cannot be represented as rows of numbers.

use std::sync::Arc;

use stateright::{Expectation, Model, Property};

use super::interned::{Machine, SystemMachine};
use super::report::Report;
use super::untyped_values::{Complete, Part};
use crate::function_per_property::function_per_property;
use crate::path::Path;
use crate::system::{Event, Protocol, System, SystemState};

/// Interface to an actor system that hides the system's types, so that the engines are compiled only once.
pub(super) trait AnySystem: Send + Sync {
    /// Returns the system with its states divided into components, such as the states of the single actors. A
    /// search gives each distinct component a number, and represents a state as a row of these numbers. `None` if
    /// the system's environment allows events that the engine for such rows does not support.
    fn machine(&self) -> Option<Box<dyn Machine + '_>>;
    /// Whether the system removes messages from the network when the protocol calls them obsolete.
    fn drops_obsolete(&self) -> bool;
    fn initial(&self) -> Vec<Part>;
    fn actions(&self, state: &Part) -> Vec<Part>;
    fn next(&self, state: &Part, action: &Part) -> Option<Part>;
    fn properties(&self) -> Vec<(Expectation, &'static str)>;
    /// Whether a state satisfies the condition of a property, given by its index.
    fn is_satisfied(&self, property: usize, state: &Part) -> bool;
    /// Whether two actions are of the same kind, so that the coverage report counts them together.
    fn is_like(&self, one: &Part, other: &Part) -> bool;
}

impl<P: Protocol> AnySystem for System<P> {
    fn machine(&self) -> Option<Box<dyn Machine + '_>> {
        Some(Box::new(SystemMachine::new(self)?))
    }

    fn drops_obsolete(&self) -> bool {
        self.environment().purge && !self.is_ordered()
    }

    fn initial(&self) -> Vec<Part> {
        self.init_states().into_iter().map(Part::new).collect()
    }

    fn actions(&self, state: &Part) -> Vec<Part> {
        let mut actions = Vec::new();
        Model::actions(self, state.get(), &mut actions);
        actions.into_iter().map(Part::new).collect()
    }

    fn next(&self, state: &Part, action: &Part) -> Option<Part> {
        let action = action.get::<Event<P::Actor>>().clone();
        self.next_state(state.get(), action).map(Part::new)
    }

    fn properties(&self) -> Vec<(Expectation, &'static str)> {
        let properties = Model::properties(self).into_iter();
        properties.map(|property| (property.expectation, property.name)).collect()
    }

    fn is_satisfied(&self, property: usize, state: &Part) -> bool {
        let state = state.get::<SystemState<P>>();
        self.described_properties()[property].is_satisfied(self.protocol(), state)
    }

    fn is_like(&self, one: &Part, other: &Part) -> bool {
        one.get::<Event<P::Actor>>().is_like(other.get())
    }
}

/// Restores the types of the states and events in the report on a system of this protocol.
pub(super) fn typed_report<P: Protocol>(
    report: Report<Complete, Part>,
) -> Report<SystemState<P>, Event<P::Actor>> {
    let event = |part: Part| part.get::<Event<P::Actor>>().clone();
    let state = |Complete(part): Complete| part.get::<SystemState<P>>().clone();
    let path = |path: Path<Complete, Part>| Path {
        initial: state(path.initial),
        steps: path.steps.into_iter().map(|(taken, after)| (event(taken), state(after))).collect(),
    };
    report.map(path, event)
}

/// An actor system whose types are hidden, as a model of stateright.
pub(super) struct AnyModel(pub(super) Arc<dyn AnySystem>);

impl Model for AnyModel {
    type State = Complete;
    type Action = Part;

    fn init_states(&self) -> Vec<Complete> {
        self.0.initial().into_iter().map(Complete).collect()
    }

    fn actions(&self, Complete(state): &Complete, actions: &mut Vec<Part>) {
        actions.append(&mut self.0.actions(state));
    }

    fn next_state(&self, Complete(state): &Complete, action: Part) -> Option<Complete> {
        self.0.next(state, &action).map(Complete)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let properties =
            self.0.properties().into_iter().zip(function_per_property!(condition::<()>));
        properties
            .map(|((expectation, name), condition)| Property { expectation, name, condition })
            .collect()
    }
}

/// Evaluates the condition of the `N`-th property. stateright takes conditions as plain functions, which
/// cannot capture an index, so each property has its own function.
#[expect(clippy::extra_unused_type_parameters, reason = "`function_per_property!` names one")]
fn condition<T, const N: usize>(model: &AnyModel, Complete(state): &Complete) -> bool {
    model.0.is_satisfied(N, state)
}
