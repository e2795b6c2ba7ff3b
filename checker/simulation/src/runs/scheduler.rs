//! Chooses the events of one run.
//!
//! Most messages arrive before the next timeout, so that the actors get somewhere. The others are *late*: they stay in
//! flight, and all of them together are about as likely as one timeout.

use checker::search::stepping::{Act, Effect, Offer, Purpose};
use fastrand::Rng;

use super::cast::Cast;
use super::phase::Phase;
use super::syncs::Syncs;
use super::walk::{GoesOn, IDLE, LATE, RandomWalk, WEIGHED};
use super::weights::{LAST_RESORT, Weights};
use super::{mix, pick};
use crate::settings::Strategy;

/// Chooses the events of one run by their weights.
pub(super) struct Scheduler<'c> {
    cast: &'c Cast,
    random: Rng,
    strategy: Strategy,
    weights: Weights,
    phase: Phase,
    /// Number of steps before the first fault, in which a leader may emerge.
    calm: usize,
    /// Number of crashes that are left. Few runs profit from all that the bounds allow.
    crashes: u8,
    /// The actor that crashes next.
    target: Option<u16>,
    /// For each actor, its timeouts since it last received a message.
    unanswered: [u8; 64],
    /// For each kind of timer or command, its events since an initial timer last fired.
    repetitions: [u8; 64],
    /// For each actor, whether it has only initial timers, like a follower.
    is_plain: [bool; 64],
    /// Whether such an actor has taken a command and sent nothing. Real code cannot refuse one in any other way.
    has_wasted_command: bool,
    /// Number of offers that had no effect.
    refusals: usize,
}

fn slot(offer: &Offer) -> usize {
    mix(offer.act as u64, offer.variant.into()) as usize % 64
}

impl<'c> Scheduler<'c> {
    /// Takes over a run. Messages that are late stay so.
    pub(super) fn new(
        cast: &'c Cast,
        strategy: Strategy,
        walk: &mut RandomWalk<'_>,
        mut random: Rng,
    ) -> Self {
        let calm = pick(&mut random, &[0, 8, 16]) * usize::from(cast.actors);
        let mut scheduler = Scheduler {
            cast,
            strategy,
            weights: Weights::draw(strategy, &mut random),
            phase: Phase::HEALED,
            calm: random.usize(..=calm).saturating_sub(walk.steps.len()),
            crashes: pick(&mut random, &[0, 0, 1, 1, 2, 3, 9]),
            target: None,
            unanswered: [0; 64],
            repetitions: [0; 64],
            is_plain: [false; 64],
            has_wasted_command: false,
            refusals: 0,
            random,
        };
        walk.run.offers().iter_mut().for_each(|offer| offer.marks &= LATE);
        (0..cast.actors).for_each(|actor| scheduler.note_timers(actor, walk.run.offers()));
        if scheduler.weights.shift.1 > 0.0 {
            let acted = walk.steps.last().map_or(0, |step| step.offer.actor);
            scheduler.shift(walk.run.offers(), acted);
        }
        scheduler
    }

