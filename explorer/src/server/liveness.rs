//! Liveness in the checks that the page starts, with the same defaults as `check --network`.

use checker::search::liveness::{MAX_DISTANCE, Outlook};
use checker::{Options, SearchError, Verdict, Watch};
use registry::{
    GoalView, Instance, Network, NetworkError, find, instance_in_network, network_of_bug,
};
use serde::Serialize;

use crate::trace::catch_panics;
use crate::{Problem, Registry, Subject};

/// Finds the network with this name, or else that of the seeded bug. Gives `subject` a scope that fits, if it has none.
pub(super) fn network(
    registry: Registry,
    subject: &mut Subject,
    name: Option<&str>,
) -> Result<Option<Network>, Problem> {
    let protocol = find(registry, &subject.protocol)?;
    let Some(name) = name.or(network_of_bug(protocol, subject.bug.as_deref())) else {
        return Ok(None);
    };
    let (instance, network) = catch_panics(|| {
        instance_in_network(protocol, &subject.request(), name).map_err(|error| match error {
            NetworkError::Request(error) => error.into(),
            error => Problem::Malformed(error.to_string()),
        })
    })?;
    subject.scope = Some(instance.scope().to_owned());
    Ok(Some(network))
}

pub(super) fn check(
    instance: &dyn Instance,
    network: &Network,
    options: &Options,
    watch: &Watch,
) -> Result<Vec<GoalView>, SearchError> {
    let questions = std::slice::from_ref(&network.question);
    Ok(instance.judge_liveness((questions, MAX_DISTANCE), options, watch)?.concat())
}

/// Returns the verdict on safety and liveness together.
pub(super) fn overall(safety: Verdict, goals: &[GoalView]) -> Verdict {
    let is_given = |verdict: &Verdict| goals.iter().any(|goal| goal.verdict(false) == *verdict);
    [Verdict::Violated, Verdict::Inconclusive].into_iter().find(is_given).unwrap_or(safety)
}

/// The verdicts of a check on liveness in one network.
#[derive(Serialize)]
pub(super) struct LivenessView {
    /// `None` if liveness was not checked.
    network: Option<String>,
    summary: Option<String>,
    properties: Vec<PropertyView>,
}

/// The verdict on one goal. `trace` says whether there is a lasso to show.
#[derive(Serialize)]
struct PropertyView {
    name: &'static str,
    statement: &'static str,
    verdict: &'static str,
    outlook: String,
    steps: Option<usize>,
    trace: bool,
}

impl LivenessView {
    /// Returns `None` for an instance without liveness properties.
    pub(super) fn of(
        instance: &dyn Instance,
        network: Option<&Network>,
        goals: &[GoalView],
    ) -> Option<LivenessView> {
        let view = |one: &GoalView| PropertyView {
            name: one.goal.name,
            statement: one.goal.statement,
            verdict: match one.verdict(false) {
                Verdict::Holds if one.starts == 0 => "not judged",
                verdict => verdict.name(),
            },
            outlook: match &one.outlook {
                Outlook::Undecided(reason) => format!("inconclusive, {reason}"),
                _ => one.summary(),
            },
            steps: one.lasso.as_ref().map(|lasso| lasso.path.len() - lasso.prefix_steps),
            trace: one.lasso.is_some(),
        };
        let (network, summary) = network.map(|one| (one.name.clone(), one.summary.clone())).unzip();
        let properties = goals.iter().map(view).collect();
        (!instance.goals().is_empty()).then_some(LivenessView { network, summary, properties })
    }
}
