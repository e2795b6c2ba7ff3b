//! `record --search`: makes many deterministic runs, checks each, and shrinks those that fail.

mod keeping;
mod needs;
mod shrinking;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use recorder::seeded::{Parameter, SearchSpace};
use recorder::{Fault, System};
use serde::Serialize;

use self::keeping::FindingStore;
use self::shrinking::Shrinker;
use super::examiner::{Examined, Examiner};
use super::runner::{Run, Runner};
use super::symptoms::Symptom;
use super::{plan, validation_plan};
use crate::harness::args::{RecordArgs, fault_names};
use crate::harness::output::cluster_search::{Finding, Origin, SearchReport, Unread};
use crate::harness::output::record::{SCHEMA, print_line};
use crate::shared::output::formatting::counted;
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::{interrupt, waiting};
use crate::shared::telling::{Overruled, Report};
use crate::traces::validate;

/// With etcd, so many take about two minutes on two cores. A search needs them to pass, whatever its time limit.
const DEFAULT_RUNS: u64 = 80;

/// The folder of the first run without a verdict.
const UNDECIDED: &str = "undecided";

/// The folder of the run that Ctrl-C or the time limit has stopped, if the search has no verdict.
const STOPPED: &str = "stopped";

pub(super) fn run(
    context: &Context,
    args: &RecordArgs,
    system: &dyn System,
) -> Result<Exit, Failure> {
    let (plan, _) = plan::plan(system, args)?;
    let recipe = plan::recipe(system, &plan, args)?;
    let space = plan::space(system, args, recipe.clone())?;
    let default = || PathBuf::from(format!("search-{}-{}", system.name(), plan.seed));
    let directory = &args.out.clone().unwrap_or_else(default);
    let is_new = !directory.exists();
    recipe.prepare(system, directory)?;
    let has_faults = match space.fixed.contains(&Parameter::Schedule) {
        true => recipe.fault_count() > 0,
        false => !space.faults.is_empty(),
    };
    let report = SearchReport {
        schema: SCHEMA,
        system: system.name(),
        seed: plan.seed,
        needed_runs: args.search.runs.unwrap_or(DEFAULT_RUNS),
        skipped: args.findings.skip.iter().map(|name| (name.clone(), 0)).collect(),
        possible_faults: fault_names(system),
        needs_faults: has_faults,
        has_reads: space.has_reads(),
        ..SearchReport::default()
    };
    let runner = Runner::new(directory, args.search.threads.or_all_cores());
    let examiner = Examiner { context, args, attention: Arc::default(), runner };
    let store = FindingStore { examiner: &examiner, system, directory };
    let exit =
        Search { examiner: &examiner, store, space: &space, report, known: Vec::new() }.run();
    if is_new {
        // Succeeds only if nothing was kept.
        drop(std::fs::remove_dir(directory));
    }
    exit
}

/// A search in progress.
struct Search<'a> {
    examiner: &'a Examiner<'a>,
    store: FindingStore<'a>,
    space: &'a SearchSpace<'a>,
    report: SearchReport,
    /// For each finding, the names of the symptoms that have come with it.
    known: Vec<Vec<String>>,
}

impl Report for Search<'_> {
    fn outcome(&self) -> Outcome {
        self.report.outcome()
    }

    fn json(&self, _overruled: Overruled) -> impl Serialize {
        &self.report
    }

    fn page(&self) -> Result<explorer::Page, Failure> {
        self.store.page(self.report.findings.first())
    }
}

