//! Draws whole reigns instead of single steps: who stands for election, who hears it, and after how many hops its
//! messages stop arriving. Bugs of consensus need several short reigns, each of which leaves other logs behind.
//!
//! A *hop* delivers the messages to the followers, or those to the leader. What is left after the last hop is late, and
//! may arrive in any later reign. On an ordered link, it arrives when the link is used again.

mod contest;
mod habits;
mod moves;
mod splits;
mod takeover;

use std::ops::ControlFlow::{self, Continue};

use checker::search::stepping::{Act, Offer, Purpose};
use fastrand::Rng;

pub(super) use self::contest::contest;
use self::habits::{Habits, LONELY_LEADERS, MINORITIES};
pub(super) use self::splits::split;
pub(super) use self::takeover::take_over;
use super::cast::Cast;
use super::pick;
use super::syncs::Syncs;
use super::walk::{GoesOn, LATE, RandomWalk};

/// A number of hops after which most protocols are quiescent.
const ALL_HOPS: u8 = 12;
/// Limit on the reigns in a run. Figure 8 takes five, and not every candidate wins.
const REIGNS: usize = 8;
/// One run of this many has contests. They bring about the wrong elections that the local rules then see.
const CONTEST_EVERY: u8 = 6;

/// Breaks when the run has ended.
type Flow<T = ()> = ControlFlow<(), T>;

/// A run in which one server after the other stands for election, and leads some of the others.
struct Reigns<'a, 'm> {
    cast: &'a Cast,
    walk: &'a mut RandomWalk<'m>,
    goes_on: GoesOn<'a, 'm>,
    random: Rng,
    habits: Habits,
    /// The hops after which a candidate is taken to lead, if it shows no role.
    election_hops: u8,
    /// Selects the kinds of events that follow each step at once, like the writes to a fast disk.
    eager: Option<u64>,
    /// Selects the kind of own event that is most frequent.
    favourite: u64,
    leader: u16,
    last_leader: Option<u16>,
    /// The leaders that have not crashed since.
    have_ruled: Vec<u16>,
    /// The leader, and those who hear it.
    group: Vec<u16>,
    /// Whether no majority has heard the last leader.
    was_weak: bool,
    /// Whether a reply has made the leader change the history, as a commit does.
    has_decided: bool,
    /// The number of steps before this reign.
    began: usize,
    /// The variants of the messages so far.
    seen: Vec<u32>,
    syncs: Syncs,
}

pub(super) fn run<'m>(
    cast: &Cast,
    walk: &mut RandomWalk<'m>,
    mut random: Rng,
    goes_on: GoesOn<'_, 'm>,
) {
    if cast.shows_terms && random.u8(..CONTEST_EVERY) == 0 {
        return contest(cast, walk, random, goes_on);
    }
    let habits = Habits::draw(cast, &mut random);
    run_with(habits, cast, walk, random, goes_on);
}

/// Aims at acknowledgements that count in a later term.
pub(super) fn replicate_to_minorities<'m>(
    cast: &Cast,
    walk: &mut RandomWalk<'m>,
    random: Rng,
    goes_on: GoesOn<'_, 'm>,
) {
    run_with(MINORITIES, cast, walk, random, goes_on);
}

/// Aims at logs that diverge over several terms.
pub(super) fn append_alone<'m>(
    cast: &Cast,
    walk: &mut RandomWalk<'m>,
    random: Rng,
    goes_on: GoesOn<'_, 'm>,
) {
    run_with(LONELY_LEADERS, cast, walk, random, goes_on);
}

fn run_with<'m>(
    habits: Habits,
    cast: &Cast,
    walk: &mut RandomWalk<'m>,
    mut random: Rng,
    goes_on: GoesOn<'_, 'm>,
) {
    let mut rivals = Vec::from_iter(0..cast.actors);
    random.shuffle(&mut rivals);
    rivals.truncate(habits.rivals.into());
    let mut reigns = Reigns::new(cast, walk, goes_on, random, habits);
    if cast.has_clocks && reigns.happens(60) {
        let _ = (0..pick(&mut reigns.random, &[1, 3])).try_for_each(|_| reigns.takeover(false));
        return;
    }
    let _ = (0..REIGNS).try_for_each(|_| {
        let next = reigns.random.usize(1..rivals.len().max(2)) % rivals.len();
        rivals.swap(0, next);
        reigns.reign(rivals[0])
    });
}

