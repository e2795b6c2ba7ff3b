//! A cluster that is simulated inside this process, and whose nodes use `raft`, TiKV's library for Raft. Time
//! is virtual: a scheduler takes the next event from a queue, and all random choices come from the seed.
//! Therefore the same plan gives the same recording, byte for byte.
//!
//! The library implements the protocol. The disks, the network, the replicated data and the clients are
//! simulated here. A write is proposed as an entry of the log. A read is answered after a round of messages
//! has confirmed that the leader still leads (`ReadIndex`). The seeded bugs are typical mistakes in the code
//! around the library.
//!
//! The demonstration `reused-context` needs no seeded bug, because it shows a mistake in the library itself.
//! The caller of the library gives a context to each read, and the library uses it to find the read that
//! belongs to an acknowledgement. If several reads have the same context, one after the other, the leader
//! counts a late acknowledgement of an earlier read for the current read, although the acknowledgement was
//! sent before the current read began.

mod node;
mod replicated_data;
mod server_log;
mod simulation;

use self::server_log::ServerLog;
use super::demonstrations;
use crate::{
    Bug, Defaults, Demonstration, Error, Fault, Object, Output, Pace, Plan, ReadMode,
    RecordedCluster, System, TransactionKeys,
};

/// The system `raft-rs`: a cluster that is simulated inside this process.
pub(super) struct RaftRs;

/// Seeded bugs that can be switched on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SeededBug {
    VoteNotPersisted,
    AcknowledgedEntryDropped,
    StaleReads,
}

const SEEDED_BUGS: [(&str, SeededBug); 3] = [
    ("vote-not-persisted", SeededBug::VoteNotPersisted),
    ("acknowledged-entry-dropped", SeededBug::AcknowledgedEntryDropped),
    ("stale-reads", SeededBug::StaleReads),
];

/// Name of a read mode. The library distinguishes reads by their contexts. In this
/// mode, all reads of a client have the same context, and only the leader answers them.
const REUSED_CONTEXT: &str = "reused-context";

const READS: &[ReadMode] = &[
    ReadMode { name: "linearizable", summary: "a quorum confirms each read" },
    ReadMode {
        name: REUSED_CONTEXT,
        summary: "as `linearizable`, but a client gives all its reads the same ID (context)",
    },
];

const BUGS: &[Bug] = &[
    Bug {
        name: "vote-not-persisted",
        summary: "after a crash, a node has forgotten its vote",
        faults: demonstrations::VOTES,
    },
    Bug {
        name: "acknowledged-entry-dropped",
        summary: "a node acknowledges entries up to 60 ms before they are on its disk",
        faults: demonstrations::POWER,
    },
    Bug {
        name: "stale-reads",
        summary: "a node answers reads from its own data, without confirmation by a quorum",
        faults: demonstrations::CUT,
    },
];

impl System for RaftRs {
    fn name(&self) -> &'static str {
        "raft-rs"
    }

    fn summary(&self) -> &'static str {
        "a simulated cluster that uses TiKV's Raft library; nothing to install"
    }

    fn reads(&self) -> &'static [ReadMode] {
        READS
    }

    fn objects(&self) -> &'static [Object] {
        &Object::ALL
    }

    fn faults(&self) -> &'static [Fault] {
        &[
            Fault::Kill,
            Fault::Pause,
            Fault::Partition,
            Fault::Mute,
            Fault::Deaf,
            Fault::Delay,
            Fault::Wipe,
        ]
    }

    fn bugs(&self) -> &'static [Bug] {
        BUGS
    }

    fn demonstrations(&self) -> &'static [Demonstration] {
        demonstrations::RAFT_RS
    }

    fn transaction_keys(&self) -> Option<TransactionKeys> {
        Some(TransactionKeys::Lists)
    }

    fn defaults(&self) -> Defaults {
        Defaults {
            nodes: 3,
            rate: 1000,
            clients: 12,
            timeout_ms: 250,
            pace: Pace { first_ms: 500, gap_ms: (100, 600), length_ms: (50, 900) },
            faults: &[
                Fault::Kill,
                Fault::Pause,
                Fault::Partition,
                Fault::Mute,
                Fault::Deaf,
                Fault::Delay,
            ],
        }
    }

    fn failed_cas(&self) -> &'static str {
        "observed"
    }

    fn protocol(&self) -> Option<&'static str> {
        Some("raft")
    }

    fn is_embedded(&self) -> bool {
        true
    }

    fn check(&self, plan: &Plan) -> Result<(), Error> {
        if !plan.endpoints.is_empty() || plan.base_port.is_some() {
            let what = "a simulated cluster has neither addresses nor ports; omit --endpoints and --base-port";
            return Err(Error::Plan(what.to_owned()));
        }
        Ok(())
    }

    fn record(&self, plan: &Plan, output: &Output) -> Result<RecordedCluster, Error> {
        let bug = plan.bug.and_then(|bug| SEEDED_BUGS.iter().find(|(name, _)| *name == bug));
        let path = output.directory.join(server_log::FILE);
        let failed = |error| Error::file(&path, format!("cannot be written: {error}"));
        let log = if plan.keeps_server_logs {
            ServerLog::create(&path, &output.progress).map_err(failed)?
        } else {
            ServerLog::default()
        };
        simulation::run(plan, bug.map(|(_, bug)| *bug), output, &log);
        log.finish();
        Ok(RecordedCluster { version: "raft 0.7".to_owned(), ..RecordedCluster::default() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_offered_bug_is_implemented() {
        for (bug, (name, _)) in BUGS.iter().zip(SEEDED_BUGS) {
            assert_eq!(bug.name, name);
        }
        assert_eq!(BUGS.len(), SEEDED_BUGS.len());
    }
}
