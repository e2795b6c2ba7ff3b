//! Writes what the nodes do as Quorate's own event lines, so that `validate --protocol raft` can hold them against the
//! model. `docs/server-log-formats.md` describes the lines.

use std::cell::RefCell;
use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use flate2::Compression;
use flate2::write::GzEncoder;
use protobuf::Message as _;
use raft::eraftpb::{ConfChange, ConfChangeType, Entry, EntryType, Message, MessageType};
use raft::storage::MemStorage;
use raft::{Raft, StateRole};

use crate::Progress;

/// Name of the file in the directory of a recording.
pub(super) const FILE: &str = "servers.jsonl.gz";

/// Number of bytes that are compressed together.
const PIECE: usize = 64 << 10;

/// The log that all nodes share. The default log writes nothing.
#[derive(Clone, Default)]
pub(super) struct ServerLog(Option<Rc<RefCell<Writer>>>);

/// The compressed log, with the text that is not written yet.
struct Writer {
    file: GzEncoder<Watched>,
    text: String,
    now: u64,
}

impl Writer {
    fn compress(&mut self) {
        // The file reports its own errors.
        let _ = self.file.write_all(self.text.as_bytes());
        self.text.clear();
    }
}

/// A file that takes nothing after its first failed write, so that readers see a cut and no corrupt data.
struct Watched {
    file: File,
    path: PathBuf,
    progress: Arc<Progress>,
    has_failed: bool,
}

