//! Properties of the register on quorums. `sometimes` properties make sure that the model reaches the
//! interesting situations, because a model that does nothing would violate no other property.

use checker::system::{Condition, Network, Property, Returning, SystemState, View};
use linearize::Level;
use stateright::actor::Id;

use super::algorithm::Operation;
use super::ghost_history::{Answered, History, client_of};
use super::state::{Phase, Record, Role, State, Timer, Value};
use super::{Bounds, Register};
use crate::consistency_levels;
use crate::protocols::shared::Name;
use registry::register_histories::{self, Call};

/// Returns the properties that are checked in scopes with these bounds.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Register>> {
    let mut properties = vec![Property::always(
        "validity",
        "a read returns only a value that was written",
        Condition::Aux(|_, history: &History| invented(history).is_none()),
    )];
    if bounds.reads_find_writes() && bounds.writeback == 1 {
        properties.push(Property::always(
            "linearizability",
            "clients see a single register, in which each operation takes effect at one moment \
             between its call and its return (R + W > N, and reads write back)",
            Condition::Aux(|_, history: &History| is_linearizable(history)),
        ));
    } else if bounds.reads_find_writes() {
        properties.push(Property::always(
            "regularity",
            "a read returns the last value that was written before it, or one that is being written \
             (R + W > N)",
            Condition::Aux(|_, history: &History| history.register.is_regular()),
        ));
    }
    properties.extend(at_the_end(bounds));
    properties.push(Property::always(
        "an operation with enough replicas returns",
        "if no message is lost, an operation returns as soon as its client reaches R replicas for \
         reading and W for writing",
        Condition::System(|view| has_effective_messages(view) || unanswered(view).is_none()),
    ));
    if bounds.partition == 1 {
        properties.push(Property::always(
            "who reaches too few is not answered",
            "on the smaller side of a partition, which has one replica, no operation that needs more \
             replicas returns before the network heals",
            Condition::Aux(|register: &Register, history: &History| {
                answered_alone(register, history).is_none()
            }),
        ));
    }
    properties.extend(reachability(bounds));
    properties
}

/// Returns the properties about the end of a run, when writes have ended and the network has healed.
fn at_the_end(bounds: &Bounds) -> Vec<Property<Register>> {
    let mut properties = Vec::new();
    // A single writer needs no answers to choose a higher timestamp than that of its last write.
    if bounds.reads_find_writes() || bounds.writers == 1 {
        properties.push(Property::always(
            "nothing acknowledged is lost",
            "when writes have ended and the network has healed, the newest record is one that a read \
             of a linearizable register could return (R + W > N, or a single writer)",
            Condition::System(|view| has_effective_messages(view) || lost_record(view).is_none()),
        ));
    }
    // Demands convergence only if no message can be lost, or if hints or anti-entropy replace lost messages.
    // Read repair is not enough, because there may be no further read.
    if bounds.losses == 0 || bounds.hints == 1 || bounds.exchange == 1 {
        properties.push(Property::always(
            "replicas converge",
            "when writes have ended and the network has healed, all replicas get the same record",
            Condition::System(|view| {
                has_effective_messages(view) || differing(&state_at_end(view)).is_none()
            }),
        ));
    }
    if bounds.losses > 0 && bounds.reads_repair_all() {
        properties.push(Property::always(
            "a read repairs all replicas",
            "after a read that waits for the answers of all replicas, they have the same record (R = N)",
            Condition::System(|view| has_effective_messages(view) || unrepaired(view).is_none()),
        ));
    }
    if bounds.hints == 1 {
        properties.push(Property::always(
            "no hint stays for good",
            "when writes have ended and the network has healed, every hint is handed over and deleted",
            Condition::System(|view| {
                has_effective_messages(view) || left_with_hints(&state_at_end(view)).is_none()
            }),
        ));
    }
    properties
}

