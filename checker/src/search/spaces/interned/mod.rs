//! Explores actor systems as rows of numbers instead of whole states.
//!
//! Each distinct component of a state is stored once and gets a number. Components are the node of each actor
//! (its local state and the messages in flight to it), the auxiliary history, and the counters of limited
//! events (how many crashes, losses and commands have happened). A state is a row of these numbers. Handlers
//! are pure functions, so each runs once per local state and input. After that, an event costs one table
//! look-up for each node that it changes. Properties are evaluated once per combination of the components
//! that they read.
//!
//! A [`Machine`] defines what a system does: [`quorate_actor_system`] is the one for Quorate's own systems,
//! [`stateright_actor_system`] the one for stateright's. Only these two know the types of a system; all other
//! modules are compiled once for all systems. This search must reach the same states as the `next_state` of
//! the model itself, which differential tests verify.
//!
//! The messages in a node are sorted by the hash of their content. On an ordered network, they are sorted by sender,
//! and by the order in which they were sent. A local state is stored together with the index of its actor, because two
//! actors in equal states may behave differently.
//!
//! Obsolete messages are removed when a node is created. Whether a message is obsolete can also depend on the state of
//! its sender. Therefore, nodes with such messages are checked again when the state of the sender changes.
//!
//! States are expanded in groups of 64, in three steps: find the possible events of all states, compute all successors,
//! and find out which successors are new. Each step prefetches the memory that the next step reads.
//!
//! **In a scope with rounds**, a single event consists of a timeout, a random choice or a command, and all messages
//! that follow from it. Every set of other actors can be unreachable during a round. When the first message to an actor
//! is delivered, the search continues with two copies of the round: in one of them the actor is reachable, in the other
//! it is not. An actor that receives no message causes no copy. Bounds on local states are checked at the end of a
//! round.
//!
//! The fingerprint of a row is the sum, modulo 2¹²⁸, of the SipHash-1-3 hashes of its parts, with a fixed key. Each
//! part is hashed together with its role, so that equal local states of two actors have different hashes. For
//! collections, the length is hashed, too.

pub(crate) mod decoupled;
mod export;
mod judge;
mod machines;
mod property_bitsets;
mod renamed_hashes;
mod rows;
mod successors;
mod symmetry;
mod tables;
mod verification;
mod worker;

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use smallvec::SmallVec;

use self::machines::actor_system_interface::{Discipline, Event, Input, Number, Parts, Shape};
use self::machines::event_codes;
use self::machines::event_codes::{Beginning, MOST_SLOTS, is_beginning};
use self::property_bitsets::{Readers, Set};
use self::rows::exact_rows::ExactRows;
use self::symmetry::Symmetry;
use self::tables::component_table::Table;
use self::tables::equal_components::{Record, Twins};
use self::tables::growing_list::Spans;
use self::tables::local_state_and_inbox::{IS_BEYOND, Inbox};
use self::tables::local_transitions::NONE;
use self::tables::shared_tables::Tables;
use self::verification::obsolete_message_check;
use self::verification::renamed_transitions::Mirror;
use self::worker::{Kind, Move};
use super::{Chunk, Sink, Space};
use crate::search::common::finish_condition::Plan;
use crate::search::common::options::{Engine, Options};
use crate::search::common::path::Trail;
use crate::search::common::untyped_values::{Opaque, Part};
use crate::search::visited;
use crate::search::visited::{
    Growth, Key, Offer, Offers, RowSet, Seen, Visited, key_of, place, sum,
};

pub(crate) use self::export::definitions::{Definitions, Exported, Translation};
pub(crate) use self::export::event_counts::EventCounts;
pub(crate) use self::export::local_states::{Collector, LocalStates};
pub(crate) use self::export::question_edges::{Ask, GraphBuilder};
pub(crate) use self::export::survey::Survey;
pub(crate) use self::machines::actor_system_interface::Machine;
pub(crate) use self::machines::quorate_actor_system::SystemMachine;
pub use self::machines::stateright_actor_system::SharedActor;
pub(crate) use self::machines::stateright_actor_system::{
    ActorModelMachine, Reading, TentativeMachine,
};
pub(crate) use self::rows::frontier_rows::Rows;
pub(crate) use self::worker::Worker;

