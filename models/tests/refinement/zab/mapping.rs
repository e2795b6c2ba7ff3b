//! Maps each event of the model to steps of the specification. The mapping only chooses the steps: their guards and
//! effects are those of `specification.rs` and `differences.rs`, and `view.rs` compares the results.

use std::collections::BTreeSet;

use checker::system::{Event, Protocol};
use models::protocols::zab::Ensemble;
use models::protocols::zab::single_step::{Message, Persistent, Timer};

use super::differences::{Difference, Extended};
use super::specification::Action;
use super::variables::{Sid, State, ZabState};
use super::view::{ModelState, early_followers, is_closed, is_writing, repeated_promises, sid};

pub type ModelEvent = Event<<Ensemble as Protocol>::Actor>;

/// The error names a step that is not enabled, and its guard.
type Mapped = Result<(), String>;

/// A transition of the model, and the specification that follows it.
pub struct Mapping<'a> {
    pub before: &'a ModelState,
    pub after: &'a ModelState,
    pub spec: &'a mut Extended,
    /// Names of the actions and differences that have had an effect.
    pub taken: &'a mut BTreeSet<&'static str>,
}

impl Mapping<'_> {
    pub fn follow(&mut self, event: &ModelEvent) -> Mapped {
        let i = usize::from(event.actor());
        if self.leads_afterwards(i) && !self.leads(i) {
            self.begin_to_lead(i)?;
        }
        match event {
            Event::Deliver(sent) => self.receive(i, sent.from.into(), &sent.message),
            Event::Timeout { timer: Timer::Silence(peer), .. } => self.close(i, sid(*peer)),
            Event::Timeout { timer: Timer::Write, .. } => self.differ(Difference::WriteEpoch(i)),
            Event::Timeout { timer: Timer::Follow(_) | Timer::Decide, .. } | Event::Restart(_) => {
                Ok(())
            }
            Event::Client { number, .. } => {
                self.take(Action::LeaderProcessRequest(i, *number))?;
                self.take(Action::LeaderBroadcastPropose(i))
            }
            Event::Crash(_) => self.crash(i),
            _ => Err("the event has no mapping".to_owned()),
        }
    }

    fn receive(&mut self, i: Sid, j: Sid, message: &Message) -> Mapped {
        match message {
            Message::Close => self.notice_end(i, j),
            Message::CEpoch { .. } if self.leads(i) => self.join(i, j),
            Message::CEpoch { .. } | Message::Notification { .. } => Ok(()),
            Message::AckEpoch { promises, .. } if self.discovers(i) => match promises {
                true => self.count_promise(i, j),
                false => Ok(()),
            },
            Message::NewLeader { .. } if self.writes_afterwards(i) => {
                self.differ(Difference::WriteHistory(i, j))
            }
            Message::Propose { .. } if self.writes_afterwards(i) => {
                self.differ(Difference::BufferPropose(i, j))
            }
            Message::AckLeader { .. } => {
                self.take(Action::Process(i, j))?;
                let me = &self.spec.vars.servers[i];
                let delivered = self.after.state_of(i.into()).map_or(0, |me| me.delivered.into());
                (me.last_committed.index..delivered)
                    .try_for_each(|_| self.differ(Difference::CommitAfterAckld(i)))
            }
            _ => self.take(Action::Process(i, j)),
        }
    }

    fn begin_to_lead(&mut self, i: Sid) -> Mapped {
        let is_named = self.spec.vars.leader_oracle == Some(i);
        self.take(if is_named { Action::FollowLeader(i) } else { Action::UpdateLeader(i) })?;
        for &(name, epoch) in early_followers(self.before, i) {
            let j = sid(name);
            if is_closed(self.before, i, j) {
                self.differ(Difference::CountStaleCepoch(i, j, epoch))?;
            } else {
                self.join(i, j)?;
            }
        }
        Ok(())
    }

    fn join(&mut self, leader: Sid, follower: Sid) -> Mapped {
        if self.spec.vars.leader_oracle != Some(leader) {
            self.differ(Difference::OracleReturns(leader))?;
        }
        self.take(Action::FollowLeader(follower))?;
        self.take(Action::ConnectAndFollowerSendCepoch(leader, follower))?;
        self.take(Action::Process(leader, follower))
    }

    fn count_promise(&mut self, i: Sid, j: Sid) -> Mapped {
        if !self.leads_afterwards(i) {
            return self.differ(Difference::GiveUpWhenBehind(i, j));
        }
        self.take(Action::Process(i, j))?;
        if !self.discovers(i) {
            for (waiting, _) in repeated_promises(self.before, i) {
                self.take(Action::Process(i, waiting))?;
            }
        }
        Ok(())
    }

    fn close(&mut self, i: Sid, j: Sid) -> Mapped {
        let (leader, follower) = if self.leads(i) { (i, j) } else { (j, i) };
        if self.spec.vars.are_connected(leader, follower) {
            if self.lingers(leader) {
                self.differ(Difference::LeaderLingers(leader, follower))?;
            } else {
                self.take(Action::Timeout(leader, follower))?;
            }
        }
        self.notice_end(i, j)
    }

    fn crash(&mut self, i: Sid) -> Mapped {
        if let Some(leader) = self.spec.vars.servers[i].connect_info
            && self.lingers(leader)
        {
            self.differ(Difference::LeaderLingers(leader, i))?;
        }
        self.take(Action::Restart(i))
    }

    /// Lets `i` react to the end of its connection to `j`, which is already over in the specification.
    fn notice_end(&mut self, i: Sid, j: Sid) -> Mapped {
        if self.leads(i) && self.leads_afterwards(i) {
            self.differ(Difference::ForgetLearner(i, j))
        } else if self.leads(i) {
            self.differ(Difference::LeaderResigns(i))
        } else if self.spec.unwritten.contains_key(&i) && !self.writes_afterwards(i) {
            self.differ(Difference::WriteEpoch(i))
        } else {
            Ok(())
        }
    }

    /// Whether a leader stays in the model, although the loss of a learner would end it in the specification.
    fn lingers(&self, leader: Sid) -> bool {
        self.leads_afterwards(leader) && !self.spec.vars.can_spare_a_learner(leader)
    }

    fn leads(&self, i: Sid) -> bool {
        self.spec.vars.servers[i].state == State::Leading
    }

    fn discovers(&self, i: Sid) -> bool {
        self.spec.vars.servers[i].zab_state == ZabState::Discovery
    }

    fn leads_afterwards(&self, i: Sid) -> bool {
        self.after.state_of(i.into()).is_some_and(|me| me.is_leading())
    }

    fn writes_afterwards(&self, i: Sid) -> bool {
        self.after.state_of(i.into()).is_some_and(is_writing)
    }

    fn take(&mut self, action: Action) -> Mapped {
        let name = self.spec.take(action).map_err(|guard| format!("{action:?}: {guard}"))?;
        self.taken.insert(name);
        Ok(())
    }

    fn differ(&mut self, difference: Difference) -> Mapped {
        let unchanged = self.spec.clone();
        let name =
            self.spec.differ(difference).map_err(|guard| format!("{difference:?}: {guard}"))?;
        if *self.spec != unchanged {
            self.taken.insert(name);
        }
        Ok(())
    }
}

