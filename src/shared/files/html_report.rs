//! The pages about saved paths.

use drive::SavedFailure;
use explorer::trace::{Difference, SavedDifference};
use explorer::{MOST_STEPS_WITH_EVENTS, Page};
use registry::SavedCounterexample;

use crate::shared::runtime::command_context::Registry;
use crate::shared::runtime::error::Failure;

/// Returns the page about a counterexample or example, if there is one, and otherwise a page without evidence.
pub(crate) fn counterexample(
    registry: Registry,
    saved: Option<&SavedCounterexample>,
) -> Result<Page, Failure> {
    let trace = |saved: &SavedCounterexample| {
        explorer::saved_trace(registry, saved, saved.steps.len() <= MOST_STEPS_WITH_EVENTS)
    };
    Ok(Page { trace: saved.map(trace).transpose()?, ..Page::default() })
}

/// Does the same for the steps after which servers differ from a model.
pub(crate) fn difference(
    registry: Registry,
    saved: Option<SavedDifference>,
) -> Result<Page, Failure> {
    let trace = saved.map(|saved| explorer::trace::difference(registry, saved)).transpose()?;
    Ok(Page { trace, ..Page::default() })
}

/// Returns the page about a difference that `drive` has just found, if there is one.
pub(crate) fn found_difference(
    registry: Registry,
    found: Option<&SavedFailure>,
) -> Result<Page, Failure> {
    let shown = found.cloned().map(|found| SavedDifference {
        protocol: found.protocol,
        scope: found.scope,
        bounds: found.bounds,
        steps: found.steps,
        differences: found
            .differences
            .into_iter()
            .map(|one| Difference { sentence: one.sentence })
            .collect(),
    });
    difference(registry, shown)
}
