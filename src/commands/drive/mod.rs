//! `drive`: runs a user's servers through the schedules of a model. Also replays a difference that `drive` has saved.

mod broken_adapter;
mod transcript;

use std::path::Path;

use checker::Watch;
use driver::{Adapter, Allowed, ModelAdapter, Process, Report, Rule, SavedFailure};
use models::registry::{Instance, Request, find};
use traces::{Source, TextLines};

use self::broken_adapter::explain;
use self::transcript::Transcribed;
use super::check;
use crate::args::{AdapterArgs, DriveArgs, Format, ReplayArgs, limits};
use crate::files::{ResultFile, html_report, junit};
use crate::output::drive::DriveRun;
use crate::output::formatting::{listed, shell_word};
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure, Kind};
use crate::runtime::{interrupt, memory, waiting};
use crate::{files, output, progress};

pub(crate) fn run(context: &Context, args: &DriveArgs) -> Result<Exit, Failure> {
    let request = args.instance.request();
    let models = Models::new(context, &args.protocol, request)?;
    let mut options = driver::Options::default();
    let watch = interrupt::watch()?;
    if let Some(path) = &args.allow {
        let owned = path.clone();
        options.allowed =
            waiting::until(|| waiting::given_up(path.display()), move || read_rules(&owned))??;
    }
    options.limits = limits(args.time, args.memory);
    (options.suggest, options.walks, options.seed) =
        (args.suggest.is_some(), args.walks, args.seed);
    options.thorough = args.thorough;
    check_output_files(args)?;

    let report = models.with_adapter(&args.adapter, &watch, |adapter| {
        options.limits.time =
            args.time.limit.map(|time| time.saturating_sub(context.began.elapsed()));
        progress::driving(|| driver::drive(&*models.correct, adapter, &options, &watch))
    })?;
    let mut run = models.describe(context, &report, &options.allowed);
    let saved = args.save.as_deref().zip(run.saved.as_ref());
    let stored = saved.map(|(path, saved)| files::write_json(path, ResultFile::Difference, saved));
    if let Some((path, _)) = saved.filter(|_| matches!(stored, Some(Ok(())))) {
        run.replay = Some(replay_command(context, path, &args.adapter));
    }
    let text = report.suggestions.text(&options.allowed);
    // Keeps earlier suggestions if the run was stopped before it had any.
    let is_of_use = report.cut.is_none() || report.suggestions.count() > 0;
    let suggested = args
        .suggest
        .as_deref()
        .filter(|_| is_of_use)
        .map(|path| files::write_text(path, ResultFile::Rules, &text));
    run.suggested = args.suggest.as_deref().filter(|_| matches!(suggested, Some(Ok(()))));
    run.seed = args.walks.map(|_| args.seed);
    let exported = export(&report, &args.adapter);
    print(&run, args.output.format)?;
    warn_of_ignored_fields(context, &report, &args.adapter);
    let reported = write_page(context, args.report.as_deref(), &run);
    let told = args.junit.as_ref().map(|path| junit::write(path, &output::junit::drive(&run)));
    Ok(check::exit(report.verdict(), [stored, suggested, exported, reported, told]))
}

/// Runs the steps of a saved difference against an adapter.
pub(crate) fn replay(
    context: &Context,
    args: &ReplayArgs,
    saved: &SavedFailure,
) -> Result<Exit, Failure> {
    if let Some(path) =
        args.report.as_ref().filter(|_| args.adapter.command.is_empty() && saved.bug.is_none())
    {
        html_report::write_difference(
            path,
            context.registry,
            &files::read_difference(&args.file)?,
        )?;
        output::note(
            "the page shows the saved difference; to run its steps again, name the adapter behind `--`",
        );
        return Ok(Exit::Inconclusive);
    }
    let models = Models::new(context, &saved.protocol, saved.request());
    let models = models.map_err(|failure| failure.in_file(&args.file))?;
    let AdapterArgs { export: test, transcript, .. } = &args.adapter;
    files::check_all_writable(&[
        (test, ResultFile::Test),
        (&args.report, ResultFile::Page),
        (transcript, ResultFile::Transcript),
    ])?;
    let watch = interrupt::watch()?;
    let report = models.with_adapter(&args.adapter, &watch, |adapter| {
        driver::replay(&*models.correct, adapter, (&saved.steps, &saved.allowed), &watch)
    })?;
    let run = DriveRun { is_replay: true, ..models.describe(context, &report, &saved.allowed) };
    let exported = export(&report, &args.adapter);
    print(&run, args.output.format)?;
    Ok(check::exit(report.verdict(), [exported, write_page(context, args.report.as_deref(), &run)]))
}

/// The model that the servers are held against, and the one with a seeded bug, if that plays the servers.
struct Models {
    correct: Box<dyn Instance>,
    seeded: Option<Box<dyn Instance>>,
}

impl Models {
    fn new(context: &Context, protocol: &str, request: Request) -> Result<Models, Failure> {
        let protocol = find(context.registry, protocol)?;
        let asked = protocol.instance(&request)?;
        if request.bug.is_none() {
            return Ok(Models { correct: asked, seeded: None });
        }
        let request = Request { scope: Some(asked.scope().to_owned()), bug: None, ..request };
        Ok(Models { correct: protocol.instance(&request)?, seeded: Some(asked) })
    }

