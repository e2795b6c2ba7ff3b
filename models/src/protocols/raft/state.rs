//! The state of a server and the messages between servers, with the names of Figure 2.

use std::hash::{Hash, Hasher};

use checker::system::renaming;
use serde::Serialize;

use crate::protocols::shared::Optional;
pub use crate::protocols::shared::{Name, Servers};

/// A term of office, numbered from 1, with at most one leader. A server begins in term 0.
pub type Term = u8;
/// An index into the log, from 1. The index 0 stands for the position before the first entry.
pub type Index = u8;

/// An entry of the log: a client's command, a new configuration, or nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: Term,
    /// The client's command, by its number from 1; 0 if the entry has no command.
    pub command: u8,
    /// The configuration that begins with this entry, if the entry changes the membership.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members: Option<Configuration>,
}

impl Entry {
    /// Creates an entry with a client's command.
    pub const fn command(term: Term, command: u8) -> Entry {
        Entry { term, command, members: None }
    }

    /// Creates an empty entry, with which a leader may begin its term.
    pub const fn blank(term: Term) -> Entry {
        Entry::command(term, 0)
    }

    /// Creates an entry that changes the membership to `members`.
    pub const fn members(term: Term, members: Configuration) -> Entry {
        Entry { term, command: 0, members: Some(members) }
    }
}

/// Hashes an entry without `members` as if the field did not exist. Therefore states without membership
/// changes have the same fingerprints as before the field was added, as with `Optional`. If an entry has
/// `members`, a number that no command has is hashed in place of the command, so that two different logs are
/// never hashed as the same bytes.
impl Hash for Entry {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self.members {
            None => (self.term, self.command).hash(state),
            Some(members) => (self.term, u8::MAX, members).hash(state),
        }
    }
}

/// The members of the cluster, by their role in elections and commits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Configuration {
    /// Servers whose votes and stored copies count for a majority.
    pub voters: Servers,
    /// Voters of the old configuration during a joint consensus, else empty. A decision then needs a
    /// majority of these servers, too.
    #[serde(skip_serializing_if = "is_empty")]
    pub outgoing: Servers,
    /// Servers that receive entries, but do not count for any majority yet.
    #[serde(skip_serializing_if = "is_empty")]
    pub learners: Servers,
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes the field by reference")]
fn is_empty(servers: &Servers) -> bool {
    servers.len() == 0
}

/// The state that a server keeps on stable storage, "updated before responding to RPCs".
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Persistent {
    /// `currentTerm`: the latest term that the server has seen.
    pub current_term: Term,
    /// `votedFor`: the candidate that received the server's vote in the current term.
    pub voted_for: Option<Name>,
    /// `log[]`; the first element has the index 1. Entries that a snapshot has replaced are still here,
    /// because properties read them.
    pub log: Vec<Entry>,
    /// The latest snapshot; absent in scopes without snapshots.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub snapshot: Optional<Snapshot>,
    /// Index of the newest configuration that the server knows to be committed. Absent where a configuration
    /// takes effect as soon as it is in the log.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub configured: Optional<Index>,
    /// Time on the clock of the machine, which runs on while the server is down. Absent where servers have no
    /// clocks or never crash.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub clock: Optional<u8>,
}

impl Persistent {
    /// Returns the commit index and the last applied index of a server that starts with this state. Its state
    /// machine begins with the snapshot. If a later configuration is known to be committed, the server has to apply
    /// the entries up to there.
    pub fn committed_and_applied(&self) -> (Index, Index) {
        let applied = self.snapshot.get().map_or(0, |snapshot| snapshot.index);
        (applied.max(self.configured.get().copied().unwrap_or(0)), applied)
    }
}

/// A snapshot: it replaces the beginning of the log, up to `index`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Snapshot {
    /// Index of the last entry that the snapshot replaces; 0 while there is no snapshot.
    pub index: Index,
    /// Term of the last entry that the snapshot replaces.
    pub term: Term,
    /// Index up to which the state machine has forgotten the requests that it executed. Above 0 only with a
    /// seeded bug.
    #[serde(skip_serializing_if = "is_zero")]
    pub forgotten: Index,
}

/// The role that a server believes it has, with the variables that only this role needs.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// A follower answers candidates and leaders.
    Follower,
    /// A candidate asks the other servers for their votes.
    Candidate {
        /// Servers that have granted their vote, the candidate included.
        votes: Servers,
    },
    /// A leader accepts commands and replicates the log.
    Leader {
        /// `nextIndex[]`: for each server, the index of the next entry to send to it.
        #[serde(serialize_with = "renaming::by_actor")]
        next_index: Vec<Index>,
        /// `matchIndex[]`: for each server, the last index up to which its log is known to equal the
        /// leader's.
        #[serde(serialize_with = "renaming::by_actor")]
        match_index: Vec<Index>,
    },
    /// A pre-candidate asks whether it could win an election, before it raises its term.
    PreCandidate {
        /// Servers that would grant their vote, the pre-candidate included.
        votes: Servers,
    },
}

