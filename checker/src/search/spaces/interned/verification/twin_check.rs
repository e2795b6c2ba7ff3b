//! Verifies that twins (components that equal stored ones) behave like the stored components.
//!
//! The search has cached the effect of each input on each stored local state, and of each effect on each stored
//! history. Each twin is given the same inputs, and must have the same effects. A part that `==` leaves out may matter
//! only many steps later, so the components that follow from a twin are compared in turn. All twins take their first
//! step before any takes its second, until a budget is used up.

use std::collections::{BTreeSet, VecDeque};
use std::mem::discriminant;

use base::sort::SharedSort;
use fastrand::Rng;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::search::common::untyped_values::Part;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{
    Discipline, Effect, Input, Number, Recorded,
};
use crate::search::spaces::interned::tables::equal_components::{Record, Stored, Twin};
use crate::search::spaces::interned::tables::local_transitions::{LocalTransition, NONE};

/// An input in a stored local state, and its outcome (the effect), which is [`NONE`] if there is no effect.
#[derive(Clone, Copy)]
struct Reaction {
    local: Number,
    input: Input<Number>,
    outcome: u32,
}

/// A cached call of a model's functions.
#[derive(Clone, Copy)]
enum Call {
    /// A handler runs, and its effect may be recorded in a history.
    Handler(Reaction, Option<Record>),
    Record(Record),
}

/// The cached calls of handlers, to be repeated with twins.
struct Check<'s> {
    space: &'s Interned<'s>,
    /// Cached calls, by the components that they take.
    calls: FxHashMap<Stored, Vec<Call>>,
}

/// Repeats cached calls with the twins of a search, at most `budget` times. Ends the search if a twin behaves
/// differently. Calls `judge` with each twin, so that the caller can compare properties, too, and returns early
/// if it returns false.
pub(crate) fn compare_twins(
    space: &Interned<'_>,
    mut budget: usize,
    mut judge: impl FnMut(&Twin) -> bool,
) {
    let twins = in_turns(first_twins(space));
    if twins.is_empty() {
        return;
    }
    let check = Check::new(space);
    // Remembers to which stored components each of the first twins has been followed.
    let mut seen: FxHashSet<_> = twins.iter().map(|twin| twin.of).enumerate().collect();
    let mut waiting = Waiting::default();
    twins.into_iter().enumerate().for_each(|twin| waiting.push(0, twin, &check, budget));
    while let Some((first, twin)) = waiting.pop(&check)
        && judge(&twin)
    {
        for call in check.calls_with(&twin) {
            let Some(left) = budget.checked_sub(1) else { return };
            budget = left;
            let Some(later) = check.repeat(*call, &twin) else {
                space.give_up_for(twin.of, "the model's functions treat them differently")
            };
            for later in later {
                let priority = match discriminant(&later.of) == discriminant(&twin.of) {
                    true => usize::from(!seen.insert((first, later.of))),
                    false => 2,
                };
                waiting.push(priority, (first, later), &check, budget);
            }
        }
    }
}

/// Twins to compare, each with the index of the first twin from which it has followed.
#[derive(Default)]
struct Waiting {
    /// A queue for each priority. The second one is for further paths to a component. The last one is for components of
    /// another kind, because a left-out part rarely moves, for example from a state into a message.
    queues: [VecDeque<(usize, Twin)>; 3],
    /// Number of calls that the twins of each queue need.
    calls: [usize; 3],
}

impl Waiting {
    /// Leaves a twin out if those before it use up the budget.
    fn push(&mut self, priority: usize, twin: (usize, Twin), check: &Check<'_>, budget: usize) {
        if self.calls[..=priority].iter().sum::<usize>() <= budget {
            self.calls[priority] += check.calls_with(&twin.1).len();
            self.queues[priority].push_back(twin);
        }
    }

    fn pop(&mut self, check: &Check<'_>) -> Option<(usize, Twin)> {
        let priority = self.queues.iter().position(|queue| !queue.is_empty())?;
        let twin = self.queues[priority].pop_front()?;
        self.calls[priority] -= check.calls_with(&twin.1).len();
        Some(twin)
    }
}

/// Returns the twins with which the check begins. Many twins of a history are copies of each other, because the same
/// message was recorded for different local states. In their place, the check begins with the stored histories from
/// which they have followed.
fn first_twins(space: &Interned<'_>) -> Vec<Twin> {
    let mut twins = space.twins.all();
    let has_twin: FxHashSet<_> = space.twins.histories().collect();
    let records = space.twins.records().filter(|record| has_twin.contains(&record.after));
    let origins: BTreeSet<Number> = records.map(|record| record.before).collect();
    let stored =
        |number| Twin { of: Stored::History(number), part: space.history(number).into_owned() };
    twins.extend(origins.into_iter().map(stored));
    twins
}

/// Orders twins so that the stored components take turns: a random twin of each, then a second one, and so on.
/// Otherwise a few components with many twins would use up the budget.
fn in_turns(mut twins: Vec<Twin>) -> Vec<Twin> {
    Rng::with_seed(0).shuffle(&mut twins);
    let mut turns = FxHashMap::<Stored, usize>::default();
    let with_turn =
        |twin: Twin| (*turns.entry(twin.of).and_modify(|turn| *turn += 1).or_default(), twin);
    let mut twins: Vec<_> = twins.into_iter().map(with_turn).collect();
    twins.sort_cold_by_key(|(turn, _)| *turn);
    twins.into_iter().map(|(_, twin)| twin).collect()
}

