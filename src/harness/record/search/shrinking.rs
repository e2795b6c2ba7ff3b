//! Shrinks a finding: an earlier end, and fewer faults, nodes and clients. Each candidate must show the same symptom.

use base::shrink::leave_out_steps;
use recorder::seeded::{Liberty, Recipe, SearchSpace};

use crate::harness::record::examiner::{Examined, Examiner};
use crate::harness::record::symptoms::Symptom;
use crate::shared::output::formatting::counted;
use crate::shared::runtime::error::Failure;
use crate::shared::runtime::waiting;

/// Number of seeds for what follows a change. One other seed gives a candidate a second chance at twice the cost.
const SEEDS: u64 = 2;

/// The same for a run with only the last faults, which is cheap and misses more often, and for one without a liberty.
const SEEDS_OF_SHORT_RUNS: u64 = 6;

/// Number of runs after which shrinking ends, so that it takes less time than a default search.
const MOST_RUNS: u64 = 60;

/// Number of operations that count as one more run.
const OPERATIONS_OF_A_RUN: u64 = 500;

/// Time in milliseconds that a run goes on after its symptom or its last fault.
const MARGIN_MS: u64 = 500;

/// The smallest run so far that shows a symptom, and the effort that was spent on it.
pub(super) struct Shrinker<'a> {
    examiner: &'a Examiner<'a>,
    pub(super) best: Examined,
    pub(super) symptom: Symptom,
    pub(super) runs: u64,
    spent: u64,
    /// Whether [`MOST_RUNS`] has kept a candidate from being tried.
    has_hit_limit: bool,
}

