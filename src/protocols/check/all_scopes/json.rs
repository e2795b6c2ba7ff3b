//! The report on all scopes as JSON, as `docs/json.md` describes it.

use registry::{Covered, SCHEMA};
use serde::Serialize;

use super::report::{AllScopesReport, ImpossibleScope};
use crate::shared::telling::{Overruled, Report};

/// The fields of the report, in their order.
#[derive(Serialize)]
struct AllScopesJson<'a, Scope, Simulation> {
    schema: u32,
    protocol: &'a str,
    verdict: &'a str,
    scopes: Vec<Scope>,
    impossible: &'a [ImpossibleScope],
    never_fired: &'a [Covered],
    simulation: Option<Simulation>,
}

pub(super) fn report(report: &AllScopesReport<'_>, verdict: &'static str) -> impl Serialize {
    // The parts keep their own verdicts, even if a file could not be written.
    let own = Overruled::default();
    AllScopesJson {
        schema: SCHEMA,
        protocol: report.protocol.name(),
        verdict,
        scopes: report.scopes.iter().map(|scope| scope.json(own)).collect(),
        impossible: report.impossible,
        never_fired: &report.never_fired,
        simulation: report.simulation.as_ref().map(|simulation| simulation.json(own)),
    }
}
