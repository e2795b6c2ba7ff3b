//! The search with unbounded faults on the built-in protocols.

use checker::{Limits, Options, Verdict, Watch};
use models::protocols::*;
use registry::{
    CheckReport, Describe, Instance, Request, UNBOUNDED_FAULTS, find, system, within_bounds,
};
use testing::slow_test_sample;
use testing::unbounded_faults::{assert_contains, assert_exact};

/// Reads a scope with settings, such as `small terms=1`.
fn request(text: &str) -> Request {
    let mut words = text.split(' ');
    let first = Request { scope: words.next().map(str::to_owned), ..Request::default() };
    words
        .filter_map(|word| word.split_once('='))
        .fold(first, |all, (name, value)| all.with(name, value))
}

fn check(instance: &dyn Instance, threads: usize, states: u64) -> CheckReport {
    let limits = Limits { states: Some(states), ..Limits::default() };
    let checked = instance.check(&Options { threads, limits, ..Options::default() }, &Watch::new());
    checked.unwrap_or_else(|error| {
        panic!("{}, {:?}: {error}", instance.protocol(), Request::of(instance))
    })
}

fn compare_with_oracles<D: Describe>(description: &D, scope: &str) {
    let (case, bounded) = (format!("{} {scope}", D::NAME), request(scope));
    let unbounded =
        || system(description, &bounded.clone().with(UNBOUNDED_FAULTS, 1)).expect(&case);
    let all = assert_exact(&unbounded, 20_000_000, &case).expect(&case);
    let (mut random, mut raised) = (fastrand::Rng::with_seed(all.len() as u64), bounded.clone());
    for limit in &unbounded().unbounded_faults().expect("unbounded faults").lifted {
        let changed = raised.clone().with(limit, random.u8(1..=3));
        if system(description, &changed).is_ok() {
            raised = changed;
        }
    }
    for request in [bounded, raised] {
        assert_contains(
            &all,
            &|| system(description, &request).expect(&case),
            10 * all.len(),
            &case,
        );
    }
}

#[test]
#[ignore = "slow"]
fn tiny_scopes_agree_with_both_oracles() {
    compare_with_oracles(&raft::Raft, "small servers=2");
    compare_with_oracles(&raft::Raft, "small terms=1 commands=0");
    compare_with_oracles(&raft::Raft, "lone-disk");
    compare_with_oracles(&basic_paxos::BasicPaxos, "small acceptors=1");
    compare_with_oracles(&multi_paxos::MultiPaxos, "small servers=2");
    compare_with_oracles(&two_phase_commit::TwoPhaseCommit, "small");
    compare_with_oracles(&byzantine_generals::ByzantineGenerals, "three");
    compare_with_oracles(&redis_cluster::RedisCluster, "small");
}

/// Has the other protocols on an unordered network. The small scopes of Omni-Paxos and of gossip have rounds.
#[test]
#[ignore = "slow"]
fn small_scopes_agree_with_both_oracles() {
    compare_with_oracles(&omni_paxos::OmniPaxos, "default");
    compare_with_oracles(&totem::Totem, "small");
    compare_with_oracles(&fast_paxos::FastPaxos, "small");
    compare_with_oracles(&quorum_register::QuorumRegister, "small");
    compare_with_oracles(&gossip::Gossip, "late-answer");
    compare_with_oracles(&basic_paxos::BasicPaxos, "small");
    compare_with_oracles(&multi_paxos::MultiPaxos, "small");
    compare_with_oracles(&raft::Raft, "small");
}

