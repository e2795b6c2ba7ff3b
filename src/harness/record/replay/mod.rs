//! `replay DIRECTORY`: runs a deterministic recording again, and says whether it is the same, and has a violation.

mod debugger;
mod moments;
mod runs;
mod until;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Parser;
use explorer::Page;
use recorder::Procfile;
use recorder::seeded::{Changes, Recipe, Replayed, SeededRun};
use serde::{Deserialize, Serialize};

use self::runs::{Runs, findings};
use super::examiner::{Examined, Examiner};
use super::findings::{PAGE, write_page};
use super::runner::Runner;
use super::symptoms::Symptom;
use crate::harness::args::RecordArgs;
use crate::harness::output::finding::Finding;
use crate::harness::output::record::SCHEMA;
use crate::protocols::args::{RecordingArgs, ReplayArgs};
use crate::shared::args::{AdapterArgs, ThreadsArg};
use crate::shared::files;
use crate::shared::output::formatting::{counted, fact};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::output::style::one_line;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::interrupt;
use crate::shared::telling::{Overruled, Report, Teller};

/// Number of changed files that the text names. An upgrade can change hundreds, and the JSON has all.
const MOST_INPUTS: usize = 10;

/// Number of characters that the text shows of a line that differs. They suffice for a line of a history.
const LONGEST_LINE: usize = 300;

/// The result of `replay` for a recording.
#[derive(Default, Serialize)]
struct ReplayReport {
    schema: u32,
    directory: String,
    same: bool,
    operations: u64,
    comparison: Replayed,
    #[serde(flatten)]
    runs: Runs,
    /// The directory in which the new run is kept.
    out: Option<PathBuf>,
    /// Its finding.
    finding: Option<Finding>,
    #[serde(skip)]
    page: Page,
}

impl ReplayReport {
    /// Adds the finding of the run that is kept, and writes its page.
    fn describe(&mut self, examiner: &Examiner<'_>, run: &mut Examined) -> Result<(), Failure> {
        if let Some(symptom) = self.runs.findings.first() {
            let finding = examiner.keep_finding(run, symptom, None)?;
            (self.page, self.finding) = (finding.shown.clone(), Some(finding));
            return Ok(());
        }
        self.page = Page { outcome: Some(self.outcome().view()), ..examiner.page_of_run(run)? };
        write_page(&run.directory.join(PAGE), &self.page)
    }
}

impl Report for ReplayReport {
    fn outcome(&self) -> Outcome {
        outcome(self)
    }

    fn json(&self, _overruled: Overruled) -> impl Serialize {
        self
    }

    fn page(&self) -> Result<Page, Failure> {
        Ok(self.page.clone())
    }
}

/// Whether the arguments of `replay` are about a recording, and not about a counterexample.
pub(crate) fn is_meant(args: &ReplayArgs) -> bool {
    args.file.is_dir()
        || args.recording
            != RecordingArgs { trust: args.recording.trust, ..RecordingArgs::default() }
}

pub(crate) fn run(context: &Context, args: &ReplayArgs) -> Result<Exit, Failure> {
    check_options(args)?;
    let saved = SeededRun::read(&args.file)?;
    let scratch = tempfile::tempdir().map_err(|error| {
        Failure::new(Kind::File, format!("no temporary directory can be created: {error}"))
    })?;
    let RecordingArgs { out, until, trust, .. } = &args.recording;
    let kept = if until.is_some() { until::folder(&args.recording) } else { out.clone() };
    let (place, changes) =
        (kept.as_deref().unwrap_or(scratch.path()), changes_of(&args.recording)?);
    let (options, is_new) = (options_of(&args.file)?, !place.exists());
    let recipe = saved.recipe_of_replay(place, context.systems, *trust, &changes)?;
    let runner = Runner::new(place, ThreadsArg::default().or_all_cores());
    let examiner = Examiner { context, args: &options, attention: Arc::default(), runner };
    interrupt::end_judging_on_ctrl_c(&examiner.attention)?;
    let exit = match until {
        Some(_) => until::run(&examiner, args, (&saved, &recipe), (place, kept.is_some())),
        None => replay(&examiner, args, (&saved, &recipe), !changes.is_empty()),
    };
    drop(examiner);
    if is_new {
        // Succeeds only if nothing was kept.
        drop(std::fs::remove_dir(place));
    }
    exit
}

fn check_options(args: &ReplayArgs) -> Result<(), Failure> {
    let AdapterArgs { command, export, transcript, .. } = &args.adapter;
    let (message, hint) = if !args.file.is_dir() {
        let message = format!("{} is no directory of a recording", args.file.display());
        (message, "--out, --until and the options that change nodes are only for those")
    } else if [export, transcript, &args.save].iter().any(|one| one.is_some()) {
        let message = "--save, --export and --transcript are not for a recording";
        (message.to_owned(), "`--out NEW` keeps the new run")
    } else if args.reports.report.is_some() && args.recording.out.is_none() {
        ("the page of a replay needs its files".to_owned(), "`--out NEW` keeps them, with the page")
    } else if !command.is_empty() && args.recording.gdb.is_none() {
        let message = "for a recording, the arguments after `--` are those of --gdb";
        (message.to_owned(), "--node-command and --procfile change the commands of the nodes")
    } else {
        return Ok(());
    };
    Err(Failure::new(Kind::Usage, message).hint(hint))
}

fn changes_of(args: &RecordingArgs) -> Result<Changes, Failure> {
    Ok(Changes {
        node_command: args.node_command.clone(),
        procfile: args.procfile.as_deref().map(Procfile::read).transpose()?,
        settings: args.set.clone(),
        variables: args.var.clone(),
    })
}