/// The state space of an actor system. Each state is a row of numbers, one for each of its components: each actor's
/// local state with the messages in flight to it, the history, and the counters of limited events.
pub(crate) struct Interned<'m> {
    machine: &'m dyn Machine,
    shape: Shape,
    tables: Tables,
    /// For each node (an actor's local state with the messages in flight to it), the lists of possible
    /// deliveries and of possible losses.
    arrivals: Spans,
    /// For each local state, the list of events other than deliveries: timeouts, random choices, client
    /// commands, crashes and restarts.
    own: Spans,
    /// Whether the messages that an event sends depend on the messages in flight to the sender. This is true
    /// for ordered links: as long as a peer's closing message is in flight to the sender, all messages from
    /// the sender to this peer are discarded.
    has_variants: bool,
    readers: Readers,
    /// Distinct sets of properties. Each has a number, so that the memo tables can store a set as one number.
    sets: Table<Set, ()>,
    /// Properties that the local states of all actors show together (an `always` violated, a `sometimes` satisfied),
    /// by the component numbers of these states.
    together: Table<SmallVec<Number, 8>, Set>,
    /// Whether bounds on local states are checked for all actors after each event, and not only for the actor that
    /// acted. This is necessary if an initial state already exceeds one of these bounds, or if a bound covers all
    /// actors together.
    asks_all: AtomicBool,
    /// Whether to count how often each event is taken, for the coverage report.
    counts: bool,
    /// Whether the visited set stores whole rows. Otherwise it stores a key for each state.
    is_by_rows: bool,
    /// Unique numbers for rows. An exact search uses them as keys if its visited set does not store whole
    /// rows.
    exact: Option<ExactRows>,
    /// Renamings of interchangeable actors. If present, the search explores only one of all states that differ only in
    /// the names of these actors.
    symmetry: Option<Symmetry>,
    twins: Twins,
    /// Whether the search has no limit on depth or on states, and need not be exact. Such a search gives up if it
    /// seems never to end only because it distinguishes more states than their `Hash` does.
    may_be_endless: bool,
    /// Collects the local states of all expanded states, if the search runs only to find them.
    collector: Option<Collector<'m>>,
    /// Steps from one history to the next, in an order in which they can be executed again. `None` unless the
    /// search exports its [`Definitions`].
    recipes: Option<boxcar::Vec<Record>>,
}

impl<'m> Interned<'m> {
    /// Creates the state space. Returns `None` if the system has more actors or properties than a row
    /// supports.
    pub(crate) fn new(machine: &'m dyn Machine, plan: &Plan) -> Option<Self> {
        let options = &plan.options;
        let shape = machine.shape();
        let covered = shape.slots <= MOST_SLOTS && shape.properties.len() <= 64;
        let is_breadth_first = options.engine == Engine::Quorate;
        let reduces = is_breadth_first && options.symmetry && !options.exact;
        let symmetry = if covered && reduces { Symmetry::of(machine, &shape) } else { None };
        let is_by_rows = is_breadth_first && symmetry.is_none();
        // A fingerprint of the components would merge the states that a user's `Hash` does not tell apart.
        let is_exact = options.exact || shape.may_leave_out && options.engine == Engine::QuorateDfs;
        covered.then(|| Interned {
            machine,
            tables: Tables::new(&shape),
            arrivals: Spans::default(),
            own: Spans::default(),
            has_variants: shape.discipline == Discipline::Queue,
            readers: Readers::new(&shape.properties),
            sets: Table::default(),
            together: Table::default(),
            asks_all: AtomicBool::new(machine.has_bound_on_all()),
            counts: options.coverage,
            is_by_rows,
            exact: (is_exact && !is_by_rows).then(ExactRows::default),
            symmetry,
            twins: Twins::default(),
            may_be_endless: !plan.exact && !plan.is_bounded(),
            collector: None,
            recipes: None,
            shape,
        })
    }

    /// Makes a breadth-first search without symmetry reduction collect the local states that it meets.
    pub(crate) fn collecting(self, collector: Collector<'m>) -> Self {
        Interned { collector: Some(collector), ..self }
    }

