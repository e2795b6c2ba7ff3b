//! Scopes of ZAB: the finite instances that can be checked, and the bounds that define them.

use checker::system::Cue::{self, Crash, Deliver, Timeout};

use registry::{Scope, bounds};

use super::state::{Persistent, Transaction, Zxid};

bounds! {
    /// Bounds of a scope of ZAB. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of servers
        servers: 2..=5 = 3,
        /// highest epoch that a run can reach
        epochs: 1..=9 = 2,
        /// number of commands that clients send
        commands: 0..=9 = 1,
        /// number of crashes in a run
        crashes: 0..=9 = 0,
        /// number of restarts after crashes
        restarts: 0..=9 = 0,
        /// number of connections that are closed because a server was silent for too long
        timeouts: 0..=9 = 0,
        /// how a server finds its leader
        election: Elections {
            /// an oracle may tell a server without a leader to follow any other server, at any time
            Oracle = "oracle",
            /// servers exchange votes, and the server with the highest number wins
            VotesByServer = "votes-by-server",
            /// servers exchange votes, which are compared by (currentEpoch, zxid, server)
            Votes = "votes",
        } = Oracle,
        /// highest round of an election by votes
        rounds: 1..=9 = 2,
        /// what a prospective leader does if a follower is ahead of it by (currentEpoch, last zxid)
        ahead: WhenBehind {
            /// the leader gives up (ZooKeeper)
            GivesUp = "gives-up",
            /// the leader takes over the best history of its quorum (the paper, l.1.2)
            Adopts = "adopts",
            /// the leader continues with its own history
            GoesOn = "goes-on",
        } = GivesUp,
        /// how a follower writes its leader's history and epoch to stable storage
        writes: Writes {
            /// in one step (the paper)
            AtOnce = "at-once",
            /// the history first, then the epoch (ZooKeeper since the repair of ZOOKEEPER-4643)
            HistoryFirst = "history-first",
        } = AtOnce,
        /// histories of the servers when a run begins
        logs: Logs {
            /// all histories are empty
            Empty = "empty",
            /// a majority has committed a transaction in epoch 1
            Committed = "committed",
            /// only S1, the leader of epoch 1, has a transaction of that epoch
            LeaderOnly = "leader-only",
        } = Empty,
        /// 1: also check how each run ends if no further fault happens; this takes longer
        progress: 0..=1 = 0,
        /// how a leader finds out what a follower lacks
        sync: SyncBy {
            /// by comparing their histories (the paper)
            History = "history",
            /// by the last zxid of the follower's database, with DIFF, TRUNC and SNAP (ZooKeeper)
            Zxid = "zxid",
        } = History,
    }
}

impl Bounds {
    /// Returns the content of a server's stable storage when the scope begins.
    pub(super) fn initial(&self, index: u8) -> Persistent {
        let first = Transaction { zxid: Zxid { epoch: 1, counter: 1 }, command: FIRST };
        let majority = self.servers / 2 + 1;
        let has_it = match self.logs {
            Logs::Empty => return Persistent::default(),
            Logs::Committed => index < majority,
            Logs::LeaderOnly => index == 0,
        };
        let history = if has_it { vec![first] } else { Vec::new() };
        Persistent { accepted_epoch: 1, current_epoch: 1, history, ..Persistent::default() }
    }

    /// Whether the transaction that exists when the scope begins is committed.
    pub(super) fn is_committed(&self) -> bool {
        self.logs == Logs::Committed
    }

    /// Number of epochs that have already begun when the scope begins.
    pub(super) fn epochs_before(&self) -> u8 {
        u8::from(self.logs != Logs::Empty)
    }

    /// Number of epochs in which a leader can be established within the scope.
    pub(super) fn epochs_to_come(&self) -> u8 {
        // With these bounds, no leader is ever established. S2 always wins the election by its number, but
        // then finds that S1 has the longer history, and gives up. Without S1 there is no quorum.
        let is_blocked = self.servers == 2
            && self.election == Elections::VotesByServer
            && self.logs == Logs::LeaderOnly
            && self.ahead == WhenBehind::GivesUp;
        if is_blocked { 0 } else { self.epochs - self.epochs_before() }
    }

