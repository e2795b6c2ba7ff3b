//! Judges the `eventually` properties of stateright's models: each path has to reach a state that satisfies the
//! condition.
//!
//! The judge explores the states that can be reached without satisfying the condition. The property is violated if one
//! of them has no successor, or lies on a cycle of such states. No fairness is assumed. A path that only a bound ends
//! shows nothing, and leaves the verdict open.

use std::collections::VecDeque;

use base::strong_components::Components;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use crate::fingerprint::Fingerprint;
use crate::search::common::error::SearchError;
use crate::search::common::findings::Findings;
use crate::search::common::finish_condition::Plan;
use crate::search::common::path::{Trail, follow};
use crate::search::common::report::{Cut, PropertyReport, PropertyVerdict};
use crate::search::common::subject::Subject;
use crate::search::common::watch::Watch;

/// Limits of the judge.
pub(crate) struct Settings<'a> {
    most_states: u64,
    /// Number of steps after which states are not expanded.
    depth: Option<u32>,
    watch: &'a Watch,
}

/// Number of states that the judge may explore even after a search that has ended with fewer.
const LEAST_STATES: u64 = 20_000;

impl<'a> Settings<'a> {
    /// Creates the settings for the judge after a search. The judge may need more states than that search, because it
    /// distinguishes all that differ. With `is_reduced`, the search has merged symmetric states, and the judge does
    /// not.
    pub(crate) fn after<A>(
        findings: &Findings<A>,
        is_reduced: bool,
        (plan, watch): (&Plan, &'a Watch),
    ) -> Self {
        let factor = if !findings.exhausted {
            1
        } else if is_reduced {
            1_000
        } else {
            8
        };
        let most_states =
            findings.distinct.saturating_mul(factor).clamp(LEAST_STATES, (u32::MAX / 2).into());
        let most_states = most_states.min(plan.limits.states.unwrap_or(u64::MAX));
        Settings { most_states, depth: plan.first_unjudged_depth.or(plan.limits.depth), watch }
    }
}

/// A state that is reached without satisfying the condition.
struct Node<S> {
    state: S,
    /// Index of the node before it on a shortest path, or the index of the initial state if `depth` is 0.
    parent: u32,
    depth: u32,
    successors: Vec<u32>,
}

/// The search for a path on which one `eventually` property never becomes true.
struct Judge<'a, M: Subject> {
    model: &'a M,
    property: usize,
    settings: &'a Settings<'a>,
    nodes: Vec<Node<M::State>>,
    /// Two states are the same if their fingerprints are, and `==` agrees.
    known: FxHashMap<Fingerprint, SmallVec<u32, 1>>,
    /// The first bound that has ended a path before the condition was satisfied, in words.
    bound: Option<&'static str>,
}

/// Judges one `eventually` property. The path of a violation ends in a state without successors, or in a state that
/// is already on the path.
///
/// # Errors
/// The path cannot be executed again.
pub(crate) fn judge<M: Subject>(
    model: &M,
    property: usize,
    settings: &Settings<'_>,
) -> Result<PropertyReport<M::State, M::Action>, SearchError> {
    let mut judge = Judge {
        model,
        property,
        settings,
        nodes: Vec::new(),
        known: FxHashMap::default(),
        bound: None,
    };
    let nodes = judge.explore().map(|end| judge.path_to(end)).or_else(|| judge.lasso());
    let (name, expectation) = model.claims()[property].clone();
    let confirmed = |nodes: Vec<u32>| {
        let trail = judge
            .trail(&nodes)
            .ok_or_else(|| "an action leads to another state than before".to_owned());
        trail
            .and_then(|trail| follow(model, &trail))
            .map_err(|reason| SearchError::Unconfirmed { name, reason })
    };
    let path = nodes.map(confirmed).transpose()?;
    let verdict = match (&path, judge.bound) {
        (Some(_), _) => PropertyVerdict::Violated,
        (None, None) => PropertyVerdict::Holds,
        (None, Some(bound)) => {
            let remark = format!(
                "\"{name}\" is undecided: no path violates it, but {bound} ends some paths before they satisfy it"
            );
            settings.watch.remark(remark);
            PropertyVerdict::Inconclusive
        }
    };
    Ok(PropertyReport { name, expectation, verdict, path })
}

