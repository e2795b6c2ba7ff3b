//! Lets Quorate check TiKV's library `raft`, through the trait `Server`:
//!
//! ```sh
//! cargo rustc --release --example tikv -- -C opt-level=2
//! quorate check -- target/release/examples/tikv [pre-vote] [MISTAKE]
//! ```
//!
//! An argument plants a mistake in the code around the library. With `forgets-vote`, it writes no vote to the disk.
//! With `saves-with-term`, it writes the vote only together with a new term.

#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod tikv {
    use protobuf::ProtobufEnum;
    use quorate::implementation::{Event, Outbox, Server, Value, json};
    use raft::eraftpb::{Entry, HardState, Message, MessageType};
    use raft::storage::MemStorage;
    use raft::{Config, RawNode, StateRole, Storage};

    pub struct Node {
        node: RawNode<MemStorage>,
        servers: u64,
        arguments: Vec<String>,
    }

    impl Node {
        pub fn new(name: &str, servers: &[String], arguments: Vec<String>) -> Node {
            let servers = servers.len() as u64;
            let disk = MemStorage::new_with_conf_state((1..=servers, []));
            Node { node: start(id(name), disk, &arguments), servers, arguments }
        }

        /// Writes everything that the library wants on the disk, and sends its messages.
        fn settle(&mut self, outbox: &mut Outbox<Value>) {
            let disk = self.node.store().clone();
            let has = |mistake| self.arguments.iter().any(|word| word == mistake);
            while self.node.has_ready() {
                let mut ready = self.node.ready();
                disk.wl().append(ready.entries()).expect("the disk works");
                let term = disk.rl().hard_state().term;
                if let Some(hard) =
                    ready.hs().filter(|hard| !has("saves-with-term") || hard.term != term)
                {
                    let vote = if has("forgets-vote") { 0 } else { hard.vote };
                    disk.wl().set_hardstate(HardState { vote, ..hard.clone() });
                }
                let mut sent = [ready.take_messages(), ready.take_persisted_messages()].concat();
                sent.extend(self.node.advance(ready).take_messages());
                sent.iter()
                    .for_each(|message| outbox.send(format!("S{}", message.to), written(message)));
            }
        }
    }

    impl Server for Node {
        type Message = Value;

        fn step(&mut self, event: Event<Value>, outbox: &mut Outbox<Value>) {
            let (own, is_leader) = (self.node.raft.id, self.node.raft.state == StateRole::Leader);
            match event {
                Event::Timeout(_) if is_leader => self.node.ping(),
                Event::Timeout(_) => self.node.campaign().expect("a voter can campaign"),
                Event::Deliver(from, message) => {
                    self.node
                        .step(Message { from: id(&from), to: own, ..read(&message) })
                        .expect("a peer's message");
                }
                Event::Command(command) if is_leader => {
                    self.node
                        .propose(Vec::new(), vec![command as u8])
                        .expect("a leader takes proposals");
                }
                Event::Restart => {
                    self.node = start(own, self.node.store().clone(), &self.arguments)
                }
                _ => {}
            }
            self.settle(outbox);
        }

        fn timers(&self) -> Vec<&'static str> {
            vec![if self.node.raft.state == StateRole::Leader { "Heartbeat" } else { "Election" }]
        }

        fn state(&self) -> Value {
            let raft = &self.node.raft;
            let entry = |entry: &Entry| json!({"term": entry.term, "command": entry.data.first()});
            json!({
                "current_term": raft.term,
                "voted_for": (raft.vote > 0).then(|| format!("S{}", raft.vote)),
                "role": format!("{:?}", raft.state).to_lowercase(),
                "log": raft.raft_log.all_entries().iter().map(entry).collect::<Value>(),
                "commit_index": raft.raft_log.committed,
            })
        }

        fn dump(&self) -> Value {
            let (raft, peers) = (&self.node.raft, self.node.raft.prs());
            // Leaves out statistics and what the library resets before it uses it. Both would only multiply states.
            let peer = |id| match raft.state {
                StateRole::Leader => format!(
                    "{:?}",
                    peers.get(id).map(|p| (p.matched, p.next_idx, p.state, p.paused, &p.ins))
                ),
                StateRole::Candidate | StateRole::PreCandidate => {
                    format!("{:?}", peers.votes().get(&id))
                }
                _ => String::new(),
            };
            let peers: Vec<_> = (1..=self.servers).map(peer).collect();
            json!({"leader": raft.leader_id, "peers": peers, "disk": self.disk()})
        }

        fn disk(&self) -> Value {
            let hard = self.node.store().initial_state().expect("the disk works").hard_state;
            json!([hard.term, hard.vote, hard.commit, self.state()["log"]])
        }
    }

    fn start(id: u64, disk: MemStorage, arguments: &[String]) -> RawNode<MemStorage> {
        let pre_vote = arguments.iter().any(|word| word == "pre-vote");
        let config = Config { id, pre_vote, max_size_per_msg: u64::MAX, ..Config::default() };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        RawNode::new(&config, disk, &logger).expect("a valid configuration")
    }

    fn id(name: &str) -> u64 {
        name[1..].parse().expect("a name such as S1")
    }

    /// Writes the fields that messages have without snapshots and reads. Those that are 0 are left out.
    fn written(message: &Message) -> Value {
        let Message { term, log_term, index, commit, commit_term, reject, reject_hint, .. } =
            message;
        let entries: Vec<_> =
            message.entries.iter().map(|e| (e.index, e.term, e.data.to_vec())).collect();
        let mut fields = json!({
            "term": term, "index": index, "log_term": log_term, "entries": entries, "commit": commit,
            "commit_term": commit_term, "reject": reject, "reject_hint": reject_hint,
        });
        fields
            .as_object_mut()
            .expect("an object")
            .retain(|_, value| ![json!(0), json!(false), json!([])].contains(value));
        json!({format!("{:?}", message.msg_type): fields})
    }

    fn read(message: &Value) -> Message {
        let named = |kind: &MessageType| Some((*kind, message.get(format!("{kind:?}"))?));
        let (msg_type, fields) =
            MessageType::values().iter().find_map(named).expect("a known kind");
        let number = |name: &str| fields[name].as_u64().unwrap_or(0);
        let entries: Vec<(u64, u64, Vec<u8>)> =
            serde_json::from_value(fields["entries"].clone()).unwrap_or_default();
        let entry = |(index, term, data): (u64, u64, Vec<u8>)| Entry {
            index,
            term,
            data: data.into(),
            ..Entry::default()
        };
        Message {
            msg_type,
            term: number("term"),
            index: number("index"),
            log_term: number("log_term"),
            entries: entries.into_iter().map(entry).collect(),
            commit: number("commit"),
            commit_term: number("commit_term"),
            reject: fields["reject"] == true,
            reject_hint: number("reject_hint"),
            ..Message::default()
        }
    }
}

fn main() -> std::io::Result<()> {
    #[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
    {
        let check = quorate::implementation::Check::of(|name, servers| {
            tikv::Node::new(name, servers, std::env::args().collect())
        });
        check.serve(std::io::stdin().lock(), std::io::stdout().lock())
    }
    #[cfg(not(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64"))))]
    Err(std::io::Error::other("the library `raft` cannot be built on this platform"))
}
