//! Scopes about leaders and their clients in situations that other scopes do not reach: a leader that has led before, a
//! bare majority, a lease after a restart, or a transfer of leadership that is asked for again.

use checker::system::Cue::{self, Client, Crash, Deliver, Lose, Restart, Timeout};

use super::{Bounds, Effect, Reading, S1, S2, S3, S4, S5, election};
use registry::Scope;

pub(crate) fn scopes() -> Vec<Scope<Bounds>> {
    let calm = Bounds { crashes: 0, restarts: 0, ..Bounds::default() };
    let by_index = Bounds { reads: 1, reading: Reading::Index, blank: 1, ..calm.clone() };
    let mut scopes = majorities(&calm, &by_index);
    scopes.extend(elections(&calm));
    scopes.extend(reads(&by_index));
    scopes.extend(reads_of_unapplied_entries(&by_index));
    scopes.extend(busy_leaders(&calm));
    let by_lease = Bounds { reading: Reading::Lease, ..calm };
    scopes.extend(leases(&by_lease));
    scopes.extend(promises(&by_lease));
    scopes.extend(promises_during_a_pre_vote(&by_lease));
    scopes.extend(late_messages(&by_lease));
    scopes
}

/// Scopes in which just as many servers run as a leader needs.
fn majorities(calm: &Bounds, by_index: &Bounds) -> Vec<Scope<Bounds>> {
    let refused = Bounds { checks: 1, progress: 1, ..calm.clone() };
    let alone = Bounds { terms: 1, progress: 1, checks: 1, ..by_index.clone() };
    vec![
        Scope {
            name: "lone-server",
            summary: "a cluster of one server, which elects itself and answers reads",
            bounds: Bounds { servers: 1, prevote: 1, snapshots: 1, ..alone.clone() },
            script: Vec::new(),
        },
        Scope {
            name: "lone-restart",
            summary: "a cluster of one server, with writes, reads, a snapshot and restarts",
            bounds: Bounds {
                servers: 1,
                terms: 3,
                commands: 2,
                crashes: 2,
                restarts: 2,
                snapshots: 1,
                blank: 0,
                ..alone.clone()
            },
            script: Vec::new(),
        },
        Scope {
            name: "bare-majority",
            summary: "begins when two of five servers have crashed: the leader S1 needs both S2 and S3 for each decision",
            bounds: Bounds { servers: 5, crashes: 2, ..alone },
            script: vec![election(S1, &[S2, S3, S4, S5]), Crash(S4), Crash(S5)],
        },
        Scope {
            name: "refused-entries",
            summary: "begins when S1 leads term 2, and S2 lacks an entry of term 1: S2 refuses the first message of \
                      S1, but this answer shows S1 that it still leads",
            bounds: refused.clone(),
            script: refused_entries(),
        },
        Scope {
            name: "refused-pipeline",
            summary: "like `refused-entries` with pipelining, in which a refusal is another message",
            bounds: Bounds { pipeline: 1, ..refused },
            script: refused_entries(),
        },
    ]
}

/// Returns the script in which S1 leads term 2 with the vote of S2, which lacks the entry of term 1.
fn refused_entries() -> Vec<Cue> {
    vec![
        election(S3, &[S1, S2]),
        Client(S3).with(&[S1]),
        Timeout(S1, "Silence"),
        Timeout(S1, "Election"),
        Lose(S1, S3, "RequestVote"),
        Deliver(S1, S2, "RequestVote"),
        Deliver(S2, S1, "VoteReply"),
        Lose(S1, S3, "AppendEntries"),
    ]
}

