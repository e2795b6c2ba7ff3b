//! Properties about how a run goes on if no further fault happens. No other property notices a server that wrongly does
//! nothing, because a late message or a crash can always be the reason.

use std::borrow::Cow;

use checker::system::{
    Condition, Course, Property, Protocol, Returning, SystemState, View, Witness,
};
use stateright::actor::{Actor, Id, Out};

use super::Ensemble;
use super::scopes::{Bounds, Elections, Logs};
use super::state::{Learner, Message, Name, Phase, Role, Standing, State, Timer, Vote};
use crate::protocols::shared::majority;

const EVERYBODY_GOES_ON: &str = "everybody goes on without further faults";
const NOBODY_WAITS: &str = "every server can give up a silent one";
const JOINS: &str = "a server joins the leader of all others";

/// Returns the properties that hold within these bounds.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Ensemble>> {
    let mut properties = Vec::new();
    if bounds.election != Elections::Oracle {
        properties.push(Property::always(
            JOINS,
            "a server ends its election if all others say that they have elected the same leader \
             in its round",
            Condition::Actor(|ensemble, id, state| refused_leader(ensemble, id, state).is_none()),
        ));
    }
    if bounds.progress == 0 {
        return properties;
    }
    properties.push(Property::always(
        NOBODY_WAITS,
        "a follower has a timer for its leader, and a leader one for each follower; when it fires, the connection ends",
        Condition::System(|view| endless_wait(view.state).is_none()),
    ));
    // A vote can be lost together with a connection: ZooKeeper repeats such a vote, and this model does not. In scopes
    // with votes, connections must therefore last. They end after timeouts, and if a server leads although another one
    // has a longer history.
    let do_votes_arrive = match bounds.election {
        Elections::Oracle => true,
        Elections::Votes => bounds.timeouts == 0 && bounds.logs != Logs::LeaderOnly,
        Elections::VotesByServer => false,
    };
    // In scopes with crashes, a server can wait for one that was down, until a timeout, which counts as a fault.
    if bounds.crashes == 0 && do_votes_arrive {
        properties.push(Property::always(
            EVERYBODY_GOES_ON,
            "if no further fault happens, all servers follow one leader, and deliver every transaction in its history, \
             except servers that have promised a later epoch, or wait for a leader that lacks the promises of a quorum",
            Condition::System(|view| left_behind(view).is_none()),
        ));
    }
    properties
}

/// Finds a leader, perhaps the server itself, that it would not accept although all others have done so.
fn refused_leader(ensemble: &Ensemble, id: Id, state: &State) -> Option<Name> {
    let election = state.election.as_ref().filter(|_| state.role == Role::Looking)?;
    let (own, server) = (election.vote?, &ensemble.actors()[usize::from(id)]);
    let all = (0..server.servers).map(Name);
    // Of two servers, the other one is no quorum.
    all.clone().filter(|leader| server.servers > 2 || *leader == own.leader).find(|&leader| {
        let mut state = Cow::Borrowed(state);
        for other in all.clone().filter(|other| other.id() != id) {
            let standing = if other == leader { Standing::Leading } else { Standing::Following };
            let told = Message::Notification {
                round: election.round,
                vote: Vote { leader, ..own },
                standing,
            };
            server.on_msg(id, &mut state, other.id(), told, &mut Out::new());
        }
        state.role == Role::Looking
    })
}

/// Finds a server that is connected to another one, and would never notice that it is silent. Returns both.
fn endless_wait(system: &SystemState<Ensemble>) -> Option<(Id, Name)> {
    system.locals.iter().zip(0_usize..).find_map(|(local, index)| {
        let server = local.running.as_ref()?;
        let connected: Vec<Name> = match &server.state.role {
            Role::Looking => Vec::new(),
            Role::Following { leader, .. } => vec![*leader],
            Role::Leading { learners, .. } => {
                let others = learners.iter().zip(0..).filter(|(one, _)| **one != Learner::Absent);
                others.map(|(_, index)| Name(index)).collect()
            }
        };
        let is_unwatched = |other: &Name| !server.timers.contains(&Timer::Silence(*other));
        Some((Id::from(index), connected.into_iter().find(is_unwatched)?))
    })
}

