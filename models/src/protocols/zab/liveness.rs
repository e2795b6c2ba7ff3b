//! ZAB after its faults have ended. From then on, servers always elect by votes, and repeat their votes.

use checker::system::{FindLeader, Goal, Linked, Liveness, Pace, Protocol, Renumbering, Running};
use stateright::actor::Id;

use super::Ensemble;
use super::scopes::{Elections, WhenBehind};
use super::server::Server;
use super::state::{
    Database, Election, Learner, Message, Name, Persistent, Phase, Role, State, Timer, Transaction,
    Vote,
};
use crate::protocols::shared::{leader_goals, leadership, majority};

/// Number of the command that a lasting leader takes, which no client of a scope sends.
const COMMAND: u8 = 25;

impl Liveness<Ensemble> for Ensemble {
    fn goals(&self) -> Vec<Goal<Ensemble>> {
        leader_goals(
            |cluster| {
                leader(cluster).map(|(id, state)| leadership(id, state.persistent.current_epoch))
            },
            Message::ClientCommand { command: COMMAND },
            |cluster| {
                leader(cluster)
                    .is_some_and(|(_, state)| usize::from(state.delivered) == state.history().len())
            },
        )
    }

    fn leader(&self) -> Option<FindLeader<Ensemble>> {
        Some(|cluster| {
            let (id, _) = leader(cluster)?;
            cluster
                .running()
                .all(|(other, _)| other == id || is_served(cluster, other, id))
                .then_some(id)
        })
    }

    fn actors(&self) -> Option<Vec<Server>> {
        let voting = |server: Server| {
            let elections = if server.elections == Elections::Oracle {
                Elections::Votes
            } else {
                server.elections
            };
            Server { elections, repeats_votes: true, retries_elections: false, ..server }
        };
        Some(Protocol::actors(self).into_iter().map(voting).collect())
    }

    fn complete(&self, server: Id, Running { state, timers, .. }: &mut Running<Server>) {
        if state.election.is_none() {
            state.election = Some(first_election(Name::of(server), state, self.bounds.servers));
        }
        timers.retain(|timer| !matches!(timer, Timer::Follow(_) | Timer::Repeat | Timer::GiveUp));
        let due = state.retry_timers().into_iter().filter(|(_, is_due)| *is_due);
        timers.extend(due.map(|(timer, _)| timer));
    }

    fn log_length(&self, state: &State) -> Option<usize> {
        Some(state.history().len())
    }

    fn pace(&self, timer: &Timer) -> Pace {
        match timer {
            Timer::Decide | Timer::Write | Timer::Repeat => Pace::Often,
            Timer::Silence(_) | Timer::GiveUp => Pace::Patient,
            Timer::Follow(_) => Pace::Never,
        }
    }

    /// Keeps the connection between a leader and its follower, because of pings, which the model leaves out.
    fn expires(&self, cluster: &Linked<'_, Ensemble>, server: Id, timer: &Timer) -> bool {
        let Timer::Silence(peer) = timer else { return true };
        !is_served(cluster, server, peer.id()) && !is_served(cluster, peer.id(), server)
    }

