//! Judges liveness from a single state, in which all faults are healed.

use super::analysis::{Analysis, Future, Outlook};
use super::graph::{Graph, Settings};
use super::handlers::Undecided;
use super::judge::Judge;
use super::lasting_run::{Lasting, MAX_DISTANCE, parts_of};
use super::question::{GoalReport, Lasso, LivenessQuestion, Starts};
use super::rest::{Cluster, Order};
use crate::search::common::untyped_values::Part;
use crate::search::common::watch::Watch;
use crate::search::spaces::interned::LocalStates;
use crate::system::{Links, Protocol, Stall, System, SystemState};

/// Limit on the states after the faults, so that one run does not take the time of thousands.
const MOST_NODES: u64 = 2_000;

/// What becomes of a state if the faults are healed and the timers are fair.
#[derive(Clone, Debug)]
pub enum Recovery {
    /// The protocol has no goals, a limit was reached, or the result depends on how fair the timers are.
    Unknown,
    /// All goals are reached, if only with probability 1.
    Recovers,
    /// No progress, for a reason that the protocol documents.
    KnownLimit(&'static str),
    /// No progress was seen, but nothing proves that there is none. The text says what was seen.
    Suspect(String),
    /// A run of [`Protocol::recovers`] has gone wrong.
    Stalls(Stall),
    /// No order of timeouts reaches the goal. The report has the lasso.
    Never(Box<GoalReport<()>>),
}

pub(crate) fn judge<P: Protocol>(system: &System<P>, state: &SystemState<P>) -> Recovery {
    Lasting::of(system)
        .map_or(Recovery::Unknown, |lasting| judge_parts(&lasting, parts_of(system, state)))
}

fn judge_parts(lasting: &Lasting<'_>, (locals, busy): (Vec<Part>, Links)) -> Recovery {
    let links = Links::full(locals.len());
    let question = &LivenessQuestion { links, down: vec![0], starts: Starts::Any };
    let states = &[LocalStates { locals, busy, key: Default::default() }];
    let watch = &Watch::new();
    let settings = Settings { max_distance: MAX_DISTANCE, most_nodes: Some(MOST_NODES), watch };
    let reports = Judge { lasting, states, question, settings }.judge();
    for (goal, report) in reports.into_iter().enumerate() {
        let known_limit = |locals: &[Part]| lasting.0.known_limit(locals).map(Recovery::KnownLimit);
        let end = match (&report.outlook, &report.lasso) {
            (Outlook::Always { .. } | Outlook::WithLuck { .. }, _) => continue,
            (Outlook::Never, Some(lasso)) => end_of(lasting, &states[0], lasso),
            (Outlook::Undecided(reason @ Undecided::Restless), _) => {
                let restless = restless_state(lasting, &states[0], settings);
                return known_limit(restless.as_ref().unwrap_or(&states[0].locals))
                    .unwrap_or_else(|| Recovery::Suspect(reason.to_string()));
            }
            _ => None,
        };
        let Some(end) = end else { return Recovery::Unknown };
        return known_limit(&end).unwrap_or_else(|| {
            match is_hopeless(lasting, goal, &end, settings) {
                Ok(true) => Recovery::Never(Box::new(report.map(drop))),
                Ok(false) | Err(_) => Recovery::Unknown,
            }
        });
    }
    Recovery::Recovers
}

/// Returns the local states of actors that do not come to rest. The weakness that explains this may arise only after
/// the faults have ended, so `start` does not show it. `None` if they become restless only after a command.
fn restless_state(
    lasting: &Lasting<'_>,
    start: &LocalStates,
    settings: Settings<'_>,
) -> Option<Vec<Part>> {
    let mut cluster = Cluster::new(&*lasting.0, Links::full(start.locals.len()));
    let (row, mut graph) = (cluster.handlers.row(&start.locals), Graph::new(0, settings));
    let started = Order::BOTH.into_iter().try_for_each(|order| {
        cluster.end_faults(&row, start.busy, 0, order)?;
        let after = cluster.rest()?;
        graph.start(&mut cluster, (&after, None), 0, 0)
    });
    let explored = started.and_then(|()| graph.explore(&mut cluster));
    matches!(explored, Err(Undecided::Restless)).then(|| cluster.locals())
}

/// Whether a goal stays out of reach even if one actor times out several times in a row, as it can with random
/// timeouts. In rounds, a candidate with an outdated log can stay one term ahead of the others for ever.
fn is_hopeless(
    lasting: &Lasting<'_>,
    goal: usize,
    locals: &[Part],
    settings: Settings<'_>,
) -> Result<bool, Undecided> {
    let (mut cluster, mut graph) =
        (Cluster::new(&*lasting.0, Links::full(locals.len())), Graph::new(goal, settings));
    let row = cluster.handlers.row(locals);
    graph.has_rounds = false;
    graph.start(&mut cluster, (&row, None), 0, 0)?;
    graph.explore(&mut cluster)?;
    Ok(Analysis::of(&graph).futures[0] == Future::Hopeless)
}

/// Returns the local states at the end of a lasso.
fn end_of(lasting: &Lasting<'_>, start: &LocalStates, lasso: &Lasso<usize>) -> Option<Vec<Part>> {
    let first = lasting.cut_parts(&start.locals, start.busy, lasso.network, lasso.order).ok()?;
    Some(
        lasso
            .moves
            .iter()
            .try_fold(first, |state, event| lasting.next(&state, *event).ok()?)?
            .locals,
    )
}