/// The complete state of a running server.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct State {
    /// The part that survives a crash.
    #[serde(flatten)]
    pub persistent: Persistent,
    /// `commitIndex`: the highest index known to be committed.
    pub commit_index: Index,
    /// `lastApplied`: the highest index applied to the state machine.
    pub last_applied: Index,
    /// The role that the server believes it has. Another server may already lead a later term.
    pub role: Role,
    /// State of the optional parts, such as the disk or the link; absent if the scope uses none of them.
    #[serde(flatten)]
    pub parts: Optional<PartStates>,
}

impl State {
    /// Returns the index of the last entry; 0 if the log is empty.
    pub fn last_index(&self) -> Index {
        self.persistent.log.len() as Index
    }

    /// Returns the term of the entry at `index`, and 0 for index 0. Returns `None` if the log has no such
    /// entry, or if a snapshot has replaced the entry.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        match (index, self.snapshot()) {
            (index, Some(snapshot)) if index < snapshot.index => None,
            (index, Some(snapshot)) if index == snapshot.index => Some(snapshot.term),
            (0, _) => Some(0),
            (index, _) => self.entry(index).map(|entry| entry.term),
        }
    }

    /// Returns the latest snapshot; `None` in scopes without snapshots.
    pub fn snapshot(&self) -> Option<Snapshot> {
        self.persistent.snapshot.get().copied()
    }

    /// Returns the index of the last entry that a snapshot has replaced; 0 if there is none.
    pub fn snapshot_index(&self) -> Index {
        self.snapshot().map_or(0, |snapshot| snapshot.index)
    }

    /// Returns the entry at `index`, which counts from 1. Entries that a snapshot has replaced are found,
    /// too.
    pub fn entry(&self, index: Index) -> Option<Entry> {
        self.persistent.log.get(usize::from(index).checked_sub(1)?).copied()
    }

    /// Returns whether the server believes that it is the leader. Another server may already lead a later
    /// term.
    pub fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    /// Returns the state of the disk; `None` where writes take no time.
    pub fn disk(&self) -> Option<&Disk> {
        self.parts.get()?.disk.as_ref()
    }

    /// Returns the state of the network link; `None` in scopes where links cannot be cut.
    pub fn link(&self) -> Option<&Link> {
        self.parts.get()?.link.as_ref()
    }

    /// Returns the servers from which this server has recently received messages; `None` in scopes where no
    /// rule depends on that.
    pub fn contact(&self) -> Option<&Contact> {
        self.parts.get()?.contact.get()
    }

    /// Returns the clock; `None` in scopes without leases, which alone need clocks.
    pub fn clock(&self) -> Option<&Clock> {
        self.parts.get()?.clock.as_ref()
    }
}

/// State of the optional parts around the algorithm of Figure 2.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct PartStates {
    /// The disk, if writes take time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disk: Option<Disk>,
    /// The link to the other servers, if it can be cut.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub link: Option<Link>,
    /// The clock, if leaders use leases.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clock: Option<Clock>,
    /// Reads that have no answer yet.
    #[serde(flatten)]
    pub reads: Reads,
    /// Servers from which this server has recently received messages; absent if no rule depends on that.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub contact: Optional<Contact>,
}

/// Servers from which a server has received messages during the last election timeout.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Contact {
    /// Whether this follower has received a message from a leader of its term during the last election timeout.
    pub hears_leader: bool,
    /// Servers that have answered this leader since it last checked for a majority.
    pub answered: Servers,
    /// The server to which this leader is handing over its leadership, if any.
    pub transferee: Option<Name>,
}

/// The disk of a server that takes time to write.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Disk {
    /// Content of the disk: the state that the server would find after a crash now.
    pub written: Persistent,
    /// Messages that wait for the disk, with their receivers. Each promises a vote or entries that the disk
    /// does not have yet.
    #[serde(serialize_with = "renaming::unordered")]
    pub held: Vec<(Name, Message)>,
}

/// The link between a server and all other servers.
pub type Link = crate::protocols::shared::Link<Message>;

/// The clock of a server, with the deadlines that the server measures by it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Clock {
    /// Current time, in ticks.
    pub now: u8,
    /// Time until which the server has promised a leader not to vote for another candidate.
    pub bound_until: u8,
    /// Time until which the server, as a leader, may answer reads without asking a majority.
    pub lease_until: u8,
    /// The successor that this leader has told to stand for election, if any. The leader then has no lease
    /// until its term ends.
    #[serde(skip_serializing_if = "Optional::is_absent")]
    pub successor: Optional<Name>,
}

