//! Properties of Totem. `sometimes` properties make sure that the model reaches the interesting situations,
//! because a model that does nothing would violate no other property.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use checker::system::{
    Cause, Condition, Event, Network, Property, Returning, Step, System, SystemState, View,
};
use stateright::actor::Id;

use super::config::ProcessorActor;
use super::ghost_history::{Accepted, History, record};
use super::labels::letter;
use super::scopes::Service;
use super::state::{
    Body, Delivery, Message, Phase, Processor, Ring, RingState, Seq, State, Timer, Token,
};
use super::{Bounds, Group};

/// Returns the properties that are checked in scopes with these bounds.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Group>> {
    let mut properties = safety(bounds);
    if bounds.asks_for_end() {
        properties.push(Property::always(
            "every run ends well without further faults",
            "if no further fault happens, each processor ends up on a ring whose members deliver the same messages, and \
             has delivered all messages that it has accepted",
            Condition::System(|view| bad_end(view).is_none()),
        ));
    }
    properties.extend(reachability(bounds));
    properties
}

/// Returns the properties that must hold in every state.
fn safety(bounds: &Bounds) -> Vec<Property<Group>> {
    let mut properties: Vec<Property<Group>> = vec![
        Property::always(
            "one token for a ring and a number",
            "the members of a ring accept only one token with each number, and ignore its copies",
            Condition::Aux(|_, history: &History| history.taken_twice.is_none()),
        ),
        Property::always(
            "one order for all members of a ring",
            "on a ring, all processors deliver the same message under the same number",
            Condition::Aux(|_, history: &History| history.out_of_order.is_none()),
        ),
        Property::always(
            "no message is delivered beyond a gap",
            "on a ring, a message is delivered only after all messages with lower numbers",
            Condition::Actor(|_, _, state: &State| !delivers_beyond_gap(state)),
        ),
        Property::always(
            "who goes on together has delivered the same",
            "processors that move together from one ring to the next have delivered the same \
             messages of the old ring",
            Condition::Pair(|_, (_, one): (Id, &State), (_, other): (Id, &State)| {
                different_deliveries(one, other).is_none()
            }),
        ),
    ];
    if bounds.timeouts > 0 {
        properties.push(Property::always(
            "recovery ends for all members at once",
            "when a member of a new ring ends its recovery, the others have all messages of their old ring that were sent \
             again, because nobody sends these messages once more",
            Condition::Pair(|_, (_, one): (Id, &State), (_, other): (Id, &State)| {
                unrecovered(one, other).or_else(|| unrecovered(other, one)).is_none()
            }),
        ));
    }
    properties.push(Property::always(
        "each message is delivered once on its own ring",
        "a processor delivers no message twice, and delivers all messages of a ring before it reports the next ring",
        Condition::Actor(|_, _, state: &State| misplaced_report(state).is_none()),
    ));
    if bounds.may_leave_out_messages() {
        properties.push(Property::always(
            "no message is delivered without its causes",
            "before a processor delivers a message, it delivers all messages of the ring that the sender had \
             broadcast or delivered when it broadcast this one",
            Condition::ActorAndAux(|_, _, state: &State, history: &History| {
                missing_cause(state, history).is_none()
            }),
        ));
    }
    if bounds.asks_for_end() {
        properties.push(Property::always(
            "the highest ring number is saved",
            "the highest ring number that a processor has heard of is on its stable storage, so that it does not use the \
             number again after a restart",
            Condition::System(|view| unsaved_number(view.state).is_none()),
        ));
    }
    if bounds.service == Service::Safe {
        properties.push(Property::always(
            "safe messages reach every member",
            "every member of a ring has each message that was delivered as safe, unless the member has crashed",
            Condition::System(|view| missing_safe_message(view).is_none()),
        ));
    }
    properties
}

