//! `record --search`: makes many deterministic runs, checks each, and shrinks those that fail.

mod counting;
mod hidden_loss;
mod keeping;
mod needs;
mod shrinking;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use recorder::System;
use recorder::seeded::{Lesson, Parameter, SearchSpace};
use serde::Serialize;

use self::keeping::{FindingStore, STOPPED, UNDECIDED, WITHOUT_FAULTS};
use self::shrinking::Shrinker;
use super::examiner::{Diagnosis, Examined, Examiner};
use super::runner::{Run, Runner};
use super::symptoms::Symptom;
use super::{own_commands, plan, test_symptoms, validation_plan};
use crate::harness::args::{RecordArgs, fault_names};
use crate::harness::output::cluster_search::SearchReport;
use crate::harness::output::finding::{Finding, Origin};
use crate::harness::output::record::{SCHEMA, print_line};
use crate::harness::output::search_coverage::TestCoverage;
use crate::shared::output::formatting::counted;
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::{interrupt, waiting};
use crate::shared::telling::{Overruled, Report};
use crate::traces::validate;

/// With etcd, so many take about two minutes on two cores. A search needs them to pass, whatever its time limit.
const DEFAULT_RUNS: u64 = 80;

pub(super) fn run(
    context: &Context,
    args: &RecordArgs,
    system: &dyn System,
) -> Result<Exit, Failure> {
    let (plan, _) = plan::plan(system, args)?;
    let recipe = plan::recipe(system, &plan, args)?;
    let space = plan::space(system, args, recipe.clone(), own_commands::test_suite(args)?)?;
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
        skipped: args.findings.skipped().into_iter().map(|name| (name, 0)).collect(),
        possible_faults: fault_names(system, space.tests().is_some()),
        test: space.tests().map(|tests| TestCoverage {
            never_passed: tests.commands().cloned().collect(),
            ignored: tests.ignored.clone(),
            needs_history: tests.model.is_some()
                || args.object.is_some()
                || args.judging.level.is_some(),
            ..TestCoverage::default()
        }),
        needs_faults: has_faults,
        has_reads: space.has_reads() || space.tests().is_some(),
        ..SearchReport::default()
    };
    let runner = Runner::new(directory, args.search.threads.or_all_cores());
    let examiner = Examiner { context, args, attention: Arc::default(), runner };
    let store = FindingStore { examiner: &examiner, directory };
    let exit = Search { examiner: &examiner, store, space, report, known: Vec::new() }.run();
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
    space: SearchSpace<'a>,
    report: SearchReport,
    /// For each finding, the names of the symptoms that have come with it.
    known: Vec<Vec<String>>,
}

/// A run that interrupts the search.
struct Event {
    /// What it shows about the runs that follow.
    lesson: Option<Lesson>,
    found: Option<(Examined, Symptom)>,
}

impl Report for Search<'_> {
    fn outcome(&self) -> Outcome {
        self.report.outcome()
    }

    fn json(&self, _overruled: Overruled) -> impl Serialize {
        &self.report
    }

    fn page(&self) -> Result<explorer::Page, Failure> {
        let findings = &self.report.findings;
        let mut page = findings.first().map(|first| first.shown.clone()).unwrap_or_default();
        let path =
            self.examiner.args.judging.reports.report.as_ref().filter(|_| findings.len() > 1);
        page.findings.extend(path.into_iter().flat_map(|path| keeping::links(findings, path)));
        Ok(page)
    }
}

