//! Scopes of Raft: the finite instances that can be checked, the bounds that define them, and the scripts of
//! events with which some of them begin.

pub(crate) mod cluster_operation_scopes;
pub(crate) mod combined_scopes;
pub(crate) mod disk_scopes;
pub(crate) mod leader_crash_scopes;
pub(crate) mod leader_scopes;
pub(crate) mod network_scopes;

use checker::system::Cue::{self, Client, Crash, Deliver, Lose, Restart, Timeout};

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of Raft. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of servers
        servers: 1..=7 = 3,
        /// highest term that a run can reach
        terms: 1..=9 = 2,
        /// number of commands that clients send
        commands: 0..=9 = 1,
        /// number of crashes in a run
        crashes: 0..=9 = 1,
        /// number of restarts after crashes
        restarts: 0..=9 = 1,
        /// number of messages that arrive twice
        duplicates: 0..=9 = 0,
        /// number of messages that the network loses; 0 finds the same violations, because messages may never arrive
        losses: 0..=9 = 0,
        /// number of heartbeats in addition to those after an election or a commit
        heartbeats: 0..=9 = 0,
        /// number of times that a leader sends unacknowledged entries again
        retries: 0..=9 = 0,
        /// 1: servers reject requests of earlier terms, so that the sender learns the later term
        rejections: 0..=1 = 0,
        /// 1: other actors continue while an actor is down; 0 finds the same violations, because messages may be late
        downtime: 0..=1 = 0,
        /// 1: remove messages that can have no effect any more, so that the search has fewer states
        purge: 0..=1 = 1,
        /// 1: a timeout or command and all messages that follow from it are one event (an atomic round)
        rounds: 0..=1 = 0,
        /// which properties are checked for the commands of a crashed leader
        fate: Fate {
            /// no properties about the commands of a crashed leader
            Any = "any",
            /// entries stored by a majority are kept; commands that no leader received are not applied
            Sure = "sure",
            /// like `sure`; also, the first command survives in some runs, and is overwritten in others
            Open = "open",
        } = Any,
        /// number of times that a server is cut off from the others
        cuts: 0..=3 = 0,
        /// number of servers, from S1 on, that still reach each other while they are cut off; 0: none
        together: 0..=3 = 0,
        /// 1: disk writes take time, and a server can crash between two of them
        disk: 0..=1 = 0,
        /// number of reads by clients, which alternate with the commands
        reads: 0..=3 = 0,
        /// how clients read
        reading: Reading {
            /// each read is an entry of the log
            Log = "log",
            /// from the leader, after a majority has confirmed that it still leads
            Index = "read-index",
            /// like `read-index`, but for some ticks after a confirmation the leader answers at once
            Lease = "lease",
        } = Log,
        /// 1: clients also read from followers
        anywhere: 0..=1 = 0,
        /// number of ticks of each server's clock, which only leases need
        ticks: 0..=9 = 0,
        /// largest number of ticks by which a clock can have got ahead of another since the start
        drift: 0..=1 = 0,
        /// number of requests that clients send again, in the same order, after they have sent all of them once
        resends: 0..=6 = 0,
        /// 1: servers remember the requests that they have executed, and execute none twice
        sessions: 0..=1 = 0,
        /// number of membership changes that an operator requests
        changes: 0..=5 = 0,
        /// number of initial members, from S1 on; 0: all servers
        members: 0..=7 = 0,
        /// number of members after a joint consensus (the last servers); 0: members change one by one
        goal: 0..=7 = 0,
        /// 1: a new server joins as a learner before it votes
        learners: 0..=1 = 0,
        /// when a new configuration takes effect on a server
        effect: Effect {
            /// as soon as the configuration is in the server's log
            Log = "log",
            /// when the server has applied the configuration, as in etcd
            Applied = "applied",
        } = Log,
        /// 1: a leader begins its term with an empty entry
        blank: 0..=1 = 0,
        /// number of snapshots that servers write, to remove applied entries from their logs
        snapshots: 0..=5 = 0,
        /// 1: before a server stands for election, it asks the others whether its log is good enough
        prevote: 0..=1 = 0,
        /// 1: a server ignores candidates while it still receives messages from a leader
        loyalty: 0..=1 = 0,
        /// 1: a leader steps down if no majority has answered it during an election timeout
        checks: 0..=1 = 0,
        /// number of times that an operator asks a leader to hand over its leadership to another server
        transfers: 0..=5 = 0,
        /// 1: a leader sends further entries without waiting for answers (pipelining)
        pipeline: 0..=1 = 0,
        /// largest number of entries in one message; 0: no limit
        batch: 0..=9 = 0,
        /// 1: also check that the cluster works again after faults, and keeps what it promised; this takes longer
        progress: 0..=1 = 0,
        /// 1: a server commits entries first, and applies them in a later event of its own
        applying: 0..=1 = 0,
        /// number of election timeouts, of all servers together; 0: only `terms` limits them
        elections: 0..=9 = 0,
    }
}

