//! Builds a [`QuestionGraph`] from rows of numbers, and finds events for its paths.

use std::collections::VecDeque;

use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use crate::fingerprint::Fingerprint;
use crate::search::common::untyped_values::Part;
use crate::search::common::watch::Watch;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{Event, Input, Number};
use crate::search::spaces::interned::property_bitsets::members;
use crate::search::spaces::interned::tables::local_transitions::{LocalTransition, NONE};
use crate::search::spaces::interned::worker::{Kind, Move, Worker};
use crate::search::spaces::question_graph::{Edge, GraphError, Question, QuestionGraph};
use crate::search::visited::Key;

/// Function that returns the key of a question, given a local state and an event.
pub(crate) type Ask<'a> = dyn Fn(&Part, &Part) -> Fingerprint + 'a;

/// Indices of the questions of one event, sorted.
type Label = SmallVec<u32, 4>;

/// Number of tables over which the visited states are spread. A single table would need three times its memory while
/// it grows, and exceed a limit on memory by far.
const SHARDS: usize = 64;

/// Explores a system on one thread, and keeps what is needed to follow paths afterwards.
pub(crate) struct GraphBuilder<'s> {
    space: &'s Interned<'s>,
    worker: Worker<'s>,
    ask: &'s Ask<'s>,
    initial: Vec<Number>,
    states: Vec<FxHashMap<Key, u32>>,
    /// Index of the question for a local state, an input, and whether its message is stale. `None` for a stale message
    /// that would change the local state.
    asked: FxHashMap<(Number, Input<Number>, bool), Option<u32>>,
    by_key: FxHashMap<(Fingerprint, bool), u32>,
    questions: Vec<Question>,
    labels: FxHashMap<Label, u32>,
}

impl<'s> GraphBuilder<'s> {
    pub(crate) fn new(space: &'s Interned<'s>, ask: &'s Ask<'s>) -> Self {
        GraphBuilder {
            space,
            worker: Worker::scout(space),
            ask,
            initial: space.encode(&space.machine.initial()[0]),
            states: vec![FxHashMap::default(); SHARDS],
            asked: FxHashMap::default(),
            by_key: FxHashMap::default(),
            questions: Vec::new(),
            labels: FxHashMap::default(),
        }
    }

    /// Explores all states, breadth first.
    pub(crate) fn explore(&mut self, watch: &Watch) -> Result<QuestionGraph, GraphError> {
        let mut graph = QuestionGraph { first: vec![0], ..QuestionGraph::default() };
        let mut row = self.initial.clone();
        let mut waiting = VecDeque::from(row.clone());
        let key = self.key(&row);
        self.states[key as usize % SHARDS].insert(key, 0);
        let (mut count, mut edges) = (1, Vec::new());
        while !waiting.is_empty() {
            if let Some(cut) = watch.stopped() {
                return Err(GraphError::Cut(cut));
            }
            row.clear();
            row.extend(waiting.drain(..self.initial.len()));
            self.successors(&row, false, |builder, _, after, label| {
                let key = builder.key(after);
                let to = *builder.states[key as usize % SHARDS].entry(key).or_insert(count);
                if to == count {
                    count += 1;
                    waiting.extend(after);
                }
                edges.push(Edge { to, label });
            });
            edges.sort_unstable();
            edges.dedup();
            graph.edges.append(&mut edges);
            graph.first.push(u32::try_from(graph.edges.len()).map_err(|_| GraphError::TooLarge)?);
        }
        graph.labels = vec![Vec::new(); self.labels.len()];
        for (label, index) in &self.labels {
            graph.labels[*index as usize] = label.to_vec();
        }
        graph.questions.clone_from(&self.questions);
        Ok(graph)
    }

    /// Returns events for a path of the graph; see [`Follow`](crate::search::spaces::question_graph::Follow).
    pub(crate) fn follow(&mut self, graph: &QuestionGraph, path: &[u32], seed: u64) -> Vec<Part> {
        let mut random = fastrand::Rng::with_seed(seed);
        let (mut row, mut codes) = (self.initial.clone(), Vec::new());
        for edge in path.iter().map(|edge| graph.edges[*edge as usize]) {
            let mut fitting = Vec::new();
            self.successors(&row, true, |builder, step, after, label| {
                let key = builder.key(after);
                let to = builder.states[key as usize % SHARDS].get(&key);
                if label == edge.label && to == Some(&edge.to) {
                    fitting.push((builder.worker.event_code(step), after.to_vec()));
                }
            });
            fitting.truncate(if seed == 0 { 1 } else { usize::MAX });
            let (code, after) = random.choice(fitting).expect(
                "actors that `interchangeable` returns behave differently when they exchange their indices",
            );
            codes.push(code);
            row = after;
        }
        self.space.follow(0, &codes).actions
    }