/// Finds a server that is not served by a common leader at the end of the run, or has not delivered everything.
fn left_behind(view: &View<'_, Ensemble>) -> Option<Id> {
    if !view.is_quiet() {
        return None;
    }
    // Without further faults, no server is silent for too long.
    let end = view.after_calm(Returning::Everybody, |timer| !matches!(timer, Timer::Silence(_)));
    let leader = end.running().find(|(_, state)| state.is_established());
    let waits = |state: &State| lacks_promises(state, view.protocol.bounds.servers);
    let is_waiting = |(_, state): &(Id, &State)| match state.role {
        Role::Following { leader, .. } => end.state_of(leader.id()).is_some_and(waits),
        _ => waits(state),
    };
    if leader.is_none() && end.running().any(|server| is_waiting(&server)) {
        return None;
    }
    let has_everything = |(id, state): &(Id, &State)| {
        let is_served = |(leader, its): (Id, &State)| {
            let follows = matches!(
                state.role,
                Role::Following { leader: other, phase: Phase::Broadcast, .. } if other == Name::of(leader)
            );
            (follows || *id == leader) && state.history() == its.history()
        };
        leader.is_some_and(is_served) && usize::from(state.delivered) == state.history().len()
    };
    // A server that has promised a later epoch refuses this leader, and waits for the next one.
    let has_promised_more = |(_, state): &(Id, &State)| {
        leader
            .is_some_and(|(_, its)| state.persistent.accepted_epoch > its.persistent.current_epoch)
    };
    let mut servers =
        end.running().filter(|server| !has_promised_more(server) && !is_waiting(server));
    servers.find(|server| !has_everything(server)).map(|(id, _)| id)
}

/// Returns whether a prospective leader cannot get the promises of a quorum: the others follow somebody else, or have
/// promised the same epoch before. Such a leader gives up after a timeout, which counts as a fault here.
fn lacks_promises(state: &State, servers: u8) -> bool {
    let Role::Leading { phase: Phase::Discovery, learners, .. } = &state.role else { return false };
    let can_promise = |learner: &&Learner| {
        !matches!(learner, Learner::Absent | Learner::Acknowledged { promises: false, .. })
    };
    learners.iter().filter(can_promise).count() + 1 < majority(servers, false)
}

/// Explains a violation of one of these properties: names the server, and the step since which it waits or is left
/// behind.
pub(super) fn witness(property: &str, run: &Course<'_, Ensemble>) -> Option<Witness> {
    if property == JOINS {
        let refused = |id, state: &State| refused_leader(run.protocol, id, state);
        let (id, state) = run.who(|id, state| refused(id, state).is_some())?;
        let text =
            format!("would go on looking although all others had elected {}", refused(id, state)?);
        return Some(
            Witness::of(run.is(id, &*text, |state| refused(id, state).is_some())?)
                .say(format!(" {text}")),
        );
    }
    if property == NOBODY_WAITS {
        let (id, other) = endless_wait(run.last())?;
        let is_so = |state: &SystemState<Ensemble>| endless_wait(state) == Some((id, other));
        let place = run.since(id, "waits for ever", is_so);
        return Some(Witness::of(place).say(format!(" would wait for {other} for ever")));
    }
    if property != EVERYBODY_GOES_ON {
        return None;
    }
    let find = |state: &SystemState<Ensemble>| left_behind(&View { protocol: run.protocol, state });
    let id = find(run.last())?;
    let place = run.since(id, "is left behind", |state| find(state).is_some());
    Some(
        Witness::of(place)
            .say(" never works with the others again, although no further fault happens"),
    )
}
