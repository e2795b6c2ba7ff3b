//! Scopes of two-phase commit and Paxos Commit: the finite instances that can be checked, and the bounds that
//! define them.

use checker::system::Cue::{self, Client, Crash, Deliver, Restart, Timeout};

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of two-phase commit and Paxos Commit. Users see the comment of each field as the
    /// description of the bound.
    pub struct Bounds {
        /// number of participants, in addition to the coordinator
        participants: 1..=7 = 3,
        /// variant of the protocol, which decides which processes know the outcome
        variant: Variant {
            /// only the coordinator; a transaction that is not in its log counts as aborted
            PresumedAbort = "presumed-abort",
            /// a majority of the participants, which agree on every vote by consensus
            PaxosCommit = "paxos-commit",
            /// only the coordinator; reaches exactly the states of the module TwoPhase in the paper, without crashes
            Specification = "specification",
        } = PresumedAbort,
        /// highest ballot in which a participant may finish the transaction (only for paxos-commit)
        ballots: 0..=9 = 0,
        /// number of times that the client repeats its request to commit
        repeats: 0..=9 = 0,
        /// 1: participants never receive the announcement of the outcome, and have to ask (only for presumed-abort)
        unheard: 0..=1 = 0,
        /// number of participants in doubt that an operator commits or aborts by hand (only for presumed-abort)
        heuristics: 0..=7 = 0,
        /// number of crashes in a run
        crashes: 0..=9 = 0,
        /// number of restarts after crashes
        restarts: 0..=9 = 0,
        /// number of messages that arrive twice
        duplicates: 0..=9 = 0,
        /// 1: other actors continue while an actor is down; 0 finds the same violations, because messages may be late
        downtime: 0..=1 = 0,
        /// 1: remove messages that can have no effect any more, so that the search has fewer states
        purge: 0..=1 = 1,
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let two = Bounds { participants: 2, ..Bounds::default() };
    let crash = Bounds { crashes: 1, restarts: 1, ..Bounds::default() };
    let paxos = Bounds { variant: Variant::PaxosCommit, ballots: 1, ..Bounds::default() };
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    vec![
        scope(
            "small",
            "two participants, and a crash with restart",
            Bounds { participants: 2, ..crash.clone() },
        ),
        scope("default", "three participants, and a crash with restart", crash.clone()),
        scope(
            "two-crashes",
            "two participants, two crashes with restarts, and a message that arrives twice",
            Bounds { crashes: 2, restarts: 2, duplicates: 1, ..two.clone() },
        ),
        scope(
            "down-for-good",
            "two participants, a client that asks twice, and two crashes, one of them without a restart",
            Bounds { crashes: 2, restarts: 1, repeats: 1, ..two.clone() },
        ),
        scope(
            "lost-outcome",
            "two participants that never receive the announcement of the outcome, and a crash with restart",
            Bounds { crashes: 1, restarts: 1, unheard: 1, ..two.clone() },
        ),
        scope(
            "heuristic-decision",
            "an operator decides by hand for two participants in doubt, and an actor crashes and restarts",
            Bounds { crashes: 1, restarts: 1, heuristics: 2, ..two.clone() },
        ),
        scope(
            "specification",
            "the module TwoPhase of the paper: 288 states, and 296,448 with seven participants",
            Bounds { variant: Variant::Specification, ..Bounds::default() },
        ),
        scope(
            "paxos-commit",
            "three participants agree on the votes; if the coordinator or one of them crashes, another one finishes \
             the transaction",
            Bounds { crashes: 1, ..paxos.clone() },
        ),
        Scope {
            name: "takeover",
            summary: "begins when all three participants have voted to commit; two of them may try to finish the \
                      transaction at once",
            bounds: Bounds { ballots: 2, crashes: 1, restarts: 1, ..paxos.clone() },
            script: all_voted(),
        },
        scope(
            "pair",
            "two participants, of which both are a majority; a crash with restart, and a message that arrives twice",
            Bounds {
                participants: 2,
                ballots: 2,
                crashes: 1,
                restarts: 1,
                duplicates: 1,
                ..paxos.clone()
            },
        ),
        Scope {
            name: "late-vote",
            summary: "begins when P1 tries to finish the transaction, and P3 has not voted yet",
            bounds: Bounds { ballots: 2, crashes: 1, ..paxos.clone() },
            script: one_finishes(),
        },
        Scope {
            name: "power-failure",
            summary: "begins after all three participants have voted to commit, and all actors have restarted",
            bounds: Bounds { ballots: 2, crashes: 5, restarts: 4, ..paxos },
            script: all_restarted(),
        },
    ]
}

/// Returns the events before the search begins: a client asks the coordinator to commit, and all three
/// participants vote to commit.
fn all_voted() -> Vec<Cue> {
    let mut script = vec![Client(0)];
    script.extend([1, 2, 3].map(|participant| Deliver(0, participant, "Prepare")));
    script
}

/// Returns the events before the search begins: P1 and P2 vote to commit, the coordinator crashes, and P1 begins a
/// ballot.
fn one_finishes() -> Vec<Cue> {
    vec![
        Client(0),
        Deliver(0, 1, "Prepare"),
        Deliver(0, 2, "Prepare"),
        Crash(0),
        Timeout(1, "Finish"),
    ]
}

/// Returns the events before the search begins: all participants vote to commit, and then every actor crashes and
/// restarts.
fn all_restarted() -> Vec<Cue> {
    let restarts = (0..=3).flat_map(|actor| [Crash(actor), Restart(actor)]);
    all_voted().into_iter().chain(restarts).collect()
}
