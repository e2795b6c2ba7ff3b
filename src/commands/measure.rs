//! `measure`: simulates a protocol many times, and estimates quantities such as its delay and its traffic.

use std::time::{Duration, Instant};

use explorer::MeasuredView;
use models::registry::find;
use models::registry::measure::{self, Plan, WrongSetting};

use crate::args::MeasureArgs;
use crate::files::{self, ResultFile};
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure, Kind};
use crate::runtime::interrupt;
use crate::{output, progress};

/// Time limit if the user sets none.
const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(60);

pub(crate) fn run(context: &Context, args: &MeasureArgs) -> Result<Exit, Failure> {
    let protocol = find(context.registry, &args.protocol)?;
    let experiment = protocol.experiment(args.experiment.as_deref())?;
    // Parameters that are named like a bound have its aliases.
    let real_name = |typed: &str| {
        let (bounds, parameters) = (protocol.bounds(), experiment.parameters());
        let name = bounds[protocol.naming().bound(bounds, typed)?].name;
        parameters.iter().all(|one| one.name != typed).then_some(name)
    };
    let set = args
        .set
        .iter()
        .map(|(name, value)| (real_name(name).unwrap_or(name).to_owned(), value.clone()));
    let cases = measure::cases(experiment, &set.collect::<Vec<_>>(), args.published)?;
    if cases.is_empty() {
        let message = format!(
            "there are no published results with which `{}` could be compared",
            experiment.name()
        );
        return Err(Failure::new(Kind::Usage, message).hint("leave out `--published`"));
    }
    files::check_all_writable(&[(&args.report, ResultFile::Page)])?;
    let began = Instant::now();
    let plan = Plan {
        runs: args.runs,
        seed: args.seed,
        threads: args.threads.or_all_cores(),
        until: began.checked_add(args.time.limit.unwrap_or(DEFAULT_TIME_LIMIT)),
    };
    let stop = interrupt::flag()?;
    let measured = progress::measuring(|| measure::measure_each(experiment, &cases, &plan, &stop))?;
    let view = MeasuredView::new(protocol.name(), experiment, &plan, &cases, &measured);
    output::print(&match args.output.format.is_json() {
        true => output::json::text(&view)?,
        false => output::measure::table(&view, &plan, began.elapsed()),
    })?;
    if let Some(path) = &args.report {
        files::write_text(path, ResultFile::Page, &explorer::report_on_measured(&view)?)?;
    }
    Ok(exit(&view))
}

/// Returns the exit code. A number that differs from the published one is a violation, but only if all runs
/// were made.
fn exit(view: &MeasuredView) -> Exit {
    let mut values = view.cases.iter().flat_map(|case| &case.values);
    match view.complete {
        false => Exit::Inconclusive,
        true if values.any(|value| value.agrees == Some(false)) => Exit::Violated,
        true => Exit::Holds,
    }
}

impl From<WrongSetting> for Failure {
    fn from(wrong: WrongSetting) -> Failure {
        let kind = if wrong.is_unknown { Kind::UnknownName } else { Kind::Bounds };
        Failure { kind, message: wrong.to_string(), hint: wrong.hint() }
    }
}
