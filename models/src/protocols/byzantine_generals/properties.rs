//! Properties of the Byzantine generals, after the conditions of the paper: all loyal lieutenants obey the
//! same order (IC1), and if the commander is loyal, they obey its order (IC2).

use checker::system::{Condition, Property, SystemState, View};
use stateright::actor::Id;

use super::algorithm::general;
use super::scopes::Messages;
use super::state::{COMMANDER, General, Message, Order, State, Timer};
use super::{Army, Bounds};

/// Returns the properties that are checked in scopes with these bounds. If the bounds make agreement
/// impossible, the properties `agreement` and `obedience` are left out. Instead, a `sometimes` property shows
/// that a loyal lieutenant can disobey a loyal commander.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Army>> {
    let mut properties = Vec::new();
    if bounds.can_agree() {
        properties.push(Property::always(
            "agreement",
            "all loyal lieutenants that have decided obey the same order (IC1)",
            Condition::System(|view| disagreeing(view).is_none()),
        ));
    }
    if bounds.conspirators > 0 {
        // The commander is a traitor, so there is no order to obey.
    } else if bounds.can_agree() {
        properties.push(Property::always(
            "obedience",
            "if the commander is loyal, every loyal lieutenant that has decided obeys its order (IC2)",
            Condition::System(|view| disobedient(view).is_none()),
        ));
    } else {
        properties.extend([
            Property::always(
                "loyal generals need no algorithm",
                "as long as no general is a traitor, every lieutenant that has decided obeys the commander",
                Condition::System(|view: &View<'_, Army>| {
                    view.state.running().any(|(_, state)| state.traitor)
                        || disobedient(view).is_none()
                }),
            ),
            Property::sometimes(
                "a loyal lieutenant disobeys a loyal commander",
                "a loyal lieutenant decides against the order of a loyal commander, which is \
                 possible with oral messages if a third of the generals are traitors",
                Condition::System(|view| disobedient(view).is_some()),
            ),
        ]);
    }
    properties.push(Property::always(
        "every loyal lieutenant decides",
        "when all messages have arrived, every loyal lieutenant has decided, unless a traitor still withholds an oral \
         message",
        Condition::System(|view| undecided(view).is_none()),
    ));
    properties.extend(reachability(bounds));
    properties
}

fn reachability(bounds: &Bounds) -> Vec<Property<Army>> {
    let Bounds { generals, traitors, messages, conspirators, .. } = *bounds;
    let is_signed = messages == Messages::Signed;
    // A traitor ignores oral messages, so only loyal lieutenants show what the commander has told them.
    let lieutenants = if is_signed { generals - 1 } else { generals - conspirators.max(1) };
    let asked = [
        (
            conspirators < 2,
            Property::sometimes(
                "everybody attacks",
                "all lieutenants are loyal, and decide to attack",
                Condition::System(|view: &View<'_, Army>| {
                    let decided = decisions(view);
                    decided.len() + 1 == view.state.locals.len()
                        && decided.iter().all(|(_, order)| *order == Order::Attack)
                }),
            ),
        ),
        (
            conspirators == 2 && generals >= 3,
            Property::sometimes(
                "all loyal lieutenants attack",
                "the commander and G2 are traitors, and all other generals decide to attack",
                Condition::System(|view| {
                    let decided = decisions(view);
                    decided.len() + 2 == view.state.locals.len()
                        && decided.iter().all(|(_, order)| *order == Order::Attack)
                }),
            ),
        ),
        (
            traitors >= 1 && lieutenants >= 2,
            Property::sometimes(
                "a traitor says two things",
                "the commander is a traitor, and has told one lieutenant to attack and another one \
                 to retreat",
                Condition::Pair(hear_two_things),
            ),
        ),
        (
            is_signed && conspirators >= 1,
            Property::sometimes(
                "a lieutenant gets both orders",
                "the commander is a traitor, and has told one lieutenant to attack and to retreat",
                Condition::Actor(|_, _, state: &State| {
                    let is_direct = |told: &&Message| told.route == [COMMANDER];
                    state.told.iter().filter(is_direct).count() == 2
                }),
            ),
        ),
        (
            (traitors > conspirators || conspirators == 2) && generals >= 3,
            Property::sometimes(
                "a traitor passes an order on",
                "a loyal lieutenant has received an order that a traitor among the lieutenants passed on",
                Condition::System(|view| {
                    let (loyal, traitors): (Vec<_>, Vec<_>) =
                        view.state.running().partition(|(_, state)| !state.traitor);
                    let is_traitor =
                        |by: &General| traitors.iter().any(|(id, _)| general(*id) == *by);
                    let mut told = loyal.iter().flat_map(|(_, state)| &state.told);
                    told.any(|told| told.route[1..].iter().any(is_traitor))
                }),
            ),
        ),
    ];
    let asked = asked.into_iter().chain(choices_of_traitors(bounds));
    asked.filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Returns the reachability properties about traitors among the lieutenants, each with whether it applies.
