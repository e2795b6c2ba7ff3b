//! Random small systems of actors, in which every engine must find the same as a plain exploration.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;

use crate::common::{
    Random, assert_engines_agree_on_system, compare, compare_coverage, exhaustive, explore_if_small,
};
use checker::search::scale::{ScaleError, search_system_at_scale};
use checker::system::{
    Cause, Condition, Envelope, Environment, Event, NetworkKind, Pending, Property, Protocol, Step,
    System, SystemState, Together, Transition,
};
use checker::{Limits, Options, SearchError, Verdict, Watch, search_system};
use stateright::Model;
use stateright::actor::{Actor, Id, Out, model_timeout};
use testing::at_scale::{Place, WAYS, search_in};
use testing::slow_test_sample;
use testing::unbounded_faults::{assert_contains, assert_exact};

/// Reaction of an actor to an event: its next phase (`becomes`), the messages that it sends, the timers that it
/// sets or cancels, the value that it saves, and its random choice.
#[derive(Clone, Debug, Default)]
struct Entry {
    becomes: Option<u8>,
    sends: Vec<(usize, u8)>,
    /// Whether the messages do not count against [`MOST_SENT`].
    repeats: bool,
    sets: Option<u8>,
    cancels: Option<u8>,
    saves: Option<u8>,
    chooses: Option<Vec<u8>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Trigger {
    Start,
    Message(u8),
    Timer(u8),
    Choice(u8),
}

/// Actor whose reactions are in a table, by trigger and phase. When the actor starts, its phase is the
/// stored one.
#[derive(Clone, Debug)]
pub struct Scripted(BTreeMap<(Trigger, u8), Entry>);

/// Number of messages after which an actor sends no more, so that the system stays small.
const MOST_SENT: u8 = 2;

#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
pub struct Memory {
    phase: u8,
    sent: u8,
}

impl Scripted {
    fn random(random: &mut Random, actors: usize) -> Scripted {
        let phases = 2 + random.below(3) as u8;
        let mut table = BTreeMap::new();
        let triggers = [
            Trigger::Start,
            Trigger::Message(0),
            Trigger::Message(1),
            Trigger::Timer(0),
            Trigger::Timer(1),
            Trigger::Choice(0),
            Trigger::Choice(1),
        ];
        for trigger in triggers {
            for phase in 0..phases {
                if !random.once_in(3) || trigger == Trigger::Start {
                    table.insert((trigger, phase), Entry::random(random, phases, actors));
                }
            }
        }
        Scripted(table)
    }

    fn play(&self, trigger: Trigger, state: &mut Cow<'_, Memory>, o: &mut Out<Self>) {
        let Some(entry) = self.0.get(&(trigger, state.phase)) else { return };
        if let Some(phase) = entry.becomes {
            state.to_mut().phase = phase;
        }
        for &(to, message) in &entry.sends {
            if entry.repeats {
                o.send(Id::from(to), message);
            } else if state.sent < MOST_SENT {
                state.to_mut().sent += 1;
                o.send(Id::from(to), message);
            }
        }
        if let Some(timer) = entry.sets {
            o.set_timer(timer, model_timeout());
        }
        if let Some(timer) = entry.cancels {
            o.cancel_timer(timer);
        }
        if let Some(saved) = entry.saves {
            o.save(saved);
        }
        if let Some(values) = &entry.chooses {
            o.choose_random("choice", values.clone());
        }
    }
}

impl Entry {
    fn random(random: &mut Random, phases: u8, actors: usize) -> Entry {
        let phase = |random: &mut Random| random.below(usize::from(phases)) as u8;
        let timer = |random: &mut Random| random.below(2) as u8;
        // Returns a receiver and a message. The index after the last actor stands for a client.
        let message = |random: &mut Random| (random.below(actors + 1), random.below(2) as u8);
        Entry {
            becomes: (!random.once_in(3)).then(|| phase(random)),
            sends: (0..random.below(3)).map(|_| message(random)).collect(),
            repeats: false,
            sets: random.once_in(3).then(|| timer(random)),
            cancels: random.once_in(6).then(|| timer(random)),
            saves: random.once_in(3).then(|| phase(random)),
            chooses: random.once_in(8).then(|| vec![0, 1]),
        }
    }
}

impl Actor for Scripted {
    type Msg = u8;
    type Timer = u8;
    type State = Memory;
    type Storage = u8;
    type Random = u8;

