//! Splits the cluster again and again, and lets one side work while the other stands still.
//!
//! A side gets as many timeouts and messages as it needs for a leader and for each task, so that ticks, pre-votes and flow
//! control cost steps, but do not lower the odds of a bug. The faults are in what a side does not hear, and in where its tasks are cut off.

use std::ops::ControlFlow::Continue;

use checker::search::stepping::{Act, Offer, Purpose};
use fastrand::Rng;

use super::habits::CALM;
use super::{Flow, Reigns, is_within};
use crate::runs::cast::Cast;
use crate::runs::pick;
use crate::runs::walk::{GoesOn, RandomWalk};

/// Limit on the splits in a run. It leaves room for the several changes of leader that bugs in the rule for
/// commits need.
const SPLITS: usize = 8;
/// Limit on the tasks of one side in a split, so that the sides take turns often.
const MOST_TASKS: u8 = 6;

/// A task that the working side of a split carries out.
#[derive(Clone, Copy, PartialEq)]
enum Task {
    Operation,
    Heartbeat,
    Election,
    OwnEvent,
    LateMessage,
    Reboot,
}

/// The shares that each kind of task can have in a run. Most runs lack some kinds, and have more of the others.
const SHARES: [(Task, [usize; 3]); 6] = [
    (Task::Operation, [3, 4, 6]),
    (Task::Heartbeat, [0, 1, 2]),
    (Task::Election, [0, 0, 1]),
    (Task::OwnEvent, [0, 2, 4]),
    (Task::LateMessage, [0, 2, 4]),
    (Task::Reboot, [0, 0, 1]),
];

pub(in crate::runs) fn split<'m>(
    cast: &Cast,
    walk: &mut RandomWalk<'m>,
    mut random: Rng,
    goes_on: GoesOn<'_, 'm>,
) {
    let shares = SHARES.iter().filter(|(task, _)| *task != Task::OwnEvent || cast.has_own_events);
    let tasks: Vec<_> =
        shares.flat_map(|(task, shares)| vec![*task; pick(&mut random, shares)]).collect();
    let mut reigns = Reigns::new(cast, walk, goes_on, random, CALM);
    let _ = (0..SPLITS).try_for_each(|_| reigns.split(&tasks));
}

impl Reigns<'_, '_> {
    fn split(&mut self, tasks: &[Task]) -> Flow {
        self.take(|offer| offer.act == Act::Restart || offer.purpose == Purpose::Sync)?;
        self.cut_off();
        self.change_sides()?;
        for left in (0..self.random.u8(1..=MOST_TASKS)).rev() {
            let task = pick(&mut self.random, tasks);
            self.begin(task)?;
            if self.happens(if left == 0 { 60 } else { 20 }) {
                self.interrupt()?;
            } else {
                self.complete(task)?;
            }
        }
        Continue(())
    }

    /// Draws a side around the last leader, around an earlier one, or without any, which then elects one.
    fn change_sides(&mut self) -> Flow {
        let mut actors = Vec::from_iter(0..self.cast.actors);
        self.random.shuffle(&mut actors);
        let leads =
            |actor: &u16| self.walk.run.leads(*actor).unwrap_or(self.have_ruled.contains(actor));
        let last = self.last_leader.filter(leads);
        let earlier = actors.iter().copied().find(|actor| Some(*actor) != last && leads(actor));
        let host = pick(&mut self.random, &[last, earlier.or(last), earlier, None]);
        let comes_back = host.is_some() && host == earlier && self.happens(60);
        if comes_back {
            actors.retain(|actor| Some(*actor) == host || !self.group.contains(actor));
        } else if !self.happens(if self.last_leader.is_none() { 60 } else { 20 }) {
            actors.retain(|actor| Some(*actor) == host || Some(*actor) != last);
            actors.sort_by_key(|actor| Some(*actor) != host);
            // Some servers may not vote, so that half of them can be a majority.
            let half = usize::from(self.cast.actors).div_ceil(2).min(actors.len());
            let fewest = if host.is_some() && self.random.bool() { 1 } else { half };
            actors.truncate(self.random.usize(fewest..=actors.len()));
        }
        self.leader = host.or(actors.first().copied()).unwrap_or(0);
        self.group = if actors.is_empty() { vec![self.leader] } else { actors };
        match host {
            None => self.elect_anyone(),
            Some(_) if comes_back => self.come_back(),
            Some(_) => Continue(()),
        }
    }

