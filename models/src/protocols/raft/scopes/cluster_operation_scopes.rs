//! The finite instances of Raft for clusters in long operation: with snapshots, membership changes,
//! disruptive servers and pipelining.

use checker::system::Cue::{Client, Deliver, Lose, Timeout};

use super::{Bounds, Effect, Reading, S1, S2, S3, S4, election};
use registry::Scope;

pub(crate) fn scopes() -> Vec<Scope<Bounds>> {
    let base = Bounds::default();
    let mut scopes = snapshots(base.clone());
    scopes.extend(memberships(base.clone()));
    scopes.extend(contacts(base.clone()));
    scopes.extend(pipelines(base.clone()));
    let calm = Bounds { progress: 1, crashes: 0, restarts: 0, commands: 0, ..base.clone() };
    let rounds = Bounds { rounds: 1, rejections: 1, blank: 1, ..calm };
    scopes.extend(recoveries(&rounds));
    scopes.extend(changes_with_snapshots(&rounds));
    scopes.extend(different_logs(&rounds));
    scopes.extend(recoveries_with_late_messages(base.clone()));
    scopes.extend(changes_with_other_parts(base.clone()));
    scopes.extend(changes_with_disks_and_reads(base));
    scopes
}

/// Scopes in which the membership changes, one server at a time or by a joint consensus.
fn memberships(base: Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { commands: 0, crashes: 0, restarts: 0, ..base };
    let rounds = Bounds { rounds: 1, rejections: 1, ..calm };
    vec![
        Scope {
            name: "membership",
            summary: "begins when S1 leads four servers, which an operator removes and adds one at a time",
            bounds: Bounds { servers: 4, terms: 3, commands: 1, changes: 2, ..rounds.clone() },
            script: vec![election(S1, &[S2, S3, S4])],
        },
        Scope {
            name: "membership-applied",
            summary: "like `membership`, but a change takes effect when it is applied, as in etcd",
            bounds: Bounds {
                servers: 4,
                terms: 3,
                changes: 2,
                effect: Effect::Applied,
                ..rounds.clone()
            },
            script: vec![election(S1, &[S2, S3, S4])],
        },
        Scope {
            name: "joint-consensus",
            summary: "begins when S1 leads three servers, which become five by a joint consensus",
            bounds: Bounds {
                servers: 5,
                members: 3,
                goal: 5,
                changes: 1,
                blank: 1,
                ..rounds.clone()
            },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "joint-consensus-applied",
            summary: "`joint-consensus` without atomic rounds; changes take effect when applied, as in etcd",
            bounds: Bounds {
                servers: 5,
                members: 3,
                goal: 5,
                changes: 1,
                effect: Effect::Applied,
                rounds: 0,
                rejections: 0,
                ..rounds.clone()
            },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "learner",
            summary: "begins when S1 leads two servers: a third one joins as a learner before it votes",
            bounds: Bounds {
                members: 2,
                terms: 3,
                changes: 2,
                learners: 1,
                commands: 1,
                blank: 1,
                ..rounds.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "replacement",
            summary: "begins when S1 leads three servers: an operator can remove a crashed one, and add S4",
            bounds: Bounds {
                servers: 4,
                members: 3,
                changes: 2,
                blank: 1,
                crashes: 1,
                restarts: 1,
                ..rounds
            },
            script: vec![election(S1, &[S2, S3])],
        },
    ]
}

/// Scopes in which servers write snapshots and cut their logs.
fn snapshots(base: Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { crashes: 0, restarts: 0, snapshots: 1, ..base };
    vec![
        Scope {
            name: "snapshots",
            summary: "begins when S1 leads and S3 has missed an entry: servers write snapshots and cut \
                      their logs",
            bounds: Bounds { commands: 3, ..calm.clone() },
            script: vec![election(S1, &[S2, S3]), Client(S1).with(&[S2])],
        },
        Scope {
            name: "late-snapshot",
            summary: "begins when S1 has committed an entry that S3 lacks, and entries for S3 are in \
                      flight: a snapshot can arrive late, when the log of S3 is already longer",
            bounds: Bounds { commands: 3, ..calm.clone() },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1),
                Lose(S1, S3, "AppendEntries"),
                Deliver(S1, S2, "AppendEntries"),
                Client(S1),
                Lose(S1, S2, "AppendEntries"),
                Deliver(S2, S1, "AppendReply"),
            ],
        },
        Scope {
            name: "snapshot-sessions",
            summary: "begins when S1 leads: a client sends a command again, after a snapshot may have \
                      replaced its entry",
            bounds: Bounds {
                resends: 1,
                sessions: 1,
                crashes: 1,
                restarts: 1,
                rounds: 1,
                rejections: 1,
                ..calm
            },
            script: vec![election(S1, &[S2, S3])],
        },
    ]
}