impl<'a, 'm> Reigns<'a, 'm> {
    fn new(
        cast: &'a Cast,
        walk: &'a mut RandomWalk<'m>,
        goes_on: GoesOn<'a, 'm>,
        mut random: Rng,
        habits: Habits,
    ) -> Self {
        Reigns {
            election_hops: pick(&mut random, &[2, 2, 2, 2, 2, 4, 6]),
            favourite: random.u64(..),
            eager: (random.u8(..4) == 0).then(|| random.u64(..)),
            cast,
            walk,
            goes_on,
            random,
            habits,
            leader: 0,
            last_leader: None,
            have_ruled: Vec::new(),
            group: Vec::new(),
            was_weak: false,
            began: 0,
            has_decided: false,
            seen: Vec::new(),
            syncs: Syncs::default(),
        }
    }

    fn reign(&mut self, leader: u16) -> Flow {
        (self.leader, self.began) = (leader, self.walk.steps.len());
        self.take(|offer| offer.act == Act::Restart || offer.purpose == Purpose::Sync)?;
        self.regroup();
        let comes_back = self.leads().unwrap_or(self.have_ruled.contains(&leader))
            && self.happens(self.habits.comeback);
        for member in self.group.clone().into_iter().skip(comes_back.into()) {
            if !self.walk.steps.is_empty() && self.happens(self.habits.reboot) {
                self.reboot(member)?;
            }
            if self.happens(self.habits.own_event / 8) {
                self.own_event(member)?;
            }
        }
        if comes_back || self.elect()? {
            self.rule(comes_back)?;
            self.last_leader = Some(leader);
            self.have_ruled.push(leader);
        }
        self.cut_off();
        if self.was_weak && !self.happens(self.habits.comeback.max(self.habits.late_replies)) {
            self.break_links()?;
        }
        Continue(())
    }

    /// Loses the leader's messages on ordered links, where that takes a crash or the end of a connection.
    fn break_links(&mut self) -> Flow {
        let leader = self.leader;
        let breaks = |offer: &Offer| offer.actor == leader && offer.purpose == Purpose::Disconnect;
        if self.cast.keeps_order && (self.random.bool() || self.take(breaks)?.is_none()) {
            self.reboot(leader)?;
        }
        Continue(())
    }

    /// Draws the servers that hear the leader: all, or a bare majority.
    fn regroup(&mut self) {
        self.group = (0..self.cast.actors).collect();
        self.random.shuffle(&mut self.group);
        let has_last = self.happens(self.habits.last_leader);
        self.group.sort_by_key(|actor| {
            (*actor != self.leader, (Some(*actor) == self.last_leader) != has_last)
        });
        if !self.happens(self.habits.everyone) {
            self.group.truncate(self.group.len() / 2 + 1);
        }
    }

    /// Lets the leader stand a few times, and returns whether it may have won.
    fn elect(&mut self) -> Flow<bool> {
        self.depose()?;
        for attempt in 0..self.habits.tries {
            // Followers may be loyal to the last leader, or have to choose the next one, until their own timeouts.
            if (attempt == 2 || self.leads().is_none()) && self.happens(10) {
                self.group
                    .clone()
                    .into_iter()
                    .try_for_each(|member| self.time_out(member, true))?;
            } else {
                self.time_out(self.leader, true)?;
            }
            if self.happens(self.habits.late_votes) {
                self.late_replies(self.walk.steps.len())?;
            }
            if self.leads() == Some(true) {
                break;
            } else if self.happens(self.habits.abandon) {
                self.spread(1)?;
                if attempt + 1 == self.habits.tries {
                    return Continue(false);
                }
            } else if self.leads().is_none() {
                self.spread(self.election_hops)?;
                if !self.is_quiescent() || self.happens(30) {
                    break;
                }
            } else {
                self.spread_until(ALL_HOPS, |reigns| reigns.leads() == Some(true))?;
            }
            if self.leads() == Some(true) {
                break;
            }
            self.cut_off();
            if self.happens(self.habits.regroup) {
                self.regroup();
            }
        }
        Continue(self.leads() != Some(false))
    }

    /// Ends an earlier reign of the leader, by a crash or by news of a later one.
    fn depose(&mut self) -> Flow {
        if self.leads() == Some(true) && self.happens(75) {
            self.reboot(self.leader)?;
        }
        for _ in 0..6 {
            if self.leads() == Some(true) {
                self.straggle(self.leader)?;
            }
        }
        Continue(())
    }