    fn on_start(&self, _: Id, storage: &Option<u8>, o: &mut Out<Self>) -> Memory {
        let memory = Memory { phase: storage.unwrap_or(0), sent: 0 };
        let mut state = Cow::Owned(memory);
        self.play(Trigger::Start, &mut state, o);
        state.into_owned()
    }

    fn on_msg(&self, _: Id, state: &mut Cow<Memory>, _: Id, message: u8, o: &mut Out<Self>) {
        self.play(Trigger::Message(message), state, o);
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<Memory>, timer: &u8, o: &mut Out<Self>) {
        self.play(Trigger::Timer(*timer), state, o);
    }

    fn on_random(&self, _: Id, state: &mut Cow<Memory>, value: &u8, o: &mut Out<Self>) {
        self.play(Trigger::Choice(*value), state, o);
    }
}

#[derive(Clone, Debug)]
pub struct Scenario {
    actors: Vec<Scripted>,
    environment: Environment,
    last_phase: u8,
    /// Greatest allowed difference between the phases of two actors; `None` for no limit.
    most_apart: Option<u8>,
    /// Message that closes a connection; `None` if there are no connections.
    closing: Option<u8>,
    /// Pairs of a message and a phase. The protocol says that the message can no longer have an effect if its
    /// receiver is in this phase.
    obsolete: BTreeSet<(u8, u8)>,
    /// Phase in which no two actors may be.
    exclusive_phase: u8,
    /// What the history notes about a crash.
    crash_mark: u8,
    /// A message whose delivery after the first restart counts as a second one.
    noted: Option<u8>,
}

impl Scenario {
    fn is_ordered(&self) -> bool {
        self.environment.network == NetworkKind::Ordered
    }

    pub fn random(seed: u64) -> Scenario {
        let mut random = Random::new(seed);
        let actors = 1 + random.below(3);
        let mut up_to = |most: usize| random.below(most + 1) as u8;
        let environment = Environment {
            crashes: up_to(1),
            restarts: up_to(1),
            losses: up_to(1),
            duplicates: up_to(1),
            commands: up_to(2),
            timers: vec![("ticks", up_to(2))],
            rounds: up_to(4) == 0,
            network: [NetworkKind::Ordered, NetworkKind::Unordered][usize::from(up_to(1))],
            ..Environment::default()
        };
        let actors = (0..actors).map(|_| Scripted::random(&mut random, actors)).collect();
        let last_phase = 2 + random.below(3) as u8;
        let closing = (random.below(2) == 0).then_some(0);
        let most_apart = random.once_in(3).then_some(1);
        let obsolete = BTreeSet::new();
        Scenario {
            actors,
            environment,
            last_phase,
            most_apart,
            closing,
            obsolete,
            exclusive_phase: 2,
            crash_mark: 1,
            noted: None,
        }
    }

    /// Returns the scenario after one random edit of a handler, a bound, a property or the history.
    pub fn changed(&self, seed: u64) -> Scenario {
        let mut random = Random::new(!seed);
        let mut new = self.clone();
        let table = &mut new.actors[random.below(self.actors.len())].0;
        let trigger = *table.keys().nth(random.below(table.len())).expect("an entry");
        let entry = Entry::random(&mut random, 3, self.actors.len());
        match random.below(12) {
            0 => drop(table.remove(&trigger)),
            1 => table.entry(trigger).or_default().sends = entry.sends,
            2 => table.entry(trigger).or_default().becomes = entry.becomes,
            3 | 4 => {
                drop(table.insert((Trigger::Message(random.below(2) as u8), trigger.1), entry))
            }
            5 => new.environment.losses ^= 1,
            6 => new.environment.commands += 1,
            7 => new.environment.crashes ^= 1,
            8 => new.last_phase -= 1,
            9 => new.crash_mark ^= 1 + 2 * random.below(2) as u8,
            _ => new.exclusive_phase = random.below(2) as u8,
        }
        new
    }

