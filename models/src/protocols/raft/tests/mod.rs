//! Tests of single servers, for each rule of Figure 2: a test hands a server a message, and checks its new
//! state and what it sends.
//!
//! Logs are written as in the figures of the paper: `"1 1 2"` is a log of two entries of term 1 and one of
//! term 2. The command of an entry is computed from its term and its index. Therefore two entries are equal
//! if their terms and their indices are equal, as in a cluster where at most one leader creates the entries
//! of a term.

#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod against_tikv;
mod elections;
mod pictures;
mod random_states;
mod replication;
mod searches;

use std::borrow::Cow;
use std::collections::BTreeSet;

use stateright::actor::{Actor, Command, Id, Out};

use super::Bounds;
use super::algorithm::Server;
use super::scopes::Parts;
use super::state::{Entry, Index, Message, Name, Persistent, Role, Servers, State, Term, Timer};
use crate::protocols::shared::Optional;

const S1: Name = Name(0);
const S2: Name = Name(1);
const S3: Name = Name(2);
const S4: Name = Name(3);

/// The name of the client. The number is above that of any server.
const CLIENT: Name = Name(99);

/// Creates an entry for each term in a text such as `"1 1 2"`. The first entry is for the index `first`.
fn entries(first: Index, terms: &str) -> Vec<Entry> {
    let term = |text: &str| text.parse::<Term>().expect("a term");
    let numbered = terms.split_whitespace().map(term).zip(first..);
    numbered.map(|(term, index)| Entry::command(term, 10 * term + index)).collect()
}

/// Creates a log from the terms of its entries, such as `"1 1 2"`.
fn log(terms: &str) -> Vec<Entry> {
    entries(1, terms)
}

fn server(cluster: u8) -> Server {
    Server { cluster, parts: Parts::of(&Bounds::default()), bug: None }
}

fn follower(current_term: Term, terms: &str) -> State {
    State {
        persistent: Persistent { current_term, log: log(terms), ..Persistent::default() },
        commit_index: 0,
        last_applied: 0,
        role: Role::Follower,
        parts: Optional::default(),
    }
}

/// Creates the state of a candidate that has only its own vote. `terms` are the terms in its log.
fn candidate(me: Name, term: Term, terms: &str) -> State {
    let mut state = follower(term, terms);
    state.persistent.voted_for = Some(me);
    state.role = Role::Candidate { votes: Servers::default().with(me) };
    state
}

/// Creates the state of a leader that has just been elected, before any follower has answered. `terms` are
/// the terms in its log.
fn leader(cluster: u8, me: Name, term: Term, terms: &str) -> State {
    let mut state = candidate(me, term, terms);
    let servers = usize::from(cluster);
    state.role = Role::Leader {
        next_index: vec![state.last_index() + 1; servers],
        match_index: vec![0; servers],
    };
    state
}

/// A server outside of any system: tests hand it messages and timeouts, and see what it sends.
#[derive(Clone)]
struct TestServer {
    server: Server,
    me: Name,
    state: State,
    /// Content of the server's stable storage; `None` if nothing was ever saved.
    saved: Option<Persistent>,
    timers: BTreeSet<Timer>,
}

/// The messages that a server sends, with their receivers.
type Sent = Vec<(Name, Message)>;

impl TestServer {
    fn new(cluster: u8, me: Name, state: State) -> TestServer {
        let saved = Some(state.persistent.clone());
        TestServer { server: server(cluster), me, state, saved, timers: BTreeSet::new() }
    }

    /// Starts a server with an empty disk.
    fn started(server: Server, me: Name) -> TestServer {
        let state = server.on_start(me.id(), &None, &mut Out::new());
        TestServer { server, me, state, saved: None, timers: BTreeSet::new() }
    }

    /// Runs a handler of the server, and returns the messages that it sends.
    fn run(
        &mut self,
        handler: impl FnOnce(&Server, Id, &mut Cow<'_, State>, &mut Out<Server>),
    ) -> Sent {
        let mut out = Out::new();
        let before = self.state.clone();
        let mut state = Cow::Borrowed(&before);
        handler(&self.server, self.me.id(), &mut state, &mut out);
        self.state = state.into_owned();
        let mut sent = Vec::new();
        for command in out {
            match command {
                Command::Send(to, message) => sent.push((Name::of(to), message)),
                Command::Save(persistent) => self.saved = Some(persistent),
                Command::SetTimer(timer, _) => drop(self.timers.insert(timer)),
                Command::CancelTimer(timer) => drop(self.timers.remove(&timer)),
                Command::ChooseRandom(..) => {}
            }
        }
        sent
    }

    fn receives(&mut self, from: Name, message: Message) -> Sent {
        let from = from.id();
        self.run(|server, id, state, out| server.on_msg(id, state, from, message, out))
    }

    /// Delivers a message that the server must answer with exactly one message to the sender. Returns the
    /// answer.
    fn answers(&mut self, from: Name, message: Message) -> Message {
        let mut sent = self.receives(from, message);
        assert_eq!(sent.len(), 1, "one answer: {sent:?}");
        let (to, answer) = sent.remove(0);
        assert_eq!(to, from);
        answer
    }

    fn times_out(&mut self, timer: Timer) -> Sent {
        self.run(|server, id, state, out| server.on_timeout(id, state, &timer, out))
    }

    /// Crashes the server and starts it again from its stable storage.
    fn restarts(&mut self) {
        let id = self.me.id();
        self.state = self.server.on_start(id, &self.saved, &mut Out::new());
        self.timers.clear();
    }

    fn term(&self) -> Term {
        self.state.persistent.current_term
    }

    fn log(&self) -> &[Entry] {
        &self.state.persistent.log
    }
}

fn request_vote(term: Term, (last_log_index, last_log_term): (Index, Term)) -> Message {
    Message::RequestVote { term, last_log_index, last_log_term }
}

fn vote(term: Term, granted: bool) -> Message {
    Message::VoteReply { term, granted }
}

/// Creates an AppendEntries whose new entries have these terms. `prev` is the index and the term of the
/// entry before them.
fn append(term: Term, prev: (Index, Term), terms: &str, leader_commit: Index) -> Message {
    let (prev_log_index, prev_log_term) = prev;
    let entries = entries(prev_log_index + 1, terms);
    Message::AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit }
}

fn stored(term: Term, match_index: Index) -> Message {
    Message::AppendReply { term, success: true, match_index }
}

fn refused(term: Term) -> Message {
    Message::AppendReply { term, success: false, match_index: 0 }
}