    fn known_limit(&self, cluster: &Linked<'_, Ensemble>) -> Option<&'static str> {
        let is_by_name = self.bounds.election == Elections::VotesByServer;
        (is_by_name && self.bounds.ahead == WhenBehind::GivesUp && may_winner_lag(cluster))
            .then_some("with `votes-by-server`, a server that lags behind wins every election, and gives up")
    }

    fn renumber(&self, states: &mut [State], renumbering: &mut Renumbering) {
        let (mut epochs, mut rounds) = (Vec::new(), Vec::new());
        for State { persistent, role, election, database, .. } in states {
            if let Some(Database { applied, max_committed, .. }) = database.get_mut() {
                epochs.extend(epochs_in(applied).chain([&mut max_committed.epoch]));
            }
            let Persistent { accepted_epoch, current_epoch, history, .. } = persistent;
            epochs.extend(epochs_in(history).chain([accepted_epoch, current_epoch]));
            // Skips the unwritten changes of a follower, because it has none at rest.
            if let Role::Leading { epoch, learners, .. } = role {
                epochs.extend(epoch);
                for learner in learners {
                    match learner {
                        Learner::Connected(epoch) => epochs.push(epoch),
                        Learner::Acknowledged { current_epoch, history, .. } => {
                            epochs.extend(epochs_in(history).chain([current_epoch]));
                        }
                        _ => {}
                    }
                }
            }
            let Some(Election { round, vote, received, settled, early }) = election else {
                continue;
            };
            for Vote { epoch, zxid, .. } in vote.iter_mut().chain(received.iter_mut().flatten()) {
                epochs.extend([epoch, &mut zxid.epoch]);
            }
            epochs.extend(early.iter_mut().map(|(_, epoch)| epoch));
            rounds.extend(
                settled.iter_mut().flatten().map(|settled| &mut settled.round).chain([round]),
            );
        }
        renumbering.apply("epoch", epochs);
        renumbering.apply("election round", rounds);
    }
}

/// Whether a server that wins by its name may lag behind one of its voters.
fn may_winner_lag(cluster: &Linked<'_, Ensemble>) -> bool {
    let servers = cluster.protocol.bounds.servers;
    let state = |name| cluster.state_of(Name(name).id());
    // A server that already leads or follows takes no part in an election, so a smaller name can win.
    let competes = |name| state(name).is_none_or(|state| state.role == Role::Looking);
    let mut winners = (servers / 2..servers).filter(|winner| !(winner + 1..servers).any(competes));
    winners.any(|winner| (0..winner).any(|voter| may_be_ahead(state(voter), state(winner))))
}

/// Whether a server may be ahead of another one, once it has written what it has received. The history of a server that
/// is down is unknown here.
fn may_be_ahead(one: Option<&State>, other: Option<&State>) -> bool {
    one.zip(other).is_none_or(|(one, other)| {
        let is_writing = matches!(one.role, Role::Following { unwritten: Some(_), .. });
        is_writing || one.freshness() > other.freshness()
    })
}

fn epochs_in(history: &mut [Transaction]) -> impl Iterator<Item = &mut u8> {
    history.iter_mut().map(|transaction| &mut transaction.zxid.epoch)
}

/// Returns the variables of the vote exchange for a server that an oracle has advised so far. The server votes for its
/// leader, or else for itself, in the first round.
fn first_election(me: Name, state: &State, servers: u8) -> Election {
    let leader = if let Role::Following { leader, .. } = state.role { leader } else { me };
    let (epoch, zxid) = state.freshness();
    let vote = Vote { epoch, zxid, leader };
    let voters = if state.role == Role::Looking { 0..servers } else { 0..0 };
    let received = voters.clone().map(|voter| (voter == me.0).then_some(vote)).collect();
    Election {
        round: 1,
        vote: Some(vote),
        received,
        settled: vec![None; voters.len()],
        early: Vec::new(),
    }
}

/// Whether an established leader reaches a follower, and both agree that it has caught up.
fn is_served(cluster: &Linked<'_, Ensemble>, follower: Id, leader: Id) -> bool {
    let role = |server| cluster.state_of(server).map(|state| &state.role);
    let follows = matches!(
        role(follower),
        Some(Role::Following { leader: own, phase: Phase::Broadcast, .. }) if own.id() == leader
    );
    let Some(Role::Leading { phase: Phase::Broadcast, learners, .. }) = role(leader) else {
        return false;
    };
    follows
        && matches!(learners[usize::from(follower)], Learner::Active(_))
        && cluster.reaches(leader, follower)
        && cluster.reaches(follower, leader)
}

/// Returns the established leader that serves a majority.
fn leader<'a>(cluster: &Linked<'a, Ensemble>) -> Option<(Id, &'a State)> {
    cluster.running().find(|(id, state)| {
        let followers =
            || cluster.running().filter(|(other, _)| is_served(cluster, *other, *id)).count();
        state.is_established()
            && followers() + 1 >= majority(cluster.protocol.bounds.servers, false)
    })
}
