//! The kernel: decides whether a step of a server is possible, and where it leads. The kernel knows no logs.
//!
//! The steps run the handlers of the model, with three liberties that real servers take: a leader may skip epochs, a
//! server may give up at any time, and a transaction may reach the disk later than the memory. A server acknowledges
//! only what its disk has. `tests.rs` explores all steps together.

use base::sort::SharedSort;
use models::protocols::zab::single_step::{
    self as model, Input, Learner, Message, Phase, SeededBug, Timer,
};

use super::handlers::{Handlers, Numbering};
use super::line::{Epoch, Zxid};
use super::state::{Network, Role, State, Tree, last_zxid};
use crate::cluster::log_tree::{Branch, Index, Log};
use crate::cluster::servers::{Server, Servers};

/// A step of one server.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Step {
    /// The server proposes this epoch to the others.
    Lead(Epoch),
    /// The server answers the NEWEPOCH of a leader.
    Promise(Server, Epoch),
    /// A prospective leader receives all promises.
    CountPromises,
    /// A follower receives its leader's history up to this index, and makes the first of its two writes, or both.
    Synchronize {
        last: Index,
        is_complete: bool,
    },
    /// A prospective leader receives the acknowledgements of its history from these servers.
    Establish(Servers),
    /// A leader proposes transactions up to this counter.
    Propose(u64),
    /// A follower receives proposals up to this index.
    Accept(Index),
    /// The disk gets the history up to this index, which a follower then acknowledges.
    Write(Index),
    /// A leader receives all acknowledgements of this index, and commits it.
    Commit(Index),
    /// A follower receives commits up to this index.
    Deliver(Index),
    /// The server gives up its role, and loses the transactions that are not on its disk.
    Look,
    Restart,
    /// The server is believed to have this currentEpoch and this last transaction.
    Believe(Epoch, Zxid),
}

/// The reason why a step is impossible.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Fault {
    WrongRole,
    NotSaid,
    /// The server has promised this epoch or a later one before.
    Promised,
    /// Only these servers have promised or acknowledged.
    NoQuorum(Servers),
    /// A server that has promised the epoch is ahead of the leader.
    Behind,
    NotBelieved,
}

/// The rules, with the histories that steps have made so far.
pub(super) struct Kernel {
    pub tree: Tree,
    /// All epochs up to this one are believed, because the logs do not show how they began.
    pub believed: Option<Epoch>,
    handlers: Handlers,
}

/// A server that takes a step.
#[derive(Clone, Copy)]
pub(super) struct Call<'a> {
    pub me: Server,
    pub state: &'a State,
    pub network: &'a Network,
    pub bug: Option<SeededBug>,
}

impl Kernel {
    pub(super) fn new(servers: u8, believed: Option<Epoch>) -> Kernel {
        Kernel { tree: Tree::new(0), believed, handlers: Handlers::new(servers) }
    }

    /// Takes a step. [`Network::record`] then tells what the server has said.
    pub(super) fn play(&mut self, call: Call<'_>, step: Step) -> Result<State, Fault> {
        let state = call.state;
        match (step, state.role) {
            (Step::Restart, _) => Ok(self.restart(call)),
            _ if state.is_down => Err(Fault::WrongRole),
            (Step::Look, _) => Ok(looking(state)),
            (Step::Lead(epoch), Role::Looking) if epoch > 0 => self.lead(call, epoch),
            (Step::Promise(leader, epoch), Role::Looking) => self.promise(call, leader, epoch),
            (Step::CountPromises, Role::Discovering) => self.count(call, None),
            (Step::Establish(supporters), Role::Synchronizing) => {
                self.count(call, Some(supporters))
            }
            (Step::Synchronize { last, is_complete }, Role::Promised(leader)) => {
                self.synchronize(call, leader, last, is_complete)
            }
            (Step::Propose(counter), Role::Established) => self.propose(call, counter),
            (Step::Accept(last), Role::Following(leader, _)) => self.accept(call, leader, last),
            (Step::Write(index), role)
                if index > state.written.last && index <= state.history.last =>
            {
                let role = if let Role::Following(leader, stored) = role {
                    Role::Following(leader, stored.max(index))
                } else {
                    role
                };
                Ok(State { written: self.tree.prefix(state.history, index), role, ..*state })
            }
            (Step::Commit(index), Role::Established) if index <= state.history.last => {
                self.commit(call, index)
            }
            (Step::Deliver(index), Role::Following(leader, _)) if index <= state.history.last => {
                self.deliver(call, leader, index)
            }
            (Step::Believe(current, last), _) => self.believe(state, current, last),
            _ => Err(Fault::WrongRole),
        }
    }

