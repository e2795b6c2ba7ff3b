//! Checks that the model of Raft refines Ongaro's raft.tla, extended by the three actions of `differences.rs`.
//!
//! A handler of the model does at once what takes raft.tla several steps. For each transition, `mapping.rs` translates
//! both states, `reaction.rs` finds the steps between them, and `check.rs` executes these in `specification.rs`.

mod check;
mod differences;
mod mapping;
mod reaction;
mod specification;

use std::collections::BTreeSet;

use checker::system::System;
use models::protocols::raft::{Cluster, Raft};
use registry::{Describe, Request};
use stateright::Model;

use check::Check;
use differences::DIFFERENCES;
use specification::{RULES, Rule, State};

/// A scope of the model, and the bounds to change in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Scope(&'static str, &'static str);

const TWO_SERVERS: Scope = Scope("small", "servers=2 commands=2");
const FOUR_SERVERS: Scope = Scope("small", "servers=4 commands=0 elections=2 crashes=0 restarts=0");
/// Begins with three different logs, and two servers that believe that they lead.
const CONFLICTING_LOGS: Scope = Scope("empty-heartbeat", "losses=1 duplicates=1");

const SCOPES: [Scope; 8] = [
    TWO_SERVERS,
    FOUR_SERVERS,
    CONFLICTING_LOGS,
    Scope("first-come", ""),
    Scope("lost-entries", ""),
    Scope("small", "servers=1"),
    Scope("small", "servers=2 rejections=1"),
    Scope("small", "servers=2 blank=1 batch=1 crashes=0 restarts=0"),
];

/// The seeded bugs that take a step which raft.tla forbids.
const REFUSED_BUGS: [(&str, Scope); 16] = [
    ("quorum-too-small", TWO_SERVERS),
    ("votes-twice", TWO_SERVERS),
    ("vote-not-persisted", TWO_SERVERS),
    ("term-not-persisted", TWO_SERVERS),
    ("stale-votes-counted", TWO_SERVERS),
    ("votes-kept-across-terms", FOUR_SERVERS),
    ("no-up-to-date-check", TWO_SERVERS),
    ("log-not-persisted", TWO_SERVERS),
    ("truncates-always", TWO_SERVERS),
    ("leader-overwrites", TWO_SERVERS),
    ("no-consistency-check", TWO_SERVERS),
    ("commits-earlier-term", TWO_SERVERS),
    ("stale-match-index", TWO_SERVERS),
    ("commits-unverified", CONFLICTING_LOGS),
    ("adopts-any-term", TWO_SERVERS),
    ("blank-disk", TWO_SERVERS),
];

/// raft.tla does the same as this seeded bug.
const SPECIFIED_BUG: &str = "commit-index-goes-back";

/// The other seeded bugs, by what raft.tla lacks to refuse them.
const BUGS_OUT_OF_REACH: [(&str, &[&str]); 8] = [
    ("slow disks", &["acknowledges-before-sync", "counts-itself-before-sync"]),
    (
        "membership changes",
        &["direct-change", "campaigns-before-applying", "changes-before-own-entry"],
    ),
    (
        "snapshots",
        &["snapshot-drops-suffix", "snapshot-term-forgotten", "snapshot-without-sessions"],
    ),
    ("pipelining", &["match-index-from-sent"]),
    ("sessions", &["no-deduplication"]),
    ("reads", &["local-reads", "reads-before-own-entry", "read-context-reused"]),
    (
        "leases",
        &[
            "lease-outlives-drift",
            "promise-lost-by-restart",
            "lease-kept-in-transfer",
            "lease-kept-in-change",
        ],
    ),
    ("fairness: a server may always do nothing", &["next-index-stays", "no-heartbeats"]),
];

#[test]
fn the_model_begins_in_the_initial_state_of_the_specification() {
    let initial = system(Scope("small", ""), None).init_states();
    assert_eq!(Vec::from_iter(initial.iter().map(mapping::state)), [State::init(3)]);
}

