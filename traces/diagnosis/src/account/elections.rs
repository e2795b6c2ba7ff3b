//! Finds how each campaign ended, with the lines of the voters, and merges campaigns that belong together.

use std::collections::BTreeMap;
use std::ops::Range;

use base::pace::Pace;
use base::sort::SharedSort;
use rustc_hash::{FxHashMap, FxHashSet};

use super::ElectionOutcome;
use super::campaigns::{Campaign, own};
use super::timeline::{AT_ONCE, DETECTION};
use conformance::observed::{Answer, Cluster, Id, Kind, Observation, SECOND, Term, Time};

/// Number of campaigns on each side among which one of the same election is looked for.
const NEIGHBOURS: usize = 32;

/// Voters that are reachable answer within this time.
const ROUND_TRIP: Time = SECOND / 2;

/// A voter that was paused answers requests of this age.
const OLDEST_REQUEST: Time = 60 * SECOND;

/// Returns all campaigns, by their beginning; `None` after a stop.
pub(super) fn find<'a>(cluster: &'a Cluster, pace: &Pace<'_>) -> Option<Vec<Campaign<'a>>> {
    let mut by_candidate: BTreeMap<_, _> =
        cluster.logs.iter().map(|(id, lines)| (*id, own(lines, cluster, pace))).collect();
    let mut contested = FxHashSet::default();
    let answers = cluster.merged(pace, &|line| matches!(line.kind, Kind::Answers { .. })).ok()?;
    for line in pace.over(answers) {
        match line.peer {
            Some(candidate) => {
                add_answer(by_candidate.entry(candidate).or_default(), candidate, line, cluster)
            }
            None => contested.extend(line.term),
        }
    }
    let mut all = pace.collect(by_candidate.into_values().flatten()).ok()?;
    all.sort_cold_by_key(|campaign| (campaign.begin.time, campaign.term));
    let winners = winners(cluster, pace);
    for campaign in pace.over(&mut all).filter(|campaign| campaign.outcome != ElectionOutcome::Won)
    {
        let winner = campaign
            .term
            .and_then(|term| winners.get(&term))
            .filter(|(winner, time)| is_result(campaign, *winner, *time))
            .map(|(winner, _)| *winner);
        campaign.outcome =
            outcome(campaign, winner, campaign.term.is_some_and(|term| contested.contains(&term)));
        campaign.winner = winner
            .filter(|_| matches!(campaign.outcome, ElectionOutcome::Won | ElectionOutcome::Lost))
            .or(campaign.winner);
    }
    pace.check().ok()?;
    Some(join(all))
}

/// Returns the leader of each term, with the first time at which a line names it.
fn winners(cluster: &Cluster, pace: &Pace<'_>) -> FxHashMap<Term, (Id, Time)> {
    let mut winners = FxHashMap::default();
    for line in pace.over(cluster.lines()) {
        let leader = if line.kind == Kind::Led { line.past_leader() } else { line.leader() };
        if let Some((term, leader)) = line.term.zip(leader) {
            let first = winners.entry(term).or_insert((leader, line.time));
            *first = if line.time < first.1 { (leader, line.time) } else { *first };
        }
    }
    winners
}

/// Returns whether the winner of a campaign's term has won that campaign. After a restore, terms are used again.
fn is_result(campaign: &Campaign<'_>, winner: Id, time: Time) -> bool {
    // In some libraries, a pre-vote has the term that its candidate may win later.
    let has_failed_before = winner == campaign.candidate && campaign.has_ended;
    !has_failed_before
        && (campaign.begin.time - DETECTION..=campaign.end.time + DETECTION).contains(&time)
}

fn around(index: usize, all: &[Campaign<'_>]) -> Range<usize> {
    index.saturating_sub(NEIGHBOURS)..all.len().min(index + NEIGHBOURS)
}

/// Adds the line of a voter to the campaign that it answers, or begins one that no line of its candidate shows.
fn add_answer<'a>(
    campaigns: &mut Vec<Campaign<'a>>,
    candidate: Id,
    line: &'a Observation,
    cluster: &Cluster,
) {
    let new = Campaign::new(candidate, line, None);
    let next = campaigns.partition_point(|campaign| campaign.begin.time <= line.latest());
    let by_term = || around(next, campaigns).find(|at| campaigns[*at].term == new.term);
    let by_time = next.checked_sub(1).filter(|at| {
        let last = &campaigns[*at];
        let has_answered =
            last.granted.0.contains(&line.author) || last.reached().0.contains(&line.author);
        let is_next = !last.is_own() && has_answered && (new.is_pre || !last.is_pre);
        line.time <= last.end.time + AT_ONCE
            && !is_next
            && (new.term.is_none() || last.is_pre && !last.is_own())
    });
    let is_logged = cluster.logs.get(&candidate).is_some_and(|lines| {
        (lines[0].time..=lines[lines.len() - 1].time + OLDEST_REQUEST).contains(&line.time)
    });
    let campaign = match new.term.and_then(|_| by_term()).or(by_time) {
        Some(at) => &mut campaigns[at],
        None if is_logged && new.term.is_none() => return,
        None => {
            campaigns.insert(next, new.clone());
            &mut campaigns[next]
        }
    };
    let is_granted = matches!(line.kind, Kind::Answers { answer: Answer::Granted, .. });
    if !campaign.is_own()
        && campaign.outcome != ElectionOutcome::Won
        && (campaign.is_pre || !new.is_pre)
    {
        if campaign.is_pre != new.is_pre {
            campaign.granted.0.clear();
        }
        (campaign.term, campaign.is_pre, campaign.end) =
            (new.term.or(campaign.term), new.is_pre, line);
        campaign.granted.add(is_granted.then_some(line.author));
    }
    let is_in_time =
        line.time <= campaign.end.time + AT_ONCE || campaign.heard.0.contains(&line.author);
    if !is_granted
        && is_in_time
        && campaign.refusals.iter().all(|known| known.author != line.author)
    {
        campaign.refusals.push(line);
    }
}