impl<M: Subject> Judge<'_, M> {
    /// Explores breadth-first, and returns the first node without successors, if there is one.
    fn explore(&mut self) -> Option<u32> {
        for (index, state) in (0..).zip(self.model.init_states()) {
            if self.model.within_boundary(&state) {
                self.add(state, index, 0);
            }
        }
        let (mut index, mut actions) = (0, Vec::new());
        while let Some(Node { state, depth, .. }) = self.nodes.get(index as usize) {
            let is_stopped =
                !matches!(self.settings.watch.stopped(), None | Some(Cut::Depth | Cut::States));
            if is_stopped
                || u64::from(index) >= self.settings.most_states
                || self.settings.depth == Some(*depth)
            {
                self.bound = self.bound.or(Some("a limit of the search"));
                return None;
            }
            self.model.actions(state, &mut actions);
            let next: Vec<_> = actions
                .drain(..)
                .filter_map(|action| self.model.next_state(state, action))
                .collect();
            if next.is_empty() {
                return Some(index);
            }
            let depth = depth + 1;
            let successors =
                next.into_iter().filter_map(|state| self.add(state, index, depth)).collect();
            self.nodes[index as usize].successors = successors;
            index += 1;
        }
        None
    }

    /// Returns the node of a state; `None` if the state satisfies the condition, or is outside the boundary.
    fn add(&mut self, state: M::State, parent: u32, depth: u32) -> Option<u32> {
        if !self.model.within_boundary(&state) {
            self.bound = Some("the model's boundary");
            return None;
        }
        if self.model.satisfies(self.property, &state) {
            return None;
        }
        let alike = self.known.entry(self.model.fingerprint(&state).print).or_default();
        if let Some(known) = alike.iter().find(|node| self.nodes[**node as usize].state == state) {
            return Some(*known);
        }
        alike.push(self.nodes.len() as u32);
        self.nodes.push(Node { state, parent, depth, successors: Vec::new() });
        alike.last().copied()
    }

    /// Returns the nodes of a shortest path from an initial state.
    fn path_to(&self, last: u32) -> Vec<u32> {
        let parent = |node: &u32| {
            Some(&self.nodes[*node as usize]).filter(|node| node.depth > 0).map(|node| node.parent)
        };
        let mut nodes: Vec<u32> = std::iter::successors(Some(last), parent).collect();
        nodes.reverse();
        nodes
    }

    /// Returns the path to the nearest node on a cycle, followed by a shortest cycle through this node.
    fn lasso(&self) -> Option<Vec<u32>> {
        let successors = |node: u32| self.nodes[node as usize].successors.iter().copied();
        let components = Components::new(self.nodes.len(), successors);
        let is_on_cycle =
            |node: &u32| successors(*node).any(|next| components.are_together(next, *node));
        let first = (0..self.nodes.len() as u32).find(is_on_cycle)?;
        let (mut parents, mut waiting) = (FxHashMap::default(), VecDeque::from([first]));
        while !parents.contains_key(&first) {
            let node = waiting.pop_front()?;
            for next in successors(node) {
                parents.entry(next).or_insert_with(|| {
                    waiting.push_back(next);
                    node
                });
            }
        }
        let back = std::iter::successors(Some(first), |node| {
            Some(parents[node]).filter(|parent| *parent != first)
        });
        Some(
            self.path_to(first)
                .into_iter()
                .chain(back.collect::<Vec<_>>().into_iter().rev())
                .collect(),
        )
    }

    /// Finds the actions between neighbouring nodes of a path.
    fn trail(&self, nodes: &[u32]) -> Option<Trail<M::Action>> {
        let state = |node: u32| &self.nodes[node as usize].state;
        let print = |state: &M::State| self.model.fingerprint(state).print;
        let action = |pair: &[u32]| {
            let (from, to, mut actions) = (state(pair[0]), state(pair[1]), Vec::new());
            self.model.actions(from, &mut actions);
            let is_it = |next: M::State| next == *to && print(&next) == print(to);
            actions
                .into_iter()
                .find(|action| self.model.next_state(from, action.clone()).is_some_and(is_it))
        };
        let initial = self.nodes[nodes[0] as usize].parent as usize;
        Some(Trail { initial, actions: nodes.windows(2).map(action).collect::<Option<_>>()? })
    }
}
