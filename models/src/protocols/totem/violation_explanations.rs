//! Explains a violation of a property of Totem in one sentence, which names the processors that cause the
//! violation, and the steps in which they act.

use checker::system::{Course, Place, View, Witness};
use stateright::actor::Id;

use super::Group;
use super::ghost_history::History;
use super::labels::letter;
use super::properties::{
    bad_end, delivers_beyond_gap, different_deliveries, misplaced_report, missing_cause,
    missing_safe_message, unrecovered, unsaved_number,
};
use super::state::{Delivery, Processor, State};

/// The path that is explained.
type Run<'a> = Course<'a, Group>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let history = run.aux();
    match property {
        "one token for a ring and a number" => {
            let place = done(run, (history.taken_twice?, "accepts the token"), |history| {
                history.taken_twice
            });
            Some(
                Witness::of(place).say(
                    " accepts a token with a number that another processor has already accepted",
                ),
            )
        }
        "one order for all members of a ring" => {
            let place = done(run, (history.out_of_order?, "delivers another message"), |history| {
                history.out_of_order
            });
            Some(Witness::of(place).say(" delivers a message under the number of another message"))
        }
        "no message is delivered beyond a gap" => {
            let (id, state) = run.who(|_, state| delivers_beyond_gap(state))?;
            let old = state.old.as_ref().filter(|_| state.ring.delivered <= state.ring.aru());
            let last = old.map_or(state.ring.delivered, |old| old.delivered);
            let text = format!(" delivers message {last}, but has not received an earlier one");
            Some(Witness::of(run.is(id, "delivers it", delivers_beyond_gap)?).say(text))
        }
        "who goes on together has delivered the same" => {
            let [one, other] =
                run.pair(|one, other| different_deliveries(one.1, other.1).is_some())?;
            let ring = different_deliveries(one.1, other.1)?;
            let is_on =
                |delivery: &Delivery| matches!(delivery, Delivery::Ring(id, _) if *id == ring);
            let places = [one.0, other.0]
                .into_iter()
                .filter_map(|id| run.is(id, "goes on", |state| state.delivered.iter().any(is_on)));
            let text = format!(
                " moved together to the ring {ring}, but had delivered different messages before"
            );
            Some(Witness::all(places).say(text))
        }
        "recovery ends for all members at once" => early_end(run),
        "each message is delivered once on its own ring" => misplaced(run),
        "no message is delivered without its causes" => {
            let (id, state) = run.who(|_, state| missing_cause(state, history).is_some())?;
            let [message, cause] = missing_cause(state, history)?.map(letter);
            let is_so = |state: &State| missing_cause(state, history).is_some();
            let text = format!(
                " delivers {message} without {cause}, which the sender of {message} knew before"
            );
            Some(Witness::of(run.is(id, "delivers it", is_so)?).say(text))
        }
        "the highest ring number is saved" => {
            let id = unsaved_number(run.last())?;
            let place = run.since(id, "hears of it", |state| unsaved_number(state) == Some(id));
            Some(
                Witness::of(place)
                    .say(" has not saved the highest ring number that it has heard of"),
            )
        }
        "every run ends well without further faults" => {
            let (id, trouble) = bad_end(&View { protocol: run.protocol, state: run.last() })?;
            let state = run.last().state_of(id)?;
            let place = run.is(id, "reaches its present state", |earlier| earlier == state)?;
            Some(Witness::of(place).say(format!(" {trouble}, if no further fault happens")))
        }
        "safe messages reach every member" => {
            let view = View { protocol: run.protocol, state: run.last() };
            let (id, ring, seq) = missing_safe_message(&view)?;
            let safe = run.made("delivers the message as safe", |state| {
                state.aux.safe.get(&ring).is_some_and(|last| *last >= seq)
            });
            let name = Processor(usize::from(id) as u8);
            Some(
                Witness::of(safe)
                    .say(format!(" delivers message {seq} as safe, but {name} does not have it")),
            )
        }
        _ => None,
    }
}

/// Names the processor that has ended its recovery before another one had all messages.
fn early_end(run: &Run<'_>) -> Option<Witness> {
    let pair = run.pair(|one, other| unrecovered(one.1, other.1).is_some());
    let [one, other] = pair.or_else(|| {
        run.pair(|one, other| unrecovered(other.1, one.1).is_some()).map(|[a, b]| [b, a])
    })?;
    let seq = unrecovered(one.1, other.1)?;
    let done = run.is(one.0, "ends its recovery", |state| state.phase == one.1.phase)?;
    let name = Processor(usize::from(other.0) as u8);
    let text = format!(" ends its recovery, but {name} still lacks message {seq} of its old ring");
    Some(Witness::of(done).say(text))
}

/// Finds the step in which the processor `who` did something wrong. `what` selects the field of the auxiliary
/// history that names this processor from then on.
fn done(
    run: &Run<'_>,
    (who, did): (Processor, &str),
    what: impl Fn(&History) -> Option<Processor>,
) -> Place {
    let id = Id::from(who.index());
    run.since(id, did, |state| what(&state.aux) == Some(who))
}

/// Names the processor that has reported a ring or a message twice, or too late.
fn misplaced(run: &Run<'_>) -> Option<Witness> {
    let (id, state) = run.who(|_, state| misplaced_report(state).is_some())?;
    let text = match misplaced_report(state)? {
        Delivery::Ring(ring, _) => format!(" reports the ring {ring} after a later one"),
        Delivery::Message { ring, message, .. } => {
            let message = letter(message);
            format!(" delivers {message} of the ring {ring} twice, or after a later ring")
        }
    };
    let is_so = |state: &State| misplaced_report(state).is_some();
    Some(Witness::of(run.is(id, "reports it", is_so)?).say(text))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use checker::system::SystemState;

    use super::super::Totem;
    use super::super::state::{Body, Phase};
    use super::*;
    use crate::protocols::shared::test_violation_explanation::witness;

    fn state_of(state: &mut SystemState<Group>, processor: usize) -> &mut State {
        let running = &mut Arc::make_mut(&mut state.locals[processor]).running;
        &mut running.as_mut().expect("a processor").state
    }

    #[test]
    fn witness_names_a_processor_that_ends_its_recovery_too_early() {
        let property = "recovery ends for all members at once";
        let said = witness(&Totem, "interrupted", property, |state| {
            let sender = state_of(state, 1);
            let old = sender.old.as_ref().expect("an old ring");
            let (ring, message) = (old.id, old.messages[&1]);
            sender.ring.packets.insert(1, Body::Old { ring, seq: 1, message });
            sender.phase = Phase::Operational;
        });
        assert_eq!(said, "1 (1) ends its recovery, but P1 still lacks message 1 of its old ring");
    }

    #[test]
    fn witness_names_misplaced_reports_and_unsaved_numbers() {
        let property = "each message is delivered once on its own ring";
        let said = witness(&Totem, "interrupted", property, |state| {
            let delivered = &mut state_of(state, 0).delivered;
            delivered.push(delivered[0]);
        });
        assert_eq!(said, "0 (1) reports the ring 1.P1 after a later one");
        let said = witness(&Totem, "interrupted", "the highest ring number is saved", |state| {
            state_of(state, 0).highest_ring += 1;
        });
        assert_eq!(said, "0 (1) has not saved the highest ring number that it has heard of");
    }
}
