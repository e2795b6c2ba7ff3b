//! Decides whether a goal can still be reached from a state, without further faults.
//!
//! The bounds of actions do not apply on that way: a node that has used up its retries is not stuck. The results are
//! kept, so most states need only one step to a state that is known.

use std::collections::VecDeque;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

use adapter::threads::lock;
use checker::fingerprint::{Fingerprint, fingerprint};
use checker::search::guarded;
use checker::system::{Environment, Event, Network, System, SystemState};
use rustc_hash::{FxHashMap, FxHashSet};
use stateright::Model;

use crate::protocol::{Designed, Prospect};

/// A state of the whole design.
type State = SystemState<Designed>;

/// Number of steps of the one path that is tried before a search.
const LONGEST_DIVE: usize = 100;

/// Numbers of states beyond the bounds for a first and a second attempt.
const BUDGETS: [usize; 2] = [200, 20_000];

/// An attempt may visit so many times more states within the bounds.
const WITHIN_BOUNDS: usize = 50;

/// What the searches for goals share with the command that waits for them.
#[derive(Default)]
pub(crate) struct Signals {
    pub(crate) is_stopped: AtomicBool,
    /// Whether the bounds are those of random runs, and too wide to search.
    pub(crate) is_sampling: AtomicBool,
    /// A bit for each property that some state has left undecided.
    pub(crate) undecided: AtomicU32,
}

/// Decides whether the goals of a design are still reachable, and caches the results.
pub(crate) struct Goals {
    /// The design without faults and bounds.
    system: System<Designed>,
    signals: &'static Signals,
    memories: Mutex<FxHashMap<usize, Memory>>,
}

/// What earlier searches have found out about one goal.
#[derive(Default)]
struct Memory {
    prospects: FxHashMap<Fingerprint, Prospect>,
    /// Number of states that all attempts have left undecided.
    failures: usize,
}

impl Memory {
    /// After a failure, the goal cannot hold. Attempts then become ever smaller, or they would hold up the invariants.
    fn budgets(&self) -> Vec<usize> {
        match self.failures {
            0 => BUDGETS.to_vec(),
            failures => vec![BUDGETS[0].div_ceil(failures)],
        }
    }
}

impl Goals {
    pub(crate) fn new(design: &Designed, signals: &'static Signals) -> Goals {
        let environment =
            Environment { crashes: 0, losses: 0, duplicates: 0, ..design.environment.clone() };
        let system = System::new(Designed { environment, prospects: None, ..design.clone() });
        Goals {
            system: system.expect("a design without faults is possible"),
            signals,
            memories: Mutex::default(),
        }
    }

    pub(crate) fn prospect(&self, goal: usize, state: &State) -> Prospect {
        if state.aux.is_torn {
            return Prospect::Reachable;
        }
        let mut memories = lock(&self.memories);
        let prospect =
            Search { goals: self, goal, memory: memories.entry(goal).or_default() }.dive(state);
        let is_normal_end = self.is_stopped() && self.signals.is_sampling.load(Relaxed);
        if prospect == Prospect::Undecided && !is_normal_end {
            self.signals.undecided.fetch_or(1 << goal, Relaxed);
        }
        prospect
    }

    fn is_stopped(&self) -> bool {
        self.signals.is_stopped.load(Relaxed)
    }

    /// Iterates over the next states, either within the bounds or beyond them. Deliveries come first.
    fn successors(&self, state: &State, is_beyond: bool) -> impl Iterator<Item = State> {
        let mut events = Vec::new();
        self.system.actions(state, &mut events);
        events.into_iter().filter_map(move |event| {
            let limit = match &event {
                Event::Timeout { timer, .. } if timer.is_fault => return None,
                Event::Timeout { timer, .. } => timer.limit,
                _ => None,
            };
            let is_spent = |limit: usize| {
                self.signals.is_sampling.load(Relaxed)
                    || state.spent.timers[limit] >= self.system.environment().timers[limit].1
            };
            if limit.is_some_and(is_spent) != is_beyond {
                return None;
            }
            let mut next = self.system.next_state(state, event)?;
            if let Some(limit) = limit.filter(|_| !is_beyond) {
                next.spent.timers[limit] += 1;
            }
            Some(next)
        })
    }
}

/// The search for one goal from one state.
struct Search<'a> {
    goals: &'a Goals,
    goal: usize,
    memory: &'a mut Memory,
}

