//! Symmetry reduction, tested on random systems whose handlers do not distinguish between actors, and
//! on systems that wrongly claim to be symmetric.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::common::{Random, compare, explore_if_small, limited};
use checker::system::{
    Cause, Condition, Cue, Environment, NetworkKind, Pending, Property, Protocol, Step, System,
    renaming,
};
use checker::{Engine, Limits, Options, SearchError, Watch, search_system};
use stateright::actor::{Actor, Id, Out, model_timeout};
use testing::slow_test_sample;

/// Receivers of a message, relative to its sender.
#[derive(Clone, Copy, Debug)]
enum To {
    Others,
    Sender,
    Friend,
    Client,
}

/// Reaction of an actor to an event. The event can name another actor: the sender of a message, or
/// the actor that a timer names.
#[derive(Clone, Debug)]
struct Entry {
    becomes: Option<u8>,
    sends: Option<(To, u8)>,
    /// Whether the actor stores the actor named by the event as its friend.
    befriends: bool,
    /// Whether the actor counts the event, in a separate count for each actor that events name.
    counts: bool,
    /// Whether the actor sets a timer that names the same actor as the event.
    sets_timer: bool,
    saves: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Trigger {
    Start,
    Message(u8),
    Timer,
}

/// Actor whose reactions are in a table, by trigger and phase. All actors share this table.
#[derive(Clone, Debug)]
struct Peer {
    table: Arc<BTreeMap<(Trigger, u8), Entry>>,
    peers: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
struct Memory {
    phase: u8,
    sent: u8,
    /// Latest actor that this one has stored as its friend.
    friend: Option<Id>,
    #[serde(serialize_with = "renaming::unordered")]
    met: BTreeSet<Id>,
    #[serde(serialize_with = "renaming::by_actor")]
    heard: Vec<u8>,
}

/// Message that can name an actor in its content.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
struct Letter {
    kind: u8,
    about: Option<Id>,
}

/// Kind of the letter that an actor receives at the end of a connection.
const CLOSING: u8 = 3;

/// Number of reactions in which an actor sends messages. Afterwards it sends no more, so that the system stays
/// small.
const MOST_SENT: u8 = 2;

impl Peer {
    fn play(
        &self,
        (me, from): (Id, Option<Id>),
        trigger: Trigger,
        state: &mut Cow<'_, Memory>,
        o: &mut Out<Self>,
    ) {
        let Some(entry) = self.table.get(&(trigger, state.phase)) else { return };
        let state = state.to_mut();
        let from = from.filter(|from| usize::from(*from) < self.peers);
        state.phase = entry.becomes.unwrap_or(state.phase);
        if let (Some(from), true) = (from, entry.befriends) {
            state.friend = Some(from);
            state.met.insert(from);
        }
        if let (Some(from), true) = (from, entry.counts) {
            let heard = &mut state.heard[usize::from(from)];
            *heard = (*heard + 1).min(2);
        }
        if entry.sets_timer {
            o.set_timer(from, model_timeout());
        }
        if entry.saves {
            o.save(state.friend);
        }
        let Some((to, kind)) = entry.sends.filter(|_| state.sent < MOST_SENT) else { return };
        state.sent += 1;
        let receivers: Vec<Id> = match to {
            To::Others => (0..self.peers).map(Id::from).filter(|peer| *peer != me).collect(),
            To::Sender => from.into_iter().collect(),
            To::Friend => state.friend.into_iter().collect(),
            To::Client => vec![Id::from(self.peers)],
        };
        receivers.into_iter().for_each(|to| o.send(to, Letter { kind, about: state.friend }));
    }
}

impl Actor for Peer {
    type Msg = Letter;
    /// Actor that the timer names. A state has its timers in sorted order, which a renaming of actors
    /// can change.
    type Timer = Option<Id>;
    type State = Memory;
    type Storage = Option<Id>;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Option<Id>>, o: &mut Out<Self>) -> Memory {
        let memory = Memory {
            phase: u8::from(storage.is_some()),
            sent: 0,
            friend: storage.flatten(),
            met: BTreeSet::new(),
            heard: vec![0; self.peers],
        };
        let mut state = Cow::Owned(memory);
        self.play((id, None), Trigger::Start, &mut state, o);
        state.into_owned()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Memory>, src: Id, letter: Letter, o: &mut Out<Self>) {
        let from = letter.about.filter(|_| letter.kind == 2).unwrap_or(src);
        self.play((id, Some(from)), Trigger::Message(letter.kind), state, o);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Memory>, about: &Option<Id>, o: &mut Out<Self>) {
        self.play((id, *about), Trigger::Timer, state, o);
    }
}

#[derive(Clone, Debug)]
struct Scenario {
    peer: Peer,
    environment: Environment,
    /// Whether the two queues between two actors form a connection, which can close.
    connects: bool,
    /// Whether there is an additional property about one certain actor, which breaks the symmetry.
    names_one: bool,
    /// Pairs of a kind of letter and a phase. The protocol says that such a letter can no longer have an effect if
    /// its receiver is in this phase.
    obsolete: BTreeSet<(u8, u8)>,
}

impl Scenario {
    fn is_ordered(&self) -> bool {
        self.environment.network == NetworkKind::Ordered
    }

