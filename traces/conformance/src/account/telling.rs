//! Puts reigns and campaigns together into an [`Account`].

use std::collections::BTreeMap;

use base::pace::Pace;
use base::sort::SharedSort;

use super::campaigns::{self, Campaign};
use super::reigns::{Course, Reign};
use super::words::{Words, duration};
use super::{
    Account, Cause, Clue, Election, Lane, Moment, Outcome, Pattern, Period, RoleChange, networks,
};
use crate::lines::observation::{Cluster, Id, Kind, Observation, Warning};

use crate::input::timestamps::{self, SECOND, Time, latest};
use crate::lines::location::Location;

/// Greatest number of reigns, and of elections, in an account. The latest ones stay.
const MOST: usize = 1000;

/// Warnings bear on an election if they come this shortly before it.
const JUST_BEFORE: Time = 15 * SECOND;
const MOST_WARNINGS: usize = 3;

struct Teller<'a> {
    course: Course<'a>,
    reigns: Vec<Reign<'a>>,
    words: Words<'a>,
    files: &'a [String],
}

/// Returns `None` if the lines show neither a leader nor an election, or after a stop.
/// `term` is the protocol's word for a term.
pub(crate) fn tell(
    mut cluster: Cluster,
    files: &[String],
    term: &'static str,
    remedy: fn(&str) -> Option<(&'static str, &'static str)>,
    pace: &Pace<'_>,
) -> Option<Account> {
    let has_times = cluster.has_times();
    set_times(&mut cluster, has_times, pace);
    let course = Course { cluster: &cluster, lines: cluster.merged(pace, |_| true).ok()? };
    let (reigns, campaigns) = (course.reigns(pace), campaigns::find(&cluster, pace)?);
    if reigns.is_empty() && campaigns.is_empty() {
        return None;
    }
    let teller = Teller { course, reigns, words: Words::new(&cluster, term, has_times), files };
    let pattern = |star: networks::Star<'_>| Pattern {
        network: star.network,
        from: teller.moment(star.begin),
        sentence: teller.words.star(&star),
        remedy: remedy(star.network),
    };
    let patterns =
        networks::find(&teller.course, &campaigns, pace).into_iter().map(pattern).collect();
    pace.check().ok()?;
    let (spans, end) = (teller.spans(&campaigns), *teller.course.lines.last()?);
    let gaps = spans.iter().filter(|span| span.reign.is_none() && !span.is_uncertain);
    let leaderless: Time = gaps.map(|gap| gap.until.unwrap_or(end).time - gap.from.time).sum();
    pace.check().ok()?;
    let summary = teller.summary(&campaigns, leaderless);
    let elections = repeats(campaigns, pace);
    let skipped = [spans.len().saturating_sub(2 * MOST), elections.len().saturating_sub(MOST)];
    let mut lanes: Vec<_> =
        cluster.logs.iter().map(|(server, lines)| teller.lane(*server, lines, pace)).collect();
    pace.check().ok()?;
    lanes.sort_cold_by_key(|one| one.label.clone());
    Some(Account {
        summary,
        clock: match (has_times, cluster.glossary.has_zones) {
            (false, _) => "none",
            (true, true) => "utc",
            (true, false) => "as-written",
        },
        end: teller.moment(end),
        leaderless_seconds: teller.seconds(leaderless),
        leaders: spans[skipped[0]..].iter().map(|span| teller.period(span)).collect(),
        elections: elections[skipped[1]..]
            .iter()
            .map(|(campaign, count)| teller.election(campaign, *count))
            .collect(),
        omitted: (skipped[0] + skipped[1]) as u64,
        patterns,
        lanes,
    })
}

