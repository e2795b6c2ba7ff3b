//! The fields and messages of Quorate's own lines, with the other names that papers and libraries have for them.

use base::spelling::{self, Fields, Spelled};
use serde::Deserialize;
use serde_json::value::RawValue;

use crate::census::Census;
use crate::event_lines::{Name, Number, even_null};

/// The field `state` of a line: the variables of its server.
#[derive(Default, Deserialize)]
pub(super) struct RawState<'a> {
    pub current_term: Option<Number>,
    #[serde(borrow, default, deserialize_with = "even_null")]
    pub voted_for: Option<Name<'a>>,
    #[serde(borrow)]
    pub role: Option<&'a RawValue>,
    /// The role under the name that the paper and most servers use, unless it is something else.
    #[serde(borrow)]
    pub state: Option<&'a RawValue>,
    /// The whole log, as the states of the model have it.
    #[serde(borrow)]
    pub log: Option<Vec<Spelled<'a, RawEntry<'a>>>>,
    pub commit_index: Option<Number>,
    pub last_log_index: Option<Number>,
    pub last_log_term: Option<Number>,
    #[serde(borrow)]
    pub voters: Option<Vec<Name<'a>>>,
}

/// The fields of all messages.
#[derive(Default, Deserialize)]
pub(super) struct RawMessage<'a> {
    pub term: Option<Number>,
    pub last_log_index: Option<Number>,
    pub last_log_term: Option<Number>,
    pub granted: Option<bool>,
    pub prev_log_index: Option<Number>,
    pub prev_log_term: Option<Number>,
    /// Go writes an empty list as null.
    #[serde(borrow, default, deserialize_with = "even_null")]
    pub entries: Option<Option<Vec<Spelled<'a, RawEntry<'a>>>>>,
    pub leader_commit: Option<Number>,
    pub success: Option<bool>,
    pub match_index: Option<Number>,
    pub index: Option<Number>,
    pub last_term: Option<Number>,
    /// An index up to which the sender of any message knows that the log is committed.
    pub commit_index: Option<Number>,
}

/// The value of the events `persist` and `apply`.
#[derive(Default, Deserialize)]
pub(super) struct RawStored<'a> {
    pub current_term: Option<Number>,
    #[serde(borrow, default, deserialize_with = "even_null")]
    pub voted_for: Option<Name<'a>>,
    pub last_log_index: Option<Number>,
    pub last_log_term: Option<Number>,
    #[serde(borrow, default)]
    pub entries: Vec<Spelled<'a, RawEntry<'a>>>,
}

/// An entry of the log, in a state or in a message.
#[derive(Deserialize)]
pub(super) struct RawEntry<'a> {
    pub index: Option<Number>,
    pub term: Option<Number>,
    #[serde(borrow)]
    pub command: Option<&'a RawValue>,
    #[serde(borrow)]
    pub members: Option<Spelled<'a, RawMembers<'a>>>,
}

/// The content of an entry that changes the members: all voters, or those that it adds and removes.
#[derive(Deserialize)]
pub(super) struct RawMembers<'a> {
    #[serde(borrow)]
    pub voters: Option<Vec<Name<'a>>>,
    #[serde(borrow, default)]
    pub outgoing: Vec<Name<'a>>,
    #[serde(borrow, default)]
    pub add: Vec<Name<'a>>,
    #[serde(borrow, default)]
    pub remove: Vec<Name<'a>>,
}

impl Fields for RawState<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] = &[
        ("term", "current_term"),
        ("vote", "voted_for"),
        ("commit", "commit_index"),
        ("committed", "commit_index"),
        ("raft_state", "state"),
        ("last_index", "last_log_index"),
        ("last_term", "last_log_term"),
    ];
}

impl Fields for RawMessage<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] = &[
        ("vote_granted", "granted"),
        ("prev_index", "prev_log_index"),
        ("prev_log_entry", "prev_log_index"),
        ("prev_term", "prev_log_term"),
        ("leader_commit_index", "leader_commit"),
        ("last_included_index", "index"),
        ("last_included_term", "last_term"),
    ];
}

impl Fields for RawStored<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] = &[
        ("term", "current_term"),
        ("vote", "voted_for"),
        ("log", "last_log_index"),
        ("last_index", "last_log_index"),
        ("last_term", "last_log_term"),
    ];
}

impl Fields for RawEntry<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] = &[("digest", "command")];
}

impl Fields for RawMembers<'_> {}

