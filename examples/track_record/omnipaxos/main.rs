//! An adapter for `quorate check` around the library omnipaxos: a register whose reads and writes
//! go through the log. It checks the replication of the log, and not the election of leaders.
//! The argument `events` adds snapshots, and `crashes` adds crashes to the default bounds.

mod disk;
mod memory;

use disk::Disk;
use memory::Memory;
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::ballot_leader_election::{BLEMessage, HeartbeatMsg, HeartbeatReply};
use omnipaxos::messages::{Message, sequence_paxos::PaxosMessage, sequence_paxos::PaxosMsg};
use omnipaxos::storage::{Entry, Snapshot};
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig, util::LogEntry};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

fn main() {
    let mut cluster = ClusterConfig { configuration_id: 1, ..ClusterConfig::default() };
    let mut servers = BTreeMap::new();
    for line in std::io::stdin().lines() {
        let question: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let answer =
            catch_unwind(AssertUnwindSafe(|| answer(&mut cluster, &mut servers, &question)));
        let answer = answer.unwrap_or_else(|panic| {
            let text = panic.downcast_ref::<String>().map(String::as_str);
            json!({"error": text.or(panic.downcast_ref::<&str>().copied()).unwrap_or("panic")})
        });
        println!("{answer}");
    }
}

fn answer(
    cluster: &mut ClusterConfig,
    servers: &mut BTreeMap<u64, Server>,
    question: &Value,
) -> Value {
    if question["do"] == "begin" {
        cluster.nodes = question["servers"].as_array().unwrap().iter().map(id).collect();
        // Crashes multiply the states. With `--set crashes=1`, lower another bound.
        let mut answer = json!({
            "network": "ordered",
            "reconnects": true,
            "clients": "register",
            "bounds": {"heartbeats": 0, "crashes": 0},
        });
        if std::env::args().any(|word| word == "crashes") {
            answer["bounds"]["crashes"] = json!(1);
        }
        if History::use_snapshots() {
            answer["events"] = json!({"snapshot": 1});
        }
        return answer;
    }
    let pid = id(&question["at"]);
    match question["do"].as_str().unwrap() {
        "start" => _ = servers.insert(pid, Server::boot(cluster, pid, Disk::default())),
        "crash" => return json!({"dump": format!("{:?}", servers[&pid].disk.0)}),
        "restart" => {
            _ = servers.insert(pid, Server::boot(cluster, pid, servers[&pid].disk.clone()))
        }
        _ => servers.get_mut(&pid).unwrap().handle(pid, question),
    }
    let server = servers.get_mut(&pid).unwrap();
    let sent = server.send();
    if question["repeated"] == true { json!({}) } else { server.show(sent) }
}

