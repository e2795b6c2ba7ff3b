//! Raft after its faults have ended: the speed of its timers, its goals, and how terms, logs and clocks are renumbered.

use checker::system::{FindLeader, Goal, Linked, Liveness, Pace, Renumbering};
use stateright::actor::Id;

use super::Cluster;
use super::algorithm::Server;
use super::extensions::lease::ELECTION_TIMEOUT;
use super::extensions::members::newest;
use super::properties::recovery::works_undisturbed;
use super::state::{Entry, Index, Message, Name, Persistent, Role, Servers, State, Term, Timer};
use crate::protocols::shared::{leader_goals, leadership};

/// Number of the command that a lasting leader takes, which no client of a scope sends.
const COMMAND: u8 = 26;

impl Liveness<Cluster> for Cluster {
    fn goals(&self) -> Vec<Goal<Cluster>> {
        leader_goals(
            |cluster| {
                leader(cluster).map(|(id, state)| leadership(id, state.persistent.current_term))
            },
            Message::ClientCommand { command: COMMAND },
            // Ignores entries of earlier terms: a leader commits them only together with one of its own.
            |cluster| {
                leader(cluster).is_some_and(|(_, state)| {
                    let is_own =
                        state.term_at(state.last_index()) == Some(state.persistent.current_term);
                    !is_own || state.commit_index == state.last_index()
                })
            },
        )
    }

    fn leader(&self) -> Option<FindLeader<Cluster>> {
        Some(|cluster| {
            let (id, state) = leader(cluster)?;
            let term = state.persistent.current_term;
            let follows = |other: &State| {
                other.role == Role::Follower && other.persistent.current_term <= term
            };
            cluster.running().all(|(other, state)| other == id || follows(state)).then_some(id)
        })
    }

    /// Returns servers that repeat a pre-vote, because its messages no longer stay in flight.
    fn actors(&self) -> Option<Vec<Server>> {
        let mut server = self.server();
        server.parts.rounds = true;
        Some(vec![server; self.bounds.servers.into()])
    }

    fn log_length(&self, state: &State) -> Option<usize> {
        Some(state.persistent.log.len())
    }

    fn pace(&self, timer: &Timer) -> Pace {
        match timer {
            Timer::Heartbeat | Timer::Retry | Timer::Disk | Timer::Apply | Timer::Heal => {
                Pace::Often
            }
            Timer::Silence | Timer::Tick => Pace::Early,
            Timer::Election | Timer::Check => Pace::Patient,
            Timer::Cut | Timer::Asked(_) | Timer::Transfer(_) | Timer::Compact => Pace::Never,
        }
    }

    /// Lets a clock tick only while its server is bound by a promise. Nothing else waits for a clock.
    fn expires(&self, cluster: &Linked<'_, Cluster>, server: Id, timer: &Timer) -> bool {
        *timer != Timer::Tick
            || cluster.state_of(server).is_some_and(super::extensions::lease::is_bound)
    }

    /// Names a weakness only if it explains the lack of progress, so that it hides no other failure.
    fn known_limit(&self, cluster: &Linked<'_, Cluster>) -> Option<&'static str> {
        let (server, bounds) = (self.server(), &self.bounds);
        if cluster.running().count() < bounds.servers.into() {
            return None;
        }
        let (_, best) = cluster.running().max_by_key(|(_, state)| freshness(state))?;
        let members = newest(&best.persistent.log)
            .map_or_else(|| server.configuration(best), |(_, members)| members);
        // A server that was added again stays removed until that change takes effect.
        let electors = members.electors().common(server.configuration(best).electors());
        let is_removed = |(id, state): (Id, &State)| {
            !electors.contains(Name::of(id)) && server.may_lead(Name::of(id), state)
        };
        let disks = || cluster.running().map(|(_, state)| state.persistent.clone()).collect();
        // Pre-vote alone does not stop a removed server whose log is up to date.
        if bounds.loyalty == 0
            && cluster.running().any(is_removed)
            && works_undisturbed(self, disks())
        {
            return Some("without leader stickiness, a removed server deposes every leader");
        }
        let lags = cluster.running().any(|(_, state)| server.configuration(state) != members);
        (server.ext_configures_when_applied() && lags && !can_anybody_win(cluster))
            .then_some("if a change counts only when it is applied, servers that have not applied it can block all elections")
    }

    fn renumber(&self, states: &mut [State], renumbering: &mut Renumbering) {
        shorten_logs(states);
        let mut terms = Vec::new();
        for state in states.iter_mut() {
            turn_clock_back(state);
            let Persistent { current_term, log, snapshot, .. } = &mut state.persistent;
            terms.extend(log.iter_mut().map(|entry| &mut entry.term).chain([current_term]));
            terms.extend(
                snapshot
                    .get_mut()
                    .filter(|snapshot| snapshot.index > 0)
                    .map(|snapshot| &mut snapshot.term),
            );
        }
        renumbering.apply("term", terms);
        // Renumbers each disk like its memory, which it equals at rest.
        for State { persistent, parts, .. } in states {
            if let Some(disk) = parts.get_mut().and_then(|parts| parts.disk.as_mut()) {
                disk.written.clone_from(persistent);
            }
        }
    }
}

/// Returns the leader that reaches a majority of its members in its own term.
pub(super) fn leader<'a>(cluster: &Linked<'a, Cluster>) -> Option<(Id, &'a State)> {
    let leaders = cluster.running().filter(|(id, state)| {
        state.is_leader() && {
            let term = state.persistent.current_term;
            let same =
                cluster.reached_by(*id).filter(|(_, other)| other.persistent.current_term == term);
            let followers =
                same.map(|(other, _)| Name::of(other)).fold(Servers::default(), Servers::with);
            cluster.protocol.server().configuration(state).is_majority(followers, false)
        }
    });
    leaders.max_by_key(|(_, state)| state.persistent.current_term)
}

