//! `replay DIRECTORY`: runs a deterministic recording again, and says whether it is the same, and has a violation.

use std::path::Path;
use std::sync::Arc;

use clap::Parser;
use recorder::seeded::{Recipe, Replayed, SeededRun};
use serde::{Deserialize, Serialize};

use super::examiner::{Diagnosis, Examined, Examiner};
use super::runner::Runner;
use super::symptoms::Symptom;
use crate::harness::args::RecordArgs;
use crate::harness::output::record::SCHEMA;
use crate::protocols::args::ReplayArgs;
use crate::shared::args::{AdapterArgs, ThreadsArg};
use crate::shared::output::formatting::{counted, fact};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::{interrupt, waiting};
use crate::shared::telling::{Overruled, Report, Teller};

/// Number of changed files that the text names. An upgrade can change hundreds, and the JSON has all.
const MOST_INPUTS: usize = 10;

/// Number of characters that the text shows of a line that differs. They suffice for a line of a history.
const LONGEST_LINE: usize = 300;

/// Number of further seeds for the faults of a violation that a changed server no longer shows. They miss a bug that
/// strikes in every seventh run in less than one of a hundred cases.
const OTHER_SEEDS: u64 = 32;

/// The result of `replay` for a recording.
#[derive(Serialize)]
struct ReplayReport {
    schema: u32,
    directory: String,
    same: bool,
    operations: u64,
    comparison: Replayed,
    #[serde(flatten)]
    runs: Runs,
}

impl Report for ReplayReport {
    fn outcome(&self) -> Outcome {
        outcome(self)
    }

    fn json(&self, _overruled: Overruled) -> impl Serialize {
        self
    }
}

/// What the runs of a replay have shown.
#[derive(Default, Serialize)]
struct Runs {
    runs: u64,
    /// Those of the last run, except the ones that the recording has skipped.
    findings: Vec<Symptom>,
    /// Why the first run without a verdict has none.
    undecided: Option<String>,
    #[serde(skip)]
    is_telling: bool,
}

impl Runs {
    fn add(&mut self, run: &Examined, args: &RecordArgs) {
        self.runs += 1;
        self.findings = findings(&run.diagnosis, args);
        self.undecided = self.undecided.take().or(run.diagnosis.why_inconclusive.clone());
        self.is_telling |= run.is_telling();
    }

