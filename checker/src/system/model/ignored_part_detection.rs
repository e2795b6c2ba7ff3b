//! Finds the parts of a protocol that have no effect with its settings, in the settings and in the steps of its actors.

use stateright::actor::Id;

use super::System;
use super::ignored_parts::{HAS_DEFAULT_RUN, Ignored};
use super::reaction::{Input, Reaction};
use crate::system::network::Envelope;
use crate::system::network::clients::client_id;
use crate::system::renaming::MOST_INTERCHANGEABLE;
use crate::system::state::Local;
use crate::system::{Pending, Protocol};

impl<P: Protocol> System<P> {
    /// Returns the parts of the protocol that have no effect with its settings. Some of them show only in the steps of
    /// actors, so the list is complete only after an exhaustive search in this process.
    pub fn ignored(&self) -> Vec<Ignored> {
        let (protocol, environment) = (&self.protocol, &self.environment);
        let may_crash = (0..self.actors.len()).any(|index| protocol.may_crash(Id::from(index)));
        let restarts = may_crash && environment.crashes > 0 && environment.restarts > 0;
        let seen = |part| (part, self.seen.has(part));
        let parts = [
            (Ignored::Duplicates, environment.rounds && environment.duplicates > 0),
            (Ignored::Commands, environment.commands > 0 && protocol.command(1).is_none()),
            (Ignored::Crashes, environment.crashes > 0 && !may_crash),
            seen(Ignored::TimerLimits),
            (Ignored::Symmetry, protocol.interchangeable().len() > MOST_INTERCHANGEABLE),
            (
                Ignored::Close,
                restarts && protocol.close().is_some_and(|end| !protocol.closes(&end)),
            ),
            seen(Ignored::Closes),
            seen(Ignored::NeverDelivered),
            seen(Ignored::Obsolete),
            seen(Ignored::FirstMessages),
            seen(Ignored::UnknownReceiver),
        ];
        parts.into_iter().filter_map(|(part, is_ignored)| is_ignored.then_some(part)).collect()
    }

    /// Notes the ignored parts that show when an actor reacts to an input.
    pub(crate) fn note_ignored_in_reaction(
        &self,
        input: &Input<'_, P::Actor>,
        reaction: &Reaction<P::Actor>,
    ) {
        let (protocol, seen) = (&self.protocol, &self.seen);
        let (client, rounds) = (client_id(self.actors.len()), self.environment.rounds);
        let inside = || reaction.sent.iter().filter(|sent| sent.to < client);
        seen.note(Ignored::UnknownReceiver, || reaction.sent.iter().any(|sent| sent.to > client));
        seen.note(Ignored::Closes, || {
            !self.keeps_order() && inside().any(|sent| protocol.closes(&sent.message))
        });
        match input {
            Input::Timeout(timer) if !self.environment.timers.is_empty() => {
                seen.note(Ignored::TimerLimits, || {
                    HAS_DEFAULT_RUN.set(false);
                    protocol.timer_bound(timer);
                    HAS_DEFAULT_RUN.get()
                });
            }
            // Leaves out scopes with a script, which can deliver the first messages one by one.
            Input::Start if rounds && self.prefix.is_none() => {
                seen.note(Ignored::FirstMessages, || inside().next().is_some());
            }
            _ => {}
        }
    }

    /// Notes the ignored parts that show when a message from an actor arrives at the actor `to`, whose state is
    /// `before`.
    pub(crate) fn note_ignored_in_delivery(
        &self,
        (to, before): (Id, &Local<P::Actor>),
        input: &Input<'_, P::Actor>,
    ) {
        let (Input::Message(from, message), Some(running)) = (input, &before.running) else {
            return;
        };
        if self.leaves(*from) || !self.is_ordered() && !self.environment.rounds {
            return;
        }
        let envelope = Envelope { from: *from, to, message: (*message).clone() };
        let pending = Pending::new(&envelope, &running.state, None, false);
        self.seen
            .note(Ignored::NeverDelivered, || self.protocol.never_delivered(&pending).is_some());
        self.seen.note(Ignored::Obsolete, || {
            self.keeps_order() && self.environment.purge && self.protocol.is_obsolete(&pending)
        });
    }
}
