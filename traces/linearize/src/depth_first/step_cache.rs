//! Caches the states to which operations lead, because a search that backtracks to a state tries the same
//! operations again.

use crate::common::untyped_object::{States, Untyped};

/// Number that stands for no state and for no operation.
const NONE: u32 = u32::MAX;

/// Maximum number of steps that the cache holds. Their 48 KB stay in the processor's cache.
const MOST_STEPS: usize = 1 << 12;

/// An entry of the cache: what an operation does in a state.
#[derive(Clone, Copy)]
struct Step {
    state: u32,
    operation: u32,
    /// The state after the operation, or [`NONE`] if the operation is not possible.
    next: u32,
}

/// The states that a search has reached, each with a number, and a cache of the latest steps: which operation
/// led from which state to which other.
pub(crate) struct StepCache<'a> {
    states: Box<dyn States + 'a>,
    /// Direct-mapped cache: each step has one slot, and replaces the step that was there.
    known: Vec<Step>,
}

impl<'a> StepCache<'a> {
    /// Creates the cache for this many operations. The initial state has the number 0.
    pub fn new(object: &'a dyn Untyped, operations: usize) -> StepCache<'a> {
        let nothing = Step { state: NONE, operation: NONE, next: NONE };
        let places = (8 * operations).next_power_of_two().min(MOST_STEPS);
        StepCache { states: object.states(), known: vec![nothing; places] }
    }

    /// Whether there are so many states that the `u32` numbers for new ones may run out.
    pub(crate) fn is_full(&self) -> bool {
        self.states.len() >= NONE as usize / 2
    }

    /// Returns the state after an operation, or `None` if the operation is not possible in `state`.
    pub(crate) fn after(&mut self, state: u32, operation: u32) -> Option<u32> {
        self.remembered(state, operation, |states| states.step(state, operation))
    }

    /// Whether a read-only operation is possible in this state.
    pub(crate) fn allows(&mut self, state: u32, read: u32) -> bool {
        self.remembered(state, read, |states| states.allows(state, read).then_some(state)).is_some()
    }

    /// Whether later operations may lead from this state to one in which `read` is possible.
    pub(crate) fn may_lead_to(&self, state: u32, read: u32) -> bool {
        self.states.may_lead_to(state, read)
    }

    /// Looks a step up in the cache, and calls `find` if it is not there.
    fn remembered(
        &mut self,
        state: u32,
        operation: u32,
        find: impl FnOnce(&mut dyn States) -> Option<u32>,
    ) -> Option<u32> {
        // Consecutive operations get neighbouring slots, which are close in memory, because a search tries
        // these operations one after the other.
        let place = state.wrapping_mul(0x9e37_79b1).rotate_left(12).wrapping_add(operation);
        let place = place as usize & (self.known.len() - 1);
        let step = self.known[place];
        if (step.state, step.operation) != (state, operation) {
            let next = find(&mut *self.states).unwrap_or(NONE);
            self.known[place] = Step { state, operation, next };
            return (next != NONE).then_some(next);
        }
        (step.next != NONE).then_some(step.next)
    }
}
