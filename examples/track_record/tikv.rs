//! Lets Quorate check TiKV's library `raft`, through the trait `Server`:
//!
//! ```sh
//! cargo rustc --release --example tikv -- -C opt-level=2
//! quorate check -- target/release/examples/tikv [pre-vote] [events] [one-entry] [syncs] [leases] [MISTAKE]
//! ```
//!
//! An argument plants a mistake in the code around the library. With `forgets-vote`, it writes no vote to the disk.
//! With `saves-with-term`, it writes the vote only together with a new term.
//!
//! `events` adds snapshots, changes of one voter, and joint changes of two. `one-entry` sends at most one entry in a
//! message. `syncs` and `leases` are explained in the folder `tikv`, and do not work with `events`.

#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod tikv {
    pub mod leases;
    mod syncs;

    use protobuf::{Message as _, ProtobufEnum};
    use quorate::implementation::{Event, Outbox, Server, Value, json};
    use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2};
    use raft::eraftpb::{Entry, EntryType, HardState, Message, MessageType};
    use raft::storage::MemStorage;
    use raft::{Config, RawNode, SnapshotStatus, StateRole, Storage};

    pub struct Node {
        node: RawNode<MemStorage>,
        servers: u64,
        arguments: Vec<String>,
        /// The disk before each sync of the last step.
        before_syncs: Vec<syncs::Disk>,
    }

    impl Node {
        pub fn new(name: &str, servers: &[String], arguments: Vec<String>) -> Node {
            let servers = servers.len() as u64;
            let disk = MemStorage::new_with_conf_state((1..=servers, []));
            let node = start(id(name), disk, &arguments);
            Node { node, servers, arguments, before_syncs: Vec::new() }
        }

        fn has(&self, argument: &str) -> bool {
            self.arguments.iter().any(|word| word == argument)
        }

        /// Writes everything that the library wants on the disk, and sends its messages.
        fn settle(&mut self, outbox: &mut Outbox<Value>) {
            if self.has("syncs") {
                return self.settle_with_syncs(outbox);
            }
            let disk = self.node.store().clone();
            while self.node.has_ready() {
                let mut ready = self.node.ready();
                if !ready.snapshot().is_empty() {
                    disk.wl().apply_snapshot(ready.snapshot().clone()).expect("a newer snapshot");
                }
                disk.wl().append(ready.entries()).expect("the disk works");
                let HardState { term, commit, .. } = *disk.rl().hard_state();
                if let Some(hard) =
                    ready.hs().filter(|hard| !self.has("saves-with-term") || hard.term != term)
                {
                    let vote = if self.has("forgets-vote") { 0 } else { hard.vote };
                    let commit = if self.has("events") { commit } else { hard.commit };
                    disk.wl().set_hardstate(HardState { vote, commit, ..hard.clone() });
                }
                let mut sent = [ready.take_messages(), ready.take_persisted_messages()].concat();
                let committed = ready.take_committed_entries();
                if self.has("events") {
                    self.apply(&committed);
                }
                let mut rest = self.node.advance(ready);
                sent.extend(rest.take_messages());
                if self.has("events") {
                    self.apply(rest.committed_entries());
                    self.node.advance_apply();
                }
                send(&sent, outbox);
            }
        }

        /// Moves the disk's commit index together with its voters, because `MemStorage` makes snapshots of the two.
        fn apply(&mut self, entries: &[Entry]) {
            for entry in entries {
                if entry.entry_type == EntryType::EntryConfChangeV2 {
                    let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("a change");
                    let voters = self.node.apply_conf_change(&change).expect("a valid change");
                    self.node.store().wl().set_conf_state(voters);
                }
                self.node.store().wl().mut_hard_state().commit = entry.index;
            }
        }

        /// Avoids `MemStorage`'s own `compact`, which forgets the term of the last entry that it drops.
        fn compact(&self) {
            let disk = self.node.store();
            let snapshot = disk.snapshot(0, 0).expect("the disk works");
            let mut rest = self.node.raft.raft_log.all_entries();
            rest.retain(|entry| entry.index > snapshot.get_metadata().index);
            if disk.wl().apply_snapshot(snapshot).is_ok() {
                disk.wl().append(&rest).expect("the disk works");
            }
        }

        /// Removes or adds `count` other servers. The length of the log picks them, so that runs differ.
        fn change_voters(&mut self, count: usize) {
            let raft = &self.node.raft;
            let ids =
                (0..self.servers).map(|n| (raft.raft_log.last_index() + n) % self.servers + 1);
            let changes = ids.filter(|id| *id != raft.id).take(count).map(|node_id| {
                let change_type = match raft.prs().get(node_id) {
                    Some(_) => ConfChangeType::RemoveNode,
                    None => ConfChangeType::AddNode,
                };
                ConfChangeSingle { change_type, node_id, ..Default::default() }
            });
            let change = ConfChangeV2 { changes: changes.collect(), ..Default::default() };
            self.node.propose_conf_change(Vec::new(), change).expect("a leader takes proposals");
        }

        fn propose(&mut self, command: u64) {
            self.node.propose(Vec::new(), vec![command as u8]).expect("a leader takes proposals");
        }

        fn restart(&mut self) {
            self.node = start(self.node.raft.id, self.node.store().clone(), &self.arguments);
        }

        fn heartbeat(&mut self) {
            // A leader waits for ever for a lost snapshot, unless it hears that the transfer is over.
            for id in 1..=self.servers {
                self.node.report_snapshot(id, SnapshotStatus::Finish);
            }
            self.node.ping();
        }
    }

    impl Server for Node {
        type Message = Value;

        fn step(&mut self, event: Event<Value>, outbox: &mut Outbox<Value>) {
            let (own, is_leader) = (self.node.raft.id, self.node.raft.state == StateRole::Leader);
            let is_voter = self.node.raft.promotable();
            match event {
                Event::Timeout(_) if is_leader => self.heartbeat(),
                Event::Timeout(_) if is_voter => {
                    self.node.campaign().expect("a voter can campaign")
                }
                Event::Deliver(from, message) => {
                    match self.node.step(Message { from: id(&from), to: own, ..read(&message) }) {
                        Err(raft::Error::StepPeerNotFound) => {} // The reply of a removed server.
                        result => result.expect("a peer's message"),
                    }
                }
                Event::Own(name) if name == "snapshot" => self.compact(),
                Event::Own(name) if is_leader => {
                    self.change_voters(if name == "joint" { 2 } else { 1 })
                }
                Event::Command(command) if is_leader => self.propose(command),
                Event::Restart => self.restart(),
                _ => {}
            }
            self.settle(outbox);
            // The application has to end a removed leader (issue 373 of raft-rs). Its next commit would panic.
            if self.node.raft.state == StateRole::Leader && !self.node.raft.promotable() {
                self.step(Event::Restart, outbox);
            }
        }

        fn timers(&self) -> Vec<&'static str> {
            vec![if self.node.raft.state == StateRole::Leader { "Heartbeat" } else { "Election" }]
        }

        fn state(&self) -> Value {
            let raft = &self.node.raft;
            let entry = |entry: &Entry| match entry.entry_type {
                EntryType::EntryNormal => {
                    json!({"term": entry.term, "command": entry.data.first()})
                }
                _ => json!({"term": entry.term, "change": entry.data.to_vec()}),
            };
            let mut state = json!({
                "current_term": raft.term,
                "voted_for": (raft.vote > 0).then(|| format!("S{}", raft.vote)),
                "role": format!("{:?}", raft.state).to_lowercase(),
                "log": raft.raft_log.all_entries().iter().map(entry).collect::<Value>(),
                "commit_index": raft.raft_log.committed,
            });
            if self.has("events") {
                let conf = raft.prs().conf().to_conf_state();
                let names = |ids: Vec<u64>| {
                    (1..=self.servers)
                        .filter(|id| ids.contains(id))
                        .map(|id| format!("S{id}"))
                        .collect::<Value>()
                };
                state["voters"] = json!([conf.voters, conf.voters_outgoing].map(names));
                state["snapshot_index"] = json!(raft.raft_log.first_index() - 1);
            }
            state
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
            let mut dump = json!({"leader": raft.leader_id, "peers": peers, "disk": self.disk()});
            if self.has("events") {
                let transfer =
                    |id| raft.prs().get(id).map(|p| (p.pending_snapshot, p.recent_active));
                let transfers: Vec<_> = (1..=self.servers).map(transfer).collect();
                dump["pending"] = json!([raft.pending_conf_index, transfers]);
            }
            dump
        }

        fn disk(&self) -> Value {
            let hard = self.node.store().initial_state().expect("the disk works").hard_state;
            let (state, log) = (self.state(), &self.node.raft.raft_log);
            let disk = json!([hard.term, hard.vote, hard.commit, state["log"]]);
            match state["snapshot_index"].as_u64() {
                Some(index) => json!([disk, index, log.term(index).ok(), state["voters"]]),
                None => disk,
            }
        }

        fn lose_syncs(&mut self, count: usize) {
            self.undo_syncs(count);
        }
    }

    fn start(id: u64, disk: MemStorage, arguments: &[String]) -> RawNode<MemStorage> {
        let pre_vote = arguments.iter().any(|word| word == "pre-vote");
        let has_events = arguments.iter().any(|word| word == "events");
        let applied = if has_events { disk.rl().hard_state().commit } else { 0 };
        let sends_one_entry = arguments.iter().any(|word| word == "one-entry");
        let max_size_per_msg = if sends_one_entry { 0 } else { u64::MAX };
        let mut config = Config { id, pre_vote, applied, max_size_per_msg, ..Config::default() };
        if arguments.iter().any(|word| word == "leases") {
            leases::configure(&mut config);
        }
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        RawNode::new(&config, disk, &logger).expect("a valid configuration")
    }

    fn send(messages: &[Message], outbox: &mut Outbox<Value>) {
        for message in messages {
            outbox.send(format!("S{}", message.to), written(message));
        }
    }

    fn id(name: &str) -> u64 {
        name[1..].parse().expect("a name such as S1")
    }

    /// Writes the fields that messages have without reads. Those that are 0 are left out.
    fn written(message: &Message) -> Value {
        let Message { term, log_term, index, commit, commit_term, reject, reject_hint, .. } =
            message;
        let entries: Vec<_> =
            message.entries.iter().map(|e| (e.index, e.term, e.data.to_vec())).collect();
        let changes = message.entries.iter().filter(|e| e.entry_type != EntryType::EntryNormal);
        let changes: Vec<_> = changes.map(|e| e.index).collect();
        let snapshot = message.get_snapshot().write_to_bytes().expect("a valid snapshot");
        let mut fields = json!({
            "term": term, "index": index, "log_term": log_term, "entries": entries, "commit": commit,
            "commit_term": commit_term, "reject": reject, "reject_hint": reject_hint,
            "changes": changes, "snapshot": snapshot, "context": String::from_utf8_lossy(&message.context),
        });
        fields
            .as_object_mut()
            .expect("an object")
            .retain(|_, value| ![json!(0), json!(false), json!([]), json!("")].contains(value));
        json!({format!("{:?}", message.msg_type): fields})
    }

    fn read(message: &Value) -> Message {
        let named = |kind: &MessageType| Some((*kind, message.get(format!("{kind:?}"))?));
        let (msg_type, fields) =
            MessageType::values().iter().find_map(named).expect("a known kind");
        let number = |name: &str| fields[name].as_u64().unwrap_or(0);
        let entries: Vec<(u64, u64, Vec<u8>)> =
            serde_json::from_value(fields["entries"].clone()).unwrap_or_default();
        let changes: Vec<u64> =
            serde_json::from_value(fields["changes"].clone()).unwrap_or_default();
        let snapshot = serde_json::from_value::<Vec<u8>>(fields["snapshot"].clone()).ok();
        let snapshot =
            snapshot.map(|bytes| protobuf::Message::parse_from_bytes(&bytes).expect("a snapshot"));
        let entry = |(index, term, data): (u64, u64, Vec<u8>)| Entry {
            index,
            term,
            data: data.into(),
            entry_type: match changes.contains(&index) {
                true => EntryType::EntryConfChangeV2,
                false => EntryType::EntryNormal,
            },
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
            snapshot: snapshot.into(),
            context: fields["context"].as_str().unwrap_or_default().to_owned().into(),
            ..Message::default()
        }
    }
}

fn main() -> std::io::Result<()> {
    #[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
    {
        use quorate::implementation::{Check, json};
        use tikv::leases::{DRIFT_PERCENT, Register};

        fn new(name: &str, servers: &[String]) -> tikv::Node {
            tikv::Node::new(name, servers, std::env::args().collect())
        }
        let has = |argument| std::env::args().any(|word| word == argument);
        if has("events") && (has("syncs") || has("leases")) {
            return Err(std::io::Error::other("`syncs` and `leases` do not work with `events`"));
        }
        let (requests, answers) = (std::io::stdin().lock(), std::io::stdout().lock());
        if has("leases") {
            return Check::of(|name, servers| Register::new(new(name, servers)))
                .declare("clients", json!("register"))
                .declare("bounds", json!({"drift": DRIFT_PERCENT}))
                .serve(requests, answers);
        }
        let mut check = Check::of(new);
        if has("events") {
            check = check.declare("events", json!({"snapshot": 1, "membership": 1, "joint": 1}));
        }
        check.serve(requests, answers)
    }
    #[cfg(not(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64"))))]
    Err(std::io::Error::other("the library `raft` cannot be built on this platform"))
}