    /// Takes steps, of which about `length` are expected.
    pub(super) fn run<'m>(
        mut self,
        walk: &mut RandomWalk<'m>,
        length: usize,
        goes_on: GoesOn<'_, 'm>,
    ) {
        let healing = self.happens(0.125).then(|| walk.steps.len() + self.random.usize(..=length));
        let mut syncs = Syncs::default();
        // Many refusals mean that the bounds are used up.
        while self.refusals <= length {
            if healing == Some(walk.steps.len()) {
                self.heal(walk);
            }
            let Some(effect) = self.step(walk).filter(|effect| goes_on(walk, *effect)) else {
                return;
            };
            let actor = walk.steps[walk.steps.len() - 1].offer.actor;
            if walk.run.is_syncing(actor) || self.cast.naps.is_some() {
                if syncs
                    .finish((actor, effect), self.cast, walk, &mut self.random, goes_on)
                    .is_break()
                {
                    return;
                }
                self.note_timers(actor, walk.run.offers());
            }
        }
    }

    /// Lets all messages arrive before anything else happens. Some invariants speak only of quiescent states.
    fn heal(&mut self, walk: &mut RandomWalk<'_>) {
        self.weights.heal();
        self.phase = Phase::HEALED;
        walk.run.offers().iter_mut().for_each(|offer| offer.marks = 0);
    }

    /// Takes one step; `None` if no event is possible.
    fn step(&mut self, walk: &mut RandomWalk<'_>) -> Option<Effect> {
        loop {
            let must_restart = walk.run.must_restart();
            let offers = walk.run.offers();
            let crash = |actor| {
                offers.iter().position(|offer| offer.act == Act::Crash && offer.actor == actor)
            };
            let index = match must_restart {
                true => offers
                    .iter()
                    .position(|offer| offer.act == Act::Restart && offer.marks & IDLE == 0),
                false => self.target.take().and_then(crash).or_else(|| self.choose(offers)),
            }?;
            let act = offers[index].act;
            let fault = match act {
                Act::Deliver if self.happens(self.weights.duplicate) => {
                    walk.take(index, Act::Duplicate)
                }
                Act::Deliver if self.happens(self.weights.drop) => walk.take(index, Act::Drop),
                _ => None,
            };
            if let Some(effect) = fault.or_else(|| walk.take(index, act)) {
                let step = *walk.steps.last()?;
                self.has_taken(step.offer, effect, walk.run.offers());
                return Some(effect);
            }
            let offer = &mut walk.run.offers()[index];
            offer.marks |= WEIGHED | IDLE | if act == Act::Deliver { LATE } else { 0 };
            offer.weight = 0.0;
            self.refusals += 1;
        }
    }

    fn happens(&mut self, probability: f32) -> bool {
        self.random.f32() < probability
    }

    fn choose(&mut self, offers: &mut [Offer]) -> Option<usize> {
        let is_waiting = |offer: &Offer| offer.marks & (LATE | IDLE) == LATE;
        let (mut total, mut waiting) = (0.0, 0);
        for offer in offers.iter_mut() {
            if offer.marks & WEIGHED == 0 {
                self.weigh(offer);
            }
            total += offer.weight;
            waiting += usize::from(is_waiting(offer));
        }
        let late =
            if self.strategy == Strategy::Uniform { waiting as f32 } else { self.weights.late };
        if waiting > 0 && self.happens(late / (late + total)) {
            let nth = self.random.usize(..waiting);
            return (0..offers.len()).filter(|index| is_waiting(&offers[*index])).nth(nth);
        }
        let mut left = self.random.f32() * total;
        let chosen = offers.iter().position(|offer| {
            left -= offer.weight;
            left < 0.0
        });
        // Rounding can leave a rest.
        chosen.or_else(|| offers.iter().position(|offer| offer.weight > 0.0))
    }

    fn weigh(&mut self, offer: &mut Offer) {
        let (weights, has_faults) = (&self.weights, self.calm == 0);
        offer.marks |= WEIGHED;
        offer.weight = match offer.act {
            _ if offer.marks & (LATE | IDLE) != 0 => 0.0,
            Act::Crash if self.crashes == 0 => 0.0,
            Act::Timeout if offer.purpose == Purpose::Nap => 0.0,
            _ if self.strategy == Strategy::Uniform => 1.0,
            Act::Deliver if self.strategy == Strategy::Priorities => {
                weights.timeout * self.phase.priority(offer)
            }
            Act::Deliver | Act::Duplicate | Act::Drop => {
                let is_late =
                    has_faults && (self.phase.stalls(offer) || self.happens(weights.delay(offer)));
                offer.marks |= if is_late { LATE } else { 0 };
                f32::from(!is_late)
            }
            Act::Timeout if offer.purpose == Purpose::Sync => 1.0,
            Act::Timeout if has_faults && self.phase.slows(offer) => weights.timeout * LAST_RESORT,
            Act::Timeout if self.cast.is_initial(offer) => {
                weights.initial_timer
                    * weights.spontaneous(offer, self.unanswered[usize::from(offer.actor) % 64])
            }
            Act::Timeout | Act::Random => weights.spontaneous(offer, self.repetitions[slot(offer)]),
            Act::Client
                if self.has_wasted_command && self.is_plain[usize::from(offer.actor) % 64] =>
            {
                weights.timeout * weights.initial_timer / 8.0
            }
            Act::Client => {
                weights.command * weights.spontaneous(offer, self.repetitions[slot(offer)])
            }
            Act::Crash => weights.timeout * weights.for_kind(offer, &[0.01, 0.03, 0.1]),
            Act::Restart => weights.timeout * weights.for_kind(offer, &[1.0, 5.0, 100.0]),
        };
    }

    fn has_taken(&mut self, taken: Offer, effect: Effect, offers: &mut [Offer]) {
        let is_message = taken.act == Act::Deliver;
        for offer in offers.iter_mut() {
            // A timeout can wait for another actor, such as a clock that may not get ahead.
            let wakes = offer.actor == taken.actor
                || offer.act == Act::Timeout && offer.variant == taken.variant;
            if wakes && offer.marks & IDLE != 0 {
                offer.marks &= LATE;
            }
            if offer.act != Act::Deliver {
                offer.marks &= if is_message { u8::MAX } else { !WEIGHED };
            } else if (offer.actor, offer.from, offer.content)
                == (taken.actor, taken.from, taken.content)
                && self.happens(0.8)
            {
                // A copy of the message does more harm later.
                offer.marks = LATE;
            }
        }
        self.note_timers(taken.actor, offers);
        let is_wasted = taken.act == Act::Client
            && self.is_plain[usize::from(taken.actor) % 64]
            && offers.iter().all(|offer| offer.act != Act::Deliver || offer.marks != 0);
        let unanswered = &mut self.unanswered[usize::from(taken.actor) % 64];
        match taken.act {
            Act::Deliver => *unanswered = 0,
            _ if is_wasted => self.has_wasted_command = true,
            Act::Crash => self.crashes = self.crashes.saturating_sub(1),
            _ if self.cast.is_initial(&taken) => {
                (*unanswered, self.repetitions) = (unanswered.saturating_add(1), [0; 64])
            }
            _ => self.repetitions[slot(&taken)] = self.repetitions[slot(&taken)].saturating_add(1),
        }
        self.calm = self.calm.saturating_sub(1);
        let is_exposed =
            (effect.storage || effect.history) && taken.act != Act::Restart && self.calm == 0;
        self.target = (is_exposed && self.crashes > 0 && self.happens(self.weights.aimed_crash))
            .then_some(taken.actor);
        if self.happens(if is_message { self.weights.shift.0 } else { self.weights.shift.1 }) {
            self.shift(offers, taken.actor);
        }
    }

    fn note_timers(&mut self, actor: u16, offers: &[Offer]) {
        let mut timers = offers
            .iter()
            .filter(|offer| offer.act == Act::Timeout && offer.actor == actor)
            .filter(|offer| {
                !matches!(offer.purpose, Purpose::Own | Purpose::Disconnect | Purpose::Nap)
            })
            .peekable();
        self.is_plain[usize::from(actor) % 64] =
            timers.peek().is_some() && timers.all(|timer| self.cast.is_initial(timer));
    }

    /// Begins a new phase.
    fn shift(&mut self, offers: &mut [Offer], acted: u16) {
        self.phase = Phase::draw(&mut self.random, self.cast.actors, acted);
        let kept = if self.happens(self.weights.release) { IDLE } else { IDLE | LATE };
        offers.iter_mut().for_each(|offer| offer.marks &= kept);
    }
}