fn choices_of_traitors(bounds: &Bounds) -> [(bool, Property<Army>); 2] {
    let Bounds { generals, traitors, messages, conspirators, excess, .. } = *bounds;
    let is_signed = messages == Messages::Signed;
    [
        (
            is_signed && traitors >= 2 && generals >= 3,
            Property::sometimes(
                "a traitor keeps an order to itself",
                "a traitor among the lieutenants knows an order, and a loyal lieutenant never gets any",
                Condition::System(|view: &View<'_, Army>| {
                    let mut lieutenants = view.state.running().skip(1);
                    let is_kept =
                        lieutenants.any(|(_, state)| state.traitor && !state.told.is_empty());
                    is_kept
                        && view.is_quiet()
                        && loyal_lieutenants(view.state).any(|(_, state)| state.told.is_empty())
                }),
            ),
        ),
        (
            !is_signed && excess == 1 && generals >= 3 && traitors > conspirators,
            Property::sometimes(
                "a traitor can speak for the commander",
                "a traitor among the lieutenants can send an order that seems to come from the commander itself",
                Condition::System(|view: &View<'_, Army>| {
                    let is_false = |timer: &Timer| matches!(timer, Timer::Say { route, .. } if route[..] == [COMMANDER]);
                    let mut lieutenants = view.state.locals.iter().skip(1);
                    lieutenants.any(|local| {
                        local.running.as_ref().is_some_and(|now| now.timers.iter().any(is_false))
                    })
                }),
            ),
        ),
    ]
}

/// A state of the whole system.
type ArmyState = SystemState<Army>;

/// Returns the loyal lieutenants that have decided, with their decisions. With signed messages,
/// decisions count only when no message is in flight.
fn decisions(view: &View<'_, Army>) -> Vec<(General, Order)> {
    let actor = &view.protocol.actor;
    if actor.bounds.messages == Messages::Signed && !view.is_quiet() {
        return Vec::new();
    }
    let decided = loyal_lieutenants(view.state)
        .filter_map(|(me, state)| Some((me, actor.decision(me, state)?)));
    decided.collect()
}

fn loyal_lieutenants(state: &ArmyState) -> impl Iterator<Item = (General, &State)> {
    let generals = state.running().map(|(id, state)| (general(id), state));
    generals.filter(|(me, state)| *me != COMMANDER && !state.traitor)
}

/// Finds a loyal lieutenant that never decides: it has not decided, although no message is in flight any more. Returns
/// `None` before the commander has given an order, and while a traitor can still send an oral message for which the
/// lieutenant may have to wait.
pub(super) fn undecided(view: &View<'_, Army>) -> Option<General> {
    let actor = &view.protocol.actor;
    let mut lieutenants = loyal_lieutenants(view.state);
    let (waiting, _) = lieutenants.find(|(me, state)| actor.decision(*me, state).is_none())?;
    let commander = view.state.state_of(COMMANDER.index().into())?;
    let has_begun = commander.traitor || commander.order.is_some();
    let mut generals = (0..).map(General).zip(&view.state.locals);
    let is_withheld = generals.any(|(me, local)| {
        local.running.as_ref().is_some_and(|now| now.timers.iter().any(|timer| timer.is_own(me)))
    });
    let waits = !has_begun || (actor.bounds.messages == Messages::Oral && is_withheld);
    (!waits && view.is_quiet()).then_some(waiting)
}

/// Returns the order of a loyal commander; `None` if the commander is a traitor or has not decided
/// yet.
fn order(state: &ArmyState) -> Option<Order> {
    state.state_of(COMMANDER.index().into())?.order
}

/// Finds two loyal lieutenants with different decisions.
pub(super) fn disagreeing(view: &View<'_, Army>) -> Option<[(General, Order); 2]> {
    let decided = decisions(view);
    let (first, rest) = decided.split_first()?;
    rest.iter().find(|(_, order)| *order != first.1).map(|other| [*first, *other])
}

/// Finds a loyal lieutenant that does not follow the order of a loyal commander, and returns its
/// decision.
pub(super) fn disobedient(view: &View<'_, Army>) -> Option<(General, Order)> {
    let order = order(view.state)?;
    decisions(view).into_iter().find(|(_, decided)| *decided != order)
}

fn hear_two_things(_: &Army, (_, one): (Id, &State), (_, other): (Id, &State)) -> bool {
    match (one.told_by(&[COMMANDER]), other.told_by(&[COMMANDER])) {
        (Some(one), Some(other)) => one != other,
        _ => false,
    }
}