impl Search<'_> {
    fn is_reached(&self, state: &State) -> bool {
        self.goals.system.protocol().judge(self.goal, &state.aux) == Some(true)
    }

    fn known(&self, key: Fingerprint, state: &State) -> Option<Prospect> {
        let has_failed = state.aux.error.map(|_| Prospect::Undecided);
        let known = has_failed.or(self.memory.prospects.get(&key).copied());
        known.or_else(|| self.is_reached(state).then_some(Prospect::Reachable))
    }

    fn note(
        &mut self,
        keys: impl IntoIterator<Item = Fingerprint>,
        prospect: Prospect,
    ) -> Prospect {
        self.memory.prospects.extend(keys.into_iter().map(|key| (key, prospect)));
        prospect
    }

    /// Follows one path within the bounds. If the goal holds at all, it can be reached from the end of that path.
    fn dive(&mut self, start: &State) -> Prospect {
        let (mut path, mut last) = (Vec::new(), None);
        let of_end = loop {
            let state = last.as_ref().unwrap_or(start);
            let key = key(state);
            if let Some(known) = self.known(key, state) {
                break known;
            }
            let goes_on = path.len() < LONGEST_DIVE && !path.contains(&key) && !is_flooded(state);
            let Some(next) = goes_on.then(|| self.goals.successors(state, false).next()).flatten()
            else {
                break self.decide(state);
            };
            path.push(key);
            last = Some(next);
        };
        match of_end {
            Prospect::Reachable => self.note(path, of_end),
            _ if path.is_empty() => of_end,
            _ => self.decide(start),
        }
    }

    fn decide(&mut self, start: &State) -> Prospect {
        for budget in self.memory.budgets() {
            if let Some(prospect) = self.explore(start, budget) {
                return prospect;
            }
            // The design may rightly refuse states that only duplicates reach.
            let proof = guarded(|| self.is_lost_with_duplicates(start, budget));
            if proof.is_err() {
                lock(self.goals.system.protocol().code.interpreter).refusal = None;
            } else if proof == Ok(true) {
                return self.note([key(start)], Prospect::Lost);
            }
        }
        if self.goals.is_stopped() {
            return Prospect::Undecided;
        }
        self.memory.failures += 1;
        self.note([key(start)], Prospect::Undecided)
    }

    /// Visits the states that follow, those with the fewest actions beyond the bounds first. `None` if they are too many.
    fn explore(&mut self, start: &State, budget: usize) -> Option<Prospect> {
        let mut parents = FxHashMap::from_iter([(key(start), None)]);
        let mut waiting = VecDeque::from([(key(start), start.clone(), false)]);
        let mut left = budget * WITHIN_BOUNDS;
        let mut cost = 1;
        // The result if no state has the goal, or `None` once a state was left out.
        let mut otherwise = Some(Prospect::Lost);
        while let Some((from, state, is_beyond)) = waiting.pop_front() {
            if self.goals.is_stopped() {
                return None;
            } else if is_flooded(&state) {
                otherwise = None;
                continue;
            } else if is_beyond {
                cost = WITHIN_BOUNDS;
            }
            for next in self.goals.successors(&state, is_beyond) {
                let to = key(&next);
                if parents.contains_key(&to) {
                    continue;
                }
                left = left.checked_sub(cost)?;
                match self.known(to, &next) {
                    Some(Prospect::Reachable) => {
                        return Some(self.note(
                            std::iter::successors(Some(from), |key| parents[key]),
                            Prospect::Reachable,
                        ));
                    }
                    Some(Prospect::Undecided) => {
                        otherwise = otherwise.and(Some(Prospect::Undecided))
                    }
                    Some(Prospect::Lost) => {}
                    None => {
                        parents.insert(to, Some(from));
                        waiting.push_front((to, next, false));
                    }
                }
            }
            if !is_beyond {
                waiting.push_back((from, state, true));
            }
        }
        match otherwise? {
            Prospect::Lost => Some(self.note(parents.into_keys(), Prospect::Lost)),
            open => Some(self.note([key(start)], open)),
        }
    }

    /// Whether the goal is out of reach even if each message can arrive any number of times, in any order. Retries then
    /// lead to no new states.
    fn is_lost_with_duplicates(&self, start: &State, budget: usize) -> bool {
        let mut seen = FxHashSet::default();
        let mut waiting = VecDeque::from([with_lasting_messages(start.clone())]);
        while let Some(state) = waiting.pop_front() {
            if seen.len() > budget
                || self.goals.is_stopped()
                || state.aux.error.is_some()
                || self.is_reached(&state)
            {
                return false;
            }
            let all =
                self.goals.successors(&state, false).chain(self.goals.successors(&state, true));
            waiting.extend(all.map(with_lasting_messages).filter(|next| seen.insert(key(next))));
        }
        true
    }
}

/// Leaves out the counters of faults and actions, which change no prospect, and all that follows from the nodes' states.
fn key(state: &State) -> Fingerprint {
    let phases = Vec::from_iter(
        state.locals.iter().map(|local| local.running.as_ref().map(|node| node.state.phase)),
    );
    fingerprint(&(phases, &state.network, &state.aux))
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

/// Gives each message two copies, so that one is left after any step.
fn with_lasting_messages(state: State) -> State {
    let mut all = state.network.in_flight();
    all.sort();
    all.dedup();
    State { network: Network::Unordered(all.into_iter().map(|one| (one, 2)).collect()), ..state }
}