    fn random(seed: u64) -> Scenario {
        let mut random = Random::new(seed);
        let phases = 2 + random.below(2);
        let mut table = BTreeMap::new();
        for trigger in [
            Trigger::Start,
            Trigger::Message(0),
            Trigger::Message(1),
            Trigger::Message(2),
            Trigger::Message(CLOSING),
            Trigger::Timer,
        ] {
            for phase in 0..phases {
                if random.once_in(4) && trigger != Trigger::Message(0) {
                    continue;
                }
                let to = [To::Others, To::Others, To::Sender, To::Friend, To::Client];
                let kind = random.below(3) as u8;
                table.insert(
                    (trigger, phase as u8),
                    Entry {
                        becomes: random.once_in(2).then(|| random.below(phases) as u8),
                        sends: (!random.once_in(3)).then(|| (random.pick(&to), kind)),
                        befriends: random.once_in(2),
                        counts: random.once_in(2),
                        sets_timer: random.once_in(2),
                        saves: random.once_in(3),
                    },
                );
            }
        }
        let mut up_to = |most: usize| random.below(most + 1) as u8;
        let environment = Environment {
            crashes: up_to(1),
            restarts: up_to(1),
            losses: up_to(1),
            duplicates: up_to(1),
            commands: up_to(2),
            timers: vec![("ticks", up_to(2))],
            ..Environment::default()
        };
        let peer = Peer { table: Arc::new(table), peers: 2 + random.below(3) };
        let (is_ordered, connects) = (random.once_in(3), random.once_in(2));
        let network = if is_ordered { NetworkKind::Ordered } else { NetworkKind::Unordered };
        let environment = Environment { network, ..environment };
        Scenario { peer, environment, connects, names_one: false, obsolete: BTreeSet::new() }
    }
}

/// Auxiliary history: the actors that have restarted, in sorted order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, serde::Serialize)]
struct History {
    #[serde(serialize_with = "renaming::unordered")]
    restarted: Vec<Id>,
}

impl Protocol for Scenario {
    type Actor = Peer;
    type Aux = History;

    fn actors(&self) -> Vec<Peer> {
        vec![self.peer.clone(); self.peer.peers]
    }

    fn environment(&self) -> Environment {
        // Leaves out duplicates on ordered links, because a system refuses them.
        let duplicates = if self.is_ordered() { 0 } else { self.environment.duplicates };
        Environment { duplicates, ..self.environment.clone() }
    }

    fn properties(&self) -> Vec<Property<Scenario>> {
        let mut properties = vec![
            Property::always(
                "no two at one",
                "No two actors are in phase 1.",
                Condition::Pair(|_, one: (Id, &Memory), other: (Id, &Memory)| {
                    one.1.phase != 1 || other.1.phase != 1
                }),
            ),
            Property::always(
                "no friend of oneself after a restart",
                "No actor has a friend that has restarted.",
                Condition::ActorAndAux(|_, _, memory: &Memory, history: &History| {
                    memory.friend.is_none_or(|friend| !history.restarted.contains(&friend))
                }),
            ),
            Property::sometimes(
                "mutual",
                "Two actors are friends of each other.",
                Condition::Pair(|_, one: (Id, &Memory), other: (Id, &Memory)| {
                    one.1.friend == Some(other.0) && other.1.friend == Some(one.0)
                }),
            ),
            Property::sometimes(
                "silent",
                "Nothing is in flight, and somebody has heard something twice.",
                Condition::System(|view| {
                    let twice = |(_, memory): (Id, &Memory)| memory.heard.contains(&2);
                    view.state.network.in_flight().is_empty() && view.state.running().any(twice)
                }),
            ),
        ];
        if self.names_one {
            properties.push(Property::always(
                "the last one rests",
                "The last actor never sends anything.",
                Condition::Actor(|scenario: &Scenario, id, memory: &Memory| {
                    usize::from(id) + 1 != scenario.peer.peers || memory.sent == 0
                }),
            ));
        }
        properties
    }

