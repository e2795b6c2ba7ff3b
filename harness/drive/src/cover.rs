//! Chooses paths through the graph of a model: few that ask all questions, the shortest to one question, or a random
//! one. A path is a list of the indices of its edges, and begins in state 0.
//!
//! The cover is greedy. Each pass computes for every open question the best path through it: the one with the most open
//! questions and then the fewest steps. A pass takes many of these paths, as long as they have not lost too many open
//! questions to each other, so that a graph with millions of edges needs only a few dozen passes.

use checker::Watch;
use checker::search::QuestionGraph;

/// Worth of an open question on a path, and of one that is stale. A step costs 1.
const WORTH: i32 = 8;
const WORTH_IF_STALE: i32 = 2;
/// Stands for a missing edge.
const NONE: u32 = u32::MAX;
/// Number of edges that all passes together may read, first while they take only paths that have lost no open question,
/// and then while they take paths with seven tenths of their worth. Afterwards, four tenths are enough.
const EFFORTS: [(usize, i32); 2] = [(10_000_000, 10), (40_000_000, 7)];
/// Greatest number of edges of a random walk, which could go on forever in a graph with cycles.
const LONGEST_WALK: usize = 100;

/// Importance of a question for a cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Need {
    None,
    /// Paths with the question are preferred, but none is added for it.
    Welcome,
    Required,
}

/// Returns paths that ask all required questions that can be reached without asking an `avoided` one. Both lists have
/// an element for each question of the graph. Returns early if `watch` is stopped.
pub(crate) fn cover(
    graph: &QuestionGraph,
    needs: &[Need],
    avoided: &[bool],
    watch: &Watch,
) -> Vec<Vec<u32>> {
    let mut planner = Planner::new(graph, needs, avoided);
    let mut paths = Vec::new();
    for passes in 1.. {
        let effort = EFFORTS.iter().find(|(edges, _)| passes * planner.steps.len() <= *edges);
        if watch.stopped().is_some()
            || !planner.pass(effort.map_or(4, |(_, tenths)| *tenths), &mut paths)
        {
            break;
        }
    }
    trim(graph, needs, paths)
}

/// An edge between two states, which are numbered by their place in [`Planner::first`].
#[derive(Clone, Copy)]
struct Step {
    to: u32,
    label: u32,
    /// Index of the edge in the graph.
    edge: u32,
}

/// A copy of the usable part of a graph, in an order in which each pass reads the memory from one end to the other.
/// Each state comes behind its successors, except along edges that close a cycle. A path ends behind such an edge.
struct Planner<'a> {
    graph: &'a QuestionGraph,
    /// The need for each question. A question is open until it is on a path, and its need becomes [`Need::None`].
    open: Vec<Need>,
    /// For each state, the index of its first step, and finally the number of steps. The last state is the initial one.
    first: Vec<u32>,
    steps: Vec<Step>,
    /// For each state, the worth of the best path to it, the last step of this path, and the state before that step.
    before: Vec<(i32, u32, u32)>,
    /// For each state, the worth of the best path from it, and the first step of this path.
    behind: Vec<(i32, u32)>,
}

