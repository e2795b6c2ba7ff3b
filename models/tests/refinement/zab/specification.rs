//! The actions of ZooKeeper's protocol specification: `zookeeper-specifications/protocol-spec/Zab.tla` in commit
//! 53a78e36f of apache/zookeeper. This file knows nothing of the model, and has no deliberate difference.
//!
//! A branch that sets a flag of `violatedInvariants` is an error here, with the name of the flag. So is the action
//! `FilterNonexistentMessage`, which always sets one. Arguments have the order of the specification.

use super::variables::{
    Committed, Epoch, Message, Sid, State, Txn, Variables, ZabState, Zxid, is_next_zxid, last_zxid,
};

/// The actions of `Next`.
pub const ACTIONS: [&str; 16] = [
    "UpdateLeader",
    "FollowLeader",
    "Timeout",
    "Restart",
    "ConnectAndFollowerSendCEPOCH",
    "LeaderProcessCEPOCH",
    "FollowerProcessNEWEPOCH",
    "LeaderProcessACKEPOCH",
    "FollowerProcessNEWLEADER",
    "LeaderProcessACKLD",
    "FollowerProcessCOMMITLD",
    "LeaderProcessRequest",
    "LeaderBroadcastPROPOSE",
    "FollowerProcessPROPOSE",
    "LeaderProcessACK",
    "FollowerProcessCOMMIT",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    UpdateLeader(Sid),
    FollowLeader(Sid),
    Timeout(Sid, Sid),
    Restart(Sid),
    ConnectAndFollowerSendCepoch(Sid, Sid),
    /// Has the value of the request, for which the specification uses a counter.
    LeaderProcessRequest(Sid, u8),
    LeaderBroadcastPropose(Sid),
    /// The one of the nine actions for messages that fits the next message to `i` from `j`.
    Process(Sid, Sid),
}

/// The error names the condition that forbids an action. The variables are then undefined.
pub type Guarded<T = ()> = Result<T, &'static str>;

pub fn require(holds: bool, condition: &'static str) -> Guarded {
    if holds { Ok(()) } else { Err(condition) }
}

