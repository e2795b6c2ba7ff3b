//! Tests that every property returns an answer for every state, even for those that only a seeded bug can
//! produce. A panic would end the search before the bug is found.

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use checker::system::{Cause, Local, Network, Protocol, Running, Spent, Step, SystemState};

use super::*;
use crate::protocols::raft::bugs::{BUGS, SeededBug};
use crate::protocols::raft::extensions::sessions::operation;
use crate::protocols::raft::ghost_history::{
    self, Commit, Contacts, CutOff, Deposed, Fates, History, Leadership, Misstep, NotableEvent,
    Stored,
};
use crate::protocols::raft::state::{
    Configuration, Contact, Disk, FIRST_READ, Link, PartStates, Reads, Snapshot,
};
use crate::protocols::raft::{Bounds, Cluster, Effect, Fate};
use crate::protocols::shared::Optional;
use registry::register_histories;

/// A generator of pseudo-random numbers (SplitMix64). The seed alone reproduces a failing case.
pub struct Random(pub u64);

impl Random {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// Returns a number from 0 to `limit - 1`.
    pub fn below(&mut self, limit: u8) -> u8 {
        (self.next() % u64::from(limit)) as u8
    }

    fn coin(&mut self) -> bool {
        self.below(2) == 0
    }

    fn list<T>(&mut self, most: u8, mut item: impl FnMut(&mut Random) -> T) -> Vec<T> {
        (0..self.below(most + 1)).map(|_| item(self)).collect()
    }

    fn name(&mut self) -> Name {
        Name(self.below(3))
    }

    fn entry(&mut self) -> Entry {
        let (term, voters) = (self.below(4), Servers::only(self.name()));
        match self.below(6) {
            0 => Entry::members(term, self.configuration(voters)),
            _ => Entry::command(term, self.below(3)),
        }
    }

    fn configuration(&mut self, voters: Servers) -> Configuration {
        let some = |random: &mut Random| match random.coin() {
            true => Servers::only(random.name()),
            false => Servers::default(),
        };
        Configuration { voters, outgoing: some(self), learners: some(self) }
    }

    fn log(&mut self) -> Vec<Entry> {
        self.list(4, Random::entry)
    }

    /// Creates a random state of a server. The variables are independent of each other, and may contradict
    /// each other.
    fn state(&mut self) -> State {
        let role = match self.below(4) {
            0 => Role::Follower,
            1 => Role::Candidate {
                votes: self
                    .list(3, Random::name)
                    .into_iter()
                    .fold(Servers::default(), Servers::with),
            },
            2 => Role::PreCandidate { votes: Servers::only(self.name()) },
            _ => Role::Leader {
                next_index: self.list(3, |random| random.below(7)),
                match_index: self.list(3, |random| random.below(7)),
            },
        };
        State {
            persistent: Persistent {
                current_term: self.below(4),
                voted_for: self.coin().then(|| self.name()),
                log: self.log(),
                snapshot: Optional::when(self.coin(), || Snapshot {
                    index: self.below(7),
                    term: self.below(4),
                    forgotten: self.below(7),
                }),
                configured: Optional::when(self.coin(), || self.below(7)),
                clock: Optional::default(),
            },
            commit_index: self.below(7),
            last_applied: self.below(7),
            role,
            parts: Optional::when(self.coin(), || self.parts()),
        }
    }

    fn parts(&mut self) -> PartStates {
        let written = Persistent { log: self.log(), ..Persistent::default() };
        PartStates {
            disk: self.coin().then(|| Disk { written, held: Vec::new() }),
            link: self.coin().then(|| Link { is_cut: self.coin(), waiting: Vec::new() }),
            clock: None,
            reads: Reads::default(),
            contact: Optional::when(self.coin(), || Contact {
                hears_leader: self.coin(),
                answered: Servers::default(),
                transferee: self.coin().then(|| self.name()),
            }),
        }
    }