    /// Creates a scenario whose protocol says that some messages can no longer have an effect. Most of them are
    /// messages that an actor ignores in its current phase. This claim can be wrong, because the actor can reach
    /// another phase later.
    fn with_random_words(seed: u64) -> Scenario {
        let mut scenario = Scenario::random(seed);
        let mut random = Random::new(seed + 1);
        scenario.environment.network = NetworkKind::Unordered;
        scenario.environment.rounds = false;
        scenario.most_apart = None;
        for (message, phase) in (0..2).flat_map(|message| (0..5).map(move |phase| (message, phase)))
        {
            let trigger = (Trigger::Message(message), phase);
            let is_ignored = scenario.actors.iter().all(|actor| !actor.0.contains_key(&trigger));
            if is_ignored || random.once_in(8) {
                scenario.obsolete.insert((message, phase));
            }
        }
        scenario
    }
}

impl Protocol for Scenario {
    type Actor = Scripted;
    /// Number of restarts so far, up to two, and 1 if the latest event was a crash, otherwise 0.
    type Aux = (u8, u8);

    fn actors(&self) -> Vec<Scripted> {
        self.actors.clone()
    }

    fn environment(&self) -> Environment {
        // Leaves out duplicates on ordered links, because a system refuses them.
        let duplicates = if self.is_ordered() { 0 } else { self.environment.duplicates };
        Environment { duplicates, ..self.environment.clone() }
    }

    fn properties(&self) -> Vec<Property<Scenario>> {
        vec![
            Property::always(
                "no two at two",
                "No two actors are in phase 2.",
                Condition::Pair(|scenario: &Scenario, one: (Id, &Memory), other: (Id, &Memory)| {
                    [one.1.phase, other.1.phase] != [scenario.exclusive_phase; 2]
                }),
            ),
            Property::always(
                "nobody at three after a restart",
                "When an actor has started again, nobody is in phase 3.",
                Condition::ActorAndAux(|_, _, memory: &Memory, aux: &(u8, u8)| {
                    memory.phase != 3 || aux.0 == 0
                }),
            ),
            Property::sometimes(
                "silent",
                "Somebody has sent all that it may.",
                Condition::Actor(|_, _, memory: &Memory| memory.sent == MOST_SENT),
            ),
            Property::sometimes(
                "nothing in flight, all started",
                "Nothing is in flight while everybody runs.",
                Condition::System(|view| {
                    let running = view.state.running().count();
                    view.state.network.in_flight().is_empty() && running == view.state.locals.len()
                }),
            ),
        ]
    }

    fn initial_aux(&self) -> (u8, u8) {
        (0, 0)
    }

    fn close(&self) -> Option<u8> {
        self.closing.filter(|_| self.is_ordered() && !self.environment.rounds)
    }

    fn closes(&self, message: &u8) -> bool {
        self.closing == Some(*message)
    }

    fn begin_event(&self, aux: &mut std::borrow::Cow<'_, (u8, u8)>) {
        aux.to_mut().1 = 0;
    }

    fn record(&self, aux: &mut std::borrow::Cow<'_, (u8, u8)>, step: &Step<'_, Scenario>) {
        match step.cause {
            Cause::Restart if aux.0 < 2 => aux.to_mut().0 += 1,
            Cause::Message { message, .. } if aux.0 == 1 && Some(*message) == self.noted => {
                aux.to_mut().0 = 2
            }
            Cause::Crash => aux.to_mut().1 = self.crash_mark,
            _ => {}
        }
    }

    fn command(&self, number: u8) -> Option<u8> {
        Some(number % 2)
    }

    fn is_obsolete(&self, pending: &Pending<'_, Scenario>) -> bool {
        self.obsolete.contains(&(pending.envelope.message, pending.receiver.phase))
    }

    fn timer_bound(&self, _: &u8) -> Option<usize> {
        Some(0)
    }

    fn tolerates_any_number_of(&self, limit: &str) -> bool {
        limit != "ticks" || self.last_phase != 3
    }

