//! Gives each line a time by which the lines of all servers can be ordered.

use base::pace::Pace;
use base::sort::SharedSort;

use conformance::observed::{Cluster, Kind, Observation, SECOND, Slack, Time};

/// The distance between lines without times.
const TICK: Time = SECOND / 10;

/// The parts of a term, in their order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    Asking,
    Voting,
    Winning,
    Following,
    Ending,
}

/// Makes the times of each server rise. Lines without times are put in the order of the terms and their phases.
pub(super) fn set_times(cluster: &mut Cluster, has_times: bool, pace: &Pace<'_>) {
    let mut ranked = Vec::new();
    for lines in cluster.logs.values_mut() {
        // Such lines were ordered by their terms, and may be of two runs.
        if has_times && lines[lines.len() - 1].time < lines[0].time {
            lines.sort_by_number(Observation::order_in_time);
        }
        let mut time = 0;
        let (mut term, mut phase) = (0, Phase::Asking);
        for line in pace.over(lines) {
            time = line.time.max(time);
            line.time = time;
            if !has_times {
                let has_leader = phase >= Phase::Winning && line.term <= Some(term);
                (term, phase) =
                    (term, phase).max((line.term.unwrap_or(term), phase_of(line, has_leader)));
                ranked.push(((term, phase), line));
            }
        }
    }
    ranked.sort_cold_by_key(|(rank, _)| *rank);
    // A whole second would look like the time of a coarse clock.
    for (position, (_, line)) in (1..).zip(ranked) {
        line.time = position * TICK + 1;
        line.slack = Slack::NONE;
    }
}

fn phase_of(line: &Observation, has_leader: bool) -> Phase {
    match line.kind {
        Kind::Candidate | Kind::Asks { .. } | Kind::Voters(_) | Kind::Named(_) => Phase::Asking,
        Kind::Follower if has_leader => Phase::Ending,
        Kind::Follower
        | Kind::Answers { .. }
        | Kind::Hears { .. }
        | Kind::LosesLeader
        | Kind::CannotAsk
        | Kind::Misses => Phase::Voting,
        Kind::Leader { .. } => Phase::Winning,
        Kind::Follows => Phase::Following,
        _ => Phase::Ending,
    }
}
