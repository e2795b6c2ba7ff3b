//! Implements [`Playable`] for the systems of every protocol.

use checker::fingerprint::fingerprint;
use checker::search::stepping::Act;
use checker::system::{Event, Linked, Links, Pace};
use stateright::Model;
use stateright::actor::Id;

use super::{EventOf, StateOf, TypedSystem, any_event, downcast};
use crate::protocol_description::Describe;
use crate::protocol_description::free_play::{Badge, FreePlay};
use crate::systems::untyped_system::{AnyEvent, AnyState, Move, Playable};

impl<D: Describe> TypedSystem<D> {
    fn rules(&self) -> &dyn FreePlay<D::Protocol, D::Bounds> {
        self.description.free_play().expect("only a protocol with free play is playable")
    }
}

fn as_move<D: Describe>(event: EventOf<D>) -> Option<Move> {
    let actor = event.actor();
    let (act, from, content) = match &event {
        Event::Deliver(envelope) => (Act::Deliver, envelope.from, fingerprint(&envelope.message)),
        Event::Drop(envelope) => (Act::Drop, envelope.from, fingerprint(&envelope.message)),
        Event::Timeout { timer, .. } => (Act::Timeout, actor, fingerprint(timer)),
        Event::Client { .. } => (Act::Client, actor, 0),
        Event::Crash(_) => (Act::Crash, actor, 0),
        Event::Restart(_) => (Act::Restart, actor, 0),
        Event::Duplicate(_) | Event::Random { .. } | Event::Round { .. } => return None,
    };
    let key = fingerprint(&(act, from, actor, content));
    Some(Move { event: any_event::<D>(event), act, from: from.into(), actor: actor.into(), key })
}

impl<D: Describe> Playable for TypedSystem<D> {
    fn moves(&self, state: &AnyState) -> Vec<Move> {
        let mut events = Vec::new();
        self.system.actions(downcast::<StateOf<D>>(&state.0), &mut events);
        events.into_iter().filter_map(as_move::<D>).collect()
    }

    fn urgency(&self, state: &AnyState, links: Links, event: &AnyEvent) -> Pace {
        let Event::Timeout { actor, timer } = downcast::<EventOf<D>>(&event.0) else {
            return Pace::Never;
        };
        let state = downcast::<StateOf<D>>(&state.0);
        let states = (0..state.locals.len()).map(|index| state.state_of(Id::from(index)));
        self.rules().urgency(&Linked::new(self.protocol(), states.collect(), links), *actor, timer)
    }

    fn badge(&self, state: &AnyState, actor: usize) -> Option<Badge> {
        Some(self.rules().badge(downcast::<StateOf<D>>(&state.0).state_of(Id::from(actor))?))
    }

    fn are_linked(&self, one: usize, other: usize) -> bool {
        self.rules().are_linked(self.protocol(), one, other)
    }

    fn tolerates_loss(&self) -> bool {
        self.rules().tolerates_loss()
    }
}
