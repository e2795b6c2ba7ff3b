//! Recordings that show bugs of ZooKeeper's releases.

use crate::{Demonstration, Fault, Kind, Object, PlannedFault, PublishedBug, Sessions, Target};

/// How long a follower's disk stalls. The leader drops that follower after half of this time, which is `syncLimit`.
const STALL_MS: u64 = 2000;

pub(super) const ALL: &[PublishedBug] = &[PublishedBug {
    demonstration: Demonstration {
        name: "lost-writes",
        summary: "a follower loses writes after a stalled disk and a restart (ZOOKEEPER-4409)",
        violates: true,
        reads: "sync",
        bug: None,
        sessions: Sessions::Pinned,
        seconds: 7,
        rate: 60,
        clients: 9,
        cues: &[],
    },
    repaired_in: &[[3, 9, 3]],
    nodes: 3,
    // In a register, later writes would hide the loss.
    object: Object::Set,
    settings: &[],
    watchers: &[],
    faults: &[
        // The leader stays, because the follower would save its memory in a snapshot if it won an election.
        PlannedFault {
            at_ms: 1500,
            for_ms: STALL_MS,
            fault: Fault::SlowDisk,
            target: Target::Follower,
            by_ms: Some(STALL_MS),
            aim: None,
            ahead: None,
        },
        // By now, the follower has logged later writes, which hide the gap from a leader. All nodes restart, because a
        // schedule cannot name the same follower again.
        PlannedFault {
            at_ms: 6500,
            for_ms: 100,
            fault: Fault::Basic(Kind::Kill),
            target: Target::All,
            by_ms: None,
            aim: None,
            ahead: None,
        },
    ],
}];
