//! Checks that Multi-Paxos refines Chand, Liu and Stoller's `MultiPaxos.tla`, and that its seeded bugs do not.

mod lockstep;
mod mapping;
mod specification;

use std::collections::{BTreeSet, HashSet};

use checker::system::Cue::{Client, Deliver, Lose, Timeout};
use models::protocols::multi_paxos::{Bounds, MultiPaxos};
use registry::Describe;

use crate::common::specifications::paxos::{Paxos, Votes};
use lockstep::Scope;
use specification::{Action, Ballot, Decrees, Process, Refusal, Rule, Slot, State, Value};

/// A seeded bug, a scope in which it shows, and the condition that it breaks first.
type Refused = (&'static str, fn() -> Scope, Refusal);

const REFUSED: [Refused; 11] = [
    ("quorum-too-small", faults, "Phase2a: no quorum has sent 1b messages"),
    ("skips-phase-1", faults, "Phase2a: no quorum has sent 1b messages"),
    ("ignores-later-instances", gap, "Phase2a: the decrees do not include Bmax"),
    ("fills-accepted-by-one", faults, "Phase2a: the decrees do not include Bmax"),
    ("lowest-adopted", conflict, "Phase2a: the decrees do not include Bmax"),
    ("reuses-instances", gap, "LaterDecree: the slot is not free"),
    ("ballot-not-persisted", faults, "`promised` is not aBal"),
    ("accepted-not-persisted", faults, "`accepted` is not aVoted"),
    ("accepts-below-promise", faults, "Phase2b: the ballot is below aBal"),
    ("accept-does-not-promise", faults, "`promised` is not aBal"),
    ("skips-gaps", gap, "an applied value was not learned"),
];

const OUT_OF_REACH: [&str; 6] = [
    // The specification has no state machine.
    "applies-out-of-order",
    "no-deduplication",
    // It has no clients.
    "replies-early",
    "local-reads",
    // It demands no progress.
    "proposes-once",
    "heartbeats-ignored",
];

const S1: usize = 0;
const S2: usize = 1;
const S3: usize = 2;

fn without_faults(ballots: u8, commands: u8) -> Bounds {
    Bounds { ballots, commands, resends: 0, crashes: 0, restarts: 0, ..Bounds::default() }
}

/// Two leaders, one command, and one fault of each kind.
fn faults() -> Scope {
    let bounds =
        Bounds { crashes: 1, restarts: 1, losses: 1, duplicates: 1, ..without_faults(2, 1) };
    Scope { bounds, script: Vec::new() }
}

/// Only S1 has its first command, so its second can leave a gap for the next leader.
fn gap() -> Scope {
    let script = vec![
        Timeout(S1, "Takeover"),
        Deliver(S1, S2, "Prepare"),
        Lose(S1, S3, "Prepare"),
        Deliver(S2, S1, "Promise"),
        Client(S1),
        Lose(S1, S2, "Accept"),
        Lose(S1, S3, "Accept"),
    ];
    Scope { bounds: without_faults(2, 2), script }
}

/// S1 and S2 have voted for different commands in one instance, and a third leader has to decide.
fn conflict() -> Scope {
    let mut script = gap().script;
    script.extend([
        Timeout(S2, "Takeover"),
        Deliver(S2, S3, "Prepare"),
        Deliver(S3, S2, "Promise"),
        Client(S2),
    ]);
    Scope { bounds: Bounds { crashes: 1, restarts: 1, ..without_faults(3, 2) }, script }
}

/// Returns the rules that the correct model uses.
fn assert_refines(scope: &Scope) -> BTreeSet<Rule> {
    lockstep::check(scope, None)
        .unwrap_or_else(|found| panic!("{} in {scope:?}: {:#?}", found.refusal, found.events))
}

#[test]
fn every_step_is_allowed_and_every_rule_is_used() {
    let scopes = [faults(), gap(), conflict()];
    let used: BTreeSet<Rule> = scopes.iter().flat_map(assert_refines).collect();
    assert_eq!(used, BTreeSet::from(Rule::ALL));
}

#[test]
#[ignore = "a minute"]
fn thorough_every_step_of_larger_scopes_is_allowed() {
    for bounds in
        [without_faults(2, 2), without_faults(3, 1), Bounds { servers: 4, ..without_faults(2, 1) }]
    {
        assert_refines(&Scope { bounds, script: Vec::new() });
    }
    // With four ballots, S1 can lead a second time.
    assert_refines(&Scope { bounds: without_faults(4, 2), ..conflict() });
}

#[test]
fn seeded_bugs_take_a_step_that_is_not_allowed() {
    for (bug, scope, refusal) in REFUSED {
        let mut scope = scope();
        // With a bug, a message that is ignored now may have an effect later.
        scope.bounds.purge = 0;
        let found = lockstep::check(&scope, Some(bug));
        assert_eq!(found.map_err(|found| found.refusal), Err(refusal), "{bug}");
    }
}

#[test]
fn every_seeded_bug_is_refused_or_out_of_reach() {
    let safety = MultiPaxos.bugs().iter().map(|bug| bug.name);
    let liveness = MultiPaxos.liveness_bugs().iter().map(|entry| entry.bug.name);
    let listed: BTreeSet<_> = REFUSED.iter().map(|(bug, ..)| *bug).chain(OUT_OF_REACH).collect();
    assert_eq!(listed, safety.chain(liveness).collect());
}

/// No seeded bug reaches this guard: `quorum-too-small` is refused before it learns anything.
#[test]
fn a_value_is_learned_only_after_a_quorum_has_voted_in_one_ballot() {
    let mut state = State::init(3);
    let (slot, val) = (1, 7);
    for (leader, ballot) in [(0, 1), (1, 2)] {
        for (process, action) in [
            (leader, Action::Phase1a(ballot)),
            (leader, Action::Phase1b(ballot)),
            (2, Action::Phase1b(ballot)),
            (leader, Action::Phase2a(Decrees::from([(slot, val)]))),
            (leader, Action::Phase2b(ballot, slot, val)),
        ] {
            state.take(process, &action).expect("an enabled action");
        }
        assert!(state.take(0, &Action::Learn(slot, val)).is_err());
    }
    state.take(2, &Action::Phase2b(2, slot, val)).expect("an enabled action");
    assert!(state.take(0, &Action::Learn(slot, val + 1)).is_err());
    assert!(state.take(0, &Action::Learn(slot + 1, val)).is_err());
    assert_eq!(state.take(0, &Action::Learn(slot, val)), Ok(Rule::Learn));
}

/// The authors' proof covers neither our translation nor our additions, so this compares them with `Paxos.tla`.
#[test]
#[ignore = "slow"]
fn thorough_one_slot_of_the_specification_has_the_votes_of_paxos() {
    let actions = actions_in_one_slot(2, 2);
    let mut seen = HashSet::from([State::init(3)]);
    let mut frontier = vec![State::init(3)];
    while let Some(state) = frontier.pop() {
        for (process, action) in &actions {
            let mut next = state.clone();
            if next.take(*process, action).is_ok() && !seen.contains(&next) {
                seen.insert(next.clone());
                frontier.push(next);
            }
        }
    }
    let votes = |state: &State| -> Votes {
        state.votes().map(|(acceptor, bal, _, val)| (acceptor as u8, bal, val)).collect()
    };
    let found: BTreeSet<Votes> = seen.iter().map(votes).collect();
    assert_eq!(found, Paxos::new(3, 1..=2, 2).vote_sets());
}

/// Returns the actions of three acceptors, and of one proposer for each ballot.
fn actions_in_one_slot(ballots: Ballot, values: Value) -> Vec<(Process, Action)> {
    const SLOT: Slot = 1;
    let mut actions = Vec::new();
    for (proposer, ballot) in (1..=ballots).enumerate() {
        actions.push((proposer, Action::Phase1a(ballot)));
        actions.push((proposer, Action::Phase2a(Decrees::new())));
        actions.extend((0..3).map(|acceptor| (acceptor, Action::Phase1b(ballot))));
        for val in 1..=values {
            actions.push((proposer, Action::Phase2a(Decrees::from([(SLOT, val)]))));
            actions.push((proposer, Action::LaterDecree(SLOT, val)));
            actions.push((proposer, Action::Learn(SLOT, val)));
            actions.extend((0..3).map(|acceptor| (acceptor, Action::Phase2b(ballot, SLOT, val))));
        }
    }
    actions
}
