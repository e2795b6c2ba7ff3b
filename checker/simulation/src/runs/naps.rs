//! Learns after which events an actor sleeps briefly before it reacts, as for a write to its disk.

use std::cell::RefCell;

use checker::search::stepping::{Act, Offer};
use rustc_hash::FxHashMap;

/// Number of naps after each kind of event, before their results decide.
const TRIALS: u32 = 2;
/// Naps go on while at least one of this many has an effect.
const RAREST: u32 = 4;

/// A kind of event, and whether it was silent.
pub(super) type Cause = (Act, u32, bool);

/// For each cause, the numbers of naps that have followed it, and of those that have had an effect.
#[derive(Default)]
pub(super) struct Naps(RefCell<FxHashMap<Cause, (u32, u32)>>);

impl Naps {
    pub(super) fn cause(offer: &Offer, is_silent: bool) -> Cause {
        (offer.act, offer.variant, is_silent)
    }

    pub(super) fn may_follow(&self, cause: Cause) -> bool {
        let (naps, effective) = self.0.borrow().get(&cause).copied().unwrap_or_default();
        naps < TRIALS || effective * RAREST >= naps
    }

    pub(super) fn note(&self, cause: Cause, has_effect: bool) {
        let mut all = self.0.borrow_mut();
        let (naps, effective) = all.entry(cause).or_default();
        (*naps, *effective) = (*naps + 1, *effective + u32::from(has_effect));
    }
}
