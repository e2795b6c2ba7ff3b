//! The report of `replay` as JSON, as `docs/json.md` describes it.

use registry::{BoundSetting, Explained, LoopView, SCHEMA, SavedStep};
use serde::Serialize;

use super::report::ReplayReport;
use crate::shared::output::json::Pairs;
use crate::shared::telling::Overruled;

/// The fields of the report, in their order.
#[derive(Serialize)]
struct ReplayJson<'a> {
    schema: u32,
    file: String,
    protocol: &'a str,
    scope: &'a str,
    bounds: Pairs<&'a str, BoundSetting>,
    bug: Option<&'a str>,
    property: &'a str,
    kind: &'a str,
    statement: &'a str,
    verdict: &'a str,
    steps: usize,
    #[serde(rename = "loop", skip_serializing_if = "Option::is_none")]
    repeats: Option<&'a LoopView>,
    /// Null if real code does not violate the property any more.
    counterexample: Option<Explained<'a>>,
    /// The steps that were taken; absent unless `counterexample` is null.
    #[serde(skip_serializing_if = "Option::is_none")]
    executed: Option<&'a [SavedStep]>,
    /// Absent for a model, like `skipped_steps`.
    #[serde(skip_serializing_if = "Option::is_none")]
    changed_steps: Option<&'a [usize]>,
    #[serde(skip_serializing_if = "Option::is_none")]
    skipped_steps: Option<&'a [usize]>,
}

pub(super) fn report(report: &ReplayReport<'_>, overruled: Overruled) -> impl Serialize {
    let ReplayReport { instance, executed, rerun, .. } = *report;
    let (property, is_confirmed) = (report.replayed.property, report.is_confirmed());
    ReplayJson {
        schema: SCHEMA,
        file: report.file.display().to_string(),
        protocol: instance.protocol(),
        scope: instance.scope(),
        bounds: Pairs(instance.bounds()),
        bug: instance.bug().map(|bug| bug.name),
        property: property.name,
        kind: report.lasso.map_or(property.kind.name(), |_| "liveness"),
        statement: property.statement,
        verdict: overruled.or(if is_confirmed { "confirmed" } else { "not violated" }),
        steps: report.steps(),
        repeats: report.repeats(),
        counterexample: is_confirmed.then(|| instance.explained(executed)),
        executed: (!is_confirmed).then_some(&executed.steps),
        changed_steps: rerun.map(|rerun| &*rerun.changed_steps),
        skipped_steps: rerun.map(|rerun| &*rerun.skipped_steps),
    }
}
