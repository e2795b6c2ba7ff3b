//! Scopes of Fast Paxos: the finite instances that can be checked, and the bounds that define them.

use checker::system::Cue::{self, Choose, Crash, Deliver, Lose, Timeout};

use super::quorums::Quorums;
use super::state::COORDINATORS;
use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of Fast Paxos. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of acceptors
        acceptors: 1..=7 = 3,
        /// number of acceptors that form a quorum of a classic round
        classic: 1..=7 = 2,
        /// number of acceptors that form a quorum of a fast round
        fast: 1..=7 = 3,
        /// highest round; coordinator C1 has rounds 1, 2, 5, 6 and C2 rounds 3, 4, 7, 8
        rounds: 1..=8 = 2,
        /// which rounds are fast, as a sum: 1 for round 1, 2 for round 2, 4 for round 3 and so on
        schedule: 0..=255 = 1,
        /// number of values that are proposed
        values: 1..=4 = 2,
        /// 1: a coordinator that has the answers of a quorum may wait for more before it picks a value
        patience: 0..=1 = 1,
        /// number of crashes in a run
        crashes: 0..=9 = 1,
        /// number of restarts after crashes
        restarts: 0..=9 = 1,
        /// number of messages that arrive twice
        duplicates: 0..=9 = 0,
        /// number of messages that the network loses; 0 finds the same violations, because messages may never arrive
        losses: 0..=9 = 0,
        /// 1: other actors continue while an actor is down; 0 finds the same violations, because messages may be late
        downtime: 0..=1 = 0,
        /// 1: remove messages that can have no effect any more, so that the search has fewer states
        purge: 0..=1 = 1,
    }
}

impl Bounds {
    /// Returns the sizes of quorums, and which rounds are fast, as these bounds define them.
    pub(super) fn quorums(&self) -> Quorums {
        Quorums {
            acceptors: self.acceptors,
            classic: self.classic,
            fast: self.fast,
            fast_rounds: self.schedule,
        }
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let base = Bounds::default();
    let calm = Bounds { crashes: 0, restarts: 0, ..base.clone() };
    let four = Bounds { acceptors: 4, classic: 3, fast: 3, ..calm.clone() };
    let five = Bounds { acceptors: 5, classic: 3, fast: 4, ..calm.clone() };
    let classic = Bounds { schedule: 0, ..calm.clone() };
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let mut scopes = vec![
        scope("small", "three acceptors, a fast round and a classic one, one crash", base.clone()),
        // The default has four acceptors. With three, a fast quorum needs every acceptor, so a
        // collision can never have chosen a value, and the rules of recovery would not be tested.
        scope(
            "default",
            "four acceptors, all quorums of three, a crash with restart, a message that arrives twice",
            Bounds { crashes: 1, restarts: 1, duplicates: 1, ..four.clone() },
        ),
        scope(
            "large",
            "five acceptors, fast quorums of four, a crash with restart, and a message that arrives \
             twice; the search takes about ten seconds and 100 MB of memory",
            Bounds { crashes: 1, restarts: 1, duplicates: 1, ..five.clone() },
        ),
        scope(
            "losses",
            "a crash with restart, a message that arrives twice, and one that is lost",
            Bounds { duplicates: 1, losses: 1, ..base.clone() },
        ),
        scope(
            "three-rounds",
            "three acceptors, two rounds of one coordinator and a third of another, a crash with \
             restart, a message that arrives twice",
            Bounds { rounds: 3, duplicates: 1, ..base.clone() },
        ),
        scope("four", "four acceptors, all quorums of three, no faults", four.clone()),
        scope("five", "five acceptors, fast quorums of four, no faults", five.clone()),
        scope(
            "five-crash",
            "five acceptors, fast quorums of four, and a crash with restart",
            Bounds { crashes: 1, restarts: 1, ..five.clone() },
        ),
        scope(
            "two-fast-rounds",
            "two fast rounds, one after the other",
            Bounds { schedule: 3, ..calm.clone() },
        ),
        scope(
            "three-fast-rounds",
            "two fast rounds, and a third, classic round of the other coordinator",
            Bounds { schedule: 3, rounds: 3, ..calm.clone() },
        ),
        scope(
            "impatient",
            "`small` with coordinators that never wait for more answers than they need",
            Bounds { patience: 0, ..base.clone() },
        ),
        scope("classic", "two classic rounds: Basic Paxos", classic.clone()),
        scope(
            "classic-crash",
            "two classic rounds, and a crash with restart",
            Bounds { crashes: 1, restarts: 1, ..classic.clone() },
        ),
    ];
    scopes.extend(scripted_scopes(base, classic, four, five));
    scopes
}

/// Returns the scopes that begin after a script of events, instead of in the initial state.
fn scripted_scopes(
    base: Bounds,
    classic: Bounds,
    four: Bounds,
    five: Bounds,
) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "late-report",
            summary: "begins after A1 has reported to C1 in round 2 that it never voted, and C2 has begun round 3",
            bounds: Bounds { rounds: 5, patience: 0, ..classic },
            script: late_report(),
        },
        Scope {
            name: "three-open",
            summary: "begins in fast round 1, when three acceptors may vote for any proposal",
            bounds: base.clone(),
            script: opened(3, 3),
        },
        Scope {
            name: "four-open",
            summary: "begins in fast round 1, when four acceptors may vote for any proposal",
            bounds: four.clone(),
            script: opened(4, 3),
        },
        Scope {
            name: "four-collided",
            summary: "begins after a collision in fast round 1, when the last of four acceptors has not voted",
            bounds: Bounds { rounds: 3, ..four },
            script: collided(),
        },
        Scope {
            name: "five-open",
            summary: "begins in fast round 1, when five acceptors may vote for any proposal",
            bounds: five,
            script: opened(5, 4),
        },
        Scope {
            name: "half-voted",
            summary: "begins after A1 has voted in round 1, and its coordinator C1 has crashed; C1 never restarts",
            bounds: Bounds { rounds: 4, restarts: 0, ..base },
            script: [opened(3, 3), vec![Choose(acceptor(1), "proposal", "a"), Crash(C1)]].concat(),
        },
    ]
}

