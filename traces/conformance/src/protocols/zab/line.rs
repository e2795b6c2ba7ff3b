//! A line of a log of ZAB, whatever its format was. Anything but its event may be missing.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::cluster::servers::{Server, Servers};

/// The number of a leader's period, which Raft calls a term.
pub(super) type Epoch = u64;

/// The identifier of a transaction. The counter 0 stands for the history with which the epoch began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Zxid {
    pub epoch: Epoch,
    pub counter: u64,
}

impl Zxid {
    /// Splits ZooKeeper's number of 64 bits.
    pub(super) fn of(number: u64) -> Zxid {
        Zxid { epoch: number >> 32, counter: number & 0xffff_ffff }
    }
}

impl fmt::Display for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:#x}", self.epoch << 32 | self.counter)
    }
}

/// An event at a server, with the variables that the server reports.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Line {
    pub(super) event: Event,
    pub(super) seen: Seen,
    /// Digests of the payloads of some transactions.
    pub(super) digests: Vec<(Zxid, u32)>,
}

/// What a server does at a line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) enum Event {
    /// The line only reports variables.
    #[default]
    State,
    Start,
    Crash,
    /// The server begins an election, perhaps after a crash.
    Election,
    /// The disk gets the last transaction of the line, directly after the given one if that is known.
    Stored(Option<Zxid>),
    /// The server has saved a snapshot that includes this transaction.
    Snapshot(Zxid),
    Proposed(Zxid),
    /// The voters change, which the model cannot do.
    Reconfigured,
    /// These servers have acknowledged the history of a new leader.
    Supported(Servers),
    Send(Server, Message),
    Receive(Server, Message),
}

/// The variables that a line reports. `None` matches any value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Seen {
    pub accepted: Option<Epoch>,
    pub current: Option<Epoch>,
    /// The last transaction on the disk.
    pub last: Option<Zxid>,
    /// A transaction that the server has delivered.
    pub delivered: Option<Zxid>,
    pub role: Option<Standing>,
}

/// The role that a line reports.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Standing {
    Looking,
    Following(Option<Server>),
    /// The server tries to lead.
    Prospective,
    Established,
}

/// A message, as far as it says more than the variables of its sender.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Message {
    NewEpoch(Epoch),
    NewLeader(Epoch),
    /// An acknowledgement of the leader's history up to a transaction.
    Ack(Zxid),
    Propose(Zxid),
    Commit(Zxid),
    Other,
}

impl Line {
    pub(super) fn new(event: Event, seen: Seen) -> Line {
        Line { event, seen, digests: Vec::new() }
    }

    /// Returns the transaction that the server has at least in its memory.
    pub(super) fn in_memory(&self) -> Option<Zxid> {
        match self.event {
            Event::Proposed(zxid) | Event::Send(_, Message::Propose(zxid)) => Some(zxid),
            _ => None,
        }
    }

    /// Returns the transaction that the server has at least delivered.
    pub(super) fn delivered(&self) -> Option<Zxid> {
        let sent =
            if let Event::Send(_, Message::Commit(zxid)) = self.event { Some(zxid) } else { None };
        self.seen.delivered.max(sent)
    }

    /// Returns the latest epoch that the line shows for its server.
    pub(super) fn epoch(&self) -> Epoch {
        let named = match self.event {
            Event::Send(_, Message::NewEpoch(epoch) | Message::NewLeader(epoch)) => epoch,
            Event::Send(_, Message::Ack(zxid)) | Event::Snapshot(zxid) => zxid.epoch,
            _ => 0,
        };
        let zxid = self.seen.last.max(self.in_memory()).max(self.delivered()).unwrap_or_default();
        named.max(zxid.epoch).max(self.seen.accepted.max(self.seen.current).unwrap_or(0))
    }
}
