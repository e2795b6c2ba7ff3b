//! Tests that every property has a result for every state, even for states that only a seeded bug
//! can produce. A property that panicked there would stop the search before it finds the bug.

use std::sync::Arc;

use checker::system::{
    Cause, Envelope, Local, Network, Protocol, Running, Spent, Step, SystemState,
};

use super::*;
use crate::protocols::multi_paxos::bugs::{BUGS, SeededBug};
use crate::protocols::multi_paxos::ghost_history::{History, Proposal};
use crate::protocols::multi_paxos::state::operation;
use crate::protocols::multi_paxos::{Bounds, Cluster};
use registry::register_histories;

/// Generator of random numbers (SplitMix64), which begins with a seed. The seed is enough to repeat
/// a failing case.
pub(super) struct Random(pub u64);

impl Random {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// Returns a random number below `limit`.
    pub(super) fn below(&mut self, limit: u8) -> u8 {
        (self.next() % u64::from(limit)) as u8
    }

    pub(super) fn coin(&mut self) -> bool {
        self.below(2) == 0
    }

    fn list<T>(&mut self, most: u8, mut item: impl FnMut(&mut Random) -> T) -> Vec<T> {
        (0..self.below(most + 1)).map(|_| item(self)).collect()
    }

    fn instance(&mut self) -> Instance {
        1 + self.below(3)
    }

    fn value(&mut self) -> Value {
        if self.below(4) == 0 { Value::NoOp } else { Value::Command(1 + self.below(3)) }
    }

    fn vote(&mut self) -> Vote {
        Vote { ballot: self.below(4), value: self.value() }
    }

    fn servers(&mut self) -> Servers {
        let names = self.list(3, |random| Name(random.below(3)));
        names.into_iter().fold(Servers::default(), Servers::with)
    }

    fn answer(&mut self) -> Answer {
        if self.coin() { Answer::Written } else { Answer::Value(self.below(4)) }
    }

    fn by_instance<T>(&mut self, item: impl Fn(&mut Random) -> T) -> BTreeMap<Instance, T> {
        self.list(3, |random| (random.instance(), item(random))).into_iter().collect()
    }

    /// Returns a random state of a server. Its variables are independent of each other, so the
    /// state may be unreachable.
    fn state(&mut self) -> State {
        let role = match self.below(3) {
            0 => Role::Idle,
            1 => Role::Preparing {
                promises: self.servers(),
                reported: self.by_instance(Random::vote),
            },
            _ => Role::Leading {
                next: self.instance(),
                accepted_by: self.by_instance(Random::servers),
            },
        };
        State {
            elector: Default::default(),
            persistent: Persistent {
                promised: self.below(4),
                accepted: self.by_instance(Random::vote),
                chosen: self.by_instance(Random::value),
            },
            role,
            machine: Machine {
                applied: self.list(3, |random| (random.instance(), random.value())),
                executed: self.list(3, |random| (1 + random.below(3), random.answer())),
            },
        }
    }

    fn proposal(&mut self) -> Proposal {
        Proposal {
            instance: self.instance(),
            ballot: self.below(4),
            value: self.value(),
            is_chosen: self.coin(),
            accepted_by: self.servers(),
        }
    }

    /// Returns a random history, which may be impossible in a run. Its proposals are sorted and
    /// without duplicates, as in every history.
    fn history(&mut self) -> History {
        let mut proposals = self.list(4, Random::proposal);
        proposals.sort_unstable();
        proposals.dedup_by_key(|proposal| (proposal.instance, proposal.ballot, proposal.value));
        let mut clients = register_histories::History::default();
        for _ in 0..self.below(7) {
            let command = self.below(4);
            match clients.has_called(command) {
                false => clients.call(command, operation(command)),
                true => clients.returns(command, self.coin().then(|| self.below(4))),
            }
        }
        History { proposals, clients }
    }

    fn system_state(&mut self, servers: u8) -> SystemState<Cluster> {
        let mut local = |_| {
            let running = self.coin().then(|| Running {
                state: self.state(),
                timers: Vec::new(),
                choices: Vec::new(),
            });
            let storage = self.coin().then(|| self.state().persistent);
            Arc::new(Local { running, storage })
        };
        SystemState {
            locals: (0..servers).map(&mut local).collect(),
            network: Network::Unordered(Vec::new()),
            aux: Arc::new(self.history()),
            spent: Spent::default(),
        }
    }
}

/// Returns a cluster with bounds that make every property possible.
fn cluster(bug: Option<SeededBug>) -> Cluster {
    Cluster { bounds: Bounds::default(), bug }
}

#[test]
fn every_property_can_be_evaluated_in_random_states() {
    let cluster = cluster(None);
    let properties = cluster.properties();
    let mut answers = vec![[0_u32; 2]; properties.len()];
    for seed in 0..20_000 {
        let state = Random(seed).system_state(3);
        for (property, answers) in properties.iter().zip(&mut answers) {
            answers[usize::from(property.is_satisfied(&cluster, &state))] += 1;
        }
    }
    // Checks that the random states are varied enough: each property must hold in some of them, and
    // fail in others.
    for (property, [no, yes]) in properties.iter().zip(answers) {
        assert!(no > 0 && yes > 0, "{}: {no} times false, {yes} times true", property.name);
    }
}

#[test]
fn recording_random_steps_keeps_the_lists_of_the_history_sorted() {
    for seed in 0..20_000 {
        let mut random = Random(seed);
        let history = random.history();
        let (before, after) = (random.state(), random.state());
        let Vote { ballot, value } = random.vote();
        let instance = random.instance();
        let messages = [
            Message::Accept { ballot, instance, value },
            request(random.below(5)),
            accepted(ballot, instance),
            Message::Reply { command: random.below(5), answer: random.answer() },
        ];
        let message = &messages[usize::from(random.below(4))];
        let causes = [
            Cause::Start,
            Cause::Restart,
            Cause::Timeout(&Timer::Takeover),
            Cause::Message { from: Id::from(1), message },
        ];
        let sent = random.list(2, |random| Envelope {
            from: Id::from(0),
            to: Id::from(1),
            message: messages[usize::from(random.below(4))].clone(),
        });
        let step = Step {
            actor: Id::from(usize::from(random.below(3))),
            cause: causes[usize::from(random.below(4))],
            before: random.coin().then_some(&before),
            after: random.coin().then_some(&after),
            sent: &sent,
        };
        let mut recorded = Cow::Borrowed(&history);
        cluster(None).record(&mut recorded, &step);
        // Checks that the list stays sorted and without duplicates, because the properties rely on
        // it.
        let keys: Vec<_> =
            recorded.proposals.iter().map(|p| (p.instance, p.ballot, p.value)).collect();
        assert!(keys.is_sorted_by(|one, other| one < other), "seed {seed}");
    }
}

#[test]
fn every_listed_bug_has_its_own_variant_of_seeded_bug() {
    let bugs: Vec<_> = BUGS.iter().map(|bug| SeededBug::named(bug.name)).collect();
    for (index, bug) in bugs.iter().enumerate() {
        assert!(bug.is_some(), "{}", BUGS[index].name);
        assert!(!bugs[..index].contains(bug), "{}", BUGS[index].name);
        assert!(cluster(*bug).actors().iter().all(|server| server.bug == *bug));
    }
}