    /// Creates a history of clients in which some requests were called, and some of these were answered
    /// with random values.
    fn clients(&mut self) -> register_histories::History<u8> {
        let mut history = register_histories::History::default();
        for request in [1, 2, FIRST_READ, FIRST_READ + 1] {
            if self.coin() {
                history.call(request, operation(request));
                if self.coin() {
                    history.returns(request, Some(self.below(3)).filter(|value| *value > 0));
                }
            }
        }
        history
    }

    /// Creates a random history, which need not belong to any run. Its lists are sorted and distinct,
    /// because properties rely on that.
    fn history(&mut self) -> History {
        fn set<T: Ord>(mut items: Vec<T>) -> Vec<T> {
            items.sort_unstable();
            items.dedup();
            items
        }
        History {
            leaders: set(self.list(4, |random| Leadership {
                term: random.below(4),
                server: random.name(),
                log: random.log(),
            })),
            committed: set(self.list(4, |random| Commit {
                // Indices of entries begin at 1.
                index: 1 + random.below(6),
                entry: random.entry(),
                term: random.below(4),
            })),
            applied: set(self.list(4, |random| (random.below(7), random.entry()))),
            leader_rewrote: self.coin(),
            commit_index_went_back: self.coin(),
            term_went_back: self.coin(),
            notable_event: [
                None,
                Some(NotableEvent::SuffixOverwritten),
                Some(NotableEvent::CrashedLeaderFollows),
                Some(NotableEvent::LonelyLeaderStepsDown),
                Some(NotableEvent::RemovedLeaderStepsDown),
                Some(NotableEvent::HandedOver),
                Some(NotableEvent::SnapshotInstalled),
            ][usize::from(self.below(7))],
            misstep: Optional::when(self.coin(), || {
                [
                    Misstep::TookCommandWhileHandingOver,
                    Misstep::ToldWrongSuccessor,
                    Misstep::RaisedTermAlone,
                    Misstep::SteppedDownNeedlessly,
                    Misstep::StayedWithoutMajority,
                    Misstep::SentWrongSnapshot,
                    Misstep::ClaimedTransfer,
                    Misstep::TookOverTooEarly,
                    Misstep::AnsweredWrongly,
                    Misstep::ConfirmedTooEarly,
                    Misstep::BrokePromise,
                    Misstep::ReadTooEarly,
                    Misstep::RefusedSnapshot,
                ][usize::from(self.below(13))]
            }),
            answers: Optional::default(),
            resigned: Optional::when(true, || Servers::up_to(self.below(4))),
            parts: Optional::when(true, || ghost_history::PartsHistory {
                fates: Fates {
                    taken: set(self.list(2, |random| random.below(3))),
                    stored: set(self.list(2, |random| Stored {
                        index: 1 + random.below(6),
                        entry: random.entry(),
                        by_majority: random.coin(),
                        by: Servers::default(),
                    })),
                },
                contacts: Optional::when(true, || Contacts {
                    heard: self.list(3, |random| random.below(4)),
                    left: Servers::default(),
                    deposed: [Deposed::No, Deposed::ByMember, Deposed::ByRemoved]
                        [usize::from(self.below(3))],
                }),
                clients: self.clients(),
                cut_off: CutOff {
                    servers: Servers::default(),
                    taken: self.list(2, |random| (random.below(7), random.entry())),
                    latest: self.list(2, |random| (random.below(7), random.entry())),
                    committed: self.coin(),
                    revived: self.coin(),
                },
            }),
        }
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

fn cluster(bug: Option<SeededBug>) -> Cluster {
    Cluster::new(Bounds { commands: 2, ..Bounds::default() }, bug)
}

/// Properties that random states do not test: the first one runs the handlers of the servers, which rely on states
/// that handlers have produced, the second one fails only in a mutant, and the others need messages in flight.
const NOT_TESTED: [&str; 4] = [
    "the cluster works after faults",
    "the members come from the log",
    "a vote is written before it is sent",
    "entries are written before they are acknowledged",
];

/// Returns clusters that together have every property of Raft.
fn clusters() -> Vec<Cluster> {
    let base = Bounds { commands: 2, ..Bounds::default() };
    let parts = [
        base.clone(),
        Bounds { fate: Fate::Open, ..base.clone() },
        Bounds { cuts: 1, reads: 1, sessions: 1, ..base.clone() },
        Bounds { resends: 1, ..base.clone() },
        Bounds {
            servers: 4,
            changes: 2,
            learners: 1,
            snapshots: 1,
            prevote: 1,
            rounds: 1,
            ..base.clone()
        },
        Bounds { changes: 1, goal: 3, members: 2, checks: 1, transfers: 1, ..base.clone() },
        Bounds { changes: 1, effect: Effect::Applied, ..base.clone() },
        Bounds { progress: 1, disk: 1, snapshots: 1, ..base.clone() },
        Bounds { prevote: 1, loyalty: 1, rounds: 1, ..base },
    ];
    // Without this bug, no state violates the property "each command is applied once", and the test needs
    // states that do.
    let bug = Some(SeededBug::NoDeduplication);
    parts.into_iter().map(|bounds| Cluster::new(bounds, bug)).collect()
}

#[test]
fn every_property_can_be_evaluated_in_random_states() {
    let mut not_tested = BTreeSet::new();
    for cluster in clusters() {
        let mut properties = cluster.properties();
        let left_out = properties.extract_if(.., |property| NOT_TESTED.contains(&property.name));
        not_tested.extend(left_out.map(|property| property.name));
        let mut answers = vec![[0_u32; 2]; properties.len()];
        for seed in 0..20_000 {
            let state = Random(seed).system_state(3);
            for (property, answers) in properties.iter().zip(&mut answers) {
                answers[usize::from(property.is_satisfied(&cluster, &state))] += 1;
            }
        }
        // Each property must be true in some of these states, and false in others. Otherwise these states
        // hardly test it.
        for (property, [no, yes]) in properties.iter().zip(answers) {
            assert!(no > 0 && yes > 0, "{}: {no} times false, {yes} times true", property.name);
        }
    }
    assert_eq!(not_tested, BTreeSet::from(NOT_TESTED));
}

#[test]
fn recording_random_steps_keeps_the_lists_of_the_history_sorted() {
    for seed in 0..20_000 {
        let mut random = Random(seed);
        let history = random.history();
        let (before, after) = (random.state(), random.state());
        let message = append(random.below(4), (random.below(4), random.below(4)), "1", 1);
        let causes = [
            Cause::Start,
            Cause::Restart,
            Cause::Timeout(&Timer::Election),
            Cause::Message { from: Id::from(1), message: &message },
        ];
        let step = Step {
            actor: Id::from(usize::from(random.name().0)),
            cause: causes[usize::from(random.below(4))],
            before: random.coin().then_some(&before),
            after: random.coin().then_some(&after),
            sent: &[],
        };
        let cluster = cluster(None);
        let mut recorded = Cow::Borrowed(&history);
        cluster.begin_event(&mut recorded);
        cluster.record(&mut recorded, &step);
        // Properties rely on sorted lists, and on indices that begin at 1.
        assert!(recorded.leaders.is_sorted() && recorded.applied.is_sorted(), "seed {seed}");
        assert!(recorded.committed.iter().all(|commit| commit.index > 0), "seed {seed}");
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

/// A hasher that keeps all the bytes that it receives.
#[derive(Default)]
struct Written(Vec<u8>);

impl Hasher for Written {
    fn finish(&self) -> u64 {
        0
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0.extend(bytes);
    }
}

/// Checks that the hashed bytes of an entry are never the beginning of those of another entry. Otherwise, two
/// different logs could have the same fingerprint.
#[test]
fn the_hashed_bytes_of_an_entry_are_no_prefix_of_another_entry() {
    let written = |entry: Entry| {
        let mut written = Written::default();
        entry.hash(&mut written);
        written.0
    };
    let members = Configuration { voters: Servers::only(S1), ..Configuration::default() };
    let entries = [Entry::blank(1), Entry::command(1, 1), Entry::members(1, members)];
    let texts = entries.map(written);
    for (index, one) in texts.iter().enumerate() {
        let others = texts.iter().enumerate().filter(|(other, _)| *other != index);
        assert!(others.into_iter().all(|(_, other)| !other.starts_with(one)), "{texts:?}");
    }
}
