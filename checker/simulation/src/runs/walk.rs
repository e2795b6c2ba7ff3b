//! A run that remembers its steps.

use checker::search::stepping::{Act, Effect, Offer, Run, Steppable};

// The marks of an offer.
pub(super) const WEIGHED: u8 = 1;
/// The message is held back, while others overtake it.
pub(super) const LATE: u8 = 2;
/// The offer had no effect, and its actor has not changed since.
pub(super) const IDLE: u8 = 4;

/// An offer that was taken. `act` differs from that of the offer if a message was duplicated or lost.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    pub(crate) offer: Offer,
    pub(crate) act: Act,
}

/// Looks at a run after each step, and returns whether it goes on.
pub(super) type GoesOn<'a, 'm> = &'a mut dyn FnMut(&mut RandomWalk<'m>, Effect) -> bool;

/// A [`Run`] with the steps that it has taken, from which shrinking can repeat it.
pub(crate) struct RandomWalk<'m> {
    pub(crate) run: Box<dyn Run<'m> + 'm>,
    pub(crate) steps: Vec<Step>,
}

impl<'m> RandomWalk<'m> {
    pub(crate) fn begin(model: &'m dyn Steppable) -> RandomWalk<'m> {
        RandomWalk { run: model.begin(), steps: Vec::with_capacity(128) }
    }

    pub(crate) fn fork(&self) -> RandomWalk<'m> {
        RandomWalk { run: self.run.fork(), steps: self.steps.clone() }
    }

    /// Takes the offer with this index, if it has an effect.
    pub(crate) fn take(&mut self, index: usize, act: Act) -> Option<Effect> {
        let offer = self.run.offers()[index];
        self.run.take(index, act).inspect(|_| self.steps.push(Step { offer, act }))
    }
}
