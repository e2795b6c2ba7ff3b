//! One node: TiKV's `RawNode`, its disk, and the data that it has applied. The module knows no network and
//! no clock: it receives messages and ticks, and returns messages and answers.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::panic::{AssertUnwindSafe, catch_unwind};

use protobuf::Message as _;
use raft::eraftpb::{ConfChange, ConfState, EntryType, HardState, Message, MessageType};
use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole, Storage};

use super::SeededBug;
use super::replicated_data::ReplicatedData;
use super::server_log::ServerLog;
use crate::Outcome;
use crate::Request;

/// Range of the election time-out in ticks, without its end. A node begins an election if it hears nothing
/// from a leader for a random number of ticks in this range.
const ELECTION_TICKS: (usize, usize) = (10, 20);

/// Time in nanoseconds until new entries of the log are on the disk, if the bug `acknowledged-entry-dropped`
/// is switched on. A crash before that loses the entries.
const UNSYNCED: u64 = 60_000_000;

/// Event that a node handles.
pub(super) enum Input {
    Tick,
    Message(Message),
    /// The operation of a client that has the ID `id`. A read uses this ID as its context, unless
    /// `reused_context` is given.
    Operation {
        id: u64,
        reused_context: Option<u64>,
    },
    /// Proposal to remove or add a member.
    Change(ConfChange),
}

/// Messages and answers that result from an event.
#[derive(Default)]
pub(super) struct Effects {
    pub(super) messages: Vec<Message>,
    /// Answers to clients: the ID of the operation and its outcome, or `None` if the operation was refused.
    pub(super) answers: Vec<(u64, Option<Outcome>)>,
    pub(super) has_voted: bool,
}

/// A node of the simulated cluster.
pub(super) struct Node {
    id: u64,
    pub(super) log: ServerLog,
    bug: Option<SeededBug>,
    /// The running instance of the library, or `None` while the node is down.
    running: Option<RawNode<MemStorage>>,
    disk: MemStorage,
    data: ReplicatedData,
    applied: u64,
    /// IDs of the writes whose clients wait for an answer of this node.
    waiting: BTreeSet<u64>,
    /// Reads that are not confirmed yet, by their context. The value is the ID of the operation.
    unconfirmed: BTreeMap<u64, u64>,
    /// IDs of reads that are confirmed but not answered yet. The key is the index in the log up to which the
    /// node must apply the log before it answers.
    reads: BTreeMap<u64, Vec<u64>>,
    /// Latest additions to the log: the time of each one, and the index of its first entry. With the bug
    /// `acknowledged-entry-dropped`, a crash loses the additions that are not on the disk yet.
    appended: VecDeque<(u64, u64)>,
    random: fastrand::Rng,
    /// Term and role for which `election_ticks` was drawn. When they change, this module draws a new election
    /// time-out itself, because the library does not draw its time-outs from the seed of the recording.
    era: (u64, StateRole),
    election_ticks: usize,
}

impl Node {
    pub(super) fn new(id: u64, nodes: u64, bug: Option<SeededBug>, random: fastrand::Rng) -> Node {
        let voters: Vec<u64> = (1..=nodes).collect();
        Node {
            id,
            log: ServerLog::default(),
            bug,
            running: None,
            disk: MemStorage::new_with_conf_state((voters, vec![])),
            data: ReplicatedData::default(),
            applied: 0,
            waiting: BTreeSet::new(),
            unconfirmed: BTreeMap::new(),
            reads: BTreeMap::new(),
            appended: VecDeque::new(),
            random,
            era: (0, StateRole::Follower),
            election_ticks: ELECTION_TICKS.0,
        }
    }

    /// Returns the current term if the node is the leader, and otherwise `None`.
    pub(super) fn leads(&self) -> Option<u64> {
        let raft = &self.running.as_ref()?.raft;
        (raft.state == StateRole::Leader).then_some(raft.term)
    }

    /// Returns the ID of the node as a member of the cluster.
    pub(super) fn id(&self) -> u64 {
        self.id
    }