/// Scopes in which servers disturb a leader, or a leader loses contact to the majority.
fn contacts(base: Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { commands: 0, crashes: 0, restarts: 0, ..base };
    let rounds = Bounds { rounds: 1, rejections: 1, ..calm };
    let removed = Bounds { servers: 4, changes: 1, blank: 1, prevote: 1, ..rounds.clone() };
    let elected = election(S1, &[S2, S3]);
    vec![
        Scope {
            name: "pre-vote",
            summary: "begins when S1 leads four servers: a removed server whose log is up to date can still \
                      depose the leader",
            bounds: removed.clone(),
            script: vec![election(S1, &[S2, S3, S4])],
        },
        Scope {
            name: "loyal-voters",
            summary: "like `pre-vote`, but servers ignore candidates while they receive messages from a leader, \
                      so that no server can depose it",
            bounds: Bounds { loyalty: 1, ..removed },
            script: vec![election(S1, &[S2, S3, S4])],
        },
        Scope {
            name: "check-quorum",
            summary: "begins when S1 leads: a leader steps down if no majority answers it",
            bounds: Bounds { commands: 1, prevote: 1, loyalty: 1, checks: 1, ..rounds.clone() },
            script: vec![elected.clone()],
        },
        Scope {
            name: "joint-check-quorum",
            summary: "begins when S1 leads two servers, which S3 can replace: during the joint consensus, S1 steps \
                      down unless majorities of the old and the new voters answer it",
            bounds: Bounds {
                members: 2,
                goal: 1,
                changes: 1,
                terms: 1,
                blank: 1,
                checks: 1,
                progress: 1,
                ..calm
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "transfer",
            summary: "begins when S1 leads: an operator asks it to hand over its leadership to another server",
            bounds: Bounds { commands: 1, transfers: 1, prevote: 1, loyalty: 1, ..rounds },
            script: vec![elected],
        },
    ]
}

/// The scope in which a leader sends entries without waiting for answers.
fn pipelines(base: Bounds) -> Vec<Scope<Bounds>> {
    let bounds = Bounds { commands: 2, crashes: 0, restarts: 0, pipeline: 1, batch: 1, ..base };
    vec![Scope {
        name: "pipelining",
        summary: "begins when S1 leads: it sends entries one by one, without waiting for answers",
        bounds,
        script: vec![election(S1, &[S2, S3])],
    }]
}

/// Small scopes in which the cluster has to work again after any fault. Each of them combines several parts.
fn recoveries(rounds: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "few-members",
            summary: "begins when S1 leads two servers, which an operator removes and adds one at a time",
            bounds: Bounds { members: 2, changes: 3, terms: 1, ..rounds.clone() },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "second-member",
            summary: "begins when S1 is the only member: S2 joins, and must agree to a pre-vote before it knows that",
            bounds: Bounds { servers: 2, members: 1, changes: 1, prevote: 1, ..rounds.clone() },
            script: vec![election(S1, &[])],
        },
        Scope {
            name: "smaller-cluster",
            summary: "begins when S1 leads three servers, which S4 alone replaces by a joint consensus",
            bounds: Bounds { servers: 4, members: 3, goal: 1, changes: 1, ..rounds.clone() },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "two-learners",
            summary: "begins when S1 is the only voter: other servers join as learners",
            bounds: Bounds { members: 1, learners: 1, changes: 3, terms: 1, ..rounds.clone() },
            script: vec![election(S1, &[])],
        },
        Scope {
            name: "learner-snapshot",
            summary: "begins when S1 is the only voter: S2 joins as a learner, and S1 can write a snapshot",
            bounds: Bounds {
                servers: 2,
                members: 1,
                learners: 1,
                changes: 1,
                commands: 1,
                snapshots: 1,
                terms: 1,
                ..rounds.clone()
            },
            script: vec![election(S1, &[])],
        },
    ]
}