/// Leads the specification from `Init` to the disks with which a scope begins, so that these are known to be
/// reachable. Unless all are empty, the first server has led an epoch, proposed a transaction and restarted.
pub fn beginning(disks: &[Persistent]) -> Extended {
    const LEADER: Sid = 0;
    let mut spec = Extended::init(disks.len());
    let Some(transaction) = disks[LEADER].history.first() else { return spec };
    let followers = 1..disks.len();
    let mut actions = vec![Action::UpdateLeader(LEADER)];
    for j in followers.clone() {
        actions.extend([Action::FollowLeader(j), Action::ConnectAndFollowerSendCepoch(LEADER, j)]);
    }
    for _exchange in ["NEWEPOCH", "NEWLEADER", "COMMITLD"] {
        actions.extend(followers.clone().map(|j| Action::Process(LEADER, j)));
        actions.extend(followers.clone().map(|j| Action::Process(j, LEADER)));
    }
    actions.push(Action::LeaderProcessRequest(LEADER, transaction.command));
    actions.push(Action::LeaderBroadcastPropose(LEADER));
    let reached = followers.filter(|j| !disks[*j].history.is_empty());
    actions.extend(reached.map(|j| Action::Process(j, LEADER)));
    actions.push(Action::Restart(LEADER));
    for action in actions {
        spec.take(action).expect("the action is enabled");
    }
    spec
}