impl<'s> Check<'s> {
    fn new(space: &'s Interned<'s>) -> Self {
        let mut calls = FxHashMap::<_, Vec<_>>::default();
        let mut add = |stored, call| calls.entry(stored).or_default().push(call);
        let mut records = FxHashMap::<_, Vec<_>>::default();
        // Skips records of the same messages in the same history, because a history sees nothing else of an effect.
        let mut distinct = FxHashSet::default();
        let is_distinct = |record: &Record| {
            let LocalTransition { input, sent, .. } =
                &**space.tables.outcomes.transition(record.outcome);
            distinct.insert((record.before, input, sent))
        };
        for record in space.twins.records().filter(is_distinct) {
            add(Stored::History(record.before), Call::Record(record));
            records.entry(record.outcome).or_default().push(record);
        }
        for (&(local, input), outcome) in space.tables.outcomes.all() {
            let reaction = Reaction { local, input, outcome };
            let mut records = records.get(&outcome).into_iter().flatten().copied();
            let first = Call::Handler(reaction, records.next());
            add(Stored::Local(local), first);
            // Records a message in each history, because the message itself is what gets recorded.
            if let Input::Message(message) = input {
                add(Stored::Message(message), first);
                records.for_each(|later| {
                    add(Stored::Message(message), Call::Handler(reaction, Some(later)))
                });
            }
        }
        Check { space, calls }
    }

    fn calls_with(&self, twin: &Twin) -> &[Call] {
        self.calls.get(&twin.of).map_or(&[], |calls| calls)
    }

    /// Repeats a call with a twin in place of the stored component. Returns the resulting components, which are
    /// twins themselves, or `None` if they are not equal to the cached ones.
    fn repeat(&self, call: Call, twin: &Twin) -> Option<Vec<Twin>> {
        let space = self.space;
        match call {
            Call::Handler(reaction, record) => self.react(reaction, record, twin),
            Call::Record(record) => {
                let after = space.history_after(&twin.part, record.outcome);
                Some(vec![self.history_twin(after.unwrap_or_else(|| twin.part.clone()), record)?])
            }
        }
    }

    fn react(&self, reaction: Reaction, record: Option<Record>, twin: &Twin) -> Option<Vec<Twin>> {
        let Reaction { local, input, outcome } = reaction;
        let (machine, tables) = (self.space.machine, &self.space.tables);
        let (slot, stored) = tables.locals.item(local).0;
        let (before, input) = match twin.of {
            Stored::Message(_) => (stored, Input::Message(&twin.part)),
            _ => (&twin.part, input.map(|message| tables.envelopes.item(message).0)),
        };
        let effect = machine.react(*slot, before, input);
        let Some(effect) = effect.as_ref().filter(|_| outcome != NONE) else {
            return (effect.is_none() && outcome == NONE).then(Vec::new);
        };
        let mut later = self.twins_in(effect, tables.outcomes.transition(outcome))?;
        if let Some(record) = record {
            let what =
                Recorded { slot: *slot, input, before, after: &effect.local, said: &effect.said };
            let history = self.space.history(record.before);
            match machine.record(&history, &what) {
                Some(after) => later.push(self.history_twin(after, record)?),
                None if record.before != record.after => return None,
                None => {}
            }
        }
        Some(later)
    }

    /// Returns a history as a twin of the cached result of a record, or `None` if the two are not equal.
    fn history_twin(&self, part: Part, record: Record) -> Option<Twin> {
        let is_equal = *self.space.history(record.after) == part;
        is_equal.then_some(Twin { of: Stored::History(record.after), part })
    }

    /// Returns the components of an effect as twins of the cached ones, or `None` if they are not equal to these.
    fn twins_in(&self, effect: &Effect, cached: &LocalTransition) -> Option<Vec<Twin>> {
        let tables = &self.space.tables;
        let number = |envelope| tables.envelopes.find(envelope);
        let sent: Vec<Number> = effect.sent.iter().map(number).collect::<Option<_>>()?;
        let stored = &tables.locals.item(cached.after).0.1;
        if effect.local != *stored || !self.space.is_same_network(&sent, &cached.sent) {
            return None;
        }
        let local = Some((Stored::Local(cached.after), &effect.local));
        let local = local.filter(|(_, local)| !local.is_identical(stored));
        let messages = sent.into_iter().map(Stored::Message).zip(&effect.sent);
        let twin = |(of, part): (Stored, &Part)| Twin { of, part: part.clone() };
        Some(local.into_iter().chain(messages).map(twin).collect())
    }
}

impl Interned<'_> {
    /// Whether two lists of messages are the same, apart from an order that the network does not keep. Equal
    /// states can send in different orders, for example if they iterate over a hash set.
    pub(crate) fn is_same_network(&self, one: &[Number], other: &[Number]) -> bool {
        let link = |message: &Number| {
            let facts = self.tables.message_facts(*message);
            (facts.from, facts.to)
        };
        let sorted = |messages: &[Number]| {
            let mut messages = messages.to_vec();
            match self.shape.discipline {
                Discipline::Queue => messages.sort_cold_by_key(link),
                Discipline::Multiset | Discipline::Set => messages.sort_unstable(),
            }
            messages
        };
        one == other || sorted(one) == sorted(other)
    }
}
