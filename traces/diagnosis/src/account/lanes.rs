//! Finds the roles of one server, as it saw them itself.

use base::pace::Pace;

use super::endings::{Point, Tenure};
use super::timeline::Timeline;
use conformance::observed::{Id, Observation, Role, SECOND, Time};

/// A server that is being stopped may still hand over and vote for this long.
const SHUTDOWN: Time = 10 * SECOND;

/// Returns each role with its beginning. `None` stands for the time after the end of the log.
pub(super) fn roles(
    timeline: &Timeline<'_>,
    server: Id,
    tenures: &[Tenure<'_>],
    pace: &Pace<'_>,
) -> Vec<(Option<Role>, Point)> {
    let mut roles = Vec::<(Option<Role>, Point)>::new();
    let mut own = tenures.iter().filter(|one| one.reign.leader == server);
    let inherited = own.clone().next().map(|first| first.reign.begin);
    let mut before = None::<&Observation>;
    for line in pace.over(timeline.cluster.log(server)) {
        if roles.is_empty() && inherited.is_some_and(|begin| begin.place == line.place) {
            roles.push((Some(Role::Leader), line.into()));
        }
        if let Some(before) = before.filter(|_| line.is_start() && !roles.is_empty()) {
            // A crash leaves no line, but its peers notice it.
            let loss = || timeline.losses(server, before.time, line.time).next().map(Point::from);
            let end = death(timeline, before, line.time).or_else(loss);
            roles.extend(end.map(|end| (Some(Role::Down), end)));
        }
        let is_stopping = roles.last().is_some_and(|(role, since)| {
            *role == Some(Role::Down) && line.time - since.time < SHUTDOWN
        });
        if line.kind.role().is_some() && (line.is_start() || !is_stopping) {
            roles.push((line.kind.role(), line.into()));
        }
        before = if line.is_preamble() { before } else { Some(line) };
    }
    // A follower has nothing to say, but a candidate has, and so has a leader that was replaced.
    let silence = match roles.last() {
        Some((Some(Role::Candidate), _)) => {
            before.map(Point::from).filter(|last| last.time < timeline.last().time)
        }
        Some((Some(Role::Leader), _)) => {
            own.rfind(|one| one.reign.is_logged()).and_then(|last| Some(last.end?.at))
        }
        _ => None,
    };
    match before.and_then(|last| death(timeline, last, Time::MAX)) {
        Some(end) => roles.push((Some(Role::Down), end)),
        None => roles.extend(silence.map(|end| (None, end))),
    }
    roles.dedup_by_key(|(role, _)| *role);
    roles
}

fn death(timeline: &Timeline<'_>, last: &Observation, until: Time) -> Option<Point> {
    let mut troubles = timeline.cluster.troubles(last.author, last.time, until);
    let (time, trouble) =
        troubles.find(|(_, one)| timeline.has_times && one.ends_server() && one.has_own_time())?;
    Some(Point::of_trouble(time, trouble))
}

/// Returns the name of a role in JSON.
pub(super) fn name(role: Option<Role>) -> &'static str {
    match role {
        Some(Role::Leader) => "leader",
        Some(Role::Candidate) => "candidate",
        Some(Role::Follower) => "follower",
        Some(Role::Observer) => "observer",
        Some(Role::Down) => "down",
        None => "unknown",
    }
}
