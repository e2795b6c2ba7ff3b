//! The messages and timers of real servers, as searches and saved counterexamples have them.

use serde::{Serialize, Serializer};

use crate::adapter::effects::Span;
use crate::adapter::input::{Operation, name};
use crate::json::Json;

/// What a server can receive: a message of another server, a command, or the end of a connection.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) enum Message {
    /// The last thing that a server reads from a connection that has broken.
    #[serde(rename = "quorate-connection-closed")]
    ConnectionClosed,
    #[serde(untagged)]
    Command(Operation),
    #[serde(untagged)]
    Sent(Sent),
    #[serde(untagged)]
    Call {
        #[serde(rename = "quorate-call")]
        ticket: Box<Ticket>,
    },
    #[serde(untagged)]
    Reply {
        #[serde(rename = "quorate-reply")]
        content: Json,
        #[serde(rename = "answers")]
        ticket: Box<Ticket>,
    },
    /// Tells the ghost which timers a step has started. A tick or a restarted timer is then a step, even if the state
    /// stays the same.
    #[serde(untagged)]
    Started(#[serde(skip)] Vec<(Json, Span)>),
}

/// A message of a server that expects no reply.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub(crate) struct Sent {
    pub(crate) content: Json,
    /// The term of the sender, if it shows one and stale messages have to be recognised.
    #[serde(skip)]
    pub(crate) term: Option<u64>,
}

/// Identifies a call of a server by its content.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) struct Ticket {
    #[serde(serialize_with = "as_name")]
    pub(crate) to: usize,
    pub(crate) request: Json,
    /// Tells it from equal calls to which a reply may still come.
    #[serde(skip_serializing_if = "is_zero")]
    pub(crate) copy: usize,
}

fn as_name<S: Serializer>(server: &usize, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&name(*server))
}

fn is_zero(number: &usize) -> bool {
    *number == 0
}

/// Something that a server can do without a message. The bounds limit how often.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(crate) enum Timer {
    #[serde(rename = "quorate-event")]
    Event(&'static str),
    /// The connection to the server with this name breaks.
    #[serde(rename = "quorate-disconnect")]
    Disconnect(String),
    /// The faults end. The first server has this timer, and is not told of it.
    #[serde(rename = "quorate-healed")]
    Healed,
    /// The server takes no part in the healed run, and is not told of it.
    #[serde(rename = "quorate-cut-off")]
    CutOff,
    /// A virtual clock runs for a moment, or until the server does something.
    #[serde(rename = "quorate-nap")]
    Nap,
    #[serde(untagged)]
    Election(Json),
    #[serde(untagged)]
    Heartbeat(Json),
    /// The sync for which the server waits completes.
    #[serde(untagged)]
    Sync {
        #[serde(rename = "quorate-sync")]
        of: String,
    },
    #[serde(untagged)]
    CallTimeout {
        #[serde(rename = "quorate-call-timeout")]
        ticket: Box<Ticket>,
    },
    /// A virtual clock runs to the next election or heartbeat, past any routine.
    #[serde(untagged)]
    Wait {
        #[serde(rename = "quorate-wait")]
        timer: Json,
        #[serde(skip)]
        is_election: bool,
    },
    /// It runs until the server does anything at all.
    #[serde(untagged)]
    WakeUp(Json),
}

impl Message {
    /// Returns what a server has written.
    pub(crate) fn content(&self) -> Option<&Json> {
        match self {
            Message::Sent(Sent { content, .. }) | Message::Reply { content, .. } => Some(content),
            Message::Call { ticket } => Some(&ticket.request),
            Message::ConnectionClosed | Message::Command(_) | Message::Started(_) => None,
        }
    }
}

impl Timer {
    /// Returns the timer as the adapter lists it, if it is one of the server's.
    pub(crate) fn listed(&self) -> Option<&Json> {
        match self {
            Timer::Election(timer)
            | Timer::Heartbeat(timer)
            | Timer::Wait { timer, .. }
            | Timer::WakeUp(timer) => Some(timer),
            _ => None,
        }
    }

    pub(crate) fn is_election(&self) -> bool {
        matches!(self, Timer::Election(_) | Timer::Wait { is_election: true, .. })
    }
}