const C1: usize = 0;
const C2: usize = 1;

/// Returns the index of an acceptor among all actors. `number` counts from 1, as in the name A1.
fn acceptor(number: usize) -> usize {
    usize::from(COORDINATORS) + number - 1
}

/// Returns the events before the search begins, which open fast round 1 in a system with this number of acceptors.
/// In phase 1, `quorum` acceptors answer the coordinator C1. The message *any* of C1 then reaches all acceptors.
fn opened(acceptors: usize, quorum: usize) -> Vec<Cue> {
    let all = || (1..=acceptors).map(acceptor);
    let mut script = vec![Timeout(C1, "NewRound")];
    script.extend(all().map(|to| Deliver(C1, to, "Phase1a")));
    script.extend(all().take(quorum).map(|from| Deliver(from, C1, "Phase1b")));
    script.push(Timeout(C1, "Decide"));
    script.extend(all().map(|to| Deliver(C1, to, "Any")));
    script
}

/// Returns the events before the search begins: in fast round 1, A1 votes for a, and A2 and A3 vote for b. A4 can
/// still complete a quorum for b.
fn collided() -> Vec<Cue> {
    let mut script = opened(4, 3);
    for (number, value) in [(1, "a"), (2, "b"), (3, "b")] {
        script.push(Choose(acceptor(number), "proposal", value));
        script.push(Deliver(acceptor(number), C1, "Phase2b"));
    }
    script
}

/// Returns the events before the search begins: no acceptor receives a message of round 1, only A1 answers C1 in
/// round 2, and C2 begins round 3.
fn late_report() -> Vec<Cue> {
    let all = || (1..=3).map(acceptor);
    let mut script = vec![Timeout(C1, "NewRound")];
    script.extend(all().map(|to| Lose(C1, to, "Phase1a")));
    script.push(Timeout(C1, "NewRound"));
    script.extend(all().skip(1).map(|to| Lose(C1, to, "Phase1a")));
    let first = acceptor(1);
    script.extend([
        Deliver(C1, first, "Phase1a"),
        Deliver(first, C1, "Phase1b"),
        Timeout(C2, "NewRound"),
    ]);
    script
}
