//! The property that a cluster works again after faults: the servers elect a leader, which commits a new entry and
//! brings all members up to date. No other property notices a server that wrongly does nothing.
//!
//! `View::after_calm` cannot compute this, because it lets the election timers of all servers fire again and again, so
//! that leaders would depose each other for ever. Here, time passes as in a real cluster: a server stands for election
//! only if there is no leader that works.

use std::sync::Arc;

use checker::system::{
    Calm, Condition, Course, Local, Network, Property, Protocol, Running, Spent, SystemState, View,
    Witness,
};

use crate::protocols::raft::Cluster;
use crate::protocols::raft::extensions::members::newest;
use crate::protocols::raft::scopes::{Bounds, Effect};
use crate::protocols::raft::state::{
    Configuration, Index, Message, Name, Persistent, Role, Servers, State, Term, Timer,
};

/// A fault after which the cluster has to work again. In each case, all messages in flight are lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    /// Only messages are lost. Servers that have crashed before start again.
    Losses,
    /// All servers crash and start again.
    PowerFailure,
    /// A server fails for ever. All others run.
    Loss(Name),
}

/// The reason why a cluster does not work again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stuck {
    /// No server becomes a leader that works.
    NoLeader,
    /// The leader does not bring this member up to date, although a majority receives its messages.
    Behind(Name),
    /// This member is up to date, but does not answer a read.
    NoAnswer(Name),
}

/// Number of a read that no client of a scope sends.
const READ: u8 = u8::MAX;

/// The servers of a cluster after a fault, without any further fault.
struct Recovery<'a> {
    bounds: &'a Bounds,
    calm: Calm<'a, Cluster>,
}

