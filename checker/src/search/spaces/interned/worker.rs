//! Data of one search thread: its views of the shared tables, its own caches, and buffers.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::Interned;
use super::machines::actor_system_interface::{Input, Machine, Number, Rules};
use super::property_bitsets::{Readers, Set, members};
use super::renamed_hashes::{Form, Images};
use super::rows::whole_states::WholeStates;
use super::rows::wide_row::Wide;
use super::tables::equal_components::Record;
use super::tables::growing_list::ListView;
use super::tables::local_state_and_inbox::{ABOVE, FACTS, HASH, INFO};
use super::tables::local_transitions::NONE;
use super::tables::memo::{Memo, MemoView};
use super::tables::witnesses::Witnesses;
use crate::fingerprint::Fingerprint;
use crate::search::visited::{self, Offer, Packing};

/// Stored in place of the acting actor's index if the properties of a successor need no evaluation, because
/// none can have another result than in the parent.
pub(super) const UNSEEN: u8 = u8::MAX;
/// Stored in place of the acting actor's index if several actors have acted in one event. Such an event is a round: an
/// input to one actor and all messages that follow from it.
pub(super) const SEVERAL: u8 = UNSEEN - 1;

/// Number of large histories whose facts a thread caches. The facts of all would take more memory than the states.
const CACHED_HISTORIES: Number = 1 << 10;

/// Cached facts about a history: its hash, the properties that it violates or satisfies, and its form at the beginning
/// of the next event.
#[derive(Clone, Copy)]
pub(super) struct HistoryFacts {
    pub(super) hash: Fingerprint,
    /// Properties that the history shows by itself: an `always` that is violated, or a `sometimes` that is satisfied.
    pub(super) shown: Set,
    /// Component number of the history at the beginning of the next event, when the protocol has cleared what concerns
    /// only the previous event.
    pub(super) begun: Number,
}

/// Cached facts about the counters of limited events: what is still allowed after a given number of crashes,
/// losses and commands.
#[derive(Clone, Copy)]
pub(super) struct CounterFacts {
    pub(super) hash: Fingerprint,
    /// Whether a running actor may still crash and start again.
    pub(super) may_restart: bool,
    /// Whether a crashed actor must restart before any other event happens.
    pub(super) restarts_at_once: bool,
    /// Counters of limited events (such as crashes) after the loss of a message, by their component number.
    /// `None` if no message can be lost.
    pub(super) drop: Option<Number>,
    /// Counters of limited events (such as crashes) after a delivery of which the network keeps a copy, by
    /// their component number. An error has the name of the bound that forbids such copies. `None` if this
    /// network never duplicates messages.
    pub(super) duplicate: Option<Result<Number, &'static str>>,
}

/// Facts about a state that is being expanded.
#[derive(Clone, Copy, Default)]
pub(super) struct Parent {
    /// Component number of the state's history at the beginning of the next event, when the protocol has cleared what
    /// concerns only the previous event.
    pub(super) begun: Number,
    pub(super) counters: Number,
    /// Actors with possible events other than deliveries, a bit for each.
    pub(super) active: u64,
    /// Whether a crashed actor must restart before any other event happens.
    pub(super) has_to_restart: bool,
    /// Actors with messages in flight to them, a bit for each. The last bit stands for receivers outside the system.
    pub(super) mail: u64,
    /// Whether a running actor may still crash and start again.
    pub(super) may_restart: bool,
    /// Actors with messages in flight to them that can be obsolete, depending on the local state of the sender. The
    /// set has a bit for each actor.
    pub(super) sender_dependent: u64,
    /// Weighted sum of the row's numbers, which determines the place of the row in the visited set.
    pub(super) sum: u64,
}

/// Facts about a node (an actor's local state and inbox) in a state that is being expanded.
#[derive(Clone, Copy, Default)]
pub(super) struct Seen {
    /// Word [`FACTS`] of the node: the component number of the local state, and flags.
    pub(super) facts: u64,
    /// Word [`ARRIVALS`](super::tables::local_state_and_inbox::ARRIVALS) of the node: where its possible deliveries are listed,
    /// or zero if they are not computed yet.
    pub(super) span: u64,
}

/// Kind of a possible event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    /// A message arrives.
    Arrival,
    /// A message arrives, and the network keeps a copy.
    Copy,
    /// A message is lost.
    Loss,
    /// Another event at one actor: a timeout, a random choice, a command, a crash or a restart.
    Own,
    /// An actor gets an input, and all messages that follow from it are delivered.
    Round,
}

