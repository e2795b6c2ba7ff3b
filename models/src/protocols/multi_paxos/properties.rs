//! Properties of Multi-Paxos. `sometimes` properties make sure that the model reaches the interesting
//! situations, because a model that does nothing would violate no other property.
//!
//! Every property has a result for every state, even for states that only a seeded bug can produce. A
//! value is *chosen* when a majority has accepted it in one ballot, whether any server knows this
//! or not. A value is *learned* when a server believes that it is chosen.

use std::collections::BTreeSet;

use checker::system::{Condition, Property, Running, SystemState};
use stateright::actor::Id;

use super::algorithm::Server;
use super::ghost_history::{History, Proposal};
use super::state::{Instance, State, Timer, Value};
use super::{Bounds, Cluster};
use registry::register_histories::Register;

/// Returns the properties that are checked in scopes with these bounds. A reachability property is
/// left out if the bounds make it impossible.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let mut properties = safety();
    if bounds.progress == 1 {
        properties.push(Property::always(
            "every server can take over",
            "a server that does not lead has a timer, after which it begins a ballot of its own",
            Condition::System(|view| stuck(view.state).is_none()),
        ));
    }
    properties.extend(reachability(bounds));
    properties
}

fn safety() -> Vec<Property<Cluster>> {
    vec![
        Property::always(
            "agreement",
            "no two different values are ever chosen in one instance (Paxos Made Simple, §2.1)",
            Condition::Aux(agreement),
        ),
        Property::always(
            "one value per ballot",
            "no two proposals for one instance have the same ballot and different values (§2.2)",
            Condition::Aux(one_value_per_ballot),
        ),
        Property::always(
            "validity",
            "every proposed value is a no-op or a command that a client has sent, so no other value is \
             chosen (§2.1)",
            Condition::Aux(validity),
        ),
        Property::always(
            "a chosen command survives a change of leader",
            "a leader has proposed again, or already knows, every value that was chosen in an \
             earlier ballot (§2.2, P2b)",
            Condition::ActorAndAux(survives),
        ),
        Property::always(
            "only what is chosen is learned",
            "if a server believes that a value is chosen, a majority has accepted it in one ballot (§2.1)",
            Condition::ActorAndAux(learned_is_chosen),
        ),
        Property::always(
            "no gap in what is applied",
            "a state machine applies the instances in order, from the first and without gaps (§3)",
            Condition::Actor(|_, _, state: &State| has_no_gap(state)),
        ),
        Property::always(
            "applied prefixes agree",
            "any two servers have applied the same values in the same order, except that one may have \
             applied more (§3)",
            Condition::Pair(applied_prefixes_agree),
        ),
        Property::always(
            "at-most-once execution",
            "no state machine executes a command twice, even if a client sends it again",
            Condition::Actor(|_, _, state: &State| executes_at_most_once(state)),
        ),
        Property::always(
            "linearizability",
            "clients see a single register, in which each operation takes effect at one moment \
             between its call and its return",
            Condition::Aux(|_, history: &History| {
                history.clients.is_linearizable(Register::ReadWrite)
            }),
        ),
    ]
}

/// Finds a running server that neither leads nor will ever begin a ballot.
pub(super) fn stuck(system: &SystemState<Cluster>) -> Option<Id> {
    let is_stuck = |server: &Running<Server>| {
        !server.state.is_leading() && !server.timers.contains(&Timer::Takeover)
    };
    let found = system.locals.iter().position(|local| local.running.as_ref().is_some_and(is_stuck));
    found.map(Id::from)
}

