//! noraft's messages as JSON. The library has no serialization of its own.

use noraft::{ClusterConfig, LogEntries, LogEntry, LogPosition, Message, Node, NodeId, Term};
use serde_json::{Value, json};

/// Returns the node with a name such as `S1`.
pub fn id(name: &Value) -> NodeId {
    NodeId::new(name.as_str().unwrap()[1..].parse().unwrap())
}

pub fn encode(message: &Message) -> Value {
    let term = message.term().get();
    let position = |at: &LogPosition| json!({"term": at.term.get(), "index": at.index.get()});
    match message {
        Message::RequestVoteCall { last_position, .. } => {
            json!({"RequestVoteCall": {"term": term, "last": position(last_position)}})
        }
        Message::RequestVoteReply { vote_granted, .. } => {
            json!({"RequestVoteReply": {"term": term, "granted": vote_granted}})
        }
        Message::AppendEntriesCall { commit_index, entries, .. } => json!({"AppendEntriesCall": {
            "term": term,
            "commit_index": commit_index.get(),
            "previous": position(&entries.prev_position()),
            "entries": encode_entries(entries),
        }}),
        Message::AppendEntriesReply { generation, last_position, .. } => {
            json!({"AppendEntriesReply": {
                "term": term,
                "generation": generation.get(),
                "last": position(last_position),
            }})
        }
    }
}

pub fn encode_entries(entries: &LogEntries) -> Vec<Value> {
    let kind = |entry| match entry {
        LogEntry::Command => json!("command"),
        LogEntry::Term(_) => json!("no-op"),
        LogEntry::ClusterConfig(config) => encode_config(&config),
    };
    entries
        .iter_with_positions()
        .map(|(at, entry)| json!({"term": at.term.get(), "kind": kind(entry)}))
        .collect()
}

pub fn decode(from: NodeId, message: &Value) -> Message {
    let (kind, fields) = message.as_object().unwrap().iter().next().unwrap();
    let term = number(&fields["term"]);
    let position = |name| LogPosition {
        term: number(&fields[name]["term"]),
        index: number(&fields[name]["index"]),
    };
    let entry = |entry: &Value| {
        if entry["kind"] == "command" {
            LogEntry::Command
        } else if entry["kind"].is_array() {
            LogEntry::ClusterConfig(decode_config(&entry["kind"]))
        } else {
            LogEntry::Term(number(&entry["term"]))
        }
    };
    match kind.as_str() {
        "RequestVoteCall" => {
            Message::RequestVoteCall { from, term, last_position: position("last") }
        }
        "RequestVoteReply" => {
            Message::RequestVoteReply { from, term, vote_granted: fields["granted"] == true }
        }
        "AppendEntriesCall" => {
            let entries = LogEntries::from_iter(
                position("previous"),
                fields["entries"].as_array().unwrap().iter().map(entry),
            );
            Message::AppendEntriesCall {
                from,
                term,
                commit_index: number(&fields["commit_index"]),
                entries,
            }
        }
        _ => {
            let generation = number(&fields["generation"]);
            Message::AppendEntriesReply { from, term, generation, last_position: position("last") }
        }
    }
}

/// Writes the old and the new voters. The second list is empty outside of a change.
pub fn encode_config(config: &ClusterConfig) -> Value {
    let name = |id: &NodeId| format!("S{}", id.get());
    let sets = [&config.voters, &config.new_voters];
    sets.iter().map(|ids| ids.iter().map(name).collect::<Value>()).collect()
}

fn decode_config(sets: &Value) -> ClusterConfig {
    let ids = |names: &Value| names.as_array().unwrap().iter().map(id).collect();
    ClusterConfig { voters: ids(&sets[0]), new_voters: ids(&sets[1]), ..ClusterConfig::new() }
}

pub fn encode_snapshot(node: &Node) -> Value {
    let last = node.log().snapshot_position();
    json!({"Snapshot": {
        "term": node.current_term().get(),
        "last_term": last.term.get(),
        "index": last.index.get(),
        "voters": encode_config(node.log().snapshot_config()),
    }})
}

pub fn decode_snapshot(fields: &Value) -> (Term, LogPosition, ClusterConfig) {
    let last = LogPosition { term: number(&fields["last_term"]), index: number(&fields["index"]) };
    (number(&fields["term"]), last, decode_config(&fields["voters"]))
}

fn number<T: From<u64>>(value: &Value) -> T {
    value.as_u64().unwrap().into()
}
