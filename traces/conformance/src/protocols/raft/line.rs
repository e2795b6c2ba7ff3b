//! A line of a log of Raft, whatever its format was. Anything but its event may be missing.

use serde::{Deserialize, Serialize};

use crate::cluster::log_tree::{Index, Term};
use crate::cluster::servers::{Server, Servers};

/// An event at a server, with the variables that the server reports.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Line {
    pub(super) event: Event,
    pub(super) seen: Seen,
    /// Entries that the line describes: those of its message, or else entries in the log of its server.
    pub(super) entries: Vec<Entry>,
}

/// What a server does at a line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) enum Event {
    /// The line only reports variables.
    #[default]
    State,
    /// The log begins here, and does not show restarts.
    Begin,
    /// The server starts with the state on its disk.
    Start,
    Crash,
    Send(Envelope),
    Receive(Envelope),
    /// The disk has the server's term and vote if `vote` is set, and its log up to the index `log`.
    Persist {
        vote: bool,
        log: Option<Index>,
    },
    /// The server applies the entries up to this index.
    Apply(Index),
    /// The server is about to append the entries of the line, and does not have them yet.
    Propose,
}

/// The variables that a line reports. `None` matches any value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Seen {
    pub(super) term: Option<Term>,
    pub(super) vote: Option<Option<Server>>,
    pub(super) role: Option<Role>,
    pub(super) commit: Option<Index>,
    /// Index of the last entry.
    pub(super) last: Option<Index>,
    pub(super) last_term: Option<Term>,
    pub(super) voters: Option<Servers>,
}

/// The role of a server. A pre-candidate is a follower, because a pre-vote changes no variable of any server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

/// A message with the facts around it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Envelope {
    /// The receiver of a message that is sent, or the sender of one that is received.
    pub(super) peer: Server,
    pub(super) message: Message,
    pub(super) detail: Detail,
    /// An index up to which the sender says that the log is committed.
    pub(super) commit: Index,
    /// For entries: the term of the entry before them.
    pub(super) prev_term: Option<Term>,
    /// Whether the message only waits for the disk, so that a crash may still prevent it from leaving.
    pub(super) is_queued: bool,
    /// The number that ties a received message to the line that has sent it.
    pub(super) number: Option<u64>,
}

impl Envelope {
    /// Returns the kind of the message. A refusal has the kind of a consent, because a log that shows one shows both.
    pub(super) fn kind(&self) -> Kinds {
        match self.detail {
            Detail::VoteRefused => Kinds::VOTE,
            Detail::EntriesRefused => Kinds::ACK,
            _ => self.message.kind(),
        }
    }
    pub(super) fn new(peer: Server, message: Message, detail: Detail) -> Envelope {
        Envelope {
            peer,
            message,
            detail,
            commit: 0,
            prev_term: None,
            is_queued: false,
            number: None,
        }
    }
}

/// Describes a message more closely than the model needs it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Detail {
    /// The line has all fields of the message.
    Whole,
    /// The line lacks some fields, for which the message has the weakest values.
    Partial,
    /// The line does not say which message it is.
    Unknown,
    Heartbeat,
    HeartbeatReply,
    VoteRefused,
    EntriesRefused,
    PreVote,
    /// A message that the model does not need, such as a forwarded command.
    Other,
}

/// The meaning of a message for the safety of Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Message {
    RequestVote {
        term: Term,
        last_term: Term,
        last: Index,
    },
    /// A granted vote.
    Vote {
        term: Term,
    },
    /// The leader's entries after the index `prev` and up to the index `last`, or a snapshot of them.
    Append {
        term: Term,
        prev: Index,
        last: Index,
        commit: Index,
        is_snapshot: bool,
    },
    /// An acknowledgement that the sender has the leader's log up to `index`.
    Ack {
        term: Term,
        index: Index,
    },
    /// Any other message. Refusals, for example, say only that their sender has reached a term.
    Term {
        term: Term,
    },
}

impl Message {
    pub(super) fn term(self) -> Term {
        let (Message::RequestVote { term, .. }
        | Message::Vote { term }
        | Message::Append { term, .. }
        | Message::Ack { term, .. }
        | Message::Term { term }) = self;
        term
    }

