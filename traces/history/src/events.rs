//! What happened beside the operations of clients: events inside the system, and injected faults.

use crate::Text;

/// An event inside the system: a message, a write to disk, or an election.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProtocolEvent {
    /// Kind of the event.
    pub kind: EventKind,
    /// Node at which the event happened.
    pub node: Text,
    /// Receiver of a message that was sent, or sender of one that was received.
    pub peer: Option<Text>,
    /// Number that connects the sending and the receiving of a message.
    pub message: Option<u64>,
    /// The term, ballot, epoch or view, whichever the protocol has.
    pub term: Option<u64>,
    /// Content that was sent, received or persisted: JSON, as in the file.
    pub detail: Option<Text>,
    /// Time, by the [`Clock`](crate::Clock) of the history.
    pub at: u64,
    /// Line in its file, from 1.
    pub line: u32,
}

/// Kind of an event at a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum EventKind {
    /// The node sent a message.
    Send,
    /// The node received a message.
    Receive,
    /// The node wrote something to its disk.
    Persist,
    /// The node became the leader.
    Lead,
    /// The node started, or restarted after a crash.
    Start,
    /// The node crashed.
    Crash,
    /// The node reported its state.
    State,
    /// The node applied an entry of its log to its state machine.
    Apply,
}

impl EventKind {
    /// All kinds.
    pub const ALL: [EventKind; 8] = [
        EventKind::Send,
        EventKind::Receive,
        EventKind::Persist,
        EventKind::Lead,
        EventKind::Start,
        EventKind::Crash,
        EventKind::State,
        EventKind::Apply,
    ];

    /// Whether a history keeps and counts such events. Only trace validation reads the others.
    #[must_use]
    pub fn is_kept(self) -> bool {
        matches!(self, EventKind::Send | EventKind::Receive | EventKind::Persist | EventKind::Lead)
    }

    /// Returns the name in files.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            EventKind::Send => "send",
            EventKind::Receive => "receive",
            EventKind::Persist => "persist",
            EventKind::Lead => "lead",
            EventKind::Start => "start",
            EventKind::Crash => "crash",
            EventKind::State => "state",
            EventKind::Apply => "apply",
        }
    }

    /// Returns the name of the JSON field for the other node of a message.
    pub fn peer_field(self) -> Option<&'static str> {
        match self {
            EventKind::Send => Some("to"),
            EventKind::Receive => Some("from"),
            _ => None,
        }
    }
}

/// A fault or a repair: something that was done to the system, and not by a client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fault {
    /// Name of the process that caused the fault or repaired it, mostly `nemesis`.
    pub process: Text,
    /// Name of the fault, for example `partition`, `start` or `kill`.
    pub function: Text,
    /// The affected nodes, or other details. A value that is not a text is kept as in the file.
    pub detail: Option<Text>,
    /// Beginning, by the [`Clock`](crate::Clock) of the history.
    pub at: u64,
    /// End, if it is in the same line of the file. In some formats, the end is a line of its own, which
    /// becomes another `Fault`.
    pub until: Option<u64>,
    /// Line in its file, from 1.
    pub line: u32,
}
