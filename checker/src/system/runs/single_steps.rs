//! Executes a system one handler at a time, as real servers would run it: without bounds and history, and with every
//! message in flight until it is delivered or lost, even if the protocol calls the message obsolete.

use std::sync::Arc;

use stateright::actor::{Actor, Id};

use crate::system::Protocol;
use crate::system::environment::Spent;
use crate::system::event::Event;
use crate::system::model::System;
use crate::system::model::reaction::{Input, Reaction};
use crate::system::network::clients::client_id;
use crate::system::network::{Envelope, Network, NetworkKind};
use crate::system::state::{Local, SystemState};

/// Result of an event that runs at most one handler, or of the start of all actors.
#[non_exhaustive]
pub struct SingleStep<P: Protocol> {
    /// The state after the event. Its history and its counters of limited events are those of the start.
    pub state: SystemState<P>,
    /// Messages that were sent, in order. If an actor crashes, these are the messages that close its connections.
    pub sent: Vec<Envelope<<P::Actor as Actor>::Msg>>,
    /// Messages that were dropped by the network, or lost with their connection.
    pub lost: Vec<Envelope<<P::Actor as Actor>::Msg>>,
    /// Whether the local state of the event's actor has changed.
    pub is_changed: bool,
}

impl<P: Protocol> System<P> {
    /// Whether single steps keep the order of messages on each link. Rounds deliver their messages without queues.
    pub fn keeps_order(&self) -> bool {
        self.is_ordered() && !self.environment.rounds
    }

    /// Starts all actors, for a run in [single steps](System::single_step).
    pub fn first_single_step(&self) -> SingleStep<P> {
        let kind = if self.keeps_order() { NetworkKind::Ordered } else { NetworkKind::Unordered };
        let blank = Arc::new(Local { running: None, storage: None });
        let state = SystemState {
            locals: vec![blank; self.actors.len()],
            network: Network::new(kind),
            aux: Arc::new(self.protocol.initial_aux()),
            spent: Spent::default(),
        };
        let mut step = SingleStep { state, sent: Vec::new(), lost: Vec::new(), is_changed: true };
        for id in (0..self.actors.len()).map(Id::from) {
            if let Some(Reaction { local, sent }) = self.react(&step.state, id, &Input::Start) {
                step.state.locals[usize::from(id)] = Arc::new(local);
                step.sent.extend(sent);
            }
        }
        self.put_in_flight(&mut step);
        step
    }

    /// Executes an event other than a round. Returns `None` if the event is impossible: its message cannot arrive
    /// next, its timer is not set, or its actor is crashed. An event without an effect is possible.
    pub fn single_step(
        &self,
        state: &SystemState<P>,
        event: &Event<P::Actor>,
    ) -> Option<SingleStep<P>> {
        let mut step = self.reaction_to(state, event)?;
        let network = &mut step.state.network;
        match event {
            Event::Deliver(envelope) => network.take(envelope).then_some(())?,
            Event::Duplicate(envelope) => network.contains(envelope).then_some(())?,
            Event::Drop(envelope) => {
                network.take(envelope).then_some(())?;
                step.lost.push(envelope.clone());
            }
            Event::Crash(actor) => {
                for peer in (0..self.actors.len()).map(Id::from) {
                    let close = self.protocol.close().filter(|_| peer != *actor);
                    step.lost.extend(network.disconnect(*actor, peer, close.as_ref()));
                }
                return Some(step);
            }
            _ => {}
        }
        self.put_in_flight(&mut step);
        Some(step)
    }

