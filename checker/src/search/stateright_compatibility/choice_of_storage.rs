//! Decides whether the search of an actor model keeps storing states whole, or begins again by components.
//!
//! A search by components is several times as fast if many states share the same states of actors. But it begins
//! with empty caches, and repeats the work that was already done. Whole states are therefore faster if few states
//! remain, or if nearly every state has a new state of one actor.

use rustc_hash::FxHashSet;

use super::stateright_order::{Next, Pause};
use crate::fingerprint::Fingerprint;
use crate::search::common::untyped_values::Complete;

/// Returns the fingerprint of each actor's state in a state of the model.
pub(crate) type ActorPrints = fn(&Complete) -> Vec<Fingerprint>;

/// Number of states above which a model counts as large, whatever the estimate of its size says.
const LARGE: usize = 20_000;

/// A search by components begins if the expected number of remaining states exceeds the first of these numbers, plus
/// the number of expanded states multiplied by the second. With fewer, filling the caches and repeating the expanded
/// states takes longer than the search saves.
const WORTH_REPEATING: (f64, f64) = (2_000.0, 1.5);

/// Highest number of waiting states in which the distinct states of each actor are counted.
const MOST_SAMPLED: usize = 256;
/// Lowest number of waiting states from which a decision for the whole rest of a large search is made.
const FEWEST_SAMPLED: usize = 32;

/// Returns how the search by whole states continues. [`Next::GiveUp`] stands for a search by components.
pub(crate) fn choose(pause: &Pause<'_, Complete>, prints: ActorPrints) -> Next {
    // Prefers components if fingerprints do not distinguish the states, because a search by components is exact at
    // no cost.
    if pause.needs_exact_states {
        return Next::GiveUp;
    }
    if pause.found > LARGE {
        let is_certain = pause.waiting().len() >= FEWEST_SAMPLED;
        return if is_certain && shares_little(pause, prints) {
            Next::AllThreads
        } else {
            Next::GiveUp
        };
    }
    let is_nearly_done =
        pause.expected < WORTH_REPEATING.0 + WORTH_REPEATING.1 * pause.expanded as f64;
    if is_nearly_done || shares_little(pause, prints) { Next::Block } else { Next::GiveUp }
}

/// Whether one actor has another state in nearly each of the waiting states, so that caches of its handlers would
/// be useless.
fn shares_little(pause: &Pause<'_, Complete>, prints: ActorPrints) -> bool {
    let stride = pause.waiting().len().div_ceil(MOST_SAMPLED);
    let sample: Vec<_> = pause.waiting().step_by(stride).map(prints).collect();
    (0..sample[0].len()).any(|slot| {
        let prints = sample.iter().map(|state| state[slot]);
        prints.collect::<FxHashSet<_>>().len() * 10 > sample.len() * 9
    })
}
