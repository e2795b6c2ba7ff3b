//! Finds the leaders: by their own lines, or by what the others say of them.

use std::collections::BTreeMap;

use base::pace::Pace;
use base::sort::SharedSort;
use rustc_hash::FxHashSet;

use super::timeline::{AT_ONCE, DETECTION, Timeline};
use conformance::observed::{Id, Kind, Observation, SECOND, Term, Time};

/// Reigns that begin this close together are ordered by their terms, because clocks differ.
const CLOCK_ERROR: Time = 2 * SECOND;

/// The time of one server as the leader of one term, without its end.
#[derive(Clone, Copy)]
pub(super) struct Reign<'a> {
    pub leader: Id,
    pub term: Option<Term>,
    /// The first line that shows the leader. Unless it is a claim, the reign began earlier.
    pub begin: &'a Observation,
    /// The leader's own lines in office.
    pub own: &'a [Observation],
    /// The line in which it has another role.
    pub after: Option<&'a Observation>,
}

impl<'a> Reign<'a> {
    fn new(
        timeline: &Timeline<'a>,
        leader: Id,
        term: Option<Term>,
        begin: &'a Observation,
    ) -> Self {
        let log = timeline.cluster.log(leader);
        let rest = &log[log.partition_point(|line| line.time < begin.time)..];
        let position = rest
            .iter()
            .take_while(|line| line.time == begin.time)
            .position(|line| std::ptr::eq(line, begin));
        let rest = &rest[position.map_or(0, |at| at + usize::from(begin.is_claim()))..];
        let is_in_office = |line: &&Observation| match line.kind {
            Kind::LosesLeader => false,
            Kind::Follows => line.peer == Some(leader),
            kind => kind.role().is_none(),
        };
        let (own, later) = rest.split_at(rest.iter().take_while(is_in_office).count());
        // A lower term is of another run.
        let after = later
            .first()
            .filter(|line| line.is_start() || line.term.is_none() || line.term >= term);
        // An excerpt of the leader's log may begin after this reign.
        let is_of_reign = begin.author == leader
            || own.iter().any(|line| line.past_leader() == Some(leader))
                && term.is_some_and(|term| after.is_some_and(|line| line.term <= Some(term + 1)));
        match is_of_reign {
            true => Reign { leader, term, begin, own, after },
            false => Reign { leader, term, begin, own: &[], after: None },
        }
    }

    /// Returns whether no other leader fits between the terms of this one and the `next`.
    pub(super) fn is_just_before(&self, next: &Reign<'_>) -> bool {
        self.term.is_some_and(|term| next.term == Some(term + 1))
    }

    fn is_hearsay_of(&self, leader: Id) -> bool {
        self.leader == leader && self.term.is_none() && !self.is_logged()
    }

    /// Returns whether the leader's own log shows some of the reign.
    pub(super) fn is_logged(&self) -> bool {
        self.begin.author == self.leader || !self.own.is_empty()
    }
}

/// Collects the reigns while it goes through the lines by time.
struct Finder<'t, 'a> {
    timeline: &'t Timeline<'a>,
    reigns: Vec<Reign<'a>>,
    /// The last time at which each server had no leader.
    lacked_leader: BTreeMap<Id, Time>,
    /// The leader that each server has said it follows, until it loses that leader.
    follows: BTreeMap<Id, Id>,
}

pub(super) fn find<'a>(timeline: &Timeline<'a>, pace: &Pace<'_>) -> Vec<Reign<'a>> {
    let claims = pace.over(timeline.cluster.lines()).filter(|line| line.is_claim());
    let mut known = FxHashSet::from_iter(claims.map(|line| (line.term, line.author)));
    let mut finder = Finder {
        timeline,
        reigns: Vec::new(),
        lacked_leader: BTreeMap::new(),
        follows: BTreeMap::new(),
    };
    for &line in pace.over(&timeline.lines) {
        if line.is_candidacy() || line.is_start() {
            finder.lacked_leader.insert(line.author, line.time);
        }
        let Some(leader) = line.leader().or(line.past_leader()) else { continue };
        match (line.kind, line.term) {
            (Kind::Leader { .. }, _) => finder.add_claim(line),
            (Kind::Follows | Kind::Led, Some(_)) => {
                if known.insert((line.term, leader)) {
                    finder.add_with_term(leader, line);
                }
            }
            (Kind::LosesLeader, _) if finder.follows.remove(&line.author) == Some(leader) => {}
            _ => finder.add_mention(leader, line),
        }
        finder.follows.extend(line.leader().map(|leader| (line.author, leader)));
    }
    let are_close = |one: &Reign<'_>, next: &Reign<'_>| {
        one.term.and(next.term).is_some() && next.begin.time - one.begin.time < CLOCK_ERROR
    };
    for close in finder.reigns.chunk_by_mut(are_close) {
        close.sort_cold_by_key(|reign| reign.term);
    }
    finder.reigns
}

