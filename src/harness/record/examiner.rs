//! Checks deterministic runs, by their histories and their nodes.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use linearize::Attention;
use recorder::seeded::{Recipe, SeededRun};
use recorder::{Progress, Recorded};
use tempfile::TempDir;

use super::node_symptoms::{Nodes, RunMode};
use super::runner::{Run, Runner};
use super::symptoms::{self, Symptom};
use super::{JUDGING_TIME_LIMIT, validation_plan};
use crate::harness::args::RecordArgs;
use crate::harness::output::cluster_search::RecordedFault;
use crate::shared::args::Format;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::waiting;
use crate::traces::validate::{self, validate};

/// A finding gets so much time for its report even after the time limit.
const LEAST_JUDGING_TIME: Duration = Duration::from_secs(2);

/// What the files of a run show.
pub(super) struct Diagnosis {
    pub(super) faults: Vec<RecordedFault>,
    /// Those that are certain, or that the user skips.
    pub(super) symptoms: Vec<Symptom>,
    /// The nodes that have not answered all final reads, each with its error.
    pub(super) unread: Vec<String>,
    /// Whether it has had a fault after which a server may stop.
    pub(super) has_broken_disk: bool,
    /// Why the run has no verdict, unless it has a symptom.
    pub(super) why_inconclusive: Option<String>,
}

impl Diagnosis {
    pub(super) fn symptom(&self, name: &str) -> Option<&Symptom> {
        self.symptoms.iter().find(|symptom| symptom.name == name)
    }

    /// Returns the faults that the recorder has caused.
    pub(super) fn injected(&self) -> impl Iterator<Item = &RecordedFault> {
        self.faults
            .iter()
            .filter(|fault| ![recorder::ABORT, recorder::STOP].contains(&&*fault.fault))
    }
}

/// A run that has reached its end.
pub(super) struct Examined {
    pub(super) recipe: Recipe,
    /// The place of its files, which are deleted with it unless they have been moved.
    pub(super) directory: PathBuf,
    _folder: TempDir,
    pub(super) progress: Arc<Progress>,
    pub(super) recorded: Recorded,
    pub(super) seeded: SeededRun,
    pub(super) diagnosis: Diagnosis,
}

/// Checks runs by the options of `record`.
pub(super) struct Examiner<'a> {
    pub(super) context: &'a Context,
    pub(super) args: &'a RecordArgs,
    pub(super) attention: Arc<Attention>,
    pub(super) runner: Runner<'a>,
}

impl Examiner<'_> {
    pub(super) fn plan(&self, directory: &Path) -> Result<validate::Plan, Failure> {
        let mut plan = validation_plan(self.context, self.args, directory)?;
        plan.format = Format::Json;
        plan.time_limit = Some(waiting::at_most(JUDGING_TIME_LIMIT).max(LEAST_JUDGING_TIME));
        Ok(plan)
    }

    /// Returns the error and the files of a run that has not reached its end.
    pub(super) fn examine(&self, run: Run) -> Result<Examined, (Failure, TempDir)> {
        let Run { recipe, folder, progress, end } = run;
        let (recorded, seeded) = match end {
            Ok(end) => end,
            Err(error) => return Err((error.into(), folder)),
        };
        let directory = folder.path().to_owned();
        let diagnosis = self.check(&directory, &recipe, &seeded.log_sizes);
        Ok(Examined { recipe, directory, _folder: folder, progress, recorded, seeded, diagnosis })
    }

    /// Checks the recording of a recipe. `log_sizes` has times, each with the length of each log.
    pub(super) fn check(
        &self,
        directory: &Path,
        recipe: &Recipe,
        log_sizes: &[recorder::seeded::LogSizes],
    ) -> Diagnosis {
        let judged = self.runner.without_bar(|| self.check_history(directory));
        let (mut symptoms, mut why_inconclusive) =
            judged.unwrap_or_else(|failure| (Vec::new(), Some(failure.message)));
        let mode = if recipe.is_of_search() { RunMode::Search } else { RunMode::Deterministic };
        let (nodes, wanted) = (Nodes::read(directory, mode, log_sizes), &self.args.findings);
        let has_broken_disk = nodes.has_broken_disk();
        let has_to_serve = mode == RunMode::Search && !nodes.has_abort() && !has_broken_disk;
        if let Some(why) = nodes.why_none_was_read().filter(|_| has_to_serve) {
            why_inconclusive = Some(format!("no node has served all keys in the end ({why})"));
        }
        for symptom in nodes.symptoms(&wanted.alarm) {
            match symptom.is_certain || symptom.is_among(&wanted.skip) {
                true => symptoms.push(symptom),
                false => why_inconclusive = Some(format!("{}: {}", symptom.name, symptom.summary)),
            }
        }
        Diagnosis {
            unread: nodes.unread(),
            faults: nodes.faults,
            symptoms,
            has_broken_disk,
            why_inconclusive,
        }
    }

    fn check_history(&self, directory: &Path) -> Result<(Vec<Symptom>, Option<String>), Failure> {
        let mut plan = self.plan(directory)?;
        plan.attention = Arc::clone(&self.attention);
        let validation = validate(&plan)?;
        let (outcome, report) = validation.report();
        let mut checks = outcome.checks.iter();
        let open =
            checks.find(|check| matches!(check.verdict, Some(Exit::Inconclusive | Exit::Failed)));
        Ok((symptoms::of_history(&outcome, &report), open.map(|check| check.summary.clone())))
    }
}
