//! The smaller variants of a recipe that a search tries on a finding.

use std::ops::Range;

use supervisor::Liberty;

use super::recipe::{Recipe, SEED_LIMIT};
use crate::workload::stream;
use crate::{Fault, PlannedFault, Sessions, Target};

/// Time in which clients work before the first fault of a short run.
const LEAD_MS: u64 = 1000;

impl Recipe {
    /// Returns the number of planned faults.
    #[must_use]
    pub fn fault_count(&self) -> usize {
        self.schedule.faults().len()
    }

    /// Returns the time in milliseconds at which the clients stop.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.duration_ms.into()
    }

    /// Returns the time in milliseconds at which the last fault is planned to end.
    #[must_use]
    pub fn end_of_faults(&self) -> u64 {
        self.schedule.faults().iter().map(|step| step.at_ms + step.for_ms).max().unwrap_or(0)
    }

    /// Leaves out a stretch of the faults. The run stays the same up to there, and then depends on the `attempt`.
    #[must_use]
    pub fn without_faults(&self, stretch: Range<usize>, attempt: u64) -> Recipe {
        let mut faults = self.schedule.faults().to_vec();
        let from_ms = faults.drain(stretch).map(|step| step.at_ms).min().unwrap_or(0);
        self.with_faults(faults).reseeded(from_ms, attempt)
    }

    /// Returns the kinds of the planned faults.
    #[must_use]
    pub fn fault_kinds(&self) -> Vec<Fault> {
        let mut kinds = Vec::from_iter(self.schedule.faults().iter().map(|step| step.fault));
        kinds.sort_by_key(|kind| kind.name());
        kinds.dedup();
        kinds
    }

    /// Leaves out all faults of a kind.
    #[must_use]
    pub fn without_kind(&self, kind: Fault, attempt: u64) -> Option<Recipe> {
        self.with_changed(attempt, |step| (step.fault != kind).then_some(step))
    }

    /// Replaces each loss of power by a kill, which is milder. Returns `None` if there is none.
    #[must_use]
    pub fn without_lost_data(&self, attempt: u64) -> Option<Recipe> {
        self.with_changed(attempt, |step| match step.fault {
            Fault::PowerLoss => Some(PlannedFault { fault: Fault::Kill, ..step }),
            _ => Some(step),
        })
    }

    /// Makes the machines kinder. Returns `None` if the run has none of these liberties.
    #[must_use]
    pub fn without_liberties(&self, unwanted: &[Liberty], attempt: u64) -> Option<Recipe> {
        let mut kinder = self.clone();
        kinder.liberties.retain(|liberty| !unwanted.contains(liberty));
        let from_ms = self.schedule.faults().first().map_or(0, |step| step.at_ms);
        (kinder.liberties != self.liberties).then(|| kinder.reseeded(from_ms, attempt))
    }

    /// Lets each fault that hits all nodes hit only one of them. The attempts try each node twice, unless it is the only
    /// one.
    #[must_use]
    pub fn on_one_node(&self, attempt: u64) -> Option<Recipe> {
        let nodes = self.nodes as u64;
        let target = Target::Node((attempt % nodes) as usize);
        let narrowed = self.with_changed(attempt / nodes, |step| match step.target {
            Target::All if step.fault != Fault::Command => Some(PlannedFault { target, ..step }),
            _ => Some(step),
        });
        narrowed.filter(|_| nodes > 1 && attempt < 2 * nodes)
    }

    /// Returns `None` if no fault changes. The run stays the same up to the first that does.
    fn with_changed(
        &self,
        attempt: u64,
        change: impl Fn(PlannedFault) -> Option<PlannedFault>,
    ) -> Option<Recipe> {
        let faults = self.schedule.faults();
        let from_ms = faults.iter().find(|step| change(**step) != Some(**step))?.at_ms;
        Some(self.with_faults(faults.iter().copied().filter_map(change)).reseeded(from_ms, attempt))
    }

    /// Returns a short run with only the last few faults, or `None` if there are no more than these.
    #[must_use]
    pub fn with_last_faults(&self, count: usize, attempt: u64) -> Option<Recipe> {
        let faults = self.schedule.faults();
        let last = &faults[faults.len().checked_sub(count).filter(|before| *before > 0)?..];
        // Each attempt meets other operations.
        let saved = last.first()?.at_ms.saturating_sub(LEAD_MS + attempt * LEAD_MS / 7);
        let moved = self.with_faults(
            last.iter().map(|step| PlannedFault { at_ms: step.at_ms - saved, ..*step }),
        );
        Some(
            moved
                .ending_at(moved.end_of_faults() + 3 * LEAD_MS)
                .unwrap_or(moved)
                .reseeded(0, attempt),
        )
    }

    /// Returns the same run with an earlier end, or `None` if this end is not earlier.
    #[must_use]
    pub fn ending_at(&self, end_ms: u64) -> Option<Recipe> {
        let duration_ms = u32::try_from(end_ms).ok().filter(|end| *end < self.duration_ms)?;
        let faults = self.schedule.faults().iter().copied().filter(|step| step.at_ms < end_ms);
        Some(Recipe { duration_ms, ..self.with_faults(faults) })
    }

    /// Returns another run with this number of clients, or `None` if they are not fewer.
    #[must_use]
    pub fn with_clients(&self, clients: usize, attempt: u64) -> Option<Recipe> {
        let sessions = match self.sessions {
            Sessions::Split if clients < 3 => Sessions::Roaming,
            other => other,
        };
        (clients < self.clients)
            .then(|| Recipe { clients, sessions, ..self.clone() }.reseeded(0, attempt))
    }

    pub(super) fn with_faults(&self, faults: impl IntoIterator<Item = PlannedFault>) -> Recipe {
        Recipe { schedule: faults.into_iter().collect(), ..self.clone() }
    }

    /// The first attempt keeps its seeds, so that the remaining faults keep their targets and aims.
    pub(super) fn reseeded(mut self, from_ms: u64, attempt: u64) -> Recipe {
        if let Some(variation) = self.variation.as_mut().filter(|_| attempt > 0) {
            variation.reseeds.retain(|(at_ms, _)| *at_ms < from_ms);
            variation
                .reseeds
                .push((from_ms, stream(self.seed ^ from_ms, attempt).u64(..SEED_LIMIT)));
        }
        self
    }
}
