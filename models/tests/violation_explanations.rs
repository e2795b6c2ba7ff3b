//! Tests that the explanation of every violation names the actors that caused it.

use std::collections::BTreeSet;

use checker::search::PropertyVerdict;
use checker::system::Kind;
use checker::{Engine, Limits, Options, Watch};
use registry::{Instance, PropertyInfo};
use testing::slow_test_sample;

use crate::common::golden_counts::{Golden, Key};
use crate::common::{check, instance};

/// Limit on the states of each search. These are enough to find all properties that a bug violates, and not
/// only the first one.
const MOST_STATES: u64 = 200_000;

/// Properties that no seeded bug violates within the limit on states. The file `violation_explanations.rs` of
/// each protocol tests the explanations for these properties, except for two that only a changed handler can violate:
/// `the members come from the log` and `a server joins the leader of all others`.
const NEVER_VIOLATED: [(&str, &[&str]); 8] = [
    (
        "raft",
        &[
            "a change concerns one server",
            "a change is written before it is noted",
            "a committed entry is on most disks",
            "a confirmed read does not wait",
            "a crash erases no promise",
            "a deposed leader forgets its reads",
            "a follower accepts a snapshot",
            "a joint consensus leaves the new members",
            "a leader commits what a majority has",
            "a leader hands over when asked",
            "a leader that a majority answers stays",
            "a leader that hands over takes no command",
            "a leader that is cut off commits nothing new",
            "a leader that is heard stays",
            "a leader that no majority answers steps down",
            "a learner stands for no election",
            "a lease ends before the promises",
            "a lease is promised after the term is written",
            "a majority confirms each read",
            "a new server learns first",
            "a promised lease is respected",
            "a read sees what was committed before",
            "a snapshot has the applied entries",
            "a snapshot is written with its entries",
            "a snapshot replaces applied entries",
            "a successor first applies changes",
            "a term is written before its entries",
            "a vote is written before it is sent",
            "an election after a pre-vote succeeds",
            "answers come from the log",
            "each committed change is noted",
            "entries are written before they are acknowledged",
            "every request is answered",
            "members have what is committed",
            "no server raises its term alone",
            "one change at a time",
            "only a chosen successor skips promises",
            "only a leader hands over",
            "only the chosen successor takes over",
            "terms never fall along a log",
            "the cluster works after faults",
            "the members come from the log",
            "what a deposed leader took is void",
            "what a majority has stored is kept",
            "what no leader has taken is not applied",
        ],
    ),
    ("multi-paxos", &["every server can take over", "validity"]),
    (
        "totem",
        &[
            "each message is delivered once on its own ring",
            "recovery ends for all members at once",
            "the highest ring number is saved",
        ],
    ),
    ("quorum-register", &["validity", "who reaches too few is not answered"]),
    ("byzantine-generals", &["loyal generals need no algorithm"]),
    ("fast-paxos", &["no vote is above the promise", "one value per classic round"]),
    (
        "zab",
        &[
            "a new epoch is later than all promises",
            "a server joins the leader of all others",
            "every server can give up a silent one",
            "every vote counts",
            "everybody goes on without further faults",
            "global primary order",
            "integrity",
            "no promise is broken",
            "the elected leader is the best of a quorum",
            "what is delivered is on a quorum",
        ],
    ),
    (
        "redis-cluster",
        &[
            "a node is in the latest epoch that it knows",
            "a replica takes only the slots of its master",
            "a replica that answers has not failed",
            "no node is forgotten",
            "only a failed node is forgiven",
            "only newer data replaces writes",
            "only replicas of failed masters stand for election",
        ],
    ),
];

/// Returns the `always` properties that an instance violates, each with the sentence that names the actors
/// involved.
fn violated(instance: &dyn Instance) -> Vec<(PropertyInfo, String)> {
    let limits = Limits { states: Some(MOST_STATES), ..Limits::default() };
    let options = Options { keep_going: true, limits, ..Options::default() };
    let checked = instance.check(&options, &Watch::new()).expect("a report");
    let properties = instance.properties();
    let found = checked.report.properties.iter().filter_map(|found| {
        let property = properties.iter().find(|property| property.name == found.name)?;
        let path = found.path.as_ref()?;
        let is_violated = found.verdict == PropertyVerdict::Violated;
        let actions = path.steps[checked.prefix_steps..].iter();
        let actions: Vec<_> = actions.map(|(event, _)| event.clone()).collect();
        let witness = instance.witness(property.name, &actions).expect("the path shows it");
        for place in &witness.places {
            assert!(place.step <= path.len(), "{witness:?}");
        }
        assert!(!witness.places.is_empty(), "{}: {witness:?}", property.name);
        is_violated.then_some((*property, witness.sentence))
    });
    found.collect()
}

