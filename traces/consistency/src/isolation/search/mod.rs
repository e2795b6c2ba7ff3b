//! Decides one level. Both searches begin with an order that follows the times, which `estimate` replaces if the
//! history has none. `visibility` takes the three levels between read committed and snapshots, and `repair` the others.

mod decision;
mod estimate;
mod lanes;
mod order;
mod repair;
mod visibility;

use super::graph::Graph;
use super::level::Isolation;
use super::observed::Observed;
pub(super) use decision::Decision;
pub(super) use estimate::are_times_misleading;
use linearize::Reason;
use linearize::common::budget::Budget;

/// Decides the level of a graph.
pub(super) fn decide(
    observed: &Observed,
    graph: &Graph,
    budget: &Budget<'_>,
) -> Result<Decision, Reason> {
    budget.spend(graph.earlier.nodes() as u64)?;
    let mut times = graph.times(observed);
    let Some(mut sorted) = graph.sorted(&times, budget)? else { return Ok(Decision::Cycle) };
    if observed.lacks_times && graph.level.isolation > Isolation::ReadCommitted {
        estimate::replace_times(observed, graph, &mut times, budget)?;
        sorted = graph.sorted(&times, budget)?.unwrap_or(sorted);
    }
    match graph.level.has_visibility() {
        true => visibility::decide(observed, graph, &sorted, budget),
        false => repair::decide(observed, graph, (sorted, &times), budget),
    }
}
