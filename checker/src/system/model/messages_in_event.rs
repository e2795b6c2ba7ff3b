//! Lists the messages that are sent, lost or removed in an event.
//!
//! A comparison of the states before and after the event would miss some messages. A message that is removed at
//! once, is sent and delivered in the same event, or goes to a client is in neither state. The event is therefore
//! executed with an `Observer`, which records all messages.

use derive_where::derive_where;
use stateright::actor::{Actor, Id};

use super::System;
use super::event_message_observer::{Observer, Sent};
use crate::system::Protocol;
use crate::system::event::Event;
use crate::system::network::Envelope;
use crate::system::state::SystemState;

/// Result of an event: the state after it, and what happened to messages.
#[derive_where(Clone, Debug, PartialEq, Eq)]
pub struct Transition<P: Protocol> {
    /// The state after the event.
    pub state: SystemState<P>,
    /// Messages that were sent, in order. If an actor crashes, these are the messages that close
    /// its connections.
    pub sent: Vec<Sent<P>>,
    /// Messages that were lost in flight: dropped by the network, or lost with their connection. If
    /// such a message was also sent in this event, it is in `sent` as well.
    pub lost: Vec<Envelope<<P::Actor as Actor>::Msg>>,
    /// Messages that were removed from the network because they can no longer have an effect, or because a
    /// bound forbids their delivery. If such a message was also sent in this event, it is in `sent` as well.
    pub obsolete: Vec<Envelope<<P::Actor as Actor>::Msg>>,
}

impl<P: Protocol> System<P> {
    /// Executes an event and returns its result, or `None` if the event is not possible in this state or
    /// exceeds a bound.
    pub fn transition(
        &self,
        state: &SystemState<P>,
        event: &Event<P::Actor>,
    ) -> Option<Transition<P>> {
        Self::observed(|observer| self.execute(state, event, observer))
    }

    /// Executes an event of a scope's script, which leads to the state in which the search begins. Returns the
    /// result of the event. Unlike in [`System::transition`], messages that the network loses do not count against
    /// the bound on losses.
    pub fn scripted(
        &self,
        state: &SystemState<P>,
        event: &Event<P::Actor>,
    ) -> Option<Transition<P>> {
        Self::observed(|observer| self.execute_scripted(state, event, observer))
    }

    fn observed(
        execute: impl FnOnce(&mut Observer<P>) -> Option<SystemState<P>>,
    ) -> Option<Transition<P>> {
        let mut observer = Observer::present();
        let state = execute(&mut observer)?;
        let Observer { sent, lost, obsolete, .. } = observer;
        Some(Transition { state, sent, lost, obsolete })
    }

    /// Returns the messages that are sent in an event, in order. The event must be possible in this state.
    /// Messages that close the connections of a crashed actor are left out, because no handler sends them.
    pub fn sent(&self, state: &SystemState<P>, event: &Event<P::Actor>) -> Vec<Sent<P>> {
        match event {
            Event::Crash(_) => Vec::new(),
            event => self.transition(state, event).map_or(Vec::new(), |done| done.sent),
        }
    }

    /// Whether this index stands for a client. Messages to clients are not put on the network,
    /// because no actor receives them.
    pub(crate) fn leaves(&self, to: Id) -> bool {
        usize::from(to) >= self.actors.len()
    }
}