    /// Runs the handler of an event like [`System::single_step`], but neither reads nor changes the network.
    pub fn reaction_to(
        &self,
        state: &SystemState<P>,
        event: &Event<P::Actor>,
    ) -> Option<SingleStep<P>> {
        let actor = event.actor();
        let local = state.locals.get(usize::from(actor))?;
        let react = |input| self.react(state, actor, &input);
        let reaction = match (event, &local.running) {
            (Event::Drop(_), _) => None,
            (Event::Restart(_), None) => react(Input::Start),
            (Event::Restart(_) | Event::Round { .. }, _) | (_, None) => return None,
            (Event::Deliver(envelope) | Event::Duplicate(envelope), _) => {
                react(Input::Message(envelope.from, &envelope.message))
            }
            (Event::Timeout { timer, .. }, Some(running)) => {
                running.timers.contains(timer).then(|| react(Input::Timeout(timer)))?
            }
            (Event::Random { key, value, .. }, Some(running)) => {
                let (_, values) = running.choices.iter().find(|(open, _)| open == key)?;
                values.contains(value).then(|| react(Input::Random(key, value)))?
            }
            (Event::Client { number, .. }, _) => {
                let (client, command) =
                    (client_id(self.actors.len()), self.protocol.command(*number)?);
                self.react(state, actor, &Input::Message(client, &command))
            }
            (Event::Crash(_), _) => Some(self.crashed(actor, local)),
        };
        let mut step =
            SingleStep { state: state.clone(), sent: vec![], lost: vec![], is_changed: false };
        if let Some(Reaction { local: after, sent }) = reaction {
            (step.is_changed, step.sent) = (after != **local, sent);
            step.state.locals[usize::from(actor)] = Arc::new(after);
        }
        Some(step)
    }

    /// Returns the local state of an actor after its crash, and the messages that close its connections.
    fn crashed(&self, from: Id, local: &Local<P::Actor>) -> Reaction<P::Actor> {
        let close = self.protocol.close().filter(|_| self.keeps_order());
        let peers = (0..self.actors.len()).map(Id::from).filter(|peer| *peer != from);
        let closing = peers.filter_map(|to| Some(Envelope { from, to, message: close.clone()? }));
        let local = Local { running: None, storage: local.storage.clone() };
        Reaction { local, sent: closing.collect() }
    }

    fn put_in_flight(&self, step: &mut SingleStep<P>) {
        for envelope in step.sent.iter().filter(|envelope| !self.leaves(envelope.to)) {
            let closes = |message: &_| self.protocol.closes(message);
            step.lost.extend(step.state.network.send_or_close(envelope.clone(), closes));
        }
    }

    /// Returns the events that [`System::single_step`] may be able to execute in a state.
    pub fn single_events(&self, state: &SystemState<P>) -> Vec<Event<P::Actor>> {
        let mut events = Vec::new();
        for envelope in state.network.deliverable() {
            events.extend(
                [Event::Deliver, Event::Duplicate, Event::Drop].map(|to| to(envelope.clone())),
            );
        }
        self.beginnings(state, &mut events);
        for actor in (0..self.actors.len()).map(Id::from) {
            // Adds the later commands: `beginnings` has only the first, because single steps count no commands.
            events.extend(
                (2..=self.environment.commands).map(|number| Event::Client { actor, number }),
            );
            if self.protocol.may_crash(actor) {
                events.extend([Event::Crash(actor), Event::Restart(actor)]);
            }
        }
        events
    }

    /// Converts the script and `events`, which follow the script, into single steps. A round becomes its first event
    /// and its deliveries. Losses are left out on an unordered network, where a lost message just never arrives.
    /// Returns `None` if an event is impossible.
    pub fn in_single_steps(&self, events: &[Event<P::Actor>]) -> Option<Vec<Event<P::Actor>>> {
        let script = self.prefix();
        let (mut state, mut steps) = (script.initial.clone(), Vec::new());
        let all = script.steps.iter().map(|(event, _)| event).chain(events);
        for (index, event) in all.enumerate() {
            let done = match index < script.len() {
                true => self.scripted(&state, event)?,
                false => self.transition(&state, event)?,
            };
            match event {
                Event::Round { trigger, .. } => {
                    steps.push((**trigger).clone());
                    let arriving = done.sent.into_iter().filter(|sent| sent.arrives == Some(true));
                    let between_actors = arriving.map(|sent| sent.envelope).filter(|envelope| {
                        !self.leaves(envelope.from) && !self.leaves(envelope.to)
                    });
                    steps.extend(between_actors.map(Event::Deliver));
                }
                Event::Drop(_) if !self.keeps_order() => {}
                event => steps.push(event.clone()),
            }
            state = done.state;
        }
        Some(steps)
    }
}