/// Returns the symptom for which a recording was kept, or else its first one.
fn finding_of(
    examiner: &Examiner<'_>,
    directory: &Path,
    saved: &SeededRun,
    recipe: &Recipe,
) -> Option<Symptom> {
    let all = findings(&examiner.check(directory, recipe), examiner.args);
    let named = all.iter().find(|symptom| Some(&symptom.name) == saved.finding.as_ref());
    named.or(all.first()).cloned()
}

fn replay(
    examiner: &Examiner<'_>,
    args: &ReplayArgs,
    (saved, recipe): (&SeededRun, &Recipe),
    has_changes: bool,
) -> Result<Exit, Failure> {
    let mut teller = Teller::new(args.output.format, &args.reports, &[])?;
    let out = args.recording.out.as_deref();
    let again = run_again(examiner, saved, recipe, out)?;
    let mut comparison = saved.compared(&again.seeded, [&args.file, &again.directory]);
    if has_changes {
        // Another command reads other files, which is no sign of a repair.
        comparison.changed_inputs = saved.changed_inputs();
    }
    let (same, operations) = (comparison.is_same(), again.operations());
    let wanted = match same {
        true => saved.finding.clone(),
        false => finding_of(examiner, &args.file, saved, recipe).map(|symptom| symptom.name),
    };
    let (mut runs, mut best) = (Runs::new(&again, wanted, examiner.args), again);
    // Without --out, any finding answers the question whether the server is repaired.
    if !same && runs.lacks_finding(out.is_some()) {
        runs.add_other_seeds(examiner, recipe, &mut best, out.is_some())?;
        let why = if has_changes || out.is_some() {
            Some(
                "the finding is gone, but more logging or another command can merely hide it; only a plain replay tests a repair",
            )
        } else {
            (!has_other_server(examiner.context, &comparison))
                .then_some("no file of the server has changed")
        };
        runs.undecided = runs.undecided.take().or(why.map(str::to_owned));
    }
    examiner.runner.finish();

    let directory = args.file.display().to_string();
    let mut report = ReplayReport {
        schema: SCHEMA,
        directory,
        same,
        operations,
        comparison,
        runs,
        ..ReplayReport::default()
    };
    if let Some(out) = out {
        move_files(&mut best, &args.file, out)?;
        report.out = Some(out.to_owned());
        teller.wrote(Some(report.describe(examiner, &mut best)));
    }
    Ok(teller.tell(&report))
}

/// Moves a replay of the `original` from its temporary folder to the directory around that.
fn move_files(run: &mut Examined, original: &Path, out: &Path) -> Result<(), Failure> {
    move_entries(&run.directory, out)?;
    out.clone_into(&mut run.directory);
    Ok(recorder::inherit_command(original, out)?)
}

fn move_entries(from: &Path, to: &Path) -> Result<(), Failure> {
    let move_one = |entry: std::io::Result<std::fs::DirEntry>| {
        entry.and_then(|entry| std::fs::rename(entry.path(), to.join(entry.file_name())))
    };
    let moved = from.read_dir().and_then(|mut entries| entries.try_for_each(move_one));
    moved.map_err(|error| files::unwritable(to, error))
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
    out: Option<&Path>,
) -> Result<Examined, Failure> {
    examiner.runner.show("replaying".to_owned());
    let again = examiner.runner.first([recipe.clone()].into_iter(), |run| {
        examiner.examine(run).map(Some).map_err(|(mut failure, folder)| {
            if let Some(out) = out.filter(|out| move_entries(folder.path(), out).is_ok()) {
                let [old, new] = [folder.path(), out].map(Path::to_string_lossy);
                failure.message = failure.message.replace(&*old, &new);
                failure.hint = failure.hint.map(|hint| hint.replace(&*old, &new));
            }
            match &saved.changed_inputs()[..] {
                [] if out.is_none() => failure.hint("`--out NEW` keeps the logs of the replay"),
                [] => failure,
                changed => failure.hint(changes(changed)),
            }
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
        (Some(first), _) if runs.shown_in == 1 => {
            (Exit::Violated, format!("{}; {comparison}", first.name))
        }
        (Some(first), _) => {
            (Exit::Violated, format!("{}, in run {} of the same faults", first.name, runs.shown_in))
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
    // The finding of a run that is kept is told in full.
    let listed = runs.findings.iter().filter(|_| report.finding.is_none());
    let mut outcome = Outcome::new(format!("{place}: {headline}"), listed.map(finding).collect());
    outcome
        .details
        .extend(report.out.iter().map(|out| fact("kept", &format!("in {}", out.display()))));
    if let Some(name) = runs.wanted.as_ref().filter(|_| report.out.is_some() && !runs.has_wanted())
    {
        outcome.details += &fact("not back", &format!("{name} has not shown in {all}"));
    }
    if runs.findings.is_empty() {
        outcome.details +=
            &fact("undecided", &one_line(runs.undecided.as_deref().unwrap_or_default()));
    }
    if verdict == Exit::Holds && runs.runs > 1 {
        let gap = "other seeds and other faults, which a new search tries";
        outcome.details += &fact("not checked", gap);
        outcome.not_checked.push(gap.to_owned());
    }
    outcome.details += &match &report.finding {
        Some(finding) if replayed.changed_inputs.is_empty() => format!("\n{}", finding.details()),
        Some(finding) => {
            format!("  {}\n\n{}", changes(&replayed.changed_inputs), finding.details())
        }
        None => details(replayed),
    };
    outcome.with(Check::new(place, "", "replay", Some(verdict)))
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
