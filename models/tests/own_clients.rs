//! Checks what a user's protocol with clients gets without code of its own: a line of coverage for each kind of command,
//! the names of the bounds that have cut the search, and the answers that no register explains.

#![allow(clippy::owned_cow, reason = "stateright's trait `Actor` prescribes `&mut Cow<…>`")]

use std::borrow::Cow;
use std::collections::BTreeMap;

use checker::system::{Condition, Environment, Property, Protocol, Step};
use checker::{Engine, Options, Watch};
use models::clients::{Call, History, Register, SendToClient};
use registry::{Bug, CheckReport, Describe, Instance, Listed, Request, Scope};
use serde::Serialize;
use stateright::actor::{Actor, Id, Out};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum Message {
    Request(u8, Call<char>),
    Reply(u8, Option<char>),
}

registry::bounds! {
    /// Bounds of a scope.
    pub struct Bounds {
        /// servers; a minority of them may crash
        servers: 1..=3 = 1,
        /// puts, which come first
        puts: 0..=2 = 1,
        /// gets
        gets: 0..=2 = 1,
        /// a bound that makes the protocol panic unless it is 0
        unfinished: 0..=1 = 0,
        /// the place in which the number of commands is limited
        limit: Limit {
            /// `Environment::commands`
            Environment = "environment",
            /// `Protocol::command`
            List = "list",
        } = Environment,
    }
}

/// Servers that each have a register of their own, and never tell the others.
#[derive(Clone)]
struct Apart {
    bounds: Bounds,
    ignores_gets: bool,
}

impl Actor for Apart {
    type Msg = Message;
    type State = Option<char>;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Option<char> {
        None
    }

    fn on_msg(
        &self,
        _: Id,
        value: &mut Cow<Option<char>>,
        _: Id,
        said: Message,
        out: &mut Out<Self>,
    ) {
        match said {
            Message::Request(number, Call::Put(new)) => {
                *value.to_mut() = Some(new);
                out.send_to_client(Message::Reply(number, None));
            }
            Message::Request(number, Call::Get) if !self.ignores_gets => {
                out.send_to_client(Message::Reply(number, **value));
            }
            _ => {}
        }
    }
}

/// A history for each key. Clients use only the key `y`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Past {
    keys: BTreeMap<char, History<char>>,
}

impl Protocol for Apart {
    type Actor = Apart;
    type Aux = Past;

    fn actors(&self) -> Vec<Apart> {
        vec![self.clone(); self.bounds.servers.into()]
    }