/// An event that is possible in a state, with what is needed to build the successor.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Move {
    /// Index of the event's outcome (the effect of an input on an actor). For a loss, it is the component
    /// number of the message; for a round, the index in [`Worker::rounds`].
    pub(super) outcome: u32,
    /// Node (local state and inbox) of the actor after the event, or [`NONE`] if it is not computed yet.
    pub(super) node: Number,
    pub(super) counters: Number,
    /// Index of the state in which the event is possible, among the states that are being expanded.
    pub(super) parent: u16,
    pub(super) slot: u8,
    pub(super) kind: Kind,
}

/// Result of a round: an input to an actor, and the delivery of all messages that follow from it.
pub(super) struct Round {
    /// Outcome (the effect on the actor) of the input from which all messages of the round follow.
    pub(super) trigger: u32,
    pub(super) peers: u64,
    /// Local state of each actor when all messages of the round are delivered.
    pub(super) locals: Locals,
    pub(super) history: Number,
}

pub(super) type Locals = SmallVec<Number, 8>;

/// All data of one search thread. The alignment keeps two threads from sharing a cache line, or a pair of
/// lines that the processor fetches together.
#[repr(align(128))]
pub(crate) struct Worker<'s> {
    pub(super) space: &'s Interned<'s>,
    pub(super) machine: &'s dyn Machine,
    pub(super) slots: usize,
    pub(super) width: usize,
    pub(super) purges: bool,
    /// Whether the delivery of a message can change the counters of limited events (such as crashes).
    pub(super) traces_deliveries: bool,
    /// Properties to evaluate, grouped by the parts of a state that they read. A property that reads whole states is
    /// left out once it is violated (an `always`) or satisfied (a `sometimes`).
    pub(super) readers: Readers,

    /// For each actor, the facts about its nodes (local states with the messages in flight to them).
    pub(super) info: Vec<ListView<'s>>,
    pub(super) losses: Vec<ListView<'s>>,
    pub(super) sender_dependent: Vec<ListView<'s>>,
    pub(super) arrivals: ListView<'s>,
    pub(super) own_lists: ListView<'s>,
    pub(super) sends: ListView<'s>,
    pub(super) bundles: ListView<'s>,
    pub(super) received: MemoView<'s>,
    pub(super) reactions: MemoView<'s>,
    pub(super) applied: MemoView<'s>,
    pub(super) kept: MemoView<'s>,
    pub(super) copies: MemoView<'s>,
    variants: MemoView<'s>,
    delivered: MemoView<'s>,
    pub(super) settled: Vec<MemoView<'s>>,
    pub(super) recorded: MemoView<'s>,
    pub(super) own: MemoView<'s>,
    pub(super) pairs: MemoView<'s>,
    pub(super) locals_and_histories: MemoView<'s>,

    /// For each local state, the properties that it shows without the rest of the state: an `always` that is violated,
    /// or a `sometimes` that is satisfied. `None` if they are not evaluated yet.
    shown: Vec<Option<Set>>,
    histories: Vec<Option<HistoryFacts>>,
    counters: Vec<Option<CounterFacts>>,
    /// For each outcome (the effect of an input on an actor), whether its input is a lasting message.
    lasting: Vec<Option<bool>>,

    /// States that are being expanded, as rows end to end.
    pub(super) rows: Vec<Number>,
    pub(super) parents: Vec<Parent>,
    /// For each state that is being expanded, the data by which the visited set records it as the parent of new states.
    pub(super) ways: Vec<visited::Parent>,
    /// Facts about each node (an actor's local state and inbox) of the states that are being expanded.
    pub(super) seen: Vec<Seen>,
    pub(super) moves: Vec<Move>,
    /// Results of the rounds (inputs with all messages that follow from them) among [`Worker::moves`].
    pub(super) rounds: Vec<Round>,
    /// For each local state, its node (local state and inbox) with an empty inbox; [`NONE`] if not computed yet.
    pub(super) alone: Vec<Number>,
    /// Facts about the state whose successors are being built.
    pub(super) parent: Parent,
    /// Index in [`Worker::rows`] of the first number of the state whose successors are being built.
    pub(super) before: usize,
    /// Row of the successor that is being built. After each successor, it is turned back into the row of the parent.
    pub(super) row: Wide,
    /// Columns in which [`Worker::row`] differs from its parent, a bit for each.
    pub(super) changed: u64,
    /// Whether any property may have another result in the successor than in its parent.
    pub(super) is_seen: bool,
    /// Layout in which the visited set packs rows, as of the last time that this thread has asked for it.
    pub(super) packing: Option<Arc<Packing>>,
    /// The state whose successors are being built, as a packed row.
    pub(super) written: Vec<u64>,
    /// Successors as packed rows, end to end.
    pub(super) built: Vec<u64>,
    /// For each successor, its parent and the actor that has acted. The actor is [`UNSEEN`] if all properties
    /// have the same results as in the parent.
    pub(super) states: Vec<Offer>,
    /// Successors as plain rows, end to end. Used if the visited set does not store rows.
    pub(super) offered: Vec<Number>,
    /// For each successor, the number of states that it stands for in a search with symmetry: those that
    /// differ only in the names of interchangeable actors.
    pub(super) orbits: Vec<u32>,
    /// Buffer for one row, kept to avoid allocations.
    pub(super) one: Vec<Number>,
    /// Buffer for the local states of a new state whose properties are evaluated, kept to avoid allocations.
    pub(super) judged: Vec<Number>,

    /// Whether to count how often each event is taken, for the coverage report.
    pub(super) counts: bool,
    /// How often each outcome (the effect of an input on an actor) has occurred. The second number counts
    /// deliveries of which the network kept a copy, the first one all others.
    pub(super) taken: Vec<[u64; 2]>,
    /// How often each message was lost.
    pub(super) dropped: FxHashMap<Number, u64>,
    /// Hashes of components (parts of states, such as messages) under all renamings of interchangeable actors.
    pub(super) images: Images<'s>,
    /// Where the hashes of each column of the state that is being expanded are in [`Worker::images`].
    pub(super) forms_before: Vec<Form>,
    /// Where the hashes of each column of a successor are.
    pub(super) forms: Vec<Form>,
    /// Number of states that the state being expanded stands for in a search with symmetry, itself included:
    /// those that differ only in the names of interchangeable actors.
    pub(super) orbit: u64,
    /// Name of the bound on duplicated messages, until it is reported as reached.
    pub(super) unnoted: Option<&'static str>,
    /// Name of the bound on lost messages, until it is reported as reached. `None` if it need not be reported.
    pub(super) unnoted_losses: Option<&'static str>,
    /// Whether this worker only follows single paths on behalf of the search, and evaluates no properties.
    is_scout: bool,
    /// For each history, whether the conditions that the user has declared have already been compared with those of
    /// the model, in a state with this history.
    pub(super) compared: Vec<bool>,
    pub(super) witnesses: Witnesses,
    pub(super) whole_states: WholeStates,
}