    /// Returns the key that a state shares with all states that differ from it only in the history, or in the names of
    /// interchangeable actors.
    fn key(&mut self, row: &[Number]) -> Key {
        let history = self.worker.slots + 1;
        let mut row = SmallVec::<Number, 16>::from(row);
        row[history] = self.initial[history];
        self.worker.key(&row)
    }

    /// Calls `visit` for each event that is possible in a state, with the row after the event and the event's label.
    fn successors(
        &mut self,
        row: &[Number],
        in_order: bool,
        mut visit: impl FnMut(&mut Self, Move, &[Number], u32),
    ) {
        self.worker.refresh();
        self.worker.rows.clear();
        self.worker.rows.extend_from_slice(row);
        self.worker.load_states();
        self.worker.find_moves(in_order);
        self.worker.enter(0);
        for index in 0..self.worker.moves.len() {
            let step = self.worker.moves[index];
            if self.worker.build(step) {
                let after = SmallVec::<Number, 16>::from(self.worker.row.numbers(row.len()));
                let label = self.label(step, row, &after);
                visit(self, step, &after, label);
            }
            self.worker.take_back();
        }
    }

    /// Returns the index of the label of an event between two rows.
    fn label(&mut self, step: Move, before: &[Number], after: &[Number]) -> u32 {
        let mut label = Label::new();
        match step.kind {
            Kind::Loss => {}
            Kind::Round => self.add_round(step, before, &mut label),
            Kind::Arrival | Kind::Copy | Kind::Own => {
                let transition = self.space.tables.outcomes.transition(step.outcome);
                label.extend(self.question(transition.before, transition.input, false));
                if self.worker.purges {
                    self.add_stale(transition, before, after, &mut label);
                }
            }
        }
        label.sort_unstable();
        label.dedup();
        let count = self.labels.len() as u32;
        *self.labels.entry(label).or_insert(count)
    }

    /// Adds the questions of a round: its first input, and each message that reaches the actor or one of its peers.
    fn add_round(&mut self, step: Move, row: &[Number], label: &mut Label) {
        let (space, round) = (self.space, &self.worker.rounds[step.outcome as usize]);
        let (first, reached) =
            (space.tables.outcomes.transition(round.trigger), round.peers | 1 << step.slot);
        let local = |slot: usize| space.tables.nodes[slot].content(row[slot])[0];
        let mut locals: SmallVec<Number, 8> = (0..self.worker.slots).map(local).collect();
        label.extend(self.question(first.before, first.input, false));
        locals[first.slot] = first.after;
        let mut travelling: VecDeque<Number> = first.sent.iter().copied().collect();
        while let Some(message) = travelling.pop_front() {
            let to = space.tables.message_facts(message).to;
            if reached >> to & 1 == 0 {
                continue;
            }
            label.extend(self.question(locals[to], Input::Message(message), false));
            let outcome = space.react(to, locals[to], Input::Message(message));
            if outcome != NONE {
                let transition = space.tables.outcomes.transition(outcome);
                locals[to] = transition.after;
                travelling.extend(&transition.sent);
            }
        }
    }

    /// Adds a question for each message that an event has removed from the network without delivering it.
    fn add_stale(
        &mut self,
        transition: &LocalTransition,
        before: &[Number],
        after: &[Number],
        label: &mut Label,
    ) {
        let tables = &self.space.tables;
        let changed = members(self.worker.changed & ((1 << self.worker.slots) - 1));
        let earlier = changed.flat_map(|slot| &tables.nodes[slot].content(before[slot])[1..]);
        for &message in earlier.chain(&transition.sent) {
            let to = tables.message_facts(message).to;
            let node = tables.nodes[to].content(after[to]);
            if !node[1..].contains(&message) && transition.input != Input::Message(message) {
                label.extend(self.question(node[0], Input::Message(message), true));
            }
        }
    }

    /// Returns the index of a question. `None` if the message is stale, but would change the local state: no path of
    /// the graph could go on after such a question.
    fn question(&mut self, local: Number, input: Input<Number>, is_stale: bool) -> Option<u32> {
        if let Some(known) = self.asked.get(&(local, input, is_stale)) {
            return *known;
        }
        let space = self.space;
        let (slot, state) = space.tables.locals.item(local).0;
        let outcome = space.react(*slot, local, input);
        let is_changed =
            outcome != NONE && space.tables.outcomes.transition(outcome).after != local;
        let event = space.described(*slot, Some(state), Event::Own(input));
        let index = event.filter(|_| !(is_stale && is_changed)).map(|event| {
            let (key, count) = ((self.ask)(state, &event), self.questions.len() as u32);
            let index = *self.by_key.entry((key, is_stale)).or_insert(count);
            if index == count {
                self.questions.push(Question { key, is_stale });
            }
            index
        });
        self.asked.insert((local, input, is_stale), index);
        index
    }
}