/// Scopes about the question who leads next: after a crash, after a transfer of leadership, and after pre-votes of two
/// servers at the same time.
fn elections(calm: &Bounds) -> Vec<Scope<Bounds>> {
    let rounds =
        Bounds { rounds: 1, rejections: 1, prevote: 1, loyalty: 1, progress: 1, ..calm.clone() };
    vec![
        Scope {
            name: "pre-votes-at-once",
            summary: "two servers that can ask each other for a pre-vote at the same time, without atomic rounds",
            bounds: Bounds { servers: 2, prevote: 1, ..calm.clone() },
            script: Vec::new(),
        },
        Scope {
            name: "recovery",
            summary: "begins when one of four servers was removed and shut down, and only S1 has the last entry: another \
                      server can crash, and the other two elect a leader",
            bounds: Bounds {
                servers: 4,
                terms: 3,
                crashes: 3,
                restarts: 1,
                changes: 1,
                effect: Effect::Applied,
                ..rounds.clone()
            },
            script: vec![
                election(S1, &[S2, S3, S4]),
                Timeout(S1, "Asked(Remove(Name(3)))").with(&[S2, S3, S4]),
                Client(S1).with(&[]),
                Crash(S1),
                Restart(S1),
                Crash(S4),
            ],
        },
        Scope {
            name: "later-term",
            summary: "begins when S1 leads, and only it has the last entry: if it restarts while S3 leads, it still has \
                      term 1, and learns of term 2 when it asks for pre-votes",
            bounds: Bounds { loyalty: 0, crashes: 1, restarts: 1, ..rounds.clone() },
            script: vec![election(S1, &[S2, S3]), Client(S1).with(&[])],
        },
        Scope {
            name: "two-terms-behind",
            summary: "like `later-term` with a third term, so that S1 can ask for pre-votes in a term that is over",
            bounds: Bounds { loyalty: 0, terms: 3, crashes: 1, ..rounds.clone() },
            script: vec![election(S1, &[S2, S3]), Client(S1).with(&[])],
        },
        Scope {
            name: "repeated-transfer",
            summary: "begins when S1 leads: operators can always hand over the leadership, even after a transfer has \
                      failed",
            bounds: Bounds { transfers: 1, ..rounds.clone() },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "transfer-and-change",
            summary: "begins when S1 leads: it accepts no membership change while it hands over, and no server takes over \
                      before it has applied the last change",
            bounds: Bounds {
                transfers: 1,
                changes: 1,
                effect: Effect::Applied,
                applying: 1,
                commands: 0,
                ..rounds
            },
            script: vec![election(S1, &[S2, S3])],
        },
    ]
}

/// Scopes in which a read could return an old value, because the server that answers it is not up to date.
fn reads(by_index: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "deposed-leader",
            summary: "begins when S2 has replaced the leader S1 and committed an entry: only the learners S4 and S5 still \
                      follow S1, which must not answer a read",
            bounds: Bounds {
                servers: 5,
                members: 3,
                changes: 2,
                learners: 1,
                effect: Effect::Applied,
                rounds: 1,
                rejections: 1,
                ..by_index.clone()
            },
            script: vec![
                election(S1, &[S2, S3]),
                Timeout(S1, "Asked(AddLearner(Name(3)))").with(&[S2, S3]),
                Timeout(S1, "Asked(AddLearner(Name(4)))").with(&[S2, S3, S4]),
                election(S2, &[S3]),
            ],
        },
        Scope {
            name: "lost-question",
            summary: "begins when S1 leads: it asks the others again whether it leads if its question about a read was lost",
            bounds: Bounds { terms: 1, progress: 1, rounds: 1, rejections: 1, ..by_index.clone() },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "read-after-repetition",
            summary: "begins when S1 leads: a client sends a command again, which must not replace the value of the next \
                      command",
            bounds: Bounds { terms: 1, commands: 2, resends: 1, sessions: 1, ..by_index.clone() },
            script: vec![election(S1, &[S2, S3]), Client(S1).with(&[S2, S3])],
        },
        Scope {
            name: "reads-at-a-follower",
            summary: "begins when S1 leads: followers receive two reads, one before and one after a command",
            bounds: Bounds {
                terms: 1,
                commands: 2,
                reads: 2,
                anywhere: 1,
                progress: 1,
                ..by_index.clone()
            },
            script: vec![election(S1, &[S2, S3]), Client(S1).with(&[S2, S3]), Client(S2)],
        },
        Scope {
            name: "late-confirmation",
            summary: "begins when S3 leads term 4, and S1 still believes that it leads term 3; an answer from the time \
                      when S1 led term 1 is in flight",
            bounds: Bounds { terms: 4, commands: 2, reads: 2, purge: 0, ..by_index.clone() },
            script: late_confirmation(),
        },
    ]
}

