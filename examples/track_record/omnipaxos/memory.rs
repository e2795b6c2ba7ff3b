//! A stand-in for the library's memory in a dump. The real memory is private and has no `Debug`,
//! so this module derives it from the messages that a server sends and handles.

use crate::Operation;
use omnipaxos::messages::sequence_paxos::{AcceptDecide, Decide, PaxosMsg, Promise};
use omnipaxos::{ballot_leader_election::Ballot, util::SequenceNumber};
use std::collections::BTreeMap;

#[derive(Debug, Default)]
pub struct Memory {
    promise: Ballot,
    /// In a leader: the highest accepted round and index in its first quorum of promises.
    best: Option<(Ballot, u64)>,
    /// A leader has a session with each follower, and a follower has one with its leader.
    sessions: BTreeMap<u64, Session>,
}

#[derive(Debug, Default)]
struct Session {
    phase: Phase,
    seq_num: SequenceNumber,
    accepted_idx: u64,
    /// A promise that the leader has not answered yet.
    unanswered: Option<Promise<Operation>>,
}

#[derive(Debug, Default, PartialEq)]
enum Phase {
    #[default]
    Recover,
    Prepare,
    Accept,
}

impl Memory {
    /// Forgets everything if the promise is new, as the library does.
    pub fn set_promise(&mut self, promise: Ballot) {
        if self.promise != promise {
            *self = Self { promise, ..Self::default() };
        }
    }

    /// Notes a message that the server has sent. It shows the phase of a follower.
    pub fn sent(&mut self, to: u64, message: &PaxosMsg<Operation>) {
        if let PaxosMsg::Prepare(own) = message {
            self.best.get_or_insert((own.n_accepted, own.accepted_idx));
        }
        if self.best.is_none() && to != self.promise.pid {
            return;
        }
        let session = self.sessions.entry(to).or_default();
        match message {
            PaxosMsg::PrepareReq if self.best.is_none() => *session = Session::default(),
            PaxosMsg::Promise(_) => session.phase = Phase::Prepare,
            PaxosMsg::Accepted(_) => session.phase = Phase::Accept,
            PaxosMsg::AcceptSync(sync) => {
                (session.seq_num, session.unanswered) = (sync.seq_num, None)
            }
            PaxosMsg::AcceptDecide(AcceptDecide { seq_num, .. })
            | PaxosMsg::Decide(Decide { seq_num, .. }) => session.seq_num = *seq_num,
            _ => {}
        }
    }

    /// Notes a message that the server is about to handle, unless the library will ignore it.
    pub fn handled(&mut self, from: u64, message: PaxosMsg<Operation>) {
        let preparing = self.sessions.values().all(|session| session.seq_num.session == 0);
        let Some(session) = self.sessions.get_mut(&from) else { return };
        match message {
            PaxosMsg::PrepareReq if self.best.is_some() => session.phase = Phase::Recover,
            PaxosMsg::Promise(promise) if promise.n == self.promise => {
                if preparing {
                    self.best = self.best.max(Some((promise.n_accepted, promise.accepted_idx)));
                }
                (session.phase, session.unanswered) = (Phase::Accept, Some(promise));
            }
            PaxosMsg::Accepted(accepted) if accepted.n == self.promise => {
                session.accepted_idx = accepted.accepted_idx
            }
            PaxosMsg::AcceptSync(sync)
                if sync.n == self.promise && session.phase == Phase::Prepare =>
            {
                session.seq_num = sync.seq_num
            }
            PaxosMsg::AcceptDecide(AcceptDecide { n, seq_num, .. })
            | PaxosMsg::Decide(Decide { n, seq_num, .. })
                if n == self.promise && session.phase == Phase::Accept =>
            {
                session.seq_num = session.seq_num.max(seq_num)
            }
            _ => {}
        }
    }
}