impl Search<'_> {
    fn run(mut self) -> Result<Exit, Failure> {
        let Examiner { context, args, runner, attention } = self.examiner;
        let directory = self.store.directory;
        let mut teller =
            validate::teller(validation_plan(context, args, directory)?.format, &args.judging)?;
        interrupt::end_judging_on_ctrl_c(attention)?;
        waiting::limit_to(args.judging.time.limit);
        let is_open_ended = args.search.runs.is_none() && args.judging.time.limit.is_some();
        let last =
            |report: &SearchReport| if is_open_ended { u64::MAX } else { report.needed_runs };
        let began = Instant::now();
        let extent = if is_open_ended {
            "until the time limit".to_owned()
        } else {
            format!("with {}", counted(last(&self.report), "run"))
        };
        print_line(&format!(
            "searching {} {extent}; findings go to {}",
            self.report.system,
            directory.display()
        ));
        runner.show("the first run".to_owned());
        while self.report.findings.is_empty() || args.search.keep_going {
            let (space, first) = (self.space.clone(), self.report.runs);
            let end = if first == 0 && space.tests().is_some() { 1 } else { last(&self.report) };
            let recipes = (first..end).map(|number| space.draw(number));
            let event = runner.first(recipes, |run| self.take(run)).transpose();
            match event.map(|event| event.and_then(|event| self.handle(event))) {
                Some(Ok(())) => {}
                Some(Err(failure)) if self.report.findings.is_empty() => return Err(failure),
                end => {
                    teller.wrote(end);
                    break;
                }
            }
        }
        runner.finish();
        if interrupt::is_requested() && self.report.runs < last(&self.report) {
            self.report.needed_runs = self.report.needed_runs.max(self.report.runs + 1);
        }
        (self.report.stopped, self.report.seconds) =
            (waiting::why_over(), began.elapsed().as_secs_f64());
        self.report.stopped_while = self.report.stopped.map(|_| runner.activity.take());
        let has_no_verdict = self.report.outcome().exit() == Exit::Inconclusive;
        if let Some(folder) =
            runner.stopped.take().filter(|folder| has_no_verdict && folder.path().exists())
        {
            let saved = self.store.save(folder.path(), STOPPED);
            teller.wrote(Some(saved.map(|path| self.report.stopped_run = Some(path))));
        }
        if self.report.findings.len() > 1 {
            let index = self.store.write_index(&self.report.findings, &self.report.outcome());
            teller.wrote(Some(index.map(|path| self.report.page = Some(path))));
        }
        Ok(teller.tell(&self))
    }

    fn handle(&mut self, Event { lesson, found }: Event) -> Result<(), Failure> {
        if let Some(lesson) = lesson {
            self.space.learn(lesson);
        }
        let stretch = self.space.stretch;
        if stretch > 1 && self.report.runs == 1 {
            let runs = self.examiner.args.search.runs.unwrap_or(DEFAULT_RUNS / stretch);
            let remark =
                format!("the cluster is slow to start, so runs are {stretch} times as long");
            self.examiner.runner.announce(&format!("{remark}, and a pass needs {runs}"));
            self.report.remarks.insert(remark);
            self.report.needed_runs = runs;
        }
        let Some((run, symptom)) = found else { return Ok(()) };
        let Some(shorter) = hidden_loss::behind(self.examiner, &run, &symptom)? else {
            return self.add_finding(run, symptom);
        };
        let mut new = self.new_symptoms(&shorter.diagnosis).into_iter();
        new.next().map_or(Ok(()), |symptom| self.add_finding(shorter, symptom))
    }

    /// Counts a run, and returns it if it has a new symptom or changes the further runs.
    fn take(&mut self, run: Run) -> Result<Option<Event>, Failure> {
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
        counting::count(&mut self.report, &run);
        self.examiner.runner.show(self.report.progress());
        let is_first = self.report.runs == 1;
        let lesson = is_first.then(|| self.space.lesson_of(&run.seeded)).flatten();
        self.count_known(&run.diagnosis);
        let symptom = self.new_symptoms(&run.diagnosis).into_iter().next();
        if is_first && run.recipe.test.is_some() {
            self.check_without_faults(&run, symptom.as_ref())?;
        }
        // A run that tells nothing counts towards too few successes, or too few judged runs.
        let why = run.diagnosis.why_inconclusive.as_ref().filter(|_| {
            run.is_telling()
                || run.diagnosis.test.as_ref().is_some_and(|test| test.failures.is_empty())
        });
        if let (None, Some(why)) = (&symptom, why) {
            self.leave_undecided(&run.directory, why)?;
        }
        let found = symptom.map(|symptom| (run, symptom));
        Ok((lesson.is_some() || found.is_some()).then_some(Event { lesson, found }))
    }

    /// Fails if the test does not pass without faults, unless the run has a `finding` of another kind.
    fn check_without_faults(
        &self,
        run: &Examined,
        finding: Option<&Symptom>,
    ) -> Result<(), Failure> {
        let failures = run.diagnosis.test.as_ref().map_or(&[][..], |test| &test.failures);
        let is_of_test = |symptom: &Symptom| {
            failures.iter().any(|one| test_symptoms::name_of(one) == symptom.name)
        };
        let keep = || self.store.save(&run.directory, WITHOUT_FAULTS);
        match (failures.first(), &run.diagnosis.why_inconclusive) {
            _ if !finding.is_none_or(is_of_test) => Ok(()),
            (Some(failure), _) => Err(test_symptoms::error_without_faults(failure, &keep()?)),
            (None, Some(why)) => {
                let path = keep()?;
                let why = why.replace(&*run.directory.to_string_lossy(), &path.to_string_lossy());
                let message = format!("the run without faults has no verdict: {why}");
                let hint = format!("its files are in {}", path.display());
                Err(Failure::new(Kind::Cluster, message).hint(hint))
            }
            (None, None) => Ok(()),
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

    /// Counts a run for each skipped name and each finding that it has.
    fn count_known(&mut self, run: &Diagnosis) {
        for (name, runs) in &mut self.report.skipped {
            *runs += u64::from(run.symptoms.iter().any(|symptom| symptom.is_named(name)));
        }
        for finding in &mut self.report.findings {
            let has_it = run.symptom(&finding.name).is_some();
            finding.origin.iter_mut().for_each(|origin| origin.runs_with_it += u64::from(has_it));
        }
    }

    /// A symptom is not new if it is skipped, or if it has come with a finding that this run has, too.
    fn new_symptoms(&self, run: &Diagnosis) -> Vec<Symptom> {
        let mut new = run.symptoms.clone();
        new.retain(|symptom| !self.report.skipped.keys().any(|name| symptom.is_named(name)));
        for (finding, names) in self.report.findings.iter().zip(&self.known) {
            if run.symptom(&finding.name).is_some() {
                new.retain(|symptom| !names.contains(&symptom.name));
            }
        }
        new
    }

    /// Saves a finding at once, and then replaces it by a shrunk one.
    fn add_finding(&mut self, mut run: Examined, symptom: Symptom) -> Result<(), Failure> {
        let origin = Origin {
            run: self.report.runs,
            processor_seconds: self.report.processor_seconds,
            runs_with_it: 1,
            faults_at_first: run.diagnosis.injected().count(),
            operations_at_first: run.operations(),
            ..Origin::default()
        };
        let mut names =
            Vec::from_iter(run.diagnosis.symptoms.iter().map(|symptom| symptom.name.clone()));
        let folder = self.store.new_folder(&symptom.name);
        let first = self.store.keep(&mut run, &symptom, &folder, origin.clone())?;
        let place = first.directory.display();
        self.examiner
            .runner
            .announce(&format!("run {} has found {}, saved in {place}", origin.run, first.name));
        self.report.findings.push(first);
        let finding = self.shrink(run, symptom, &folder, origin)?;
        names.extend(finding.also.clone());
        self.known.push(names);
        self.report.findings.pop();
        self.report.findings.push(finding);
        self.examiner.runner.show(self.report.progress());
        Ok(())
    }

    fn shrink(
        &self,
        run: Examined,
        symptom: Symptom,
        folder: &str,
        origin: Origin,
    ) -> Result<Finding, Failure> {
        let mut shrinker = Shrinker::new(self.examiner, run, symptom);
        let repeats = shrinker.repeat()?;
        let (mut needs, mut liberties) = (None, None);
        if repeats == Some(true) {
            shrinker.shrink(&self.space)?;
        }
        if repeats == Some(true) && waiting::why_over().is_none() {
            needs = Some(needs::of(&shrinker.best, &self.space));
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
        self.store.keep(&mut shrinker.best, &shrinker.symptom, folder, origin)
    }
}
