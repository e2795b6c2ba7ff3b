//! Follows each message of a path from its send to its delivery or loss.
//!
//! A state contains the messages in flight, but not the steps that sent them. If equal messages are in flight
//! between two actors, the one that was sent first is assumed to arrive first.

use checker::system::{Ending, EventKind};
use registry::{EventView, MessageView, SentView, Vanished};
use serde::Serialize;
use serde_json::Value;

use super::Lane;

use crate::view_helpers::variant;

/// A message of the path, with its send and every delivery or loss.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Message {
    /// Index of the message in [`Trace::messages`](super::Trace::messages).
    pub id: usize,
    /// Index of the sender in [`Trace::lanes`](super::Trace::lanes).
    pub from: usize,
    /// Index of the receiver in [`Trace::lanes`](super::Trace::lanes).
    pub to: usize,
    /// The content in a few words.
    pub label: String,
    /// Variant of the message's type; empty if the type is no enum.
    pub kind: String,
    /// Index of the step that sent the message; -1 if it is already in flight in the initial state.
    pub sent: isize,
    /// Deliveries and losses. There may be several, because a copy can stay in flight after a delivery.
    pub ends: Vec<End>,
    /// Whether the message is still in flight at the end of the path.
    pub in_flight: bool,
}

/// A delivery or loss of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct End {
    /// Index of the step in which the message was delivered or lost.
    pub step: usize,
    /// `delivered`; `copied`: delivered while a copy stays in flight; `lost`: dropped by the network,
    /// or together with a connection; `ignored`: removed because the message can no longer have any
    /// effect.
    pub how: &'static str,
}

/// A message in flight.
#[derive(Clone)]
struct MessageInFlight {
    id: usize,
    from: usize,
    to: usize,
    content: Value,
}

/// All messages that the steps so far have sent.
#[derive(Clone)]
pub(crate) struct Traffic {
    /// Names of the actors, in the order of [`Trace::lanes`](super::Trace::lanes).
    names: Vec<String>,
    pub(super) messages: Vec<Message>,
    /// Messages in flight, in the order of their sends.
    in_flight: Vec<MessageInFlight>,
}

/// Changes of the list of messages in flight: first the entries at the indices `removed` are removed,
/// in descending order, then `added` is appended.
#[derive(Default)]
pub(crate) struct NetworkChanges {
    pub(crate) removed: Vec<usize>,
    pub(crate) added: Vec<Value>,
}

impl NetworkChanges {
    /// Applies the changes to the list of messages in flight.
    pub(crate) fn apply(self, network: &mut Vec<Value>) {
        for place in self.removed {
            network.remove(place);
        }
        network.extend(self.added);
    }
}

/// Effects of one step on the messages.
#[derive(Default)]
pub(crate) struct MessageEffects {
    pub(crate) sends: Vec<usize>,
    pub(crate) consumes: Option<usize>,
    pub(crate) how: Option<&'static str>,
    /// Receivers of the messages that were both sent and delivered in this step, as indices in
    /// [`Trace::lanes`](super::Trace::lanes).
    pub(crate) reached: Vec<usize>,
    pub(crate) network: NetworkChanges,
}

impl Traffic {
    pub(crate) fn new(names: Vec<String>) -> Traffic {
        Traffic { names, messages: Vec::new(), in_flight: Vec::new() }
    }

    /// Returns the index of an actor in [`Trace::lanes`](super::Trace::lanes). Any other name is a client. All
    /// clients share one index, which comes after those of the actors.
    pub(crate) fn lane(&self, name: &str) -> usize {
        self.names.iter().position(|known| known == name).unwrap_or(self.names.len())
    }

    /// Returns a lane for each actor, and one for the clients if they have sent or received a message.
    pub(super) fn lanes(&self) -> Vec<Lane> {
        let has_clients =
            self.messages.iter().any(|message| message.from.max(message.to) == self.names.len());
        let lanes = self.names.iter().map(|name| Lane { name: name.clone(), client: false });
        lanes.chain(has_clients.then(|| Lane { name: "client".to_owned(), client: true })).collect()
    }

    /// Registers the messages that are in flight in the initial state, and returns their entries in
    /// that state.
    pub(crate) fn begin(&mut self, network: &[MessageView]) -> Vec<Value> {
        let mut changes = NetworkChanges::default();
        for message in network {
            let id = self.send(message, -1);
            self.put_in_flight(id, message, &mut changes);
        }
        changes.added
    }

