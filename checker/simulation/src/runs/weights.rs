//! The weights and probabilities of one run. Each run draws its own, because no setting finds all bugs (swarm testing).

use checker::search::stepping::{Act, Offer};
use fastrand::Rng;

use super::{mix, pick};
use crate::settings::Strategy;

/// Factor for events that happen only if nothing else can.
pub(super) const LAST_RESORT: f32 = 1e-4;

/// The weights and probabilities that one run has drawn.
pub(super) struct Weights {
    /// Decides how each kind of event differs from the others.
    seed: u64,
    /// Usual weight of a timeout. A message that is not late has the weight 1.
    pub(super) timeout: f32,
    /// Weight of all late messages together.
    pub(super) late: f32,
    /// Factor for timers that are set in the initial state. Like elections, they tend to undo progress.
    pub(super) initial_timer: f32,
    pub(super) command: f32,
    /// Factor by which kinds of timers differ.
    spread: f32,
    /// Factor for each repetition of a timeout or command, so that one leader does not use up the whole bound.
    fatigue: f32,
    /// Probability that a new message is late.
    delay: f32,
    pub(super) duplicate: f32,
    pub(super) drop: f32,
    /// Probabilities that a new phase begins after a delivery, and after another event.
    pub(super) shift: (f32, f32),
    /// Probability that a new phase lets the late messages on its working links arrive.
    pub(super) release: f32,
    /// Probability that an actor crashes just after it has changed its storage or the history.
    pub(super) aimed_crash: f32,
}

impl Weights {
    pub(super) fn draw(strategy: Strategy, random: &mut Rng) -> Weights {
        let seed = random.u64(..);
        let mut draw = |values: &[f32]| pick(random, values);
        let timeout = draw(&[0.002, 0.002, 0.02, 0.15]);
        let (delay, shift) = match strategy {
            Strategy::Uniform | Strategy::Losses => (0.0, (0.0, 0.0)),
            Strategy::Swarm => (draw(&[0.1, 0.2, 0.4]), (0.0, 0.0)),
            _ => (draw(&[0.0, 0.07, 0.2]), (draw(&[0.0, 0.03, 0.15]), draw(&[0.1, 0.4, 1.0]))),
        };
        let weights = Weights {
            seed,
            timeout,
            late: timeout * draw(&[0.02, 0.3, 3.0]),
            initial_timer: draw(&[0.05, 0.2, 0.8]),
            command: draw(&[0.4, 1.5, 5.0]),
            spread: draw(&[1.0, 2.0, 4.0]),
            fatigue: draw(&[0.3, 0.3, 1.0]),
            delay,
            duplicate: draw(&[0.0, 0.1]),
            drop: draw(&[0.0, 0.02, 0.1]),
            shift,
            release: draw(&[0.0, 0.3]),
            aimed_crash: draw(&[0.0, 0.05, 0.25]),
        };
        match strategy {
            Strategy::Losses => Weights { timeout: 0.002, drop: draw(&[0.1, 0.25]), ..weights },
            _ => weights,
        }
    }

    /// Lets all messages arrive before anything else happens.
    pub(super) fn heal(&mut self) {
        (self.timeout, self.late, self.delay, self.shift) = (LAST_RESORT, 1.0, 0.0, (0.0, 0.0));
    }

    /// Returns the same one of these values for all offers of a kind.
    pub(super) fn for_kind<T: Copy>(&self, offer: &Offer, values: &[T]) -> T {
        values[mix(self.seed ^ offer.act as u64, offer.variant.into()) as usize % values.len()]
    }

    /// Returns the probability that a new message of this kind is late.
    pub(super) fn delay(&self, message: &Offer) -> f32 {
        self.delay * self.for_kind(message, &[0.0, 1.0, 1.0, 1.5])
    }

    /// Returns the weight of a timeout, choice or command after some repetitions. One kind in six is as fast as a disk,
    /// and does not tire.
    pub(super) fn spontaneous(&self, offer: &Offer, repetitions: u8) -> f32 {
        let speed = self.for_kind(offer, &[-1, 0, 0, 0, 1, 2]);
        let repetitions =
            if speed == 2 || offer.act == Act::Random { 0 } else { repetitions.min(4) };
        self.timeout * self.spread.powi(speed) * self.fatigue.powi(repetitions.into())
    }
}
