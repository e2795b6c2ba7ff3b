//! The actors of built-in protocols behind an adapter have the states and verdicts that they have directly.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use adapter::{Check, Event, Outbox, Server};
use checker::system::{Environment, NetworkKind, Property, Protocol, System};
use checker::{Options, Watch};
use models::protocols::multi_paxos::MultiPaxos;
use models::protocols::raft::Raft;
use registry::{Describe, Listed, Request};
use serde_json::{Value, json};
use stateright::actor::{Actor, Command, Id, Out};

use crate::toy::verdict;

type MessageOf<P> = <<P as Protocol>::Actor as Actor>::Msg;
type Messages<P> = Vec<(Value, MessageOf<P>)>;

/// An actor as a server. Its messages and timers cannot be read from JSON, so they are looked up.
struct Wrapped<P: Protocol> {
    system: Arc<System<P>>,
    messages: Arc<Mutex<Messages<P>>>,
    id: Id,
    actors: Vec<P::Actor>,
    state: Option<<P::Actor as Actor>::State>,
    storage: Option<<P::Actor as Actor>::Storage>,
    timers: BTreeSet<<P::Actor as Actor>::Timer>,
    /// Whether a step beyond the protocol's bounds has no effect, as in its own search.
    is_bounded: bool,
}

fn id(name: &str) -> Id {
    Id::from(name[1..].parse::<usize>().expect("a number") - 1)
}

fn timer_name(timer: &impl std::fmt::Debug) -> String {
    format!("{timer:?}")
}

impl<P: Protocol> Server for Wrapped<P> {
    type Message = Value;

    fn step(&mut self, event: Event<Value>, outbox: &mut Outbox<Value>) {
        let (actor, protocol, mut out) =
            (&self.actors[usize::from(self.id)], self.system.protocol(), Out::new());
        let mut timers = self.timers.clone();
        let mut state = match event {
            Event::Start | Event::Restart => {
                timers.clear();
                Cow::Owned(actor.on_start(self.id, &self.storage, &mut out))
            }
            _ => Cow::Borrowed(self.state.as_ref().expect("it has started")),
        };
        match event {
            Event::Timeout(name) => {
                let timer =
                    self.timers.iter().find(|timer| timer_name(timer) == name).expect("it is set");
                timers.remove(timer);
                actor.on_timeout(self.id, &mut state, timer, &mut out);
            }
            Event::Deliver(from, message) => {
                let known = self
                    .messages
                    .lock()
                    .expect("no panic")
                    .iter()
                    .find(|(json, _)| *json == message)
                    .cloned();
                actor.on_msg(
                    self.id,
                    &mut state,
                    id(&from),
                    known.expect("it was sent").1,
                    &mut out,
                );
            }
            Event::Command(number) => {
                let Some(command) = protocol.command(number as u8) else { return };
                actor.on_msg(self.id, &mut state, self.actors.len().into(), command, &mut out);
            }
            _ => {}
        }
        if self.is_bounded && protocol.beyond(&state).is_some() {
            return;
        }
        (self.state, self.timers) = (Some(state.into_owned()), timers);
        out.into_iter().for_each(|command| self.execute(command, outbox));
    }

    fn timers(&self) -> Vec<&'static str> {
        self.timers.iter().map(|timer| &*timer_name(timer).leak()).collect()
    }

    fn state(&self) -> Value {
        if self.is_bounded { json!(self.state) } else { json!({}) }
    }

    fn dump(&self) -> Value {
        format!("{:?}", (&self.state, &self.storage)).into()
    }

    fn disk(&self) -> Value {
        format!("{:?}", self.storage).into()
    }

    fn invariants(&self) -> Value {
        json!({"true": true})
    }
}

impl<P: Protocol> Wrapped<P> {
    #[expect(
        clippy::type_complexity,
        reason = "stateright has no name for the commands of an actor"
    )]
    fn execute(
        &mut self,
        command: Command<
            MessageOf<P>,
            <P::Actor as Actor>::Timer,
            <P::Actor as Actor>::Random,
            <P::Actor as Actor>::Storage,
        >,
        outbox: &mut Outbox<Value>,
    ) {
        match command {
            Command::Send(to, message) => {
                let (to, json) = (usize::from(to), json!(format!("{message:?}")));
                let mut messages = self.messages.lock().expect("no panic");
                if messages.iter().all(|(known, _)| *known != json) {
                    messages.push((json.clone(), message));
                }
                outbox.send(
                    if to < self.actors.len() {
                        format!("S{}", to + 1)
                    } else {
                        "client".to_owned()
                    },
                    json,
                );
            }
            Command::Save(storage) => self.storage = Some(storage),
            Command::SetTimer(timer, _) => drop(self.timers.insert(timer)),
            Command::CancelTimer(timer) => drop(self.timers.remove(&timer)),
            Command::ChooseRandom(..) => unimplemented!("adapters have no random choices"),
        }
    }
}

