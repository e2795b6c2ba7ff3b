//! The order in which every shrinker tries to leave out the steps of a path.

use std::ops::Range;

/// Leaves out stretches of a path, from halves down to single steps, until every step is needed. `attempt` tries the
/// path without a stretch. If that still serves, it keeps the result, and returns its length.
///
/// # Errors
/// The first one of `attempt`.
pub fn leave_out_steps<E>(
    mut length: usize,
    mut attempt: impl FnMut(Range<usize>) -> Result<Option<usize>, E>,
) -> Result<(), E> {
    let mut width = length.div_ceil(2);
    while width > 0 {
        let before = length;
        // Goes backwards, because later steps depend on earlier ones.
        for start in (0..before).step_by(width).rev() {
            if start < length {
                length = attempt(start..(start + width).min(length))?.unwrap_or(length);
            }
        }
        if width > 1 || length == before {
            width /= 2;
        }
    }
    Ok(())
}