/// Makes the times of each server rise. Lines without times are put in the order of the terms and their phases.
fn set_times(cluster: &mut Cluster, has_times: bool, pace: &Pace<'_>) {
    let mut ranked = Vec::new();
    for lines in cluster.logs.values_mut() {
        let (mut time, mut rank) = (0, (0, 0));
        for line in pace.over(lines) {
            time = line.time.max(time);
            line.time = time;
            let phase = match line.kind {
                Kind::Candidate | Kind::Asks { .. } | Kind::Voters(_) | Kind::Named(_) => 0,
                Kind::Follower
                | Kind::Answers { .. }
                | Kind::Hears { .. }
                | Kind::LosesLeader
                | Kind::CannotAsk => 1,
                Kind::Leader { .. } => 2,
                Kind::Follows => 3,
                _ => 4,
            };
            let steps_down =
                line.kind == Kind::Follower && rank.1 >= 2 && line.term <= Some(rank.0);
            rank = rank.max((line.term.unwrap_or(rank.0), if steps_down { 4 } else { phase }));
            ranked.extend((!has_times).then_some((rank, line)));
        }
    }
    ranked.sort_cold_by_key(|(rank, _)| *rank);
    (1..).zip(ranked).for_each(|(position, (_, line))| line.time = position * SECOND / 10 + 1);
}