/// Returns the reachability properties that are possible within these bounds.
fn reachability(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let asked = [steady_state(bounds), executions(bounds), takeovers(bounds)].into_iter().flatten();
    asked.filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Returns whether the bounds allow commands of clients in at least `count` instances.
fn instances(bounds: &Bounds, count: u8) -> bool {
    bounds.commands >= 1 && bounds.commands + bounds.resends >= count
}

fn in_history(
    name: &'static str,
    statement: &'static str,
    condition: fn(&Cluster, &History) -> bool,
) -> Property<Cluster> {
    Property::sometimes(name, statement, Condition::Aux(condition))
}

/// Returns the reachability properties about a single leader, each with a flag that says whether
/// the bounds make it possible.
fn steady_state(bounds: &Bounds) -> Vec<(bool, Property<Cluster>)> {
    // With atomic rounds, a command and all messages that follow from it are one event. The command is therefore
    // already executed when a client sends it again. The leader then answers without a second instance, so
    // commands in two instances must be different ones.
    let two_new = bounds.rounds == 0 || bounds.commands >= 2;
    vec![
        (
            instances(bounds, 1),
            in_history("a command is chosen", "a majority has accepted a command", |_, history| {
                history.chosen().any(is_command)
            }),
        ),
        (
            instances(bounds, 2) && two_new,
            in_history(
                "phase 1 is skipped in steady state",
                "new commands are chosen in two instances of one ballot, after a single phase 1",
                skips_phase_1,
            ),
        ),
        (
            instances(bounds, 2),
            in_history(
                "a later instance is chosen first",
                "a value is chosen in a later instance, while no value is chosen in the first instance yet",
                chosen_out_of_order,
            ),
        ),
    ]
}

/// Returns the reachability properties about chosen commands, each with a flag that says whether
/// the bounds make it possible.
fn executions(bounds: &Bounds) -> Vec<(bool, Property<Cluster>)> {
    vec![
        (
            instances(bounds, 1),
            in_history("a client is answered", "a leader has answered a command", |_, history| {
                history.clients.returned().next().is_some()
            }),
        ),
        (
            bounds.commands >= 2,
            in_history(
                "a read finds what was written",
                "a client reads a value that another client has written",
                |_, history| history.clients.returned().any(|(_, read)| read.is_some()),
            ),
        ),
        (
            instances(bounds, 1),
            Property::sometimes(
                "a follower executes a command",
                "a server that has never tried to lead learns a chosen command and executes it (§2.3)",
                Condition::Actor(|_, id, state: &State| {
                    // A server promises each ballot that it tries to lead. If its promise is lower than its
                    // first own ballot, it has never tried. The server with index 0 begins with ballot 1, the
                    // next with ballot 2, and so on.
                    let first_own = usize::from(id) + 1;
                    let has_led = usize::from(state.persistent.promised) >= first_own;
                    !has_led && !state.machine.executed.is_empty()
                }),
            ),
        ),
    ]
}

/// Returns the reachability properties about a second leader and repeated commands, each with a
/// flag that says whether the bounds make it possible.
fn takeovers(bounds: &Bounds) -> Vec<(bool, Property<Cluster>)> {
    let two_ballots = bounds.ballots >= 2;
    // Requires a third server, because with two, every majority includes the old leader, and a new
    // leader learns of all its proposals.
    let three_servers = bounds.servers >= 3;
    let can_miss = instances(bounds, 2) && three_servers && two_ballots;
    let can_repeat = bounds.resends >= 1 && (bounds.rounds == 0 || two_ballots);
    vec![
        (
            instances(bounds, 1) && two_ballots,
            in_history(
                "a half-accepted value is proposed again",
                "a new leader proposes a command again that only a minority has accepted so far",
                proposes_again,
            ),
        ),
        (
            can_miss,
            in_history(
                "a half-accepted value is lost",
                "only a minority has accepted a command, and another value is chosen in the same instance",
                loses_minority,
            ),
        ),
        (
            can_miss,
            in_history(
                "a gap is filled with a no-op",
                "a no-op is chosen in one instance, and a client's command in a later instance",
                fills_gap,
            ),
        ),
        (
            instances(bounds, 1) && can_repeat,
            in_history(
                "a command is chosen twice",
                "a command that was sent again is chosen in two instances",
                chosen_twice,
            ),
        ),
        (
            three_servers && two_ballots,
            Property::sometimes(
                "two leaders at once",
                "two servers believe at the same time that they are the leader, in different ballots",
                Condition::Pair(|_, (_, a): (Id, &State), (_, b): (Id, &State)| {
                    a.is_leading() && b.is_leading()
                }),
            ),
        ),
    ]
}

/// Returns whether at most one value is chosen in each instance (Paxos Made Simple §2.1).
fn agreement(_: &Cluster, history: &History) -> bool {
    conflicting_choices(history).is_none()
}

/// Finds two proposals with different values that are both chosen in one instance.
pub(super) fn conflicting_choices(history: &History) -> Option<[&Proposal; 2]> {
    // Compares only neighbours in the list, which is sorted by instance.
    let pairs = history.chosen().zip(history.chosen().skip(1));
    let mut pairs = pairs.map(|(one, two)| [one, two]);
    pairs.find(|[one, two]| one.instance == two.instance && one.value != two.value)
}

/// Returns whether all proposals in one instance and one ballot have the same value: "We require
/// that different proposals have different numbers" (§2.2).
fn one_value_per_ballot(_: &Cluster, history: &History) -> bool {
    duplicate_number(history).is_none()
}

/// Finds two proposals with different values in one instance and one ballot.
pub(super) fn duplicate_number(history: &History) -> Option<[&Proposal; 2]> {
    // Compares only neighbours. The list is sorted and has no duplicates, so neighbours with the
    // same number have different values.
    let number = |proposal: &Proposal| (proposal.instance, proposal.ballot);
    let mut pairs = history.proposals.windows(2).map(|pair| [&pair[0], &pair[1]]);
    pairs.find(|[one, two]| number(one) == number(two))
}

/// Returns whether all proposed values are commands that a client has issued, or no-ops of a new
/// leader: "Only a value that has been proposed may be chosen" (§2.1).
fn validity(_: &Cluster, history: &History) -> bool {
    never_issued(history).is_none()
}

/// Finds a proposal of a command that no client has issued.
pub(super) fn never_issued(history: &History) -> Option<&Proposal> {
    history.proposals.iter().find(|proposal| match proposal.value {
        Value::NoOp => false,
        Value::Command(command) => !history.clients.has_called(command),
    })
}

/// Returns whether a leader has proposed, or already knows, every value that was chosen in an
/// earlier ballot. This is condition P2b of the paper: "If a proposal with value v is chosen, then
/// every higher-numbered proposal issued by any proposer has value v" (§2.2, §3). The condition holds in
/// every state of a leader, because a server proposes all these values again in the step in which it
/// becomes leader.
fn survives(_: &Cluster, _: Id, state: &State, history: &History) -> bool {
    contradicted_choice(state, history).is_none()
}

/// Finds a value that was chosen in an earlier ballot, and that the leader in this state has not
/// proposed and does not know.
pub(super) fn contradicted_choice<'a>(state: &State, history: &'a History) -> Option<&'a Proposal> {
    if !state.is_leading() {
        return None;
    }
    let persistent = &state.persistent;
    let survives = |chosen: &Proposal| {
        if let Some(known) = persistent.chosen.get(&chosen.instance) {
            return *known == chosen.value;
        }
        let number = (chosen.instance, persistent.promised);
        let mut own = history.proposals.iter().filter(|own| (own.instance, own.ballot) == number);
        own.next().is_some_and(|first| first.value == chosen.value)
            && own.all(|other| other.value == chosen.value)
    };
    history.chosen().find(|chosen| chosen.ballot < persistent.promised && !survives(chosen))
}

