//! The actor whose handlers ask an adapter.

use std::borrow::Cow;
use std::panic::resume_unwind;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use serde::Serialize;
use stateright::actor::{Actor, Id, Out};

use super::timers::Timers;
use crate::adapter::input::{Input, Operation, index_of, name};
use crate::error::Error;
use crate::json::Json;
use crate::servers::node::{Node, Outcome, Status};
use crate::servers::{NoOutcome, Servers, lock};

/// One of the adapter's servers. Its storage is the state in which a crash would leave it.
#[derive(Clone)]
pub(crate) struct RealServer {
    pub(crate) servers: Arc<Servers>,
    /// Receives the error of a broken adapter, of which a panic can carry only the text.
    pub(crate) error: Arc<Mutex<Option<Error>>>,
    pub(crate) timers: Arc<Timers>,
    pub(crate) may_crash: bool,
    pub(crate) may_disconnect: bool,
    /// Whether messages carry the terms of their senders, by which stale ones are recognised.
    pub(crate) notes_terms: bool,
    /// Whether the scope is [`HEALED`](super::description::HEALED).
    pub(crate) is_healed: bool,
    /// The adapter's own events whose bounds are not 0.
    pub(crate) events: Vec<&'static str>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) enum Message {
    /// The last thing that a server reads from a connection that has broken.
    #[serde(rename = "quorate-connection-closed")]
    ConnectionClosed,
    #[serde(untagged)]
    Command(Operation),
    #[serde(untagged)]
    Sent(Sent),
}

/// A message of a server.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub(crate) struct Sent {
    pub(crate) content: Json,
    /// The term of the sender, if it shows one and that is [needed](RealServer::notes_terms).
    #[serde(skip)]
    pub(crate) term: Option<u64>,
}

/// Something that a server can do without a message. The bounds limit how often.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) enum Timer {
    #[serde(rename = "quorate-event")]
    Event(&'static str),
    /// The connection to the server with this name breaks.
    #[serde(rename = "quorate-disconnect")]
    Disconnect(String),
    /// The faults end. The first server has this timer, and is not told of it.
    #[serde(rename = "quorate-healed")]
    Healed,
    #[serde(untagged)]
    Election(Json),
    #[serde(untagged)]
    Heartbeat(Json),
}

impl RealServer {
    /// Returns the result of an event. Ends the search by a panic if the adapter is broken.
    pub(crate) fn next(&self, from: &Node, input: &Input) -> Outcome {
        self.servers.next(from, input).unwrap_or_else(|reason| match reason {
            NoOutcome::Stopped => {
                Outcome { node: from.followed_by(input, Status::Unknown), sent: Arc::new([]) }
            }
            NoOutcome::Broken(error) => {
                let text = error.with_hint();
                lock(&self.error).get_or_insert(error);
                resume_unwind(Box::new(text))
            }
        })
    }

    /// Returns the event that a message causes; `None` if the adapter is not told of it.
    pub(crate) fn input_of(&self, from: Id, message: &Message) -> Option<Input> {
        match message {
            Message::ConnectionClosed => {
                self.servers.declaration.reconnects.then_some(Input::Reconnect(from.into()))
            }
            Message::Command(operation) => Some(Input::Command(*operation)),
            Message::Sent(sent) => Some(Input::Deliver(from.into(), sent.content.clone())),
        }
    }

    fn timers(&self, node: &Node) -> Vec<Timer> {
        if node.status != Status::Running {
            return Vec::new();
        }
        // Both ends can notice a break first. If they are not told of it, one end is enough.
        let is_peer = |peer: &usize| {
            *peer > node.server || *peer < node.server && self.servers.declaration.reconnects
        };
        let peers = (0..self.servers.count).filter(is_peer).filter(|_| self.may_disconnect);
        let own = node.timers.iter().map(|timer| match self.timers.is_election(node, timer) {
            true => Timer::Election(timer.clone()),
            false => Timer::Heartbeat(timer.clone()),
        });
        own.chain(self.events.iter().copied().map(Timer::Event))
            .chain(peers.map(|peer| Timer::Disconnect(name(peer))))
            .collect()
    }

    /// Executes an event, and returns the new state.
    fn take(&self, from: &Node, input: Option<Input>, out: &mut Out<Self>) -> Node {
        let outcome = input.map(|input| self.next(from, &input));
        let Outcome { mut node, sent } =
            outcome.unwrap_or(Outcome { node: from.clone(), sent: Arc::new([]) });
        let term = node.shown.term.filter(|_| self.notes_terms);
        sent.iter().for_each(|(to, message)| {
            out.send(Id::from(*to), Message::Sent(Sent { content: message.clone(), term }))
        });
        if self.may_crash && node != *from && node.status == Status::Running {
            match self.next(&node, &Input::Crash).node {
                unknown if unknown.status == Status::Unknown => node = unknown,
                down => out.save(down),
            }
        }
        if node.status == Status::Running
            && (&node.timers, node.shown.is_leader, node.shown.term)
                != (&from.timers, from.shown.is_leader, from.shown.term)
        {
            self.timers.note(&node);
        }
        self.timers(from).into_iter().for_each(|timer| out.cancel_timer(timer));
        self.timers(&node)
            .into_iter()
            .for_each(|timer| out.set_timer(timer, Duration::ZERO..Duration::ZERO));
        node
    }
}

impl Actor for RealServer {
    type Msg = Message;
    type State = Node;
    type Timer = Timer;
    type Storage = Node;
    type Random = ();

    fn on_start(&self, id: Id, down: &Option<Node>, out: &mut Out<Self>) -> Node {
        if self.is_healed && usize::from(id) == 0 {
            out.set_timer(Timer::Healed, Duration::ZERO..Duration::ZERO);
        }
        match down {
            Some(down) => self.take(down, Some(Input::Restart), out),
            None => self.take(&Node::unstarted(id.into()), Some(Input::Start), out),
        }
    }

    fn on_msg(
        &self,
        _: Id,
        node: &mut Cow<'_, Node>,
        from: Id,
        message: Message,
        out: &mut Out<Self>,
    ) {
        if node.status == Status::Running {
            *node = Cow::Owned(self.take(node, self.input_of(from, &message), out));
        }
    }

    fn on_timeout(&self, _: Id, node: &mut Cow<'_, Node>, timer: &Timer, out: &mut Out<Self>) {
        let input = match timer {
            Timer::Healed => None,
            Timer::Election(timer) | Timer::Heartbeat(timer) => Some(Input::Timeout(timer.clone())),
            Timer::Event(event) => Some(Input::Own(event)),
            Timer::Disconnect(peer) => {
                let peer = index_of(peer, self.servers.count);
                let peer = Id::from(peer.expect("timers name only peers"));
                out.send(peer, Message::ConnectionClosed);
                self.input_of(peer, &Message::ConnectionClosed)
            }
        };
        *node = Cow::Owned(self.take(node, input, out));
    }
}