    pub(super) fn heartbeat(term: Term, commit: Index) -> Message {
        Message::Append { term, prev: 0, last: 0, commit, is_snapshot: false }
    }

    pub(super) fn kind(self) -> Kinds {
        match self {
            Message::RequestVote { .. } => Kinds::REQUEST,
            Message::Vote { .. } => Kinds::VOTE,
            Message::Append { .. } => Kinds::APPEND,
            Message::Ack { .. } => Kinds::ACK,
            Message::Term { .. } => Kinds::NONE,
        }
    }
}

/// A set of kinds of messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Kinds(pub(super) u8);

impl Kinds {
    pub(super) const NONE: Kinds = Kinds(0);
    pub(super) const REQUEST: Kinds = Kinds(1);
    pub(super) const VOTE: Kinds = Kinds(2);
    pub(super) const APPEND: Kinds = Kinds(4);
    pub(super) const ACK: Kinds = Kinds(8);
    pub(super) const ALL: Kinds = Kinds(15);

    pub(super) fn has(self, kind: Kinds) -> bool {
        self.0 & kind.0 != 0
    }
}

/// An entry of a log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) index: Index,
    pub(super) term: Option<Term>,
    /// Digest of the payload.
    pub(super) digest: Option<u32>,
    pub(super) change: Option<Change>,
}

/// The content of an entry that changes the members. Learners are left out, because they count for no majority.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Change {
    /// Replaces the configuration.
    To(Members),
    /// Adds and removes voters, through a joint consensus if `is_joint` is set.
    By { added: Servers, removed: Servers, is_joint: bool },
    /// Ends a joint consensus.
    LeaveJoint,
}

/// The servers that count for a majority.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Members {
    pub(super) voters: Servers,
    /// Voters of the old configuration during a joint consensus; otherwise empty.
    pub(super) outgoing: Servers,
}

impl Members {
    pub(super) fn of(voters: Servers) -> Members {
        Members { voters, outgoing: Servers::NONE }
    }

    pub(super) fn all(self) -> Servers {
        self.voters.union(self.outgoing)
    }

    pub(super) fn after(self, change: Change) -> Members {
        match change {
            Change::To(members) => members,
            Change::By { added, removed, is_joint } => Members {
                voters: self.voters.union(added).except(removed),
                outgoing: if is_joint { self.voters } else { Servers::NONE },
            },
            Change::LeaveJoint => Members::of(self.voters),
        }
    }
}

impl Line {
    pub(super) fn new(event: Event, seen: Seen) -> Line {
        Line { event, seen, entries: Vec::new() }
    }

    /// Returns the message that the line sends or receives.
    pub(super) fn envelope(&self) -> Option<&Envelope> {
        match &self.event {
            Event::Send(envelope) | Event::Receive(envelope) => Some(envelope),
            _ => None,
        }
    }

    /// Returns the last entry that the line shows in the log of its own server.
    pub(super) fn own_entry(&self) -> Option<&Entry> {
        self.entries.last().filter(|_| self.envelope().is_none() && self.event != Event::Propose)
    }

    /// Returns a term that the server has at least reached after this line.
    pub(super) fn least_term(&self) -> Term {
        let sent = if let Event::Send(envelope) = self.event { envelope.message.term() } else { 0 };
        let of_log = self.seen.last_term.max(self.own_entry().and_then(|entry| entry.term));
        self.seen.term.unwrap_or(sent.max(of_log.unwrap_or(0)))
    }

    /// Returns the index and the term of the server's last entry, if the line shows the index.
    pub(super) fn shown_log(&self) -> Option<(Index, Option<Term>)> {
        let asked = match self.event {
            Event::Send(Envelope {
                message: Message::RequestVote { last, last_term, .. },
                detail: Detail::Whole,
                ..
            }) => Some((last, Some(last_term))),
            _ => None,
        };
        self.seen.last.map(|last| (last, self.seen.last_term)).or(asked)
    }
}