    /// Makes a breadth-first search keep what it needs to export its [`Definitions`].
    pub(crate) fn exporting(self) -> Self {
        Interned { recipes: Some(boxcar::Vec::new()), ..self }
    }

    /// Prepares a search whose visited states are not in a hash table. Each state is identified by a key, also without
    /// symmetry reduction. The components are then most of the memory, and their caches get only a share of `memory`.
    pub(crate) fn without_visited_table(mut self, memory: Option<u64>) -> Self {
        self.tables.save_memory(
            memory.and_then(|all| usize::try_from(all / 5).ok()).unwrap_or(usize::MAX),
        );
        Interned { is_by_rows: false, ..self }
    }

    /// Number of columns in a row: a node for each actor, one node for the messages to receivers outside the system,
    /// the history, and the counters of limited events.
    pub(crate) fn width(&self) -> usize {
        self.shape.slots + 3
    }

    /// Converts a whole state into a row, and stores its new components in the tables.
    fn encode(&self, state: &Opaque) -> Vec<Number> {
        let (tables, slots) = (&self.tables, self.shape.slots);
        let parts = self.machine.take_apart(state);
        let mut inboxes = vec![Inbox::new(); slots + 1];
        for envelope in parts.envelopes {
            let to = self.machine.ends(&envelope).1.min(slots);
            self.put(&mut inboxes[to], self.number_of_message(envelope));
        }
        let locals = parts.locals.into_iter().enumerate();
        let locals = locals.map(|(slot, local)| self.number_of_local(slot, local)).chain([NONE]);
        let nodes = locals.zip(&inboxes).enumerate();
        let mut row: Vec<Number> = nodes
            .map(|(slot, (local, inbox))| self.node(slot, [&[local], &**inbox].concat().into()))
            .collect();
        row.extend([self.number_of_history(parts.history, None), tables.counters(parts.counters)]);
        row
    }

    /// Converts an initial state into a row, and notes whether the state exceeds a bound on local states.
    fn encode_initial(&self, worker: &mut Worker<'_>, state: &Opaque) -> Vec<Number> {
        let row = self.encode(state);
        if (0..self.shape.slots).any(|slot| worker.facts(slot, row[slot]) & IS_BEYOND != 0) {
            self.asks_all.store(true, Relaxed);
        }
        row
    }

    /// Stores the components of the initial states, for a search that may restore its first level.
    pub(crate) fn number_initial_states(&self, worker: &mut Worker<'_>) {
        self.machine.initial().iter().for_each(|state| drop(self.encode_initial(worker, state)));
    }

    /// Returns the names of the bounds that have prevented an event.
    pub(crate) fn noted_bounds(&self) -> Vec<String> {
        self.machine.noted().into_iter().map(str::to_owned).collect()
    }

    /// Reports that a bound has prevented an event in an earlier run or in another process.
    pub(crate) fn note_bound(&self, bound: &str) {
        if !self.machine.noted().contains(&bound) {
            // Leaks the name, because reports have static names. A system has only a few bounds.
            self.machine.note(bound.to_owned().leak());
        }
    }

    /// Rebuilds the whole state that a row stands for.
    fn decode(&self, row: &[Number]) -> Opaque {
        self.machine.put_together(self.parts(row))
    }

    /// Returns the components of the state that a row stands for.
    fn parts(&self, row: &[Number]) -> Parts {
        let (tables, slots) = (&self.tables, self.shape.slots);
        let (mut locals, mut envelopes) = (Vec::with_capacity(slots), Vec::new());
        for (slot, node) in row[..=slots].iter().enumerate() {
            let content = tables.nodes[slot].content(*node);
            if slot < slots {
                locals.push(tables.locals.item(content[0]).0.1.clone());
            }
            let envelope = |number: &Number| (*tables.envelopes.item(*number).0).clone();
            envelopes.extend(content[1..].iter().map(envelope));
        }
        Parts {
            envelopes,
            locals,
            history: self.history(row[slots + 1]).into_owned(),
            counters: (*tables.counters.item(row[slots + 2]).0).clone(),
        }
    }

