//! Exports the components of a search, so that a later run or another process can build them again.
//!
//! The types of a protocol can be hashed, but not read from bytes. A definition is therefore a recipe: a local state
//! or a message is the result of an input to an earlier local state, and a history is an earlier one with an event
//! recorded in it. The importer runs the handlers again. Components are stored in the order of their numbers, so a
//! search that has stored nothing else gets the same numbers as the exporter.

use serde::{Deserialize, Serialize};

use crate::search::common::untyped_values::Part;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{Input, Number};
use crate::search::spaces::interned::symmetry::Kind;
use crate::search::spaces::interned::tables::equal_components::Record;
use crate::search::spaces::interned::tables::local_state_and_inbox::{Content, Dropped};
use crate::search::spaces::interned::tables::local_transitions::NONE;
use crate::search::spaces::interned::worker::Worker;
use crate::system::MessageStatus;

/// Components that a search has met since its last export, and the facts that the verification of obsolete
/// messages needs about them.
#[derive(Serialize, Deserialize)]
pub(crate) struct Definitions {
    /// Numbers of local states, messages and histories, those of earlier exports included.
    totals: [usize; 3],
    counters: Vec<Vec<u8>>,
    transitions: Vec<Transition>,
    histories: Vec<HistoryStep>,
    /// For each actor, its nodes (local states with inboxes) end to end, each after its length.
    nodes: Vec<Vec<Number>>,
    /// Messages with the local states of their receivers for which they are obsolete.
    obsolete: Vec<(Number, Number)>,
    dropped: Vec<Dropped>,
    /// Local states that have occurred in a state of a search with symmetry.
    occurred: Vec<Number>,
}

/// An input to a local state, with the numbers of its results.
#[derive(Serialize, Deserialize)]
struct Transition {
    before: Number,
    input: Input<Number>,
    after: Number,
    /// Messages that the actor sends, followed by those that close its connections if it crashes.
    messages: Vec<Number>,
}

/// A step from one history to the next.
#[derive(Serialize, Deserialize)]
struct HistoryStep {
    before: Number,
    /// Local state and input that are recorded. `None` if the step clears what concerns only the previous event.
    event: Option<(Number, Input<Number>)>,
    after: Number,
}

/// Lengths of the tables of a search at its last export. The next export begins there.
#[derive(Clone)]
pub(crate) struct Exported {
    totals: [usize; 3],
    counters: usize,
    outcomes: u32,
    recipes: usize,
    nodes: Vec<usize>,
    statuses: usize,
    dropped: usize,
    /// For each local state, whether it was exported as one that has occurred.
    occurred: Vec<bool>,
}

/// For each component number of an exporter, the number of the same component in this search.
pub(crate) struct Translation {
    locals: Vec<Number>,
    messages: Vec<Number>,
    histories: Vec<Number>,
}

impl Translation {
    /// Creates the translation for the components of the initial states, which every search numbers alike. `initial`
    /// is from the moment at which this search had only these components.
    pub(crate) fn new(initial: &Exported) -> Translation {
        let [locals, messages, histories] =
            initial.totals.map(|total| (0..total as Number).collect());
        Translation { locals, messages, histories }
    }

    /// Whether each component has the same number here as for the exporter.
    pub(crate) fn changes_nothing(&self) -> bool {
        let is_same =
            |numbers: &Vec<Number>| numbers.iter().copied().eq(0..numbers.len() as Number);
        [&self.locals, &self.messages, &self.histories].into_iter().all(is_same)
    }

    pub(crate) fn local(&self, number: Number) -> Number {
        if number == NONE { NONE } else { self.locals[number as usize] }
    }

    pub(crate) fn input(&self, input: Input<Number>) -> Input<Number> {
        input.map(|message| self.messages[message as usize])
    }
}

/// Values of the components of one kind during an import: the first `known` ones are stored in the search, the others
/// are computed here.
struct Values<T> {
    known: usize,
    new: Vec<Option<T>>,
}

impl<T: Clone> Values<T> {
    fn new(known: usize, total: usize) -> Option<Self> {
        Some(Values { known, new: vec![None; total.checked_sub(known)?] })
    }

    /// Returns the value with this number. `stored` looks up those that the search has stored.
    fn get(&self, number: Number, stored: impl FnOnce(usize) -> T) -> Option<T> {
        match (number as usize).checked_sub(self.known) {
            None => Some(stored(number as usize)),
            Some(index) => self.new.get(index)?.clone(),
        }
    }

    fn lacks(&self, number: Number) -> bool {
        let index = (number as usize).checked_sub(self.known);
        index.is_some_and(|index| matches!(self.new.get(index), Some(None)))
    }

    fn set(&mut self, number: Number, value: T) {
        if self.lacks(number) {
            self.new[number as usize - self.known] = Some(value);
        }
    }
}

