//! Decides whether a goal can still be reached from a state, by deliveries, restarts and fair actions.
//!
//! An action whose fairness is not declared counts both ways: a goal is lost only if it is lost with the action, and it
//! holds only if it holds without. `search.rs` answers that question for one set of actions.
//!
//! The order of the states decides which searches fit into their budgets, and which actions a doubt names. Several threads
//! therefore go on only while each goal is plainly reachable or lost. Otherwise the check begins again on one thread.

mod search;

use std::hash::Hash;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use checker::system::{Environment, System, SystemState};
use dashmap::DashMap;
use dashmap::mapref::one::Ref;
use rustc_hash::FxBuildHasher;

use self::search::{Memory, Prospect, Search};
use crate::actor::Node;
use crate::declaration::Actions;
use crate::protocol::{Designed, Prospects};
use crate::retries::Retries;

/// A state of the whole design.
type State = SystemState<Designed>;

/// What earlier searches have found out, for each goal and set of actions.
pub(crate) type Memories = DashMap<(usize, Actions), Memory, FxBuildHasher>;

/// The goals of a design within bounds.
pub(crate) struct Goals {
    design: Designed,
    fair: Actions,
    undeclared: Actions,
    /// For each set of actions, the design with these, and without faults and bounds.
    systems: DashMap<Actions, System<Designed>, FxBuildHasher>,
    memories: Arc<Memories>,
}

impl Goals {
    pub(crate) fn new(design: &Designed, memories: Arc<Memories>) -> Goals {
        let with = |fair| design.declaration.actions_that(|action| action.fair == fair);
        Goals {
            design: design.clone(),
            fair: with(Some(true)),
            undeclared: with(None),
            systems: DashMap::default(),
            memories,
        }
    }

    /// Returns the prospect of a goal if these undeclared actions are fair.
    fn prospect(&self, goal: usize, state: &State, assumed: Actions) -> Prospect {
        let actions = self.fair | assumed;
        let system = &*get_or_insert(&self.systems, actions, || self.system(actions));
        let memory = &*get_or_insert(&self.memories, (goal, actions), Memory::default);
        Search { system, goal, actions, is_assumed: assumed != 0, memory }.run(state)
    }

    fn system(&self, actions: Actions) -> System<Designed> {
        let Designed { code, history, declaration, .. } = self.design;
        let nodes = self.design.nodes.iter().map(|node| {
            let all = node.actions.iter();
            let is_endless = all.map(|one| one.is_some_and(|one| one.bit & actions != 0)).collect();
            let retries = Retries::new(code, is_endless, declaration.ordered, history);
            Node { retries, crashes_within: None, ..node.clone() }
        });
        let environment =
            Environment { crashes: 0, losses: 0, duplicates: 0, ..self.design.environment.clone() };
        let design = Designed {
            nodes: nodes.collect(),
            environment,
            reserves_crashes: false,
            goals: None,
            ..self.design.clone()
        };
        System::new(design).expect("a design without faults is possible")
    }

    /// Returns a minimal set of undeclared actions that has `known` and gives the goal the `wanted` prospect.
    fn needed_actions(
        &self,
        goal: usize,
        state: &State,
        known: Actions,
        wanted: Prospect,
    ) -> Actions {
        let all = self.design.declaration.actions().map(|action| action.bit);
        all.filter(|bit| bit & self.undeclared & !known != 0).fold(
            self.undeclared,
            |needed, bit| {
                if self.prospect(goal, state, needed & !bit) >= wanted {
                    needed & !bit
                } else {
                    needed
                }
            },
        )
    }
}

impl Prospects for Goals {
    /// Also notes why the goal does not hold, if it is not lost.
    fn is_lost(&self, goal: usize, state: &State) -> bool {
        let signals = self.design.signals;
        // Once a goal has needed an action, it can no longer pass, and only further actions are news.
        let relied_on = signals.relied_on[goal].load(Relaxed);
        let known = match has_reserved_crash(state) {
            true => Prospect::Reachable,
            false => self.prospect(goal, state, relied_on),
        };
        if known == Prospect::Reachable {
            return false;
        }
        let best = self.prospect(goal, state, self.undeclared);
        if best != Prospect::Lost && signals.is_parallel.load(Relaxed) && !signals.is_stopped() {
            signals.needs_one_thread.store(true, Relaxed);
            resume_unwind(Box::new("a goal needs a search on one thread"));
        }
        if best > known {
            let needed = self.needed_actions(goal, state, relied_on, best);
            if !signals.is_stopped() {
                signals.relied_on[goal].fetch_or(needed, Relaxed);
                return false;
            }
        }
        let is_normal_end = signals.is_stopped() && signals.is_sampling.load(Relaxed);
        if best != Prospect::Lost && !is_normal_end {
            signals.undecided.fetch_or(1 << goal, Relaxed);
        }
        best == Prospect::Lost
    }

    fn is_undecided(&self, goal: usize, state: &State) -> bool {
        !has_reserved_crash(state)
            && self.prospect(goal, state, 0) != Prospect::Reachable
            && self.prospect(goal, state, self.undeclared) != Prospect::Lost
    }
}

/// Unlike `entry`, lets other threads read the value at the same time.
fn get_or_insert<K: Eq + Hash, V>(
    map: &DashMap<K, V, FxBuildHasher>,
    key: K,
    new: impl FnOnce() -> V,
) -> Ref<'_, K, V> {
    map.get(&key).unwrap_or_else(|| map.entry(key).or_insert_with(new).downgrade())
}

/// Whether a fault is yet to come. The search also reaches the state without it, and those after it.
fn has_reserved_crash(state: &State) -> bool {
    state.running().any(|(_, node)| node.reserved_crashes > 0)
        || state
            .locals
            .iter()
            .any(|local| local.storage.is_some_and(|one| one.reserved_crashes > 0))
}
