//! `record`: runs clients and faults against a cluster, and records what the clients see.

mod credentials;
pub(crate) mod demonstration_runs;
mod plan;
mod progress;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use recorder::{Program, System, Watch};

use super::validate;
use crate::args::{RecordArgs, TimeArg, ValidateArgs, all_systems};
use crate::output;
use crate::output::record::RecordReport;
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure, Kind};
use crate::runtime::interrupt;

/// Time limit for judging the recording. To wait longer for a verdict, the user can run `validate`.
const JUDGING_TIME_LIMIT: Duration = Duration::from_secs(60);

pub(crate) fn run(context: &Context, args: &RecordArgs) -> Result<Exit, Failure> {
    if args.cost {
        return cost(args);
    }
    let program = Program::new(args.client.clone(), args.node_command.clone());
    let systems = all_systems(context.systems, &program);
    let system = args.system.as_deref().map(|name| named(&systems, name)).transpose()?;
    if system.is_none_or(|system| system.name() != program.name())
        && (args.node_command.is_some() || !args.client.is_empty())
    {
        return Err(Failure::new(
            Kind::Usage,
            "--node-command and a client after -- are only for the system `command`",
        ));
    }
    match (args.demonstrations, system) {
        (None, Some(system)) => record(context, args, system),
        (times, _) => {
            let systems = system.map_or(systems, |system| vec![system]);
            demonstration_runs::run(
                context,
                args,
                &systems,
                times.unwrap_or(1),
                &watch_until_ctrl_c()?,
            )
        }
    }
}

/// Returns a watch that the first Ctrl-C stops.
fn watch_until_ctrl_c() -> Result<Arc<Watch>, Failure> {
    let watch = Arc::new(Watch::default());
    let interrupted = Arc::clone(&watch);
    interrupt::on_first_ctrl_c(move || interrupted.stop.store(true, Ordering::Relaxed))?;
    Ok(watch)
}

/// Makes one recording, and prints its report.
fn record(context: &Context, args: &RecordArgs, system: &dyn System) -> Result<Exit, Failure> {
    let (plan, left_out) = plan::plan(system, args)?;
    // Asks for the password first, so that Ctrl-C still ends the program at the prompt.
    let credentials = credentials::credentials(system, args)?;
    let watch = watch_until_ctrl_c()?;
    let default = || PathBuf::from(format!("recording-{}-{}", system.name(), plan.seed));
    let directory = args.out.clone().unwrap_or_else(default);
    let prepared = plan::prepare(system, &plan, args, &directory)?.with_credentials(credentials);
    output::record::print_beginning(system, &plan, &left_out, &directory);
    let recorded =
        progress::with_faults_and_bar(&watch, system, &plan, || prepared.record(&watch))?;
    got_through(&watch, &directory)?;
    let (exit, judged) = match args.validate {
        false => (Exit::Holds, None),
        true => {
            let (exit, report) = judge(context, &directory, args.output.format.is_json())?;
            (exit, Some(report))
        }
    };
    let object = if plan::has_transactions(system, args) {
        recorder::TRANSACTIONS
    } else {
        plan.object.name()
    };
    let shown = RecordReport {
        context,
        system,
        plan: &plan,
        object,
        recorded: &recorded,
        refusals: watch.refusals(),
        final_reads: watch.final_reads(),
        judged,
    };
    let text = if args.output.format.is_json() {
        output::record::json(&shown)?
    } else {
        output::record::human(&shown)
    };
    output::print(&text)?;
    Ok(exit)
}

/// Fails if no operation was executed, because such a recording says nothing about the system.
fn got_through(watch: &Watch, directory: &Path) -> Result<(), Failure> {
    match watch.obstacle() {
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
        output::record::cost_json(&cost)?
    } else {
        output::record::cost(&cost)
    })?;
    Ok(Exit::Holds)
}

/// Judges the recording in a directory. Returns the exit code and the report of `validate`.
fn judge(context: &Context, directory: &Path, is_json: bool) -> Result<(Exit, String), Failure> {
    let format = if is_json { vec!["json".to_owned()] } else { Vec::new() };
    let (files, time_limit) = (vec![directory.to_owned()], Some(JUDGING_TIME_LIMIT));
    let args = ValidateArgs {
        files,
        format,
        time: TimeArg { limit: time_limit },
        ..ValidateArgs::default()
    };
    let judged = validate::judge_all(&validate::Plan::new(context, &args))?;
    Ok((judged.exit, judged.text))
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
        Failure { kind, message: error.to_string(), hint: error.hint() }
    }
}
