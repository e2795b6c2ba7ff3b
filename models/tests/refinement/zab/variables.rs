//! The variables of `Zab.tla`, and the operators on them that several actions share.
//!
//! The field `epoch` of a transaction, on which no action depends, and the variables that only record or bound a run
//! are left out.

use std::collections::{BTreeMap, BTreeSet};

/// Index of a server.
pub type Sid = usize;
pub type Epoch = u8;
/// An epoch and a counter. Rust's order of pairs is `ZxidCompare`.
pub type Zxid = (Epoch, u8);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Variables {
    pub servers: Vec<Server>,
    pub leader_oracle: Option<Sid>,
    /// The channels that are not empty, by sender and receiver.
    pub msgs: BTreeMap<(Sid, Sid), Vec<Message>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    pub state: State,
    pub zab_state: ZabState,
    pub accepted_epoch: Epoch,
    pub current_epoch: Epoch,
    pub history: Vec<Txn>,
    pub last_committed: Committed,
    pub connect_info: Option<Sid>,
    pub leader: LeaderVars,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LeaderVars {
    pub learners: BTreeSet<Sid>,
    pub cepoch_recv: Received<Epoch>,
    pub acke_recv: Received<(Epoch, Vec<Txn>)>,
    pub ackld_recv: Received<()>,
    pub send_counter: u8,
}

/// The last message of one type from each server. It counts for a quorum even after its connection has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Received<T> {
    pub from: BTreeMap<Sid, T>,
    pub connected: BTreeSet<Sid>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum State {
    #[default]
    Looking,
    Following,
    Leading,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ZabState {
    #[default]
    Election,
    Discovery,
    Synchronization,
    Broadcast,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Txn {
    pub zxid: Zxid,
    pub value: u8,
    pub ack_sid: BTreeSet<Sid>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Committed {
    pub index: usize,
    pub zxid: Zxid,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    CEpoch(Epoch),
    NewEpoch(Epoch),
    AckEpoch(Epoch, Vec<Txn>),
    NewLeader(Epoch, Vec<Txn>),
    AckLd(Zxid),
    CommitLd(Zxid),
    Propose(Zxid, u8),
    Ack(Zxid),
    Commit(Zxid),
}

impl Variables {
    pub fn init(servers: usize) -> Variables {
        let servers = vec![Server::default(); servers];
        Variables { servers, leader_oracle: None, msgs: BTreeMap::new() }
    }

    /// Returns the size of the smallest quorum.
    pub fn quorum(&self) -> usize {
        self.servers.len() / 2 + 1
    }

    /// Whether the leader `i` and its follower `j` both know of their connection.
    pub fn are_connected(&self, i: Sid, j: Sid) -> bool {
        self.servers[i].leads(j) && self.servers[j].follows(i)
    }

    /// Whether the learners of `i` are a quorum even without one of them.
    pub fn can_spare_a_learner(&self, i: Sid) -> bool {
        self.servers[i].leader.learners.len() > self.quorum()
    }

    pub fn send(&mut self, from: Sid, to: Sid, message: Message) {
        self.msgs.entry((from, to)).or_default().push(message);
    }

    /// Sends a message to the other learners of `i` that are connected in the set `among`.
    pub fn broadcast<T>(
        &mut self,
        i: Sid,
        among: fn(&LeaderVars) -> &Received<T>,
        message: &Message,
    ) {
        let leader = &self.servers[i].leader;
        let receivers = &among(leader).connected & &leader.learners;
        for receiver in receivers.into_iter().filter(|receiver| *receiver != i) {
            self.send(i, receiver, message.clone());
        }
    }

    /// Removes the first message of a channel, and returns it.
    pub fn discard(&mut self, from: Sid, to: Sid) -> Option<Message> {
        let channel = self.msgs.get_mut(&(from, to))?;
        let message = channel.remove(0);
        if channel.is_empty() {
            self.msgs.remove(&(from, to));
        }
        Some(message)
    }

    pub fn switch_to_leader(&mut self, i: Sid) {
        let me = &mut self.servers[i];
        me.state = State::Leading;
        me.zab_state = ZabState::Discovery;
        me.leader = LeaderVars::default();
        me.leader.learners.insert(i);
        me.leader.cepoch_recv.update(i, me.accepted_epoch);
        me.leader.acke_recv.update(i, (me.current_epoch, me.history.clone()));
        me.leader.ackld_recv.update(i, ());
    }

    /// `RemoveLearner(i, j)`, `FollowerShutdown(j)` and `Clean(i, j)`.
    pub fn disconnect(&mut self, i: Sid, j: Sid) {
        let leader = &mut self.servers[i].leader;
        leader.learners.remove(&j);
        leader.cepoch_recv.connected.remove(&j);
        leader.acke_recv.connected.remove(&j);
        leader.ackld_recv.connected.remove(&j);
        self.servers[j].shutdown();
        self.msgs.remove(&(i, j));
        self.msgs.remove(&(j, i));
    }

    pub fn leader_shutdown(&mut self, i: Sid) {
        for learner in std::mem::take(&mut self.servers[i].leader.learners) {
            self.servers[learner].shutdown();
            self.clean_input_buffer(learner);
        }
    }

    pub fn clean_input_buffer(&mut self, i: Sid) {
        self.msgs.retain(|(_, to), _| *to != i);
    }
}

impl Server {
    /// `IsLeader` and `IsMyLearner`.
    pub fn leads(&self, j: Sid) -> bool {
        self.state == State::Leading && self.leader.learners.contains(&j)
    }

    /// `IsFollower` and `IsMyLeader`.
    pub fn follows(&self, j: Sid) -> bool {
        self.state == State::Following && self.connect_info == Some(j)
    }

    pub fn is_broadcasting_leader(&self) -> bool {
        self.state == State::Leading && self.zab_state == ZabState::Broadcast
    }

    pub fn current_counter(&self) -> u8 {
        let (epoch, counter) = last_zxid(&self.history);
        if epoch == self.current_epoch { counter } else { 0 }
    }

    /// Returns the position of a zxid, from 1; `None` unless the history has it exactly once.
    pub fn zxid_to_index(&self, zxid: Zxid) -> Option<usize> {
        let first = self.history.iter().position(|txn| txn.zxid == zxid)?;
        let last = self.history.iter().rposition(|txn| txn.zxid == zxid)?;
        (first == last).then_some(first + 1)
    }

    pub fn shutdown(&mut self) {
        self.state = State::Looking;
        self.zab_state = ZabState::Election;
        self.connect_info = None;
    }
}

impl<T> Received<T> {
    pub fn update(&mut self, sid: Sid, content: T) {
        self.from.insert(sid, content);
        self.connected.insert(sid);
    }

    pub fn has(&self, quorum: usize) -> bool {
        self.from.len() >= quorum
    }
}

impl Txn {
    /// Creates a transaction that nobody has acknowledged.
    pub fn new(zxid: Zxid, value: u8) -> Txn {
        Txn { zxid, value, ack_sid: BTreeSet::new() }
    }
}

pub fn last_zxid(history: &[Txn]) -> Zxid {
    history.last().map_or((0, 0), |txn| txn.zxid)
}

pub fn is_next_zxid(current: Zxid, (epoch, counter): Zxid) -> bool {
    match counter {
        0 => false,
        1 => current.0 < epoch,
        _ => current == (epoch, counter - 1),
    }
}