impl Recovery<'_> {
    /// Runs the servers to quiescence. They also write to their disks, apply entries and reconnect, which happens
    /// without any message.
    fn after<'a>(view: &View<'a, Cluster>, fault: Fault) -> Recovery<'a> {
        let local =
            |(name, local): (Name, &Arc<Local<_>>)| match [Fault::PowerFailure, Fault::Loss(name)]
                .contains(&fault)
            {
                true => Arc::new(Local { running: None, storage: local.storage.clone() }),
                false => Arc::clone(local),
            };
        let state = SystemState {
            locals: (0..).map(Name).zip(&view.state.locals).map(local).collect(),
            network: Network::Ordered(Vec::new()),
            aux: Arc::clone(&view.state.aux),
            spent: Spent::default(),
        };
        let fires = |timer: &Timer| matches!(timer, Timer::Heal | Timer::Disk | Timer::Apply);
        let (bounds, mut calm) = (&view.protocol.bounds, Calm::new(view.protocol, state, fires));
        for name in (0..bounds.servers).map(Name).filter(|name| fault != Fault::Loss(*name)) {
            calm.start(name.id());
        }
        calm.settle();
        Recovery { bounds, calm }
    }

    fn state(&self, name: Name) -> Option<&State> {
        Some(&self.calm.state.locals.get(usize::from(name.0))?.running.as_ref()?.state)
    }

    fn running(&self) -> impl Iterator<Item = (Name, &State)> {
        self.calm.state.running().map(|(id, state)| (Name::of(id), state))
    }

    /// Returns the leader of the latest term.
    fn leader(&self) -> Option<Name> {
        let leaders = self.running().filter(|(_, state)| state.is_leader());
        leaders.max_by_key(|(_, state)| state.persistent.current_term).map(|(name, _)| name)
    }

    /// Lets a leader append an empty entry for a client, and send what its followers lack. An election timeout passes
    /// meanwhile.
    fn lead(&mut self, leader: Name) {
        self.calm.ask(leader.id(), &Message::ClientCommand { command: 0 });
        self.calm.settle();
        for timer in [Timer::Heartbeat, Timer::Retry, Timer::Check] {
            if self.calm.fire(leader.id(), &timer) {
                self.calm.settle();
            }
        }
    }

    /// An election timeout passes, in which no server hears a leader. Then `candidate` stands for election.
    fn elect(&mut self, candidate: Name) {
        for name in (0..self.bounds.servers).map(Name) {
            for timer in [Timer::Silence, Timer::Tick, Timer::Tick, Timer::Tick] {
                self.calm.fire(name.id(), &timer);
            }
        }
        // Lets a pre-candidate ask again. A search without atomic rounds leaves that out, because the first questions
        // can still arrive there. Here, they are lost.
        if let Some(running) =
            &mut Arc::make_mut(&mut self.calm.state.locals[usize::from(candidate.0)]).running
            && matches!(running.state.role, Role::PreCandidate { .. })
        {
            running.state.role = Role::Follower;
        }
        self.calm.fire(candidate.id(), &Timer::Election);
        self.calm.settle();
    }

    /// Returns the newest configuration in a server's log, even if the server does not act by it. This function and
    /// the next ones call no rules of the algorithm, because a mistake there would hide itself.
    fn members(&self, state: &State) -> Configuration {
        let initial = || Configuration::of(Servers::up_to(self.bounds.initial_members()));
        newest(&state.persistent.log).map_or_else(initial, |(_, members)| members)
    }

    /// Returns whether a majority of the voters runs. During a joint consensus, a majority of the old voters has to
    /// run, too.
    fn has_majority(&self, Configuration { voters, outgoing, .. }: Configuration) -> bool {
        let running = |of: Servers| of.iter().filter(|name| self.state(*name).is_some()).count();
        2 * running(voters) > voters.len()
            && (outgoing.len() == 0 || 2 * running(outgoing) > outgoing.len())
    }

    /// Returns whether some voter can win an election: a majority runs, and no other voter has a log that is more up to
    /// date.
    fn can_elect(&self) -> bool {
        let last = |state: &State| -> (Term, Index) {
            (state.persistent.log.last().map_or(0, |entry| entry.term), state.last_index())
        };
        self.running().any(|(name, state)| {
            let members = self.members(state);
            let mut others = members.voters.union(members.outgoing).iter();
            members.voters.contains(name)
                && self.has_majority(members)
                && others
                    .all(|other| self.state(other).is_none_or(|other| last(other) <= last(state)))
        })
    }

    /// Finds a running member that lacks something that the leader has committed. The leader itself is behind if it has
    /// not committed its last entry, if a membership change has not ended, if it allows no further change, or if it is
    /// a learner, which must not lead.
    fn behind(&self, leader: Name) -> Option<Name> {
        let Some(Running { state, timers, .. }) =
            &self.calm.state.locals[usize::from(leader.0)].running
        else {
            return Some(leader);
        };
        let (members, last) = (self.members(state), state.last_index());
        let has_own_entry = state.term_at(last) == Some(state.persistent.current_term);
        let may_change = timers.iter().any(|timer| matches!(timer, Timer::Asked(_)));
        let is_complete = |other: &State| {
            other.persistent.log == state.persistent.log
                && (other.commit_index, other.last_applied) == (last, last)
                && self.calm.actors[0].configuration(other) == members
        };
        let is_done = has_own_entry
            && members.outgoing.len() == 0
            && !members.learners.contains(leader)
            && (may_change || !self.bounds.can_change());
        if !is_done {
            return Some(leader);
        }
        let all = Servers::only(leader).union(members.voters).union(members.learners);
        all.iter().find(|name| self.state(*name).is_some_and(|other| !is_complete(other)))
    }

    /// Sends a read to each member of a working cluster, and finds one that does not answer. Does so whatever the
    /// bounds on reads are, because no scope could combine them with all other extensions.
    fn unanswered(&mut self) -> Option<Name> {
        let state = self.state(self.leader()?).filter(|state| !state.parts.is_absent())?;
        let members = Some(self.members(state)).filter(|members| self.has_majority(*members))?;
        self.calm.actors.iter_mut().for_each(|server| server.parts.anywhere = true);
        members.everybody().iter().find(|&name| {
            self.calm.ask(name.id(), &Message::ClientRead { read: READ });
            self.calm.settle();
            let mut own = self.calm.answers.iter().filter(|sent| sent.from == name.id());
            self.state(name).is_some()
                && !own.any(|sent| matches!(sent.message, Message::Answer { request: READ, .. }))
        })
    }

    /// Returns whether an idle leader sends heartbeats to all other voters, which would otherwise depose it.
    fn is_heard_by_voters(&mut self, leader: Name) -> bool {
        self.calm.fire(leader.id(), &Timer::Heartbeat);
        let travelling = self.calm.state.network.in_flight();
        let hears = |voter: Name| travelling.iter().any(|sent| sent.to == voter.id());
        self.state(leader)
            .is_some_and(|state| self.members(state).voters.without(leader).iter().all(hears))
    }

    /// Continues the run until a leader works. Returns the reason if that does not happen.
    fn recover(&mut self) -> Result<(), Stuck> {
        // Gives each server two attempts in a row, because a candidate may first have to learn of a later term, or
        // to reach a term in which the others have not voted for themselves. Begins with the last servers, which may
        // be learners or no members yet, and must not win then.
        let names = (0..self.bounds.servers).rev().map(Name);
        let attempts = names.flat_map(|name| [name, name]);
        for candidate in attempts.clone().chain(attempts) {
            if let Some(leader) = self.leader() {
                let term = self.state(leader).map(|state| state.persistent.current_term);
                // Gives the leader several timeouts: a new member first gets a snapshot, and then the entries after it.
                let mut timeouts = (0..3).map(|_| {
                    self.lead(leader);
                    self.behind(leader)
                });
                let Some(behind) = timeouts.try_fold(None, |_, behind| behind.map(Some)).flatten()
                else {
                    return Ok(());
                };
                // A leader that was deposed meanwhile, or removed from the cluster, need not work.
                let still_leads = |state: &&State| {
                    state.is_leader() && Some(state.persistent.current_term) == term
                };
                if let Some(members) =
                    self.state(leader).filter(still_leads).map(|s| self.members(s))
                    && members.everybody().contains(leader)
                    && self.has_majority(members)
                {
                    return Err(Stuck::Behind(behind));
                }
            }
            self.elect(candidate);
        }
        Err(Stuck::NoLeader)
    }
}