impl Interned<'_> {
    /// Remembers a step from one history to the next, if the search exports its definitions. The outcome is
    /// [`NONE`] if the step clears what concerns only the previous event.
    pub(crate) fn note_recipe(&self, step: Record) {
        if let Some(recipes) = &self.recipes {
            recipes.push(step);
        }
    }

    /// Returns the outcome (the effect) of an input in a local state, or [`NONE`] if it has no effect.
    pub(crate) fn outcome(&self, local: Number, input: Input<Number>) -> u32 {
        self.react(self.tables.locals.item(local).0.0, local, input)
    }

    /// Returns the present lengths of all tables, as if everything in them had been exported.
    pub(crate) fn exported(&self) -> Exported {
        let tables = &self.tables;
        Exported {
            totals: [tables.locals.len(), tables.envelopes.len(), tables.histories.len()],
            counters: tables.counters.len(),
            outcomes: tables.outcomes.len(),
            recipes: self.recipes.as_ref().map_or(0, boxcar::Vec::count),
            nodes: tables.nodes.iter().map(|nodes| nodes.len()).collect(),
            statuses: tables.statuses.len(),
            dropped: tables.dropped.len(),
            occurred: Vec::new(),
        }
    }

    /// Exports what was added to the tables since `since`, and moves `since` to their ends. Nodes (local states with
    /// inboxes) are exported only `with_nodes`, because only rows need them. No thread may be expanding states.
    pub(crate) fn export(
        &self,
        since: &mut Exported,
        workers: &[&Worker<'_>],
        with_nodes: bool,
    ) -> Definitions {
        let (tables, mut now) = (&self.tables, self.exported());
        now.occurred = std::mem::take(&mut since.occurred);
        now.occurred.resize(tables.locals.len(), false);
        let is_hashed =
            |local| workers.iter().any(|one| one.images.form(Kind::Local, local).is_some());
        let locals =
            (0..).zip(&mut now.occurred).filter(|(local, was)| !**was && is_hashed(*local));
        let occurred = locals.map(|(local, was)| (local, *was = true).0).collect();
        let numbers = |from: usize, to: usize| from as Number..to as Number;
        let nodes_of = |slot: usize| {
            let all = numbers(since.nodes[slot], now.nodes[slot]);
            let contents = all.map(move |number| tables.nodes[slot].content(number));
            contents.flat_map(|one| [one.len() as Number].into_iter().chain(one.iter().copied()))
        };
        let slots = (0..now.nodes.len()).filter(|_| with_nodes);
        let statuses =
            numbers(since.statuses, now.statuses).map(|number| tables.statuses.item(number));
        let obsolete = statuses.filter(|(_, status)| *status == Some(MessageStatus::Obsolete));
        let counters = |number| self.machine.counters_to_bytes(tables.counters.item(number).0);
        let dropped = |number| *tables.dropped.item(number).0;
        let steps =
            self.recipes.iter().flat_map(|all| (since.recipes..now.recipes).map(|n| &all[n]));
        let definitions = Definitions {
            totals: now.totals,
            counters: numbers(since.counters, now.counters).map(counters).collect(),
            transitions: (since.outcomes..now.outcomes).map(|one| self.defined(one)).collect(),
            histories: steps.map(|step| self.history_step(step)).collect(),
            nodes: slots.map(|slot| nodes_of(slot).collect()).collect(),
            obsolete: obsolete.map(|(pair, _)| *pair).collect(),
            dropped: numbers(since.dropped, now.dropped).map(dropped).collect(),
            occurred,
        };
        *since = now;
        definitions
    }

    fn defined(&self, outcome: u32) -> Transition {
        let one = self.tables.outcomes.transition(outcome);
        let closing = one.broken.iter().filter_map(|(_, closing)| *closing);
        let messages = one.sent.iter().copied().chain(closing).collect();
        Transition { before: one.before, input: one.input, after: one.after, messages }
    }

    fn history_step(&self, &Record { before, outcome, after }: &Record) -> HistoryStep {
        let transition = (outcome != NONE).then(|| self.tables.outcomes.transition(outcome));
        HistoryStep { before, event: transition.map(|one| (one.before, one.input)), after }
    }

    /// Whether this build sends the same messages, records the same histories and removes the same messages as the
    /// exporter. An import assumes this. It must have happened, and have changed no number.
    pub(crate) fn behaves_like(&self, all: &Definitions) -> bool {
        let sends_alike = |one: &Transition| {
            self.defined(self.outcome(one.before, one.input)).messages == one.messages
        };
        let records_alike = |step: &HistoryStep| {
            let before = self.history(step.before);
            let after = match step.event {
                Some((local, input)) => self.history_after(&before, self.outcome(local, input)),
                None => self.machine.begin_event(&before),
            };
            *after.as_ref().unwrap_or(&before) == *self.history(step.after)
        };
        let is_obsolete = |&(message, receiver): &(Number, Number)| {
            self.status(message, receiver) == Some(MessageStatus::Obsolete)
        };
        all.transitions.iter().all(sends_alike)
            && all.histories.iter().all(records_alike)
            && all.obsolete.iter().all(is_obsolete)
    }

    /// Computes and stores the local states and messages of an export.
    fn import_transitions(&self, all: &Definitions, numbers: &mut Translation) -> Option<()> {
        let tables = &self.tables;
        let mut locals = Values::<(usize, Part)>::new(numbers.locals.len(), all.totals[0])?;
        let mut messages = Values::<Part>::new(numbers.messages.len(), all.totals[1])?;
        for one in &all.transitions {
            if !locals.lacks(one.after) && !one.messages.iter().any(|sent| messages.lacks(*sent)) {
                continue;
            }
            let local = |number: usize| tables.locals.item(numbers.locals[number]).0.clone();
            let message = |number: usize| tables.envelopes.item(numbers.messages[number]).0.clone();
            let (slot, before) = locals.get(one.before, local)?;
            let delivered = match one.input {
                Input::Message(number) => Some(messages.get(number, message)?),
                _ => None,
            };
            let input = one.input.map(|_| delivered.as_ref().expect("a delivery has a message"));
            let effect = self.machine.react(slot, &before, input)?;
            let breaks = (one.input == Input::Crash).then(|| self.machine.breaks(slot)).flatten();
            let closing = breaks.into_iter().flatten().filter_map(|one| one.closing);
            locals.set(one.after, (slot, effect.local));
            for (number, sent) in one.messages.iter().zip(effect.sent.into_iter().chain(closing)) {
                messages.set(*number, sent);
            }
        }
        for local in locals.new {
            let (slot, local) = local?;
            numbers.locals.push(tables.local(slot, local));
        }
        for message in messages.new {
            numbers.messages.push(tables.envelope(self.machine, message?));
        }
        let has_effect = |one: &Transition| {
            let outcome = self.outcome(numbers.local(one.before), numbers.input(one.input));
            outcome != NONE && tables.outcomes.transition(outcome).after == numbers.local(one.after)
        };
        all.transitions.iter().all(has_effect).then_some(())
    }
}