/// Small scopes in which membership changes meet snapshots and restarts.
fn changes_with_snapshots(rounds: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "joint-snapshots",
            summary: "begins when S1 leads two servers: others replace them by a joint consensus",
            bounds: Bounds {
                servers: 4,
                members: 2,
                goal: 2,
                changes: 1,
                commands: 1,
                batch: 1,
                snapshots: 1,
                terms: 1,
                ..rounds.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "outgoing-snapshot",
            summary: "begins when S1 leads three servers: one that a joint consensus removes needs a snapshot",
            bounds: Bounds {
                servers: 4,
                members: 3,
                goal: 2,
                changes: 1,
                batch: 1,
                snapshots: 1,
                terms: 1,
                effect: Effect::Applied,
                ..rounds.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "applied-snapshots",
            summary: "begins when S1 leads two servers: changes count when they are applied",
            bounds: Bounds {
                members: 2,
                changes: 2,
                terms: 1,
                effect: Effect::Applied,
                snapshots: 1,
                applying: 1,
                ..rounds.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "applied-restart",
            summary: "begins when S1 leads two servers, which restart with a snapshot, and apply changes later",
            bounds: Bounds {
                servers: 2,
                changes: 1,
                commands: 1,
                terms: 1,
                effect: Effect::Applied,
                snapshots: 1,
                crashes: 1,
                restarts: 1,
                ..rounds.clone()
            },
            script: vec![election(S1, &[S2])],
        },
    ]
}

/// Small scopes in which the logs of servers differ.
fn different_logs(rounds: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "pre-vote-conflict",
            summary: "begins when S1 has the longest log, and S3 has the last entry of a later term",
            bounds: Bounds { terms: 3, commands: 4, prevote: 1, blank: 0, ..rounds.clone() },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1).with(&[]),
                Client(S1).with(&[]),
                Timeout(S3, "Silence").with(&[]),
                election(S3, &[S2]),
                Client(S3).with(&[]),
            ],
        },
        Scope {
            name: "missed-entry",
            summary: "begins when S1 leads and S3 has missed an entry, which a snapshot can replace",
            bounds: Bounds { commands: 3, snapshots: 1, blank: 0, ..rounds.clone() },
            script: vec![election(S1, &[S2, S3]), Client(S1).with(&[S2])],
        },
        Scope {
            name: "pipelined-conflict",
            summary: "begins when S1 leads term 3 with pipelining, and each log ends with another entry",
            bounds: Bounds {
                terms: 3,
                commands: 4,
                pipeline: 1,
                snapshots: 1,
                blank: 0,
                ..rounds.clone()
            },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1).with(&[S2, S3]),
                Client(S1).with(&[]),
                election(S3, &[S2]),
                Client(S3).with(&[]),
                Timeout(S1, "Heartbeat").with(&[S2]),
                election(S1, &[S2]),
            ],
        },
    ]
}

/// Small scopes like those of [`recoveries`], in which messages can arrive late.
fn recoveries_with_late_messages(base: Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { progress: 1, crashes: 0, restarts: 0, commands: 0, ..base };
    vec![
        Scope {
            name: "second-snapshot",
            summary: "begins when a snapshot is on its way to S3: a copy of it can arrive after later entries",
            bounds: Bounds {
                terms: 1,
                commands: 2,
                snapshots: 2,
                duplicates: 1,
                retries: 1,
                ..calm.clone()
            },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1).with(&[S2]),
                Timeout(S1, "Compact").with(&[]),
                Client(S1),
            ],
        },
        Scope {
            name: "overtaken-snapshot",
            summary: "begins when entries for S3 and a snapshot are in flight, and only the snapshot is committed",
            bounds: Bounds { terms: 1, commands: 2, snapshots: 1, retries: 1, ..calm.clone() },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1),
                Lose(S1, S3, "AppendEntries"),
                Deliver(S1, S2, "AppendEntries"),
                Client(S1),
                Lose(S1, S2, "AppendEntries"),
                Deliver(S2, S1, "AppendReply"),
                Timeout(S1, "Compact"),
                Timeout(S1, "Retry"),
            ],
        },
        Scope {
            name: "lost-answer",
            summary: "begins when S1 has committed an entry, and S3 can cut its log before S1 gets an answer",
            bounds: Bounds { terms: 1, commands: 2, snapshots: 1, ..calm.clone() },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1),
                Deliver(S1, S2, "AppendEntries"),
                Deliver(S2, S1, "AppendReply"),
            ],
        },
    ]
}