/// Merges the consecutive campaigns of a candidate that fail in the same way, and counts them.
fn repeats<'a>(campaigns: Vec<Campaign<'a>>, pace: &Pace<'_>) -> Vec<(Campaign<'a>, u64)> {
    let (mut all, mut last) =
        (Vec::<(Campaign<'_>, u64)>::new(), BTreeMap::<Id, (usize, usize)>::new());
    let mut wins = 0;
    for next in pace.over(campaigns) {
        wins += usize::from(next.outcome == Outcome::Won);
        let earlier = last.get(&next.candidate).map(|(at, then)| (&mut all[*at], *then == wins));
        if let Some(((first, count), is_same_reign)) = earlier
            && (first.outcome, first.is_pre) == (next.outcome, next.is_pre)
            && first.silent() == next.silent()
            && next.winner.is_none()
            && (next.is_retry()
                || is_same_reign
                    && !next.is_joint()
                    && next.prelude.is_none()
                    && next.begin.time - first.end.time < 30 * SECOND)
        {
            (first.end, *count) = (next.end, *count + 1);
        } else {
            last.insert(next.candidate, (all.len(), wins));
            all.push((next, 1));
        }
    }
    all
}

/// A reign, or the time between two.
struct Span<'a> {
    reign: Option<&'a Reign<'a>>,
    from: &'a Observation,
    until: Option<&'a Observation>,
    /// Whether some voter speaks of a leader that no log names.
    is_uncertain: bool,
}

impl<'a> Teller<'a> {
    fn moment(&self, line: &Observation) -> Moment {
        Moment {
            time: self.words.has_times.then(|| timestamps::text(line.time)),
            offset: (line.time - self.course.lines[0].time) as f64 / SECOND as f64,
            at: Location {
                file: self.files[line.place.file as usize].clone(),
                line: line.place.line,
            },
        }
    }

    fn seconds(&self, time: Time) -> Option<f64> {
        self.words.has_times.then(|| time.max(0) as f64 / SECOND as f64)
    }

    fn id(&self, server: Id) -> String {
        self.course.cluster.glossary.name(server).to_owned()
    }

    /// Returns whether the servers without a log could elect a leader among themselves.
    fn is_partial(&self) -> bool {
        let Cluster { logs, glossary, .. } = self.course.cluster;
        let mut unlogged = campaigns::Peers::default();
        for line in &self.course.lines {
            let named = glossary.members(line.voters()).iter().chain(&line.peer);
            unlogged.add(named.copied().filter(|id| !logs.contains_key(id)));
        }
        unlogged.0.len() >= logs.len()
    }

    fn summary(&self, campaigns: &[Campaign<'_>], leaderless: Time) -> String {
        let counted =
            |count: usize, noun| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
        let lines = &self.course.lines;
        let length = self.words.lasting("in", lines[0], lines.last().copied());
        let mut text = format!(
            "{} and {}{length}",
            counted(self.reigns.len(), "leader"),
            counted(campaigns.len(), "election")
        );
        if self.words.has_times && leaderless > 0 {
            text += &format!("; {} without a leader", duration(leaderless));
        }
        if self.is_partial() {
            text += ". Servers whose logs are missing may have had other leaders";
        }
        text
    }

    fn spans(&'a self, campaigns: &[Campaign<'a>]) -> Vec<Span<'a>> {
        let gap = |from: &'a Observation, until: Option<&'a Observation>| {
            let rest = &campaigns[campaigns.partition_point(|one| one.begin.time < from.time)..];
            let within =
                rest.iter().take_while(|one| until.is_none_or(|until| one.begin.time < until.time));
            let is_uncertain =
                within.filter(|one| one.outcome == Outcome::HasLeader).nth(2).is_some();
            until.is_none_or(|until| until.time > from.time).then_some(Span {
                reign: None,
                from,
                until,
                is_uncertain,
            })
        };
        let (mut spans, mut since) = (Vec::new(), campaigns.first().map(|first| first.begin));
        for reign in &self.reigns {
            spans.extend(since.and_then(|from| gap(from, Some(reign.begin))));
            spans.push(Span {
                reign: Some(reign),
                from: reign.begin,
                until: reign.end,
                is_uncertain: false,
            });
            since = reign.end;
        }
        spans.extend(since.and_then(|from| gap(from, None)));
        spans
    }

    fn period(&self, &Span { reign, from, until, .. }: &Span<'_>) -> Period {
        let nobody = || format!("no leader is known{}", self.words.lasting("for", from, until));
        Period {
            server: reign.map(|reign| self.id(reign.leader)),
            term: reign.and_then(|reign| reign.term),
            from: self.moment(from),
            until: until.map(|until| self.moment(until)),
            seconds: until.and_then(|until| self.seconds(until.time - from.time)),
            ended: until.and(reign).map(|reign| reign.cause),
            sentence: reign.map_or_else(nobody, |reign| self.words.reign(reign)),
        }
    }

    /// Returns why a campaign began, the line that shows it, and the leader before it.
    fn cause(&self, campaign: &Campaign<'a>) -> (Cause, Option<&'a Observation>, Option<Id>) {
        let (time, prelude) = (latest(campaign.begin.time), campaign.prelude);
        let earlier = &self.reigns[..self.reigns.partition_point(|reign| reign.begin.time <= time)];
        let is_former = |reign: &&Reign<'_>| match (reign.term, campaign.term) {
            (Some(old), Some(new)) => old < new,
            _ => reign.begin.time < campaign.begin.time || reign.begin.leader().is_none(),
        };
        let former = earlier.iter().rfind(is_former);
        let has_ended = |reign: &&Reign<'_>| match (reign.cause, reign.end) {
            (Cause::Transfer, _) => campaign.outcome == Outcome::Won,
            (Cause::LeaderDown, Some(end)) => end.time <= time + SECOND,
            (Cause::LostQuorum | Cause::Removed, Some(end)) => end.time <= time,
            (Cause::Deposed, Some(end)) => end.time + SECOND / 10 < campaign.begin.time,
            _ => false,
        };
        let (cause, clue) = match (prelude, former.filter(has_ended)) {
            (Some(line), _) if line.kind == Kind::TakesOver => (Cause::Transfer, prelude),
            _ if campaign.is_retry() => (Cause::Retry, None),
            (Some(line), _) if line.is_start() => (Cause::Start, None),
            (Some(_), _) => return (Cause::LostQuorum, prelude, Some(campaign.candidate)),
            (_, Some(reign)) => (reign.cause, reign.clue),
            _ if former.is_none() && campaign.begin.is_fresh() => (Cause::Start, None),
            _ if campaign.is_own()
                && former.is_none_or(|reign| reign.leader != campaign.candidate) =>
            {
                (Cause::Timeout, None)
            }
            _ => (Cause::Unknown, None),
        };
        (cause, clue, former.map(|reign| reign.leader))
    }

    /// Returns the latest warning of each kind just before a campaign. Lost peers are common, and come last.
    fn warnings(&self, campaign: &Campaign<'_>, former: Option<Id>) -> Vec<&'a Observation> {
        let time = campaign.begin.time;
        let since =
            self.reigns[..self.reigns.partition_point(|reign| reign.begin.time < time)].last();
        let from = (time - JUST_BEFORE).max(since.map_or(0, |reign| reign.begin.time));
        let (lost, mut found) = (Kind::Warns(Warning::LostPeer), Vec::<&Observation>::new());
        for line in self.course.between(from, latest(time)).iter().rev().take(1000) {
            let matters = line.kind != lost
                || Some(line.author) == former && line.time > time - JUST_BEFORE / 3
                || line.author == campaign.candidate
                    && line.peer.is_some_and(|peer| campaign.silent().0.contains(&peer))
                || line.peer == former;
            let is_new = found.iter().all(|known| {
                (known.kind, known.peer.or(Some(known.author)))
                    != (line.kind, line.peer.or(Some(line.author)))
            });
            found
                .extend((matches!(line.kind, Kind::Warns(_)) && matters && is_new).then_some(line));
        }
        found.sort_cold_by_key(|line| line.kind == lost);
        found.truncate(MOST_WARNINGS);
        found
    }

    fn election(&self, campaign: &Campaign<'a>, count: u64) -> Election {
        let (cause, clue, former) = self.cause(campaign);
        let is_sudden = !matches!(cause, Cause::Retry | Cause::Transfer | Cause::Start);
        let mut lines = if is_sudden { self.warnings(campaign, former) } else { Vec::new() };
        lines.extend(
            clue.into_iter().chain(
                campaign.refusals.iter().copied().filter(|_| campaign.outcome != Outcome::Won),
            ),
        );
        lines.sort_cold_by_key(|line| line.time);
        let clue = |line: &Observation| Clue {
            moment: self.moment(line),
            is_warning: matches!(line.kind, Kind::Warns(_)),
            sentence: self.words.clue(line),
        };
        Election {
            candidate: self.id(campaign.candidate),
            term: campaign.term,
            count,
            from: self.moment(campaign.begin),
            until: self.moment(campaign.end),
            cause,
            outcome: campaign.outcome,
            winner: campaign.winner.map(|winner| self.id(winner)),
            silent: campaign.silent().0.iter().map(|server| self.id(*server)).collect(),
            sentence: self.words.election(campaign, count, cause, former),
            evidence: lines.into_iter().map(clue).collect(),
        }
    }

    fn lane(&self, server: Id, lines: &'a [Observation], pace: &Pace<'_>) -> Lane {
        let (mut roles, mut before) = (Vec::<(&str, &Observation)>::new(), None::<&Observation>);
        for line in pace.over(lines) {
            if let Some(before) = before.filter(|_| line.is_start() && !roles.is_empty()) {
                // A crash leaves no line, but its peers notice it.
                roles.extend(
                    self.course.loss_of(server, before.time, line.time).map(|loss| ("down", loss)),
                );
            }
            // A server that is being stopped may still hand over.
            let is_stopping = roles.last().is_some_and(|(role, since)| {
                *role == "down" && line.time - since.time < 10 * SECOND
            });
            roles.extend(
                line.kind
                    .role()
                    .filter(|_| line.is_start() || !is_stopping)
                    .map(|role| (role, line)),
            );
            before = if line.is_preamble() { before } else { Some(line) };
        }
        roles.dedup_by_key(|(role, _)| *role);
        let change = |(role, line): &(&'static str, &Observation)| RoleChange {
            role,
            from: self.moment(line),
        };
        let roles = roles[roles.len().saturating_sub(3 * MOST)..].iter().map(change).collect();
        Lane { server: self.id(server), label: self.words.name(server), roles }
    }
}