impl RawMessage<'_> {
    /// Notes which of the fields that are checked in its kind a message has.
    pub(super) fn count(&self, kind: &'static str, census: &mut Census) {
        let has = |name, number: Option<Number>| (name, number.is_some());
        let (term, commit) = (has("term", self.term), has("leader_commit", self.leader_commit));
        let mut count = |fields: &[_]| census.count(kind, fields);
        match kind {
            "RequestVote" | "TransferVote" => count(&[
                term,
                has("last_log_index", self.last_log_index),
                has("last_log_term", self.last_log_term),
            ]),
            "VoteReply" => count(&[term, ("granted", self.granted.is_some())]),
            "AppendEntries" => count(&[
                term,
                has("prev_log_index", self.prev_log_index),
                has("prev_log_term", self.prev_log_term),
                ("entries", self.entries.is_some()),
                commit,
            ]),
            "AppendReply" if self.success != Some(false) => count(&[
                term,
                ("success", self.success.is_some()),
                has("match_index", self.match_index),
            ]),
            "Heartbeat" => count(&[term, commit]),
            "InstallSnapshot" => {
                count(&[term, has("index", self.index), has("last_term", self.last_term)])
            }
            _ => {}
        }
    }

    /// Notes the fields that only other kinds of messages have, such as `success` in a `VoteReply`.
    pub(super) fn count_unread(&self, kind: &str, census: &mut Census) {
        let read: &[_] = match kind {
            "RequestVote" | "TransferVote" | "PreVote" => &["last_log_index", "last_log_term"],
            "VoteReply" | "PreVoteReply" => &["granted"],
            "AppendEntries" => &["prev_log_index", "prev_log_term", "entries", "leader_commit"],
            "AppendReply" => &["success", "match_index"],
            "Heartbeat" => &["leader_commit"],
            "InstallSnapshot" => &["index", "last_term"],
            _ => &[],
        };
        let fields = [
            ("last_log_index", self.last_log_index.is_some()),
            ("last_log_term", self.last_log_term.is_some()),
            ("granted", self.granted.is_some()),
            ("prev_log_index", self.prev_log_index.is_some()),
            ("prev_log_term", self.prev_log_term.is_some()),
            ("entries", self.entries.is_some()),
            ("leader_commit", self.leader_commit.is_some()),
            ("success", self.success.is_some()),
            ("match_index", self.match_index.is_some()),
            ("index", self.index.is_some()),
            ("last_term", self.last_term.is_some()),
        ];
        census.add_unread(kind, &fields, read);
        count_entries(self.entries.iter().flatten().flatten(), census);
    }
}

/// Notes the fields of entries that are not read.
pub(super) fn count_entries<'a>(
    entries: impl IntoIterator<Item = &'a Spelled<'a, RawEntry<'a>>>,
    census: &mut Census,
) {
    for entry in entries {
        census.add_unknown("entry", &entry.unknown);
        let Some(members) = &entry.members else { continue };
        census.add_unknown("members", &members.unknown);
        let lists =
            [("outgoing", &members.outgoing), ("add", &members.add), ("remove", &members.remove)];
        let read: &[_] = if members.voters.is_some() { &["outgoing"] } else { &["add", "remove"] };
        census.add_unread("members", &lists.map(|(name, list)| (name, !list.is_empty())), read);
    }
}

/// Returns the model's name for a kind of message, such as `VoteReply` for `request_vote_response`.
pub(super) fn kind_named(name: &str) -> Option<&'static str> {
    KINDS
        .into_iter()
        .find(|kind| *kind == name)
        .or_else(|| spelling::resolve(name, &KINDS, &OTHER_NAMES))
}

/// The messages that matter for safety. Messages with other names say at most a term.
const KINDS: [&str; 12] = [
    "AppendEntries",
    "AppendReply",
    "Heartbeat",
    "HeartbeatReply",
    "RequestVote",
    "VoteReply",
    "TransferVote",
    "AppendConflict",
    "InstallSnapshot",
    "PreVote",
    "PreVoteReply",
    "ReadIndexReply",
];

const OTHER_NAMES: [(&str, &str); 14] = [
    ("RequestVoteArgs", "RequestVote"),
    ("RequestVoteRequest", "RequestVote"),
    ("VoteRequest", "RequestVote"),
    ("RequestVoteReply", "VoteReply"),
    ("RequestVoteResponse", "VoteReply"),
    ("VoteResponse", "VoteReply"),
    ("AppendEntriesArgs", "AppendEntries"),
    ("AppendEntriesRequest", "AppendEntries"),
    ("AppendEntriesReply", "AppendReply"),
    ("AppendEntriesResponse", "AppendReply"),
    ("AppendResponse", "AppendReply"),
    ("HeartbeatResponse", "HeartbeatReply"),
    ("InstallSnapshotArgs", "InstallSnapshot"),
    ("InstallSnapshotRequest", "InstallSnapshot"),
];