/// Returns whether every value that a server believes to be chosen really is: "A process never
/// learns that a value has been chosen unless it actually has been" (§2.1).
fn learned_is_chosen(_: &Cluster, _: Id, state: &State, history: &History) -> bool {
    learned_wrongly(state, history).is_none()
}

/// Finds a value that a server wrongly believes to be chosen, and returns it with its instance.
pub(super) fn learned_wrongly(state: &State, history: &History) -> Option<(Instance, Value)> {
    let learned = state.persistent.chosen.iter().map(|(instance, value)| (*instance, *value));
    let is_chosen = |known| history.chosen().any(|chosen| (chosen.instance, chosen.value) == known);
    learned.into_iter().find(|known| !is_chosen(*known))
}

pub(super) fn has_no_gap(state: &State) -> bool {
    let applied = state.machine.applied.iter();
    applied.zip(1..).all(|((instance, _), expected)| usize::from(*instance) == expected)
}

/// Returns whether two servers have applied the same values in the same order. If one has applied fewer
/// values, they are compared with the first values of the other: "All servers execute the same sequence of
/// state machine commands" (§3).
fn applied_prefixes_agree(_: &Cluster, (_, a): (Id, &State), (_, b): (Id, &State)) -> bool {
    let (a, b) = (&a.machine.applied, &b.machine.applied);
    a.iter().zip(b).all(|((_, one), (_, other))| one == other)
}

