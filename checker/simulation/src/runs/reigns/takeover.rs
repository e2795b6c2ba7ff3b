//! Aims at leases: a leader is cut off just after a heartbeat or an own event, its timers fire as late as they can, and
//! the others hurry to replace it. Clients then write at one side, and read at the other.

use std::ops::ControlFlow::Continue;

use checker::search::stepping::{Act, Offer};
use fastrand::Rng;

use super::habits::CALM;
use super::{Flow, Reigns, is_within};
use crate::runs::cast::Cast;
use crate::runs::pick;
use crate::runs::walk::{GoesOn, LATE, RandomWalk};

/// Limit on the timeouts of each actor before somebody leads.
const MOST_TIMEOUTS: u16 = 24;

pub(in crate::runs) fn take_over<'m>(
    cast: &Cast,
    walk: &mut RandomWalk<'m>,
    random: Rng,
    goes_on: GoesOn<'_, 'm>,
) {
    let _ = Reigns::new(cast, walk, goes_on, random, CALM).takeover(cast.has_own_events);
}

impl Reigns<'_, '_> {
    pub(super) fn takeover(&mut self, with_own_events: bool) -> Flow {
        self.take(|offer| offer.act == Act::Restart)?;
        self.find_leader()?;
        let is_unsettled = with_own_events && self.happens(60);
        if !is_unsettled && self.happens(30) {
            self.serve(self.leader)?;
        }
        // A server that hears nothing for a while is ready to stand.
        if self.cast.actors > 2 && self.happens(75) {
            self.group.truncate(self.group.len() / 2 + 1);
        }
        if is_unsettled { self.unsettle() } else { self.keep_leading() }?;
        self.replace_leader()?;
        if self.happens(75) {
            self.cut_off();
        }
        Continue(())
    }

    /// Lets time pass without faults. Afterwards, the group has all actors, and the leader first.
    fn find_leader(&mut self) -> Flow {
        self.group = (0..self.cast.actors).collect();
        self.random.shuffle(&mut self.group);
        self.deliver_all()?;
        let timeouts = if self.cast.shows_leaders {
            MOST_TIMEOUTS * self.cast.actors
        } else {
            pick(&mut self.random, &[0, 0, 1, 3])
        };
        let mut timeouts = 0..timeouts;
        while self.leader_in_group().is_none()
            && timeouts.next().is_some()
            && self.fire_in_turn(None)?.is_some()
        {
            self.deliver_all()?;
        }
        self.leader = self.leader_in_group().unwrap_or(self.group[0]);
        self.group.sort_by_key(|actor| *actor != self.leader);
        Continue(())
    }

    fn keep_leading(&mut self) -> Flow {
        // A slow clock takes many beats to fall behind by a whole tick.
        let slow = self.happens(40).then_some(self.leader);
        let beats = match slow {
            _ if !self.cast.shows_leaders => pick(&mut self.random, &[0, 0, 1, 3]),
            Some(_) => self.random.u8(..=14),
            None => self.random.u8(..=7),
        };
        (0..beats).try_for_each(|_| self.beat(slow))
    }

    /// Lets time pass until the leader has sent something, and has got the replies.
    fn beat(&mut self, slow: Option<u16>) -> Flow {
        for _ in 0..MOST_TIMEOUTS {
            let Some(actor) = self.fire_in_turn(slow)? else { break };
            let has_sent = !self.is_quiescent();
            self.deliver_all()?;
            if has_sent && actor == self.leader {
                break;
            }
        }
        Continue(())
    }

    /// Lets clients renew a lease, and then gives the leader own events that should end it, such as a transfer.
    fn unsettle(&mut self) -> Flow {
        self.serve(self.leader)?;
        for _ in 0..pick(&mut self.random, &[1, 1, 2, 3]) {
            self.deliver_all()?;
            if self.happens(30) {
                self.regroup();
            }
            self.own_event(self.leader)?;
        }
        if self.random.bool() {
            return self.deliver_all();
        }
        // The others may act on the last event, while the leader hears nothing of that.
        self.spread(1)?;
        let others = Vec::from_iter((0..self.cast.actors).filter(|one| *one != self.leader));
        let heard = std::mem::replace(&mut self.group, others);
        self.tempt_clients()?;
        self.group = heard;
        Continue(())
    }

