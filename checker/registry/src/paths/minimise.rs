//! Removes the steps that a path does not need to violate or reach a property.

use std::time::{Duration, Instant};

use checker::system::Kind;

use super::walk::{Walk, WalkError};
use crate::systems::untyped_system::{AnyEvent, AnyState, UntypedSystem};
use crate::view::EventView;

/// Result of removing unnecessary steps from a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Minimised {
    /// Indexes of the remaining steps in the original path.
    pub kept: Vec<usize>,
    /// Whether every remaining step is necessary: if any one of them is removed, the path does not violate or
    /// reach the property any more. False if the time ran out before all steps were tried.
    pub is_minimal: bool,
}

/// A path, and the property that it must still violate or reach after unnecessary steps were removed.
struct PathMinimiser<'a> {
    system: &'a dyn UntypedSystem,
    /// Index of the property that the path must still violate or reach.
    property: usize,
    /// Required value of the property's condition in the last state: false for an `always`, which must be
    /// violated, and true for a `sometimes`.
    shown: bool,
    /// Remaining steps: the index in the original path, the event, and the state before the event.
    steps: Vec<(usize, AnyEvent, AnyState)>,
}

impl PathMinimiser<'_> {
    /// Removes the steps from index `from` up to `to`, and all later steps that are impossible without them,
    /// such as the restart after a crash. Returns false and changes nothing if the shorter path does not
    /// violate or reach the property.
    fn leave_out(&mut self, from: usize, to: usize) -> bool {
        let mut state = self.steps[from].2.clone();
        let mut rest = Vec::with_capacity(self.steps.len() - to);
        for (place, event, _) in &self.steps[to..] {
            if !self.system.may_happen(&state, event) {
                continue;
            }
            let Some(next) = self.system.next(&state, event) else { continue };
            rest.push((*place, event.clone(), std::mem::replace(&mut state, next)));
        }
        if self.system.satisfies(&state, self.property) != self.shown {
            return false;
        }
        self.steps.truncate(from);
        self.steps.extend(rest);
        true
    }
}

/// Removes unnecessary steps from a path; see [`Instance::minimise`](crate::Instance::minimise).
pub(crate) fn minimise(
    system: &dyn UntypedSystem,
    property: &str,
    actions: &[EventView],
    patience: Duration,
) -> Result<Minimised, WalkError> {
    let mut walk = Walk::after_script(system);
    let properties = system.properties();
    let index = properties.iter().position(|known| known.name == property);
    let index = index.ok_or_else(|| WalkError::UnknownProperty(property.to_owned()))?;
    let shown = properties[index].kind == Kind::Sometimes;
    let mut steps = Vec::with_capacity(actions.len());
    let mut is_shown = system.satisfies(&walk.state, index) == shown;
    for (place, action) in actions.iter().enumerate() {
        if is_shown {
            break;
        }
        let before = walk.state.clone();
        let (event, _) = walk.advance(action)?;
        is_shown = system.satisfies(&walk.state, index) == shown;
        steps.push((place, event, before));
    }
    if !is_shown {
        return Err(WalkError::NotShown(property.to_owned()));
    }
    let mut minimiser = PathMinimiser { system, property: index, shown, steps };
    let began = Instant::now();
    let shrunk = base::shrink::leave_out_steps(minimiser.steps.len(), |cut| {
        match began.elapsed() < patience {
            true => Ok(minimiser.leave_out(cut.start, cut.end).then_some(minimiser.steps.len())),
            false => Err(()),
        }
    });
    let is_minimal = shrunk.is_ok();
    let kept = minimiser.steps.iter().map(|(place, _, _)| *place).collect();
    Ok(Minimised { kept, is_minimal })
}