/// Reads that a server has not answered yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Reads {
    /// Number of times that the leader has asked the other servers in this term whether it still leads. Each
    /// question carries this number, and each answer repeats it, so that the leader knows which question was
    /// answered.
    #[serde(rename = "contexts", skip_serializing_if = "is_zero")]
    pub context: u8,
    /// Reads for which the leader waits until a majority has confirmed that it still leads.
    #[serde(rename = "asked", skip_serializing_if = "Vec::is_empty")]
    #[serde(serialize_with = "renaming::unordered")]
    pub unconfirmed: Vec<Unconfirmed>,
    /// Reads that this server has received from clients. Each waits until the leader has named an index, and
    /// until this server has applied that index.
    #[serde(rename = "reads", skip_serializing_if = "Vec::is_empty")]
    pub waiting: Vec<Waiting>,
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes the field by reference")]
fn is_zero(number: &u8) -> bool {
    *number == 0
}

/// A read for which the leader is asking the other servers whether it still leads.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Unconfirmed {
    /// The number in the `ReadHeartbeat` messages that the leader has sent for this read. Each answer repeats
    /// the number.
    pub context: u8,
    /// The number of the read, from `FIRST_READ` on.
    pub read: u8,
    /// The follower that received the read from the client and will answer it; `None` if the leader did.
    pub follower: Option<Name>,
    /// Time at which the leader asked the other servers whether it still leads, in ticks of its own clock.
    pub asked_at: u8,
    /// `readIndex`: the leader's commit index when it asked the other servers whether it still leads.
    pub index: Index,
    /// Servers that have confirmed that the leader still leads, the leader included.
    pub heard: Servers,
}

/// A read that waits at the server that received it from the client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Waiting {
    /// The number of the read, from `FIRST_READ` on.
    pub read: u8,
    /// Index that the server must have applied before it answers; `None` until the leader has named the
    /// index.
    pub index: Option<Index>,
}

/// The number of the first read. Requests with smaller numbers are commands, which write.
pub const FIRST_READ: u8 = 101;

/// The timers of a server. Some stand for events of the environment, such as a cut link or a request of an
/// operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Timer {
    /// Election timeout: a follower or candidate has received no message from a leader for too long, and stands
    /// for election.
    Election,
    /// Time for a leader to send heartbeats.
    Heartbeat,
    /// Time for a leader to send unacknowledged entries again.
    Retry,
    /// The disk completes its next write.
    Disk,
    /// The link to all other servers is cut.
    Cut,
    /// The link to the other servers works again.
    Heal,
    /// The clock advances by one tick.
    Tick,
    /// An operator asks the leader to change the membership.
    Asked(Request),
    /// An operator asks the leader to hand over its leadership to this server.
    Transfer(Name),
    /// A server writes a snapshot and removes the applied entries from its log.
    Compact,
    /// A follower has received no message from a leader for an election timeout, and may vote for others again.
    Silence,
    /// A leader checks whether a majority still answers it.
    Check,
    /// A server applies the entries that it has committed.
    Apply,
}

/// Changes of the membership that an operator can ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Request {
    /// Makes this server a voting member.
    Add(Name),
    /// Makes this server a learner, which receives entries but does not vote.
    AddLearner(Name),
    /// Removes this server from the cluster.
    Remove(Name),
    /// Replaces the voters by another set at once, through a joint consensus.
    Replace,
}