fn reachability(bounds: &Bounds) -> Vec<Property<Register>> {
    let mut properties = vec![Property::sometimes(
        "every operation returns",
        "every client has finished all its operations",
        Condition::Aux(|register: &Register, history: &History| {
            let returned = history.register.returned().count();
            returned == 1 + usize::from(register.operations())
        }),
    )];
    if bounds.partition == 1 {
        properties.push(Property::sometimes(
            "the network is cut",
            "a partition separates a replica or a client from the others",
            Condition::Actor(|_, _, state: &State| state.is_cut_off()),
        ));
    }
    if bounds.deletes == 1 {
        properties.push(Property::sometimes(
            "a value is deleted",
            "a replica holds a tombstone",
            Condition::Actor(|_, _, state: &State| {
                let record = state.replica().map(|storage| storage.record).unwrap_or_default();
                record != Record::default() && record.value == Value::default()
            }),
        ));
    }
    // Looks for a read that returns a new value, and a later read that returns the old one. This is possible if
    // the first read includes a replica that already has the new value, and the later read misses this replica.
    if bounds.reads_find_writes()
        && bounds.writeback == 0
        && bounds.reads_beside_a_write() >= 2
        && bounds.r < bounds.replicas
    {
        properties.push(Property::sometimes(
            "a new value is read before an old one",
            "a read returns a value that is being written, and a later read returns the old value: \
             regular, but not linearizable",
            Condition::Aux(|_, history: &History| !is_linearizable(history)),
        ));
    }
    let leaves_hints = bounds.counts_hints() && bounds.background > 0;
    if (!bounds.quorums_intersect() || leaves_hints) && bounds.all_reads() > 0 {
        properties.push(Property::sometimes(
            "a read misses an acknowledged write",
            "a read returns an old value, because the replicas that answer have not stored the last write \
             (R + W <= N, or hints count towards W)",
            Condition::Aux(|_, history: &History| !history.register.is_regular()),
        ));
    }
    properties
}

/// Returns the questions that the command `compare` answers for each scope. The protocol is correct with either
/// answer, yes or no.
pub(super) fn questions(bounds: &Bounds) -> Vec<Property<Register>> {
    let mut questions = Vec::new();
    if bounds.partition == 1 {
        questions.extend(partition());
    }
    questions.extend(levels(bounds));
    questions.extend([
        Property::sometimes(
            "an acknowledged write is lost",
            "a write has returned, but in the end no replica has this write or a later one",
            Condition::System(|view| !has_effective_messages(view) && lost_record(view).is_some()),
        ),
        Property::sometimes(
            "a replica stays behind for good",
            "replicas differ when writes have ended and the network has healed",
            Condition::System(|view| {
                !has_effective_messages(view) && differing(&state_at_end(view)).is_some()
            }),
        ),
    ]);
    questions
}

/// Returns, for each consistency level of `validate --level`, the question whether the clients' history can
/// violate it. Levels that these clients can never violate are left out. An example is *writes follow reads*,
/// because no client writes after a read.
fn levels(bounds: &Bounds) -> Vec<Property<Register>> {
    fn breaks(history: &History, level: Level) -> bool {
        !consistency_levels::satisfies(&history.register, level, client_of, |value| value.0.into())
    }
    let reads_twice = (bounds.readers > 0 && bounds.reads > 1) || bounds.lookups > 1;
    let asked = [
        (
            true,
            "not linearizable",
            Condition::Aux(|_, history: &History| !is_linearizable(history)),
        ),
        (true, "not sequential", Condition::Aux(|_, h: &History| breaks(h, Level::Sequential))),
        (
            bounds.lookups > 0,
            "not read-your-writes",
            Condition::Aux(|_, h: &History| breaks(h, Level::ReadYourWrites)),
        ),
        (
            reads_twice,
            "not monotonic-reads",
            Condition::Aux(|_, h: &History| breaks(h, Level::MonotonicReads)),
        ),
        (
            bounds.deletes == 1,
            "not monotonic-writes",
            Condition::Aux(|_, h: &History| breaks(h, Level::MonotonicWrites)),
        ),
    ];
    let asked = asked.into_iter().filter(|(is_asked, ..)| *is_asked);
    let statement =
        "the history of the clients violates the consistency level that this question names";
    asked.map(|(_, name, condition)| Property::sometimes(name, statement, condition)).collect()
}

