//! Looks for parts of states that `==` and `Hash` leave out, although they matter. Runs at the end of a search, and
//! now and then during a long one, because states that do not exist could keep the search from ending.
//!
//! `equal_components.rs` has already compared the `Debug` texts of equal components. The checks here are for types
//! whose `Debug` leaves out the same part. Their effort is limited, to a few percent in a large search:
//!
//! - `twin_check.rs` repeats calls of the model's functions with equal components.
//! - Properties are evaluated with one of two equal local states or histories in place of the other.
//! - Random walks on the model's own states must lead to the same states as the rows, and to the same results of
//!   the properties.

use fastrand::Rng;
use rustc_hash::FxHashMap;

use super::twin_check::compare_twins;
use crate::search::common::untyped_values::Opaque;
use crate::search::spaces::Sink;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{Evidence, Number, Parts};
use crate::search::spaces::interned::property_bitsets::Set;
use crate::search::spaces::interned::rows::frontier_rows::Rows;
use crate::search::spaces::interned::tables::equal_components::{Stored, Twin};
use crate::search::spaces::interned::worker::Worker;

/// Number of expanded states at which a thread first checks during the search. The number is multiplied by
/// [`LATER`] for each further check.
const FIRST_CHECK: usize = 1 << 21;
const LATER: usize = 16;

/// Number of handler calls that take about as long as comparing the properties for one component, and as one step
/// of a walk.
const COST_OF_PROPERTIES: usize = 8;
const COST_OF_STEP: usize = 32;

const ON_A_WALK: &str = "a random walk on whole states has had other results than the search, which \
     happens if `==` and `Hash` leave out a part of a state";

/// Returns the number of handler calls that a check may make after this number of expanded states.
fn budget(expanded: usize) -> usize {
    expanded.clamp(1 << 12, 1 << 13).min(64 * expanded) + expanded / 128
}

impl Worker<'_> {
    /// Counts expanded states, and runs the checks that are due. `sink` has received their successors.
    pub(crate) fn check_now_and_then(&mut self, states: usize, sink: &Sink<'_, Rows>) {
        let before = self.witnesses.expanded;
        self.witnesses.expanded += states;
        let expanded = self.witnesses.expanded;
        if before.checked_ilog2() == expanded.checked_ilog2() {
            return;
        }
        if self.space.may_be_endless {
            self.space.expect_distinct_hashes(expanded);
        }
        let rounds = |expanded: usize| (expanded / FIRST_CHECK).checked_ilog(LATER);
        if rounds(before) != rounds(expanded) {
            let goes_on = || !sink.is_stopped();
            self.space.look_for_left_out_parts(std::slice::from_ref(self), sink.level(), &goes_on);
        }
    }

    /// Walks from an initial state for at most `most` steps, on rows and on the model's own states. Returns the number
    /// of steps. Ends the search if the two walks differ.
    fn walk(&mut self, most: usize, random: &mut Rng) -> usize {
        let space = self.space;
        let Some(mut real) = self.machine.initial().into_iter().next() else { return 0 };
        self.rows = space.encode(&real);
        for steps in 0..most {
            let Some(word) = self.random_step(random) else { return steps };
            let next =
                space.action(word, &real).and_then(|action| self.machine.next(&real, &action));
            let row = self.row.numbers(self.width).to_vec();
            let next = next.filter(|next| space.is_row_of(&row, next));
            let judged = next.as_ref().map(|next| space.results(next));
            if judged != Some(space.results(&space.decode(&row))) {
                space.give_up(ON_A_WALK.to_owned());
            }
            let (Some(next), Some(Some(_))) = (next, judged) else { return steps + 1 };
            (real, self.rows) = (next, row);
        }
        most
    }

    /// Builds a random successor of the state in [`Worker::rows`], and returns the encoded event that leads to it.
    /// `None` if there is no successor.
    fn random_step(&mut self, random: &mut Rng) -> Option<u32> {
        self.refresh();
        self.load_states();
        self.find_moves(true);
        let step = random.choice(self.moves.iter().copied())?;
        self.enter(0);
        self.build(step).then(|| self.event_code(step))
    }
}

impl Interned<'_> {
    /// Runs all checks, and ends the search if one of them fails. Walks take at most `depth` steps, so that they call
    /// the model only as deep as the search has. Returns early when `goes_on` returns false.
    pub(crate) fn look_for_left_out_parts(
        &self,
        workers: &[Worker<'_>],
        depth: u32,
        goes_on: &dyn Fn() -> bool,
    ) {
        let budget = budget(workers.iter().map(|worker| worker.witnesses.expanded).sum());
        let mut comparisons = budget / COST_OF_PROPERTIES;
        let mut expected = FxHashMap::default();
        compare_twins(self, budget, |twin| {
            let rows = workers.iter().flat_map(|worker| worker.witnesses.of(twin.of, self.width()));
            for row in rows.take(comparisons) {
                comparisons -= 1;
                let expected =
                    expected.entry(row).or_insert_with(|| self.results(&self.decode(row)));
                if self.results(&self.decode_with(row, twin)) != *expected {
                    self.give_up_for(twin.of, "a property or the boundary tells them apart");
                }
            }
            goes_on()
        });

        let (mut scout, mut random) = (Worker::scout(self), Rng::with_seed(0));
        let mut steps = budget / COST_OF_STEP;
        while steps > 0 && goes_on() {
            steps -= scout.walk(steps.min(depth as usize), &mut random).max(1);
        }
    }

    /// Rebuilds the state that a row stands for, with a twin in place of its local state or its history.
    fn decode_with(&self, row: &[Number], twin: &Twin) -> Opaque {
        let mut parts = self.parts(row);
        match twin.of {
            Stored::Local(number) => {
                parts.locals[self.tables.locals.item(number).0.0] = twin.part.clone()
            }
            Stored::History(_) => parts.history = twin.part.clone(),
            Stored::Message(_) => {}
        }
        self.machine.put_together(parts)
    }

    /// Whether a row stands for a state that equals this one.
    fn is_row_of(&self, row: &[Number], state: &Opaque) -> bool {
        let (ours, theirs) = (self.parts(row), self.machine.take_apart(state));
        let numbers = |parts: &Parts| -> Option<Vec<Number>> {
            parts.envelopes.iter().map(|envelope| self.tables.envelopes.find(envelope)).collect()
        };
        let networks = numbers(&ours).zip(numbers(&theirs));
        networks.is_some_and(|(ours, theirs)| self.is_same_network(&ours, &theirs))
            && (ours.locals, ours.history, ours.counters)
                == (theirs.locals, theirs.history, theirs.counters)
    }

    /// Returns the properties that a whole state shows (an `always` violated, a `sometimes` satisfied), or `None` if
    /// the state is outside the boundary. Leaves out properties that the search evaluates only once for each history
    /// or combination of local states, because they take long.
    fn results(&self, state: &Opaque) -> Option<Set> {
        self.machine
            .is_within(state)
            .then(|| self.shown(self.readers.state, &Evidence::State(state)))
    }
}
