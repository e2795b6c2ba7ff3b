//! An engine for counters, on which timeouts make a search through orders hopeless.
//!
//! Additions commute, so a pending one matters only where a returned count needs it (`pool.rs`). If all amounts have
//! one sign, the returned counts also fix the order of their operations (`operations.rs`). What remains includes subset
//! sum, and needs a search (`beam.rs`). Where that gets stuck, the engine tries to refute the operations nearby. If it
//! cannot, it goes back and searches more widely, until at last it leaves nothing out.

mod beam;
mod operations;
mod pool;

use self::beam::{Beam, Effort, Progress};
use self::operations::Counter;
use self::pool::Pool;
use crate::common::budget::{Budget, Reason};
use crate::common::history::Entry;
use crate::common::outcome::Outcome;
use crate::common::untyped_object::Untyped;

/// Returns `None` for other objects, for counts that may overflow, and for too many different pending amounts.
pub(super) fn decide(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    members: &[u32],
    budget: &Budget<'_>,
) -> Option<Outcome> {
    let counter = Counter::new(object, history, members)?;
    if let Some(suspects) = counter.misordered().or_else(|| counter.out_of_bounds()) {
        return Some(Outcome::Violation(suspects));
    }
    let pool = Pool::exact(&counter.pending)?;
    Some(search(&counter, &pool, budget).unwrap_or_else(Outcome::Unknown))
}

fn search(counter: &Counter, pool: &Pool, budget: &Budget<'_>) -> Result<Outcome, Reason> {
    let mut beam = Beam::new(counter, pool);
    let mut effort = Effort::LEAST;
    // The greatest number of operations after which the search got stuck.
    let mut furthest = 0;
    loop {
        match beam.advance(effort, budget)? {
            Progress::Done => return Ok(Outcome::Linearizable(beam.order())),
            Progress::Going if beam.depth() > furthest + effort.reach(counter) => {
                effort = Effort::LEAST
            }
            Progress::Going => {}
            Progress::Stuck { is_certain } => {
                furthest = beam.depth().max(furthest);
                if is_certain || effort >= Effort::SUSPICIOUS {
                    let suspects = refute_near(counter, furthest, effort.doubled(), budget)?;
                    if is_certain || suspects.is_some() {
                        return Ok(Outcome::Violation(suspects.unwrap_or_default()));
                    }
                }
                effort = effort.doubled();
                beam.go_back(effort.reach(counter));
            }
        }
    }
}

/// Looks for a short stretch around the operation `middle` that has no order, even if all other additions are pending
/// and may take effect in part.
fn refute_near(
    counter: &Counter,
    middle: usize,
    effort: Effort,
    budget: &Budget<'_>,
) -> Result<Option<Vec<u32>>, Reason> {
    for reach in (2..=effort.reach(counter).ilog2()).map(|exponent| 1 << exponent) {
        let stretch = counter.weakened_outside(middle.saturating_sub(reach)..middle + reach);
        let pool = Pool::divisible(&stretch.pending);
        if Beam::new(&stretch, &pool).refutes(effort, budget)? {
            return Ok(Some(stretch.complete.iter().map(|one| one.place).collect()));
        }
        if reach >= counter.complete.len() {
            break;
        }
    }
    Ok(None)
}
