//! Runs the handlers of one server outside of a search and without bounds. The crate `conformance` explains the logs
//! of real servers with these steps. The module is no stable interface for other programs.

use std::borrow::Cow;

use stateright::actor::{Actor, Command, Out};

use super::algorithm::{Handler, Server};
pub use super::bugs::SeededBug;
use super::extensions::members::{newest, newest_up_to};
use super::scopes::{Effect, Membership, Parts};
pub use super::state::{Configuration, Entry, Index, Message, Name, Role, Servers, Term};
use super::state::{Disk, PartStates, Persistent, State, Timer};
use crate::protocols::shared::{Optional, Stable};

/// The variables of a server that its handlers read and write. The server has the name S1.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Variables {
    /// `currentTerm`.
    pub term: Term,
    /// `votedFor`.
    pub vote: Option<Name>,
    /// The role, with the variables that only this role needs.
    pub role: Role,
    /// `log[]`, which must contain a configuration.
    pub log: Vec<Entry>,
    /// `commitIndex`.
    pub commit: Index,
    /// `lastApplied`.
    pub applied: Index,
}

/// An event at a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// A message arrives from a server or a client.
    Message(Name, Message),
    /// The election timeout elapses.
    Timeout,
    /// An operator asks for this configuration.
    Change(Configuration),
    /// The server crashes, and starts with the state that it has saved.
    Restart,
}

/// A server with some events that it handles one after the other.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Question {
    /// Number of servers that have a name.
    pub servers: u8,
    /// Whether a configuration takes effect when it is applied, and not as soon as it is in the log.
    pub configures_when_applied: bool,
    /// Whether the disk has the log, so that a leader may count itself.
    pub is_written: bool,
    /// The seeded bug that the handlers have in these events.
    pub bug: Option<SeededBug>,
    /// The variables before the events.
    pub before: Variables,
    /// The events, in their order.
    pub inputs: Vec<Input>,
}

/// Returns the seeded bug that has this name for `--bug`.
pub fn bug_named(name: &str) -> Option<SeededBug> {
    SeededBug::named(name)
}

/// Runs the handlers. Returns the variables after all events, and the messages that were sent.
pub fn answer(question: &Question) -> (Variables, Vec<(Name, Message)>) {
    let is_applied = question.configures_when_applied;
    let effect = if is_applied { Effect::Applied } else { Effect::Log };
    let membership = Some(Membership { initial_members: 1, goal: 0, learners: false, effect });
    let parts = Parts { membership, applies_later: is_applied, ..Parts::default() };
    let server = Server { cluster: question.servers, parts, bug: question.bug };
    let (me, mut out) = (Name(0), Out::new());
    let mut state = Cow::Owned(state_of(question));
    for input in &question.inputs {
        match input {
            Input::Message(from, message) => {
                server.on_msg(me.id(), &mut state, from.id(), message.clone(), &mut out);
            }
            Input::Timeout => server.on_timeout(me.id(), &mut state, &Timer::Election, &mut out),
            Input::Change(members) => {
                let mut handler =
                    Handler { server: &server, me, state: state.to_mut(), out: &mut out };
                handler.change_to(*members, effect);
            }
            Input::Restart => {
                let saved = Some(server.saved(&state.persistent));
                state = Cow::Owned(server.on_start(me.id(), &saved, &mut out));
            }
        }
    }
    let sent = out.into_iter().filter_map(|command| match command {
        Command::Send(to, message) => Some((Name::of(to), message)),
        _ => None,
    });
    let State { persistent, commit_index: commit, last_applied: applied, role, .. } =
        state.into_owned();
    let Persistent { current_term: term, voted_for: vote, log, .. } = persistent;
    (Variables { term, vote, role, log, commit, applied }, sent.collect())
}

fn state_of(question: &Question) -> State {
    let Variables { term, vote, role, log, commit, applied } = question.before.clone();
    let configured =
        Optional::when(question.configures_when_applied, || newest_up_to(commit, &log));
    let persistent = Persistent {
        current_term: term,
        voted_for: vote,
        log,
        configured,
        ..Persistent::default()
    };
    let parts = Optional::when(!question.is_written, || {
        let written = Persistent { log: Vec::new(), ..persistent.clone() };
        PartStates { disk: Some(Disk::holding(&written)), ..PartStates::default() }
    });
    State { persistent, commit_index: commit, last_applied: applied, role, parts }
}

impl Handler<'_> {
    /// Appends a configuration if the leader may change the members now, and if the change is one of those that
    /// operators request in the scopes: of one voter, into a joint consensus, or out of it.
    fn change_to(&mut self, next: Configuration, effect: Effect) {
        let now = self.ext_members();
        let changed = now.voters.union(next.voters).len() - now.voters.common(next.voters).len();
        let is_possible = match (now.outgoing.len() > 0, next.outgoing.len() > 0) {
            (false, false) => {
                self.may_change(effect) && (changed <= 1 || self.has(SeededBug::DirectChange))
            }
            (false, true) => self.may_change(effect) && next.outgoing == now.voters,
            (true, false) => {
                let pending = newest(&self.state.persistent.log).map_or(0, |(index, _)| index);
                self.state.is_leader() && changed == 0 && pending <= self.state.last_applied
            }
            (true, true) => false,
        };
        if is_possible && next.voters.len() > 0 {
            self.append(Entry::members(self.term(), next));
        }
    }
}