/// Scopes in which servers apply entries later than they commit them, so that a read has to wait.
fn reads_of_unapplied_entries(by_index: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "unapplied-read",
            summary: "begins when S1 leads: followers apply entries later than they commit them, and a \
                      read at a follower must wait",
            bounds: Bounds {
                terms: 1,
                anywhere: 1,
                applying: 1,
                rounds: 1,
                rejections: 1,
                progress: 1,
                ..by_index.clone()
            },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "unapplied-command",
            summary: "like `unapplied-read`; reads are entries of the log, and S1 answers them after it has applied them",
            bounds: Bounds {
                reading: Reading::Log,
                terms: 1,
                applying: 1,
                rounds: 1,
                rejections: 1,
                ..by_index.clone()
            },
            script: vec![election(S1, &[S2, S3])],
        },
    ]
}

/// Returns the script in which S1 leads terms 1 and 3, and S3 has just replaced it. S3 has confirmed in term 1 that S1
/// leads, and this answer is still in flight.
fn late_confirmation() -> Vec<Cue> {
    vec![
        election(S1, &[S2, S3]),
        Client(S1).with(&[S2, S3]),
        Client(S1),
        Deliver(S1, S3, "ReadHeartbeat"),
        Deliver(S1, S2, "ReadHeartbeat"),
        Deliver(S2, S1, "ReadHeartbeatReply"),
        election(S2, &[S1, S3]),
        election(S1, &[S2, S3]),
        election(S3, &[S2]),
    ]
}

/// Scopes with leases in which servers vote before an election timeout has passed.
fn leases(by_lease: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "lease-restart",
            summary: "begins when S3 has promised S1 a lease for the second time: S3 can restart, and must not forget its \
                      promise",
            bounds: Bounds {
                commands: 3,
                reads: 3,
                ticks: 4,
                drift: 1,
                crashes: 1,
                restarts: 1,
                rounds: 1,
                rejections: 1,
                ..by_lease.clone()
            },
            script: renewed_lease(),
        },
        Scope {
            name: "lease-transfer",
            summary: "begins when S1 has a lease, and has told S2 to stand for election: S1 must not answer reads by its \
                      lease any more",
            bounds: Bounds { commands: 2, reads: 2, transfers: 1, ..by_lease.clone() },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1).with(&[S2, S3]),
                Client(S1).with(&[S3]),
                Timeout(S1, "Transfer(Name(1))"),
            ],
        },
        Scope {
            name: "lease-again",
            summary: "like `lease-transfer`; S3 has confirmed once more that S1 leads, before the successor S2 has \
                      replaced S1",
            bounds: Bounds { commands: 2, reads: 2, transfers: 1, ..by_lease.clone() },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1).with(&[S2, S3]),
                Timeout(S1, "Transfer(Name(1))"),
                Client(S1).with(&[S3]),
                Deliver(S1, S2, "TimeoutNow"),
                Deliver(S2, S3, "TransferVote"),
                Deliver(S3, S2, "VoteReply"),
            ],
        },
        Scope {
            name: "lease-change",
            summary: "begins when S2, whose promise gave S1 a lease, is no member any more: S4 has replaced it, and may \
                      vote for S3",
            bounds: Bounds {
                servers: 4,
                members: 3,
                changes: 3,
                commands: 2,
                reads: 2,
                rounds: 1,
                rejections: 1,
                ..by_lease.clone()
            },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1).with(&[S2, S3]),
                Client(S1).with(&[S2]),
                Timeout(S1, "Asked(Remove(Name(1)))").with(&[S3]),
                Timeout(S1, "Asked(Add(Name(3)))").with(&[S3, S4]),
            ],
        },
    ]
}

