//! Finds when and how each reign ended, as far as the lines show it.

use base::pace::Pace;

use super::Cause;
use super::desertion::{self, Desertion};
use super::peers::Peers;
use super::reigns::Reign;
use super::timeline::{AT_ONCE, DETECTION, Timeline};
use conformance::Place;
use conformance::observed::{Kind, Observation, Role, SECOND, Slack, Time, Trouble};

/// A successor wins within this time after the order to take over.
const TRANSFER: Time = 10 * SECOND;

/// A leader that is replaced sooner was not waited for.
const SHORTEST_TIMEOUT: Time = SECOND / 10;

/// The time and the place of a line.
#[derive(Clone, Copy)]
pub(super) struct Point {
    pub time: Time,
    pub slack: Slack,
    pub place: Place,
}

impl Point {
    /// `time` is that of the trouble on the common clock.
    pub(super) fn of_trouble(time: Time, trouble: &Trouble) -> Point {
        Point { time, slack: trouble.slack, place: trouble.place }
    }
}

impl From<&Observation> for Point {
    fn from(line: &Observation) -> Point {
        Point { time: line.time, slack: line.slack, place: line.place }
    }
}

/// A reign with its end; `None` if the logs end first.
pub(super) struct Tenure<'a> {
    pub reign: Reign<'a>,
    pub end: Option<End<'a>>,
}

/// When and how a reign ended.
#[derive(Clone, Copy)]
pub(super) struct End<'a> {
    pub at: Point,
    pub dating: Dating<'a>,
    pub cause: Cause,
    /// The line that shows the cause.
    pub clue: Option<&'a Observation>,
    /// The signal or the error that has ended the leader's process.
    pub death: Option<(Time, &'a Trouble)>,
}

/// What the time of an end means.
#[derive(Clone, Copy)]
pub(super) enum Dating<'a> {
    /// The leader's own line ends the reign.
    Exact,
    /// The reign is over, but may have ended earlier.
    AtLatest,
    /// The author of this line misses the leader, or leaves it for a higher term. The others may still have it.
    MissedBy(&'a Observation),
    /// The leader is not seen again before the next one.
    LastSeen,
}

impl End<'_> {
    pub(super) fn is_over(&self) -> bool {
        matches!(self.dating, Dating::Exact | Dating::AtLatest)
    }
}

pub(super) fn find<'a>(
    timeline: &Timeline<'a>,
    reigns: &[Reign<'a>],
    pace: &Pace<'_>,
) -> Vec<Tenure<'a>> {
    let tenure = |(index, reign): (usize, &Reign<'a>)| {
        let search = EndSearch::new(timeline, reign, reigns.get(index + 1));
        Tenure { reign: *reign, end: search.end() }
    };
    pace.over(reigns).enumerate().map(tenure).collect()
}

/// The search for the end of one reign.
struct EndSearch<'t, 'a> {
    timeline: &'t Timeline<'a>,
    reign: &'t Reign<'a>,
    next: Option<&'t Reign<'a>>,
    /// The beginning of the next reign on any clock.
    until: Time,
    /// The line at which the leader gives up its office, unless it has a successor by then.
    resignation: Option<&'a Observation>,
    /// The last line of a leader that falls silent, or else the beginning.
    last_word: &'a Observation,
}

impl<'t, 'a> EndSearch<'t, 'a> {
    fn new(timeline: &'t Timeline<'a>, reign: &'t Reign<'a>, next: Option<&'t Reign<'a>>) -> Self {
        let until = next.map_or(timeline.last().time + DETECTION, |next| next.begin.latest());
        let falls_silent = reign.after.is_none_or(Observation::is_start);
        let last_word = reign.own.iter().rfind(|line| !line.is_preamble()).filter(|_| falls_silent);
        let steps_down =
            last_word.filter(|line| matches!(line.kind, Kind::LosesQuorum | Kind::CannotStore));
        let resignation =
            reign.after.filter(|_| !falls_silent).or(steps_down).filter(|line| line.time <= until);
        EndSearch {
            timeline,
            reign,
            next,
            until,
            resignation,
            last_word: last_word.unwrap_or(reign.begin),
        }
    }

