//! Small scopes in which servers have slow disks, so that a crash between two writes erases a part of what a server knew.
//! After each fault, the cluster has to work again.

use checker::system::Cue::{self, Client, Deliver, Timeout};

use super::{Bounds, Effect, Reading, S1, S2, S3, S4, S5};
use registry::Scope;

pub(crate) fn scopes() -> Vec<Scope<Bounds>> {
    let base = Bounds::default();
    let calm = Bounds { disk: 1, progress: 1, crashes: 0, restarts: 0, commands: 0, ..base };
    [logs(&calm), votes(&calm)].concat()
}

/// Scopes in which disks write entries, snapshots and membership changes.
fn logs(calm: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "snapshots-on-disk",
            summary: "begins when S1 leads two servers with slow disks, which write snapshots and answer a read",
            bounds: Bounds {
                servers: 2,
                commands: 1,
                snapshots: 2,
                reads: 1,
                reading: Reading::Index,
                crashes: 1,
                restarts: 1,
                ..calm.clone()
            },
            script: elected_on_disk(S1, S2),
        },
        Scope {
            name: "snapshot-for-disk",
            summary: "begins when a snapshot is on its way to S3, whose slow disk has no entry yet",
            bounds: Bounds { terms: 1, commands: 2, snapshots: 1, ..calm.clone() },
            script: [elected_on_disk(S1, S2), missed_on_disk()].concat(),
        },
        Scope {
            name: "refusal-on-disk",
            summary: "begins when three entries are on their way to S2 one by one: S2 must not promise the first one before \
                      its slow disk has it",
            bounds: Bounds {
                servers: 2,
                terms: 1,
                commands: 3,
                pipeline: 1,
                batch: 1,
                ..calm.clone()
            },
            script: [elected_on_disk(S1, S2), vec![Client(S1); 3], vec![Timeout(S1, "Disk"); 3]]
                .concat(),
        },
        Scope {
            name: "change-for-disk",
            summary: "begins when S1 and S2 have added S3, whose slow disk has no entry yet",
            bounds: Bounds {
                terms: 1,
                members: 2,
                changes: 1,
                effect: Effect::Applied,
                retries: 1,
                blank: 1,
                ..calm.clone()
            },
            script: [elected_on_disk(S1, S2), added_on_disk()].concat(),
        },
        Scope {
            name: "overwritten-on-disk",
            summary: "begins when S2 leads term 2, and the disk of S1 has an entry that S2 replaces",
            bounds: Bounds { terms: 3, blank: 1, ..calm.clone() },
            script: overwritten_on_disk(),
        },
        Scope {
            name: "cut-before-disk",
            summary: "begins when two leaders have sent entries to S5: the later one can cut off what the slow disk lacks",
            bounds: Bounds { servers: 5, commands: 1, blank: 1, ..calm.clone() },
            script: two_leaders_of_five(),
        },
    ]
}

/// Scopes in which disks write votes, and the terms of leaders.
fn votes(calm: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "vote-on-disk",
            summary: "begins when S1 asks for votes: S3 can vote, and stand for election before its disk has the vote",
            bounds: Bounds { ..calm.clone() },
            script: vec![
                Timeout(S1, "Election"),
                Timeout(S1, "Disk"),
                Timeout(S1, "Disk"),
                Deliver(S1, S3, "RequestVote"),
            ],
        },
        Scope {
            name: "lone-disk",
            summary: "a cluster of one server with a slow disk, which must have its vote before it leads",
            bounds: Bounds { servers: 1, commands: 1, crashes: 1, restarts: 1, ..calm.clone() },
            script: Vec::new(),
        },
        Scope {
            name: "lease-on-disk",
            summary: "begins when S1 leads, and S3 has heard of no term yet: the disk of S3 must have the term before S3 \
                      promises S1 a lease",
            bounds: Bounds {
                terms: 1,
                commands: 0,
                blank: 1,
                reads: 1,
                reading: Reading::Lease,
                ..calm.clone()
            },
            script: elected_on_disk(S1, S2),
        },
    ]
}

/// Returns the script in which S1, the leader of term 1, writes an entry to its disk that no other server receives.
/// Then S2 leads term 2 with the vote of S3.
fn overwritten_on_disk() -> Vec<Cue> {
    [elected_on_disk(S1, S2), vec![Timeout(S1, "Disk")], elected_on_disk(S2, S3)].concat()
}

/// Returns the script in which S1 sends two entries in term 1, and S2 one in term 2, which it commits. It takes five
/// servers to elect S2 without both S1 and the receiver of its entries.
fn two_leaders_of_five() -> Vec<Cue> {
    let write = |server| Timeout(server, "Disk");
    let elected = |candidate| {
        let ask = Deliver(candidate, S4, "RequestVote");
        let vote = vec![ask, write(S4), write(S4), Deliver(S4, candidate, "VoteReply")];
        [elected_on_disk(candidate, S3), vote].concat()
    };
    let store = |server| {
        vec![
            Deliver(S2, server, "AppendEntries"),
            write(server),
            Deliver(server, S2, "AppendReply"),
        ]
    };
    let append = vec![Client(S1), write(S1), write(S1)];
    let hear = vec![Deliver(S1, S2, "RequestVote"), Deliver(S1, S5, "RequestVote")];
    [elected(S1), append, hear, elected(S2), vec![write(S2)], store(S3), store(S4)].concat()
}

/// Returns the script in which the leader S1 commits an entry with S2, and replaces it by a snapshot before S3 has
/// received it.
fn missed_on_disk() -> Vec<Cue> {
    vec![
        Client(S1),
        Timeout(S1, "Disk"),
        Deliver(S1, S2, "AppendEntries"),
        Timeout(S2, "Disk"),
        Deliver(S2, S1, "AppendReply"),
        Timeout(S1, "Compact"),
        Client(S1),
    ]
}

/// Returns the script in which the leader S1 commits its first entry with S2, and then a change that adds S3.
fn added_on_disk() -> Vec<Cue> {
    let commit = |entries| {
        vec![
            Timeout(S1, "Disk"),
            Deliver(S1, S2, entries),
            Timeout(S2, "Disk"),
            Deliver(S2, S1, "AppendReply"),
        ]
    };
    let add = vec![Timeout(S1, "Asked(Add(Name(2)))")];
    [
        commit("AppendEntries"),
        add,
        commit("AppendEntries { term: 1, prev_log_index: 1, prev_log_term: 1, entries: [E"),
    ]
    .concat()
}

/// Returns the script in which a server with a slow disk wins an election with the vote of one other server.
pub(crate) fn elected_on_disk(candidate: usize, voter: usize) -> Vec<Cue> {
    let write = |server| Timeout(server, "Disk");
    vec![
        Timeout(candidate, "Election"),
        write(candidate),
        write(candidate),
        Deliver(candidate, voter, "RequestVote"),
        write(voter),
        write(voter),
        Deliver(voter, candidate, "VoteReply"),
    ]
}
