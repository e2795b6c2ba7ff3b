//! Strategies: the orders in which a search takes the states of a [`Space`].
//!
//! At a limit on depth, the search computes the successors of the last states, but does not store them. If none of them
//! is new, the search was complete. A depth-first search remembers the successors that it has left out at the limit,
//! and is complete only if it has reached all of them on other paths.

pub(crate) mod breadth_first;
pub(crate) mod depth_first;
pub(crate) mod numbered_runs;
pub(crate) mod path_to_state;
pub(crate) mod random_walk;

use std::time::{Duration, Instant};

use stateright::Expectation;

use super::common::error::{SearchError, UNSUPPORTED, guarded};
use super::common::findings::Findings;
use super::common::options::Engine;
use super::common::report::Cut;
use super::common::watch::Watch;

use super::common::finish_condition::Plan;
use super::common::untyped_values::Complete;
use super::spaces::Space;
use super::spaces::interned::{Interned, Machine};

/// Explores a space with the strategy of the engine in the options.
pub(super) fn explore<S: Space>(
    space: &S,
    plan: &Plan,
    watch: &Watch,
) -> Result<Findings<S::Action>, SearchError> {
    match plan.engine {
        Engine::QuorateDfs => depth_first::explore(space, plan, watch),
        Engine::QuorateSimulation => random_walk::explore(space, plan, watch),
        _ => breadth_first::explore(space, plan, watch),
    }
}

/// Explores an actor system whose states are represented as rows of numbers. Returns `None` if the system has too
/// many actors or properties.
pub(super) fn explore_rows(
    machine: &dyn Machine,
    plan: &Plan,
    watch: &Watch,
) -> Result<Option<Findings<Complete>>, SearchError> {
    let space = guarded(|| Interned::new(machine, plan))?;
    let Some(space) = space else { return Ok(None) };
    explore(&space, plan, watch).map(|found| Some(found.erased())).inspect_err(|error| {
        if matches!(error, SearchError::Panicked { message } if !message.contains(UNSUPPORTED)) {
            space.distrust_panic();
        }
    })
}

/// Time that a search may still take after it was stopped, to verify what it has relied on.
const VERIFIES_FOR: Duration = Duration::from_secs(1);

/// Verifies that the messages that the search has removed as obsolete have no effect, and returns an error if
/// one has. Otherwise returns whether the search still counts as exhausted. If a property is violated, there
/// is no error: the path to the violation is a path of the model, whatever the search has left out.
///
/// First verifies that equal parts of states behave alike, unless no time or memory is left for another search.
pub(super) fn verify<S: Space>(
    space: &S,
    workers: &[S::Worker<'_>],
    (plan, watch): (&Plan, &Watch),
    exhausted: bool,
    is_shown: impl Fn(usize) -> bool,
) -> Result<bool, SearchError> {
    let (began, was_cut) = (Instant::now(), watch.stopped().is_some());
    let goes_on = || match was_cut {
        true => began.elapsed() < VERIFIES_FOR,
        false => watch.stopped().is_none(),
    };
    if matches!(watch.stopped(), None | Some(Cut::Depth | Cut::States)) {
        // Allows longer paths than the search has taken if they cannot lead to unexplored states.
        let depth = watch.progress().depth.saturating_mul(if exhausted { 4 } else { 1 });
        guarded(|| space.compare_equal_states(workers, depth, &goes_on))?;
    }
    let mut expectations = plan.expectations.iter().enumerate();
    let is_violated =
        expectations.any(|(index, kind)| *kind == Expectation::Always && is_shown(index));
    if is_violated && !exhausted {
        return Ok(false);
    }
    match guarded(|| space.find_wrong(workers, &goes_on))? {
        Some(message) if !is_violated => Err(SearchError::Panicked { message }),
        Some(_) => Ok(false),
        // Does not count the search as exhausted if it was stopped during the verification.
        None => Ok(exhausted && watch.stopped().is_none()),
    }
}
