//! Puts reigns and campaigns together into an [`Account`].

use base::pace::Pace;
use base::sort::SharedSort;

use super::campaigns::Campaign;
use super::endings::{self, Dating, Point, Tenure};
use super::evidence::{self, Cited};
use super::lengths::Length;
use super::peers::Peers;
use super::timeline::Timeline;
use super::vacancies::{self, Office, Span};
use super::words::Words;
use super::{
    Account, Clue, Election, ElectionOutcome, Lane, Moment, Pattern, Period, RoleChange, clock,
    elections, holes, lanes, motives, networks, reigns,
};
use conformance::observed::{Cluster, Id, Kind, Observation, SECOND, Time, time_as_text};
use conformance::{Listed, Location};

/// Greatest number of elections in an account, which keeps its JSON and its page small. The latest ones stay.
const MOST_ELECTIONS: usize = 1000;
/// An election leads to two periods: one without a leader, and one with a leader.
const MOST_PERIODS: usize = 2 * MOST_ELECTIONS;
/// In an election, a server may become candidate, leader and follower again.
const MOST_ROLES: usize = 3 * MOST_ELECTIONS;

/// Turns reigns and campaigns into the entries of an account.
struct Builder<'a> {
    timeline: &'a Timeline<'a>,
    tenures: &'a [Tenure<'a>],
    words: Words<'a>,
    files: &'a [String],
}

/// Returns `None` if the lines show neither a leader nor an election, or after a stop.
pub(crate) fn tell(
    mut cluster: Cluster,
    files: &[String],
    protocol: &dyn Listed,
    pace: &Pace<'_>,
) -> Option<Account> {
    let has_times = cluster.has_times();
    holes::forget_doubtful_terms(&mut cluster);
    clock::set_times(&mut cluster, has_times, pace);
    let timeline = &Timeline::new(&cluster, has_times, pace)?;
    let tenures = &endings::find(timeline, &reigns::find(timeline, pace), pace);
    let campaigns = elections::find(&cluster, pace)?;
    if tenures.is_empty() && campaigns.is_empty() {
        return None;
    }
    let words = Words::new(&cluster, cluster.setting.unit.unwrap_or(protocol.term()), has_times);
    let builder = Builder { timeline, tenures, words, files };
    let pattern = |star: networks::Star<'_>| Pattern {
        network: star.network,
        from: builder.moment(star.begin),
        sentence: builder.words.star(&star),
        remedy: protocol.remedy(star.network),
    };
    let patterns = networks::find(timeline, &campaigns, pace).into_iter().map(pattern).collect();
    let account = builder.account(campaigns, patterns, pace);
    pace.check().ok().map(|()| account)
}

fn latest<T>(rows: &[T], most: usize) -> &[T] {
    &rows[rows.len().saturating_sub(most)..]
}

impl<'a> Builder<'a> {
    fn account(
        &self,
        campaigns: Vec<Campaign<'a>>,
        patterns: Vec<Pattern>,
        pace: &Pace<'_>,
    ) -> Account {
        let first = campaigns.first().map(|first| first.begin.into());
        let spans = vacancies::spans(self.timeline, self.tenures, first, pace);
        // A fatal error may come after the last sentence.
        let last = Point::from(self.timeline.last());
        let end =
            spans.last().map(|span| span.from).filter(|from| from.time > last.time).unwrap_or(last);
        let total = |is_it: fn(Office<'_>) -> bool| {
            let chosen = spans.iter().filter(|span| is_it(span.office));
            chosen
                .map(|span| Length::between(span.from, span.until.unwrap_or(end)))
                .fold(Length::ZERO, Length::plus)
        };
        let leaderless = total(|office| office.is_vacant());
        let unknown = total(|office| matches!(office, Office::Unknown));
        let summary = self.summary(campaigns.len(), end, leaderless, unknown);
        let rows = elections::merge_repeats(campaigns, pace);
        let leaders =
            Vec::from_iter(latest(&spans, MOST_PERIODS).iter().map(|span| self.period(span)));
        let elections =
            Vec::from_iter(latest(&rows, MOST_ELECTIONS).iter().map(|row| self.election(row)));
        Account {
            summary,
            clock: match (self.timeline.has_times, self.timeline.cluster.glossary.has_zones) {
                (false, _) => "none",
                (true, true) => "utc",
                (true, false) => "as-written",
            },
            end: self.moment(end),
            leaderless_seconds: self.seconds(leaderless.nominal),
            unknown_seconds: self.seconds(unknown.nominal),
            omitted: (spans.len() - leaders.len() + rows.len() - elections.len()) as u64,
            leaders,
            elections,
            patterns,
            lanes: self.lanes(pace),
        }
    }

    fn moment(&self, point: impl Into<Point>) -> Moment {
        let Point { time, place, .. } = point.into();
        Moment {
            time: self.timeline.has_times.then(|| time_as_text(time)),
            offset: (time - self.timeline.lines[0].time) as f64 / SECOND as f64,
            at: Location::of(place, self.files),
        }
    }

    fn seconds(&self, time: Time) -> Option<f64> {
        self.timeline.has_times.then(|| time.max(0) as f64 / SECOND as f64)
    }

    fn id(&self, server: Id) -> String {
        self.timeline.cluster.glossary.name(server).to_owned()
    }

