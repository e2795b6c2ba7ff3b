//! An adapter for `quorate check` around the Raft library noraft.
//!
//! noraft leaves the data of commands to its user, so entries here have only a term and a kind.

mod wire;

use noraft::{
    Action, ClusterConfig, Log, LogEntries, LogPosition, Node, NodeGeneration, NodeId, Term,
};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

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

fn answer(
    config: &mut ClusterConfig,
    servers: &mut BTreeMap<NodeId, Server>,
    question: &Value,
) -> Value {
    let event = question["do"].as_str().unwrap();
    if event == "begin" {
        config.voters = question["servers"].as_array().unwrap().iter().map(wire::id).collect();
        return json!({});
    }
    let id = wire::id(&question["at"]);
    if event == "start" {
        let disk = Disk {
            generation: 0,
            term: Term::ZERO,
            vote: None,
            entries: LogEntries::new(LogPosition::ZERO),
        };
        servers.insert(id, Server { node: disk.boot(id, config), disk });
    }
    let server = servers.get_mut(&id).unwrap();
    match event {
        "timeout" => server.node.handle_election_timeout(),
        "deliver" => {
            let message = wire::decode(wire::id(&question["from"]), &question["message"]);
            server.node.handle_message(&message);
        }
        "command" => _ = server.node.propose_command(),
        "crash" => return json!({"dump": format!("{:?}", server.disk)}),
        "restart" => {
            server.disk.generation += 1;
            server.node = server.disk.boot(id, config);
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
    /// Writes to the disk only what the library asks for, and returns the messages that it sends.
    fn run_actions(&mut self) -> Vec<Value> {
        let Self { node, disk } = self;
        let mut sent = Vec::new();
        let mut send = |to: NodeId, message: &_| {
            sent.push(json!({"to": format!("S{}", to.get()), "message": wire::encode(message)}))
        };
        while let Some(action) = node.actions_mut().next() {
            match action {
                Action::SetElectionTimeout => {}
                Action::SaveCurrentTerm => disk.term = node.current_term(),
                Action::SaveVotedFor => disk.vote = node.voted_for(),
                Action::AppendLogEntries(entries) => {
                    disk.entries.truncate(entries.prev_position().index.get() as usize);
                    disk.entries.extend(entries.iter());
                }
                Action::BroadcastMessage(message) => node.peers().for_each(|to| send(to, &message)),
                Action::SendMessage(to, message) => send(to, &message),
                Action::InstallSnapshot(_) => unreachable!("no log is compacted"),
            }
        }
        sent
    }

    fn show(&self, sent: Vec<Value>) -> Value {
        let node = &self.node;
        json!({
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
        })
    }
}

#[derive(Debug)]
struct Disk {
    /// The number of restarts. The library requires a new generation for each.
    generation: u64,
    term: Term,
    vote: Option<NodeId>,
    entries: LogEntries,
}

impl Disk {
    /// Starts a node from this disk. It knows the voters from the beginning, as after a snapshot.
    fn boot(&self, id: NodeId, config: &ClusterConfig) -> Node {
        let log = Log::new(config.clone(), self.entries.clone());
        Node::restart(id, NodeGeneration::new(self.generation), self.term, self.vote, log)
    }
}