/// The messages between servers and from clients. The requests and results of the RPCs in Figure 2 are
/// separate messages. The fields `candidateId` and `leaderId` are left out, because every message has a
/// sender.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Message {
    /// Request of a candidate for a vote.
    RequestVote {
        /// The candidate's term.
        term: Term,
        /// The index of the candidate's last entry.
        last_log_index: Index,
        /// The term of the candidate's last entry.
        last_log_term: Term,
    },
    /// Answer to `RequestVote` or `TransferVote`.
    VoteReply {
        /// The voter's term, for the candidate to update itself.
        term: Term,
        /// Whether the candidate received the vote.
        granted: bool,
    },
    /// Request of a leader to append entries; without entries, a heartbeat.
    AppendEntries {
        /// The leader's term.
        term: Term,
        /// The index of the entry directly before the new ones.
        prev_log_index: Index,
        /// The term of the entry directly before the new ones.
        prev_log_term: Term,
        /// The new entries; empty for a heartbeat.
        entries: Vec<Entry>,
        /// The leader's commit index.
        leader_commit: Index,
    },
    /// Answer to `AppendEntries` or `InstallSnapshot`.
    AppendReply {
        /// The follower's term, for the leader to update itself.
        term: Term,
        /// Whether the follower has stored the new entries, because its log has the entry before them.
        success: bool,
        /// The index up to which the follower's log equals the leader's; 0 without success. In the paper,
        /// the caller of the RPC knows this from its request, but here the answer is a separate message.
        match_index: Index,
    },
    /// A client's request to execute a command through the log. Only a leader accepts it.
    ClientCommand {
        /// The number of the command; from `FIRST_READ` on, it is a read.
        command: u8,
    },
    /// A client's request for a read that is not written into the log.
    ClientRead {
        /// The number of the read, from `FIRST_READ` on.
        read: u8,
    },
    /// A follower's question to the leader: which index must be applied before this read can be answered?
    ReadIndex {
        /// The number of the read, from `FIRST_READ` on.
        read: u8,
    },
    /// The leader's answer to `ReadIndex`.
    ReadIndexReply {
        /// The number of the read, from `FIRST_READ` on.
        read: u8,
        /// The index that the follower must have applied before it answers the read.
        index: Index,
    },
    /// A leader's question, on behalf of a read, whether it still leads.
    ReadHeartbeat {
        /// The leader's term.
        term: Term,
        /// Number that identifies the leader's question whether it still leads. Each answer repeats it.
        context: u8,
    },
    /// Answer to `ReadHeartbeat`. A later term in it means that the leader has been replaced.
    ReadHeartbeatReply {
        /// The follower's term.
        term: Term,
        /// The number of the leader's question whether it still leads, repeated from `ReadHeartbeat`.
        context: u8,
    },
    /// The answer to a client.
    Answer {
        /// The number of the command or read that is answered.
        request: u8,
        /// The value that was read; `None` for a command, and if nothing was written before.
        value: Option<u8>,
    },
    /// Question of a pre-candidate whether it would get a vote. This question changes the term of no server.
    PreVote {
        /// The term in which the sender would be a candidate.
        term: Term,
        /// The index of the sender's last entry.
        last_log_index: Index,
        /// The term of the sender's last entry.
        last_log_term: Term,
    },
    /// Answer to `PreVote`.
    PreVoteReply {
        /// The term in which the sender of the `PreVote` would be a candidate, if `granted`; otherwise the
        /// voter's own term.
        term: Term,
        /// Whether the sender of the `PreVote` would get the vote.
        granted: bool,
    },
    /// A leader's request to its chosen successor to stand for election at once.
    TimeoutNow {
        /// The leader's term.
        term: Term,
    },
    /// A `RequestVote` from a successor that the leader has chosen. Voters answer it even if they still receive
    /// messages from a leader.
    TransferVote {
        /// The candidate's term.
        term: Term,
        /// The index of the candidate's last entry.
        last_log_index: Index,
        /// The term of the candidate's last entry.
        last_log_term: Term,
    },
    /// A leader's snapshot, for a follower that needs entries which the leader has removed from its log.
    InstallSnapshot {
        /// The leader's term.
        term: Term,
        /// The index of the last entry that the snapshot replaces.
        index: Index,
        /// The term of the last entry that the snapshot replaces.
        last_term: Term,
        /// All entries that the snapshot replaces. They determine the state of the state machine.
        entries: Vec<Entry>,
    },
    /// Refusal of an `AppendEntries` with pipelining: the follower lacks the entry before the new ones, and
    /// names the last index at which its log and the leader's could agree.
    AppendConflict {
        /// The follower's term.
        term: Term,
        /// The index of the entry that the follower lacks.
        refused: Index,
        /// The index of the last entry that could be the same in the logs of the follower and the leader.
        hint: Index,
        /// The term of the follower's entry at `hint`.
        hint_term: Term,
    },
}

impl Message {
    /// Returns the sender's term, by which the receiver updates its own. Returns `None` for messages of
    /// clients, for `ReadIndex` and its reply, and for pre-votes that are not refused, because these messages
    /// must not change the receiver's term.
    pub(super) fn term(&self) -> Option<Term> {
        match self {
            Message::RequestVote { term, .. }
            | Message::VoteReply { term, .. }
            | Message::AppendEntries { term, .. }
            | Message::AppendReply { term, .. }
            | Message::ReadHeartbeat { term, .. }
            | Message::ReadHeartbeatReply { term, .. }
            | Message::PreVoteReply { term, granted: false }
            | Message::TimeoutNow { term }
            | Message::TransferVote { term, .. }
            | Message::InstallSnapshot { term, .. }
            | Message::AppendConflict { term, .. } => Some(*term),
            Message::ClientCommand { .. }
            | Message::ClientRead { .. }
            | Message::ReadIndex { .. }
            | Message::ReadIndexReply { .. }
            | Message::PreVote { .. }
            | Message::PreVoteReply { .. }
            | Message::Answer { .. } => None,
        }
    }
}
