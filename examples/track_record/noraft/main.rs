//! An adapter for `quorate check` around the Raft library noraft.
//!
//! noraft leaves the data of commands to its user, so entries here have only a term and a kind.
//! The argument `events` adds snapshots and changes of the voters, and `snapshots` only the former.
//! `one-entry` sends at most one entry in a message.

mod wire;

use noraft::{
    Action, ClusterConfig, Log, LogEntries, LogPosition, Node, NodeGeneration, NodeId, Term,
};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::LazyLock;

static HAS_EVENTS: LazyLock<bool> = LazyLock::new(|| has("events") || has("snapshots"));
static SENDS_ONE_ENTRY: LazyLock<bool> = LazyLock::new(|| has("one-entry"));

fn main() {
    let mut config = ClusterConfig::new();
    let mut servers = BTreeMap::new();
    for line in std::io::stdin().lines() {
        let question: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let answer =
            catch_unwind(AssertUnwindSafe(|| answer(&mut config, &mut servers, &question)));
        let answer = answer.unwrap_or_else(|panic| {
            let text = panic.downcast_ref::<String>().map(String::as_str);
            json!({"error": text.or(panic.downcast_ref::<&str>().copied()).unwrap_or("panic")})
        });
        println!("{answer}");
    }
}

fn has(argument: &str) -> bool {
    std::env::args().any(|word| word == argument)
}

fn answer(
    config: &mut ClusterConfig,
    servers: &mut BTreeMap<NodeId, Server>,
    question: &Value,
) -> Value {
    let event = question["do"].as_str().unwrap();
    if event == "begin" {
        config.voters = question["servers"].as_array().unwrap().iter().map(wire::id).collect();
        if has("snapshots") {
            return json!({"events": {"snapshot": 1}});
        }
        let events = json!({"events": {"snapshot": 1, "membership": 1}});
        return if *HAS_EVENTS { events } else { json!({}) };
    }
    let id = wire::id(&question["at"]);
    if event == "start" {
        let disk = Disk {
            generation: 0,
            term: Term::ZERO,
            vote: None,
            config: config.clone(),
            entries: LogEntries::new(LogPosition::ZERO),
        };
        servers.insert(id, Server { node: disk.boot(id), disk });
    }
    let server = servers.get_mut(&id).unwrap();
    match event {
        "timeout" => server.node.handle_election_timeout(),
        "event" if question["event"] == "snapshot" => server.compact(),
        "event" => server.change_voters(config.voters.len() as u64),
        "deliver" if question["message"]["Snapshot"].is_object() => {
            let (term, last, config) = wire::decode_snapshot(&question["message"]["Snapshot"]);
            // The library leaves the transfer to its user. Only the current leader is trusted here.
            if term == server.node.current_term()
                && server.node.role().is_follower()
                && last.index > server.node.log().snapshot_position().index
            {
                server.install(last, config);
            }
        }
        "deliver" => {
            let message = wire::decode(wire::id(&question["from"]), &question["message"]);
            server.node.handle_message(&message);
        }
        "command" => _ = server.node.propose_command(),
        "crash" => return json!({"dump": format!("{:?}", server.disk)}),
        "restart" => {
            server.disk.generation += 1;
            server.node = server.disk.boot(id);
        }
        _ => {}
    }
    let sent = server.run_actions();
    if question["repeated"] == true { json!({}) } else { server.show(sent) }
}

#[derive(Debug)]
struct Server {
    node: Node,
    disk: Disk,
}

impl Server {
    fn compact(&mut self) {
        if let Some((last, config)) =
            self.node.log().get_position_and_config(self.node.commit_index())
        {
            self.install(last, config.clone());
        }
    }

    fn install(&mut self, last: LogPosition, config: ClusterConfig) {
        if self.node.handle_snapshot_installed(last, config.clone()) {
            self.disk.config = config;
            self.disk.entries = self.node.log().entries().clone();
        }
    }

    /// Removes or adds a server. The length of the log picks it, so that runs differ.
    fn change_voters(&mut self, servers: u64) {
        let id = NodeId::new(self.node.log().last_position().index.get() % servers + 1);
        let old = self.node.config();
        let joint = match old.voters.contains(&id) {
            true => old.to_joint_consensus(&[], &[id]),
            false => old.to_joint_consensus(&[id], &[]),
        };
        if joint.is_joint_consensus() {
            self.node.propose_config(joint);
        }
    }

    /// Writes to the disk only what the library asks for, and returns the messages that it sends.
    fn run_actions(&mut self) -> Vec<Value> {
        let Self { node, disk } = self;
        let mut sent = Vec::new();
        let mut send = |to: NodeId, mut message: Value| {
            if *SENDS_ONE_ENTRY
                && let Some(Value::Array(entries)) =
                    message.pointer_mut("/AppendEntriesCall/entries")
            {
                entries.truncate(1);
            }
            sent.push(json!({"to": format!("S{}", to.get()), "message": message}))
        };
        while let Some(action) = node.actions_mut().next() {
            match action {
                Action::SetElectionTimeout => {}
                Action::SaveCurrentTerm => disk.term = node.current_term(),
                Action::SaveVotedFor => disk.vote = node.voted_for(),
                Action::AppendLogEntries(entries) => {
                    let kept = entries.prev_position().index - disk.entries.prev_position().index;
                    disk.entries.truncate(kept.get() as usize);
                    disk.entries.extend(entries.iter());
                }
                Action::BroadcastMessage(message) => {
                    node.peers().for_each(|to| send(to, wire::encode(&message)))
                }
                Action::SendMessage(to, message) => send(to, wire::encode(&message)),
                Action::InstallSnapshot(to) => send(to, wire::encode_snapshot(node)),
            }
        }
        sent
    }

    fn show(&self, sent: Vec<Value>) -> Value {
        let node = &self.node;
        let mut answer = json!({
            "sent": sent,
            // The library's only timer is always set. In a leader, it sends heartbeats.
            "timers": [if node.role().is_leader() { "Heartbeat" } else { "Election" }],
            "state": {
                "current_term": node.current_term().get(),
                "role": format!("{:?}", node.role()).to_lowercase(),
                "log": wire::encode_entries(node.log().entries()),
                "commit_index": node.commit_index().get(),
            },
            "dump": format!("{self:?}"),
        });
        if *HAS_EVENTS {
            answer["state"]["snapshot_index"] = json!(node.log().snapshot_position().index.get());
            answer["state"]["voters"] = wire::encode_config(node.config());
        }
        answer
    }
}

#[derive(Debug)]
struct Disk {
    /// The number of restarts. The library requires a new generation for each.
    generation: u64,
    term: Term,
    vote: Option<NodeId>,
    /// The voters before the first entry.
    config: ClusterConfig,
    entries: LogEntries,
}

impl Disk {
    /// Starts a node from this disk. It knows the voters from the beginning, as after a snapshot.
    fn boot(&self, id: NodeId) -> Node {
        let log = Log::new(self.config.clone(), self.entries.clone());
        Node::restart(id, NodeGeneration::new(self.generation), self.term, self.vote, log)
    }
}
