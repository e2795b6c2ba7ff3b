//! A first protocol, with everything that the command line needs: a desk gives numbered tickets to guests.
//! `docs/first-protocol.md` explains the program part by part.

use std::borrow::Cow;
use std::process::ExitCode;

use quorate::protocol::{Condition, Environment, Property, Protocol, View};
use quorate::registry::{Bug, Describe, Listed, Scope};
use quorate::serde::Serialize;
use quorate::stateright::actor::{Actor, Id, Out};

// Messages: a guest asks for a ticket, and the desk answers with the ticket's number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(crate = "quorate::serde")]
enum Message {
    Ask,
    Ticket(u8),
}

/// State of an actor: the last number that the desk gave, or the number on a guest's ticket.
type Number = u8;

/// An actor: the desk has the index 0, and the others are guests.
struct Person {
    saves: bool,
}

impl Actor for Person {
    type Msg = Message;
    type State = Number;
    type Timer = ();
    type Storage = Number;
    type Random = ();

    fn on_start(&self, id: Id, saved: &Option<Number>, out: &mut Out<Self>) -> Number {
        if usize::from(id) > 0 {
            out.send(Id::from(0), Message::Ask);
        }
        saved.unwrap_or(0)
    }

    fn on_msg(&self, _: Id, last: &mut Cow<Number>, from: Id, said: Message, out: &mut Out<Self>) {
        match said {
            Message::Ask => {
                *last.to_mut() += 1;
                if self.saves {
                    out.save(**last);
                }
                out.send(from, Message::Ticket(**last));
            }
            Message::Ticket(number) => *last.to_mut() = number,
        }
    }
}

quorate::registry::bounds! {
    /// Bounds of a scope, which make the number of states finite.
    pub struct Bounds {
        /// guests who want a ticket
        guests: 1..=5 = 2,
        /// crashes of the desk, each with a restart
        crashes: 0..=3 = 1,
    }
}

/// The protocol within the bounds of a scope. `saves` is false if the seeded bug keeps the desk from saving numbers.
struct Hall {
    bounds: Bounds,
    saves: bool,
}

impl Protocol for Hall {
    type Actor = Person;
    type Aux = ();

    fn actors(&self) -> Vec<Person> {
        (0..=self.bounds.guests).map(|_| Person { saves: self.saves }).collect()
    }

    fn environment(&self) -> Environment {
        let crashes = self.bounds.crashes;
        Environment { crashes, restarts: crashes, ..Environment::default() }
    }

    fn may_crash(&self, actor: Id) -> bool {
        usize::from(actor) == 0
    }

    fn properties(&self) -> Vec<Property<Hall>> {
        vec![
            Property::always("unique", "guests have different numbers", Condition::Pair(differ)),
            Property::sometimes(
                "all served",
                "every guest has a ticket",
                Condition::System(served),
            ),
        ]
    }

    fn initial_aux(&self) {}
}

fn differ(_: &Hall, (one, a): (Id, &Number), (_, b): (Id, &Number)) -> bool {
    usize::from(one) == 0 || a != b || *a == 0
}

fn served(view: &View<'_, Hall>) -> bool {
    view.state.running().all(|(_, number)| *number > 0)
}

/// Describes the protocol for the command line: its name, scopes and bugs.
struct Tickets;

impl Describe for Tickets {
    type Protocol = Hall;
    type Bounds = Bounds;

    const NAME: &'static str = "tickets";
    const PAPER: &'static str = "none; a first protocol";
    const SUMMARY: &'static str = "a desk gives numbers to guests";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        vec![Scope {
            name: "default",
            summary: "two guests, and the desk crashes once",
            bounds: Bounds::default(),
            script: Vec::new(),
        }]
    }

    fn bugs(&self) -> &'static [Bug] {
        &[Bug {
            name: "number-not-saved",
            breaks: "unique",
            scope: "default",
            summary: "The desk keeps the last number in memory only.",
            seen_in: "counters that are written to disk now and then",
        }]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Hall {
        Hall { bounds: bounds.clone(), saves: bug != Some("number-not-saved") }
    }
}

static PROTOCOLS: &[&dyn Listed] = &[&Tickets];

fn main() -> ExitCode {
    quorate::main(PROTOCOLS)
}
