//! `drive`: runs a user's servers through the schedules of a model. Also replays a difference that `drive` has saved.

mod broken_adapter;
mod transcript;

use std::path::{Path, PathBuf};

use checker::Watch;
use drive::{Adapter, Allowed, DriveResult, ModelAdapter, Process, Rule, SavedFailure};
use formats::{Source, TextLines};
use registry::{Instance, Request, find};

use self::broken_adapter::explain;
use self::transcript::Transcribed;
use crate::harness::args::DriveArgs;
use crate::harness::output::drive::{DriveReport, NotRunAgain};
use crate::protocols::args::ReplayArgs;
use crate::shared::args::{AdapterArgs, limits};
use crate::shared::files::{self, ResultFile, html_report};
use crate::shared::output::formatting::{listed, shell_word};
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::{interrupt, waiting};
use crate::shared::telling::Teller;
use crate::shared::{output, progress};

pub(crate) fn run(context: &Context, args: &DriveArgs) -> Result<Exit, Failure> {
    let request = args.instance.request();
    let models = Models::new(context, &args.protocol, request)?;
    let watch = interrupt::watch()?;
    let allowed = match &args.allow {
        Some(path) => {
            let owned = path.clone();
            waiting::until(|| waiting::given_up(path.display()), move || read_rules(&owned))??
        }
        None => Allowed::default(),
    };
    let mut options = drive::Options {
        allowed,
        suggest: args.suggest.is_some(),
        thorough: args.thorough,
        walks: args.walks,
        seed: args.seed,
        limits: limits(args.time, args.memory),
    };
    let mut teller = teller(args)?;

    let result = models.with_adapter(&args.adapter, &watch, |adapter| {
        options.limits.time =
            args.time.limit.map(|time| time.saturating_sub(context.began.elapsed()));
        progress::during("driving the servers", || {
            drive::drive(&*models.correct, adapter, &options, &watch)
        })
    })?;
    let mut report = models.describe(context, &result, &options.allowed);
    let text = result.suggestions.text(&options.allowed);
    // Keeps earlier suggestions if the run was stopped before it had any.
    let is_of_use = result.cut.is_none() || result.suggestions.count() > 0;
    let suggested = args
        .suggest
        .as_deref()
        .filter(|_| is_of_use)
        .map(|path| files::write_text(path, ResultFile::Rules, &text));
    let written = args.suggest.as_deref().filter(|_| teller.wrote(suggested));
    report.suggested = written.map(|path| (path, result.suggestions.count()));
    report.seed = args.walks.map(|_| args.seed);
    let exit = publish(context, &result, report, (&args.save, &args.adapter), teller);
    warn_of_ignored_fields(context, &result, &args.adapter);
    Ok(exit)
}