impl Bounds {
    /// Returns whether servers answer clients. In scopes without reads and sessions, no property depends on the
    /// answers, and they would only add states.
    pub(super) fn has_answers(&self) -> bool {
        self.reads > 0 || self.sessions == 1
    }

    /// Returns the bounds on timers that exist only if they are above 0, each with its name and its value.
    pub(super) fn part_timer_bounds(&self) -> [(&'static str, u8); 5] {
        let Bounds { cuts, changes, transfers, snapshots, elections, .. } = *self;
        [
            ("cuts", cuts),
            ("changes", changes),
            ("transfers", transfers),
            ("snapshots", snapshots),
            ("elections", elections),
        ]
    }

    /// Returns the index of the bound `name` in `Environment::timers`, the list of bounds on timers.
    /// Heartbeats and retries are first in that list, followed by the optional parts whose bound is above 0.
    pub(super) fn timer_bound_index(&self, name: &str) -> Option<usize> {
        let part_timer_bounds = self.part_timer_bounds();
        let before = part_timer_bounds.iter().take_while(|(known, _)| *known != name);
        Some(2 + before.filter(|(_, bound)| *bound > 0).count())
    }

    /// Returns the number of servers that are members at the beginning.
    pub(super) fn initial_members(&self) -> u8 {
        if self.members == 0 || self.changes == 0 { self.servers } else { self.members }
    }

    /// Returns whether a membership change can be committed within these bounds.
    pub(super) fn can_change(&self) -> bool {
        let Bounds { changes, goal, blank, commands, effect, .. } = *self;
        // Before the first change, the leader has to commit an entry of its own term: an empty one, or a command.
        // Only `Effect::Applied` does not require that.
        changes > 0
            && (blank == 1 || commands > 0 || effect == Effect::Applied)
            && match goal {
                0 => self.initial_members() >= 2 || self.servers > self.initial_members(),
                goal => goal.min(self.initial_members()) < self.servers,
            }
    }

    /// Returns whether any rule depends on which other servers a server has recently received messages from.
    pub(super) fn has_contact(&self) -> bool {
        self.prevote == 1 || self.loyalty == 1 || self.checks == 1 || self.transfers > 0
    }

    /// Returns whether each election ends within the event that starts it. The properties about deposed
    /// leaders hold only in such scopes. In others, messages that were sent before an election can depose the
    /// new leader.
    pub(super) fn elections_end_in_event(&self) -> bool {
        self.rounds == 1 && self.disk == 0 && self.cuts == 0
    }

    /// Returns whether servers have clocks, which only leases need.
    pub(super) fn has_clocks(&self) -> bool {
        self.reads > 0 && self.reading == Reading::Lease
    }
}

/// The optional parts that a scope turns on, in the form in which the algorithm reads them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Parts {
    /// Whether disk writes take time.
    pub disk: bool,
    /// Whether the links of a server can be cut.
    pub cuts: bool,
    /// Number of servers, from S1 on, that still reach each other while they are cut off.
    pub together: u8,
    /// Whether servers answer clients.
    pub answers: bool,
    /// Whether servers execute a repeated command only once.
    pub sessions: bool,
    /// Whether servers have clocks.
    pub clocks: bool,
    /// Whether servers can crash.
    pub crashes: bool,
    /// Whether messages that do not arrive at once are lost.
    pub rounds: bool,
    /// Whether clients also read from followers.
    pub anywhere: bool,
    /// Largest difference between two clocks, in ticks.
    pub drift: u8,
    /// Settings for membership changes; `None` if the members never change.
    pub membership: Option<Membership>,
    /// Whether a leader begins its term with an empty entry.
    pub blank: bool,
    /// Whether servers write snapshots and cut their logs.
    pub snapshots: bool,
    /// Whether a server records which others it has recently received messages from, because a rule depends on
    /// that.
    pub contact: bool,
    /// Whether a server asks the others if they would vote for it, before it stands for election (pre-vote).
    pub prevote: bool,
    /// Whether a server ignores candidates while it still receives messages from a leader.
    pub loyalty: bool,
    /// Whether a leader steps down if no majority has answered it during an election timeout.
    pub checks: bool,
    /// Whether a leader can hand over its leadership to another server.
    pub transfers: bool,
    /// Whether a leader sends further entries without waiting for answers.
    pub pipeline: bool,
    /// Largest number of entries in one message; 0 for no limit.
    pub batch: u8,
    /// Whether a server applies entries in an event of its own, after it has committed them.
    pub applies_later: bool,
}

