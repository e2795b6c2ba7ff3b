//! Searches the protocols with random bounds, in all scopes and with combinations of optional parts. Correct protocols
//! must never be called violated, whatever bounds a user sets. The searches also verify that messages that a protocol
//! calls obsolete have no effect, and that no seeded bug ends a search with an error.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use checker::search::liveness::{LivenessQuestion, MAX_DISTANCE, Outlook, Starts, Undecided};
use checker::system::Kind;
use checker::{Limits, Options, Watch};
use registry::{BoundSetting, Instance, Network, Request, find};
use testing::slow_test_sample;

use crate::common::protocol_contract::assert_none;
use crate::common::{LARGE, Protocol, search_with_patience};

/// Limit on the time of a search. Some properties run a cluster to its end in each state, and would use up the time for
/// all other bounds.
const MOST_TIME: Duration = Duration::from_secs(20);

/// Largest number of states of a search after which liveness is judged, too.
const MOST_FOR_LIVENESS: u64 = 3_000;

/// Judges liveness with all links. Returns a panic of the protocol, or a loop that only its renumbering has caused.
fn mistake_in_liveness(
    instance: &dyn Instance,
    options: &Options,
    watch: &Watch,
) -> Option<String> {
    let question =
        LivenessQuestion { starts: Starts::Any, ..Network::parse("full", instance).ok()?.question };
    match instance.judge_liveness((&[question], MAX_DISTANCE), options, watch) {
        Ok(verdicts) => {
            let mut goals = verdicts.into_iter().flatten();
            let wrong =
                goals.find(|goal| goal.outlook == Outlook::Undecided(Undecided::Unconfirmed))?;
            Some(format!(
                "with --network full --from any, `{}` is {:?}",
                wrong.goal.name, wrong.outlook
            ))
        }
        Err(error) => Some(format!("with --network full --from any: {error}")),
    }
}

/// A search with changed bounds.
#[derive(Clone)]
struct Trial {
    protocol: Protocol,
    scope: &'static str,
    /// Changed bounds with their values, as in `--set`.
    set: Vec<(&'static str, String)>,
    /// A seeded bug. With one, the search goes on after violations.
    bug: Option<&'static str>,
    /// Limit on the distinct states of the search.
    states: u64,
}

impl fmt::Display for Trial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "quorate check {} --scope {}", self.protocol.name(), self.scope)?;
        self.bug.iter().try_for_each(|bug| write!(f, " --bug {bug} --keep-going"))?;
        self.set.iter().try_for_each(|(name, value)| write!(f, " --set {name}={value}"))
    }
}

impl Trial {
    /// Selects a scope, adds some of the bounds by which other scopes differ from it, and changes up to three more.
    /// Optional parts of a protocol, which are on in different scopes, are then tried together.
    fn random(protocol: Protocol, seed: u64) -> Trial {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut scopes = protocol.scopes();
        scopes.retain(|scope| !scope.name.starts_with(LARGE));
        let scope = &scopes[random.usize(..scopes.len())];
        let mut set = Vec::new();
        for _ in 0..random.usize(..3) {
            let other = &scopes[random.usize(..scopes.len())];
            let both = other.bounds.iter().zip(&scope.bounds);
            let differing = both.filter(|((_, other), (_, own))| other.number != own.number);
            set.extend(differing.map(|((name, value), _)| (*name, value.to_string())));
        }
        set.retain(|_| random.u8(..10) < 7);
        for _ in 0..random.usize(..4) {
            let bound = &protocol.bounds()[random.usize(..protocol.bounds().len())];
            let most =
                if bound.values.is_empty() { bound.max.min(bound.min + 3) } else { bound.max };
            let number = random.u8(bound.min..=most);
            let value = BoundSetting { number, name: bound.name_of(number) };
            set.push((bound.name, value.to_string()));
        }
        set.sort_by_key(|(name, _)| *name);
        set.dedup_by_key(|(name, _)| *name);
        let states = [3_000, 30_000, 30_000, 200_000][random.usize(..4)];
        Trial { protocol, scope: scope.name, set, bug: None, states }
    }

