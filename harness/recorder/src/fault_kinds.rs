//! The kinds of faults, and what the rest of the recorder has to know about each.

use std::fmt;
use std::ops::RangeInclusive;

use base::networks::Star;
use serde::{Deserialize, Serialize};

use crate::{Error, Links};

/// Kind of a fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Fault {
    /// Kills the process of a node. When the fault ends, the process starts again with its data.
    Kill,
    /// Kills the process of a node and deletes its data. When the fault ends, the node returns without data.
    Wipe,
    /// Suspends the process of a node, and resumes it when the fault ends.
    Pause,
    /// Blocks all messages between the target nodes and the other nodes.
    Partition,
    /// Blocks all messages from the target nodes to the other nodes.
    Mute,
    /// Blocks all messages from the other nodes to the target nodes.
    Deaf,
    /// Delays all messages from and to the target nodes.
    Delay,
    /// Runs a shell command of the user when the fault begins, and another one when it ends.
    Command,
    /// Like [`Fault::Kill`], at the moment when a client receives the acknowledgement of a write.
    KillAfterAck,
    /// Delays each write of a node to its log on disk.
    SlowDisk,
    /// Discards all old revisions, again and again.
    Compact,
    /// Rewrites the database of a node, again and again.
    Defragment,
    /// Leaves only some links working.
    Network(Links),
    /// Resets the connections between a node and the others, at its beginning and at its end.
    Disconnect,
    /// Holds single threads of a node, now and then.
    Stall,
    /// Lets the wall clock of a node jump, and its clocks drift.
    Clock,
    /// Like [`Fault::Kill`], and loses or tears what the node has not synced.
    PowerLoss,
    /// Shuts a node down, and flips bits in one of its files or truncates it. Hits only a minority of the nodes.
    Corrupt,
    /// Lets calls on the disk of a node fail with `EIO` or `ENOSPC`. When the fault ends, the node is rebooted.
    DiskError,
}

/// The moment for which a fault waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Aim {
    /// Between two of the node's next calls.
    Busy,
    /// While one of its next writes or syncs hangs.
    Unsynced,
    /// Shortly after it has logged a line, as servers do when they begin rare work.
    Event,
    /// While another node has a fault, shortly after it has turned to its disk or to the remaining nodes.
    Election,
    /// Amid its first changes after its last fault.
    Recovery,
}

/// The faults that only the supervisor can cause.
const SUPERVISED: [Fault; 6] = [
    Fault::Disconnect,
    Fault::Stall,
    Fault::Clock,
    Fault::PowerLoss,
    Fault::Corrupt,
    Fault::DiskError,
];

impl Fault {
    /// Returns the faults that have names.
    pub fn all() -> impl Iterator<Item = Fault> {
        use Fault::*;
        [Kill, Wipe, Pause, Partition, Mute, Deaf, Delay, Command]
            .into_iter()
            .chain([KillAfterAck, SlowDisk, Compact, Defragment])
            .chain(Star::ALL.map(Links::of).map(Fault::Network))
            .chain(SUPERVISED)
    }

    /// Checks that this fault is possible in a recording that is not deterministic.
    ///
    /// # Errors
    /// It is not.
    pub fn check_in_real_time(self) -> Result<(), Error> {
        match SUPERVISED.contains(&self) {
            true => Err(Error::Plan(format!("the fault `{self}` needs --deterministic"))),
            false => Ok(()),
        }
    }

    /// Parses a name, or the links of a network, such as `S1-S2,S1-S3`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Fault> {
        Fault::all()
            .find(|fault| fault.name() == text)
            .or_else(|| Links::parse(text).map(Fault::Network))
    }

    /// Returns the name in recordings and on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Fault::Kill => "kill",
            Fault::Wipe => "wipe",
            Fault::Pause => "pause",
            Fault::Partition => "partition",
            Fault::Mute => "mute",
            Fault::Deaf => "deaf",
            Fault::Delay => "delay",
            Fault::Command => "command",

            Fault::KillAfterAck => "kill-after-ack",
            Fault::SlowDisk => "slow-disk",
            Fault::Compact => "compact",
            Fault::Defragment => "defragment",
            Fault::Network(links) => links.name().unwrap_or("network"),
            Fault::Disconnect => "disconnect",
            Fault::Stall => "stall",
            Fault::Clock => "clock",
            Fault::PowerLoss => "power-loss",
            Fault::Corrupt => "corrupt",
            Fault::DiskError => "disk-error",
        }
    }

    /// Whether the fault ends a process, and keeps its disk.
    #[must_use]
    pub fn is_kill(self) -> bool {
        matches!(self, Fault::Kill | Fault::KillAfterAck | Fault::PowerLoss)
    }

    /// Whether only the recorder's own clients can cause this fault, or see its moment.
    #[must_use]
    pub fn needs_clients(self) -> bool {
        matches!(self, Fault::KillAfterAck | Fault::Compact | Fault::Defragment)
    }

    /// Whether a server may stop after this fault, so that only wrong answers and lost data accuse it.
    #[must_use]
    pub fn breaks_disk(self) -> bool {
        matches!(self, Fault::Corrupt | Fault::DiskError)
    }

    /// Whether the fault hits only the messages between nodes.
    pub(crate) fn is_of_network(self) -> bool {
        use Fault::*;
        matches!(self, Partition | Mute | Deaf | Delay | Disconnect | Network(_))
    }

    /// Whether the fault has an effect only if the supervisor hinders a call by it.
    #[must_use]
    pub fn can_miss(self) -> bool {
        self.is_of_network() || matches!(self, Fault::SlowDisk | Fault::Stall | Fault::DiskError)
    }

    /// Whether the fault makes sense in a cluster of this size.
    pub(crate) fn fits(self, nodes: usize) -> bool {
        match self {
            Fault::Network(links) => links.fits(nodes),
            Fault::Wipe | Fault::Corrupt => nodes > 2,
            _ => nodes > 1 || !self.is_of_network(),
        }
    }

    /// Returns the milliseconds from which `by_ms` is drawn, if the fault needs that field.
    pub(crate) fn amounts(self) -> Option<RangeInclusive<u64>> {
        match self {
            Fault::Delay => Some(5..=100),
            Fault::SlowDisk => Some(20..=300),
            Fault::Stall => Some(20..=1000),
            Fault::Clock => Some(100..=60_000),
            _ => None,
        }
    }

    /// Whether the fault keeps a node busy with its disk. The node still serves clients.
    pub(crate) fn is_of_disk(self) -> bool {
        matches!(self, Fault::SlowDisk | Fault::Compact | Fault::Defragment | Fault::DiskError)
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fault::Network(links) => links.fmt(f),
            other => f.write_str(other.name()),
        }
    }
}

impl From<Fault> for String {
    fn from(fault: Fault) -> String {
        fault.to_string()
    }
}

impl TryFrom<String> for Fault {
    type Error = String;

    fn try_from(text: String) -> Result<Fault, String> {
        Fault::parse(&text).ok_or_else(|| {
            let known: Vec<_> = Fault::all().map(Fault::name).collect();
            format!(
                "unknown variant `{text}`, expected {} or links such as S1-S2",
                known.join(", ")
            )
        })
    }
}
