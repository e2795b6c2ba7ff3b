//! Chooses the paths that test whether equal dumps mean equal states. Each path reaches a state by another way than the
//! first, and goes on with steps whose results are known.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use checker::fingerprint::fingerprint;
use rustc_hash::FxHashMap;

use super::node::{Node, Step};
use crate::adapter::input::Input;

/// There is a path with a second way for each known step, but a number within this range. A large search gets one for
/// eight steps.
const SECOND_WAYS: RangeInclusive<usize> = 500..=2000;
/// Greatest number of second ways from which those paths are drawn.
const MOST_CANDIDATES: usize = 50_000;
/// Number of steps that a path goes on for, because a hidden field may show only after some.
const FURTHER_STEPS: usize = 3;

/// Steps that follow the first way to the state in which they begin.
pub(super) struct Probe {
    pub(super) steps: Vec<Step>,
    /// Number of steps at the beginning whose answers need not be compared.
    pub(super) trusted: usize,
}

/// The known steps, in an order that depends only on their content.
struct Graph {
    steps: Vec<Step>,
    /// For each state, the indices of the steps that begin in it.
    next: FxHashMap<Node, Vec<usize>>,
}

pub(super) fn probes(mut steps: Vec<Step>) -> Vec<Probe> {
    let wanted = steps.len().clamp(*SECOND_WAYS.start(), *SECOND_WAYS.end()).max(steps.len() / 8);
    steps.retain(|step| step.outcome.node.error().is_none());
    steps.sort_by_cached_key(|step| fingerprint(&(&step.from, &step.input)));
    #[expect(clippy::mutable_key_type, reason = "only the fingerprint of a node is hashed")]
    let mut next: FxHashMap<Node, Vec<usize>> = FxHashMap::default();
    (0..steps.len())
        .for_each(|index| next.entry(steps[index].from.clone()).or_default().push(index));
    let graph = Graph { steps, next };
    let second_ways =
        graph.second_ways().into_iter().take(wanted).map(|pair| graph.probe(pair.to_vec(), 0));
    graph.loops().chain(second_ways).collect()
}

impl Graph {
    fn after(&self, step: usize) -> &[usize] {
        self.next.get(&self.steps[step].outcome.node).map_or(&[], |steps| steps)
    }

    /// Returns a path for each state, which takes all steps that seem to leave it unchanged, and then once more those
    /// that send something. A hidden field that any of them changes is likely to show.
    fn loops(&self) -> impl Iterator<Item = Probe> {
        let mut states: Vec<_> = self.next.values().collect();
        states.sort_by_cached_key(|steps| (self.steps[steps[0]].from.way().len(), steps[0]));
        states.into_iter().filter_map(|steps| {
            let loops: Vec<_> =
                steps.iter().copied().filter(|step| self.steps[*step].is_loop()).collect();
            let sending =
                loops.iter().filter(|step| !self.steps[**step].outcome.effects.sent.is_empty());
            let path: Vec<_> = loops.iter().chain(sending).copied().collect();
            (!path.is_empty()).then(|| self.probe(path, loops.len()))
        })
    }

    /// Returns pairs of a second way to a state and a step from there. All combinations of their kinds take turns, so
    /// that rare ones come early.
    fn second_ways(&self) -> Vec<[usize; 2]> {
        let mut names: FxHashMap<&Input, String> = FxHashMap::default();
        let kind = |step: &'_ Step, name: &str| {
            let shows_more = step.from.shown.state != step.outcome.node.shown.state;
            fingerprint(&(
                name,
                step.from.shown.is_leader,
                step.is_loop(),
                shows_more,
                step.outcome.effects.sent.is_empty(),
            ))
        };
        let kinds = self
            .steps
            .iter()
            .map(|step| kind(step, names.entry(&step.input).or_insert_with(|| step.input.kind())));
        let kinds: Vec<_> = kinds.collect();
        let mut groups: BTreeMap<_, Vec<[usize; 2]>> = BTreeMap::new();
        for first in
            (0..self.steps.len()).filter(|step| !self.steps[*step].is_first()).take(MOST_CANDIDATES)
        {
            for &second in self.after(first) {
                groups.entry((kinds[first], kinds[second])).or_default().push([first, second]);
            }
        }
        let mut pairs = Vec::new();
        for mut group in groups.into_values() {
            group.sort_by_cached_key(fingerprint);
            pairs.extend(group.into_iter().enumerate());
        }
        pairs.sort_by_key(|(turn, _)| *turn);
        pairs.into_iter().map(|(_, pair)| pair).collect()
    }

    /// Prolongs a path by steps that have an effect.
    fn probe(&self, mut path: Vec<usize>, trusted: usize) -> Probe {
        for _ in 0..FURTHER_STEPS {
            let acts = |step: &&usize| {
                !self.steps[**step].is_loop() || !self.steps[**step].outcome.effects.sent.is_empty()
            };
            let choices: Vec<_> = self.after(path[path.len() - 1]).iter().filter(acts).collect();
            path.extend(choices.get(fingerprint(&path) as usize % choices.len().max(1)).copied());
        }
        Probe { steps: path.into_iter().map(|step| self.steps[step].clone()).collect(), trusted }
    }
}
