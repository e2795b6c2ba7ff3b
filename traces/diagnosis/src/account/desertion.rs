//! Finds out from which line on the followers of a leader miss it for good.

use super::reigns::Reign;
use super::timeline::{DETECTION, Timeline};
use conformance::observed::{Kind, Observation, SECOND, Time};

/// A server that misses the leader this shortly before the next one wins has missed it for good.
const LAST_ELECTION: Time = 5 * SECOND;

/// The line from which on followers miss a leader.
#[derive(Clone, Copy)]
pub(super) struct Desertion<'a> {
    pub line: &'a Observation,
    /// Whether so many servers miss the leader that it has no majority. Fewer may only be cut off.
    pub ends_reign: bool,
}

/// A server that misses the leader.
struct Seeker<'a> {
    first: &'a Observation,
    /// When it became a follower again, perhaps of the same leader.
    calmed: Option<Time>,
}

/// Looks at the lines between `from` and the beginning of the `next` reign.
pub(super) fn find<'a>(
    timeline: &Timeline<'a>,
    reign: &Reign<'_>,
    from: Time,
    next: Option<Time>,
) -> Option<Desertion<'a>> {
    let until = next.unwrap_or(Time::MAX);
    let seekers = seekers(reign, timeline.between(from.min(until), until));
    let is_late = |time: Time| next.is_some_and(|next| next - time < LAST_ELECTION);
    let lasting = seekers.iter().filter(|one| one.calmed.is_none_or(is_late)).map(|one| one.first);
    if let Some((_, line)) = (1..).zip(lasting).find(|(count, _)| timeline.can_block(*count)) {
        return Some(Desertion {
            line,
            ends_reign: !timeline.holes.are_near(line.time, line.time),
        });
    }
    let last = seekers.last()?;
    let witnesses = timeline.cluster.logs.keys().filter(|id| **id != reign.leader).count();
    let is_out_of_sight = !reign.is_logged() && 2 * seekers.len() > witnesses;
    let lasts_until_next = is_late(last.first.time) || next.is_some() && last.calmed.is_none();
    (is_out_of_sight || lasts_until_next)
        .then_some(Desertion { line: last.first, ends_reign: false })
}

fn seekers<'a>(reign: &Reign<'_>, lines: &[&'a Observation]) -> Vec<Seeker<'a>> {
    let mut seekers = Vec::<Seeker<'_>>::new();
    for &line in lines {
        let is_of_term = line.term.is_none() || line.term == reign.term;
        let names_leader = line.peer == Some(reign.leader)
            && matches!(line.kind, Kind::Follows | Kind::Led | Kind::TimesOut);
        let misses = misses(line, reign);
        seekers.retain(|one| {
            let was_calm = one.calmed.is_some_and(|time| line.time - time > DETECTION);
            let was_back = names_leader && is_of_term || misses && was_calm;
            one.first.author != line.author || !was_back
        });
        match seekers.iter_mut().find(|one| one.first.author == line.author) {
            Some(seeker) if misses => seeker.calmed = None,
            Some(seeker) if line.kind == Kind::Follower && is_of_term => {
                seeker.calmed = Some(line.time)
            }
            None if misses => seekers.push(Seeker { first: line, calmed: None }),
            _ => {}
        }
    }
    seekers
}

/// Returns whether a line shows a follower without this leader, and is not still about the leader before.
fn misses(line: &Observation, reign: &Reign<'_>) -> bool {
    let is_at_election = reign.begin.leader().is_some() && line.time <= reign.begin.latest();
    let is_old = line.term.is_some()
        && (line.term < reign.term || line.term == reign.term && is_at_election);
    (line.kind == Kind::LosesLeader || line.is_candidacy())
        && !is_old
        && line.author != reign.leader
}