    /// Whether the scope consists of the vote exchange alone: its highest epoch has already begun when the
    /// scope begins, so no elected leader can begin a new one.
    pub(super) fn is_about_votes(&self) -> bool {
        self.election != Elections::Oracle && self.epochs == self.epochs_before()
    }
}

/// Number of the command in the transaction that exists when a scope begins. Users see this command as `z`.
const FIRST: u8 = 26;

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let base = Bounds::default();
    let crash = Bounds { crashes: 1, restarts: 1, ..base.clone() };
    let begun = Bounds { epochs: 3, commands: 0, logs: Logs::Committed, ..crash.clone() };
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let mut scopes = vec![
        scope("small", "one command, no faults", base.clone()),
        scope(
            "default",
            "two epochs, two commands, a lost connection and a crash with restart",
            Bounds { timeouts: 1, commands: 2, ..crash.clone() },
        ),
        scope(
            "large",
            "like `default` with three epochs; the search takes less than a minute and 1 GB of memory",
            Bounds { epochs: 3, timeouts: 1, commands: 2, ..crash.clone() },
        ),
        scope(
            "lost-connection",
            "two epochs, two commands, a lost connection",
            Bounds { commands: 2, timeouts: 1, ..base.clone() },
        ),
        scope("restart", "two epochs, one command, a crash with restart", crash.clone()),
        scope(
            "two-servers",
            "an ensemble of two servers: a quorum needs both, so neither can commit anything without the other",
            Bounds { servers: 2, epochs: 3, commands: 2, timeouts: 1, ..crash.clone() },
        ),
        scope(
            "two-writes",
            "a follower writes its leader's history and epoch in two steps, and can crash between them",
            Bounds { writes: Writes::HistoryFirst, ..crash.clone() },
        ),
        scope(
            "adopts",
            "a prospective leader adopts the best history of its quorum, as in the paper",
            Bounds { ahead: WhenBehind::Adopts, ..crash.clone() },
        ),
        scope(
            "catching-up",
            "three epochs, a crash with restart; begins when S3 lacks a committed transaction",
            begun.clone(),
        ),
        scope(
            "half-replicated",
            "three epochs, a crash with restart; begins when only S1 has a transaction",
            Bounds { logs: Logs::LeaderOnly, ..begun },
        ),
        scope(
            "conflict",
            "two epochs, two commands; begins when only S1 has a transaction, which the transaction of another \
             leader may replace",
            Bounds { commands: 2, logs: Logs::LeaderOnly, ..base.clone() },
        ),
        scope(
            "goes-on",
            "a lost connection, after which all servers must work together again; followers write in two steps",
            Bounds { writes: Writes::HistoryFirst, timeouts: 1, progress: 1, ..base.clone() },
        ),
        scope(
            "lost-quorum",
            "two lost connections, so that a leader can lose its quorum; all servers must work together again",
            Bounds { commands: 0, timeouts: 2, progress: 1, ..base },
        ),
    ];
    scopes.push(scope(
        "large-5",
        "five servers, a command, and a crash that can lead to a second leader",
        Bounds { servers: 5, crashes: 1, ..Bounds::default() },
    ));
    scopes.extend(scopes_with_votes());
    scopes.extend(scopes_with_database());
    scopes.push(returning_follower());
    scopes.extend(scopes_for_networks());
    scopes
}

fn returning_follower() -> Scope<Bounds> {
    Scope {
        name: "returning",
        summary: "one epoch, three commands and a lost connection, so that a follower returns with an open proposal",
        bounds: Bounds { epochs: 1, commands: 3, timeouts: 1, ..Bounds::default() },
        script: Vec::new(),
    }
}