/// The settings of a scope for membership changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Membership {
    /// Number of servers that are members at the beginning, from S1 on.
    pub initial_members: u8,
    /// Number of members after a joint consensus (the last servers of the cluster); 0 if members change one
    /// by one.
    pub goal: u8,
    /// Whether a new server joins as a learner before it votes.
    pub learners: bool,
    /// The moment when a new configuration takes effect on a server.
    pub effect: Effect,
}

impl Parts {
    /// Returns the optional parts that these bounds turn on.
    pub fn of(bounds: &Bounds) -> Parts {
        Parts {
            disk: bounds.disk == 1,
            cuts: bounds.cuts > 0,
            together: bounds.together,
            answers: bounds.has_answers(),
            sessions: bounds.sessions == 1,
            clocks: bounds.has_clocks(),
            crashes: bounds.crashes > 0,
            rounds: bounds.rounds == 1,
            anywhere: bounds.anywhere == 1,
            drift: bounds.drift,
            membership: (bounds.changes > 0).then(|| Membership {
                initial_members: bounds.initial_members(),
                goal: bounds.goal,
                learners: bounds.learners == 1,
                effect: bounds.effect,
            }),
            blank: bounds.blank == 1,
            snapshots: bounds.snapshots > 0,
            contact: bounds.has_contact(),
            prevote: bounds.prevote == 1,
            loyalty: bounds.loyalty == 1,
            checks: bounds.checks == 1,
            transfers: bounds.transfers > 0,
            pipeline: bounds.pipeline == 1,
            batch: bounds.batch,
            applies_later: bounds.applying == 1,
        }
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let base = Bounds::default();
    // In an atomic round, one event includes the delivery of all answers to its messages. Rejections are such
    // answers, and therefore `rejections` must be 1.
    let rounds = Bounds { rounds: 1, rejections: 1, crashes: 0, restarts: 0, ..base.clone() };
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let mut scopes = vec![
        scope(
            "small",
            "one command, and a crash with restart; the search takes less than a second",
            base.clone(),
        ),
        scope(
            "default",
            "competing leaders, two commands, a crash with restart, and a message that arrives twice",
            Bounds { commands: 2, duplicates: 1, ..base.clone() },
        ),
        scope(
            "large",
            "like `default` with three terms; the search takes half a minute and 250 MB of memory",
            Bounds { terms: 3, commands: 2, duplicates: 1, ..base.clone() },
        ),
        scope(
            "rejections",
            "servers reject requests of earlier terms, and the sender learns the later term from the rejection",
            Bounds { crashes: 0, restarts: 0, rejections: 1, ..base.clone() },
        ),
        scope(
            "three-commands",
            "two terms, three commands, no faults",
            Bounds { crashes: 0, restarts: 0, commands: 3, ..base.clone() },
        ),
        scope(
            "figure-8",
            "Figure 8 of the paper: four terms and two commands, in atomic rounds (each message arrives at \
             once or is lost)",
            Bounds { terms: 4, commands: 2, ..rounds.clone() },
        ),
        scope(
            "four-servers",
            "elections among four servers, in atomic rounds (each message arrives at once or is lost)",
            Bounds { servers: 4, commands: 0, ..rounds.clone() },
        ),
        scope(
            "three-entries",
            "four terms and three commands, in atomic rounds (each message arrives at once or is lost): the \
             longer of two logs can be the less up-to-date one",
            Bounds { terms: 4, commands: 3, ..rounds.clone() },
        ),
        scope(
            "five-servers",
            "one command among five servers, of which three are a majority, in atomic rounds (each \
             message arrives at once or is lost)",
            Bounds { servers: 5, ..rounds },
        ),
        scope(
            "large-5",
            "five servers, a command and a change of leader, message by message",
            Bounds { servers: 5, crashes: 0, restarts: 0, ..Bounds::default() },
        ),
        scope(
            "late-votes",
            "four servers without atomic rounds, and one message that arrives twice",
            Bounds { servers: 4, crashes: 0, restarts: 0, duplicates: 1, ..base.clone() },
        ),
    ];
    scopes.extend(scripted_scopes(base.clone()));
    scopes.extend(split_brains(base.clone()));
    scopes.extend(part_scopes(base));
    scopes
}

/// Scopes that begin after a script of events, in a state that a search from the start would reach only after
/// many steps.
fn scripted_scopes(base: Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "late-answer",
            summary: "begins when S3 leads term 4, while an answer to the leader of term 3 is still in \
                      flight",
            bounds: Bounds { terms: 6, commands: 4, crashes: 0, restarts: 0, ..base.clone() },
            script: late_answer(),
        },
        Scope {
            name: "empty-heartbeat",
            summary: "begins when S1 leads term 2, and S3 has an entry that no other server has",
            bounds: Bounds { commands: 3, crashes: 0, restarts: 0, heartbeats: 1, ..base.clone() },
            script: empty_heartbeat(),
        },
        Scope {
            name: "lost-entries",
            summary: "begins when S1 leads, and its entry was lost on the way to all others: S1 sends the \
                      entry again",
            bounds: Bounds { terms: 1, crashes: 0, restarts: 0, retries: 1, ..base.clone() },
            script: vec![election(S1, &[S2, S3]), Client(S1).with(&[])],
        },
        Scope {
            name: "half-replicated",
            summary: "begins when the leader S1 has crashed with an entry that no other server has",
            bounds: Bounds { terms: 3, commands: 2, downtime: 1, ..base.clone() },
            script: half_replicated(),
        },
        Scope {
            name: "first-come",
            summary: "begins with the logs of ZAB's scope `election`: S1 and S2 have an entry that S3 \
                      lacks, and S1 is the first to ask for a vote",
            bounds: Bounds { terms: 3, ..base },
            script: first_come(),
        },
    ]
}