impl Variables {
    /// Takes an action, and returns its name.
    pub fn take(&mut self, action: Action) -> Guarded<&'static str> {
        let (name, result) = match action {
            Action::UpdateLeader(i) => ("UpdateLeader", self.update_leader(i)),
            Action::FollowLeader(i) => ("FollowLeader", self.follow_leader(i)),
            Action::Timeout(i, j) => ("Timeout", self.timeout(i, j)),
            Action::Restart(i) => ("Restart", self.restart(i)),
            Action::ConnectAndFollowerSendCepoch(i, j) => {
                ("ConnectAndFollowerSendCEPOCH", self.connect(i, j))
            }
            Action::LeaderProcessRequest(i, value) => {
                ("LeaderProcessRequest", self.process_request(i, value))
            }
            Action::LeaderBroadcastPropose(i) => {
                ("LeaderBroadcastPROPOSE", self.broadcast_propose(i))
            }
            Action::Process(i, j) => return self.process(i, j),
        };
        result.map(|()| name)
    }

    fn process(&mut self, i: Sid, j: Sid) -> Guarded<&'static str> {
        let leads = self.servers[i].leads(j);
        let follows = self.servers[i].follows(j);
        let (name, result) = match self.discard(j, i).ok_or("a message is pending")? {
            Message::CEpoch(epoch) if leads => {
                ("LeaderProcessCEPOCH", self.process_cepoch(i, j, epoch))
            }
            Message::NewEpoch(epoch) if follows => {
                ("FollowerProcessNEWEPOCH", self.process_newepoch(i, j, epoch))
            }
            Message::AckEpoch(epoch, history) if leads => {
                ("LeaderProcessACKEPOCH", self.process_ackepoch(i, j, epoch, history))
            }
            Message::NewLeader(epoch, history) if follows => {
                ("FollowerProcessNEWLEADER", self.process_newleader(i, j, epoch, history))
            }
            Message::AckLd(zxid) if leads => ("LeaderProcessACKLD", self.process_ackld(i, j, zxid)),
            Message::CommitLd(zxid) if follows => {
                ("FollowerProcessCOMMITLD", self.process_commitld(i, zxid))
            }
            Message::Propose(zxid, value) if follows => {
                ("FollowerProcessPROPOSE", self.process_propose(i, j, zxid, value))
            }
            Message::Ack(zxid) if leads => ("LeaderProcessACK", self.process_ack(i, j, zxid)),
            Message::Commit(zxid) if follows => {
                ("FollowerProcessCOMMIT", self.process_commit(i, zxid))
            }
            _ => return Err("messageIllegal"),
        };
        result.map(|()| name)
    }

    // Election and faults ------------------------------------------------------------------------

    fn update_leader(&mut self, i: Sid) -> Guarded {
        require(self.servers[i].state == State::Looking, "IsLooking")?;
        require(self.leader_oracle != Some(i), "the oracle changes")?;
        self.leader_oracle = Some(i);
        self.switch_to_leader(i);
        Ok(())
    }

    fn follow_leader(&mut self, i: Sid) -> Guarded {
        require(self.servers[i].state == State::Looking, "IsLooking")?;
        if self.leader_oracle.ok_or("the oracle names a server")? == i {
            self.switch_to_leader(i);
        } else {
            self.servers[i].state = State::Following;
            self.servers[i].zab_state = ZabState::Discovery;
        }
        Ok(())
    }

    fn timeout(&mut self, i: Sid, j: Sid) -> Guarded {
        require(self.are_connected(i, j), "IsMyLearner and IsMyLeader")?;
        if self.can_spare_a_learner(i) {
            self.disconnect(i, j);
        } else {
            self.leader_shutdown(i);
        }
        Ok(())
    }

    fn restart(&mut self, i: Sid) -> Guarded {
        match (self.servers[i].state, self.servers[i].connect_info) {
            (State::Looking, _) => {}
            (State::Following, Some(leader)) => self.timeout(leader, i)?,
            (State::Following, None) => {
                self.servers[i].shutdown();
                self.clean_input_buffer(i);
            }
            (State::Leading, _) => self.leader_shutdown(i),
        }
        self.servers[i].last_committed = Committed::default();
        Ok(())
    }

    // Discovery ----------------------------------------------------------------------------------

    fn connect(&mut self, i: Sid, j: Sid) -> Guarded {
        require(self.servers[i].state == State::Leading, "IsLeader")?;
        require(!self.servers[i].leads(j), "not IsMyLearner")?;
        require(self.servers[j].state == State::Following, "IsFollower")?;
        require(self.servers[j].connect_info.is_none(), "HasNoLeader")?;
        require(self.leader_oracle == Some(i), "the oracle names the leader")?;
        self.servers[i].leader.learners.insert(j);
        self.servers[j].connect_info = Some(i);
        self.send(j, i, Message::CEpoch(self.servers[j].accepted_epoch));
        Ok(())
    }

    fn process_cepoch(&mut self, i: Sid, j: Sid, epoch: Epoch) -> Guarded {
        let had_quorum = self.servers[i].leader.cepoch_recv.has(self.quorum());
        self.servers[i].leader.cepoch_recv.update(j, epoch);
        if had_quorum {
            self.send(i, j, Message::NewEpoch(self.servers[i].accepted_epoch));
            return Ok(());
        }
        self.determine_new_epoch(i)
    }

    /// Chooses and broadcasts the new epoch, if `cepochRecv` has become a quorum.
    pub fn determine_new_epoch(&mut self, i: Sid) -> Guarded {
        let quorum = self.quorum();
        let me = &mut self.servers[i];
        require(me.zab_state == ZabState::Discovery, "stateInconsistent")?;
        if me.leader.cepoch_recv.has(quorum) {
            let epoch = me.leader.cepoch_recv.from.values().max().expect("a quorum") + 1;
            me.accepted_epoch = epoch;
            self.broadcast(i, |leader| &leader.cepoch_recv, &Message::NewEpoch(epoch));
        }
        Ok(())
    }

    fn process_newepoch(&mut self, i: Sid, j: Sid, epoch: Epoch) -> Guarded {
        let me = &mut self.servers[i];
        if epoch < me.accepted_epoch {
            self.disconnect(j, i);
            return Ok(());
        }
        require(me.zab_state == ZabState::Discovery, "stateInconsistent")?;
        me.accepted_epoch = epoch;
        me.zab_state = ZabState::Synchronization;
        let reply = Message::AckEpoch(me.current_epoch, me.history.clone());
        self.send(i, j, reply);
        Ok(())
    }

    fn process_ackepoch(&mut self, i: Sid, j: Sid, epoch: Epoch, history: Vec<Txn>) -> Guarded {
        let quorum = self.quorum();
        let me = &mut self.servers[i];
        let had_quorum = me.leader.acke_recv.has(quorum);
        me.leader.acke_recv.update(j, (epoch, history));
        if had_quorum {
            let reply = Message::NewLeader(me.accepted_epoch, me.history.clone());
            self.send(i, j, reply);
            return Ok(());
        }
        require(me.zab_state == ZabState::Discovery, "stateInconsistent")?;
        if me.leader.acke_recv.has(quorum) {
            let answers = me.leader.acke_recv.from.values();
            let most_recent = answers.max_by_key(|(epoch, history)| (*epoch, last_zxid(history)));
            let (_, initial) = most_recent.expect("a quorum");
            me.history = initial.iter().map(|txn| Txn { ack_sid: [i].into(), ..*txn }).collect();
            me.current_epoch = me.accepted_epoch;
            me.zab_state = ZabState::Synchronization;
            let message = Message::NewLeader(me.accepted_epoch, me.history.clone());
            self.broadcast(i, |leader| &leader.acke_recv, &message);
        }
        Ok(())
    }

    // Synchronisation ----------------------------------------------------------------------------

    fn process_newleader(&mut self, i: Sid, j: Sid, epoch: Epoch, history: Vec<Txn>) -> Guarded {
        let me = &mut self.servers[i];
        if epoch != me.accepted_epoch {
            self.disconnect(j, i);
            return Ok(());
        }
        require(me.zab_state == ZabState::Synchronization, "stateInconsistent")?;
        me.current_epoch = me.accepted_epoch;
        me.history = history;
        let reply = Message::AckLd(last_zxid(&me.history));
        self.send(i, j, reply);
        Ok(())
    }

    fn process_ackld(&mut self, i: Sid, j: Sid, zxid: Zxid) -> Guarded {
        let quorum = self.quorum();
        let me = &mut self.servers[i];
        let had_quorum = me.leader.ackld_recv.has(quorum);
        let expected = if had_quorum { ZabState::Broadcast } else { ZabState::Synchronization };
        require(me.zab_state == expected, "stateInconsistent")?;
        me.leader.ackld_recv.update(j, ());
        for txn in me.history.iter_mut().take_while(|txn| txn.zxid <= zxid) {
            txn.ack_sid.insert(j);
        }
        if had_quorum {
            let reply = Message::CommitLd(me.last_committed.zxid);
            self.send(i, j, reply);
        } else if me.leader.ackld_recv.has(quorum) {
            let zxid = last_zxid(&me.history);
            me.last_committed = Committed { index: me.history.len(), zxid };
            me.zab_state = ZabState::Broadcast;
            self.broadcast(i, |leader| &leader.ackld_recv, &Message::CommitLd(zxid));
        }
        Ok(())
    }

    fn process_commitld(&mut self, i: Sid, zxid: Zxid) -> Guarded {
        let me = &mut self.servers[i];
        let index = match zxid {
            (0, 0) => 0,
            _ => me.zxid_to_index(zxid).ok_or("proposalInconsistent")?,
        };
        me.last_committed = Committed { index, zxid };
        me.zab_state = ZabState::Broadcast;
        Ok(())
    }

    // Broadcast ----------------------------------------------------------------------------------

    fn process_request(&mut self, i: Sid, value: u8) -> Guarded {
        let me = &mut self.servers[i];
        require(me.is_broadcasting_leader(), "IsLeader, in BROADCAST")?;
        let zxid = (me.current_epoch, me.current_counter() + 1);
        me.history.push(Txn { zxid, value, ack_sid: [i].into() });
        Ok(())
    }

    fn broadcast_propose(&mut self, i: Sid) -> Guarded {
        let me = &mut self.servers[i];
        require(me.is_broadcasting_leader(), "IsLeader, in BROADCAST")?;
        require(me.leader.send_counter < me.current_counter(), "a transaction is unsent")?;
        me.leader.send_counter += 1;
        let zxid = (me.current_epoch, me.leader.send_counter);
        let index = me.zxid_to_index(zxid).ok_or("the history has the next zxid")?;
        let message = Message::Propose(zxid, me.history[index - 1].value);
        self.broadcast(i, |leader| &leader.acke_recv, &message);
        Ok(())
    }

    fn process_propose(&mut self, i: Sid, j: Sid, zxid: Zxid, value: u8) -> Guarded {
        let me = &mut self.servers[i];
        if !is_next_zxid(last_zxid(&me.history), zxid) {
            return require(me.zxid_to_index(zxid).is_some(), "proposalInconsistent");
        }
        me.history.push(Txn::new(zxid, value));
        self.send(i, j, Message::Ack(zxid));
        Ok(())
    }

    fn process_ack(&mut self, i: Sid, j: Sid, zxid: Zxid) -> Guarded {
        let me = &mut self.servers[i];
        let index = me.zxid_to_index(zxid).ok_or("ackInconsistent")?;
        let ack_index = (1..=me.history.len()).rfind(|at| me.history[at - 1].ack_sid.contains(&j));
        require(ack_index.is_none_or(|last| last + 1 == index), "ackInconsistent")?;
        me.history[index - 1].ack_sid.insert(j);
        let is_outstanding = me.last_committed.index < me.history.len();
        if is_outstanding && zxid > me.last_committed.zxid {
            self.leader_try_to_commit(i, index)?;
        }
        Ok(())
    }

    pub fn leader_try_to_commit(&mut self, i: Sid, index: usize) -> Guarded {
        let quorum = self.quorum();
        let me = &mut self.servers[i];
        let txn = &me.history[index - 1];
        let next = me.last_committed.index + 1;
        if index <= next && txn.ack_sid.len() >= quorum {
            require(index == next, "commitInconsistent")?;
            let zxid = txn.zxid;
            me.last_committed = Committed { index, zxid };
            self.broadcast(i, |leader| &leader.ackld_recv, &Message::Commit(zxid));
        }
        Ok(())
    }

    fn process_commit(&mut self, i: Sid, zxid: Zxid) -> Guarded {
        let me = &mut self.servers[i];
        if let Some(pending) = me.history.get(me.last_committed.index) {
            require(pending.zxid == zxid, "commitInconsistent")?;
            me.last_committed = Committed { index: me.last_committed.index + 1, zxid };
        }
        Ok(())
    }
}
