//! Records what happens to messages while an event is executed.
//!
//! A comparison of the states before and after the event would miss some messages. A message that is removed at
//! once, is sent and delivered in the same event, or goes to a client is in neither state.

use derive_where::derive_where;
use stateright::actor::Actor;

use crate::system::Protocol;
use crate::system::network::Envelope;

type EnvelopeOf<P> = Envelope<<<P as Protocol>::Actor as Actor>::Msg>;

/// A message that an actor sends during an event.
#[derive_where(Clone, Debug, PartialEq, Eq; <P::Actor as Actor>::Msg)]
pub struct Sent<P: Protocol> {
    /// The message. Clients have no index: if a client is the sender or receiver, the index is the number of
    /// actors.
    pub envelope: Envelope<<P::Actor as Actor>::Msg>,
    /// Whether the message arrives, if the event itself decides this. This is so for messages between an actor and a
    /// client, and for events that deliver all messages that follow from them
    /// ([`Event::Round`](crate::system::Event::Round)). `None` if the message is put on the network, and may arrive in a
    /// later event.
    pub arrives: Option<bool>,
}

/// Records what happens to messages while an event is executed. Searches do not need these records,
/// and pass an observer that records nothing.
pub(crate) struct Observer<P: Protocol> {
    is_present: bool,
    pub(crate) sent: Vec<Sent<P>>,
    pub(crate) lost: Vec<EnvelopeOf<P>>,
    pub(crate) obsolete: Vec<EnvelopeOf<P>>,
}

impl<P: Protocol> Observer<P> {
    /// Creates an observer that records nothing.
    pub(crate) fn absent() -> Self {
        Observer { is_present: false, sent: Vec::new(), lost: Vec::new(), obsolete: Vec::new() }
    }

    pub(crate) fn present() -> Self {
        Observer { is_present: true, ..Observer::absent() }
    }

    /// Records that a message is sent. `arrives` is explained at [`Sent::arrives`].
    pub(crate) fn sent(&mut self, envelope: &EnvelopeOf<P>, arrives: Option<bool>) {
        if self.is_present {
            self.sent.push(Sent { envelope: envelope.clone(), arrives });
        }
    }

    /// Records messages that are lost in flight.
    pub(crate) fn lost(&mut self, envelopes: Vec<EnvelopeOf<P>>) {
        if self.is_present {
            self.lost.extend(envelopes);
        }
    }

    /// Records that all copies of a message are taken off the network, because the message can never have an effect,
    /// or a bound forbids its delivery.
    pub(crate) fn obsolete(&mut self, envelope: &EnvelopeOf<P>, copies: u8) {
        if self.is_present {
            self.obsolete.extend((0..copies).map(|_| envelope.clone()));
        }
    }
}