/// Returns the value by which voters compare logs.
fn freshness(state: &State) -> (Option<Term>, Index) {
    (state.term_at(state.last_index()), state.last_index())
}

/// Whether some server votes in the configuration by which it acts, and has a log that a majority of it would accept.
fn can_anybody_win(cluster: &Linked<'_, Cluster>) -> bool {
    cluster.running().any(|(id, state)| {
        let members = cluster.protocol.server().configuration(state);
        let voters = cluster.running().filter(|(_, other)| freshness(other) <= freshness(state));
        let voters = voters.map(|(id, _)| Name::of(id)).fold(Servers::default(), Servers::with);
        members.electors().contains(Name::of(id)) && members.is_majority(voters, false)
    })
}

/// Forgets the commands of all entries, and merges neighbouring entries that the same servers have in common, unless an
/// index points between them, or the first one changes the members.
fn shorten_logs(states: &mut [State]) {
    let mut is_kept = [false; Index::MAX as usize + 1];
    for state in states.iter_mut() {
        state.persistent.log.iter_mut().for_each(|entry| entry.command = 0);
        update_indices(state, |index| is_kept[usize::from(*index)] = true);
        is_kept[state.persistent.log.len()] = true;
    }
    let longest = states.iter().map(State::last_index).max().unwrap_or(0);
    let is_merged = |index: &Index| {
        let entries = |state: &State| state.entry(*index).zip(state.entry(index + 1));
        let both: Vec<(Entry, Entry)> = states.iter().filter_map(entries).collect();
        let agree = |one: &(Entry, Entry)| {
            both.iter().all(|other| (one.0 == other.0) == (one.1 == other.1))
        };
        both.iter().all(|entries| entries.0.members.is_none() && agree(entries))
    };
    let merged: Vec<Index> =
        (1..longest).filter(|index| !is_kept[usize::from(*index)]).filter(is_merged).collect();
    for state in states.iter_mut().filter(|_| !merged.is_empty()) {
        let mut indices = 1..;
        state
            .persistent
            .log
            .retain(|_| indices.next().is_some_and(|index| !merged.contains(&index)));
        update_indices(state, |index| {
            *index -= merged.partition_point(|gone| gone < index) as Index
        });
    }
}

/// Calls `update` for each index that a server stores. For nextIndex, `update` gets the index before it.
fn update_indices(state: &mut State, mut update: impl FnMut(&mut Index)) {
    let State { persistent, commit_index, last_applied, role, parts } = state;
    [commit_index, last_applied]
        .into_iter()
        .chain(persistent.configured.get_mut())
        .for_each(&mut update);
    if let Some(snapshot) = persistent.snapshot.get_mut() {
        update(&mut snapshot.index);
        update(&mut snapshot.forgotten);
    }
    if let Role::Leader { next_index, match_index } = role {
        match_index.iter_mut().for_each(&mut update);
        for next in next_index {
            *next -= 1;
            update(next);
            *next += 1;
        }
    }
    if let Some(parts) = parts.get_mut() {
        parts.reads.unconfirmed.iter_mut().for_each(|read| update(&mut read.index));
        parts.reads.waiting.iter_mut().filter_map(|read| read.index.as_mut()).for_each(update);
    }
}

/// Turns a server's clock back to at most one election timeout, and all times that it has measured with it. Earlier
/// times have no effect any more.
fn turn_clock_back(state: &mut State) {
    let Some(parts) = state.parts.get_mut() else { return };
    let Some(clock) = &mut parts.clock else { return };
    let back = clock.now.saturating_sub(ELECTION_TIMEOUT);
    let asked = parts.reads.unconfirmed.iter_mut().map(|read| &mut read.asked_at);
    let times = [&mut clock.now, &mut clock.bound_until, &mut clock.lease_until].into_iter();
    times
        .chain(asked)
        .chain(state.persistent.clock.get_mut())
        .for_each(|time| *time = time.saturating_sub(back));
}