    /// Runs the same faults with other seeds, until one has a finding.
    fn add_other_seeds(&mut self, examiner: &Examiner<'_>, recipe: &Recipe) -> Result<(), Failure> {
        let recipes = (0..OTHER_SEEDS).map(|number| recipe.with_other_seed(number));
        examiner.runner.first(recipes, |run| {
            match examiner.examine(run) {
                Ok(run) => self.add(&run, examiner.args),
                Err((failure, _)) => _ = self.undecided.get_or_insert(failure.message),
            }
            examiner.runner.show(format!("the same faults in {}", counted(self.runs, "run")));
            Ok((!self.findings.is_empty()).then_some(()))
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

fn findings(diagnosis: &Diagnosis, args: &RecordArgs) -> Vec<Symptom> {
    diagnosis
        .symptoms
        .iter()
        .filter(|symptom| !symptom.is_among(&args.findings.skipped()))
        .cloned()
        .collect()
}

pub(crate) fn run(context: &Context, args: &ReplayArgs) -> Result<Exit, Failure> {
    let saved = SeededRun::read(&args.file)?;
    let AdapterArgs { command, export, transcript, .. } = &args.adapter;
    if !command.is_empty()
        || [export, transcript, &args.save, &args.reports.report].iter().any(|one| one.is_some())
    {
        return Err(misplaced_option());
    }
    let teller = Teller::new(args.output.format, &args.reports, &[])?;
    let scratch = tempfile::tempdir().map_err(|error| {
        Failure::new(Kind::File, format!("no temporary directory can be created: {error}"))
    })?;
    let recipe = saved.recipe_of_replay(scratch.path(), context.systems, args.trust)?;
    let options = options_of(&args.file)?;
    let runner = Runner::new(scratch.path(), ThreadsArg::default().or_all_cores());
    let examiner = Examiner { context, args: &options, attention: Arc::default(), runner };
    interrupt::end_judging_on_ctrl_c(&examiner.attention)?;

    let again = run_again(&examiner, &saved, &recipe)?;
    let replayed = saved.compared(&again.seeded, [&args.file, &again.directory]);
    let mut runs = Runs::default();
    runs.add(&again, &options);
    let may_be_repaired = runs.findings.is_empty()
        && !replayed.is_same()
        && !findings(&examiner.check(&args.file, &recipe, &[]), &options).is_empty();
    if may_be_repaired {
        runs.add_other_seeds(&examiner, &recipe)?;
        if !has_other_server(context, &replayed) {
            runs.undecided.get_or_insert("no file of the server has changed".to_owned());
        }
    }
    examiner.runner.finish();

    let report = ReplayReport {
        schema: SCHEMA,
        directory: args.file.display().to_string(),
        same: replayed.is_same(),
        operations: again.operations(),
        comparison: replayed,
        runs,
    };
    Ok(teller.tell(&report))
}

/// Returns the options of the command that has made a recording, which say what counts as a violation.
fn options_of(directory: &Path) -> Result<Box<RecordArgs>, Failure> {
    #[derive(Deserialize)]
    struct Description {
        command: Vec<String>,
    }
    #[derive(Parser)]
    enum Command {
        Record(Box<RecordArgs>),
    }
    let parse =
        |words: Vec<String>| Command::try_parse_from(words).ok().map(|Command::Record(args)| args);
    let text = std::fs::read(directory.join(recorder::RUN)).ok();
    let description = text.and_then(|text| serde_json::from_slice::<Description>(&text).ok());
    // A program of one's own can have any command line.
    let usual = || parse(["quorate", "record", "command"].map(str::to_owned).to_vec());
    let options = description.and_then(|description| parse(description.command)).or_else(usual);
    options.ok_or_else(|| Failure::new(Kind::Internal, "`record` has no default options"))
}

fn run_again(
    examiner: &Examiner<'_>,
    saved: &SeededRun,
    recipe: &Recipe,
) -> Result<Examined, Failure> {
    examiner.runner.show("replaying".to_owned());
    let again = examiner.runner.first([recipe.clone()].into_iter(), |run| {
        examiner.examine(run).map(Some).map_err(|(failure, _)| match &saved.changed_inputs()[..] {
            [] => failure,
            changed => failure.hint(changes(changed)),
        })
    })?;
    again.ok_or_else(|| Failure::new(Kind::Stopped, "the replay was stopped before its end"))
}

/// Whether a file has changed, other than this program. That counts only if it brings systems of its own.
fn has_other_server(context: &Context, replayed: &Replayed) -> bool {
    let program = std::env::current_exe().unwrap_or_default();
    let is_of_server = |path: &String| {
        !context.systems.is_empty() || Path::new(path).file_name() != program.file_name()
    };
    replayed.changed_inputs.iter().any(is_of_server)
}

fn outcome(report: &ReplayReport) -> Outcome {
    let ReplayReport { directory: place, comparison: replayed, runs, operations, .. } = report;
    let (is_same, all) = (replayed.is_same(), counted(runs.runs, "run"));
    let comparison = match is_same {
        true if *operations == 0 => "the replay was the same".to_owned(),
        true => format!("the replay was the same, with {}", counted(*operations, "operation")),
        false => "the replay differs from the recording".to_owned(),
    };
    let (verdict, headline) = match (runs.findings.first(), &runs.undecided) {
        (Some(first), _) if runs.runs == 1 => {
            (Exit::Violated, format!("{}; {comparison}", first.name))
        }
        (Some(first), _) => {
            (Exit::Violated, format!("{}, in run {} of the same faults", first.name, runs.runs))
        }
        (None, Some(_)) => (Exit::Inconclusive, format!("inconclusive; {comparison}")),
        (None, None) if runs.runs > 1 => {
            (Exit::Holds, format!("no finding any more, in {all} of the same faults"))
        }
        (None, None) => (if is_same { Exit::Holds } else { Exit::Inconclusive }, comparison),
    };
    let finding = |symptom: &Symptom| {
        let lines = symptom.details.iter().chain(&symptom.output);
        fact("finding", &format!("{}: {}", symptom.name, one_line(&symptom.summary)))
            + &String::from_iter(lines.map(|line| fact("", &one_line(line))))
    };
    let mut outcome =
        Outcome::new(format!("{place}: {headline}"), runs.findings.iter().map(finding).collect());
    if runs.findings.is_empty() {
        outcome.details +=
            &fact("undecided", &one_line(runs.undecided.as_deref().unwrap_or_default()));
    }
    if verdict == Exit::Holds && runs.runs > 1 {
        let gap = "other seeds and other faults, which a new search tries";
        outcome.details += &fact("not checked", gap);
        outcome.not_checked.push(gap.to_owned());
    }
    outcome.details += &details(replayed);
    outcome.with(Check::new(place, "", "replay", Some(verdict)))
}

fn misplaced_option() -> Failure {
    Failure::new(
        Kind::Usage,
        "a command, --save, --report, --export and --transcript are not for a recording",
    )
    .hint("`validate` checks a recording, and writes its page")
}

fn changes(inputs: &[String]) -> String {
    let more = if inputs.len() > MOST_INPUTS { ", and more" } else { "" };
    format!(
        "changed since the recording: {}{more}",
        inputs[..inputs.len().min(MOST_INPUTS)].join(", ")
    )
}

fn details(replayed: &Replayed) -> String {
    let mut text = String::new();
    if !replayed.changed_inputs.is_empty() {
        text += &format!("  {}\n", changes(&replayed.changed_inputs));
    }
    if !replayed.is_same() && !replayed.changed_variables.is_empty() {
        text += &format!(
            "  variables {}; --trust uses the saved ones\n",
            changes(&replayed.changed_variables)
        );
    }
    if let Some(second) = replayed.diverges_in_second {
        text += &format!(
            "  the system calls first differ {second} to {} s after the nodes were started\n",
            second.saturating_add(1)
        );
    }
    for difference in &replayed.differences {
        text += &format!("\n  {}, line {}\n", difference.file, difference.line);
        for (name, line) in [("recorded", &difference.recorded), ("replayed", &difference.replayed)]
        {
            let line = line.as_deref().unwrap_or("(the end of the file)");
            text += &format!("    {name}  {line:.LONGEST_LINE$}\n");
        }
    }
    text
}
