//! Defects in the checkers of stateright 0.31, which must not affect the users of Quorate.
//!
//! Most tests first show the defect with stateright alone, if that is simple. Such a test fails when a
//! new version of stateright has corrected the defect.

use crate::common;
use crate::common::{EXHAUSTIVE, Random, Table, limited, oracle, search};
use checker::{Engine, Limits, Options, Verdict};
use stateright::{Checker, Model, Property, UniformChooser};

/// States 2 and 5 of a chain are bad. stateright alone replaces its discovery of state 2 by that of
/// state 5, although the path to state 5 is longer.
#[test]
fn a_later_discovery_does_not_replace_one_with_a_shorter_path() {
    let table = Table::chain(6).bad(&[2, 5]);
    let theirs = table.clone().checker().spawn_bfs().join();
    let path = theirs.discovery("not bad").expect("a discovery");
    assert_eq!(path.into_actions().len(), 5, "stateright alone reports the last");

    for engine in EXHAUSTIVE {
        for keep_going in [false, true] {
            let options = Options { keep_going, ..limited(engine, Limits::default()) };
            let report = search(&table, &options).expect("a report");
            let (_, path) = report.counterexample().expect("a counterexample");
            assert_eq!(path.len(), 2, "{engine}");
        }
    }
}

/// The first initial state is outside the boundary. stateright alone then reports a path that begins in the
/// wrong initial state, because it numbers only the initial states within the boundary, but later looks the
/// number up among all initial states.
#[test]
fn paths_begin_correctly_if_an_initial_state_is_outside_the_boundary() {
    let mut table = Table::new(&[&[], &[2], &[3], &[], &[]]).bad(&[3]);
    table.initial = vec![0, 4, 4, 1];
    table.outside.insert(0);
    for engine in Engine::ALL {
        for threads in [1, 2] {
            let options = Options { threads, ..limited(engine, Limits::default()) };
            let report = search(&table, &options).expect("a report");
            let (_, path) = report.counterexample().expect("a counterexample");
            assert_eq!((path.initial, path.len(), *path.last()), (1, 2, 3), "{engine}");
        }
    }
    let alone = table.checker().spawn_bfs().join();
    let discovered = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
        let path = alone.discovery("not bad").expect("a discovery");
        *path.last_state()
    }));
    assert_ne!(discovered.ok(), Some(3), "stateright alone begins elsewhere");
}

/// The model ignores most actions in every state of a chain. Random walks of stateright alone then
/// report paths that do not lead to the bad state.
#[test]
fn random_walks_report_valid_paths_if_the_model_ignores_actions() {
    let mut table = Table::chain(12).bad(&[11]);
    for row in &mut table.next {
        let onward = row.pop().flatten();
        *row = vec![None, None, onward, None, Some(0)];
    }
    table.outside.insert(0);
    table.initial = vec![0, 1];
    let mut wrong = 0;
    for seed in 0..20 {
        let options = Options { seed, ..limited(Engine::StaterightSimulation, Limits::default()) };
        let report = search(&table, &options).expect("a report");
        let (_, path) = report.counterexample().expect("a counterexample");
        let states: Vec<u16> = path.steps.iter().map(|(_, state)| *state).collect();
        assert_eq!((path.initial, states), (1, (2..12).collect()), "seed {seed}");

        let inside = Table { initial: vec![1], ..table.clone() };
        let alone = inside.checker().target_state_count(5_000);
        let alone = alone.spawn_simulation(seed, UniformChooser).join();
        let path = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
            alone.discovery("not bad").map(|path| *path.last_state())
        }));
        wrong += u32::from(!matches!(path, Ok(Some(11))));
    }
    assert!(wrong > 0, "stateright alone walks somewhere else");
}

/// A depth-first search first reaches state 3 by a detour of three steps, where the limit on depth
/// stops it. The bad state 4 remains unseen, although it is only three steps away on the shortest path.
#[test]
fn depth_first_search_that_misses_a_violation_is_inconclusive() {
    let mut table = Table::new(&[&[5, 1], &[2], &[3], &[4], &[], &[3]]).bad(&[4]);
    table.good.insert(0);
    assert_eq!(oracle(&table).shown[0].1, Some(3));
    // stateright gives the initial state depth 1, and does not judge states at the target depth. A
    // target of 5 therefore has the effect of Quorate's limit of 3 steps.
    let alone = table.clone().checker().target_max_depth(5).spawn_dfs().join();
    assert!(alone.discovery("not bad").is_none(), "stateright alone does not find it");

    let limits = Limits { depth: Some(3), ..Limits::default() };
    for engine in common::DEPTH_FIRST {
        let mut table = table.clone();
        if engine.is_ours() {
            // Reverses the actions, so that Quorate's engine takes the detour first, too: it begins with the
            // first action of a state, and stateright's engine with the last.
            table.next[0].reverse();
        }
        let report = search(&table, &limited(engine, limits.clone())).expect("a report");
        assert_eq!((report.verdict, report.complete), (Verdict::Inconclusive, false));
    }
    for engine in common::SHORTEST {
        let report = search(&table, &limited(engine, limits.clone())).expect("a report");
        assert_eq!(report.verdict, Verdict::Violated, "{engine}");
    }
}

/// Table as a model without properties.
#[derive(Clone)]
struct Silent(Table);

impl Model for Silent {
    type State = u16;
    type Action = usize;

    fn init_states(&self) -> Vec<u16> {
        self.0.init_states()
    }

    fn actions(&self, state: &u16, actions: &mut Vec<usize>) {
        self.0.actions(state, actions);
    }

    fn next_state(&self, state: &u16, action: usize) -> Option<u16> {
        self.0.next_state(state, action)
    }

    fn properties(&self) -> Vec<Property<Silent>> {
        Vec::new()
    }
}

#[test]
fn a_model_without_properties_is_explored_completely() {
    let silent = Silent(Table::chain(11));
    let alone = silent.clone().checker().spawn_bfs().join();
    assert_eq!(alone.unique_state_count(), 1, "stateright alone does not begin");
    for engine in EXHAUSTIVE {
        let report = search(&silent, &limited(engine, Limits::default())).expect("a report");
        assert_eq!((report.distinct, report.complete), (11, true), "{engine}");
    }
}

/// The initial states already decide all properties of this model. A search with `keep_going` must
/// explore the other states too, which are most of them.
#[test]
fn keep_going_explores_all_states_after_every_property_is_decided() {
    for seed in 0..10 {
        let mut random = Random::new(seed);
        let mut table = Table::random(&mut random, 3_000);
        table.initial.extend(0..40);
        let first: Vec<u16> = table.initial.clone();
        table.bad.extend(&first);
        table.ugly.extend(&first);
        table.good.extend(&first);
        let truth = oracle(&table);
        for engine in EXHAUSTIVE {
            let options = Options { keep_going: true, ..limited(engine, Limits::default()) };
            let report = search(&table, &options).expect("a report");
            common::compare(&report, &truth, &seed);
        }
    }
}