    fn replace_leader(&mut self) -> Flow {
        let cast = self.cast;
        let (old, reboot) = (self.leader, pick(&mut self.random, &[0, 0, 50, 100]));
        for member in self.group.split_off(1) {
            if self.happens(reboot) {
                self.reboot(member)?;
            }
        }
        self.group = (0..self.cast.actors).filter(|actor| *actor != old).collect();
        if self.random.bool() {
            self.recall()?;
        }
        // A request for votes that waits may come just when a promise has ended.
        let (waiting, is_prompt) = (pick(&mut self.random, &[0, 0, 1, 2, 3]), self.random.bool());
        for round in 0..pick(&mut self.random, &[4, 8, MOST_TIMEOUTS]) {
            for _ in 0..4 * self.cast.actors {
                if is_prompt && round >= waiting && self.tempt_clients()? {
                    return Continue(());
                } else if self.take(|offer| cast.is_timer(offer) && offer.actor != old)?.is_none() {
                    break;
                }
            }
            if round >= waiting && self.tempt_clients()? || self.leads() == Some(false) {
                break;
            }
            self.take(|offer| cast.is_timer(offer) && offer.actor == old)?;
        }
        Continue(())
    }

    /// Lets late messages arrive within the group, with their replies. They may make a server forget its promise.
    fn recall(&mut self) -> Flow {
        let (group, now) = (self.group.clone(), self.walk.steps.len() as u32);
        for _ in 0..self.cast.actors {
            self.take(|offer| {
                offer.marks & LATE != 0
                    && group.contains(&offer.actor)
                    && group.contains(&offer.from)
            })?;
        }
        while self.take(|offer| is_within(&group, offer) && offer.born > now)?.is_some() {}
        Continue(())
    }

    /// Sends clients to a server that may have taken over, and then to the old leader. Returns whether one has.
    fn tempt_clients(&mut self) -> Flow<bool> {
        self.deliver_all()?;
        let anyone = self.random.choice(&self.group).copied().filter(|_| !self.cast.shows_leaders);
        if let Some(new) = self.leader_in_group().or(anyone) {
            self.serve(new)?;
            self.serve(self.leader)?;
        }
        Continue(self.leader_in_group().is_some() && self.random.bool())
    }

    /// Gives an actor two operations, of which one is a read if there are any.
    fn serve(&mut self, actor: u16) -> Flow {
        for _ in 0..2 {
            // An operation that it refuses must not hold up the next one.
            if self.take(|offer| (offer.act, offer.actor) == (Act::Client, actor))?.is_none() {
                self.take(|offer| offer.act == Act::Client)?;
            }
            self.deliver_all()?;
        }
        Continue(())
    }

    /// Fires the timer that has waited longest, and returns its actor. A steady order rules out few drifts. The
    /// timers of a `slow` actor wait for all others that are due.
    fn fire_in_turn(&mut self, slow: Option<u16>) -> Flow<Option<u16>> {
        let (key, steps) =
            (|offer: &Offer| (offer.act, offer.actor, offer.variant), &self.walk.steps);
        let due = self.walk.run.offers().iter().filter(|offer| self.cast.is_timer(offer)).map(key);
        let last = |timer: &_| steps.iter().rposition(|step| key(&step.offer) == *timer);
        let Some(timer) =
            due.min_by_key(|timer| (Some(timer.1) == slow, last(timer), self.random.u8(..)))
        else {
            return Continue(None);
        };
        Continue(self.take(|offer| key(offer) == timer)?.map(|_| timer.1))
    }

    fn deliver_all(&mut self) -> Flow {
        let group = self.group.clone();
        while self.take(|offer| is_within(&group, offer))?.is_some() {}
        Continue(())
    }

    fn leader_in_group(&self) -> Option<u16> {
        self.group.iter().copied().find(|actor| self.walk.run.leads(*actor) == Some(true))
    }
}
