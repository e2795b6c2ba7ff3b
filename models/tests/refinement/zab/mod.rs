//! Tests that ZAB refines ZooKeeper's protocol specification, `Zab.tla`, with the extra actions of `differences.rs`:
//! every transition of a scope maps to steps of these, or to none.

mod differences;
mod mapping;
mod published_count;
mod search;
mod specification;
mod variables;
mod view;

use std::collections::BTreeSet;

use models::protocols::zab::{Bounds, Elections, Logs, WhenBehind, Writes, Zab};
use rayon::prelude::*;
use registry::Describe;

use differences::DIFFERENCES;
use search::{Scope, refine};
use specification::ACTIONS;
use variables::Sid;

/// The seeded bugs that must fail the test, each with one of `quick_scopes`, and the message or event at which it does.
const CAUGHT: [(&str, &str, &str); 11] = [
    ("no-zxid-compared", "conflict", "AckEpoch"),
    ("accepted-epoch-not-persisted", "crash", "Crash"),
    ("current-epoch-not-persisted", "crash", "Crash"),
    ("history-not-persisted", "crash", "Crash"),
    ("epoch-before-history", "crash", "NewLeader"),
    ("acknowledges-before-history", "crash", "NewLeader"),
    ("serves-too-early", "conflict", "AckEpoch"),
    ("counter-not-reset", "conflict", "Client"),
    ("proposes-to-acknowledged-only", "conflict", "Client"),
    ("no-truncation", "conflict", "NewLeader"),
    ("quorum-too-small", "conflict", "Client"),
];

const NO_DATABASE: &str = "needs `sync` = zxid, but the specification has no database or snapshot";
const NO_VOTES: &str = "only keeps an election from ending, and the specification has an oracle";

/// The other seeded bugs, each with the reason why the specification says nothing about it.
const OUT_OF_REACH: [(&str, &str); 5] = [
    ("database-retained", NO_DATABASE),
    ("read-only-zxid", NO_DATABASE),
    ("refuses-newer-snapshot", NO_DATABASE),
    ("ties-not-broken", NO_VOTES),
    ("votes-until-answered", NO_VOTES),
];

const S1: Sid = 0;
const S2: Sid = 1;
const S3: Sid = 2;
const S4: Sid = 3;

/// Only S2 leads, which lacks the transaction of `Logs::LeaderOnly`.
const ONE_LEADER: &[(Sid, Sid)] = &[(S1, S2), (S3, S2), (S4, S2)];
/// S1 can leave S2 for S3, so that both lead at once.
const TWO_LEADERS: &[(Sid, Sid)] = &[(S1, S2), (S1, S3), (S3, S2)];

fn quick_scopes() -> Vec<(&'static str, Scope)> {
    let conflict = Bounds { logs: Logs::LeaderOnly, ..Bounds::default() };
    let two_writes = Bounds { writes: Writes::HistoryFirst, ..Bounds::default() };
    let timeout = Bounds { commands: 0, timeouts: 1, ..Bounds::default() };
    let adopts = Bounds { ahead: WhenBehind::Adopts, ..conflict };
    let crash = Bounds { servers: 2, commands: 2, crashes: 1, restarts: 1, ..two_writes };
    let one_of_three = Bounds { commands: 0, crashes: 1, restarts: 1, ..conflict };
    let rejoin = Bounds { epochs: 1, timeouts: 1, ..two_writes };
    let rivals = Bounds { epochs: 3, logs: Logs::LeaderOnly, ..timeout };
    let four_servers = Bounds { servers: 4, epochs: 1, ..timeout };
    let votes = Bounds { servers: 2, election: Elections::Votes, ..timeout };
    vec![
        ("conflict", Scope::whole(conflict)),
        ("adopts", Scope::with_oracle(adopts, ONE_LEADER)),
        ("crash", Scope::whole(crash)),
        ("one of three crashes", Scope::with_oracle(one_of_three, ONE_LEADER)),
        ("rejoin", Scope::with_oracle(rejoin, ONE_LEADER)),
        ("rivals", Scope::with_oracle(rivals, TWO_LEADERS)),
        ("four servers", Scope::with_oracle(four_servers, ONE_LEADER)),
        ("votes", Scope::whole(votes)),
    ]
}

fn assert_refines(scope: &Scope) -> BTreeSet<&'static str> {
    refine(scope, None).unwrap_or_else(|mismatch| panic!("{}", mismatch.explanation))
}

#[test]
fn the_model_refines_the_specification_and_takes_every_action() {
    let taken: BTreeSet<_> =
        quick_scopes().iter().flat_map(|(_, scope)| assert_refines(scope)).collect();
    assert_eq!(taken, ACTIONS.into_iter().chain(DIFFERENCES).collect());
}

#[test]
#[ignore = "slow"]
fn thorough_scopes_refine_the_specification() {
    let scopes = Zab.scopes();
    ["adopts", "conflict", "two-servers", "goes-on", "votes"].into_par_iter().for_each(|name| {
        let scope = scopes.iter().find(|scope| scope.name == name).expect("a scope");
        assert_refines(&Scope::whole(scope.bounds.clone()));
    });
}

/// Only with more than three servers can a leader lose an answer for an open quorum, and still complete it.
#[test]
#[ignore = "slow"]
fn thorough_scope_of_four_servers_refines_the_specification() {
    let bounds = Bounds { servers: 4, epochs: 1, timeouts: 1, ..Bounds::default() };
    let taken = assert_refines(&Scope::with_oracle(bounds, ONE_LEADER));
    assert!(taken.contains("ForgetLearner"));
}

#[test]
fn seeded_bugs_leave_the_specification() {
    let scopes = quick_scopes();
    for (bug, scope, expected) in CAUGHT {
        let (_, scope) = scopes.iter().find(|(name, _)| *name == scope).expect("a quick scope");
        let mismatch = refine(scope, Some(bug)).expect_err(bug);
        let event = format!("{:?}", mismatch.event);
        assert!(event.contains(expected), "{bug}: {}", mismatch.explanation);
    }
}

#[test]
fn every_seeded_bug_is_caught_or_out_of_reach() {
    let safety = Zab.bugs().iter().map(|bug| bug.name);
    let seeded = safety.chain(Zab.liveness_bugs().iter().map(|liveness| liveness.bug.name));
    let listed = CAUGHT.map(|(bug, ..)| bug).into_iter().chain(OUT_OF_REACH.map(|(bug, _)| bug));
    assert_eq!(BTreeSet::from_iter(listed), BTreeSet::from_iter(seeded));
}
