//! The argument `leases`: the library ticks in real time, and a leader answers reads alone while it has a lease.
//!
//! As in TiKV's raftstore, a lease counts from the sending of a round that a majority then confirms. `lease-based`
//! leaves the reads to the library's `ReadOnlyOption::LeaseBased` instead, which returns stale values.
//! `long-lease`, `votes-after-restart` and `votes-after-new-term` plant mistakes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use quorate::implementation::{Event, Outbox, Server, Value, json};
use raft::eraftpb::{Message, MessageType};
use raft::{Config, INVALID_ID, ReadOnlyOption, StateRole};

use super::{Node, id, read};

pub const DRIFT_PERCENT: u32 = 10;
const TICK: Duration = Duration::from_millis(100);
const ELECTION_TICKS: usize = 3;
/// A follower may tick right after a heartbeat, so it refuses votes for only 200 ms. The drift takes a tenth of that.
const LEASE: Duration = Duration::from_millis(180);
const LONG_LEASE: Duration = Duration::from_millis(195);
/// Each tick begins a round, so the leases of two rounds overlap.
const LEASE_TIMERS: [&str; 2] = ["EvenLease", "OddLease"];

pub fn configure(config: &mut Config) {
    config.check_quorum = true;
    config.read_only_option = ReadOnlyOption::LeaseBased;
    config.heartbeat_tick = 1;
    config.election_tick = ELECTION_TICKS;
    // Leaves a single value for the random timeout.
    config.max_election_tick = ELECTION_TICKS + 1;
}

pub struct Register {
    server: Node,
    memory: Memory,
}

/// What a crash loses.
#[derive(Debug, Default)]
struct Memory {
    last_round: usize,
    /// The rounds whose timer runs, each with the servers that have confirmed it.
    rounds: BTreeMap<usize, BTreeSet<u64>>,
    /// Keeps a promise to a leader that the library has forgotten.
    ticks_without_votes: usize,
    writes: Vec<u64>,
}

impl Register {
    pub fn new(server: Node) -> Register {
        Register { server, memory: Memory::default() }
    }

    fn is_leader(&self) -> bool {
        self.server.node.raft.state == StateRole::Leader
    }

    fn tick(&mut self, outbox: &mut Outbox<Value>) {
        self.memory.ticks_without_votes = self.memory.ticks_without_votes.saturating_sub(1);
        self.server.node.tick();
        if self.is_leader() && !self.server.has("lease-based") {
            self.memory.last_round += 1;
            let (round, raft) = (self.memory.last_round, &mut self.server.node.raft);
            self.memory.rounds.insert(round, [raft.id].into());
            // A follower returns the context of a heartbeat.
            for heartbeat in &mut raft.msgs {
                heartbeat.context = round.to_string().into();
            }
            let lease = if self.server.has("long-lease") { LONG_LEASE } else { LEASE };
            outbox.start_timer(timer_of(round), lease);
        }
    }

    fn receive(&mut self, message: Message) {
        let node = &mut self.server.node;
        let asks_for_vote = message.msg_type == MessageType::MsgRequestVote;
        if asks_for_vote && self.memory.ticks_without_votes > 0 {
            return;
        }
        if message.msg_type == MessageType::MsgHeartbeatResponse && message.term == node.raft.term {
            let round = String::from_utf8_lossy(&message.context).parse().unwrap_or(0);
            if let Some(confirmed) = self.memory.rounds.get_mut(&round) {
                confirmed.insert(message.from);
            }
        }
        let was_following = ![INVALID_ID, node.raft.id].contains(&node.raft.leader_id);
        node.step(Message { to: node.raft.id, ..message }).expect("a peer's message");
        // A reply with a later term makes the library forget its leader, whose lease may still run.
        if was_following && node.raft.leader_id == INVALID_ID && !asks_for_vote {
            self.refuse_votes_unless("votes-after-new-term");
        }
    }

    fn refuse_votes_unless(&mut self, mistake: &str) {
        if !self.server.has(mistake) && !self.server.has("lease-based") {
            self.memory.ticks_without_votes = ELECTION_TICKS;
        }
    }

    fn read(&mut self, number: u64, outbox: &mut Outbox<Value>) {
        let may_read = if self.server.has("lease-based") {
            self.server.node.read_index(Vec::new());
            self.server.node.raft.read_states.pop().is_some()
        } else {
            self.has_lease() && self.server.node.raft.commit_to_current_term()
        };
        if may_read {
            outbox.reply(number, self.committed().pop());
        }
    }

    fn has_lease(&self) -> bool {
        self.memory.rounds.values().any(|ids| 2 * ids.len() as u64 > self.server.servers)
    }

    fn committed(&self) -> Vec<u64> {
        let log = &self.server.node.raft.raft_log;
        let entries = log.all_entries().into_iter().filter(|entry| entry.index <= log.committed);
        entries.filter_map(|entry| entry.data.first().copied().map(u64::from)).collect()
    }
}

impl Server for Register {
    type Message = Value;

    fn step(&mut self, event: Event<Value>, outbox: &mut Outbox<Value>) {
        match event {
            Event::Start => outbox.start_timer("Tick", TICK),
            Event::Restart => {
                self.server.restart();
                self.memory = Memory::default();
                self.refuse_votes_unless("votes-after-restart");
                outbox.start_timer("Tick", TICK);
            }
            Event::Timeout(timer) if timer == "Tick" => self.tick(outbox),
            Event::Timeout(timer) => self.memory.rounds.retain(|n, _| timer_of(*n) != timer),
            Event::Deliver(from, message) => {
                self.receive(Message { from: id(&from), ..read(&message) })
            }
            Event::Command(command) if self.is_leader() => {
                self.server.propose(command);
                self.memory.writes.push(command);
            }
            Event::Read(number) if self.is_leader() => self.read(number, outbox),
            _ => {}
        }
        self.server.settle(outbox);
        if !self.is_leader() {
            (self.memory.last_round, self.memory.rounds) = Default::default();
        }
        let committed = self.committed();
        let (done, waiting) = self.memory.writes.iter().partition(|n| committed.contains(n));
        self.memory.writes = waiting;
        done.into_iter().for_each(|command| outbox.acknowledge(command));
    }

    fn timers(&self) -> Vec<&'static str> {
        self.memory.rounds.keys().copied().map(timer_of).chain(["Tick"]).collect()
    }

    fn state(&self) -> Value {
        let mut state = self.server.state();
        state["ticks"] = self.server.node.raft.election_elapsed.into();
        state["has_lease"] = self.has_lease().into();
        state
    }

    fn dump(&self) -> Value {
        let is_active = |id| self.server.node.raft.prs().get(id).map(|peer| peer.recent_active);
        let mut dump = self.server.dump();
        dump["active"] = (1..=self.server.servers).map(is_active).collect();
        dump["memory"] = json!(format!("{:?}", self.memory));
        dump
    }

    fn disk(&self) -> Value {
        self.server.disk()
    }

    fn lose_syncs(&mut self, count: usize) {
        self.server.lose_syncs(count);
    }
}

fn timer_of(round: usize) -> &'static str {
    LEASE_TIMERS[round % LEASE_TIMERS.len()]
}