#[test]
#[ignore = "slow"]
fn every_violation_names_the_responsible_actors() {
    let protocols = slow_test_sample::part(models::PROTOCOLS, 6, |protocol| protocol.name());
    let (mut unlisted, mut outdated) = (Vec::new(), Vec::new());
    for protocol in protocols {
        let name = protocol.name();
        let mut seen = BTreeSet::new();
        for bug in protocol.bugs() {
            let instance = instance(*protocol, bug.scope, Some(bug.name), &[]);
            for (property, sentence) in violated(&*instance) {
                // The default explanation says only that a state "contradicts" the property. Each property
                // needs a better one.
                assert!(!sentence.contains("contradict"), "{name}, {}: {sentence}", bug.name);
                seen.insert(property.name);
            }
        }
        let scopes = protocol.scopes().into_iter();
        let always =
            scopes.flat_map(|scope| instance(*protocol, scope.name, None, &[]).properties());
        let always = always.filter(|property| property.kind == Kind::Always);
        let rest = always.map(|property| property.name).filter(|name| !seen.contains(name));
        let known = NEVER_VIOLATED.iter().find(|(protocol, _)| *protocol == name);
        let known = known.map_or(BTreeSet::new(), |(_, names)| names.iter().copied().collect());
        let rest: BTreeSet<_> = rest.collect();
        unlisted.extend(rest.difference(&known).map(|property| (name, *property)));
        outdated.extend(known.difference(&rest).map(|property| (name, *property)));
    }
    assert!(
        unlisted.is_empty() && outdated.is_empty(),
        "test the explanations of these, and list them above: {unlisted:?}\nremove these from the list: {outdated:?}"
    );
}

#[test]
#[ignore = "slow"]
fn every_example_of_raft_totem_and_gossip_has_a_sentence_of_its_own() {
    for name in ["raft", "totem", "gossip"] {
        let protocol = registry::find(models::PROTOCOLS, name).expect("a protocol");
        let mut open = protocol.properties();
        open.retain(|property| property.kind == Kind::Sometimes);
        let (golden, mut scopes) = (Golden::read(name), protocol.scopes());
        scopes.sort_by_key(|scope| golden.distinct(&Key::scope(scope.name)));
        for scope in scopes {
            let instance = instance(protocol, scope.name, None, &[]);
            if !instance.properties().iter().any(|property| open.contains(property)) {
                continue;
            }
            let checked = check(&*instance, Engine::Quorate, 2, MOST_STATES);
            for found in &checked.report.properties {
                let Some(path) = &found.path else { continue };
                let actions = path.steps[checked.prefix_steps..].iter().map(|step| step.0.clone());
                let witness = instance.witness(found.name, &actions.collect::<Vec<_>>());
                let is_told =
                    witness.as_ref().is_some_and(|one| !one.is_default && !one.places.is_empty());
                assert!(is_told, "{name}, {}, {}: {witness:?}", scope.name, found.name);
                open.retain(|property| property.name != found.name);
            }
        }
        assert!(open.is_empty(), "{name} has no example of {open:?}");
    }
}

#[test]
fn the_entry_of_a_crashed_leader_is_overwritten_by_another_command() {
    let raft = registry::find(models::PROTOCOLS, "raft").expect("raft");
    let instance = instance(raft, "leader-crash-2", None, &[]);
    let checked = check(&*instance, Engine::Quorate, 2, MOST_STATES);
    let lost = checked.report.property("the entry is overwritten").expect("the property");
    let steps = &lost.path.as_ref().expect("an example").steps[checked.prefix_steps..];
    let actions: Vec<_> = steps.iter().map(|(event, _)| event.clone()).collect();
    let sentence = instance.witness(lost.name, &actions).expect("a sentence").sentence;
    assert!(sentence.contains("committed b@2") && sentence.ends_with("stored a@1"), "{sentence}");
}

/// Tests an example that the search finds although a state within the script is another example. The sentence has to
/// name the actor of the path that is shown.
#[test]
fn an_example_is_explained_by_a_step_after_the_script() {
    let raft = models::PROTOCOLS.iter().find(|protocol| protocol.name() == "raft").expect("raft");
    let instance = instance(*raft, "first-come", None, &[]);
    let checked = instance.check(&Options::default(), &Watch::new()).expect("a report");
    let elected = checked.report.property("a leader is elected").expect("the property");
    let path = elected.path.as_ref().expect("an example");
    assert!(checked.prefix_steps > 0 && path.len() > checked.prefix_steps);
    let actions = path.steps[checked.prefix_steps..].iter().map(|(event, _)| event.clone());
    let witness = instance.witness(elected.name, &actions.collect::<Vec<_>>()).expect("a leader");
    let [leader] = &*witness.places else { panic!("{witness:?}") };
    let (event, _) = path.steps.last().expect("a step");
    assert_eq!((leader.step, leader.actor.as_ref()), (path.len(), Some(&event.actor)));
}
