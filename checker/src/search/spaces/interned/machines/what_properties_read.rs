//! Finds out which components of a state the properties of stateright's actor models read.
//!
//! A condition is a function of the whole state, and its code cannot be inspected. Users can declare what it reads.
//! Otherwise the condition is tested, if the history is one of stateright's testers: a property then nearly always
//! asks whether the history is consistent, and reads nothing else. A test evaluates the condition on two states with
//! the same history, whose other parts are taken at random from known states. If both results are equal in every test,
//! and are true for some histories and false for others, the property is assumed to read only the history.
//!
//! This assumption can be wrong, so the search also evaluates the condition on some whole states. If a result differs,
//! the search begins again without such assumptions.

use std::fmt::Debug;
use std::hash::Hash;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::{Duration, Instant};

use base::sort::SharedSort;
use derive_where::derive_where;
use fastrand::Rng;
use stateright::actor::{Actor, ActorModel, ActorModelState, Envelope, Network};
use stateright::{Expectation, Model};

use super::stateright_network::in_flight;

/// Components of a state that a property reads, as the user has declared or as tests suggest.
#[derive_where(Clone, Copy)]
pub(crate) enum Reading<S, H> {
    /// Only the history, as the user has declared. The function is the condition, as a function of the
    /// history.
    History(fn(&H) -> bool),
    /// Only the states of the actors, as the user has declared. The function is the condition, as a function
    /// of these states.
    Actors(fn(&[Arc<S>]) -> bool),
    /// Only the history, as tests suggest.
    SeemsHistory,
}

impl<S, H> Reading<S, H> {
    /// Whether tests suggest this reading, and the user has not declared it.
    pub(crate) fn is_supposed(&self) -> bool {
        matches!(self, Reading::SeemsHistory)
    }
}

type StateOf<A, H> = ActorModelState<A, H>;

/// Number of random walks that collect states for testing conditions. Each has at most [`STEPS`] steps.
const WALKS: usize = 16;
const STEPS: usize = 48;
/// Highest number of tests for one condition. After the first [`FEWEST`] tests, a condition is tested again only if
/// less time than [`LONGEST`] has passed.
const TRIALS: usize = 200;
const FEWEST: usize = 40;
const LONGEST: Duration = Duration::from_millis(30);

/// States and messages from random walks, for testing what conditions read.
struct Samples<'m, A: Actor<Msg: Ord, Timer: Ord>, C, H: Clone + Debug + Hash> {
    model: &'m ActorModel<A, C, H>,
    states: Vec<StateOf<A, H>>,
    envelopes: Vec<Envelope<A::Msg>>,
}

/// Whether histories of this type are testers of stateright. For other histories, the search does not test
/// what conditions read.
pub(crate) fn is_tester<H>() -> bool {
    std::any::type_name::<H>().starts_with("stateright::semantics::")
}

/// Whether histories of this type test linearizability. A history that is not linearizable stays so, whatever
/// is appended.
fn is_of_linearizability<H>() -> bool {
    std::any::type_name::<H>().starts_with("stateright::semantics::linearizability::")
}

/// Tests which `always` properties read only the history, and records these in `readings`. Does not test
/// properties for which the user has declared what they read. Does not test `sometimes` properties either,
/// because they are evaluated only until they are satisfied, which is soon. The tests use states that are at
/// most `deepest` steps from an initial one, as the search does. Returns true if, for each property that
/// reads the history, a violation seems to persist in all later histories.
pub(crate) fn find_history_readers<A, C, H>(
    model: &ActorModel<A, C, H>,
    readings: &mut [Option<Reading<A::State, H>>],
    deepest: usize,
) -> bool
where
    A: Actor<Msg: Ord, Timer: Ord>,
    H: Clone + Debug + Hash,
{
    let is_open = |index: &usize| {
        readings[*index].is_none() && model.properties[*index].expectation == Expectation::Always
    };
    let open: Vec<usize> = (0..readings.len()).filter(is_open).collect();
    if open.is_empty() {
        return false;
    }
    // Catches panics here and below, because the random walks may reach states that the search never reaches,
    // and the tests combine parts of states that cannot occur together.
    let walk = || Samples::walk(model, deepest.min(STEPS), &mut Rng::with_seed(0));
    let Ok(samples) = catch_unwind(AssertUnwindSafe(walk)) else { return false };
    let mut is_final = is_of_linearizability::<H>() && !readings.iter().any(Option::is_some);
    for index in open {
        let seems = || samples.reads_history(index, &mut Rng::with_seed(index as u64));
        if let Some(seems_final) = catch_unwind(AssertUnwindSafe(seems)).unwrap_or(None) {
            readings[index] = Some(Reading::SeemsHistory);
            is_final &= seems_final;
        }
    }
    is_final
}

