//! The report of `measure`, with its verdict.

use std::time::Duration;

use explorer::MeasuredView;
use registry::measure::Plan;

use crate::shared::runtime::error::Exit;

/// The results of an experiment.
pub(super) struct MeasureReport {
    /// The numbers. They are also the JSON of the command, and the data of its page.
    pub(super) view: MeasuredView,
    pub(super) plan: Plan,
    pub(super) took: Duration,
}

impl MeasureReport {
    /// A number that differs from the published one is a violation, but only if all runs were made.
    pub(super) fn verdict(&self) -> Exit {
        let mut values = self.view.cases.iter().flat_map(|case| &case.values);
        match self.view.complete {
            false => Exit::Inconclusive,
            true if values.any(|value| value.agrees == Some(false)) => Exit::Violated,
            true => Exit::Holds,
        }
    }
}