fn executes_at_most_once(state: &State) -> bool {
    executed_twice(state).is_none()
}

/// Finds a command that a state machine has executed more than once, and returns the number of the
/// command.
pub(super) fn executed_twice(state: &State) -> Option<u8> {
    let mut executed = BTreeSet::new();
    let mut commands = state.machine.executed.iter().map(|(command, _)| *command);
    commands.find(|command| !executed.insert(*command))
}

fn is_command(proposal: &Proposal) -> bool {
    matches!(proposal.value, Value::Command(_))
}

/// Returns whether the list contains two proposals for which `is_sought` is true. The first argument
/// of `is_sought` is the proposal that comes first in the list.
fn some_pair(proposals: &[Proposal], is_sought: impl Fn(&Proposal, &Proposal) -> bool) -> bool {
    let rest = |index: usize| proposals.get(index + 1..).unwrap_or_default().iter();
    proposals.iter().enumerate().any(|(at, one)| rest(at).any(|other| is_sought(one, other)))
}

/// Returns copies of the chosen proposals, sorted by instance and ballot.
fn chosen(history: &History) -> Vec<Proposal> {
    history.chosen().cloned().collect()
}

/// Returns whether new commands were chosen in two instances of one ballot. This shows that a
/// leader does not repeat phase 1 for each command (§3).
fn skips_phase_1(_: &Cluster, history: &History) -> bool {
    // A command counts as new if no earlier ballot has proposed anything in its instance.
    let is_first = |proposal: &Proposal| {
        let others = history.proposals.iter().filter(|other| other.instance == proposal.instance);
        is_command(proposal) && others.into_iter().all(|other| other.ballot >= proposal.ballot)
    };
    some_pair(&chosen(history), |one, other| {
        let same_ballot = one.ballot == other.ballot && one.instance != other.instance;
        same_ballot && is_first(one) && is_first(other)
    })
}

fn chosen_out_of_order(_: &Cluster, history: &History) -> bool {
    let mut instances = history.chosen().map(|proposal| proposal.instance);
    instances.next().is_some_and(|first| first > 1)
}

/// Returns whether a leader proposes a command again that an earlier leader has proposed, and that
/// no majority has accepted before.
fn proposes_again(_: &Cluster, history: &History) -> bool {
    some_pair(&history.proposals, |one, later| {
        let same = (one.instance, one.value) == (later.instance, later.value);
        same && is_command(one) && one.ballot < later.ballot && !one.is_chosen
    })
}

fn loses_minority(_: &Cluster, history: &History) -> bool {
    some_pair(&history.proposals, |one, later| {
        let same_instance = one.instance == later.instance && one.ballot < later.ballot;
        same_instance && is_command(one) && later.is_chosen && one.value != later.value
    })
}

fn fills_gap(_: &Cluster, history: &History) -> bool {
    some_pair(&chosen(history), |gap, later| {
        gap.value == Value::NoOp && gap.instance < later.instance && is_command(later)
    })
}

fn chosen_twice(_: &Cluster, history: &History) -> bool {
    some_pair(&chosen(history), |one, other| {
        is_command(one) && one.value == other.value && one.instance != other.instance
    })
}
