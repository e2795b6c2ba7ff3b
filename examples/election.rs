//! An election in terms, whose old requests and votes pile up in the network. `Protocol::is_obsolete` removes them,
//! and `docs/first-protocol.md` shows how many states that saves.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::process::ExitCode;

use quorate::protocol::{Condition, Environment, Pending, Property, Protocol};
use quorate::registry::{Bug, Describe, Listed, Scope};
use quorate::serde::Serialize;
use quorate::stateright::actor::{Actor, Id, Out, majority, model_peers, model_timeout};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(crate = "quorate::serde")]
enum Message {
    Request { term: u8 },
    Vote { term: u8 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(crate = "quorate::serde")]
struct State {
    term: u8,
    /// The servers that have voted for this one in its term.
    votes: BTreeSet<Id>,
    leads: bool,
}

struct Server {
    servers: usize,
}

impl Actor for Server {
    type Msg = Message;
    type State = State;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        out.set_timer((), model_timeout());
        State { term: 0, votes: BTreeSet::new(), leads: false }
    }

    /// Stands for election in the next term.
    fn on_timeout(&self, id: Id, state: &mut Cow<State>, (): &(), out: &mut Out<Self>) {
        let term = state.term + 1;
        *state = Cow::Owned(State { term, votes: BTreeSet::from([id]), leads: false });
        out.broadcast(&model_peers(id.into(), self.servers), &Message::Request { term });
        out.set_timer((), model_timeout());
    }

    fn on_msg(&self, _: Id, state: &mut Cow<State>, from: Id, said: Message, out: &mut Out<Self>) {
        match said {
            Message::Request { term } if term > state.term => {
                *state = Cow::Owned(State { term, votes: BTreeSet::new(), leads: false });
                out.send(from, Message::Vote { term });
            }
            Message::Vote { term } if term == state.term && !state.leads => {
                let state = state.to_mut();
                state.votes.insert(from);
                state.leads = state.votes.len() >= majority(self.servers);
            }
            _ => {}
        }
    }
}

quorate::registry::bounds! {
    /// Bounds of a scope.
    pub struct Bounds {
        /// servers in the cluster
        servers: 2..=5 = 3,
        /// highest term
        terms: 1..=9 = 3,
        /// 1: obsolete messages are removed from the network
        purge: 0..=1 = 1,
    }
}

struct Cluster {
    bounds: Bounds,
}

impl Protocol for Cluster {
    type Actor = Server;
    type Aux = ();

    fn actors(&self) -> Vec<Server> {
        let servers = usize::from(self.bounds.servers);
        (0..servers).map(|_| Server { servers }).collect()
    }

    fn environment(&self) -> Environment {
        Environment { purge: self.bounds.purge == 1, ..Environment::default() }
    }

    fn beyond(&self, state: &State) -> Option<&'static str> {
        (state.term > self.bounds.terms).then_some("terms")
    }

    fn is_obsolete(&self, pending: &Pending<'_, Self>) -> bool {
        let state = pending.receiver;
        match pending.envelope.message {
            Message::Request { term } => term <= state.term,
            Message::Vote { term } => term < state.term || (term == state.term && state.leads),
        }
    }

    fn properties(&self) -> Vec<Property<Cluster>> {
        let unique =
            Condition::<Self>::Pair(|_, (_, a), (_, b)| !(a.leads && b.leads && a.term == b.term));
        let leads = Condition::<Self>::Actor(|_, _, state| state.leads);
        vec![
            Property::always("one leader", "no two servers lead the same term at once", unique),
            Property::sometimes("elected", "a server leads", leads),
        ]
    }

    fn initial_aux(&self) {}
}

struct Election;

impl Describe for Election {
    type Protocol = Cluster;
    type Bounds = Bounds;

    const NAME: &'static str = "election";
    const PAPER: &'static str = "none; an example of obsolete messages";
    const SUMMARY: &'static str = "servers elect a leader for each term";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        vec![Scope {
            name: "default",
            summary: "three servers and three terms",
            bounds: Bounds::default(),
            script: Vec::new(),
        }]
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn protocol(&self, bounds: &Bounds, _: Option<&'static str>) -> Cluster {
        Cluster { bounds: bounds.clone() }
    }
}

static PROTOCOLS: &[&dyn Listed] = &[&Election];

fn main() -> ExitCode {
    quorate::main(PROTOCOLS)
}