fn behind_an_adapter<P: Protocol>(system: System<P>, is_bounded: bool) -> Check {
    let (servers, system, messages) = (system.actors(), Arc::new(system), Arc::default());
    let check = Check::of(move |name, _| Wrapped {
        actors: system.protocol().actors(),
        system: Arc::clone(&system),
        messages: Arc::clone(&messages),
        id: id(name),
        state: None,
        storage: None,
        timers: BTreeSet::new(),
        is_bounded,
    });
    check.set("servers", servers)
}

/// The actors of a protocol with the bounds of an adapter, and without ghost variables and reductions.
struct Bare<P>(Arc<System<P>>, Environment)
where
    P: Protocol;

impl<P: Protocol> Protocol for Bare<P> {
    type Actor = P::Actor;
    type Aux = ();

    fn actors(&self) -> Vec<P::Actor> {
        self.0.protocol().actors()
    }

    fn environment(&self) -> Environment {
        self.1.clone()
    }

    fn properties(&self) -> Vec<Property<Self>> {
        Vec::new()
    }

    fn initial_aux(&self) {}

    fn command(&self, number: u8) -> Option<MessageOf<P>> {
        self.0.protocol().command(number)
    }

    fn timer_bound(&self, timer: &<P::Actor as Actor>::Timer) -> Option<usize> {
        let first = stateright::Model::init_states(&*self.0).remove(0);
        let mut new = first.locals.iter().flat_map(|local| &local.running);
        Some(usize::from(!new.any(|actor| actor.timers.contains(timer))))
    }
}

/// Compares the counts for each list of: timeouts, commands, crashes, duplicates, and 1 for an ordered network.
fn assert_equal_counts<D: Describe>(description: &D, all: &[[u8; 5]]) {
    let system = || registry::system(description, &Request::default()).expect("a system");
    for &[timeouts, commands, crashes, duplicates, ordered] in all {
        let environment = Environment {
            network: [NetworkKind::Unordered, NetworkKind::Ordered][usize::from(ordered)],
            timers: vec![("elections", timeouts), ("heartbeats", 0)],
            restarts: crashes,
            downtime: ordered == 1,
            crashes,
            commands,
            duplicates,
            ..Environment::default()
        };
        let direct = System::new(Bare(Arc::new(system()), environment)).expect("a system");
        let expected = checker::oracle::explore(&direct, 1_000_000).expect("few states").distinct;
        let check = behind_an_adapter(system(), false).set("stale", 1).set("network", ordered);
        let check =
            check.set("elections", timeouts).set("commands", commands).set("crashes", crashes);
        let found = verdict(check.set("duplicates", duplicates).set("heartbeats", 0));
        assert_eq!(
            found,
            ("holds", expected as usize),
            "{}: {:?}",
            D::NAME,
            [timeouts, commands, crashes, duplicates, ordered]
        );
        assert!(expected > 100);
    }
}

#[test]
fn without_reductions_the_counts_are_those_of_a_plain_search_of_the_actors() {
    assert_equal_counts(
        &Raft,
        &[[1, 0, 1, 0, 0], [1, 0, 0, 1, 0], [1, 1, 0, 0, 1], [1, 0, 1, 0, 1]],
    );
    assert_equal_counts(&MultiPaxos, &[[1, 0, 1, 0, 0]]);
}

#[test]
#[ignore = "slow"]
fn the_counts_are_equal_with_competing_leaders_too() {
    assert_equal_counts(&Raft, &[[2, 0, 0, 0, 0], [1, 1, 0, 0, 0]]);
    assert_equal_counts(&MultiPaxos, &[[1, 1, 0, 0, 1]]);
}

#[test]
#[ignore = "slow"]
fn the_verdicts_are_those_of_the_model() {
    let bugs = Listed::bugs(&Raft)
        .iter()
        .filter(|bug| bug.scope == "small")
        .map(|bug| Some(bug.name.to_owned()));
    let mut compared = 0;
    for bug in [None].into_iter().chain(bugs) {
        let request = Request { scope: Some("small".to_owned()), bug, set: Vec::new() };
        let model = Raft.instance(&request).expect("an instance");
        let report = model.check(&Options::default(), &Watch::new()).expect("a verdict").report;
        let expected = report.counterexample().map(|(name, path)| (name, path.len()));
        let system = registry::system(&Raft, &request).expect("a system");
        // The model bounds terms and not timeouts. Two terms take three timeouts in some counterexamples.
        let elections = if expected.is_some() { 3 } else { 2 };
        let (found, steps) = verdict(
            behind_an_adapter(system, true).set("elections", elections).set("heartbeats", 0),
        );
        match expected {
            None => assert_eq!(found, "holds"),
            // The model has no invariant about quorums, which can fail some steps earlier.
            Some((_, most)) if found == "committed entry on a quorum" => assert!(steps <= most),
            Some((name, length)) => {
                let name = match name {
                    "term never decreases" => "monotonic term",
                    "commit index never decreases" => "monotonic commit index",
                    same => same,
                };
                assert_eq!((found, steps), (name, length), "{:?}", request.bug);
            }
        }
        compared += 1;
    }
    assert!(compared > 10);
}
