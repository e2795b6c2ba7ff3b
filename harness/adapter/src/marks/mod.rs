//! Chooses the steps of a counterexample that most likely matter. Each mark states a fact of the path, and none claims
//! to be the cause. `examples/planted_bugs/run.py --marks` measures how often the cause is among them.

mod contributions;
mod run;
mod setbacks;

use registry::{EventView, Instance, PlaceView};

use self::run::Run;

/// Limit on the marks of a path. With more, none of them would stand out.
const MOST_MARKS: usize = 3;

/// Leaves room for a step that contributes to the violation, in a path with many setbacks.
const MOST_SETBACKS: usize = 2;

/// A fact about a step, in words that continue the name of its actor.
struct Mark {
    step: usize,
    what: String,
}

/// Returns the marks of a path that violates an invariant, in the order of their steps.
pub(crate) fn marks(
    instance: &dyn Instance,
    invariant: &str,
    path: &[EventView],
) -> Vec<PlaceView> {
    let Some(run) = Run::to_violation(instance, invariant, path) else { return Vec::new() };
    let mut setbacks = setbacks::all(&run).into_iter();
    let mut ranked = Vec::from_iter(setbacks.by_ref().take(MOST_SETBACKS));
    let contributions = contributions::to(invariant, &run).into_iter();
    ranked.extend(contributions.filter(|mark| mark.step < run.last()).chain(setbacks));

    let mut chosen: Vec<Mark> = Vec::new();
    for mark in ranked {
        if chosen.len() < MOST_MARKS && chosen.iter().all(|known| known.step != mark.step) {
            chosen.push(mark);
        }
    }
    chosen.sort_by_key(|mark| mark.step);
    let place = |Mark { step, what }| PlaceView::new(&run.event(step).actor, step, what);
    chosen.into_iter().map(place).collect()
}