impl<'a> Finder<'_, 'a> {
    fn add_claim(&mut self, line: &'a Observation) {
        // Followers may name a leader a moment before it has its quorum.
        self.reigns.pop_if(|last| {
            last.is_hearsay_of(line.author) && line.time - last.begin.time < DETECTION
        });
        self.reigns.push(Reign::new(self.timeline, line.author, line.term, line));
    }

    fn add_with_term(&mut self, leader: Id, line: &'a Observation) {
        if self.reigns.last().is_some_and(|last| last.term > line.term) {
            return;
        }
        // A mention without a term may be of this reign.
        self.reigns.pop_if(|last| {
            last.leader == leader
                && last.term.is_none()
                && last.after.is_none_or(|after| after.time >= line.time)
        });
        let is_inherited = line.kind == Kind::Led && self.begins_in_office(leader, line);
        let begin = if is_inherited { &self.timeline.cluster.log(leader)[0] } else { line };
        self.reigns.push(Reign::new(self.timeline, leader, line.term, begin));
    }

    fn add_mention(&mut self, leader: Id, line: &'a Observation) {
        // The leader's own lines say more than hearsay.
        let replaces_hearsay = line.author == leader
            && !self.timeline.covers(leader, line.time)
            && self.reigns.pop_if(|last| last.is_hearsay_of(leader)).is_some();
        let begin = match self.reigns.last() {
            last if self.begins_in_office(leader, line)
                && last.is_none_or(|last| self.succeeds(last, leader, line)) =>
            {
                &self.timeline.cluster.log(leader)[0]
            }
            _ if replaces_hearsay => line,
            _ if self.timeline.covers(leader, line.time) => return,
            Some(last) if !self.succeeds(last, leader, line) => return,
            _ => line,
        };
        self.reigns.push(Reign::new(self.timeline, leader, None, begin));
    }

    /// Returns whether a server speaks of its own reign before its first change of roles, or right after it.
    fn begins_in_office(&self, leader: Id, line: &Observation) -> bool {
        let log = self.timeline.cluster.log(leader);
        let mut roles = log
            .iter()
            .take_while(|one| one.place != line.place)
            .filter(|one| one.kind.role().is_some());
        line.author == leader
            && self.reigns.last().is_none_or(|last| last.begin.time < log[0].time)
            && roles.all(|one| {
                matches!(one.kind, Kind::Follower | Kind::Stops) && line.time - one.time <= AT_ONCE
            })
    }

    /// Returns whether a mention of a leader is neither about the `last` one, nor about an earlier one.
    fn succeeds(&self, last: &Reign<'_>, leader: Id, line: &Observation) -> bool {
        let since_resignation = last.after.map(|after| line.time - after.time);
        let has_lost_last = self
            .lacked_leader
            .get(&line.author)
            .is_some_and(|time| *time > last.begin.time + AT_ONCE);
        match line.kind {
            Kind::TakesOver => leader != last.leader && since_resignation > Some(DETECTION),
            Kind::LosesLeader if last.is_logged() => {
                since_resignation > Some(DETECTION)
                    && line.term > last.after.and_then(|after| after.term)
            }
            Kind::LosesLeader => {
                let has_room = last.begin.term.is_some_and(|term| line.term > Some(term + 1));
                has_room && line.time - last.begin.time > DETECTION
            }
            _ if leader == last.leader => {
                since_resignation > Some(DETECTION) && line.author != leader
            }
            _ if self.may_be_one_server(last.leader, leader) => match last.is_logged() {
                true => {
                    since_resignation > Some(DETECTION)
                        || since_resignation > Some(0) && line.author == last.leader
                }
                false => has_lost_last,
            },
            Kind::Follows => true,
            _ if line.author == leader => since_resignation > Some(0),
            _ => {
                has_lost_last
                    || line.author == last.begin.author
                    || line.time - last.begin.time > DETECTION
                        && since_resignation.is_none_or(|time| time > 0)
            }
        }
    }

    /// One server may go by an address, by the name of its node, and by a name that only its own log has.
    fn may_be_one_server(&self, known: Id, new: Id) -> bool {
        let cluster = self.timeline.cluster;
        let is_address = |id| cluster.glossary.name(id).contains(':');
        let has_private_name = is_address(new) && !self.timeline.mentioned.contains(&known);
        !cluster.logs.contains_key(&new)
            && (has_private_name || is_address(known) != is_address(new))
    }
}