/// Returns the questions whether clients on either side of a partition can write and read before the network
/// heals.
fn partition() -> [Property<Register>; 4] {
    fn is_answered(history: &History, apart: bool, wrote: bool) -> bool {
        let partition = history.partition.get();
        partition.is_some_and(|known| known.answered.contains(&Answered { apart, wrote }))
    }
    let asked = |name, condition| {
        Property::sometimes(
            name,
            "the question names a side of the partition and an operation: a client on this side completes it \
             before the network heals",
            condition,
        )
    };
    [
        asked(
            "the larger side writes",
            Condition::Aux(|_, history: &History| is_answered(history, false, true)),
        ),
        asked(
            "the larger side reads",
            Condition::Aux(|_, history: &History| is_answered(history, false, false)),
        ),
        asked(
            "the smaller side writes",
            Condition::Aux(|_, history: &History| is_answered(history, true, true)),
        ),
        asked(
            "the smaller side reads",
            Condition::Aux(|_, history: &History| is_answered(history, true, false)),
        ),
    ]
}

fn is_linearizable(history: &History) -> bool {
    history.register.is_linearizable(register_histories::Register::ReadWrite)
}

/// Finds an operation that returned on the smaller side of a partition, although it needs the answers of
/// several replicas, and this side has only one.
pub(super) fn answered_alone(register: &Register, history: &History) -> Option<Answered> {
    let bounds = &register.node.bounds;
    // If hints count, the replica counts twice: for itself, and for the replica before it.
    let stored = if bounds.counts_hints() { 2 } else { 1 };
    let needs_more = |answered: &&Answered| bounds.r > 1 || (answered.wrote && bounds.w > stored);
    let answered = &history.partition.get()?.answered;
    answered.iter().filter(|answered| answered.apart).find(needs_more).copied()
}

/// Finds a client that waits for ever, although it reaches enough replicas for its operation, or has none in progress.
/// Crashed replicas stay down, and a partition lasts. Returns `None` after the loss of a message, because clients do
/// not send messages again.
pub(super) fn unanswered(view: &View<'_, Register>) -> Option<Id> {
    if view.state.spent.losses > 0 {
        return None;
    }
    let node = &view.protocol.node;
    // No message is left that could change anything, but if hints count, the client may still leave some.
    let after = view.after_calm(Returning::Nobody, |timer| *timer == Timer::Hint);
    let history = &after.aux.register;
    let waits = |id: Id| {
        let client = node.client(id)?;
        let calls = history.calls().filter(|(name, _)| client_of(*name) == Some(client));
        let calls: Vec<_> = calls.collect();
        let running = after.locals[usize::from(id)].running.as_ref()?;
        Some(match calls.iter().find(|(name, _)| !history.has_returned(*name)) {
            Some((_, call)) => reaches_enough(view, id, *call),
            None if calls.len() == node.operations(client).len() => false,
            None => !running.timers.contains(&Timer::Next),
        })
    };
    after.running().map(|(id, _)| id).find(|id| waits(*id) == Some(true))
}

/// Returns whether a client reaches as many replicas as this call needs.
fn reaches_enough(view: &View<'_, Register>, client: Id, call: Call<Value>) -> bool {
    let bounds = &view.protocol.node.bounds;
    let is_reached = |replica: &u8| reaches(view, client, Id::from(usize::from(*replica)));
    let answering = (0..bounds.replicas).filter(is_reached).count();
    let storing = match call {
        // The replica after a replica that does not answer keeps a hint for it.
        Call::Put(_) if bounds.counts_hints() => {
            let is_covered = |replica: &u8| {
                is_reached(replica) || is_reached(&((replica + 1) % bounds.replicas))
            };
            (0..bounds.replicas).filter(is_covered).count()
        }
        _ => answering,
    };
    let stores = call != Call::Get || bounds.writeback == 1;
    answering >= bounds.r.into() && (!stores || storing >= bounds.w.into())
}