    fn beyond(&self, memory: &Memory) -> Option<&'static str> {
        (memory.phase > self.last_phase).then_some("phases")
    }

    fn beyond_together(&self) -> Option<Together<Scenario>> {
        self.most_apart.is_some().then_some(|scenario, memories| {
            let phases = || memories.iter().map(|memory| memory.phase);
            let apart = phases().max()? - phases().min()?;
            scenario.most_apart.filter(|most| apart > *most).map(|_| "apart")
        })
    }
}

/// Number of states above which a system is too large for a quick test.
const MOST_STATES: u64 = 2_500;

#[test]
#[ignore = "slow"]
fn every_engine_agrees_with_the_oracle_on_random_systems() {
    let (mut compared, mut states) = (0, 0);
    let mut met = BTreeMap::new();
    for seed in slow_test_sample::seeds("engines on random systems", 300, 6) {
        let scenario = Scenario::random(seed);
        let environment = scenario.environment.clone();
        let system = Arc::new(System::new(scenario).expect("a system"));
        let Some(truth) = explore_if_small(&system, MOST_STATES) else { continue };
        if truth.distinct < 8 {
            continue;
        }
        assert_engines_agree_on_system(&truth, &system, &format!("seed {seed}"));
        compared += 1;
        states += truth.distinct;
        for (index, (_, steps)) in truth.shown.iter().enumerate() {
            *met.entry(format!("property {index}: {}", steps.is_some())).or_insert(0) += 1;
        }
        let kind = format!("{:?}, rounds: {}", environment.network, environment.rounds);
        *met.entry(kind).or_insert(0) += 1;
        for bound in system.bounds_reached() {
            *met.entry(bound.to_owned()).or_insert(0) += 1;
        }
    }
    assert!(compared >= 15, "{compared} systems are small enough");
    if !slow_test_sample::is_everything() {
        return;
    }
    // Expects exact numbers, because the seeds are fixed. These numbers show that the test covers both
    // networks, rounds, all bounds and both verdicts on every property.
    assert_eq!((compared, states), (179, 39_153), "systems and states");
    assert_eq!(met.len(), 8 + 4 + 8, "{met:#?}");
    assert!(met.values().all(|&times| times >= 3), "{met:#?}");
}

/// Returns all reachable combinations of local states and number of restarts, whatever messages are in
/// flight. Returns `None` if the system has too many states.
fn reachable(scenario: Scenario) -> Option<HashSet<String>> {
    let system = System::new(scenario).expect("a system");
    let mut open = system.init_states();
    let mut seen: HashSet<_> = open.iter().cloned().collect();
    while let Some(state) = open.pop() {
        let mut events = Vec::new();
        system.actions(&state, &mut events);
        let next = events.into_iter().filter_map(|event| system.next_state(&state, event));
        open.extend(next.filter(|next| seen.insert(next.clone())));
        if seen.len() as u64 > MOST_STATES {
            return None;
        }
    }
    Some(seen.iter().map(|state| format!("{:?} {}", state.locals, state.aux.0)).collect())
}

#[test]
fn a_wrong_answer_of_is_obsolete_is_an_error_or_changes_no_result() {
    let (mut right, mut wrong, mut harmless) = (0, 0, 0);
    for seed in slow_test_sample::seeds("obsolete messages of random systems", 200, 4) {
        let scenario = Scenario::with_random_words(seed);
        let without = Environment { purge: false, ..scenario.environment.clone() };
        let without = Scenario { environment: without, ..scenario.clone() };
        let Some(truth) = reachable(without) else { continue };
        let found = reachable(scenario.clone()).expect("purging messages leaves fewer states");
        let system = Arc::new(System::new(scenario).expect("a system"));
        for options in exhaustive().filter(|options| options.threads < 4) {
            let options = Options { keep_going: true, ..options };
            match search_system(&system, &options, &Watch::new()) {
                Ok(report) if report.verdict == Verdict::Violated => {
                    // Expects the same reachable states with and without the removal of obsolete messages, if
                    // Quorate's engine has completed the search: it has then verified `is_obsolete`.
                    let is_sure = options.engine.is_ours() && report.complete;
                    assert!(!is_sure || found == truth, "seed {seed}, {options:?}");
                }
                Ok(report) => {
                    assert!(report.complete, "seed {seed}, {options:?}");
                    assert_eq!(found, truth, "seed {seed}, {options:?}");
                    right += 1;
                }
                Err(SearchError::Panicked { message }) => {
                    assert!(message.contains("is_obsolete"), "seed {seed}: {message}");
                    wrong += 1;
                    harmless += usize::from(found == truth);
                }
                Err(error) => panic!("seed {seed}: {error}"),
            }
        }
    }
    // Counts searches that confirm `is_obsolete` and searches that find it wrong. Some of the wrong
    // answers are harmless, because other messages have the same effect as the removed one.
    assert!(right > 0 && wrong > 0, "{right} right, {wrong} wrong");
    if slow_test_sample::is_everything() {
        assert_eq!((right, wrong, harmless), (632, 344, 80));
    }
}

