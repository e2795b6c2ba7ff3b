//! Implements [`Stepper`] for the systems of every protocol.

use std::sync::Arc;

use checker::fingerprint::{Fingerprint, fingerprint};
use checker::search::{GraphError, GraphWork, guarded, with_question_graph};
use checker::system::{Event, SingleStep, Subject};
use checker::{Limits, SearchError, Watch};
use stateright::actor::Id;

use super::{EventOf, StateOf, TypedSystem, downcast};
use crate::protocol_description::Describe;
use crate::systems::stepper::{SingleEvent, Stepped, SteppedState, Stepper};
use crate::view::{ActorView, EventView, MessageView};

fn single_event<D: Describe>(event: EventOf<D>) -> SingleEvent {
    let message = match event.subject() {
        Subject::Message(envelope) => Some(fingerprint(envelope)),
        _ => None,
    };
    let (kind, actor) = (event.described(), event.actor().into());
    SingleEvent { event: Arc::new(event), kind, actor, message }
}

fn stepped<D: Describe>(step: SingleStep<D::Protocol>) -> Stepped {
    Stepped {
        sent: step.sent.into_iter().map(|sent| single_event::<D>(Event::Deliver(sent))).collect(),
        lost: step.lost.iter().map(fingerprint).collect(),
        is_changed: step.is_changed,
        state: SteppedState(Arc::new(step.state)),
    }
}

impl<D: Describe> Stepper for TypedSystem<D> {
    fn names(&self) -> Vec<String> {
        (0..self.system.actors()).map(|index| self.name(Id::from(index))).collect()
    }

    fn keeps_order(&self) -> bool {
        self.system.keeps_order()
    }

    fn start(&self) -> Stepped {
        stepped::<D>(self.system.first_single_step())
    }

    fn step(&self, state: &SteppedState, event: &SingleEvent) -> Option<Stepped> {
        let step = || self.system.single_step(downcast(&state.0), downcast(&event.event));
        guarded(step).ok()?.map(stepped::<D>)
    }

    fn react(&self, state: &SteppedState, event: &SingleEvent) -> Option<Stepped> {
        let step = || self.system.reaction_to(downcast(&state.0), downcast(&event.event));
        guarded(step).ok()?.map(stepped::<D>)
    }

    fn single_events(&self, state: &SteppedState) -> Vec<SingleEvent> {
        let events = self.system.single_events(downcast(&state.0));
        events.into_iter().map(single_event::<D>).collect()
    }

    fn question(&self, state: &SteppedState, event: &SingleEvent) -> Fingerprint {
        let local = &downcast::<StateOf<D>>(&state.0).locals[event.actor];
        self.question_keys().key::<D::Protocol>(local, downcast(&event.event))
    }

    fn event_view(&self, event: &SingleEvent) -> EventView {
        self.view(downcast(&event.event))
    }

    fn message_view(&self, event: &SingleEvent) -> Option<MessageView> {
        match downcast::<EventOf<D>>(&event.event).subject() {
            Subject::Message(envelope) => Some(self.message(envelope)),
            _ => None,
        }
    }

    fn actor_view(&self, state: &SteppedState, actor: usize) -> ActorView {
        self.actor(downcast(&state.0), actor)
    }

    fn with_graph(
        &self,
        limits: &Limits,
        watch: &Watch,
        work: &mut GraphWork<'_, SingleEvent>,
    ) -> Result<(), GraphError> {
        let system = (&*self.system, self.question_keys());
        with_question_graph(system, (limits, watch), &mut |graph, follow| {
            work(graph, &mut |edges, seed| {
                let events = follow(edges, seed)?;
                let steps = guarded(|| self.system.in_single_steps(&events))?;
                let message = "an event that was possible is impossible the second time".to_owned();
                let steps = steps.ok_or(SearchError::Panicked { message })?;
                Ok(steps.into_iter().map(single_event::<D>).collect())
            });
        })
    }
}