fn outcome(campaign: &Campaign<'_>, winner: Option<Id>, is_contested: bool) -> ElectionOutcome {
    let Campaign { begin, end, has_ended, .. } = *campaign;
    let has = |answer| !campaign.refusers(answer).0.is_empty();
    let has_waited = end.time - begin.time > ROUND_TRIP
        || end.kind == Kind::TimesOut
        || has_ended && (campaign.is_retry() || end.is_candidacy());
    // Some libraries log only the requests that fail, and no votes.
    let shows_votes = campaign.is_joint()
        || campaign.others.is_some_and(|others| campaign.asked.0.len() >= others.max(1));
    let has_failed = has_ended || end.kind == Kind::TimesOut || campaign.is_joint() && has_waited;
    let has_new_term = end.kind == Kind::Follower && end.term > campaign.term.or(begin.term);
    match winner {
        Some(winner) if winner == campaign.candidate => ElectionOutcome::Won,
        _ if campaign.winner.is_some() => ElectionOutcome::Elected,
        // The voters whose logs are missing may have made it win.
        None if !has_failed => ElectionOutcome::Unknown,
        _ if campaign.is_joint() && end.kind == Kind::Follower => ElectionOutcome::HasLeader,
        _ if has(Answer::LogTooShort) => ElectionOutcome::LogTooShort,
        _ if has(Answer::HasLeader) => ElectionOutcome::HasLeader,
        _ if campaign.is_outdated => ElectionOutcome::Outdated,
        _ if has_failed && has_waited && shows_votes && campaign.reached().0.is_empty() => {
            ElectionOutcome::NoAnswer
        }
        Some(_) => ElectionOutcome::Lost,
        _ if has(Answer::HasVoted) || is_contested => ElectionOutcome::SplitVote,
        _ if has_new_term && !has_waited => ElectionOutcome::Outdated,
        _ => ElectionOutcome::NoMajority,
    }
}

/// Makes one election of the joint campaigns that end with the same winner. The earliest of them has begun it.
fn join(mut all: Vec<Campaign<'_>>) -> Vec<Campaign<'_>> {
    let mut is_merged = vec![false; all.len()];
    for won in 0..all.len() {
        if all[won].winner.is_none() || !all[won].is_joint() {
            continue;
        }
        let (begin, end) = (all[won].begin.time, all[won].end.time);
        for other in around(won, &all) {
            let one = &all[other];
            let overlaps = one.begin.time < end
                && one.end.time + AT_ONCE * Time::from(!one.has_ended) >= begin;
            let has_agreed = match one.outcome {
                ElectionOutcome::HasLeader => {
                    one.end.peer.is_none() || one.end.peer == all[won].winner
                }
                outcome => outcome == ElectionOutcome::Unknown,
            };
            if !has_agreed || !overlaps || std::mem::replace(&mut is_merged[other], true) {
                continue;
            }
            if one.begin.time < all[won].begin.time {
                let first = one.clone();
                all[won].begin_with(&first);
            }
        }
    }
    let mut is_merged = is_merged.into_iter();
    all.retain(|_| is_merged.next() == Some(false));
    all.sort_cold_by_key(|campaign| campaign.begin.time);
    all
}

/// Merges the consecutive campaigns of a candidate that fail in the same way, and counts them.
pub(super) fn merge_repeats<'a>(
    campaigns: Vec<Campaign<'a>>,
    pace: &Pace<'_>,
) -> Vec<Campaign<'a>> {
    let mut all = Vec::<Campaign<'_>>::new();
    let mut latest_of = BTreeMap::<Id, usize>::new();
    let mut latest_win = None;
    for next in pace.over(campaigns) {
        match latest_of.get(&next.candidate) {
            Some(&index) if is_repeat(&all[index], &next, latest_win < Some(index)) => {
                all[index].end = next.end;
                all[index].has_ended = next.has_ended;
                all[index].count += 1;
            }
            _ => {
                latest_of.insert(next.candidate, all.len());
                latest_win =
                    (next.outcome == ElectionOutcome::Won).then_some(all.len()).or(latest_win);
                all.push(next);
            }
        }
    }
    all
}

fn is_repeat(first: &Campaign<'_>, next: &Campaign<'_>, is_same_reign: bool) -> bool {
    let course = |one: &Campaign<'_>| {
        let choice = one.end.peer.filter(|_| one.end.kind == Kind::Follower);
        let refusal = one.refusals.iter().filter_map(|line| line.answer()).min();
        (one.outcome, refusal, one.is_pre, one.winner, choice, one.silent(), one.granted.clone())
    };
    let follows_soon =
        is_same_reign && next.prelude.is_none() && next.begin.time - first.end.time < DETECTION;
    !matches!(next.outcome, ElectionOutcome::Won | ElectionOutcome::Lost)
        && course(first) == course(next)
        && (next.is_retry() || follows_soon)
}
