//! Recordings that show bugs of etcd's releases. The numbers are those of its issues.

use crate::{
    Demonstration, Fault, Kind, Object, PlannedFault, PublishedBug, Sessions, Target, Watcher,
};

const fn demonstration(
    name: &'static str,
    summary: &'static str,
    seconds: u64,
    rate: u32,
) -> Demonstration {
    let (reads, sessions) = ("linearizable", Sessions::Pinned);
    Demonstration {
        name,
        summary,
        violates: true,
        reads,
        bug: None,
        sessions,
        seconds,
        rate,
        clients: 9,
        cues: &[],
    }
}

const fn fault(at_ms: u64, fault: Fault, target: Target, for_ms: u64) -> PlannedFault {
    PlannedFault { at_ms, for_ms, fault, target, by_ms: None, aim: None, ahead: None }
}

/// A single member elects itself within this time after a restart, so that many kills fit into a recording.
const QUICK_RESTART: &[(&str, &str)] = &[("heartbeat-interval", "20"), ("election-timeout", "100")];

/// Tiny batches let a compaction last until the kill. Both bugs need a deletion as the last change, hence few writes.
const KILL_WHILE_COMPACTING: PublishedBug = PublishedBug {
    demonstration: demonstration(
        "falling-revision",
        "the revision goes back after a crash during compaction (17780)",
        60,
        20,
    ),
    repaired_in: &[[3, 4, 32], [3, 5, 14]],
    nodes: 1,
    object: Object::Register,
    settings: &[QUICK_RESTART[0], QUICK_RESTART[1], ("experimental-compaction-batch-limit", "1")],
    watchers: &[],
    faults: &[
        fault(500, Fault::Compact, Target::All, 150),
        fault(650, Fault::Basic(Kind::Kill), Target::All, 10),
    ],
};

pub(super) const ALL: &[PublishedBug] = &[
    PublishedBug {
        demonstration: demonstration(
            "lost-write",
            "a single member acknowledges a write before it is on disk (14370)",
            15,
            300,
        ),
        repaired_in: &[[3, 4, 21], [3, 5, 5]],
        nodes: 1,
        object: Object::Register,
        settings: QUICK_RESTART,
        watchers: &[],
        faults: &[
            PlannedFault { by_ms: Some(100), ..fault(900, Fault::SlowDisk, Target::All, 600) },
            fault(1200, Fault::KillAfterAck, Target::All, 100),
        ],
    },
    PublishedBug {
        demonstration: demonstration(
            "lost-delete",
            "a watch misses a deletion at the compacted revision (18089)",
            15,
            300,
        ),
        repaired_in: &[[3, 4, 34], [3, 5, 16]],
        nodes: 3,
        object: Object::Register,
        settings: &[],
        watchers: &[Watcher::Reconnecting],
        faults: &[fault(400, Fault::Compact, Target::Random, 200)],
    },
    PublishedBug {
        demonstration: demonstration(
            "early-progress",
            "a progress notification overtakes events (15220)",
            5,
            300,
        ),
        repaired_in: &[[3, 4, 25], [3, 5, 8]],
        nodes: 1,
        object: Object::Register,
        settings: &[],
        watchers: &[Watcher::Progress],
        faults: &[],
    },
    KILL_WHILE_COMPACTING,
    PublishedBug {
        demonstration: Demonstration {
            name: "lost-delete-after-crash",
            summary: "a watch misses a deletion after a crash during compaction (19179)",
            ..KILL_WHILE_COMPACTING.demonstration
        },
        repaired_in: &[[3, 4, 36], [3, 5, 18]],
        watchers: &[Watcher::Reconnecting, Watcher::Reconnecting],
        ..KILL_WHILE_COMPACTING
    },
    // A leader sends a snapshot only to a member that lacks more than 5,000 entries.
    PublishedBug {
        demonstration: Demonstration {
            clients: 36,
            ..demonstration(
                "repeated-events",
                "a watch repeats events after its member has received a snapshot (15271)",
                30,
                3000,
            )
        },
        repaired_in: &[[3, 4, 25], [3, 5, 8]],
        nodes: 3,
        object: Object::Register,
        settings: &[("snapshot-count", "100")],
        watchers: &[Watcher::Steady],
        faults: &[fault(2000, Fault::Basic(Kind::Partition), Target::Follower, 22_000)],
    },
];

#[cfg(test)]
mod tests {
    #[test]
    fn a_bug_is_expected_until_the_repair_in_each_series() {
        let versions =
            ["etcd 3.4.16", "etcd 3.4.21", "etcd 3.5.4", "etcd 3.5.30", "etcd 3.6.0-rc.1"];
        assert_eq!(
            versions.map(|version| super::ALL[0].affects(version)),
            [true, false, true, false, false]
        );
    }
}