    /// Adds a seeded bug, which then meets parts of the protocol that its own scope lacks.
    fn with_bug(self, seed: u64) -> Trial {
        let bugs = self.protocol.bugs();
        let bug = bugs.get(seed as usize % bugs.len().max(1)).map(|bug| bug.name);
        Trial { bug, states: self.states.min(30_000), ..self }
    }

    fn instance(&self) -> Option<Arc<dyn Instance>> {
        let set = self.set.iter().map(|(name, value)| ((*name).to_owned(), value.clone()));
        let (scope, bug) = (Some(self.scope.to_owned()), self.bug.map(str::to_owned));
        let request = Request { scope, set: set.collect(), bug };
        self.protocol.instance(&request).ok().map(Arc::from)
    }

    /// Returns what is wrong with the result of the search: an error, or a violated `always` property. Returns `None` if
    /// the protocol rejects the bounds, or names a violation that they lead to. Such bounds select wrong rules, and two
    /// wrong rules can violate more than the named property.
    fn mistake(&self) -> Option<String> {
        let trial = self.clone();
        let judged = search_with_patience::run(move |watch| {
            let instance = trial.instance()?;
            let (states, time) = (Some(trial.states), Some(MOST_TIME));
            let limits = Limits { states, time, ..Limits::default() };
            let keep_going = trial.bug.is_some();
            let options = Options { limits, threads: 1, keep_going, ..Options::default() };
            let checked = match instance.check(&options, watch) {
                Ok(checked) => checked,
                Err(error) => return Some(error.to_string()),
            };
            let properties = instance.properties().into_iter();
            let mut always = properties.filter(|p| p.kind == Kind::Always).map(|p| p.name);
            let violated = instance.judge(&checked).violated;
            let is_correct = trial.bug.is_none() && instance.known_violation().is_none();
            if let Some(name) = always.find(|name| is_correct && violated.contains(name)) {
                return Some(format!("`{name}` is violated"));
            }
            let is_small = checked.report.complete && checked.report.distinct <= MOST_FOR_LIVENESS;
            (is_correct && is_small).then(|| mistake_in_liveness(&*instance, &options, watch))?
        });
        judged.unwrap_or_else(|error| Some(error.to_owned()))
    }

    /// Leaves out each changed bound that the mistake does not need.
    fn shortened(mut self) -> Trial {
        for index in (0..self.set.len()).rev() {
            let mut shorter = self.clone();
            shorter.set.remove(index);
            if shorter.mistake().is_some() {
                self = shorter;
            }
        }
        self
    }

    /// Returns the shortest command that shows the mistake, and the mistake. `None` if there is no mistake.
    fn report(self) -> Option<String> {
        self.mistake()?;
        let short = self.shortened();
        Some(format!("{short}\n    {}", short.mistake().unwrap_or_default()))
    }
}

/// Number of random searches of each protocol. `.ci/run` runs one in [`SHARE`] of them, and `.ci/thorough` all.
const SEARCHES: u64 = 200;
const SHARE: u64 = 50;

#[test]
#[ignore = "slow"]
fn correct_protocols_are_never_violated_with_random_bounds() {
    let seeds = slow_test_sample::seeds("random bounds", SEARCHES, SHARE);
    let trials = models::PROTOCOLS
        .iter()
        .flat_map(|protocol| seeds.clone().map(|seed| Trial::random(*protocol, seed)));
    assert_none(&trials.filter_map(Trial::report).collect::<Vec<_>>());
}

