//! The demonstrations of all built-in systems, as data. Each is a ready-made recording with its expected verdict.
//!
//! A new one needs only an entry in the table of its system. `record --demo NAME` runs it, and
//! `record --demonstrations N` compares the verdicts of N recordings with the expected one.

// Some platforms lack the system `raft-rs`.
#![cfg_attr(not(target_os = "linux"), allow(dead_code))]

use crate::Expectation::{Violation, ViolationUntil};
use crate::Fault::{Compact, Delay, Kill, KillAfterAck, Partition, Pause, SlowDisk};
use crate::Target::{All, Follower, Leader, Random, Voter};
use crate::{Demonstration, Fault, FaultPattern, Object, PlannedFault, Sessions, Target, Watcher};

const fn fault(at_ms: u64, kind: Fault, target: Target, for_ms: u64) -> PlannedFault {
    PlannedFault::new(at_ms, kind, target, for_ms)
}

const fn whole_rounds(period_ms: u64, round: &'static [PlannedFault]) -> FaultPattern {
    FaultPattern { round, period_ms, needs_whole_rounds: true }
}

// ---- raft-rs -----------------------------------------------------------------------------------

/// Slow messages make an election longer, so that it has several candidates. The leader restarts, and the next node
/// that votes crashes right after it has sent its vote. If it forgets that vote, it can vote again in the same term.
pub(super) const VOTES: FaultPattern = FaultPattern::every(
    951,
    &[
        fault(1900, Delay, All, 500).by(30),
        fault(1950, Kill, Leader, 20),
        fault(1951, Kill, Voter, 15),
    ],
);

/// All nodes lose power at once.
pub(super) const POWER: FaultPattern = FaultPattern::every(700, &[fault(1700, Kill, All, 100)]);

/// The leader is cut off.
pub(super) const CUT: FaultPattern =
    FaultPattern::every(700, &[fault(1700, Partition, Leader, 500)]);

/// A follower is paused while the leader asks it to acknowledge reads. When the follower resumes, it acknowledges all
/// of these reads at once, but its messages take half a second. Meanwhile, the leader is cut off and replaced, so it
/// receives the late acknowledgements when it no longer leads the cluster.
const LATE_ACKNOWLEDGEMENTS: FaultPattern = FaultPattern::every(
    1502,
    &[
        fault(2100, Pause, Follower, 400),
        fault(2499, Delay, Leader, 2).by(500),
        fault(2502, Partition, Leader, 700),
    ],
);

/// Virtual time is cheap, so a simulated cluster gets a long and busy recording.
const SIMULATED: Demonstration =
    Demonstration { seconds: 60, rate: 1000, clients: 12, ..Demonstration::BASE };

/// The demonstrations of `raft-rs`.
pub(super) const RAFT_RS: &[Demonstration] = &[
    Demonstration {
        name: "elections",
        summary: "leaders and voters crash, without any seeded bug",
        faults: VOTES,
        ..SIMULATED
    },
    Demonstration {
        name: "vote-not-persisted",
        summary: "two leaders in one term, because a voter has forgotten its vote",
        expected: Violation,
        bug: Some("vote-not-persisted"),
        faults: VOTES,
        ..SIMULATED
    },
    Demonstration {
        name: "acknowledged-entry-dropped",
        summary: "acknowledged writes are lost when all nodes lose power",
        expected: Violation,
        bug: Some("acknowledged-entry-dropped"),
        faults: POWER,
        ..SIMULATED
    },
    Demonstration {
        name: "stale-reads",
        summary: "a leader that was cut off answers reads with old values",
        expected: Violation,
        bug: Some("stale-reads"),
        faults: CUT,
        ..SIMULATED
    },
    // The rate is low, so that few clients call during the election. A call during the election would time out, and
    // its client would continue with a new context. The library would then not count late acknowledgements of earlier
    // reads for new reads, and the demonstration would show nothing.
    Demonstration {
        name: "reused-context",
        summary: "a leader that was cut off counts late acknowledgements of earlier reads for new \
                  reads with the same context",
        expected: Violation,
        reads: Some("reused-context"),
        rate: 120,
        clients: 60,
        faults: LATE_ACKNOWLEDGEMENTS,
        ..SIMULATED
    },
    Demonstration {
        name: "stale-transactions",
        summary: "a leader that was cut off answers transactions with old lists",
        expected: Violation,
        bug: Some("stale-reads"),
        has_transactions: true,
        faults: CUT,
        ..SIMULATED
    },
    Demonstration {
        name: "linearizable-transactions",
        summary: "transactions while leaders are cut off, without any seeded bug",
        has_transactions: true,
        faults: CUT,
        ..SIMULATED
    },
];