    fn ids(&self, servers: &Peers) -> Vec<String> {
        servers.0.iter().map(|server| self.id(*server)).collect()
    }

    fn summary(&self, elections: usize, end: Point, leaderless: Length, unknown: Length) -> String {
        let counted = |count: usize, noun| match count {
            0 => format!("no known {noun}"),
            1 => format!("1 {noun}"),
            _ => format!("{count} {noun}s"),
        };
        let length = self.words.lasting("in", Length::between(self.timeline.lines[0], end));
        let mut text = format!(
            "{} and {}{length}",
            counted(self.tenures.len(), "leader"),
            counted(elections, "election")
        );
        text[..1].make_ascii_uppercase();
        if self.timeline.has_times && leaderless.nominal > 0 {
            text += &format!("; {leaderless} without a leader");
        }
        if self.timeline.has_times && unknown.nominal > 0 {
            text += &format!("; for {unknown}, the lines do not show whether anybody led");
        }
        let logs = &self.timeline.cluster.logs;
        if self.timeline.mentioned.iter().filter(|id| !logs.contains_key(id)).count() >= logs.len()
        {
            text += ". Servers whose logs are missing may have had other leaders";
        }
        text
    }

    fn period(&self, span: &Span<'a>) -> Period {
        let length = span.until.map(|until| Length::between(span.from, until));

        let gap = Period {
            server: None,
            term: None,
            from: self.moment(span.from),
            until: span.until.map(|until| self.moment(until)),
            seconds: length.and_then(|length| self.seconds(length.nominal)),
            least_seconds: length.and_then(|length| self.seconds(length.least)),
            most_seconds: length.and_then(|length| self.seconds(length.most?)),
            is_certain: span.office.is_vacant(),
            ended: None,
            sentence: self.words.gap(span.office, length),
            evidence: Vec::new(),
        };
        let Office::Held(tenure @ Tenure { reign, end }) = span.office else { return gap };
        let quotes = end.iter().flat_map(|end| evidence::of_end(self.timeline, reign, end));
        Period {
            server: Some(self.id(reign.leader)),
            term: reign.term,
            is_certain: reign.begin.is_claim()
                && end.is_none_or(|end| matches!(end.dating, Dating::Exact)),
            ended: end.map(|end| end.cause),
            sentence: self.words.reign(tenure),
            evidence: quotes.map(|cited| self.quote(cited)).collect(),
            ..gap
        }
    }

    fn election(&self, campaign: &Campaign<'a>) -> Election {
        let motive = motives::of(campaign, self.timeline, self.tenures);
        let earlier =
            self.tenures.partition_point(|one| one.reign.begin.time < campaign.begin.time);
        let begin = self.tenures[..earlier].last().map(|last| last.reign.begin);
        let since = begin.filter(|line| line.leader().is_some()).map_or(0, |line| line.time);
        let quotes = evidence::of_election(self.timeline, campaign, motive.cause, since);
        let mut lines = evidence::lost_peers(self.timeline, campaign, motive, since);
        lines.extend(motive.clue);
        lines.extend(campaign.refusals.iter().filter(|_| campaign.outcome != ElectionOutcome::Won));
        lines.retain(|line| quotes.iter().all(|cited| cited.trouble.place != line.place));
        lines.sort_cold_by_key(|line| line.time);
        let quotes = quotes.into_iter().map(|cited| self.quote(cited));
        Election {
            candidate: self.id(campaign.candidate),
            term: campaign.term,
            count: campaign.count,
            from: self.moment(campaign.begin),
            until: self.moment(campaign.end),
            cause: motive.cause,
            outcome: campaign.outcome,
            winner: campaign.winner.map(|winner| self.id(winner)),
            voters: self.ids(&campaign.granted),
            silent: self.ids(&campaign.silent()),
            sentence: self.words.election(campaign, motive),
            evidence: quotes.chain(lines.into_iter().map(|line| self.clue(line))).collect(),
        }
    }

    fn clue(&self, line: &Observation) -> Clue {
        Clue {
            moment: self.moment(line),
            is_warning: line.kind == Kind::LosesPeer,
            problem: None,
            sentence: self.words.clue(line),
        }
    }

    fn quote(&self, Cited { server, time, trouble, is_certain }: Cited<'_>) -> Clue {
        let sentence = trouble.sentence(&self.words.name(server));
        Clue {
            moment: self.moment(Point::of_trouble(time, trouble)),
            is_warning: !is_certain,
            problem: trouble.problem.map(|problem| problem.name),
            sentence: if is_certain { sentence } else { format!("possible cause: {sentence}") },
        }
    }

    fn lanes(&self, pace: &Pace<'_>) -> Vec<Lane> {
        let lane = |&server: &Id| {
            let roles = lanes::roles(self.timeline, server, self.tenures, pace);
            // A file with nothing but warnings may be of a server that has a lane already.
            if roles.is_empty() && self.timeline.cluster.glossary.files.contains(&server) {
                return None;
            }
            let change =
                |&(role, from)| RoleChange { role: lanes::name(role), from: self.moment(from) };
            let roles = latest(&roles, MOST_ROLES).iter().map(change).collect();
            Some(Lane { server: self.id(server), label: self.words.name(server), roles })
        };
        let mut all = Vec::from_iter(self.timeline.cluster.logs.keys().filter_map(lane));
        all.sort_cold_by_key(|lane| lane.label.clone());
        all
    }
}
