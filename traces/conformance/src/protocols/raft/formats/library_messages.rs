//! The messages of etcd-io/raft, and of TiKV's `raft`, which is a port of it.

use serde::Deserialize;

use super::super::line::{Detail, Envelope, Message};
use crate::cluster::log_tree::{Index, Term};
use crate::cluster::servers::Server;
use crate::event_lines::{Name, Number};

/// A message in the JSON of a trace. The libraries write its entries in different forms.
#[derive(Deserialize)]
pub(super) struct RawMessage<'a, Entries> {
    #[serde(rename = "type")]
    pub kind: &'a str,
    #[serde(borrow)]
    pub from: Name<'a>,
    #[serde(borrow)]
    pub to: Name<'a>,
    pub term: Number,
    pub index: Number,
    #[serde(rename = "logTerm")]
    pub log_term: Number,
    pub commit: Number,
    pub reject: bool,
    pub entries: Entries,
}

impl<Entries> base::spelling::Fields for RawMessage<'_, Entries> {}

/// The fields that all messages of the libraries have.
pub(super) struct Fields<'a> {
    pub kind: &'a str,
    pub term: Term,
    pub index: Index,
    pub log_term: Term,
    pub commit: Index,
    pub is_rejected: bool,
    /// Number of entries.
    pub entries: u64,
}

/// Returns the meaning of a message to or from `peer`.
pub(super) fn envelope(peer: Server, fields: &Fields<'_>) -> Envelope {
    let Fields { term, index, log_term, commit, is_rejected, entries, .. } = *fields;
    let only_term = Message::Term { term };
    let (message, detail) = match fields.kind {
        "MsgVote" | "MsgRequestVote" => {
            (Message::RequestVote { term, last_term: log_term, last: index }, Detail::Whole)
        }
        "MsgVoteResp" | "MsgRequestVoteResponse" if is_rejected => (only_term, Detail::VoteRefused),
        "MsgVoteResp" | "MsgRequestVoteResponse" => (Message::Vote { term }, Detail::Whole),
        "MsgApp" | "MsgAppend" => {
            let message = Message::Append {
                term,
                prev: index,
                last: index + entries,
                commit,
                is_snapshot: false,
            };
            return Envelope {
                prev_term: Some(log_term),
                ..Envelope::new(peer, message, Detail::Whole)
            };
        }
        "MsgSnap" | "MsgSnapshot" => {
            let last = index.max(entries);
            (
                Message::Append { term, prev: 0, last, commit: last, is_snapshot: true },
                Detail::Whole,
            )
        }
        "MsgHeartbeat" => (Message::heartbeat(term, commit), Detail::Heartbeat),
        // An answer without an index tells a leader of an earlier term that it is deposed.
        "MsgAppResp" | "MsgAppendResponse" if is_rejected || index == 0 => {
            (only_term, Detail::EntriesRefused)
        }
        "MsgAppResp" | "MsgAppendResponse" => (Message::Ack { term, index }, Detail::Whole),
        "MsgHeartbeatResp" | "MsgHeartbeatResponse" => (only_term, Detail::HeartbeatReply),
        // A pre-vote and its positive answer have a term that their senders have not reached.
        kind if kind.contains("PreVote") => {
            (Message::Term { term: if is_rejected { term } else { 0 } }, Detail::PreVote)
        }
        _ => (only_term, Detail::Other),
    };
    let told = match message {
        Message::Append { .. } => 0,
        // The index of a read is committed, and a follower in TiKV's library commits up to it.
        _ if fields.kind == "MsgReadIndexResp" => index,
        _ => commit,
    };
    Envelope { commit: told, ..Envelope::new(peer, message, detail) }
}
