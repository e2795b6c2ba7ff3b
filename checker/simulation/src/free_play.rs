//! Searches for a violation from a position of free play: breadth-first, and then by random runs.

use std::sync::Arc;
use std::time::Instant;

use checker::Watch;
use registry::play::{Effort, Findings, Future, PlayError};
use registry::{EventView, Instance};

use crate::family::OneModel;
use crate::search::Search;
use crate::settings::Settings;
use crate::shrinking::replay::events_of;

/// Searches the states after a path. `watch` can interrupt the random runs, which take most of the time.
///
/// # Errors
/// See [`PlayError`].
pub fn search_from(
    instance: &Arc<dyn Instance>,
    path: &[EventView],
    effort: Effort,
    watch: &Watch,
) -> Result<Findings, PlayError> {
    let (began, future) = (Instant::now(), Arc::new(Future::after(instance, path)?));
    let mut findings = future.search(effort)?;
    if findings.violated.is_some() {
        return Ok(findings);
    }
    let time = Some(effort.time.saturating_sub(began.elapsed()));
    let settings = Settings { seed: effort.seed, time, ..Settings::with_runs(effort.runs) };
    let family = OneModel::new(&*future);
    let (summary, found) = Search::new(&family, &settings, watch).run()?;
    (findings.runs, findings.run_steps) = (summary.runs, summary.longest_run);
    if let Some(found) = found {
        future.confirm(events_of(&*future, &found.case.steps), &mut findings);
    }
    Ok(findings)
}
