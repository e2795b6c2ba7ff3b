//! Judges liveness from a single state, in which all faults are healed.

use super::analysis::Outlook;
use super::graph::Settings;
use super::handlers::Undecided;
use super::lasting_run::{Lasting, MAX_DISTANCE, parts_of};
use super::question::{GoalReport, Judge, LivenessQuestion, Starts};
use crate::search::common::untyped_values::Part;
use crate::search::common::watch::Watch;
use crate::search::spaces::interned::LocalStates;
use crate::system::{Links, Protocol, System, SystemState};

/// Limit on the states after the faults, so that one run does not take the time of thousands.
const MOST_NODES: u64 = 2_000;

/// Returns the report on a goal that may never be reached, although all actors run and all links work.
pub(crate) fn failure<P: Protocol>(
    system: &System<P>,
    state: &SystemState<P>,
) -> Result<Option<GoalReport<()>>, Undecided> {
    let lasting = Lasting::of(system).ok_or(Undecided::Unsupported("a protocol without goals"))?;
    judge(&lasting, parts_of(system, state))
}

fn judge(
    lasting: &Lasting<'_>,
    (locals, busy): (Vec<Part>, Links),
) -> Result<Option<GoalReport<()>>, Undecided> {
    let links = Links::full(locals.len());
    let question = &LivenessQuestion { links, down: vec![0], starts: Starts::Any };
    let states = &[LocalStates { locals, busy, key: Default::default() }];
    let watch = &Watch::new();
    let settings = Settings { max_distance: MAX_DISTANCE, most_nodes: Some(MOST_NODES), watch };
    for report in (Judge { lasting, states, question, settings }).judge() {
        match report.outlook {
            Outlook::Never => return Ok(Some(report.map(drop))),
            Outlook::Undecided(reason) => return Err(reason),
            Outlook::Always { .. } | Outlook::WithLuck { .. } => {}
        }
    }
    Ok(None)
}
