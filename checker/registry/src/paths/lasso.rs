//! Executes the paths of liveness verdicts and of saved files, which go on after the faults and end in a loop.

use checker::search::Path;
use checker::search::liveness::{GoalReport, Lasso, Outlook, Undecided};

use super::replay::{ReplayError, Replayed};
use super::walk::{Walk, WalkError};
use crate::liveness::{AfterFaults, GoalView, LassoView, unrest};
use crate::systems::untyped_system::{AnyEvent, UntypedSystem};
use crate::view::EventView;

impl From<LassoView> for Replayed {
    fn from(LassoView { path, prefix_steps, repeats }: LassoView) -> Replayed {
        Replayed { property: repeats.goal.into(), prefix_steps, path }
    }
}

/// Converts the verdict on a goal. The lasso is executed once more, from the start of the actors on.
pub(crate) fn goal_view(system: &dyn UntypedSystem, report: GoalReport<Vec<AnyEvent>>) -> GoalView {
    let unrest = unrest(system, &report.unrest);
    let GoalReport { goal, outlook, first_leaders, starts, states, order_mattered, lasso, .. } =
        report;
    let executed = lasso.map(|Lasso { way, network, order, moves, .. }| {
        let faults = way
            .iter()
            .map(|event| system.event(event))
            .chain([AfterFaults::ending(system, network, order)]);
        let actions: Vec<_> = faults
            .chain(moves.into_iter().filter_map(|event| AfterFaults::event(system, event)))
            .collect();
        execute(system, goal.name, &actions)
    });
    let (outlook, lasso) = match executed.transpose() {
        Ok(lasso) => (outlook, lasso),
        Err(_) => (Outlook::Undecided(Undecided::Unconfirmed), None),
    };
    GoalView { goal, outlook, first_leaders, starts, states, order_mattered, lasso, unrest }
}

/// Executes the scope's script and then `actions`, and checks that they end in a loop that misses a goal.
pub(crate) fn execute(
    system: &dyn UntypedSystem,
    goal: &str,
    actions: &[EventView],
) -> Result<LassoView, ReplayError> {
    let mut walk = Walk::new(system);
    let mut path = Path { initial: walk.state(), steps: Vec::new() };
    while let Some((event, _)) = walk.script() {
        path.steps.push((event, walk.state()));
    }
    for action in actions {
        let (event, _) = walk.take(action).map_err(|error| match error {
            WalkError::Impossible { step, label, possible } => {
                ReplayError::Impossible { step: step + 1, label, possible }
            }
            other => ReplayError::Panicked(other.to_string()),
        })?;
        path.steps.push((event, walk.state()));
    }
    let repeats = walk.final_loop(Some(goal));
    let repeats = repeats
        .ok_or_else(|| ReplayError::NotShown { property: goal.to_owned(), sometimes: false })?;
    Ok(LassoView { path, prefix_steps: walk.script_steps(), repeats })
}
