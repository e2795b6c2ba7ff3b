//! Random actor models whose types leave a part out of `==` and `Hash`. A search by components must have the same
//! results as a plain exploration of whole states.
//!
//! Each letter is sent at most once, and is neither lost nor duplicated. The network therefore shows which letters
//! have arrived. The left-out parts depend only on this and on visible parts, so that equal whole states behave
//! alike, and the plain exploration is right.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::common::left_out::LeftOut;
use crate::common::{Random, actor_oracle, compare};
use checker::search::{Declared, search_actors};
use checker::{Engine, Options, Watch};
use stateright::Expectation::{Always, Sometimes};
use stateright::actor::{Actor, ActorModel, ActorModelState, Envelope, Id, Network, Out};
use testing::slow_test_sample;

/// Place of the left-out part, and the function that reads it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    /// An actor remembers which letters it has received, and a handler reads this.
    StateInHandler,
    /// An actor remembers which letters it has received, and only a property reads this.
    StateInProperty,
    /// A letter carries the phase of its sender, and a handler reads this.
    MessageInHandler,
    /// A letter carries the phase of its sender, and only the history reads this.
    MessageInHistory,
    /// The history remembers which letters have arrived, and reads this when it records a letter.
    HistoryInRecord,
    /// The history remembers which letters have arrived, and only a property reads this.
    HistoryInProperty,
}

use Kind::*;

const KINDS: [Kind; 6] = [
    StateInHandler,
    StateInProperty,
    MessageInHandler,
    MessageInHistory,
    HistoryInRecord,
    HistoryInProperty,
];

/// Phase that an actor enters if the rule about the left-out part applies, and never leaves.
const ALARM: u8 = 9;

#[derive(Clone, Debug)]
struct Route {
    from: usize,
    to: usize,
    /// Letter on whose arrival this one is sent. `None` if it is sent at the start.
    after: Option<usize>,
}

/// Rules of a random model. A single rule reads the left-out part: it concerns one letter, in one phase.
#[derive(Clone, Debug)]
struct Rules {
    kind: Kind,
    blank: LeftOut,
    routes: Vec<Route>,
    /// Next phase of an actor, by the letter that it receives and its phase.
    phases: Vec<Vec<u8>>,
    letter: usize,
    phase: u8,
    /// The rule applies if the left-out part has exactly the bits `bits` among those in `mask`.
    mask: u32,
    bits: u32,
}

impl Rules {
    fn random(random: &mut Random, kind: Kind, is_printed: bool, actors: usize) -> Rules {
        let (letters, phases) = (6 + random.below(3), 2 + random.below(3));
        let mut routes: Vec<Route> = Vec::new();
        for letter in 0..letters {
            let after = (letter > 1 && !random.once_in(3)).then(|| random.below(letter));
            let from = after.map_or(random.below(actors), |after| routes[after].to);
            routes.push(Route { from, to: random.below(actors), after });
        }
        let mut next = |phase| if random.once_in(2) { phase } else { random.below(phases) } as u8;
        let table = (0..letters).map(|_| (0..phases).map(&mut next).collect()).collect();
        let letter = letters - 1 - random.below(3);
        let is_read = |other: &usize| match kind {
            StateInHandler | StateInProperty => routes[*other].to == routes[letter].to,
            _ => true,
        };
        let read: Vec<usize> = (0..letters).filter(is_read).collect();
        let mask = match kind {
            MessageInHandler | MessageInHistory => 1,
            _ => 1 << random.pick(&read) | 1 << random.pick(&read),
        };
        let (phase, bits) = (random.below(phases) as u8, random.below(1 << letters) as u32 & mask);
        let blank = LeftOut::new(is_printed);
        Rules { kind, blank, routes, phases: table, letter, phase, mask, bits }
    }

    /// Whether the rule is of this kind, and the left-out part has the bits that it looks for.
    fn matches(&self, kind: Kind, part: LeftOut) -> bool {
        self.kind == kind && part.value & self.mask == self.bits
    }