    fn end(&self) -> Option<End<'a>> {
        let missed = desertion::find(
            self.timeline,
            self.reign,
            self.last_word.time,
            self.next.map(|next| next.begin.time),
        );
        let death = self.death(missed.map(|missed| missed.line.time));
        let (cause, clue) = self.cause(death.is_some());
        let point = |(time, trouble): (Time, &Trouble)| Point::of_trouble(time, trouble);
        let dated_death = death.filter(|(_, trouble)| trouble.has_own_time()).map(point);
        let own = self.resignation.map(Point::from).or(dated_death);
        let (at, dating) = match (own, self.upper_bound(cause, missed, own.is_none())) {
            (Some(own), bound) if bound.is_none_or(|line| own.time <= line.latest()) => {
                (own, self.dating(own.time, cause))
            }
            (_, Some(line)) => (line.into(), Dating::AtLatest),
            _ => match (missed, death.map(point).or(clue.map(Point::from))) {
                (Some(Desertion { line, .. }), _) => {
                    (line.into(), Dating::MissedBy(self.news_before(line).unwrap_or(line)))
                }
                (None, Some(last)) if self.next.is_none() || last.time <= self.until => {
                    (last, Dating::LastSeen)
                }
                (None, _) => (self.last_seen(self.next?).into(), Dating::LastSeen),
            },
        };
        let at = Point { time: at.time.max(self.reign.begin.time), ..at };
        Some(End { at, dating, cause, clue, death })
    }

    /// Returns the first line, other than the leader's farewell, by which the reign is over.
    fn upper_bound(
        &self,
        cause: Cause,
        missed: Option<Desertion<'a>>,
        is_silent: bool,
    ) -> Option<&'a Observation> {
        let restart = self.reign.after.filter(|line| line.is_start() && line.time <= self.until);
        let noticed = missed.map(|missed| missed.line).or(restart);
        let crash = is_silent.then(|| self.crash(cause, noticed)).flatten();
        let desertion = missed.filter(|missed| missed.ends_reign).map(|missed| missed.line);
        let successor =
            self.next.filter(|next| cause == Cause::Transfer || self.is_replaced_by(next));
        [crash, desertion, restart, successor.map(|next| next.begin)]
            .into_iter()
            .flatten()
            .min_by_key(|line| line.time)
    }

    /// Returns whether the lines show the leader in office, and the very next one as it takes over.
    fn is_replaced_by(&self, next: &Reign<'_>) -> bool {
        let sees_all = self.timeline.covers_all(self.reign.begin.time, next.begin.time);
        self.reign.is_logged()
            && next.begin.is_claim()
            && (sees_all || self.reign.is_just_before(next))
    }

    /// A leader that was paused or cut off may have had a successor long before it noticed.
    fn dating(&self, time: Time, cause: Cause) -> Dating<'a> {
        let Reign { leader, begin, .. } = *self.reign;
        let is_exact = match cause {
            Cause::Transfer | Cause::Removed | Cause::Storage | Cause::LeaderDown => {
                self.timeline.covers(leader, begin.time)
            }
            Cause::Timeout => false,
            _ => self.timeline.covers_all(begin.time, time),
        };
        if is_exact { Dating::Exact } else { Dating::AtLatest }
    }

    fn cause(&self, has_died: bool) -> (Cause, Option<&'a Observation>) {
        let own = |is_it: fn(Kind) -> bool| self.reign.own.iter().rfind(|line| is_it(line.kind));
        let is_in_time = |line: &&Observation| line.time <= self.until + AT_ONCE;
        let restart =
            self.reign.after.filter(|line| line.is_start() && self.last_word.time <= self.until);
        let stop = self.resignation.filter(|line| line.kind.role() == Some(Role::Down));
        let shown = [
            (Cause::Transfer, self.transfer()),
            (Cause::Removed, stop.filter(|line| line.kind == Kind::Removed)),
            (Cause::Storage, own(|kind| kind == Kind::CannotStore).filter(is_in_time)),
            (Cause::LostQuorum, own(|kind| kind == Kind::LosesQuorum).filter(is_in_time)),
            (Cause::LeaderDown, stop.or(restart.filter(|_| !has_died))),
        ];
        if let Some(found) = shown.into_iter().find(|(_, clue)| clue.is_some()) {
            return found;
        }
        let news = own(|kind| matches!(kind, Kind::Outdated { .. }));
        let begin = self.reign.begin;
        let is_brief = self.timeline.has_times
            && begin.is_claim()
            && self.until - begin.time < SHORTEST_TIMEOUT;
        let was_silent = match self.resignation {
            Some(line) => self.wakes_up_replaced(line, news),
            None => self.reign.is_logged() && self.has_timeout(),
        };
        if has_died {
            (Cause::LeaderDown, None)
        } else if was_silent && !is_brief {
            (Cause::Timeout, None)
        } else if news.is_some() && (is_brief || self.resignation.is_some()) {
            (Cause::Deposed, news)
        } else {
            (Cause::Unknown, None)
        }
    }

    /// A leader that was paused hears of the next term only when its successor has it.
    fn wakes_up_replaced(&self, resignation: &Observation, news: Option<&Observation>) -> bool {
        let is_from_leader =
            news.is_some_and(|line| line.kind == Kind::Outdated { by_leader: true });
        let successor =
            self.next.filter(|next| next.term.is_some() && next.term == resignation.term);
        successor.is_some_and(|next| is_from_leader || self.is_seen_waiting(next))
    }

    /// Returns whether the leader has outlasted its reign, or the next term was won without its consent.
    fn has_timeout(&self) -> bool {
        self.reign.after.is_some()
            || self
                .next
                .is_some_and(|next| self.reign.is_just_before(next) && self.is_seen_waiting(next))
    }

    /// Returns whether the log of a successor would have had an order to take over.
    fn is_seen_waiting(&self, next: &Reign<'_>) -> bool {
        next.begin.is_claim() && self.timeline.covers(next.leader, next.begin.time - AT_ONCE)
    }

    fn transfer(&self) -> Option<&'a Observation> {
        let Reign { leader, begin, .. } = *self.reign;
        let Some(next) =
            self.next.filter(|next| next.leader != leader && next.begin.leader().is_some())
        else {
            return self.own_transfer();
        };
        let is_next = self.reign.is_just_before(next)
            || self.resignation.is_some_and(|line| next.begin.time - line.time <= AT_ONCE);
        let from = (next.begin.time - TRANSFER).max(begin.time - begin.time % SECOND);
        let order =
            self.timeline.between(from, self.until).iter().copied().rfind(|line| match line.kind {
                Kind::HandsOver if line.peer.is_none() => line.author == leader && is_next,
                Kind::HandsOver => {
                    line.peer == Some(next.leader)
                        && (is_next || line.author == leader && self.reign.is_logged())
                }
                Kind::TakesOver => {
                    line.author == next.leader && line.peer.map_or(is_next, |peer| peer == leader)
                }
                _ => false,
            });
        order.or_else(|| self.own_transfer())
    }

    /// Returns the leader's order to take over, if it then hears of that server's term, or leaves with the old voters.
    fn own_transfer(&self) -> Option<&'a Observation> {
        let order = self.reign.own.iter().rfind(|line| line.kind == Kind::HandsOver)?;
        let news =
            self.reign.own.iter().rfind(|line| {
                matches!(line.kind, Kind::Outdated { .. }) && line.peer == order.peer
            });
        let reconfigures = self.reign.own.iter().any(|line| line.kind == Kind::Reconfigures);
        let effect = news.or(self.resignation.filter(|_| reconfigures))?;
        (order.peer != Some(self.reign.leader) && effect.time - order.time <= TRANSFER)
            .then_some(order)
    }

    /// Returns the signal or the fatal error after which the leader stops or says nothing more.
    fn death(&self, missed: Option<Time>) -> Option<(Time, &'a Trouble)> {
        let (from, until) = match (self.resignation, self.reign.after) {
            (Some(line), _) if line.is_candidacy() => return None,
            (Some(line), _) => (line.time - DETECTION, line.time + AT_ONCE),
            (None, Some(restart)) if restart.is_start() => {
                (self.last_word.time - AT_ONCE, restart.time.min(self.until))
            }
            (None, None) if self.next.is_some() => (self.last_word.time - AT_ONCE, self.until),
            (None, None) => (self.last_word.time - AT_ONCE, Time::MAX),
            (None, Some(_)) => return None,
        };
        // A later error is that of a failed restart.
        let until = missed
            .filter(|_| self.resignation.is_none())
            .map_or(until, |time| until.min(time + AT_ONCE));
        let is_known = self.timeline.has_times && self.reign.is_logged();
        let mut troubles = self.timeline.cluster.troubles(
            self.reign.leader,
            from.max(self.reign.begin.time),
            until,
        );
        troubles.find(|(_, trouble)| is_known && trouble.ends_server())
    }

    /// Dates a crash, which leaves no line, by the first peer that loses its connection shortly before `noticed`.
    fn crash(&self, cause: Cause, noticed: Option<&Observation>) -> Option<&'a Observation> {
        let noticed = noticed.or(self.next.map(|next| next.begin))?.time;
        let from = self.last_word.time.max(noticed - DETECTION);
        let losses = || self.timeline.losses(self.reign.leader, from, noticed);
        let first = losses().next()?;
        let mut losers = Peers::default();
        losers.add(
            losses().take_while(|line| line.time - first.time <= AT_ONCE).map(|line| line.author),
        );
        let has_vanished = self.reign.is_logged()
            && self.reign.after.is_none()
            && self.timeline.can_block(losers.0.len());
        (cause == Cause::LeaderDown || has_vanished).then_some(first)
    }

    /// Returns the message of a higher term for which a follower has given up its leader.
    fn news_before(&self, loss: &Observation) -> Option<&'a Observation> {
        let lines = self.timeline.between(loss.time - SHORTEST_TIMEOUT, loss.time).iter().copied();
        let mut own = lines.filter(|line| line.author == loss.author && line.place < loss.place);
        own.find(|line| matches!(line.kind, Kind::Outdated { .. }))
            .filter(|_| loss.kind == Kind::LosesLeader)
    }

    fn last_seen(&self, next: &Reign<'_>) -> &'a Observation {
        let lines = self.timeline.between(self.reign.begin.time, next.begin.time - 1);
        let names_it =
            |line: &&Observation| line.leader().or(line.past_leader()) == Some(self.reign.leader);
        lines.iter().copied().rfind(names_it).unwrap_or(self.reign.begin)
    }
}