    /// Gives the leader a few commands, heartbeats and own events.
    fn rule(&mut self, comes_back: bool) -> Flow {
        let reach = self.draw_reach(comes_back);
        if !self.was_weak && self.happens(self.habits.abdicate) {
            return self.abdicate();
        }
        if !self.happens(self.habits.hushed) {
            self.tell(reach)?;
        }
        for _ in 0..self.random.u8(self.habits.tasks / 3..=self.habits.tasks) {
            if self.leads() == Some(false) {
                break;
            }
            if !self.was_weak && self.happens(self.habits.regroup) {
                self.cut_off();
                self.regroup();
            }
            let anyone = pick(&mut self.random, &self.group);
            let actor = if self.happens(10) { anyone } else { self.leader };
            if !self.was_weak && self.happens(self.habits.heartbeat) {
                self.time_out(self.leader, false)?;
            } else if !(self.happens(self.habits.own_event) && self.own_event(actor)?) {
                self.act(|offer| offer.act == Act::Client && offer.actor == actor)?;
            }
            if self.happens(self.habits.late_replies) {
                self.late_replies(self.began)?;
            }
            if !self.happens(self.habits.hushed) {
                self.tell(reach)?;
            }
        }
        for member in (0..self.cast.actors).flat_map(|member| [member; 3]) {
            if member != self.leader && self.happens(self.habits.late_requests) {
                self.straggle(member)?;
            }
        }
        Continue(())
    }

    /// Lets the followers learn no more than the leader's first decision needs.
    fn abdicate(&mut self) -> Flow {
        let (leader, group, mut heartbeats) = (self.leader, self.group.clone(), 0..4);
        self.has_decided = false;
        while !self.has_decided {
            let reply = self.act(|offer| is_within(&group, offer) && offer.actor == leader)?;
            if reply.is_none() && self.act(|offer| is_within(&group, offer))?.is_none() {
                if heartbeats.next().is_none() {
                    break;
                }
                self.time_out(leader, false)?;
            }
        }
        self.break_links()
    }

    /// Decides who hears a new leader, and returns for how many hops.
    fn draw_reach(&mut self, comes_back: bool) -> u8 {
        self.was_weak = match self.happens(self.habits.alternate) {
            // To come back unheard would only lengthen the queues of ordered links.
            _ if comes_back && self.cast.keeps_order => false,
            true => !self.was_weak,
            false => self.happens(self.habits.weak),
        };
        if self.was_weak {
            let minority = usize::from(self.cast.actors) / 2;
            if minority < 2 {
                return 0;
            }
            self.group[1..].reverse();
            self.group.truncate(minority);
        }
        if self.happens(self.habits.brief) {
            pick(&mut self.random, &[2, 2, 3, 4, 4, 6])
        } else {
            ALL_HOPS
        }
    }

    /// Spreads what the leader has sent. The rest is late.
    fn tell(&mut self, reach: u8) -> Flow {
        self.has_decided = false;
        let hops = if self.happens(self.habits.unanswered) { reach.min(1) } else { reach };
        // Followers that have just acknowledged something have most to lose by an old request.
        if hops > 1 && self.happens(self.habits.overtaken) {
            self.spread_until(hops, |reigns| reigns.has_decided)?;
            for member in self.group.clone().into_iter().skip(1).flat_map(|member| [member; 3]) {
                self.straggle(member)?;
            }
        }
        self.spread(hops)?;
        self.cut_off();
        Continue(())
    }

    /// Gives the leader the replies that were sent within the first steps of the run, just when it waits for new ones.
    fn late_replies(&mut self, steps: usize) -> Flow {
        let leader = self.leader;
        let heard =
            (1..).zip(&self.walk.steps[..steps]).filter(|(_, step)| step.offer.from == leader);
        let heard: Vec<u32> = heard.map(|(number, _)| number).collect();
        for _ in 0..self.cast.actors / 2 {
            self.take(|offer| {
                (offer.act, offer.actor) == (Act::Deliver, leader) && heard.contains(&offer.born)
            })?;
        }
        Continue(())
    }

    fn leads(&self) -> Option<bool> {
        self.walk.run.leads(self.leader)
    }

    fn happens(&mut self, percent: u8) -> bool {
        self.random.u8(..100) < percent
    }
}

/// Whether an offer is a message within a group that is not late.
fn is_within(group: &[u16], offer: &Offer) -> bool {
    offer.act == Act::Deliver
        && offer.marks & LATE == 0
        && group.contains(&offer.actor)
        && group.contains(&offer.from)
}
