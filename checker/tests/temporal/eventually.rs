//! Tests the judge of `eventually` properties against an enumeration of all paths, on random graphs.

use std::sync::Arc;

use checker::fingerprint::fingerprint;
use checker::search::PropertyVerdict::{self, Holds, Inconclusive, Violated};
use checker::{Engine, Options, Quorate, Watch, search};
use stateright::{Checker, Model, Property};

/// A graph whose node 0 is the initial state.
#[derive(Clone, Debug)]
struct Graph {
    successors: Vec<Vec<usize>>,
    satisfying: Vec<usize>,
    outside: Vec<usize>,
}

impl Model for Graph {
    type State = usize;
    type Action = usize;

    fn init_states(&self) -> Vec<usize> {
        vec![0]
    }

    fn actions(&self, state: &usize, actions: &mut Vec<usize>) {
        actions.extend(&self.successors[*state]);
    }

    fn next_state(&self, _: &usize, to: usize) -> Option<usize> {
        Some(to)
    }

    fn within_boundary(&self, state: &usize) -> bool {
        !self.outside.contains(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::eventually("done", |graph: &Graph, state| graph.satisfying.contains(state))]
    }
}

impl Graph {
    fn random(seed: u64) -> Graph {
        let choose = |key: (usize, usize), count: usize| {
            (fingerprint(&(seed, key)) % count as u128) as usize
        };
        let nodes = 2 + choose((99, 0), 6);
        // Most edges lead forwards, so that not nearly every graph has a cycle.
        let has_edge =
            |from: usize, to: usize| choose((from, to), if to > from { 2 } else { 12 }) == 0;
        Graph {
            successors: (0..nodes)
                .map(|from| (0..nodes).filter(|to| has_edge(from, *to)).collect())
                .collect(),
            satisfying: (1..nodes).filter(|node| choose((*node, 98), nodes) < *node).collect(),
            outside: (1..nodes).filter(|node| choose((*node, 97), 8) == 0).collect(),
        }
    }

    /// Returns the worst verdict on all paths that continue `path` with `node`.
    fn plain_verdict(&self, path: &[usize], node: usize) -> PropertyVerdict {
        if self.outside.contains(&node) {
            return Inconclusive;
        } else if self.satisfying.contains(&node) {
            return Holds;
        } else if path.contains(&node) || self.successors[node].is_empty() {
            return Violated;
        }
        let longer = [path, &[node]].concat();
        let verdicts: Vec<_> =
            self.successors[node].iter().map(|next| self.plain_verdict(&longer, *next)).collect();
        [Violated, Inconclusive].into_iter().find(|worst| verdicts.contains(worst)).unwrap_or(Holds)
    }
}

#[test]
fn verdicts_equal_those_of_all_paths() {
    let mut verdicts = Vec::new();
    for seed in 0..3_000 {
        let (graph, watch) = (Arc::new(Graph::random(seed)), Watch::new());
        let engine = [Engine::Quorate, Engine::QuorateDfs][seed as usize % 2];
        let report = search(&graph, &Options { engine, threads: 1, ..Options::default() }, &watch)
            .expect("a report");
        let done = &report.properties[0];
        assert_eq!(done.verdict, graph.plain_verdict(&[], 0), "{graph:?}");
        assert_eq!(
            watch.remarks().iter().any(|text| text.contains("boundary")),
            done.verdict == Inconclusive
        );
        if let Some(path) = &done.path {
            let states: Vec<usize> =
                [path.initial].into_iter().chain(path.steps.iter().map(|step| step.1)).collect();
            let (last, before) = states.split_last().expect("a state");
            assert!(
                before.contains(last) || graph.successors[*last].is_empty(),
                "{graph:?}: {states:?}"
            );
            assert!(
                states.iter().all(|state| !graph.satisfying.contains(state)),
                "{graph:?}: {states:?}"
            );
        }
        assert_eq!(done.path.is_some(), done.verdict == Violated);
        verdicts.push(done.verdict);
    }
    for verdict in [Holds, Violated, Inconclusive] {
        assert!(verdicts.iter().filter(|found| **found == verdict).count() > 100, "{verdict:?}");
    }
}

#[test]
fn violations_that_stateright_misses_are_found() {
    let cycle = Graph {
        successors: vec![vec![1], vec![0, 2], vec![]],
        satisfying: vec![2],
        outside: vec![],
    };
    let join = Graph {
        successors: vec![vec![1, 2], vec![3], vec![3], vec![]],
        satisfying: vec![1],
        outside: vec![],
    };
    for (graph, actions) in [(cycle, vec![1, 0]), (join, vec![2, 3])] {
        assert!(graph.clone().checker().spawn_bfs().join().discovery("done").is_none());
        let found = graph.quorate().spawn_bfs().join().discovery("done");
        assert_eq!(found.map(stateright::Path::into_actions), Some(actions));
    }
}

#[test]
fn a_path_that_only_the_boundary_ends_is_no_violation() {
    let graph =
        Graph { successors: vec![vec![1], vec![2], vec![]], satisfying: vec![2], outside: vec![2] };
    assert!(graph.clone().checker().spawn_bfs().join().discovery("done").is_some());
    let checking = graph.quorate().spawn_bfs().join();
    checking.assert_properties();
    assert!(checking.remarks()[0].contains("the model's boundary ends some paths"));
}
