//! Chain replication (van Renesse and Schneider, OSDI 2004): puts travel from the head of a chain of servers to its
//! tail, which answers all clients. A master removes crashed servers. `docs/first-protocol.md` explains the program.

use quorate::protocol::clients::{Call, History, Register, SendToClient};
use quorate::protocol::{Condition, Environment, NetworkKind, Property, Protocol, Step};
use quorate::registry::{Bug, Describe, Scope};
use quorate::serde::Serialize;
use quorate::stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use {Message::*, State::*};

/// Each operation has a number, which is also the value of a put. `Down` says that the sender has crashed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(crate = "quorate::serde")]
enum Message {
    Put(u8),
    Get(u8),
    Answer { to: u8, read: Option<u8> },
    Update(u8),
    Down,
    Members(Vec<Id>),
}

/// State of an actor. `chain` has the servers that it believes to be alive, and `log` the values of all its puts.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(crate = "quorate::serde")]
enum State {
    Master { chain: Vec<Id> },
    Server { chain: Vec<Id>, log: Vec<u8> },
}

quorate::registry::bounds! {
    /// Bounds of a scope.
    pub struct Bounds {
        /// servers in the chain
        servers: 1..=5 = 3,
        /// clients; each one puts its own number
        clients: 1..=4 = 2,
        /// gets of each client
        gets: 0..=3 = 1,
        /// crashes of servers, which never restart
        crashes: 0..=4 = 2,
    }
}

/// The protocol, and each of its actors: the master has the index 0, and the others are servers.
#[derive(Clone)]
struct Chain {
    bounds: Bounds,
    bug: &'static str,
}

impl Actor for Chain {
    type Msg = Message;
    type State = State;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, _: &mut Out<Self>) -> State {
        let chain = Id::vec_from(1..=usize::from(self.bounds.servers));
        if chain.contains(&id) { Server { chain, log: vec![] } } else { Master { chain } }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, said: Message, out: &mut Out<Self>) {
        match (state.to_mut(), said) {
            (Master { chain }, Down) => {
                chain.retain(|server| *server != from);
                out.broadcast(&*chain, &Members(chain.clone()));
            }
            (Server { chain, .. }, Put(_)) if chain[0] != id => {}
            (Server { chain, log }, Put(value) | Update(value)) if !log.contains(&value) => {
                log.push(value);
                pass_on(value, successor(chain, id), out);
            }
            (Server { chain, log }, Get(n)) if chain.ends_with(&[id]) || self.bug == "all-read" => {
                out.send_to_client(Answer { to: n, read: log.last().copied() });
            }
            (Server { chain, log }, Members(new)) => {
                let next = successor(&new, id);
                if next != successor(chain, id) && self.bug != "no-resend" {
                    log.iter().for_each(|value| pass_on(*value, next, out));
                }
                *chain = new;
            }
            _ => {}
        }
    }
}

fn successor(chain: &[Id], server: Id) -> Option<Id> {
    chain.iter().copied().find(|other| *other > server)
}

/// Sends a put to the next server. The tail has none, and answers the client.
fn pass_on(value: u8, next: Option<Id>, out: &mut Out<Chain>) {
    match next {
        Some(next) => out.send(next, Update(value)),
        None => out.send_to_client(Answer { to: value, read: None }),
    }
}

impl Protocol for Chain {
    type Actor = Chain;

    fn actors(&self) -> Vec<Chain> {
        vec![self.clone(); 1 + usize::from(self.bounds.servers)]
    }

    fn environment(&self) -> Environment {
        let Bounds { clients, gets, crashes, .. } = self.bounds;
        let commands = clients * (1 + gets);
        Environment { network: NetworkKind::Ordered, crashes, commands, ..Environment::default() }
    }

    fn close(&self) -> Option<Message> {
        Some(Down)
    }

    fn may_crash(&self, actor: Id) -> bool {
        usize::from(actor) > 0
    }

    type Aux = History<u8>;

    fn initial_aux(&self) -> History<u8> {
        History::default()
    }

    fn command(&self, number: u8) -> Option<Message> {
        Some(if number <= self.bounds.clients { Put(number) } else { Get(number) })
    }

    fn record(&self, history: &mut Cow<History<u8>>, step: &Step<Self>) {
        match step.received() {
            Some(&Put(n)) => history.to_mut().call(n, Call::Put(n)),
            Some(&Get(n)) => history.to_mut().call(n, Call::Get),
            _ => {}
        }
        for sent in step.sent {
            if let Answer { to, read } = sent.message {
                history.to_mut().returns(to, read);
            }
        }
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let linearizable = Condition::<Self>::Aux(|_, h| h.is_linearizable(Register::ReadWrite));
        let answered = Condition::<Self>::System(|view| {
            let is_open = |put: &u8| !view.state.aux.has_returned(*put);
            let waits = |s: &State| matches!(s, Server { log, .. } if log.iter().any(is_open));
            !view.state.running().any(|(_, state)| waits(state)) || !view.is_settled()
        });
        let read = Condition::<Self>::Aux(|_, h| h.returned().any(|(_, read)| read.is_some()));
        vec![
            Property::always("linearizable", "one register explains all answers", linearizable),
            Property::always("answered", "no put gets stuck in a running server", answered),
            Property::sometimes("read", "a get reads a value", read),
        ]
    }
}

const BUG: Bug = Bug { name: "", breaks: "", scope: "default", summary: "", seen_in: "" };
const BUGS: &[Bug] = &[
    Bug { name: "all-read", breaks: "linearizable", summary: "Every server answers gets.", ..BUG },
    Bug { name: "no-resend", breaks: "answered", summary: "Lost puts are not sent again.", ..BUG },
];

struct ChainReplication;

impl Describe for ChainReplication {
    type Protocol = Chain;
    type Bounds = Bounds;

    const NAME: &'static str = "chain";
    const PAPER: &'static str = "van Renesse and Schneider, OSDI 2004";
    const SUMMARY: &'static str = "a register on a chain of servers";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
        let calm = scope("calm", "no server crashes", Bounds { crashes: 0, ..Bounds::default() });
        vec![scope("default", "two of three servers crash", Bounds::default()), calm]
    }

    fn bugs(&self) -> &'static [Bug] {
        BUGS
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Chain {
        Chain { bounds: bounds.clone(), bug: bug.unwrap_or_default() }
    }

    fn actor_name(&self, index: usize) -> String {
        if index == 0 { "master".to_owned() } else { format!("S{index}") }
    }
}

fn main() -> std::process::ExitCode {
    quorate::main(&[&ChainReplication])
}
