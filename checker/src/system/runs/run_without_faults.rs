//! Continues a state in a *calm*: messages arrive, timers fire, and no actor crashes.
//!
//! No property of a single state can say that something will happen eventually. A condition can ask, however,
//! how a state continues in a calm. The answer tells whether progress is prevented by the protocol itself, or
//! only by faults that continue. The bounds of a scope do not apply in a calm.

use std::sync::Arc;

use rustc_hash::FxHashSet;
use stateright::actor::{Actor, Id};

use super::quiescence::{Quiesce, Restless};
use crate::system::event::Cause;
use crate::system::model::System;
use crate::system::model::reaction::{Input, Reaction, react};
use crate::system::network::Network;
use crate::system::property::View;
use crate::system::state::SystemState;
use crate::system::{Envelope, Pending, Protocol, client_id};

/// Whether crashed actors start again before a calm, which is a run without further faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Returning {
    /// Crashed actors stay down.
    Nobody,
    /// Crashed actors start again before the run without faults begins.
    Everybody,
}

impl<P: Protocol> View<'_, P> {
    /// Whether the state is quiet: no message that can arrive next would change anything.
    ///
    /// A calm, which is a run without faults, begins with the delivery of all messages, and so reaches a
    /// quiet state. From there, the calm continues like one that begins in this quiet state, and has the same
    /// end. Therefore it is enough to evaluate a condition about calms in quiet states, which are few.
    pub fn is_quiet(&self) -> bool {
        self.are_idle(&self.state.network.deliverable())
    }

    /// Whether no message in flight would change anything, so that only a timer, a choice, a command or a fault can.
    /// Unlike [`View::is_quiet`], also considers the messages behind the first one on an ordered link.
    pub fn is_settled(&self) -> bool {
        self.are_idle(&self.state.network.in_flight())
    }

    /// Whether none of these messages would change anything if it arrived now.
    fn are_idle(&self, envelopes: &[Envelope<Message<P>>]) -> bool {
        let actors = self.protocol.actors();
        let is_idle = |envelope: &_| {
            answer(&actors, self.state, envelope).is_none() || self.is_obsolete(envelope)
        };
        envelopes.iter().all(is_idle)
    }

    /// Whether the protocol says that this message can never have an effect. Some environments remove such messages
    /// from the network and others do not, and [`View::is_quiet`] has to give the same answer in both.
    fn is_obsolete(&self, envelope: &Envelope<Message<P>>) -> bool {
        let Some(receiver) = self.state.state_of(envelope.to) else { return true };
        let sender = self.state.state_of(envelope.from);
        self.protocol.is_obsolete(&Pending::new(envelope, receiver, sender, false))
    }

    /// Continues the state without faults, and returns the last state of this run. First every message
    /// arrives. Then all timers that are set and accepted by `fires` fire in turn, with all messages that
    /// follow, until nothing changes any more. An open random choice takes its first value.
    pub fn after_calm(
        &self,
        returning: Returning,
        fires: fn(&<P::Actor as Actor>::Timer) -> bool,
    ) -> SystemState<P> {
        self.after_calm_until(returning, fires, &|_| false)
    }

    /// Like [`View::after_calm`], but ends soon after `is_over` has become true. A livelock is slow to follow to the
    /// limit, because ignored messages pile up, and each is offered again whenever its receiver changes.
    #[doc(hidden)]
    pub fn after_calm_until(
        &self,
        returning: Returning,
        fires: fn(&<P::Actor as Actor>::Timer) -> bool,
        is_over: &dyn Fn(&SystemState<P>) -> bool,
    ) -> SystemState<P> {
        let mut calm = Calm::new(self.protocol, self.state.clone(), fires);
        (calm.is_over, calm.has_history) = (is_over, true);
        if returning == Returning::Everybody {
            for id in (0..calm.actors.len()).map(Id::from) {
                if calm.start(id) {
                    let _ = calm.deliver();
                }
            }
        }
        // A run that does not end is judged by the state in which it was stopped.
        let _ = calm.quiesce();
        calm.state
    }
}

type Message<P> = <<P as Protocol>::Actor as Actor>::Msg;

/// Returns the receiver's reaction to a message, or `None` if the message changes nothing.
fn answer<P: Protocol>(
    actors: &[P::Actor],
    state: &SystemState<P>,
    envelope: &Envelope<Message<P>>,
) -> Option<Reaction<P::Actor>> {
    let index = usize::from(envelope.to);
    let input = Input::Message(envelope.from, &envelope.message);
    react(actors, envelope.to, state.locals.get(index)?, &input)
}

/// A run without faults, while it is being executed.
pub struct Calm<'a, P: Protocol> {
    protocol: &'a P,
    /// The actors, which a caller may configure anew.
    pub actors: Vec<P::Actor>,
    /// The present state.
    pub state: SystemState<P>,
    /// The messages to clients so far.
    pub answers: Vec<Envelope<Message<P>>>,
    fires: fn(&<P::Actor as Actor>::Timer) -> bool,
    is_over: &'a dyn Fn(&SystemState<P>) -> bool,
    /// Whether the steps are recorded in the auxiliary history.
    has_history: bool,
    deliveries: usize,
    /// Messages in flight that would not change their receivers now.
    idle: FxHashSet<Envelope<Message<P>>>,
}