    fn restart(&mut self, Call { me, state, bug, .. }: Call<'_>) -> State {
        let state = &looking(state);
        let numbering = Numbering::new(&self.tree, (me, state), &[], &[], &[]);
        let (after, _) = self.handlers.run(
            numbering.state(state, model::Role::Looking),
            vec![Input::Restart],
            bug,
        );
        let model::Persistent { accepted_epoch, current_epoch, history, .. } = &after.persistent;
        let history = self.tree.prefix(state.history, numbering.real_index(history.len() as u8));
        let (accepted, current) =
            (numbering.real_epoch(*accepted_epoch), numbering.real_epoch(*current_epoch));
        State { accepted, current, history, written: history, ..State::default() }
    }

    fn lead(
        &mut self,
        Call { me, state, bug, .. }: Call<'_>,
        epoch: Epoch,
    ) -> Result<State, Fault> {
        let numbering = Numbering::new(&self.tree, (me, state), &[epoch - 1, epoch], &[], &[]);
        // A follower that reports a later epoch than it has accepted only makes the leader skip epochs.
        let hello = |other| {
            Input::Message(other, Message::CEpoch { accepted_epoch: numbering.epoch(epoch - 1) })
        };
        let inputs = self.handlers.others().map(hello).collect();
        let (after, _) =
            self.handlers.run(numbering.state(state, model::Role::Looking), inputs, bug);
        match after.persistent.accepted_epoch == numbering.epoch(epoch) && after.is_leading() {
            true => Ok(State { role: Role::Discovering, accepted: epoch, ..*state }),
            false => Err(Fault::Promised),
        }
    }

    fn promise(
        &mut self,
        Call { me, state, network, bug }: Call<'_>,
        leader: Server,
        epoch: Epoch,
    ) -> Result<State, Fault> {
        if leader == me || !network.leaders.contains_key(&(epoch, leader)) {
            return Err(Fault::NotSaid);
        }
        let numbering = Numbering::new(&self.tree, (me, state), &[epoch], &[], &[]);
        let (name, message) =
            (numbering.name(leader), Message::NewEpoch { epoch: numbering.epoch(epoch) });
        let inputs = vec![Input::Timeout(Timer::Follow(name)), Input::Message(name, message)];
        let (_, sent) =
            self.handlers.run(numbering.state(state, model::Role::Looking), inputs, bug);
        match sent.last() {
            Some(Message::AckEpoch { .. }) => {
                Ok(State { role: Role::Promised(leader), accepted: epoch, ..*state })
            }
            _ => Err(Fault::Promised),
        }
    }

    /// Lets a prospective leader count the promises, and then the acknowledgements of `supporters`, if there are any.
    fn count(
        &mut self,
        Call { me, state, network, bug }: Call<'_>,
        supporters: Option<Servers>,
    ) -> Result<State, Fault> {
        let followers = || network.followers(state.accepted, me);
        let mut promises: Vec<_> =
            followers().filter_map(|(follower, said)| Some((follower, said.promise?))).collect();
        // The answers of servers that are ahead may arrive after a quorum is complete.
        promises.sort_cold_by_key(|(_, (current, history))| {
            (*current, last_zxid(&self.tree, *history))
        });
        let (epochs, histories): (Vec<_>, Vec<_>) =
            promises.iter().map(|(_, promise)| *promise).unzip();
        let numbering = Numbering::new(&self.tree, (me, state), &epochs, &[], &histories);
        let answer = |(follower, (current, history)): &(Server, (Epoch, Log))| {
            let (current_epoch, history) = (numbering.epoch(*current), numbering.history(*history));
            Input::Message(
                numbering.name(*follower),
                Message::AckEpoch { promises: true, current_epoch, history },
            )
        };
        let stored =
            followers().filter(|(_, said)| said.stored.is_some()).map(|(follower, _)| follower);
        let acknowledged = stored.collect::<Servers>().common(supporters.unwrap_or_default());
        let mut inputs: Vec<_> = promises.iter().map(answer).collect();
        for follower in acknowledged.iter() {
            // A follower that had promised the epoch before answers without a promise.
            let again =
                Message::AckEpoch { promises: false, current_epoch: 0, history: Vec::new() };
            let messages = [again, Message::AckLeader { last: model::Zxid::default() }];
            inputs
                .extend(messages.map(|message| Input::Message(numbering.name(follower), message)));
        }
        let (epoch, learners) =
            (Some(numbering.epoch(state.accepted)), self.handlers.learners(Learner::Informed));
        let before = numbering
            .state(state, model::Role::Leading { phase: Phase::Discovery, epoch, learners });
        let after = State { current: state.accepted, ..*state };
        match (&self.handlers.run(before, inputs, bug).0.role, supporters) {
            (model::Role::Leading { phase: Phase::Discovery, .. }, _) => Err(Fault::NoQuorum(
                promises.iter().map(|(follower, _)| *follower).chain([me]).collect(),
            )),
            (model::Role::Leading { .. }, None) => Ok(State { role: Role::Synchronizing, ..after }),
            (model::Role::Leading { phase: Phase::Broadcast, .. }, _) => {
                Ok(State { role: Role::Established, delivered: state.history.last, ..after })
            }
            (model::Role::Leading { .. }, _) => Err(Fault::NoQuorum(acknowledged.with(me))),
            _ => Err(Fault::Behind),
        }
    }

