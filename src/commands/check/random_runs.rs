//! The random runs with which `--scope all` ends. They combine bounds that no scope has together.

use checker::{Options, Watch};
use models::registry::{Listed, Request, SavedCounterexample};
use simulation::{Finding, Outcome, Settings, Simulation};

use super::plan::Plan;
use crate::output::simulate::Simulated;
use crate::progress;
use crate::runtime::error::Failure;
use crate::runtime::memory;

pub(super) struct RandomRuns {
    protocol: &'static dyn Listed,
    simulation: Simulation,
    settings: Settings,
    pub(super) outcome: Outcome,
    pub(super) saved: Option<SavedCounterexample>,
}

impl RandomRuns {
    /// Takes the runs within the limits of `options`. `None` if the protocol has no such runs.
    pub(super) fn take(
        (plan, options): (&Plan<'_>, &Options),
        protocol: &'static dyn Listed,
        watch: &Watch,
    ) -> Result<Option<RandomRuns>, Failure> {
        let Some(mut settings) = Settings::after_scopes(protocol) else { return Ok(None) };
        (settings.time, settings.memory, settings.threads) =
            (options.limits.time, options.limits.memory, options.threads);
        let simulation =
            Simulation::new(protocol, &Request { scope: None, ..plan.asked.request.clone() })?;
        let outcome = progress::simulating(watch, || simulation.run(&settings, watch))?;
        let saved = outcome.finding.as_ref().and_then(Finding::saved);
        Ok(Some(RandomRuns { protocol, simulation, settings, outcome, saved }))
    }

    pub(super) fn simulated(&self) -> Simulated<'_> {
        let found = self.outcome.finding.as_ref().zip(self.saved.as_ref());
        Simulated {
            protocol: self.protocol,
            outcome: &self.outcome,
            report: self.simulation.report(&self.settings, &self.outcome),
            counterexample: found.map(|(finding, saved)| finding.instance.explained(saved)),
            real: None,
            peak_memory_bytes: memory::peak(),
        }
    }
}
