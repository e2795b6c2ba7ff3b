//! A cluster on TiKV's `raft` under random faults, which writes Quorate's own lines. The seed chooses the number of
//! servers, and whether they use pre-votes, snapshots and membership changes.
//!
//! A mistake is injected around the library: a disk forgets something, or a message is falsified after its line was
//! written. The cluster knows the truth, and notes the first line that shows the mistake, without any model.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use protobuf::Message as _;
use raft::eraftpb::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState, Entry,
    EntryType, Message, MessageType,
};
use raft::storage::MemStorage;
use raft::{Config, GetEntriesContext, RawNode, StateRole, Storage};

/// The mistakes that can be injected, by the names of the seeded bugs that describe them.
pub const MISTAKES: [&str; 9] = [
    "vote-not-persisted",
    "term-not-persisted",
    "log-not-persisted",
    "blank-disk",
    "acknowledges-before-sync",
    "votes-twice",
    "no-up-to-date-check",
    "stale-votes-counted",
    "match-index-from-sent",
];

/// A line, whose parts a test can leave out.
#[derive(Clone)]
pub struct Line {
    pub node: u64,
    pub event: &'static str,
    /// The field `state` with the state of the server, without the voters.
    pub state: String,
    /// All other fields.
    pub rest: String,
}

impl Line {
    pub fn text(&self, with_state: bool) -> String {
        let state = if with_state { &self.state } else { "" };
        format!("{{\"event\":\"{}\",\"node\":{}{state}{}}}\n", self.event, self.node, self.rest)
    }
}

struct Server {
    running: Option<RawNode<MemStorage>>,
    disk: MemStorage,
    applied: u64,
    /// The true votes and acknowledgements that have arrived, by term and sender.
    votes: BTreeSet<(u64, u64)>,
    acknowledged: BTreeMap<(u64, u64), u64>,
    /// Whether the disk has lost something that the next start shows.
    has_lost: bool,
}

pub struct Cluster {
    pub lines: Vec<Line>,
    /// Number of the first line that shows the mistake, from 1.
    pub first_wrong: Option<u32>,
    random: fastrand::Rng,
    mistake: &'static str,
    servers: Vec<Server>,
    voters: Vec<u64>,
    network: Vec<Message>,
    has_prevote: bool,
    has_snapshots: bool,
    has_changes: bool,
    commands: u64,
}

impl Cluster {
    /// Runs a cluster until it has written `lines` lines. `mistake` is empty, or one of [`MISTAKES`].
    pub fn run(seed: u64, lines: usize, mistake: &'static str) -> Cluster {
        let mut random = fastrand::Rng::with_seed(seed);
        let (count, is_correct) = (random.u64(3..=5), mistake.is_empty());
        let has_changes = is_correct && random.bool();
        let voters: Vec<u64> = (1..=if has_changes { 3 } else { count }).collect();
        let server = |_| Server {
            running: None,
            disk: MemStorage::new_with_conf_state((voters.clone(), vec![])),
            applied: 0,
            votes: BTreeSet::new(),
            acknowledged: BTreeMap::new(),
            has_lost: false,
        };
        let (servers, has_prevote) = ((0..count).map(server).collect(), random.u8(..3) == 0);
        let has_snapshots = is_correct && random.bool();
        let mut cluster = Cluster {
            lines: Vec::new(),
            first_wrong: None,
            random,
            mistake,
            servers,
            voters,
            network: Vec::new(),
            has_prevote,
            has_snapshots,
            has_changes,
            commands: 0,
        };
        (1..=count).for_each(|id| cluster.start(id));
        while cluster.lines.len() < lines {
            // An assertion of the library ends the process of a server. Most mistakes violate one sooner or later.
            let id = cluster.random.u64(1..=count);
            if catch_unwind(AssertUnwindSafe(|| cluster.step(id))).is_err() {
                if cluster.server(id).running.is_none() || !is_correct {
                    break;
                }
                cluster.crash(id);
            }
        }
        cluster
    }

    fn server(&mut self, id: u64) -> &mut Server {
        &mut self.servers[id as usize - 1]
    }

    fn node(&mut self, id: u64) -> &mut RawNode<MemStorage> {
        self.server(id).running.as_mut().expect("the server runs")
    }