    /// Executes encoded events, beginning in the initial state with this index, and returns them as a path of the
    /// model's actions. The path ends early at an event that is impossible in the model.
    fn follow(&self, initial: usize, words: &[u32]) -> Trail<Part> {
        let mut actions = Vec::with_capacity(words.len());
        let mut state = self.machine.initial().into_iter().nth(initial);
        for word in words {
            let Some(from) = &state else { break };
            let Some(action) = self.action(*word, from) else { break };
            state = self.machine.next(from, &action);
            actions.push(action);
        }
        Trail { initial, actions }
    }

    /// Decodes an event. The returned slot is the index of the actor that acts; it is meaningless for
    /// deliveries, duplicates and losses of messages.
    fn event(&self, word: u32) -> (usize, Event<Number>) {
        let Some(number) = event_codes::round(word) else { return event_codes::event(word) };
        let Beginning { slot, input, peers } = *self.tables.rounds.item(number).0;
        (slot, Event::Round(input, peers))
    }

    /// Converts an encoded event into the model's action in `state`. Returns `None` if the event is
    /// impossible there.
    fn action(&self, word: u32, state: &Opaque) -> Option<Part> {
        let (slot, event) = self.event(word);
        let local = self.machine.take_apart(state).locals.into_iter().nth(slot);
        self.described(slot, local.as_ref(), event)
    }

    fn described(&self, slot: usize, local: Option<&Part>, event: Event<Number>) -> Option<Part> {
        let envelope = |number| self.tables.envelopes.item(number).0;
        self.machine.action(slot, local, event.map(envelope))
    }
}

