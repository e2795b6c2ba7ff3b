//! Finds the time during which each leader was in office, and how it ended.

use base::pace::Pace;
use base::sort::SharedSort;
use rustc_hash::FxHashSet;

use super::Cause;
use crate::cluster::log_tree::Term;
use crate::input::timestamps::{SECOND, Time, latest};
use crate::lines::observation::{Cluster, Id, Kind, Observation, Warning};

pub(super) struct Reign<'a> {
    pub leader: Id,
    pub term: Option<Term>,
    pub begin: &'a Observation,
    pub end: Option<&'a Observation>,
    pub cause: Cause,
    /// The line that shows the cause.
    pub clue: Option<&'a Observation>,
}

/// The lines of a cluster by time.
pub(super) struct Course<'a> {
    pub cluster: &'a Cluster,
    pub lines: Vec<&'a Observation>,
}

impl<'a> Course<'a> {
    pub(super) fn between(&self, from: Time, until: Time) -> &[&'a Observation] {
        let rest = &self.lines[self.lines.partition_point(|line| line.time < from)..];
        &rest[..rest.partition_point(|line| line.time <= until)]
    }

    /// Returns the line at which a peer notices that a server has gone, if it does not hear from the server again.
    pub(super) fn loss_of(&self, server: Id, from: Time, until: Time) -> Option<&'a Observation> {
        let is_loss = |line: &&&Observation| {
            line.peer == Some(server)
                && matches!(line.kind, Kind::Warns(Warning::LostPeer) | Kind::CannotAsk)
        };
        self.between(from + 1, until).iter().find(is_loss).copied()
    }

    pub(super) fn reigns(&self, pace: &Pace<'_>) -> Vec<Reign<'a>> {
        let is_claim = |line: &&&Observation| matches!(line.kind, Kind::Leader { .. });
        let mut known: FxHashSet<_> =
            pace.over(&self.lines).filter(is_claim).map(|line| (line.term, line.author)).collect();
        let mut reigns = Vec::<Reign<'_>>::new();
        for line in pace.over(&self.lines) {
            let Some(leader) = line.leader() else { continue };
            let is_new = match line.term {
                _ if is_claim(&line) => true,
                Some(_) => {
                    known.insert((line.term, leader))
                        && reigns.last().is_none_or(|last| last.term <= line.term)
                }
                None => {
                    !self.cluster.logs.contains_key(&leader)
                        && reigns.last().is_none_or(|last| last.leader != leader)
                }
            };
            if is_new {
                reigns.push(Reign {
                    leader,
                    term: line.term,
                    begin: line,
                    end: None,
                    cause: Cause::Unknown,
                    clue: None,
                });
            }
        }
        // Leaders may change faster than the clocks tell.
        for close in reigns.chunk_by_mut(|one, next| {
            one.term.and(next.term).is_some() && next.begin.time - one.begin.time < 2 * SECOND
        }) {
            close.sort_cold_by_key(|reign| reign.term);
        }
        for index in pace.over(0..reigns.len()) {
            let next = reigns.get(index + 1).map(|next| next.begin);
            self.end(&mut reigns[index], next);
        }
        reigns.splice(..0, self.first_reign());
        reigns
    }

    /// Returns the reign of a leader that the lines name only when it is lost.
    fn first_reign(&self) -> Option<Reign<'a>> {
        let mut early = self
            .lines
            .iter()
            .copied()
            .take_while(|line| line.leader().is_none() && !line.is_start());
        let (leader, end) = early.find_map(|line| match line.kind {
            Kind::LosesQuorum => Some((line.author, line)),
            // A follower that loses a leader whose log goes on may only be cut off.
            Kind::LosesLeader | Kind::TimesOut => line
                .peer
                .filter(|peer| *peer == line.author || !self.cluster.logs.contains_key(peer))
                .zip(Some(line)),
            _ => None,
        })?;
        let is_news = |line: &&Observation| {
            line.author == leader && matches!(line.kind, Kind::Outdated { .. })
        };
        let (cause, clue) = match self.between(0, end.time).iter().copied().find(is_news) {
            _ if end.kind == Kind::LosesQuorum => (Cause::LostQuorum, Some(end)),
            Some(line) => (Cause::Deposed, Some(line)),
            None => (Cause::Unknown, None),
        };
        Some(Reign { leader, term: None, begin: self.lines[0], end: Some(end), cause, clue })
    }

    /// Returns the leader's own lines in office, and the line after them.
    fn in_office(&self, reign: &Reign<'a>) -> (&'a [Observation], Option<&'a Observation>) {
        let lines = self.cluster.logs.get(&reign.leader).map_or(&[][..], Vec::as_slice);
        let lines = &lines[lines.partition_point(|line| line.time < reign.begin.time)..];
        let own = lines
            .iter()
            .take_while(|line| line.time == reign.begin.time)
            .position(|line| std::ptr::eq(line, reign.begin));
        let lines = &lines[own.map_or(0, |at| at + 1)..];
        let length = lines.iter().take_while(|line| line.kind.role().is_none()).count();
        (&lines[..length], lines.get(length))
    }

    fn end(&self, reign: &mut Reign<'a>, next: Option<&'a Observation>) {
        let (own, after) = self.in_office(reign);
        let until = next.map_or(Time::MAX, |next| latest(next.time));
        let lost_quorum = own.iter().rfind(|line| line.kind == Kind::LosesQuorum);
        let transfer = next.and_then(|next| {
            let lines = self
                .between(
                    (next.time - 10 * SECOND).max(reign.begin.time - reign.begin.time % SECOND),
                    until,
                )
                .iter();
            lines.copied().rfind(|line| match line.kind {
                Kind::HandsOver => {
                    line.peer == next.leader() && next.leader() != Some(reign.leader)
                }
                kind => {
                    kind == Kind::TakesOver
                        && Some(line.author) == next.leader()
                        && line.author != reign.leader
                }
            })
        });
        let resigns = after.filter(|line| !line.is_start() && line.time <= until);
        let last_word = own
            .iter()
            .rfind(|line| !line.is_preamble())
            .filter(|_| after.is_none_or(Observation::is_start))
            .unwrap_or(reign.begin);
        let missed = self.missed(reign, last_word.time.min(until), next);
        reign.end = resigns.or(missed).or(after.filter(|line| line.time <= until)).or(next);
        (reign.cause, reign.clue) = match (transfer, lost_quorum, after) {
            (Some(line), ..) => (Cause::Transfer, Some(line)),
            (.., Some(line)) if line.kind == Kind::Removed && resigns.is_some() => {
                (Cause::Removed, Some(line))
            }
            (_, Some(line), _) if line.time <= until.saturating_add(SECOND) => {
                (Cause::LostQuorum, Some(line))
            }
            (.., Some(line))
                if line.is_start() && last_word.time <= until
                    || resigns.is_some() && line.kind.role() == Some("down") =>
            {
                (Cause::LeaderDown, Some(line))
            }
            // A leader that was paused hears of the term only when its successor has it.
            _ if resigns.zip(next).is_some_and(|(own, next)| {
                own.kind == Kind::Follower && own.term.is_some() && own.term == next.term
            }) =>
            {
                (Cause::Timeout, None)
            }
            _ if resigns.is_some() => own
                .iter()
                .rfind(|line| matches!(line.kind, Kind::Outdated { .. }))
                .map_or((Cause::Unknown, None), |line| (Cause::Deposed, Some(line))),
            _ if self.cluster.logs.contains_key(&reign.leader) => (Cause::Timeout, None),
            _ => (Cause::Unknown, None),
        };
        let has_vanished = reign.cause == Cause::Timeout && after.is_none() && reign.end.is_some();
        if reign.cause == Cause::LeaderDown && resigns.is_none() || has_vanished {
            let until = reign.end.map_or(until, |end| end.time);
            reign.end = self.loss_of(reign.leader, last_word.time, until).or(reign.end);
        }
    }

    /// Returns the line from which on the others miss a leader for good. One server alone may only be cut off.
    fn missed(
        &self,
        reign: &Reign<'a>,
        from: Time,
        next: Option<&Observation>,
    ) -> Option<&'a Observation> {
        let mut missing = Vec::<&Observation>::new();
        for line in self.between(from, next.map_or(Time::MAX, |next| next.time)) {
            let is_old = line.term.is_some() && line.term < reign.term
                || line.term == reign.term
                    && line.term.is_some()
                    && line.time <= latest(reign.begin.time);
            let misses =
                matches!(line.kind, Kind::LosesLeader) || line.kind.role() == Some("candidate");
            let is_back = line.leader() == Some(reign.leader)
                && (line.term.is_none() || line.term == reign.term);
            if is_back {
                missing.retain(|known| known.author != line.author);
            } else if misses
                && !is_old
                && line.author != reign.leader
                && missing.iter().all(|known| known.author != line.author)
            {
                missing.push(line);
            }
        }
        let others = self.cluster.logs.keys().filter(|server| **server != reign.leader).count();
        let enough = missing.get(others / 2).copied();
        enough.or_else(|| {
            missing
                .last()
                .copied()
                .filter(|line| next.is_some_and(|next| next.time - line.time < 5 * SECOND))
        })
    }
}