impl Search<'_> {
    fn run(mut self) -> Result<Exit, Failure> {
        let Examiner { context, args, runner, attention } = self.examiner;
        let (space, directory) = (self.space, self.store.directory);
        let mut teller =
            validate::teller(validation_plan(context, args, directory)?.format, &args.judging)?;
        interrupt::end_judging_on_ctrl_c(attention)?;
        waiting::limit_to(args.judging.time.limit);
        let is_open_ended = args.search.runs.is_none() && args.judging.time.limit.is_some();
        let (began, last) =
            (Instant::now(), if is_open_ended { u64::MAX } else { self.report.needed_runs });
        let extent = if is_open_ended {
            "until the time limit".to_owned()
        } else {
            format!("with {}", counted(last, "run"))
        };
        print_line(&format!(
            "searching {} {extent}; findings go to {}",
            self.report.system,
            directory.display()
        ));
        while self.report.findings.is_empty() || args.search.keep_going {
            let recipes = (self.report.runs..last).map(|number| space.draw(number));
            let found = runner.first(recipes, |run| self.take(run)).transpose();
            match found.map(|found| found.and_then(|(run, symptom)| self.add_finding(run, symptom)))
            {
                Some(Ok(())) => {}
                Some(Err(failure)) if self.report.findings.is_empty() => return Err(failure),
                end => {
                    teller.wrote(end);
                    break;
                }
            }
        }
        runner.finish();
        if interrupt::is_requested() && self.report.runs < last {
            self.report.needed_runs = self.report.needed_runs.max(self.report.runs + 1);
        }
        (self.report.stopped, self.report.seconds) =
            (waiting::why_over(), began.elapsed().as_secs_f64());
        let has_no_verdict = self.report.outcome().exit() == Exit::Inconclusive;
        if let Some(folder) =
            runner.stopped.take().filter(|folder| has_no_verdict && folder.path().exists())
        {
            let saved = self.store.save(folder.path(), STOPPED);
            teller.wrote(Some(saved.map(|path| self.report.stopped_run = Some(path))));
        }
        Ok(teller.tell(&self))
    }

    /// Counts a run, and returns it if it has a new symptom.
    fn take(&mut self, run: Run) -> Result<Option<(Examined, Symptom)>, Failure> {
        let run = match self.examiner.examine(run) {
            Ok(run) if run.diagnosis.symptoms.is_empty() && waiting::why_over().is_some() => {
                return Ok(None);
            }
            Ok(run) => run,
            Err((failure, folder)) => {
                let message = self.leave_undecided(folder.path(), &failure.message)?;
                let kept = Some(self.store.directory.join(UNDECIDED)).filter(|path| path.exists());
                let hint =
                    kept.map(|path| format!("the logs of this run are in {}", path.display()));
                self.report.runs += 1;
                // If not even the first run works, the others will hardly do so.
                return if self.report.runs == 1 {
                    Err(Failure { message, hint: failure.hint.clone().or(hint), ..failure })
                } else {
                    Ok(None)
                };
            }
        };
        self.count(&run);
        self.examiner.runner.show(self.report.progress());
        match (self.new_symptom(&run), &run.diagnosis.why_inconclusive) {
            (Some(symptom), _) => Ok(Some((run, symptom))),
            // A run without writes counts towards too few successes.
            (None, Some(why_inconclusive)) if run.progress.acknowledged_writes() > 0 => {
                self.leave_undecided(&run.directory, why_inconclusive).map(|_| None)
            }
            (None, _) => Ok(None),
        }
    }

    /// Keeps the first run without a verdict. Returns the `reason` with its new path.
    fn leave_undecided(&mut self, folder: &Path, reason: &str) -> Result<String, Failure> {
        let mut reason = reason.to_owned();
        self.report.undecided += 1;
        if self.report.undecided == 1 && folder.exists() {
            let path = self.store.save(folder, UNDECIDED)?;
            reason = reason.replace(&*folder.to_string_lossy(), &path.to_string_lossy());
        }
        self.report.why_undecided.get_or_insert_with(|| reason.clone());
        Ok(reason)
    }

    fn count(&mut self, run: &Examined) {
        let report = &mut self.report;
        report.runs += 1;
        report.version.clone_from(&run.recorded.cluster.version);
        report.operations += run.recorded.counts.operations;
        report.ok += run.recorded.counts.ok;
        report.acknowledged_writes += run.progress.acknowledged_writes();
        report.virtual_seconds += run.seeded.virtual_seconds;
        report.processor_seconds += run.seeded.processor_seconds;
        report.note_refusals(run.progress.refusals());
        report.note_remarks(&run.seeded.remarks);
        if let Some(node) = run.diagnosis.unread.first() {
            report.unread.get_or_insert_with(|| Unread { runs: 0, first: node.clone() }).runs += 1;
        }
        report.unserved += u64::from(run.diagnosis.unread.len() == run.recipe.nodes);
        let has = |kind| run.diagnosis.faults.iter().any(|fault| fault.fault == kind);
        if has(recorder::STOP) && !has(recorder::ABORT) {
            let remark = match run.diagnosis.has_broken_disk {
                true => "a node has stopped after a fault of a disk, which is no finding",
                false => "a node has stopped while a clock was wrong, and was started again",
            };
            report.remarks.insert(remark.to_owned());
        }
        for fault in run.diagnosis.injected() {
            *report.faults.entry(fault.fault.clone()).or_default() += 1;
            report.has_effect |= run.seeded.has_hit_a_call
                || Fault::parse(&fault.fault).is_some_and(|kind| !kind.can_miss());
        }
    }

    /// A symptom is not new if it is skipped, or if it has come with a finding that this run has, too.
    fn new_symptom(&mut self, run: &Examined) -> Option<Symptom> {
        let mut new = run.diagnosis.symptoms.clone();
        for (name, runs) in &mut self.report.skipped {
            *runs += u64::from(run.diagnosis.symptoms.iter().any(|symptom| symptom.is_named(name)));
            new.retain(|symptom| !symptom.is_named(name));
        }
        for (finding, names) in self.report.findings.iter_mut().zip(&self.known) {
            if run.diagnosis.symptom(&finding.name).is_some() {
                finding.origin.runs_with_it += 1;
                new.retain(|symptom| !names.contains(&symptom.name));
            }
        }
        new.into_iter().next()
    }

    /// Saves a finding at once, and then replaces it by a shrunk one.
    fn add_finding(&mut self, mut run: Examined, symptom: Symptom) -> Result<(), Failure> {
        let origin = Origin {
            run: self.report.runs,
            processor_seconds: self.report.processor_seconds,
            runs_with_it: 1,
            faults_at_first: run.diagnosis.injected().count(),
            operations_at_first: run.recorded.counts.operations,
            ..Origin::default()
        };
        let mut names =
            Vec::from_iter(run.diagnosis.symptoms.iter().map(|symptom| symptom.name.clone()));
        let first = self.store.keep(&mut run, &symptom, origin.clone())?;
        let place = first.directory.display();
        self.examiner
            .runner
            .announce(&format!("run {} has found {}, saved in {place}", origin.run, first.name));
        self.report.findings.push(first);
        let finding = self.shrink(run, symptom, origin)?;
        names.extend(finding.also.clone());
        self.known.push(names);
        self.report.findings.pop();
        self.report.findings.push(finding);
        Ok(())
    }

    fn shrink(&self, run: Examined, symptom: Symptom, origin: Origin) -> Result<Finding, Failure> {
        let mut shrinker = Shrinker::new(self.examiner, run, symptom);
        let repeats = shrinker.repeat()?;
        let (mut needs, mut liberties) = (None, None);
        if repeats == Some(true) {
            shrinker.shrink(self.space)?;
        }
        if repeats == Some(true) && waiting::why_over().is_none() {
            needs = Some(needs::of(&shrinker.best, self.space));
            liberties = Some(shrinker.best.recipe.liberties.iter().copied().collect());
        }
        let origin = Origin {
            repeats,
            shrinking_runs: shrinker.runs,
            shrinking_cut_short: shrinker.cut_short(),
            needs,
            liberties,
            ..origin
        };
        self.store.keep(&mut shrinker.best, &shrinker.symptom, origin)
    }
}
