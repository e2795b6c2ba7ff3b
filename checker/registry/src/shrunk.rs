//! Replaces a path with detours by one without them.

use std::time::{Duration, Instant};

use checker::search::{Cut, Path, guarded};
use checker::system::Kind;
use stateright::Expectation;

use crate::instance::{CheckReport, Instance};
use crate::paths::walk::follow;
use crate::view::{EventView, StateView};

/// Shrinks the paths of an engine that does not find shortest ones, the counterexamples first.
pub fn shrink_paths(instance: &dyn Instance, checked: &mut CheckReport, limit: Option<Duration>) {
    /// Longest time for all paths together, so that a user does not wait for a report whose verdict is known.
    const PATIENCE: Duration = Duration::from_secs(10);
    /// Least time, even after the time limit. It is too short to be noticed.
    const GRACE: Duration = Duration::from_millis(300);

    let report = &mut checked.report;
    if report.engine.finds_shortest() || report.cut == Some(Cut::Interrupt) {
        return;
    }
    let left = limit.map_or(PATIENCE, |limit| limit.saturating_sub(report.elapsed));
    let end = Instant::now() + left.clamp(GRACE, PATIENCE);
    for expectation in [Expectation::Always, Expectation::Sometimes] {
        for property in report.properties.iter_mut().filter(|one| one.expectation == expectation) {
            if let Some(path) = &mut property.path
                && let Some(patience) = end.checked_duration_since(Instant::now())
                && let Some(short) =
                    shrunk(instance, property.name, &path.steps[checked.prefix_steps..], patience)
            {
                *path = short;
            }
        }
    }
}

/// Returns the path of those steps after the script that are needed to show a property.
pub fn shrunk(
    instance: &dyn Instance,
    property: &str,
    steps: &[(EventView, StateView)],
    patience: Duration,
) -> Option<Path<StateView, EventView>> {
    let actions: Vec<_> = steps.iter().map(|(event, _)| event.clone()).collect();
    let kept = guarded(|| instance.minimise(property, &actions, patience)).ok()?.ok()?.kept;
    let kept: Vec<_> = kept.into_iter().map(|index| steps[index].clone()).collect();
    guarded(|| execute(instance, property, &kept)).ok()?
}

/// Returns the path of these steps if all are possible, and show the property.
pub(crate) fn execute(
    instance: &dyn Instance,
    property: &str,
    steps: &[(EventView, StateView)],
) -> Option<Path<StateView, EventView>> {
    let system = instance.simulated().0;
    let path = follow(system, steps.iter().map(|(event, _)| event)).ok()?;
    let (index, found) =
        system.properties().into_iter().enumerate().find(|(_, one)| one.name == property)?;
    (system.satisfies(path.last(), index) == (found.kind == Kind::Sometimes))
        .then(|| system.view(&path))
}
