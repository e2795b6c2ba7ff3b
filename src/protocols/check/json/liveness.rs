//! Verdicts on liveness as JSON.

use checker::search::liveness::{FirstLeaders, Outlook, Starts};
use registry::{GoalView, LoopView};
use serde::Serialize;

use crate::protocols::check::report::{FAIRNESS, NetworkRun};
use crate::shared::output::json::Pairs;

/// The verdicts in one network.
#[derive(Serialize)]
pub(crate) struct Liveness<'a> {
    network: &'a str,
    summary: &'a str,
    from: &'a str,
    fairness: &'a str,
    caveat: Option<&'a str>,
    max_distance: u8,
    outlook: Option<&'a str>,
    goals: Vec<Goal<'a>>,
    seconds: f64,
}

/// The verdict on one goal.
#[derive(Serialize)]
struct Goal<'a> {
    name: &'a str,
    statement: &'a str,
    outlook: &'a str,
    /// False if there is no state from which the goal is asked, so that it holds for this reason alone.
    asked: bool,
    first_leaders: Pairs<&'a str, Vec<&'a str>>,
    rounds: Option<u32>,
    mean_rounds: Option<f64>,
    reason: Option<String>,
    starts: u64,
    states: u64,
    order_mattered: u64,
    #[serde(rename = "loop")]
    repeats: Option<&'a LoopView>,
}

pub(crate) fn liveness(run: &NetworkRun) -> Liveness<'_> {
    Liveness {
        network: &run.network.name,
        summary: &run.network.summary,
        from: if run.network.question.starts == Starts::Any { "any" } else { "leader" },
        fairness: FAIRNESS,
        caveat: run.worst().and_then(|worst| worst.goal.caveat),
        max_distance: run.max_distance,
        outlook: run.worst().map(|worst| goal(run, worst).outlook),
        goals: run.goals.iter().map(|one| goal(run, one)).collect(),
        seconds: run.seconds,
    }
}

fn goal<'a>(run: &'a NetworkRun, judged: &'a GoalView) -> Goal<'a> {
    let (outlook, rounds, mean_rounds, reason) = match &judged.outlook {
        Outlook::Always { rounds } => ("always", *rounds, None, None),
        Outlook::WithLuck { mean_rounds } => ("with-luck", None, Some(*mean_rounds), None),
        Outlook::Never => ("never", None, None, None),
        Outlook::Undecided(reason) => ("inconclusive", None, None, Some(reason.to_string())),
        _ => ("inconclusive", None, None, None),
    };
    let GoalView { goal, starts, states, order_mattered, .. } = *judged;
    let FirstLeaders { always, with_luck, never, .. } = judged.first_leaders;
    let leaders = [("always", always), ("with_luck", with_luck), ("never", never)];
    let repeats = judged.lasso.as_ref().map(|lasso| &lasso.repeats);
    Goal {
        name: goal.name,
        statement: goal.statement,
        outlook,
        asked: starts > 0 || outlook != "always",
        first_leaders: Pairs(leaders.map(|(verdict, set)| (verdict, run.names(set))).to_vec()),
        rounds,
        mean_rounds,
        reason,
        starts,
        states,
        order_mattered,
        repeats,
    }
}