    /// Adds a letter to a set of letters, if the rule is of one of these kinds.
    fn added(&self, kinds: [Kind; 2], letters: LeftOut, letter: usize) -> LeftOut {
        letters.with(letters.value | u32::from(kinds.contains(&self.kind)) << letter)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Desk {
    phase: u8,
    /// Letters that were sent, each with the phase that it carries.
    sent: BTreeMap<usize, u8>,
    received: LeftOut,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Letter {
    number: usize,
    phase: LeftOut,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Log {
    phase: u8,
    arrived: LeftOut,
}

struct Clerk(Rules);

impl Clerk {
    fn send(&self, id: Id, after: Option<usize>, desk: &mut Desk, out: &mut Out<Self>) {
        let carries = matches!(self.0.kind, MessageInHandler | MessageInHistory);
        let phase = if carries { desk.phase } else { 0 };
        for (number, route) in self.0.routes.iter().enumerate() {
            if route.after == after && Id::from(route.from) == id {
                desk.sent.insert(number, phase);
                out.send(
                    route.to.into(),
                    Letter { number, phase: self.0.blank.with(phase.into()) },
                );
            }
        }
    }
}

impl Actor for Clerk {
    type Msg = Letter;
    type State = Desk;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> Desk {
        let mut desk = Desk { phase: 0, sent: BTreeMap::new(), received: self.0.blank };
        self.send(id, None, &mut desk, out);
        desk
    }

    fn on_msg(&self, id: Id, desk: &mut Cow<Desk>, _: Id, letter: Letter, out: &mut Out<Self>) {
        let (rules, desk) = (&self.0, desk.to_mut());
        let is_alarm = (letter.number, desk.phase) == (rules.letter, rules.phase)
            && (rules.matches(StateInHandler, desk.received)
                || rules.matches(MessageInHandler, letter.phase));
        let next = rules.phases[letter.number].get(usize::from(desk.phase));
        desk.phase = next.copied().filter(|_| !is_alarm).unwrap_or(ALARM);
        desk.received =
            rules.added([StateInHandler, StateInProperty], desk.received, letter.number);
        self.send(id, Some(letter.number), desk, out);
    }
}

fn record(rules: &Rules, log: &Log, Envelope { msg, .. }: Envelope<&Letter>) -> Option<Log> {
    if matches!(rules.kind, StateInHandler | StateInProperty | MessageInHandler) {
        return None;
    }
    let is_alarm = (msg.number, log.phase) == (rules.letter, rules.phase)
        && (rules.matches(HistoryInRecord, log.arrived)
            || rules.matches(MessageInHistory, msg.phase));
    let next = rules.phases[msg.number].get(usize::from(log.phase));
    Some(Log {
        phase: next.copied().filter(|_| !is_alarm).unwrap_or(ALARM),
        arrived: rules.added([HistoryInRecord, HistoryInProperty], log.arrived, msg.number),
    })
}

type Office = ActorModel<Clerk, Rules, Log>;

fn has_alarm(Office { cfg: rules, .. }: &Office, state: &ActorModelState<Clerk, Log>) -> bool {
    let (desk, log) = (&state.actor_states[rules.routes[rules.letter].to], &state.history);
    [desk.phase, log.phase].contains(&ALARM)
        || desk.phase == rules.phase && rules.matches(StateInProperty, desk.received)
        || log.phase == rules.phase && rules.matches(HistoryInProperty, log.arrived)
}

fn office(seed: u64) -> Office {
    let mut random = Random::new(seed);
    let actors = 2 + random.below(2);
    // Lets `Debug` leave out the part in two of three models, because only these are difficult.
    let is_printed = (seed / 6).is_multiple_of(3);
    let rules = Rules::random(&mut random, KINDS[seed as usize % 6], is_printed, actors);
    ActorModel::new(rules.clone(), Log { phase: 0, arrived: rules.blank })
        .actors((0..actors).map(|_| Clerk(rules.clone())))
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_in(record)
        .property(Always, "no alarm", |office, state| !has_alarm(office, state))
        .property(Sometimes, "a quiet end", |office, state| {
            state.network.len() == 0 && !has_alarm(office, state)
        })
}

#[test]
#[ignore = "slow"]
fn models_whose_types_leave_out_a_part_have_the_results_of_whole_states() {
    let mut met = BTreeMap::new();
    for seed in slow_test_sample::seeds("random left-out parts", 1_200, 4) {
        let model = Arc::new(office(seed));
        let truth = actor_oracle::explore(&model, 100_000).expect("a small model").truth;
        let engine = if seed % 5 == 0 { Engine::QuorateDfs } else { Engine::Quorate };
        let (threads, exact) = (1 + usize::from(seed % 7 == 0), seed % 11 == 0);
        let options = Options { engine, threads, exact, keep_going: true, ..Options::default() };
        let watch = Watch::new();
        let report = search_actors(&model, &Declared::default(), &options, &watch);
        let report = report.unwrap_or_else(|error| panic!("seed {seed}: {error}"));
        compare(&report, &truth, &(seed, model.cfg.kind, watch.remarks()));
        let (is_violated, began_again) =
            (report.counterexample().is_some(), !watch.remarks().is_empty());
        *met.entry((model.cfg.kind, is_violated, began_again)).or_insert(0) += 1;
    }
    // Expects wrong and right models of each kind, and among the right ones some that stay with components.
    for kind in KINDS {
        for case in [(kind, true, true), (kind, false, false)] {
            assert!(met.contains_key(&case), "{case:?} is missing in {met:?}");
        }
    }
}
