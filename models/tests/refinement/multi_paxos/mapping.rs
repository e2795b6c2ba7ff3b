//! Maps a step of one server to actions of the specification, and compares the results.
//!
//! | the server | actions |
//! |---|---|
//! | has a new entry in `chosen` | `Learn` |
//! | sends Prepare | `Phase1a`, and `Phase1b` of its own acceptor |
//! | sends Promise | `Phase1b` |
//! | becomes leader | `Phase2a` with all that it proposes, and its own `Phase2b` for each decree |
//! | sends Accept later | `LaterDecree`, and its own `Phase2b` |
//! | sends Accepted | `Phase2b` |
//! | counts an answer, crashes or restarts | none |
//!
//! `promised` is `aBal`, and `chosen` is `learned`. `accepted` is `aVoted`, except in the slots that the server has
//! learned: there the model discards its vote, while the specification keeps it and still obeys it in `Phase2a`.

use std::collections::BTreeMap;

use checker::system::{Protocol, Step};
use models::protocols::multi_paxos::Cluster;
use serde::Serialize;
use stateright::actor::Actor;

use super::specification::{
    Action, Ballot, Decrees, Process, Refusal, Rule, Slot, State, Value, Voted, require,
};

pub type Server = <Cluster as Protocol>::Actor;
pub type ServerState = <Server as Actor>::State;
pub type Message = <Server as Actor>::Msg;

/// The specification's value for a no-op. Commands keep their numbers, which begin at 1.
const NO_OP: Value = 0;

/// Lets the specification follow a step of the model. Returns the rules that this needed.
pub fn follow<P>(state: &mut State, step: &Step<'_, P>) -> Result<Vec<Rule>, Refusal>
where
    P: Protocol<Actor = Server>,
{
    // What a crash has lost shows at the restart.
    let Some(server) = step.after else { return Ok(Vec::new()) };
    let me = usize::from(step.actor);
    let mut sent: Vec<&Message> = step.sent.iter().map(|envelope| &envelope.message).collect();
    // A broadcast is one message of the specification.
    sent.dedup();

    let mut actions = learner_actions(&state.learned[me], server);
    for message in &sent {
        actions.extend(actions_of_message(message, step.received())?);
    }
    let is_new_leader = server.is_leading() && !step.before.is_some_and(ServerState::is_leading);
    actions.extend(leader_actions(&sent, is_new_leader));
    let rules = actions.iter().map(|action| state.take(me, action)).collect::<Result<_, _>>()?;

    compare_server(state, me, server)?;
    for message in sent {
        compare_message(state, me, message, step.received())?;
    }
    Ok(rules)
}

fn learner_actions(learned: &Decrees, server: &ServerState) -> Vec<Action> {
    let chosen = decrees(&server.persistent.chosen).into_iter();
    let new = chosen.filter(|(slot, _)| !learned.contains_key(slot));
    new.map(|(slot, val)| Action::Learn(slot, val)).collect()
}

/// Returns the actions of phase 1 and of acceptors.
fn actions_of_message(sent: &Message, received: Option<&Message>) -> Result<Vec<Action>, Refusal> {
    Ok(match *sent {
        Message::Prepare { ballot, .. } => vec![Action::Phase1a(ballot), Action::Phase1b(ballot)],
        Message::Promise { ballot, .. } => vec![Action::Phase1b(ballot)],
        Message::Accepted { ballot, instance } => {
            let Some(Message::Accept { value, .. }) = received else {
                return Err("an Accepted answers no Accept");
            };
            vec![Action::Phase2b(ballot, instance, value_of(value))]
        }
        Message::Accept { .. } | Message::Chosen { .. } | Message::Reply { .. } => Vec::new(),
        _ => return Err("the message has no counterpart"),
    })
}

/// Returns the actions for all Accepts of a step, which for a new leader form one 2a message.
fn leader_actions(sent: &[&Message], is_new_leader: bool) -> Vec<Action> {
    let mut proposals = Vec::new();
    let mut own_votes = Vec::new();
    for message in sent {
        if let Message::Accept { ballot, instance, value } = message {
            proposals.push((*instance, value_of(value)));
            own_votes.push(Action::Phase2b(*ballot, *instance, value_of(value)));
        }
    }
    let proposing = if is_new_leader {
        vec![Action::Phase2a(proposals.into_iter().collect())]
    } else {
        proposals.into_iter().map(|(slot, val)| Action::LaterDecree(slot, val)).collect()
    };
    [proposing, own_votes].concat()
}

fn compare_server(state: &State, me: Process, server: &ServerState) -> Result<(), Refusal> {
    let persistent = &server.persistent;
    let learned = &state.learned[me];
    require(persistent.promised == state.a_bal[me].unwrap_or(0), "`promised` is not aBal")?;
    require(decrees(&persistent.chosen) == *learned, "`chosen` is not what was learned")?;

    let accepted = persistent.accepted.iter();
    let accepted = accepted.map(|(slot, vote)| (*slot, (vote.ballot, value_of(&vote.value))));
    let voted = open_votes(state.a_voted[me].clone(), learned);
    require(open_votes(accepted, learned) == voted, "`accepted` is not aVoted")?;

    let mut applied = server.machine.applied.iter();
    let is_learned = applied.all(|(slot, value)| learned.get(slot) == Some(&value_of(value)));
    require(is_learned, "an applied value was not learned")
}

/// Compares those fields of a message that are no arguments of its action.
fn compare_message(
    state: &State,
    me: Process,
    sent: &Message,
    received: Option<&Message>,
) -> Result<(), Refusal> {
    let learned = &state.learned[me];
    match sent {
        Message::Prepare { from, .. } => {
            let is_learned = (1..*from).all(|slot| learned.contains_key(&slot));
            require(is_learned, "a Prepare leaves out a slot that was not learned")
        }
        Message::Promise { accepted, chosen, .. } => {
            let Some(Message::Prepare { from, .. }) = received else {
                return Err("a Promise answers no Prepare");
            };
            let outcomes = learned.clone().split_off(from);
            require(decrees(chosen) == outcomes, "a Promise does not report what was learned")?;
            let reported =
                accepted.iter().map(|(slot, vote)| (*slot, (vote.ballot, value_of(&vote.value))));
            let voted = open_votes(state.a_voted[me].clone(), learned).split_off(from);
            require(open_votes(reported, learned) == voted, "a Promise does not report aVoted")
        }
        Message::Accept { ballot, .. } => {
            require(*ballot == state.p_bal[me], "the ballot of an Accept is not pBal")
        }
        Message::Chosen { instance, value } => {
            let is_learned = learned.get(instance) == Some(&value_of(value));
            require(is_learned, "an announced value was not learned")
        }
        _ => Ok(()),
    }
}

/// Returns the votes in slots that are not learned.
fn open_votes(
    votes: impl IntoIterator<Item = (Slot, (Ballot, Value))>,
    learned: &Decrees,
) -> Voted {
    votes.into_iter().filter(|(slot, _)| !learned.contains_key(slot)).collect()
}

fn decrees(values: &BTreeMap<Slot, impl Serialize>) -> Decrees {
    values.iter().map(|(slot, value)| (*slot, value_of(value))).collect()
}

/// Converts a value of the model through its JSON, because its type is private.
fn value_of(value: &impl Serialize) -> Value {
    let mut json = serde_json::to_value(value).expect("JSON");
    if json == "no-op" {
        return NO_OP;
    }
    serde_json::from_value(json["command"].take()).expect("the number of a command")
}