/// Returns the list entry at the index `number`. Extends the list with empty entries if it is too short.
fn entry<T: Clone>(list: &mut Vec<Option<T>>, number: Number) -> &mut Option<T> {
    let index = number as usize;
    if index >= list.len() {
        list.resize(index + 1, None);
    }
    &mut list[index]
}

impl<'s> Worker<'s> {
    /// Selects one of the states that are being expanded, to build its successors.
    #[inline]
    pub(super) fn enter(&mut self, parent: usize) {
        self.before = parent * self.width;
        self.row.copy(&self.rows[self.before..][..self.width]);
        self.parent = self.parents[parent];
        self.changed = 0;
    }

    /// Turns the successor in [`Worker::row`] back into its parent.
    #[inline]
    pub(super) fn take_back(&mut self) {
        for column in members(self.changed) {
            self.row[column] = self.rows[self.before + column];
        }
        self.changed = 0;
    }

    #[inline]
    pub(super) fn set(&mut self, column: usize, number: Number) {
        self.changed |= 1 << (column % (1 << 6));
        self.row[column] = number;
    }

    pub(super) fn new(space: &'s Interned<'s>) -> Self {
        let shape = &space.shape;
        let (tables, memos) = (&space.tables, &space.tables.memos);
        Worker {
            space,
            machine: space.machine,
            slots: shape.slots,
            width: space.width(),
            purges: shape.purges,
            traces_deliveries: shape.traces_deliveries,
            readers: space.readers,
            info: tables.nodes.iter().map(|nodes| nodes.info.view()).collect(),
            losses: tables.nodes.iter().map(|nodes| nodes.losses.view()).collect(),
            sender_dependent: tables
                .nodes
                .iter()
                .map(|nodes| nodes.sender_dependent.view())
                .collect(),
            arrivals: space.arrivals.view(),
            own_lists: space.own.view(),
            sends: tables.outcomes.sends.view(),
            bundles: tables.outcomes.bundles.view(),
            received: memos.received.view(),
            reactions: memos.reactions.view(),
            applied: memos.applied.view(),
            kept: memos.kept.view(),
            copies: memos.copies.view(),
            variants: memos.variants.view(),
            delivered: memos.delivered.view(),
            settled: tables.settled.iter().map(Memo::view).collect(),
            recorded: memos.recorded.view(),
            own: memos.own.view(),
            pairs: memos.pairs.view(),
            locals_and_histories: memos.locals_and_histories.view(),
            shown: Vec::new(),
            histories: Vec::new(),
            counters: Vec::new(),
            lasting: Vec::new(),
            rows: Vec::new(),
            parents: Vec::new(),
            ways: Vec::new(),
            seen: Vec::new(),
            moves: Vec::new(),
            rounds: Vec::new(),
            alone: Vec::new(),
            before: 0,
            parent: Parent::default(),
            row: Wide::default(),
            changed: 0,
            is_seen: false,
            packing: None,
            written: Vec::new(),
            built: Vec::new(),
            offered: Vec::new(),
            one: Vec::new(),
            states: Vec::new(),
            orbits: Vec::new(),
            judged: Vec::new(),
            counts: space.counts,
            taken: Vec::new(),
            dropped: FxHashMap::default(),
            images: Images::new(
                shape.slots,
                space.symmetry.as_ref().map_or(&[], |one| &one.products),
            ),
            forms_before: Vec::new(),
            forms: Vec::new(),
            orbit: 1,
            unnoted: None,
            unnoted_losses: shape.bound_on_losses,
            is_scout: false,
            compared: Vec::new(),
            witnesses: Witnesses::default(),
            whole_states: WholeStates::new(shape.has_large_histories),
        }
    }

