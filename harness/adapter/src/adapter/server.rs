//! The trait that servers in Rust implement.

use std::ops::RangeInclusive;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

/// One server of your implementation, without network, clock and threads.
///
/// The same events must always lead to the same results, and servers must not share anything. A panic in a step is a
/// violation of the invariant `no error`, and one in any other method ends the check without a verdict.
pub trait Server {
    /// The messages between servers.
    type Message: Serialize + DeserializeOwned;

    /// Handles one event completely, including its writes to the disk.
    fn step(&mut self, event: Event<Self::Message>, outbox: &mut Outbox<Self::Message>);

    /// Returns the names of the timers that are set.
    fn timers(&self) -> Vec<&'static str>;

    /// Returns the fields that reports show and invariants read, such as `current_term`, `role`, `log` and
    /// `commit_index`.
    fn state(&self) -> Value;

    /// Returns everything else that influences later steps, including the disk. A `Debug` text often suffices.
    fn dump(&self) -> Value;

    /// Returns all that a restart depends on. The search is smaller if this is not `null`.
    fn disk(&self) -> Value {
        Value::Null
    }

    /// Puts the disk back to what it was before the last `count` [syncs](Outbox::sync) of the last step, within which the
    /// server crashes. [`Server::disk`] and [`Event::Restart`] follow.
    fn lose_syncs(&mut self, count: usize) {
        panic!("a server that calls `Outbox::sync` needs `Server::lose_syncs`, here for {count}");
    }

    /// Returns your own invariants: for each name `true`, `false`, or an object with facts on which all servers must
    /// agree for ever.
    fn invariants(&self) -> Value {
        Value::Null
    }
}

/// An event at a [`Server`]. Servers are named `S1`, `S2` and so on.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event<M> {
    /// The server has just been created, and may send its first messages.
    Start,
    /// The timer with this name fires.
    Timeout(String),
    /// A message arrives from the server with this name.
    Deliver(String, M),
    /// A client sends the command with this number, from 1.
    Command(u64),
    /// A client begins the read with this number, from 1. Needs `"clients":"register"`.
    Read(u64),
    /// One of the declared `events` happens.
    Own(String),
    /// A new connection to this server has replaced a broken one. Needs `"reconnects":true`.
    Reconnect(String),
    /// The server has crashed. It must forget everything except its disk, and start from that.
    Restart,
    /// A call arrives from the server with this name, to be [answered](Outbox::respond) under this number.
    Call(String, u64, M),
    /// The server with this name has answered the [call](Outbox::call) with this id.
    Response(String, u64, M),
    /// The call with this id to the server with this name times out. It may have arrived, or may still arrive.
    CallTimeout(String, u64),
}

/// What a [`Server`] does in one step, in its order: messages, syncs, and the start of timers.
#[derive(Debug)]
pub struct Outbox<M> {
    /// The elements of `sent`, each with the message that it still lacks.
    pub(super) sent: Vec<(Value, Option<M>)>,
    pub(super) started_timers: Map<String, Value>,
}

impl<M> Outbox<M> {
    /// Sends a message to the server with this name.
    pub fn send(&mut self, to: impl Into<String>, message: M) {
        self.sent.push((json!({"to": to.into()}), Some(message)));
    }

    /// Sends a request that ends in [`Event::Response`] or [`Event::CallTimeout`] with this id. Needs `"calls":true`.
    pub fn call(&mut self, to: impl Into<String>, id: u64, request: M) {
        self.sent.push((json!({"to": to.into(), "call": id}), Some(request)));
    }

    /// Answers the [`Event::Call`] with this sender and number, in its step or in a later one.
    pub fn respond(&mut self, to: impl Into<String>, number: u64, response: M) {
        self.sent.push((json!({"to": to.into(), "reply": number}), Some(response)));
    }

    /// Tells the client that its command has taken effect.
    pub fn acknowledge(&mut self, command: u64) {
        self.tell_client(json!({"command": command}));
    }

    /// Tells the client the result of its read: the number of the last command, if there was one.
    pub fn reply(&mut self, read: u64, value: Option<u64>) {
        self.tell_client(json!({"read": read, "value": value}));
    }

    fn tell_client(&mut self, reply: Value) {
        self.sent.push((json!({"to": "client", "message": {"ClientReply": reply}}), None));
    }

    /// Marks the point at which writes have become durable, with a word for them. The server can crash just before it,
    /// and then needs [`Server::lose_syncs`].
    pub fn sync(&mut self, what: &str) {
        self.sent.push((json!({"sync": what}), None));
    }

    /// Starts one of the [timers](Server::timers), or starts it again. Needs the bound `drift`.
    pub fn start_timer(&mut self, timer: &str, duration: Duration) {
        self.start_random_timer(timer, duration..=duration);
    }

    /// Like [`Outbox::start_timer`], for a timer that may have any of these durations.
    pub fn start_random_timer(&mut self, timer: &str, durations: RangeInclusive<Duration>) {
        let ends = [durations.start(), durations.end()].map(|end| end.as_secs_f64() * 1e3);
        self.started_timers.insert(timer.to_owned(), json!(ends));
    }
}