impl<'a> Planner<'a> {
    fn new(graph: &'a QuestionGraph, needs: &[Need], avoided: &[bool]) -> Planner<'a> {
        let is_free = |label: &Vec<u32>| !label.iter().any(|question| avoided[*question as usize]);
        let is_free: Vec<bool> = graph.labels().iter().map(is_free).collect();
        let usable = |state| {
            let edges = graph.edges_from(state).map(|index| (index, graph.edges()[index as usize]));
            edges.filter(|(_, edge)| is_free[edge.label as usize])
        };
        let (mut first, mut steps, mut places) = (vec![0], Vec::new(), vec![NONE; graph.states()]);
        let mut stack = vec![(0, usable(0))];
        places[0] = 0;
        while let Some((state, edges)) = stack.last_mut() {
            match edges.find(|(_, edge)| places[edge.to as usize] == NONE) {
                Some((_, edge)) => {
                    // Marks the state as visited. Its real place is known when its successors have theirs.
                    places[edge.to as usize] = 0;
                    stack.push((edge.to, usable(edge.to)));
                }
                None => {
                    places[*state as usize] = first.len() as u32 - 1;
                    steps.extend(usable(*state).map(|(edge, to)| Step {
                        to: to.to,
                        label: to.label,
                        edge,
                    }));
                    first.push(steps.len() as u32);
                    stack.pop();
                }
            }
        }
        steps.iter_mut().for_each(|step| step.to = places[step.to as usize]);
        let (before, behind) =
            (vec![(0, NONE, 0); first.len() - 1], vec![(0, NONE); first.len() - 1]);
        Planner { graph, open: needs.to_vec(), first, steps, before, behind }
    }

    /// Adds paths for some of the open questions. A path is taken if it still has `tenths` tenths of its worth. Returns
    /// false if no required question can be reached.
    fn pass(&mut self, tenths: i32, paths: &mut Vec<Vec<u32>>) -> bool {
        let graph = self.graph;
        let gains: Vec<i32> = (0..graph.labels().len()).map(|label| self.gain(label)).collect();
        self.look_ahead(&gains);
        let through = self.look_back(&gains);
        // Finds the best label of each open question.
        let mut best = vec![None; self.open.len()];
        for (label, found) in graph.labels().iter().zip(&through) {
            for question in
                label.iter().map(|q| *q as usize).filter(|q| self.open[*q] == Need::Required)
            {
                best[question] = best[question].max(*found);
            }
        }
        let mut candidates: Vec<_> =
            (0..).zip(best).filter_map(|(q, best)| Some((best?, q))).collect();
        candidates.sort_unstable_by(|one, other| other.cmp(one));
        let count = paths.len();
        for ((_, step, state), question) in candidates {
            if self.open[question] == Need::None {
                continue;
            }
            let path = self.path_through(step, state);
            let labels = || path.iter().map(|step| step.label as usize);
            let planned: i32 = labels().map(|label| gains[label]).sum();
            if 10 * labels().map(|label| self.gain(label)).sum::<i32>() >= tenths * planned {
                let questions = labels().flat_map(|label| &graph.labels()[label]);
                questions.for_each(|question| self.open[*question as usize] = Need::None);
                paths.push(path.iter().map(|step| step.edge).collect());
            } else if tenths == 10 {
                break;
            }
        }
        paths.len() > count
    }

    /// Returns the worth of the open questions of a label.
    fn gain(&self, label: usize) -> i32 {
        let open =
            self.graph.labels()[label].iter().filter(|q| self.open[**q as usize] != Need::None);
        open.map(
            |q| if self.graph.questions()[*q as usize].is_stale { WORTH_IF_STALE } else { WORTH },
        )
        .sum()
    }

    /// Computes [`Planner::behind`].
    fn look_ahead(&mut self, gains: &[i32]) {
        for state in 0..self.behind.len() {
            let mut best = (0, NONE);
            for index in self.first[state]..self.first[state + 1] {
                let Step { to, label, .. } = self.steps[index as usize];
                let rest = if (to as usize) < state { self.behind[to as usize].0 } else { 0 };
                let worth = gains[label as usize] - 1 + rest;
                if worth > best.0 {
                    best = (worth, index);
                }
            }
            self.behind[state] = best;
        }
    }

    /// Computes [`Planner::before`]. Returns for each label with a gain the worth of the best path through a step with
    /// this label, that step, and the state in which it begins.
    fn look_back(&mut self, gains: &[i32]) -> Vec<Option<(i32, u32, u32)>> {
        let mut through = vec![None; gains.len()];
        let initial = self.before.len() - 1;
        self.before[..initial].fill((i32::MIN, NONE, 0));
        for state in (0..=initial).rev() {
            for index in self.first[state]..self.first[state + 1] {
                let Step { to, label, .. } = self.steps[index as usize];
                let (to, label) = (to as usize, label as usize);
                let worth = self.before[state].0 + gains[label] - 1;
                if to < state && worth > self.before[to].0 {
                    self.before[to] = (worth, index, state as u32);
                }
                if gains[label] > 0 {
                    let worth = worth + if to < state { self.behind[to].0 } else { 0 };
                    if through[label].is_none_or(|(best, _, _)| worth > best) {
                        through[label] = Some((worth, index, state as u32));
                    }
                }
            }
        }
        through
    }

    /// Returns the best path through the step with this index, which begins in `state`.
    fn path_through(&self, mut index: u32, mut state: u32) -> Vec<Step> {
        let (mut path, mut earlier) = (Vec::new(), self.before[state as usize]);
        while earlier.1 != NONE {
            path.push(self.steps[earlier.1 as usize]);
            earlier = self.before[earlier.2 as usize];
        }
        path.reverse();
        while index != NONE {
            let step = self.steps[index as usize];
            path.push(step);
            index = if step.to < state { self.behind[step.to as usize].1 } else { NONE };
            state = step.to;
        }
        path
    }
}

/// Cuts off the ends of paths as far as other paths ask their required questions, and removes paths that become empty.
fn trim(graph: &QuestionGraph, needs: &[Need], mut paths: Vec<Vec<u32>>) -> Vec<Vec<u32>> {
    let questions = |edge: &u32| {
        let label = &graph.labels()[graph.edges()[*edge as usize].label as usize];
        label
            .iter()
            .map(|question| *question as usize)
            .filter(|question| needs[*question] == Need::Required)
    };
    let mut times = vec![0_u32; needs.len()];
    paths.iter().flatten().flat_map(questions).for_each(|question| times[question] += 1);
    for path in &mut paths {
        while let Some(edge) =
            path.pop_if(|edge| questions(edge).all(|question| times[question] > 1))
        {
            questions(&edge).for_each(|question| times[question] -= 1);
        }
    }
    paths.retain(|path| !path.is_empty());
    paths
}

/// Finds shortest paths. The first edge into a state is on a shortest path, as states are numbered breadth first.
pub(crate) struct Shortest<'a> {
    graph: &'a QuestionGraph,
    edge_into: Vec<u32>,
    /// The first edge with each question.
    edge_with: Vec<u32>,
}

