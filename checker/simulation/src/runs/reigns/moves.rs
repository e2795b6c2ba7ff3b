//! The moves of which a reign is made: hops, timeouts, restarts and late messages.

use std::ops::ControlFlow::{Break, Continue};

use checker::search::stepping::{Act, Effect, Offer, Purpose};

use super::{Flow, Reigns, is_within};
use crate::runs::cast::Cast;
use crate::runs::walk::LATE;
use crate::runs::{mix, pick};

/// Limit on the silent timeouts that count as one, because a timer may be the tick of a clock.
const MOST_TICKS: usize = 24;

impl Reigns<'_, '_> {
    pub(super) fn spread(&mut self, hops: u8) -> Flow {
        self.spread_until(hops, |_| false)
    }

    pub(super) fn spread_until(&mut self, hops: u8, is_done: fn(&Self) -> bool) -> Flow {
        let (leader, group, keeps_order) = (self.leader, self.group.clone(), self.cast.keeps_order);
        for hop in 0..hops {
            let is_due = |offer: &Offer| {
                let is_inward = offer.actor == leader && offer.from != leader;
                is_within(&group, offer) && is_inward == (hop % 2 == 1)
            };
            self.delay_some(is_due, (self.habits.novelty, self.habits.delay));
            while !is_done(self) && self.act(is_due)?.is_some() {
                // The rest of the hop stays behind on its links.
                if keeps_order && self.happens(5 + self.habits.delay) {
                    break;
                }
            }
            if self.is_quiescent() {
                break;
            }
        }
        Continue(())
    }

    /// Makes messages late, with one chance in percent for the first of a new kind, and one for the others.
    pub(super) fn delay_some(&mut self, is_due: impl Fn(&Offer) -> bool, chances: (u8, u8)) {
        let offers = self.walk.run.offers().iter_mut().filter(|_| !self.cast.keeps_order);
        for offer in offers.filter(|offer| is_due(offer)) {
            let is_new = !self.seen.contains(&offer.variant);
            self.seen.extend(is_new.then_some(offer.variant));
            // The first election and its first entries are no novelty.
            let chance = if is_new && self.seen.len() > 4 { chances.0 } else { chances.1 };
            offer.marks |= if self.random.u8(..100) < chance { LATE } else { 0 };
        }
    }

    pub(super) fn is_quiescent(&mut self) -> bool {
        !self.walk.run.offers().iter().any(|offer| is_within(&self.group, offer))
    }

    /// Makes all messages in flight late.
    pub(super) fn cut_off(&mut self) {
        for offer in self.walk.run.offers().iter_mut().filter(|offer| offer.act == Act::Deliver) {
            offer.marks = if self.cast.keeps_order { 0 } else { LATE };
        }
    }

    /// Lets a late message arrive.
    pub(super) fn straggle(&mut self, receiver: u16) -> Flow {
        let keeps_order = self.cast.keeps_order;
        let is_late = |offer: &Offer| {
            (offer.act, offer.actor) == (Act::Deliver, receiver)
                && (keeps_order || offer.marks & LATE != 0)
        };
        let seed = self.random.u64(..);
        let variant = self.variant(seed, is_late);
        self.take(|offer| is_late(offer) && Some(offer.variant) == variant)?;
        Continue(())
    }

    /// Fires an actor's timers of elections, or its others, until something shows.
    pub(super) fn time_out(&mut self, actor: u16, is_election: bool) -> Flow {
        let cast = self.cast;
        let is_wanted = |offer: &Offer| {
            (offer.act, offer.actor) == (Act::Timeout, actor)
                && cast.is_initial(offer) == is_election
                && !matches!(offer.purpose, Purpose::Own | Purpose::Disconnect | Purpose::Nap)
        };
        self.wait_for(is_wanted)?;
        // Without roles, a leader shows only in that it cannot stand.
        if is_election && self.leads().is_none() && !self.walk.run.offers().iter().any(is_wanted) {
            if self.random.bool() { self.straggle(actor)? } else { self.reboot(actor)? }
        }
        let ticks =
            if cast.has_clocks { MOST_TICKS } else { pick(&mut self.random, &[2, MOST_TICKS]) };
        for _ in 0..ticks {
            self.wait_for(is_wanted)?;
            if !self.act(is_wanted)?.is_some_and(|effect| effect.is_silent) {
                break;
            }
        }
        Continue(())
    }

    /// Lets time pass until a wanted timer is due, by firing those that expire earlier.
    fn wait_for(&mut self, is_wanted: impl Fn(&Offer) -> bool) -> Flow {
        for _ in 0..if self.cast.has_clocks { 2 * self.cast.actors } else { 0 } {
            let cast = self.cast;
            if self.walk.run.offers().iter().any(&is_wanted)
                || self.take(|offer| cast.is_timer(offer))?.is_none()
            {
                break;
            }
        }
        Continue(())
    }

