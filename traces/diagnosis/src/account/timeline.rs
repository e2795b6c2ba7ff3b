//! The lines of a cluster by time, and how much of the cluster they show.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use base::pace::Pace;
use rustc_hash::FxHashSet;

use super::holes::Holes;
use conformance::observed::{Cluster, Id, Kind, Observation, SECOND, Time};

/// Servers notice the loss of a leader within this time, with the usual settings of all systems.
pub(super) const DETECTION: Time = 30 * SECOND;

/// Lines about one event lie this close together, also on clocks with whole seconds.
pub(super) const AT_ONCE: Time = SECOND;

/// Logs that name fewer servers may only not have named the others yet.
const SMALLEST_CLUSTER: usize = 3;

/// The lines of all servers in one order.
pub(super) struct Timeline<'a> {
    pub cluster: &'a Cluster,
    pub lines: Vec<&'a Observation>,
    pub has_times: bool,
    /// The servers that some line speaks of.
    pub mentioned: FxHashSet<Id>,
    /// The number of voters, or more; `None` if no line shows it.
    pub size: Option<usize>,
    /// The time during which the log of a server shows its role.
    coverage: BTreeMap<Id, RangeInclusive<Time>>,
    pub holes: Holes,
}

impl<'a> Timeline<'a> {
    /// Returns `None` after a stop.
    pub(super) fn new(cluster: &'a Cluster, has_times: bool, pace: &Pace<'_>) -> Option<Self> {
        let mut mentioned = FxHashSet::default();
        for line in pace.over(cluster.lines()) {
            mentioned.extend(line.peer);
            mentioned.extend(cluster.glossary.members(line.voters()));
        }
        let named =
            mentioned.len() + cluster.logs.keys().filter(|id| !mentioned.contains(id)).count();
        let size = match cluster.is_text() {
            true => cluster.logs.values().filter_map(|lines| voters_shown(lines, cluster)).max(),
            false => Some(named),
        };
        let covered = |(server, lines): (&Id, &Vec<Observation>)| match cluster.is_text() {
            true => Some((*server, coverage(lines)?)),
            false => Some((*server, Time::MIN..=Time::MAX)),
        };
        Some(Timeline {
            cluster,
            lines: cluster.merged(pace, &|_| true).ok()?,
            has_times,
            mentioned,
            holes: Holes::find(cluster, pace),
            size: size.map(|size| size.max(named).max(SMALLEST_CLUSTER)),
            coverage: cluster.logs.iter().filter_map(covered).collect(),
        })
    }

    pub(super) fn between(&self, from: Time, until: Time) -> &[&'a Observation] {
        let rest = &self.lines[self.lines.partition_point(|line| line.time < from)..];
        &rest[..rest.partition_point(|line| line.time <= until)]
    }

    pub(super) fn last(&self) -> &'a Observation {
        self.lines[self.lines.len() - 1]
    }

    /// Returns whether the server's own log would show it if the server led at this time.
    pub(super) fn covers(&self, server: Id, time: Time) -> bool {
        self.coverage.get(&server).is_some_and(|range| range.contains(&time))
            && !self.holes.are_near(time, time)
    }

    /// Returns whether the logs of all servers cover a period.
    pub(super) fn covers_all(&self, from: Time, until: Time) -> bool {
        let covering =
            self.coverage.values().filter(|range| range.contains(&from) && range.contains(&until));
        Some(covering.count()) == self.size && !self.holes.are_near(from, until)
    }

    /// Returns whether no majority is left without this number of servers.
    pub(super) fn can_block(&self, servers: usize) -> bool {
        self.size.is_some_and(|size| 2 * servers >= size)
    }

    /// Iterates over the lines in which peers notice that a server has gone, after `from`.
    pub(super) fn losses(
        &self,
        server: Id,
        from: Time,
        until: Time,
    ) -> impl Iterator<Item = &'a Observation> {
        let is_loss = move |line: &&Observation| {
            line.peer == Some(server) && matches!(line.kind, Kind::LosesPeer | Kind::CannotAsk)
        };
        self.between(from + 1, until).iter().copied().filter(is_loss)
    }
}

/// Returns the greatest number of voters that a configuration, a quorum or a whole round of requests allows.
fn voters_shown(lines: &[Observation], cluster: &Cluster) -> Option<usize> {
    let is_request = |line: &Observation| matches!(line.kind, Kind::Asks { .. });
    let members = |set| cluster.glossary.members(Some(set)).len();
    let runs = lines.chunk_by(|one, next| is_request(one) && is_request(next));
    let shown = runs.filter_map(|run| match run[0].kind {
        Kind::Leader { supporters } => Some(2 * members(supporters?) - 1),
        Kind::Asks { .. } => {
            let (run_ends, log_ends) = (run.as_ptr_range(), lines.as_ptr_range());
            (run_ends.start != log_ends.start && run_ends.end != log_ends.end)
                .then_some(run.len() + 1)
        }
        _ => run[0].voters().map(members),
    });
    shown.max()
}

fn coverage(lines: &[Observation]) -> Option<RangeInclusive<Time>> {
    let first =
        lines.iter().find(|line| line.kind.role().is_some() || line.kind == Kind::Follows)?;
    Some(first.time..=lines.last()?.time)
}