    /// Creates a worker that only follows single paths on behalf of the search, and evaluates no properties.
    pub(super) fn scout(space: &'s Interned<'s>) -> Self {
        Worker { is_scout: true, ..Worker::new(space) }
    }

    /// Switches to the newest copies of the shared tables that have grown.
    pub(super) fn refresh(&mut self) {
        let known = [
            &mut self.received,
            &mut self.reactions,
            &mut self.applied,
            &mut self.kept,
            &mut self.copies,
            &mut self.variants,
            &mut self.delivered,
            &mut self.recorded,
            &mut self.own,
            &mut self.pairs,
            &mut self.locals_and_histories,
        ];
        known.into_iter().chain(&mut self.settled).for_each(MemoView::refresh);
        self.info.iter_mut().chain(&mut self.losses).for_each(ListView::refresh);
    }

    /// Returns the word [`FACTS`] of a node (an actor's local state and inbox): the component number of the local state
    /// in the lower half, and flags in the upper half.
    #[inline]
    pub(super) fn facts(&mut self, slot: usize, node: Number) -> u64 {
        self.info[slot].get(node as usize * INFO + FACTS)
    }

    /// Returns the properties that a local state shows by itself: an `always` that is violated, or a
    /// `sometimes` that is satisfied.
    #[inline]
    pub(super) fn shown_by_one(&mut self, local: Number) -> Set {
        match self.shown.get(local as usize) {
            Some(Some(shown)) => *shown,
            _ => self.learn_shown(local),
        }
    }

    #[cold]
    fn learn_shown(&mut self, number: Number) -> Set {
        let placed = self.space.tables.locals.item(number).0;
        let shown = self.shown_by_local(placed.0, &placed.1);
        *entry(&mut self.shown, number).insert(shown)
    }

    #[inline]
    pub(super) fn history(&mut self, number: Number) -> HistoryFacts {
        match self.histories.get(number as usize) {
            Some(Some(facts)) => *facts,
            _ => self.learn_history(number),
        }
    }

    #[cold]
    fn learn_history(&mut self, number: Number) -> HistoryFacts {
        let hash = self.space.tables.histories.hash(number);
        let begun = match self.space.shape.has_large_histories {
            true => None,
            false => self.machine.begin_event(&self.space.history(number)),
        };
        let begun = begun.map_or(number, |begun| self.space.number_of_history(begun, None));
        if begun != number {
            self.space.note_recipe(Record { before: number, outcome: NONE, after: begun });
        }
        let shown = match self.space.readers.history {
            0 => 0,
            _ if self.is_scout => 0,
            _ => self.shown_by_history(number),
        };
        let facts = HistoryFacts { hash, shown, begun };
        if !self.space.shape.has_large_histories || number < CACHED_HISTORIES {
            *entry(&mut self.histories, number) = Some(facts);
        }
        facts
    }

    #[inline]
    pub(super) fn counters(&mut self, number: Number) -> CounterFacts {
        match self.counters.get(number as usize) {
            Some(Some(facts)) => *facts,
            _ => self.learn_counters(number),
        }
    }