#[test]
fn promises_and_ends_of_runs_are_checked_without_the_messages_in_flight() {
    let cases = [
        ("raft", "refusal-on-disk", "acknowledges-before-sync", "entries are written before they"),
        ("quorum-register", "deletion", "no-tombstone", "nothing acknowledged is lost"),
        ("quorum-register", "read-all", "early-answers-forgotten", "a read repairs all replicas"),
        ("quorum-register", "hints-and-reads", "hint-kept", "no hint stays for good"),
        ("quorum-register", "hinted-handoff", "hint-lost", "replicas converge"),
    ];
    for (protocol, scope, bug, property) in cases {
        let request = Request { bug: Some(bug.to_owned()), ..request(scope) };
        let request = request.with(UNBOUNDED_FAULTS, 1);
        let instance = find(models::PROTOCOLS, protocol).and_then(|one| one.instance(&request));
        let report = check(&*instance.expect(bug), 1, u64::MAX).report;
        let (violated, _) = report.counterexample().expect(bug);
        assert!(violated.starts_with(property), "{bug}: {violated}");
    }
}

#[test]
fn counts_and_paths_are_the_same_on_any_number_of_threads() {
    let cases = [
        ("raft", "default", None, 2_423),
        ("raft", "small", Some("vote-not-persisted"), 50),
        ("basic-paxos", "default", None, 2_025),
        ("multi-paxos", "small", None, 1_109),
    ];
    for (protocol, scope, bug, set_states) in cases {
        let request =
            Request { bug: bug.map(str::to_owned), ..request(scope) }.with(UNBOUNDED_FAULTS, 1);
        let instance = find(models::PROTOCOLS, protocol)
            .and_then(|one| one.instance(&request))
            .expect(protocol);
        let [one, three] = [1, 3].map(|threads| check(&*instance, threads, u64::MAX).report);
        assert_eq!(one.verdict, bug.map_or(Verdict::Holds, |_| Verdict::Violated));
        assert_eq!(
            (one.explored, three.explored, one.distinct),
            (set_states, set_states, 0),
            "{protocol}"
        );
        assert!(format!("{:?}", one.properties) == format!("{:?}", three.properties), "{protocol}");
    }
}

#[test]
#[ignore = "slow"]
fn no_scope_is_accused_or_grows_without_end() {
    let scopes = models::PROTOCOLS
        .iter()
        .flat_map(|one| one.scopes().into_iter().map(move |scope| (one, scope.name)));
    for (protocol, scope) in slow_test_sample::part(scopes, 12, |(one, scope)| (one.name(), *scope))
    {
        let instance = match protocol.instance(&request(scope).with(UNBOUNDED_FAULTS, 1)) {
            Ok(instance) => instance,
            Err(error) if error.to_string().contains("unbounded faults need") => continue,
            Err(error) if protocol.name() == "byzantine-generals" => {
                assert!(error.to_string().contains("read the messages in flight"), "{error}");
                continue;
            }
            Err(error) => panic!("{} {scope}: {error}", protocol.name()),
        };
        let checked = check(&*instance, 1, if protocol.name() == "totem" { 30 } else { 500 });
        let has_given_up = !checked.report.complete && checked.report.cut.is_none();
        assert!(!instance.is_wrong(&checked) && !has_given_up, "{} {scope}", protocol.name());
    }
}

#[test]
#[ignore = "slow"]
fn seeded_bugs_have_paths_that_replay_within_ordinary_bounds() {
    let main = models::PROTOCOLS.iter().filter(|one| one.adds_unbounded_faults());
    let bugs = main.flat_map(|protocol| protocol.bugs().iter().map(move |bug| (*protocol, bug)));
    for (protocol, bug) in slow_test_sample::part(bugs, 5, |(_, bug)| bug.name) {
        let request = Request { bug: Some(bug.name.to_owned()), ..Request::default() };
        if protocol.instance(&request).expect(bug.name).environment().rounds {
            continue;
        }
        let instance = protocol.instance(&request.with(UNBOUNDED_FAULTS, 1)).expect(bug.name);
        let checked = check(&*instance, 2, u64::MAX);
        let (name, path) = checked.report.counterexample().expect(bug.name);
        let plain = within_bounds(protocol, &*instance, name, path).expect(bug.name);
        assert_eq!(plain.instance.unbounded_faults(), None);
        plain
            .instance
            .replay(&plain.instance.save(name, plain.prefix_steps, &plain.path))
            .expect(bug.name);
    }
}