impl io::Write for Watched {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if !self.has_failed
            && let Err(error) = self.file.write_all(bytes)
        {
            self.has_failed = true;
            self.progress.fail(&self.path, &error);
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl ServerLog {
    pub(super) fn create(path: &Path, progress: &Arc<Progress>) -> io::Result<ServerLog> {
        let file = Watched {
            file: File::create(path)?,
            path: path.to_owned(),
            progress: Arc::clone(progress),
            has_failed: false,
        };
        let file = GzEncoder::new(file, Compression::fast());
        Ok(ServerLog(Some(Rc::new(RefCell::new(Writer { file, text: String::new(), now: 0 })))))
    }

    /// Writes the rest of the file.
    pub(super) fn finish(&self) {
        let Some(writer) = &self.0 else { return };
        let writer = &mut *writer.borrow_mut();
        writer.compress();
        let _ = writer.file.try_finish();
    }

    /// Sets the time of the following lines.
    pub(super) fn set_time(&self, now: u64) {
        if let Some(writer) = &self.0 {
            writer.borrow_mut().now = now;
        }
    }

    /// Writes a line, to which `fields` adds further fields.
    fn line(&self, event: &str, node: u64, fields: impl FnOnce(&mut String) -> std::fmt::Result) {
        let Some(writer) = &self.0 else { return };
        let writer = &mut *writer.borrow_mut();
        let Writer { text, now, .. } = writer;
        // Writing to a string cannot fail.
        let _ = write!(text, r#"{{"event":"{event}","node":"n{node}","at":{now}"#)
            .and_then(|()| fields(text));
        text.push_str("}\n");
        if text.len() >= PIECE {
            writer.compress();
        }
    }

    pub(super) fn crash(&self, node: u64) {
        self.line("crash", node, |_| Ok(()));
    }

    /// Writes the event `start`, `state` or `persist` with the variables of a node.
    pub(super) fn state(&self, event: &str, raft: &Raft<MemStorage>) {
        self.line(event, raft.id, |text| {
            let role = match raft.state {
                StateRole::Follower => "follower",
                StateRole::PreCandidate => "precandidate",
                StateRole::Candidate => "candidate",
                StateRole::Leader => "leader",
            };
            let (term, log) = (raft.term, &raft.raft_log);
            write!(text, r#","state":{{"current_term":{term},"role":"{role}","voted_for":"#)?;
            match raft.vote {
                0 => text.push_str("null"),
                vote => write!(text, r#""n{vote}""#)?,
            }
            let (commit, last, last_term) = (log.committed, log.last_index(), log.last_term());
            write!(
                text,
                r#","commit_index":{commit},"last_log_index":{last},"last_log_term":{last_term}"#
            )?;
            if event == "start" {
                let mut voters = raft.prs().conf().to_conf_state().voters;
                voters.sort_unstable();
                let voters: Vec<_> = voters.iter().map(|voter| format!(r#""n{voter}""#)).collect();
                write!(text, r#","voters":[{}]"#, voters.join(","))?;
            }
            text.write_char('}')
        });
    }

    pub(super) fn send(&self, message: &Message) {
        self.message(("send", message.from), ("to", message.to), message);
    }

    pub(super) fn receive(&self, message: &Message) {
        self.message(("receive", message.to), ("from", message.from), message);
    }

    /// Writes a message, unless it only forwards the request of a client.
    fn message(&self, (event, node): (&str, u64), (field, peer): (&str, u64), message: &Message) {
        use MessageType::*;
        let Message { term, index, log_term, commit, .. } = *message;
        let (kind, accepts) = (message.msg_type, !message.reject);
        if matches!(kind, MsgPropose | MsgReadIndex) {
            return;
        }
        self.line(event, node, |text| {
            write!(text, r#","{field}":"n{peer}","value":{{"#)?;
            match kind {
                MsgRequestVote => write!(text, r#""RequestVote":{{"last_log_index":{index},"last_log_term":{log_term},"commit_index":{commit},"#)?,
                MsgRequestVoteResponse => write!(text, r#""VoteReply":{{"granted":{accepts},"commit_index":{commit},"#)?,
                MsgHeartbeat => write!(text, r#""Heartbeat":{{"leader_commit":{commit},"#)?,
                MsgReadIndexResp => write!(text, r#""ReadIndexReply":{{"commit_index":{index},"#)?,
                MsgHeartbeatResponse => write!(text, r#""HeartbeatReply":{{"#)?,
                MsgAppendResponse if accepts && index > 0 => write!(text, r#""AppendReply":{{"success":true,"match_index":{index},"#)?,
                MsgAppendResponse => write!(text, r#""AppendReply":{{"success":false,"#)?,
                MsgAppend => {
                    write!(text, r#""AppendEntries":{{"prev_log_index":{index},"prev_log_term":{log_term},"leader_commit":{commit},"entries":["#)?;
                    for (position, one) in message.entries.iter().enumerate() {
                        text.push_str(if position == 0 { "" } else { "," });
                        entry(text, one)?;
                    }
                    text.push_str("],");
                }
                other => write!(text, r#""{other:?}":{{"#)?,
            }
            write!(text, r#""term":{term}}}}}"#)
        });
    }

    /// Writes that the disk of a node has an entry that changes the members. A leader may crash before it has sent
    /// such an entry, and no other line would show it.
    pub(super) fn stored_changes(&self, node: u64, entries: &[Entry]) {
        for change in entries.iter().filter(|entry| entry.entry_type == EntryType::EntryConfChange)
        {
            self.line("persist", node, |text| {
                text.push_str(r#","value":{"entries":["#);
                entry(text, change)?;
                text.write_str("]}")
            });
        }
    }
}

/// Writes an entry: with the number of its operation, or with its change of the members.
fn entry(text: &mut String, entry: &Entry) -> std::fmt::Result {
    write!(text, r#"{{"term":{}"#, entry.term)?;
    if entry.entry_type == EntryType::EntryConfChange {
        let change = ConfChange::parse_from_bytes(&entry.data).unwrap_or_default();
        let verb = if change.change_type == ConfChangeType::AddNode { "add" } else { "remove" };
        write!(text, r#","index":{},"members":{{"{verb}":["n{}"]}}"#, entry.index, change.node_id)?;
    } else if let Ok(bytes) = entry.data[..].try_into() {
        write!(text, r#","command":{}"#, u64::from_be_bytes(bytes))?;
    }
    text.write_char('}')
}