#[test]
fn small_scopes_refine_the_specification_and_need_every_action() {
    assert_eq!(assert_refines(&SCOPES, None), all_rules());
}

#[test]
#[ignore = "slow"]
fn thorough_scopes_refine_the_specification() {
    let scopes = ["small", "half-replicated", "late-answer"].map(|name| Scope(name, ""));
    assert_refines(&scopes, None);
}

#[test]
fn random_runs_refine_the_specification() {
    assert_random_runs_refine(10);
}

#[test]
#[ignore = "slow"]
fn thorough_random_runs_refine_the_specification() {
    assert_random_runs_refine(300);
}

#[test]
fn seeded_bugs_do_not_refine_the_specification() {
    for (bug, scope) in REFUSED_BUGS {
        assert!(SCOPES.contains(&scope), "the correct model is not checked in {scope:?}");
        let checked = Check::default().every_transition(&system(scope, Some(bug)));
        let Err(reaction) = checked else { panic!("{bug} refines raft.tla in {scope:?}") };
        println!("{bug}: {reaction:?}");
    }
}

#[test]
fn the_specification_lets_the_commit_index_go_back() {
    let scopes = [Scope("small", "servers=2 terms=1 crashes=0 restarts=0 purge=0")];
    assert!(assert_refines(&scopes, None).contains("KeepCommitIndex"));
    assert!(!assert_refines(&scopes, Some(SPECIFIED_BUG)).contains("KeepCommitIndex"));
}

#[test]
fn every_seeded_bug_is_refused_or_has_a_reason() {
    let mut listed = vec![SPECIFIED_BUG];
    listed.extend(REFUSED_BUGS.map(|(bug, _)| bug));
    listed.extend(BUGS_OUT_OF_REACH.iter().flat_map(|(_, bugs)| *bugs));
    listed.sort_unstable();
    let mut seeded: Vec<_> = Raft.bugs().iter().map(|bug| bug.name).collect();
    seeded.extend(Raft.liveness_bugs().iter().map(|seeded| seeded.bug.name));
    seeded.sort_unstable();
    assert_eq!(listed, seeded);
}

/// Checks every transition of the scopes, and returns the actions and differences that they need.
fn assert_refines(scopes: &[Scope], bug: Option<&str>) -> BTreeSet<Rule> {
    let mut check = Check::default();
    for scope in scopes {
        let earlier = check.transitions;
        assert_eq!(check.every_transition(&system(*scope, bug)), Ok(()), "{scope:?}");
        assert!(check.transitions > earlier, "nothing happens in {scope:?}");
    }
    println!("{} transitions", check.transitions);
    check.exercised
}

/// Reaches more terms and longer logs than an exhaustive search, without a script or a reduction.
fn assert_random_runs_refine(runs: u64) {
    const BOUNDS: &str = "servers=5 terms=6 commands=6 crashes=3 restarts=3 downtime=1 losses=9 \
                          duplicates=3 heartbeats=3 retries=3 rejections=1 blank=1 purge=0";

    let system = system(Scope("small", BOUNDS), None);
    let mut check = Check::default();
    for seed in 0..runs {
        assert_eq!(check.random_run(&system, seed), Ok(()), "seed {seed}");
    }
    println!("{} transitions", check.transitions);
    assert_eq!(check.exercised, all_rules());
}

fn all_rules() -> BTreeSet<Rule> {
    RULES.into_iter().chain(DIFFERENCES).collect()
}

fn system(Scope(name, changes): Scope, bug: Option<&str>) -> System<Cluster> {
    let set = changes.split_whitespace().map(|change| {
        let (bound, value) = change.split_once('=').expect("a bound with its value");
        (bound.to_owned(), value.to_owned())
    });
    let request =
        Request { scope: Some(name.to_owned()), bug: bug.map(str::to_owned), set: set.collect() };
    registry::system(&Raft, &request).expect("a valid scope")
}