    /// Whether `member` belongs to the cluster, as far as this node knows.
    pub(super) fn knows(&self, member: u64) -> bool {
        self.running.as_ref().is_some_and(|node| node.raft.prs().get(member).is_some())
    }

    pub(super) fn is_up(&self) -> bool {
        self.running.is_some()
    }

    /// Starts the node with the state on its disk.
    pub(super) fn start(&mut self) -> Result<(), String> {
        let config = Config {
            id: self.id,
            election_tick: ELECTION_TICKS.0,
            min_election_tick: ELECTION_TICKS.0,
            max_election_tick: ELECTION_TICKS.1,
            heartbeat_tick: 2,
            max_size_per_msg: 1 << 20,
            max_inflight_msgs: 256,
            ..Config::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let disk = self.disk.clone();
        let node =
            guarded(|| RawNode::new(&config, disk, &logger).map_err(|error| error.to_string()));
        self.log.state("start", &self.running.insert(node??).raft);
        self.era = (0, StateRole::Follower);
        self.draw_election();
        Ok(())
    }

    /// Stops the node, which loses everything that is not on its disk.
    pub(super) fn crash(&mut self, now: u64) {
        if self.running.take().is_some() {
            self.log.crash(self.id);
        }
        self.data = ReplicatedData::default();
        self.applied = 0;
        self.waiting.clear();
        self.unconfirmed.clear();
        self.reads.clear();
        if self.bug == Some(SeededBug::AcknowledgedEntryDropped) {
            self.lose_tail(now);
        }
        self.appended.clear();
    }

    /// Turns the node into a new member with the ID `id` and an empty disk. The member joins the existing
    /// cluster, unless `members` is given: then it belongs to a new cluster that begins with these members.
    pub(super) fn replace(&mut self, id: u64, members: Option<&[u64]>) {
        let first = members.map_or_else(
            || self.conf_state(),
            |members| ConfState::from((members.to_vec(), Vec::new())),
        );
        self.id = id;
        self.disk = MemStorage::new_with_conf_state(first);
        self.appended.clear();
    }

    /// Returns the members with which the cluster began. Later members are in the log, which is applied
    /// from its beginning after each start.
    fn conf_state(&self) -> ConfState {
        self.disk.initial_state().map(|state| state.conf_state).unwrap_or_default()
    }

    /// Removes the entries from the log that were acknowledged but not yet on the disk when the node crashed.
    /// Only the bug `acknowledged-entry-dropped` makes this possible.
    fn lose_tail(&mut self, now: u64) {
        let written = |(at, _): &&(u64, u64)| at + UNSYNCED <= now;
        let first_unwritten = self.appended.iter().find(|entry| !written(entry));
        let Some(&(_, first)) = first_unwritten else { return };
        let mut hard_state = self.hard_state();
        let last = self.disk.last_index().unwrap_or(0);
        let kept = (first - 1).min(last);
        let disk = MemStorage::new_with_conf_state(self.conf_state());
        if kept > 0
            && let Ok(entries) =
                self.disk.entries(1, kept + 1, None, raft::GetEntriesContext::empty(false))
        {
            // Appending to an empty log cannot fail.
            let _ = disk.wl().append(&entries);
        }
        hard_state.commit = hard_state.commit.min(kept);
        disk.wl().set_hardstate(hard_state);
        self.disk = disk;
    }

    fn hard_state(&self) -> HardState {
        self.disk.initial_state().map(|state| state.hard_state).unwrap_or_default()
    }

    /// Handles an event. Returns an error if an assertion of the library has failed, which ends the process
    /// of a real node.
    pub(super) fn handle(
        &mut self,
        input: Input,
        requests: &[Request],
        now: u64,
    ) -> Result<Effects, String> {
        let mut effects = Effects::default();
        guarded(|| {
            self.take(input, requests, &mut effects);
            self.settle(requests, now, &mut effects);
        })?;
        Ok(effects)
    }

    fn take(&mut self, input: Input, requests: &[Request], effects: &mut Effects) {
        let Some(node) = self.running.as_mut() else { return };
        match input {
            Input::Tick => drop(node.tick()),
            // Ignores an error. A message that the library refuses has no effect, like a message that was
            // lost.
            Input::Message(message) => {
                self.log.receive(&message);
                drop(node.step(message));
            }
            // If the change is refused, the simulation proposes it again later.
            Input::Change(change) => drop(node.propose_conf_change(vec![], change)),
            Input::Operation { id, reused_context } => {
                let Some(request) = requests.get(id as usize) else { return };
                if !request.call.is_read() {
                    match node.propose(vec![], id.to_be_bytes().to_vec()) {
                        Ok(()) => drop(self.waiting.insert(id)),
                        Err(_) => effects.answers.push((id, None)),
                    }
                } else if self.bug == Some(SeededBug::StaleReads) {
                    effects.answers.push((id, Some(self.data.read(request, self.applied))));
                } else if node.raft.leader_id == 0
                    || (reused_context.is_some() && node.raft.state != StateRole::Leader)
                {
                    // With a reused context, only the leader may read. Another node would receive the
                    // confirmation as a message. If the network duplicated this message, the copy would
                    // confirm the next read with the same context.
                    effects.answers.push((id, None));
                } else {
                    let context = reused_context.unwrap_or(id);
                    self.unconfirmed.insert(context, id);
                    node.read_index(context.to_be_bytes().to_vec());
                }
            }
        }
        self.draw_election();
    }

    /// Sets the election time-out of the library to `election_ticks`, because the library may have drawn
    /// another one. If the term or the role has changed, draws new `election_ticks` first.
    fn draw_election(&mut self) {
        let Some(node) = self.running.as_mut() else { return };
        let era = (node.raft.term, node.raft.state);
        if era != self.era {
            self.era = era;
            self.election_ticks = self.random.usize(ELECTION_TICKS.0..ELECTION_TICKS.1);
        }
        node.raft.set_randomized_election_timeout(self.election_ticks);
    }

    /// Carries out what the library requests, in the required order: writes entries to the disk, then sends
    /// messages, then applies committed entries.
    fn settle(&mut self, requests: &[Request], now: u64, effects: &mut Effects) {
        while let Some(node) = self.running.as_mut().filter(|node| node.has_ready()) {
            let mut ready = node.ready();
            let is_written = !ready.entries().is_empty() || ready.hs().is_some();
            if is_written || ready.ss().is_some() {
                self.log.state(if is_written { "persist" } else { "state" }, &node.raft);
                self.log.stored_changes(self.id, ready.entries());
            }
            let mut messages = ready.take_messages();
            let mut committed = ready.take_committed_entries();
            if !ready.entries().is_empty() {
                // Appending fails only if the log has a gap. In that case, an assertion of the library has
                // already failed.
                let _ = self.disk.wl().append(ready.entries());
                self.appended.push_back((now, ready.entries()[0].index));
                while self.appended.front().is_some_and(|(at, _)| at + UNSYNCED <= now) {
                    self.appended.pop_front();
                }
            }
            if let Some(hard_state) = ready.hs() {
                let mut hard_state = hard_state.clone();
                if self.bug == Some(SeededBug::VoteNotPersisted) {
                    hard_state.vote = 0;
                }
                self.disk.wl().set_hardstate(hard_state);
            }
            messages.extend(ready.take_persisted_messages());
            let read_states = ready.take_read_states();
            let mut light = node.advance(ready);
            if let Some(commit) = light.commit_index() {
                self.disk.wl().mut_hard_state().commit = commit;
                self.log.state("state", &node.raft);
            }
            messages.extend(light.take_messages());
            committed.extend(light.take_committed_entries());
            node.advance_apply();
            effects.has_voted |= messages.iter().any(is_granted_vote);
            messages.iter().for_each(|message| self.log.send(message));
            effects.messages.extend(messages);
            for state in read_states {
                let context = number(&state.request_ctx);
                if let Some(id) = context.and_then(|context| self.unconfirmed.remove(&context)) {
                    self.reads.entry(state.index).or_default().push(id);
                }
            }
            for entry in committed {
                self.applied = entry.index;
                if entry.entry_type == EntryType::EntryConfChange {
                    self.change_members(&entry.data);
                    continue;
                }
                let id = number(&entry.data);
                let Some((id, request)) = id.and_then(|id| Some((id, requests.get(id as usize)?)))
                else {
                    continue;
                };
                let outcome = self.data.apply(id, request, entry.index);
                if self.waiting.remove(&id) {
                    effects.answers.push((id, outcome));
                }
            }
        }
        self.answer_reads(requests, effects);
        self.draw_election();
    }

    fn change_members(&mut self, data: &[u8]) {
        let mut change = ConfChange::default();
        if let (Some(node), Ok(())) = (self.running.as_mut(), change.merge_from_bytes(data)) {
            // This cannot fail, because each change adds or removes a single member.
            let _ = node.apply_conf_change(&change);
        }
    }

    fn answer_reads(&mut self, requests: &[Request], effects: &mut Effects) {
        let later = self.reads.split_off(&(self.applied + 1));
        for id in std::mem::replace(&mut self.reads, later).into_values().flatten() {
            let outcome =
                requests.get(id as usize).map(|request| self.data.read(request, self.applied));
            effects.answers.push((id, outcome));
        }
    }
}

fn is_granted_vote(message: &Message) -> bool {
    message.msg_type == MessageType::MsgRequestVoteResponse && !message.reject
}

fn number(bytes: &[u8]) -> Option<u64> {
    Some(u64::from_be_bytes(bytes.try_into().ok()?))
}

/// Calls a function of the library, and turns a panic into an error. The library panics when an assertion
/// fails, which is expected only with a seeded bug.
fn guarded<T>(run: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(run)).map_err(|payload| {
        let text = payload.downcast_ref::<String>().cloned();
        text.or_else(|| payload.downcast_ref::<&str>().map(|text| (*text).to_owned()))
            .unwrap_or_default()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Call;

    const READS: [Request; 2] = [Request { key: 0, call: Call::Read }; 2];

    fn give(node: &mut Node, input: Input) -> Effects {
        node.handle(input, &READS, 0).expect("no assertion of the library fails")
    }

    /// Returns a cluster of three nodes, in which the first one leads.
    fn cluster() -> [Node; 3] {
        let mut nodes = [1, 2, 3].map(|id| Node::new(id, 3, None, fastrand::Rng::with_seed(id)));
        for node in &mut nodes {
            node.start().expect("it starts");
        }
        while nodes[0].leads().is_none() {
            let mut messages = VecDeque::from(give(&mut nodes[0], Input::Tick).messages);
            while let Some(message) = messages.pop_front() {
                let receiver = &mut nodes[message.to as usize - 1];
                messages.extend(give(receiver, Input::Message(message)).messages);
            }
        }
        nodes
    }

    /// Reproduces the mistake in the library that the demonstration `reused-context` shows: a late
    /// acknowledgement of one read confirms the next read. This happens only if both reads have the same
    /// context.
    #[test]
    fn a_late_acknowledgement_confirms_only_a_read_with_the_same_context() {
        for (reused_context, confirmed) in [(Some(7), vec![1]), (None, vec![])] {
            let mut nodes = cluster();
            let answered = |effects: Effects| -> Vec<u64> {
                effects.answers.into_iter().map(|(id, _)| id).collect()
            };
            let heartbeats =
                give(&mut nodes[0], Input::Operation { id: 0, reused_context }).messages;
            assert_eq!(heartbeats.iter().map(|message| message.to).collect::<Vec<_>>(), [2, 3]);
            let mut acknowledgements = heartbeats.into_iter().flat_map(|message| {
                give(&mut nodes[message.to as usize - 1], Input::Message(message)).messages
            });
            let (first, late) = (acknowledgements.next(), acknowledgements.next());
            drop(acknowledgements);
            let first = Input::Message(first.expect("an acknowledgement"));
            assert_eq!(answered(give(&mut nodes[0], first)), [0]);
            // The leader is cut off now, so its heartbeats for the next read reach no other node.
            give(&mut nodes[0], Input::Operation { id: 1, reused_context });
            let late = Input::Message(late.expect("an acknowledgement"));
            assert_eq!(answered(give(&mut nodes[0], late)), confirmed, "{reused_context:?}");
        }
    }
}