/// Returns the number in a name such as `S1`.
fn id(name: &Value) -> u64 {
    name.as_str().unwrap()[1..].parse().unwrap()
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Operation {
    Command(u64),
    Read(u64),
}

impl Entry for Operation {
    type Snapshot = History;
}

/// A snapshot keeps all operations, so that one that is lost or repeated shows in `applied`.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct History(Vec<Operation>);

impl Snapshot<Operation> for History {
    fn create(entries: &[Operation]) -> Self {
        Self(entries.to_vec())
    }
    fn merge(&mut self, delta: Self) {
        self.0.extend(delta.0);
    }
    fn use_snapshots() -> bool {
        std::env::args().any(|word| word == "events")
    }
}

struct Server {
    paxos: OmniPaxos<Operation, Disk>,
    disk: Disk,
    applied: Vec<Operation>,
    /// The operations whose clients wait for a reply from this server.
    waiting: Vec<Operation>,
    memory: Memory,
    /// The number of the current round of heartbeats.
    round: u32,
    /// The number of servers that take part in a made-up round. Two cannot elect in a cluster of four.
    quorum: u8,
}

impl Server {
    fn boot(cluster: &ClusterConfig, pid: u64, disk: Disk) -> Self {
        let config = ServerConfig {
            pid,
            election_tick_timeout: 1,
            buffer_size: 1,
            ..ServerConfig::default()
        };
        let paxos = cluster.clone().build_for_server(config, disk.clone()).unwrap();
        Self {
            paxos,
            memory: Memory::default(),
            disk,
            applied: Vec::new(),
            waiting: Vec::new(),
            round: 1,
            quorum: cluster.nodes.len() as u8 / 2 + 1,
        }
    }

    fn handle(&mut self, to: u64, question: &Value) {
        let message = &question["message"];
        match question["do"].as_str().unwrap() {
            "timeout" => self.elect(to),
            "event" => self.paxos.snapshot(None, true).unwrap(),
            "reconnect" => self.paxos.reconnected(id(&question["peer"])),
            "deliver" => {
                let (from, msg) = (id(&question["from"]), PaxosMsg::deserialize(message).unwrap());
                self.memory.handled(from, msg.clone());
                self.paxos.handle_incoming(Message::SequencePaxos(PaxosMessage { from, to, msg }));
            }
            "command" if self.leads(to) => {
                let operation = message.get("ClientCommand").unwrap_or(&message["ClientRead"]);
                let operation = Operation::deserialize(operation).unwrap();
                self.paxos.append(operation).unwrap();
                self.waiting.push(operation);
            }
            _ => {}
        }
    }

    /// Makes this server win a round of heartbeats with a ballot above its promise. Paxos must be
    /// safe whoever is elected, and real heartbeats would multiply the states.
    fn elect(&mut self, to: u64) {
        for from in (1..).filter(|from| *from != to).take(self.quorum as usize - 1) {
            let ballot = Ballot::with(1, 0, 0, from);
            let msg = HeartbeatMsg::Reply(HeartbeatReply {
                round: self.round,
                ballot,
                connectivity: self.quorum,
            });
            self.paxos.handle_incoming(Message::BLE(BLEMessage { from, to, msg }));
        }
        self.paxos.set_priority(self.promise().priority + 1);
        self.paxos.tick();
        self.round += 1;
    }

    /// Whether this server was elected since its start, and has finished the prepare phase. Other
    /// servers would only queue or forward an operation, so they take none.
    fn leads(&self, pid: u64) -> bool {
        let accepted_round = self.disk.0.borrow().accepted_round;
        self.round > 1 && self.promise().pid == pid && accepted_round == Some(self.promise())
    }

    fn promise(&self) -> Ballot {
        self.paxos.get_current_leader_ballot().unwrap_or_default()
    }

    /// Returns the messages to servers and clients that the last event has caused.
    fn send(&mut self) -> Vec<Value> {
        self.memory.set_promise(self.promise());
        let mut sent = Vec::new();
        for message in self.paxos.outgoing_messages() {
            if let Message::SequencePaxos(message) = message {
                self.memory.sent(message.to, &message.msg);
                sent.push(json!({"to": format!("S{}", message.to), "message": message.msg}));
            }
        }
        sent.extend(self.apply());
        sent
    }

    fn show(&self, sent: Vec<Value>) -> Value {
        let (disk, promise) = (self.disk.0.borrow(), self.promise());
        json!({
            "sent": sent,
            "timers": ["Election"],
            "state": {
                "promise": {"priority": promise.priority, "pid": promise.pid},
                "accepted": disk.log,
                "applied": self.applied,
            },
            "dump": format!("{:?}", (&disk, &self.memory, &self.waiting)),
        })
    }

    /// Applies the decided operations to the register, and returns the replies to clients.
    fn apply(&mut self) -> Vec<Value> {
        let mut decided = Vec::new();
        for entry in self.paxos.read_decided_suffix(0).unwrap_or_default() {
            match entry {
                LogEntry::Decided(operation) => decided.push(operation),
                LogEntry::Snapshotted(entry) => decided.extend(entry.snapshot.0),
                _ => panic!("{entry:?} is not decided"),
            }
        }
        // A new leader can lower the decided index for a while. A state machine just waits then.
        if decided.len() < self.applied.len() {
            return Vec::new();
        }
        self.applied.clear();
        let (mut replies, mut value) = (Vec::new(), None);
        for operation in decided {
            let reply = match operation {
                Operation::Command(command) => json!({"command": value.insert(command)}),
                Operation::Read(read) => json!({"read": read, "value": value}),
            };
            if self.waiting.extract_if(.., |waiting| *waiting == operation).count() > 0 {
                replies.push(json!({"to": "client", "message": {"ClientReply": reply}}));
            }
            self.applied.push(operation);
        }
        replies
    }
}