#[test]
#[ignore = "slow"]
fn seeded_bugs_cause_no_errors_with_random_bounds() {
    let seeds = slow_test_sample::seeds("random bounds with bugs", SEARCHES, 2 * SHARE);
    let trials = models::PROTOCOLS.iter().flat_map(|protocol| {
        seeds.clone().map(|seed| Trial::random(*protocol, SEARCHES + seed).with_bug(seed))
    });
    // A leader sends a snapshot of entries that its log has lost.
    let lost_log = Trial {
        protocol: find(models::PROTOCOLS, "raft").expect("the protocol"),
        scope: "snapshots",
        set: vec![("crashes", "1".to_owned()), ("restarts", "1".to_owned())],
        bug: Some("log-not-persisted"),
        states: 10_000,
    };
    assert_none(&trials.chain([lost_log]).filter_map(Trial::report).collect::<Vec<_>>());
}

/// Bounds for which a correct protocol was once called violated.
const REGRESSIONS: [(&str, &str); 7] = [
    ("multi-paxos", "servers=4 duplicates=1"),
    ("raft", "rejections=1"),
    // In this case, a link is cut, restored, and cut again.
    ("raft", "servers=4 cuts=2 together=2 terms=1 crashes=0 restarts=0"),
    // In this case, a cluster has a single voter, which elects itself and then crashes.
    ("raft", "servers=2 crashes=2 rounds=1 disk=1 changes=2 blank=1"),
    // In this case, a committed change removes members. The servers that have already confirmed a read are then
    // a majority.
    (
        "raft",
        "terms=1 crashes=0 restarts=0 reads=1 reading=read-index changes=2 members=2 learners=1",
    ),
    ("zab", "servers=2 election=votes-by-server logs=leader-only"),
    // In this case, a digest waits for a crashed site, which then needs no rumour.
    (
        "gossip",
        "sites=3 spreading=both direction=push-pull comparing=digests answer=feedback k=1 writes=1 \
         deletes=0 contacts=1 crashes=1 restarts=0 audit=1",
    ),
];

#[test]
#[ignore = "slow"]
fn correct_protocols_are_not_violated_with_bounds_that_were_once_wrong() {
    let wrong = REGRESSIONS.iter().filter_map(|(name, set)| {
        let protocol = models::PROTOCOLS.iter().find(|protocol| protocol.name() == *name)?;
        let set = set.split(' ').filter_map(|bound| bound.split_once('='));
        let set = set.map(|(name, value)| (name, value.to_owned())).collect();
        Trial { protocol: *protocol, scope: "small", set, bug: None, states: 300_000 }.report()
    });
    assert_none(&wrong.collect::<Vec<_>>());
}

/// Runs as many random searches as possible in a given time. The environment variables `QUORATE_SECONDS`,
/// `QUORATE_SEED` and `QUORATE_ONLY` choose the duration, the first seed and the protocol.
#[test]
#[ignore = "runs for as long as `QUORATE_SECONDS` says"]
fn long_search_with_random_bounds() {
    let variable = |name| std::env::var(name).ok();
    let number = |name| variable(name).map(|text| text.parse::<u64>().expect(name));
    let seconds = number("QUORATE_SECONDS").unwrap_or(60);
    let only = variable("QUORATE_ONLY").filter(|name| !name.is_empty());
    let mut protocols = models::PROTOCOLS.to_vec();
    protocols.retain(|protocol| only.as_ref().is_none_or(|name| name == protocol.name()));
    assert!(!protocols.is_empty(), "there is no protocol {only:?}");
    let end = Instant::now() + Duration::from_secs(seconds);
    let first = number("QUORATE_SEED").unwrap_or(1_000_000);
    let mut found = BTreeSet::new();
    for seed in first.. {
        for protocol in &protocols {
            if Instant::now() >= end {
                eprintln!("last seed: {seed}");
                assert!(found.is_empty(), "{} mistakes, printed above", found.len());
                return;
            }
            let trial = Trial::random(*protocol, seed);
            // Shows a mistake only once in each scope, although many combinations of bounds lead to it.
            let Some(mistake) = trial.mistake() else { continue };
            let beginning = mistake.chars().take(60).collect::<String>();
            if found.insert((protocol.name(), trial.scope, beginning)) {
                eprintln!("{}", trial.report().unwrap_or(mistake));
            }
        }
    }
}
