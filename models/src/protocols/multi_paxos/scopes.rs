//! Scopes of Multi-Paxos: the finite instances that can be checked, and the bounds that define them.

use checker::system::Cue::{self, Client, Crash, Deliver, Timeout};

use registry::{Scope, Variant, bounds};

bounds! {
    /// Bounds of a scope of Multi-Paxos. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of servers
        servers: 2..=7 = 3,
        /// highest ballot that a run can reach; servers own the ballots in turn, and ballot 1 belongs to S1
        ballots: 1..=9 = 2,
        /// number of commands that clients send; commands 1, 3 and 5 write, and 2, 4 and 6 read
        commands: 0..=6 = 2,
        /// number of requests that clients send again, in the same order, after they have sent all of them once
        resends: 0..=6 = 1,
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
        /// 1: a timeout or command and all messages that follow from it are one event (an atomic round)
        rounds: 0..=1 = 0,
        /// 1: also check that servers can always try to become leader; this takes longer
        progress: 0..=1 = 0,
        /// how servers find a leader after the faults have ended; only --network depends on it
        election: Elections {
            /// a leader sends heartbeats, and gives up if one is refused, as in the re-evaluation of 2023
            Reevaluated = "re-evaluated",
            /// all exchange heartbeats, and only silence deposes a leader, as in the artefact of Omni-Paxos
            Artefact = "artefact",
        } = Reevaluated,
    }
}

/// The forms of Multi-Paxos that the table of networks compares.
pub(super) const VARIANTS: &[Variant] = &[
    Variant {
        title: "Multi-Paxos, the paper's artefact",
        scope: None,
        set: &[("election", "artefact")],
    },
    Variant { title: "Multi-Paxos, re-evaluated", scope: None, set: &[] },
];

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let five = Scope {
        name: "large-5",
        summary: "five servers, a command, two changes of leader, and a crash with restart",
        bounds: Bounds { servers: 5, ballots: 3, commands: 1, resends: 0, ..Bounds::default() },
        script: Vec::new(),
    };
    [scopes_for_safety(), vec![five], scopes_for_networks()].concat()
}

/// Returns the scopes in which `check --network` begins. Each server can be the leader there.
fn scopes_for_networks() -> Vec<Scope<Bounds>> {
    let three = Bounds { ballots: 3, commands: 1, resends: 0, rounds: 1, ..Bounds::default() };
    let five = Bounds { servers: 5, ballots: 5, crashes: 0, restarts: 0, ..three.clone() };
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    vec![
        scope(
            "network-3",
            "for --network: three ballots, a command and a crash with restart, in atomic rounds",
            three,
        ),
        scope(
            "network-5",
            "for --network: a command and five servers, each of which has one ballot, in atomic rounds",
            five,
        ),
    ]
}

fn scopes_for_safety() -> Vec<Scope<Bounds>> {
    let base = Bounds::default();
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    vec![
        scope(
            "small",
            "one command that is sent twice, a change of leader, a crash with restart; the search \
             takes less than a second",
            Bounds { commands: 1, ..base.clone() },
        ),
        scope(
            "default",
            "a write and a read, one of them sent again, a change of leader, a crash with restart, a \
             message that arrives twice",
            Bounds { duplicates: 1, ..base.clone() },
        ),
        scope(
            "large",
            "a write and a read, one of them sent again, two changes of leader, and a crash with \
             restart; the search takes a minute or two and 1 GB of memory",
            Bounds { ballots: 3, ..base.clone() },
        ),
        scope(
            "losses",
            "a write and a read, a change of leader, a crash with restart, a message that arrives \
             twice, and one that is lost",
            Bounds { resends: 0, duplicates: 1, losses: 1, ..base.clone() },
        ),
        scope(
            "three-ballots",
            "a write and a read, two changes of leader, and a crash with restart",
            Bounds { ballots: 3, resends: 0, ..base.clone() },
        ),
        scope(
            "four-ballots",
            "a write and a read, and a server that begins two ballots: meanwhile, other servers can \
             accept newer proposals, and promises for its first ballot can arrive late",
            Bounds { ballots: 4, resends: 0, crashes: 0, restarts: 0, ..base.clone() },
        ),
        scope(
            "three-commands",
            "two writes and a read, a change of leader, no faults",
            Bounds { commands: 3, resends: 0, crashes: 0, restarts: 0, ..base.clone() },
        ),
        scope(
            "four-commands",
            "two writes, each followed by a read, in atomic rounds (each message arrives at once or is lost)",
            Bounds { commands: 4, resends: 0, crashes: 0, restarts: 0, rounds: 1, ..base.clone() },
        ),
        scope(
            "four-servers",
            "four servers and a change of leader, in atomic rounds (each message arrives at once or is lost)",
            Bounds { servers: 4, resends: 0, crashes: 0, restarts: 0, rounds: 1, ..base.clone() },
        ),
        scope(
            "takeovers",
            "one command and a change of leader; every server that does not lead must be able to begin another ballot",
            Bounds {
                commands: 1,
                resends: 0,
                crashes: 0,
                restarts: 0,
                progress: 1,
                ..base.clone()
            },
        ),
        Scope {
            name: "leader-dies",
            summary: "begins after the leader S1 has proposed a command and crashed; no other \
                server has accepted this command yet",
            bounds: Bounds { ballots: 3, downtime: 1, ..base },
            script: leader_dies(),
        },
    ]
}

const S1: usize = 0;
const S2: usize = 1;

/// Returns the events before the search begins: S1 leads ballot 1 with the promise of S2, proposes a command, and
/// crashes before any other server has accepted the command.
fn leader_dies() -> Vec<Cue> {
    vec![
        Timeout(S1, "Takeover"),
        Deliver(S1, S2, "Prepare"),
        Deliver(S2, S1, "Promise"),
        Client(S1),
        Crash(S1),
    ]
}