/// Runs each search twice if it has a checkpoint: up to a depth, and then to its end. Half of the systems call messages
/// obsolete, often wrongly, which only the transitions of both runs and of all processes together can show.
#[test]
fn checkpoints_disks_and_processes_agree_with_the_oracle_on_random_systems() {
    let (mut compared, mut refused) = (0, 0);
    for seed in slow_test_sample::seeds("random systems at scale", 960, 24) {
        let scenario =
            if seed % 2 == 0 { Scenario::random(seed) } else { Scenario::with_random_words(seed) };
        let new = || Arc::new(System::new(scenario.clone()).expect("a system"));
        let Some(truth) = explore_if_small(&new(), MOST_STATES) else { continue };
        let (way, directory) =
            (WAYS[seed as usize / 2 % WAYS.len()], tempfile::tempdir().expect("a directory"));
        let whole = Options {
            keep_going: true,
            coverage: true,
            threads: 1 + seed as usize % 3,
            ..Options::default()
        };
        let search = |options: &Options| {
            let of_process = search_in(way, directory.path(), |scale| {
                let system = new();
                search_system_at_scale(&system, options, scale, &Watch::new())
                    .map(|(report, _)| (system, report))
            });
            of_process.into_iter().next().expect("a first process")
        };
        if way.1 != Place::Memory {
            let limits = Limits { depth: Some(truth.depth * 2 / 3), ..Limits::default() };
            drop(search(&Options { limits, ..whole.clone() }));
        }
        let (ordinary, what) = (new(), (seed, way));
        match (search_system(&ordinary, &whole, &Watch::new()), search(&whole)) {
            (Ok(expected), Ok((system, report))) if expected.complete => {
                compare(&report, &truth, &what);
                compare_coverage(&*system, &report, &what);
                assert_eq!(system.bounds_reached(), ordinary.bounds_reached(), "{what:?}");
                compared += 1;
            }
            (Ok(expected), Ok((_, report))) => {
                assert!(!report.complete && report.verdict == expected.verdict, "{what:?}")
            }
            (Err(expected), Err(ScaleError::Search(error))) => {
                assert_eq!(error, expected, "{what:?}");
                refused += 1;
            }
            (expected, found) => panic!("{what:?}: {:?}, but {:?}", expected.err(), found.err()),
        }
    }
    assert!(
        compared >= 10 && (refused >= 20 || !slow_test_sample::is_everything()),
        "{compared}, {refused}"
    );
}

/// Computes the messages in flight after an event, from those before the event and the messages that
/// the transition lists as sent, lost or obsolete.
fn in_flight_after(
    before: &SystemState<Scenario>,
    event: &Event<Scripted>,
    done: &Transition<Scenario>,
) -> Vec<Envelope<u8>> {
    let mut messages = before.network.in_flight();
    let sent = done.sent.iter().filter(|sent| sent.arrives.is_none());
    messages.extend(sent.map(|sent| sent.envelope.clone()));
    let arrived = match event {
        Event::Deliver(envelope) => Some(envelope),
        _ => None,
    };
    for gone in arrived.into_iter().chain(&done.lost).chain(&done.obsolete) {
        let place = messages.iter().position(|message| message == gone);
        messages.remove(place.expect("only what is in flight can end"));
    }
    messages.sort();
    messages
}