/// Scopes in which the leader is cut off from a majority, while clients still reach it.
fn split_brains(base: Bounds) -> Vec<Scope<Bounds>> {
    let base = Bounds { commands: 2, crashes: 0, restarts: 0, cuts: 1, ..base };
    let cut = |server| Timeout(server, "Cut");
    vec![
        Scope {
            name: "split-brain",
            summary: "begins when the leader S1 is cut off: the others elect a new leader, both leaders \
                      accept commands, and the network heals",
            bounds: base.clone(),
            script: vec![election(S1, &[S2, S3]), cut(S1)],
        },
        Scope {
            name: "split-brain-two",
            summary: "like `split-brain` with two servers: neither side can commit anything until the \
                      network heals",
            bounds: Bounds { servers: 2, ..base.clone() },
            script: vec![election(S1, &[S2]), cut(S1)],
        },
        Scope {
            name: "split-brain-four",
            summary: "begins when S1 and S2 are cut off from S3 and S4: neither half has a majority, and nothing \
                      is committed until the network heals, so four servers are no better than three",
            bounds: Bounds { servers: 4, cuts: 2, together: 2, commands: 1, ..base },
            script: vec![election(S1, &[S2, S3, S4]), cut(S1), cut(S2)],
        },
    ]
}

/// Scopes with slow disks, repeated requests, or reads that bypass the log.
fn part_scopes(base: Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { crashes: 0, restarts: 0, ..base.clone() };
    let by_index = Bounds { reads: 1, reading: Reading::Index, ..calm.clone() };
    let elected = election(S1, &[S2, S3]);
    let behind = |name, summary, bounds, events: &[Cue]| {
        let script = [std::slice::from_ref(&elected), events].concat();
        Scope { name, summary, bounds, script }
    };
    vec![
        Scope {
            name: "unsynced-tail",
            summary: "disk writes take time, and a server can crash between any two of them",
            bounds: Bounds { disk: 1, ..base },
            script: Vec::new(),
        },
        behind(
            "sessions",
            "begins when S1 leads: a client sends a command, a read, and the command again; each is \
             applied once",
            Bounds { reads: 1, resends: 1, sessions: 1, ..calm.clone() },
            &[],
        ),
        behind(
            "read-index",
            "begins when S1 leads: before it answers a read, a leader asks a majority whether it still \
             leads",
            Bounds { commands: 2, ..by_index.clone() },
            &[],
        ),
        behind(
            "follower-reads",
            "begins when S1 leads: a follower answers a read when it has applied the index that the \
             leader has named",
            Bounds { anywhere: 1, ..by_index.clone() },
            &[],
        ),
        behind(
            "lease",
            "begins when S2 has promised S1 a lease, and clocks can differ by a tick: during the lease, \
             S1 answers reads without asking other servers",
            Bounds { commands: 2, reads: 2, reading: Reading::Lease, ticks: 3, drift: 1, ..calm },
            &[
                Client(S1).with(&[S2, S3]),
                Timeout(S1, "Tick"),
                Client(S1),
                Deliver(S1, S2, "ReadHeartbeat"),
                Lose(S1, S3, "ReadHeartbeat"),
            ],
        ),
        behind(
            "late-heartbeat",
            "begins when S1 has answered a read, and the acknowledgement of S3 for this read is still in \
             flight",
            Bounds { commands: 3, reads: 2, ..by_index },
            &[
                Client(S1).with(&[S2, S3]),
                Client(S1),
                Deliver(S1, S2, "ReadHeartbeat"),
                Deliver(S1, S3, "ReadHeartbeat"),
                Deliver(S2, S1, "ReadHeartbeatReply"),
            ],
        ),
    ]
}