    /// Lets a leader that was replaced serve clients, and get its late messages, the oldest first, until it finds out.
    fn come_back(&mut self) -> Flow {
        let leader = self.leader;
        // One of two operations is a read, if there are any.
        for _ in 0..2 {
            self.act(|offer| (offer.act, offer.actor) == (Act::Client, leader))?;
        }
        let is_late = |offer: &Offer| (offer.act, offer.actor) == (Act::Deliver, leader);
        while self.leads() != Some(false) && self.happens(80) {
            let late = self.walk.run.offers().iter().filter(|offer| is_late(offer));
            let oldest = late.map(|offer| offer.born).min();
            if self.act(|offer| is_late(offer) && Some(offer.born) == oldest)?.is_none() {
                break;
            }
        }
        Continue(())
    }

    /// Lets the servers time out in turn, until one has won.
    fn elect_anyone(&mut self) -> Flow {
        let leads = |reigns: &Self, actor: &u16| reigns.walk.run.leads(*actor) == Some(true);
        let rivals = Vec::from_iter(self.group.iter().copied().filter(|one| !leads(self, one)));
        let winner = |reigns: &Self| rivals.iter().copied().find(|one| leads(reigns, one));
        for member in self.group.repeat(3) {
            self.leader = member;
            self.time_out(member, true)?;
            while winner(self).is_none() && self.deliver_up_to(1)? {}
            if let Some(winner) = winner(self).or(self.leads().is_none().then_some(member)) {
                (self.leader, self.last_leader) = (winner, Some(winner));
                self.have_ruled.push(winner);
                // Otherwise its first messages travel with those of the next task.
                return if self.happens(75) {
                    self.complete(Task::Operation)
                } else {
                    Continue(())
                };
            }
        }
        Continue(())
    }

    fn begin(&mut self, task: Task) -> Flow {
        let anyone = pick(&mut self.random, &self.group);
        let is_led = self.leads().unwrap_or_else(|| self.random.bool());
        let actor = if is_led && self.happens(75) { self.leader } else { anyone };
        self.has_decided = false;
        match task {
            Task::Operation => self
                .act(|offer| (offer.act, offer.actor) == (Act::Client, actor))
                .map_continue(drop),
            Task::Heartbeat => self.time_out(self.leader, false),
            Task::Election => self.time_out(anyone, true),
            Task::OwnEvent => self.own_event(actor).map_continue(drop),
            Task::LateMessage => {
                let receiver = if self.random.bool() { actor } else { anyone };
                (0..self.random.u8(1..=3)).try_for_each(|_| self.straggle(receiver))
            }
            Task::Reboot => self.reboot(anyone),
        }
    }

    /// Delivers only the requests of a task, or a few of its messages. The rest is late, or comes with the next task.
    fn interrupt(&mut self) -> Flow {
        if self.random.bool() {
            self.spread(1)?;
        } else {
            let some = self.random.u16(..3 * self.cast.actors);
            self.deliver_up_to(some)?;
        }
        if self.random.bool() {
            self.cut_off();
        }
        Continue(())
    }

    /// Delivers all that follows from a task. An operation may need some retries of its leader.
    fn complete(&mut self, task: Task) -> Flow {
        self.deliver_up_to(u16::MAX)?;
        while task == Task::Operation
            && !self.has_decided
            && self.leads() == Some(true)
            && self.random.bool()
        {
            self.time_out(self.leader, false)?;
            self.deliver_up_to(u16::MAX)?;
        }
        Continue(())
    }

    /// Delivers messages within the side, and returns whether there were that many.
    fn deliver_up_to(&mut self, count: u16) -> Flow<bool> {
        let group = self.group.clone();
        for _ in 0..count {
            self.delay_some(|offer| is_within(&group, offer), (25, 0));
            if self.act(|offer| is_within(&group, offer))?.is_none() {
                return Continue(false);
            }
        }
        Continue(true)
    }
}