    fn initial_aux(&self) -> History {
        History::default()
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Scenario>) {
        if let (Cause::Restart, Err(place)) =
            (&step.cause, history.restarted.binary_search(&step.actor))
        {
            history.to_mut().restarted.insert(place, step.actor);
        }
    }

    fn command(&self, _: u8) -> Option<Letter> {
        Some(Letter { kind: 0, about: None })
    }

    fn timer_bound(&self, _: &Option<Id>) -> Option<usize> {
        Some(0)
    }

    fn close(&self) -> Option<Letter> {
        (self.connects && self.is_ordered() && !self.environment.rounds)
            .then_some(Letter { kind: CLOSING, about: None })
    }

    fn closes(&self, letter: &Letter) -> bool {
        letter.kind == CLOSING
    }

    fn is_obsolete(&self, pending: &Pending<'_, Scenario>) -> bool {
        self.obsolete.contains(&(pending.envelope.message.kind, pending.receiver.phase))
    }

    fn interchangeable(&self) -> Vec<usize> {
        (0..self.peer.peers).collect()
    }
}

fn options(threads: usize) -> Options {
    let options = limited(Engine::Quorate, Limits::default());
    Options { threads, keep_going: true, ..options }
}

/// Number of states above which a system is too large for a quick test.
const MOST_STATES: u64 = 4_000;

#[test]
fn symmetry_reduction_agrees_with_the_oracle_on_random_systems() {
    let (mut compared, mut states, mut explored) = (0, 0, 0);
    for seed in slow_test_sample::seeds("random symmetric systems", 400, 4) {
        let scenario = Scenario::random(seed);
        let system = Arc::new(System::new(scenario).expect("a system"));
        let Some(truth) = explore_if_small(&system, MOST_STATES) else { continue };
        if truth.distinct < 8 {
            continue;
        }
        let reports = [1, 2, 4].map(|threads| {
            search_system(&system, &options(threads), &Watch::new())
                .unwrap_or_else(|error| panic!("seed {seed}: {error}"))
        });
        for report in &reports {
            compare(report, &truth, &format!("seed {seed}"));
            assert_eq!(report.explored, reports[0].explored, "seed {seed}");
            assert!(report.renamings > 1, "seed {seed}");
            let paths = report.properties.iter().zip(&reports[0].properties);
            paths.for_each(|(one, other)| assert_eq!(one.path, other.path, "seed {seed}"));
        }
        compared += 1;
        states += truth.distinct;
        explored += reports[0].explored;
    }
    assert!(explored * 2 < states, "{explored} of {states} states");
    if slow_test_sample::is_everything() {
        assert_eq!((compared, states), (193, 52_609), "systems and states");
        assert!(explored * 3 < states, "{explored} of {states} states");
    }
}

/// Searches with and without symmetry reduction must agree on whether a protocol is right when it says that a
/// message can no longer have an effect.
#[test]
fn symmetry_reduction_finds_the_same_errors_about_obsolete_messages() {
    let (mut right, mut wrong) = (0, 0);
    for seed in slow_test_sample::seeds("obsolete messages up to renaming", 300, 4) {
        let mut scenario = Scenario::random(seed);
        scenario.environment.network = NetworkKind::Unordered;
        let mut random = Random::new(seed + 1);
        for (kind, phase) in (0..3).flat_map(|kind| (0..3).map(move |phase| (kind, phase))) {
            let is_ignored = !scenario.peer.table.contains_key(&(Trigger::Message(kind), phase));
            if is_ignored || random.once_in(2) {
                scenario.obsolete.insert((kind, phase));
            }
        }
        let system = Arc::new(System::new(scenario).expect("a system"));
        if explore_if_small(&system, MOST_STATES).is_none() {
            continue;
        }
        let plain = Options { symmetry: false, ..options(1) };
        let plain = search_system(&system, &plain, &Watch::new());
        for threads in [1, 2] {
            let reduced = search_system(&system, &options(threads), &Watch::new());
            let is_right = plain.is_ok();
            assert_eq!(is_right, reduced.is_ok(), "seed {seed}, {threads} threads");
            *(if is_right { &mut right } else { &mut wrong }) += 1;
        }
    }
    assert!(right > 0 && wrong > 0, "{right} right, {wrong} wrong");
    if slow_test_sample::is_everything() {
        assert_eq!((right, wrong), (460, 84));
    }
}

/// Returns the number of renamings of actors that a search uses for symmetry reduction, or 1 if the
/// search treats no two states as one.
fn renamings(change: fn(&mut Scenario), options: &Options) -> usize {
    let mut scenario = Scenario::random(1);
    scenario.peer.peers = 3;
    change(&mut scenario);
    let limits = Limits { states: Some(100), ..Limits::default() };
    let system = Arc::new(System::new(scenario).expect("a system"));
    let options = Options { limits, ..options.clone() };
    let report = search_system(&system, &options, &Watch::new()).expect("a report");
    assert!(report.renamings > 1 || report.explored == report.distinct);
    report.renamings
}

#[test]
fn symmetry_reduction_is_used_only_where_it_is_possible() {
    assert_eq!(renamings(|_| {}, &options(1)), 6);
    assert_eq!(renamings(|s| s.environment.network = NetworkKind::Ordered, &options(1)), 6);
    assert_eq!(renamings(|_| {}, &Options { symmetry: false, ..options(1) }), 1);
    assert_eq!(renamings(|_| {}, &Options { exact: true, ..options(1) }), 1);
    for engine in Engine::ALL.into_iter().filter(|engine| *engine != Engine::Quorate) {
        assert_eq!(renamings(|_| {}, &Options { engine, ..options(1) }), 1, "{engine}");
    }
    assert_eq!(renamings(|s| s.environment.rounds = true, &options(1)), 1);
    assert_eq!(renamings(|s| s.peer.peers = 1, &options(1)), 1);
    assert_eq!(renamings(|s| s.peer.peers = 7, &options(1)), 1);
}

/// Actors may differ at the end of a script, where the search begins. The search then uses only
/// renamings that do not change this initial state. Every state that is counted can then be reached, so
/// all counts agree with the oracle.
#[test]
fn actors_that_differ_in_the_initial_state_are_not_interchanged() {
    let (mut compared, mut orders) = (0, BTreeSet::new());
    for seed in slow_test_sample::seeds("actors that differ at the beginning", 300, 4) {
        let mut scenario = Scenario::random(seed);
        scenario.environment.commands = 2;
        let system = System::new(scenario).expect("a system");
        let Ok(system) = system.behind(&[Cue::Client(0)]) else { continue };
        let system = Arc::new(system);
        let Some(truth) = explore_if_small(&system, MOST_STATES) else { continue };
        let report = search_system(&system, &options(2), &Watch::new())
            .unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        compare(&report, &truth, &format!("seed {seed}"));
        compared += 1;
        orders.insert(report.renamings);
    }
    assert!(compared >= 30, "{compared} systems are small enough");
    if slow_test_sample::is_everything() {
        assert_eq!(compared, 204, "systems");
    }
    assert!(orders.is_superset(&BTreeSet::from([1, 2, 6])), "{orders:?}");
}

/// A search notices that a property names a certain actor if it evaluates the property on two states
/// that differ only in the names of actors. This happens in most systems but not in all. The author of
/// a protocol therefore remains responsible for the claim that actors are interchangeable.
#[test]
#[ignore = "slow"]
fn most_properties_that_name_a_certain_actor_are_detected() {
    const NAME: &str = "the last one rests";
    let length = |report: &checker::Report<_, _>| {
        report.property(NAME).and_then(|p| p.path.as_ref().map(|path| path.len()))
    };
    let (mut violated, mut missed) = (0, 0);
    for seed in 0..200 {
        let scenario = Scenario { names_one: true, ..Scenario::random(seed) };
        let system = Arc::new(System::new(scenario).expect("a system"));
        let limits = Limits { states: Some(MOST_STATES), ..Limits::default() };
        let plain = Options { symmetry: false, limits, ..options(1) };
        let plain = search_system(&system, &plain, &Watch::new()).expect("a report");
        if !plain.complete || length(&plain).is_none_or(|steps| steps == 0) {
            continue;
        }
        violated += 1;
        match search_system(&system, &options(1), &Watch::new()) {
            Err(SearchError::Panicked { message }) => assert!(message.contains(NAME), "{message}"),
            Err(SearchError::Unconfirmed { name, .. }) => assert_eq!(name, NAME),
            Ok(report) if length(&report) == length(&plain) => {}
            Ok(_) => missed += 1,
            Err(error) => panic!("seed {seed}: {error}"),
        }
    }
    assert!(violated >= 30 && missed * 10 <= violated, "{missed} of {violated}");
}
