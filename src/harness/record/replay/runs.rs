//! The runs of a replay: the first one, and those with other seeds that look for its finding again.

use recorder::seeded::Recipe;
use serde::Serialize;

use crate::harness::args::RecordArgs;
use crate::harness::record::examiner::{Diagnosis, Examined, Examiner};
use crate::harness::record::symptoms::Symptom;
use crate::shared::output::formatting::counted;
use crate::shared::runtime::error::Failure;
use crate::shared::runtime::waiting;

/// Number of further seeds for the faults of a violation that a changed server no longer shows. They miss a bug that
/// strikes in every seventh run in less than one of a hundred cases.
const OTHER_SEEDS: u64 = 32;

/// What the runs of a replay have shown. The best one has the finding of the recording, or else any.
#[derive(Default, Serialize)]
pub(super) struct Runs {
    pub(super) runs: u64,
    /// Those of the best run, except the ones that the recording has skipped.
    pub(super) findings: Vec<Symptom>,
    /// Why the first run without a verdict has none.
    pub(super) undecided: Option<String>,
    /// The name of the finding of the recording.
    #[serde(skip)]
    pub(super) wanted: Option<String>,
    /// The number of the best run.
    #[serde(skip)]
    pub(super) shown_in: u64,
    #[serde(skip)]
    is_telling: bool,
}

impl Runs {
    pub(super) fn new(first: &Examined, wanted: Option<String>, args: &RecordArgs) -> Runs {
        let mut runs = Runs { wanted, ..Runs::default() };
        runs.add(first, args);
        runs
    }

    /// Returns whether the run is the best so far.
    fn add(&mut self, run: &Examined, args: &RecordArgs) -> bool {
        self.runs += 1;
        self.undecided = self.undecided.take().or(run.diagnosis.why_inconclusive.clone());
        self.is_telling |= run.is_telling();
        let mut found = findings(&run.diagnosis, args);
        found.sort_by_key(|symptom| !self.is_wanted(symptom));
        let is_best =
            found.first().is_some_and(|first| self.findings.is_empty() || self.is_wanted(first));
        if is_best {
            (self.findings, self.shown_in) = (found, self.runs);
        }
        is_best
    }

    fn is_wanted(&self, symptom: &Symptom) -> bool {
        Some(&symptom.name) == self.wanted.as_ref()
    }

    pub(super) fn has_wanted(&self) -> bool {
        self.findings.iter().any(|symptom| self.is_wanted(symptom))
    }

    /// Whether the recording had a finding, and no run has had any, or none the same one if `needs_same`.
    pub(super) fn lacks_finding(&self, needs_same: bool) -> bool {
        self.wanted.is_some()
            && if needs_same { !self.has_wanted() } else { self.findings.is_empty() }
    }

    /// Runs the same faults with other seeds, while they lack a finding.
    pub(super) fn add_other_seeds(
        &mut self,
        examiner: &Examiner<'_>,
        recipe: &Recipe,
        best: &mut Examined,
        needs_same: bool,
    ) -> Result<(), Failure> {
        let recipes = (0..OTHER_SEEDS).map(|number| recipe.with_other_seed(number));
        examiner.runner.first(recipes, |run| {
            match examiner.examine(run) {
                Ok(run) if self.add(&run, examiner.args) => *best = run,
                Ok(_) => {}
                Err((failure, _)) => _ = self.undecided.get_or_insert(failure.message),
            }
            examiner.runner.show(format!("the same faults in {}", counted(self.runs, "run")));
            Ok((!self.lacks_finding(needs_same)).then_some(()))
        })?;
        let no_writes = (!self.is_telling).then_some(match recipe.test {
            None => "no write has succeeded",
            Some(_) => "the test has never passed, and nothing else was checked",
        });
        let stopped = waiting::why_over().filter(|_| self.runs <= OTHER_SEEDS);
        self.undecided = self.undecided.take().or(stopped.or(no_writes).map(str::to_owned));
        Ok(())
    }
}

pub(super) fn findings(diagnosis: &Diagnosis, args: &RecordArgs) -> Vec<Symptom> {
    diagnosis
        .symptoms
        .iter()
        .filter(|symptom| !symptom.is_among(&args.findings.skipped()))
        .cloned()
        .collect()
}