/// Returns whether a cluster has to survive the loss of a server.
///
/// If changes count when they are applied, such a loss can leave the others without a leader (etcd-io/etcd, issue
/// 12359). In addition, an old leader ignores the candidates among the servers that it is removing, and sends them
/// nothing, so that it never learns of a later term, unless it checks for a majority.
fn survives_loss(bounds: &Bounds) -> bool {
    let is_stubborn = bounds.changes > 0 && bounds.loyalty == 1 && bounds.checks == 0;
    bounds.effect == Effect::Log && !is_stubborn
}

/// Returns whether servers that start with these disks get a leader that works, if nobody stands against it.
pub(crate) fn works_undisturbed(protocol: &Cluster, disks: Vec<Persistent>) -> bool {
    let down = |disk| Arc::new(Local { running: None, storage: Some(disk) });
    let state = SystemState {
        locals: disks.into_iter().map(down).collect(),
        network: Network::Unordered(Vec::new()),
        aux: Arc::new(protocol.initial_aux()),
        spent: Spent::default(),
    };
    let mut run = Recovery::after(&View { protocol, state: &state }, Fault::PowerFailure);
    run.recover().is_ok() && run.leader().is_none_or(|leader| run.is_heard_by_voters(leader))
}

/// Finds a fault after which the cluster would not work again.
fn stuck(view: &View<'_, Cluster>) -> Option<(Fault, Stuck)> {
    let bounds = &view.protocol.bounds;
    let losses =
        (0..bounds.servers).filter(|_| survives_loss(bounds)).map(|name| Fault::Loss(Name(name)));
    [Fault::Losses, Fault::PowerFailure].into_iter().chain(losses).find_map(|fault| {
        let mut run = Recovery::after(view, fault);
        let lacks_majority =
            |run: &Recovery<'_>| matches!(fault, Fault::Loss(_)) && !run.can_elect();
        if lacks_majority(&run) {
            return None;
        }
        // Asks again, because a leader whose members have no majority may meanwhile have made its log the newest.
        let stuck = match run.recover() {
            Ok(()) if fault == Fault::Losses => Stuck::NoAnswer(run.unanswered()?),
            recovered => recovered.err()?,
        };
        (stuck != Stuck::NoLeader || !lacks_majority(&run)).then_some((fault, stuck))
    })
}

