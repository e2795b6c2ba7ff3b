//! The actions that the model has beyond `Zab.tla`, each with its reason. `docs/protocols/zab.md` lists them.

use std::collections::BTreeMap;

use super::specification::{Action, Guarded, require};
use super::variables::{
    Epoch, Message, Received, Sid, State, Txn, Variables, ZabState, is_next_zxid, last_zxid,
};

pub const DIFFERENCES: [&str; 10] = [
    "OracleReturns",
    "LeaderLingers",
    "LeaderResigns",
    "CountStaleCEPOCH",
    "ForgetLearner",
    "GiveUpWhenBehind",
    "CommitAfterACKLD",
    "WriteHistory",
    "BufferPROPOSE",
    "WriteEpoch",
];

#[derive(Clone, Copy, Debug)]
pub enum Difference {
    /// The oracle names a server that already leads. Real elections can tell servers of different leaders.
    OracleReturns(Sid),
    /// `Timeout`, but the leader stays although it has no quorum. It has not yet read the end of the connection, or
    /// it still waits for its first quorum.
    LeaderLingers(Sid, Sid),
    /// A leader without a quorum shuts down: the part of `Timeout` that `LeaderLingers` has put off.
    LeaderResigns(Sid),
    /// A leader counts a CEPOCH that arrived during its election, and does not know yet that the sender has left.
    CountStaleCepoch(Sid, Sid, Epoch),
    /// A leader no longer counts a server that has left for the quorums that are still open. The model has one record
    /// for each connection, and drops it at the end.
    ForgetLearner(Sid, Sid),
    /// A prospective leader shuts down because a follower is more recent, as in `LeaderProcessACKEPOCH` of the system
    /// specification, `ZkV3_7_0.tla`.
    GiveUpWhenBehind(Sid, Sid),
    /// A leader commits a transaction whose quorum a late ACKLD has completed. The specification counts that ACKLD,
    /// but commits only at another ACK, which may never come.
    CommitAfterAckld(Sid),
    /// The first half of `FollowerProcessNEWLEADER`. ZooKeeper keeps history and currentEpoch in separate files.
    WriteHistory(Sid, Sid),
    /// Between the halves, a follower keeps a proposal in memory, and does not acknowledge it.
    BufferPropose(Sid, Sid),
    /// The second half, which also writes those proposals. The connection may have ended by now.
    WriteEpoch(Sid),
}

/// The variables of the specification, and the one that the differences add.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Extended {
    pub vars: Variables,
    /// The history in the memory of each server that is between `WriteHistory` and `WriteEpoch`.
    pub unwritten: BTreeMap<Sid, Vec<Txn>>,
}

impl Extended {
    pub fn init(servers: usize) -> Extended {
        Extended { vars: Variables::init(servers), unwritten: BTreeMap::new() }
    }