/// Returns the scopes in which servers synchronise as in ZooKeeper.
fn scopes_with_database() -> Vec<Scope<Bounds>> {
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let base = Bounds { sync: SyncBy::Zxid, ..Bounds::default() };
    vec![
        scope(
            "sync",
            "DIFF, TRUNC and SNAP as in ZooKeeper: two epochs, two commands, a lost connection",
            Bounds { commands: 2, timeouts: 1, ..base.clone() },
        ),
        scope(
            "sync-conflict",
            "like `sync` with three commands and no faults; begins when only S1 has a transaction",
            Bounds { commands: 3, logs: Logs::LeaderOnly, ..base.clone() },
        ),
        scope(
            "sync-twice",
            "like `sync` with two lost connections; followers write in two steps",
            Bounds { commands: 2, timeouts: 2, writes: Writes::HistoryFirst, ..base.clone() },
        ),
        scope(
            "sync-epochs",
            "like `sync-conflict` with four epochs and two lost connections, and no command",
            Bounds { epochs: 4, commands: 0, timeouts: 2, logs: Logs::LeaderOnly, ..base.clone() },
        ),
        scope(
            "sync-snapshot",
            "like `sync` with three epochs and a crash with restart: a follower lacks a part of its leader's snapshot",
            Bounds {
                epochs: 3,
                commands: 2,
                crashes: 1,
                restarts: 1,
                logs: Logs::Committed,
                ..base.clone()
            },
        ),
        scope(
            "sync-restart",
            "like `sync` with one epoch and one command, and a crash with restart",
            Bounds { epochs: 1, crashes: 1, restarts: 1, writes: Writes::HistoryFirst, ..base },
        ),
    ]
}

/// Returns the scopes in which servers elect their leader by votes.
fn scopes_with_votes() -> Vec<Scope<Bounds>> {
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let votes = Bounds {
        election: Elections::Votes,
        logs: Logs::Committed,
        commands: 0,
        ..Bounds::default()
    };
    vec![
        scope(
            "election",
            "the vote exchange alone, and a crash with restart",
            Bounds { epochs: 1, rounds: 1, crashes: 1, restarts: 1, ..votes.clone() },
        ),
        scope(
            "second-round",
            "the vote exchange alone in two rounds, and a crash with restart",
            Bounds { epochs: 1, crashes: 1, restarts: 1, ..votes.clone() },
        ),
        scope("votes", "the vote exchange, discovery and synchronisation", votes.clone()),
        scope(
            "elected",
            "like `votes` with a command; all servers must elect a leader and follow it",
            Bounds { commands: 1, progress: 1, ..votes.clone() },
        ),
        Scope {
            name: "one-down",
            summary: "an ensemble of four servers elects a leader by votes while one of them is down, so that all \
                      others must agree",
            bounds: Bounds { servers: 4, crashes: 1, ..votes.clone() },
            script: vec![Crash(S4)],
        },
        Scope {
            name: "early-followers",
            summary: "begins when S1 and S3 follow S2, which has not decided yet that it leads",
            bounds: votes,
            script: early_followers(),
        },
    ]
}

/// Returns the scopes in which `check --network` begins.
fn scopes_for_networks() -> Vec<Scope<Bounds>> {
    let follows = |server, peers| Timeout(server, "Follow(Name(4))").with(peers);
    vec![
        Scope {
            name: "network-3",
            summary: "for --network: two epochs, one command, a lost connection",
            bounds: Bounds { timeouts: 1, ..Bounds::default() },
            script: Vec::new(),
        },
        Scope {
            name: "any-leader-5",
            summary: "for --network: one command and five servers, any of which can lead",
            bounds: Bounds { servers: 5, epochs: 1, ..Bounds::default() },
            script: Vec::new(),
        },
        Scope {
            name: "network-5",
            summary: "one command; begins when four servers follow S5",
            bounds: Bounds { servers: 5, epochs: 1, ..Bounds::default() },
            script: vec![
                follows(S1, &[S5]),
                follows(S2, &[S1, S5]),
                follows(S3, &[S5]),
                follows(S4, &[S5]),
            ],
        },
    ]
}

const S1: usize = 0;
const S2: usize = 1;
const S3: usize = 2;
const S4: usize = 3;
const S5: usize = 4;

/// Script in which S1 and S3 receive the vote of S2, which beats their own votes. Both adopt this vote and
/// follow S2, before S2 itself has decided that it leads.
fn early_followers() -> Vec<Cue> {
    let follows = |server| {
        [
            Deliver(S2, server, "Notification"),
            Timeout(server, "Decide"),
            // Delivers the two notifications that `server` has sent to S2 before its CEPOCH: first its vote
            // for itself, then its vote for S2.
            Deliver(server, S2, "Notification"),
            Deliver(server, S2, "Notification"),
            Deliver(server, S2, "CEpoch"),
        ]
    };
    [follows(S1), follows(S3)].concat()
}