    fn step(&mut self, id: u64) {
        if self.server(id).running.is_none() {
            return if self.random.u8(..8) == 0 {
                self.start(id)
            };
        }
        let (leads, has_changes) =
            (self.node(id).raft.state == StateRole::Leader, self.has_changes);
        let is_voter = self.node(id).raft.promotable();
        let is_quiet = self.network.is_empty()
            && self
                .servers
                .iter()
                .flat_map(|server| &server.running)
                .all(|node| node.raft.state != StateRole::Leader);
        // Time-outs are events of their own, because the library draws its ticks without the seed.
        match self.random.u16(..1000) {
            0..6 => return self.crash(id),
            6..12 if is_voter => drop(self.node(id).campaign()),
            12..200 if is_quiet && is_voter => drop(self.node(id).campaign()),
            12..15 if leads => self.step_down(id),
            15..35 if leads && has_changes => self.change(id),
            35..55 if self.has_snapshots => self.compact(id),
            55..130 if leads => self.node(id).ping(),
            130..300 if leads => {
                self.commands += 1;
                let command = self.commands.to_be_bytes().to_vec();
                drop(self.node(id).propose(vec![], command));
            }
            300.. => self.deliver(id),
            _ => {}
        }
        self.note_change(id);
        if self.random.u8(..4) > 0 {
            self.handle_ready(id);
        }
    }

    fn step_down(&mut self, id: u64) {
        let raft = &mut self.node(id).raft;
        raft.become_follower(raft.term, 0);
    }

    fn compact(&mut self, id: u64) {
        let Server { disk, applied, .. } = self.server(id);
        if *applied > 0 {
            disk.wl().compact(*applied).expect("entries");
        }
    }

    fn change(&mut self, id: u64) {
        let members = self.node(id).raft.prs().conf().to_conf_state();
        let mut change = ConfChangeV2::default();
        let chosen = self.random.choose_multiple(1..=self.servers.len() as u64, 2);
        let (count, mut left) = (self.random.usize(1..=2), members.voters.len());
        for server in chosen
            .into_iter()
            .take(count)
            .filter(|server| *server != id && members.voters_outgoing.is_empty())
        {
            let is_member = members.voters.contains(&server);
            left -= usize::from(is_member);
            let change_type =
                if is_member { ConfChangeType::RemoveNode } else { ConfChangeType::AddNode };
            change.mut_changes().push(ConfChangeSingle {
                change_type,
                node_id: server,
                ..Default::default()
            });
        }
        change.transition = if change.changes.len() > 1 {
            ConfChangeTransition::Explicit
        } else {
            ConfChangeTransition::Auto
        };
        // The context has the members after the change, for the lines that show the entry.
        let mut voters: Vec<_> = (1..=5)
            .filter(|server| {
                members.voters.contains(server)
                    != change.changes.iter().any(|one| one.node_id == *server)
            })
            .collect();
        voters.sort_unstable();
        let outgoing = if change.changes.len() > 1 { members.voters.clone() } else { Vec::new() };
        let context = format!("{{\"voters\":{voters:?},\"outgoing\":{outgoing:?}}}").into_bytes();
        if left > 0 && change.changes.is_empty() != members.voters_outgoing.is_empty() {
            drop(self.node(id).propose_conf_change(context, change));
        }
    }

