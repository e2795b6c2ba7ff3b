//! Looks for a way from one state to a goal, with some of the actions and without further faults.
//!
//! The bounds of actions do not apply on that way: a node that has used up its retries is not stuck. The results are
//! kept, so most states need only one step to a state that is known.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use checker::fingerprint::{Fingerprint, fingerprint};
use checker::system::{Envelope, Event, Network, System};
use dashmap::DashMap;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use stateright::Model;

use super::State;
use crate::actor::Node;
use crate::declaration::Actions;
use crate::events::{CRASH_WITHIN, Message, Timer};
use crate::protocol::{Designed, values};
use crate::world::World;

/// Number of steps of the one path that is tried before a search.
const LONGEST_DIVE: usize = 100;

/// Number of states beyond the bounds that a search may visit, which can take some seconds.
const BUDGET: usize = 20_000;

/// That number on several threads. It is so much smaller that one thread decides the same states, whatever their order.
const PARALLEL_BUDGET: usize = BUDGET / 10;

/// That number once the goal is known not to hold.
const SMALL_BUDGET: usize = 200;

/// A search may visit so many times more states within the bounds. Random runs do not keep to those.
const WITHIN_BOUNDS: usize = 50;

/// Number of states of nodes that actions of undeclared fairness may produce beyond the bounds. Each takes a request
/// to Python, and a user's requests often lead to new ones without end. The report can ask for the declaration instead.
const MOST_ASSUMED_VALUES: usize = 100;

/// Whether a goal can still be reached. A later variant is better.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) enum Prospect {
    Lost,
    Undecided,
    Reachable,
}

/// What earlier searches have found out about one goal.
#[derive(Default)]
pub(crate) struct Memory {
    prospects: DashMap<Fingerprint, Prospect, FxBuildHasher>,
    /// Number of states that a search has left undecided.
    failures: AtomicUsize,
}

/// A state on the way to a goal.
#[derive(Clone)]
struct Visit {
    key: Fingerprint,
    state: State,
    /// The lasting messages that this way has delivered.
    copied: Vec<Envelope<Message>>,
}

impl Visit {
    fn of(state: State, copied: Vec<Envelope<Message>>) -> Visit {
        Visit { key: key(&state), state, copied }
    }
}

/// The search for one goal from one state.
pub(super) struct Search<'a> {
    /// The design without faults and bounds.
    pub(super) system: &'a System<Designed>,
    pub(super) goal: usize,
    /// The actions on which the goal may rely.
    pub(super) actions: Actions,
    /// Whether some of them are not declared fair.
    pub(super) is_assumed: bool,
    pub(super) memory: &'a Memory,
}