    #[cold]
    fn learn_counters(&mut self, number: Number) -> CounterFacts {
        let tables = &self.space.tables;
        let (counters, hash) = tables.counters.item(number);
        let Rules { drop, duplicate, may_restart, restarts_at_once } = self.machine.rules(counters);
        let facts = CounterFacts {
            hash,
            may_restart,
            restarts_at_once,
            drop: drop.map(|counters| tables.counters(counters)),
            duplicate: duplicate.map(|rule| rule.map(|counters| tables.counters(counters))),
        };
        *entry(&mut self.counters, number).insert(facts)
    }

    /// Whether the input of an outcome is a message that stands for any number of copies.
    #[inline]
    pub(super) fn delivers_lasting(&mut self, outcome: u32) -> bool {
        let space = self.space;
        *entry(&mut self.lasting, outcome).get_or_insert_with(|| {
            let input = space.tables.outcomes.transition(outcome).input;
            matches!(input, Input::Message(message) if space.is_lasting(message))
        })
    }

    /// Returns the hash of the state that a row stands for. The hash depends on the content of the state and not on the
    /// numbers in the row, so it is the same on any number of threads.
    pub(super) fn hash(&mut self, row: &[Number]) -> Fingerprint {
        let slots = self.slots;
        let (history, counters) =
            (self.history(row[slots + 1]).hash, self.counters(row[slots + 2]).hash);
        let mut sum = history.wrapping_add(counters);
        for (info, &node) in self.info.iter_mut().zip(row) {
            let info = info.several::<INFO>(node as usize * INFO);
            let word = |index: usize| Fingerprint::from(info[index].load(Relaxed));
            sum = sum.wrapping_add(word(ABOVE) << 64 | word(HASH));
        }
        sum
    }

    /// Returns the node (local state and inbox) of an actor after it has received a bundle of messages.
    #[inline]
    pub(super) fn received(&mut self, slot: usize, node: Number, bundle: Number) -> Number {
        match self.received.get(bundle, node) {
            Some(known) => known,
            None => {
                let after = self.space.receive(slot, node, bundle);
                self.received.insert(bundle, node, after);
                after
            }
        }
    }

    /// Returns the node (local state and inbox) of an actor after an outcome (the effect of an input), and the variant
    /// of the outcome that contains only the messages that are really sent. On ordered links, a message is discarded if
    /// its receiver has closed the connection.
    #[inline]
    pub(super) fn applied(&mut self, slot: usize, node: Number, outcome: u32) -> (Number, u32) {
        let space = self.space;
        if let Some(after) = self.applied.get(outcome, node) {
            let variant = match space.has_variants {
                true => self.variants.get_or(outcome, node, || space.apply(slot, node, outcome).1),
                false => outcome,
            };
            return (after, variant);
        }
        let (after, variant) = space.apply(slot, node, outcome);
        self.applied.insert(outcome, node, after);
        (after, variant)
    }

    /// Records an outcome (the effect of an input) in the history with this number, and returns the number of
    /// the resulting history.
    #[inline]
    pub(super) fn recorded(&mut self, history: Number, outcome: u32) -> Number {
        match self.recorded.get(outcome, history) {
            Some(known) => known,
            None => {
                let after = self.space.record(history, outcome);
                self.recorded.insert(outcome, history, after);
                after
            }
        }
    }

    /// Returns a node (an actor's local state and inbox) without the obsolete messages of one sender, given
    /// the sender's local state.
    #[inline]
    pub(super) fn settled(
        &mut self,
        slot: usize,
        node: Number,
        sender: Number,
        may_restart: bool,
    ) -> Number {
        let key = if sender == NONE { 0 } else { sender + 1 } << 1 | Number::from(may_restart);
        match self.settled[slot].get(key, node) {
            Some(known) => known,
            None => {
                let after = self.space.settle(slot, node, sender, may_restart);
                self.settled[slot].insert(key, node, after);
                after
            }
        }
    }

    /// Returns the counters of limited events (such as crashes) after the delivery of a message, by their
    /// component number.
    pub(super) fn counters_after_delivery(&mut self, counters: Number, message: Number) -> Number {
        let (tables, machine) = (&self.space.tables, self.machine);
        self.delivered.get_or(counters, message, || {
            let (before, envelope) =
                (tables.counters.item(counters).0, tables.envelopes.item(message).0);
            let after = machine.counters_after_delivery(before, envelope);
            after.map_or(counters, |after| tables.counters(after))
        })
    }
}
