//! Searches by Quorate that are called by the names of stateright's methods. Their counts, discoveries
//! and visited states must be those of stateright's checkers, except where stateright has defects.

use std::collections::BTreeSet;
use std::hash::Hash;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use crate::common::{Random, Table, compare, oracle, summary};
use checker::{CheckerBuilder, Engine, Quorate};
use stateright::{
    Checker, HasDiscoveries, Model, PathRecorder, Property, Representative, StateRecorder,
    UniformChooser,
};
use testing::slow_test_sample;

/// Returns the answers of a checker: numbers of generated and of distinct states, depth, whether the
/// search is done, and the names of the discovered properties.
fn answers<M>(checker: &impl Checker<M>) -> (usize, usize, usize, bool, BTreeSet<&'static str>)
where
    M: Model<State: Clone + PartialEq, Action: Clone + PartialEq>,
{
    let discovered = checker.discoveries().into_keys().collect();
    let (all, unique) = (checker.state_count(), checker.unique_state_count());
    (all, unique, checker.max_depth(), checker.is_done(), discovered)
}

/// Creates a random table of at most this many states, in which no initial state repeats or lies
/// outside the boundary.
fn table(seed: u64, states: usize) -> Table {
    let mut random = Random::new(seed);
    let states = 1 + random.below(states);
    let mut table = Table::random(&mut random, states);
    let mut known = BTreeSet::new();
    table.initial.retain(|state| known.insert(*state));
    // Removes the initial states outside the boundary, because with such states, stateright reports paths
    // that begin in wrong initial states.
    let outside = table.outside.clone();
    table.initial.retain(|state| !outside.contains(state));
    table
}

fn ways_to_finish() -> [HasDiscoveries; 6] {
    let names = |names: &[&'static str]| BTreeSet::from_iter(names.iter().copied());
    [
        HasDiscoveries::All,
        HasDiscoveries::Any,
        HasDiscoveries::AnyFailures,
        HasDiscoveries::AllFailures,
        HasDiscoveries::AllOf(names(&["good", "not bad"])),
        HasDiscoveries::AnyOf(names(&["good", "not ugly"])),
    ]
}

#[test]
fn searches_of_small_models_give_the_same_results_as_stateright() {
    for seed in 0..400 {
        let table = table(seed, 80);
        let finish = || ways_to_finish()[seed as usize % 6].clone();
        let theirs = || table.clone().checker().finish_when(finish());
        let ours = || table.clone().quorate().finish_when(finish()).threads(1 + seed as usize % 2);
        let (a, b) = (theirs().spawn_bfs().join(), ours().spawn_bfs().join());
        assert_eq!(answers(&a), answers(&b), "breadth-first, seed {seed}");
        let (a, b) = (theirs().spawn_dfs().join(), ours().threads(1).spawn_dfs().join());
        assert_eq!(answers(&a), answers(&b), "depth-first, seed {seed}");
    }
}

/// Quorate explores small and large models in different ways. In both, a limit on depth must leave out
/// the same states as in stateright.
#[test]
fn a_target_depth_leaves_out_the_same_states_as_in_stateright() {
    for (seed, states) in [(1, 60), (2, 300), (3, 5_000), (4, 9_000), (5, 20_000)] {
        for depth in [0, 1, 2, 3, 5, 8, 12] {
            let mut random = Random::new(seed);
            let mut table = Table::random(&mut random, states);
            table.initial = vec![table.initial[0]];
            table.outside.clear();
            let theirs = table.clone().checker().target_max_depth(depth).spawn_bfs().join();
            for threads in [1, 2] {
                let ours = || table.clone().quorate().threads(threads).target_max_depth(depth);
                let what = format!("{states} states to depth {depth} on {threads} threads");
                assert_eq!(answers(&theirs), answers(&ours().spawn_bfs().join()), "{what}");
                // Compares Quorate's depth-first search with stateright's breadth-first search, because
                // stateright's depth-first search misses states within the limit. Skips this comparison if
                // `depth` is 0, which means no limit, because a depth-first search then reports a greater
                // depth.
                if depth > 0 {
                    assert_eq!(answers(&theirs), answers(&ours().spawn_dfs().join()), "{what}");
                }
            }
        }
    }
}

#[test]
fn a_visitor_sees_states_and_paths_in_the_order_of_stateright() {
    for seed in 0..60 {
        let table = table(seed, 200);
        let (theirs, of_theirs) = StateRecorder::new_with_accessor();
        let (ours, of_ours) = StateRecorder::new_with_accessor();
        let _ = table.clone().checker().visitor(theirs).spawn_bfs().join();
        let _ = table.clone().quorate().threads(1).visitor(ours).spawn_bfs().join();
        assert_eq!(of_theirs(), of_ours(), "breadth-first, seed {seed}");

        let (theirs, of_theirs) = PathRecorder::new_with_accessor();
        let (ours, of_ours) = PathRecorder::new_with_accessor();
        let _ = table.clone().checker().visitor(theirs).spawn_dfs().join();
        let _ = table.quorate().threads(1).visitor(ours).spawn_dfs().join();
        assert_eq!(of_theirs(), of_ours(), "depth-first, seed {seed}");
    }
}

static VISITED: AtomicUsize = AtomicUsize::new(0);

#[test]
fn a_visitor_sees_each_state_once_on_several_threads() {
    let visitor = |_: stateright::Path<u16, usize>| {
        VISITED.fetch_add(1, Relaxed);
    };
    let checking = Table::square(80).quorate().threads(3).visitor(visitor).spawn_dfs().join();
    assert_eq!((VISITED.load(Relaxed), checking.unique_state_count()), (6400, 6400));
    assert!(checking.is_done());
}

/// Model of several counters, whose fields are their number and their highest value. No property
/// distinguishes between the counters.
#[derive(Clone)]
struct Counters(usize, u8);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Counts(Vec<u8>);

impl Representative for Counts {
    fn representative(&self) -> Counts {
        let mut counts = self.0.clone();
        counts.sort_unstable();
        Counts(counts)
    }
}

impl Model for Counters {
    type State = Counts;
    type Action = usize;

    fn init_states(&self) -> Vec<Counts> {
        vec![Counts(vec![0; self.0])]
    }

    fn actions(&self, _: &Counts, actions: &mut Vec<usize>) {
        actions.extend(0..self.0);
    }

    fn next_state(&self, counts: &Counts, index: usize) -> Option<Counts> {
        let mut next = counts.clone();
        next.0[index] += 1;
        (next.0[index] <= self.1).then_some(next)
    }

    fn properties(&self) -> Vec<Property<Counters>> {
        vec![
            Property::always("no more than that", |most: &Counters, counts: &Counts| {
                counts.0.iter().all(|count| *count <= most.1)
            }),
            Property::sometimes("all at the end", |most: &Counters, counts: &Counts| {
                counts.0.iter().all(|count| *count == most.1)
            }),
        ]
    }
}

#[test]
fn only_one_of_several_equivalent_states_is_explored() {
    let counters = Counters(5, 7);
    let theirs = counters.clone().checker().symmetry().spawn_dfs().join();
    // Expects one state for each sorted sequence of five numbers from 0 to 7.
    assert_eq!(theirs.unique_state_count(), 792);
    for threads in [1, 2] {
        let ours = || counters.clone().quorate().threads(threads).symmetry();
        assert_eq!(answers(&theirs), answers(&ours().spawn_dfs().join()));
        assert_eq!(ours().spawn_bfs().join().unique_state_count(), 8usize.pow(5));
    }
}

#[test]
fn a_search_that_ends_at_its_target_state_count_does_not_fail() {
    for threads in [1, 2] {
        let endless = || Endless.quorate().threads(threads);
        let some = endless().target_state_count(20_000).spawn_bfs().join();
        assert!((20_000..60_000).contains(&some.state_count()), "{}", some.state_count());
        some.assert_properties();
        let seen = |_: stateright::Path<(u64, u64), bool>| {};
        let shown = endless().target_state_count(2_000).visitor(seen).spawn_bfs().join();
        assert!((2_000..9_000).contains(&shown.state_count()), "{}", shown.state_count());
        let begun = std::time::Instant::now();
        let timed = endless().timeout(Duration::from_millis(100)).spawn_bfs().join();
        assert!(begun.elapsed() < Duration::from_secs(20));
        timed.assert_properties();
        timed.assert_no_discovery("small");
    }
}

/// Model of two counters that grow without end.
#[derive(Clone)]
struct Endless;

impl Model for Endless {
    type State = (u64, u64);
    type Action = bool;

    fn init_states(&self) -> Vec<(u64, u64)> {
        vec![(0, 0)]
    }

    fn actions(&self, _: &(u64, u64), actions: &mut Vec<bool>) {
        actions.extend([false, true]);
    }

    fn next_state(&self, (x, y): &(u64, u64), right: bool) -> Option<(u64, u64)> {
        Some(if right { (x + 1, *y) } else { (*x, y + 1) })
    }

    fn properties(&self) -> Vec<Property<Endless>> {
        vec![
            Property::always("small", |_, (x, y)| x + y < 1 << 60),
            Property::sometimes("far", |_, state| *state == (7, 7)),
        ]
    }
}

/// A depth-first search finds a state at depth 100,000 at once. A breadth-first search would have to
/// explore billions of states first.
#[test]
fn depth_first_search_finds_a_state_at_depth_100000() {
    #[derive(Clone)]
    struct Deep;
    impl Model for Deep {
        type State = (u64, u64);
        type Action = bool;
        fn init_states(&self) -> Vec<(u64, u64)> {
            Endless.init_states()
        }
        fn actions(&self, state: &(u64, u64), actions: &mut Vec<bool>) {
            Endless.actions(state, actions);
        }
        fn next_state(&self, state: &(u64, u64), right: bool) -> Option<(u64, u64)> {
            Endless.next_state(state, right)
        }
        fn properties(&self) -> Vec<Property<Deep>> {
            vec![Property::sometimes("deep", |_, (x, _)| *x == 100_000)]
        }
    }
    for threads in [1, 2] {
        let found = Deep.quorate().threads(threads).spawn_dfs().join();
        assert!(found.assert_any_discovery("deep").into_actions().len() >= 100_000);
    }
}

#[test]
fn a_random_walk_takes_the_steps_that_its_chooser_selects() {
    let mut table = Table::square(30);
    table.good.insert(899);
    table.bad.insert(31);
    let ours = || table.clone().quorate().threads(1);
    let names = BTreeSet::from(["good", "not bad"]);
    let finish = || HasDiscoveries::AllOf(names.clone());
    let found = ours().finish_when(finish()).spawn_simulation(0, UniformChooser).join();
    assert!(found.is_done() && found.discoveries().len() == 2);
    // Compares the first five states with those of stateright, whose first walk takes the same steps.
    let (theirs, of_theirs) = StateRecorder::new_with_accessor();
    let (own, of_own) = StateRecorder::new_with_accessor();
    let stateright = table.clone().checker().target_state_count(1).visitor(theirs);
    let _ = stateright.spawn_simulation(7, UniformChooser).join();
    let _ = ours().target_state_count(5).visitor(own).spawn_simulation(7, UniformChooser).join();
    assert_eq!(of_own(), of_theirs()[..5]);
}

/// A function as users write it for stateright. To use Quorate, they only have to import
/// `CheckerBuilder` from another crate.
fn explored<M>(builder: CheckerBuilder<M>) -> usize
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Hash + PartialEq + Send + Sync + 'static,
    M::Action: Clone + PartialEq,
{
    builder.threads(2).spawn_bfs().join().unique_state_count()
}

fn builder(side: u16) -> CheckerBuilder<Table> {
    Table::square(side).quorate().threads(1)
}

#[test]
fn a_search_builder_can_be_passed_to_and_returned_from_functions() {
    assert_eq!(explored(builder(7)), 49);
    assert_eq!(builder(60).engine(Engine::QuorateDfs).spawn().join().unique_state_count(), 3600);
    assert_eq!(oracle(&Table::square(7)).distinct, 49);
}

/// Limits that only Quorate offers also apply to searches that begin by a method with stateright's
/// name.
#[test]
fn limits_that_only_quorate_offers_apply_to_every_spawn_method() {
    for threads in [1, 2] {
        for side in [20, 60] {
            let square = || Table::square(side).quorate().threads(threads);
            for near in [square().max_depth(5).spawn_bfs(), square().max_depth(5).spawn()] {
                let near = near.join();
                assert_eq!((near.unique_state_count(), near.max_depth()), (36, 6), "{side}");
            }
            // Expects no exact counts, because a depth-first search may miss states within the limit.
            let deep = square().max_depth(5).spawn_dfs().join();
            assert!(deep.max_depth() <= 6 && deep.unique_state_count() <= 36);
            let few = square().max_states(50).spawn_bfs().join();
            assert!(!few.is_done() && few.unique_state_count() < 60);
        }
    }
    let mut table = Table::square(20);
    (table.bad, table.ugly, table.good) = ([1].into(), [2].into(), [20].into());
    let all = table.quorate().keep_going().spawn_bfs().join();
    assert_eq!((all.unique_state_count(), all.discoveries().len()), (400, 3));
}

#[test]
fn a_model_without_initial_states_ends_as_in_stateright() {
    let mut outside = Table::chain(3);
    outside.outside.insert(0);
    for table in [Table::default(), outside] {
        let theirs = table.clone().checker().spawn_dfs().join();
        let ours = || table.clone().quorate();
        let searches = [
            ours().spawn_bfs(),
            ours().spawn_dfs(),
            ours().max_depth(3).spawn_bfs(),
            ours().spawn_simulation(0, UniformChooser),
        ];
        for checking in searches.map(Checker::join) {
            assert_eq!(answers(&checking), answers(&theirs));
            checking.assert_no_discovery("not bad");
            let remark =
                "the model has no initial state within its boundary, so no property was evaluated";
            assert_eq!(checking.remarks(), [remark]);
        }
    }
}

/// After its first block of states, a search hands the others over to the breadth-first engine, in the middle of
/// a level.
#[test]
fn a_search_that_is_handed_over_agrees_with_the_oracle() {
    for seed in slow_test_sample::seeds("searches that are handed over", 60, 4) {
        let table = Table::random(&mut Random::new(seed), 1_600 + 100 * seed as usize);
        let truth = oracle(&table);
        let reports = [1, 2].map(|threads| {
            let mut checking = table.clone().quorate().threads(threads).keep_going().spawn_bfs();
            checking.wait().clone().expect("a report")
        });
        if truth.distinct > 0 {
            compare(&reports[0], &truth, &seed);
        }
        assert_eq!(summary(&reports[0]), summary(&reports[1]), "seed {seed}");
    }
}

#[test]
#[ignore = "slow"]
fn a_search_finds_a_shortest_path_on_both_sides_of_its_first_block() {
    // Tries states on both sides of the 1,500th one.
    for state in (0..3_600).step_by(37) {
        let mut table = Table::square(60);
        table.bad.insert(state);
        let shortest = table.clone().quorate().report().expect("a report");
        let shortest = shortest.counterexample().expect("a violation").1.len();
        let search = table.quorate().threads(2).finish_when(HasDiscoveries::AnyFailures);
        let path = search.spawn_bfs().join().assert_any_discovery("not bad");
        assert_eq!((*path.last_state(), path.into_actions().len()), (state, shortest));
    }
}

#[test]
fn a_search_that_keeps_going_expands_a_state_that_shows_every_property() {
    let mut table = Table::chain(10);
    (table.bad, table.ugly, table.good) = ([3].into(), [3].into(), [3].into());
    let search = || table.clone().quorate().keep_going();
    for checking in [search().spawn_bfs(), search().spawn_dfs()] {
        assert_eq!(checking.join().unique_state_count(), 10);
    }
}

#[test]
fn coverage_is_counted_together_with_a_setting_of_stateright() {
    let mut checking = Table::chain(10).quorate().target_max_depth(20).coverage().spawn();
    let report = checking.wait().as_ref().expect("a report");
    assert_eq!(report.coverage.iter().map(|(_, times)| times).sum::<u64>(), 9);
}
