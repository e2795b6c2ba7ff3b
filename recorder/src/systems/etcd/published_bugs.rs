//! Recordings that show bugs of etcd's releases. The numbers are those of its issues.

use crate::{Demonstration, Fault, Kind, PlannedFault, PublishedBug, Sessions, Target, Watcher};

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
    PlannedFault { at_ms, for_ms, fault, target, by_ms: None }
}

/// A single member elects itself within this time after a restart, so that many kills fit into a recording.
const QUICK_RESTART: &[(&str, &str)] = &[("heartbeat-interval", "20"), ("election-timeout", "100")];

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
        settings: QUICK_RESTART,
        watchers: &[],
        faults: &[
            PlannedFault { by_ms: Some(100), ..fault(600, Fault::SlowDisk, Target::All, 800) },
            fault(900, Fault::KillAfterAck, Target::All, 600),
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
        settings: &[],
        watchers: &[Watcher::Progress],
        faults: &[],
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
        settings: &[("snapshot-count", "100")],
        watchers: &[Watcher::Steady],
        faults: &[fault(2000, Fault::Basic(Kind::Partition), Target::Follower, 22_000)],
    },
];