    /// Takes an action of the specification, and returns its name.
    pub fn take(&mut self, action: Action) -> Guarded<&'static str> {
        match action {
            Action::Restart(i) => {
                self.unwritten.remove(&i);
            }
            Action::UpdateLeader(i) | Action::FollowLeader(i) | Action::Process(i, _) => {
                require(!self.unwritten.contains_key(&i), "no write is pending")?;
            }
            _ => {}
        }
        self.vars.take(action)
    }

    /// Takes an extra action, and returns its name.
    pub fn differ(&mut self, difference: Difference) -> Guarded<&'static str> {
        let (name, result) = match difference {
            Difference::OracleReturns(i) => ("OracleReturns", self.oracle_returns(i)),
            Difference::LeaderLingers(i, j) => ("LeaderLingers", self.leader_lingers(i, j)),
            Difference::LeaderResigns(i) => ("LeaderResigns", self.leader_resigns(i)),
            Difference::CountStaleCepoch(i, j, epoch) => {
                ("CountStaleCEPOCH", self.count_stale_cepoch(i, j, epoch))
            }
            Difference::ForgetLearner(i, j) => ("ForgetLearner", self.forget_learner(i, j)),
            Difference::GiveUpWhenBehind(i, j) => {
                ("GiveUpWhenBehind", self.give_up_when_behind(i, j))
            }
            Difference::CommitAfterAckld(i) => ("CommitAfterACKLD", self.commit_after_ackld(i)),
            Difference::WriteHistory(i, j) => ("WriteHistory", self.write_history(i, j)),
            Difference::BufferPropose(i, j) => ("BufferPROPOSE", self.buffer_propose(i, j)),
            Difference::WriteEpoch(i) => ("WriteEpoch", self.write_epoch(i)),
        };
        result.map(|()| name)
    }

    fn oracle_returns(&mut self, i: Sid) -> Guarded {
        require(self.vars.servers[i].state == State::Leading, "IsLeader")?;
        self.vars.leader_oracle = Some(i);
        Ok(())
    }

    fn leader_lingers(&mut self, i: Sid, j: Sid) -> Guarded {
        require(self.vars.are_connected(i, j), "IsMyLearner and IsMyLeader")?;
        self.vars.disconnect(i, j);
        Ok(())
    }

    fn leader_resigns(&mut self, i: Sid) -> Guarded {
        let me = &self.vars.servers[i];
        require(me.state == State::Leading, "IsLeader")?;
        require(me.leader.learners.len() < self.vars.quorum(), "the learners are no quorum")?;
        self.vars.leader_shutdown(i);
        Ok(())
    }

    fn count_stale_cepoch(&mut self, i: Sid, j: Sid, epoch: Epoch) -> Guarded {
        require(epoch <= self.vars.servers[j].accepted_epoch, "the sender has reached the epoch")?;
        let quorum = self.vars.quorum();
        let me = &mut self.vars.servers[i];
        require(me.state == State::Leading && !me.leads(j), "IsLeader, and not IsMyLearner")?;
        if me.leader.cepoch_recv.has(quorum) {
            return Ok(());
        }
        me.leader.cepoch_recv.from.insert(j, epoch);
        self.vars.determine_new_epoch(i)
    }

    fn forget_learner(&mut self, i: Sid, j: Sid) -> Guarded {
        let quorum = self.vars.quorum();
        let me = &mut self.vars.servers[i];
        require(me.state == State::Leading && !me.leads(j), "IsLeader, and not IsMyLearner")?;
        forget_unless_quorum(&mut me.leader.cepoch_recv, j, quorum);
        forget_unless_quorum(&mut me.leader.acke_recv, j, quorum);
        forget_unless_quorum(&mut me.leader.ackld_recv, j, quorum);
        for txn in me.history.iter_mut().skip(me.last_committed.index) {
            txn.ack_sid.remove(&j);
        }
        Ok(())
    }

    fn give_up_when_behind(&mut self, i: Sid, j: Sid) -> Guarded {
        let Some(Message::AckEpoch(epoch, history)) = self.vars.discard(j, i) else {
            return Err("PendingACKEPOCH");
        };
        let me = &self.vars.servers[i];
        require(me.leads(j) && me.zab_state == ZabState::Discovery, "IsMyLearner, in DISCOVERY")?;
        let is_behind = (me.current_epoch, last_zxid(&me.history)) < (epoch, last_zxid(&history));
        require(is_behind, "the follower is more recent")?;
        self.vars.leader_shutdown(i);
        Ok(())
    }

    fn commit_after_ackld(&mut self, i: Sid) -> Guarded {
        let me = &self.vars.servers[i];
        require(me.is_broadcasting_leader(), "IsLeader, in BROADCAST")?;
        let next = me.last_committed.index + 1;
        require(next <= me.history.len(), "a transaction is outstanding")?;
        self.vars.leader_try_to_commit(i, next)
    }

    fn write_history(&mut self, i: Sid, j: Sid) -> Guarded {
        let Some(Message::NewLeader(epoch, history)) = self.vars.discard(j, i) else {
            return Err("PendingNEWLEADER");
        };
        let me = &mut self.vars.servers[i];
        require(me.follows(j) && me.accepted_epoch == epoch, "IsMyLeader, in the promised epoch")?;
        require(me.zab_state == ZabState::Synchronization, "stateInconsistent")?;
        me.history.clone_from(&history);
        self.unwritten.insert(i, history);
        Ok(())
    }

    fn buffer_propose(&mut self, i: Sid, j: Sid) -> Guarded {
        let Some(Message::Propose(zxid, value)) = self.vars.discard(j, i) else {
            return Err("PendingPROPOSE");
        };
        require(self.vars.servers[i].follows(j), "IsMyLeader")?;
        let history = self.unwritten.get_mut(&i).ok_or("a write is pending")?;
        require(is_next_zxid(last_zxid(history), zxid), "proposalInconsistent")?;
        history.push(Txn::new(zxid, value));
        Ok(())
    }

    fn write_epoch(&mut self, i: Sid) -> Guarded {
        let me = &mut self.vars.servers[i];
        me.history = self.unwritten.remove(&i).ok_or("a write is pending")?;
        me.current_epoch = me.accepted_epoch;
        if let Some(leader) = me.connect_info {
            let reply = Message::AckLd(last_zxid(&me.history));
            self.vars.send(i, leader, reply);
        }
        Ok(())
    }
}

fn forget_unless_quorum<T>(received: &mut Received<T>, sid: Sid, quorum: usize) {
    if !received.has(quorum) {
        received.from.remove(&sid);
    }
}