impl Worker<'_> {
    /// Stores the components of an export, and adds them to `numbers`, which must contain all earlier exports of the
    /// same exporter. Returns `None` if a handler has another result than for the exporter.
    pub(crate) fn import(&mut self, all: &Definitions, numbers: &mut Translation) -> Option<()> {
        let (space, tables) = (self.space, &self.space.tables);
        for counters in &all.counters {
            tables.counters(self.machine.counters_from_bytes(counters)?);
        }
        space.import_transitions(all, numbers)?;
        self.import_histories(all, numbers)?;
        let message = |number: Number| numbers.messages[number as usize];
        for (slot, mut words) in all.nodes.iter().map(Vec::as_slice).enumerate() {
            while let Some((length, rest)) = words.split_first() {
                let (content, rest) = rest.split_at_checked(*length as usize)?;
                let messages = content[1..].iter().copied().map(message);
                space.node(
                    slot,
                    Content::from_iter([numbers.local(content[0])].into_iter().chain(messages)),
                );
                words = rest;
            }
        }
        for &(obsolete, receiver) in &all.obsolete {
            space.status(message(obsolete), numbers.local(receiver));
        }
        for one in &all.dropped {
            let (receiver, sender) = (numbers.local(one.receiver), numbers.local(one.sender));
            let dropped = Dropped { message: message(one.message), receiver, sender, ..*one };
            tables.dropped.number(dropped, |_| ());
        }
        for local in &all.occurred {
            self.ensure(Kind::Local, numbers.local(*local));
        }
        Some(())
    }

    /// Computes and stores the histories of an export, and the steps between them.
    fn import_histories(&mut self, all: &Definitions, numbers: &mut Translation) -> Option<()> {
        let space = self.space;
        let outcome = |step: &HistoryStep| match step.event {
            Some((local, input)) => space.outcome(numbers.local(local), numbers.input(input)),
            None => NONE,
        };
        let outcomes: Vec<u32> = all.histories.iter().map(outcome).collect();
        let mut histories = Values::<Part>::new(numbers.histories.len(), all.totals[2])?;
        for (step, &outcome) in all.histories.iter().zip(&outcomes) {
            if histories.lacks(step.after) {
                let stored = |number: usize| space.history(numbers.histories[number]).into_owned();
                let before = histories.get(step.before, stored)?;
                let after = match outcome {
                    NONE => self.machine.begin_event(&before),
                    outcome => space.history_after(&before, outcome),
                };
                histories.set(step.after, after?);
            }
        }
        for history in histories.new {
            numbers.histories.push(space.number_of_history(history?, None));
        }
        for (step, outcome) in all.histories.iter().zip(outcomes) {
            let [before, after] = [step.before, step.after].map(|n| numbers.histories[n as usize]);
            space.note_recipe(Record { before, outcome, after });
            if outcome != NONE {
                self.recorded.get_or(outcome, before, || after);
            }
        }
        Some(())
    }
}
