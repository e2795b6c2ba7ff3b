//! A stretch of a run in which some links are stalled, and some timers are slow.

use checker::search::stepping::Offer;
use fastrand::Rng;

use super::mix;

/// Sets of actors are bitmasks. Beyond 64 actors, several share a bit.
#[derive(Clone, Copy)]
enum Stalled {
    Nothing,
    /// Messages between these actors and the others.
    Split(u64),
    From(u64),
    To(u64),
    /// A third of the directed links.
    Links,
    /// A third of the variants of messages.
    Variants,
}

/// A stretch of a run in which some links are stalled, and some timers are slow.
#[derive(Clone, Copy)]
pub(super) struct Phase {
    stalled: Stalled,
    /// Decides about single links, variants and timers; 0 if no timer is slow.
    seed: u64,
}

fn bit(actor: u16) -> u64 {
    1 << (actor % 64)
}

impl Phase {
    pub(super) const HEALED: Phase = Phase { stalled: Stalled::Nothing, seed: 0 };

    /// Draws a phase, which often aims at the actor that has just `acted`.
    pub(super) fn draw(random: &mut Rng, actors: u16, acted: u16) -> Phase {
        let mut side = bit(if random.u8(..3) == 0 { acted } else { random.u16(..actors) });
        for _ in 1..actors / 2 {
            side |= bit(random.u16(..actors));
        }
        let stalled = match random.u8(..20) {
            0..3 => Stalled::Nothing,
            3..16 => Stalled::Split(side),
            16 => Stalled::From(side),
            17 => Stalled::To(side),
            18 => Stalled::Links,
            _ => Stalled::Variants,
        };
        Phase { stalled, seed: random.u64(1..) }
    }

    pub(super) fn stalls(self, message: &Offer) -> bool {
        let (from, to) = (bit(message.from), bit(message.actor));
        match self.stalled {
            Stalled::Nothing => false,
            Stalled::Split(side) => (side & from == 0) != (side & to == 0),
            Stalled::From(side) => side & from != 0,
            Stalled::To(side) => side & to != 0,
            Stalled::Links => mix(self.seed ^ from, to).is_multiple_of(3),
            Stalled::Variants => mix(self.seed, message.variant.into()).is_multiple_of(3),
        }
    }

    /// Returns the weight of a message beside a timeout, by the rank of its link.
    pub(super) fn priority(self, message: &Offer) -> f32 {
        const RANKS: [f32; 6] = [1e6, 2e4, 400.0, 8.0, 0.16, 0.003];
        let link = mix(self.seed ^ bit(message.from), message.actor.into()) as usize;
        RANKS[if self.seed == 0 { 0 } else { link % RANKS.len() }]
    }

    pub(super) fn slows(self, timer: &Offer) -> bool {
        self.seed != 0 && mix(self.seed ^ bit(timer.actor), timer.variant.into()).is_multiple_of(6)
    }
}
