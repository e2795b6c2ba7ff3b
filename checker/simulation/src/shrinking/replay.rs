//! Takes the steps of one run in another, as far as they are possible there.
//!
//! Without an earlier election, all later messages have other terms. A message is therefore recognised by the step that
//! has sent it, and not by its content.

use std::ops::Range;

use checker::search::stepping::{Act, Offer, Steppable, TypedEvent};

use crate::runs::walk::{RandomWalk, Step};

/// Steps, each with its number in the run that it comes from, to which `Offer::born` refers.
pub(crate) type Plan = Vec<(u32, Step)>;

pub(crate) fn plan(steps: &[Step]) -> Plan {
    (1..).zip(steps.iter().copied()).collect()
}

/// Follows a plan, until `ends` returns true for a state. Returns the run, and whether it has ended so.
pub(crate) fn follow<'m>(
    model: &'m dyn Steppable,
    plan: &[(u32, Step)],
    ends: &mut dyn FnMut(&RandomWalk<'m>) -> bool,
) -> (RandomWalk<'m>, bool) {
    let mut walk = RandomWalk::begin(model);
    // For each number of steps in the new run, that in the old one.
    let mut numbers = vec![0];
    let has_ended = ends(&walk)
        || plan.iter().any(|(number, step)| {
            let Some(index) = best_match(walk.run.offers(), &step.offer, &numbers) else {
                return false;
            };
            let is_taken = walk.take(index, step.act).is_some()
                || step.act == Act::Duplicate && walk.take(index, Act::Deliver).is_some();
            numbers.extend(is_taken.then_some(*number));
            is_taken && ends(&walk)
        });
    (walk, has_ended)
}

/// Returns the events of steps that a run has taken.
pub(crate) fn events_of(model: &dyn Steppable, steps: &[Step]) -> Vec<TypedEvent> {
    let mut events = Vec::new();
    follow(model, &plan(steps), &mut |walk| {
        events.extend(walk.steps.last().map(|_| walk.run.last_event()));
        false
    });
    events
}

fn best_match(offers: &[Offer], wanted: &Offer, numbers: &[u32]) -> Option<usize> {
    let kind = |offer: &Offer| (offer.act, offer.actor, offer.from, offer.variant);
    let alike = offers.iter().enumerate().filter(|(_, offer)| kind(offer) == kind(wanted));
    let best = alike.min_by_key(|(_, offer)| {
        let born = numbers[offer.born as usize];
        let has_other_cause = offer.act == Act::Deliver && born != wanted.born;
        (has_other_cause, offer.content != wanted.content, born.abs_diff(wanted.born))
    });
    best.map(|(index, _)| index)
}

/// Returns the plans that lack these steps: with and without their effects, or with a delivery for a duplicate.
pub(super) fn plans_without(steps: &[Step], cut: Range<usize>) -> Vec<Plan> {
    let mut plans = vec![without_effects(steps, &cut), plan(steps)];
    plans[1].drain(cut.clone());
    plans.dedup_by_key(|plan| plan.len());
    if cut.len() == 1 && steps[cut.start].act == Act::Duplicate {
        let mut once = plan(steps);
        once[cut.start].1.act = Act::Deliver;
        plans.push(once);
    }
    plans
}

/// Leaves out some steps, and the deliveries of all messages that follow from them.
fn without_effects(steps: &[Step], cut: &Range<usize>) -> Plan {
    let (mut plan, mut gone) = (plan(steps), vec![false]);
    plan.retain(|(number, step)| {
        let is_orphan = step.offer.act == Act::Deliver && gone[step.offer.born as usize];
        gone.push(is_orphan || cut.contains(&(*number as usize - 1)));
        !gone[*number as usize]
    });
    plan
}

/// Returns a plan for each way to keep only `left` of the actors. Two may have to go at once: a quorum of four servers
/// is no smaller than one of five.
pub(super) fn without_actors(steps: &[Step], actors: usize, left: usize) -> Vec<Plan> {
    /// Limit on the plans, because the number of subsets grows exponentially, and each plan costs a run.
    const MOST: usize = 64;
    // Each plan has the last actor that it has lost. Only earlier ones may follow, so that no set comes twice.
    let mut plans = vec![(plan(steps), actors as u16)];
    for _ in left..actors {
        let fewer = plans.iter().flat_map(|(plan, end)| {
            (0..*end).rev().map(|actor| (without_actor(plan.clone(), actor), actor))
        });
        plans = fewer.take(MOST).collect();
    }
    plans.into_iter().map(|(plan, _)| plan).collect()
}

/// Leaves out the steps of an actor, and gives its index to the next one.
fn without_actor(mut plan: Plan, actor: u16) -> Plan {
    plan.retain(|(_, step)| step.offer.actor != actor && step.offer.from != actor);
    for (_, Step { offer, .. }) in &mut plan {
        offer.actor -= u16::from(offer.actor > actor);
        offer.from -= u16::from(offer.from > actor);
    }
    plan
}
