//! Finds the messages that a node can repeat without end, so that a search need not count their copies.
//!
//! If a node can send a message and return to the same state all by itself, any number of copies may be in flight. One
//! *lasting* message stands for them, as in the acceleration of Karp and Miller. Such a loop may also deliver a lasting
//! message again, so the replies to a retry are lasting too. All other messages keep their numbers of copies.

use std::sync::Arc;

use dashmap::DashMap;
use rustc_hash::FxBuildHasher;

use crate::code::{Call, CallOutcome, Code, Task};
use crate::events::Input;
use crate::values::Value;

/// Number of local states within which a loop has to lie. That is room for a client that asks nine servers in turn.
const MOST_STATES: usize = 16;

/// The loops of one node.
#[derive(Clone)]
pub(crate) struct Retries {
    code: Code,
    /// For each action of the role, whether it can happen any number of times.
    is_endless: Vec<bool>,
    is_ordered: bool,
    first_history: Value,
    known: Arc<DashMap<Question, Repeated, FxBuildHasher>>,
}

/// The address of an outcome, and the lasting message that has caused it.
type Question = (usize, Option<Delivery>);

/// A message with the index of its sender.
type Delivery = (usize, Value);

/// The parts of a step that its node can repeat.
#[derive(Clone, Default)]
pub(crate) struct Repeated {
    /// Indices among the messages of the step.
    pub(crate) messages: Vec<usize>,
    /// Whether each repetition makes the step's changes of the history again.
    pub(crate) changes_history: bool,
}

/// A step between two local states, which have the numbers of their discovery.
struct Edge {
    from: usize,
    to: usize,
    outcome: &'static CallOutcome,
}

/// The steps of which a loop may consist, besides endless actions that leave the history alone.
#[derive(Clone, Copy)]
struct Allowed {
    delivery: Option<Delivery>,
    changes: Option<Value>,
    timers: bool,
}

impl Retries {
    pub(crate) fn new(code: Code, is_endless: Vec<bool>, is_ordered: bool, history: Value) -> Self {
        Retries { code, is_endless, is_ordered, first_history: history, known: Arc::default() }
    }

    pub(crate) fn has_endless_action(&self) -> bool {
        self.is_endless.contains(&true)
    }

    /// Returns what the node `at` can repeat of a step, just after it.
    pub(crate) fn of(&self, at: usize, input: Input, step: &'static CallOutcome) -> Repeated {
        let delivery = match input.call {
            Call::Receive { from, message, .. } if input.is_lasting => Some((from, message)),
            _ => None,
        };
        let can_act = step.enabled.iter().any(|task| self.is_endless[task.action]);
        if step.sent.is_empty() || step.state.is_none() || !can_act && delivery.is_none() {
            return Repeated::default();
        }
        let question = (std::ptr::from_ref(step).addr(), delivery);
        if let Some(known) = self.known.get(&question) {
            return known.clone();
        }
        let found = self.find(at, delivery, step);
        self.known.insert(question, found.clone());
        found
    }

    fn find(&self, at: usize, delivery: Option<Delivery>, step: &'static CallOutcome) -> Repeated {
        let messages =
            |changes| self.messages(at, step, Allowed { delivery, changes, timers: true });
        let plain = Repeated { messages: messages(None), changes_history: false };
        let Some(changes) = step.recorded else { return plain };
        let more = messages(Some(changes));
        match more != plain.messages && self.code.is_idempotent(self.first_history, changes) {
            true => Repeated { messages: more, changes_history: true },
            false => plain,
        }
    }

    fn messages(&self, at: usize, step: &'static CallOutcome, allowed: Allowed) -> Vec<usize> {
        let mut edges = self.loops(at, step, allowed);
        // While time passes, a timer that the loops leave alone would end them.
        let mut running = step.enabled.iter().filter(|task| task.arguments.is_some());
        if running.any(|timer| !edges.iter().any(|edge| renews(edge.outcome, timer))) {
            edges = self.loops(at, step, Allowed { timers: false, ..allowed });
        }
        let looped = Vec::from_iter(edges.iter().flat_map(|edge| &edge.outcome.sent));
        let is_repeated = |index: &usize| {
            let sent @ (to, _) = &step.sent[*index];
            // On an ordered link, copies merge only if nothing comes between them.
            let mut others = looped.iter().copied().chain(&step.sent[*index..]);
            looped.contains(&sent)
                && !(self.is_ordered && others.any(|other| other.0 == *to && other != sent))
        };
        (0..step.sent.len()).filter(is_repeated).collect()
    }

    /// Returns the steps on all ways from the state after `start` back to that state.
    fn loops(&self, at: usize, start: &'static CallOutcome, allowed: Allowed) -> Vec<Edge> {
        let (mut states, mut edges) = (vec![start], Vec::new());
        for from in 0..MOST_STATES {
            let Some(before) = states.get(from).copied() else { break };
            for outcome in self.steps(at, before, allowed) {
                let known = states.iter().position(|known| known.state == outcome.state);
                edges.push(Edge { from, to: known.unwrap_or(states.len()), outcome });
                states.extend(known.is_none().then_some(outcome));
            }
        }
        let mut returning = vec![0];
        while let Some(edge) = edges
            .iter()
            .find(|edge| returning.contains(&edge.to) && !returning.contains(&edge.from))
        {
            returning.push(edge.from);
        }
        edges.retain(|edge| returning.contains(&edge.to));
        edges
    }

    fn steps(
        &self,
        at: usize,
        before: &'static CallOutcome,
        allowed: Allowed,
    ) -> impl Iterator<Item = &'static CallOutcome> {
        let state = before.state.expect("a loop consists of whole steps");
        let tasks = before.enabled.iter().filter(move |task| {
            self.is_endless[task.action] && (allowed.timers || task.arguments.is_none())
        });
        let delivery =
            allowed.delivery.map(|(from, message)| Call::Receive { state, from, message });
        let calls = tasks.map(move |&task| Call::Act { state, task }).chain(delivery);
        calls.flat_map(move |call| self.code.outcomes(at, call)).filter(move |outcome| {
            outcome.state.is_some() && [None, allowed.changes].contains(&outcome.recorded)
        })
    }
}

/// Whether a step leaves a timer stopped, or starts it again.
fn renews(step: &CallOutcome, timer: &Task) -> bool {
    !step.enabled.contains(timer) || step.started.iter().any(|(started, _)| started == timer)
}
