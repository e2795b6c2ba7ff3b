//! Small scopes in which many optional parts meet. Parts that were right alone have been wrong together, and a search of a
//! single part does not show that. Each scope begins when S1 leads.

use super::disk_scopes::elected_on_disk;
use super::{Bounds, Effect, Reading, S1, S2, S3, election};
use registry::Scope;

pub(crate) fn scopes() -> Vec<Scope<Bounds>> {
    let calm = Bounds { terms: 1, crashes: 0, restarts: 0, progress: 1, ..Bounds::default() };
    let rounds = Bounds { rounds: 1, rejections: 1, ..calm.clone() };
    let disk = Bounds { servers: 2, disk: 1, ..calm.clone() };
    [
        with_clients(&rounds),
        with_changes(&rounds),
        with_applied_changes(&rounds),
        with_joint_consensus(&rounds),
        with_disks(&disk),
        with_late_messages(&calm),
    ]
    .concat()
}

/// Scopes in which the parts around a leader and its clients meet.
fn with_clients(base: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "together-1",
            summary: "several parts together: heartbeats, sessions, pre-vote, loyal voters and reads in the log",
            bounds: Bounds {
                heartbeats: 1,
                reads: 1,
                resends: 1,
                sessions: 1,
                prevote: 1,
                loyalty: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "together-2",
            summary: "several parts together: heartbeats, retries, checks for a majority, reads at followers and leases",
            bounds: Bounds {
                commands: 0,
                heartbeats: 1,
                retries: 1,
                reads: 1,
                reading: Reading::Lease,
                anywhere: 1,
                ticks: 1,
                drift: 1,
                blank: 1,
                checks: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "together-3",
            summary: "several parts together: sessions, loyal voters, checks for a majority and reads in the log",
            bounds: Bounds {
                reads: 1,
                resends: 1,
                sessions: 1,
                blank: 1,
                loyalty: 1,
                checks: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2, S3])],
        },
    ]
}

/// Scopes in which membership changes meet other parts.
fn with_changes(base: &Bounds) -> Vec<Scope<Bounds>> {
    vec![Scope {
        name: "together-4",
        summary: "several parts together: heartbeats, transfers, learners, reads by index and membership changes",
        bounds: Bounds {
            heartbeats: 1,
            reads: 1,
            reading: Reading::Index,
            changes: 1,
            members: 2,
            learners: 1,
            blank: 1,
            transfers: 1,
            ..base.clone()
        },
        script: vec![election(S1, &[S2])],
    }]
}

/// Scopes in which changes that take effect when they are applied meet other parts.
fn with_applied_changes(base: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "together-5",
            summary: "several parts together: sessions, transfers, pipelining, reads in the log and membership changes",
            bounds: Bounds {
                reads: 1,
                resends: 1,
                sessions: 1,
                changes: 1,
                members: 2,
                effect: Effect::Applied,
                blank: 1,
                transfers: 1,
                pipeline: 1,
                batch: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "together-6",
            summary: "several parts together: checks for a majority, learners and membership changes",
            bounds: Bounds {
                commands: 0,
                changes: 1,
                members: 2,
                learners: 1,
                effect: Effect::Applied,
                blank: 1,
                checks: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "together-7",
            summary: "several parts together: retries, late applying and membership changes",
            bounds: Bounds {
                retries: 1,
                changes: 1,
                members: 2,
                effect: Effect::Applied,
                applying: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "together-8",
            summary: "several parts together: sessions, pipelining, learners and membership changes",
            bounds: Bounds {
                terms: 2,
                resends: 1,
                sessions: 1,
                changes: 1,
                members: 2,
                learners: 1,
                effect: Effect::Applied,
                pipeline: 1,
                batch: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2])],
        },
    ]
}

