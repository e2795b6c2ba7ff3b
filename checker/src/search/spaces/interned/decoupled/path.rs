//! Removes the detours from a sequence of local transitions, and turns it into events of the plain model, in which a
//! delivery uses its message up.

use super::region::Explorer;
use super::sets::{Centre, members};
use super::shared::Shared;
use crate::search::common::path::Trail;
use crate::search::common::untyped_values::Part;
use crate::search::spaces::interned::machines::actor_system_interface::{Event, Input, Number};
use crate::search::spaces::interned::machines::event_codes::event_code;
use crate::search::spaces::interned::tables::local_transitions::LocalTransition;

/// Number of steps after which shrinking gives up. Steps, unlike seconds, are the same in every run.
const EFFORT: usize = 2_000_000;

/// Returns a path from these outcomes to the property that the explorer's judge wants; `None` if they do not show it.
pub(super) fn path(explorer: &mut Explorer<'_>, outcomes: &[u32]) -> Option<Trail<Part>> {
    let shared = explorer.shared;
    let transitions =
        outcomes.iter().map(|outcome| &**shared.space.tables.outcomes.transition(*outcome));
    let mut best = execute(explorer, &transitions.collect::<Vec<_>>())?;
    let (mut place, mut failures, mut spent) = (0, 0, 0);
    while failures < best.len() && spent < EFFORT {
        place = (place + best.len() - 1) % best.len();
        let plans = simplifications(&best, place);
        spent += plans.len() * best.len();
        let mut runs = plans.iter().filter_map(|plan| execute(explorer, plan));
        match runs.find(|run| run.len() < best.len()) {
            Some(shorter) => (best, failures) = (shorter, 0),
            None => failures += 1,
        }
    }
    let best = without_duplicates(explorer, &best).unwrap_or(best);
    let best = execute(explorer, &with_late_crashes(&best)).unwrap_or(best);
    Some(shared.space.follow(0, &event_codes(shared, &best)))
}

type Plan<'s> = Vec<&'s LocalTransition>;

/// Returns the plans that lack some steps of one actor, from the step at `first` on.
fn simplifications<'s>(plan: &[&'s LocalTransition], first: usize) -> Vec<Plan<'s>> {
    let own: Vec<_> =
        (first..plan.len()).filter(|place| plan[*place].slot == plan[first].slot).collect();
    let without = |cut: &[usize]| {
        (0..plan.len()).filter(|place| !cut.contains(place)).map(|place| plan[place]).collect()
    };
    (1..=own.len()).rev().map(|count| without(&own[..count])).collect()
}

/// Moves each crash to its restart, as a system without downtime needs it.
fn with_late_crashes<'s>(plan: &[&'s LocalTransition]) -> Plan<'s> {
    let mut plan = plan.to_vec();
    for restart in 0..plan.len() {
        if plan[restart].input == Input::Restart
            && let Some(crash) =
                plan[..restart].iter().rposition(|step| step.slot == plan[restart].slot)
        {
            plan[crash..restart].rotate_left(1);
        }
    }
    plan
}

/// Gives the inputs of a plan to the actors, as far as they are possible, until the wanted property shows. Returns the
/// transitions up to there.
fn execute<'s>(explorer: &mut Explorer<'s>, plan: &[&LocalTransition]) -> Option<Plan<'s>> {
    let shared = explorer.shared;
    let tables = &shared.space.tables;
    let (mut centre, mut row) = shared.initial.clone();
    let mut sent = shared.initial_messages.clone();
    let (mut taken, mut steps) = (Vec::new(), Vec::new());
    let mut plan = plan.iter();
    while explorer.judge.shown(centre, &row) == 0 {
        let begun = Centre { history: explorer.closer.begun(centre.history), ..centre };
        let step = plan.find_map(|wanted| {
            let mail = match wanted.input {
                Input::Message(message) => Some(stand_in(shared, &sent, message)?),
                _ => None,
            };
            let local = shared.locals.get(row[members(wanted.slot)])[0];
            explorer.closer.steps.list(local, mail.as_slice(), begun, &mut steps);
            steps.iter().copied().find(|step| {
                match (tables.outcomes.transition(step.outcome).input, wanted.input) {
                    (Input::Message(_), _) | (Input::Client(_), Input::Client(_)) => true,
                    (input, wanted) => input == wanted,
                }
            })
        })?;
        let transition = &**tables.outcomes.transition(step.outcome);
        row[members(transition.slot)] = shared.locals.number([step.after]);
        if !shared.is_within(&row) {
            return None;
        }
        centre = step.centre;
        sent.extend(&transition.sent);
        taken.push(transition);
    }
    Some(taken)
}

/// Returns a message if it was sent, and otherwise the last one on its link: without an earlier election, for example,
/// all messages have other terms.
fn stand_in(shared: &Shared<'_>, sent: &[Number], message: Number) -> Option<Number> {
    let link = |message| {
        let facts = shared.space.tables.message_facts(message);
        (facts.from, facts.to)
    };
    match sent.contains(&message) {
        true => Some(message),
        false => sent.iter().copied().rfind(|other| link(*other) == link(message)),
    }
}

/// Lets timers send again what the network would otherwise have to duplicate. `None` unless no duplicate remains.
fn without_duplicates<'s>(explorer: &mut Explorer<'s>, plan: &Plan<'s>) -> Option<Plan<'s>> {
    let shared = explorer.shared;
    let outcomes = &shared.space.tables.outcomes;
    let lacking = lacking_copies(shared, plan);
    let Some(&(delivery, message)) = lacking.first() else { return Some(plan.clone()) };
    for (place, step) in plan[..delivery].iter().enumerate() {
        let own =
            shared.space.own_outcomes(step.slot, step.after, shared.initial.0.counters, false);
        for resend in own.iter().map(|(outcome, _)| &**outcomes.transition(*outcome)) {
            if resend.sent.contains(&message)
                && let Some(longer) =
                    execute(explorer, &[&plan[..=place], &[resend], &plan[place + 1..]].concat())
                && lacking_copies(shared, &longer).len() < lacking.len()
            {
                return without_duplicates(explorer, &longer);
            }
        }
    }
    None
}

/// Returns the places and messages of the deliveries for which all sent copies are used up.
fn lacking_copies(shared: &Shared<'_>, plan: &[&LocalTransition]) -> Vec<(usize, Number)> {
    let (mut in_flight, mut lacking) = (shared.initial_messages.clone(), Vec::new());
    for (place, step) in plan.iter().enumerate() {
        if let Input::Message(message) = step.input {
            match in_flight.iter().position(|one| *one == message) {
                Some(copy) => drop(in_flight.swap_remove(copy)),
                None => lacking.push((place, message)),
            }
        }
        in_flight.extend(&step.sent);
    }
    lacking
}

/// Encodes the events. A delivery leaves a copy only if a later one would find none.
fn event_codes(shared: &Shared<'_>, plan: &[&LocalTransition]) -> Vec<u32> {
    let mut codes: Vec<_> =
        plan.iter().map(|step| event_code(step.slot, Event::Own(step.input))).collect();
    for (place, message) in lacking_copies(shared, plan) {
        if let Some(earlier) =
            plan[..place].iter().rposition(|one| one.input == Input::Message(message))
        {
            codes[earlier] = event_code(plan[earlier].slot, Event::Duplicate(message));
        }
    }
    codes
}
