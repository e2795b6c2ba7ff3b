//! What the crate `simulation` needs of an instance: its runs, and their events as names, texts and JSON.

use checker::search::Path;
use checker::search::liveness::GoalReport;
use checker::search::stepping::{Steppable, TypedEvent};

use crate::liveness::LassoView;
use crate::paths::lasso::goal_view;
use crate::systems::coverage::{Covered, coverage};
use crate::systems::untyped_system::{AnyEvent, AnyPath, UntypedSystem};
use crate::view::{EventView, StateView};

/// The system of an instance. Events that are passed to a method must come from its runs.
#[derive(Clone, Copy)]
pub struct Simulated<'a>(pub(crate) &'a dyn UntypedSystem);

impl<'a> Simulated<'a> {
    /// Returns the model whose runs are stepped.
    pub fn model(self) -> &'a dyn Steppable {
        self.0.steppable()
    }

    /// Executes events again on whole states. Returns `None` unless all are possible, and the last state violates the
    /// invariant with this index, if one is given.
    pub fn path(
        self,
        events: &[TypedEvent],
        violated: Option<usize>,
    ) -> Option<Path<StateView, EventView>> {
        let mut path = AnyPath { initial: self.0.script().last().clone(), steps: Vec::new() };
        for event in events.iter().cloned().map(AnyEvent) {
            self.0.may_happen(path.last(), &event).then_some(())?;
            let next = self.0.next(path.last(), &event)?;
            path.steps.push((event, next));
        }
        let holds = violated.is_some_and(|index| self.0.satisfies(path.last(), index));
        (!holds).then(|| self.0.view(&path))
    }

    /// Executes events again, and then the lasso of a report; `None` if it does not repeat.
    pub fn lasso(self, events: &[TypedEvent], report: GoalReport<()>) -> Option<LassoView> {
        goal_view(self.0, report.map(|()| events.iter().cloned().map(AnyEvent).collect())).lasso
    }

    /// Lists the possible kinds of events, given examples of those that fired, each with its count.
    pub fn coverage(self, fired: Vec<(TypedEvent, u64)>) -> Vec<Covered> {
        let fired = fired.into_iter().map(|(event, times)| (AnyEvent(event), times));
        coverage(&self.0.declared(), self.0.environment(), self.0.fired(fired.collect()))
    }
}
