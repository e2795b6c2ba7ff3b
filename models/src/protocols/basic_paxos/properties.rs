//! Properties of Basic Paxos. `sometimes` properties make sure that the model reaches the interesting
//! situations, because a model that does nothing would violate no other property.
//!
//! Every property has a result for every state, even for states that only a seeded bug can produce. A
//! value counts as chosen once a quorum has accepted it under one number, even if acceptors have
//! forgotten it since.

use checker::system::{Condition, Property, View};
use stateright::actor::Id;

use super::algorithm::Role;
use super::ghost_history::History;
use super::scopes::{Beginning, Numbering};
use super::state::{Phase, Proposal, Proposer, State, Value};
use super::{Bounds, Parliament};
use registry::register_histories::{Call, Register};

/// Returns the properties that are checked in scopes with these bounds. A reachability property is
/// left out if the bounds make it impossible.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Parliament>> {
    let mut properties = safety();
    properties.extend(reachability(bounds));
    properties
}

fn safety() -> Vec<Property<Parliament>> {
    vec![
        Property::always(
            "agreement",
            "no two different values are ever chosen (Paxos Made Simple, §2.1)",
            Condition::Aux(agreement),
        ),
        Property::always(
            "validity",
            "every proposed value was put by a client, so no other value is chosen (§2.1)",
            Condition::Aux(validity),
        ),
        Property::always(
            "one value per number",
            "no two proposals have the same number and different values (§2.2)",
            Condition::Aux(one_value_per_number),
        ),
        Property::always(
            "a chosen value stays chosen",
            "when a value is chosen, every proposal with a higher number has that value (§2.2, P2b)",
            Condition::Aux(a_chosen_value_stays_chosen),
        ),
        Property::always(
            "a learner learns only a chosen value",
            "if a learner or a proposer believes that a value is chosen, a majority has accepted \
             it under one number (§2.1)",
            Condition::ActorAndAux(learns_only_chosen),
        ),
        Property::always(
            "linearizability",
            "clients see a single register, in which each operation takes effect at one moment \
             between its call and its return; the register is written once, so a put whose value \
             is not chosen never returns",
            Condition::Aux(|_, history: &History| {
                history.register.is_linearizable(Register::WriteOnce)
            }),
        ),
    ]
}

