//! Runs the handlers of one server outside of a search and without bounds. The crate `conformance` explains the logs
//! of real servers with these steps. The module is no stable interface for other programs.

use std::borrow::Cow;

use stateright::actor::{Actor, Command, Out};

pub use super::bugs::SeededBug;
use super::scopes::{Bounds, Writes};
use super::server::Server;
pub use super::state::{
    Learner, Message, Name, Persistent, Phase, Role, State, Timer, Transaction, Zxid,
};
use crate::protocols::shared::Stable;

/// An event at a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// A message arrives from a server or a client.
    Message(Name, Message),
    /// A timer fires.
    Timeout(Timer),
    /// The server crashes, and starts with the state that it has saved.
    Restart,
}

/// The server S1 with some events that it handles one after the other. The server writes a leader's history and epoch
/// in two steps, as ZooKeeper does.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Question {
    /// Number of servers in the ensemble.
    pub servers: u8,
    /// The seeded bug that the handlers have in these events.
    pub bug: Option<SeededBug>,
    /// The state before the events.
    pub before: State,
    /// The events, in their order.
    pub inputs: Vec<Input>,
}

/// Returns the seeded bug that has this name for `--bug`.
pub fn bug_named(name: &str) -> Option<SeededBug> {
    SeededBug::named(name)
}

/// Runs the handlers. Returns the state after all events, and the messages that were sent.
pub fn answer(question: &Question) -> (State, Vec<Message>) {
    let bounds =
        Bounds { servers: question.servers, writes: Writes::HistoryFirst, ..Bounds::default() };
    let (server, me, mut out) = (Server::new(&bounds, 0, question.bug), Name(0).id(), Out::new());
    let mut state = Cow::Borrowed(&question.before);
    for input in &question.inputs {
        match input {
            Input::Message(from, message) => {
                server.on_msg(me, &mut state, from.id(), message.clone(), &mut out)
            }
            Input::Timeout(timer) => server.on_timeout(me, &mut state, timer, &mut out),
            Input::Restart => {
                state = Cow::Owned(server.on_start(
                    me,
                    &Some(server.saved(&state.persistent)),
                    &mut out,
                ))
            }
        }
    }
    let sent = out.into_iter().filter_map(|command| match command {
        Command::Send(_, message) => Some(message),
        _ => None,
    });
    (state.into_owned(), sent.collect())
}