    fn start(&mut self, id: u64) {
        let (pre_vote, applied) = (self.has_prevote, self.server(id).applied);
        let config = Config {
            id,
            pre_vote,
            applied,
            max_size_per_msg: 60,
            max_inflight_msgs: 8,
            ..Config::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let server = self.server(id);
        server.running =
            Some(RawNode::new(&config, server.disk.clone(), &logger).expect("a configuration"));
        let has_lost = std::mem::take(&mut server.has_lost);
        self.write(id, "start", String::new());
        if has_lost {
            self.mark_wrong();
        }
    }

    fn crash(&mut self, id: u64) {
        self.write(id, "crash", String::new());
        let (mistake, voters) = (self.mistake, self.voters.clone());
        let server = self.server(id);
        server.running = None;
        let before = server.disk.initial_state().expect("a state").hard_state;
        let (mut state, last) = (before.clone(), server.disk.last_index().expect("an index"));
        let kept = match mistake {
            "log-not-persisted" | "blank-disk" => 0,
            "acknowledges-before-sync" if last > 2 => last - 2,
            _ => last,
        };
        match mistake {
            "vote-not-persisted" => state.vote = 0,
            "term-not-persisted" => state.term = 0,
            "blank-disk" => (state.term, state.vote) = (0, 0),
            _ => {}
        }
        server.has_lost = state != before || kept < last;
        if kept < last {
            let entries = server
                .disk
                .entries(1, last + 1, None, GetEntriesContext::empty(false))
                .expect("entries");
            server.disk = MemStorage::new_with_conf_state(ConfState::from((voters, vec![])));
            server.disk.wl().append(&entries[..kept as usize]).expect("no gap");
            (state.commit, server.applied) = (state.commit.min(kept), server.applied.min(kept));
        }
        server.disk.wl().set_hardstate(state);
    }

    fn deliver(&mut self, id: u64) {
        let mine: Vec<_> =
            (0..self.network.len()).filter(|position| self.network[*position].to == id).collect();
        let Some(&position) =
            (if self.random.u8(..6) == 0 { self.random.choice(&mine) } else { mine.first() })
        else {
            return;
        };
        let mut message = match self.random.u8(..40) {
            0 => return drop(self.network.remove(position)),
            1 => self.network[position].clone(),
            _ => self.network.remove(position),
        };
        self.write(id, "receive", message_fields("from", message.from, &message));
        let (key, server) = ((message.term, message.from), self.server(id));
        match message.msg_type {
            MessageType::MsgRequestVoteResponse if !message.reject => {
                _ = server.votes.insert(key);
            }
            MessageType::MsgAppendResponse if !message.reject => {
                let known = server.acknowledged.entry(key).or_default();
                *known = message.index.max(*known);
            }
            _ => {}
        }
        let (mistake, count) = (self.mistake, self.voters.len());
        let raft = &mut self.node(id).raft;
        let (before, true_message) = ((raft.term, raft.vote, raft.state), message.clone());
        let is_up_to_date = raft.raft_log.is_up_to_date(message.index, message.log_term);
        match (mistake, message.msg_type) {
            ("votes-twice", MessageType::MsgRequestVote)
                if is_up_to_date
                    && message.term == raft.term
                    && raft.state == StateRole::Follower =>
            {
                (raft.vote, raft.leader_id) = (0, 0);
            }
            ("no-up-to-date-check", MessageType::MsgRequestVote) => message.log_term = message.term,
            ("stale-votes-counted", MessageType::MsgRequestVoteResponse) if !message.reject => {
                message.term = raft.term
            }
            ("match-index-from-sent", MessageType::MsgAppendResponse)
                if !message.reject && message.term == raft.term =>
            {
                message.index = raft
                    .prs()
                    .get(message.from)
                    .map_or(0, |progress| progress.next_idx - 1)
                    .max(message.index);
            }
            _ => {}
        }
        drop(self.node(id).step(message));
        self.note_change(id);
        let server = self.server(id);
        let raft = &server.running.as_ref().expect("the server runs").raft;
        let (term, leads) = (raft.term, raft.state == StateRole::Leader);
        let has_voted = true_message.msg_type == MessageType::MsgRequestVote
            && raft.vote == true_message.from
            && (term, raft.vote) != (before.0, before.1);
        let votes = server.votes.range((term, 0)..=(term, 9)).count();
        let is_wrong = has_voted && (!is_up_to_date || term == before.0 && before.1 != 0)
            || leads && before.2 != StateRole::Leader && votes < count / 2;
        if is_wrong && !mistake.is_empty() {
            self.mark_wrong();
        }
    }

    fn mark_wrong(&mut self) {
        self.first_wrong.get_or_insert(self.lines.len() as u32);
    }

    /// Handles the output of the library. The server may crash after a leader has sent entries that are not written.
    fn handle_ready(&mut self, id: u64) {
        while self.node(id).has_ready() {
            let mut ready = self.node(id).ready();
            self.send(id, ready.take_messages());
            if self.random.u8(..100) == 0 {
                return self.crash(id);
            }
            let server = self.server(id);
            if !ready.snapshot().is_empty() {
                server.disk.wl().apply_snapshot(ready.snapshot().clone()).expect("a new snapshot");
                server.applied = ready.snapshot().get_metadata().index;
            }
            server.disk.wl().append(ready.entries()).expect("no gap");
            ready.hs().inspect(|state| server.disk.wl().set_hardstate((*state).clone()));
            self.write(id, "persist", String::new());
            for change in
                ready.entries().iter().filter(|entry| entry.entry_type != EntryType::EntryNormal)
            {
                self.write(
                    id,
                    "persist",
                    format!(",\"value\":{{\"entries\":[{}]}}", entry_json(change)),
                );
            }
            self.send(id, ready.take_persisted_messages());
            let mut committed = ready.take_committed_entries();
            let mut light = self.node(id).advance_append(ready);
            light
                .commit_index()
                .inspect(|commit| self.server(id).disk.wl().mut_hard_state().commit = *commit);
            self.note_change(id);
            self.send(id, light.take_messages());
            committed.extend(light.take_committed_entries());
            committed.iter().for_each(|entry| self.apply(id, entry));
            self.node(id).advance_apply();
        }
    }

    fn apply(&mut self, id: u64, entry: &Entry) {
        self.server(id).applied = entry.index;
        self.write(id, "apply", format!(",\"value\":{}", entry_json(entry)));
        if entry.entry_type == EntryType::EntryConfChangeV2 {
            let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("a change");
            let members = self.node(id).apply_conf_change(&change).expect("a possible change");
            self.server(id).disk.wl().set_conf_state(members);
            self.note_change(id);
            if !self.node(id).raft.promotable() {
                // The library panics if a removed server wins an election that it has begun before.
                self.step_down(id);
            }
            self.note_change(id);
        }
    }

    fn send(&mut self, id: u64, messages: Vec<Message>) {
        for message in messages {
            self.write(id, "send", message_fields("to", message.to, &message));
            if message.msg_type == MessageType::MsgSnapshot {
                self.node(id).report_snapshot(message.to, raft::SnapshotStatus::Finish);
            }
            self.network.push(message);
        }
        let excess = self.network.len().saturating_sub(60);
        self.network.drain(..excess);
    }

    fn state(&mut self, id: u64) -> String {
        let raft = &self.node(id).raft;
        let (term, role, log) = (raft.term, format!("{:?}", raft.state), &raft.raft_log);
        let vote = if raft.vote == 0 { "null".to_owned() } else { raft.vote.to_string() };
        let (commit, last, last_term) = (log.committed, log.last_index(), log.last_term());
        format!(
            ",\"state\":{{\"current_term\":{term},\"voted_for\":{vote},\"role\":\"{role}\",\"commit_index\":{commit},\
             \"last_log_index\":{last},\"last_log_term\":{last_term}}}"
        )
    }

    /// Writes the state of a server, if it differs from that in its last line.
    fn note_change(&mut self, id: u64) {
        let state = self.state(id);
        if self.lines.iter().rfind(|line| line.node == id).is_some_and(|line| line.state != state) {
            self.write(id, "state", String::new());
        }
        let (count, is_mistaken, server) =
            (self.voters.len(), !self.mistake.is_empty(), self.server(id));
        let raft = &server.running.as_ref().expect("the server runs").raft;
        let (term, commit) = (raft.term, raft.raft_log.committed);
        let has_committed =
            raft.state == StateRole::Leader && raft.raft_log.term(commit) == Ok(term);
        let stored =
            server.acknowledged.range((term, 0)..=(term, 9)).filter(|(_, index)| **index >= commit);
        if is_mistaken && has_committed && stored.count() < count / 2 {
            self.mark_wrong();
        }
    }

    fn write(&mut self, node: u64, event: &'static str, mut rest: String) {
        let mut state = self.state(node);
        if self.lines.len() < self.servers.len() && self.has_changes {
            (state, rest) =
                (String::new(), format!(",\"state\":{{\"term\":0,\"voters\":{:?}}}", self.voters));
        }
        self.lines.push(Line { node, event, state, rest });
    }
}

fn entry_json(entry: &Entry) -> String {
    let content = match entry.entry_type {
        EntryType::EntryNormal => {
            format!("\"command\":{}", entry.data[..].try_into().map_or(0, u64::from_be_bytes))
        }
        _ => format!("\"members\":{}", String::from_utf8_lossy(&entry.context)),
    };
    format!("{{\"index\":{},\"term\":{},{content}}}", entry.index, entry.term)
}

fn message_fields(field: &str, peer: u64, message: &Message) -> String {
    use MessageType::*;
    let Message { term, index, log_term, commit, .. } = *message;
    let (accepts, told) = (!message.reject, format!("\"commit_index\":{commit}"));
    let (kind, fields) = match message.msg_type {
        MsgRequestVote => (
            "RequestVote",
            format!("\"last_log_index\":{index},\"last_log_term\":{log_term},{told}"),
        ),
        MsgRequestVoteResponse => ("VoteReply", format!("\"granted\":{accepts},{told}")),
        MsgRequestPreVote => ("PreVote", told),
        MsgRequestPreVoteResponse => ("PreVoteReply", format!("\"granted\":{accepts},{told}")),
        MsgAppend => {
            let entries: Vec<_> = message.entries.iter().map(entry_json).collect();
            let before = format!("\"prev_log_index\":{index},\"prev_log_term\":{log_term}");
            (
                "AppendEntries",
                format!("{before},\"leader_commit\":{commit},\"entries\":[{}]", entries.join(",")),
            )
        }
        MsgAppendResponse if accepts && index > 0 => {
            ("AppendReply", format!("\"success\":true,\"match_index\":{index}"))
        }
        MsgAppendResponse => ("AppendReply", "\"success\":false".to_owned()),
        MsgHeartbeat => ("Heartbeat", format!("\"leader_commit\":{commit}")),
        MsgHeartbeatResponse => ("HeartbeatReply", told),
        MsgSnapshot => {
            let snapshot = message.get_snapshot().get_metadata();
            (
                "InstallSnapshot",
                format!("\"index\":{},\"last_term\":{}", snapshot.index, snapshot.term),
            )
        }
        other => panic!("the cluster does not send {other:?}"),
    };
    format!(",\"{field}\":{peer},\"value\":{{\"{kind}\":{{\"term\":{term},{fields}}}}}")
}
