//! Checks deterministic runs, by their histories and their nodes.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use linearize::Attention;
use recorder::seeded::{Recipe, SeededRun};
use recorder::{Progress, Recorded, TestResult};
use tempfile::TempDir;

use super::JUDGING_TIME_LIMIT;
use super::assertions::Assertions;
use super::node_symptoms::{Nodes, RunMode};
use super::runner::{Run, Runner};
use super::symptoms::{self, Symptom};
use crate::harness::args::RecordArgs;
use crate::harness::output::finding::RecordedFault;
use crate::shared::args::Format;
use crate::shared::output::formatting::shell_word;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::waiting;
use crate::traces::validate::{self, OwnModel, validate};

/// A finding gets so much time for its report even after the time limit.
const LEAST_JUDGING_TIME: Duration = Duration::from_secs(2);

/// Time that a model has for each answer, as in `validate`.
const MODEL_ANSWER_TIME: Duration = Duration::from_secs(10);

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
    pub(super) assertions: Assertions,
    pub(super) test: Option<TestResult>,
    /// Number of operations that were checked.
    pub(super) operations: u64,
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

impl Examined {
    /// Whether the run could have shown a fault of the system: it has written, or its test has judged something.
    pub(super) fn is_telling(&self) -> bool {
        let Diagnosis { test, assertions, operations, .. } = &self.diagnosis;
        let Some(test) = test else { return self.progress.acknowledged_writes() > 0 };
        let has_passed = test.failures.is_empty() && !test.passed.is_empty();
        // A test that has given up within its first fault has only checked a healthy system.
        let first = self.diagnosis.injected().next();
        let end = test.failures.iter().map(|one| one.at_ns).max().unwrap_or(u64::MAX);
        let has_gone_on =
            test.single_end_ns.is_none() || first.is_none_or(|fault| fault.to_ns < end);
        let has_asserted =
            assertions.last_check_of_test >= Some(first.map_or(0, |one| one.from_ns));
        has_passed
            || test.has_passed_finally
            || assertions.has_checked_a_node
            || has_gone_on && (has_asserted || *operations > 0)
    }

    /// Returns the number of operations of its clients, or of the history of its test.
    pub(super) fn operations(&self) -> u64 {
        match self.recipe.test {
            None => self.recorded.counts.operations,
            Some(_) => self.diagnosis.operations,
        }
    }
}

/// What `validate` says about a run.
#[derive(Default)]
struct HistoryVerdict {
    symptoms: Vec<Symptom>,
    why_inconclusive: Option<String>,
    operations: u64,
}

/// Checks runs by the options of `record`.
pub(super) struct Examiner<'a> {
    pub(super) context: &'a Context,
    pub(super) args: &'a RecordArgs,
    pub(super) attention: Arc<Attention>,
    pub(super) runner: Runner<'a>,
}

