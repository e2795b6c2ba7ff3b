//! Explores a system to build its [`QuestionGraph`](super::spaces::question_graph::QuestionGraph).

use super::common::error::guarded;
use super::common::finish_condition::Plan;
use super::common::options::{Limits, Options};
use super::common::time_and_memory::with_limits;
use super::common::untyped_values::Part;
use super::common::watch::Watch;
use super::spaces::interned::{Ask, GraphBuilder, Interned, Machine, SystemMachine};
use super::spaces::question_graph::{GraphError, GraphWork};
use crate::system::{Event, Local, Protocol, QuestionKeys, System};

/// Explores a system, and calls `work` with its graph. The limits on time and memory are watched until `work`
/// returns, which should ask [`Watch::stopped`] now and then.
///
/// # Errors
/// See [`GraphError`]; `work` was not called.
pub fn with_question_graph<P: Protocol>(
    (system, keys): (&System<P>, &QuestionKeys),
    (limits, watch): (&Limits, &Watch),
    work: &mut GraphWork<'_, Event<P::Actor>>,
) -> Result<(), GraphError> {
    let machine = SystemMachine::new(system).ok_or(GraphError::TooLarge)?;
    let ask = |local: &Part, event: &Part| {
        keys.key::<P>(local.get::<Local<P::Actor>>(), event.get::<Event<P::Actor>>())
    };
    explore(&machine, &ask, limits, watch, &mut |graph, follow| {
        let typed = |event: &Part| event.get::<Event<P::Actor>>().clone();
        work(graph, &mut |edges, seed| Ok(follow(edges, seed)?.iter().map(typed).collect()));
    })
}

/// Does the work of [`with_question_graph`] without the types of the protocol, so that it is compiled only once.
fn explore(
    machine: &dyn Machine,
    ask: &Ask<'_>,
    limits: &Limits,
    watch: &Watch,
    work: &mut GraphWork<'_, Part>,
) -> Result<(), GraphError> {
    with_limits(limits, watch, || {
        let plan = Plan::of(&Options::default(), Vec::new());
        let space = guarded(|| Interned::new(machine, &plan))?.ok_or(GraphError::TooLarge)?;
        let mut builder = guarded(|| GraphBuilder::new(&space, ask))?;
        let graph = guarded(|| builder.explore(watch))??;
        work(&graph, &mut |edges, seed| guarded(|| builder.follow(&graph, edges, seed)));
        Ok(())
    })
}