impl<'m, A, C, H> Samples<'m, A, C, H>
where
    A: Actor<Msg: Ord, Timer: Ord>,
    H: Clone + Debug + Hash,
{
    fn walk(model: &'m ActorModel<A, C, H>, steps: usize, random: &mut Rng) -> Self {
        let mut samples = Samples { model, states: model.init_states(), envelopes: Vec::new() };
        let mut depths = vec![0; samples.states.len()];
        let mut actions = Vec::new();
        for _ in 0..WALKS {
            let mut at = 0;
            for depth in 1..=steps {
                actions.clear();
                model.actions(&samples.states[at], &mut actions);
                let mut next = |actions: &mut Vec<_>| {
                    let action = actions.swap_remove(random.usize(..actions.len()));
                    model.next_state(&samples.states[at], action)
                };
                let mut found = None;
                while !actions.is_empty() && found.is_none() {
                    found = next(&mut actions);
                }
                let Some(state) = found.filter(|state| model.within_boundary(state)) else { break };
                at = samples.states.len();
                samples.states.push(state);
                depths.push(depth);
            }
        }
        // Sorts the states by depth. The first tests use only the first states, because evaluating a
        // condition takes less time near an initial state.
        let mut by_depth: Vec<_> = depths.into_iter().zip(samples.states).collect();
        by_depth.sort_cold_by_key(|(depth, _)| *depth);
        samples.states = by_depth.into_iter().map(|(_, state)| state).collect();
        let sent = samples.states.iter().flat_map(|state| in_flight(&state.network).0);
        samples.envelopes = sent.collect();
        samples.envelopes.sort_unstable();
        samples.envelopes.dedup();
        samples
    }

    fn any(&self, random: &mut Rng) -> &StateOf<A, H> {
        &self.states[random.usize(..self.states.len())]
    }

    /// Tests whether a condition reads only the history. Returns `None` if it reads more, or if all results were
    /// equal, which proves nothing. Otherwise returns whether a violation seems to persist in all later histories. The
    /// first tests use short histories, because stateright's testers take much longer for long ones.
    fn reads_history(&self, property: usize, random: &mut Rng) -> Option<bool> {
        let condition = self.model.properties[property].condition;
        let (began, mut said, mut is_final) = (Instant::now(), [false; 2], true);
        for trial in 0..TRIALS {
            if trial >= FEWEST && began.elapsed() > LONGEST {
                break;
            }
            let known = (self.states.len() * (trial + 1)).div_ceil(TRIALS);
            let mut history = self.states[random.usize(..known)].history.clone();
            if trial % 2 == 1 {
                history = self.extended(&history, random);
            }
            let mut others = [self.combined_state(random), self.combined_state(random)];
            others.iter_mut().for_each(|other| other.history = history.clone());
            let [one, two] = others.map(|state| condition(self.model, &state));
            if one != two {
                return None;
            }
            said[usize::from(one)] = true;
            if !one && is_final {
                let later = self.extended(&history, random);
                let state = StateOf::<A, H> { history: later, ..self.combined_state(random) };
                is_final = !condition(self.model, &state);
            }
        }
        (said == [true; 2]).then_some(is_final)
    }

    /// Combines a state from several others, to test what a condition reads: each actor is taken from a
    /// random state.
    fn combined_state(&self, random: &mut Rng) -> StateOf<A, H> {
        let mut combined = self.any(random).clone();
        for slot in 0..self.model.actors.len() {
            let from = self.any(random);
            combined.actor_states[slot] = Arc::clone(&from.actor_states[slot]);
            combined.timers_set[slot] = from.timers_set[slot].clone();
            combined.random_choices[slot] = from.random_choices[slot].clone();
            combined.crashed[slot] = from.crashed[slot];
            combined.actor_storages[slot] = from.actor_storages[slot].clone();
        }
        combined.network = match random.u8(..4) {
            // Gives some states an empty network, and others one with many messages, because a condition that reads
            // the network often has different results for these.
            0 => self.network(0, random),
            1 => self.network(16, random),
            _ => self.any(random).network.clone(),
        };
        combined
    }

    /// Builds a network with this number of random messages.
    fn network(&self, messages: usize, random: &mut Rng) -> Network<A::Msg> {
        let known = &self.envelopes;
        let any =
            (0..messages.min(known.len())).map(|_| known[random.usize(..known.len())].clone());
        match self.model.init_network {
            Network::UnorderedDuplicating(..) => Network::new_unordered_duplicating(any),
            Network::UnorderedNonDuplicating(_) => Network::new_unordered_nonduplicating(any),
            Network::Ordered(_) => Network::new_ordered(any),
        }
    }

    /// Extends a history by up to four random messages, each recorded as sent or as received.
    fn extended(&self, history: &H, random: &mut Rng) -> H {
        let mut history = history.clone();
        if self.envelopes.is_empty() {
            return history;
        }
        for _ in 0..random.usize(1..5) {
            let envelope = &self.envelopes[random.usize(..self.envelopes.len())];
            let record =
                if random.bool() { self.model.record_msg_in } else { self.model.record_msg_out };
            let &Envelope { src, dst, ref msg } = envelope;
            if let Some(after) = record(&self.model.cfg, &history, Envelope { src, dst, msg }) {
                history = after;
            }
        }
        history
    }
}
