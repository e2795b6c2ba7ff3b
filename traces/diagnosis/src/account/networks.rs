//! Recognises the partial networks of `check --network`. In each of them, servers reach only one hub.

use base::pace::Pace;

use super::ElectionOutcome;
use super::campaigns::Campaign;
use super::peers::Peers;
use super::timeline::{AT_ONCE, Timeline};
use conformance::observed::{Answer, Id, Kind, Observation, SECOND, Time};

/// Number of elections that make a pattern. Two can happen by chance, as after a split vote.
const REPEATS: usize = 3;

/// The elections of a pattern follow each other within this time.
const LONGEST_PAUSE: Time = 60 * SECOND;

/// A voter's clock may be this far behind the candidate's.
const CLOCK_ERROR: Time = SECOND / 10;

/// A flood is searched only this far for the answers to a candidate.
const MOST_LINES: usize = 200;

/// Repeated elections in which some servers reach only one hub.
pub(super) struct Star<'a> {
    pub network: &'static str,
    pub hub: Id,
    /// The candidates that reach only the hub.
    pub spokes: Peers,
    pub elections: usize,
    pub begin: &'a Observation,
}

/// Returns the longest occurrence of each network.
pub(super) fn find<'a>(
    timeline: &Timeline<'a>,
    campaigns: &[Campaign<'a>],
    pace: &Pace<'_>,
) -> Vec<Star<'a>> {
    let (mut stars, mut rest) = (Vec::<Star<'_>>::new(), campaigns);
    while let [first, later @ ..] = rest
        && pace.goes_on()
    {
        let Some(hub) = only_contact(timeline, first) else {
            rest = later;
            continue;
        };
        let fits = |pair: &&[Campaign<'_>]| {
            pair[1].begin.time - pair[0].end.time < LONGEST_PAUSE
                && (pair[1].candidate == hub
                    || pair[1].outcome == ElectionOutcome::NoAnswer
                    || only_contact(timeline, &pair[1]) == Some(hub))
        };
        let run;
        (run, rest) = rest.split_at(1 + pace.over(rest.windows(2)).take_while(fits).count());
        if let Some(new) = star(timeline, hub, run)
            && !timeline.holes.are_near(new.begin.time, new.begin.time)
            && stars.iter().all(|old| old.network != new.network || old.elections < new.elections)
        {
            stars.retain(|old| old.network != new.network);
            stars.push(new);
        }
    }
    stars
}

/// Returns the one server that a candidate has exchanged messages with.
fn only_contact(timeline: &Timeline<'_>, campaign: &Campaign<'_>) -> Option<Id> {
    // A joint election needs no more answers once it has a winner.
    if campaign.is_joint() && campaign.outcome != ElectionOutcome::NoMajority {
        return None;
    }
    let mut contacts = campaign.reached();
    // A winner does not log the votes that come after its majority.
    let around = timeline
        .between(campaign.begin.time - CLOCK_ERROR, campaign.end.time + AT_ONCE)
        .iter()
        .take(MOST_LINES);
    let is_contact = |line: &&&Observation| {
        line.peer == Some(campaign.candidate)
            && line.term == campaign.term
            && matches!(line.kind, Kind::Answers { .. } | Kind::Follows)
    };
    contacts.add(
        around.filter(is_contact).map(|line| line.author).filter(|id| *id != campaign.candidate),
    );
    match contacts.0[..] {
        [hub] if campaign.is_own() && campaign.asked.0.iter().any(|asked| *asked != hub) => {
            Some(hub)
        }
        _ => None,
    }
}

fn star<'a>(timeline: &Timeline<'a>, hub: Id, run: &[Campaign<'a>]) -> Option<Star<'a>> {
    let outer: Vec<_> = run
        .iter()
        .filter(|campaign| {
            campaign.candidate != hub && campaign.outcome != ElectionOutcome::NoAnswer
        })
        .collect();
    let (first, last) = (outer.first()?, outer.get(REPEATS - 1..)?.last()?);
    let (mut spokes, mut voters) = (Peers::default(), Peers::default());
    spokes.add(outer.iter().map(|campaign| campaign.candidate));
    voters.add(
        outer
            .iter()
            .flat_map(|campaign| campaign.asked.0.iter().copied())
            .chain([hub, first.candidate]),
    );
    // A server that is down answers nobody either, but then the hub does not go on following it.
    let follows_third =
        outer.iter().filter(|campaign| campaign.outcome == ElectionOutcome::HasLeader).count()
            >= REPEATS
            && timeline.between(0, last.begin.time).iter().rev().find_map(|line| line.leader())
                != Some(hub);
    let take_turns =
        outer.windows(2).filter(|pair| pair[0].candidate != pair[1].candidate).count() >= 2;
    let is_behind = run.iter().any(|campaign| {
        campaign.candidate == hub && !campaign.refusers(Answer::LogTooShort).0.is_empty()
    });
    let network = match voters.0.len() {
        3 if follows_third || take_turns => "chained",
        5 if take_turns && is_behind => "constrained-election",
        5 if take_turns => "quorum-loss",
        _ => return None,
    };
    Some(Star { network, hub, spokes, elections: outer.len(), begin: first.begin })
}