pub(super) const S1: usize = 0;
pub(super) const S2: usize = 1;
pub(super) const S3: usize = 2;
pub(super) const S4: usize = 3;
pub(super) const S5: usize = 4;

/// Returns the step of a script in which `candidate` starts an election, and in which the messages that
/// follow reach only the servers in `reached`.
pub(super) fn election(candidate: usize, reached: &[usize]) -> Cue {
    Timeout(candidate, "Election").with(reached)
}

/// Returns the script in which S2 stores two entries for S1, the leader of term 3. The answer of S2 is still
/// in flight when S3, the leader of term 4, has overwritten both entries everywhere.
fn late_answer() -> Vec<Cue> {
    vec![
        // Term 1: S1 appends two entries that nobody else receives.
        election(S1, &[S2]),
        Client(S1).with(&[]),
        Client(S1).with(&[]),
        // Term 2: S3 appends an entry that nobody else receives. S1 does not lead any more.
        election(S3, &[]),
        election(S3, &[S1, S2]),
        Client(S3).with(&[]),
        // Term 3: S1 leads again. Its messages are delivered one by one, up to the answer of S2.
        Timeout(S1, "Election"),
        Deliver(S1, S3, "RequestVote"),
        Deliver(S1, S2, "RequestVote"),
        Deliver(S2, S1, "VoteReply"),
        Lose(S1, S3, "AppendEntries"),
        Deliver(S1, S2, "AppendEntries"),
        Deliver(S2, S1, "AppendReply"),
        Deliver(S1, S2, "AppendEntries"),
        Deliver(S2, S1, "AppendReply"),
        Deliver(S1, S2, "AppendEntries"),
        // Term 4: S3 wins, because its last entry has a later term than that of S2, and overwrites both
        // entries.
        election(S3, &[S1, S2]),
    ]
}

/// Returns the script in which S3, the leader of term 1, has two entries, of which S1 stores only the first
/// and S2 none. Then S1 leads term 2 with the vote of S2.
fn empty_heartbeat() -> Vec<Cue> {
    vec![
        election(S3, &[S1, S2]),
        // The first entry reaches S1, but S3 never receives the answer and commits nothing.
        Client(S3),
        Deliver(S3, S1, "AppendEntries"),
        Lose(S1, S3, "AppendReply"),
        Lose(S3, S2, "AppendEntries"),
        Client(S3).with(&[]),
        election(S1, &[S2]),
    ]
}

/// Returns the script in which S2, the leader of term 1, commits an entry with S1, crashes, and restarts. No
/// server leads when S1 asks S2 for its vote.
fn first_come() -> Vec<Cue> {
    vec![
        election(S2, &[S1, S3]),
        Client(S2).with(&[S1]),
        Crash(S2),
        Restart(S2),
        Timeout(S1, "Election"),
        Lose(S1, S3, "RequestVote"),
    ]
}

/// Returns the script in which S1, the leader of term 1, appends an entry and crashes before any other server
/// has stored it. The messages of S1 are still in flight.
fn half_replicated() -> Vec<Cue> {
    vec![election(S1, &[S2, S3]), Client(S1), Crash(S1)]
}