fn reachability(bounds: &Bounds) -> Vec<Property<Group>> {
    let Bounds { processors, service, messages, passes, .. } = *bounds;
    if bounds.asks_for_end() {
        // The property about the end already makes sure that the processors do something. The search itself may be
        // too short for other properties.
        return vec![Property::sometimes(
            "a message is sent again",
            "a processor has repeated the token, or its proposal for a new ring",
            Condition::System(|view| {
                view.state.spent.timers.last().is_some_and(|fired| *fired > 0)
            }),
        )];
    }
    let mut properties: Vec<Property<Group>> = Vec::new();
    // With the safe service, a message is delivered only in the second rotation of the token, so the scope
    // must allow two rotations.
    if messages >= 1 && (service == Service::Agreed || passes >= 2 * processors) {
        properties.push(Property::sometimes(
            "everybody has delivered everything",
            "every running processor has delivered all messages",
            Condition::System(|view: &View<'_, Group>| {
                let all = usize::from(view.protocol.actor.bounds.messages);
                let mut running = view.state.running();
                running.all(|(_, state)| messages_of(state).count() == all)
            }),
        ));
    }
    if messages >= 2 && service == Service::Agreed {
        properties.push(Property::sometimes(
            "a message waits for the one before it",
            "a processor has received a message, but not yet every message with a lower number",
            Condition::Actor(|_, _, state: &State| {
                let last = state.ring.packets.keys().last().copied().unwrap_or(0);
                last > state.ring.aru()
            }),
        ));
    }
    if passes >= processors {
        properties.extend(new_rings(bounds));
    }
    properties
}