impl<'a, P: Protocol> Calm<'a, P> {
    /// Prepares a run that leaves the auxiliary history as it is. The timers that `fires` accepts fire by themselves.
    pub fn new(
        protocol: &'a P,
        state: SystemState<P>,
        fires: fn(&<P::Actor as Actor>::Timer) -> bool,
    ) -> Self {
        Calm {
            protocol,
            actors: protocol.actors(),
            state,
            answers: Vec::new(),
            fires,
            is_over: &|_| false,
            has_history: false,
            deliveries: 0,
            idle: FxHashSet::default(),
        }
    }

    /// Starts an actor if it is down, and returns whether it was.
    pub fn start(&mut self, id: Id) -> bool {
        self.state.state_of(id).is_none() && self.happens(id, &Input::Start, Cause::Restart)
    }

    /// Fires a timer if it is set, and returns whether that has changed anything.
    pub fn fire(&mut self, id: Id, timer: &<P::Actor as Actor>::Timer) -> bool {
        let running = self.state.locals[usize::from(id)].running.as_ref();
        running.is_some_and(|running| running.timers.contains(timer))
            && self.happens(id, &Input::Timeout(timer), Cause::Timeout(timer))
    }

    /// Gives an actor the message of a client.
    pub fn ask(&mut self, id: Id, message: &Message<P>) {
        let from = client_id(self.actors.len());
        self.happens(id, &Input::Message(from, message), Cause::Message { from, message });
    }

    /// Runs to quiescence. Actors that never rest stay in the state in which they were stopped.
    pub fn settle(&mut self) {
        self.deliveries = 0;
        let _ = self.quiesce();
    }

    /// Lets each actor in turn make its open random choices and fire its timers, each of them once, and delivers what
    /// follows from each. `quiesce` notices if the messages have no end.
    fn fire_timers(&mut self) {
        let fires = self.fires;
        for id in (0..self.actors.len()).map(Id::from) {
            let local = Arc::clone(&self.state.locals[usize::from(id)]);
            let Some(running) = &local.running else { continue };
            for (key, values) in &running.choices {
                if let Some(value) = values.first()
                    && self.happens(id, &Input::Random(key, value), Cause::Random(value))
                {
                    let _ = self.deliver();
                }
            }
            for timer in running.timers.iter().filter(|timer| fires(timer)) {
                if self.fire(id, timer) {
                    let _ = self.deliver();
                }
            }
        }
    }

    /// Passes an input to an actor, and returns whether that has changed anything.
    fn happens(&mut self, id: Id, input: &Input<'_, P::Actor>, cause: Cause<'_, P>) -> bool {
        let reaction = react(&self.actors, id, &self.state.locals[usize::from(id)], input);
        reaction.map(|reaction| self.becomes(id, reaction, cause)).is_some()
    }

    fn becomes(&mut self, id: Id, reaction: Reaction<P::Actor>, cause: Cause<'_, P>) {
        self.idle.retain(|envelope| envelope.to != id);
        let sent = if self.has_history {
            System::becomes_by(self.protocol, &mut self.state, id, reaction, cause)
        } else {
            self.state.locals[usize::from(id)] = Arc::new(reaction.local);
            reaction.sent
        };
        for envelope in sent {
            // A timer that fires in each turn can repeat a message that is ignored, until the network has no room for
            // more copies.
            if usize::from(envelope.to) >= self.actors.len() {
                self.answers.push(envelope);
            } else if !self.state.network.is_full_of(&envelope) {
                self.state.network.send_or_close(envelope, |message| self.protocol.closes(message));
            }
        }
    }
}

impl<P: Protocol> Quiesce for Calm<'_, P> {
    type Error = Restless;

    const MOST_TURNS: usize = 32;

    fn deliveries(&mut self) -> &mut usize {
        &mut self.deliveries
    }

    /// Delivers each message that can arrive now, and would change something.
    fn deliver_next(&mut self) -> Result<usize, Restless> {
        if (self.is_over)(&self.state) {
            return Err(Restless);
        }
        let mut count = 0;
        for envelope in self.state.network.deliverable() {
            if self.idle.contains(&envelope) {
                continue;
            }
            let reaction = answer(&self.actors, &self.state, &envelope);
            // On an ordered link, reads even messages that have no effect, because they block the messages
            // behind them.
            let is_read = matches!(self.state.network, Network::Ordered(_));
            if reaction.is_none() && !is_read {
                self.idle.insert(envelope);
                continue;
            }
            if !self.state.network.take(&envelope) {
                continue;
            }
            count += 1;
            if let Some(reaction) = reaction {
                let Envelope { from, to, message } = &envelope;
                self.becomes(*to, reaction, Cause::Message { from: *from, message });
            }
        }
        Ok(count)
    }

    fn take_turn(&mut self) -> Result<bool, Restless> {
        let (locals, network) = (self.state.locals.clone(), self.state.network.clone());
        self.fire_timers();
        // A late message can undo what a timer has done. It is used up then, so the next turn differs.
        Ok(self.state.locals != locals || self.state.network.lacks_some_of(&network))
    }
}