    fn synchronize(
        &mut self,
        call: Call<'_>,
        leader: Server,
        last: Index,
        is_complete: bool,
    ) -> Result<State, Fault> {
        let Call { me, state, network, bug } = call;
        let led = network.offer(state.accepted, leader).ok_or(Fault::NotSaid)?;
        // NEWLEADER has the leader's whole history, and so everything that the follower has got from it before.
        let common = self.tree.common(state.history, led.history).last;
        if last < led.initial.last.max(common) || last > led.history.last {
            return Err(Fault::NotSaid);
        }
        let offered = self.tree.prefix(led.history, last);
        let numbering = Numbering::new(&self.tree, (me, state), &[], &[], &[offered]);
        let (name, theirs, kept) =
            (numbering.name(leader), numbering.history(offered), numbering.index(common));
        let message = Message::NewLeader {
            epoch: numbering.epoch(state.accepted),
            common: kept,
            rest: theirs[kept.into()..].to_vec(),
        };
        let inputs = [Input::Message(name, message), Input::Timeout(Timer::Write)]
            .into_iter()
            .take(1 + usize::from(is_complete));
        let before = numbering.state(
            state,
            model::Role::Following { leader: name, phase: Phase::Synchronization, unwritten: None },
        );
        let own = before.persistent.history.clone();
        let (after, sent) = self.handlers.run(before, inputs.collect(), bug);
        let current = numbering.real_epoch(after.persistent.current_epoch);
        let has_acknowledged =
            sent.iter().any(|message| matches!(message, Message::AckLeader { .. }));
        let history = match &after.persistent.history {
            written if *written == theirs => offered,
            written if *written == own => state.history,
            _ => self.tree.graft(state.history, offered, common),
        };
        let role = if has_acknowledged { Role::Following(leader, last) } else { state.role };
        Ok(State {
            role,
            current,
            history,
            written: history,
            delivered: state.delivered.min(history.last),
            ..*state
        })
    }

    fn propose(
        &mut self,
        Call { me, state, bug, .. }: Call<'_>,
        counter: u64,
    ) -> Result<State, Fault> {
        let numbering = Numbering::new(&self.tree, (me, state), &[], &[], &[]);
        let (epoch, learners) =
            (Some(numbering.epoch(state.accepted)), self.handlers.learners(Learner::Absent));
        let before = numbering
            .state(state, model::Role::Leading { phase: Phase::Broadcast, epoch, learners });
        let command = Input::Message(model::Name(0), Message::ClientCommand { command: 1 });
        let goes_on =
            self.handlers.run(before, vec![command], bug).0.persistent.last_zxid().counter > 1;
        let (old, last) = (*self.tree.branch(state.history), last_zxid(&self.tree, state.history));
        let before = if goes_on { last.counter } else { 0 };
        let new =
            Branch { parent: state.history, term: state.accepted, leader: Some(me), facts: before };
        let added =
            counter.checked_sub(before).filter(|added| *added > 0).ok_or(Fault::WrongRole)?;
        let history = self
            .tree
            .grow(if last.epoch == state.accepted { old } else { new }, state.history.last + added);
        Ok(State { history, ..*state })
    }

    fn accept(
        &mut self,
        Call { me, state, network, bug }: Call<'_>,
        leader: Server,
        last: Index,
    ) -> Result<State, Fault> {
        let led = network.offer(state.accepted, leader).ok_or(Fault::NotSaid)?;
        let Role::Following(_, stored) = state.role else { return Err(Fault::WrongRole) };
        // After a flawed step, the follower's history is not the beginning of the leader's.
        let from = if self.tree.contains(led.history, state.history) {
            state.history.last
        } else {
            stored
        };
        if last <= from || last > led.history.last {
            return Err(Fault::NotSaid);
        }
        let numbering = Numbering::new(&self.tree, (me, state), &[], &[last], &[led.history]);
        let (name, transaction) = (
            numbering.name(leader),
            model::Transaction { zxid: numbering.zxid(led.history, last), command: 0 },
        );
        let before = numbering.state(
            state,
            model::Role::Following { leader: name, phase: Phase::Broadcast, unwritten: None },
        );
        let (after, _) = self.handlers.run(
            before,
            vec![Input::Message(name, Message::Propose { transaction })],
            bug,
        );
        if after.persistent.history.last() != Some(&transaction) {
            return Err(Fault::WrongRole);
        }
        let offered = self.tree.prefix(led.history, last);
        Ok(State { history: self.tree.graft(state.history, offered, from), ..*state })
    }

