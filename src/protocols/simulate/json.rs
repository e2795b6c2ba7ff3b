//! The report of `simulate` as JSON, as `docs/json.md` describes it.

use registry::Explained;
use serde::Serialize;

use super::report::{AdapterFacts, SimulateReport};
use crate::shared::telling::Overruled;

/// The fields of the report, in their order.
#[derive(Serialize)]
struct SimulateJson<'a> {
    #[serde(flatten)]
    figures: simulation::SimulationReport,
    peak_memory_bytes: u64,
    #[serde(flatten)]
    real: Option<&'a AdapterFacts<'a>>,
    counterexample: Option<&'a Explained<'a>>,
}

pub(super) fn report(report: &SimulateReport<'_>, overruled: Overruled) -> impl Serialize {
    let mut figures = report.figures.clone();
    figures.verdict = overruled.or(figures.verdict);
    SimulateJson {
        figures,
        peak_memory_bytes: report.peak_memory_bytes,
        real: report.real.as_ref(),
        counterexample: report.counterexample.as_ref(),
    }
}
