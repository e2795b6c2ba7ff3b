//! Scopes of the election of Omni-Paxos, and the bounds that define them.

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of Omni-Paxos. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of servers
        servers: 2..=5 = 3,
        /// number of rounds of heartbeats that end, of all servers together
        timeouts: 1..=12 = 4,
        /// 1: a timeout and all messages that follow from it are one event (an atomic round)
        rounds: 0..=1 = 0,
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let rounds = Bounds { rounds: 1, ..Bounds::default() };
    vec![
        scope(
            "small",
            "four timeouts, in atomic rounds (each message arrives at once or is lost)",
            rounds.clone(),
        ),
        scope(
            "default",
            "three timeouts, whose messages may be late or lost",
            Bounds { timeouts: 3, ..Bounds::default() },
        ),
        scope(
            "network-3",
            "for --network: six timeouts, in atomic rounds",
            Bounds { timeouts: 6, ..rounds.clone() },
        ),
        scope(
            "network-5",
            "for --network: five servers, any of which can become the leader, in atomic rounds",
            Bounds { servers: 5, timeouts: 3, ..rounds },
        ),
    ]
}