// ---- etcd --------------------------------------------------------------------------------------

const CUT_OFF_MEMBER: Demonstration = Demonstration {
    name: "cut-off-member",
    summary: "serializable reads from a member that was cut off",
    expected: Violation,
    reads: Some("serializable"),
    sessions: Sessions::Split,
    seconds: 12,
    faults: FaultPattern::every(2500, &[fault(3500, Partition, Follower, 1500)]),
    ..Demonstration::BASE
};

const LINEARIZABLE_READS: Demonstration = Demonstration {
    name: "linearizable-reads",
    summary: "etcd's default reads, while leaders are cut off or paused",
    faults: FaultPattern::every(
        5000,
        &[fault(2000, Partition, Leader, 2000), fault(6000, Pause, Leader, 2000)],
    ),
    ..Demonstration::BASE
};

/// A single member elects itself within this time after a restart, so that many kills fit into a recording.
const QUICK_RESTART: &[(&str, &str)] = &[("heartbeat-interval", "20"), ("election-timeout", "100")];

/// Tiny batches let a compaction last until the kill. The bug needs a deletion as the last change, hence few writes.
const FALLING_REVISION: Demonstration = Demonstration {
    name: "falling-revision",
    summary: "the revision goes back after a crash during compaction (17780)",
    expected: ViolationUntil(&[[3, 4, 32], [3, 5, 14]]),
    nodes: Some(1),
    seconds: 60,
    rate: 20,
    settings: &[QUICK_RESTART[0], QUICK_RESTART[1], ("experimental-compaction-batch-limit", "1")],
    faults: whole_rounds(660, &[fault(500, Compact, All, 150), fault(650, Kill, All, 10)]),
    ..Demonstration::BASE
};

/// The demonstrations of etcd. The numbers are those of its issues.
pub(super) const ETCD: &[Demonstration] = &[
    CUT_OFF_MEMBER,
    LINEARIZABLE_READS,
    Demonstration {
        name: "serializable-transactions",
        summary: "transactions of serializable reads, from a member that was cut off",
        has_transactions: true,
        ..CUT_OFF_MEMBER
    },
    Demonstration {
        name: "linearizable-transactions",
        summary: "etcd's default transactions, while leaders are cut off or paused",
        has_transactions: true,
        ..LINEARIZABLE_READS
    },
    Demonstration {
        name: "lost-write",
        summary: "a single member acknowledges a write before it is on disk (14370)",
        expected: ViolationUntil(&[[3, 4, 21], [3, 5, 5]]),
        nodes: Some(1),
        settings: QUICK_RESTART,
        faults: whole_rounds(
            1500,
            &[fault(900, SlowDisk, All, 600).by(100), fault(1200, KillAfterAck, All, 100)],
        ),
        ..Demonstration::BASE
    },
    Demonstration {
        name: "lost-delete",
        summary: "a watch misses a deletion at the compacted revision (18089)",
        expected: ViolationUntil(&[[3, 4, 34], [3, 5, 16]]),
        watchers: &[Watcher::Reconnecting],
        faults: whole_rounds(600, &[fault(400, Compact, Random, 200)]),
        ..Demonstration::BASE
    },
    Demonstration {
        name: "early-progress",
        summary: "a progress notification overtakes events (15220)",
        expected: ViolationUntil(&[[3, 4, 25], [3, 5, 8]]),
        nodes: Some(1),
        seconds: 5,
        watchers: &[Watcher::Progress],
        ..Demonstration::BASE
    },
    FALLING_REVISION,
    Demonstration {
        name: "lost-delete-after-crash",
        summary: "a watch misses a deletion after a crash during compaction (19179)",
        expected: ViolationUntil(&[[3, 4, 36], [3, 5, 18]]),
        watchers: &[Watcher::Reconnecting, Watcher::Reconnecting],
        ..FALLING_REVISION
    },
    // A leader sends a snapshot only to a member that lacks more than 5,000 entries.
    Demonstration {
        name: "repeated-events",
        summary: "a watch repeats events after its member has received a snapshot (15271)",
        expected: ViolationUntil(&[[3, 4, 25], [3, 5, 8]]),
        seconds: 30,
        rate: 3000,
        clients: 36,
        settings: &[("snapshot-count", "100")],
        watchers: &[Watcher::Steady],
        faults: whole_rounds(24000, &[fault(2000, Partition, Follower, 22000)]),
        ..Demonstration::BASE
    },
];