/// Returns the reachability properties about new rings that are possible within these bounds.
fn new_rings(bounds: &Bounds) -> Vec<Property<Group>> {
    let Bounds { messages, timeouts, exclusions, crashes, restarts, .. } = *bounds;
    let asked = [
        (
            timeouts >= 1,
            Property::sometimes(
                "a new ring is formed",
                "a processor has left the first ring, and can deliver messages on a later one",
                Condition::Actor(|_, _, state: &State| is_renewed(state)),
            ),
        ),
        (
            timeouts >= 1 && crashes == restarts,
            Property::sometimes(
                "everybody is on a new ring",
                "all processors are members of a later ring than the first one",
                Condition::Actor(|group: &Group, _, state: &State| {
                    let all = usize::from(group.actor.bounds.processors);
                    is_renewed(state) && state.ring.members.len() == all
                }),
            ),
        ),
        (
            timeouts >= 1 && messages >= 1,
            Property::sometimes(
                "a message comes over from the old ring",
                "not all members had the message when the old ring ended, so it is broadcast again on the new ring",
                Condition::Actor(|_, _, state: &State| {
                    state.ring.packets.values().any(|body| matches!(body, Body::Old { .. }))
                }),
            ),
        ),
        (
            timeouts >= 1 && exclusions >= 1,
            Property::sometimes(
                "a ring goes on without somebody",
                "all processors except one are members of a new ring",
                Condition::Actor(|group: &Group, _, state: &State| {
                    let all = usize::from(group.actor.bounds.processors);
                    is_renewed(state) && state.ring.members.len() + 1 == all
                }),
            ),
        ),
        (
            crashes >= 1 && restarts >= 1,
            Property::sometimes(
                "somebody who was down joins again",
                "all processors are members of a new ring, and one of them has crashed before",
                Condition::ActorAndAux(|group: &Group, _, state: &State, history: &History| {
                    let all = usize::from(group.actor.bounds.processors);
                    history.crashed.len() > 0
                        && is_renewed(state)
                        && state.ring.members.len() == all
                }),
            ),
        ),
    ];
    asked.into_iter().filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Returns whether a processor has left the first ring, and its present ring has completed recovery.
pub(super) fn is_renewed(state: &State) -> bool {
    state.phase == Phase::Operational && state.ring.id.number > 1
}

/// Returns the clients' messages that a processor has delivered, each with its ring and its number there.
pub(super) fn messages_of(state: &State) -> impl Iterator<Item = (Ring, Seq, u8)> {
    state.delivered.iter().filter_map(|delivery| match *delivery {
        Delivery::Message { ring, seq, message, .. } => Some((ring, seq, message)),
        Delivery::Ring(..) => None,
    })
}

/// Change of a processor from one ring to the next, as its application sees it.
struct Change {
    from: Ring,
    to: Ring,
    /// Messages that the processor delivered after it had reported the ring `from`, and before it reported
    /// the ring `to`.
    messages: BTreeSet<(Ring, Seq, u8)>,
}

/// Returns all changes of a processor from one ring to the next, in order.
fn changes(state: &State) -> Vec<Change> {
    let mut changes = Vec::new();
    let (mut last, mut messages) = (None, BTreeSet::new());
    for delivery in &state.delivered {
        match *delivery {
            Delivery::Message { ring, seq, message, .. } => {
                messages.insert((ring, seq, message));
            }
            Delivery::Ring(to, _) => {
                if let Some(from) = last.replace(to) {
                    changes.push(Change { from, to, messages: std::mem::take(&mut messages) });
                }
            }
        }
    }
    changes
}

/// Finds a ring that two processors have joined from the same previous ring, although they delivered
/// different messages between the reports of these two rings.
pub(super) fn different_deliveries(one: &State, other: &State) -> Option<Ring> {
    let others = changes(other);
    changes(one).into_iter().find_map(|change| {
        let same =
            others.iter().find(|other| (other.from, other.to) == (change.from, change.to))?;
        (same.messages != change.messages).then_some(change.to)
    })
}

/// Finds a report that a processor repeats or makes too late: a ring or a message that it has reported before, or a
/// message of a ring that has already ended for its application.
pub(super) fn misplaced_report(state: &State) -> Option<Delivery> {
    let reports = state.delivered.iter().enumerate();
    let mut misplaced = reports.filter(|(index, report)| {
        let earlier = &state.delivered[..*index];
        let mut rings = earlier.iter().filter_map(|earlier| match earlier {
            Delivery::Ring(ring, _) => Some(*ring),
            Delivery::Message { .. } => None,
        });
        match **report {
            Delivery::Ring(ring, _) => rings.next_back().is_some_and(|last| last.number >= ring.number),
            Delivery::Message { ring, message, .. } => {
                let is_same = |earlier: &Delivery| {
                    matches!(earlier, Delivery::Message { message: other, .. } if *other == message)
                };
                rings.next_back() != Some(ring) || earlier.iter().any(is_same)
            }
        }
    });
    misplaced.next().map(|(_, report)| *report)
}

/// Returns whether a processor has delivered messages beyond one that it lacks, on its present ring or on the old one.
pub(super) fn delivers_beyond_gap(state: &State) -> bool {
    let old = state.old.as_ref();
    state.ring.delivered > state.ring.aru() || old.is_some_and(|old| old.delivered > old.aru())
}

/// Finds a message that the processor `done` has received again before it ended its recovery, and that `other` still
/// lacks on the same ring. Returns the number of the message on the old ring.
pub(super) fn unrecovered(done: &State, other: &State) -> Option<Seq> {
    let is_early = done.phase == Phase::Operational
        && done.ring.id == other.ring.id
        && matches!(other.phase, Phase::Recovery { .. });
    let old = other.old.as_ref().filter(|_| is_early)?;
    done.ring.packets.values().find_map(|body| match body {
        Body::Old { ring, seq, .. } if *ring == old.id && !old.messages.contains_key(seq) => {
            Some(*seq)
        }
        _ => None,
    })
}

/// Finds a processor that has not saved the highest ring number that it has heard of.
pub(super) fn unsaved_number(state: &SystemState<Group>) -> Option<Id> {
    let is_saved = |(id, local): &(Id, &State)| {
        state.locals[usize::from(*id)].storage == Some(local.highest_ring)
    };
    state.running().find(|local| !is_saved(local)).map(|(id, _)| id)
}

/// Finds a message that a processor has delivered before one of its causes, or without it. Returns the message and
/// the cause. Earlier messages that the same processor has accepted count as causes, too, if they are delivered.
pub(super) fn missing_cause(state: &State, history: &History) -> Option<[u8; 2]> {
    let accepted = history.accepted.get()?;
    let delivered: Vec<u8> = messages_of(state).map(|(_, _, message)| message).collect();
    delivered.iter().enumerate().find_map(|(index, message)| {
        let Accepted { by, causes } = accepted.get(message)?;
        let (before, after) = delivered.split_at(index);
        let is_earlier = |other: &&u8| {
            *other < message && accepted.get(other).is_some_and(|other| other.by == *by)
        };
        let missing = causes.iter().find(|cause| !before.contains(cause));
        Some([*message, *missing.or_else(|| after.iter().find(is_earlier))?])
    })
}

// The end of a run -------------------------------------------------------------------------------

/// Highest number of times that each processor stops waiting for the others in [`bad_end`].
const MOST_ROUNDS: usize = 16;

/// Number of new rings after which a run without faults counts as a livelock.
const MOST_RINGS: u8 = 48;

/// Continues a run without further faults, and finds a processor that is in trouble at its end. Returns this
/// processor with a description of the trouble. States in which messages are in flight are left out, because the
/// run continues to a state without them.
pub(super) fn bad_end(view: &View<'_, Group>) -> Option<(Id, String)> {
    let (group, state) = (view.protocol, view.state);
    let Bounds { processors, passes, .. } = group.actor.bounds;
    let is_quiet = || View { protocol: &stopped_after(group, passes), state }.is_quiet();
    if goes_on(state) || !is_quiet() {
        return None;
    }
    // Lets the token go round often enough to form a new ring, and to deliver all messages there.
    let later = stopped_after(group, passes + 7 * processors);
    let has_to_unite = has_to_unite(state);
    let may_exclude = !has_to_unite || state.running().count() < state.locals.len();
    let is_livelock = |end: &SystemState<Group>| {
        highest_ring(end).saturating_sub(highest_ring(state)) >= MOST_RINGS
    };
    // Processors exclude others only after they have repeated the messages that were lost.
    let calm = |state: &SystemState<Group>| {
        let view = View { protocol: &later, state };
        view.after_calm_until(Returning::Nobody, |timer| *timer != Timer::Consensus, &is_livelock)
    };
    let trouble = |end: &SystemState<Group>| {
        if is_livelock(end) || !(View { protocol: &later, state: end }).is_settled() {
            let (id, _) = end.running().max_by_key(|(_, local)| local.highest_ring)?;
            return Some((id, "never stays on a ring".to_owned()));
        }
        trouble_at_end(group, end, has_to_unite)
    };
    let mut end = calm(&with_ordered_links(state));
    for id in (0..MOST_ROUNDS).flat_map(|_| 0..state.locals.len()).map(Id::from) {
        let trouble = trouble(&end);
        if trouble.is_none() || !may_exclude {
            return trouble;
        }
        if let Some(next) = after_consensus_timeout(&later, &end, id) {
            end = calm(&next);
        }
    }
    trouble(&end)
}

/// Lets a processor stop waiting for the others; `None` if it does not wait.
fn after_consensus_timeout(
    group: &Group,
    state: &SystemState<Group>,
    actor: Id,
) -> Option<SystemState<Group>> {
    let before = state.state_of(actor).filter(|local| matches!(local.phase, Phase::Gather(_)))?;
    let system = System::new(group.clone()).expect("the search has the same bounds");
    let next = system.single_step(state, &Event::Timeout { actor, timer: Timer::Consensus })?;
    // A single step records nothing, but a processor that is left alone delivers messages in it.
    let step = Step {
        actor,
        cause: Cause::Timeout(&Timer::Consensus),
        before: Some(before),
        after: next.state.state_of(actor),
        sent: &next.sent,
    };
    let mut history = Cow::Borrowed(&*state.aux);
    record(group, &mut history, &step);
    Some(SystemState { aux: Arc::new(history.into_owned()), ..next.state })
}

/// Returns the same state with ordered links, on which a message is used up even if its receiver ignores it. An
/// unordered network keeps such a message until it has an effect. That is a further fault, and one without end: each
/// change of the ring leaves ignored proposals behind, which then break a later ring.
fn with_ordered_links(state: &SystemState<Group>) -> SystemState<Group> {
    let mut links: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for sent in state.network.in_flight() {
        links.entry((sent.from, sent.to)).or_default().push(sent.message);
    }
    SystemState { network: Network::Ordered(links.into_iter().collect()), ..state.clone() }
}

fn highest_ring(state: &SystemState<Group>) -> u8 {
    state.running().map(|(_, local)| local.highest_ring).max().unwrap_or(0)
}

/// Returns the same system, except that the token of each ring stops after this number of passes.
fn stopped_after(group: &Group, last_token: u8) -> Group {
    Group { actor: ProcessorActor { last_token, ..group.actor.clone() } }
}

/// Returns whether all processors work on rings without any trouble.
fn goes_on(state: &SystemState<Group>) -> bool {
    state
        .running()
        .all(|(id, local)| has_token(state, &local.ring) && trouble_of(state, id, local).is_none())
}

/// Returns whether a ring has a token. A processor that is alone on its ring needs none.
fn has_token(state: &SystemState<Group>, ring: &RingState) -> bool {
    ring.members.len() == 1 || next_token(state, ring.id).is_some()
}

/// Returns the token of a ring that is on its way to a member.
fn next_token(state: &SystemState<Group>, ring: Ring) -> Option<&Token> {
    let Network::Unordered(flying) = &state.network else { return None };
    flying.iter().find_map(|(envelope, _)| match &envelope.message {
        Message::Token(token) if token.ring == ring => {
            let receiver = &state.state_of(envelope.to)?.ring;
            (receiver.id == ring && receiver.token < token.number).then_some(token)
        }
        _ => None,
    })
}

/// Returns whether the last token that a processor has passed on still asks for packets.
fn is_asked_in_vain(ring: &RingState) -> bool {
    let last = ring.last.get().and_then(Option::as_ref);
    last.is_some_and(|token| !token.requests.is_empty())
}

/// Returns whether all running processors have to belong to one ring at the end of the run. This is so if one of them
/// looks for the others, and nobody has excluded anybody.
fn has_to_unite(state: &SystemState<Group>) -> bool {
    let looks = |(_, local): (Id, &State)| match &local.phase {
        Phase::Gather(_) => true,
        _ => !has_token(state, &local.ring),
    };
    let excludes = |(_, local): (Id, &State)| match &local.phase {
        Phase::Gather(gathering) => gathering.failed.len() > 0,
        phase => *phase != Phase::Operational,
    };
    state.running().any(looks) && !state.running().any(excludes)
}

fn trouble_at_end(
    group: &Group,
    end: &SystemState<Group>,
    has_to_unite: bool,
) -> Option<(Id, String)> {
    let mut running = end.running();
    let found = running.find_map(|(id, local)| Some((id, trouble_of(end, id, local)?)));
    let apart = || {
        let (id, _) = end
            .running()
            .find(|(_, local)| has_to_unite && local.ring.members.len() < end.running().count())?;
        Some((id, "does not find all other processors".to_owned()))
    };
    let violated = || {
        let broken = safety(&group.actor.bounds).into_iter().find(|p| !p.is_satisfied(group, end));
        let (id, _) = end.running().next()?;
        broken.map(|property| (id, format!("takes part in a violation of `{}`", property.name)))
    };
    let asks = || {
        let (id, _) = end.running().find(|(_, local)| is_asked_in_vain(&local.ring))?;
        Some((id, "goes on asking for packets that all members have".to_owned()))
    };
    found.or_else(apart).or_else(violated).or_else(asks)
}

/// Describes why a processor does not work as it should: its ring does not work, or a message that it has accepted is
/// not delivered.
fn trouble_of(state: &SystemState<Group>, id: Id, local: &State) -> Option<String> {
    let works_with = |member: Processor| {
        state.state_of(Id::from(member.index())).is_some_and(|other| {
            let is_same = other.ring.id == local.ring.id && latest(other) == latest(local);
            is_same && other.phase == Phase::Operational
        })
    };
    if !local.ring.members.iter().all(works_with) {
        return Some("has no ring whose members all deliver the same messages".to_owned());
    }
    let me = Processor(usize::from(id) as u8);
    let accepted = state.aux.accepted.get().filter(|_| !state.aux.crashed.contains(me))?;
    let mut mine = accepted.iter().filter(|(_, accepted)| accepted.by == me);
    let is_delivered = |message: u8| messages_of(local).any(|(_, _, other)| other == message);
    let (lost, _) = mine.find(|(message, _)| !is_delivered(**message))?;
    Some(format!("never delivers {}, which it has accepted", letter(*lost)))
}

/// Returns what a processor has reported since it moved to its present ring.
fn latest(state: &State) -> &[Delivery] {
    let ring = state.delivered.iter().rposition(|report| matches!(report, Delivery::Ring(..)));
    &state.delivered[ring.unwrap_or(0)..]
}

/// Finds a message that was delivered as safe, although a member of the ring does not have it. Returns this
/// member, the ring, and the number of the message.
pub(super) fn missing_safe_message(view: &View<'_, Group>) -> Option<(Id, Ring, Seq)> {
    let (history, order) = (&view.state.aux, &view.state.aux.order);
    let safe = history.safe.iter().flat_map(|(ring, last)| {
        let messages = order.get(ring).into_iter().flat_map(|order| order.keys());
        messages.filter(move |seq| *seq <= last).map(move |seq| (*ring, *seq))
    });
    let running = || {
        let name = |id: Id| Processor(usize::from(id) as u8);
        view.state.running().filter(move |(id, _)| !history.crashed.contains(name(*id)))
    };
    safe.into_iter().find_map(|(ring, seq)| {
        let misses = |(_, state): &(Id, &State)| was_member(state, ring) && !has(state, ring, seq);
        running().find(misses).map(|(id, _)| (id, ring, seq))
    })
}

fn was_member(state: &State, ring: Ring) -> bool {
    let has_delivered =
        |delivery: &Delivery| matches!(delivery, Delivery::Ring(id, _) if *id == ring);
    state.ring.id == ring || state.delivered.iter().any(has_delivered)
}

/// Returns whether a processor has received the message with the number `seq` of a ring, delivered or not.
fn has(state: &State, ring: Ring, seq: Seq) -> bool {
    let is_old =
        state.old.as_ref().is_some_and(|old| old.id == ring && old.messages.contains_key(&seq));
    let packet = state.ring.packets.get(&seq).filter(|_| state.ring.id == ring);
    let is_there = packet.is_some_and(|body| matches!(body, Body::Message(_)));
    is_old || is_there || messages_of(state).any(|(r, s, _)| (r, s) == (ring, seq))
}
