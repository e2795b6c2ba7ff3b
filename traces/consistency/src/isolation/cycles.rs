//! Finds the nodes of a graph that lie on cycles, and the shortest cycles through them.

use std::collections::VecDeque;

use base::strong_components::Components;

use super::graph::Graph;
use super::observed::{NONE, Observed};

impl Graph {
    /// Returns for each node a number of its strongly connected component, or [`NONE`] if the node is on no cycle.
    pub fn components(&self) -> Vec<u32> {
        let count = self.earlier.nodes();
        let components = Components::new(count, |node| self.earlier.of(node).iter().copied());
        let mut numbers = vec![NONE; count];
        for nodes in components.iter().filter(|nodes| nodes.len() > 1) {
            nodes.iter().for_each(|node| numbers[*node as usize] = nodes[0]);
        }
        numbers
    }

    /// Returns short cycles as the indices of their transactions in the history, the shortest first. These are the
    /// shortest cycles through each of the first `most` transactions on a cycle, and any shorter ones that
    /// `most_steps` allow to find.
    pub fn short_cycles(
        &self,
        observed: &Observed,
        most: usize,
        most_steps: usize,
    ) -> Vec<Vec<u32>> {
        let components = self.components();
        let mut search = CycleSearch {
            graph: self,
            components: &components,
            reached: vec![(NONE, NONE); components.len()],
            steps: 0,
        };
        let (mut cycles, mut shortest) = (Vec::new(), usize::MAX);
        for start in (0..self.nodes.count()).filter(|node| components[*node as usize] != NONE) {
            let bound = if cycles.len() < most && search.steps < most_steps / 2 {
                usize::MAX
            } else {
                shortest
            };
            if !cycles.is_empty() && (search.steps > most_steps || bound <= 2) {
                break;
            }
            if let Some(cycle) = search.through(start, bound) {
                let mut places: Vec<u32> =
                    cycle.iter().map(|&one| observed.transactions[one as usize].place).collect();
                places.sort_unstable();
                places.dedup();
                shortest = shortest.min(places.len());
                cycles.push(places);
            }
        }
        cycles.sort_by(|one, other| one.len().cmp(&other.len()).then_with(|| one.cmp(other)));
        cycles.dedup();
        cycles
    }
}

/// Breadth-first search for cycles, in which only steps to another transaction count for the length.
struct CycleSearch<'a> {
    graph: &'a Graph,
    components: &'a [u32],
    /// For each node, the start of the last search that reached it, and the node from which it did.
    reached: Vec<(u32, u32)>,
    steps: usize,
}

impl CycleSearch<'_> {
    /// Returns the transactions of the shortest cycle through a node, if they are fewer than `bound`.
    fn through(&mut self, start: u32, bound: usize) -> Option<Vec<u32>> {
        let nodes = self.graph.nodes;
        let mut queue = VecDeque::from([(start, NONE, 1)]);
        while let Some((node, from, length)) = queue.pop_front() {
            if node == start && from != NONE {
                let path = std::iter::successors(Some(from), |&node| {
                    (node != start).then(|| self.reached[node as usize].1)
                });
                return Some(path.filter_map(|node| nodes.transaction(node)).collect());
            }
            if self.reached[node as usize].0 == start {
                continue;
            }
            self.reached[node as usize] = (start, from);
            for &other in self.graph.earlier.of(node) {
                self.steps += 1;
                if self.components[other as usize] != self.components[start as usize] {
                    continue;
                }
                let is_known =
                    |one| [node, start].map(|known| nodes.transaction(known)).contains(&Some(one));
                if nodes.transaction(other).is_none_or(is_known) {
                    queue.push_front((other, node, length));
                } else if length + 1 < bound {
                    queue.push_back((other, node, length + 1));
                }
            }
        }
        None
    }
}