// ---- ZooKeeper ---------------------------------------------------------------------------------

/// The demonstrations of ZooKeeper.
pub(super) const ZOOKEEPER: &[Demonstration] = &[
    Demonstration {
        name: "paused-leader",
        summary: "a `sync` and then a read, on a leader that was paused and replaced",
        expected: Violation,
        reads: Some("sync"),
        sessions: Sessions::Split,
        seconds: 20,
        rate: 150,
        clients: 12,
        faults: FaultPattern::every(3700, &[fault(4700, Pause, Leader, 2200)]),
        ..Demonstration::BASE
    },
    Demonstration {
        name: "cut-off-follower",
        summary: "plain reads from a follower that was cut off",
        expected: Violation,
        reads: Some("plain"),
        sessions: Sessions::Split,
        seconds: 12,
        faults: FaultPattern::every(4000, &[fault(5000, Partition, Follower, 1500)]),
        ..Demonstration::BASE
    },
    Demonstration {
        name: "sync-reads",
        summary: "a `sync` before each read, while followers and leaders are cut off",
        reads: Some("sync"),
        faults: FaultPattern::every(
            5000,
            &[fault(2000, Partition, Follower, 1500), fault(6000, Partition, Leader, 2000)],
        ),
        ..Demonstration::BASE
    },
    // A follower's disk stalls for twice `syncLimit`, so the leader drops that follower. The leader stays, because the
    // follower would save its memory in a snapshot if it won an election. By the time of the kill, the follower has
    // logged later writes, which hide the gap from a leader. All nodes restart, because a schedule cannot name the same
    // follower again. Clients use sets, because later writes would hide the loss in a register.
    Demonstration {
        name: "lost-writes",
        summary: "a follower loses writes after a stalled disk and a restart (ZOOKEEPER-4409)",
        expected: ViolationUntil(&[[3, 9, 3]]),
        reads: Some("sync"),
        object: Some(Object::Set),
        seconds: 7,
        rate: 60,
        faults: whole_rounds(
            6600,
            &[fault(1500, SlowDisk, Follower, 2000).by(2000), fault(6500, Kill, All, 100)],
        ),
        ..Demonstration::BASE
    },
];

// ---- Redis -------------------------------------------------------------------------------------

/// The demonstrations of Redis.
pub(super) const REDIS: &[Demonstration] = &[
    Demonstration {
        name: "delayed-replica",
        summary: "reads from replicas that receive writes 10 ms late",
        expected: Violation,
        reads: Some("replica"),
        seconds: 8,
        rate: 400,
        faults: FaultPattern::every(1500, &[fault(2500, Delay, All, 1200).by(5)]),
        ..Demonstration::BASE
    },
    Demonstration {
        name: "primary-reads",
        summary: "reads from the primary, while replicas are cut off and the primary is paused",
        seconds: 10,
        rate: 400,
        faults: FaultPattern::every(
            3500,
            &[fault(2000, Partition, Follower, 1500), fault(4500, Pause, Leader, 700)],
        ),
        ..Demonstration::BASE
    },
];

#[cfg(test)]
mod tests {
    #[test]
    fn a_bug_is_expected_until_the_repair_in_each_series() {
        let lost_write =
            super::ETCD.iter().find(|demo| demo.name == "lost-write").expect("it exists");
        let versions =
            ["etcd 3.4.16", "etcd 3.4.21", "etcd 3.5.4", "etcd 3.5.30", "etcd 3.6.0-rc.1"];
        assert_eq!(
            versions.map(|version| lost_write.expected.is_violation_in(version)),
            [true, false, true, false, false]
        );
    }
}