    /// Calls `work` with the adapter that the arguments name, and ends the adapter afterwards.
    fn with_adapter(
        &self,
        args: &AdapterArgs,
        watch: &Watch,
        work: impl FnOnce(&mut dyn Adapter) -> Result<Report, driver::Error>,
    ) -> Result<Report, Failure> {
        let seeded = self.seeded.as_ref().and_then(|instance| instance.stepper());
        let adapter: Box<dyn Adapter> = match (seeded, args.command.is_empty()) {
            (Some(stepper), true) if args.export.is_none() => Box::new(ModelAdapter::new(stepper)),
            (_, true) => {
                return Err(Failure::new(Kind::Usage, "the command of the adapter is missing")
                    .hint("name it at the end, behind two hyphens: `-- ./my-adapter`"));
            }
            (_, false) => {
                // Starts the adapter now, so that a wrong command is noticed before the model is explored.
                let mut process = Process::new(&args.command, args.answer_time, watch);
                let started = process.start();
                started.map_err(|fault| {
                    explain(driver::Error::Adapter { fault, questions: Vec::new() })
                })?;
                Box::new(process)
            }
        };
        let mut adapter = Transcribed::new(adapter, args.transcript.as_deref())?;
        let report = work(&mut adapter);
        if let Err(failure) = adapter.finish() {
            output::note(&failure.message);
        }
        report.map_err(explain)
    }

    fn describe<'a>(
        &'a self,
        context: &Context,
        report: &'a Report,
        allowed: &'a Allowed,
    ) -> DriveRun<'a> {
        let bug = self.seeded.as_ref().and_then(|instance| instance.bug()).map(|bug| bug.name);
        let saved = |failure| SavedFailure::new(&*self.correct, bug, allowed, failure);
        DriveRun {
            instance: &*self.correct,
            bug,
            allowed,
            report,
            saved: report.failure.as_ref().map(saved),
            is_replay: false,
            seed: None,
            suggested: None,
            replay: None,
            total_seconds: context.began.elapsed().as_secs_f64(),
            peak_memory: memory::peak(),
        }
    }
}

fn read_rules(path: &Path) -> Result<Allowed, Failure> {
    let unreadable = |error: traces::Error| Failure::new(Kind::File, error.to_string());
    let mut lines = Source::open(path).and_then(TextLines::new).map_err(unreadable)?;
    let mut rules = Vec::new();
    while let Some((number, line, _)) = lines.next_line().map_err(unreadable)? {
        rules.extend(Rule::parse(&line).map_err(|error| {
            Failure::new(Kind::File, format!("{}:{number}: {error}", path.display()))
                .hint("--suggest FILE writes such rules")
        })?);
    }
    Ok(Allowed(rules))
}

/// Checks that the result files can be written, and that none of them would replace the rules that a person has edited.
fn check_output_files(args: &DriveArgs) -> Result<(), Failure> {
    let real = |path: &Option<std::path::PathBuf>| path.as_ref()?.canonicalize().ok();
    if let Some(path) = args.allow.as_ref().filter(|_| real(&args.allow) == real(&args.suggest)) {
        let message = format!("{}: --allow and --suggest name this file", path.display());
        return Err(Failure::new(Kind::Usage, message)
            .hint("name another file for --suggest; it will also have the rules of --allow"));
    }
    files::check_all_writable(&[
        (&args.save, ResultFile::Difference),
        (&args.suggest, ResultFile::Rules),
        (&args.report, ResultFile::Page),
        (&args.junit, ResultFile::Junit),
        (&args.adapter.export, ResultFile::Test),
        (&args.adapter.transcript, ResultFile::Transcript),
    ])
}

fn words(args: &AdapterArgs) -> Vec<String> {
    args.command.iter().map(|word| word.to_string_lossy().into_owned()).collect()
}

fn export(report: &Report, args: &AdapterArgs) -> Option<Result<(), Failure>> {
    let (path, failure) = args.export.as_deref().zip(report.failure.as_ref())?;
    Some(files::write_text(path, ResultFile::Test, &driver::exported_test(failure, &words(args))))
}

fn write_page(
    context: &Context,
    path: Option<&Path>,
    run: &DriveRun<'_>,
) -> Option<Result<(), Failure>> {
    let Some(saved) = &run.saved else {
        output::note(&format!("there is no difference, so {} is not written", path?.display()));
        return None;
    };
    Some(html_report::write_difference(path?, context.registry, &serde_json::json!(saved)))
}

/// Warns of the rules, suggested or used, under which a field may have any value.
fn warn_of_ignored_fields(context: &Context, report: &Report, args: &AdapterArgs) {
    let rules = report.tally.allowed.keys().chain(report.suggestions.rules());
    let rules = listed(rules.filter(|rule| rule.ignores_field()).map(|rule| format!("`{rule}`")));
    let command: Vec<_> = words(args).iter().map(|word| shell_word(word)).collect();
    let command = if command.is_empty() { "COMMAND".to_owned() } else { command.join(" ") };
    if !rules.is_empty() {
        output::warning(&format!(
            "{rules} can hide safety bugs. To check invariants, which needs no rules:\n  {} check -- {command}",
            context.program()
        ));
    }
}

fn replay_command(context: &Context, path: &Path, args: &AdapterArgs) -> String {
    let mut all = vec![context.program(), "replay".to_owned(), path.display().to_string()];
    if !args.command.is_empty() {
        all.push("--".to_owned());
        all.extend(words(args));
    }
    all.iter().map(|word| shell_word(word)).collect::<Vec<_>>().join(" ")
}

fn print(run: &DriveRun<'_>, format: Format) -> Result<(), Failure> {
    if let Some(error) = &run.report.broken {
        output::note(&format!("the suggested rules are incomplete, because {error}"));
    }
    if run.suggested.is_some() && run.report.cut.is_some() {
        output::note("the suggested rules are incomplete, because the run was stopped");
    }
    match format {
        Format::Human => output::print(&output::drive::report(run)),
        Format::Json => output::print(&output::drive::json(run)?),
    }
}
