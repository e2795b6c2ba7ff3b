//! Finds why a campaign began.

use super::campaigns::Campaign;
use super::endings::{End, Tenure};
use super::timeline::{AT_ONCE, DETECTION, Timeline};
use super::{Cause, ElectionOutcome};
use conformance::observed::{Id, Kind, Observation, SECOND, Time};

/// A leader that hears of a higher term this shortly before a campaign may have heard of that campaign.
const MESSAGE_DELAY: Time = SECOND / 10;

/// The followers of a leader that hands over begin their joint election within this time.
const HANDOVER: Time = SECOND / 2;

/// The cause of a campaign, with the line that shows it.
#[derive(Clone, Copy)]
pub(super) struct Motive<'a> {
    pub cause: Cause,
    /// The line that shows the cause.
    pub clue: Option<&'a Observation>,
    /// The leader before the campaign.
    pub former: Option<Id>,
}

pub(super) fn of<'a>(
    campaign: &Campaign<'a>,
    timeline: &Timeline<'_>,
    tenures: &[Tenure<'a>],
) -> Motive<'a> {
    let tenure = former(campaign, tenures).filter(|tenure| is_latest(tenure, campaign, timeline));
    let former = tenure.map(|tenure| tenure.reign.leader).or(campaign.last_leader);
    let motive = |cause, clue| Motive { cause, clue, former };
    let end = tenure.and_then(|tenure| tenure.end).filter(|end| leads_to(end, campaign));
    match (campaign.prelude, end) {
        (Some(line), _) if line.kind == Kind::TakesOver => {
            Motive { former: line.peer.or(former), ..motive(Cause::Transfer, Some(line)) }
        }
        (Some(line), _) if line.kind == Kind::LosesQuorum => {
            Motive { former: Some(campaign.candidate), ..motive(Cause::LostQuorum, Some(line)) }
        }
        _ if campaign.is_retry() => motive(Cause::Retry, None),
        (Some(_), _) => motive(Cause::Start, None),
        (None, Some(end)) => motive(end.cause, end.clue),
        _ if campaign.has_timed_out && former != Some(campaign.candidate) => {
            motive(Cause::Timeout, None)
        }
        _ => motive(Cause::Unknown, None),
    }
}

/// Returns the last known reign before a campaign.
fn former<'t, 'a>(campaign: &Campaign<'_>, tenures: &'t [Tenure<'a>]) -> Option<&'t Tenure<'a>> {
    let time = campaign.begin.time;
    let earlier =
        &tenures[..tenures.partition_point(|one| one.reign.begin.time <= campaign.begin.latest())];
    earlier.iter().rfind(|Tenure { reign, .. }| match (reign.term, campaign.term) {
        (Some(old), Some(new)) => old < new,
        _ => reign.begin.time < time || reign.begin.leader().is_none(),
    })
}

/// Returns whether the lines leave no room for another leader between a reign and a campaign.
fn is_latest(
    Tenure { reign, end }: &Tenure<'_>,
    campaign: &Campaign<'_>,
    timeline: &Timeline<'_>,
) -> bool {
    let time = campaign.begin.time;
    let has_just_ended = end.is_some_and(|end| {
        end.is_over() && (end.at.time - AT_ONCE..end.at.time + DETECTION).contains(&time)
    });
    let is_recent = end.is_none_or(|end| time - end.at.time < DETECTION);
    let has_next_term = is_recent && reign.term.is_some_and(|term| campaign.term == Some(term + 1));
    has_next_term
        || match campaign.last_leader {
            Some(leader) => leader == reign.leader,
            None => has_just_ended || timeline.covers_all(reign.begin.time, time),
        }
}

fn leads_to(end: &End<'_>, campaign: &Campaign<'_>) -> bool {
    let time = campaign.begin.time;
    match end.cause {
        Cause::Transfer if campaign.is_joint() => {
            end.clue.is_some_and(|order| (time - order.time).abs() <= HANDOVER)
        }
        Cause::Transfer => campaign.outcome == ElectionOutcome::Won && !campaign.has_timed_out,
        Cause::LeaderDown => end.at.time <= campaign.begin.latest() + AT_ONCE,
        Cause::LostQuorum | Cause::Removed | Cause::Storage => {
            end.at.time <= campaign.begin.latest()
        }
        Cause::Deposed => end.at.time + MESSAGE_DELAY < time,
        _ => false,
    }
}