impl<'a> Shortest<'a> {
    pub(crate) fn new(graph: &'a QuestionGraph) -> Shortest<'a> {
        let mut edge_into = vec![NONE; graph.states()];
        let mut edge_with = vec![NONE; graph.questions().len()];
        for (index, edge) in graph.edges().iter().enumerate().rev() {
            edge_into[edge.to as usize] = index as u32;
            graph.labels()[edge.label as usize]
                .iter()
                .for_each(|q| edge_with[*q as usize] = index as u32);
        }
        Shortest { graph, edge_into, edge_with }
    }

    /// Returns a shortest path whose last edge has this question.
    pub(crate) fn path_to(&self, question: usize) -> Vec<u32> {
        let earlier = |edge: &u32| match self.graph.origin(*edge) {
            0 => None,
            state => Some(self.edge_into[state as usize]),
        };
        let last = Some(self.edge_with[question]).filter(|edge| *edge != NONE);
        let mut path: Vec<u32> = std::iter::successors(last, earlier).collect();
        path.reverse();
        path
    }
}

/// Returns a random path that goes on until nothing more can happen.
pub(crate) fn random_walk(graph: &QuestionGraph, random: &mut fastrand::Rng) -> Vec<u32> {
    let (mut path, mut state) = (Vec::new(), 0);
    while path.len() < LONGEST_WALK && !graph.edges_from(state).is_empty() {
        let edge = random.u32(graph.edges_from(state));
        path.push(edge);
        state = graph.edges()[edge as usize].to;
    }
    path
}