#[test]
fn a_transition_accounts_for_every_message_in_flight() {
    let mut met = BTreeMap::new();
    for seed in 0..300 {
        let system = System::new(Scenario::random(seed)).expect("a system");
        let mut open = system.init_states();
        let mut seen: HashSet<_> = open.iter().cloned().collect();
        while let Some(state) = open.pop().filter(|_| seen.len() < 500) {
            let mut events = Vec::new();
            system.actions(&state, &mut events);
            for event in events {
                let done = system.transition(&state, &event);
                let next = system.next_state(&state, event.clone());
                assert_eq!(done.as_ref().map(|done| &done.state), next.as_ref(), "seed {seed}");
                let (Some(done), Some(next)) = (done, next) else { continue };
                let mut in_flight = next.network.in_flight();
                in_flight.sort();
                assert_eq!(in_flight_after(&state, &event, &done), in_flight, "{seed}: {event:?}");
                if !done.lost.is_empty() {
                    *met.entry(event.kind()).or_insert(0) += 1;
                }
                if seen.insert(next.clone()) {
                    open.push(next);
                }
            }
        }
    }
    // Expects an exact list, because the seeds are fixed. The list shows that the test covers messages lost by
    // the network, by crashes, and by actors that close a connection in one of four other events.
    let losing: Vec<_> = met.keys().copied().collect();
    let expected = ["client", "crash", "deliver", "drop", "random", "restart"];
    assert_eq!(losing, expected, "{met:?}");
}

#[test]
fn unbounded_faults_agree_with_both_oracles_whatever_is_called_obsolete() {
    let seeds = slow_test_sample::seeds("unbounded faults in random systems", 6_000, 40);
    let mut compared = 0;
    for seed in seeds.clone() {
        let (mut random, case) = (Random::new(seed + 2), format!("seed {seed}"));
        let mut scenario = Scenario::with_random_words(seed);
        scenario.most_apart = random.once_in(6).then_some(1);
        scenario.noted = random.once_in(2).then_some(0);
        for entry in scenario.actors.iter_mut().flat_map(|actor| actor.0.values_mut()) {
            if random.once_in(3) {
                *entry = Entry { sends: entry.sends.clone(), ..Entry::default() };
            }
            entry.repeats = !random.once_in(4);
        }
        let system = |scenario: &Scenario| System::new(scenario.clone()).expect("a system");
        let unbounded = || system(&scenario).with_unbounded_faults().expect("an unordered network");
        let Some(all) = assert_exact(&unbounded, 1_000, &case) else { continue };
        let environment = &mut scenario.environment;
        environment.purge = false;
        environment.duplicates = random.below(4) as u8;
        if environment.crashes == 1 && environment.restarts == 1 {
            [environment.crashes, environment.restarts] = [0; 2].map(|_| random.below(4) as u8);
        }
        assert_contains(&all, &|| system(&scenario), 500, &case);
        compared += 1;
    }
    assert!(2 * compared > seeds.count(), "{compared} systems are small enough");
}

#[test]
fn a_path_leads_through_a_message_that_is_obsolete_only_until_a_silent_step() {
    let actor = |timeout: Entry| {
        let start = Entry { sets: Some(0), ..Entry::default() };
        Scripted([((Trigger::Start, 0), start), ((Trigger::Timer(0), 0), timeout)].into())
    };
    let scenario = Scenario {
        actors: vec![
            actor(Entry { sends: vec![(1, 0), (1, 1)], ..Entry::default() }),
            actor(Entry { becomes: Some(1), ..Entry::default() }),
        ],
        environment: Environment { timers: vec![("ticks", 0)], ..Environment::default() },
        obsolete: [(0, 0)].into(),
        last_phase: 2,
        ..Scenario::with_random_words(0)
    };
    let system = || System::new(scenario.clone()).expect("a system");
    let unbounded = || system().with_unbounded_faults().expect("an unordered network");
    assert_eq!(assert_exact(&unbounded, 100, "two timers").map(|all| all.len()), Some(4));
}