impl Examiner<'_> {
    /// Returns the plan for `validate`, or `None` if a test has left nothing to check.
    pub(super) fn plan(
        &self,
        directory: &Path,
        recipe: &Recipe,
    ) -> Result<Option<validate::Plan>, Failure> {
        let paths = match recipe.test {
            None => vec![directory.to_owned()],
            Some(_) => self.files_of_test(directory, recipe.nodes),
        };
        if paths.is_empty() {
            return Ok(None);
        }
        let mut plan = validate::Plan::new(self.context, &self.args.judging, paths)?;
        plan.format = Format::Json;
        plan.time_limit = Some(waiting::at_most(JUDGING_TIME_LIMIT).max(LEAST_JUDGING_TIME));
        if let Some(test) = &recipe.test {
            plan.object.clone_from(&self.args.object);
            let place = shell_word(&recipe.working_directory.to_string_lossy());
            let script = test.model.iter().map(|model| format!("cd {place} && {model}"));
            let words = script.flat_map(|script| ["sh".into(), "-c".into(), script.into()]);
            plan.model = OwnModel::start(&Vec::from_iter(words), MODEL_ANSWER_TIME)?;
        }
        Ok(Some(plan))
    }

    fn files_of_test(&self, directory: &Path, nodes: usize) -> Vec<PathBuf> {
        let parts = formats::directory::histories_of_test(directory).into_iter();
        let logs = (0..nodes).map(|node| directory.join(recorder::Plan::node_name(node)));
        parts
            .map(|name| directory.join(name))
            .chain(logs.filter(|_| self.args.judging.protocol.is_some()))
            .collect()
    }

    /// Returns the error and the files of a run that has not reached its end.
    pub(super) fn examine(&self, run: Run) -> Result<Examined, (Failure, TempDir)> {
        let Run { recipe, folder, progress, end } = run;
        let (recorded, seeded) = match end {
            Ok(end) => end,
            Err(error) => return Err((error.into(), folder)),
        };
        let directory = folder.path().to_owned();
        let diagnosis = self.check(&directory, &recipe);
        Ok(Examined { recipe, directory, _folder: folder, progress, recorded, seeded, diagnosis })
    }

    /// Checks the recording of a recipe.
    pub(super) fn check(&self, directory: &Path, recipe: &Recipe) -> Diagnosis {
        let judged = self.runner.without_bar(|| self.check_history(directory, recipe));
        let HistoryVerdict { mut symptoms, mut why_inconclusive, operations } = judged
            .unwrap_or_else(|failure| HistoryVerdict {
                why_inconclusive: Some(failure.message),
                ..HistoryVerdict::default()
            });
        let mode = if recipe.is_of_search() { RunMode::Search } else { RunMode::Deterministic };
        let (nodes, wanted) = (Nodes::read(directory, mode), &self.args.findings);
        let (has_broken_disk, test) = (nodes.has_broken_disk(), nodes.test().cloned());
        let has_to_serve = mode == RunMode::Search && !nodes.has_abort() && !has_broken_disk;
        if let Some(why) = nodes.why_none_was_read().filter(|_| has_to_serve) {
            why_inconclusive = Some(format!("no node has served all keys in the end ({why})"));
        }
        for symptom in nodes.symptoms(&wanted.alarm) {
            match symptom.is_certain || symptom.is_among(&wanted.skipped()) {
                true => symptoms.push(symptom),
                false => why_inconclusive = Some(format!("{}: {}", symptom.name, symptom.summary)),
            }
        }
        Diagnosis {
            unread: nodes.unread(),
            faults: nodes.faults,
            assertions: nodes.assertions,
            symptoms,
            has_broken_disk,
            why_inconclusive,
            test,
            operations,
        }
    }

    fn check_history(&self, directory: &Path, recipe: &Recipe) -> Result<HistoryVerdict, Failure> {
        let Some(mut plan) = self.plan(directory, recipe)? else {
            return Ok(HistoryVerdict::default());
        };
        plan.attention = Arc::clone(&self.attention);
        let validation = validate(&plan)?;
        let (outcome, report) = validation.report();
        let judged = validation.last.as_ref().map(|recording| &*recording.judged);
        let mut symptoms = symptoms::of_history(&outcome, &report, judged);
        if recipe.test.is_some() {
            // A test has chosen its own clock.
            let zero = judged.and_then(|judged| judged.history().run_zero);
            for symptom in &mut symptoms {
                symptom.at = symptom.at.zip(zero).map(|(at, zero)| at.saturating_sub(zero));
            }
        }
        let mut checks = outcome.checks.iter();
        let open =
            checks.find(|check| matches!(check.verdict, Some(Exit::Inconclusive | Exit::Failed)));
        Ok(HistoryVerdict {
            symptoms,
            why_inconclusive: open.map(|check| check.summary.clone()),
            operations: judged.map_or(0, |judged| judged.history().operations.len() as u64),
        })
    }
}
