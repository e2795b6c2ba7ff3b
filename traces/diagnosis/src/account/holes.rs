//! Notices that lines were removed from within a log, as by `grep` or by the author of a report.

use base::pace::Pace;

use conformance::observed::{Answer, Cluster, Kind, Observation, SECOND, Time};

/// This near to an evident hole, any log may have holes that are not evident.
const NEAR: Time = 600 * SECOND;

/// A candidate wins within this time. After it, the line of a further election may be missing.
const QUICK_WIN: Time = SECOND / 2;

/// The times at which holes begin, and those at which they end, each in order.
pub(super) struct Holes {
    starts: Vec<Time>,
    ends: Vec<Time>,
}

impl Holes {
    pub(super) fn find(cluster: &Cluster, pace: &Pace<'_>) -> Holes {
        let (mut starts, mut ends) = (Vec::new(), Vec::new());
        for lines in cluster.logs.values().filter(|_| cluster.is_text()) {
            let mut role = None;
            let mut may_have_led = true;
            for pair in pace.over(lines.windows(2)) {
                role = pair[0].kind.role().map_or(role, |_| Some(&pair[0]));
                may_have_led = pair[0].is_claim() || may_have_led && !pair[0].is_start();
                let lacks_claim = !may_have_led && pair[1].past_leader() == Some(pair[1].author);
                if lacks_claim || role.is_some_and(|role| is_hole(role, &pair[0], &pair[1])) {
                    starts.push(pair[0].time);
                    ends.push(pair[1].time);
                }
            }
        }
        starts.sort_unstable();
        ends.sort_unstable();
        Holes { starts, ends }
    }

    pub(super) fn are_near(&self, from: Time, until: Time) -> bool {
        let begun = self.starts.partition_point(|start| *start <= until + NEAR);
        begun > self.ends.partition_point(|end| *end < from - NEAR)
    }
}

/// Returns whether a stock server writes more lines between the `previous` one and `line`. The line `role` shows its
/// role.
pub(super) fn is_hole(role: &Observation, previous: &Observation, line: &Observation) -> bool {
    let terms_passed = line.term.zip(role.term).map_or(0, |(new, old)| new.saturating_sub(old));
    let is_candidate = matches!(role.kind, Kind::Candidate | Kind::Asks { is_pre: false, .. });
    let is_looking = matches!(role.kind, Kind::Looking(_));
    match line.kind {
        Kind::Follower | Kind::PreCandidate | Kind::Candidate
            if line.term.is_some() && line.term < role.term =>
        {
            true
        }
        // A crash may undo the last term.
        Kind::Starts { .. } => line.term.is_some_and(|term| Some(term + 1) < role.term),
        Kind::Candidate => previous.kind == Kind::Candidate || role.is_claim() || terms_passed > 1,
        Kind::PreCandidate => previous.is_candidacy() || role.is_claim() || terms_passed > 0,
        Kind::Looking(Some(_)) => {
            previous.is_candidacy() || is_looking && role.is_candidacy() && role.kind != line.kind
        }
        Kind::Leader { .. } => !is_looking && (!is_candidate || terms_passed > 0),
        Kind::LosesQuorum => role.is_candidacy(),
        Kind::Synchronises => is_looking && role.is_candidacy(),
        Kind::Asks { .. } | Kind::Hears { .. } => {
            !role.is_candidacy() && role.term.is_some() || terms_passed > 0
        }

        Kind::Answers { answer: Answer::Granted, is_pre: false, .. }
        | Kind::Misses
        | Kind::Runs => terms_passed > 0,
        // Nothing is missing, but no line says who the new voters are.
        Kind::Reconfigures => true,
        _ => false,
    }
}

/// Removes the term of a leader that has it only from a candidacy some time before.
pub(super) fn forget_doubtful_terms(cluster: &mut Cluster) {
    for lines in cluster.logs.values_mut() {
        let mut candidacy = None;
        for line in lines {
            let limit = if line.has_whole_seconds() { SECOND } else { QUICK_WIN };
            if line.is_claim()
                && line.is_guessed
                && candidacy.is_some_and(|time| line.time - time > limit)
            {
                line.term = None;
            }
            candidacy = (line.kind == Kind::Candidate).then_some(line.time).or(candidacy);
        }
    }
}
