//! Membership changes (Ongaro 2014, chapter 4). The log contains the members of the cluster, as entries
//! next to the commands. A change adds or removes one server, or replaces any number of them by a joint
//! consensus.
//!
//! In the dissertation, a server acts by the newest configuration in its log, even if that is not
//! committed. In etcd-io/raft and TiKV's `raft`, a server acts by the newest configuration that it has
//! applied. The model has both variants.

use crate::protocols::raft::algorithm::{Handler, Server};
use crate::protocols::raft::bugs::SeededBug;
use crate::protocols::raft::scopes::{Effect, Membership};
use crate::protocols::raft::state::{
    Configuration, Entry, Index, Name, Request, Servers, State, Timer,
};
use crate::protocols::shared::majority;

impl Configuration {
    /// Creates a configuration in which exactly these servers are members, and all of them vote.
    pub fn of(voters: Servers) -> Configuration {
        Configuration { voters, ..Configuration::default() }
    }

    /// Returns the servers that can be candidates and are asked for votes. During a joint consensus, these
    /// are the voters of both configurations.
    pub fn electors(self) -> Servers {
        self.voters.union(self.outgoing)
    }

    /// Returns all servers that receive entries: voters of both configurations, and learners.
    pub fn everybody(self) -> Servers {
        self.electors().union(self.learners)
    }

    /// Returns whether `servers` contains a majority of the voters. During a joint consensus, a majority of
    /// the old voters is needed, too. With `is_half_enough`, a seeded bug, half of the voters are enough.
    pub fn is_majority(self, servers: Servers, is_half_enough: bool) -> bool {
        let has_majority =
            |of: Servers| of.common(servers).len() >= majority(of.len() as u8, is_half_enough);
        has_majority(self.voters) && (self.outgoing.len() == 0 || has_majority(self.outgoing))
    }
}

/// Returns the newest configuration in a log, with its index; `None` if the log has none.
pub(crate) fn newest(log: &[Entry]) -> Option<(Index, Configuration)> {
    let known = (1..).zip(log).filter_map(|(index, entry)| Some((index, entry.members?)));
    known.last()
}

/// Returns the index of the newest configuration among the first `end` entries of a log; 0 if there is none.
pub(crate) fn newest_up_to(end: Index, log: &[Entry]) -> Index {
    newest(log.get(..usize::from(end)).unwrap_or(log)).map_or(0, |(index, _)| index)
}

impl Membership {
    /// Returns the configuration with which the cluster begins. Every server knows it, even one that joins
    /// later.
    fn initial(self) -> Configuration {
        Configuration::of(Servers::up_to(self.initial_members))
    }

    /// Returns the voters after the next joint consensus: the last servers of the cluster, or the initial
    /// members if the last servers are the voters now. `cluster` is the number of all servers.
    fn goal(self, cluster: u8, now: Configuration) -> Servers {
        let last = (cluster - self.goal..cluster).map(Name).fold(Servers::default(), Servers::with);
        if now.voters == last { Servers::up_to(self.initial_members) } else { last }
    }
}

impl Server {
    /// Returns the configuration by which a server acts now.
    pub(crate) fn configuration(&self, state: &State) -> Configuration {
        let Some(membership) = self.parts.membership else {
            return Configuration::of(Servers::up_to(self.cluster));
        };
        let log = &state.persistent.log;
        let in_effect = match membership.effect {
            Effect::Log => log,
            Effect::Applied => log.get(..usize::from(state.last_applied)).unwrap_or(log),
        };
        newest(in_effect).map_or_else(|| membership.initial(), |(_, members)| members)
    }

    /// Returns whether a configuration takes effect only when it is applied.
    pub(crate) fn ext_configures_when_applied(&self) -> bool {
        self.parts.membership.is_some_and(|membership| membership.effect == Effect::Applied)
    }

    /// Returns whether a server may stand for election. A server that is being removed may do so until its
    /// removal is committed, because the cluster may still need it as leader (4.2.2).
    ///
    /// If a configuration takes effect when it is applied, a server first applies all configurations that it
    /// knows to be committed. Otherwise, it could count votes by members that are two changes old, and a
    /// majority of them need not have a server in common with a majority of the present members.
    pub(crate) fn may_lead(&self, me: Name, state: &State) -> bool {
        let is_elector = |members: Configuration| members.electors().contains(me);
        let Some(membership) = self.parts.membership else { return true };
        let log = &state.persistent.log;
        if self.has_unapplied_change(state) && !self.has(SeededBug::CampaignsBeforeApplying) {
            return false;
        }
        is_elector(self.configuration(state))
            || membership.effect == Effect::Log
                && newest(log).is_some_and(|(index, _)| {
                    let earlier = newest(&log[..usize::from(index) - 1]);
                    let earlier = earlier.map_or_else(|| membership.initial(), |(_, known)| known);
                    index > state.commit_index && is_elector(earlier)
                })
    }

    /// Returns whether the server knows a committed configuration that takes effect only when the server has
    /// applied it.
    fn has_unapplied_change(&self, state: &State) -> bool {
        let configured = state.persistent.configured.get();
        configured.is_some_and(|configured| *configured > state.last_applied)
    }
}

