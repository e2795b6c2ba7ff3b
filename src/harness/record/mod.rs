//! `record`: runs clients and faults against a cluster, and records what the clients see.

mod assertions;
mod credentials;
pub(crate) mod demonstration_runs;
mod examiner;
mod findings;
mod node_logs;
mod node_symptoms;
mod own_commands;
mod plan;
mod progress;
pub(crate) mod replay;
mod report;
mod run_view;
mod runner;
mod search;
mod symptoms;
mod test_symptoms;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use linearize::Attention;
use recorder::{Program, Progress, System};

use self::node_symptoms::{Nodes, RunMode};
use self::report::{CheckedRecording, RecordReport};
use self::run_view::RunFiles;
use crate::harness::args::{FindingArgs, RecordArgs, all_systems};
use crate::harness::output::record::{CostReport, SCHEMA};
use crate::shared::output;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::interrupt;
use crate::traces::args::JudgingArgs;
use crate::traces::validate::{self, Validated};

/// Time limit for checking the recording, unless the user sets one.
const JUDGING_TIME_LIMIT: Duration = Duration::from_secs(60);

pub(crate) fn run(context: &Context, args: &RecordArgs) -> Result<Exit, Failure> {
    let is_checked = args.validate || args.search.is_wanted;
    if args.judging != JudgingArgs::default() && (!is_checked || args.demonstrations.is_some()) {
        let message = "the options of `validate` need --validate, and a single recording";
        let hint =
            args.judging.time.limit.map_or("add --validate", |_| "did you mean `--seconds`?");
        return Err(Failure::new(Kind::Usage, message).hint(hint));
    }
    if args.findings != FindingArgs::default() && (!is_checked || args.demonstrations.is_some()) {
        return Err(Failure::new(Kind::Usage, "--alarm and --skip need --validate or --search"));
    }
    if args.env.iter().any(|name| name.contains('=')) {
        let message = "--env takes only the name of a variable, whose value it passes on";
        return Err(Failure::new(Kind::Usage, message).hint("set it in your shell, with `export`"));
    }
    if args.cost {
        return cost(args);
    }
    let args = &own_commands::with_procfile(args)?;
    let program = Program::new(args.client.clone(), args.node_command.clone());
    let systems = all_systems(context.systems, &program);
    let system = args.system.as_deref().map(|name| named(&systems, name)).transpose()?;
    own_commands::check(args, system)?;
    match (args.demonstrations, system) {
        (None, Some(system)) if args.search.is_wanted => search::run(context, args, system),
        (None, Some(system)) => record(context, args, system),
        (times, _) => {
            let systems = system.map_or(systems, |system| vec![system]);
            demonstration_runs::run(
                context,
                args,
                &systems,
                times.unwrap_or(1),
                &progress_until_ctrl_c(Arc::default())?,
            )
        }
    }
}

/// Returns a watch that the first Ctrl-C stops, as it stops `judging`.
fn progress_until_ctrl_c(judging: Arc<Attention>) -> Result<Arc<Progress>, Failure> {
    let progress = Arc::new(Progress::default());
    let interrupted = Arc::clone(&progress);
    interrupt::on_first_ctrl_c(move || {
        judging.interrupt.store(true, Ordering::Relaxed);
        interrupted.stop.store(true, Ordering::Relaxed);
    })?;
    Ok(progress)
}