/// Returns whether the members of the newest committed configuration can elect no leader, although a majority of them
/// runs. Servers that have crashed stay down.
fn is_without_leader(view: &View<'_, Cluster>) -> bool {
    let lost = view.state.locals.iter().position(|local| local.running.is_none());
    let Some(lost) = lost.map(|index| Name(index as u8)) else { return false };
    let mut committed = view.state.aux.committed.iter().rev();
    let Some(members) = committed.find_map(|commit| commit.entry.members) else { return false };
    let mut run = Recovery::after(view, Fault::Loss(lost));
    run.has_majority(members) && run.recover() == Err(Stuck::NoLeader)
}

pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let Bounds { progress, effect, changes, learners, crashes, disk, .. } = *bounds;
    let is_applied = changes > 0 && effect == Effect::Applied;
    // With atomic rounds, the removal of a leader is committed together with all entries after it.
    let are_kept = bounds.rounds == 1 && bounds.applying == 0;
    let has_more = bounds.commands + bounds.reads > 0 && !are_kept;
    let statement = if survives_loss(bounds) {
        "after lost messages, a power failure or the loss of one server, the others elect a leader that \
         commits a new entry, brings all members up to date and lets them answer reads, if a majority runs"
    } else {
        "after lost messages or a power failure, the servers elect a leader that commits a new entry, brings all \
         members up to date and lets them answer reads; within these bounds, the loss of a server is not checked"
    };
    let asked = [
        (
            // A slow disk can lose entries that a learner has stored. If changes count when they are applied, the
            // learner may not know yet that it votes, and refuses all candidates because its log is longer.
            // Likewise, a leader accepts commands until it has applied its own removal. If it then crashes, it refuses
            // the others, which lack these commands.
            !(is_applied && (disk == 1 || has_more)),
            Property::always(
                "the cluster works after faults",
                statement,
                Condition::System(|view: &View<'_, Cluster>| {
                    // With slow disks, most states are only a step on the way to the next quiet state.
                    let is_skipped = view.protocol.bounds.disk == 1 && !view.is_quiet();
                    is_skipped || stuck(view).is_none()
                }),
            ),
        ),
        (
            is_applied && learners == 1 && crashes > 0 && bounds.initial_members() == 2,
            Property::sometimes(
                "no leader is possible",
                "a majority of the members runs, but those with a complete log do not know yet that they may vote, \
                 because a change counts only when it is applied (etcd-io/etcd, issue 12359)",
                Condition::System(is_without_leader),
            ),
        ),
    ];
    let asked = asked.into_iter().filter(|(asked, _)| *asked && progress == 1);
    asked.map(|(_, property)| property).collect()
}

/// Explains a violation of the property of this file: names the server that does not work again, and the fault.
pub(super) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    if property != "the cluster works after faults" {
        return None;
    }
    let (fault, reason) = stuck(&View { protocol: run.protocol, state: run.last() })?;
    let what = "made recovery impossible";
    let is_stuck =
        |state: &SystemState<Cluster>| stuck(&View { protocol: run.protocol, state }).is_some();
    let after = match fault {
        Fault::Losses => "if no further message is lost".to_owned(),
        Fault::PowerFailure => "after a power failure".to_owned(),
        Fault::Loss(name) => format!("if {name} fails for ever"),
    };
    Some(match reason {
        Stuck::NoLeader => Witness::of(run.made(what, is_stuck))
            .say(format!(" made a step after which no leader can work, {after}")),
        Stuck::NoAnswer(name) => Witness::of(run.since(name.id(), what, is_stuck))
            .say(format!(" does not answer a read, {after}")),
        Stuck::Behind(name) => Witness::of(run.since(name.id(), what, is_stuck))
            .say(format!(" never gets up to date, {after}")),
    })
}
