//! Verifies the order that an engine has found, within the limits. That takes long if the object copies a large state in
//! each step.

use std::time::Duration;

use super::Answer;
use linearize::common::budget::Budget;
use linearize::{Attention, InvalidOrder, Limits};

/// Time that a verification gets even after the limit, so that a verdict which is found just in time is not lost.
const LEAST_TIME: Duration = Duration::from_millis(300);

/// Number of operations between two checks of the limits. One operation can take a millisecond.
const BETWEEN_CHECKS: usize = 256;

/// Runs `verify`, which asks before each operation whether to go on. `spent` is the part of the time limit that is gone.
/// Returns the answer, unless the order is right.
pub(super) fn objection(
    (limits, spent): (&Limits, Duration),
    attention: &Attention,
    verify: impl FnOnce(&mut dyn FnMut() -> bool) -> Result<(), InvalidOrder>,
) -> Option<Answer> {
    let time = limits.time.map(|most| most.saturating_sub(spent).max(LEAST_TIME));
    let limits = Limits { time, memory: None, steps: None };
    let (budget, mut operations) = (Budget::new(&limits, Some(&attention.interrupt)), 0);
    let mistake = verify(&mut || {
        operations += 1;
        operations % BETWEEN_CHECKS != 0 || budget.check_limits().is_ok()
    })
    .err()?;
    Some(
        budget
            .exhausted()
            .map_or_else(|| Answer::Contradictory(mistake.to_string()), Answer::Unknown),
    )
}