/// Makes one recording, and prints its report.
fn record(context: &Context, args: &RecordArgs, system: &dyn System) -> Result<Exit, Failure> {
    let (mut plan, left_out) = plan::plan(system, args)?;
    // Asks for the password first, so that Ctrl-C still ends the program at the prompt.
    plan.credentials = credentials::credentials(system, args)?;
    let default = || PathBuf::from(format!("recording-{}-{}", system.name(), plan.seed));
    let directory = args.out.clone().unwrap_or_else(default);
    let mut judging = validation_plan(context, args, &directory)?;
    // The reports may go into the directory of the recording. If it cannot be made, preparing says so.
    let is_new = !directory.exists() && std::fs::create_dir_all(&directory).is_ok();
    let teller = validate::teller(judging.format, &args.judging);
    if is_new {
        drop(std::fs::remove_dir(&directory));
    }
    let mut teller = teller?;
    let progress = progress_until_ctrl_c(Arc::clone(&judging.attention))?;
    let recipe = args.deterministic.then(|| plan::recipe(system, &plan, args)).transpose()?;
    let run: Box<dyn FnOnce() -> _> = if let Some(recipe) = &recipe {
        let (directory, progress) = (&directory, &progress);
        recipe.prepare(system, directory)?;
        Box::new(move || recipe.record(directory, progress).map(|(all, run)| (all, Some(run))))
    } else {
        let prepared = recorder::prepare(system, &plan, &directory)?;
        Box::new(|| prepared.record(&progress).map(|all| (all, None)))
    };
    crate::harness::output::record::print_beginning(system, &plan, &left_out, &directory);
    let (recorded, seeded) = progress::with_faults_and_bar(&progress, system, &plan, run)?;
    check_any_success(&progress, &directory)?;
    if args.validate && recorded.is_interrupted && recorded.counts.operations == 0 {
        return Err(Failure::new(Kind::Stopped, "interrupted before any operation was recorded"));
    }
    let (was_interrupted, version) = (recorded.is_interrupted, &recorded.cluster.version.clone());
    let files = recipe.as_ref().map(|recipe| {
        let replay = findings::replay_command(context, &directory, recipe);
        RunFiles { directory: &directory, recipe, version, replay }
    });
    let seeded = seeded.zip(files.as_ref().map(|files| files.replay.clone()));
    let report = RecordReport::new(system, &plan, &progress, recorded, seeded);
    if !args.output.format.is_json() {
        output::print(&report.text(&context.program(), args.validate))?;
    } else if !args.validate {
        output::print(&output::json::text(&report.json(None::<()>, None))?)?;
    }
    if !args.validate {
        return Ok(Exit::Holds);
    }
    // A Ctrl-C that has ended the recording leaves its part to be checked.
    judging.was_interrupted = was_interrupted;
    judging.attention.interrupt.store(false, Ordering::Relaxed);
    let mode = if report.is_repeatable() { RunMode::Deterministic } else { RunMode::RealTime };
    let validation = validate::validate(&judging)?;
    validate::write_witness(&judging, &validation, &mut teller);
    let (mut outcome, of_history) = validation.report();
    let nodes = Nodes::read(&directory, mode);
    let mut symptoms = nodes.symptoms(&args.findings.alarm);
    symptoms.retain(|symptom| !symptom.is_among(&args.findings.skipped()));
    symptoms::add_to(&mut outcome, &symptoms, nodes.not_checked());
    let page = || {
        let mut page = validate::page(&judging, &validation, true);
        files.iter().try_for_each(|files| files.add_to(&mut page, None))?;
        Ok(page)
    };
    let validated = Validated { outcome, report: of_history, page: &page };
    Ok(teller.tell(&CheckedRecording { recording: &report, validated, symptoms: &symptoms }))
}

/// Fails if no operation was executed, because such a recording says nothing about the system.
fn check_any_success(progress: &Progress, directory: &Path) -> Result<(), Failure> {
    match progress.why_nothing_succeeded() {
        None => Ok(()),
        Some(why) => {
            let place = directory.display();
            Err(Failure::new(Kind::Cluster, format!("{why}; the recording is in {place}")))
        }
    }
}

/// Measures and prints the time that it takes on this machine to record an operation.
fn cost(args: &RecordArgs) -> Result<Exit, Failure> {
    let folder = tempfile::tempdir().map_err(|error| {
        Failure::new(Kind::File, format!("no temporary directory can be created: {error}"))
    })?;
    let cost = recorder::cost(folder.path())?;
    output::print(&if args.output.format.is_json() {
        output::json::text(&CostReport { schema: SCHEMA, cost })?
    } else {
        crate::harness::output::record::cost(&cost)
    })?;
    Ok(Exit::Holds)
}

/// Returns the plan for checking the recording in a directory.
fn validation_plan(
    context: &Context,
    args: &RecordArgs,
    directory: &Path,
) -> Result<validate::Plan, Failure> {
    let mut plan = validate::Plan::new(context, &args.judging, vec![directory.to_owned()])?;
    plan.format = args.output.format;
    plan.time_limit.get_or_insert(JUDGING_TIME_LIMIT);
    Ok(plan)
}

/// Returns the system with this name.
fn named<'a>(systems: &[&'a dyn System], name: &str) -> Result<&'a dyn System, Failure> {
    let names: Vec<&str> = systems.iter().map(|system| system.name()).collect();
    let found = systems.iter().find(|system| system.name() == name);
    found.copied().ok_or_else(|| unknown("system", name, &names))
}

/// Returns the error for an unknown name, with the most similar known name as a hint.
fn unknown(what: &str, name: &str, known: &[&str]) -> Failure {
    let message = format!("there is no {what} `{name}`; there is {}", known.join(", "));
    let failure = Failure::new(Kind::UnknownName, message);
    match recorder::nearest(name, known) {
        Some(nearest) => failure.hint(format!("did you mean `{nearest}`?")),
        None => failure,
    }
}

impl From<recorder::Error> for Failure {
    fn from(error: recorder::Error) -> Failure {
        let kind = match &error {
            recorder::Error::File { .. } => Kind::File,
            recorder::Error::Plan(_) => Kind::Usage,
            _ => Kind::Cluster,
        };
        Failure { kind, message: error.to_string(), hint: error.hint(), cause: None }
    }
}