/// Scopes in which a joint consensus meets other parts.
fn with_joint_consensus(base: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "together-9",
            summary: "several parts together: heartbeats, retries, sessions, snapshots, pipelining, reads by index and joint consensus",
            bounds: Bounds {
                heartbeats: 1,
                retries: 1,
                reads: 1,
                reading: Reading::Index,
                resends: 1,
                sessions: 1,
                changes: 1,
                members: 2,
                goal: 1,
                blank: 1,
                snapshots: 1,
                pipeline: 1,
                batch: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "together-10",
            summary: "several parts together: retries, pipelining, restarts, reads in the log and joint consensus",
            bounds: Bounds {
                crashes: 1,
                restarts: 1,
                retries: 1,
                reads: 1,
                changes: 1,
                members: 2,
                goal: 2,
                blank: 1,
                pipeline: 1,
                batch: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "together-11",
            summary: "several parts together: loyal voters, transfers, pipelining and joint consensus",
            bounds: Bounds {
                changes: 1,
                members: 2,
                goal: 1,
                effect: Effect::Applied,
                blank: 1,
                loyalty: 1,
                transfers: 1,
                pipeline: 1,
                batch: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2])],
        },
        Scope {
            name: "together-12",
            summary: "several parts together: pre-vote, pipelining and joint consensus",
            bounds: Bounds {
                terms: 2,
                changes: 1,
                members: 2,
                goal: 2,
                blank: 1,
                prevote: 1,
                pipeline: 1,
                batch: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2])],
        },
    ]
}

/// Scopes in which slow disks meet other parts.
fn with_disks(base: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "together-13",
            summary: "several parts together: heartbeats, cut links, late applying and repeated messages",
            bounds: Bounds { duplicates: 1, heartbeats: 1, cuts: 1, applying: 1, ..base.clone() },
            script: elected_on_disk(S1, S2),
        },
        Scope {
            name: "together-14",
            summary: "several parts together: retries, loyal voters, checks for a majority, pipelining and restarts",
            bounds: Bounds {
                crashes: 1,
                restarts: 1,
                retries: 1,
                loyalty: 1,
                checks: 1,
                pipeline: 1,
                batch: 1,
                ..base.clone()
            },
            script: elected_on_disk(S1, S2),
        },
        Scope {
            name: "together-15",
            summary: "several parts together: cut links, snapshots, pipelining, late applying and reads in the log",
            bounds: Bounds {
                cuts: 1,
                reads: 1,
                snapshots: 1,
                pipeline: 1,
                batch: 1,
                applying: 1,
                ..base.clone()
            },
            script: elected_on_disk(S1, S2),
        },
        Scope {
            name: "together-16",
            summary: "several parts together: heartbeats, repeated messages and membership changes",
            bounds: Bounds {
                commands: 0,
                duplicates: 1,
                heartbeats: 1,
                changes: 1,
                effect: Effect::Applied,
                ..base.clone()
            },
            script: elected_on_disk(S1, S2),
        },
        Scope {
            name: "together-17",
            summary: "several parts together: retries and transfers",
            bounds: Bounds { commands: 0, retries: 1, transfers: 1, ..base.clone() },
            script: elected_on_disk(S1, S2),
        },
        Scope {
            name: "together-18",
            summary: "several parts together: sessions and repeated messages",
            bounds: Bounds { duplicates: 1, resends: 1, sessions: 1, ..base.clone() },
            script: elected_on_disk(S1, S2),
        },
    ]
}

/// Scopes in which other parts meet messages that arrive late, or twice.
fn with_late_messages(base: &Bounds) -> Vec<Scope<Bounds>> {
    vec![
        Scope {
            name: "together-19",
            summary: "several parts together: retries, cut links and restarts",
            bounds: Bounds {
                commands: 0,
                crashes: 1,
                restarts: 1,
                retries: 1,
                cuts: 1,
                ..base.clone()
            },
            script: vec![election(S1, &[S2, S3])],
        },
        Scope {
            name: "together-20",
            summary: "several parts together: retries, pre-vote and repeated messages",
            bounds: Bounds { commands: 0, duplicates: 1, retries: 1, prevote: 1, ..base.clone() },
            script: vec![election(S1, &[S2, S3])],
        },
    ]
}
