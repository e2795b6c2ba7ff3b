//! Decides from the graph of steps whether a goal is always reached, with luck, or never, and finds loops.

use std::collections::VecDeque;

use base::sort::SharedSort;
use base::strong_components::Components;
use rustc_hash::FxHashMap;

use super::graph::{Edge, Graph};
use super::handlers::Undecided;

/// Number of loops among which the shortest is shown.
const CANDIDATES: usize = 32;

/// Highest number of passes over a component, in which the mean number of rounds is computed.
const MOST_PASSES: usize = 1_000;

/// Verdict on a liveness property.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Outlook {
    /// Every order of timeouts reaches the goal for good.
    Always {
        /// Highest number of rounds until then. `None` if the last setback can come after any number of rounds.
        rounds: Option<u32>,
    },
    /// Some order of timeouts misses the goal again and again, but each state has a way to reach it for good.
    WithLuck {
        /// Mean number of rounds from the worst start, if all possible steps are equally likely.
        mean_rounds: f64,
    },
    /// From some state, no order of timeouts reaches the goal for good.
    Never,
    /// The question stays open.
    Undecided(Undecided),
}

/// The actors that lead when the faults end, by the verdict after that. Each set is a bitmask of indices. All are
/// empty for a question that starts in any state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct FirstLeaders {
    /// Leaders after which the verdict is [`Outlook::Always`].
    pub always: u8,
    /// Leaders after which the verdict is [`Outlook::WithLuck`].
    pub with_luck: u8,
    /// Leaders after which the verdict is [`Outlook::Never`].
    pub never: u8,
}

/// The future of a node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Future {
    /// The goal is reached, and no step will break it.
    Settled,
    /// A path leads to a settled node.
    Open,
    /// No path leads to a settled node.
    Hopeless,
}

/// The strongly connected components of a graph of steps, and what can follow each state.
pub(super) struct Analysis<'g> {
    graph: &'g Graph<'g>,
    components: Components,
    pub(super) futures: Vec<Future>,
}

impl<'g> Analysis<'g> {
    pub(super) fn of(graph: &'g Graph<'g>) -> Self {
        let components =
            Components::new(graph.len(), |node| graph.edges(node).iter().map(|edge| edge.to));
        let mut futures = vec![Future::Hopeless; graph.len()];
        for nodes in components.iter() {
            let edges = || nodes.iter().flat_map(|node| graph.edges(*node));
            let leaving = || edges().filter(|edge| !components.are_together(edge.to, nodes[0]));
            let is_kept = graph.is_reached(nodes[0]) && edges().all(|edge| !edge.breaks);
            let future =
                if is_kept && leaving().all(|edge| futures[edge.to as usize] == Future::Settled) {
                    Future::Settled
                } else if leaving().any(|edge| futures[edge.to as usize] != Future::Hopeless) {
                    Future::Open
                } else {
                    Future::Hopeless
                };
            nodes.iter().for_each(|node| futures[*node as usize] = future);
        }
        Analysis { graph, components, futures }
    }

    pub(super) fn outlook(&self) -> Outlook {
        if self.futures.contains(&Future::Hopeless) {
            Outlook::Never
        } else if (0..self.graph.len() as u32).any(|node| self.setback(node).is_some()) {
            Outlook::WithLuck { mean_rounds: self.mean_rounds() }
        } else {
            Outlook::Always { rounds: self.most_rounds() }
        }
    }

    pub(super) fn first_leaders(&self) -> FirstLeaders {
        let before = |is_wanted: &dyn Fn(u32) -> bool| {
            let wanted = (0..).zip(&self.graph.leaders).filter(|(node, _)| is_wanted(*node));
            wanted.fold(0, |all, (_, leaders)| all | leaders)
        };
        let never = before(&|node| self.futures[node as usize] == Future::Hopeless);
        let with_luck = before(&|node| self.setback(node).is_some()) & !never;
        FirstLeaders { always: before(&|_| true) & !never & !with_luck, with_luck, never }
    }