/// Returns whether a client can exchange messages with a replica: the replica runs, and no partition separates
/// the two.
fn reaches(view: &View<'_, Register>, client: Id, replica: Id) -> bool {
    let is_apart = |id| view.protocol.node.is_on_smaller_side(Name::of(id));
    let is_cut_off = |id| view.state.state_of(id).is_some_and(State::is_cut_off);
    let is_separated =
        is_apart(client) != is_apart(replica) && (is_cut_off(client) || is_cut_off(replica));
    view.state.state_of(replica).is_some() && !is_separated
}

/// Finds a read of a value that nobody has written. Returns the number that identifies the read in the
/// history, and the value.
pub(super) fn invented(history: &History) -> Option<(u8, Value)> {
    let written = |value| history.register.calls().any(|(_, call)| *call == Call::Put(value));
    let mut reads = history.register.returned().filter_map(|(name, read)| Some((*name, (*read)?)));
    reads.find(|(_, value)| !written(*value))
}

/// Returns whether a message in flight can still change something. Properties about the end of a run skip
/// such states, because the search also reaches the state in which all messages have arrived, and checks that
/// one.
fn has_effective_messages(view: &View<'_, Register>) -> bool {
    !view.protocol.has_unbounded_faults && !view.is_quiet()
}

/// A state of the whole system.
type RegisterState = SystemState<Register>;

fn records(state: &RegisterState) -> impl Iterator<Item = (usize, Record)> {
    state.running().filter_map(|(id, state)| Some((id.into(), state.replica()?.record)))
}

/// Returns the state in which the run ends if no client begins another operation and no further fault occurs.
pub(super) fn state_at_end(view: &View<'_, Register>) -> RegisterState {
    let end = |state: &RegisterState| {
        View { state, ..*view }.after_calm(Returning::Everybody, |timer| *timer != Timer::Next)
    };
    match view.protocol.has_unbounded_faults {
        true => end(&SystemState { network: Network::Unordered(Vec::new()), ..view.state.clone() }),
        false => end(view.state),
    }
}

/// Finds two replicas that have different records.
pub(super) fn differing(state: &RegisterState) -> Option<[(usize, Record); 2]> {
    let first = records(state).next()?;
    records(state).find(|(_, record)| *record != first.1).map(|other| [first, other])
}

/// Finds two replicas that have different records after the remaining reads of the clients. Returns `None` if no
/// client has to read any more.
pub(super) fn unrepaired(view: &View<'_, Register>) -> Option<[(usize, Record); 2]> {
    let node = &view.protocol.node;
    let before = state_at_end(view);
    let will_read = |(id, state): (Id, &State)| match (&state.role, node.client(id)) {
        (Role::Client(client), Some(number)) if client.phase == Phase::Idle => {
            let operations = node.operations(number).into_iter().skip(client.begun.into());
            operations.into_iter().any(|operation| operation == Operation::Read)
        }
        _ => false,
    };
    if !before.running().any(will_read) {
        return None;
    }
    let view = View { protocol: view.protocol, state: &before };
    differing(&view.after_calm(Returning::Everybody, |_| true))
}

/// Finds an actor that has hints: a replica that keeps some for others, or a client that still leaves them.
pub(super) fn left_with_hints(state: &RegisterState) -> Option<Id> {
    state.running().find(|(_, state)| has_hints(state)).map(|(id, _)| id)
}

/// Returns whether a replica keeps hints for others, or a client still leaves them.
pub(super) fn has_hints(state: &State) -> bool {
    match &state.role {
        Role::Replica(storage) => !storage.hints.is_empty(),
        Role::Client(client) => client.hinted_write.is_some(),
    }
}

/// Returns the newest record at the end of the run if an acknowledged write is lost. A write is lost if no
/// linearizable register could return the value of this record to a read at the end. Returns `None` if no write
/// is lost.
pub(super) fn lost_record(view: &View<'_, Register>) -> Option<Record> {
    let after = state_at_end(view);
    let newest = records(&after).map(|(_, record)| record).max()?;
    let mut history = after.aux.register.with_gets(|_| false);
    history.read(Some(newest.value));
    (!history.is_linearizable(register_histories::Register::ReadWrite)).then_some(newest)
}