    /// Updates the messages after a step: `action` can take a message from the network, `sent` are the new
    /// messages, and `vanished` are those that were removed without a delivery.
    pub(crate) fn step(
        &mut self,
        step: usize,
        action: &EventView,
        sent: &[SentView],
        vanished: &Vanished,
    ) -> MessageEffects {
        let mut effects = MessageEffects::default();
        let before = self.in_flight.len();
        let mut gone = Vec::new();
        self.consume(step, action, &mut effects, &mut gone);
        for SentView { message, arrives } in sent {
            let id = self.send(message, step as isize);
            effects.sends.push(id);
            match arrives {
                None => self.put_in_flight(id, message, &mut effects.network),
                Some(arrives) => {
                    let how = if *arrives { "delivered" } else { "lost" };
                    self.messages[id].ends.push(End { step, how });
                    if *arrives {
                        effects.reached.push(self.messages[id].to);
                    }
                }
            }
        }
        for (messages, how) in [(&vanished.lost, "lost"), (&vanished.obsolete, "ignored")] {
            for message in messages {
                self.vanish(End { step, how }, message, &mut gone);
            }
        }
        self.remove(before, &gone, &mut effects.network);
        effects
    }

    fn send(&mut self, message: &MessageView, sent: isize) -> usize {
        let id = self.messages.len();
        self.messages.push(Message {
            id,
            from: self.lane(&message.from),
            to: self.lane(&message.to),
            label: message.label.clone(),
            kind: variant(&message.message).to_owned(),
            sent,
            ends: Vec::new(),
            in_flight: false,
        });
        id
    }

    fn put_in_flight(&mut self, id: usize, message: &MessageView, changes: &mut NetworkChanges) {
        let Message { from, to, .. } = self.messages[id];
        self.in_flight.push(MessageInFlight { id, from, to, content: message.message.clone() });
        self.messages[id].in_flight = true;
        changes.added.push(entry(id, message));
    }

    /// Stores in `effects` which message the event delivers, copies or loses. A lost message is also in
    /// the list of vanished messages, so `vanish` records its end.
    fn consume(
        &mut self,
        step: usize,
        action: &EventView,
        effects: &mut MessageEffects,
        gone: &mut Vec<usize>,
    ) {
        let ending = EventKind::named(&action.kind).and_then(EventKind::ending);
        let (Some(ending), Some(from), Some(content)) = (ending, &action.from, &action.message)
        else {
            return;
        };
        let Some(place) = self.find(from, &action.actor, content, gone) else { return };
        let (id, how) = (self.in_flight[place].id, ending.name());
        (effects.consumes, effects.how) = (Some(id), Some(how));
        if ending != Ending::Lost {
            self.messages[id].ends.push(End { step, how });
        }
        if ending == Ending::Delivered {
            gone.push(place);
        }
    }

    /// Records the end of a message that nobody received.
    fn vanish(&mut self, end: End, message: &MessageView, gone: &mut Vec<usize>) {
        let MessageView { from, to, message, .. } = message;
        if let Some(place) = self.find(from, to, message, gone) {
            self.messages[self.in_flight[place].id].ends.push(end);
            gone.push(place);
        }
    }

    /// Returns the index of the oldest message in flight with this sender, receiver and content. Skips the
    /// indices in `gone`, whose messages have already ended in this step.
    fn find(&self, from: &str, to: &str, content: &Value, gone: &[usize]) -> Option<usize> {
        let (from, to) = (self.lane(from), self.lane(to));
        let is_meant = |(place, in_flight): &(usize, &MessageInFlight)| {
            (in_flight.from, in_flight.to) == (from, to)
                && in_flight.content == *content
                && !gone.contains(place)
        };
        self.in_flight.iter().enumerate().find(is_meant).map(|(place, _)| place)
    }

    /// Removes the messages at the indices `gone` from those in flight. Also lists in `changes` which entries
    /// the next state no longer has. The first `before` messages were already in flight before the step, so
    /// only these have an entry in the previous state.
    fn remove(&mut self, before: usize, gone: &[usize], changes: &mut NetworkChanges) {
        let mut gone = gone.to_vec();
        gone.sort_unstable();
        for place in gone.into_iter().rev() {
            let in_flight = self.in_flight.remove(place);
            self.messages[in_flight.id].in_flight = false;
            match place.checked_sub(before) {
                None => changes.removed.push(place),
                // The message was sent and removed in the same step, so no state ever contains it.
                Some(added) => drop(changes.added.remove(added)),
            }
        }
    }
}

/// Builds the JSON entry of a message in flight, as states contain it.
fn entry(id: usize, message: &MessageView) -> Value {
    let MessageView { from, to, message, label } = message;
    serde_json::json!({ "from": from, "to": to, "message": message, "label": label, "id": id })
}