/// Runs the steps of a saved difference against an adapter.
pub(crate) fn replay(
    context: &Context,
    args: &ReplayArgs,
    saved: &SavedFailure,
    watch: &Watch,
) -> Result<Exit, Failure> {
    let others = [
        (&args.save, ResultFile::Difference),
        (&args.adapter.export, ResultFile::Test),
        (&args.adapter.transcript, ResultFile::Transcript),
    ];
    let teller = Teller::new(args.output.format, &args.reports, &others)?;
    if args.reports.report.is_some() && args.adapter.command.is_empty() && saved.bug.is_none() {
        let page =
            html_report::difference(context.registry, Some(files::read_difference(&args.file)?))?;
        let file = args.file.display().to_string();
        return Ok(teller.tell(&NotRunAgain { file, protocol: &saved.protocol, page }));
    }
    let models = Models::new(context, &saved.protocol, saved.request());
    let models = models.map_err(|failure| failure.in_file(&args.file))?;
    let result = models.with_adapter(&args.adapter, watch, |adapter| {
        drive::replay(&*models.correct, adapter, (&saved.steps, &saved.allowed), watch)
    })?;
    let mut report = models.describe(context, &result, &saved.allowed);
    report.is_replay = true;
    Ok(publish(context, &result, report, (&args.save, &args.adapter), teller))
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
        work: impl FnOnce(&mut dyn Adapter) -> Result<DriveResult, drive::Error>,
    ) -> Result<DriveResult, Failure> {
        let seeded = self.seeded.as_ref().map(|instance| instance.handlers());
        let adapter: Box<dyn Adapter> = match (seeded, args.command.is_empty()) {
            (Some(handlers), true) if args.export.is_none() => {
                Box::new(ModelAdapter::new(handlers))
            }
            (_, true) => {
                return Err(Failure::new(Kind::Usage, "the command of the adapter is missing")
                    .hint("name it at the end, behind two hyphens: `-- ./my-adapter`"));
            }
            (_, false) => {
                // Starts the adapter now, so that a wrong command is noticed before the model is explored.
                let mut process = Process::new(&args.command, args.answer_time, watch);
                let started = process.start();
                started.map_err(|fault| {
                    explain(drive::Error::Adapter { fault, questions: Vec::new() })
                })?;
                Box::new(process)
            }
        };
        let mut adapter = Transcribed::new(adapter, args.transcript.as_deref())?;
        let result = work(&mut adapter);
        if let Err(failure) = adapter.finish() {
            output::note(&failure.message);
        }
        result.map_err(explain)
    }

    fn describe<'a>(
        &self,
        context: &Context,
        result: &'a DriveResult,
        allowed: &Allowed,
    ) -> DriveReport<'a> {
        let bug = self.seeded.as_ref().and_then(|instance| instance.bug()).map(|bug| bug.name);
        DriveReport::new(context, &*self.correct, bug, allowed, result)
    }
}

fn read_rules(path: &Path) -> Result<Allowed, Failure> {
    let unreadable = |error: formats::Error| Failure::new(Kind::File, error.to_string());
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
fn teller(args: &DriveArgs) -> Result<Teller<'_>, Failure> {
    let real = |path: &Option<PathBuf>| path.as_ref()?.canonicalize().ok();
    if let Some(path) = args.allow.as_ref().filter(|_| real(&args.allow) == real(&args.suggest)) {
        let message = format!("{}: --allow and --suggest name this file", path.display());
        return Err(Failure::new(Kind::Usage, message)
            .hint("name another file for --suggest; it will also have the rules of --allow"));
    }
    let others = [
        (&args.save, ResultFile::Difference),
        (&args.suggest, ResultFile::Rules),
        (&args.adapter.export, ResultFile::Test),
        (&args.adapter.transcript, ResultFile::Transcript),
    ];
    Teller::new(args.output.format, &args.reports, &others)
}

fn words(args: &AdapterArgs) -> Vec<String> {
    args.command.iter().map(|word| word.to_string_lossy().into_owned()).collect()
}

/// Warns of the rules, suggested or used, under which a field may have any value.
fn warn_of_ignored_fields(context: &Context, result: &DriveResult, args: &AdapterArgs) {
    let rules = result.tally.allowed.keys().chain(result.suggestions.rules());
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

/// Saves and exports the difference, and tells the outcome.
fn publish(
    context: &Context,
    result: &DriveResult,
    mut report: DriveReport<'_>,
    (save, adapter): (&Option<PathBuf>, &AdapterArgs),
    mut teller: Teller<'_>,
) -> Exit {
    let (kind, why) = (ResultFile::Difference, "there is no difference");
    if let Some((path, saved)) = files::with_content((save, kind), report.failure.as_ref(), why)
        && teller.wrote(Some(files::write_json(path, kind, saved)))
    {
        report.replay = Some(replay_command(context, path, adapter));
    }
    let (kind, failure) = (ResultFile::Test, report.difference);
    if let Some((path, failure)) = files::with_content((&adapter.export, kind), failure, why) {
        let test = drive::exported_test(failure, &words(adapter));
        teller.wrote(Some(files::write_text(path, kind, &test)));
    }
    if let Some(error) = &result.broken {
        output::note(&format!("the suggested rules are incomplete, because {error}"));
    }
    if report.suggested.is_some() && report.limit_reached.is_some() {
        output::note("the suggested rules are incomplete, because the run was stopped");
    }
    teller.with_whole_lines().tell(&report)
}