impl<'a> Shrinker<'a> {
    pub(super) fn new(
        examiner: &'a Examiner<'a>,
        best: Examined,
        symptom: Symptom,
    ) -> Shrinker<'a> {
        Shrinker { examiner, best, symptom, runs: 0, spent: 0, has_hit_limit: false }
    }

    /// Returns whether the run is the same a second time, or `None` if the search has ended meanwhile.
    pub(super) fn repeat(&self) -> Result<Option<bool>, Failure> {
        let Examined { recipe, seeded, directory, .. } = &self.best;
        self.examiner.runner.show(format!("repeating {}", self.symptom.name));
        self.examiner.runner.first([recipe.clone()].into_iter(), |run| {
            let folders = [directory, run.folder.path()];
            Ok(Some(run.end.is_ok_and(|(_, again)| seeded.compared(&again, folders).is_same())))
        })
    }

    pub(super) fn shrink(&mut self, space: &SearchSpace<'_>) -> Result<(), Failure> {
        // This makes all further runs cheaper. It changes the whole run, so it needs all chances of the faults.
        for few in [1, 3] {
            self.attempt(SEEDS, |recipe, attempt| space.with_nodes(recipe, few, attempt))?;
        }
        self.end_at_symptom()?;
        self.leave_out_faults()?;
        for few in [1, 3] {
            self.attempt(SEEDS, |recipe, attempt| recipe.with_clients(few, attempt))?;
        }
        self.end_at_symptom()?;
        // The final reads may show a loss at once.
        self.end_at(self.best.recipe.end_of_faults())?;
        self.find_cause()
    }

    /// Says why a smaller run may have been missed.
    pub(super) fn cut_short(&self) -> Option<&'static str> {
        waiting::why_over().or(self.has_hit_limit.then_some("its runs were used up"))
    }

    /// Makes the faults and the machines as mild as the symptom allows. The report names what remains, so this has no limit of runs.
    fn find_cause(&mut self) -> Result<(), Failure> {
        // A test can fail by chance, and then any fault seems to be needed, because it changes what follows.
        self.try_seeds(SEEDS_OF_SHORT_RUNS, |recipe, attempt| {
            let faults = recipe.fault_count();
            (recipe.test.is_some() && faults > 0)
                .then(|| recipe.without_faults(0..faults, 0).with_other_seed(attempt))
        })?;
        if self.has_hit_limit {
            for kind in self.best.recipe.fault_kinds() {
                self.try_seeds(SEEDS, |recipe, attempt| recipe.without_kind(kind, attempt))?;
            }
        }
        self.try_seeds(SEEDS, Recipe::without_lost_data)?;
        self.try_seeds(SEEDS * self.best.recipe.nodes as u64, Recipe::on_one_node)?;
        // Most findings need no liberty at all.
        if !self.try_seeds(1, |recipe, attempt| recipe.without_liberties(&Liberty::ALL, attempt))? {
            for liberty in Liberty::ALL {
                self.try_seeds(SEEDS_OF_SHORT_RUNS, |recipe, attempt| {
                    recipe.without_liberties(&[liberty], attempt)
                })?;
            }
        }
        Ok(())
    }

    fn leave_out_faults(&mut self) -> Result<(), Failure> {
        let shown_at = self.symptom.at.unwrap_or(u64::MAX);
        for kept in
            [self.best.diagnosis.injected().filter(|fault| fault.from_ns <= shown_at).count(), 0]
        {
            let all = self.best.recipe.fault_count();
            self.attempt(1, |recipe, _| {
                (kept < all && all > 1).then(|| recipe.without_faults(kept..all, 0))
            })?;
        }
        // The cause is mostly just before the symptom, but strikes only with some seeds.
        for count in [2, 1] {
            self.attempt(SEEDS_OF_SHORT_RUNS, |recipe, attempt| {
                recipe.with_last_faults(count, attempt)
            })?;
        }
        leave_out_steps(self.best.recipe.fault_count(), |stretch| {
            let serves = self.attempt(SEEDS, |recipe, attempt| {
                Some(recipe.without_faults(stretch.clone(), attempt))
            })?;
            Ok(serves.then(|| self.best.recipe.fault_count()))
        })
    }

    /// A shorter history may show an earlier instance of the symptom.
    fn end_at_symptom(&mut self) -> Result<(), Failure> {
        while self.symptom.at.map_or(Ok(false), |at| self.end_at(at / 1_000_000))? {}
        Ok(())
    }

    fn end_at(&mut self, at_ms: u64) -> Result<bool, Failure> {
        self.attempt(1, |recipe, _| recipe.ending_at(at_ms + MARGIN_MS))
    }

    /// Like [`Shrinker::try_seeds`], within the limit of runs.
    fn attempt(
        &mut self,
        seeds: u64,
        change: impl Fn(&Recipe, u64) -> Option<Recipe>,
    ) -> Result<bool, Failure> {
        if self.spent < MOST_RUNS {
            return self.try_seeds(seeds, change);
        }
        self.has_hit_limit |= change(&self.best.recipe, 0).is_some();
        Ok(false)
    }

    /// Tries a change with a few seeds, and returns whether one of them serves.
    fn try_seeds(
        &mut self,
        seeds: u64,
        change: impl Fn(&Recipe, u64) -> Option<Recipe>,
    ) -> Result<bool, Failure> {
        let (examiner, recipe, name) = (self.examiner, &self.best.recipe, &self.symptom.name);
        let faults = counted(recipe.fault_count() as u64, "fault");
        examiner
            .runner
            .show(format!("shrinking {name}: {faults} after {}", counted(self.runs, "run")));
        let candidates = (0..seeds).filter_map(|attempt| change(recipe, attempt));
        let smaller = examiner.runner.first(candidates, |run| {
            self.runs += 1;
            self.spent += 1 + run.progress.counts().operations / OPERATIONS_OF_A_RUN;
            let examined = examiner.examine(run).ok();
            Ok(examined.and_then(|run| Some((run.diagnosis.symptom(name)?.clone(), run))))
        })?;
        let Some(smaller) = smaller else { return Ok(false) };
        (self.symptom, self.best) = smaller;
        Ok(true)
    }
}