impl Handler<'_> {
    /// Returns the configuration by which this server acts now.
    pub(crate) fn ext_members(&self) -> Configuration {
        self.server.configuration(self.state)
    }

    /// Returns the other servers that a candidate asks for votes.
    pub(crate) fn ext_electors(&self) -> impl Iterator<Item = Name> + use<> {
        self.ext_members().electors().without(self.me).iter()
    }

    /// Returns whether a leader may change the membership now. Only one change can be in progress, and the
    /// leader must have committed an entry of its own term before.
    ///
    /// With `Effect::Applied`, the rule is that of etcd-io/raft: the leader only waits until it has applied
    /// all entries that were in its log at its election, and needs no committed entry of its own. That is
    /// safe, because a change then takes effect only after the old members have committed it.
    pub(crate) fn may_change(&self, effect: Effect) -> bool {
        let State { persistent, commit_index, last_applied, .. } = &*self.state;
        let log = &persistent.log;
        let pending = newest(log).map_or(0, |(index, _)| index);
        let is_early = match effect {
            Effect::Log => self.state.term_at(*commit_index) != Some(self.term()),
            Effect::Applied => {
                let inherited = log.iter().take_while(|entry| entry.term < self.term()).count();
                inherited > usize::from(*last_applied)
            }
        };
        self.state.is_leader()
            && pending <= *last_applied
            && (!is_early || self.has(SeededBug::ChangesBeforeOwnEntry))
    }

    /// Returns the configuration that follows from an operator's request. Returns `None` if the request is
    /// impossible now, such as the removal of a server that is no member.
    fn configuration_after(
        &self,
        membership: Membership,
        request: Request,
    ) -> Option<Configuration> {
        let now = self.ext_members();
        let Configuration { voters, outgoing, learners } = now;
        let is_asked = (membership.goal > 0) == (request == Request::Replace);
        if outgoing.len() > 0 || !is_asked || self.ext_refuses_commands() {
            return None;
        }
        let changed = match request {
            Request::Add(server) if !voters.contains(server) => {
                let is_due = !membership.learners || learners.contains(server);
                is_due.then(|| (voters.with(server), learners.without(server)))
            }
            Request::AddLearner(server) if membership.learners => {
                let is_new = !now.everybody().contains(server);
                is_new.then(|| (voters, learners.with(server)))
            }
            Request::Remove(server) if voters.len() > 1 || learners.contains(server) => {
                let is_member = now.everybody().contains(server);
                is_member.then(|| (voters.without(server), learners.without(server)))
            }
            Request::Replace => {
                let goal = membership.goal(self.server.cluster, now);
                let outgoing =
                    if self.has(SeededBug::DirectChange) { Servers::default() } else { voters };
                return (goal != voters).then_some(Configuration {
                    voters: goal,
                    outgoing,
                    ..Configuration::default()
                });
            }
            _ => None,
        };
        let (voters, learners) = changed?;
        Some(Configuration { voters, learners, ..Configuration::default() })
    }

    /// Appends the configuration that an operator asks for, if the change is possible now.
    pub(crate) fn change_members(&mut self, request: Request) {
        let Some(membership) = self.server.parts.membership else { return };
        if !self.may_change(membership.effect) {
            return;
        }
        if let Some(members) = self.configuration_after(membership, request) {
            self.append(Entry::members(self.term(), members));
        }
    }

    /// Saves the index of the newest committed configuration, so that a restarted server acts by this
    /// configuration or a newer one.
    pub(crate) fn ext_save_configured(&mut self) {
        let State { persistent, commit_index, .. } = &mut *self.state;
        if let Some(configured) = persistent.configured.get_mut() {
            *configured = newest_up_to(*commit_index, &persistent.log);
        }
    }

    /// Applies the entries that were committed before, in an event of its own.
    pub(crate) fn apply_later(&mut self) {
        self.apply();
        self.ext_conclude_change();
    }

    /// Sets the timer for this event while committed entries wait to be applied, and cancels it otherwise. Entries
    /// wait after a restart, and if the scope lets servers apply them late.
    pub(crate) fn update_apply_timer(&mut self) {
        let waits = self.state.commit_index > self.state.last_applied;
        self.set_or_cancel(Timer::Apply, waits);
    }

    /// Sets a timer for each request of an operator that would be possible now, and cancels all others.
    pub(crate) fn update_change_timers(&mut self) {
        let Some(membership) = self.server.parts.membership else { return };
        let may_change = self.may_change(membership.effect);
        for request in requests(self.server.cluster, membership) {
            let is_possible = may_change && self.configuration_after(membership, request).is_some();
            self.set_or_cancel(Timer::Asked(request), is_possible);
        }
    }

    /// Completes a membership change once its configuration is committed. If this is a joint configuration, the
    /// leader then appends a configuration that has only the new voters. A leader that has removed itself steps
    /// down (4.2.2, 4.3). In TiKV's `raft`, and by default in etcd-io/raft, such a leader continues to lead.
    pub(crate) fn ext_conclude_change(&mut self) {
        let Some((index, members)) = newest(&self.state.persistent.log) else { return };
        if !self.state.is_leader() || index > self.state.last_applied {
            return;
        }
        if members.outgoing.len() > 0 {
            self.append(Entry::members(self.term(), Configuration::of(members.voters)));
        } else if !members.voters.contains(self.me) && !self.server.ext_configures_when_applied() {
            self.become_follower();
        } else {
            // With fewer members, a smaller majority may be enough to commit more entries.
            self.advance_commit_index();
        }
    }
}

/// Returns all requests about the membership that an operator can make in this scope.
fn requests(cluster: u8, membership: Membership) -> Vec<Request> {
    if membership.goal > 0 {
        return vec![Request::Replace];
    }
    let of = |server: Name| {
        let learner = membership.learners.then_some(Request::AddLearner(server));
        learner.into_iter().chain([Request::Add(server), Request::Remove(server)])
    };
    (0..cluster).map(Name).flat_map(of).collect()
}
