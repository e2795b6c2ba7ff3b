//! Chooses the errors and warnings that may explain the end of a reign, or an election.

use std::cmp::Reverse;

use base::sort::SharedSort;

use super::campaigns::Campaign;
use super::endings::End;
use super::motives::Motive;
use super::reigns::Reign;
use super::timeline::{AT_ONCE, DETECTION, Timeline};
use super::{Cause, ElectionOutcome};
use conformance::observed::{Id, Kind, Observation, Problem, SECOND, Time, Trouble, Weight};

/// Warnings bear on an election if they come this shortly before it.
const JUST_BEFORE: Time = 15 * SECOND;

/// Greatest number of troubles that one election or reign cites, so that its entry stays a few lines long.
const MOST_QUOTES: usize = 3;
/// Greatest number of lost connections that an election cites. Every outage causes many.
const MOST_LOST_PEERS: usize = 2;

/// A flood is searched only this far.
const MOST_LINES: usize = 1000;

/// A trouble of a server, with its time on the common clock.
#[derive(Clone, Copy)]
pub(super) struct Cited<'a> {
    pub server: Id,
    pub time: Time,
    pub trouble: &'a Trouble,
    /// False for a possible cause.
    pub is_certain: bool,
}

/// The period around an event in which troubles may explain it.
struct Search {
    from: Time,
    event: Time,
    until: Time,
    /// The server whose errors count even if Quorate does not know them.
    suspect: Option<Id>,
    /// Whether a majority was missing, which stopped peers and failed connections would explain.
    lacks_peers: bool,
}

pub(super) fn of_end<'a>(
    timeline: &Timeline<'a>,
    reign: &Reign<'_>,
    end: &End<'a>,
) -> Vec<Cited<'a>> {
    let certain = |(time, trouble)| Cited { server: reign.leader, time, trouble, is_certain: true };
    let in_clue = end.clue.and_then(|clue| {
        let mut near =
            timeline.cluster.troubles(clue.author, clue.time - AT_ONCE, clue.time + AT_ONCE);
        near.find(|(_, trouble)| trouble.place == clue.place)
    });
    let mut cited = Vec::from_iter(end.death.or(in_clue).map(certain));
    let is_named =
        cited.iter().any(|one| one.trouble.problem.is_some_and(|problem| problem != Problem::EXIT));
    if is_named || matches!(end.cause, Cause::Transfer | Cause::Removed) {
        return cited;
    }
    // A leader reports a stall only when it is over.
    let awakening =
        reign.after.filter(|line| !line.is_start()).map_or(end.at.time, |line| line.time);
    let since = if reign.begin.is_claim() { reign.begin.time } else { 0 };
    let search = Search {
        from: since.max(end.at.time - DETECTION),
        event: end.at.time,
        until: awakening.clamp(end.at.time, end.at.time + DETECTION) + AT_ONCE,
        suspect: Some(reign.leader),
        lacks_peers: matches!(end.cause, Cause::LostQuorum | Cause::Unknown),
    };
    search.add_to(&mut cited, timeline);
    cited
}

/// `since` is the time at which the last leader before the campaign took office.
pub(super) fn of_election<'a>(
    timeline: &Timeline<'a>,
    campaign: &Campaign<'_>,
    cause: Cause,
    since: Time,
) -> Vec<Cited<'a>> {
    let has_failed = !matches!(
        campaign.outcome,
        ElectionOutcome::Won | ElectionOutcome::Lost | ElectionOutcome::Outdated
    );
    let lacks_peers = matches!(
        campaign.outcome,
        ElectionOutcome::NoAnswer
            | ElectionOutcome::NoMajority
            | ElectionOutcome::Elected
            | ElectionOutcome::Unknown
    );
    let is_unexplained = matches!(cause, Cause::Timeout | Cause::Unknown);
    let (begin, end) = (campaign.begin.time, campaign.end.time);
    let search = Search {
        from: match (cause, campaign.prelude) {
            (Cause::Retry, _) => begin,
            (Cause::Start, Some(start)) => start.time,
            _ => since.max(begin - JUST_BEFORE),
        },
        event: if has_failed { end } else { begin },
        until: match has_failed {
            true if campaign.has_ended => campaign.end.latest(),
            true => end + DETECTION,
            false => campaign.begin.latest(),
        },
        suspect: (lacks_peers || is_unexplained)
            .then(|| campaign.winner.filter(|_| has_failed).unwrap_or(campaign.candidate)),
        lacks_peers,
    };
    let mut cited = Vec::new();
    if has_failed || is_unexplained || matches!(cause, Cause::LostQuorum | Cause::Deposed) {
        search.add_to(&mut cited, timeline);
    }
    cited
}

