//! Counts the behaviours of a batch, and keeps states behind the rare ones, from which later runs go on.
//!
//! The *shape* of a step leaves out names and values: it has the kind of the event, what it has changed, and the kinds of
//! the messages that it sends. A *behaviour* is two successive shapes at one actor.

use checker::search::stepping::{Act, Effect};
use fastrand::Rng;
use rustc_hash::FxHashMap;

use super::mix;
use super::walk::{RandomWalk, Step};

/// Highest number of states that are kept.
const KEPT: usize = 256;

/// The last shape of each actor in a run.
pub(super) type Shapes = [u64; 16];

/// How often each behaviour was seen, and the runs that have just shown a rare one.
#[derive(Default)]
pub(super) struct RareStates<'m> {
    pub(super) counts: FxHashMap<u64, u32>,
    states: Vec<(u64, RandomWalk<'m>, Shapes)>,
}

impl<'m> RareStates<'m> {
    /// Counts the step that a run has just taken.
    pub(super) fn count(
        &mut self,
        walk: &mut RandomWalk<'m>,
        (step, effect): (Step, Effect),
        shapes: &mut Shapes,
        keeps: bool,
    ) {
        let (now, actor) = (walk.steps.len() as u32, step.offer.actor);
        let sent = walk
            .run
            .offers()
            .iter()
            .filter(|offer| (offer.born, offer.from, offer.act) == (now, actor, Act::Deliver));
        let sent = sent.fold(0, |all, offer| all | 1 << (mix(0, offer.variant.into()) % 64));
        let changes = u64::from(effect.storage) << 8 | u64::from(effect.history) << 9;
        let shape =
            mix(u64::from(step.offer.variant) << 16 | changes | step.offer.act as u64, sent);
        let behaviour = mix(std::mem::replace(&mut shapes[usize::from(actor) % 16], shape), shape);
        let count = self.counts.entry(behaviour).or_default();
        *count += 1;
        if keeps && *count == 1 {
            let kept = (behaviour, walk.fork(), *shapes);
            match self.states.len() < KEPT {
                true => self.states.push(kept),
                false => self.states[behaviour as usize % KEPT] = kept,
            }
        }
    }

    /// Returns the best of a few states: rare, and early, so that bounds are left. Each return makes it less rare.
    pub(super) fn restart(&mut self, random: &mut Rng) -> Option<(RandomWalk<'m>, Shapes)> {
        let few =
            (0..self.states.len().min(4)).map(|_| &self.states[random.usize(..self.states.len())]);
        let (behaviour, walk, shapes) = few.min_by_key(|(behaviour, walk, _)| {
            (self.counts[behaviour] as usize + 2) * (walk.steps.len() + 10)
        })?;
        *self.counts.entry(*behaviour).or_default() += 1;
        Some((walk.fork(), *shapes))
    }
}