    fn commit(
        &mut self,
        Call { me, state, network, bug }: Call<'_>,
        index: Index,
    ) -> Result<State, Fault> {
        let numbering = Numbering::new(&self.tree, (me, state), &[], &[index], &[]);
        let stored =
            network.followers(state.accepted, me).filter(|(_, said)| said.stored >= Some(index));
        let stored: Servers = stored.map(|(follower, _)| follower).collect();
        let has_written = state.written.last >= index;
        // The model's leader always counts itself. If its disk lacks the transaction, one follower takes its place.
        let count = (stored.len() + usize::from(has_written))
            .checked_sub(1)
            .ok_or(Fault::NoQuorum(stored))?;
        let ack = |(number, other)| {
            Input::Message(
                other,
                Message::Ack {
                    zxid: numbering.zxid(state.history, if number < count { index } else { 0 }),
                },
            )
        };
        let (epoch, learners) =
            (Some(numbering.epoch(state.accepted)), self.handlers.learners(Learner::Active(0)));
        let before = numbering
            .state(state, model::Role::Leading { phase: Phase::Broadcast, epoch, learners });
        let inputs = self.handlers.others().enumerate().map(ack).collect();
        match self.handlers.run(before, inputs, bug).0.delivered >= numbering.index(index) {
            true => Ok(State { delivered: state.delivered.max(index), ..*state }),
            false => Err(Fault::NoQuorum(if has_written { stored.with(me) } else { stored })),
        }
    }

    fn deliver(
        &mut self,
        Call { me, state, network, bug }: Call<'_>,
        leader: Server,
        index: Index,
    ) -> Result<State, Fault> {
        let wanted = last_zxid(&self.tree, self.tree.prefix(state.history, index));
        let led = network.offer(state.accepted, leader).filter(|led| led.is_established);
        led.filter(|led| {
            wanted <= last_zxid(&self.tree, self.tree.prefix(led.history, led.delivered))
        })
        .ok_or(Fault::NotSaid)?;
        let numbering = Numbering::new(&self.tree, (me, state), &[], &[index], &[]);
        let (name, zxid) = (numbering.name(leader), numbering.zxid(state.history, index));
        let before = numbering.state(
            state,
            model::Role::Following { leader: name, phase: Phase::Broadcast, unwritten: None },
        );
        let (after, _) =
            self.handlers.run(before, vec![Input::Message(name, Message::Commit { zxid })], bug);
        Ok(State { delivered: numbering.real_index(after.delivered), ..*state })
    }

    fn believe(&mut self, state: &State, current: Epoch, last: Zxid) -> Result<State, Fault> {
        let is_judged = self.tree.branch(state.history).leader.is_some();
        if is_judged
            || Some(current.max(last.epoch).max(state.current)) > self.believed
            || current < state.current
        {
            return Err(Fault::NotBelieved);
        }
        // The branch begins before its first transaction, so that the counter 0 has a place, too.
        let branch =
            Branch { parent: Log::default(), term: last.epoch, leader: None, facts: u64::MAX };
        let history = if last == Zxid::default() {
            Log::default()
        } else {
            self.tree.grow(branch, last.counter + 1)
        };
        Ok(State {
            accepted: state.accepted.max(current),
            current,
            history,
            written: history,
            ..State::default()
        })
    }
}

fn looking(state: &State) -> State {
    State {
        role: Role::Looking,
        history: state.written,
        delivered: state.delivered.min(state.written.last),
        ..*state
    }
}

/// Returns the seeded bugs that can change a step.
pub(super) fn bugs_of(step: Step) -> &'static [SeededBug] {
    use SeededBug::*;
    match step {
        Step::CountPromises => &[NoZxidCompared, QuorumTooSmall],
        Step::Synchronize { .. } => &[EpochBeforeHistory, AcknowledgesBeforeHistory, NoTruncation],
        Step::Establish(_) => &[ServesTooEarly, QuorumTooSmall, NoZxidCompared],
        Step::Propose(_) => &[CounterNotReset],
        Step::Commit(_) => &[QuorumTooSmall],
        Step::Restart => {
            &[AcceptedEpochNotPersisted, CurrentEpochNotPersisted, HistoryNotPersisted]
        }
        _ => &[],
    }
}

/// Returns whether some step can have a seeded bug.
pub(super) fn is_in_steps(bug: SeededBug) -> bool {
    let synchronize = Step::Synchronize { last: 0, is_complete: true };
    let steps = [synchronize, Step::Establish(Servers::NONE), Step::Propose(0), Step::Restart];
    steps.into_iter().any(|step| bugs_of(step).contains(&bug))
}