impl Search {
    fn counts(&self, server: Id, time: Time, trouble: &Trouble) -> bool {
        let is_suspect = Some(server) == self.suspect;
        match trouble.weight {
            Weight::Symptom => false,
            Weight::Warning => is_suspect && self.lacks_peers,
            Weight::Error => is_suspect,
            _ if trouble.problem == Some(Problem::SIGNAL) => self.lacks_peers && !is_suspect,
            Weight::Cause => true,
            // The later end of a bystander is a consequence at most.
            Weight::Fatal | Weight::Alarm => {
                is_suspect || self.lacks_peers || time <= self.event + AT_ONCE / 2
            }
        }
    }

    /// Adds the gravest known causes on any server, and the nearest other error of the suspect.
    fn add_to<'a>(&self, cited: &mut Vec<Cited<'a>>, timeline: &Timeline<'a>) {
        let mut found = Vec::new();
        for &server in timeline.cluster.logs.keys().filter(|_| timeline.has_times) {
            let troubles =
                timeline.cluster.troubles(server, self.from, self.until).take(MOST_LINES);
            let grave = troubles.filter(|(time, trouble)| self.counts(server, *time, trouble));
            found.extend(grave.map(|(time, trouble)| Cited {
                server,
                time,
                trouble,
                is_certain: false,
            }));
        }
        found.sort_cold_by_key(|one| {
            (
                Reverse(one.trouble.weight),
                Some(one.server) != self.suspect,
                (one.time - self.event).abs(),
            )
        });
        for one in found {
            let is_needed = match one.trouble.weight {
                Weight::Symptom | Weight::Warning => cited.is_empty(),
                Weight::Error => cited.iter().all(|known| known.trouble.weight != Weight::Error),
                _ => true,
            };
            if is_needed
                && cited.len() < MOST_QUOTES
                && !cited.iter().any(|known| known.trouble.repeats(one.trouble))
            {
                cited.push(one);
            }
        }
    }
}

/// Returns the latest lines before a campaign in which the former leader or the candidate loses a peer, or is lost.
pub(super) fn lost_peers<'a>(
    timeline: &Timeline<'a>,
    campaign: &Campaign<'_>,
    motive: Motive<'_>,
    since: Time,
) -> Vec<&'a Observation> {
    if matches!(motive.cause, Cause::Retry | Cause::Transfer | Cause::Start) {
        return Vec::new();
    }
    let silent = campaign.silent();
    let matters = |line: &Observation| {
        let is_silent = line.author == campaign.candidate
            && line.peer.is_some_and(|peer| silent.0.contains(&peer));
        is_silent || [Some(line.author), line.peer].contains(&motive.former)
    };
    let time = campaign.begin.time;
    let mut found = Vec::<&Observation>::new();
    for line in timeline
        .between(since.max(time - JUST_BEFORE), campaign.begin.latest())
        .iter()
        .rev()
        .take(MOST_LINES)
    {
        if line.kind == Kind::LosesPeer
            && matters(line)
            && found.iter().all(|known| known.peer != line.peer)
        {
            found.push(line);
        }
    }
    found.truncate(MOST_LOST_PEERS);
    found
}