/// Small scopes in which a promise to a leader could be forgotten, skipped, or counted for too long.
fn promises(by_lease: &Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { commands: 0, progress: 1, ..by_lease.clone() };
    let read = Bounds { terms: 1, reads: 1, blank: 1, drift: 1, ..calm };
    vec![
        Scope {
            name: "promise-without-vote",
            summary: "begins when S3 has promised S1 a lease, and has voted for nobody: S3 can restart, and must not forget \
                      its promise",
            bounds: Bounds { crashes: 1, restarts: 1, rounds: 1, rejections: 1, ..read.clone() },
            script: vec![election(S1, &[S2]), Client(S1).with(&[S3])],
        },
        Scope {
            name: "new-voter",
            summary: "begins when S1 and S2 have added S3, which does not know that yet, and can promise S1 a lease",
            bounds: Bounds { members: 2, changes: 2, rounds: 1, rejections: 1, ..read.clone() },
            script: vec![election(S1, &[S2]), Timeout(S1, "Asked(Add(Name(2)))").with(&[S2])],
        },
        Scope {
            name: "promised-follower",
            summary: "begins when S2 has promised S1 a lease: S1 can commit a write with S3, and S2 must not answer a read \
                      by itself",
            bounds: Bounds {
                commands: 2,
                reads: 2,
                anywhere: 1,
                rounds: 1,
                rejections: 1,
                ..read.clone()
            },
            script: vec![
                election(S1, &[S2, S3]),
                Client(S1).with(&[S2, S3]),
                Client(S1).with(&[S2]),
            ],
        },
    ]
}

/// Scopes in which a server is asked to promise a lease while it waits for pre-votes.
fn promises_during_a_pre_vote(by_lease: &Bounds) -> Vec<Scope<Bounds>> {
    let read = Bounds { commands: 1, reads: 1, blank: 0, drift: 1, prevote: 1, ..by_lease.clone() };
    let script = vec![
        election(S1, &[S2, S3]),
        Client(S1).with(&[S2, S3]),
        Timeout(S2, "Silence"),
        Timeout(S2, "Election"),
        Lose(S2, S1, "PreVote"),
        Deliver(S2, S3, "PreVote"),
        Client(S1),
    ];
    vec![
        Scope {
            name: "promised-candidate",
            summary: "begins when S2 has asked S3 for a pre-vote: before the answer arrives, S2 can promise S1 a lease",
            bounds: Bounds { terms: 2, progress: 0, ..read.clone() },
            script: script.clone(),
        },
        Scope {
            name: "promise-in-pre-vote",
            summary: "like `promised-candidate` with one term: the promise of S2 must last as long as the lease",
            bounds: Bounds { terms: 1, progress: 1, ..read },
            script,
        },
    ]
}

/// Small scopes in which a message about a lease or a transfer arrives late.
fn late_messages(by_lease: &Bounds) -> Vec<Scope<Bounds>> {
    let calm = Bounds { commands: 0, progress: 1, ..by_lease.clone() };
    let read = Bounds { terms: 1, reads: 1, blank: 1, drift: 1, ..calm.clone() };
    let tick = |server| Timeout(server, "Tick");
    vec![
        Scope {
            name: "repeated-question",
            summary: "begins when S1 has asked whether it still leads: it can ask again before the first answer arrives",
            bounds: Bounds { heartbeats: 1, ticks: 3, ..read },
            script: vec![
                election(S1, &[S2, S3]),
                tick(S1),
                Client(S1),
                Deliver(S1, S2, "ReadHeartbeat"),
                tick(S2),
                tick(S3),
            ],
        },
        Scope {
            name: "late-transfer",
            summary: "begins when S3 leads term 2, and S2 has not received yet that the former leader S1 has chosen it as \
                      successor",
            bounds: Bounds { terms: 3, transfers: 1, purge: 0, reading: Reading::Log, ..calm },
            script: vec![
                election(S1, &[S2, S3]),
                Timeout(S1, "Transfer(Name(1))"),
                Timeout(S3, "Silence"),
                Timeout(S3, "Election"),
                Deliver(S3, S2, "RequestVote"),
                Deliver(S2, S3, "VoteReply"),
            ],
        },
    ]
}