/// Scopes in which membership changes meet crashes, or entries that are applied late.
fn changes_with_other_parts(base: Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { crashes: 0, restarts: 0, commands: 0, ..base };
    let applied = Bounds { effect: Effect::Applied, changes: 2, ..calm };
    let rounds = |bounds| Bounds { rounds: 1, rejections: 1, ..bounds };
    vec![
        Scope {
            name: "unapplied-change",
            summary: "begins when S1 has removed S3, and S2 has not applied this change yet",
            bounds: rounds(Bounds { applying: 1, crashes: 1, restarts: 1, ..applied.clone() }),
            script: vec![
                election(S1, &[S2, S3]),
                Timeout(S1, "Asked(Remove(Name(2)))").with(&[S2]),
                Timeout(S1, "Apply").with(&[]),
            ],
        },
        Scope {
            name: "unapplied-transfer",
            summary: "begins when S1 has removed S3, and S2 has not applied this change yet: S2 must not stand for \
                      election, even if S1 hands over to it",
            bounds: rounds(Bounds { applying: 1, transfers: 1, ..applied.clone() }),
            script: vec![
                election(S1, &[S2, S3]),
                Timeout(S1, "Asked(Remove(Name(2)))").with(&[S2]),
                Timeout(S1, "Apply").with(&[]),
            ],
        },
        Scope {
            name: "promoted-learner",
            summary: "begins when S1 has made the learner S3 a voter, and no other server knows that yet",
            bounds: Bounds { members: 2, learners: 1, crashes: 1, progress: 1, ..applied.clone() },
            script: vec![
                election(S1, &[S2]),
                Timeout(S1, "Asked(AddLearner(Name(2)))").with(&[S2]),
                Timeout(S1, "Asked(Add(Name(2)))"),
                Deliver(S1, S2, "AppendEntries"),
                Deliver(S1, S3, "AppendEntries"),
                Deliver(S2, S1, "AppendReply"),
            ],
        },
        Scope {
            name: "early-joint-change",
            summary: "begins when S1 leads, and its first entry is in flight: S3 can replace S1 and S2",
            bounds: Bounds {
                members: 2,
                goal: 1,
                blank: 1,
                changes: 1,
                terms: 1,
                progress: 1,
                ..applied.clone()
            },
            script: vec![
                Timeout(S1, "Election"),
                Deliver(S1, S2, "RequestVote"),
                Deliver(S2, S1, "VoteReply"),
            ],
        },
        Scope {
            name: "late-joint-change",
            summary: "begins when S1 leads alone: S2 replaces it, and both can apply entries late",
            bounds: Bounds {
                servers: 2,
                members: 1,
                goal: 1,
                changes: 1,
                effect: Effect::Log,
                applying: 1,
                progress: 1,
                blank: 1,
                ..applied.clone()
            },
            script: vec![Timeout(S1, "Election")],
        },
    ]
}

/// Scopes in which membership changes meet a slow disk or reads.
fn changes_with_disks_and_reads(base: Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { crashes: 0, restarts: 0, commands: 0, ..base };
    let applied = Bounds { effect: Effect::Applied, changes: 2, ..calm.clone() };
    vec![
        Scope {
            name: "members-on-disk",
            summary: "begins when S1 is the only member: an operator adds and removes servers with slow disks",
            bounds: Bounds { servers: 2, members: 1, disk: 1, crashes: 1, restarts: 1, ..applied },
            script: vec![Timeout(S1, "Election"), Timeout(S1, "Disk"), Timeout(S1, "Disk")],
        },
        Scope {
            name: "read-during-change",
            summary: "begins when S1 leads four servers: after a removal, fewer servers have to confirm a read",
            bounds: Bounds {
                servers: 4,
                terms: 1,
                changes: 1,
                reads: 1,
                reading: Reading::Index,
                blank: 1,
                rounds: 1,
                rejections: 1,
                ..calm
            },
            script: vec![election(S1, &[S2, S3, S4])],
        },
    ]
}