    /// Returns an edge of a node that breaks the goal and lies on a cycle.
    fn setback(&self, node: u32) -> Option<&Edge> {
        self.graph
            .edges(node)
            .iter()
            .find(|edge| edge.breaks && self.components.are_together(edge.to, node))
    }

    fn is_settled(&self, node: u32) -> bool {
        self.futures[node as usize] == Future::Settled
    }

    /// Returns the number of rounds that an edge adds. The round in which the goal settles counts as a whole one.
    fn rounds_of(&self, edge: &Edge) -> u32 {
        u32::from(edge.ends_round || self.is_settled(edge.to))
    }

    fn open_components(&self) -> impl Iterator<Item = &[u32]> {
        self.components.iter().filter(|nodes| !self.is_settled(nodes[0]))
    }

    /// Returns the highest number of rounds before a settled node; `None` if a cycle comes before one.
    fn most_rounds(&self) -> Option<u32> {
        let mut most = vec![0; self.graph.len()];
        for nodes in self.open_components() {
            let edges = self.graph.edges(nodes[0]);
            if edges.iter().any(|edge| self.components.are_together(edge.to, nodes[0])) {
                return None;
            }
            most[nodes[0] as usize] =
                edges.iter().map(|edge| most[edge.to as usize] + self.rounds_of(edge)).max()?;
        }
        Some(self.graph.starts().map(|start| most[start]).max().unwrap_or(0))
    }

    /// Returns the mean number of rounds before a settled node, from the worst start.
    fn mean_rounds(&self) -> f64 {
        let mut mean = vec![0.0_f64; self.graph.len()];
        for nodes in self.open_components() {
            for _ in 0..MOST_PASSES {
                let mut change = 0.0_f64;
                for node in nodes.iter().rev() {
                    let edges = self.graph.edges(*node);
                    let after = edges
                        .iter()
                        .map(|edge| mean[edge.to as usize] + f64::from(self.rounds_of(edge)));
                    let new = after.sum::<f64>() / edges.len() as f64;
                    change = change.max(new - std::mem::replace(&mut mean[*node as usize], new));
                }
                if change < 1e-4 {
                    break;
                }
            }
        }
        self.graph.starts().map(|start| mean[start]).fold(0.0, f64::max)
    }

    /// Returns paths that show the outlook, the shortest first, each as the index of its start and its edges. A path
    /// ends with a cycle that breaks the goal, or in a node without edges.
    pub(super) fn lassos(&self) -> Vec<(usize, Vec<Edge>)> {
        let wanted =
            if self.futures.contains(&Future::Hopeless) { Future::Hopeless } else { Future::Open };
        let nodes =
            (0..self.graph.len() as u32).filter(|node| self.futures[*node as usize] == wanted);
        let lasso = |node: u32| {
            let cycle = match self.setback(node) {
                Some(edge) => [vec![*edge], self.path_within(edge.to, node)].concat(),
                None => self.graph.edges(node).is_empty().then(Vec::new)?,
            };
            let (start, stem) = self.graph.path_to(node);
            Some((start, [stem, cycle].concat()))
        };
        let mut lassos: Vec<_> = nodes.filter_map(lasso).take(CANDIDATES).collect();
        lassos.sort_cold_by_key(|(_, edges)| edges.len());
        lassos
    }

    /// Returns a shortest path between two nodes of one component.
    fn path_within(&self, from: u32, to: u32) -> Vec<Edge> {
        let (mut parents, mut waiting) =
            (FxHashMap::from_iter([(from, None)]), VecDeque::from([from]));
        while let Some(node) = waiting.pop_front().filter(|_| !parents.contains_key(&to)) {
            for edge in self
                .graph
                .edges(node)
                .iter()
                .filter(|edge| self.components.are_together(edge.to, to))
            {
                parents.entry(edge.to).or_insert_with(|| {
                    waiting.push_back(edge.to);
                    Some((node, *edge))
                });
            }
        }
        let back = std::iter::successors(parents[&to], |(parent, _)| parents[parent]);
        let mut edges: Vec<Edge> = back.map(|(_, edge)| edge).collect();
        edges.reverse();
        edges
    }
}