/// Small scopes in which leaders hand over, check for a majority or write snapshots while clients wait for answers.
fn busy_leaders(calm: &Bounds) -> Vec<Scope<Bounds>> {
    let rounds = Bounds { rounds: 1, rejections: 1, progress: 1, ..calm.clone() };
    let read = Bounds { commands: 0, reads: 1, blank: 1, ..rounds.clone() };
    let elected = election(S1, &[S2, S3]);
    vec![
        Scope {
            name: "repeated-answer",
            summary: "begins when S1 leads: a client repeats a read whose entry a snapshot may have replaced",
            bounds: Bounds {
                terms: 1,
                reads: 1,
                resends: 2,
                sessions: 1,
                snapshots: 1,
                ..rounds.clone()
            },
            script: vec![elected.clone()],
        },
        Scope {
            name: "earlier-request",
            summary: "begins when S1 has lost its leadership together with a command, which its client sends again after \
                      a later one",
            bounds: Bounds { terms: 3, commands: 3, resends: 1, sessions: 1, ..rounds.clone() },
            script: vec![
                elected.clone(),
                Client(S1).with(&[]),
                election(S3, &[S2]),
                Client(S3).with(&[S2]),
            ],
        },
        Scope {
            name: "write-after-read",
            summary: "begins when S1 leads: the numbers of requests do not rise along the log, and each must be executed",
            bounds: Bounds { terms: 1, commands: 2, reads: 2, sessions: 1, ..rounds.clone() },
            script: vec![elected.clone()],
        },
        Scope {
            name: "lease-check",
            summary: "begins when S1 leads: it checks whether a majority answers, which gives it no lease",
            bounds: Bounds {
                terms: 1,
                checks: 1,
                reading: Reading::Lease,
                drift: 1,
                ..read.clone()
            },
            script: vec![elected.clone()],
        },
        Scope {
            name: "read-in-transfer",
            summary: "begins when S1 leads: it hands over while a read waits",
            bounds: Bounds { transfers: 1, reading: Reading::Index, ..read },
            script: vec![elected],
        },
        Scope {
            name: "second-attempt",
            summary: "servers without a leader, which may have to ask for votes twice",
            bounds: Bounds { terms: 2, commands: 0, ..rounds.clone() },
            script: Vec::new(),
        },
        Scope {
            name: "transfer-of-four",
            summary: "begins when S1 leads four servers: its successor may have an entry that is not committed",
            bounds: Bounds { servers: 4, transfers: 1, progress: 0, ..rounds },
            script: vec![election(S1, &[S2, S3, S4])],
        },
    ]
}

/// Returns the script in which S3, which has lost the election of term 1, promises the leader S1 a lease twice. The
/// clock of S3 is one tick behind at the second promise.
fn renewed_lease() -> Vec<Cue> {
    let tick = |server| Timeout(server, "Tick");
    vec![
        election(S3, &[]),
        election(S1, &[S2]),
        Client(S1).with(&[S2]),
        Client(S1).with(&[S3]),
        tick(S1).with(&[]),
        tick(S2).with(&[]),
        tick(S3).with(&[]),
        tick(S1).with(&[]),
        tick(S2).with(&[]),
        Client(S1).with(&[S2]),
        Client(S1).with(&[S3]),
    ]
}
