//! Translates between the lines of the model, and what servers say about elections.

use super::line::{Event, Line, Seen, Standing, Zxid};
use crate::error::Error;
use crate::lines::observation::{Kind, Observation};
use crate::lines::observed_cluster::Cluster;
use crate::logs::Logs;
use crate::text_logs::Numbers;

pub(super) const STANDALONE: &str =
    "the server runs standalone, and so takes no step of the protocol";

/// Makes the lines of the voters in text logs.
pub(super) fn translate(cluster: &Cluster, logs: &mut Logs<'_>) -> Result<(), Error> {
    let is_observer = |lines: &[Observation]| {
        lines.iter().any(|line| matches!(line.kind, Kind::Looking(None) | Kind::Observer))
            && !lines
                .iter()
                .any(|line| matches!(line.kind, Kind::Looking(Some(_)) | Kind::Leader { .. }))
    };
    let observers: Vec<_> =
        cluster.logs.iter().filter(|(_, lines)| is_observer(lines)).map(|(id, _)| *id).collect();
    for (author, lines) in &cluster.logs {
        if observers.contains(author) {
            logs.note(format!(
                "{} is an observer, and counts for no quorum",
                cluster.subject(*author)
            ));
            continue;
        }
        let mut has_history = false;
        for (index, seen) in lines.iter().enumerate() {
            let numbers = &mut Numbers(&cluster.glossary, &mut logs.names);
            let is_vote = matches!(seen.kind, Kind::Notified { .. } | Kind::Notifies(_));
            seen.peer
                .filter(|peer| is_vote && !observers.contains(peer))
                .map(|peer| numbers.of(peer))
                .transpose()?;
            let mut line = line_of(seen, &lines[index + 1..], numbers)?;
            // The manual cures a damaged disk by emptying it, and nobody is harmed while a quorum has the data.
            if seen.is_fresh() && has_history && !logs.is_complete {
                line = Some(Line::new(Event::Election, Seen::default()));
                let (name, at) = (cluster.subject(*author), logs.location(seen.place));
                logs.note(format!("{at}: {name} starts with an empty disk, which is safe only while a quorum has the data"));
            }
            has_history |= matches!(seen.kind, Kind::Looking(Some((_, 1..))) | Kind::Commits(_));
            logs.push_observed(cluster, seen, Vec::from_iter(line))?;
        }
    }
    if cluster.lines().any(|line| line.kind == Kind::Standalone) && logs.logged().is_empty() {
        logs.obstacle = Some(STANDALONE.to_owned());
    }
    Ok(())
}

fn line_of(
    line: &Observation,
    later: &[Observation],
    numbers: &mut Numbers<'_>,
) -> Result<Option<Line>, Error> {
    let (zxid, nothing) = (|(epoch, counter)| Zxid { epoch, counter }, Seen::default());
    let (event, seen) = match line.kind {
        Kind::Looking(Some(last)) => {
            // The first vote that a server sends is for itself, and shows its currentEpoch.
            let mut election = later.iter().take_while(|line| line.kind.role().is_none());
            let current = election
                .find_map(|line| if let Kind::Notifies(epoch) = line.kind { epoch } else { None });
            (
                Event::Election,
                Seen { last: Some(zxid(last)), current, role: Some(Standing::Looking), ..nothing },
            )
        }
        Kind::Leader { supporters } => {
            let event = supporters
                .map_or(Ok(Event::State), |_| numbers.of_set(supporters).map(Event::Supported))?;
            (event, Seen { current: line.term, role: Some(Standing::Established), ..nothing })
        }
        Kind::Proposes(last) => (Event::Proposed(zxid(last)), nothing),
        Kind::Commits(last) => (Event::State, Seen { delivered: Some(zxid(last)), ..nothing }),
        Kind::Reconfigures => (Event::Reconfigured, nothing),
        _ => return Ok(None),
    };
    Ok(Some(Line::new(event, seen)))
}

/// Returns the role that a line shows.
pub(super) fn observe(line: &Line) -> Option<Observation> {
    let kind = match (line.event, line.seen.role) {
        (Event::Start, _) => Kind::START,
        (Event::Crash, _) => Kind::Stops,
        (_, Some(Standing::Looking)) => Kind::Looking(Some((0, 0))),
        (_, Some(Standing::Following(_))) => Kind::Follower,
        (_, Some(Standing::Established)) => Kind::Leader { supporters: None },
        _ => return None,
    };
    Some(kind.seen().in_term(line.epoch()))
}
