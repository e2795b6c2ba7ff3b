//! Aims at two leaders in one term: several servers stand in the same term, and ask the same voters one after the other.

use std::ops::ControlFlow::Continue;

use checker::search::stepping::{Act, Offer, Replica};
use fastrand::Rng;

use super::habits::CALM;
use super::{ALL_HOPS, Flow, Reigns, is_within};
use crate::runs::cast::Cast;
use crate::runs::pick;
use crate::runs::walk::{GoesOn, RandomWalk};

/// Limit on the contests in a run. A second one can profit from the votes of the first.
const CONTESTS: usize = 3;
/// Limit on the timeouts by which a candidate catches up with the term of a contest.
const MOST_TIMEOUTS: usize = 4;

pub(in crate::runs) fn contest<'m>(
    cast: &Cast,
    walk: &mut RandomWalk<'m>,
    random: Rng,
    goes_on: GoesOn<'_, 'm>,
) {
    let mut reigns = Reigns::new(cast, walk, goes_on, random, CALM);
    if reigns.walk.steps.is_empty() && reigns.happens(75) && reigns.leave_logs_behind().is_break() {
        return;
    }
    let _ = (0..reigns.random.usize(1..=CONTESTS)).try_for_each(|_| reigns.contest());
}

impl Reigns<'_, '_> {
    /// Lets a leader replicate an entry to all but a few, whose requests for votes the others then refuse.
    fn leave_logs_behind(&mut self) -> Flow {
        self.group = (0..self.cast.actors).collect();
        self.random.shuffle(&mut self.group);
        let actors = self.group.len();
        self.group
            .truncate(pick(&mut self.random, &[actors - 1, actors - 1, actors / 2 + 1]).max(1));
        let leader = self.group[0];
        self.leader = leader;
        self.elect()?;
        self.act(|offer| (offer.act, offer.actor) == (Act::Client, leader))?;
        self.spread(ALL_HOPS)
    }

    /// Holds an election in the latest term, or in the next one.
    fn contest(&mut self) -> Flow {
        self.take(|offer| offer.act == Act::Restart)?;
        let mut voters = Vec::from_iter(0..self.cast.actors);
        let latest = voters.iter().filter_map(|actor| self.shown(*actor).term).max().unwrap_or(0);
        let term = latest + u64::from(self.happens(60));
        self.random.shuffle(&mut voters);
        // A refused request brings the voters into the term before they vote.
        if self.happens(75) {
            let oldest = (0..voters.len()).min_by_key(|index| {
                let replica = self.shown(voters[*index]);
                (replica.last_term, replica.last_index)
            });
            voters.swap(0, oldest.unwrap_or(0));
        }
        let most = voters.len() / 2 + 1;
        let count = pick(&mut self.random, &[1, 2, most, most]);
        let can_stand = |actor: &mut u16| self.shown(*actor).term < Some(term);
        let candidates = Vec::from_iter(voters.extract_if(.., can_stand).take(count));
        let (reboot, heard) = pick(&mut self.random, &[(100, 100), (100, 100), (0, 100), (0, 50)]);
        // After one hop, the votes are left for a later contest.
        let hops = pick(&mut self.random, &[1, 2, 2, 2]);
        for candidate in candidates {
            self.leader = candidate;
            self.stand_in(term)?;
            if self.random.bool() {
                self.late_replies(self.walk.steps.len())?;
            }
            self.group = vec![candidate];
            self.group.extend(voters.iter().filter(|_| self.random.u8(..100) < heard));
            self.spread_until(hops, |reigns| reigns.leads() == Some(true))?;
            for voter in self.group.split_off(1) {
                if self.happens(reboot) {
                    self.reboot(voter)?;
                }
            }
        }
        Continue(())
    }

    /// Lets the leader time out until it asks for votes in this term. Only pre-votes are delivered meanwhile.
    fn stand_in(&mut self, term: u64) -> Flow {
        let (candidate, all) = (self.leader, Vec::from_iter(0..self.cast.actors));
        self.depose()?;
        for _ in 0..MOST_TIMEOUTS {
            let before = self.shown(candidate).term;
            if before >= Some(term) {
                break;
            }
            self.cut_off();
            self.time_out(candidate, true)?;
            let concerns_it = |offer: &Offer| {
                is_within(&all, offer) && [offer.from, offer.actor].contains(&candidate)
            };
            while self.shown(candidate).term == before && self.act(concerns_it)?.is_some() {}
        }
        Continue(())
    }

    fn shown(&self, actor: u16) -> Replica {
        self.walk.run.replica(actor).unwrap_or_default()
    }
}
