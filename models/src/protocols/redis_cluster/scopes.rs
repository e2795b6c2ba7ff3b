//! Scopes of Redis Cluster: the finite instances that can be checked, and the bounds that define them.

use checker::system::Cue::{self, Client, Deliver, Lose, Timeout};

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of Redis Cluster. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// replicas of the masters A, B and C
        replicas: Replicas {
            /// A has two replicas
            TwoOfOne = "a1-a2",
            /// A has one replica
            One = "a1",
            /// A and B have one replica each
            Each = "a1-b1",
        } = TwoOfOne,
        /// state of the cluster when a run begins
        begins: Begins {
            /// all nodes except A have agreed that A has failed, although A may still run
            Failed = "failed",
            /// all nodes work, and no node suspects another one
            Healthy = "healthy",
            /// B1 and C1 have replaced B and C, but not all nodes know this yet; after that, A has failed
            Replaced = "replaced",
        } = Failed,
        /// number of elections that replicas start
        elections: 0..=9 = 1,
        /// number of times that a node suspects another one because it does not answer
        suspicions: 0..=9 = 0,
        /// number of heartbeats that nodes send; answers do not count
        pings: 0..=20 = 0,
        /// number of times that a node discards failure reports because they are too old
        windows: 0..=9 = 0,
        /// number of writes by clients to the slots of A
        writes: 0..=9 = 0,
        /// 1: a new node D joins the cluster
        newcomers: 0..=1 = 0,
        /// number of replicas that an administrator makes masters without an election
        takeovers: 0..=9 = 0,
        /// number of times that a node notices that another one was marked as failed long ago
        undos: 0..=9 = 0,
        /// 1: check also how each run ends if no further fault happens
        recovery: 0..=1 = 0,
        /// number of crashes in a run
        crashes: 0..=9 = 0,
        /// number of restarts after crashes
        restarts: 0..=9 = 0,
        /// number of messages that arrive twice
        duplicates: 0..=9 = 0,
        /// 1: a timeout or command and all messages that follow from it are one event (an atomic round)
        rounds: 0..=1 = 0,
        /// 1: other actors continue while an actor is down; 0 finds the same violations, because messages may be late
        downtime: 0..=1 = 0,
        /// 1: remove messages that can have no effect any more, so that the search has fewer states
        purge: 0..=1 = 1,
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    [scopes_about_steps(), scopes_about_ends(), scopes_with_scripts()].concat()
}

/// Returns the scopes about what nodes do in single steps: elections, failure detection, writes and new nodes.
fn scopes_about_steps() -> Vec<Scope<Bounds>> {
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let failed = Bounds::default();
    let healthy = Bounds {
        begins: Begins::Healthy,
        replicas: Replicas::One,
        suspicions: 3,
        pings: 3,
        rounds: 1,
        ..failed.clone()
    };
    vec![
        scope(
            "small",
            "two replicas of a failed master, one of which may replace it",
            failed.clone(),
        ),
        scope(
            "default",
            "like `small` with two elections, and a node that crashes and restarts",
            Bounds { elections: 2, crashes: 1, restarts: 1, ..failed.clone() },
        ),
        scope(
            "two-crashes",
            "like `default` with two crashes, for example of both remaining masters",
            Bounds { elections: 2, crashes: 2, restarts: 2, ..failed.clone() },
        ),
        scope(
            "two-masters",
            "two replicas of different masters, which may both be elected at the same time",
            Bounds { replicas: Replicas::Each, elections: 2, suspicions: 2, ..failed.clone() },
        ),
        scope(
            "old-masters",
            "two replaced masters still vote, as do their successors: two replicas can be elected in the same epoch",
            Bounds { begins: Begins::Replaced, elections: 2, rounds: 1, ..failed.clone() },
        ),
        scope(
            "detection",
            "from the first suspicion to the new master, in atomic rounds (each message arrives at once or is lost)",
            healthy.clone(),
        ),
        scope(
            "writes",
            "two writes to a master that is replaced: writes that it has acknowledged may be lost",
            Bounds { replicas: Replicas::One, writes: 2, ..failed },
        ),
        scope(
            "meet",
            "a new node is introduced to one node, and learns of all others",
            Bounds { newcomers: 1, suspicions: 0, elections: 0, pings: 4, ..healthy },
        ),
    ]
}

