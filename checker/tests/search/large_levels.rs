//! Levels with so many states that a search does not store most of them, but computes them again from
//! their ancestors.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use crate::common::{compare, oracle, search, summary};
use checker::{Limits, Options};
use stateright::{Model, Property};

/// Model of six counters that only grow, each up to 5. A state has one successor for each counter that
/// can still grow.
#[derive(Clone, Default)]
struct Counters {
    /// Number of additional successors of the initial state. If there are more than 65,536, the indices
    /// of their actions do not fit into 16 bits.
    crowd: u32,
    /// Whether `actions` lists the same actions in a different order on each call.
    is_shuffled: bool,
    /// Number of calls of `actions` so far, which determines the order if `is_shuffled` is true.
    lists: Arc<AtomicUsize>,
}

const COUNTERS: usize = 6;
const MOST: u32 = 5;

impl Model for Counters {
    type State = Vec<u32>;
    type Action = usize;

    fn init_states(&self) -> Vec<Vec<u32>> {
        vec![vec![0; COUNTERS]]
    }

    fn actions(&self, state: &Vec<u32>, actions: &mut Vec<usize>) {
        actions.extend((0..state.len()).filter(|counter| state[*counter] < MOST));
        if state.iter().all(|count| *count == 0) {
            actions.extend((0..self.crowd as usize).map(|number| COUNTERS + number));
        }
        if self.is_shuffled {
            let length = actions.len().max(1);
            actions.rotate_left(self.lists.fetch_add(1, Relaxed) % length);
        }
    }

    fn next_state(&self, state: &Vec<u32>, counter: usize) -> Option<Vec<u32>> {
        let mut next = state.clone();
        match next.get_mut(counter) {
            Some(count) => *count += 1,
            // Creates one of the additional successors of the initial state. Only its fifth counter can still
            // grow; its last counter identifies the action.
            None => next = vec![MOST, MOST, MOST, MOST, 0, MOST + counter as u32],
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("no counter is left behind", |_, state: &Vec<u32>| {
                state[..4] != [MOST, MOST, MOST, MOST] || state[4..] != [0, 3]
            }),
            Property::sometimes("all are full", |_, state: &Vec<u32>| *state == [MOST; COUNTERS]),
        ]
    }
}

/// Returns options with a limit on memory that is never reached. With such a limit, a search also recomputes the
/// states of levels of medium size.
fn options(threads: usize) -> Options {
    let limits = Limits { memory: Some(1 << 40), ..Limits::default() };
    Options { threads, keep_going: true, limits, ..Options::default() }
}

#[test]
fn a_search_that_recomputes_states_agrees_with_the_oracle() {
    let model = Counters::default();
    let truth = oracle(&model);
    assert_eq!(truth.distinct, 46_656);
    let first = search(&model, &options(1)).expect("a report");
    for threads in [1, 2] {
        let report = search(&model, &options(threads)).expect("a report");
        compare(&report, &truth, &"counters");
        assert_eq!(summary(&report), summary(&first), "{threads} threads");
    }
}

#[test]
#[ignore = "slow"]
fn states_behind_more_than_65536_actions_are_recomputed() {
    let model = Counters { crowd: 70_000, ..Counters::default() };
    let truth = checker::oracle::explore(&model, 1_000_000).expect("at most a million states");
    assert_eq!(truth.distinct, 46_656 + 70_000 * u64::from(MOST + 1));
    compare(&search(&model, &options(1)).expect("a report"), &truth, &"a crowd");
}

#[test]
fn all_states_are_found_although_the_order_of_actions_changes() {
    let model = Counters { is_shuffled: true, ..Counters::default() };
    let report = search(&model, &options(1));
    // Counts the states of a model without a violation. With a violation, the search may end with an error
    // instead of a report, because it cannot repeat a path if the order of actions changes.
    let holding = Holding(model);
    let counted = search(&holding, &options(1)).expect("a report");
    assert_eq!((counted.distinct, counted.complete), (46_656, true));
    assert!(report.is_err() || report.is_ok_and(|report| report.distinct == 46_656));
}

/// [`Counters`] with a property that holds, so that the search needs no path.
#[derive(Clone)]
struct Holding(Counters);

impl Model for Holding {
    type State = Vec<u32>;
    type Action = usize;

    fn init_states(&self) -> Vec<Vec<u32>> {
        self.0.init_states()
    }

    fn actions(&self, state: &Vec<u32>, actions: &mut Vec<usize>) {
        self.0.actions(state, actions);
    }

    fn next_state(&self, state: &Vec<u32>, action: usize) -> Option<Vec<u32>> {
        self.0.next_state(state, action)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("a state has all counters", |_, state: &Vec<u32>| {
            state.len() == COUNTERS
        })]
    }
}
