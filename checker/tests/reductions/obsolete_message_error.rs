//! Tests the text of an error: a protocol says that a message can no longer have an effect (`is_obsolete`), but the
//! message still has one. `random_systems.rs` tests in which cases this error occurs.

use std::borrow::Cow;
use std::sync::Arc;

use checker::system::{Condition, Environment, Pending, Property, Protocol, System};
use checker::{Engine, Limits, Options, SearchError, Watch, search_system};
use stateright::actor::{Actor, Id, Out, model_timeout};

/// Reaction of the desk to a second copy of a request that it has already served. The protocol claims that the
/// desk ignores this copy.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Again {
    Ignores,
    Counts,
    TellsTheClient,
}

/// Actor of a system with two actors: a desk that serves one guest, and a guest that asks once.
#[derive(Clone, Debug)]
struct Desk {
    again: Again,
    /// Whether the desk counts the ticks of a timer without end, which makes the system infinite.
    ticks: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
struct Served {
    guests: u8,
    ticks: u32,
}

const DESK: usize = 0;
const CLIENT: usize = 2;

impl Actor for Desk {
    type Msg = &'static str;
    type Timer = ();
    type State = Served;
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> Served {
        match usize::from(id) {
            DESK if self.ticks => out.set_timer((), model_timeout()),
            DESK => {}
            _ => out.send(DESK.into(), "ask"),
        }
        Served { guests: 0, ticks: 0 }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<Served>, _: Id, _: &'static str, out: &mut Out<Self>) {
        if state.guests == 0 || self.again == Again::Counts {
            state.to_mut().guests += 1;
        } else if self.again == Again::TellsTheClient {
            out.send(CLIENT.into(), "ticket");
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<Served>, (): &(), out: &mut Out<Self>) {
        state.to_mut().ticks += 1;
        out.set_timer((), model_timeout());
    }
}

impl Protocol for Desk {
    type Actor = Desk;
    type Aux = ();

    fn actors(&self) -> Vec<Desk> {
        vec![self.clone(), self.clone()]
    }

    fn environment(&self) -> Environment {
        Environment { duplicates: 1, ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Desk>> {
        let few = |_: &Desk, _, desk: &Served| desk.guests < 9;
        let many = |_: &Desk, _, desk: &Served| desk.guests >= 9;
        vec![
            Property::always("few", "There are few guests.", Condition::Actor(few)),
            // No state satisfies this property. An engine must not verify less because of it.
            Property::sometimes("many", "There are many guests.", Condition::Actor(many)),
        ]
    }

    fn initial_aux(&self) {}

    fn is_obsolete(&self, pending: &Pending<'_, Desk>) -> bool {
        pending.receiver.guests > 0
    }
}

/// Searches a system. Returns the text of the error if the search finds that `is_obsolete` is wrong.
fn wrong(desk: Desk, engine: Engine) -> Option<String> {
    let system = Arc::new(System::new(desk).expect("a system"));
    let limits = Limits { states: Some(1_000), ..Limits::default() };
    let options = Options { engine, limits, ..Options::default() };
    match search_system(&system, &options, &Watch::new()) {
        Ok(_) => None,
        Err(error @ SearchError::Panicked { .. }) => Some(error.to_string()),
        Err(error) => panic!("{error}"),
    }
}

#[test]
fn an_error_about_an_obsolete_message_shows_what_the_handler_does() {
    for engine in [Engine::Quorate, Engine::QuorateDfs, Engine::StaterightBfs] {
        let said = |again| wrong(Desk { again, ticks: false }, engine);
        assert_eq!(said(Again::Ignores), None, "{engine}");
        let text = said(Again::Counts).expect("it is wrong");
        assert!(text.starts_with("the protocol contradicts itself"), "{text}");
        assert!(text.contains("message  \"ask\" from actor 1 to actor 0"), "{text}");
        assert!(text.contains("`on_msg` of the receiver changes guests: 1 → 2\n"), "{text}");
        let text = said(Again::TellsTheClient).expect("it is wrong");
        assert!(text.contains("`on_msg` of the receiver answers a client\n"), "{text}");
        assert!(text.contains("state    Served { guests: 1, ticks: 0 }"), "{text}");
    }
}

#[test]
fn obsolete_messages_are_verified_although_an_actor_never_stops() {
    for again in [Again::Counts, Again::TellsTheClient] {
        assert!(wrong(Desk { again, ticks: true }, Engine::Quorate).is_some(), "{again:?}");
    }
    assert_eq!(wrong(Desk { again: Again::Ignores, ticks: true }, Engine::Quorate), None);
}