/// Returns the scopes about how runs end. They have few states, because each end takes long to compute.
fn scopes_about_ends() -> Vec<Scope<Bounds>> {
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let ends = Bounds { recovery: 1, ..Bounds::default() };
    let healthy = Bounds { begins: Begins::Healthy, elections: 0, ..ends.clone() };
    vec![
        scope(
            "second-failure",
            "a master was replaced, and the new master fails in its turn",
            Bounds { replicas: Replicas::One, crashes: 2, restarts: 1, rounds: 1, ..ends.clone() },
        ),
        scope(
            "new-voters",
            "a node crashes after B1 and C1 have replaced B and C, so these two have to vote",
            Bounds {
                begins: Begins::Replaced,
                elections: 0,
                crashes: 1,
                rounds: 1,
                ..ends.clone()
            },
        ),
        scope(
            "returning-master",
            "a master is replaced, becomes a replica, and then a master again, with the writes of both",
            Bounds { replicas: Replicas::One, writes: 3, takeovers: 1, ..ends },
        ),
        scope(
            "takeover",
            "an administrator makes two replicas masters, which take the same epoch",
            Bounds { writes: 1, takeovers: 2, ..healthy.clone() },
        ),
        scope(
            "new-node",
            "a new node joins, a client writes, and a node crashes and restarts",
            Bounds {
                replicas: Replicas::One,
                newcomers: 1,
                writes: 1,
                crashes: 1,
                restarts: 1,
                ..healthy
            },
        ),
    ]
}

/// Returns the scopes that begin in the middle of a run.
fn scopes_with_scripts() -> Vec<Scope<Bounds>> {
    let healthy = Bounds {
        begins: Begins::Healthy,
        replicas: Replicas::One,
        elections: 0,
        suspicions: 2,
        pings: 1,
        rounds: 1,
        ..Bounds::default()
    };
    vec![
        Scope {
            name: "false-alarm",
            summary: "masters mark a node as failed although it works, and forget this later; begins when B suspects A",
            bounds: Bounds { crashes: 1, recovery: 1, ..healthy.clone() },
            script: vec![Timeout(B, "Suspect(A)")],
        },
        Scope {
            name: "forgiven",
            summary: "like `false-alarm`; a node can note that a failure was long ago, and then forgets it early",
            bounds: Bounds { crashes: 1, recovery: 1, undos: 1, pings: 2, ..healthy.clone() },
            script: vec![Timeout(B, "Suspect(A)")],
        },
        Scope {
            name: "new-reporter",
            summary: "a new node without slots reports failures, which do not count",
            bounds: Bounds { newcomers: 1, ..healthy },
            script: vec![Client(B).with(&[A, C, A1, D])],
        },
        Scope {
            name: "late-votes",
            summary: "a replica asks twice for votes, in epochs that are over for B; the answers may be late",
            bounds: Bounds { elections: 4, pings: 1, ..Bounds::default() },
            script: late_votes(),
        },
    ]
}

const A: usize = 0;
const B: usize = 1;
const C: usize = 2;
const A1: usize = 3;
/// Index of A2, in scopes where A has two replicas.
const A2: usize = 4;
/// Index of the new node, in scopes where A has one replica.
const D: usize = 4;

/// Script in which A2 asks for votes in the epochs 4 and 5, and only A hears of this. A does not vote, but tells B
/// about epoch 5. A1 has not heard of these epochs.
fn late_votes() -> Vec<Cue> {
    vec![
        Timeout(A2, "Elect"),
        Lose(A2, C, "AuthRequest"),
        Lose(A2, A1, "AuthRequest"),
        Timeout(A2, "Elect"),
        Lose(A2, A1, "AuthRequest"),
        Deliver(A2, A, "AuthRequest { epoch: 5"),
        Timeout(A, "Ping(B)"),
        Deliver(A, B, "Ping"),
        Lose(B, A, "Pong"),
    ]
}