/// Returns the reachability properties that are possible within these bounds.
fn reachability(bounds: &Bounds) -> Vec<Property<Parliament>> {
    let is_open = bounds.beginning == Beginning::Open;
    let competing = bounds.proposers >= 2 && bounds.numbers >= 2;
    let of_proposer = |name, statement, condition| {
        Property::sometimes(name, statement, Condition::ActorAndAux(condition))
    };
    let in_history = |name, statement, condition| {
        Property::sometimes(name, statement, Condition::Aux(condition))
    };
    let asked = [
        (
            true,
            in_history(
                "a value is chosen",
                "a majority has accepted a proposal",
                |_, history: &History| !history.chosen.is_empty(),
            ),
        ),
        (
            true,
            in_history(
                "a put returns",
                "a client's own value is chosen, and the client is told so",
                put_returns,
            ),
        ),
        (
            bounds.commands >= 1,
            in_history("a get returns", "a client has read the chosen value", |_, history| {
                history.register.calls().any(|(_, call)| *call == Call::Get)
            }),
        ),
        (
            competing,
            of_proposer(
                "a proposer adopts the value of another",
                "a proposer proposes the value of another proposer's client, not that of its own client",
                |parliament, id, state, _| adopted(parliament, id, state).is_some(),
            ),
        ),
        (
            competing && bounds.acceptors >= 2 && is_open,
            in_history(
                "a half-accepted value is completed",
                "a value that only a minority accepted under one number is then chosen under a higher one",
                |_, history| half_accepted(history, |half, chosen| half == chosen),
            ),
        ),
        (
            competing && bounds.acceptors >= 3 && is_open,
            in_history(
                "a half-accepted value is lost",
                "only a minority has accepted a value, and another value is chosen under a higher number",
                |_, history| half_accepted(history, |half, chosen| half != chosen),
            ),
        ),
    ];
    let asked = asked.into_iter().chain(duels(bounds)).chain(roles(bounds));
    asked.filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Returns the reachability properties about two proposers that compete. The flag beside each property says
/// whether the bounds make it possible.
fn duels(bounds: &Bounds) -> [(bool, Property<Parliament>); 2] {
    // Requires exactly two proposers. With three proposers, the search can begin after a script: fixed events in
    // which the proposers have used up the numbers that these properties need.
    let pair = bounds.beginning == Beginning::Open && bounds.proposers == 2;
    // A duel needs three numbers, so that each of the two proposers is pre-empted at least once: proposal 1
    // by proposal 2, and proposal 2 by proposal 3.
    let duel = pair && bounds.numbers >= 3 && bounds.numbering == Numbering::Unique;
    [
        (
            pair && bounds.numbers > bounds.proposers,
            Property::sometimes(
                "a value is chosen that its proposer has given up",
                "a value is chosen, but its proposer has not learned this and has already begun a \
                 proposal with a higher number",
                Condition::ActorAndAux(gave_up_what_is_chosen),
            ),
        ),
        (
            duel,
            Property::sometimes(
                "duelling proposers choose nothing",
                "every number of the scope got a majority of promises, but no acceptor has accepted \
                 anything, because each proposal was pre-empted by the next",
                Condition::Aux(nothing_but_promises),
            ),
        ),
    ]
}

/// Returns the reachability properties about single roles. The flag beside each property says whether the
/// bounds make it possible.
fn roles(bounds: &Bounds) -> [(bool, Property<Parliament>); 4] {
    let shared = bounds.numbering == Numbering::Shared && bounds.proposers >= 2;
    [
        (
            bounds.learners >= 1,
            Property::sometimes(
                "a learner learns",
                "a majority of acceptors has told a learner that they accepted the same proposal",
                Condition::Actor(
                    |_, _, state| matches!(state, State::Learner(learner) if learner.learned.is_some()),
                ),
            ),
        ),
        (
            // Requires a scope without crashes. With a crash, the get may have been answered by a proposer
            // that has crashed since, and not by a learner.
            bounds.learners >= 1 && bounds.commands >= 1 && bounds.crashes == 0,
            Property::sometimes(
                "a learner answers a get",
                "a learner has answered a client's get, while no proposer knows the chosen value",
                Condition::System(only_learners_answer),
            ),
        ),
        (
            bounds.acceptors >= 3 && bounds.beginning == Beginning::Open,
            Property::sometimes(
                "a minority is not waited for",
                "a proposer knows that its proposal is chosen, although one acceptor has accepted \
                 nothing yet",
                Condition::Pair(chosen_without_an_acceptor),
            ),
        ),
        (
            shared,
            Property::sometimes(
                "two proposers use one number",
                "two proposers have begun proposals with the same number",
                Condition::Pair(share_a_number),
            ),
        ),
    ]
}

/// Returns whether all chosen proposals have the same value. The history has every proposal that
/// was ever chosen, under any number, and not only those that acceptors still hold.
fn agreement(_: &Parliament, history: &History) -> bool {
    conflicting_choices(history).is_none()
}

/// Finds two chosen proposals with different values.
pub(super) fn conflicting_choices(history: &History) -> Option<[Proposal; 2]> {
    let pair = history.chosen.windows(2).find(|pair| pair[0].value != pair[1].value)?;
    Some([pair[0], pair[1]])
}

fn validity(_: &Parliament, history: &History) -> bool {
    never_put(history).is_none()
}

/// Finds an issued proposal whose value no client has put.
pub(super) fn never_put(history: &History) -> Option<Proposal> {
    let put = |value| history.register.calls().any(|(_, call)| *call == Call::Put(value));
    history.proposed.iter().copied().find(|proposal| !put(proposal.value))
}

/// Returns whether no two issued proposals have the same number and different values: "different
/// proposals have different numbers" ("Paxos Made Simple", section 2.2).
fn one_value_per_number(_: &Parliament, history: &History) -> bool {
    duplicate_number(history).is_none()
}

/// Finds two issued proposals with the same number. The list is sorted by number, so they are
/// neighbours.
pub(super) fn duplicate_number(history: &History) -> Option<[Proposal; 2]> {
    let pair = history.proposed.windows(2).find(|pair| pair[0].number == pair[1].number)?;
    Some([pair[0], pair[1]])
}

/// Returns whether condition P2b of "Paxos Made Simple" holds: "If a proposal with value v is chosen,
/// then every higher-numbered proposal issued by any proposer has value v."
fn a_chosen_value_stays_chosen(_: &Parliament, history: &History) -> bool {
    contradicted_choice(history).is_none()
}

/// Finds a chosen proposal and an issued one that has a higher number but another value.
pub(super) fn contradicted_choice(history: &History) -> Option<[Proposal; 2]> {
    history.chosen.iter().find_map(|chosen| {
        let mut higher = history.proposed.iter().filter(|later| later.number > chosen.number);
        Some([*chosen, *higher.find(|later| later.value != chosen.value)?])
    })
}

fn learns_only_chosen(_: &Parliament, _: Id, state: &State, history: &History) -> bool {
    learned_wrongly(state, history).is_none()
}

/// Returns the value that this actor believes to be chosen, if that value is not chosen.
pub(super) fn learned_wrongly(state: &State, history: &History) -> Option<Value> {
    let learned = match state {
        State::Learner(learner) => learner.learned,
        State::Proposer(Proposer { phase: Phase::Done { value }, .. }) => Some(*value),
        _ => None,
    };
    learned.filter(|value| history.chosen.iter().all(|chosen| chosen.value != *value))
}

/// Returns the value that this proposer proposes, if its own client has not put that value.
fn adopted(parliament: &Parliament, id: Id, state: &State) -> Option<u8> {
    let Role::Proposer(index) = parliament.rules.role(id.into()) else { return None };
    let State::Proposer(Proposer { phase: Phase::Accepting { value, .. }, .. }) = state else {
        return None;
    };
    Some(*value).filter(|value| *value != parliament.rules.own_value(index))
}

/// Returns whether only a minority has accepted a proposal, and a proposal with a higher number is chosen.
/// The values of the two proposals must satisfy `is_wanted(value of the minority, chosen value)`.
fn half_accepted(history: &History, is_wanted: fn(u8, u8) -> bool) -> bool {
    history.votes.iter().any(|(half, _)| {
        let mut later = history.chosen.iter().filter(|chosen| chosen.number > half.number);
        later.any(|chosen| is_wanted(half.value, chosen.value))
    })
}

fn gave_up_what_is_chosen(
    parliament: &Parliament,
    id: Id,
    state: &State,
    history: &History,
) -> bool {
    let Role::Proposer(index) = parliament.rules.role(id.into()) else { return false };
    let State::Proposer(Proposer { number, phase }) = state else { return false };
    let own = parliament.rules.own_value(index);
    let mut given_up = history.chosen.iter().filter(|chosen| chosen.number < *number);
    !matches!(phase, Phase::Done { .. }) && given_up.any(|chosen| chosen.value == own)
}

/// Returns whether any proposer has answered the put of its client. The history identifies each put by the index
/// of its proposer.
fn put_returns(parliament: &Parliament, history: &History) -> bool {
    (0..parliament.rules.proposers).any(|proposer| history.register.has_returned(proposer))
}

/// Returns whether this is the state of a proposer that knows the chosen value.
fn is_done(state: &State) -> bool {
    matches!(state, State::Proposer(Proposer { phase: Phase::Done { .. }, .. }))
}

/// Returns whether `other` is a proposer that knows the chosen value, while `one` is an acceptor that has
/// accepted nothing. The opposite order does not occur, because acceptors have lower indices than proposers.
fn chosen_without_an_acceptor(
    _: &Parliament,
    (_, one): (Id, &State),
    (_, other): (Id, &State),
) -> bool {
    is_done(other) && matches!(one, State::Acceptor(acceptor) if acceptor.accepted_proposal == 0)
}

fn only_learners_answer(view: &View<'_, Parliament>) -> bool {
    let mut calls = view.state.aux.register.calls();
    calls.any(|(_, call)| *call == Call::Get) && !view.state.running().any(|(_, s)| is_done(s))
}

fn share_a_number(_: &Parliament, (_, one): (Id, &State), (_, other): (Id, &State)) -> bool {
    match (one, other) {
        (State::Proposer(one), State::Proposer(other)) => {
            one.number > 0 && one.number == other.number
        }
        _ => false,
    }
}

fn nothing_but_promises(parliament: &Parliament, history: &History) -> bool {
    history.proposed.len() == usize::from(parliament.bounds.numbers)
        && history.votes.is_empty()
        && history.chosen.is_empty()
}