    fn environment(&self) -> Environment {
        let Bounds { servers, puts, gets, unfinished, limit } = self.bounds;
        assert_eq!(unfinished, 0);
        let commands = if limit == Limit::List { 9 } else { puts + gets };
        Environment { crashes: (servers - 1) / 2, commands, ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Apart>> {
        let often = Condition::<Self>::Aux(|_, past| {
            past.keys.values().all(|key| key.is_linearizable(Register::ReadWrite))
        });
        let once =
            Condition::<Self>::Aux(|_, past| past.keys[&'y'].is_linearizable(Register::WriteOnce));
        let few = Condition::<Self>::Aux(|_, past| past.keys[&'y'].returned().count() < 2);
        let all = [("often", often), ("once", once), ("few", few)];
        all.into_iter().map(|(name, condition)| Property::always(name, name, condition)).collect()
    }

    fn initial_aux(&self) -> Past {
        Past { keys: ['x', 'y'].map(|key| (key, History::default())).into() }
    }

    fn command(&self, number: u8) -> Option<Message> {
        let Bounds { puts, gets, limit, .. } = self.bounds;
        let call =
            if number <= puts { Call::Put(char::from(b'a' + number - 1)) } else { Call::Get };
        (limit == Limit::Environment || number <= puts + gets)
            .then_some(Message::Request(number, call))
    }

    fn record(&self, past: &mut Cow<Past>, step: &Step<Apart>) {
        if let (Some(Message::Request(number, call)), [sent]) = (step.received(), step.sent)
            && let Message::Reply(_, read) = sent.message
        {
            let history = past.to_mut().keys.entry('y').or_default();
            history.call(*number, *call);
            history.returns(*number, read);
        }
    }
}

struct Registers;

impl Describe for Registers {
    type Protocol = Apart;
    type Bounds = Bounds;
    const NAME: &'static str = "registers";
    const PAPER: &'static str = "none";
    const SUMMARY: &'static str = "servers that do not replicate";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        vec![Scope { name: "default", summary: "", bounds: Bounds::default(), script: Vec::new() }]
    }

    fn bugs(&self) -> &'static [Bug] {
        &[Bug { name: "ignores-gets", breaks: "", scope: "default", summary: "", seen_in: "" }]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Apart {
        Apart { bounds: bounds.clone(), ignores_gets: bug.is_some() }
    }

    fn name_within(&self, _: &Apart, index: usize) -> String {
        format!("R{index}")
    }
}

/// Explores all states. `set` has the changed bounds, as in `puts=2 gets=0`.
fn check(set: &str, bug: Option<&str>, engine: Engine) -> (Box<dyn Instance>, CheckReport) {
    let set = set.split_whitespace().filter_map(|bound| bound.split_once('='));
    let set = set.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    let request = Request { scope: None, set, bug: bug.map(str::to_owned) };
    let instance = Registers.instance(&request).expect("an instance");
    let options = Options { engine, keep_going: true, coverage: true, ..Options::default() };
    let checked = instance.check(&options, &Watch::new()).expect("a report");
    assert!(checked.report.complete);
    (instance, checked)
}

#[test]
fn each_kind_of_command_has_a_line_of_coverage() {
    for engine in [Engine::Quorate, Engine::QuorateDfs] {
        let lines = |set, bug| {
            let coverage = check(set, bug, engine).1.coverage.into_iter();
            let line = |line: registry::Covered| {
                format!("{} {}", line.subject().unwrap_or("-"), line.fired)
            };
            coverage.map(line).collect::<Vec<_>>()
        };
        assert_eq!(lines("puts=2", None), ["Request Put 2", "Request Get 1"]);
        assert_eq!(lines("puts=2", Some("ignores-gets")), ["Request Put 2", "Request Get 0"]);
    }
}

#[test]
fn the_bounds_behind_a_limit_are_named() {
    let reached = |set, bug| check(set, bug, Engine::Quorate).1.bounds_reached;
    // Only two more servers raise the limit on crashes.
    assert_eq!(reached("", None), ["commands", "crashes", "gets", "puts", "servers"]);
    assert_eq!(reached("puts=2 gets=2", None), ["commands", "crashes", "gets", "puts", "servers"]);
    assert_eq!(reached("limit=list", None), ["crashes", "gets", "puts", "servers"]);
    // No run gets as far as the limit on commands.
    assert_eq!(reached("", Some("ignores-gets")), ["crashes", "servers"]);
    let (instance, _) = check("servers=3", None, Engine::Quorate);
    let behind = ["commands", "restarts"].map(|limit| instance.bounds_behind(limit));
    assert_eq!(behind, [vec!["gets", "puts"], vec![]]);
}

#[test]
fn only_a_property_that_judges_a_history_is_explained_by_its_answers() {
    let sentence = |set, property| {
        let (instance, checked) = check(set, None, Engine::Quorate);
        let path = checked.report.property(property).and_then(|found| found.path.as_ref());
        let actions: Vec<_> =
            path.expect("a violation").steps.iter().map(|step| step.0.clone()).collect();
        instance.witness(property, &actions).expect("a sentence").sentence
    };
    let end = ": no order of the operations explains these answers";
    let stale = |first, second| {
        format!(
            "R{first} (step 1) answered \"put a: ok\", R{second} (step 2) \"get: nothing\"{end}"
        )
    };
    let often = sentence("servers=2", "often");
    assert!(often == stale(0, 1) || often == stale(1, 0), "{often}");
    assert_eq!(
        sentence("puts=2", "once"),
        format!("R0 (step 1) answered \"put a: ok\", R0 (step 2) \"put b: ok\"{end}")
    );
    assert_eq!(sentence("puts=2", "few"), "R0 (step 2) contradicts `few`");
}