impl Search<'_> {
    /// Follows one path within the bounds. If the goal holds at all, it can be reached from the end of that path.
    pub(super) fn run(&self, start: &State) -> Prospect {
        let start = Visit::of(with_single_copies(start), Vec::new());
        let (mut path, mut last) = (Vec::new(), start.clone());
        let of_end = loop {
            if let Some(known) = self.known(last.key, &last.state) {
                break known;
            }
            let is_new = |next: &Visit| next.key != last.key && !path.contains(&next.key);
            let goes_on = path.len() < LONGEST_DIVE && !is_flooded(&last.state);
            let Some(next) = goes_on.then(|| self.successors(&last, false).find(is_new)).flatten()
            else {
                break self.decide(last);
            };
            path.push(last.key);
            last = next;
        };
        match of_end {
            Prospect::Reachable => self.note(path, of_end),
            _ if path.is_empty() => of_end,
            // The messages of a random run can have too many orders, and the runs come to simpler states anyway.
            _ if self.is_sampling() => {
                self.try_to_decide(start, SMALL_BUDGET).unwrap_or(Prospect::Undecided)
            }
            _ => self.decide(start),
        }
    }

    fn is_sampling(&self) -> bool {
        self.system.protocol().signals.is_sampling.load(Relaxed)
    }

    fn is_stopped(&self) -> bool {
        self.system.protocol().signals.is_stopped()
    }

    fn known(&self, key: Fingerprint, state: &State) -> Option<Prospect> {
        let has_failed = state.aux.error.map(|_| Prospect::Undecided);
        let is_reached = || self.system.protocol().judge(self.goal, state) == Some(true);
        let known = has_failed.or(self.memory.prospects.get(&key).map(|known| *known));
        known.or_else(|| is_reached().then_some(Prospect::Reachable))
    }

    fn note(&self, keys: impl IntoIterator<Item = Fingerprint>, prospect: Prospect) -> Prospect {
        keys.into_iter().for_each(|key| _ = self.memory.prospects.insert(key, prospect));
        prospect
    }

    /// After a failure, the goal cannot hold. Searches then become ever smaller, or they would hold up the invariants.
    fn budget(&self) -> usize {
        match self.memory.failures.load(Relaxed) {
            0 if self.system.protocol().signals.is_parallel.load(Relaxed) => PARALLEL_BUDGET,
            0 => BUDGET,
            failures => SMALL_BUDGET.div_ceil(failures),
        }
    }

    fn decide(&self, start: Visit) -> Prospect {
        self.try_to_decide(start, self.budget()).unwrap_or_else(|| {
            self.memory.failures.fetch_add(1, Relaxed);
            Prospect::Undecided
        })
    }

    /// Returns `None` if the budget is too small, and then keeps the state as undecided.
    fn try_to_decide(&self, start: Visit, budget: usize) -> Option<Prospect> {
        let key = start.key;
        match self.explore(start, budget) {
            None if self.is_stopped() => Some(Prospect::Undecided),
            None => {
                self.note([key], Prospect::Undecided);
                None
            }
            decided => decided,
        }
    }

    /// Visits the states that follow, those with the fewest steps beyond the bounds first. `None` if they are too many.
    fn explore(&self, start: Visit, budget: usize) -> Option<Prospect> {
        let first = start.key;
        let mut parents = FxHashMap::from_iter([(first, None)]);
        let mut waiting = VecDeque::from([(start, false)]);
        let mut left = budget * WITHIN_BOUNDS;
        let mut has_left_bounds = false;
        let mut assumed_values = FxHashSet::default();
        // The result if no state has the goal, or `None` once a state was left out.
        let mut otherwise = Some(Prospect::Lost);
        while let Some((from, is_beyond)) = waiting.pop_front() {
            if self.is_stopped() || assumed_values.len() > MOST_ASSUMED_VALUES {
                return None;
            } else if is_flooded(&from.state) {
                otherwise = None;
                continue;
            }
            has_left_bounds |= is_beyond;
            let cost = if has_left_bounds || self.is_sampling() { WITHIN_BOUNDS } else { 1 };
            for next in Vec::from_iter(self.successors(&from, is_beyond)) {
                if parents.contains_key(&next.key) {
                    continue;
                }
                left = left.checked_sub(cost)?;
                if self.is_assumed && has_left_bounds {
                    assumed_values.extend(values(&next.state));
                }
                match self.known(next.key, &next.state) {
                    Some(Prospect::Reachable) => {
                        let way = std::iter::successors(Some(from.key), |key| parents[key]);
                        return Some(self.note(way, Prospect::Reachable));
                    }
                    Some(Prospect::Undecided) => {
                        otherwise = otherwise.and(Some(Prospect::Undecided))
                    }
                    Some(Prospect::Lost) => {}
                    None => {
                        parents.insert(next.key, Some(from.key));
                        waiting.push_front((next, false));
                    }
                }
            }
            if !is_beyond {
                waiting.push_back((from, true));
            }
        }
        match otherwise? {
            Prospect::Lost => Some(self.note(parents.into_keys(), Prospect::Lost)),
            open => Some(self.note([first], open)),
        }
    }

    /// Iterates over the next states, either within the bounds or beyond them. Deliveries come first.
    fn successors(&self, from: &Visit, is_beyond: bool) -> impl Iterator<Item = Visit> {
        let mut events = Vec::new();
        self.system.actions(&from.state, &mut events);
        events.retain(|event| self.may_rely_on(event) && self.is_beyond(from, event) == is_beyond);
        events.into_iter().filter_map(move |event| {
            let mut next = self.system.next_state(&from.state, event.clone())?;
            let mut copied = from.copied.clone();
            match event {
                _ if is_beyond => {}
                Event::Timeout { timer: Timer::Task(_, action), .. } => {
                    action.limit.into_iter().for_each(|limit| next.spent.timers[limit] += 1)
                }
                Event::Duplicate(sent) => copied.push(sent),
                _ => {}
            }
            Some(Visit::of(next, copied))
        })
    }

    fn may_rely_on(&self, event: &Event<Node>) -> bool {
        let declaration = self.system.protocol().declaration;
        match event {
            Event::Timeout { timer: Timer::Task(_, action), .. } => action.bit & self.actions != 0,
            Event::Timeout { timer: Timer::Crash, .. } => false,
            Event::Random { key, .. } => key != CRASH_WITHIN,
            // A copy that stays in flight closes no way, unless it blocks a link or the goal sees it.
            Event::Deliver(sent) if sent.message.is_lasting() => {
                declaration.ordered || declaration.properties[self.goal].reads_messages
            }
            _ => true,
        }
    }

    /// Whether an event exceeds the `times` of its action, or delivers a lasting message once more.
    fn is_beyond(&self, from: &Visit, event: &Event<Node>) -> bool {
        match event {
            Event::Timeout { timer: Timer::Task(_, action), .. } => {
                action.limit.is_some_and(|limit| {
                    self.is_sampling()
                        || from.state.spent.timers[limit]
                            >= self.system.environment().timers[limit].1
                })
            }
            Event::Duplicate(sent) => from.copied.contains(sent),
            _ => false,
        }
    }
}

