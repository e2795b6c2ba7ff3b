//! Divides the time between two reigns into outages, and time about which the lines say too little.
//!
//! A server whose log is missing may have led. That is impossible if no term is left for it, if the logs of all
//! servers cover the time, or if too many servers are known not to back it.

use std::collections::BTreeMap;
use std::mem::discriminant;

use base::pace::Pace;

use super::Cause;
use super::endings::{Point, Tenure};
use super::timeline::Timeline;
use conformance::observed::{Answer, Id, Kind, Observation, SECOND, Time};

/// Servers without a leader keep trying, ZooKeeper once a minute. In a longer silence, lines may be missing.
const LONGEST_SILENCE: Time = 70 * SECOND;

/// A period in which the office of the leader has one state.
pub(super) struct Span<'a> {
    pub office: Office<'a>,
    pub from: Point,
    pub until: Option<Point>,
}

/// What the lines show about the office of the leader.
#[derive(Clone, Copy)]
pub(super) enum Office<'a> {
    Held(&'a Tenure<'a>),
    /// No term is left for a leader.
    Vacant,
    /// The logs would show a leader, unless somebody has removed its lines.
    SeenVacant,
    Unknown,
}

impl Office<'_> {
    pub(super) fn is_vacant(self) -> bool {
        matches!(self, Office::Vacant | Office::SeenVacant)
    }
}

/// Whom a server helps to a majority.
#[derive(Clone, Copy)]
enum Stance {
    Nobody,
    Follows(Id),
    HasVotedFor(Id),
    /// It may follow a leader without saying so.
    Anybody,
}

/// Collects the spans while it goes through the lines by time.
struct Sweep<'a> {
    timeline: &'a Timeline<'a>,
    /// The lines that `stances` does not reflect yet.
    rest: &'a [&'a Observation],
    /// Each with the time since which it holds.
    stances: BTreeMap<Id, (Stance, Time)>,
    spans: Vec<Span<'a>>,
}

/// Returns the reigns and the time between them, from the `first` election on.
pub(super) fn spans<'a>(
    timeline: &'a Timeline<'a>,
    tenures: &'a [Tenure<'a>],
    first: Option<Point>,
    pace: &Pace<'_>,
) -> Vec<Span<'a>> {
    let mut sweep =
        Sweep { timeline, rest: &timeline.lines, stances: BTreeMap::new(), spans: Vec::new() };
    let mut since = first;
    let mut former = None;
    for tenure in pace.over(tenures) {
        if let Some(from) = since.filter(|from| from.time < tenure.reign.begin.time) {
            sweep.add_gap(from, former, Some(tenure), pace);
        }
        since = tenure.end.map(|end| end.at);
        former = Some(tenure);
        sweep.spans.push(Span {
            office: Office::Held(tenure),
            from: tenure.reign.begin.into(),
            until: since,
        });
    }
    if let Some(from) = since {
        sweep.add_gap(from, former, None, pace);
    }
    sweep.spans
}

impl<'a> Sweep<'a> {
    fn add_gap(
        &mut self,
        mut from: Point,
        former: Option<&Tenure<'_>>,
        next: Option<&Tenure<'_>>,
        pace: &Pace<'_>,
    ) {
        let until = next.map(|next| Point::from(next.reign.begin));
        if let Some((former, next)) = former.zip(next)
            && is_over(former)
            && former.reign.is_just_before(&next.reign)
            && next.reign.begin.is_claim()
        {
            // That followers are gone for good shows only by the lack of further lines.
            let has_own_end =
                former.end.is_some_and(|end| !matches!(end.cause, Cause::Timeout | Cause::Unknown));
            return self.add(
                if has_own_end { Office::Vacant } else { Office::SeenVacant },
                from,
                until,
            );
        }
        // A leader that is known by hearsay may have led since its term first appears.
        let unclaimed =
            next.filter(|next| !next.reign.begin.is_claim()).and_then(|next| next.reign.term);
        let last = until.unwrap_or(self.timeline.last().into());
        let mut may_have_begun = false;
        while pace.goes_on() {
            while let [line, rest @ ..] = self.rest
                && line.time <= from.time
            {
                may_have_begun |= unclaimed.is_some() && line.term >= unclaimed;
                self.rest = rest;
                self.note(line);
            }
            let step = self
                .rest
                .first()
                .filter(|line| line.time < last.time)
                .map(|line| Point::from(*line));
            let is_vacant =
                !may_have_begun && self.is_vacant(from.time, step.unwrap_or(last).time, former);
            self.add(
                if is_vacant { Office::SeenVacant } else { Office::Unknown },
                from,
                step.or(until),
            );
            let Some(step) = step else { break };
            from = step;
        }
    }

    fn add(&mut self, office: Office<'a>, from: Point, until: Option<Point>) {
        match self.spans.last_mut() {
            Some(last) if discriminant(&last.office) == discriminant(&office) => last.until = until,
            _ => self.spans.push(Span { office, from, until }),
        }
    }

    fn note(&mut self, line: &Observation) {
        let has_voted =
            || matches!(self.stances.get(&line.author), Some((Stance::HasVotedFor(_), _)));
        let stance = match (line.kind, line.peer) {
            (Kind::Leader { .. }, _) => Stance::Follows(line.author),
            (Kind::Follows | Kind::Follower, Some(leader)) => Stance::Follows(leader),
            (Kind::Answers { answer: Answer::Granted, is_pre: false, .. }, Some(candidate)) => {
                Stance::HasVotedFor(candidate)
            }
            (Kind::Led, Some(leader)) if line.term.is_some() => Stance::Follows(leader),
            (Kind::Follower, None) if line.term.is_none() => Stance::Anybody,
            (Kind::Led, Some(_)) | (Kind::Observer | Kind::Looking(None), _) => Stance::Anybody,
            (Kind::LosesLeader, _) if !has_voted() => Stance::Nobody,
            _ if line.is_candidacy() || line.is_start() && line.is_fresh() => Stance::Nobody,
            _ => return,
        };
        self.stances.insert(line.author, (stance, line.time));
    }

    /// Returns whether nobody can have led between two consecutive lines.
    fn is_vacant(&self, from: Time, until: Time, former: Option<&Tenure<'_>>) -> bool {
        let covers =
            |server| self.timeline.covers(server, from) && self.timeline.covers(server, until);
        let does_not_lead = |server, backed_since| match former
            .filter(|one| one.reign.leader == server)
        {
            Some(former) => {
                is_over(former)
                    && (covers(server) || former.end.is_some_and(|end| backed_since <= end.at.time))
            }
            None => covers(server),
        };
        let backs_no_leader = |(server, (stance, since)): &(&Id, &(Stance, Time))| match *stance {
            _ if !covers(**server) => false,
            Stance::Nobody => true,
            Stance::Follows(other) | Stance::HasVotedFor(other) => does_not_lead(other, *since),
            Stance::Anybody => false,
        };
        let sees_all = former.is_none_or(is_over) && self.timeline.covers_all(from, until);
        until - from <= LONGEST_SILENCE
            && (sees_all
                || self.timeline.can_block(self.stances.iter().filter(backs_no_leader).count()))
    }
}

fn is_over(tenure: &Tenure<'_>) -> bool {
    tenure.end.is_some_and(|end| end.is_over())
}