    /// Returns whether the actor has any own event. Half of them are of the run's favourite kind.
    pub(super) fn own_event(&mut self, actor: u16) -> Flow<bool> {
        let (cast, seed) =
            (self.cast, if self.random.bool() { self.favourite } else { self.random.u64(..) });
        let is_own = |offer: &Offer| offer.actor == actor && may_be_own(cast, offer);
        let variant = self.variant(seed, is_own);
        Continue(self.act(|offer| is_own(offer) && Some(offer.variant) == variant)?.is_some())
    }

    /// Picks the variant of one of the wanted offers. Rare ones are as likely as common ones.
    fn variant(&mut self, seed: u64, is_wanted: impl Fn(&Offer) -> bool) -> Option<u32> {
        let wanted = self.walk.run.offers().iter().filter(|offer| is_wanted(offer));
        wanted.map(|offer| offer.variant).min_by_key(|variant| mix(seed, (*variant).into()))
    }

    pub(super) fn reboot(&mut self, actor: u16) -> Flow {
        self.have_ruled.retain(|leader| *leader != actor);
        self.take(|offer| (offer.act, offer.actor) == (Act::Crash, actor))?;
        self.take(|offer| (offer.act, offer.actor) == (Act::Restart, actor))?;
        Continue(())
    }

    /// Takes a step like [`Reigns::take`], and then what the habits add to it.
    pub(super) fn act(&mut self, is_wanted: impl Fn(&Offer) -> bool) -> Flow<Option<Effect>> {
        let first = self.walk.steps.len();
        let Some(effect) = self.take(is_wanted)? else { return Continue(None) };
        let taken = self.walk.steps[first].offer;
        self.has_decided |=
            effect.history && (taken.act, taken.actor) == (Act::Deliver, self.leader);
        // A follower may have written only a part of what it was told.
        if effect.storage && taken.actor != self.leader && self.happens(self.habits.reboot / 10) {
            self.reboot(taken.actor)?;
        }
        let (cast, eager) = (self.cast, self.eager.filter(|_| !effect.is_silent));
        let is_eager = |offer: &Offer| {
            eager.is_some_and(|seed| {
                may_be_own(cast, offer) && mix(seed, offer.variant.into()).is_multiple_of(3)
            })
        };
        self.take(|offer| {
            offer.actor == taken.actor && (offer.act == Act::Random || is_eager(offer))
        })?;
        Continue(Some(effect))
    }

    /// Takes any of the wanted offers; `None` if none is possible.
    pub(super) fn take(&mut self, is_wanted: impl Fn(&Offer) -> bool) -> Flow<Option<Effect>> {
        let offers = self.walk.run.offers();
        let mut wanted: Vec<_> =
            (0..offers.len()).filter(|index| is_wanted(&offers[*index])).collect();
        while !wanted.is_empty() {
            let index = wanted.swap_remove(self.random.usize(..wanted.len()));
            let offer = self.walk.run.offers()[index];
            if let Some(effect) = self.duplicate(index).or_else(|| self.walk.take(index, offer.act))
            {
                if !(self.goes_on)(self.walk, effect) {
                    return Break(());
                }
                let Reigns { syncs, cast, walk, random, goes_on, .. } = self;
                return syncs
                    .finish((offer.actor, effect), cast, walk, random, goes_on)
                    .map_continue(Some);
            }
            self.walk.run.offers()[index].marks |= if offer.act == Act::Deliver { LATE } else { 0 };
        }
        Continue(None)
    }

    /// Sometimes delivers a message, and leaves a late copy of it.
    fn duplicate(&mut self, index: usize) -> Option<Effect> {
        let key = |offer: &Offer| (offer.act, offer.from, offer.actor, offer.content);
        let message = self.walk.run.offers()[index];
        if message.act != Act::Deliver || !self.happens(self.habits.late_requests / 4) {
            return None;
        }
        let effect = self.walk.take(index, Act::Duplicate)?;
        let copies = self.walk.run.offers().iter_mut().filter(|offer| key(offer) == key(&message));
        copies.for_each(|copy| copy.marks = LATE);
        Some(effect)
    }
}

/// Whether an offer is an own event. In a model, any timer may be one that new actors do not have.
fn may_be_own(cast: &Cast, offer: &Offer) -> bool {
    offer.act == Act::Timeout
        && matches!(offer.purpose, Purpose::Own | Purpose::Unknown)
        && !cast.is_initial(offer)
}
