//! Verifies that an order explains a history, with code that is independent of the engines.

use crate::common::history::{Entry, PENDING};
use crate::common::object::Object;

/// An error in an order that is claimed to be a linearization. Operations are given as indices in the
/// history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidOrder {
    /// The order contains an operation that is not one of the operations to be ordered, or contains an
    /// operation twice.
    #[error("operation {0} is not one of the operations to be ordered, or is in the order twice")]
    Unexpected(u32),
    /// An operation that returned is missing in the order.
    #[error("operation {0} returned, but is missing in the order")]
    Missing(u32),
    /// At its position in the order, the operation cannot have the recorded result.
    #[error("at its position in the order, operation {0} cannot return the recorded result")]
    Impossible(u32),
    /// The first operation is before the second in the order, although the second had returned when the first
    /// was called.
    #[error(
        "operation {0} is ordered before {1}, although the latter had returned when {0} was called"
    )]
    Reordered(u32, u32),
}

/// Verifies that `order` explains the operations `members`. Each operation that returned must be in the order
/// once, and each pending one at most once. The object must allow them one after the other. An operation that
/// had returned before another was called must come first.
pub fn verify<T: Object>(
    object: &T,
    history: &[Entry<T::Operation>],
    members: &[u32],
    order: &[u32],
) -> Result<(), InvalidOrder> {
    let mut state = object.initial();
    let mut apply = |place: usize| object.apply(&mut state, &history[place].operation);
    let times = |place: usize| (history[place].call, history[place].end);
    verify_order(&mut vec![false; history.len()], members, order, &times, &mut apply)
}

/// Like [`verify`], for a type-erased object and the orders of several parts. Does not look for missing operations.
/// Fails once `goes_on` returns false.
pub fn verify_untyped(
    object: &dyn crate::common::untyped_object::Untyped,
    history: &[Entry<u32>],
    orders: &[Vec<u32>],
    goes_on: &mut dyn FnMut() -> bool,
) -> Result<(), InvalidOrder> {
    // A table for each part would take quadratic time with many keys.
    let mut expected = vec![false; history.len()];
    let times = |place: usize| (history[place].call, history[place].end);
    orders.iter().try_for_each(|order| {
        let mut run = object.run();
        let mut apply = |place: usize| goes_on() && run.apply(history[place].operation);
        verify_order(&mut expected, order, order, &times, &mut apply)
    })
}

/// Verifies an order of `members`. `expected` has `false` for each operation of the history. `times` returns
/// the times of call and return of an operation. `apply` executes an operation, and returns whether the
/// object allows it after the previous ones.
fn verify_order(
    expected: &mut [bool],
    members: &[u32],
    order: &[u32],
    times: &dyn Fn(usize) -> (u64, u64),
    apply: &mut dyn FnMut(usize) -> bool,
) -> Result<(), InvalidOrder> {
    for &member in members {
        expected[member as usize] = true;
    }
    for &next in order {
        let expected = expected.get_mut(next as usize).ok_or(InvalidOrder::Unexpected(next))?;
        if !std::mem::take(expected) {
            return Err(InvalidOrder::Unexpected(next));
        }
        if !apply(next as usize) {
            return Err(InvalidOrder::Impossible(next));
        }
    }
    let left_out =
        |&&member: &&u32| expected[member as usize] && times(member as usize).1 != PENDING;
    if let Some(&missing) = members.iter().find(left_out) {
        return Err(InvalidOrder::Missing(missing));
    }
    // Goes through the order from its end. `earliest` has the earliest return among the operations that were
    // visited, and the operation that returned then.
    let mut earliest: Option<(u64, u32)> = None;
    for &before in order.iter().rev() {
        let (call, end) = times(before as usize);
        match earliest {
            Some((returned, after)) if returned < call => {
                return Err(InvalidOrder::Reordered(before, after));
            }
            Some((returned, _)) if returned <= end => {}
            _ => earliest = Some((end, before)),
        }
    }
    Ok(())
}