/// Leaves out the counters of faults and actions, which change no prospect, and all that follows from the nodes' states.
fn key(state: &State) -> Fingerprint {
    let phases =
        state.locals.iter().map(|local| local.running.as_ref().map(|node| node.state.phase));
    let World { history, error, clocks, .. } = &*state.aux;
    fingerprint(&(
        Vec::from_iter(phases.zip(values(state))),
        &state.network,
        history,
        error,
        clocks,
    ))
}

/// Whether so many messages are in flight that more may exceed what a network can count.
fn is_flooded(state: &State) -> bool {
    /// A network counts up to 255 copies. Less than half of that leaves room for those that a step adds.
    const MOST: u8 = 120;
    match &state.network {
        Network::Unordered(all) => all.iter().any(|(_, copies)| *copies > MOST),
        Network::Ordered(links) => links.iter().any(|(_, queue)| queue.len() > MOST.into()),
    }
}

/// Replaces each lasting message by one copy, because its sender may have sent no more.
fn with_single_copies(state: &State) -> State {
    let single = |message: &Message| message.content().map_or(*message, Message::Sent);
    let network = match &state.network {
        Network::Unordered(all) if all.iter().any(|(sent, _)| sent.message.is_lasting()) => {
            let mut counts = BTreeMap::new();
            for (sent, copies) in all {
                *counts.entry(Envelope { message: single(&sent.message), ..*sent }).or_insert(0) +=
                    copies;
            }
            Network::Unordered(counts.into_iter().collect())
        }
        Network::Ordered(links) => {
            let links =
                links.iter().map(|(link, queue)| (*link, queue.iter().map(single).collect()));
            Network::Ordered(links.collect())
        }
        network => network.clone(),
    };
    State {
        network,
        locals: state.locals.clone(),
        aux: state.aux.clone(),
        spent: state.spent.clone(),
    }
}
