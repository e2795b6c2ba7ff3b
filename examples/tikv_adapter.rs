//! Connects TiKV's library `raft` to `quorate drive`:
//!
//! ```sh
//! cargo build --release --example tikv_adapter
//! quorate drive raft --scope small --set blank=1 --allow examples/tikv_allowed.txt \
//!     -- target/release/examples/tikv_adapter
//! ```
//!
//! An argument plants a mistake in the code around the library. With `forgets-vote`, it writes no vote to the disk.
//! With `saves-with-term`, it writes the vote only together with a new term.

#[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
mod adapter {
    use std::error::Error;

    use raft::eraftpb::{Entry, HardState, Message, MessageType};
    use raft::storage::MemStorage;
    use raft::{Config, RawNode, StateRole, Storage};
    use serde_json::{Value, json};

    type Result<T> = std::result::Result<T, Box<dyn Error>>;

    #[derive(Default)]
    struct Cluster {
        /// The node of each server; its storage survives a crash.
        nodes: Vec<RawNode<MemStorage>>,
        /// All messages since `begin`. The index of a message is its `id`.
        messages: Vec<Message>,
        mistake: String,
    }

    pub fn main() -> Result<()> {
        let mut cluster =
            Cluster { mistake: std::env::args().nth(1).unwrap_or_default(), ..Cluster::default() };
        for line in std::io::stdin().lines() {
            println!("{}", cluster.answer(&serde_json::from_str(&line?)?)?);
        }
        Ok(())
    }

    fn start(id: u64, disk: MemStorage) -> Result<RawNode<MemStorage>> {
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        Ok(RawNode::new(
            &Config { id, max_size_per_msg: u64::MAX, ..Config::default() },
            disk,
            &logger,
        )?)
    }

    impl Cluster {
        fn answer(&mut self, question: &Value) -> Result<Value> {
            if let Some(servers) = question["servers"].as_array() {
                let ids = 1..=servers.len() as u64;
                let disk = || MemStorage::new_with_conf_state((ids.clone(), []));
                self.nodes = ids.clone().map(|id| start(id, disk())).collect::<Result<_>>()?;
                self.messages.clear();
                return Ok(json!({}));
            }
            let id: u64 = question["at"].as_str().ok_or("no server")?[1..].parse()?;
            let node = &mut self.nodes[id as usize - 1];
            match question["do"].as_str() {
                Some("restart") => *node = start(id, node.store().clone())?,
                Some("timeout") if question["timer"] == "Election" => node.campaign()?,
                // Does nothing at the other timeouts, which `--thorough` asks although the model ignores them.
                Some("timeout") => {}
                Some("command") => {
                    let command = question["message"]["ClientCommand"]["command"].as_u64();
                    // Ignores a refusal, which the answer shows: the log stays as it is.
                    let _ = node.propose(Vec::new(), vec![command.ok_or("no command")? as u8]);
                }
                Some("deliver") => {
                    node.step(
                        self.messages[question["id"].as_u64().ok_or("no id")? as usize].clone(),
                    )?;
                }
                _ => return Ok(json!({})),
            }
            let mut sent = Vec::new();
            for message in settle(node, &self.mistake)? {
                let (to, id) = (format!("S{}", message.to), self.messages.len());
                sent.push(json!({"to": to, "id": id, "message": shown(&message)}));
                self.messages.push(message);
            }
            Ok(json!({"sent": sent, "state": state(node)}))
        }
    }

    /// Writes everything that a node wants on its disk, and returns its messages.
    fn settle(node: &mut RawNode<MemStorage>, mistake: &str) -> Result<Vec<Message>> {
        let (mut sent, disk) = (Vec::new(), node.store().clone());
        while node.has_ready() {
            let mut ready = node.ready();
            disk.wl().append(ready.entries())?;
            let term = disk.initial_state()?.hard_state.term;
            if let Some(hard) =
                ready.hs().filter(|hard| mistake != "saves-with-term" || hard.term != term)
            {
                let vote = if mistake == "forgets-vote" { 0 } else { hard.vote };
                // Writes no commit index, which the model forgets in a crash too.
                disk.wl().set_hardstate(HardState {
                    term: hard.term,
                    vote,
                    ..HardState::default()
                });
            }
            sent.extend(ready.take_messages());
            sent.extend(ready.take_persisted_messages());
            sent.extend(node.advance(ready).take_messages());
        }
        Ok(sent)
    }

    fn state(node: &RawNode<MemStorage>) -> Value {
        let raft = &node.raft;
        json!({
            "current_term": raft.term,
            "voted_for": (raft.vote > 0).then(|| format!("S{}", raft.vote)),
            "log": entries(&raft.raft_log.all_entries()),
            "commit_index": raft.raft_log.committed,
            "role": match raft.state {
                StateRole::Leader => "leader",
                StateRole::Follower => "follower",
                _ => "candidate",
            },
        })
    }

    fn entries(entries: &[Entry]) -> Value {
        let shown = |entry: &Entry| json!({"term": entry.term, "command": entry.data.first().unwrap_or(&0)});
        entries.iter().map(shown).collect()
    }

    /// Translates a message of the library into the words of the model.
    fn shown(message: &Message) -> Value {
        let Message { term, index, log_term, reject, commit, .. } = message;
        match message.get_msg_type() {
            MessageType::MsgRequestVote => {
                json!({"RequestVote": {"term": term, "last_log_index": index, "last_log_term": log_term}})
            }
            MessageType::MsgRequestVoteResponse => {
                json!({"VoteReply": {"term": term, "granted": !reject}})
            }
            MessageType::MsgAppend => json!({"AppendEntries": {
                "term": term,
                "prev_log_index": index,
                "prev_log_term": log_term,
                "entries": entries(&message.entries),
                "leader_commit": commit,
            }}),
            MessageType::MsgAppendResponse => {
                let matched = if *reject { 0 } else { *index };
                json!({"AppendReply": {"term": term, "success": !reject, "match_index": matched}})
            }
            other => json!(format!("{other:?}")),
        }
    }
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    #[cfg(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64")))]
    return adapter::main();
    #[cfg(not(any(target_os = "linux", all(target_os = "macos", target_arch = "x86_64"))))]
    Err("the library `raft` cannot be built on this platform".into())
}
