//! Turns the levels of a search into its findings. The first process collects the components and the counts of all
//! others, because the verification of obsolete messages needs the transitions that any process has met.

use std::sync::Mutex;

use super::exchange::encoded;
use super::halt::Halt;
use super::levels::Levels;
use super::settings::{Accident, ScaleError, ScaleReport};
use super::storage::Context;
use crate::search::common::error::{SearchError, guarded};
use crate::search::common::findings::Findings;
use crate::search::common::path::Trail;
use crate::search::common::untyped_values::Part;
use crate::search::common::watch::CUTS;
use crate::search::spaces::Space;
use crate::search::spaces::interned::{Definitions, EventCounts, Exported, Translation, Worker};
use crate::search::strategies::breadth_first::lock;
use crate::search::strategies::verify;

impl Levels<'_> {
    /// Explores all levels, and returns the findings. `initial` is from the moment at which the search had only the
    /// components of its initial states.
    pub(super) fn conclude(
        mut self,
        initial: &Exported,
    ) -> Result<(Findings<Part>, ScaleReport), ScaleError> {
        let Context { space, watch, .. } = *self.context;
        let explored = self.explore();
        let exhausted = self.unless_halted(explored)?.unwrap_or(false);
        let saved = self.checkpoint.as_mut().map_or(Ok(()), |checkpoint| checkpoint.finish());
        let added = self.add_up(saved);
        self.unless_halted(added)?;
        let mut evidence = None;
        if !matches!(self.report.accident, Some(Accident::ProcessLost(_))) {
            let found = self.evidence(initial, exhausted);
            evidence = self.unless_halted(found)?;
        }
        // Reports no depth beyond a violation whose path is lost, because the report says that the levels before its
        // depth have no violation.
        let depth = self.first_violation.filter(|_| evidence.is_none()).unwrap_or(self.depth);
        let no_trails = || (false, self.shown.iter().map(|_| None).collect(), Vec::new());
        let (exhausted, trails, coverage) = evidence.unwrap_or_else(no_trails);
        let progress = watch.progress();
        let findings = Findings {
            trails,
            distinct: progress.distinct,
            generated: progress.generated,
            depth,
            exhausted: exhausted && watch.stopped().is_none(),
            exact: space.is_exact(),
            renamings: space.renamings(),
            explored: self.storage.states(),
            coverage,
        };
        Ok((findings, self.report))
    }

    /// Returns the value of a step. If the step was halted, stops the search and returns `None`, or an error if the
    /// search can have no report.
    fn unless_halted<T>(&mut self, result: Result<T, Halt>) -> Result<Option<T>, ScaleError> {
        match result {
            Ok(value) => return Ok(Some(value)),
            Err(Halt::Cut(index)) => self.context.watch.stop(CUTS[index]),
            Err(Halt::Accident(accident)) => {
                self.context.watch.interrupt();
                if self.report.accident.is_none() || matches!(accident, Accident::ProcessLost(_)) {
                    self.report.accident = Some(accident);
                }
            }
            Err(Halt::Panicked(message)) => return Err(SearchError::Panicked { message }.into()),
            Err(Halt::OtherModel(difference)) => {
                return Err(self.context.other_checkpoint(difference));
            }
            Err(Halt::Refused(reason)) => return Err(ScaleError::NotBegun(reason)),
        }
        Ok(None)
    }

    /// Collects the figures and the reached bounds of all processes. `saved` says whether this process could write
    /// its journal.
    fn add_up(&mut self, saved: Result<(), Halt>) -> Result<(), Halt> {
        let Context { space, exchange, checkpoint, .. } = *self.context;
        let damaged = self.checkpoint.iter().flat_map(|checkpoint| &checkpoint.damaged);
        self.report.damaged = damaged.map(|path| path.display().to_string()).collect();
        self.report.disk_bytes = checkpoint.map_or(0, |_| {
            self.report.disk_bytes + self.checkpoint.as_ref().map_or(0, |one| one.journal_bytes)
        });
        let report = &mut self.report;
        let own = (
            report.disk_bytes,
            exchange.sent_bytes(),
            report.damaged.clone(),
            space.noted_bounds(),
        );
        let all = exchange.gather(Ok(own))?;
        report.disk_bytes = all.iter().map(|own| own.0).sum();
        report.sent_bytes = all.iter().map(|own| own.1).sum();
        report.damaged = all.iter().flat_map(|own| own.2.clone()).collect();
        all.iter().flat_map(|own| &own.3).for_each(|bound| space.note_bound(bound));
        exchange.gather(saved).map(drop)
    }

    /// Verifies what the search has relied on. Returns whether it still counts as exhausted, the path for each shown
    /// property, and in the first process the coverage.
    #[expect(clippy::type_complexity, reason = "the three values go straight into the findings")]
    fn evidence(
        &self,
        initial: &Exported,
        exhausted: bool,
    ) -> Result<(bool, Vec<Option<Trail<Part>>>, Vec<(Part, u64)>), Halt> {
        let Context { space, plan, watch, workers, exchange, .. } = *self.context;
        self.collect_components(initial)?;
        let mut coverage = Vec::new();
        let mut verified = Ok(exhausted);
        if exchange.index == 0 {
            let take = |worker| std::mem::replace(&mut *lock(worker), space.worker());
            let mut taken: Vec<Worker<'_>> = workers.iter().map(take).collect();
            let is_shown = |property: usize| self.shown[property].is_some();
            let counted = guarded(|| {
                taken[0].add_counts(&self.events, None);
                coverage = if plan.coverage { space.coverage(&taken) } else { Vec::new() };
            });
            verified =
                counted.and_then(|()| verify(space, &taken, (plan, watch), exhausted, is_shown));
            *lock(&workers[0]) = taken.swap_remove(0);
        }
        let exhausted = exchange.gather(verified.map_err(Halt::from))?[0];
        Ok((exhausted, self.storage.trails(&self.shown)?, coverage))
    }

    /// Sends the components and the counted events of each other process to the first one, which imports them.
    fn collect_components(&self, initial: &Exported) -> Result<(), Halt> {
        let Context { space, workers, exchange, .. } = *self.context;
        let mut sent = Ok(());
        if exchange.index > 0 {
            let workers: Vec<_> = workers.iter().map(lock).collect();
            let workers: Vec<_> = workers.iter().map(|worker| &**worker).collect();
            let definitions = space.export(&mut initial.clone(), &workers, false);
            sent = exchange.send(0, encoded(&(definitions, &self.events)));
        }
        let first: &Mutex<Worker<'_>> = &workers[0];
        let import = |from: usize, message: &[u8]| {
            let imported = guarded(|| {
                let (definitions, events): (Definitions, EventCounts) =
                    postcard::from_bytes(message).ok()?;
                let (mut worker, mut numbers) = (lock(first), Translation::new(initial));
                worker.import(&definitions, &mut numbers)?;
                worker.add_counts(&events, Some(&numbers));
                Some(())
            });
            let differs =
                format!("a handler of the protocol had another result in process {}", from + 1);
            imported?.ok_or(Halt::Refused(differs))
        };
        exchange.gather_after(sent, &import).map(drop)
    }
}
