//! An adapter for the crate simple-raft. The argument `one-entry` sends at most one entry in a message.
//!
//! The library cannot restore a term or a vote, so its servers never crash.

use quorate::implementation::{Check, Event, Outbox, Server, Value, json};
use simple_raft::core::RaftState;
use simple_raft::log::{RaftLog, mem::RaftLogMemory};
use simple_raft::message::{AppendRequest, AppendResponse, VoteRequest, VoteResponse};
use simple_raft::message::{LogEntry, LogIndex, RaftMessage, RaftMessageDestination, Rpc, TermId};
use simple_raft::node::RaftConfig;

fn main() -> std::io::Result<()> {
    let check = Check::of(Node::new).declare("bounds", json!({"crashes": 0}));
    check.serve(std::io::stdin().lock(), std::io::stdout().lock())
}

struct Node {
    raft: RaftState<RaftLogMemory, Zeros, String>,
    /// A copy for `state`, because reading the library's log needs `&mut`.
    log: Vec<Value>,
    applied: Vec<Option<u64>>,
}

impl Node {
    fn new(name: &str, servers: &[String]) -> Node {
        let sends_one_entry = std::env::args().any(|word| word == "one-entry");
        // Every tick is a timeout, so the counters of ticks are no part of the state.
        let config = RaftConfig {
            election_timeout_ticks: 1,
            heartbeat_interval_ticks: 1,
            replication_chunk_size: if sends_one_entry { 1 } else { usize::MAX },
        };
        let peers = servers.iter().cloned().collect();
        let raft =
            RaftState::new(name.into(), peers, RaftLogMemory::new_unbounded(), Zeros, config);
        Node { raft, log: Vec::new(), applied: Vec::new() }
    }

    /// A leader waits for ever for a reply, unless it hears that its message may be lost.
    fn reset_silent_peers(&mut self) {
        for peer in self.raft.peers().clone() {
            if self.raft.replication_state(&peer).is_some_and(|state| state.inflight.is_some()) {
                self.raft.reset_peer(peer);
            }
        }
    }
}

impl Server for Node {
    type Message = Value;

    fn step(&mut self, event: Event<Value>, outbox: &mut Outbox<Value>) {
        let mut sent = Vec::new();
        match event {
            Event::Timeout(_) => {
                self.reset_silent_peers();
                sent.extend(self.raft.timer_tick());
            }
            Event::Deliver(from, message) => {
                sent.extend(self.raft.receive(read(&message), from));
                // The library probes only at a tick, so a long conflict would look like a lack of progress.
                if self.raft.is_leader() && message["AppendResponse"]["success"] == false {
                    sent.extend(self.raft.timer_tick());
                }
            }
            Event::Command(command) => _ = self.raft.client_request(command.to_string().into()),
            _ => {}
        }
        let peers = self.raft.peers().clone();
        sent.extend(peers.iter().filter_map(|peer| self.raft.append_entries(peer.clone())));
        for sendable in sent {
            let message = written(&sendable.message);
            match sendable.dest {
                RaftMessageDestination::To(peer) => outbox.send(peer, message),
                RaftMessageDestination::Broadcast => {
                    peers.iter().for_each(|peer| outbox.send(peer, message.clone()))
                }
            }
        }
        self.applied.extend(self.raft.take_committed().map(|entry| command(&entry)));
        let entries = (1..).map_while(|id| self.raft.log_mut().get(LogIndex { id }));
        self.log = entries.map(|entry| written_entry(&entry)).collect();
    }

    fn timers(&self) -> Vec<&'static str> {
        vec![if self.raft.is_leader() { "Heartbeat" } else { "Election" }]
    }

    fn state(&self) -> Value {
        let (_, votes, _) = self.raft.private_fields();
        let role = if votes.is_empty() { "follower" } else { "candidate" };
        json!({
            "current_term": self.raft.leader().1.id,
            "role": if self.raft.is_leader() { "leader" } else { role },
            "log": self.log,
            "commit_index": self.raft.commit_idx().id,
            "applied": self.applied,
        })
    }

    fn dump(&self) -> Value {
        let peers = self.raft.peers().iter().filter_map(|peer| self.raft.replication_state(peer));
        let peers = peers.map(|peer| {
            let inflight = peer.inflight.map(|index| index.id);
            json!([peer.next_idx.id, peer.match_idx.id, inflight, peer.send_probe])
        });
        json!({"private": self.raft.private_fields(), "peers": peers.collect::<Value>()})
    }
}

fn command(entry: &LogEntry) -> Option<u64> {
    serde_json::from_slice(&entry.data).ok()
}

fn written_entry(entry: &LogEntry) -> Value {
    json!({"term": entry.term.id, "command": command(entry)})
}

fn read_entry(entry: &Value) -> LogEntry {
    let data = entry["command"].as_u64().map(|command| command.to_string()).unwrap_or_default();
    LogEntry { term: TermId { id: entry["term"].as_u64().expect("a term") }, data: data.into() }
}

fn written(message: &RaftMessage) -> Value {
    let term = message.term.id;
    match message.rpc.as_ref().expect("a message has content") {
        Rpc::VoteRequest(request) => json!({"VoteRequest": {
            "term": term,
            "last_index": request.last_log_idx.id,
            "last_term": request.last_log_term.id,
        }}),
        Rpc::VoteResponse(reply) => {
            json!({"VoteResponse": {"term": term, "granted": reply.vote_granted}})
        }
        Rpc::AppendRequest(request) => json!({"AppendRequest": {
            "term": term,
            "previous_index": request.prev_log_idx.id,
            "previous_term": request.prev_log_term.id,
            "commit": request.leader_commit.id,
            "entries": request.entries.iter().map(written_entry).collect::<Value>(),
        }}),
        Rpc::AppendResponse(reply) => json!({"AppendResponse": {
            "term": term,
            "success": reply.success,
            "match_index": reply.match_idx.id,
            "last_index": reply.last_log_idx.id,
        }}),
    }
}

fn read(message: &Value) -> RaftMessage {
    let (kind, fields) = message.as_object().and_then(|kinds| kinds.iter().next()).expect("a kind");
    let index = |name: &str| LogIndex { id: fields[name].as_u64().expect("an index") };
    let term = |name: &str| TermId { id: fields[name].as_u64().expect("a term") };
    let rpc = match kind.as_str() {
        "VoteRequest" => Rpc::VoteRequest(VoteRequest {
            last_log_idx: index("last_index"),
            last_log_term: term("last_term"),
        }),
        "VoteResponse" => {
            Rpc::VoteResponse(VoteResponse { vote_granted: fields["granted"] == true })
        }
        "AppendRequest" => Rpc::AppendRequest(AppendRequest {
            prev_log_idx: index("previous_index"),
            prev_log_term: term("previous_term"),
            leader_commit: index("commit"),
            entries: fields["entries"].as_array().expect("a list").iter().map(read_entry).collect(),
        }),
        _ => Rpc::AppendResponse(AppendResponse {
            success: fields["success"] == true,
            match_idx: index("match_index"),
            last_log_idx: index("last_index"),
        }),
    };
    RaftMessage { term: term("term"), rpc: Some(rpc) }
}

/// The library needs random numbers only for the lengths of its timers.
struct Zeros;

impl rand_core::RngCore for Zeros {
    fn next_u32(&mut self) -> u32 {
        0
    }

    fn next_u64(&mut self) -> u64 {
        0
    }

    fn fill_bytes(&mut self, bytes: &mut [u8]) {
        bytes.fill(0);
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), rand_core::Error> {
        bytes.fill(0);
        Ok(())
    }
}