impl Space for Interned<'_> {
    type Chunk = Rows;
    type Worker<'s>
        = Worker<'s>
    where
        Self: 's;
    type Action = Part;

    fn worker(&self) -> Worker<'_> {
        Worker::new(self)
    }

    fn begin(&self, worker: &mut Worker<'_>, sink: &mut Sink<'_, Rows>) {
        for (index, state) in self.machine.initial().into_iter().enumerate() {
            if self.shape.has_boundary && !self.machine.is_within(&state) {
                continue;
            }
            let row = self.encode_initial(worker, &state);
            worker.begin(&row, index as u32, sink);
        }
    }

    fn expand(&self, worker: &mut Worker<'_>, chunk: &Rows, sink: &mut Sink<'_, Rows>) {
        worker.expand(chunk, sink);
        if let Some(collector) = &self.collector {
            collector.add(worker, chunk);
        }
        if self.shape.may_leave_out && sink.counts() {
            worker.check_now_and_then(chunk.len(), sink);
        }
        self.tables.count_expanded(chunk.len());
    }

    fn trail(&self, initial: usize, numbers: &[u32]) -> Trail<Part> {
        self.follow(initial, numbers)
    }

    fn took(&self, worker: &mut Worker<'_>, state: &Rows, word: u32) {
        if !self.counts {
            return;
        }
        let mut row = Vec::new();
        state.read(0..1, &mut row);
        let receiver = |message| self.tables.message_facts(message).to;
        let (slot, input, kind) = match self.event(word) {
            (_, Event::Drop(message)) => {
                let (outcome, slot, kind) = (message, 0, Kind::Loss);
                return worker.count(Move { outcome, node: 0, counters: 0, parent: 0, slot, kind });
            }
            (_, Event::Deliver(m)) => (receiver(m), Input::Message(m), Kind::Arrival),
            (_, Event::Duplicate(m)) => (receiver(m), Input::Message(m), Kind::Copy),
            (slot, Event::Own(input) | Event::Round(input, _)) => (slot, input, Kind::Own),
        };
        // Looks up the outcome of the event (its effect on the actor). The table contains it, because the random walk
        // has just executed this event.
        let local = worker.facts(slot, row[slot]) as Number;
        let Some(outcome) = self.tables.outcomes.find(local, input) else { return };
        worker.count(Move { outcome, node: 0, counters: 0, parent: 0, slot: slot as u8, kind });
    }

    fn coverage(&self, workers: &[Worker<'_>]) -> Vec<(Part, u64)> {
        let mut actions = Vec::new();
        for worker in workers {
            for (outcome, taken) in (0..).zip(&worker.taken) {
                if taken.iter().all(|times| *times == 0) {
                    continue;
                }
                let transition = self.tables.outcomes.transition(outcome);
                let before = self.tables.locals.item(transition.before).0;
                let (slot, local) = before;
                let event = match self.shape.rounds && is_beginning(transition.input) {
                    true => Event::Round(transition.input, 0),
                    false => Event::Own(transition.input),
                };
                let mut add = |event, times: u64| {
                    let action = self.described(*slot, Some(local), event);
                    actions.extend(action.filter(|_| times > 0).map(|action| (action, times)));
                };
                add(event, taken[0]);
                if let Input::Message(message) = transition.input {
                    add(Event::Duplicate(message), taken[1]);
                }
            }
            for (message, times) in &worker.dropped {
                let action = self.described(0, None, Event::Drop(*message));
                actions.extend(action.map(|action| (action, *times)));
            }
        }
        actions
    }

    fn seen(&self, options: &Options) -> Seen {
        let most_memory = options.limits.memory;
        match self.is_by_rows {
            true => {
                let growth =
                    if self.shape.has_large_histories { Growth::SPARING } else { Growth::FAST };
                Seen::Rows(
                    RowSet::within(most_memory, self.width(), growth).shared_by(options.threads),
                )
            }
            false => Seen::Keys(Visited::within(most_memory, self.is_exact())),
        }
    }

    fn retrace(&self, worker: &mut Worker<'_>, rows: &RowSet, key: Key) -> Trail<Part> {
        worker.retrace(rows, key)
    }

    fn is_exact(&self) -> bool {
        self.is_by_rows || self.exact.is_some()
    }

    fn compare_equal_states(&self, workers: &[Worker<'_>], depth: u32, goes_on: &dyn Fn() -> bool) {
        if self.shape.may_leave_out {
            self.look_for_left_out_parts(workers, depth, goes_on);
        }
    }

    fn find_wrong(
        &self,
        workers: &[Worker<'_>],
        goes_on: &(dyn Fn() -> bool + Sync),
    ) -> Option<String> {
        // The first verification adds pairs of a local state and an input that no run has.
        let reached = self.tables.outcomes.pairs();
        let dropped = obsolete_message_check::find_wrongly_dropped(workers, goes_on);
        Mirror::of(self).and_then(|mut mirror| mirror.verify(reached, goes_on).err()).or(dropped)
    }

    fn renamings(&self) -> usize {
        self.symmetry.as_ref().map_or(1, Symmetry::order)
    }
}

impl Worker<'_> {
    /// Evaluates the properties in an initial state, and offers the state to the sink, which keeps it if it
    /// is new. `index` is the position of the state among the initial states of the model.
    fn begin(&mut self, row: &[Number], index: u32, sink: &mut Sink<'_, Rows>) {
        let shown = self.judge_all(row);
        if !self.space.is_by_rows {
            let key = self.key(row);
            sink.offer_initial(index, key);
            sink.settle(|sink, _| {
                self.show(row, shown, Some(key), sink);
                sink.keep().push(row);
            });
            return;
        }
        let Some(packing) = sink.widen(row) else { return };
        let mut words = vec![0; packing.words];
        packing.pack(row, &mut words);
        let offers = Offers {
            level: 0,
            packing: &packing,
            words: &words,
            states: &[Offer { place: place(sum(row.iter().copied())), ..Offer::default() }],
            parents: &[visited::Parent::default()],
        };
        sink.settle_rows(&offers, |sink, _| {
            self.show(row, shown, None, sink);
            if !sink.keep().push_written(&packing, &words) {
                sink.keep_in_new().push_written(&packing, &words);
            }
        });
    }

    /// Returns the key that identifies the state in `row` in a visited set that does not store whole rows.
    fn key(&mut self, row: &[Number]) -> Key {
        if self.space.symmetry.is_some() {
            return self.canonical(row).key;
        }
        let hash = self.hash(row);
        match &self.space.exact {
            None => key_of(hash),
            Some(exact) => Key::from(exact.number(row)) << 64 | Key::from(hash as u64),
        }
    }
}
