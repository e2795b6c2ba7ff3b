//! Paths as chains of steps, which share their beginnings.
//!
//! A step is freed when no path leads through it any more. A depth-first search therefore keeps only the paths to
//! the states on its stack.

use std::sync::Arc;

/// The last step of a path.
#[derive(Clone)]
pub(crate) struct Step {
    previous: Option<Arc<Step>>,
    /// Index of the action among the possible ones. Without a previous step, the index of the initial state.
    number: u32,
}

impl Step {
    pub(crate) fn initial(number: u32) -> Step {
        Step { previous: None, number }
    }

    #[inline]
    pub(crate) fn after(previous: &Arc<Step>, number: u32) -> Step {
        Step { previous: Some(Arc::clone(previous)), number }
    }

    /// Returns the index of the path's initial state, and the indices of its actions.
    pub(crate) fn numbers(&self) -> (usize, Vec<u32>) {
        let (mut step, mut numbers) = (self, Vec::new());
        while let Some(previous) = &step.previous {
            numbers.push(step.number);
            step = previous;
        }
        numbers.reverse();
        (step.number as usize, numbers)
    }
}

/// Frees the chain in a loop, because a recursion would overflow the stack on a long path.
impl Drop for Step {
    fn drop(&mut self) {
        while let Some(mut previous) = self.previous.take().and_then(Arc::into_inner) {
            self.previous = previous.previous.take();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_path_is_freed_up_to_the_step_that_another_one_shares() {
        let fork = Arc::new(Step::after(&Arc::new(Step::initial(2)), 7));
        let short = Step::after(&fork, 1);
        let extend = |step, number| Step::after(&Arc::new(step), number);
        let long = (1..1_000_000).fold(Step::after(&fork, 0), extend);
        assert!(long.numbers().1.into_iter().eq([7].into_iter().chain(0..1_000_000)));
        drop(long);
        assert_eq!((Arc::strong_count(&fork), short.numbers()), (2, (2, vec![7, 1])));
    }
}
