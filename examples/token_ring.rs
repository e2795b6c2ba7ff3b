//! A protocol with counterexamples of any length, which shows how programs handle long paths.
//!
//! ```text
//! cargo run --release --example token_ring -- check token-ring --engine quorate-dfs --save long.json
//! ```
//!
//! Servers form a ring and pass a token on. A server that gets the token thanks the sender. The property "the
//! token rests" says that the number of times that the token is passed on stays below a bound. The property is
//! wrong on purpose, so that a search finds a violation: the greater the bound, the longer is the path to it.

use std::borrow::Cow;
use std::process::ExitCode;

use quorate::protocol::{Condition, Environment, Property, Protocol};
use quorate::registry::{Bug, Describe, Listed, Scope};
use quorate::stateright::actor::{Actor, Id, Out};
use serde::Serialize;

/// All protocols of this crate.
static REGISTRY: &[&dyn Listed] = &[&TokenRing];

fn main() -> ExitCode {
    quorate::main(REGISTRY)
}

quorate::registry::bounds! {
    /// Bounds of a scope. The number of states is infinite, because the token is passed on for ever, but a
    /// search ends when it finds the violation.
    pub struct Bounds {
        /// servers in the ring
        servers: 2..=6 = 3,
        /// how often the token is passed on, in hundreds
        hundreds: 1..=255 = 1,
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum Message {
    Token { passed: u32 },
    Thanks { passed: u32 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct State {
    /// Number of times that the token had been passed on when this server last got it.
    passed: u32,
    /// Number of thanks that this server has received.
    thanked: u32,
}

struct Server {
    servers: u8,
}

impl Actor for Server {
    type Msg = Message;
    type Timer = ();
    type State = State;
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        if usize::from(id) == 0 {
            out.send(Id::from(1), Message::Token { passed: 1 });
        }
        State { passed: 0, thanked: 0 }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, said: Message, out: &mut Out<Self>) {
        let state = state.to_mut();
        match said {
            Message::Token { passed } => {
                state.passed = passed;
                let next = (usize::from(id) + 1) % usize::from(self.servers);
                out.send(Id::from(next), Message::Token { passed: passed + 1 });
                out.send(from, Message::Thanks { passed });
            }
            Message::Thanks { .. } => state.thanked += 1,
        }
    }
}

/// The protocol within the bounds of a scope.
struct Ring {
    bounds: Bounds,
}

impl Protocol for Ring {
    type Actor = Server;
    type Aux = ();

    fn actors(&self) -> Vec<Server> {
        (0..self.bounds.servers).map(|_| Server { servers: self.bounds.servers }).collect()
    }

    fn environment(&self) -> Environment {
        Environment::default()
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(
                "the token rests",
                "the token is passed on fewer times than 100 × the bound `hundreds`",
                Condition::Actor(|ring: &Ring, _, state: &State| {
                    state.passed < u32::from(ring.bounds.hundreds) * 100
                }),
            ),
            Property::sometimes(
                "the token has been everywhere",
                "the token has come back to a server",
                Condition::Actor(|ring: &Ring, _, state: &State| {
                    state.passed > ring.bounds.servers.into()
                }),
            ),
        ]
    }

    fn initial_aux(&self) {}
}

/// Describes the protocol for the command line: its name, scopes and labels.
struct TokenRing;

impl Describe for TokenRing {
    type Protocol = Ring;
    type Bounds = Bounds;

    const NAME: &'static str = "token-ring";
    const PAPER: &'static str = "none; an example";
    const SUMMARY: &'static str =
        "servers pass a token round a ring; counterexamples can have any length";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        let scope = |name, summary, hundreds| Scope {
            name,
            summary,
            bounds: Bounds { servers: 3, hundreds },
            script: Vec::new(),
        };
        vec![
            scope("default", "the token is passed on a hundred times", 1),
            scope(
                "long",
                "the token is passed on 25,000 times, on a path of some 50,000 steps",
                250,
            ),
        ]
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn known_violation(&self, _: &Bounds) -> Option<&'static str> {
        Some("the token rests")
    }

    fn protocol(&self, bounds: &Bounds, _: Option<&'static str>) -> Ring {
        Ring { bounds: bounds.clone() }
    }

    fn message_label(&self, message: &Message) -> String {
        match message {
            Message::Token { passed } => format!("Token({passed})"),
            Message::Thanks { passed } => format!("Thanks({passed})"),
        }
    }
}
